#include "cli/crm/bootstrap/network.h"

#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <sstream>

#include "admin/session/host.h"
#include "base/os/addresses.h"

namespace systole::crm::bootstrap {
namespace {

constexpr unsigned kAnyPort = 9;  // connect() on a UDP socket needs one.
constexpr int kMaxDatagrams = 1000;

// `attach` is bind or connect. The error's message is only the cause.
Result<Fd> udp_socket(const Endpoint& endpoint, int (*attach)(int, const sockaddr*, socklen_t)) {
  const auto address = resolve_numeric(endpoint.address, static_cast<std::uint16_t>(endpoint.port));
  if (!address) return fail(Errc::kInvalidArgument, "not a numeric address");
  Fd socket(::socket(address->family(), SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket.open() || attach(socket.get(), address->get(), address->size()) != 0)
    return fail(Errc::kIo, "{}", std::strerror(errno));
  return socket;
}

}  // namespace

std::vector<InterfaceAddress> interface_addresses() {
  std::vector<InterfaceAddress> found;
  for (const HostAddress& own : host_addresses().value_or(std::vector<HostAddress>())) {
    std::string address = own.text();
    if (own.up && !own.on_loopback && !address.starts_with("fe80:"))
      found.push_back({own.label, std::move(address)});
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
  for (const SocketAddress& each : resolve(name).value_or(std::vector<SocketAddress>()))
    found.push_back(scoped_text(each));
  return found;
}

Result<std::string> source_address_for(const std::string& address) {
  const auto socket = udp_socket({address, kAnyPort}, ::connect);
  if (!socket) return fail(Errc::kIo, "No route to {}: {}", address, socket.error().message);
  const auto own = bound_address(socket->get());
  if (!own) return fail(Errc::kIo, "No route to {}: {}", address, own.error().message);
  return scoped_text(*own);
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
