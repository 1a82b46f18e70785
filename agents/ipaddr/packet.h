// PacketSocket: raw frames on one link (packet(7)).
#pragma once

#include <set>

#include "agents/ipaddr/address_plan.h"
#include "agents/ipaddr/frames.h"

namespace systole::agents {

class PacketSocket {
 public:
  static Result<PacketSocket> open(const Link& link, bool v6);  // kDenied, kIo.
  PacketSocket(PacketSocket&& other) noexcept;
  PacketSocket& operator=(PacketSocket&&) = delete;
  ~PacketSocket();

  void receive_only_icmpv6();
  Result<void> send(ByteView frame);
  // The next frame within `wait_ms`, or nothing.
  std::optional<Bytes> receive(int wait_ms);

 private:
  PacketSocket(int fd, int link) : fd_(fd), link_(link) {}
  int fd_, link_;
};

// Sends the question of find_other_holder().
Result<void> ask_for_holder(PacketSocket& socket, const Address& address, const Link& link,
                            const std::optional<Mac>& suspect);

// Asks for `wait_ms` whether another host on the link has the address. Its hardware address if one answers.
// `suspect` is also asked directly: a macvlan gets broadcasts from a queue, which is late on a busy host.
// The answers of `proxies` do not count.
Result<std::optional<Mac>> find_other_holder(PacketSocket& socket, const Address& address, const Link& link,
                                             int wait_ms, const std::optional<Mac>& suspect = {},
                                             const std::set<Mac>& proxies = {});

}  // namespace systole::agents
