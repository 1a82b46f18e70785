#include "cli/crm/commands/apply.h"

#include <algorithm>

#include "admin/changes/difference.h"
#include "admin/changes/forecast.h"
#include "admin/changes/patch.h"
#include "admin/checks/commit.h"
#include "admin/edit/put_objects.h"
#include "admin/edit/runtime_state.h"
#include "admin/language/xml.h"
#include "admin/operations/marked.h"
#include "admin/session/host.h"
#include "admin/state/directors.h"
#include "base/text.h"
#include "cib/tree/marks.h"
#include "cli/crm/commit.h"
#include "cli/crm/consent.h"
#include "cli/crm/support/command_options.h"
#include "report/format/json_line.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

struct ApplyRequest {
  std::string file;
  bool xml = false, dry_run = false, prune = false, delete_running = false, end_marked = false, json = false;
};

// The file is empty unless exactly one is named.
Result<ApplyRequest> parse_apply(const Invocation& call) {
  const auto parsed =
      command_options(call, {{"dry-run"}, {"prune"}, {"delete-running"}, {"end-marked"}, kOutputAs});
  if (!parsed) return fail(parsed.error());
  const bool xml = call.args.size() > 1 && call.args.front() == "xml";
  return ApplyRequest{.file = parsed->operands.size() == (xml ? 2U : 1U) ? parsed->operands.back() : "",
                      .xml = xml,
                      .dry_run = parsed->has("dry-run"),
                      .prune = parsed->has("prune"),
                      .delete_running = parsed->has("delete-running"),
                      .end_marked = parsed->has("end-marked"),
                      .json = wants_json(*parsed)};
}

// What the difference of the objects does not tell.
struct Remarks {
  Words kept;         // What stays although the file lacks it.
  Words added;        // Options that a resource gets although the file lacks them.
  Words not_applied;  // Agents' state that stays although the file has another value.
  std::vector<KeptMark> marked;
  std::vector<ObjectChange> reordered;  // Sections whose sets change their order.
};

// The nodes lose what the file does not give them. One that it does not list has no attributes there.
void strip_nodes(const Configuration& after, const std::vector<Object>& objects, bool prune) {
  for (pugi::xml_node node : after.section("nodes").children("node")) {
    bool listed = false, described = false;
    for (const Object& object : objects) {
      if (name_of(object.node()) != "node" || after.find_node(object_id(object.node())) != node) continue;
      listed = true;
      described = described || object.node().attribute("description");
    }
    if (!described) node.remove_attribute("description");
    for (const pugi::xml_node set : elements(node))
      if (!listed && (prune || (set.child("nvpair") && !set.child("rule")))) node.remove_child(set);
  }
}

// Of two sets with the same option the first wins, so they get the order of the file.
std::vector<ObjectChange> order_sets(const Configuration& after, const std::vector<Object>& objects) {
  std::map<std::string_view, Words> by_section;
  for (const Object& object : objects) {
    if (!object.kind->attribute_set || object_id(object.node()) == kAgentRecord ||
        !after.find(object_id(object.node())))
      continue;
    Words& ids = by_section[object.kind->section];
    if (std::ranges::count(ids, object_id(object.node())) == 0) ids.push_back(object_id(object.node()));
  }
  std::vector<ObjectChange> reordered;
  for (const auto& [name, wanted] : by_section) {
    pugi::xml_node section = after.section(name);
    Words present;
    for (const pugi::xml_node set : elements(section))
      if (std::ranges::count(wanted, object_id(set)) > 0) present.push_back(object_id(set));
    if (present == wanted) continue;
    for (const std::string& id : wanted)
      section.append_move(section.find_child_by_attribute("id", id.c_str()));
    const std::string what = fmt::format("order of the sets in {}: ", name);
    reordered.push_back({.object = std::string(name),
                         .before = what + join(present, " "),
                         .after = what + join(wanted, " ")});
  }
  return reordered;
}

