#include "agents/ipaddr/virtual_mac.h"

#include <unistd.h>

#include <algorithm>

#include "agents/ocf.h"
#include "balancer/ipvs/ledger.h"
#include "balancer/ipvs/machine.h"
#include "base/interface_name.h"
#include "base/text.h"

namespace systole::agents {
namespace {

using balancer::real_machine;
using balancer::Setting;

constexpr std::string_view kSysctlKey = "sysctl ";

std::string link_sysctl(int family, std::string_view link, std::string_view name) {
  return fmt::format("net/ipv{}/conf/{}/{}", family, link, name);
}

std::string sysctl_of(int family, std::string_view link, std::string_view name) {
  return real_machine().read_sysctl(link_sysctl(family, link, name)).value_or("0");
}

// Some sysctls have side effects even when they get the value that they have. IPv6 may be absent.
Result<void> set_sysctls(int family, const std::string& link, const std::vector<Setting>& values) {
  for (const auto& [name, value] : values) {
    const std::string path = link_sysctl(family, link, name);
    if (real_machine().read_sysctl(path).value_or(value) == value) continue;
    if (auto written = real_machine().write_sysctl(path, value); !written) return written;
  }
  return {};
}

// kNotFound also if the name is that of another interface. Such a one is never changed.
Result<Link> find_macvlan(Netlink& netlink, const VirtualMac& wanted, bool any_mac = false) {
  auto parent = link_named(netlink, wanted.parent);
  if (!parent) return parent;
  auto link = link_named(netlink, wanted.name);
  if (!link || (is_macvlan_on(*link, *parent) && (any_mac || link->mac == wanted.mac))) return link;
  return fail(Errc::kNotFound, "{} is another interface", wanted.name);
}

Result<void> create_macvlan(Netlink& netlink, const VirtualMac& wanted) {
  const auto parent = link_named(netlink, wanted.parent);
  if (!parent) return fail(parent.error());
  const auto added = netlink.add_macvlan(wanted.name, parent->index, wanted.mac);
  if (added) return set_sysctls(6, wanted.name, {{"disable_ipv6", "1"}});
  if (added.error().code == Errc::kExists)
    return fail(Errc::kConflict,
                "another interface is called {}: choose a name with the parameter virtual_nic", wanted.name);
  return fail(added.error().code,
              "{} (the kernel needs the module macvlan, and {} must be an Ethernet interface that is no port "
              "of a bridge or bond)",
              added.error().message, wanted.parent);
}

// For a ledger that was lost, or could not be written.
Result<void> delete_unused_link(Netlink& netlink, const VirtualMac& wanted) {
  const auto link = find_macvlan(netlink, wanted, true);
  if (!link) return link.error().code == Errc::kNotFound ? Result<void>() : fail(link.error());
  const auto uses_link = [&](const AddressEntry& entry) {
    return entry.link == link->index && (!entry.address.v6() || entry.no_dad);
  };
  for (const bool v6 : {false, true}) {
    const auto entries = netlink.addresses(v6);
    if (!entries) return fail(entries.error());
    if (std::ranges::any_of(*entries, uses_link)) return {};
  }
  auto deleted = netlink.delete_link(link->index);
  const auto left = link_named(netlink, wanted.name);  // The stop of another address may have been faster.
  return !left && left.error().code == Errc::kNotFound ? Result<void>() : deleted;
}

// Keys: "sysctl PATH", and with the values "yes" and "no", "macvlan NAME PARENT MAC".
class VirtualMacSettings : public balancer::Settings {
 public:
  VirtualMacSettings(Netlink& netlink, bool stops) : netlink_(netlink), stops_(stops) {}

