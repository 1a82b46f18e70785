#include "lrmd/agent_log.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "base/ocf.h"
#include "base/secrets.h"
#include "base/text.h"
#include "lrmd/invocation.h"

namespace systole::lrmd {
namespace {

std::vector<std::string_view> nonblank_lines(std::string_view text) {
  std::vector<std::string_view> lines;
  for (const std::string_view line : split<std::string_view>(text, "\n"))
    if (line.find_first_not_of(" \t\r") != std::string_view::npos) lines.push_back(line);
  return lines;
}

void log_stream(const Logger& log, Level level, const Operation& op, const char* stream,
                const std::string& text) {
  constexpr std::size_t kHalf = AgentLog::kMostLines / 2;
  const std::string clean = without_secrets(text, op.parameters);
  const auto lines = nonblank_lines(clean);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (i == kHalf && lines.size() > AgentLog::kMostLines) {
      log.log(level, "{} of {}, {}: ({} lines omitted)", op.task, op.resource, stream,
              lines.size() - AgentLog::kMostLines);
      i = lines.size() - kHalf;
    }
    log.log(level, "{} of {}, {}: {}", op.task, op.resource, stream,
            printable(beginning(lines[i], AgentLog::kLongestLine), AgentLog::kLongestLine));
  }
}

bool looks_failed(const Operation& op, const OpResult& result) {
  if (result.status != OpStatus::kDone) return true;
  if (result.rc == ocf::kOk) return false;
  const bool probe = op.interval == Milliseconds::zero();
  return op.task != "monitor" ||
         !(result.rc == ocf::kRunningPromoted || (probe && result.rc == ocf::kNotRunning));
}

// Lines that differ only in time stamps, process ids or counters are the same text.
std::size_t hash_without_digits(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return std::hash<std::string>{}(text);
}

}  // namespace

void AgentLog::record(const Logger& log, const Operation& op, const ProcessResult& process,
                      const OpResult& result, Time now) {
  const bool failed = looks_failed(op, result);
  const std::string output = failed ? process.output : "";
  if (!admits(output + process.errors, result, now)) return;
  const Level level = failed ? Level::kWarning : Level::kInfo;
  log_stream(log, level, op, "stdout", output);
  log_stream(log, level, op, "stderr", process.errors);
}

bool AgentLog::admits(const std::string& text, const OpResult& result, Time now) {
  const std::pair outcome(result.rc, result.status);
  const bool changed = std::exchange(last_result_, outcome) != outcome;
  if (text.empty()) return false;
  if (now - period_began_ >= kQuietPeriod) runs_in_period_ = 0;
  const std::size_t hash = hash_without_digits(text);
  if (changed ? runs_in_period_ >= kMostRunsPerPeriod : runs_in_period_ > 0 || hash == last_text_)
    return false;
  if (runs_in_period_++ == 0) period_began_ = now;
  last_text_ = hash;
  return true;
}

}  // namespace systole::lrmd
