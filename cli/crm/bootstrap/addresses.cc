#include "cli/crm/bootstrap/addresses.h"

#include <algorithm>
#include <set>

#include "base/net/address.h"
#include "cli/tool/output.h"

namespace systole::crm::bootstrap {
namespace {

std::vector<InterfaceAddress> of_family(const Machine& machine, bool ipv6) {
  std::vector<InterfaceAddress> found = machine.facts.addresses;
  std::erase_if(found, [&](const InterfaceAddress& own) { return is_ipv6(own.address) != ipv6; });
  return found;
}

std::string address_list(const Machine& machine) {
  std::vector<std::string> all;
  all.reserve(machine.facts.addresses.size());
  for (const InterfaceAddress& own : machine.facts.addresses)
    all.push_back(own.interface + " " + own.address);
  return all.empty() ? "none" : fmt::format("{}", fmt::join(all, ", "));
}

Result<std::string> address_of(const Machine& machine, const std::string& interface, bool ipv6) {
  for (const InterfaceAddress& own : of_family(machine, ipv6))
    if (own.interface == interface || own.address == interface) return own.address;
  return fail(Errc::kNotFound, "{} has no {} address on \"{}\". Its addresses: {}", machine.name(),
              ipv6 ? "IPv6" : "IPv4", cli::printable(interface), address_list(machine));
}

Result<InterfaceAddress> default_address(Machine& machine, bool ipv6) {
  const auto candidates = of_family(machine, ipv6);
  if (candidates.empty())
    return fail(Errc::kNotFound, "{} has no {} address that other nodes could reach. Its addresses: {}",
                machine.name(), ipv6 ? "IPv6" : "IPv4 (-I selects IPv6)", address_list(machine));
  const auto named = machine.host->resolve(machine.name());
  if (!named) return fail(named.error());
  for (const InterfaceAddress& own : candidates)
    if (std::ranges::count(*named, own.address) > 0) return own;
  for (const InterfaceAddress& own : candidates)
    if (own.interface == machine.facts.default_interface) return own;
  return candidates.front();
}

Result<std::vector<std::string>> default_addresses(Machine& machine, const LinkChoice& choice) {
  const auto first = default_address(machine, choice.ipv6);
  if (!first) return fail(first.error());
  if (!choice.two_links) return std::vector{first->address};
  for (const InterfaceAddress& own : of_family(machine, choice.ipv6))
    if (own.interface != first->interface) return std::vector{first->address, own.address};
  return fail(Errc::kNotFound, "-M needs a second interface on {}. Its addresses: {}", machine.name(),
              address_list(machine));
}

Result<std::vector<std::string>> one_for_each_link(const Machine& machine,
                                                   std::vector<std::string> addresses) {
  std::set<std::string> seen;
  for (const std::string& address : addresses)
    if (!address.empty() && !seen.insert(address).second)
      return fail(Errc::kInvalidConfig,
                  "{} would use {} for two links. Name a different interface for each link with -i. Its "
                  "addresses: {}",
                  machine.name(), address, address_list(machine));
  return addresses;
}

}  // namespace

Result<std::vector<std::string>> first_node_addresses(Machine& machine, const LinkChoice& choice) {
  if (choice.interfaces.empty()) return default_addresses(machine, choice);
  if (choice.two_links && choice.interfaces.size() < 2)
    return fail(Errc::kInvalidArgument, "-M needs two interfaces: give -i twice, or not at all");
  if (choice.interfaces.size() > membership::kMaxLinks)
    return fail(Errc::kInvalidArgument, "-i can be given at most {} times", membership::kMaxLinks);
  std::vector<std::string> addresses;
  for (const std::string& interface : choice.interfaces) {
    auto address = address_of(machine, interface, choice.ipv6 || is_ipv6(interface));
    if (!address) return fail(address.error());
    addresses.push_back(std::move(*address));
  }
  return one_for_each_link(machine, std::move(addresses));
}

Result<std::vector<std::string>> joining_addresses(Machine& machine,
                                                   const std::vector<std::string>& interfaces,
                                                   const ConfFile& conf, const ConfiguredNode& member) {
  const std::size_t links = addresses_in_use(member.addresses).size();
  if (!interfaces.empty() && interfaces.size() != links)
    return fail(Errc::kInvalidArgument, "The cluster has {} link{}: give -i once for each, or not at all",
                links, links == 1 ? "" : "s");
  std::vector<std::string> addresses(member.addresses.size());
  auto interface = interfaces.begin();
  for (std::size_t link = 0; link < addresses.size(); ++link) {
    if (member.addresses[link].empty()) continue;
    const auto peer = numeric_address(machine, conf, member.addresses[link]);
    if (!peer) return fail(peer.error());
    auto own = interfaces.empty() ? machine.host->source_address(*peer)
                                  : address_of(machine, *interface++, is_ipv6(*peer));
    if (!own) return fail(own.error());
    addresses[link] = std::move(*own);
  }
  return one_for_each_link(machine, std::move(addresses));
}

Result<std::string> numeric_address(Machine& machine, const ConfFile& conf, const std::string& address) {
  auto found = machine.host->resolve(address);
  if (!found) return fail(found.error());
  const bool ipv6 = conf.config().totem.ip_version.starts_with("ipv6");
  std::stable_partition(found->begin(), found->end(),
                        [&](const std::string& each) { return is_ipv6(each) == ipv6; });
  if (found->empty() || is_loopback(found->front()))
    return fail(Errc::kInvalidConfig,
                "{0} resolves \"{1}\" from corosync.conf to {2}. Enter its real address in /etc/hosts on {0}",
                machine.name(), cli::printable(address), found->empty() ? "nothing" : found->front());
  return found->front();
}

}  // namespace systole::crm::bootstrap
