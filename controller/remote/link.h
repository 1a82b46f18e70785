// The port through which a member and a remote node talk: whole messages, in order, between two sides that
// have proved that they hold the node's key.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"

namespace google::protobuf {
class MessageLite;
}

namespace systole::controller {

constexpr std::uint32_t kRemoteVersion = 1;  // Of remote.proto.
constexpr std::uint16_t kRemotePort = 3121;

class Link {
 public:
  // Never called inside a call to the link. Each may destroy it.
  struct Events {
    std::function<void()> opened;
    std::function<void(const std::string& message)> received;
    std::function<void(const std::string& why)> closed;  // Once, and last; also instead of `opened`.
    std::function<void()> arriving = {};                 // A part of a message has arrived.
    std::function<void()> sent = {};                     // A message is no longer queued.
  };
  virtual ~Link() = default;  // Closes; no event after it.
  virtual void send(const google::protobuf::MessageLite& message) = 0;
  virtual void finish() = 0;  // What was sent is still delivered after the destruction. No event after it.

  // These are for links that take time to carry a message.
  virtual std::size_t queued() const { return 0; }  // Bytes that wait for room in the network.
  virtual bool has_heard() const { return true; }   // Whether any byte has come, also before `opened`.
  virtual void set_reading(bool /*reading*/) {}     // While false, what the other side sends waits.
};

struct RemoteAddress {
  std::string node, host;  // `host`: a name or an address.
  std::uint16_t port = kRemotePort;
  std::string container{};     // Of a guest: the resource that runs it.
  std::string replica_host{};  // Of a bundle's replica: the node that runs its container.
  std::uint64_t key = 0;       // Which of the SharedKeys to dial with. If the member lacks it, its first.
};

// A member's shared keys. It has more than one only during a rotation.
struct SharedKeys {
  std::string path;
  std::vector<std::uint64_t> fingerprints;  // Never 0. First that of the key in `path`.
};

class Dialer {
 public:
  virtual ~Dialer() = default;
  virtual std::unique_ptr<Link> dial(const RemoteAddress& address, Link::Events events) = 0;
  virtual Result<void> check_key() const { return {}; }
  virtual Result<SharedKeys> keys() const { return SharedKeys{"", {1}}; }
  // A node has only one key, so successive attempts take turns with the member's. 0: it has none.
  std::uint64_t key_for(std::size_t attempt) const {
    const auto held = keys();
    return held ? held->fingerprints.at(attempt % held->fingerprints.size()) : 0;
  }
};

// The local API for programs on remote nodes, as serialized ipc.Request and ipc.Response. Answered once.
using RemoteAnswer = std::function<void(std::string response)>;
using RemoteRequests =
    std::function<void(const RemoteAddress& from, const std::string& request, RemoteAnswer)>;

}  // namespace systole::controller
