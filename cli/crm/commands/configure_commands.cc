#include "cli/crm/commands/configure_commands.h"

#include <algorithm>

#include "cib/schema/schema.h"
#include "cli/crm/commit.h"
#include "cli/crm/edit/agents.h"
#include "cli/crm/language/format.h"
#include "cli/crm/language/xml.h"
#include "cli/crm/select.h"
#include "cli/crm/simulate.h"
#include "pengine/config/properties.h"

namespace systole::crm {
namespace {

using std::string_view;

std::optional<Configuration> edited(Shell& shell) {
  auto copy = shell.working();
  if (copy) return Configuration((*copy)->mine.root());
  shell.error(copy.error());
  return std::nullopt;
}

// A type alone is one of heartbeat's or, where it has none of that name, of whoever has.
void find_provider(Shell& shell, pugi::xml_node primitive) {
  const std::string type(attr(primitive, "type"));
  const auto& agent = shell.agent("ocf", "heartbeat", type);
  if (agent || agent.error().code != Errc::kNotFound) return;
  const auto providers = (*shell.session())->agent_providers("ocf");
  if (!providers) return;
  for (const auto& provider : *providers) {
    const auto types = (*shell.session())->agent_types("ocf", provider);
    if (!types || std::find(types->begin(), types->end(), type) == types->end()) continue;
    set_attr(primitive, "provider", provider);
    return;
  }
}

}  // namespace

bool none_running(Shell& shell, const std::vector<std::string>& resources) {
  const auto running = find_running(shell, resources);
  return !running ||
         shell.error(fmt::format(
             "resource {0} is running, can't delete it: `resource stop {0}` first, or --force", *running));
}

bool run_define(Shell& shell, const Invocation& call) {
  auto configuration = edited(shell);
  if (!configuration) return false;
  Result<Object> object;
  if (call.command.name == "xml") {
    object = parse_statement(call.raw);
  } else {
    Words words = call.args;
    words.insert(words.begin(), std::string(call.command.name));
    object = parse_object(words);
  }
  if (!object) return shell.error(object.error());
  const bool type_alone = call.args.size() > 1 && call.args[1] == attr(object->node(), "type");
  if (type_alone && attr(object->node(), "provider") == "heartbeat") find_provider(shell, object->node());
  if (auto put = configuration->put(*object, Configuration::Put::kCreate); !put)
    return shell.error(put.error());
  return true;
}

bool run_monitor(Shell& shell, const Invocation& call) {
  if (call.args.size() != 2) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  const auto split = [](const std::string& word) {
    const auto colon = word.find(':');
    return std::pair(word.substr(0, colon), colon == std::string::npos ? "" : word.substr(colon + 1));
  };
  const auto [id, role] = split(call.args[0]);
  const auto [interval, timeout] = split(call.args[1]);
  auto primitive = configuration->find_resource(id);
  if (name_of(primitive) != "primitive") return shell.error(configuration->missing("primitive", id));
  if (parse_interval(interval) <= 0)
    return shell.error(fmt::format("'{}' is no interval (10s, 1min)", interval));
  auto operations = primitive.child("operations");
  if (const auto owner = attr(operations, "id-ref"); !owner.empty())
    return shell.error(fmt::format("{} takes its operations from {}: add the monitor there", id, owner));
  for (const auto op : elements(operations))
    if (attr(op, "name") == "monitor" && parse_interval(attr(op, "interval")) == parse_interval(interval))
      return shell.error(fmt::format("{} has a monitor with interval {} already", id, interval));
  if (!operations) operations = add_child(primitive, "operations");
  auto used = ids_in(configuration->node());
  auto op = add_child(operations, "op", unused_id(fmt::format("{}-monitor-{}", id, interval), used));
  set_attr(op, "name", "monitor");
  set_attr(op, "interval", interval);
  if (!timeout.empty()) set_attr(op, "timeout", timeout);
  if (!role.empty()) set_attr(op, "role", role);
  return true;
}

bool run_show(Shell& shell, const Invocation& call) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  auto selection = parse_selection(call.args);
  auto text = show_selection(**copy, selection, shell.options().sort);
  if (!text) return shell.error(text.error());
  const bool colour = shell.options().colour && shell.context().console->colour() && !selection.xml;
  shell.out(colour ? colourise(*text) : *text);
  return true;
}

