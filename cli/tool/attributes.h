// Attributes as crm_attribute and its relatives (crm_standby, crm_failcount, crm_master, attrd_updater) read
// and change them: one command, whatever tool it came from.
#pragma once

#include <optional>
#include <string>

#include "admin/session/context.h"
#include "cli/tool/output.h"

namespace systole::cli {

struct AttributeCommand {
  enum class Verb { kGet, kSet, kDelete };
  Verb verb = Verb::kGet;
  std::string scope;  // crm_config, nodes, status, rsc_defaults, op_defaults
  std::string name, value, node, set, id;
  std::optional<std::string> otherwise;  // The value when there is none.
  std::string pattern;      // A POSIX regular expression of names. A query without it and `name` is for all.
  Milliseconds delay{0};    // status only: dampening.
  bool is_private = false;  // status only: a new attribute is for agents alone.
  bool guarded = false;     // An option is not set to a value that it does not take, unless `force`.
  bool names_lifetime = false;  // The caller has chosen between nodes and status.
  bool utilization = false, quiet = false, force = false;
};
int run_attribute(Context& context, Answer& answer, const AttributeCommand& command);

// --wait of attrd_updater and crm_attribute.
inline constexpr Option kWaitOption{"wait", 'W', Option::Takes::kValue, "UNTIL",
                                    "no, local or cluster. Every change waits until the cluster has it"};
Result<void> check_wait(const Parsed& parsed);

// The node meant without --node: the agent's, when called by one, or else this one.
Result<std::string> default_node(const Context& context, Session& session);
// The same, but inside a bundle with container-attribute-target=host the container's host.
Result<std::string> attribute_node(const Context& context, Session& session);

}  // namespace systole::cli
