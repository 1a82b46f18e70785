#include "cli/crm/commands/configure_files.h"

#include <unistd.h>

#include <algorithm>

#include "admin/edit/follow.h"
#include "admin/edit/select.h"
#include "admin/language/attributes.h"
#include "admin/language/text.h"
#include "admin/language/xml.h"
#include "admin/operations/definitions.h"
#include "admin/session/host.h"
#include "cli/crm/commands/configure_commands.h"
#include "cli/crm/support/scratch.h"

namespace systole::crm {
namespace {

using std::string_view;

constexpr string_view kOwnProperties[] = {"dc-version", "cluster-infrastructure", "cluster-name",
                                          "have-watchdog"};

// Members that the new definitions have elsewhere leave their old container first, for that may be defined
// after the new one.
void free_members(const Configuration& configuration, const std::vector<Object>& objects,
                  const std::set<std::string>& replaced) {
  std::map<std::string, std::string> homes;  // Of resources: their container; empty: none.
  for (const auto& object : objects) {
    if (!object.kind->resource) continue;
    const auto id = object_id(object.node());
    homes.try_emplace(id);
    for (const auto part : elements(object.node()))
      if (name_of(part) == kMember) homes[object_id(part)] = id;
  }
  for (const auto member : configuration.objects()) {
    const auto container = member.parent();
    const auto home = homes.find(object_id(member));
    if (!is_resource(container) || home == homes.end()) continue;
    const auto id = object_id(container);
    if (home->second != id && (homes.contains(id) || replaced.contains(id)))
      configuration.section("resources").append_move(member);
  }
}

// What the cluster keeps there itself stays when a set is replaced.
void keep_own_properties(const Configuration& before, Configuration& after) {
  auto set = after.find("cib-bootstrap-options");
  if (!set) return;
  auto used = ids_in(after.node());
  for (const auto name : kOwnProperties) {
    const std::string value(before.property(name));
    // Only the cluster's name is the administrator's to change.
    const auto now = after.property(name);
    if (!value.empty() && now != value && (now.empty() || name != "cluster-name"))
      set_nvpair(set, name, value, used);
  }
}

// What would stop: not containers, whose members stay, but for bundles.
std::vector<std::string> resources_lost(const cib::Document& before, const cib::Document& after) {
  std::set<std::string> left;
  for (const auto object : Configuration(after.root()).objects())
    if (is_resource(object)) left.insert(object_id(object));
  std::vector<std::string> lost;
  for (const auto object : Configuration(before.root()).objects())
    if ((name_of(object) == "primitive" || name_of(object) == "bundle") && !left.contains(object_id(object)))
      lost.push_back(object_id(object));
  return lost;
}

std::string line_of(const Object& object) {
  return object.line > 0 ? fmt::format("line {}", object.line) : "";
}

Error at_line(const Object& object, Error error) {
  if (object.line > 0) error.message = fmt::format("{}: {}", line_of(object), error.message);
  return error;
}

// An id that the text gives may still be that of a part of an object which the text replaces.
void release_given_ids(const Object& object, const std::set<std::string>& replaced, IdIndex& ids) {
  for (const auto& id : object.given_ids) {
    const auto part = ids.holder(id);
    auto owner = part;
    while (owner && kind_of(owner) == nullptr) owner = owner.parent();
    if (owner == part || object_id(owner) == object_id(object.node()) || !replaced.contains(object_id(owner)))
      continue;
    ids.remove(part);
    set_attr(part, "id", id + "-replaced");
    ids.add(part);
  }
}

// How constraints follow when `objects` are put and `replaced` ones that are not among them go.
struct Moves {
  Successors into, out_of;
  std::set<std::string> defined;
};

Moves container_moves(const std::vector<Object>& objects, const std::set<std::string>& replaced,
                      const IdIndex& ids) {
  Moves moves;
  for (const auto& object : objects) {
    if (has_unique_id(object.node())) moves.defined.insert(object_id(object.node()));
    if (!ids.holder(attr(object.node(), "id"))) add_members(object.node(), moves.into);
  }
  std::set<std::string> deleted;
  std::ranges::set_difference(replaced, moves.defined, std::inserter(deleted, deleted.end()));
  for (const auto& id : deleted)
    if (const auto heir = heir_of(ids.resource(id), deleted); !heir.empty())
      moves.out_of.emplace(id, last_successor(heir, moves.into));
  return moves;
}

// Of those that were to be replaced and are not among `objects`: resources, and all others.
Result<std::pair<Words, Words>> left_out(const Configuration& configuration,
                                         const std::vector<Object>& objects,
                                         const std::set<std::string>& replaced) {
  std::set<std::pair<const Kind*, std::string>> named;
  for (const auto& object : objects) named.emplace(object.kind, object_id(object.node()));
  const auto is_named = [&](pugi::xml_node object) {
    return named.contains({kind_of(object), object_id(object)});
  };
  std::pair<Words, Words> gone;
  for (const auto object : replaced.empty() ? std::vector<pugi::xml_node>{} : configuration.objects()) {
    const auto id = object_id(object);
    // A node or a user may have the name of another object, which is what that name means.
    const bool meant = replaced.contains(replacement_key(object)) ||
                       (replaced.contains(id) && configuration.find(id) == object);
    if (!meant || is_named(object)) continue;
    if (is_resource(object) && is_resource(object.parent()) && is_named(object.parent()))
      return fail(Errc::kNotFound, "{}: object {} does not exist", object_id(object.parent()), id);
    (kind_of(object)->section == "resources" ? gone.first : gone.second).push_back(describe(object));
  }
  return gone;
}

bool put_text(Shell& shell, string_view text, bool xml, Configuration::Put how,
              const std::vector<std::string>* only, Definitions::From from = Definitions::From::kEditor) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  const Configuration current((*copy)->mine.root());
  const bool updates = how == Configuration::Put::kUpdate;
  return put_read_objects(shell, read_objects(text, xml, updates ? &current : nullptr), how, only, from);
}

// It may have been the work of an hour.
bool keep_text(Shell& shell, const std::string& text) {
  const std::string folder = shell.context().variable("TMPDIR");
  const std::string file = fmt::format("{}/crm-edit.{}", folder.empty() ? "/tmp" : folder, ::getpid());
  auto written = cli::write_file(file, text);
  return shell.error(written ? fmt::format("the edited text is kept in {}", file) : written.error().message);
}

Words shown_ids(const std::string& text, bool xml) {
  Words ids;
  for (const auto& object : read_objects(text, xml).objects) ids.push_back(replacement_key(object.node()));
  return ids;
}

}  // namespace

