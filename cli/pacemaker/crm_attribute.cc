// crm_attribute, crm_standby and crm_master: attributes of the cluster, of nodes, and promotion scores.
#include <algorithm>

#include "admin/operations/values.h"
#include "admin/session/attribute_parts.h"
#include "admin/session/node_names.h"
#include "cib/reading/resources.h"
#include "cli/pacemaker/option_lists.h"
#include "cli/tool/attributes.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

using T = Option::Takes;
using Verb = AttributeCommand::Verb;

OptionGroup verbs() {
  return {"Commands",
          {{"query", 'G', T::kNothing, "", "Print the value", "get-value"},
           {"update", 'v', T::kValue, "VALUE", "Set it; value++ and value+=N count", "attr-value"},
           {"delete", 'D', T::kNothing, "", "Delete it", "delete-attr"},
           {"force", '\0', T::kNothing, "",
            "With --update: set a value that the option does not take, or that is overridden"}}};
}
OptionGroup where() {
  return {"Where",
          {{"node", 'N', T::kValue, "NODE", "The node (default: this one)", "uname node-uname"},
           {"lifetime", 'l', T::kValue, "LIFETIME",
            "reboot: until the node leaves; forever: in the configuration"},
           {"id", 'i', T::kValue, "ID", "Only the attribute with this id", "attr-id"},
           {"default", 'd', T::kValue, "VALUE", "With --query: the value when there is none"},
           {"old-uname", 'U', T::kValue, "NODE", nullptr},
           kOtherQuiet}};
}

Manual attribute_manual() {
  OptionGroup commands = verbs(), place = where();
  commands.options.insert(
      commands.options.end(),
      {{"list-options", 'L', T::kValue, "cluster", "Describe the cluster properties"},
       {"all", 'a', T::kNothing, "", "With --list-options: also those that are not implemented"},
       {"score", 0, T::kNothing, "", "No effect: value++ and value+=N always count"},
       kWaitOption});
  place.options.insert(
      place.options.begin(),
      {{"name", 'n', T::kValue, "NAME", "The attribute; a query without it lists all", "attr-name"},
       {"type", 't', T::kValue, "SCOPE", "crm_config, nodes, status, rsc_defaults, op_defaults", "scope"},
       {"promotion", 'p', T::kMaybe, "RESOURCE",
        "The promotion score of a resource (default: $OCF_RESOURCE_INSTANCE)"},
       {"resource", 'r', T::kValue, "RESOURCE", "With --promotion: the resource"},
       {"pattern", 'P', T::kValue, "REGEX", "All attributes whose names match"},
       {"utilization", 'z', T::kNothing, "", "A utilization attribute of a node"},
       {"set-name", 's', T::kValue, "ID", "Only in this set"},
       {"inhibit-policy-engine", '!', T::kNothing, "", nullptr}});
  return {"query and change attributes of the cluster and its nodes",
          "-n NAME (-G | -v VALUE | -D) [options]",
          {commands, place, output_options()},
          "  crm_attribute --name stonith-enabled --query\n"
          "  crm_attribute --type nodes --node node1 --name location --update office\n"
          "  crm_attribute --type rsc_defaults --name resource-stickiness --update 100\n"};
}

// Its scope is that of --lifetime, or else empty.
Result<AttributeCommand> common_command(const Parsed& parsed) {
  AttributeCommand command;
  command.node = parsed.value("node", parsed.value("old-uname"));
  command.id = parsed.value("id");
  command.quiet = is_quiet(parsed);
  command.guarded = true;
  command.names_lifetime = parsed.has("lifetime") || parsed.has("type");
  command.force = parsed.has("force");
  if (parsed.has("default")) command.otherwise = parsed.value("default");
  if (parsed.has("update")) {
    command.verb = Verb::kSet;
    command.value = parsed.value("update");
  }
  if (parsed.has("delete")) command.verb = Verb::kDelete;
  if (!parsed.has("lifetime")) return command;
  const std::string lifetime = parsed.value("lifetime");
  if (lifetime != "reboot" && lifetime != "forever" && lifetime != "status" && lifetime != "nodes")
    return fail(Errc::kInvalidArgument, "--lifetime takes reboot or forever, and not \"{}\"", lifetime);
  command.scope = lifetime == "reboot" || lifetime == "status" ? "status" : "nodes";
  return command;
}

// Instances of an anonymous clone share one score: "r:0" is r. Those of a globally unique one have their own.
std::string promotion_name(const Context& context, const std::string& resource) {
  const bool own_instance = resource == context.variable("OCF_RESOURCE_INSTANCE");
  const bool anonymous = own_instance && !is_true(context.variable("OCF_RESKEY_CRM_meta_globally_unique"));
  return "master-" + (anonymous ? cib::configured_id(resource) : resource);
}

