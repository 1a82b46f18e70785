// Courier: calls the alert agents with what the ledger owes their recipients, until each call has succeeded.
//
// A recipient has one call at a time. After a failure it waits, and then gets the alert that has failed least
// often, so an alert that the agent always refuses does not block the others.
//
// Alertmanager forgets its alerts when it restarts. So while it is owed nothing, it gets the beginnings of
// the open incidents again each minute. The ledger does not record that.
#pragma once

#include <deque>

#include "base/timer.h"
#include "controller/alerts/alerts.h"
#include "controller/health/ledger.h"

namespace systole::controller::health {

// The beginning of the incident, or its end.
AlertEvent incident_event(const Incident& incident, Told what);

class Courier {
 public:
  static constexpr Seconds kFirstRetry{1}, kLongestRetry{60};  // The wait doubles.
  static constexpr Seconds kRepeatEvery{60};

  using Delivered = std::function<void(const std::string& id, const std::string& recipient, Told what)>;
  // `resume` is called when dispatch() has something to do again.
  Courier(Timers& timers, Node& node, Alerts& alerts, Delivered delivered, std::function<void()> resume);

  void dispatch(const Ledger& ledger);
  void stand_down();  // Another member delivers now. Calls that run still finish.
  std::map<std::string, std::string> failures()
      const;  // By key, of the recipients that wait for an alert after a failure.

 private:
  struct Route {
    explicit Route(Timers& timers) : retry(timers) {}
    bool calling = false;
    Duration wait{};
    std::map<std::string, unsigned> refusals;  // By incident.
    std::string failure;
    Timer retry;
    std::deque<std::string> repeats;  // The incidents that are still to be repeated in this round.
  };

  void begin_repeats(const Ledger& ledger);
  bool repeat_next(const std::string& recipient, Route& route, const Ledger& ledger);  // False: none is left.
  void call(const std::string& recipient, Route& route, const Incident& incident);
  // False: a date rule has disabled the recipient just now.
  bool deliver(const std::string& recipient, Route& route, AlertEvent event, AlertQueue::Done done);

  Timers& timers_;
  Node& node_;
  Alerts& alerts_;
  Delivered delivered_;
  std::function<void()> resume_;
  std::map<std::string, Route> routes_;  // By recipient, while it has calls to get or one runs.
  Timer repeat_timer_;
  bool repeats_are_due_ = false;
  Lifetime alive_;
};

}  // namespace systole::controller::health
