#include "agents/fence/ipmi/link.h"

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cstring>
#include <memory>

namespace systole::fence::ipmi {
namespace {

constexpr Milliseconds kFirstInterval{500}, kShortestInterval{50};

auto unreachable() { return fail(Errc::kUnavailable, "the BMC is unreachable ({})", std::strerror(errno)); }

}  // namespace

Result<void> Link::connect(const Endpoint& endpoint) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_DGRAM;
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  addrinfo* found = nullptr;
  const int error =
      ::getaddrinfo(endpoint.address.c_str(), std::to_string(endpoint.port).c_str(), &hints, &found);
  if (error != 0) return fail(Errc::kIo, "{}", gai_strerror(error));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, freeaddrinfo);
  socket_.reset(::socket(found->ai_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket_.open() || ::connect(socket_.get(), found->ai_addr, found->ai_addrlen) != 0)
    return unreachable();
  return {};
}

void Link::send(ByteView datagram) { (void)::send(socket_.get(), datagram.data(), datagram.size(), 0); }

Result<void> Link::exchange(const std::function<Bytes()>& build,
                            const std::function<Result<void>(ByteView)>& accept, Milliseconds limit) {
  const Time end = monotonic_now() + limit;
  const Milliseconds longest = std::max(longest_interval_, kShortestInterval);
  Milliseconds interval = std::min(kFirstInterval, longest);
  std::string dropped;
  for (Time now = monotonic_now(), resend = now; now < end; now = monotonic_now()) {
    if (now >= resend) {
      send(build());
      resend = now + interval;
      interval = std::min(interval * 2, longest);
    }
    pollfd waiting{socket_.get(), POLLIN, 0};
    if (::poll(&waiting, 1, static_cast<int>(to_ms(std::min(resend, end) - now)) + 1) <= 0) continue;
    std::array<std::uint8_t, 1024> datagram{};
    const ssize_t size = ::recv(socket_.get(), datagram.data(), datagram.size(), 0);
    if (size < 0 && errno != EAGAIN && errno != EINTR) return unreachable();
    if (size < 0) continue;
    const auto accepted = accept(ByteView(datagram).first(static_cast<std::size_t>(size)));
    if (accepted) return {};
    dropped = accepted.error().message;
    trace_.note("Dropped a packet that " + dropped);
  }
  if (dropped.empty()) return fail(Errc::kTimeout, "no answer within {}", seconds_text(limit));
  return fail(Errc::kTimeout, "no valid answer within {} (the last packet {})", seconds_text(limit), dropped);
}

}  // namespace systole::fence::ipmi
