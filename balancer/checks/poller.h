// Poller: the checks' sockets and timers behind one epoll descriptor, so that the caller's loop wakes once
// for a whole batch of them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <unordered_map>

#include "base/os/fd.h"
#include "base/result.h"
#include "base/time.h"

namespace systole::balancer::checks {

class Timer;
class Watch;

class Poller {
 public:
  Result<void> open();
  int descriptor() const { return epoll_.get(); }
  void process();  // Calls the handlers of ready descriptors, then those of due timers.
  void rearm();    // Needed after setting a timer outside process().
  static Time now() { return std::chrono::steady_clock::now(); }

 private:
  friend class Timer;
  friend class Watch;
  using Timers = std::multimap<Time, Timer*>;

  Fd epoll_, alarm_;
  std::optional<Time> alarm_time_;
  Timers timers_;
  std::unordered_map<std::uint64_t, Watch*> watches_;
  std::uint64_t last_watch_ = 0;
};

// A handler may destroy its own timer.
class Timer {
 public:
  Timer(Poller& poller, std::function<void()> handler) : poller_(poller), handler_(std::move(handler)) {}
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;
  ~Timer() { cancel(); }
  void at(Time when);
  void after(Duration delay) { at(Poller::now() + delay); }
  void soon() { at(Time{}); }  // After the current handler has returned.
  void cancel();

 private:
  friend class Poller;
  Poller& poller_;
  std::function<void()> handler_;
  std::optional<Poller::Timers::iterator> position_;
};

// Level-triggered. Cancel or destroy it before its descriptor is closed. A handler may destroy its own watch.
class Watch {
 public:
  using Handler = std::function<void(std::uint32_t events)>;
  Watch(Poller& poller, Handler handler) : poller_(poller), handler_(std::move(handler)) {}
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;
  ~Watch() { cancel(); }
  [[nodiscard]] bool set(int fd, std::uint32_t events);  // False, with errno, if the kernel refuses.
  void cancel();

 private:
  friend class Poller;
  Poller& poller_;
  Handler handler_;
  int fd_ = -1;
  std::uint32_t events_ = 0;
  std::uint64_t id_ = 0;
};

}  // namespace systole::balancer::checks
