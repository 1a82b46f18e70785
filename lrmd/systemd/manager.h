// UnitManager: the port to systemd, as the program systole-unit uses it. Calls block.
//
// Errors of every call: kNotFound (nothing listens), kUnavailable (the connection broke or the call timed
// out; the next call reconnects), kDenied, kInvalidArgument (systemd refused the request).
//
// Source: org.freedesktop.systemd1(5).
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace systole::lrmd {

struct UnitState {
  std::string id;      // The unit's primary name, also if it was asked for by an alias.
  std::string object;  // Its D-Bus object path.
  std::string load_state, active_state, sub_state;
  std::uint32_t job = 0;  // 0: none.
  std::string job_type;   // "start", "stop", "restart", "reload"...
  bool condition_failed = false;
  std::vector<std::string> drop_ins, after;

  bool up() const {
    return active_state == "active" || active_state == "reloading" || active_state == "refreshing";
  }
  bool down() const { return active_state == "inactive" || active_state == "failed"; }
};

struct QueuedJob {
  std::uint32_t id = 0;
  std::string unit;
};

class UnitManager {
 public:
  enum class Verb { kStart, kStop, kReload };
  enum class Ordering { kObey, kIgnore };
  struct Changes {
    std::set<std::string> objects;
    bool unknown = false;  // Signals may have been missed.
  };

  virtual ~UnitManager() = default;
  virtual Time now() const = 0;
  virtual Result<UnitState> state(const std::string& unit) = 0;
  // A property of the unit's type, such as Result or TimeoutStopUSec, as text. Empty if there is none.
  virtual std::string property(const UnitState& unit, const std::string& name) = 0;
  // The number of processes in the unit's control group.
  virtual Result<std::size_t> processes(const std::string& unit) = 0;

  // Queues a job, or merges with the same job already queued. Returns its id.
  virtual Result<std::uint32_t> enqueue(Verb verb, const std::string& unit, Ordering ordering) = 0;
  // The jobs that have to finish before this one runs.
  virtual Result<std::vector<QueuedJob>> blockers(std::uint32_t job) = 0;
  // "done", "failed", "dependency"...; empty if the signal was missed.
  virtual std::string job_result(std::uint32_t job) const = 0;
  // Clears the failed state and the start rate counter.
  virtual void reset_failed(const std::string& unit) = 0;

  // Empty `text` removes the file. Error: kIo.
  virtual Result<void> set_drop_in(const std::string& path, const std::string& text) = 0;
  // daemon-reload. It goes on in systemd if it takes longer than `patience`.
  virtual Result<void> reload(Duration patience) = 0;

  // Returns when systemd has signalled a change since the last call, or after `most`.
  virtual Changes wait(Duration most) = 0;
};

// Over sd-bus: systemd's direct socket where permitted, which works without a D-Bus daemon; else the system
// bus.
std::unique_ptr<UnitManager> bus_unit_manager();

}  // namespace systole::lrmd
