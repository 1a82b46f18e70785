// Server: the daemon's side of the local API, on the main loop. It accepts, says who the peer is, cuts
// requests out of the stream and sends answers; what they mean is the handler's business.
//
// A client cannot hurt the daemon: its requests are not read while Limits::in_flight of them, or `unsent`
// bytes of them, wait for an answer, or `unsent` bytes wait for it to read (back-pressure). It is dropped
// when it lets `unsent_most` bytes pile up (events of a subscription), and when it takes nothing, or does not
// send the rest of a request, for `stalled`. All connections together hold `total` bytes at most: above,
// those who hold most are dropped.
//
// Users other than root and hacluster are dropped first, and each gets at most half of the main loop's time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/log.h"
#include "base/os/asio_runtime.h"
#include "base/result.h"
#include "base/time.h"
#include "ipc/peer.h"

namespace systole::ipc {

class Request;  // ipc/systole.pb.h
class Response;

// Removes a socket at `path` that nobody answers, and nothing else. Errors: kExists when a daemon answers
// there, or it is no socket; kIo when that cannot be told.
Result<void> make_room(const std::string& path);

class Server {
 public:
  using Connection = std::uint64_t;  // Never zero, never reused.
  struct Handler {
    // Answer with send(); soon or late, from the main loop. `peer` lives as long as the connection.
    std::function<void(Connection, const Peer&, Request)> request;
    std::function<void(Connection)> closed;
  };
  struct Limits {
    std::size_t connections = 10'000;
    std::size_t in_flight = 64;                        // Requests of one connection.
    std::size_t unsent = 1U << 20;                     // Bytes of one connection, see above.
    std::size_t unsent_most = std::size_t{128} << 20;  // Above, it is dropped.
    std::size_t total = std::size_t{512} << 20;        // Bytes of all: read, under way and unsent.
    Duration stalled = Seconds(60);
    // Of one user who is not Peer::unrestricted. All such users together get half of `connections`.
    std::size_t connections_of_user = 500;
  };

  Server(AsioRuntime& runtime, Logger log, Handler handler, Limits limits);
  Server(AsioRuntime& runtime, Logger log, Handler handler)
      : Server(runtime, log, std::move(handler), Limits{}) {}
  ~Server();  // Closes everything; no callback afterwards.
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Listens at `path`: mode 0660, group haclient where it exists (otherwise 0600), and open to root even
  // without its capabilities. A socket left by a dead
  // daemon is replaced. Errors: kExists when a daemon answers there; kIo, kInvalidArgument (path too long).
  Result<void> listen(const std::string& path);
  // Nothing happens when the connection is gone.
  void send(Connection to, const Response& response);

  struct State;

 private:
  std::shared_ptr<State> state_;
};

}  // namespace systole::ipc
