// What an agent says of itself (its metadata XML), as `ra info` prints it and as a resource's definition is
// checked against it. Pure.
//
// Source: OCF Resource Agent API 1.1, "Resource Agent Metadata"; the fence-agents' additions.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "admin/edit/note.h"
#include "base/result.h"
#include "base/secrets.h"
#include "base/time.h"
#include "cib/document/options.h"

namespace systole::crm {

struct AgentParameter {
  std::string name, type, default_value, shortdesc, longdesc;
  bool required = false, unique = false, has_default = false, deprecated = false;
  std::vector<std::string> options;  // Of type select.
  std::string unique_group;          // Parameters of one group are unique together. Empty: not unique.
  std::string obsoletes;             // Its former name, which a fence agent still takes.
  bool is_private = false;           // The agent declares it a secret.
};
struct AgentAction {
  std::string name;
  std::vector<std::pair<std::string, std::string>> attributes;  // timeout, interval, role, depth…, as given.
  std::string_view attribute(std::string_view key) const;
};
struct Agent {
  std::string agent_class, provider, type;
  std::string shortdesc, longdesc;
  std::vector<AgentParameter> parameters;
  std::vector<AgentAction> actions;
  const AgentParameter* parameter(std::string_view name) const;
  SecretNames private_parameters() const;
  std::string name() const;  // "ocf:heartbeat:IPaddr2"
};

// kParse.
Result<Agent> parse_metadata(std::string_view xml, std::string_view agent_class, std::string_view provider,
                             std::string_view type);
// The implemented options of a scope as the parameters of an agent without a name.
Agent describe_options(cib::OptionScope scope, std::string_view title);
std::string format_agent_info(const Agent& agent);
std::string format_parameter_info(const AgentParameter& parameter);  // Its part of that.

// It is required, and neither the agent nor the cluster supplies it.
bool must_be_given(const Agent& agent, const AgentParameter& parameter);

struct Checked {
  std::vector<std::string> errors, warnings;
  void add_to(Notes& notes, Note::Kind kind, const std::string& object) const;
};
// A primitive or template against its agent: unknown and missing parameters are errors, timeouts below the
// advised ones warnings. `sets` are its instance_attributes (its template's too); `default_timeout` holds
// where an operation has none. It is kAdviceApplies if op_defaults set none either.
inline constexpr std::string_view kAdviceApplies = "advised";
Checked check_resource(pugi::xml_node resource, const std::vector<pugi::xml_node>& sets, const Agent& agent,
                       std::string_view default_timeout);

// cib::parse_duration() in milliseconds; negative when it is none.
std::int64_t parse_interval(std::string_view text);

}  // namespace systole::crm
