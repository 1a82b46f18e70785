#include "admin/findings/host/sick_nodes.h"

#include "report/format/output.h"

namespace systole::cli {

Findings sick_node_findings(const pengine::ClusterStatus& status) {
  Findings findings;
  for (const pengine::NodeStatus& node : status.nodes) {
    if (!node.sickness) continue;
    const std::string name = printable(node.name);
    const char* check = node.sickness.disk == cib::Sickness::Disk::kWorks
                            ? "look at the process systole-execd"
                            : "check the storage (df, dmesg)";
    findings.push_back({Finding::Grade::kWrong, "nodes",
                        fmt::format("{} is sick: {}", name, printable(node.sickness.cause())),
                        fmt::format("{} on {}; the node is well again as soon as that works", check, name),
                        Finding::Kind::kNodeSick, node.name});
  }
  return findings;
}

bool has_sick_disk(const pengine::ClusterStatus& status, const std::string& node) {
  const auto found = std::ranges::find(status.nodes, node, &pengine::NodeStatus::name);
  return found != status.nodes.end() && found->sickness.disk != cib::Sickness::Disk::kWorks;
}

}  // namespace systole::cli
