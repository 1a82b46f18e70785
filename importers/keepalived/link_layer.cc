#include "importers/keepalived/link_layer.h"

#include "base/interface_name.h"
#include "base/text.h"

namespace systole::importers {
namespace {

constexpr std::int64_t kAddressMonitorS = 10, kLongestRefreshS = 86400, kMostRefreshes = 1000;

bool is_ipv6_entry(const Statement& entry) { return entry.words[0].find(':') != std::string::npos; }

std::string normal_mac(const std::string& text) {
  std::vector<unsigned> octets;
  bool valid = true;
  for (const std::string& part : split(text, ":")) {
    const auto octet = number_from<unsigned>(part, 16);
    valid &= part.size() <= 2 && octet.has_value();
    octets.push_back(octet.value_or(0));
  }
  if (!valid || octets.size() < 5 || octets.size() > 6 || octets[0] % 2 != 0)
    refuse("{} is not a unicast MAC address of five or six octets", shown(text));
  return fmt::format("{:02x}", fmt::join(octets, ":"));
}

}  // namespace

bool LinkLayer::read_global(const Statement& setting) {
  const std::string& keyword = setting.words[0];
  if (keyword == "vrrp_garp_master_refresh") {
    refresh_.seconds = balancer::number_in(&setting, refresh_.seconds, 0, balancer::kLargestInt);
  } else if (keyword == "vrrp_garp_master_refresh_repeat") {
    refresh_.count = balancer::number_in(&setting, refresh_.count, 0, kMostRefreshes);
  } else if (keyword == "vmac_prefix") {
    prefix_ = text_in(&setting);
  } else if (keyword == "vmac_addr_prefix") {
    address_prefix_ = text_in(&setting);
  } else {
    return false;
  }
  return true;
}

void LinkLayer::begin_instance(Block& instance, const std::string& interface) {
  instance_ = {.interface = interface,
               .all_virtual = instance.last("use_vmac_addr") != nullptr,
               .id = instance.last("virtual_router_id")};
  if (const Statement* list = instance.last("virtual_ipaddress"); list != nullptr && !list->block.empty())
    instance_.ipv6 = is_ipv6_entry(list->block[0]);
  instance_.refresh = {
      balancer::number_in(instance.last("garp_master_refresh"), refresh_.seconds, 0, balancer::kLargestInt),
      balancer::number_in(instance.last("garp_master_refresh_repeat"), refresh_.count, 0, kMostRefreshes)};
  if (const Statement* setting = instance.last("use_vmac"))
    at(setting->place, [&] { read_use_vmac(*setting); });
}

void LinkLayer::read_use_vmac(const Statement& setting) {
  std::string name;
  for (std::size_t i = 1; i < setting.words.size(); ++i) {
    const std::string& word = setting.words[i];
    if (word.find(':') != std::string::npos) {
      instance_.mac = normal_mac(word);
    } else if (word == "name") {
      name = balancer::argument(setting, ++i);
    } else if (name.empty() && !is_one_of(word, "group netlink_notify_msg")) {
      name = word;
    } else {
      translation_.warn(setting.place, "use_vmac is imported without {}", shown(word));
      if (word == "group") ++i;
    }
  }
  const VirtualLink& link =
      instance_.link.emplace(link_for(real_interface(instance_.interface), instance_.ipv6, prefix_, name));
  translation_.note(setting.place,
                    "the addresses get the hardware address {} on the interface {}; unlike with keepalived, "
                    "only their holder has that interface",
                    link.mac, shown(link.name));
}

// The default addresses are those of RFC 5798, section 7.3. The default names are keepalived's, which
// firewall rules may use: vrrp.7 and then vrrp1.7, or vrrp6.7 for IPv6.
LinkLayer::VirtualLink LinkLayer::link_for(const std::string& parent, bool ipv6, const std::string& prefix,
                                           std::string name) {
  if (instance_.id == nullptr) refuse("a virtual MAC address needs virtual_router_id; add it");
  const int id = balancer::number_in(instance_.id, 0, 1, 255);
  std::string mac = !instance_.mac.empty() ? instance_.mac : ipv6 ? "00:00:5e:00:02" : "00:00:5e:00:01";
  if (std::ranges::count(mac, ':') == 4) mac += fmt::format(":{:02x}", id);
  for (const VirtualLink& link : links_) {
    if (link.parent != parent || link.mac != mac) continue;
    if (link.id == instance_.id) return link;
    refuse("another instance has the hardware address {} on {}; change virtual_router_id", mac,
           shown(parent));
  }
  if (find(name) != nullptr)
    refuse("another instance has the interface {}; choose another name", shown(name));
  if (name.empty()) name = fmt::format("{}.{}", prefix, id);
  for (int number = ipv6 ? 6 : 1; find(name) != nullptr; ++number)
    name = fmt::format("{}{}.{}", prefix, number, id);
  if (name.size() > kLongestInterfaceName)
    refuse("the interface name {} is longer than {} characters", shown(name), kLongestInterfaceName);
  if (name == parent)
    refuse("the virtual interface cannot have the name of its parent {}; choose another name", shown(name));
  if (!can_name_new_interface(name))
    refuse("{} is not a valid interface name; choose one such as vrrp.{}", shown(name), id);
  links_.push_back({name, parent, mac, instance_.id});
  return links_.back();
}

const LinkLayer::VirtualLink* LinkLayer::find(const std::string& name) const {
  const auto found = std::ranges::find(links_, name, &VirtualLink::name);
  return found == links_.end() ? nullptr : &*found;
}

std::string LinkLayer::real_interface(const std::string& name) const {
  const VirtualLink* link = find(name);
  return link != nullptr ? link->parent : name;
}

void LinkLayer::apply(const Statement& entry, Primitive& address) {
  const std::string device = address.params.get("nic");
  const bool ipv6 = is_ipv6_entry(entry), at_home = device == instance_.interface;
  std::optional<VirtualLink> link = at_home ? instance_.link : std::nullopt;
  if (const VirtualLink* named = find(device); named != nullptr && named->id == instance_.id) {
    link = *named;
  } else if (std::ranges::count(entry.words, "use_vmac") > 0 ||
             (instance_.all_virtual && (!at_home || ipv6 != instance_.ipv6))) {
    link = link_for(real_interface(device), ipv6, address_prefix_.empty() ? prefix_ : address_prefix_);
  }
  if (link) {
    address.params.set("nic", link->parent);
    address.params.set("virtual_mac", link->mac);
    address.params.set("virtual_nic", link->name);
  }
  set_refresh(entry, address);
}

void LinkLayer::set_refresh(const Statement& entry, Primitive& address) {
  const Refresh& wanted = instance_.refresh;
  if (wanted.seconds == 0) return;
  std::int64_t seconds = std::min(wanted.seconds, kLongestRefreshS);
  // The monitor announces, so the time has to be a multiple of its interval.
  std::int64_t monitor = std::min(seconds, kAddressMonitorS);
  while (seconds % monitor != 0 && monitor > kAddressMonitorS / 2) --monitor;
  seconds -= seconds % monitor;
  if (wanted.seconds > kLongestRefreshS)
    translation_.warn(entry.place, "garp_master_refresh {} becomes {}, which is the longest time",
                      wanted.seconds, seconds);
  else if (seconds != wanted.seconds)
    translation_.note(entry.place, "the address is announced again every {} s, and not every {} s", seconds,
                      wanted.seconds);
  address.params.set("arp_count_refresh", std::to_string(std::max<std::int64_t>(wanted.count, 1)));
  address.params.set("arp_refresh_interval", std::to_string(seconds));
  address.monitor.set("interval", fmt::format("{}s", monitor));
}

}  // namespace systole::importers
