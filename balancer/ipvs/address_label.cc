#include "balancer/ipvs/address_label.h"

#include <linux/if_addrlabel.h>
#include <linux/rtnetlink.h>

#include <cerrno>
#include <cstring>

#include "base/os/fd.h"

namespace systole::balancer {
namespace {

// A request, and also the kernel's answer to a question.
struct LabelMessage {
  nlmsghdr header{};
  ifaddrlblmsg entry{};
  rtattr address_header{sizeof(rtattr) + sizeof address, IFAL_ADDRESS};
  std::array<std::uint8_t, 16> address{};
  rtattr label_header{sizeof(rtattr) + sizeof label, IFAL_LABEL};
  std::uint32_t label = 0;
};

// Replaces the request with the answer. Returns 0, or a value of errno.
int exchange_label(LabelMessage& message) {
  const Fd socket(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  if (!socket.open() || ::send(socket.get(), &message, sizeof message, 0) < 0 ||
      ::recv(socket.get(), &message, sizeof message, 0) < 0)
    return errno;
  int error = 0;
  if (message.header.nlmsg_type == NLMSG_ERROR) std::memcpy(&error, &message.entry, sizeof error);
  return -error;
}

LabelMessage label_request(std::uint16_t type, int flags, const Address& address, int link) {
  return {
      .header = {.nlmsg_len = sizeof(LabelMessage),
                 .nlmsg_type = type,
                 .nlmsg_flags = static_cast<std::uint16_t>(NLM_F_REQUEST | flags)},
      .entry = {.ifal_family = AF_INET6, .ifal_prefixlen = 128, .ifal_index = static_cast<unsigned>(link)},
      .address = address.bytes};
}

Error label_error(const char* verb, const Address& address, int number) {
  return {number == EPERM ? Errc::kDenied : Errc::kIo,
          fmt::format("could not {} the address label of {}: {}", verb, to_string(address),
                      std::strerror(number))};
}

}  // namespace

Result<std::optional<std::uint32_t>> read_address_label(const Address& address) {
  LabelMessage message = label_request(RTM_GETADDRLABEL, 0, address, 0);
  const int error = exchange_label(message);
  if (error != 0 && error != ESRCH) return fail(label_error("read", address, error));
  if (error != 0 || message.entry.ifal_prefixlen != 128) return std::nullopt;  // That of a network.
  return message.label;
}

Result<void> write_address_label(const Address& address, std::optional<std::uint32_t> label, int link) {
  LabelMessage message =
      label ? label_request(RTM_NEWADDRLABEL, NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE, address, link)
            : label_request(RTM_DELADDRLABEL, NLM_F_ACK, address, link);
  message.label = label.value_or(0);  // A deletion needs one too, but does not compare it.
  const int error = exchange_label(message);
  if (error == 0 || (!label && error == ESRCH)) return {};
  return fail(label_error(label ? "set" : "remove", address, error));
}

}  // namespace systole::balancer
