#include "agents/ipaddr/packet.h"

#include <arpa/inet.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

namespace systole::agents {
namespace {

sockaddr_ll on_link(int link, std::uint16_t protocol) {
  sockaddr_ll address{};
  address.sll_family = AF_PACKET;
  address.sll_protocol = htons(protocol);
  address.sll_ifindex = link;
  address.sll_halen = 6;
  return address;
}

Errc code_of(int number) { return number == EPERM ? Errc::kDenied : Errc::kIo; }

}  // namespace

Result<PacketSocket> PacketSocket::open(const Link& link, bool v6) {
  const std::uint16_t protocol = v6 ? ETH_P_IPV6 : ETH_P_ARP;
  // With a protocol the socket would receive at once, and bind() would wait about 10 ms to detach it again.
  const int fd = ::socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, 0);
  if (fd < 0) return fail(code_of(errno), "opening a packet socket: {}", std::strerror(errno));
  PacketSocket opened(fd, link.index);
  const sockaddr_ll address = on_link(link.index, protocol);
  if (::bind(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return fail(code_of(errno), "binding a packet socket to {}: {}", link.name, std::strerror(errno));
  return opened;
}

PacketSocket::PacketSocket(PacketSocket&& other) noexcept
    : fd_(std::exchange(other.fd_, -1)), link_(other.link_) {}

PacketSocket::~PacketSocket() {
  if (fd_ >= 0) ::close(fd_);
}

// Without it, a socket that stays open on a busy link would copy all IPv6 traffic, and lose answers in it.
void PacketSocket::receive_only_icmpv6() {
  constexpr unsigned kNextHeader = ETH_HLEN + 6, kWholeFrame = 2048;
  sock_filter steps[] = {{BPF_LD | BPF_B | BPF_ABS, 0, 0, kNextHeader},
                         {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, IPPROTO_ICMPV6},
                         {BPF_RET | BPF_K, 0, 0, kWholeFrame},
                         {BPF_RET | BPF_K, 0, 0, 0}};
  const sock_fprog filter{std::size(steps), steps};
  ::setsockopt(fd_, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter);
}

Result<void> PacketSocket::send(ByteView frame) {
  if (::send(fd_, frame.data(), frame.size(), 0) < 0)
    return fail(code_of(errno), "sending on a packet socket: {}", std::strerror(errno));
  return {};
}

std::optional<Bytes> PacketSocket::receive(int wait_ms) {
  pollfd ready{fd_, POLLIN, 0};
  if (::poll(&ready, 1, wait_ms) <= 0) return std::nullopt;
  Bytes frame(2048);
  const ssize_t got = ::recv(fd_, frame.data(), frame.size(), MSG_DONTWAIT);
  if (got <= 0) return std::nullopt;
  frame.resize(static_cast<std::size_t>(got));
  return frame;
}

Result<void> ask_for_holder(PacketSocket& socket, const Address& address, const Link& link,
                            const std::optional<Mac>& suspect) {
  Bytes frame = probe(address, link.mac);
  if (auto sent = socket.send(frame); !sent || !suspect) return sent;
  std::memcpy(frame.data(), suspect->data(), suspect->size());
  return socket.send(frame);
}

Result<std::optional<Mac>> find_other_holder(PacketSocket& socket, const Address& address, const Link& link,
                                             int wait_ms, const std::optional<Mac>& suspect,
                                             const std::set<Mac>& proxies) {
  using Clock = std::chrono::steady_clock;
  if (auto sent = ask_for_holder(socket, address, link, suspect); !sent) return fail(sent.error());
  const auto deadline = Clock::now() + std::chrono::milliseconds(wait_ms);
  while (true) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now()).count();
    if (left <= 0) return std::optional<Mac>{};
    if (const auto frame = socket.receive(static_cast<int>(left)))
      if (const auto other = claimed_by_other(*frame, address, link.mac); other && !proxies.contains(*other))
        return other;
  }
}

}  // namespace systole::agents
