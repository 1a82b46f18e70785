// Shutdown: how a node leaves the cluster, with the DC's help or without it.
//
//   running ──▶ waiting for the DC ──▶ stopping here ──▶ hurrying ──▶ left
//
// A phase may be skipped, but none comes again.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/lifetime.h"
#include "base/local_time.h"
#include "base/log.h"
#include "base/ports.h"
#include "cib/replica/replica.h"
#include "controller/local/runner.h"
#include "controller/own_stop.h"
#include "membership/config/config.h"

namespace systole::controller {

class Shutdown {
 public:
  struct Parts {
    Ports ports;
    Logger log;
    std::string name;
    const membership::ClusterConfig& config;
    cib::Replica& replica;
    const Runner& runner;
    OwnStop& own_stop;
    std::function<LocalTime()> local_now;
    std::function<bool()> has_dc;       // There is one, and it has taken this node in.
    std::function<void()> leave_ring;   // Called once.
    std::function<bool()> gives_power;  // stonith::Fencer::gives_power(), or SbdFencing::is_leaving()
    std::function<void()> stopped;      // The program may exit. May be empty.
  };
  explicit Shutdown(Parts parts) : parts_(std::move(parts)) {}
  ~Shutdown() { alive_.end(); }
  Shutdown(const Shutdown&) = delete;
  Shutdown& operator=(const Shutdown&) = delete;

  void request();           // Asks the DC to stop everything here.
  void on_status_change();  // It may have been requested from another node.
  // Without the DC. What is not managed keeps running. `at_once`: the stops have no order.
  void go_unasked(const char* why, bool at_once = false);
  void go_fenced();  // The others take this node for dead.
  // The ring has ended. The daemon of a twin stays until it is asked to stop, so that health can say why it
  // starts nothing, and so that no new incarnation takes its place.
  void go_dismissed(membership::Dismissal why);
  void leave();

  bool requested() const { return requested_; }
  bool stops_by_itself() const { return phase_ >= Phase::kStoppingHere; }
  bool left() const { return phase_ == Phase::kLeft; }
  Result<void> check_invariants() const;

 private:
  enum class Phase : std::uint8_t { kRunning, kWaitingForDc, kStoppingHere, kHurrying, kLeft };
  void note_request();
  void record_request();  // In the CIB.
  bool is_asked_in_cib() const;
  void watch();
  bool begin_to_stop(Phase phase, const char* why);
  void warn_of_services() const;
  void end(Time latest);

  Parts parts_;
  Phase phase_ = Phase::kRunning;
  bool requested_ = false;
  bool dismissed_ = false;
  bool stays_ = false;  // After it has left, until a shutdown is requested.
  Time requested_at_{}, dc_seen_{}, watched_{};
  Timers::Id watch_timer_ = 0;
  Lifetime alive_;
};

}  // namespace systole::controller
