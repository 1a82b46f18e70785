// Heuristics of corosync-qdevice(8): commands that must succeed in time. Each goes its own way, as qdiskd's
// did: one lost ping is no verdict. A command that fails is soon repeated, and has failed after `tko`
// failures in a row; one that succeeds passes at once. All together pass if the scores of those that do reach
// min_score.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/lifetime.h"
#include "base/ports.h"
#include "membership/config/config.h"
#include "qdevice/votes/ballot.h"

namespace systole::qdevice {

class HeuristicsRunner {
 public:
  HeuristicsRunner(Processes& processes, Timers& timers, membership::DeviceOptions::Heuristics options);
  ~HeuristicsRunner();  // What runs is killed; no callback after it.
  HeuristicsRunner(const HeuristicsRunner&) = delete;
  HeuristicsRunner& operator=(const HeuristicsRunner&) = delete;

  // `changed`: result() is another one. `regularly`: from now on, every `interval`; else they run when
  // refresh() asks, and go on only while something fails.
  void start(bool regularly, std::function<void()> changed);
  // Each runs anew, after what is under way. `fresh`, if given, is called when that has told whether each
  // passes or fails; an earlier one that was not called yet is void.
  void refresh(std::function<void()> fresh = {});

  Heuristics result() const;    // kNone: not known yet.
  std::string failing() const;  // Each with what is wrong: "ping (exit code 1: no route)".
  std::string summary() const;  // For a log: "pass", "fail: ping (exit code 1: no route)".

 private:
  struct Command {
    std::string name;
    std::vector<std::string> words;
    unsigned score = 1;
    enum class State { kUnknown, kPasses, kFails } state = State::kUnknown;
    unsigned failures = 0;      // In a row.
    std::string why;            // Of the last failure.
    Processes::Id running = 0;  // 0: it waits for `timer`, if that is set.
    Timers::Id timer = 0;       // It must have ended, or begins again.
    bool judged = false;        // What runs was too late; it fails anew with each timeout until it is gone.
    bool stale = false;         // Nothing is known since the last refresh().
    bool began_since = false;   // What runs began after it.
  };
  void run(Command& command);
  void await(Command& command);
  void ended(Command& command, const std::string& failure);
  void judge(Command& command, const std::string& failure);     // Empty: it has passed.
  std::optional<Duration> pause(const Command& command) const;  // Until it runs again; nothing: when asked.

  Processes& processes_;
  Timers& timers_;
  membership::DeviceOptions::Heuristics options_;
  std::vector<Command> commands_;  // As many as ever: callbacks refer to them.
  bool regularly_ = false;
  std::function<void()> changed_, fresh_;
  Lifetime alive_;
};

}  // namespace systole::qdevice
