// DlmPatience: how long dlm_stonith leaves a failed node to the cluster before it has the node fenced itself.
// Pure: time is passed in.
#pragma once

#include <utility>

#include "base/time.h"

namespace systole::cli {

class DlmPatience {
 public:
  // The DC's own request has the delays that decide a race of two nodes, so it gets time to come first.
  static constexpr Seconds kForDc{5};
  // If Corosync has the node, dlm_controld ends the matter itself: it expels the node, or sees it return
  // clean.
  static constexpr Seconds kForMember{60};

  struct Seen {
    bool present = false;  // Corosync has the node as a member.
    bool being_fenced = false;
    bool quorate = true;
  };

  explicit DlmPatience(Time now) : quiet_since_(now) {}

  bool is_over(const Seen& seen, Time now) {
    const bool came_or_went = std::exchange(was_present_, seen.present) != seen.present;
    if (seen.being_fenced || !seen.quorate || came_or_went) restart(now);
    return now - quiet_since_ >= (seen.present ? kForMember : kForDc);
  }
  void restart(Time now) { quiet_since_ = now; }

 private:
  Time quiet_since_;  // Nobody has been fencing the node since.
  bool was_present_ = false;
};

}  // namespace systole::cli
