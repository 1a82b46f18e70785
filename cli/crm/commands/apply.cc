#include "cli/crm/commands/apply.h"

#include <algorithm>

#include "admin/changes/difference.h"
#include "admin/changes/forecast.h"
#include "admin/changes/patch.h"
#include "admin/checks/commit.h"
#include "admin/edit/put_objects.h"
#include "admin/edit/runtime_state.h"
#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "base/text.h"
#include "cli/crm/commit.h"
#include "report/format/json_line.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

struct ApplyRequest {
  std::string file;
  bool xml = false, dry_run = false, prune = false, delete_running = false, json = false;
};

std::optional<ApplyRequest> parse_apply(const Words& args) {
  ApplyRequest request;
  for (const std::string& word : args) {
    if (word == "--dry-run")
      request.dry_run = true;
    else if (word == "--prune")
      request.prune = true;
    else if (word == "--delete-running")
      request.delete_running = true;
    else if (word == "--output-as=json" || word == "--output-as=text")
      request.json = word.ends_with("json");
    else if (word == "xml" && &word == &args.front() && args.size() > 1)
      request.xml = true;
    else if (!request.file.empty() || (word.starts_with('-') && word != "-"))
      return std::nullopt;
    else
      request.file = word;
  }
  return request.file.empty() ? std::nullopt : std::optional(request);
}

// The change that makes `live` equal to the text. `kept` names what stays although the text lacks it.
Result<Change> change_to(Shell& shell, cib::Document live, const std::string& text,
                         const ApplyRequest& request, Words& kept) {
  PutObjects put{read_objects(text, request.xml),
                 Configuration::Put::kReplace,
                 {},
                 Definitions::From::kFile,
                 request.delete_running || shell.options().force};
  std::set<std::string> named;
  for (const Object& object : put.read.objects) named.insert(replacement_key(object.node()));
  // Most likely the program that was to write it has failed.
  if (named.empty() && put.read.errors.empty())
    return fail(Errc::kInvalidArgument, "{} defines nothing; to delete the whole configuration, use `erase`",
                request.file);
  for (const pugi::xml_node object : Configuration(live.root()).objects()) {
    if (name_of(object) == "node") continue;
    if (request.prune || named.contains(replacement_key(object)) || !is_agents_property_set(object))
      put.replaced.push_back(replacement_key(object));
    else
      kept.push_back(fmt::format("set of properties {}", attr(object, "id")));
  }
  auto change = prepare(shell, std::move(live), Operation(std::move(put)));
  if (!change || refuses(change->notes)) return change;
  const Configuration before(change->copy.base.root()), after = change->configuration();
  // A node that the file does not list has no attributes there.
  for (pugi::xml_node node : after.section("nodes").children("node")) {
    if (named.contains(replacement_key(node))) continue;
    for (const pugi::xml_node set : elements(node))
      if (request.prune || (set.child("nvpair") && !set.child("rule"))) node.remove_child(set);
  }
  if (!request.prune) std::ranges::move(keep_node_attributes(before, after), std::back_inserter(kept));
  keep_cluster_properties(before, after);
  // Other ids of the parts of an object are no reason for a new version.
  if (object_changes(change->copy.base, change->copy.mine).empty())
    change->copy.mine = change->copy.base.clone();
  return change;
}

std::string outcome_json(const WorkingCopy& copy, const ApplyRequest& request, const Words& kept,
                         bool predictable, WallTime now) {
  const auto definition = [](const std::string& text) {
    return text.empty() ? cli::OrderedJson() : cli::OrderedJson(text);
  };
  cli::OrderedJson json{{"changed", copy.changed()}, {"dry_run", request.dry_run}};
  json["changes"] = cli::json_array(object_changes(copy.base, copy.mine), [&](const ObjectChange& change) {
    return cli::OrderedJson{{"object", change.object},
                            {"before", definition(change.before)},
                            {"after", definition(change.after)}};
  });
  json["kept"] = kept;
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
                         const Words& kept) {
  const auto info = shell.cluster_info();
  const WallTime now = shell.context().now();
  const bool partial = info && info->partial_view;
  if (request.json) return outcome_json(copy, request, kept, has_status(copy.mine) && !partial, now);
  std::string text = copy.changed() ? preview_text(copy.base, copy.mine, now, partial) + '\n' : "";
  for (const std::string& what : kept)
    text += fmt::format("Kept, although the file lacks it: {}\n", cli::printable(what));
  if (!copy.changed()) return text + "unchanged: the cluster already has this configuration\n";
  return text + (request.dry_run ? "would change: nothing was committed\n"
                                 : "changed: the configuration was committed\n");
}

bool would_commit(Shell& shell, const WorkingCopy& copy, Scrutiny scrutiny) {
  if (!shell.report(review(shell, copy.base, copy.mine, scrutiny), &copy)) return false;
  const auto allowed = would_accept(**shell.session(), copy.base, copy.mine);
  return allowed || shell.error(allowed.error());
}

}  // namespace

bool run_apply(Shell& shell, const Invocation& call) {
  const auto request = parse_apply(call.args);
  if (!request) return shell.usage(call);
  if (shell.changed())
    return shell.error("there are changes that are not committed: use `commit` or `refresh` first");
  const auto text = request->file == "-" ? shell.context().console->input() : cli::read_file(request->file);
  if (!text) return shell.error(text.error());
  Words kept;
  auto change = shell.fresh_document().and_then(
      [&](cib::Document live) { return change_to(shell, std::move(live), *text, *request, kept); });
  if (!change) return shell.error(change.error());
  if (!shell.report(change->notes)) {
    if (std::ranges::any_of(change->notes, [](const Note& note) { return note.kind == Note::Kind::kActive; }))
      shell.error(
          "apply the file with meta target-role=Stopped for that resource first, or add --delete-running");
    return false;
  }
  WorkingCopy& copy = change->copy;
  // Before the commit, after which the copy no longer has the difference.
  const std::string outcome = outcome_text(shell, copy, *request, kept);
  const Scrutiny scrutiny{shell.options().force || shell.options().relaxed, shell.options().check};
  if (copy.changed() && !(request->dry_run ? would_commit(shell, copy, scrutiny)
                                           : commit_copy(shell, copy, scrutiny.force, scrutiny.deep)))
    return false;
  shell.forget_working();
  shell.out(outcome);
  return request->dry_run || shell.settle();
}

}  // namespace systole::crm
