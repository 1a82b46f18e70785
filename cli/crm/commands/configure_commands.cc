#include "cli/crm/commands/configure_commands.h"

#include <algorithm>

#include "admin/edit/advised_monitors.h"
#include "admin/edit/agents.h"
#include "admin/edit/follow.h"
#include "admin/edit/select.h"
#include "admin/language/format.h"
#include "admin/language/xml.h"
#include "admin/operations/definitions.h"
#include "admin/operations/redis_options.h"
#include "cib/document/aliases.h"
#include "cib/document/nearest.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/properties.h"
#include "cib/schema/schema.h"
#include "cib/schema/upgrade.h"
#include "cli/crm/commit.h"
#include "cli/crm/properties.h"
#include "cli/crm/simulate.h"
#include "cli/crm/support/not_offered.h"
#include "cli/crm/support/tools.h"

namespace systole::crm {
namespace {

Words remarks_in(const Notes& notes) {
  Words remarks;
  for (const Note& note : notes)
    if (note.severity == Note::Severity::kInfo) remarks.push_back(note.text);
  return remarks;
}

}  // namespace

std::optional<Configuration> edited(Shell& shell) {
  auto copy = shell.working();
  if (copy) return Configuration((*copy)->mine.root());
  shell.error(copy.error());
  return std::nullopt;
}

bool edit_working(Shell& shell, const Operation& operation) {
  const auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  // A file means the same to crmsh, so its clones get no warning.
  const auto* objects = std::get_if<PutObjects>(&operation);
  const bool loads = objects != nullptr && objects->from == Definitions::From::kFile;
  if (loads) shell.warn_of_clones();
  Change change{std::move(**copy)};
  const auto added = std::visit([&](const auto& request) { return add(shell, request, change); }, operation);
  **copy = std::move(change.copy);
  if (loads) shell.excuse_clones();
  if (!shell.report(change.notes)) return false;
  if (!added) return shell.error(added.error());
  return tell_side_effects(shell, remarks_in(change.notes));
}

bool edit_values(Shell& shell, const std::function<Result<void>(LocalTime, Change&)>& edit) {
  const auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  Change change{{cib::Document::empty(), (*copy)->mine.clone()}};
  if (const auto done = edit(local_time(shell.context().now()), change); !done)
    return shell.error(done.error());
  // A commit changes only the configuration.
  if (const auto* transient = change.order<TransientAttribute>();
      transient != nullptr &&
      !shell.overrides(fmt::format("the transient attribute {} of {} overrides the permanent one",
                                   transient->name, transient->node),
                       fmt::format(": delete it with `crm node status-attr {} delete {}`", transient->node,
                                   transient->name)))
    return false;
  const Notes added = RedisOptions(Configuration((*copy)->mine.root())).add_to(change.configuration());
  (*copy)->mine = std::move(change.copy.mine);
  (*copy)->index.reset();
  return shell.report(change.notes) && tell_side_effects(shell, remarks_in(added));
}

bool tell_side_effects(Shell& shell, const std::vector<std::string>& notes) {
  if (!notes.empty() && shell.one_shot() && !shell.commit(false)) return false;
  for (const auto& note : notes) shell.info(note);
  return true;
}

namespace {

// The values that a statement such as `property NAME=VALUE` or `node NAME attributes NAME=VALUE` sets. One
// that gives its set an id, a score or a rule defines that set, and asks for nothing else.
std::vector<SetValue> plain_values(const Object& object, const Invocation& call) {
  using enum SetValue::Of;
  const std::string_view keyword = object.kind->keyword;
  const bool of_node = keyword == "node";
  if (call.command.name == "xml" || call.args.empty()) return {};
  if (!of_node &&
      (!object.kind->attribute_set || call.args[0].ends_with(':') || call.args[0].starts_with("$id")))
    return {};
  std::vector<SetValue> values;
  for (const pugi::xml_node set : of_node ? elements(object.node()) : std::vector{object.node()}) {
    if (set.child("rule") || set.attribute("score") || set.next_sibling(set.name()) ||
        set.previous_sibling(set.name()) || (of_node && object.given_ids.contains(object_id(set))))
      continue;
    for (const pugi::xml_node pair : set.children("nvpair"))
      if (pair.attribute("value") && cib::pairs_of_option(set, attr(pair, "name")).size() == 1)
        values.push_back({.of = of_node                     ? kNode
                                : keyword == "property"     ? kCluster
                                : keyword == "rsc_defaults" ? kResourceDefaults
                                                            : kOperationDefaults,
                          .owner = of_node ? object_id(object.node()) : "",
                          .element = set.name(),
                          .name = pair.attribute("name").value(),
                          .value = pair.attribute("value").value(),
                          .set = object_id(set)});
  }
  return values;
}

bool put_values(Shell& shell, const Object& object, std::vector<SetValue> values) {
  return edit_values(shell, [&](LocalTime now, Change& change) {
    Result<void> done = change.configuration().put(object, Configuration::Put::kCreate);
    for (SetValue& value : values) {
      value.force = shell.options().force;
      if (done) done = check_value(value, now, change);
    }
    return done;
  });
}

// The words for the monitors of a new primitive that names none. The commit tells of an agent that is
// missing.
Words missing_monitors(Shell& shell, const Configuration& configuration, pugi::xml_node primitive) {
  const pugi::xml_node model =
      primitive.attribute("template") ? configuration.find(attr(primitive, "template")) : primitive;
  if (!model || names_monitor(primitive) || names_monitor(model)) return {};
  const auto& agent = shell.agent(std::string(attr(model, "class")), std::string(attr(model, "provider")),
                                  std::string(attr(model, "type")));
  Words words;
  if (!agent && shell.options().force && attr(model, "class") != "stonith")
    shell.warn(fmt::format("{} gets no monitor, because its agent cannot be asked on this node",
                           object_id(primitive)));
  if (agent)
    for (const AdvisedMonitor& monitor : advised_monitors(*agent, configuration))
      words.append_range(monitor.words());
  return words;
}

}  // namespace

bool run_define(Shell& shell, const Invocation& call) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  // `template` is short for rsc_template here, and a level in crmsh.
  const Words of_level = {"apply", "delete", "edit", "list", "load", "new", "show", "xml"};
  if (call.raw.starts_with("template") &&
      (call.args.size() < 2 || std::ranges::find(of_level, call.args[0]) != of_level.end()))
    return shell.error(not_offered("configure", "template"));
  Words words = call.args;
  words.insert(words.begin(), std::string(call.command.name));
  std::size_t words_left = std::string::npos;
  auto object = call.command.name == "xml" ? parse_statement(call.raw) : parse_object(words, &words_left);
  if (!object) return shell.error_at_word(words_left, object.error().message);
  Configuration configuration((*copy)->mine.root());
  const Words monitors =
      call.command.name == "primitive" ? missing_monitors(shell, configuration, object->node()) : Words();
  if (!(*copy)->index) (*copy)->index.emplace(configuration.node());
  if (!monitors.empty()) {
    int number = 0;
    for (const std::string& word : monitors) {
      words.push_back(word);
      if (word != "monitor") continue;
      std::string id;
      do id = fmt::format("{}{}-{}", object_id(object->node()), kAdvisedMonitorId, ++number);
      while ((*copy)->index->holder(id));
      words.push_back("id=" + id);
    }
    object = parse_object(words);
    if (!object) return shell.error(object.error());
  }
  const std::string line = shell.line_number() > 0 ? std::to_string(shell.line_number()) : "";
  Notes warnings;
  const auto fitted = Definitions(shell, Definitions::From::kCommand, warnings)
                          .fit(*object, configuration, *(*copy)->index, line);
  shell.report(warnings);
  if (!fitted) return shell.error(fitted.error());
  if (auto values = plain_values(*object, call); !values.empty()) {
    if (!put_values(shell, *object, std::move(values))) return false;
    note_origin(**copy, *object, line);
    return true;
  }
  std::optional<RedisOptions> redis;
  if (cib::is_clone(object->node())) redis.emplace(configuration);
  if (auto put = configuration.put(*object, Configuration::Put::kCreate, *(*copy)->index); !put)
    return shell.error(put.error());
  note_origin(**copy, *object, line);
  if (!monitors.empty())
    shell.info(
        fmt::format("{} gets what its agent advises: {}", object_id(object->node()), join(monitors, " ")));
  Successors containers;
  add_members(object->node(), containers);
  Words notes = redirect_all(configuration.section("constraints"), containers);
  if (redis) notes.append_range(remarks_in(redis->add_to(configuration)));
  if (!notes.empty()) (*copy)->index.reset();
  return tell_side_effects(shell, notes);
}

