// AgentLog: writes what the agent of one operation printed to the log, within bounds.
#pragma once

#include <optional>
#include <string>

#include "lrmd/executor.h"

namespace systole::lrmd {

class AgentLog {
 public:
  static constexpr std::size_t kMostLines = 20;  // Of one stream in one run: the first and the last ones.
  static constexpr std::size_t kLongestLine = 500;
  static constexpr Duration kQuietPeriod = Seconds(600);
  static constexpr std::size_t kMostRunsPerPeriod = 5;

  // Logs standard error, and standard output too if the operation failed. Values of parameters whose names
  // suggest a secret are hidden.
  //
  // A recurring operation is logged when its result has changed, at most kMostRunsPerPeriod times in
  // kQuietPeriod. With an unchanged result only new text is logged, once in kQuietPeriod.
  void record(const Logger& log, const Operation& op, const ProcessResult& process, const OpResult& result,
              Time now);

 private:
  bool admits(const std::string& text, const OpResult& result, Time now);

  std::optional<std::pair<int, OpStatus>> last_result_;
  std::size_t last_text_ = 0;  // A hash.
  Time period_began_{};
  std::size_t runs_in_period_ = 0;
};

}  // namespace systole::lrmd
