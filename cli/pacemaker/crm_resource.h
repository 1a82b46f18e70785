// The parts of crm_resource. Each runs one command and gives its exit code.
#pragma once

#include "admin/session/context.h"
#include "cli/tool/output.h"
#include "report/status/cluster_view.h"
#include "report/status/resource_tree.h"

namespace systole::cli {

struct ResourceCall {
  Context& context;
  const Parsed& parsed;
  Answer& answer;
  Session& session;
  std::string resource, node;
  bool quiet = false, force = false;

  void err(std::string_view text) const { context.console->err(text); }
  void warn(std::string_view text) const {
    err(fmt::format("{}: warning: {}\n", context.name, printable_lines(text)));
  }
  int not_found() const;  // Says that there is no such resource; 105.
  // The instances that --resource means: of a collection all, of "db:1" one. Empty: there is no such
  // resource.
  std::vector<const pengine::ResourceStatus*> instances(const ClusterView& view) const;
  // The operands NAME=VALUE, and `more` of that form.
  Result<std::map<std::string, std::string>> overrides(std::vector<std::string> more = {}) const;
};

// Agents: --list-standards, --list-ocf-providers, --list-ocf-alternatives, --list-agents, --show-metadata,
// --list-options.
int resource_agents(const ResourceCall& call, const std::string& command);
// Looking: --list, --list-raw, --locate, --query-xml, --list-operations, --why.
int resource_query(const ResourceCall& call, const std::string& command);
// --constraints, --stack.
int resource_constraints(const ResourceCall& call, const std::string& command);
int resource_digests(const ResourceCall& call, const std::string& command);
// --get-parameter, --set-parameter, --delete-parameter, --get-property, --set-property, --delete.
int resource_parameters(const ResourceCall& call, const std::string& command);
// --move, --ban, --clear.
int resource_place(const ResourceCall& call, const std::string& command);
// --cleanup, --refresh, --wait, --restart, --fail.
int resource_operate(const ResourceCall& call, const std::string& command);
// --force-start and its like, --validate: the agent is run here, outside the cluster.
int resource_run(const ResourceCall& call, const std::string& command);

}  // namespace systole::cli
