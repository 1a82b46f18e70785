#include "admin/findings/ports/ports.h"

#include <fstream>
#include <set>

#include "admin/findings/ports/firewalld.h"
#include "admin/findings/ports/ring_ports.h"
#include "admin/session/host.h"
#include "base/os/addresses.h"
#include "base/text.h"

namespace systole::cli {
namespace {

constexpr unsigned kConsolePort = 7630;

// Whether a program listens on the TCP port at other than a loopback address.
bool is_served(unsigned port) {
  for (const char* path : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream table(path);
    std::string line;
    std::getline(table, line);
    while (std::getline(table, line)) {
      const std::vector<std::string> fields = split(line, " :");
      if (fields.size() < 6 || fields[5] != "0A") break;  // Listeners come first, and the rest can be long.
      const bool loopback = fields[1].ends_with("7F") || fields[1] == "00000000000000000000000001000000";
      if (fields[2] == fmt::format("{:04X}", port) && !loopback) return true;
    }
  }
  return false;
}

std::vector<std::string> ring_interfaces(const ClusterInfo& info) {
  std::vector<std::string> names;
  for (const HostAddress& own : host_addresses().value_or(std::vector<HostAddress>()))
    if (std::ranges::count(info.links, own.text(), &ClusterInfo::Link::local) > 0) names.push_back(own.label);
  return names;
}

Findings firewalld_findings(const ClusterInfo& info) {
  if (!firewalld_may_run()) return {};
  std::set<Port> needed;
  for (const ClusterInfo::Link& link : info.links) {
    if (is_loopback(link.local)) continue;
    needed.insert({ring_port(info, link.link), "udp"});
    if (!info.engine) needed.insert({ring_port(info, link.link), "tcp"});
  }
  if (is_served(kConsolePort)) needed.insert({kConsolePort, "tcp"});
  const auto closed =
      closed_by_firewalld({needed.begin(), needed.end()}, ring_interfaces(info), call_firewalld);
  Findings findings;
  for (const Port& port : closed.value_or(std::vector<Port>()))
    findings.push_back(
        {.grade = Finding::Grade::kNote,
         .area = "ports",
         .text = fmt::format("firewalld on this node does not open {} port {}, which {}",
                             port.protocol == "tcp" ? "TCP" : "UDP", port.number,
                             port.number == kConsolePort ? "the console listens on" : "the other nodes use"),
         .remedy = firewalld_command({port}),
         .object = fmt::format("{}/{}", port.number, port.protocol)});
  return findings;
}

}  // namespace

Findings port_findings(Session& session, const ClusterInfo& info) {
  const auto info_after = [&](Milliseconds pause) {
    sleep_for(pause);
    return session.info(true);
  };
  Findings findings = firewalld_findings(info);
  append(findings, ring_port_findings(info, {knock_at, info_after}));
  return findings;
}

}  // namespace systole::cli
