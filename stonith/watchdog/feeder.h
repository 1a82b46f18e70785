// Feeder: arms, feeds and disarms this node's watchdog so that its promise (promise.h) is always true.
//
// The watchdog is armed only after a probe has returned, so a node that starts without quorum is not reset,
// and a daemon that restarts cannot put off the reset that its previous incarnation promised. A promise binds
// until a quorate partition is known to have its replacement.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "base/log.h"
#include "base/ports.h"
#include "stonith/watchdog/device.h"
#include "stonith/watchdog/promise.h"

namespace systole::stonith {

class Feeder {
 public:
  struct Terms {
    Milliseconds limit{};  // stonith-watchdog-timeout: the hardware's must be shorter.
    Milliseconds pause{};  // ring_pause()
  };
  Feeder(const Clock& clock, Logger log, WatchdogDevice* device, Incarnation incarnation)
      : clock_(clock), log_(std::move(log)), device_(device), incarnation_(incarnation) {}

  // Nothing: the watchdog is not wanted. Terms need a device.
  void set_terms(std::optional<Terms> terms) { terms_ = terms; }
  // A probe sent at `sent` has returned, and Contact::proves().
  void on_contact(Time sent);
  void lose_contact() { contact_.reset(); }
  // Whether the CIB holds promise(), with no change of it under way.
  void set_published(bool published);
  // Every kProbeInterval, and after on_contact().
  void step();
  // The watchdog is never fed or disarmed again. False: it is not armed.
  bool reset_node();
  // The watchdog is not fed for longer than its timeout, and the daemon does not reset the node in its place.
  // If the node still runs then, feeding goes on, and failed_test() is true once. False: it is not being fed.
  bool begin_test();
  bool failed_test() { return std::exchange(failed_test_, false); }
  // The daemon ends. `harmless`: no resource is active here, or nobody counts on the promise any more.
  void leave(bool harmless);

  const std::optional<Promise>& promise() const { return promise_; }
  const std::string& problem() const { return problem_; }  // Why terms have led to no promise.
  bool armed() const { return hardware_.has_value(); }

 private:
  void arm();
  void make_promise();
  void feed();
  void disarm();
  void complain(std::string problem);

  const Clock& clock_;
  Logger log_;
  WatchdogDevice* device_;
  Incarnation incarnation_;
  std::optional<Terms> terms_;
  std::optional<WatchdogTimes> hardware_;  // While armed.
  std::optional<Promise> promise_;
  std::optional<Milliseconds> binding_;  // The shortest `notice` that another node may believe.
  std::optional<Time> contact_, published_since_, test_ends_;
  std::optional<Milliseconds> refused_limit_;  // The hardware's timeout was too long for it.
  Time next_attempt_{};
  std::string problem_;
  bool starving_ = false, doomed_ = false, unstoppable_ = false, failed_test_ = false;
};

}  // namespace systole::stonith
