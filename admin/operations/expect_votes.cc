// Gives quorum to a partition whose missing nodes are off. If they are not, both sides may run the resources.
#include <fmt/ranges.h>

#include "admin/operations/operations.h"
#include "admin/state/votes.h"
#include "cib/reading/nodes.h"

namespace systole::crm {
namespace {

// `confirmed` are about to be confirmed.
Result<void> check_missing_nodes(const cli::ClusterInfo& info, const cib::Document& live,
                                 const Words& confirmed = {}) {
  if (!info.other_confs.empty() && (!info.quorate || confirmed.empty()))
    return fail(
        Errc::kInvalidConfig,
        "The nodes run with different versions of corosync.conf, so it is not certain which nodes are "
        "missing. First give all nodes the same file");
  Words unconfirmed;
  for (const cli::ClusterInfo::Node& node : info.nodes) {
    // With quorum, the nodes that are not named are fenced as usual.
    if (node.member || (info.quorate && !std::ranges::contains(confirmed, node.name))) continue;
    if (cli::is_heard(info, node))
      return fail(Errc::kInvalidConfig,
                  "{} is still heard on the network, so it is not off. Repair what keeps it out of this "
                  "partition, or switch it off",
                  node.name);
    if (!cli::is_known_off(info, live, node) && std::ranges::count(confirmed, node.name) == 0)
      unconfirmed.push_back(node.name);
  }
  for (const std::string& name : info.missed_voters)
    if (info.find(name) == nullptr && !std::ranges::contains(confirmed, name)) unconfirmed.push_back(name);
  if (!info.missed_voters.empty() && cli::hears_unlisted(info))
    return fail(
        Errc::kInvalidConfig,
        "A host that this node's corosync.conf does not list is sending to this node, so the file may be "
        "outdated. Copy the right one here, or switch that host off");
  if (unconfirmed.empty()) return {};
  return fail(Errc::kInvalidConfig, "{} may still be running. First switch each missing node off, and {}",
              fmt::join(unconfirmed, ", "), confirmed.empty() ? "confirm that it is off" : "name them all");
}

Result<cli::ClusterInfo> ring_of(Workspace& workspace) {
  auto info = workspace.session().and_then([](cli::Session* session) { return session->info(true); });
  if (info && info->partial_view)
    return fail(Errc::kDenied, "Permission denied: changing quorum needs write access to the whole CIB");
  return info;
}

constexpr const char* kVotesReturn = "The expected votes rise again as the missing nodes rejoin";

}  // namespace

Result<void> add(Workspace& workspace, const ExpectVotes& request, Change& change) {
  const auto info = ring_of(workspace);
  if (!info) return fail(info.error());
  if (info->quorate) return fail(Errc::kInvalidConfig, "This partition has quorum already");
  if (request.votes != info->votes)
    return fail(Errc::kInvalidConfig,
                "The expected votes must be those that are present, which is {}, not {}", info->votes,
                request.votes);
  return check_missing_nodes(*info, change.copy.base).transform([&] {
    change.orders.emplace_back(request);
    change.tell(kVotesReturn);
  });
}

Result<void> add(Workspace& workspace, const StartWithout& request, Change& change) {
  const auto info = ring_of(workspace);
  if (!info) return fail(info.error());
  for (const std::string& name : request.nodes) {
    if (info->find(name) == nullptr &&
        !change.copy.base.section("nodes").find_child_by_attribute("uname", name.c_str()) &&
        !cib::node_state(change.copy.base, name)) {
      // A remembered node that was deleted is not fenced, and needs no confirmation.
      if (std::ranges::contains(info->missed_voters, name)) continue;
      return fail(Errc::kInvalidConfig, "{} is not a node in corosync.conf", name);
    }
    if (auto added = add(workspace, ConfirmOff{name, !request.ignore_power}, change); !added) return added;
    change.tell(name + " is confirmed to be off");
  }
  // Only a DC records a confirmation, and without that record it would fence the nodes.
  if (info->dc.empty())
    return fail(Errc::kUnavailable,
                "There is no DC yet, because this node still waits for the others. Try again in a moment");
  if (auto checked = check_missing_nodes(*info, change.copy.base, request.nodes); !checked) return checked;
  if (info->quorate) return {};
  if (info->waiting_for_all && info->votes >= info->threshold && info->missed_voters.empty()) {
    change.orders.emplace_back(StopWaiting{});
    return {};
  }
  change.orders.emplace_back(ExpectVotes{info->votes});
  if (std::ranges::all_of(info->nodes, &cli::ClusterInfo::Node::member)) return {};
  change.tell(
      fmt::format("{}. Start them one at a time, each when it can reach {}", kVotesReturn, info->local_node));
  return {};
}

}  // namespace systole::crm