// A constraint goes with the resource that it names. If the file has the constraint and lacks the resource,
// that shows when the file is put on the result once more.
Notes undefined_references(const Change& change, const std::vector<Object>& objects) {
  const cib::Document again = change.copy.mine.clone();
  Configuration configuration(again.root());
  const auto put = put_objects(configuration, objects, Configuration::Put::kReplace, nullptr);
  if (!put) return {{Note::Severity::kRefusal, Note::Kind::kReference, "", put.error().message}};
  Notes notes = dangling_references(configuration, true);
  std::erase_if(notes, [](const Note& note) { return note.severity < Note::Severity::kError; });
  for (Note& note : notes) note.severity = Note::Severity::kRefusal;
  return notes;
}

// Whether a node's marked maintenance stays has been decided already.
Words keep_runtime_state(const cib::Document& live, const Configuration& after) {
  const cib::Document unmarked = live.clone();
  const Configuration before(unmarked.root());
  walk(before.section("nodes"), [](pugi::xml_node set) {
    for (const pugi::xml_node pair : elements(set))
      if (cib::tree::has_mark(pair)) set.remove_child(pair);
  });
  Words kept = keep_node_attributes(before, after);
  for (const DirectorResource& director :
       director_resources(before, {}).value_or(std::vector<DirectorResource>()))
    std::ranges::move(keep_parameters(director.primitive, after, {"drain", "evict", "revision"}),
                      std::back_inserter(kept));
  return kept;
}

// Once more, because the nodes that the file does not list were stripped. It is usual that a file lacks
// agents' state, so that is a remark and no warning.
Result<void> keep_what_agents_wrote(Change& change, Remarks& remarks) {
  const auto more = keep_agent_state(Configuration(change.copy.base.root()), change.configuration());
  if (!more) return fail(more.error());
  std::ranges::copy(*more, std::back_inserter(change.agent_state));
  for (const AgentsPart& each : change.agent_state) {
    if (each.fate == AgentsPart::Fate::kKept) remarks.not_applied.push_back(each.part.description());
    if (each.fate != AgentsPart::Fate::kKeptLacking) continue;
    std::erase(change.notes, note_of(each));
    remarks.kept.push_back(each.part.description());
  }
  return {};
}

// Takes the marked moves out of what the file replaces or deletes. Returns the ids of those in which the file
// differs, each with whether the file lacks it.
std::map<std::string, bool> spare_marked_moves(const Configuration& live, WallTime now, PutObjects& put) {
  std::map<std::string, bool> spared;
  std::vector<Object>& objects = put.read.objects;
  for (const pugi::xml_node move : marked_moves(live, now)) {
    const std::string id = object_id(move);
    const auto given =
        std::ranges::find(objects, id, [](const Object& object) { return replacement_key(object.node()); });
    const bool is_lacking = given == objects.end();
    if (!is_lacking && same_definition(given->node(), move)) continue;
    if (!is_lacking) objects.erase(given);
    std::erase(put.replaced, id);
    spared[id] = is_lacking;
  }
  return spared;
}

