#include "agents/shared_address/share_rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"

namespace systole::agents {
namespace {

// Nodes must agree on it, whatever their version.
constexpr std::string_view kShareSeed = "0x53595354";

std::string_view hashed_fields(ShareHash hash) {
  switch (hash) {
    case ShareHash::kSource:
      return "ip saddr";
    case ShareHash::kSourceAndPort:
      return "ip saddr . th sport";
    case ShareHash::kSourceAndBothPorts:
      break;
  }
  return "ip saddr . th sport . th dport";
}

std::set<unsigned> numbers_between(std::string_view text, std::string_view begin, char end) {
  std::set<unsigned> numbers;
  const std::size_t at = text.find(begin);
  if (at == std::string_view::npos) return numbers;
  text.remove_prefix(at + begin.size());
  text = text.substr(0, text.find(end));
  while (!text.empty()) {
    if (const auto number = take_number<unsigned>(text)) numbers.insert(*number);
    if (!text.empty()) text.remove_prefix(1);
  }
  return numbers;
}

}  // namespace

Result<ShareHash> parse_share_hash(std::string_view text) {
  if (text == "sourceip") return ShareHash::kSource;
  if (text.empty() || text == "sourceip-sourceport") return ShareHash::kSourceAndPort;
  if (text == "sourceip-sourceport-destport") return ShareHash::kSourceAndBothPorts;
  return fail(Errc::kInvalidArgument,
              "the parameter clusterip_hash: '{}' is not sourceip, sourceip-sourceport or "
              "sourceip-sourceport-destport",
              text);
}

Result<Mac> shared_mac(std::string_view text, const Address& address) {
  // 03: multicast and locally administered, so switches flood it and IGMP snooping does not apply.
  if (text.empty())
    return Mac{3, 0x53, address.bytes[0], address.bytes[1], address.bytes[2], address.bytes[3]};
  const std::optional<Mac> mac = parse_mac_digits(text);
  if (mac && ((*mac)[0] & 1U) != 0) return *mac;
  return fail(Errc::kInvalidArgument,
              "the parameter mac: '{}' is not a multicast MAC address (its first byte must be odd)", text);
}

std::string share_table(const Address& address) {
  std::string name = "systole_shared_" + to_string(address);
  std::ranges::replace(name, '.', '_');
  return name;
}

std::string share_script(const SharedAddress& shared, int link, const Shares& shares) {
  const std::string table = share_table(shared.address);
  std::string script =
      fmt::format("add table ip {0}\ndelete table ip {0}\nadd table arp {0}\ndelete table arp {0}\n", table);
  if (shares.here.empty()) return script;
  // The set is only read back by read_shares(). Every node takes ICMP errors, because the hash of the router
  // that sent one says nothing about the connection.
  return script + fmt::format(R"(table ip {table} {{
  set instances {{ type inet_service; elements = {{ {here} }}; }}
  chain arriving {{
    type filter hook prerouting priority -300;
    iif {link} ip daddr {ip} meta pkttype set host goto share
  }}
  chain share {{
    icmp type {{ destination-unreachable, time-exceeded, parameter-problem }} accept
    meta l4proto {{ tcp, udp, sctp }} jhash {fields} mod {total} seed {seed} {{ {here} }} accept
    meta l4proto != {{ tcp, udp, sctp }} jhash ip saddr mod {total} seed {seed} {{ {here} }} accept
    drop
  }}
}}
table arp {table} {{
  chain leaving {{
    type filter hook output priority 0;
    oif {link} arp saddr ip {ip} arp saddr ether set {mac}
  }}
}}
)",
                              fmt::arg("table", table), fmt::arg("link", link),
                              fmt::arg("here", fmt::format("{}", fmt::join(shares.here, ", "))),
                              fmt::arg("ip", to_string(shared.address)), fmt::arg("total", shares.total),
                              fmt::arg("fields", hashed_fields(shared.hash)), fmt::arg("seed", kShareSeed),
                              fmt::arg("mac", to_string(shared.mac)));
}

Shares read_shares(std::string_view listing) {
  const std::set<unsigned> total = numbers_between(listing, " mod ", ' ');
  if (total.empty()) return {};  // The rules have been flushed.
  return {numbers_between(listing, "elements = {", '}'), *total.begin()};
}

}  // namespace systole::agents
