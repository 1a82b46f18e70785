#include "agents/ipaddr/ip_agent.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <thread>

#include "agents/ipaddr/announce.h"
#include "agents/ipaddr/netlink.h"
#include "agents/ipaddr/packet.h"
#include "agents/ipaddr/proxy.h"
#include "agents/ipaddr/refresh.h"
#include "agents/ipaddr/routed.h"
#include "agents/ipaddr/virtual_mac.h"
#include "agents/ipaddr/watch.h"
#include "agents/shared_address/share_filter.h"
#include "balancer/ipvs/address_label.h"
#include "base/os/run_program.h"

namespace systole::agents {
namespace {

constexpr unsigned kMostAnnouncements = 1000, kMostIntervalMs = 60000, kMostConflictCheckMs = 10000;
constexpr unsigned kMostLifetimeS = 0xfffffffeU;
constexpr unsigned kMostRefreshS = 86400, kMostConflictWatchS = 60;
constexpr unsigned kMostWithdrawMs = 600'000, kMostSourceLabel = 0xfffffffeU;

struct Settings {
  Wish wish;
  std::string network_namespace;
  AddressOptions options;
  AnnounceOptions announce;
  unsigned conflict_check_ms = 20;
  unsigned conflict_watch_s = 0;
  bool lvs_support = false;
  bool check_link = true;
  RefreshOptions refresh;
  std::optional<VirtualMac> virtual_mac;
  bool routed = false;
  unsigned withdraw_ms = 0;
  std::optional<std::uint32_t> source_label;  // Of lvs_ipv6_addrlabel.
};

Ocf code_of(const Error& error) {
  switch (error.code) {
    case Errc::kInvalidArgument:
      return Ocf::kNotConfigured;
    case Errc::kNotFound:
      return Ocf::kNotInstalled;
    case Errc::kDenied:
      return Ocf::kPermission;
    default:
      return Ocf::kGeneric;
  }
}

Ocf report(const Error& error) {
  exit_reason(error.message);
  return code_of(error);
}

AnnounceOptions announce_options() {
  // IPaddr's names are honoured where IPaddr2's are not given.
  AnnounceOptions options;
  options.count = number_parameter("arp_count", number_parameter("ARP_REPEAT", 5, kMostAnnouncements),
                                   kMostAnnouncements);
  options.interval_ms = number_parameter(
      "arp_interval", number_parameter("ARP_INTERVAL_MS", 200, kMostIntervalMs), kMostIntervalMs);
  options.background = boolean_parameter("arp_bg", boolean_parameter("ARP_BACKGROUND", true));
  return options;
}

Result<Address> instance_address() {
  const std::string ip = parameter("ip");
  if (ip.empty()) return fail(Errc::kInvalidArgument, "the required parameter ip is missing");
  const auto address = parse_address(ip);
  if (!address) return fail(Errc::kInvalidArgument, "the parameter ip: {}", address.error().message);
  const unsigned offset =
      boolean_parameter("unique_clone_address", false) ? unique_instance().value_or(0) : 0;
  if (const auto own = offset_address(*address, offset)) return *own;
  return fail(Errc::kInvalidArgument, "the parameter ip: {} leaves no address for clone instance {}", ip,
              offset);
}

Result<VirtualMac> virtual_mac_parameters() {
  const std::string nic = parameter("nic");
  return parse_virtual_mac(parameter("virtual_mac"), parameter("virtual_nic"), nic.substr(0, nic.find(':')));
}

unsigned clone_max() { return number_parameter("CRM_meta_clone_max", 1, UINT_MAX); }

// Nobody else is on the link of a routed address, so there is nobody to ask or to tell.
void make_routed(Settings& s) {
  s.routed = true;
  s.wish.nic = kRoutedLink;
  s.wish.prefix = s.wish.ip.bits();
  s.announce.count = s.refresh.count = s.conflict_check_ms = 0;
  // For an address that moves, the wait would only delay its start on the next node.
  const bool anycast = clone_max() > 1 && !boolean_parameter("unique_clone_address", false);
  s.withdraw_ms = std::min(number_parameter("withdraw_time", anycast ? 1000 : 0, kMostWithdrawMs),
                           number_parameter("CRM_meta_timeout", UINT_MAX, UINT_MAX) / 2);
}

// Fails only if the parameters name no address. Other bad values are left to check_parameters(), so that stop
// and monitor still find an address that is set.
Result<Settings> settings() {
  const auto address = instance_address();
  if (!address) return fail(address.error());
  Settings s;
  s.wish = {*address, parameter("nic"), std::nullopt, parameter("broadcast"), parameter("iflabel")};
  s.wish.whole_label = parameter("label");
  if (const auto prefix = parse_prefix(parameter("cidr_netmask"), address->v6())) s.wish.prefix = *prefix;
  s.network_namespace = parameter("network_namespace");
  s.options.no_prefix_route = boolean_parameter("noprefixroute", false);
  s.options.no_dad =
      true;  // Our own check comes before, and takes milliseconds where the kernel's takes a second.
  if (const std::string life = parameter("preferred_lft", "forever"); life != "forever")
    s.options.preferred_lft_s = number_parameter("preferred_lft", 0, kMostLifetimeS);
  s.announce = announce_options();
  s.conflict_check_ms = number_parameter("conflict_check", 20, kMostConflictCheckMs);
  if (boolean_parameter("nodad", false)) s.conflict_check_ms = 0;
  s.conflict_watch_s = number_parameter("conflict_watch", 0, kMostConflictWatchS);
  s.lvs_support = boolean_parameter("lvs_support", false);
  s.check_link = boolean_parameter("check_link_status", true);
  if (const auto wanted = virtual_mac_parameters()) s.virtual_mac = *wanted;
  s.refresh = {number_parameter("arp_count_refresh", 0, kMostAnnouncements),
               number_parameter("arp_refresh_interval", 0, kMostRefreshS),
               number_parameter("CRM_meta_interval", 0, UINT_MAX), s.virtual_mac.has_value()};
  if (address->v6() && boolean_parameter("lvs_ipv6_addrlabel", false))
    s.source_label =
        number_parameter("lvs_ipv6_addrlabel_value", balancer::kUnusedAddressLabel, kMostSourceLabel);
  if (boolean_parameter("routed", false)) make_routed(s);
  return s;
}

Result<SharedAddress> shared_address(const Address& address) {
  const auto hash = parse_share_hash(parameter("clusterip_hash"));
  if (!hash) return fail(hash.error());
  const auto mac = shared_mac(parameter("mac"), address);
  if (!mac) return fail(mac.error());
  return SharedAddress{address, *mac, *hash};
}

Result<void> check_clone(const Address& address) {
  if (clone_max() <= 1) return {};
  const bool unique = boolean_parameter("CRM_meta_globally_unique", false);
  if (unique == boolean_parameter("unique_clone_address", false)) return {};
  if (!unique)
    return fail(Errc::kInvalidArgument,
                "the parameter unique_clone_address needs a clone with globally-unique=true");
  if (address.v6())
    return fail(
        Errc::kInvalidArgument,
        "clone instances can share only an IPv4 address: set unique_clone_address=true, or use a load "
        "balancer");
  return shared_address(address).transform([](const SharedAddress&) {});
}

Result<void> check_virtual_mac() {
  if (parameter("virtual_mac").empty() && parameter("virtual_nic").empty()) return {};
  if (clone_max() > 1)
    return fail(Errc::kInvalidArgument,
                "the parameter virtual_mac cannot be used in a clone: only one node may have it");
  return virtual_mac_parameters().transform([](const VirtualMac&) {});
}

Result<void> check_refresh(std::string_view action, const RefreshOptions& options) {
  if (auto valid = check_number_parameter("arp_count_refresh", kMostAnnouncements); !valid) {
    // Release 0.2.0 starts with any value, and an upgrade must not leave the address down.
    if (action != "start" || options.interval_s > 0) return valid;
    say(valid.error().message + ", so no monitor announces the address");
  }
  if (options.interval_s > 0 && options.count == 0)
    return fail(Errc::kInvalidArgument, "the parameter arp_refresh_interval needs arp_count_refresh");
  return check_number_parameter("arp_refresh_interval", kMostRefreshS);
}

Result<void> check_routed(const Settings& s) {
  if (!s.routed) {
    if (parameter("withdraw_time").empty()) return {};
    return fail(Errc::kInvalidArgument, "the parameter withdraw_time needs routed=true");
  }
  for (const char* name : {"nic", "broadcast", "virtual_mac", "virtual_nic", "arp_refresh_interval"})
    if (!parameter(name).empty())
      return fail(Errc::kInvalidArgument,
                  "the parameter {} cannot be used with routed=true: such an address is alone on {}", name,
                  kRoutedLink);
  if (parse_prefix(parameter("cidr_netmask"), s.wish.ip.v6()).value_or(s.wish.ip.bits()) != s.wish.ip.bits())
    return fail(Errc::kInvalidArgument,
                "the parameter cidr_netmask must be {} with routed=true, or be left out", s.wish.ip.bits());
  if (s.wish.ip.link_local())
    return fail(Errc::kInvalidArgument, "{} is link-local, and cannot be routed", to_string(s.wish.ip));
  if (unique_instance() && clone_max() > 1 && !boolean_parameter("unique_clone_address", false))
    return fail(Errc::kInvalidArgument,
                "the routers divide the traffic of a routed address: its clone needs globally-unique=false");
  return {};
}

// For start and validate-all.
Result<void> check_parameters(std::string_view action, const Settings& s) {
  if (const std::string mask = parameter("cidr_netmask"); !mask.empty()) {
    if (const auto prefix = parse_prefix(mask, s.wish.ip.v6()); !prefix)
      return fail(Errc::kInvalidArgument, "the parameter cidr_netmask: {}", prefix.error().message);
  }
  for (const auto& [name, most] :
       {std::pair("arp_count", kMostAnnouncements), std::pair("ARP_REPEAT", kMostAnnouncements),
        std::pair("arp_interval", kMostIntervalMs), std::pair("ARP_INTERVAL_MS", kMostIntervalMs),
        std::pair("conflict_check", kMostConflictCheckMs), std::pair("conflict_watch", kMostConflictWatchS),
        std::pair("withdraw_time", kMostWithdrawMs)}) {
    if (auto valid = check_number_parameter(name, most); !valid) return valid;
  }
  if (s.options.preferred_lft_s) {
    if (auto valid = check_number_parameter("preferred_lft", kMostLifetimeS); !valid) return valid;
  }
  if (s.source_label) {
    if (auto valid = check_number_parameter("lvs_ipv6_addrlabel_value", kMostSourceLabel); !valid)
      return valid;
  }
  for (const char* name : {"routed", "lvs_ipv6_addrlabel", "arp_bg", "ARP_BACKGROUND", "check_link_status",
                           "lvs_support", "nodad", "noprefixroute", "unique_clone_address"}) {
    if (auto valid = check_boolean_parameter(name); !valid) return valid;
  }
  if (auto valid = check_routed(s); !valid) return valid;
  if (auto valid = check_refresh(action, s.refresh).and_then(check_virtual_mac); !valid) return valid;
  return check_clone(s.wish.ip);
}

struct Holding {
  std::optional<AddressEntry> entry;  // The address, where it counts as served.
  std::optional<Link> link;
  std::vector<AddressEntry> copies;         // `entry`, and with a virtual MAC also one on the parent.
  std::optional<AddressEntry> on_loopback;  // Of a director's real server, aside from the service.
};

bool is_virtual_link(const Settings& s, const Link& link, const std::vector<Link>& links) {
  if (!s.virtual_mac) return false;
  const auto parent = std::ranges::find(links, s.virtual_mac->parent, &Link::name);
  return parent != links.end() && is_macvlan_on(link, *parent);
}

Result<Holding> look(Netlink& netlink, const Settings& s) {
  const auto links = netlink.links();
  if (!links) return fail(links.error());
  const auto entries = netlink.addresses(s.wish.ip.v6());
  if (!entries) return fail(entries.error());
  Holding holding;
  const std::string nic = s.wish.nic.substr(0, s.wish.nic.find(':'));
  for (const AddressEntry& entry : *entries) {
    if (entry.address != s.wish.ip) continue;
    const auto link =
        std::find_if(links->begin(), links->end(), [&](const Link& l) { return l.index == entry.link; });
    if (link == links->end()) continue;
    // Real servers behind a director have its address on the loopback: that is not the service.
    if (nic.empty() ? !link->loopback : link->name == nic || is_virtual_link(s, *link, *links)) {
      holding.entry = entry;
      holding.link = *link;
      if (!s.virtual_mac) holding.copies.clear();
      holding.copies.push_back(entry);
    } else if (link->loopback && s.lvs_support) {
      holding.on_loopback = entry;
    }
  }
  return holding;
}

std::string loopback_note(const Settings& s) {
  return state_directory() + "/systole-ip-loopback-" + to_string(s.wish.ip);
}

void take_off_loopback(Netlink& netlink, const Settings& s, const AddressEntry& entry) {
  if (!netlink.delete_address(entry)) return;
  if (std::FILE* note = std::fopen(loopback_note(s).c_str(), "w"); note != nullptr) {
    fmt::print(note, "{}\n", entry.prefix);
    std::fclose(note);
  }
}

void put_back_on_loopback(Netlink& netlink, const Settings& s) {
  std::FILE* note = std::fopen(loopback_note(s).c_str(), "r");
  if (note == nullptr) return;
  unsigned prefix = s.wish.ip.bits();
  if (std::fscanf(note, "%u", &prefix) == 1 && prefix <= s.wish.ip.bits())
    if (const auto links = netlink.links())
      for (const Link& link : *links)
        if (link.loopback) (void)netlink.add_address(s.wish.ip, {link, prefix, std::nullopt, ""}, s.options);
  std::fclose(note);
  ::unlink(loopback_note(s).c_str());
}

Result<Placement> place_here(Netlink& netlink, const Settings& s) {
  auto links = netlink.links();
  if (!links) return fail(links.error());
  // A start creates it, so it is no obstacle if it is missing.
  if (s.routed && !std::ranges::contains(*links, s.wish.nic, &Link::name))
    links->push_back({.name = s.wish.nic, .up = true, .carrier = true});
  const auto routes = netlink.routes(s.wish.ip.v6());
  if (!routes) return fail(routes.error());
  return place(s.wish, *links, *routes);
}

// The action is about to fail for a cause that can pass. The daemon clears the failure when it has.
void offer_obstacle(const Settings& s, const std::optional<Mac>& holder = {}) {
  offer_watch(Obstacle{s.wish, s.network_namespace, s.check_link, holder, s.conflict_check_ms,
                       monotonic_ms() + std::int64_t{s.conflict_watch_s} * 1000});
}

// A network manager may remove a link, or its addresses and routes, for as long as the carrier is missing.
Result<Placement> place_for_start(Netlink& netlink, const Settings& s) {
  auto placement = place_here(netlink, s);
  if (!placement && placement.error().code == Errc::kNotFound) offer_obstacle(s);
  return placement;
}

// The link is up and has a carrier, or soon: a link that was down is given a moment.
Result<void> await_link(Netlink& netlink, const Settings& s, Link& link) {
  if (!link.up) {
    if (auto up = netlink.set_up(link.index); !up) return up;
  }
  for (int attempt = 0; s.check_link; ++attempt) {
    const auto links = netlink.links();
    if (!links) return fail(links.error());
    for (const Link& now : *links)
      if (now.index == link.index) link = now;
    if (link.up && link.carrier) return {};
    if (attempt == 40) {
      offer_obstacle(s);
      return fail(Errc::kIo, "{} has no carrier: check its cable and switch port", link.name);
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(25));
  }
  return {};
}

// Returns the socket that asked. Closing it takes about 10 ms, so keep it until the address is announced.
Result<std::optional<PacketSocket>> refuse_conflict(Netlink& netlink, const Settings& s, const Link& link) {
  if (s.conflict_check_ms == 0 || !link.ethernet) return std::nullopt;
  auto socket = PacketSocket::open(link, s.wish.ip.v6());
  if (!socket) return fail(socket.error());
  const int wait_ms = static_cast<int>(s.conflict_check_ms);
  const auto suspect = s.virtual_mac ? std::optional(s.virtual_mac->mac) : std::nullopt;
  std::set<Mac> proxies;
  auto other = find_other_holder(*socket, s.wish.ip, link, wait_ms, suspect);
  while (other && *other && *other != suspect) {
    const auto proxy = is_proxy(netlink, link, s.wish.ip, **other, wait_ms);
    if (!proxy) {
      offer_obstacle(s, *other);
      return fail(Errc::kConflict,
                  "{} may be in use by the gateway with hardware address {}, which may be a member: {}",
                  to_string(s.wish.ip), to_string(**other), proxy.error().message);
    }
    if (!*proxy) break;
    say(fmt::format("the gateway {} answers for {}, which is no conflict", to_string(**other),
                    to_string(s.wish.ip)));
    proxies.insert(**other);
    other = find_other_holder(*socket, s.wish.ip, link, wait_ms, suspect, proxies);
  }
  if (!other) return fail(other.error());
  if (!*other) return std::optional(std::move(*socket));
  offer_obstacle(s, *other);
  return fail(Errc::kConflict,
              "{} is already in use on the network of {}, by the host with hardware address {}: remove it "
              "there first (conflict_check=0 skips this check)",
              to_string(s.wish.ip), link.name, to_string(**other));
}

// For an address that is set already.
Result<void> keep_virtual_mac(Netlink& netlink, const Settings& s, const Holding& held) {
  if (!s.virtual_mac || !held.link) return {};
  if (held.copies.size() > 1)
    return fail(Errc::kConflict, "{} is set more than once, and belongs only on {}", to_string(s.wish.ip),
                s.virtual_mac->name);
  const Link& link = *held.link;
  if (link.name != s.virtual_mac->name || link.mac != s.virtual_mac->mac)
    return fail(Errc::kConflict, "{} is on {} with the hardware address {}, and not on {} with {}",
                to_string(s.wish.ip), link.name, to_string(link.mac), s.virtual_mac->name,
                to_string(s.virtual_mac->mac));
  return claim_virtual_mac(netlink, *s.virtual_mac, s.wish.ip, true).transform([](const Link&) {});
}

// The entry is for this link alone, so it is not the one that a director keeps for the same address.
Result<void> set_source_label(const Settings& s, const Link& link) {
  if (!s.source_label) return {};
  return balancer::write_address_label(s.wish.ip, s.source_label, link.index);
}

// A label that is left behind does no harm, but a failed stop would get the node fenced.
void remove_source_label(Netlink& netlink, const Settings& s, const Holding& held) {
  if (!s.source_label) return;
  const int link = held.link ? held.link->index : place_here(netlink, s).value_or(Placement()).link.index;
  if (link == 0) return;
  if (const auto removed = balancer::write_address_label(s.wish.ip, std::nullopt, link); !removed)
    say(removed.error().message);
}

Result<void> set_address(Netlink& netlink, const Settings& s, const Placement& placement) {
  if (auto labelled = set_source_label(s, placement.link); !labelled) return labelled;
  auto added = netlink.add_address(s.wish.ip, placement, s.options);
  if (!added && added.error().code != Errc::kExists)
    return fail(added.error().code, "{} could not be set on {}: {}", to_string(s.wish.ip),
                placement.link.name, added.error().message);
  return announce(s.wish.ip, placement.link, s.announce);
}

Result<void> stop(Netlink& netlink, const Settings& s);

// Only after the check for another holder: any frame of the new link would take the traffic from that host.
Result<void> set_virtual_address(Netlink& netlink, const Settings& s, const VirtualMac& wanted,
                                 Placement placement) {
  Settings own = s;
  own.options.route_metric = kVirtualRouteMetric;
  own.announce.before_repeat = [&] { (void)tune_virtual_link(wanted, s.wish.ip.v6()); };
  auto started = claim_virtual_mac(netlink, wanted, s.wish.ip, false).and_then([&](const Link& link) {
    placement.link = link;
    return set_address(netlink, own, placement);
  });
  if (const auto undone = started ? started : stop(netlink, s); !undone) say(undone.error().message);
  return started;
}

Result<void> start(Netlink& netlink, const Settings& s) {
  if (auto provided = s.routed ? provide_routed_link(netlink) : Result<void>(); !provided) return provided;
  auto held = look(netlink, s);
  if (!held) return fail(held.error());
  if (held->entry) {
    if (auto kept = keep_virtual_mac(netlink, s, *held); !kept) return kept;
    if (auto labelled = set_source_label(s, *held->link); !labelled) return labelled;
    return announce(s.wish.ip, *held->link, s.announce);
  }
  auto placement = place_for_start(netlink, s);
  if (!placement) return fail(placement.error());
  if (auto up = await_link(netlink, s, placement->link); !up) return up;
  const auto clear = refuse_conflict(netlink, s, placement->link);
  if (!clear) return fail(clear.error());
  if (held->on_loopback) take_off_loopback(netlink, s, *held->on_loopback);
  if (s.virtual_mac) return set_virtual_address(netlink, s, *s.virtual_mac, *placement);
  return set_address(netlink, s, *placement);
}

Result<void> stop(Netlink& netlink, const Settings& s) {
  const auto held = look(netlink, s);
  if (!held) return fail(held.error());
  const bool lingers = held->entry && s.withdraw_ms > 0;
  if (const auto kept = lingers ? hold_unannounced(netlink, s.wish.ip) : Result<void>(); !kept)
    say(kept.error().message + ", so packets are lost until the routers have followed");
  for (const AddressEntry& entry : held->copies) {
    auto removed = netlink.delete_address(entry);
    if (!removed && removed.error().code != Errc::kNotFound)
      return fail(removed.error().code, "{} could not be removed from {}: {}", to_string(s.wish.ip),
                  held->link->name, removed.error().message);
  }
  if (lingers) std::this_thread::sleep_for(std::chrono::milliseconds(s.withdraw_ms));
  if (auto dropped = s.routed ? drop_unannounced(netlink, s.wish.ip) : Result<void>(); !dropped)
    return dropped;
  remove_source_label(netlink, s, *held);
  if (s.lvs_support) put_back_on_loopback(netlink, s);
  forget_refresh(s.wish.ip);
  if (!s.virtual_mac) return {};
  return release_virtual_mac(netlink, *s.virtual_mac, s.wish.ip, held->entry.has_value());
}

// If the address has gone together with its link, its network or the carrier, that is the failure's cause.
Ocf report_missing(Netlink& netlink, const Settings& s) {
  if (s.refresh.monitor_ms == 0) return Ocf::kNotRunning;
  const auto placement = place_for_start(netlink, s);
  if (placement && s.check_link && !placement->link.carrier) offer_obstacle(s);
  return Ocf::kNotRunning;
}

Ocf monitor(Netlink& netlink, const Settings& s) {
  const auto held = look(netlink, s);
  if (!held) return report(held.error());
  if (!held->entry) return report_missing(netlink, s);
  if (held->entry->dad_failed) {
    exit_reason(
        fmt::format("{} on {} is a duplicate: another host has it", to_string(s.wish.ip), held->link->name));
    return Ocf::kGeneric;
  }
  if (s.check_link && !(held->link->up && held->link->carrier)) {
    exit_reason(fmt::format("{} is on {}, which {}", to_string(s.wish.ip), held->link->name,
                            held->link->up ? "has no carrier: check its cable and switch port" : "is down"));
    offer_obstacle(s);
    return Ocf::kGeneric;
  }
  if (const auto kept = keep_virtual_mac(netlink, s, *held); !kept) {
    exit_reason(kept.error().message);
    return Ocf::kGeneric;
  }
  if (const auto sent = refresh(s.wish.ip, *held->link, s.refresh, s.announce.shared); !sent)
    say(sent.error().message);
  offer_watch(HeldAddress{s.wish.ip, held->link->index, s.network_namespace});
  return Ocf::kSuccess;
}

Ocf validate(Netlink& netlink, const Settings& s) {
  const auto placement = place_here(netlink, s);
  return placement ? Ocf::kSuccess : report(placement.error());
}

Ocf done(const Result<void>& result) { return result ? Ocf::kSuccess : report(result.error()); }

// The filter comes first: without it this node would claim the address, and all its traffic, for itself.
Result<void> start_share(Netlink& netlink, Settings& s, ShareFilter& filter, unsigned instance) {
  Shares shares = filter.shares();
  if (!shares.here.empty() && shares.total != clone_max())
    return fail(Errc::kConflict, "clone-max has changed from {} to {} while {} is served: restart the clone",
                shares.total, clone_max(), to_string(s.wish.ip));
  shares.here.insert(instance);
  shares.total = clone_max();
  const auto shared = shared_address(s.wish.ip);
  if (!shared) return fail(shared.error());
  const auto placement = place_for_start(netlink, s);
  if (!placement) return fail(placement.error());
  if (auto changed = filter.change(*shared, placement->link, shares); !changed) return changed;
  s.conflict_check_ms = 0;
  return {};
}

// The address stays as long as another instance runs here.
Result<void> stop_share(Netlink& netlink, const Settings& s, ShareFilter& filter, unsigned instance) {
  Shares shares = filter.shares();
  const bool ran = shares.here.erase(instance) > 0;
  const auto held = look(netlink, s);
  if (!held) return fail(held.error());
  if (shares.here.empty()) {
    if (auto stopped = stop(netlink, s); !stopped) return stopped;
  }
  if (!ran) return {};
  const auto placement = place_here(netlink, s);
  const Link link = held->link.value_or(placement ? placement->link : Link{});
  return filter.change(shared_address(s.wish.ip).value_or(SharedAddress{s.wish.ip}), link, shares);
}

// Nothing: the resource is no instance of a shared address. A deleted clone's instances have no clone-max any
// more, so the filter is asked too.
std::optional<Ocf> share_action(std::string_view action, Netlink& netlink, Settings s) {
  const std::optional<unsigned> instance = unique_instance();
  if (!instance || s.wish.ip.v6() || boolean_parameter("unique_clone_address", false)) return std::nullopt;
  {
    auto filter = ShareFilter::open(s.wish.ip);
    if (!filter) return report(filter.error());
    if (clone_max() <= 1 && filter->shares().here.empty()) return std::nullopt;
    if (action == "stop") return done(stop_share(netlink, s, *filter, *instance));
    if (const auto shared = shared_address(s.wish.ip))
      s.announce.shared = shared->mac;
    else
      s.refresh.count = 0;
    if (action != "start")
      return filter->shares().here.contains(*instance) ? monitor(netlink, s) : Ocf::kNotRunning;
    if (const auto begun = start_share(netlink, s, *filter, *instance); !begun) return report(begun.error());
  }
  // Without the lock, which the child that announces in the background would inherit.
  return done(start(netlink, s));
}

// The parameters describe an address that cannot exist on this host. So it does not run, and stop has nothing
// to do: a failed stop would get the node fenced.
Ocf cannot_exist(std::string_view action, const Error& why) {
  if (action == "stop") return Ocf::kSuccess;
  return action == "monitor" || action == "status" ? Ocf::kNotRunning : report(why);
}

// Its failure must neither keep the address down nor get the node fenced.
void run_script(const char* name, const Settings& s) {
  const std::string script = parameter(name);
  if (script.empty()) return;
  const auto end = run_program({.words = {script, to_string(s.wish.ip)},
                                .capture = ProgramCall::Capture::kMerged,
                                .timeout = Seconds(10),
                                .own_session = true,
                                .may_be_shell_text = true});
  if (!end) return say(fmt::format("{}: {}", name, end.error().message));
  if (end->code != 0) say(fmt::format("{} has exited with {}: {}", name, end->code, end->output));
}

bool is_held(Netlink& netlink, const Settings& s) {
  const auto held = look(netlink, s);
  return held && held->entry;
}

Ocf start_with_script(Netlink& netlink, const Settings& s) {
  const bool is_new = !parameter("local_start_script").empty() && !is_held(netlink, s);
  const Result<void> started = start(netlink, s);
  if (started && is_new) run_script("local_start_script", s);
  return done(started);
}

Ocf stop_with_script(Netlink& netlink, const Settings& s) {
  if (!parameter("local_stop_script").empty() && is_held(netlink, s)) run_script("local_stop_script", s);
  return done(stop(netlink, s));
}

}  // namespace

Ocf ip_action(std::string_view action) {
  const bool checks = action == "start" || action == "validate-all";
  if (!checks && action != "stop" && action != "monitor" && action != "status") {
    exit_reason(fmt::format("the action {} is not one of start stop monitor validate-all meta-data", action));
    return Ocf::kUnimplemented;
  }
  const auto s = settings();
  if (!s) return cannot_exist(action, s.error());
  if (const auto valid = checks ? check_parameters(action, *s) : Result<void>(); !valid)
    return report(valid.error());
  if (const auto entered = enter_network_namespace(s->network_namespace); !entered)
    return entered.error().code == Errc::kDenied ? report(entered.error())
                                                 : cannot_exist(action, entered.error());
  auto netlink = Netlink::open();
  if (!netlink) return report(netlink.error());
  if (action != "validate-all") {
    if (const auto code = share_action(action, *netlink, *s)) return *code;
  }
  if (action == "start") return start_with_script(*netlink, *s);
  if (action == "stop") return stop_with_script(*netlink, *s);
  return action == "validate-all" ? validate(*netlink, *s) : monitor(*netlink, *s);
}

}  // namespace systole::agents