// The change that makes `live` equal to the text.
Result<Change> change_to(Shell& shell, cib::Document live, const std::string& text,
                         const ApplyRequest& request, Remarks& remarks) {
  Operation operation(PutObjects{read_objects(text, request.xml),
                                 Configuration::Put::kReplace,
                                 {},
                                 Definitions::From::kFile,
                                 request.delete_running || shell.options().force,
                                 true,
                                 shell.options().force});
  PutObjects& put = std::get<PutObjects>(operation);
  const std::vector<Object>& objects = put.read.objects;
  std::set<std::string> named;
  for (const Object& object : objects) named.insert(replacement_key(object.node()));
  // Most likely the program that was to write it has failed.
  if (named.empty() && put.read.errors.empty())
    return fail(Errc::kInvalidArgument, "{} defines nothing; to delete the whole configuration, use `erase`",
                request.file);
  Words spared;
  for (const pugi::xml_node object : Configuration(live.root()).objects()) {
    if (name_of(object) == "node") continue;
    const bool stays = !request.prune && !named.contains(replacement_key(object)) && is_foreign_set(object);
    (stays ? spared : put.replaced).push_back(replacement_key(object));
  }
  std::map<std::string, bool> moves;
  if (!request.end_marked) moves = spare_marked_moves(Configuration(live.root()), shell.context().now(), put);
  auto change = prepare(shell, std::move(live), operation);
  if (!change || refuses(change->notes)) return change;
  std::ranges::move(undefined_references(*change, objects), std::back_inserter(change->notes));
  for (const Note& note : change->notes)
    if (note.severity == Note::Severity::kInfo && note.kind == Note::Kind::kOption)
      remarks.added.push_back(note.text);
  const Configuration before(change->copy.base.root()), after = change->configuration();
  for (const std::string& id : spared)
    if (after.find(id)) remarks.kept.push_back("set of properties " + id);
  strip_nodes(after, objects, request.prune);
  if (!request.end_marked) remarks.marked = keep_marked_values(before, after);
  // A move follows its resource into a new container, and goes with a deleted one.
  for (const auto& [id, is_lacking] : moves)
    if (const pugi::xml_node move = after.find(id))
      remarks.marked.push_back(
          {"constraint " + id, fmt::format("crm resource clear {}", attr(move, "rsc")), is_lacking});
  if (!request.prune)
    std::ranges::move(keep_runtime_state(change->copy.base, after), std::back_inserter(remarks.kept));
  if (auto kept = keep_what_agents_wrote(*change, remarks); !kept) return fail(kept.error());
  remarks.reordered = order_sets(after, objects);
  keep_cluster_properties(before, after);
  // Other ids of the parts of an object are no reason for a new version.
  if (remarks.reordered.empty() && object_changes(change->copy.base, change->copy.mine).empty())
    change->copy.mine = change->copy.base.clone();
  return change;
}

std::string outcome_json(const WorkingCopy& copy, const ApplyRequest& request, const Remarks& remarks,
                         bool predictable, WallTime now, const SecretNames& declared) {
  const auto definition = [](const std::string& text) {
    return text.empty() ? cli::OrderedJson() : cli::OrderedJson(text);
  };
  cli::OrderedJson json{{"changed", copy.changed()}, {"dry_run", request.dry_run}};
  std::vector<ObjectChange> changes = object_changes(copy.base, copy.mine, declared);
  changes.insert(changes.end(), remarks.reordered.begin(), remarks.reordered.end());
  json["changes"] = cli::json_array(changes, [&](const ObjectChange& change) {
    return cli::OrderedJson{{"object", change.object},
                            {"before", definition(change.before)},
                            {"after", definition(change.after)},
                            {"password_changes", change.password_changes}};
  });
  json["kept"] = remarks.kept;
  for (const KeptMark& each : remarks.marked)
    if (each.is_lacking) json["kept"].push_back(each.description);
  json["marked"] = cli::json_array(remarks.marked, [](const KeptMark& each) {
    return cli::OrderedJson{{"what", each.description}, {"ended_by", each.ended_by}};
  });
  json["not_applied"] = remarks.not_applied;
  json["transition"] = nullptr;
  if (predictable)
    json["transition"] = cli::json_array(forecast(copy.base, copy.mine, now), [](const ForecastStep& step) {
      const pengine::Decision& decision = step.decision;
      return cli::OrderedJson{{"action", decision.action},   {"resource", decision.resource},
                              {"from", decision.from},       {"to", decision.to},
                              {"blocked", decision.blocked}, {"caused", step.caused},
                              {"text", decision.text}};
    });
  return cli::json_line(json);
}