Result<std::vector<std::string>> put_objects(Configuration& configuration, const std::vector<Object>& objects,
                                             Configuration::Put how, const std::vector<std::string>* only,
                                             const Fit& fit) {
  // Members stand before their containers, and what is left out goes last, when nothing needs it any more.
  std::vector<const Object*> order;
  order.reserve(objects.size());
  for (const auto& object : objects) order.push_back(&object);
  std::stable_sort(order.begin(), order.end(),
                   [](auto a, auto b) { return a->kind->place < b->kind->place; });
  std::set<std::string> replaced;
  if (only != nullptr) replaced.insert(only->begin(), only->end());
  IdIndex ids(configuration.node());
  const Moves moves = container_moves(objects, replaced, ids);
  free_members(configuration, objects, replaced);
  std::set<std::pair<const Kind*, std::string>> done;
  for (const auto* object : order) {
    const auto wanted = fit ? fit(*object, ids) : true;
    if (!wanted) return fail(at_line(*object, wanted.error()));
    if (!*wanted) continue;
    release_given_ids(*object, replaced, ids);
    // Several lines may add to one set of properties, or to one node.
    const bool again = !done.emplace(object->kind, object_id(object->node())).second;
    if (auto put = configuration.put(*object, again ? Configuration::Put::kUpdate : how, ids); !put)
      return fail(at_line(*object, put.error()));
  }
  resolve_shared_parts(configuration.node(), ids);
  const auto gone = left_out(configuration, objects, replaced);
  if (!gone) return fail(gone.error());
  auto notes = configuration.remove(gone->second);
  if (!notes) return notes;
  const auto add_notes = [&](const Words& more) { notes->insert(notes->end(), more.begin(), more.end()); };
  add_notes(redirect_all(configuration.section("constraints"), moves.into, moves.defined));
  add_notes(redirect_all(configuration.section("constraints"), moves.out_of));
  const auto removed = configuration.remove(gone->first);
  if (!removed) return fail(removed.error());
  add_notes(*removed);
  return notes;
}

std::string replacement_key(pugi::xml_node object) {
  return has_unique_id(object) ? object_id(object) : describe(object);
}

bool put_read_objects(Shell& shell, const ReadObjects& read, Configuration::Put how,
                      const std::vector<std::string>* only, Definitions::From from) {
  constexpr std::size_t kMostErrors = 25;
  for (const auto& message : read.warnings) shell.warn(message);
  for (std::size_t i = 0; i < std::min(kMostErrors, read.errors.size()); ++i) shell.error(read.errors[i]);
  if (read.errors.size() > kMostErrors)
    shell.error(fmt::format("and {} more", read.errors.size() - kMostErrors));
  if (!read.errors.empty()) return shell.error("nothing was changed");
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  auto attempt = (*copy)->mine.clone();
  Configuration configuration(attempt.root());
  Definitions definitions(shell, from);
  auto also =
      put_objects(configuration, read.objects, how, only, [&](const Object& object, const IdIndex& ids) {
        return definitions.fit(object, configuration, ids, line_of(object));
      });
  if (!also) shell.error(also.error());
  const auto lost = resources_lost((*copy)->mine, attempt);
  if (!also || !none_running(shell, lost)) return shell.error("nothing was changed");
  keep_own_properties(Configuration((*copy)->mine.root()), configuration);
  (*copy)->mine = std::move(attempt);
  for (const auto& object : read.objects) note_origin(**copy, object, line_of(object));
  return tell_side_effects(shell, *also);
}

