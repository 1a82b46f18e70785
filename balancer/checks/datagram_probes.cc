// ICMP echo, and keepalived's UDP_CHECK.
#include <netinet/in.h>

#include "balancer/checks/socket.h"

namespace systole::balancer::checks {
namespace {

class PingProbe final : public DatagramProbe {
 public:
  PingProbe(Context& context, const Check& check) : DatagramProbe(context, check, false) {}

 private:
  static constexpr std::size_t kHeaderSize = 8;

  // A ping socket where net.ipv4.ping_group_range allows one, otherwise a raw socket.
  int open_socket(int family) override {
    v6_ = family == AF_INET6;
    const int protocol = v6_ ? int{IPPROTO_ICMPV6} : int{IPPROTO_ICMP};
    const int fd = ::socket(family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol);
    raw_ = fd < 0;
    return raw_ ? ::socket(family, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol) : fd;
  }

  std::string request() override {
    std::string packet = std::string{v6_ ? '\x80' : '\x08', 0, 0, 0} + random_bytes(4) + token_;
    std::uint32_t sum = 0;
    for (std::size_t i = 0; i < packet.size(); ++i)
      sum += std::uint32_t{static_cast<unsigned char>(packet[i])} << (i % 2 == 0 ? 8 : 0);
    while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16);
    packet[2] = static_cast<char>(~sum >> 8);
    packet[3] = static_cast<char>(~sum);
    return packet;
  }

  void on_reply(std::string_view bytes) override {
    if (raw_ && !v6_ && !bytes.empty())  // Skip the IP header.
      bytes.remove_prefix(std::min(bytes.size(), 4 * static_cast<std::size_t>(bytes[0] & 0xf)));
    if (bytes.size() > kHeaderSize && bytes[0] == (v6_ ? '\x81' : '\0') &&
        bytes.substr(kHeaderSize) == token_)
      finish(passed("Ping answered"));
  }

  const std::string token_ = random_bytes(16);
  bool v6_ = false, raw_ = false;
};

class UdpProbe final : public DatagramProbe {
 public:
  UdpProbe(Context& context, const Check& check) : DatagramProbe(context, check, false) {}
  bool silence_passes() const override { return !check_.datagram.require_reply; }

 private:
  std::string request() override {
    return check_.datagram.payload.empty() ? random_bytes(16) : check_.datagram.payload;
  }

  void on_reply(std::string_view bytes) override {
    const UdpCheck& wanted = check_.datagram;
    if (!wanted.require_reply) return finish(passed("Reply received"));
    if (bytes.size() < wanted.min_reply_length || bytes.size() > wanted.max_reply_length)
      return finish(failed(fmt::format("The reply has {} bytes, not {} to {}", bytes.size(),
                                       wanted.min_reply_length, wanted.max_reply_length)));
    for (std::size_t i = 0; i < std::min(bytes.size(), wanted.reply.size()); ++i) {
      const char mask = i < wanted.reply_mask.size() ? wanted.reply_mask[i] : '\xff';
      if (((bytes[i] ^ wanted.reply[i]) & mask) != 0)
        return finish(failed(fmt::format("The reply differs at offset {}", i)));
    }
    finish(passed("Reply received"));
  }
};

}  // namespace

ProbePtr ping_probe(Context& context, const Check& check) {
  return std::make_unique<PingProbe>(context, check);
}
ProbePtr udp_probe(Context& context, const Check& check) {
  return std::make_unique<UdpProbe>(context, check);
}

}  // namespace systole::balancer::checks