Result<std::string> scope_of(const Parsed& parsed, const AttributeCommand& command) {
  const char* usual = parsed.has("promotion")                        ? "status"
                      : !command.node.empty() || command.utilization ? "nodes"
                      : !command.pattern.empty()                     ? "status"
                                                                     : "crm_config";
  const std::string scope = parsed.value("type", command.scope.empty() ? usual : command.scope);
  if (scope == "reboot") return "status";
  if (scope == "forever") return "nodes";
  if (scope == "tickets") return fail(Errc::kUnsupported, "--type=tickets is not offered. Use crm_ticket.");
  static const std::vector<std::string> kScopes{"crm_config", "nodes", "status", "rsc_defaults",
                                                "op_defaults"};
  if (std::ranges::find(kScopes, scope) != kScopes.end()) return scope;
  return fail(Errc::kInvalidArgument, "there is no scope \"{}\": use {}", scope, fmt::join(kScopes, ", "));
}

// The scope of the value that counts: a transient one overrides a permanent one.
Result<std::string> standby_scope(const Context& context, const std::string& given) {
  auto session = context.session();
  if (!session) return fail(session.error());
  const auto node = given.empty() ? default_node(context, **session) : node_name(**session, given);
  if (!node) return fail(node.error());
  const auto document = read_parts(**session, {.section = "nodes", .node = *node});
  if (!document) return fail(document.error());
  const auto is_set = [&](crm::SetValue::Of of) {
    return crm::attribute_of({.of = of, .owner = *node, .name = "standby"}, document->root())
        .transform([](const crm::Attribute& standby) { return !crm::own_pairs(standby).empty(); });
  };
  return is_set(crm::SetValue::Of::kNodeStatus).transform([&](bool transient) -> std::string {
    return !transient && is_set(crm::SetValue::Of::kNode).value_or(false) ? "nodes" : "status";
  });
}

}  // namespace

int run_crm_attribute(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, attribute_manual(), parsed)) return *done;
  Answer answer(context, parsed);
  if (parsed.has("list-options")) {
    if (parsed.value("list-options") != "cluster") return answer.usage("--list-options takes cluster");
    return list_options(answer, cib::OptionScope::kCluster, parsed.has("all"));
  }
  auto command = check_wait(parsed).and_then([&] { return common_command(parsed); });
  if (!command) return answer.fail(command.error());
  command->name = parsed.value("name");
  command->pattern = parsed.value("pattern");
  command->utilization = parsed.has("utilization");
  command->set = parsed.value("set-name");
  if (parsed.has("promotion")) {
    std::string resource = parsed.value("promotion");
    if (resource.empty()) resource = parsed.value("resource", context.variable("OCF_RESOURCE_INSTANCE"));
    if (resource.empty()) return answer.usage("--promotion needs a resource");
    command->name = promotion_name(context, resource);
  }
  const auto scope = scope_of(parsed, *command);
  if (!scope) return answer.fail(scope.error());
  command->scope = *scope;
  // An agent's variable that is not set gives --name '', which must not mean all.
  if (command->name.empty() && command->pattern.empty() &&
      (command->verb != Verb::kGet || parsed.has("name")))
    return answer.usage("needs the attribute's --name");
  return run_attribute(context, answer, *command);
}

int run_crm_standby(Context& context) {
  Parsed parsed;
  const Manual manual{"put a node into standby, or take it out",
                      "[-N NODE] (-G | -v on|off | -D)",
                      {verbs(), where(), output_options()},
                      "  crm_standby --node node2 --update on\n  crm_standby --node node2 --delete\n"};
  if (const auto done = begin(context, manual, parsed)) return *done;
  Answer answer(context, parsed);
  auto command = common_command(parsed);
  if (!command) return answer.fail(command.error());
  command->name = "standby";
  command->otherwise = command->otherwise.value_or("off");
  if (!command->scope.empty()) return run_attribute(context, answer, *command);
  if (command->verb == Verb::kDelete) {
    Answer first(context, Parsed());
    AttributeCommand transient = *command;
    transient.scope = "status";
    transient.quiet = transient.quiet || answer.xml();
    if (const int code = run_attribute(context, first, transient); code != 0) return answer.finish(code);
  }
  const auto scope = command->verb == Verb::kGet ? standby_scope(context, command->node) : "nodes";
  if (!scope) return answer.fail(scope.error());
  command->scope = *scope;
  return run_attribute(context, answer, *command);
}

int run_crm_master(Context& context) {
  Parsed parsed;
  OptionGroup place = where();
  place.options.push_back(
      {"resource", 'r', T::kValue, "RESOURCE", "Default: $OCF_RESOURCE_INSTANCE", "resource-id"});
  const Manual manual{"promotion scores, for resource agents",
                      "[-l reboot] (-G | -v SCORE | -D)",
                      {verbs(), place, output_options()},
                      "  crm_master -l reboot -v 100\n"};
  if (const auto done = begin(context, manual, parsed)) return *done;
  Answer answer(context, parsed);
  const std::string resource = parsed.value("resource", context.variable("OCF_RESOURCE_INSTANCE"));
  if (resource.empty()) return answer.usage("needs a resource: it is meant to be called by agents");
  auto command = common_command(parsed);
  if (!command) return answer.fail(command.error());
  command->name = promotion_name(context, resource);
  if (command->scope.empty()) command->scope = "nodes";
  return run_attribute(context, answer, *command);
}

}  // namespace systole::cli