bool run_monitor(Shell& shell, const Invocation& call) {
  if (call.args.size() != 2) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  const std::string id = call.args[0].substr(0, call.args[0].find(':'));
  const auto primitive = configuration->find_resource(id);
  if (name_of(primitive) != "primitive") return shell.error(configuration->missing("primitive", id));
  auto used = ids_in(configuration->node());
  const auto added = add_monitor(primitive, call.args[0], call.args[1], used);
  return added ? true : shell.error(added.error());
}

bool run_show(Shell& shell, const Invocation& call) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  auto selection = parse_selection(call.args);
  // A keyword also selects the objects of its kind. Without any it is an absent id, which scripts test for.
  if (selection.filters.size() == 1 && kind_named(selection.filters[0]) != nullptr)
    if (const auto found = select_objects(**copy, {.filters = selection.filters}, true);
        found && found->empty())
      return shell.error(fmt::format("object {} does not exist", selection.filters[0]));
  // What is on a screen gets pasted into tickets. Scripts and backups read a pipe or a file, and need the
  // values.
  if (selection.obscured.empty() && shell.context().console->terminal())
    selection.redacted = shell.private_parameters((*copy)->mine.section("configuration"));
  auto text = show_selection(**copy, selection, shell.options().sort);
  if (!text) return shell.error(text.error());
  const bool colour = shell.options().colour &&
                      (shell.options().colour_always || shell.context().console->colour()) && !selection.xml;
  shell.out(colour ? colourise(*text) : *text);
  return true;
}

