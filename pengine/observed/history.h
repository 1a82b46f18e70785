// The operation history of the status section, typed and in order of time. The texts point into the document.
#pragma once

#include <cstdint>
#include <pugixml.hpp>
#include <string_view>
#include <vector>

#include "pengine/config/basics.h"

namespace systole::pengine::engine {

// The executor's own verdicts (op-status).

namespace op_status {
constexpr int kPending = -1, kDone = 0, kCancelled = 1, kNotSupported = 3, kError = 4, kErrorHard = 5,
              kErrorFatal = 6, kNotInstalled = 7, kNotConnected = 8, kNoDevice = 10, kNoSecrets = 11;
}

// The attribute of an entry that marks the failure of a recurring monitor while its resource was managed.
inline constexpr const char* kNeedsRecovery = "needs-recovery";
// The attribute of an entry that stands for an action whose daemon ended before its result: that action.
inline constexpr const char* kInterrupted = "interrupted";
// The attribute of an entry that is recorded as a failed start, but was a failed reload.
inline constexpr const char* kFailedReload = "failed-reload";
// Attributes of a monitor's entry: OpResult::failed_checks, and OpResult::failing_for in milliseconds.
inline constexpr const char* kFailedChecks = "failed-checks";
inline constexpr const char* kFailingFor = "failing-for";
// Attributes of the entry of a start or a monitor: the members of OpResult::check.
inline constexpr const char* kImpairment = "impairment";
inline constexpr const char* kImpairmentLasts = "impairment-lasts";
inline constexpr const char* kCertificateExpires = "certificate-expires";
inline constexpr const char* kProgramEnded = "program-ended";
// The attribute of a failure that its node takes back by itself when the cause has passed.
inline constexpr const char* kClearsItself = "clears-itself";

// One lrm_rsc_op.
struct Entry {
  pugi::xml_node xml;
  std::string_view operation;
  Task task = Task::kOther;
  Milliseconds interval{0};
  int call = -1, exit_code = 0, status = op_status::kDone;
  std::int64_t time = 0;  // Unix seconds by the node's clock; 0: unknown.
  const char* key = "";   // transition-key: "action:transition:expected exit code:DC".
  const char* digest = "";
  bool last_failure = false;  // It is kept beside later entries until the failure is cleared.

  bool pending() const { return status == op_status::kPending; }
  bool recurring() const { return interval.count() > 0; }
  bool probe() const { return task == Task::kMonitor && !recurring(); }
  int expected() const;  // The exit code that the DC expected.
  std::string_view text(const char* attribute) const { return xml.attribute(attribute).value(); }
};

// Replaces `entries` by those of an lrm_resource, oldest first, without notifications and what was cancelled.
void read_entries(pugi::xml_node history, std::vector<Entry>& entries);

// Whether `a` happened after `b`, which may be of another node. One DC's transitions tell that for certain;
// between two DCs only the clocks do.
bool is_later(const Entry& a, const Entry& b);
bool in_one_transition(const Entry& a, const Entry& b);

}  // namespace systole::pengine::engine
