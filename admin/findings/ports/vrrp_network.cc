#include "admin/findings/ports/vrrp_network.h"

#include <set>

#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/cluster_status.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

// An address resource, with the parameters that it has on this node.
struct VirtualAddress {
  std::string resource, interface;
  Address address;
  std::string holder;  // Empty unless it runs undisturbed on one node that is online.
};

std::string steady_holder(const pengine::ClusterStatus& status, const pengine::ResourceStatus& resource) {
  if (resource.nodes.size() != 1 || !resource.works()) return "";
  const auto node = std::ranges::find(status.nodes, resource.nodes[0], &pengine::NodeStatus::name);
  return node != status.nodes.end() && node->online ? node->name : "";
}

std::vector<VirtualAddress> virtual_addresses(const cib::Document& document, LocalTime now,
                                              const std::string& node) {
  const pengine::ClusterStatus status = pengine::cluster_status(document, now);
  cib::rules::Resolver resolver(document.root(), now);
  std::vector<VirtualAddress> found;
  for (const pengine::ResourceStatus& service : status.resources) {
    if (service.kind != pengine::ResourceStatus::Kind::kGroup) continue;
    for (const pengine::ResourceStatus& member : service.children) {
      if (!member.agent.ends_with(":IPaddr2")) continue;
      const auto parameters = resolver.parameters(cib::find_resource(document, member.id), node);
      if (const auto address = balancer::parse_address(parameters.get("ip")))
        found.push_back(
            {member.id, std::string(parameters.get("nic")), *address, steady_holder(status, member)});
    }
  }
  return found;
}

class VrrpNetworks {
 public:
  VrrpNetworks(const cib::Document& document, LocalTime now, const ClusterInfo& info,
               const VrrpProbes& probes)
      : now_(now),
        info_(info),
        probes_(probes),
        addresses_(virtual_addresses(document, now, info.local_node)) {}

  Findings run() {
    std::set<std::string> interfaces;
    for (const VirtualAddress& each : addresses_) interfaces.insert(each.interface);
    for (const std::string& interface : interfaces) {
      const auto uses_it = [&](const ClusterInfo::Link& link) { return is_on(interface, link.local); };
      if (interface.empty() || interface == "lo" || std::ranges::all_of(info_.links, uses_it)) continue;
      // A link of the ring on that interface is a better test, and has its own finding.
      const bool is_watched = std::ranges::any_of(info_.links, uses_it);
      if (is_watched || !report_silence(interface))
        note_other_way(interface, is_watched, interfaces.size() > 1);
    }
    return std::move(findings_);
  }

 private:
  bool is_on(const std::string& interface, const std::string& local) const {
    const auto address = balancer::parse_address(local.substr(0, local.find('%')));
    return std::ranges::any_of(probes_.networks, [&](const HostNetwork& own) {
      return own.interface == interface && own.network.address == address;
    });
  }

  bool is_silent(const VirtualAddress& wanted) const {
    const auto own = std::ranges::find_if(probes_.networks, [&](const HostNetwork& each) {
      return each.interface == wanted.interface && contains(each.network, wanted.address);
    });
    return own != probes_.networks.end() && probes_.answers(*own, wanted.address) == false;
  }

  // An address that has moved during the question proves nothing.
  bool has_stayed(const VirtualAddress& asked) const {
    const auto document = probes_.fresh_document();
    return document &&
           std::ranges::any_of(virtual_addresses(*document, now_, info_.local_node), [&](const auto& each) {
             return each.resource == asked.resource && each.holder == asked.holder;
           });
  }

  // Asks for one address of each other holder. Returns whether one is silent.
  bool report_silence(const std::string& interface) {
    const std::size_t before = findings_.size();
    std::set<std::string> asked{"", info_.local_node};
    for (const VirtualAddress& each : addresses_) {
      if (each.interface != interface || !asked.insert(each.holder).second) continue;
      if (!is_silent(each) || !has_stayed(each)) continue;
      findings_.push_back(
          {Finding::Grade::kWrong, "links",
           printable(fmt::format("this node does not reach {} on {}, although {} holds it. The address stays "
                                 "there, because neither node can tell which of them is cut off",
                                 to_string(each.address), interface, each.holder)),
           printable(fmt::format(
               "look at both nodes' cables and switch ports; if {0} is cut off: crm node standby {0}",
               each.holder)),
           Finding::Kind::kLinkDown, each.holder + ":" + interface});
    }
    return findings_.size() > before;
  }

  void note_other_way(const std::string& interface, bool is_watched, bool is_one_of_several) {
    findings_.push_back(
        {.grade = Finding::Grade::kNote,
         .area = "links",
         .text = printable(fmt::format(
             "the ring has another way than {}, so a holder that is cut off from that network keeps its "
             "addresses while it has a carrier{}",
             interface, is_watched ? "" : ". Only the health check of another node can see that")),
         .remedy = is_one_of_several
                       ? "with addresses on several networks, only a tracker that pings a host there causes "
                         "a failover"
                       : printable(fmt::format(
                             "for a failover in that case, give each node only its address on {} in "
                             "corosync.conf, and restart the cluster",
                             interface)),
         .object = interface});
  }

  LocalTime now_;
  const ClusterInfo& info_;
  const VrrpProbes& probes_;
  std::vector<VirtualAddress> addresses_;
  Findings findings_;
};

}  // namespace

bool replaces_vrrp(const cib::Document& document) {
  return !document.section("resources").select_node(".//*[@type='vrrp-notify']").node().empty();
}

Findings vrrp_network_findings(const cib::Document& document, LocalTime now, const ClusterInfo& info,
                               const VrrpProbes& probes) {
  return replaces_vrrp(document) ? VrrpNetworks(document, now, info, probes).run() : Findings();
}

}  // namespace systole::cli