bool run_delete(Shell& shell, const Invocation& call) {
  Words ids = call.args;
  auto configuration = edited(shell);
  if (!configuration) return false;
  const bool force =
      std::erase(ids, "--force") + (configuration->find("force") ? 0 : std::erase(ids, "force")) > 0;
  if (ids.empty()) return shell.usage(call);
  if (!shell.options().force) return edit_working(shell, Delete{ids, force});
  Words present;
  for (const std::string& id : ids) {
    if (configuration->find(id))
      present.push_back(id);
    else
      shell.warn(configuration->missing("object", id));
  }
  return present.empty() || edit_working(shell, Delete{present, true});
}

bool run_rename(Shell& shell, const Invocation& call) {
  if (call.args.size() != 2) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  if (configuration->find_resource(call.args[0]) && find_running(shell, {call.args[0]}) &&
      !shell.overrides(fmt::format("resource {} is running", call.args[0]),
                       ", can't rename it: it would be restarted under its new name"))
    return false;
  auto renamed = configuration->rename(call.args[0], call.args[1]);
  return renamed ? true : shell.error(renamed.error());
}

bool run_modgroup(Shell& shell, const Invocation& call) {
  const Words& a = call.args;
  const bool adds = a.size() >= 3 && a[1] == "add", removes = a.size() == 3 && a[1] == "remove";
  const bool beside = a.size() == 5 && (a[3] == "after" || a[3] == "before");
  if ((!adds && !removes) || (adds && a.size() != 3 && !beside)) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  const auto done = adds ? configuration->add_to_group(a[0], a[2], beside ? a[4] : std::string{},
                                                       !beside || a[3] == "after")
                         : configuration->remove_from_group(a[0], a[2]);
  return done ? true : shell.error(done.error());
}

bool run_erase(Shell& shell, const Invocation& call) {
  if (!call.args.empty() && call.args != Words{"nodes"}) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  std::vector<std::string> resources;
  for (const auto& resource : configuration->resources()) resources.push_back(object_id(resource));
  if (!shell.report(check_inactive(shell, resources, shell.options().force))) return false;
  configuration->erase(!call.args.empty() && call.args[0] == "nodes");
  return true;
}

