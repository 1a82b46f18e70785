#include "pengine/analysis/reasons.h"

#include <fmt/format.h>

#include "base/shell_quoted.h"

namespace systole::pengine {

const char* cause_name(Cause cause) {
  static constexpr const char* kNames[] = {"location",
                                           "stickiness",
                                           "health",
                                           "migration-threshold",
                                           "failure",
                                           "colocation",
                                           "colocation",
                                           "utilization",
                                           "ticket",
                                           "shutdown-lock",
                                           "stopped",
                                           "removed",
                                           "unmanaged",
                                           "multiple-active",
                                           "exclusive-discovery",
                                           "clone-limits",
                                           "node-kind",
                                           "promotion",
                                           "newcomer",
                                           "not-enabled",
                                           "held",
                                           "blocked",
                                           "no-gain",
                                           "failing",
                                           "lagging",
                                           "restart",
                                           "outdated-value",
                                           "sick"};
  static_assert(std::size(kNames) == static_cast<std::size_t>(Cause::kSick) + 1);
  return kNames[static_cast<std::size_t>(cause)];
}

std::string quorum_lack(const Quorum& quorum) {
  if (quorum.present.empty()) return "the cluster has no quorum";
  if (quorum.present.size() == 1) return quorum.present.front() + " alone has no quorum";
  return fmt::format("the partition of {} has no quorum", fmt::join(quorum.present, ", "));
}

std::string quorum_loss(const Quorum& quorum) {
  const std::string& policy = quorum.policy;
  const char* effect = policy == "ignore" ? "resources keep running"
                       : policy == "freeze"
                           ? "what runs keeps running, and nothing is recovered from other nodes"
                       : policy == "demote" ? "promoted instances are demoted and other resources stop"
                       : policy == "fence" || policy == "suicide" ? "its nodes are fenced"
                                                                  : "resources stop and none is started";
  return fmt::format("{}: with no-quorum-policy={}, {}", quorum_lack(quorum), policy, effect);
}

std::string start_without(const std::vector<std::string>& absent) {
  std::string command = "crm cluster start-without";
  for (const std::string& node : absent) command += " " + shell_quoted(node);
  return command;
}

std::string quorum_remedy(const Quorum& quorum) {
  if (quorum.absent.empty()) return "Check the votes with corosync-quorumtool";
  if (quorum.waits_for_all)
    return fmt::format(
        "After a start, wait_for_all waits until every node has been seen. Start {}; if you have verified "
        "that the missing nodes are off: {}",
        fmt::join(quorum.absent, " and "), start_without(quorum.absent));
  const bool pair =
      quorum.present.size() == 1 && quorum.absent.size() == 1 && !quorum.two_node.value_or(false);
  return fmt::format(
      "Bring {} back. If the cluster has a quorum device, check that it votes. If it has none, you can "
      "survive such a loss by adding a node or a quorum device{}{}",
      fmt::join(quorum.absent, quorum.absent.size() == 2 ? " or " : ", "),
      pair ? ", or with two_node: 1 in corosync.conf and fencing" : "",
      pair && !quorum.two_node ? ". If that is set, a node that has started alone waits for "
                                 "the other (wait_for_all): see crm cluster health"
                               : "");
}

}  // namespace systole::pengine
