#include "agents/ipaddr/proxy.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "agents/ipaddr/packet.h"
#include "agents/ipaddr/watch.h"
#include "base/os/addresses.h"
#include "base/os/run_program.h"
#include "base/text.h"

namespace systole::agents {
namespace {

constexpr int kGatewayPatienceMs = 200;

// Asks who has some addresses of both families, and collects the answers.
class Inquiry {
 public:
  explicit Inquiry(Link link) : link_(std::move(link)) {}

  void ask(const Address& address) {
    if (!sockets_.contains(address.family)) {
      auto socket = PacketSocket::open(link_, address.v6());
      if (!socket) return;
      if (address.v6()) socket->receive_only_icmpv6();
      sockets_.emplace(address.family, std::move(*socket));
    }
    answers_[address].clear();
    (void)ask_for_holder(sockets_.at(address.family), address, link_, std::nullopt);
  }

  template <typename Done>
  void listen(int wait_ms, Done done) {
    for (const std::int64_t end = monotonic_ms() + wait_ms; !done() && monotonic_ms() <= end;)
      for (auto& [family, socket] : sockets_)
        for (auto frame = socket.receive(1); frame; frame = socket.receive(0)) {
          note(*frame);
          if (monotonic_ms() > end + kGatewayPatienceMs) return;  // The frames never end.
        }
  }

  const std::set<Mac>& answers(const Address& address) { return answers_[address]; }

 private:
  void note(ByteView frame) {
    for (auto& [address, macs] : answers_)
      if (const auto mac = claimed_by_other(frame, address, link_.mac)) macs.insert(*mac);
  }

  Link link_;
  std::map<Family, PacketSocket> sockets_;
  std::map<Address, std::set<Mac>> answers_;
};

using RingAddresses = std::map<Address, unsigned>;  // Each with its member's position in the node list.

// Those of all members, because one that is missing would be taken for a proxy. A remote node knows none.
Result<RingAddresses> ring_addresses() {
  constexpr std::string_view kPrefix = "nodelist.node.";
  RingAddresses members;
  if (std::getenv("SYSTOLE_REMOTE_NODE") != nullptr) return members;
  const auto shown = run_program({.words = {"corosync-cmapctl", std::string(kPrefix)},
                                  .capture = ProgramCall::Capture::kMerged,
                                  .timeout = Seconds(5)});
  if (!shown) return fail(shown.error());
  for (const std::string& line : split(shown->output, "\n")) {
    const std::vector<std::string> words = split(line);  // nodelist.node.0.ring0_addr (str) = 192.0.2.1
    if (words.size() != 4 || !words[0].starts_with(kPrefix) || !words[0].ends_with("_addr")) continue;
    const auto found = resolve(words[3]).value_or(std::vector<SocketAddress>());
    if (found.empty()) return fail(Errc::kNotFound, "the ring's name {} does not resolve", words[3]);
    for (const SocketAddress& each : found)
      members[each.address()] = leading_number<unsigned>(words[0].substr(kPrefix.size()));
  }
  if (shown->code != 0 || members.empty())
    return fail(Errc::kIo, "corosync-cmapctl did not list the members");
  return members;
}

// A member answers for its own ring addresses. A proxy answers for those of several members, which include
// this node, or for none, or beside their owners.
bool is_member(Inquiry& inquiry, const RingAddresses& members, const Address& gateway, const Mac& mac,
               int wait_ms) {
  if (members.empty()) return false;
  if (members.contains(gateway)) return true;
  for (const auto& [address, member] : members) inquiry.ask(address);
  inquiry.ask(gateway);  // When it has answered this, it has seen the other questions.
  inquiry.listen(std::max(wait_ms, kGatewayPatienceMs),
                 [&] { return inquiry.answers(gateway).contains(mac); });
  inquiry.listen(wait_ms, [] { return false; });
  std::set<unsigned> answered_for;
  for (const auto& [address, member] : members) {
    if (!inquiry.answers(address).contains(mac)) continue;
    if (inquiry.answers(address).size() > 1) return false;
    answered_for.insert(member);
  }
  return answered_for.size() == 1;
}

}  // namespace

Result<bool> is_proxy(Netlink& netlink, const Link& link, const Address& address, const Mac& mac,
                      int wait_ms) {
  const std::set<Address> gateways = netlink.gateways(link.index).value_or(std::set<Address>());
  if (gateways.empty() || gateways.contains(address)) return false;  // A gateway does have its own address.
  Inquiry inquiry(link);
  for (const Address& gateway : gateways) inquiry.ask(gateway);
  const auto has_mac = [&](const Address& gateway) { return inquiry.answers(gateway).contains(mac); };
  const auto is_silent = [&](const Address& gateway) { return inquiry.answers(gateway).empty(); };
  inquiry.listen(std::max(wait_ms, kGatewayPatienceMs), [&] {
    return std::ranges::any_of(gateways, has_mac) || std::ranges::none_of(gateways, is_silent);
  });
  const auto gateway = std::ranges::find_if(gateways, has_mac);
  if (gateway == gateways.end()) return false;
  return ring_addresses().transform(
      [&](const RingAddresses& members) { return !is_member(inquiry, members, *gateway, mac, wait_ms); });
}

}  // namespace systole::agents
