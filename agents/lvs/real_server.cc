// ocf:systole:LVSRealServer: makes this host accept packets for a virtual address without announcing it.
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <sstream>

#include "agents/ipaddr/netlink.h"
#include "agents/lvs/agent.h"
#include "balancer/ipvs/host_addresses.h"
#include "balancer/ipvs/ledger.h"
#include "balancer/ipvs/machine.h"

namespace systole::agents {
namespace {

using balancer::Ledger;
using balancer::real_machine;
using balancer::Setting;

Result<bool> link_is_up(const std::string& device, std::optional<bool> change_to = std::nullopt) {
  const Fd control(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ifreq request{};
  device.copy(request.ifr_name, IFNAMSIZ - 1);
  if (::ioctl(control.get(), SIOCGIFFLAGS, &request) != 0)
    return fail(Errc::kNotFound, "This host has no interface {}", device);
  if (change_to) {
    request.ifr_flags =
        static_cast<short>(*change_to ? request.ifr_flags | IFF_UP : request.ifr_flags & ~IFF_UP);
    if (::ioctl(control.get(), SIOCSIFFLAGS, &request) != 0)
      return fail(errno == EPERM ? Errc::kDenied : Errc::kIo, "Could not set {} {}: {}", device,
                  *change_to ? "up" : "down", std::strerror(errno));
  }
  return (request.ifr_flags & IFF_UP) != 0;
}

Result<bool> address_is_set(const Address& address, const std::string& device,
                            std::optional<bool> change_to = std::nullopt) {
  Link link;
  link.index = static_cast<int>(::if_nametoindex(device.c_str()));
  if (link.index == 0) return fail(Errc::kNotFound, "This host has no interface {}", device);
  auto netlink = Netlink::open();
  if (!netlink) return fail(netlink.error());
  const auto entries = netlink->addresses(address.v6());
  if (!entries) return fail(entries.error());
  for (const AddressEntry& entry : *entries) {
    if (entry.link != link.index || entry.address != address) continue;
    return change_to.value_or(true) ? Result<bool>(true)
                                    : netlink->delete_address(entry).transform([] { return false; });
  }
  if (!change_to.value_or(false)) return false;
  // A deprecated IPv6 address is not chosen as the source of the host's own connections.
  const AddressOptions options{false, true, address.v6() ? std::optional(0U) : std::nullopt};
  return netlink->add_address(address, {link, address.bits(), std::nullopt, ""}, options).transform([] {
    return true;
  });
}

// Keys: "sysctl PATH", and with the values "yes" and "no", "link DEVICE up" and "address ADDRESS on DEVICE".
class RealServerSettings : public balancer::Settings {
 public:
  Result<std::string> read(const std::string& key) override {
    if (key.starts_with(kSysctl)) return real_machine().read_sysctl(key.substr(kSysctl.size()));
    return network_state(key, std::nullopt).transform([](bool state) {
      return std::string(state ? "yes" : "no");
    });
  }
  Result<void> write(const Setting& setting) override {
    if (setting.key.starts_with(kSysctl))
      return real_machine().write_sysctl(setting.key.substr(kSysctl.size()), setting.value);
    return network_state(setting.key, setting.value == "yes").transform([](bool) {});
  }

 private:
  static constexpr std::string_view kSysctl = "sysctl ";

  static Result<bool> network_state(const std::string& key, std::optional<bool> change_to) {
    std::string kind, subject, word, device;
    std::istringstream(key) >> kind >> subject >> word >> device;
    if (kind == "link") return link_is_up(subject, change_to);
    return parse_address(subject).and_then(
        [&](const Address& address) { return address_is_set(address, device, change_to); });
  }
};

struct RealServerPlan {
  Address address;
  bool tunnel = false;
  std::string device;
};

Result<Address> virtual_address() {
  if (parameter("ip").empty()) return fail(Errc::kInvalidArgument, "The parameter ip is required");
  auto address = parse_address(parameter("ip"));
  if (!address) return fail(Errc::kInvalidArgument, "Invalid parameter ip: {}", address.error().message);
  return address;
}

Result<RealServerPlan> real_server_plan(const Address& address) {
  const std::string method = parameter("method", "dr");
  if (method != "dr" && method != "tun")
    return fail(Errc::kInvalidArgument, "Invalid parameter method: \"{}\" (dr or tun; NAT needs no agent)",
                method);
  const bool tunnel = method == "tun";
  const std::string device = parameter("nic", !tunnel ? "lo" : address.v6() ? "ip6tnl0" : "tunl0");
  if (device.size() >= IFNAMSIZ || device.find_first_of("/: \t\n") != std::string::npos)
    return fail(Errc::kInvalidArgument, "Invalid parameter nic: \"{}\" is not the name of an interface",
                device);
  return RealServerPlan{address, tunnel, device};
}

// These devices appear when their module is loaded.
Result<void> provide_device(const std::string& device) {
  for (const auto& [name, module] :
       {std::pair("tunl0", "ipip"), std::pair("gre0", "ip_gre"), std::pair("ip6tnl0", "ip6_tunnel")}) {
    if (device != name || link_is_up(device)) continue;
    if (const auto loaded = real_machine().run({"modprobe", module}, ""); !loaded)
      return fail(Errc::kNotFound, "{} needs the kernel module {}: {}", device, module,
                  loaded.error().message);
  }
  return link_is_up(device).transform([](bool) {});
}

// The address comes last, so the host never answers ARP for it.
std::vector<Setting> needed_settings(const RealServerPlan& plan, balancer::Settings& settings) {
  std::vector<Setting> needed;
  for (const std::string& scope : {std::string("all"), plan.device}) {
    if (plan.address.v6())
      break;  // Neighbour discovery answers only for the receiving interface's addresses.
    const std::string ignore = "sysctl net/ipv4/conf/" + scope + "/arp_ignore";
    const std::string current = settings.read(ignore).value_or("");
    needed.push_back({ignore, current == "2" || current == "8" ? current : "1"});  // Those are stricter.
    needed.push_back({"sysctl net/ipv4/conf/" + scope + "/arp_announce", "2"});
  }
  // Replies do not leave by the tunnel. The higher of a device's and the global value counts, so the loose
  // mode here leaves the other interfaces as strict as they are.
  if (plan.tunnel && !plan.address.v6())
    needed.push_back({"sysctl net/ipv4/conf/" + plan.device + "/rp_filter", "2"});
  needed.push_back({"link " + plan.device + " up", "yes"});
  needed.push_back({balancer::address_key(to_string(plan.address), plan.device), "yes"});
  return needed;
}

std::string real_server_owner(const Address& address) { return "LVSRealServer " + to_string(address); }

Result<void> claim_settings(const Address& address, const std::vector<Setting>& needed) {
  RealServerSettings settings;
  const Logger log([](Level, std::string_view, std::string_view message) { say(message); }, "");
  return Ledger::open(balancer::ledger_directory()).and_then([&](Ledger ledger) {
    return ledger.claim(real_server_owner(address), needed, settings, log);
  });
}

Result<void> start_real_server(const RealServerPlan& plan) {
  RealServerSettings settings;
  return provide_device(plan.device).and_then([&] {
    return claim_settings(plan.address, needed_settings(plan, settings));
  });
}

Ocf real_server_outcome(const Result<void>& result) {
  if (result) return Ocf::kSuccess;
  exit_reason(result.error().message);
  if (result.error().code == Errc::kInvalidArgument) return Ocf::kNotConfigured;
  if (result.error().code == Errc::kNotFound) return Ocf::kNotInstalled;
  return result.error().code == Errc::kDenied ? Ocf::kPermission : Ocf::kGeneric;
}

Ocf monitor_real_server(const Address& address) {
  const auto ledger = Ledger::open(balancer::ledger_directory());
  if (!ledger) return real_server_outcome(fail(ledger.error()));
  const std::vector<Setting> claimed = ledger->in_force(real_server_owner(address));
  RealServerSettings settings;
  for (const Setting& setting : claimed) {
    if (settings.holds(setting)) continue;
    exit_reason(fmt::format("Another program changed the {}: it is \"{}\" and must be \"{}\"", setting.key,
                            settings.read(setting.key).value_or("missing"), setting.value));
    return Ocf::kGeneric;
  }
  return claimed.empty() ? Ocf::kNotRunning : Ocf::kSuccess;
}

Ocf real_server_action(std::string_view action) {
  const auto address = virtual_address();
  if (action == "start")
    return real_server_outcome(address.and_then(real_server_plan).and_then(start_real_server));
  if (action == "validate-all")
    return real_server_outcome(address.and_then(real_server_plan).transform([](const RealServerPlan&) {}));
  // Stop and monitor go by what start recorded, so that no bad parameter makes them fail.
  const bool recorded = address && ::access(balancer::ledger_directory().c_str(), F_OK) == 0;
  if (!address) say(address.error().message);
  if (action == "stop") return recorded ? real_server_outcome(claim_settings(*address, {})) : Ocf::kSuccess;
  return recorded ? monitor_real_server(*address) : Ocf::kNotRunning;
}

}  // namespace

Agent real_server_agent() {
  return {
      "LVSRealServer",
      "Real server behind a load balancer",
      "Makes this host accept packets for a virtual address by direct routing or through a tunnel, without "
      "answering ARP for it. Stop restores every setting. It also works by hand, outside a cluster.",
      {{{"ip", "string", "", "Virtual address", "The IPv4 or IPv6 address of the virtual service."}, true},
       {{"method", "string", "dr", "Forwarding method", "dr or tun, as on the director."}},
       {{"nic", "string", "", "Interface for the address",
         "By default lo for dr, and tunl0 or ip6tnl0 for tun. gre0 receives GRE tunnels."}}},
      false,
      real_server_action};
}

}  // namespace systole::agents