bool run_load(Shell& shell, const Invocation& call) {
  Words args = call.args;
  const bool xml = !args.empty() && args[0] == "xml";
  if (xml) args.erase(args.begin());
  if (args.size() != 2) return shell.usage(call);
  const std::string& method = args[0];
  if (method != "replace" && method != "update" && method != "push") return shell.usage(call);
  if (args[1].starts_with("http://") || args[1].starts_with("https://") || args[1].starts_with("ftp://"))
    return shell.error(
        fmt::format("loading from a URL is not offered: curl -fsS URL | crm configure load {} -", method));
  if (args[1].starts_with("file://")) args[1].erase(0, 7);
  constexpr auto kFile = Definitions::From::kFile;
  auto text = args[1] == "-" ? shell.context().console->input() : cli::read_file(args[1]);
  if (!text) return shell.error(text.error());
  if (method == "update") return put_text(shell, *text, xml, Configuration::Put::kUpdate, nullptr, kFile);
  // Most likely the command that was to write it has failed.
  if (trim_blanks(*text).empty() && !shell.overrides(fmt::format("{} is empty", args[1]),
                                                     "; to delete the whole configuration, use `erase`"))
    return false;
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  std::vector<std::string> all;
  for (const auto object : Configuration((*copy)->mine.root()).objects())
    if (name_of(object) != "node" && object_id(object) != "cib-bootstrap-options")
      all.push_back(replacement_key(object));
  return put_text(shell, *text, xml, Configuration::Put::kReplace, &all, kFile);
}

bool run_save(Shell& shell, const Invocation& call) {
  Words args = call.args;
  const bool xml = !args.empty() && args[0] == "xml";
  if (xml) args.erase(args.begin());
  if (args.empty()) return shell.usage(call);
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  // crmsh has the file last.
  const auto selects = [&](const std::string& word) {
    return word == "changed" || word.starts_with("type:") || word.starts_with("tag:") ||
           word.starts_with("related:") || word.starts_with("obscure:") ||
           word.find('*') != std::string::npos || Configuration((*copy)->mine.root()).find(word);
  };
  if (args.size() > 1 && args.front() != "-" && !selects(args.back()))
    std::rotate(args.begin(), args.end() - 1, args.end());
  auto selection = parse_selection(Words(args.begin() + 1, args.end()));
  selection.xml |= xml;
  auto text = show_selection(**copy, selection, shell.options().sort);
  if (!text) return shell.error(text.error());
  if (args[0] == "-") {
    shell.out(*text);
    return true;
  }
  auto written = cli::overwrite_file(args[0], *text);
  return written ? true : shell.error(written.error());
}

bool run_edit(Shell& shell, const Invocation& call) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  const auto selection = parse_selection(call.args);
  auto text = show_selection(**copy, selection, shell.options().sort);
  if (!text) return shell.error(text.error());
  if (!shell.edit_text) return shell.error("edit needs a terminal or $EDITOR");
  const Words shown = shown_ids(*text, selection.xml);
  for (;;) {
    auto edited = shell.edit_text(*text);
    if (!edited) return shell.error(edited.error());
    if (*edited == *text) return true;
    // From the command line it ends here, and what the commit has against the text is said here too.
    if (put_text(shell, *edited, selection.xml, Configuration::Put::kReplace, &shown) &&
        (!shell.one_shot() || shell.commit(false)))
      return true;
    if (!shell.interactive || shell.options().force || !shell.ask("Edit again"))
      return keep_text(shell, *edited);
    *text = *edited;
  }
}

bool run_filter(Shell& shell, const Invocation& call) {
  if (call.args.empty()) return shell.usage(call);
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  auto selection = parse_selection(Words(call.args.begin() + 1, call.args.end()));
  selection.one_line = true;
  const auto text = show_selection(**copy, selection, shell.options().sort);
  if (!text) return shell.error(text.error());
  const auto filtered = filter_through(shell.context(), call.args[0], *text);
  if (!filtered) return shell.error(filtered.error());
  const Words shown = shown_ids(*text, selection.xml);
  return *filtered == *text ||
         put_text(shell, *filtered, selection.xml, Configuration::Put::kReplace, &shown);
}

}  // namespace systole::crm
