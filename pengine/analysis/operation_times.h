// When the operations in the history ran, by configured primitive. Times are Unix seconds by the DC's clock.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "pengine/observed/observed.h"

namespace systole::pengine::engine {

// The attribute of a resource's last failure on a node that lists when the two before it began, newest first.
inline constexpr const char* kEarlierFailures = "earlier-failures";

struct Run {
  NodeId node;
  Task task = Task::kOther;
  std::string operation;
  Milliseconds interval{0};
  bool pending = false, failed = false;
  bool superseded = false;          // The node has a later result of the same monitor, or of another action.
  bool made_good = false;           // The same action has succeeded there since.
  std::int64_t begin = 0, end = 0;  // Equal while it is pending; 0: unknown.
  std::string exit_reason;
  std::vector<std::int64_t> earlier_failures;
  int failed_checks = 0;
  std::int64_t failing_for = 0;  // Seconds before its end.

  bool recurring() const { return interval.count() > 0; }
  bool probe() const { return task == Task::kMonitor && !recurring(); }
};

using Runs = Table<DefinitionId, std::vector<Run>>;
Runs read_runs(const cib::Document& document, const Cluster& cluster);

// A stamp from the future, as after a step of the clock, tells nothing about how long ago something was.
bool is_plausible(const Configuration& config, std::int64_t stamp);

// In seconds, rounded up; with its start-delay.
std::int64_t time_allowed(const Configuration& config, const Call& call);
// In seconds, of the most frequent monitor of the role that is checked least often; 0: there is no monitor.
std::int64_t monitor_interval(const Definition& definition);
// How many seconds an agent gets to set a promotion score. Many need several monitors for that.
std::int64_t score_patience(const Definition& definition);

}  // namespace systole::pengine::engine
