// Gives quorum to a partition whose missing nodes are off. If they are not, both sides may run the resources.
#include <fmt/ranges.h>

#include "admin/operations/operations.h"
#include "admin/state/votes.h"

namespace systole::crm {
namespace {

Result<void> check_missing_nodes(const cli::ClusterInfo& info, const cib::Document& live) {
  Words unconfirmed;
  for (const cli::ClusterInfo::Node& node : info.nodes) {
    if (node.member) continue;
    if (cli::is_heard(info, node))
      return fail(Errc::kInvalidConfig,
                  "{} is still heard on the network, so it is not off. Repair what keeps it out of this "
                  "partition, or switch it off",
                  node.name);
    if (!cli::is_known_off(info, live, node)) unconfirmed.push_back(node.name);
  }
  if (unconfirmed.empty()) return {};
  return fail(Errc::kInvalidConfig,
              "{} may still be running. First switch each missing node off, and confirm that it is off",
              fmt::join(unconfirmed, ", "));
}

}  // namespace

Result<void> add(Workspace& workspace, const ExpectVotes& request, Change& change) {
  const auto info = workspace.session().and_then([](cli::Session* session) { return session->info(true); });
  if (!info) return fail(info.error());
  if (info->partial_view)
    return fail(Errc::kDenied, "Permission denied: changing quorum needs write access to the whole CIB");
  if (info->quorate) return fail(Errc::kInvalidConfig, "This partition has quorum already");
  if (!info->other_confs.empty())
    return fail(
        Errc::kInvalidConfig,
        "The nodes run with different versions of corosync.conf, so it is not certain which nodes are "
        "missing. First give all nodes the same file");
  if (request.votes != info->votes)
    return fail(Errc::kInvalidConfig,
                "The expected votes must be those that are present, which is {}, not {}", info->votes,
                request.votes);
  return check_missing_nodes(*info, change.copy.base).map([&] {
    change.orders.emplace_back(request);
    change.tell("The expected votes rise again as the missing nodes rejoin");
  });
}

}  // namespace systole::crm
