// crm_resource: what runs where, and what to do with it. Options and the choice of command; the commands
// themselves are in resource_*.cc.
#include "cli/pacemaker/crm_resource.h"

#include "admin/session/node_names.h"
#include "cib/document/configuration_index.h"
#include "cib/document/nearest.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace {

using T = Option::Takes;
using Part = int (*)(const ResourceCall&, const std::string&);

struct Task {
  const char* key;
  Part run;
  bool resource;  // Needs --resource.
};
constexpr Task kTasks[] = {
    {"list", resource_query, false},
    {"list-raw", resource_query, false},
    {"list-cts", resource_query, false},
    {"list-operations", resource_query, false},
    {"list-all-operations", resource_query, false},
    {"locate", resource_query, true},
    {"query-xml", resource_query, true},
    {"query-xml-raw", resource_query, true},
    {"constraints", resource_constraints, true},
    {"stack", resource_constraints, true},
    {"digests", resource_digests, true},
    {"list-options", resource_agents, false},
    {"why", resource_query, false},
    {"list-standards", resource_agents, false},
    {"list-ocf-providers", resource_agents, false},
    {"list-ocf-alternatives", resource_agents, false},
    {"list-agents", resource_agents, false},
    {"show-metadata", resource_agents, false},
    {"get-parameter", resource_parameters, true},
    {"set-parameter", resource_parameters, true},
    {"delete-parameter", resource_parameters, true},
    {"get-property", resource_parameters, true},
    {"set-property", resource_parameters, true},
    {"delete", resource_parameters, true},
    {"move", resource_place, true},
    {"ban", resource_place, true},
    {"clear", resource_place, false},
    {"cleanup", resource_operate, false},
    {"refresh", resource_operate, false},
    {"wait", resource_operate, false},
    {"restart", resource_operate, true},
    {"fail", resource_operate, true},
    {"force-start", resource_run, true},
    {"force-stop", resource_run, true},
    {"force-check", resource_run, true},
    {"force-promote", resource_run, true},
    {"force-demote", resource_run, true},
    {"validate", resource_run, false},
};

