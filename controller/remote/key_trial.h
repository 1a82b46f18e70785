// KeyTrial: finds out with which key a new connection to a node opens, by opening one. It says no hello, so
// the node's present connection is not disturbed.
#pragma once

#include "base/ports.h"
#include "controller/remote/link.h"

namespace systole::controller {

class KeyTrial {
 public:
  static constexpr Seconds kPatience{4};

  struct Outcome {
    std::uint64_t key = 0;  // As in SharedKeys; 0: no connection opened.
    std::string problem;    // Empty without a key: the node was silent.
  };
  // `done` is called once, later, and may destroy this.
  KeyTrial(Timers& timers, Dialer& dialer, RemoteAddress address, std::function<void(const Outcome&)> done);
  ~KeyTrial();
  KeyTrial(const KeyTrial&) = delete;
  KeyTrial& operator=(const KeyTrial&) = delete;
  KeyTrial(KeyTrial&&) = delete;
  KeyTrial& operator=(KeyTrial&&) = delete;

 private:
  void dial();
  void on_closed(const std::string& why);
  void end(const Outcome& outcome);

  Timers& timers_;
  Dialer& dialer_;
  RemoteAddress address_;
  std::function<void(const Outcome&)> done_;
  std::unique_ptr<Link> link_;
  std::string problem_;
  unsigned attempts_ = 0;
  Timers::Id deadline_, retry_ = 0;
};

}  // namespace systole::controller