bool run_delete(Shell& shell, const Invocation& call) {
  Words ids = call.args;
  const bool force = std::erase(ids, "--force") + std::erase(ids, "force") > 0 || shell.options().force;
  if (ids.empty()) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  std::vector<std::string> stopping;  // Not containers, whose members stay, but for bundles.
  for (const auto& id : ids) {
    const auto object = configuration->find(id);
    if (!object) return shell.error(configuration->missing("object", id));
    if (name_of(object) == "primitive" || name_of(object) == "bundle") stopping.push_back(id);
  }
  if (!force && !none_running(shell, stopping)) return false;
  auto also = configuration->remove(ids);
  if (!also) return shell.error(also.error());
  for (const auto& message : *also) shell.info(message);
  return true;
}

bool run_rename(Shell& shell, const Invocation& call) {
  if (call.args.size() != 2) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  if (!shell.options().force && configuration->find_resource(call.args[0]) &&
      find_running(shell, {call.args[0]}))
    return shell.error(
        fmt::format("resource {} is running, can't rename it: under its new name it would be started anew",
                    call.args[0]));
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
  auto configuration = edited(shell);
  if (!configuration) return false;
  std::vector<std::string> resources;
  for (const auto& resource : configuration->resources()) resources.push_back(object_id(resource));
  if (!shell.options().force && !none_running(shell, resources)) return false;
  configuration->erase(!call.args.empty() && call.args[0] == "nodes");
  return true;
}

bool run_configure_verify(Shell& shell, const Invocation&) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  // What the configuration had before is judged as well: verify is about the whole.
  return judge(shell, nullptr, (*copy)->mine, true).report(shell);
}

bool run_commit(Shell& shell, const Invocation& call) {
  bool force = false;
  for (const auto& word : call.args) {
    if (word != "force" && word != "--force" && word != "replace") return shell.usage(call);
    force |= word != "replace";
  }
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  if (!(*copy)->changed()) {
    if (shell.interactive) shell.info("apparently there is nothing to commit");
    return true;
  }
  return shell.commit(force);
}

bool run_refresh(Shell& shell, const Invocation&) {
  if (auto copy = shell.working(); copy && (*copy)->changed() && shell.interactive &&
                                   !shell.ask("All changes will be dropped. Do you want to proceed"))
    return false;
  shell.forget_working();
  auto copy = shell.working();
  return copy ? true : shell.error(copy.error());
}

bool run_get_property(Shell& shell, const Invocation& call) {
  Words names = call.args;
  const bool quiet_default = std::erase(names, "-t") + std::erase(names, "--true") > 0;
  if (names.empty()) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  const pengine::ClusterProperties properties(configuration->cib(), local_time(shell.context().now()));
  for (const auto& name : names) {
    std::string_view value = properties.text(name);
    if (value.empty() && quiet_default) value = "true";
    if (value.empty()) return shell.error(fmt::format("property {} is not set and has no default", name));
    shell.out(fmt::format("{}\n", value));
  }
  return true;
}

bool run_set(Shell& shell, const Invocation& call) {
  if (call.args.size() != 2) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  const auto dot = call.args[0].rfind('.');
  const std::string id = call.args[0].substr(0, dot),
                    name = dot == std::string::npos ? "" : call.args[0].substr(dot + 1);
  const auto object = configuration->find(id);
  if (!object) return shell.error(configuration->missing("object", id));
  pugi::xml_node found;
  walk(object, [&](pugi::xml_node part) {
    if (!found && name_of(part) == "nvpair" && attr(part, "name") == name) found = part;
  });
  if (!found) return shell.error(fmt::format("{} has no attribute {}", id, name));
  set_attr(found, "value", call.args[1]);
  return true;
}

bool run_schema(Shell& shell, const Invocation& call) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  if (call.args.empty()) {
    shell.out(fmt::format("{}\n", attr((*copy)->mine.root(), "validate-with")));
    return true;
  }
  set_attr((*copy)->mine.root(), "validate-with", call.args[0]);
  return true;
}

// `force` is crmsh's way of not being asked. Here it is one more change to commit.
bool run_upgrade(Shell& shell, const Invocation& call) {
  if (call.args.size() > 1 || (call.args.size() == 1 && call.args[0] != "force")) return shell.usage(call);
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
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
  const auto judgement = judge(shell, nullptr, (*copy)->mine, true);
  bool good = true;
  for (const auto& message : judgement.errors)
    if (message.starts_with(call.args[0] + ":")) good = shell.error(message);
  for (const auto& message : judgement.warnings)
    if (message.starts_with(call.args[0] + ":")) shell.warn(message);
  return good;
}

}  // namespace systole::crm
