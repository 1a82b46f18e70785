// AlertQueue: runs alert agents. Each recipient of each alert has a queue of its own, so none delays another.
//
// A recipient's calls start in order: each when the one before has ended or has run for kHeadStart. So a
// quick agent sees events in their order, and a call that hangs holds up the next only briefly.
#pragma once

#include <deque>
#include <memory>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "controller/alerts/alert_calls.h"

namespace systole::controller {

// "exited with status 3: LAST LINE OF ITS ERRORS", or that it was killed after `timeout`, if that is given.
std::string how_it_failed(const ProcessResult& result, std::optional<Milliseconds> timeout);

class AlertQueue {
 public:
  static constexpr Seconds kHeadStart{1};
  static constexpr std::size_t kMostRunning = 8, kMostWaiting = 4096;  // For each recipient.

  // `environment` gives what every agent inherits.
  using Environment = std::function<std::map<std::string, std::string>()>;
  AlertQueue(Timers& timers, Processes& processes, Logger log, Environment environment);
  ~AlertQueue();
  AlertQueue(const AlertQueue&) = delete;
  AlertQueue& operator=(const AlertQueue&) = delete;

  void add(AlertCall call);  // If too many wait, the oldest is dropped.
  // The call goes before those of add(), and is not dropped unless its recipient is removed. `done` is called
  // on a later turn, with the failure or an empty text; failures() leaves that failure to the caller.
  using Done = std::function<void(const std::string& failure)>;
  void add_awaited(AlertCall call, Done done);
  // Drops the waiting calls and the failures of recipients that `configured` denies.
  void retain(const std::function<bool(const std::string& alert, const std::string& recipient)>& configured);
  bool busy() const;                          // A call has started within kHeadStart.
  std::map<std::string, std::string> failures() const;  // By key, of the recipients whose last call failed.

 private:
  using Key = std::pair<std::string, std::string>;  // AlertCall::alert and recipient.
  struct Running {
    Processes::Id process = 0;
    Timers::Id head_start = 0, deadline = 0;
    bool timed_out = false;
    Done done;
  };
  struct Lane {
    std::deque<AlertCall> waiting;
    std::deque<std::pair<AlertCall, Done>> awaited;
    std::map<std::uint64_t, Running> running;
    std::size_t dropped = 0;
    std::string failure;
    bool held() const;
  };

  void advance(const Key& key);
  void start(const Key& key, Lane& lane);
  void finished(const AlertCall& call, std::uint64_t number, const ProcessResult& result);

  Timers& timers_;
  Processes& processes_;
  Logger log_;
  Environment environment_;
  std::map<Key, Lane> lanes_;  // A lane stays while one of its calls runs.
  std::uint64_t started_ = 0;
  Lifetime alive_;
};

}  // namespace systole::controller