Manual crm_resource_manual() {
  return {
      "query and manage resources",
      "COMMAND [-r RESOURCE] [options] [NAME=VALUE...]",
      {{"Resources",
        {{"list", 'L', T::kNothing, "", "All resources and their state; this is the default"},
         {"list-raw", 'l', T::kNothing, "", "Names of all primitives and their instances"},
         {"list-cts", 'c', T::kNothing, "", nullptr},
         {"list-operations", 'O', T::kNothing, "",
          "Operations on record without past failures; --resource and --node select"},
         {"with-failures", 0, T::kNothing, "", "With --list-operations: also failures that led to a stop"},
         {"list-all-operations", 'o', T::kNothing, "", "All operations on record"},
         {"locate", 'W', T::kNothing, "", "Where a resource runs"},
         {"query-xml", 'q', T::kNothing, "", "State and definition, with what its template adds"},
         {"query-xml-raw", 'w', T::kNothing, "", "State and definition"},
         {"constraints", 'a', T::kNothing, "",
          "Its locations and colocations, or those of its group or clone"},
         {"stack", 'A', T::kNothing, "", "The same as --constraints --recursive"},
         {"why", 'Y', T::kNothing, "", "Why it runs where it does, or does not run"}}},
       {"Agents",
        {{"list-standards", 0, T::kNothing, "", "Classes of agents"},
         {"list-ocf-providers", 0, T::kNothing, "", "Providers of OCF agents"},
         {"list-agents", 0, T::kValue, "CLASS[:PROVIDER]", "Agents of a class and provider"},
         {"list-ocf-alternatives", 0, T::kValue, "TYPE", "Providers of an OCF agent"},
         {"show-metadata", 0, T::kValue, "CLASS[:PROVIDER]:TYPE", "An agent's metadata"},
         {"list-options", 0, T::kValue, "primitive|fencing",
          "Describe meta attributes, or what all fencing devices take"}}},
       {"Definition",
        {{"get-parameter", 'g', T::kValue, "NAME", "Print a parameter (--meta, --utilization, --element)"},
         {"set-parameter", 'p', T::kValue, "NAME", "Set it to --parameter-value"},
         {"delete-parameter", 'd', T::kValue, "NAME", "Delete it"},
         {"get-property", 'G', T::kValue, "NAME", "Print an attribute of the definition: class, type…"},
         {"set-property", 'S', T::kValue, "NAME", "Set it to --parameter-value"},
         {"delete", 'D', T::kNothing, "", "Delete the definition (--resource-type)"}}},
       {"Place",
        {{"move", 'M', T::kNothing, "", "Prefer --node, or leave the present one"},
         {"ban", 'B', T::kNothing, "", "Do not run on --node, or the present one"},
         {"clear", 'U', T::kNothing, "", "Undo --move and --ban", "un-move"},
         {"lifetime", 'u', T::kValue, "DURATION", "Only for this long, for example PT1H"},
         {"may-stop", 0, T::kNothing, "", "With --move: even if its start has to wait for a fencing"},
         {"may-lose-data", 0, T::kNothing, "", "Even if a copy that does not replicate is promoted"},
         {"promoted", 0, T::kNothing, "", "Of the promoted role only", "master"},
         {"expired", 'e', T::kNothing, "", "With --clear: only what has expired"}}},
       {"Operate",
        {{"cleanup", 'C', T::kNothing, "", "Forget failures", "reprobe"},
         {"refresh", 'R', T::kNothing, "", "Forget all history and probe again"},
         {"restart", 0, T::kNothing, "", "Stop and start it"},
         {"fail", 'F', T::kNothing, "",
          "Declare it failed on --node (default: this one), so that it is recovered"},
         {"wait", 0, T::kNothing, "", "Wait until the cluster is idle"},
         {"force-start", 0, T::kNothing, "", "Run the agent's start here, outside the cluster"},
         {"force-stop", 0, T::kNothing, "", "The same with stop"},
         {"force-promote", 0, T::kNothing, "", "The same with promote"},
         {"force-demote", 0, T::kNothing, "", "The same with demote"},
         {"force-check", 0, T::kMaybe, "LEVEL", "The same with monitor, at this OCF_CHECK_LEVEL"},
         {"validate", 0, T::kMaybe, "LEVEL",
          "Run the agent's validate-all here (--class, --provider, --agent)"},
         {"digests", 0, T::kNothing, "",
          "Digests of its parameters on --node, by which changes are noticed"}}},
       {"Options",
        {{"resource", 'r', T::kValue, "RESOURCE", "The resource"},
         {"node", 'N', T::kValue, "NODE", "The node", "host"},
         {"old-node", 'H', T::kValue, "NODE", nullptr},
         {"parameter-value", 'v', T::kValue, "VALUE", "The value to set", "property-value"},
         {"meta", 'm', T::kNothing, "", "Meta attributes instead of parameters"},
         {"utilization", 'z', T::kNothing, "", "Utilization instead of parameters"},
         {"element", 0, T::kNothing, "", "Attributes of the definition instead of parameters"},
         {"set-name", 's', T::kValue, "ID", "Only in this set"},
         {"nvpair", 'i', T::kValue, "ID", "Only the one with this id"},
         {"resource-type", 't', T::kValue, "TAG", "primitive, group, clone…"},
         {"operation", 'n', T::kValue, "OPERATION", "With --cleanup: only of this operation"},
         {"interval", 'I', T::kValue, "TIME", "With --cleanup: of this interval"},
         {"class", 0, T::kValue, "CLASS", "With --validate"},
         {"provider", 0, T::kValue, "PROVIDER", "With --validate"},
         {"agent", 0, T::kValue, "TYPE", "With --validate"},
         {"option", 0, T::kValue, "NAME=VALUE", "With --validate"},
         {"timeout", 'T', T::kValue, "SECONDS", "Give up after this time"},
         {"force", 'f', T::kNothing, "", "Skip the safety checks, and act on the named resource alone"},
         {"recursive", 0, T::kNothing, "",
          "Follow colocations, with --constraints or when setting a meta attribute"},
         {"all", 0, T::kNothing, "", "With --list-options: also those that are not implemented"},
         {"xml-file", 'x', T::kValue, "FILE", "Act on this file instead of the cluster"}}},
       output_options()},
      "  crm_resource --list\n  crm_resource -r WebIP --locate\n  crm_resource -r WebIP --move --node node2\n"
      "  crm_resource -r WebIP --set-parameter target-role --meta --parameter-value Stopped\n"};
}

