#include "cli/crm/commands/operations.h"

#include <algorithm>

#include "admin/language/attributes.h"
#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "admin/session/local_agents.h"
#include "base/text.h"
#include "cib/document/aliases.h"
#include "cib/document/nearest.h"
#include "cib/document/options.h"
#include "cib/document/values.h"
#include "cib/rules/resolver.h"
#include "cli/crm/commands/attribute_commands.h"
#include "cli/crm/commands/configure_commands.h"
#include "report/status/resource_tree.h"

namespace systole::crm {
namespace {

using OpList = std::vector<pugi::xml_node>;

// An empty name or interval fits all.
OpList ops_of(pugi::xml_node resource, std::string_view name, std::string_view interval = {}) {
  OpList ops;
  for (const auto op : resource.child("operations").children("op"))
    if ((name.empty() || attr(op, "name") == name) &&
        (interval.empty() ||
         std::max<std::int64_t>(0, parse_interval(attr(op, "interval"))) == parse_interval(interval)))
      ops.push_back(op);
  return ops;
}

// The same, where they can be changed. Those of a template are copied; one that is missing is added.
Result<OpList> own_ops(Configuration& configuration, pugi::xml_node primitive, const std::string& name,
                       const std::string& interval) {
  auto operations = primitive.child("operations");
  if (operations.attribute("id-ref"))
    return fail(Errc::kInvalidConfig, "{} takes its operations from {}: change them there",
                object_id(primitive), attr(operations, "id-ref"));
  if (OpList ops = ops_of(primitive, name, interval); !ops.empty()) return ops;
  OpList inherited = ops_of(configuration.find(attr(primitive, "template")), name, interval);
  if (inherited.empty() && name == "monitor" && parse_interval(interval) != 0)
    return fail(Errc::kNotFound, "{} has no such monitor", object_id(primitive));
  if (!operations) operations = add_child(primitive, "operations");
  IdIndex ids(configuration.node());
  for (const auto op : inherited) ids.add(operations.append_copy(op));
  if (inherited.empty()) {
    const auto op = add_child(operations, "op", as_id(fmt::format("{}-{}-0s", object_id(primitive), name)));
    set_attr(op, "name", name);
    set_attr(op, "interval", "0s");
    ids.add(op);
  }
  return ops_of(primitive, name, inherited.empty() ? "0" : interval);
}

// `path` is OPERATION.NAME or OPERATION.INTERVAL.NAME.
Result<void> set_in_operation(pugi::xml_node resource, std::string_view path, std::string_view value) {
  const auto first = path.find('.'), last = path.rfind('.');
  const auto name = path.substr(last + 1);
  const auto interval = first == last ? std::string_view{} : path.substr(first + 1, last - first - 1);
  const OpList ops = ops_of(resource, path.substr(0, first), interval);
  if (ops.empty())
    return fail(Errc::kNotFound, "{} has no operation {}", object_id(resource), path.substr(0, last));
  if (ops.size() > 1)
    return fail(Errc::kInvalidArgument, "{0} has several such operations: write {0}.{1}.INTERVAL.{2}",
                object_id(resource), path.substr(0, first), name);
  if (cib::find_option(cib::OptionScope::kOperation, name) != nullptr) {
    set_attr(ops.front(), name, value);
  } else if (main_source({ops.front(), "instance_attributes", std::string(name)})) {
    write_pair({ops.front(), "instance_attributes", std::string(name)}, std::string(value));
  } else {
    const std::string nearest = cib::nearest_option(cib::OptionScope::kOperation, name);
    return fail(Errc::kNotFound, "an operation has no attribute {}{}", name,
                nearest.empty() ? "" : "; did you mean " + nearest + "?");
  }
  return {};
}

// A pair in a set that the command names, or in one with a rule, is meant itself. Any other stands for the
// value of its owner.
bool set_found(Shell& shell, pugi::xml_node object, pugi::xml_node pair, const std::string& value) {
  const pugi::xml_node set = pair.parent(), owner = set.parent();
  const std::string name(attr(pair, "name"));
  if (set == object || set.child("rule") || (!is_resource(owner) && name_of(owner) != "node")) {
    for (const auto alias : cib::pairs_of_option(set, name)) set_attr(alias, "value", value);
    return true;
  }
  const std::string element = set.name();
  const SetValue request{.of = is_resource(owner) ? SetValue::Of::kResource : SetValue::Of::kNode,
                         .owner = object_id(owner),
                         .element = element.c_str(),
                         .name = name,
                         .value = value,
                         .force = shell.options().force};
  return edit_values(shell, [&](LocalTime now, Change& change) {
    return set_value(request, now, change).transform([](const auto&) {});
  });
}

pugi::xml_node pair_in_object(pugi::xml_node object, const std::string& name, Words& names) {
  pugi::xml_node found;
  walk(object, [&](pugi::xml_node part) {
    if (name_of(part) != "nvpair") return;
    names.emplace_back(attr(part, "name"));
    // Its own before those of members and operations.
    if (names.back() == name &&
        (!found || (part.parent().parent() == object && found.parent().parent() != object)))
      found = part;
  });
  return found;
}

Result<void> set_in_object(pugi::xml_node object, const std::string& name, std::string_view value,
                           const Words& names) {
  if (name.find('.') != std::string::npos)
    return set_in_operation(object, name, value);
  else if (name != "id" && kind_of(object)->constraint && object.attribute(name.c_str()))
    set_attr(object, name, name == "score" && !parse_score(value).empty() ? parse_score(value) : value);
  else
    return fail(Errc::kNotFound, "{} has no attribute {}{}", object_id(object), name,
                cib::did_you_mean(name, names));
  return {};
}

Result<void> take_advised_timeouts(Configuration& configuration, pugi::xml_node primitive,
                                   const Agent& agent) {
  for (const auto& action : agent.actions) {
    if (action.attribute("timeout").empty()) continue;
    const bool always = action.name == "start" || action.name == "stop";
    const auto ops =
        always ? own_ops(configuration, primitive, action.name, "") : ops_of(primitive, action.name);
    if (!ops) return fail(ops.error());
    for (const auto op : *ops)
      if (action.attribute("role").empty() || equal_ignoring_case(action.attribute("role"), attr(op, "role")))
        set_attr(op, "timeout", action.attribute("timeout"));
  }
  return {};
}

struct TraceRequest {
  std::string id, operation, interval, directory;
};

std::optional<TraceRequest> parse_trace(Words args, bool with_directory) {
  TraceRequest request;
  if (with_directory && args.size() > 1 && args.back().starts_with('/')) {
    request.directory = args.back();
    args.pop_back();
  }
  if (args.empty() || args.size() > 3 || (args.size() == 3 && parse_interval(args[2]) < 0))
    return std::nullopt;
  args.resize(3);
  const bool probe = args[1] == "probe";
  return TraceRequest{args[0], probe ? "monitor" : args[1], probe ? "0" : args[2], request.directory};
}

Result<OpList> ops_to_trace(Configuration& configuration, pugi::xml_node primitive,
                            const TraceRequest& request) {
  const auto definition =
      primitive.attribute("template") ? configuration.find(attr(primitive, "template")) : primitive;
  if (attr(definition, "class") != "ocf")
    return fail(Errc::kInvalidArgument, "{} has no OCF agent, and only those can be traced", request.id);
  const Words known = {"start",  "stop",   "monitor",      "promote",    "demote",
                       "notify", "reload", "reload-agent", "migrate_to", "migrate_from"};
  if (!request.operation.empty() && std::ranges::find(known, request.operation) == known.end())
    return fail(Errc::kInvalidArgument, "Unknown operation '{}'{}", request.operation,
                cib::did_you_mean(request.operation, known));
  if (!request.operation.empty())
    return own_ops(configuration, primitive, request.operation, request.interval);
  Words names = {"start", "stop"};
  const auto top = cli::top_resource(primitive);
  auto resolver = cib::rules::Resolver::without_rules(configuration.cib());
  if (name_of(top) == "master" || cib::is_true(resolver.meta(top).get("promotable")))
    names.insert(names.end(), {"promote", "demote"});
  for (const auto op : ops_of(definition, "")) names.emplace_back(attr(op, "name"));
  for (const auto& name : names)
    if (auto ops = own_ops(configuration, primitive, name, ""); !ops) return ops;
  return ops_of(primitive, "");
}

// The cluster only passes trace_ra; it is the agent that writes the files.
void tell_where_traces_go(Shell& shell, const TraceRequest& request, const std::string& provider,
                          const std::string& type) {
  const auto script = cli::local_agent_program(shell.context().paths, "ocf", provider, type)
                          .and_then([](const std::string& path) { return cli::read_file(path); });
  const auto mentions = [&](std::string_view word) { return script->find(word) != std::string::npos; };
  if (script &&
      !(script->starts_with("#!") && (mentions("ocf-shellfuncs") || mentions("OCF_RESKEY_trace_ra"))))
    return shell.warn(
        fmt::format("trace_ra is set, but expect no trace files: ocf:{}:{} neither reads it nor uses "
                    "ocf-shellfuncs. Undo "
                    "it with `crm resource untrace {}`",
                    provider, type, request.id));
  shell.info(
      fmt::format("{0}each traced operation of {1} now writes a file on its node, by default below {2}, "
                  "until `crm resource "
                  "untrace {1}`",
                  script ? "" : "if its agent supports trace_ra, ", request.id,
                  request.directory.empty() ? "/var/lib/heartbeat/trace_ra" : request.directory));
}

// What is left of an operation that was only added to be traced.
bool says_nothing(pugi::xml_node op) {
  const auto attributes = std::distance(op.attributes_begin(), op.attributes_end());
  return !op.first_child() && attributes == 3 && parse_interval(attr(op, "interval")) == 0;
}

}  // namespace

bool run_set(Shell& shell, const Invocation& call) {
  if (call.args.size() != 2 || call.args[0].find('.') == std::string::npos) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  // An id may hold dots too: the longest one is meant.
  const std::string& path = call.args[0];
  for (auto dot = path.rfind('.'); dot != std::string::npos && dot > 0; dot = path.rfind('.', dot - 1)) {
    const auto object = configuration->find(path.substr(0, dot));
    if (!object) continue;
    const std::string name = path.substr(dot + 1);
    Words names;
    const pugi::xml_node found = pair_in_object(object, name, names);
    if (found.attribute("id-ref"))
      return shell.error(fmt::format("{} takes {} from {}: change it there", object_id(object), name,
                                     attr(found, "id-ref")));
    if (found) return set_found(shell, object, found, call.args[1]);
    const auto done = set_in_object(object, name, call.args[1], names);
    return done ? true : shell.error(done.error());
  }
  return shell.error(configuration->missing("object", path.substr(0, path.find('.'))));
}

bool run_default_timeouts(Shell& shell, const Invocation& call) {
  if (call.args.empty()) return shell.usage(call);
  const auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  auto attempt = (*copy)->mine.clone();
  Configuration configuration(attempt.root());
  for (const auto& id : call.args) {
    const auto primitive = configuration.find(id);
    if (name_of(primitive) != "primitive" && name_of(primitive) != "template")
      return shell.error(configuration.missing("primitive", id));
    const auto part = [&](const char* name) { return cli::agent_part(attempt, primitive, name); };
    const auto& agent = shell.agent(part("class"), part("provider"), part("type"));
    if (!agent) return shell.error(agent.error());
    if (const auto done = take_advised_timeouts(configuration, primitive, *agent); !done)
      return shell.error(done.error());
  }
  (*copy)->mine = std::move(attempt);
  return true;
}

bool run_trace(Shell& shell, const Invocation& call) {
  const auto request = parse_trace(call.args, true);
  if (!request) return shell.usage(call);
  std::string provider, type;
  const bool done = shell.change([&](Configuration& configuration) -> Result<void> {
    const auto primitive = configuration.find_resource(request->id);
    if (name_of(primitive) != "primitive")
      return fail(Errc::kNotFound, "{}", configuration.missing("primitive", request->id));
    const auto ops = ops_to_trace(configuration, primitive, *request);
    if (!ops) return fail(ops.error());
    const auto definition =
        primitive.attribute("template") ? configuration.find(attr(primitive, "template")) : primitive;
    provider = attr(definition, "provider");
    type = attr(definition, "type");
    for (const auto op : *ops) {
      write_pair({op, "instance_attributes", "trace_ra"}, "1", Sharing::kSpared);
      if (!request->directory.empty())
        write_pair({op, "instance_attributes", "trace_dir"}, request->directory, Sharing::kSpared);
    }
    return {};
  });
  if (!done) return false;
  tell_where_traces_go(shell, *request, provider, type);
  return shell.settle();
}

bool run_untrace(Shell& shell, const Invocation& call) {
  const auto request = parse_trace(call.args, false);
  if (!request) return shell.usage(call);
  return shell.change([&](Configuration& configuration) -> Result<void> {
    auto primitive = configuration.find_resource(request->id);
    if (name_of(primitive) != "primitive")
      return fail(Errc::kNotFound, "{}", configuration.missing("primitive", request->id));
    auto operations = primitive.child("operations");
    bool any = false;
    for (const auto op : ops_of(primitive, request->operation, request->interval)) {
      if (own_pairs({op, "instance_attributes", "trace_ra"}).empty()) continue;
      any = true;
      for (const char* name : {"trace_ra", "trace_dir"})
        std::ranges::for_each(own_pairs({op, "instance_attributes", name}), remove_pair);
      if (says_nothing(op)) operations.remove_child(op);
    }
    if (!any) return fail(Errc::kNotFound, "{} has no such traced operation", request->id);
    if (!operations.first_child() && !operations.first_attribute()) primitive.remove_child(operations);
    return {};
  }) && shell.settle();
}

}  // namespace systole::crm
