#include "daemon/admission.h"

#include <algorithm>

namespace systole::daemon {
namespace {

constexpr Duration kDiskPatience = Seconds(5);  // Then the log says why the node has not joined.

}  // namespace

Result<void> Admission::begin(const std::optional<controller::Absence>& absence,
                              Duration rest_of_boot_delay) {
  if (absence) {
    absence_reason_ = absence->reason;
    join_after(std::max(absence->time, rest_of_boot_delay));
    parts_.log.error("{}", why_absent());
  } else if (rest_of_boot_delay > Duration::zero()) {
    join_after(rest_of_boot_delay);
    parts_.log.notice("{}", why_absent());
  } else if (parts_.make_guard) {
    join_when_guarded();
  } else {
    return parts_.join();
  }
  return {};
}

std::string Admission::why_absent() const {
  if (guard_) return "this node stays out of the cluster: " + guard_->why_waiting();
  return fmt::format(
      "this node stays out of the cluster for up to {} s, {}",
      std::chrono::ceil<Seconds>(absent_until_ - parts_.clock.now()).count(),
      awaits_fencing() ? "so that the others can fence it: " + absence_reason_ : "as SBD_DELAY_START says");
}

Error Admission::refusal() const {
  // The tools take kUnavailable for a node that runs no resources.
  const bool may_be_active = awaits_fencing() || (disks_overdue_ && may_run_resources());
  return {may_be_active ? Errc::kConflict : Errc::kUnavailable, why_absent()};
}

ServiceNotifier::State Admission::state() const {
  if (guard_) return {.awaits_disks = true};
  return {.awaits_fencing = awaits_fencing(), .delayed = !awaits_fencing()};
}

void Admission::join_after(Duration time) {
  absent_until_ = parts_.clock.now() + time;
  parts_.timers.after(time, [this] {
    if (awaits_fencing()) parts_.log.warning("This node still has power, and joins the cluster now");
    if (parts_.make_guard)
      join_when_guarded();
    else
      join_or_end();
  });
}

void Admission::join_when_guarded() {
  guard_ = parts_.make_guard();
  guard_->start([this] { return join_or_end(); });
  parts_.timers.after(kDiskPatience, [this] {
    disks_overdue_ = !joined_;
    if (disks_overdue_) parts_.log.warning("{}", why_absent());
  });
}

bool Admission::join_or_end() {
  const auto joined = parts_.join();
  if (!joined) parts_.join_failed(joined.error());
  joined_ = joined.has_value();
  return joined_;
}

}  // namespace systole::daemon
