#include "admin/findings/ports/knock.h"

#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>

// It needs timespec.
#include <linux/errqueue.h>

#include "base/os/addresses.h"
#include "base/os/fd.h"

namespace systole::cli {
namespace {

Fd send_knock(const Knock& knock) {
  const auto from = resolve_numeric(knock.from, 0),
             to = resolve_numeric(knock.to, static_cast<std::uint16_t>(knock.port));
  if (!from || !to) return {};
  Fd socket(::socket(to->family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  const auto set = [&](int level, int option, const auto& value) {
    return ::setsockopt(socket.get(), level, option, &value, sizeof value) == 0;
  };
  // The daemon holds two connections of a peer, and a third would end the one that shows a crash. So the last
  // packet of the handshake is held back, and a reset is sent in its place.
  const bool sent =
      set(IPPROTO_TCP, TCP_DEFER_ACCEPT, 1) && set(SOL_SOCKET, SO_LINGER, linger{1, 0}) &&
      (to->family() == AF_INET ? set(IPPROTO_IP, IP_RECVERR, 1) : set(IPPROTO_IPV6, IPV6_RECVERR, 1)) &&
      ::bind(socket.get(), from->get(), from->size()) == 0 &&
      (::connect(socket.get(), to->get(), to->size()) == 0 || errno == EINPROGRESS);
  return sent ? std::move(socket) : Fd();
}

// errno does not tell: "no route to host" stands for a firewall's refusal, and for a host that is off.
bool was_rejected(int socket) {
  alignas(cmsghdr) char control[256];
  msghdr message{.msg_control = control, .msg_controllen = sizeof control};
  const cmsghdr* header = ::recvmsg(socket, &message, MSG_ERRQUEUE) < 0 ? nullptr : CMSG_FIRSTHDR(&message);
  if (header == nullptr) return false;
  sock_extended_err error{};
  std::memcpy(&error, CMSG_DATA(header), sizeof error);
  const int code = error.ee_code;
  if (error.ee_origin == SO_EE_ORIGIN_ICMP6)
    return error.ee_type == ICMP6_DST_UNREACH &&
           (code == ICMP6_DST_UNREACH_ADMIN || code == ICMP6_DST_UNREACH_NOPORT);
  return error.ee_origin == SO_EE_ORIGIN_ICMP && error.ee_type == ICMP_DEST_UNREACH &&
         (code == ICMP_PORT_UNREACH || code == ICMP_NET_ANO || code == ICMP_HOST_ANO ||
          code == ICMP_PKT_FILTERED);
}

KnockAnswer answer_on(const pollfd& ended) {
  if ((ended.revents & (POLLERR | POLLHUP)) == 0) return KnockAnswer::kOpen;
  if (was_rejected(ended.fd)) return KnockAnswer::kRejected;
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(ended.fd, SOL_SOCKET, SO_ERROR, &error, &size);
  return error == ECONNREFUSED ? KnockAnswer::kReset : KnockAnswer::kNone;
}

}  // namespace

std::vector<KnockAnswer> knock_at(const std::vector<Knock>& knocks, Milliseconds patience) {
  std::vector<Fd> sockets;
  std::vector<pollfd> waiting;
  std::vector<KnockAnswer> answers;
  for (const Knock& knock : knocks) {
    const Fd& socket = sockets.emplace_back(send_knock(knock));
    waiting.push_back({socket.get(), POLLOUT, 0});
    answers.push_back(socket.open() ? KnockAnswer::kNone : KnockAnswer::kNotAsked);
  }
  const auto deadline = std::chrono::steady_clock::now() + patience;
  while (std::ranges::any_of(sockets, &Fd::open)) {
    const auto left = std::max<std::int64_t>(to_ms(deadline - std::chrono::steady_clock::now()), 0);
    if (TEMP_FAILURE_RETRY(::poll(waiting.data(), waiting.size(), static_cast<int>(left))) <= 0) break;
    for (std::size_t i = 0; i < waiting.size(); ++i) {
      if (waiting[i].revents == 0) continue;
      answers[i] = answer_on(waiting[i]);
      sockets[i].reset();
      waiting[i].fd = -1;
    }
  }
  return answers;
}

}  // namespace systole::cli