const Task* chosen_task(const Parsed& parsed) {
  for (auto it = parsed.given.rbegin(); it != parsed.given.rend(); ++it) {
    for (const Task& command : kTasks) {
      if (it->first == command.key) return &command;
    }
  }
  return &kTasks[0];
}

void collect_instances(const pengine::ResourceStatus& resource, std::string_view id, bool inside,
                       std::vector<const pengine::ResourceStatus*>& found) {
  // A replica shows its primitive, but also has the container and the connection in it.
  inside = inside || (!resource.is_replica() && (resource.id == id || resource.shown_id == id ||
                                                 cib::without_instance(resource.id) == id));
  if (inside && resource.kind == pengine::ResourceStatus::Kind::kPrimitive && resource.children.empty())
    found.push_back(&resource);
  for (const pengine::ResourceStatus& child : resource.children) collect_instances(child, id, inside, found);
}

}  // namespace

std::vector<const pengine::ResourceStatus*> ResourceCall::instances(const ClusterView& view) const {
  std::vector<const pengine::ResourceStatus*> found;
  for (const pengine::ResourceStatus& top : view.status.resources)
    collect_instances(top, resource, false, found);
  return found;
}

Result<std::map<std::string, std::string>> ResourceCall::overrides(std::vector<std::string> more) const {
  more.insert(more.end(), parsed.operands.begin(), parsed.operands.end());
  std::map<std::string, std::string> pairs;
  for (const std::string& pair : more) {
    const std::size_t equals = pair.find('=');
    if (equals == std::string::npos || equals == 0)
      return fail(Errc::kInvalidArgument, "\"{}\" is not NAME=VALUE", pair);
    pairs[pair.substr(0, equals)] = pair.substr(equals + 1);
  }
  return pairs;
}

int ResourceCall::not_found() const {
  std::vector<std::string> ids;
  if (const auto document = session.document())
    for (const pugi::xml_node each : cib::ConfigurationIndex(document->section("configuration")).resources())
      ids.emplace_back(each.attribute("id").value());
  const std::string hint = cib::did_you_mean(resource, ids);
  return answer.fail({Errc::kNotFound, fmt::format("Resource '{}' not found{}", resource, hint)});
}

int run_crm_resource(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, crm_resource_manual(), parsed)) return *done;
  const Task* command = chosen_task(parsed);
  Answer answer(context, parsed);
  // A word that is dropped could widen a command: `--cleanup -r web n1` would be for all nodes.
  if (!parsed.operands.empty() && command->run != resource_run && command->run != resource_digests)
    return answer.usage(fmt::format("--{} takes no argument \"{}\"", command->key, parsed.operands.front()));
  if (parsed.has("with-failures") && std::string_view(command->key) != "list-operations")
    return answer.usage("--with-failures needs --list-operations");
  if (const auto timeout = time_option(parsed, "timeout"); !timeout) return answer.fail(timeout.error());
  if (parsed.has("xml-file")) context.choice.file = parsed.value("xml-file");
  auto session = context.session();
  if (!session) return answer.fail(session.error());
  const ResourceCall call{context,
                          parsed,
                          answer,
                          **session,
                          parsed.value("resource"),
                          node_name(**session, parsed.value("node", parsed.value("old-node"))),
                          parsed.has("quiet"),
                          parsed.has("force")};
  if (command->resource && call.resource.empty())
    return answer.usage(fmt::format("--{} needs --resource", command->key));
  return command->run(call, command->key);
}

}  // namespace systole::cli