std::string outcome_text(Shell& shell, const WorkingCopy& copy, const ApplyRequest& request,
                         const Remarks& remarks) {
  const auto info = shell.cluster_info();
  const WallTime now = shell.context().now();
  const bool partial = info && info->partial_view;
  const SecretNames declared = copy.changed() ? shell.private_parameters(copy) : SecretNames();
  if (request.json)
    return outcome_json(copy, request, remarks, has_status(copy.mine) && !partial, now, declared);
  std::string text = cli::printable_lines(difference_text(remarks.reordered));
  if (copy.changed()) text += preview_text(copy.base, copy.mine, now, partial, declared) + '\n';
  for (const std::string& what : remarks.added) text += cli::printable(what) + '\n';
  for (const std::string& what : remarks.kept)
    text += fmt::format("Kept, although the file lacks it: {}\n", cli::printable(what));
  for (const std::string& what : remarks.not_applied)
    text += fmt::format("Not applied, because an agent writes it: {}\n", cli::printable(what));
  for (const KeptMark& each : remarks.marked)
    text += cli::printable(fmt::format("Kept, because a command has set it: {}; `{}` ends it",
                                       each.description, each.ended_by)) +
            '\n';
  Words differences;
  if (!remarks.not_applied.empty()) differences.emplace_back("what agents write");
  if (!remarks.marked.empty()) differences.emplace_back("what commands have set");
  const std::string differs = "still differs from the file in " + join(differences, " and ");
  // Scripts read the first word of the last line.
  if (!copy.changed())
    return text + fmt::format("unchanged: the cluster {}\n",
                              differences.empty() ? "already has this configuration" : differs);
  if (request.dry_run) return text + "would change: nothing was committed\n";
  return text + fmt::format("changed: the configuration was committed{}\n",
                            differences.empty() ? "" : ", but " + differs);
}

bool would_commit(Shell& shell, const WorkingCopy& copy, Scrutiny scrutiny) {
  if (!shell.report(review(shell, copy.base, copy.mine, scrutiny), &copy)) return false;
  const Disruption disruption{.changed = &copy.mine};
  if (!is_allowed(shell, disruption, warn_of(shell, disruption, &copy.base))) return false;
  const auto allowed = would_accept(**shell.session(), copy.base, copy.mine);
  return allowed ? shell.report(*allowed) : shell.error(allowed.error());
}

}  // namespace

bool run_apply(Shell& shell, const Invocation& call) {
  const auto request = parse_apply(call);
  if (!request) return shell.error(request.error());
  if (request->file.empty()) return shell.usage(call);
  if (shell.changed())
    return shell.error("there are changes that are not committed: use `commit` or `refresh` first");
  const auto text = request->file == "-" ? shell.context().console->input() : cli::read_file(request->file);
  if (!text) return shell.error(text.error());
  Remarks remarks;
  auto change = shell.fresh_document().and_then(
      [&](cib::Document live) { return change_to(shell, std::move(live), *text, *request, remarks); });
  if (!change) return shell.error(change.error());
  if (!shell.report(change->notes)) {
    if (std::ranges::any_of(change->notes, [](const Note& note) { return note.kind == Note::Kind::kActive; }))
      shell.error(
          "apply the file with meta target-role=Stopped for that resource first, or add --delete-running");
    return false;
  }
  WorkingCopy& copy = change->copy;
  // Before the commit, after which the copy no longer has the difference.
  const std::string outcome = outcome_text(shell, copy, *request, remarks);
  const Scrutiny scrutiny{shell.options().force || shell.options().relaxed, shell.options().check};
  if (copy.changed() && !(request->dry_run ? would_commit(shell, copy, scrutiny)
                                           : commit_copy(shell, copy, scrutiny.force, scrutiny.deep)))
    return false;
  shell.forget_working();
  shell.out(outcome);
  return request->dry_run || shell.settle();
}

}  // namespace systole::crm
