#include "cli/crm/bootstrap/network.h"

#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <memory>
#include <sstream>

#include "admin/session/host.h"

namespace systole::crm::bootstrap {
namespace {

constexpr unsigned kAnyPort = 9;  // connect() on a UDP socket needs one.
constexpr int kMaxDatagrams = 1000;

using AddressList = std::unique_ptr<addrinfo, void (*)(addrinfo*)>;

AddressList look_up(const Endpoint& endpoint, int flags) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_DGRAM;
  hints.ai_flags = flags;
  addrinfo* first = nullptr;
  if (::getaddrinfo(endpoint.address.c_str(), std::to_string(endpoint.port).c_str(), &hints, &first) != 0)
    first = nullptr;
  return {first, &::freeaddrinfo};
}

std::string address_text(const sockaddr* address) {
  std::array<char, NI_MAXHOST> text{};
  const socklen_t size = address->sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
  ::getnameinfo(address, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  return text.data();
}

// `attach` is bind or connect. The error's message is only the cause.
Result<Fd> udp_socket(const Endpoint& endpoint, int (*attach)(int, const sockaddr*, socklen_t)) {
  const AddressList address = look_up(endpoint, AI_NUMERICHOST);
  if (!address) return fail(Errc::kInvalidArgument, "not a numeric address");
  Fd socket(::socket(address->ai_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket.open() || attach(socket.get(), address->ai_addr, address->ai_addrlen) != 0)
    return fail(Errc::kIo, "{}", std::strerror(errno));
  return socket;
}

}  // namespace

std::vector<InterfaceAddress> interface_addresses() {
  std::vector<InterfaceAddress> found;
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return found;
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> list(first, &::freeifaddrs);
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || (each->ifa_flags & (IFF_UP | IFF_LOOPBACK)) != IFF_UP) continue;
    if (each->ifa_addr->sa_family != AF_INET && each->ifa_addr->sa_family != AF_INET6) continue;
    std::string address = address_text(each->ifa_addr);
    if (!address.starts_with("fe80:")) found.push_back({each->ifa_name, std::move(address)});
  }
  return found;
}

std::string default_route_interface() {
  std::istringstream table(cli::read_file("/proc/net/route").value_or(""));
  for (std::string interface, destination, rest;
       table >> interface >> destination && std::getline(table, rest);)
    if (destination == "00000000") return interface;
  return {};
}

std::vector<std::string> resolve_name(const std::string& name) {
  std::vector<std::string> found;
  const AddressList list = look_up({name, 0}, 0);
  for (const addrinfo* each = list.get(); each != nullptr; each = each->ai_next)
    found.push_back(address_text(each->ai_addr));
  return found;
}

Result<std::string> source_address_for(const std::string& address) {
  const auto socket = udp_socket({address, kAnyPort}, ::connect);
  if (!socket) return fail(Errc::kIo, "No route to {}: {}", address, socket.error().message);
  sockaddr_storage own{};
  socklen_t size = sizeof own;
  auto* generic = reinterpret_cast<sockaddr*>(&own);
  if (::getsockname(socket->get(), generic, &size) != 0)
    return fail(Errc::kIo, "No route to {}: {}", address, std::strerror(errno));
  return address_text(generic);
}

Result<void> send_datagram(const Endpoint& to, const std::string& text) {
  const auto socket = udp_socket(to, ::connect);
  if (!socket) return fail(Errc::kIo, "No route to {}: {}", to.address, socket.error().message);
  if (::send(socket->get(), text.data(), text.size(), 0) < 0)
    return fail(Errc::kIo, "Cannot send to {} UDP port {}: {}. Check the firewall", to.address, to.port,
                std::strerror(errno));
  return {};
}

Result<void> UdpListener::listen(const std::vector<Endpoint>& endpoints) {
  sockets_.clear();
  std::vector<Fd> sockets;
  for (const Endpoint& endpoint : endpoints) {
    auto socket = udp_socket(endpoint, ::bind);
    if (!socket)
      return fail(Errc::kIo,
                  "Cannot use UDP port {0} on {1}: {2}. Stop the program that holds it: ss -ulpn sport = {0}",
                  endpoint.port, endpoint.address, socket.error().message);
    sockets.push_back(std::move(*socket));
  }
  sockets_ = std::move(sockets);
  return {};
}

std::vector<std::string> UdpListener::received() {
  std::vector<std::string> texts;
  std::array<char, 512> datagram{};
  for (const Fd& socket : sockets_) {
    for (int count = 0; count < kMaxDatagrams; ++count) {
      const ssize_t size = ::recv(socket.get(), datagram.data(), datagram.size(), 0);
      if (size < 0) break;
      texts.emplace_back(datagram.data(), static_cast<std::size_t>(size));
    }
  }
  return texts;
}

}  // namespace systole::crm::bootstrap
