#include "admin/findings/ports/neighbour.h"

#include <net/if.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <sys/socket.h>

#include <cstring>

#include "base/os/fd.h"
#include "base/time.h"

namespace systole::cli {
namespace {

constexpr int kQuestions = 4;
constexpr Milliseconds kAnswerWithin{250};
constexpr int kNeighbourHopLimit = 255;  // RFC 4861, 7.1.1.

// A question that cannot be sent, as on an interface that is down, counts as unanswered.
template <typename Answer>
bool is_answered(const Fd& socket, const auto& question, const auto& destination, const auto& is_wanted) {
  for (int i = 0; i < kQuestions; ++i) {
    ::sendto(socket.get(), &question, sizeof question, MSG_DONTWAIT,
             reinterpret_cast<const sockaddr*>(&destination), sizeof destination);
    const auto deadline = std::chrono::steady_clock::now() + kAnswerWithin;
    for (auto left = to_ms(kAnswerWithin); left > 0;
         left = to_ms(deadline - std::chrono::steady_clock::now())) {
      pollfd waiting{socket.get(), POLLIN, 0};
      ::poll(&waiting, 1, static_cast<int>(left));
      Answer answer{};
      if (::recv(socket.get(), &answer, sizeof answer, MSG_DONTWAIT) == sizeof answer && is_wanted(answer))
        return true;
    }
  }
  return false;
}

// A neighbour solicitation with the sender's hardware address, without which it gets no answer.
struct Solicitation {
  nd_neighbor_solicit head{{.icmp6_type = ND_NEIGHBOR_SOLICIT}};
  nd_opt_hdr option{ND_OPT_SOURCE_LINKADDR, 1};
  std::uint8_t sender[ETH_ALEN]{};
};

// `socket` is bound to `link`.
bool ask_by_arp(const Fd& socket, sockaddr_ll link, const HostNetwork& own, const Address& address) {
  ether_arp question{{htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, sizeof(in_addr), htons(ARPOP_REQUEST)}};
  std::memcpy(question.arp_sha, link.sll_addr, ETH_ALEN);
  std::memcpy(question.arp_spa, own.network.address.bytes.data(), sizeof(in_addr));
  std::memcpy(question.arp_tpa, address.bytes.data(), sizeof(in_addr));
  std::memset(link.sll_addr, 0xff, ETH_ALEN);
  return is_answered<ether_arp>(socket, question, link, [&](const ether_arp& answer) {
    return std::memcmp(answer.arp_spa, question.arp_tpa, sizeof(in_addr)) == 0;
  });
}

std::optional<bool> ask_by_solicitation(const sockaddr_ll& link, const HostNetwork& own,
                                        const Address& address) {
  const Fd socket(::socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMPV6));
  if (::setsockopt(socket.get(), SOL_SOCKET, SO_BINDTODEVICE, own.interface.c_str(),
                   static_cast<socklen_t>(own.interface.size())) != 0 ||
      ::setsockopt(socket.get(), IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &kNeighbourHopLimit, sizeof(int)) != 0)
    return std::nullopt;
  Solicitation question;
  std::memcpy(question.sender, link.sll_addr, ETH_ALEN);
  std::memcpy(&question.head.nd_ns_target, address.bytes.data(), sizeof(in6_addr));
  // The solicited-node group: ff02::1:ff00:0 with the last three bytes of the address.
  const auto& last = address.bytes;
  const std::array<std::uint8_t, 16> group{0xff, 2, 0, 0, 0,    0,        0,        0,
                                           0,    0, 0, 1, 0xff, last[13], last[14], last[15]};
  sockaddr_in6 destination{.sin6_family = AF_INET6};
  std::memcpy(&destination.sin6_addr, group.data(), group.size());
  return is_answered<nd_neighbor_advert>(
      socket, question, destination, [&](const nd_neighbor_advert& answer) {
        return answer.nd_na_type == ND_NEIGHBOR_ADVERT &&
               std::memcmp(&answer.nd_na_target, &question.head.nd_ns_target, sizeof(in6_addr)) == 0;
      });
}

}  // namespace

std::optional<bool> neighbour_answers(const HostNetwork& own, const Address& address) {
  const Fd socket(::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_ll link{.sll_family = AF_PACKET,
                   .sll_protocol = htons(ETH_P_ARP),
                   .sll_ifindex = static_cast<int>(::if_nametoindex(own.interface.c_str()))};
  socklen_t size = sizeof link;
  if (link.sll_ifindex == 0 || ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&link), size) != 0 ||
      ::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&link), &size) != 0 ||
      link.sll_hatype != ARPHRD_ETHER)
    return std::nullopt;
  if (address.family == Family::kIpv4) return ask_by_arp(socket, link, own, address);
  return ask_by_solicitation(link, own, address);
}

}  // namespace systole::cli