bool run_configure_verify(Shell& shell, const Invocation&) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  // What the configuration had before is judged as well: verify is about the whole.
  return shell.report(judge(shell, nullptr, (*copy)->mine, true), *copy);
}

bool run_commit(Shell& shell, const Invocation& call) {
  bool force = false;
  Words words = call.args;
  const bool dry_run = std::erase(words, "--dry-run") > 0;
  for (const auto& word : words) {
    if (word != "force" && word != "--force" && word != "replace") return shell.usage(call);
    force |= word != "replace";
  }
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  if (dry_run) {
    const Options& options = shell.options();
    (*copy)->rehearsed = true;
    shell.warn_of_clones();
    if (!(*copy)->changed())
      shell.info("the working copy has no changes; make them first, in the same batch or interactive shell");
    return rehearse_commit(shell, **copy, force || options.force || options.relaxed, options.check);
  }
  if (!(*copy)->changed()) {
    if (shell.interactive) shell.info("the working copy has no changes");
    return true;
  }
  return shell.commit(force);
}

bool run_refresh(Shell& shell, const Invocation&) {
  if (auto copy = shell.working(); copy && (*copy)->changed() && shell.interactive &&
                                   !shell.ask("Discard the changes that are not committed"))
    return false;
  shell.forget_working();
  auto copy = shell.working();
  return copy ? true : shell.error(copy.error());
}

bool run_get_property(Shell& shell, const Invocation& call) {
  Words names = call.args;
  const bool as_boolean = std::erase(names, "-t") + std::erase(names, "--true") > 0;
  const Words known = option_names(cib::OptionScope::kCluster, "");
  if (names.empty()) shell.out(join(known, "\n") + '\n');
  auto configuration = edited(shell);
  if (!configuration) return false;
  const cib::ClusterProperties properties(configuration->cib(), local_time(shell.context().now()));
  for (const auto& name : names) {
    std::string_view value = properties.text(name);
    if (as_boolean) value = cib::is_true(value) ? "true" : "false";
    if (value.empty())
      return shell.error(
          fmt::format("property {} is not set and has no default{}", name, cib::did_you_mean(name, known)));
    shell.out(fmt::format("{}\n", value));
  }
  return true;
}

bool run_schema(Shell& shell, const Invocation& call) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  if (call.args.empty()) {
    shell.out(fmt::format("{}\n", attr((*copy)->mine.root(), "validate-with")));
    return true;
  }
  if (call.args.size() > 1) return shell.usage(call);
  if (!cib::is_known_schema(call.args[0]))
    return shell.error(
        fmt::format("{} is not a known schema; the newest is {}", call.args[0], cib::kNewestSchema));
  set_attr((*copy)->mine.root(), "validate-with", call.args[0]);
  return true;
}

// `force` is crmsh's way of not being asked. Here it is one more change to commit.
bool run_upgrade(Shell& shell, const Invocation& call) {
  if (call.args.size() > 1 || (call.args.size() == 1 && call.args[0] != "force")) return shell.usage(call);
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  if (auto upgraded = cib::upgraded((*copy)->mine)) {
    for (const auto& note : upgraded->notes) shell.warn(note);
    (*copy)->mine = std::move(upgraded->document);
  }
  set_attr((*copy)->mine.root(), "validate-with", cib::kNewestSchema);
  return true;
}

bool run_validate_all(Shell& shell, const Invocation& call) {
  if (call.args.size() != 1) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  if (name_of(configuration->find(call.args[0])) != "primitive")
    return shell.error(configuration->missing("primitive", call.args[0]));
  auto copy = shell.working();
  Notes notes = judge(shell, nullptr, (*copy)->mine, true);
  std::erase_if(notes, [&](const Note& note) { return note.object != call.args[0]; });
  return shell.report(notes) && validate_by_agent(shell, (*copy)->mine, configuration->find(call.args[0]));
}

}  // namespace systole::crm
