// Stream: a TCP connection between two simulated hosts, on ring time unless it has a carrier. What one end
// sends comes to the other in its order: late while the network loses or is cut, and never lost while both
// live. The end of a process is told by its host; that of a host by nobody, until it is up again and refuses
// what comes.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "sim/world/world.h"

namespace systole::sim {

class Stream : public std::enable_shared_from_this<Stream> {
 public:
  enum Side { kClient = 0, kServer = 1 };
  struct Handler {
    std::function<void(std::string message)> received;
    std::function<void(const std::string& why)> closed;  // Not by this end. Once; the last call.
  };
  // `carrier`: of a remote node, the host whose network the server uses. Such a stream is on the world's
  // time.
  Stream(World& world, Host& client, Host& server, const Host* carrier = nullptr)
      : world_(world), carrier_(carrier) {
    attach(kClient, client);
    attach(kServer, server);
  }

  void listen(Side side, Handler handler) { ends_[side].handler = std::move(handler); }
  bool open() const {
    return std::ranges::all_of(ends_, [](const End& end) { return end.open && end.alive(); });
  }
  void send(Side from, std::string message);
  void close(Side by);  // After what it has sent. No callback of this end any more.
  void cut();           // Something between the two forgets the connection: both are told so.

  // Whether nothing passes between two hosts, in one direction or both.
  static bool is_cut(const World& world, const Host& a, const Host& b) {
    return world.is_cut(a.name(), b.name()) || world.is_cut(b.name(), a.name());
  }
  // How long one message takes on the way, as the network is now.
  static Duration way(World& world);

 private:
  struct Coming {
    Time at;
    std::string message;
    bool last = false;  // The other end has closed.
  };
  struct End {
    Host* host = nullptr;
    std::uint64_t life = 0;
    Timers* timers = nullptr;
    Handler handler;
    std::deque<Coming> coming;
    bool open = true, waited = false;
    bool alive() const { return host->up() && host->life() == life; }
  };
  void attach(Side side, Host& host) {
    ends_[side].host = &host;
    ends_[side].life = host.life();
    ends_[side].timers = (carrier_ != nullptr ? host.ports() : host.device_ports()).timers;
  }
  Time now() const { return carrier_ != nullptr ? world_.now() : world_.ring_now(); }
  void push(Side to, Coming coming);
  void wait(Side to, Duration delay);
  void arrive(Side to);
  void take(Side to, Coming coming);
  void end(Side side, const std::string& why);

  World& world_;
  const Host* carrier_;
  End ends_[2];
};

}  // namespace systole::sim
