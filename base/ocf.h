// The exit codes of OCF resource agents, and their names as crm_mon prints them.
#pragma once

#include <iterator>

namespace systole {

namespace ocf {
constexpr int kOk = 0, kGenericError = 1, kInvalidArgs = 2, kUnimplemented = 3, kInsufficientPrivileges = 4,
              kNotInstalled = 5, kNotConfigured = 6, kNotRunning = 7, kRunningPromoted = 8,
              kFailedPromoted = 9, kDegraded = 190, kDegradedPromoted = 191;
}

inline const char* ocf_text(int code) {
  static constexpr const char* kNames[] = {"ok",
                                           "error",
                                           "invalid parameter",
                                           "unimplemented feature",
                                           "insufficient privileges",
                                           "not installed",
                                           "not configured",
                                           "not running",
                                           "promoted",
                                           "promoted (failed)"};
  constexpr int kPending = 193, kTimedOut = 198;  // Recorded by the cluster, and never returned by an agent.
  if (code >= 0 && code < std::ssize(kNames)) return kNames[code];
  if (code == ocf::kDegraded) return "ok (degraded)";
  if (code == ocf::kDegradedPromoted) return "promoted (degraded)";
  return code == kPending ? "pending" : code == kTimedOut ? "OCF_TIMEOUT" : "unknown";
}

}  // namespace systole
