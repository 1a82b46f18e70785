// What the host knows about addresses: those of its interfaces, those of a name, and when the former change.
// An error's message is only the cause, so that each caller can say what it attempted.
#pragma once

#include <string>
#include <vector>

#include "base/net/address.h"
#include "base/os/fd.h"
#include "base/result.h"

namespace systole {

// The address without the port. A link-local one names its interface, as in fe80::1%eth0.
std::string scoped_text(const SocketAddress& socket);
// The address to which a socket is bound.
Result<SocketAddress> bound_address(int socket);

struct HostAddress {
  std::string
      label;  // The interface's name, unless an IPv4 address has a label of its own, such as eth0:web.
  Address address;
  std::uint32_t scope = 0;
  unsigned prefix = 0;
  bool up = false, running = false, on_loopback = false;  // Of the interface. It runs if it has a carrier.

  std::string text() const { return scoped_text({address, 0, scope}); }
};
// Of all interfaces, in the kernel's order: IPv4 first, and an interface's primary addresses before its
// others.
Result<std::vector<HostAddress>> host_addresses();

// The addresses of a name, at least one, in the resolver's order. It blocks. Errors: kUnavailable if no name
// server answers, otherwise kNotFound.
Result<std::vector<SocketAddress>> resolve(const std::string& name, std::uint16_t port = 0,
                                           std::optional<Family> only = std::nullopt);
// Looks up no name. Unlike parse_ip(), it takes a scope, and the old spellings of IPv4 such as 127.1.
Result<SocketAddress> resolve_numeric(const std::string& address, std::uint16_t port);
// The first address of that family, or else the first of all.
const SocketAddress& preferring(Family family, const std::vector<SocketAddress>& resolved);

// Tells that interfaces or addresses have changed, but not how: the owner reads them anew. So it does no harm
// if the kernel drops messages. It stays with the network namespace in which it was opened.
class NetworkWatch {
 public:
  struct Topics {
    bool links = false, addresses = false;
  };

  Result<void> open(Topics topics);
  int descriptor() const { return socket_.get(); }  // Readable from a change until clear().
  void clear() const;
  void wait() const;  // Blocks until a change, and clears it.

 private:
  Fd socket_;
};

}  // namespace systole
