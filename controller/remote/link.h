// The port through which a member and a remote node talk: whole messages, in order, between two sides that
// have proved that they hold the node's key.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace google::protobuf {
class MessageLite;
}

namespace systole::controller {

constexpr std::uint32_t kRemoteVersion = 1;  // Of remote.proto.
constexpr std::uint16_t kRemotePort = 3121;
constexpr std::size_t kMostFromRemote = 4U << 20, kMostToRemote = 64U << 20;  // Bytes of one message.

class Link {
 public:
  // Never called inside a call to the link. Each may destroy it.
  struct Events {
    std::function<void()> opened;
    std::function<void(const std::string& message)> received;
    std::function<void(const std::string& why)> closed;  // Once, and last; also instead of `opened`.
  };
  virtual ~Link() = default;  // Closes; no event after it.
  virtual void send(const google::protobuf::MessageLite& message) = 0;
  virtual void finish() = 0;  // What was sent is still delivered after the destruction. No event after it.
};

struct RemoteAddress {
  std::string node, host;  // `host`: a name or an address.
  std::uint16_t port = kRemotePort;
  std::string container{};     // Of a guest: the resource that runs it.
  std::string replica_host{};  // Of a bundle's replica: the node that runs its container.
};

class Dialer {
 public:
  virtual ~Dialer() = default;
  virtual std::unique_ptr<Link> dial(const RemoteAddress& address, Link::Events events) = 0;
  virtual Result<void> check_key() const { return {}; }
};

// The local API for programs on remote nodes, as serialized ipc.Request and ipc.Response. Answered once.
using RemoteAnswer = std::function<void(std::string response)>;
using RemoteRequests =
    std::function<void(const RemoteAddress& from, const std::string& request, RemoteAnswer)>;

}  // namespace systole::controller
