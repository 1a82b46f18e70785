#include "controller/dc/stop_failure_recorder.h"

#include <algorithm>

#include "controller/dc/stop_failure_changes.h"
#include "controller/records/properties.h"
#include "pengine/analysis/stop_failures.h"

namespace systole::controller {
namespace {

constexpr const char* kRecordsSubject = "the stop failure records";

// The DC comes last: where only one node is fenced, the cluster keeps its DC.
std::vector<std::string> fencing_targets(const cib::Document& document, const pengine::Plan& plan) {
  std::vector<std::string> targets;
  for (const pengine::Decision& decision : plan.decisions)
    if (decision.action == "Fence" && decision.fence_action != "on") targets.push_back(decision.from);
  const std::string_view dc = document.root().attribute("dc-uuid").value();
  std::stable_partition(targets.begin(), targets.end(), [&](const std::string& name) {
    return node_state(document, name).attribute("id").value() != dc;
  });
  return targets;
}

}  // namespace

StopFailureRecorder::StopFailureRecorder(Logger log, const cib::Replica& replica, EarlyWrite& writer)
    : log_(std::move(log)), replica_(replica), writer_(writer) {}

bool StopFailureRecorder::admit(const pengine::Plan& plan, WallTime now) {
  const cib::Document& document = replica_.document();
  if (writer_.writing() ||
      writer_.write(record_failed_stops(document, fencing_targets(document, plan)), kRecordsSubject))
    return false;
  log_blocked(now);
  return true;
}

void StopFailureRecorder::revise(bool between_transitions, WallTime now) {
  if (!writer_.writing())
    writer_.write(revise_stop_failure_records(replica_.document(), between_transitions, LocalTime(now)),
                  kRecordsSubject);
}

void StopFailureRecorder::log_blocked(WallTime now) {
  std::set<std::string> causes;
  for (const pengine::BlockedStop& blocked : pengine::blocked_stops(replica_.document(), LocalTime(now))) {
    if (!logged_.contains(blocked.cause)) log_.error("{}. {}", blocked.cause, blocked.remedy);
    causes.insert(blocked.cause);
  }
  logged_ = std::move(causes);
}

}  // namespace systole::controller