  // The ledger restores what it reads here. A macvlan that was there before must go with the addresses too.
  Result<std::string> read(const std::string& key) override {
    if (key.starts_with(kSysctlKey)) return real_machine().read_sysctl(key.substr(kSysctlKey.size()));
    return "no";
  }
  bool holds(const Setting& setting) override {
    return setting.key.starts_with(kSysctlKey) && read(setting.key) == setting.value;
  }
  Result<void> write(const Setting& setting) override {
    if (setting.key.starts_with(kSysctlKey))
      return real_machine().write_sysctl(setting.key.substr(kSysctlKey.size()), setting.value);
    const auto words = split(setting.key);
    if (words.size() != 4) return fail(Errc::kUnsupported, "the setting {} is not known", setting.key);
    const auto wanted = parse_virtual_mac(words[3], words[1], words[2]);
    if (!wanted) return fail(wanted.error());
    const auto link = find_macvlan(netlink_, *wanted, stops_);
    if (!link && link.error().code != Errc::kNotFound) return fail(link.error());
    if (link.has_value() == (setting.value == "yes")) return {};
    if (link) return netlink_.delete_link(link->index);
    return stops_ ? Result<void>() : create_macvlan(netlink_, *wanted);
  }

 private:
  Netlink& netlink_;
  bool stops_;  // A stop removes a link whose MAC was changed, and does not bring back one that was deleted.
};

// The parent, and the link below it if it is a macvlan itself. Both receive the requests for the address.
std::vector<std::string> links_that_hear(Netlink& netlink, const VirtualMac& wanted) {
  std::vector<std::string> names{wanted.parent};
  const std::vector<Link> links = netlink.links().value_or(std::vector<Link>());
  const auto parent = std::ranges::find(links, wanted.parent, &Link::name);
  for (const Link& link : links)
    if (parent != links.end() && link.index == parent->macvlan_of && !parent->macvlan_of_foreign)
      names.push_back(link.name);
  return names;
}

std::vector<Setting> virtual_mac_needs(Netlink& netlink, const VirtualMac& wanted, bool v6) {
  std::vector<Setting> needs;
  // They must neither answer for an IPv4 address, nor name it as the sender of their own requests.
  for (const std::string& link : v6 ? std::vector<std::string>() : links_that_hear(netlink, wanted)) {
    const std::string ignore = sysctl_of(4, link, "arp_ignore");
    const auto key = [&](const char* name) { return std::string(kSysctlKey) + link_sysctl(4, link, name); };
    needs.push_back({key("arp_ignore"), ignore == "2" || ignore == "8" ? ignore : "1"});
    needs.push_back({key("arp_announce"), "2"});
  }
  needs.push_back(
      {fmt::format("macvlan {} {} {}", wanted.name, wanted.parent, to_string(wanted.mac)), "yes"});
  return needs;
}

// These values of "all" overrule those of the links.
Result<void> check_arp_sysctls() {
  for (const auto& [name, most] : {std::pair("arp_filter", 0), std::pair("arp_ignore", 2)}) {
    if (const std::string value = sysctl_of(4, "all", name); leading_number<int>(value) > most)
      return fail(Errc::kConflict,
                  "virtual_mac does not work with net.ipv4.conf.all.{}={}: set that only for the interfaces "
                  "that need it",
                  name, value);
  }
  return {};
}

std::string ledger_owner(const VirtualMac& wanted, const Address& address) {
  return fmt::format("IPaddr2 {} on {}", to_string(address), wanted.parent);
}

Logger ledger_log() {
  return Logger([](Level, std::string_view, std::string_view message, const LogSubject&) { say(message); },
                "");
}

// An address that is served does not fail with the ledger.
Result<void> record_needs(Netlink& netlink, const VirtualMac& wanted, const Address& address, bool is_set) {
  auto ledger = balancer::Ledger::open(balancer::ledger_directory());
  if (!ledger && !is_set) return fail(ledger.error());
  if (!ledger) say(ledger.error().message);
  const std::string owner = ledger_owner(wanted, address);
  const std::vector<Setting> needs = virtual_mac_needs(netlink, wanted, address.v6());
  VirtualMacSettings settings(netlink, false);
  if (ledger && ledger->in_force(owner) != needs) return ledger->claim(owner, needs, settings, ledger_log());
  // The ledger is not written again, so that a full disk does not fail a monitor.
  for (const Setting& need : needs) {
    if (settings.holds(need)) continue;
    if (auto written = settings.write(need); !written) return written;
  }
  return {};
}

}  // namespace

Result<VirtualMac> parse_virtual_mac(const std::string& mac, const std::string& name,
                                     const std::string& parent) {
  if (mac.empty()) return fail(Errc::kInvalidArgument, "the parameter virtual_nic needs virtual_mac");
  const auto bytes = parse_mac_digits(mac);
  if (!bytes || ((*bytes)[0] & 1U) != 0 || *bytes == Mac{})
    return fail(Errc::kInvalidArgument,
                "the parameter virtual_mac: '{}' is not a unicast MAC address, such as 00:00:5e:00:01:07",
                mac);
  if (parent.empty()) return fail(Errc::kInvalidArgument, "the parameter virtual_mac needs nic");
  if (name.empty())
    return VirtualMac{*bytes, fmt::format("vmac.{:02x}{:02x}{:02x}", (*bytes)[3], (*bytes)[4], (*bytes)[5]),
                      parent};
  if (name == parent)
    return fail(Errc::kInvalidArgument, "the parameter virtual_nic: '{}' is nic itself; name a new interface",
                name);
  if (!can_name_new_interface(name))
    return fail(Errc::kInvalidArgument,
                "the parameter virtual_nic: '{}' cannot be the name of a new interface, which has at most {} "
                "characters, has no '/', ':', '%', space or leading dot, and is not 'all' or 'default'",
                name, kLongestInterfaceName);
  return VirtualMac{*bytes, name, parent};
}

Result<void> tune_virtual_link(const VirtualMac& wanted, bool v6) {
  const auto inherited = [&](int family, const char* name) {
    return Setting{name, sysctl_of(family, wanted.parent, name)};
  };
  // Replies leave by the parent, so a strict filter would drop every request. The higher of a link's and the
  // global value counts, and the loose mode here leaves the other links as strict as they are.
  const bool filters =
      sysctl_of(4, "all", "rp_filter") != "0" || sysctl_of(4, wanted.parent, "rp_filter") != "0";
  auto done = set_sysctls(4, wanted.name,
                          {{"arp_ignore", "1"},
                           {"arp_announce", "2"},
                           {"arp_filter", "0"},
                           {"proxy_arp", "0"},
                           {"rp_filter", filters ? "2" : "0"},
                           {"promote_secondaries", "1"},
                           inherited(4, "forwarding"),
                           inherited(4, "accept_local")});
  if (done) done = set_sysctls(6, wanted.name, {{"accept_ra", "0"}, {"accept_dad", "0"}});
  if (!done || !v6) return done;
  return set_sysctls(6, wanted.name, {inherited(6, "forwarding"), {"disable_ipv6", "0"}});
}

Result<Link> claim_virtual_mac(Netlink& netlink, const VirtualMac& wanted, const Address& address,
                               bool is_set) {
  auto link = (address.v6() ? Result<void>() : check_arp_sysctls())
                  .and_then([&] { return record_needs(netlink, wanted, address, is_set); })
                  .and_then([&] { return tune_virtual_link(wanted, address.v6()); })
                  .and_then([&] { return find_macvlan(netlink, wanted); });
  if (!link || link->up) return link;
  if (const auto up = netlink.set_up(link->index); !up)
    return fail(up.error().code, "{} with virtual_mac {}: {}", wanted.name, to_string(wanted.mac),
                up.error().message);
  return link;
}

Result<void> release_virtual_mac(Netlink& netlink, const VirtualMac& wanted, const Address& address,
                                 bool was_set) {
  if (::access(balancer::ledger_directory().c_str(), F_OK) == 0) {
    VirtualMacSettings settings(netlink, true);
    const auto released =
        balancer::Ledger::open(balancer::ledger_directory()).and_then([&](balancer::Ledger ledger) {
          return ledger.claim(ledger_owner(wanted, address), {}, settings, ledger_log());
        });
    if (!released) {
      say(fmt::format("the ARP settings of {} may not be restored: {}", wanted.parent,
                      released.error().message));
      return delete_unused_link(netlink, wanted);
    }
  }
  return was_set ? delete_unused_link(netlink, wanted) : Result<void>();
}

}  // namespace systole::agents
