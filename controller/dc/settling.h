// Settling: the DC plans again after each transition, until a plan has no work. This class decides whether a
// plan has any, and notices when the plans go round in a circle. Pure.
//
// It remembers the plans since the last change from outside. One that comes for the third time, with the same
// node attributes, shows a circle. The DC then goes on to the point of the circle at which most instances are
// active, and stays there. From the first repetition on, its transitions run to their end, so that no such
// point is half a switchover.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "pengine/analysis/holdups.h"
#include "pengine/scheduler.h"

namespace systole::controller {

// Why a plan is due.
enum class PlanCause : std::uint8_t {
  kOutside,   // A failure, or a change of the configuration, the membership or the status.
  kAgent,     // A node attribute changed while the transition ran an agent on that node.
  kTime,      // The timer for a recheck.
  kResumed,   // The transition was aborted for one of these causes.
  kFollowUp,  // The transition is complete.
};

class Settling {
 public:
  void note(PlanCause cause);
  // Whether `plan`, which was made from `document`, is to be carried out. If not, see holdup().
  // The actions that are `held`, by index, are no work yet.
  bool admit(const pengine::Plan& plan, const cib::Document& document, LocalTime now,
             const std::vector<bool>& held = {});

  bool following_up() const { return following_up_; }  // Nothing but a complete transition asks for a plan.
  // Whether the running transition is to be aborted for this cause. If not, the plan follows its end.
  bool aborts(PlanCause cause) const { return cause != PlanCause::kAgent || !repeating_; }
  Duration follow_up_delay() const;
  // Of the last plan. None if it was admitted, or had no work.
  const std::optional<pengine::Holdup>& holdup() const { return holdup_; }
  // When the circle is to be tried again at the latest, with PlanCause::kTime.
  std::optional<Duration> retry_after() const;

 private:
  struct Visit {
    std::uint64_t work = 0;     // A hash of the plan's work,
    std::uint64_t state = 0;    // and one of that and the node attributes.
    int active = 0;             // Active instances before the plan. Counted only while `repeating_`.
    bool agents_wrote = false;  // PlanCause::kAgent came during its transition.
  };
  enum class Retry : std::uint8_t { kNever, kAtRecheck, kSoon };

  std::vector<const pengine::Action*> work_of(const std::vector<const pengine::Action*>& free) const;
  bool stops_at(const Visit& visit, std::uint64_t Visit::*likeness,
                const std::vector<const pengine::Action*>& work);
  void check_invariants() const;

  std::vector<Visit> visits_;  // Of the plans that were carried out, oldest first.
  // Actions of the last transition that a plan may ask for again because their effect comes later.
  std::set<std::string> lingering_;
  bool node_leaves_ = false;  // The last transition shut a node down.
  bool following_up_ = false;
  bool repeating_ = false;  // A plan has come for the second time.
  std::optional<pengine::Holdup> holdup_;
  Retry retry_ = Retry::kNever;
  bool retry_due_ = false;
  unsigned retries_ = 0;
};

}  // namespace systole::controller
