#include <algorithm>

#include "admin/checks/validation.h"
#include "admin/session/document_session.h"
#include "base/secrets.h"
#include "cib/document/values.h"
#include "cib/rules/resolver.h"
#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/exit_codes.h"
#include "cli/tool/option_guard.h"
#include "cli/tool/values.h"

namespace systole::cli {
namespace {

std::string set_option(const ResourceCall& call) {
  return call.parsed.last_of({"meta", "utilization", "element"});
}
bool is_meta(const ResourceCall& call) { return set_option(call) == "meta"; }

const char* set_tag(const ResourceCall& call) {
  return set_option(call) == "utilization" ? "utilization"
         : is_meta(call)                   ? "meta_attributes"
                                           : "instance_attributes";
}

int print_value(const ResourceCall& call, const std::string& name, const std::optional<std::string>& value) {
  if (value) {
    call.answer.text(value_line(*call.context.console, *value));
    call.answer.add_list("attributes", name, {*value});
  } else if (!call.answer.xml()) {
    call.err(fmt::format("Attribute '{}' not found for '{}'\n", printable(name), printable(call.resource)));
  }
  return call.answer.finish();  // Also without a value, as in Pacemaker: agents look at the output only.
}

// Rules are evaluated for that node. Empty if the resource runs on none, or on several.
std::string only_node_of(const ResourceCall& call, const cib::Document& document) {
  const ClusterView view = view_cluster(document, call.context.now());
  std::set<std::string> nodes;
  for (const pengine::ResourceStatus* instance : call.instances(view))
    nodes.insert(instance->nodes.begin(), instance->nodes.end());
  return nodes.size() == 1 ? *nodes.begin() : "";
}

int get(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource,
        const std::string& name) {
  cib::rules::Resolver resolver(document.root(), local_time(call.context.now()));
  const auto values = set_option(call) == "utilization" ? resolver.utilization(resource)
                      : is_meta(call) ? resolver.meta(resource, only_node_of(call, document))
                                      : resolver.parameters(resource, only_node_of(call, document));
  const auto found = values.find(name);
  return print_value(call, name, found == values.end() ? std::nullopt : std::optional(found->second));
}

// A meta attribute is for the whole: a clone's child without a value of its own leaves it to the clone, and
// members that have one follow their container. With --force or a named set, only the resource is changed.
crm::SetValue request_for(const ResourceCall& call, pugi::xml_node resource, const std::string& name,
                          const std::optional<std::string>& value) {
  crm::SetValue request{.element = set_tag(call),
                        .name = name,
                        .value = value,
                        .set = call.parsed.value("set-name"),
                        .pair = call.parsed.value("nvpair"),
                        .counts = true,
                        .force = call.force};
  if (is_meta(call) && !call.force && request.set.empty() && request.pair.empty()) {
    request.members = crm::SetValue::Members::kChanged;
    const bool has_value = !crm::sources_of({resource, request.element, name}).empty();
    const pugi::xml_node child = resource.find_child(is_resource);
    if (!has_value && is_clone(resource.parent())) {
      resource = resource.parent();
    } else if (!has_value && is_clone(resource) && crm::is_for_members(name) &&
               !crm::own_pairs({child, request.element, name}).empty()) {
      // A second value on the clone would stay in force when the child's is changed or deleted.
      resource = child;
    }
  }
  request.owner = crm::object_id(resource);
  return request;
}

// The resource and, with --recursive, all that are colocated with it by a positive score, directly or not.
std::vector<pugi::xml_node> with_dependents(const ResourceCall& call, const cib::Document& document,
                                            pugi::xml_node resource) {
  std::vector<pugi::xml_node> all{resource};
  if (!call.parsed.has("recursive") || !is_meta(call)) return all;
  for (std::size_t next = 0; next < all.size(); ++next) {
    for (const pugi::xml_node colocation : document.section("constraints").children("rsc_colocation")) {
      const pugi::xml_node dependent = find_resource(document, colocation.attribute("rsc").value());
      const pugi::xml_node primary = find_resource(document, colocation.attribute("with-rsc").value());
      if (dependent && (primary == all[next] || (is_clone(primary) && primary == all[next].parent())) &&
          cib::parse_score(colocation.attribute("score").value()) > 0 &&
          std::ranges::count(all, dependent) == 0)
        all.push_back(dependent);
    }
  }
  return all;
}

// Asks the agents of running resources about their new parameters.
Result<void> guard_parameters(const ResourceCall& call, const crm::WorkingCopy& copy) {
  if (call.force || is_meta(call) || call.session.place() != Session::Place::kLive) return {};
  crm::Workspace workspace(call.context, &call.session);
  for (const crm::Note& note : crm::validate_changes(workspace, copy.base, copy.mine)) {
    if (note.severity == crm::Note::Severity::kError)
      return fail(Errc::kInvalidConfig, "{} (--force makes the change all the same)", note.text);
    call.warn(note.text);
  }
  return {};
}

// Without a value it is deleted.
int change_parameter(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource,
                     const std::string& name, const std::optional<std::string>& value) {
  const bool meta = is_meta(call);
  if (value && set_option(call) != "utilization" &&
      (meta || agent_part(document, resource, "class") == "stonith")) {
    const auto allowed =
        guard_option(call.context, meta ? cib::OptionScope::kResource : cib::OptionScope::kFencing, name,
                     *value, call.force);
    if (!allowed) return call.answer.fail(allowed.error());
  }
  std::vector<crm::SetValue> requests;
  for (const pugi::xml_node each : value ? with_dependents(call, document, resource) : std::vector{resource})
    requests.push_back(request_for(call, each, name, value));
  const ValueChange change{call.session, local_time(call.context.now()),
                           [&](const std::string& text) { call.warn(text); },
                           [&](const crm::WorkingCopy& copy) { return guard_parameters(call, copy); }};
  const auto written = change.make(document.clone(), requests);
  if (!written) return call.answer.fail(written.error());
  for (const crm::Written& each : *written) {
    const std::string shown = is_secret_name(name)
                                  ? "***"
                                  : without_values(each.value, inline_secrets(each.value, TextKind::kValue));
    const std::string line =
        value ? fmt::format("Set '{}' option: id={}{} name={} value={}", each.owner, each.pair,
                            each.is_new ? " set=" + each.set : "", name, shown)
              : fmt::format("Deleted '{}' option: id={} name={}", each.owner, each.pair, name);
    if (!call.quiet) call.answer.text(printable(line) + "\n");
  }
  return call.answer.finish();
}

// An attribute of the definition's own element: --element, --get-property and --set-property.
int element_attribute(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource,
                      const std::string& command) {
  const std::string name = call.parsed.value(command);
  if (command.starts_with("get-")) {
    const std::string value = agent_part(document, resource, name.c_str());
    if (value.empty() && command == "get-property")
      return call.answer.fail(exit_status::kNoSuch,
                              fmt::format("{} has no attribute {}", call.resource, name));
    return print_value(call, name, value.empty() ? std::nullopt : std::optional(value));
  }
  if (name == "id" || xml_id(name) != name)
    return call.answer.usage(fmt::format("\"{}\" is no attribute that can be changed", name));
  const bool sets = command.starts_with("set-");
  if (sets && !call.parsed.has("parameter-value"))
    return call.answer.usage("--" + command + " needs --parameter-value");
  // As a patch, which touches nothing else.
  cib::Document changed = document.clone();
  pugi::xml_node element = find_resource(changed, call.resource);
  element.remove_attribute(name.c_str());
  if (sets) set(element, name.c_str(), call.parsed.value("parameter-value"));
  cib::Op op;
  op.kind = cib::Op::Kind::kPatch;
  op.xml = cib::diff(document, changed, false);
  if (op.xml.empty()) return call.answer.finish();
  return call.answer.finish(call.session.cib(std::move(op)).transform([](const std::string&) {}));
}

int erase_resource(const ResourceCall& call, pugi::xml_node resource) {
  const std::string tag = call.parsed.value("resource-type", resource.name());
  cib::Op op;
  op.kind = cib::Op::Kind::kDelete;
  op.xpath =
      fmt::format("/cib/configuration/resources//{}[@id={}]", xml_id(tag), xpath_literal(call.resource));
  const auto done = call.session.cib(std::move(op));
  return done ? call.answer.finish() : call.answer.fail(done.error());
}

}  // namespace

int resource_parameters(const ResourceCall& call, const std::string& command) {
  const auto document = call.session.document();
  if (!document) return call.answer.fail(document.error());
  const pugi::xml_node resource = find_resource(*document, call.resource);
  if (!resource) return call.not_found();
  const std::string name = call.parsed.value(command);
  if (command == "delete") return erase_resource(call, resource);
  if (name.empty()) return call.answer.usage("--" + command + " needs a name");
  if (set_option(call) == "element" || command.ends_with("-property"))
    return element_attribute(call, *document, resource, command);
  if (command == "get-parameter") return get(call, *document, resource, name);
  const auto pairs = crm::own_pairs(
      {resource, set_tag(call), name, call.parsed.value("set-name"), call.parsed.value("nvpair")});
  if (pairs.size() > 1)
    return call.answer.fail(exit_status::kMultiple,
                            fmt::format("{} has {} in {} sets ({}): choose one by --set-name or --nvpair",
                                        call.resource, name, pairs.size(), set_ids(pairs)));
  if (command != "set-parameter") return change_parameter(call, *document, resource, name, std::nullopt);
  if (!call.parsed.has("parameter-value"))
    return call.answer.usage("--set-parameter needs --parameter-value");
  return change_parameter(call, *document, resource, name, call.parsed.value("parameter-value"));
}

}  // namespace systole::cli
