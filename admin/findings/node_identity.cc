#include "admin/findings/node_identity.h"

#include <algorithm>

#include "base/shell_quoted.h"
#include "base/text.h"
#include "report/format/output.h"
#include "report/status/ring_view.h"

namespace systole::cli {
namespace {

bool is_reported(const ClusterInfo& info, std::uint32_t id, std::string_view reason) {
  return std::ranges::any_of(info.refused, [&](const ClusterInfo::Refused& each) {
    return each.reason == reason && each.sender == fmt::format("node {}", id);
  });
}

// A node that has no name in corosync.conf is known by its id.
bool is_removed(const ClusterInfo& info, pugi::xml_node entry) {
  return std::string_view(entry.attribute("type").value()) != "remote" &&
         info.find(std::string(entry.attribute("uname").value())) == nullptr &&
         info.find(number_from<std::uint32_t>(entry.attribute("id").value()).value_or(0)) == nullptr;
}

}  // namespace

std::optional<Finding> own_twin_finding(const ClusterInfo& info) {
  if (!is_reported(info, info.local_id, "is-twin")) return {};
  // The status in a twin's CIB is outdated, so it cannot show that the services here have stopped.
  return Finding{
      Finding::Grade::kWrong, "nodes",
      fmt::format("this host is a twin of {}, which is running on another host; it starts nothing, but "
                  "services that were running here may still run",
                  printable(info.local_node)),
      refusal_words("is-twin").remedy, Finding::Kind::kNoMembership};
}

Findings node_identity_findings(const HealthInput& input) {
  const ClusterInfo& info = input.info;
  Findings findings;
  for (const ClusterInfo::Node& node : info.nodes) {
    if (!is_reported(info, node.id, "has-twin")) continue;
    findings.push_back({Finding::Grade::kWrong, "nodes",
                        fmt::format("{} has a twin: a second host used its name and address within the last "
                                    "10 minutes, and was kept out",
                                    printable(node.name)),
                        refusal_words("has-twin").remedy, Finding::Kind::kConfDiffers, node.name});
  }
  // Where the members' files differ, this node's may be the outdated one.
  if (input.document == nullptr || info.nodes.empty() || !info.other_confs.empty()) return findings;
  for (const pugi::xml_node entry : input.document->section("nodes").children("node")) {
    if (!is_removed(info, entry)) continue;
    const std::string name = entry.attribute("uname").value();
    findings.push_back(
        {Finding::Grade::kNote, "nodes",
         fmt::format("{} is in the CIB but not in corosync.conf, so it cannot join", printable(name)),
         fmt::format("if it has left for good: crm node delete {}", shell_quoted(name)),
         Finding::Kind::kOther, name});
  }
  return findings;
}

}  // namespace systole::cli
