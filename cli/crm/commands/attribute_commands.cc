#include "cli/crm/commands/attribute_commands.h"

#include "admin/checks/metadata.h"
#include "admin/language/attributes.h"
#include "admin/language/xml.h"
#include "admin/operations/redis_options.h"
#include "admin/state/running.h"
#include "cib/document/configuration_index.h"
#include "cib/document/options.h"
#include "cib/rules/resolver.h"
#include "cli/crm/commit.h"

namespace systole::crm {
namespace {

struct AttributeRequest {
  std::string owner, action, name, value;
};

std::optional<AttributeRequest> parse_request(const Words& a) {
  const bool set = a.size() == 4 && a[1] == "set";
  const bool other = a.size() == 3 && (a[1] == "delete" || a[1] == "show");
  if (!set && !other) return std::nullopt;
  return AttributeRequest{a[0], a[1], a[2], set ? a[3] : std::string{}};
}

// Nothing unless one of the owner's sets has the name: what it only inherits is not set there.
// Rules about nodes are judged for the node on which the resource runs, if that is only one.
std::optional<std::string> value_in_effect(Shell& shell, const cib::Document& document, pugi::xml_node owner,
                                           std::string_view element, std::string_view name) {
  const LocalTime now = local_time(shell.context().now());
  cib::rules::Resolver resolver(document.root(), now);
  const cib::Option* option = nullptr;
  cib::rules::AttributeMap values;
  if (element == "utilization") {
    values = resolver.utilization(owner);
  } else if (!is_resource(owner)) {
    values = resolver.permanent_attributes(std::string(attr(owner, "uname")));
  } else if (element == "meta_attributes") {
    values = resolver.meta(owner);
    option = cib::find_option(cib::OptionScope::kResource, name);
  } else if (values = resolver.parameters(owner, ""); resolver.met_rules()) {
    const auto places = places_of(pengine::cluster_status(document, now), attr(owner, "id"));
    values = resolver.parameters(owner, places.size() == 1 ? places.front().node : "");
  }
  const auto own =
      cib::ConfigurationIndex(document.section("configuration")).pairs(owner, std::string(element).c_str());
  for (const std::string_view each : option ? option->names() : std::array<std::string_view, 3>{name})
    if (values.contains(each) && std::ranges::count(own, each, &cib::ConfigurationIndex::Pair::name) > 0)
      return std::string(values.get(each));
  return std::nullopt;
}

bool change_attribute(Shell& shell, const AttributeRequest& given, SetValue::Of of, const char* element) {
  SetValue request{
      .of = of, .owner = given.owner, .element = element, .name = given.name, .force = shell.options().force};
  if (given.action == "set") request.value = given.value;
  if (request.value && is_for_members(given.name) && shell.options().clear_children)
    request.members = SetValue::Members::kRemoved;
  auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  Change change{WorkingCopy::of(std::move(*document))};
  const auto written = set_value(request, local_time(shell.context().now()), change);
  if (!written) return shell.error(written.error());
  if (of == SetValue::Of::kResource) {
    if (written->empty())
      return shell.report(change.notes) &&
             shell.error(fmt::format("{}: {} is not set", given.owner, given.name));
    const Configuration configuration = change.configuration();
    append(change.notes, RedisOptions(Configuration(change.copy.base.root())).add_to(configuration));
    if (std::string_view(element) == "instance_attributes")
      shell.report(parameter_warnings(shell, configuration, configuration.find_resource(given.owner)));
  }
  return shell.carry_out(change) && shell.settle();
}

}  // namespace

bool resource_attribute_command(Shell& shell, const Invocation& call, const char* element) {
  const auto request = parse_request(call.args);
  if (!request) return shell.usage(call);
  if (request->action == "show") {
    auto session = shell.session();
    if (!session) return shell.error(session.error());
    auto document = (*session)->document();
    if (!document) return shell.error(document.error());
    const auto resource = Configuration(document->root()).find_resource(request->owner);
    if (!resource) return shell.error(Configuration(document->root()).missing("resource", request->owner));
    const auto value = value_in_effect(shell, *document, resource, element, request->name);
    if (!value) return shell.error(fmt::format("{}: {} is not set", request->owner, request->name));
    shell.out(*value + '\n');
    return true;
  }
  return change_attribute(shell, *request, SetValue::Of::kResource, element);
}

bool node_attribute_command(Shell& shell, const Invocation& call, const char* element) {
  const auto request = parse_request(call.args);
  if (!request) return shell.usage(call);
  if (request->action == "show") {
    auto session = shell.session();
    if (!session) return shell.error(session.error());
    auto document = (*session)->document();
    if (!document) return shell.error(document.error());
    const auto node = Configuration(document->root()).find_node(request->owner);
    if (!node) return shell.error(Configuration(document->root()).missing("node", request->owner));
    const auto value = value_in_effect(shell, *document, node, element, request->name);
    if (!value) return shell.error(fmt::format("{}: {} is not set", request->owner, request->name));
    shell.out(fmt::format("scope=nodes  name={} value={}\n", request->name, *value));
    return true;
  }
  return change_attribute(shell, *request, SetValue::Of::kNode, element);
}

}  // namespace systole::crm
