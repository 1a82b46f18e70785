#include "agents/ipaddr/announce.h"

#include <algorithm>
#include <chrono>
#include <thread>

#include "agents/ipaddr/netlink.h"
#include "agents/ipaddr/packet.h"
#include "balancer/ipvs/machine.h"
#include "base/os/process/child.h"

namespace systole::agents {
namespace {

bool still_here(Netlink& netlink, const Address& address, const Link& link) {
  const auto entries = netlink.addresses(address.v6());
  return entries && std::any_of(entries->begin(), entries->end(), [&](const AddressEntry& e) {
           return e.link == link.index && e.address == address;
         });
}

std::vector<Bytes> frames_for(const Address& address, const Link& link, const AnnounceOptions& options) {
  const bool router =
      address.v6() &&
      balancer::real_machine().read_sysctl("net/ipv6/conf/" + link.name + "/forwarding").value_or("0") != "0";
  return options.shared ? shared_announcements(address, *options.shared, link.mac)
                        : announcements(address, link.mac, router);
}

void rest_of_train(PacketSocket& socket, const Address& address, const Link& link,
                   const AnnounceOptions& options) {
  auto netlink = Netlink::open();
  if (!netlink) return;
  for (unsigned i = 1; i < options.count; ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds(options.interval_ms));
    if (!still_here(*netlink, address, link)) return;
    if (options.before_repeat) options.before_repeat();
    for (const Bytes& frame : frames_for(address, link, options)) (void)socket.send(frame);
  }
}

}  // namespace

Result<void> announce(const Address& address, const Link& link, const AnnounceOptions& options) {
  if (!link.ethernet || options.count == 0) return {};
  auto socket = PacketSocket::open(link, address.v6());
  if (!socket) return fail(socket.error());
  for (const Bytes& frame : frames_for(address, link, options))
    if (auto sent = socket->send(frame); !sent) return sent;
  if (options.count == 1) return {};
  if (!options.background) {
    rest_of_train(*socket, address, link, options);
    return {};
  }
  // Nothing of the executor's pipes stays open, so that it sees the agent's end.
  if (!fork_copy({.grouping = ChildSetup::Grouping::kOwnSession, .streams = ChildSetup::kNoStreams},
                 [&] { rest_of_train(*socket, address, link, options); }))
    return fail(Errc::kIo, "could not start a process for the remaining announcements");
  return {};
}

}  // namespace systole::agents
