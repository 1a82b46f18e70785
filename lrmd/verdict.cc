// The second half of invocation.h: what a process's end means.
#include <cerrno>
#include <cstring>

#include "base/monitor_options.h"
#include "base/ocf.h"
#include "base/secrets.h"
#include "base/text.h"
#include "lrmd/invocation.h"

namespace systole::lrmd {
namespace {

constexpr std::size_t kMostOutput = 4096;

bool is_status(const Operation& op) { return op.task == "monitor" || op.task == "status"; }

// LSB: "status" has its own codes; the others' codes 0..7 are OCF's.
int lsb_code(const Operation& op, int code) {
  if (is_status(op)) {
    if (code == 0) return ocf::kOk;
    if (code >= 1 && code <= 3) return ocf::kNotRunning;  // Dead with pid file, with lock file; stopped.
    if (code == 150) return ocf::kNotInstalled;
    if (code == 151) return ocf::kInsufficientPrivileges;
    return ocf::kGenericError;
  }
  // Stopping what does not run is success (LSB: "shall be considered successful"); some scripts say 7.
  if (op.task == "stop" && code == ocf::kNotRunning) return ocf::kOk;
  return code <= ocf::kNotRunning ? code : ocf::kGenericError;
}

bool says(std::string_view text, std::string_view word) { return text.find(word) != text.npos; }

// Heartbeat: "status" speaks in words, whatever it returns.
int heartbeat_code(const Operation& op, int code, std::string words) {
  if (!is_status(op)) return code == 0 ? ocf::kOk : ocf::kGenericError;
  for (char& c : words) c = static_cast<char>(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
  for (const char* down : {"not running", "not ok", "stopped", "dead", "down", "inactive"}) {
    if (says(words, down)) return ocf::kNotRunning;
  }
  return says(words, "running") || says(words, "ok") ? ocf::kOk : ocf::kNotRunning;
}

// The last line that an agent wrote by ocf_exit_reason.
std::string reason_in(std::string_view errors) {
  const auto at = errors.rfind(kReasonPrefix);
  if (at == errors.npos || (at != 0 && errors[at - 1] != '\n')) return {};
  errors.remove_prefix(at + kReasonPrefix.size());
  std::string reason = printable(errors.substr(0, errors.find('\n')), 1024);
  while (!reason.empty() && reason.back() == ' ') reason.pop_back();
  return reason;
}

std::string last_line(std::string_view text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.remove_suffix(1);
  const auto newline = text.rfind('\n');
  return printable(beginning(newline == text.npos ? text : text.substr(newline + 1), 256), 256);
}

void judge_exit(const Operation& op, const ProcessResult& process, OpResult& result) {
  result.status = OpStatus::kDone;
  const std::string& agent_class = op.agent.agent_class;
  const bool probe = is_status(op) && op.interval == Milliseconds::zero();
  const bool ocf_codes = agent_class == "ocf" || agent_class == "systemd";
  if (probe && ocf_codes && (process.code == kExitCannotRun || process.code == kExitNotFound)) {
    // Typically "#!/usr/bin/env python3" without Python. Other actions may have had an effect by then.
    result.executed = false;
    result.rc = ocf::kNotInstalled;
    result.status = OpStatus::kNotInstalled;
    if (result.exit_reason.empty())
      result.exit_reason = "the agent cannot run a program that it needs: " + last_line(process.errors);
  } else if (agent_class == "lsb" || agent_class == "service") {
    result.rc = lsb_code(op, process.code);
  } else if (agent_class == "heartbeat") {
    result.rc = heartbeat_code(op, process.code, process.output);
  } else if (process.code == kEndedInOrder && notices_only_crashes(op)) {
    result.rc = ocf::kOk;
    result.check.ended = true;
  } else {
    result.rc = process.code;
  }
  // Many agents give no exit reason, but say on standard error what is wrong.
  if (result.exit_reason.empty() && !finds_running(result) &&
      (result.rc != ocf::kNotRunning || !is_status(op))) {
    const std::string said = last_line(process.errors);
    result.exit_reason = without_values(said, inline_secrets(said, TextKind::kProse));
  }
}

void judge_start_failure(const ProcessResult& process, OpResult& result) {
  result.status = OpStatus::kError;
  result.exit_reason = fmt::format("the agent cannot be executed: {}", std::strerror(process.code));
  if (!process.errors.empty()) result.exit_reason += " (" + printable(process.errors, 256) + ")";
  // When the process helper dies, what it was running is reported like this too.
  result.executed = process.code == ECONNRESET;
  switch (process.code) {
    case ENOENT:
    case ENOTDIR:
    case ENOEXEC:
    case EISDIR:
    case ELOOP:
    case ELIBBAD:
    case ENAMETOOLONG:
      result.rc = ocf::kNotInstalled;
      result.status = OpStatus::kNotInstalled;
      break;
    case EACCES:
    case EPERM:
      result.rc = ocf::kInsufficientPrivileges;
      result.status = OpStatus::kNotInstalled;
      break;
    case ENOKEY:  // From SecretProcesses. Another node may have the secret.
      result.exit_reason = printable(process.errors, 1024);
      result.rc = ocf::kNotInstalled;
      result.status = OpStatus::kNotInstalled;
      break;
    case E2BIG:
      result.rc = ocf::kNotConfigured;
      result.status = OpStatus::kInvalid;
      break;
    default:
      break;
  }
}

// The bytes of the UTF-8 character that begins here; 0 where none does that XML 1.0 allows.
std::size_t character_at(std::string_view s) {
  std::uint32_t code = 0;
  const std::size_t size = utf8_length(s, code);
  const bool control = (code < 0x20 && code != '\n' && code != '\t') || code == 0x7f;
  return control || code == 0xfffe || code == 0xffff ? 0 : size;
}

}  // namespace

bool notices_only_crashes(const Operation& op) {
  const auto option = op.meta.find(action_variable(kMonitorOnCrash));
  return option != op.meta.end() && option->second == kOnlyCrashes;
}

std::string printable(std::string_view text, std::size_t most) {
  if (text.size() > most) {
    text.remove_prefix(text.size() - most);
    // Not from the middle of a character.
    while (!text.empty() && (static_cast<unsigned char>(text.front()) & 0xc0U) == 0x80) text.remove_prefix(1);
  }
  std::string clean;
  clean.reserve(text.size());
  while (!text.empty()) {
    const std::size_t size = character_at(text);
    if (size == 0) {
      clean += '?';
    } else {
      clean += text.substr(0, size);
    }
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return clean;
}

OpResult not_executed(const Error& error) {
  OpResult result;
  result.executed = false;
  result.exit_reason = printable(error.message, 1024);
  switch (error.code) {
    case Errc::kNotFound:
      result.rc = ocf::kNotInstalled;
      result.status = OpStatus::kNotInstalled;
      break;
    case Errc::kDenied:
      result.rc = ocf::kInsufficientPrivileges;
      result.status = OpStatus::kNotInstalled;
      break;
    case Errc::kUnsupported:
      result.rc = ocf::kUnimplemented;
      result.status = OpStatus::kNotSupported;
      break;
    default:
      result.rc = ocf::kNotConfigured;
      result.status = OpStatus::kInvalid;
  }
  return result;
}

void judge(const Operation& op, const ProcessResult& process, bool timed_out, OpResult& result) {
  result.rc = ocf::kGenericError;
  result.exec_time = process.ran;
  result.starved = process.starved;
  result.exit_reason = reason_in(process.errors);
  result.output = printable(process.output.empty() ? process.errors : process.output, kMostOutput);
  if (timed_out) {
    result.status = OpStatus::kTimedOut;
    const std::string said = result.exit_reason.empty() ? last_line(process.errors) : result.exit_reason;
    result.exit_reason =
        fmt::format("{} timed out after {}", op.task,
                    op.timeout.count() % 1000 == 0 ? fmt::format("{}s", op.timeout.count() / 1000)
                                                   : fmt::format("{}ms", op.timeout.count()));
    if (!said.empty()) result.exit_reason += "; its last words: " + said;
    return;
  }
  switch (process.end) {
    case ProcessResult::End::kExited:
      return judge_exit(op, process, result);
    case ProcessResult::End::kFailedToStart:
      return judge_start_failure(process, result);
    case ProcessResult::End::kSignalled:
      result.status = OpStatus::kError;
      if (result.exit_reason.empty())
        result.exit_reason = fmt::format("the agent died of signal {}", process.code);
      return;
    case ProcessResult::End::kKilledByUs:
      result.status = OpStatus::kCancelled;
      result.exit_reason = "the operation was cancelled";
      return;
  }
}

}  // namespace systole::lrmd
