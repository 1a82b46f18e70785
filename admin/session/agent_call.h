// Runs a resource's agent on this host, outside the cluster.
#pragma once

#include "admin/session/context.h"
#include "admin/session/host.h"
#include "cib/rules/resolver.h"

namespace systole::cli {

struct AgentCall {
  std::string agent_class, provider, type, instance;
  cib::rules::AttributeMap parameters, meta;
  std::vector<std::string> secrets;  // The values that were read from this host's secret files.

  // With the parameters that the primitive has on `node`. Fails if a secret cannot be read.
  static Result<AgentCall> of(cib::rules::Resolver& resolver, pugi::xml_node primitive,
                              const std::string& node, const Paths& paths);
  std::string name() const { return agent_class + ":" + (provider.empty() ? "" : provider + ":") + type; }
};

Result<ProgramEnd> run_agent(const Context& context, const AgentCall& agent, const std::string& action,
                             std::optional<Milliseconds> timeout = {});
std::string exit_reason_of(const ProgramEnd& end);  // Empty if the agent gave none.

}  // namespace systole::cli
