// Tracker: decides from successive evaluations of health which incidents begin and which end. Pure.
//
// Findings with one cause are one incident, which lists the others as its effects. A wrong finding gets no
// incident only while an open one lists it and it still follows that one's cause, so nothing is hidden.
//
// To drive it, call judge() with each evaluation and with the incidents that are open. Add Decision::begun to
// those, merge Decision::eased into them, and remove Decision::ended from them. Evaluate again at
// Decision::due, at the latest. The tracker itself remembers only for how long it has seen or missed a
// finding, so a new one, as on another node, decides the same a few seconds later.
#pragma once

#include <set>
#include <vector>

#include "controller/health/incident.h"

namespace systole::controller::health {

// One evaluation, and what it can vouch for. Findings and incidents outside that are left alone.
struct Evaluation {
  std::vector<Finding> findings;
  bool of_cluster = false;           // The findings without a host, except for those of the next line.
  bool of_secrets = false;           // Missing secrets, and the keys of remote nodes.
  std::set<std::string> hosts = {};  // The findings of these hosts.
  // Of a partition without quorum or DC, or of a health check that has failed. It ends nothing, and of the
  // cluster's findings it begins only that quorum or a DC is missing: the services may run elsewhere.
  bool partial = false;
};

class Tracker {
 public:
  // For how long a finding must be wrong before its incident begins. A link fails some seconds before its
  // node is known to be lost, and a node that starts or is about to be fenced has no quorum for a while.
  static constexpr Seconds kBeginAfter{2}, kHostBeginAfter{10}, kNoQuorumBeginAfter{15};
  static constexpr Seconds kEndAfter{10};  // For how long it must be gone before the incident ends.
  // For how long an outage lasts on while health only notes it, as it does when a start is under way.
  static constexpr Seconds kLongestNote{300};
  static constexpr Seconds kDoublingAlarms{
      120};  // For how long the note that a service ran twice counts as wrong.

  struct Ending {
    std::string id;
    WallTime until;
  };
  struct Decision {
    std::vector<Incident> begun;  // Each with `since`, and without an id.
    std::vector<Incident> eased;  // Open ones, of which further effects are over.
    std::vector<Ending> ended;
    std::optional<Time> due;  // When an unchanged evaluation would begin or end something.
  };
  Decision judge(const Evaluation& evaluation, const std::vector<const Incident*>& open, Time now,
                 WallTime wall);

 private:
  class Judgement;
  struct Appearing {
    Time first, last;  // At which it was wrong.
  };
  struct Vanishing {
    Time not_wrong;
    std::optional<Time> gone;
  };
  std::map<std::string, Appearing> appearing_;  // By subject.
  std::map<std::string, Vanishing> vanishing_;  // By id.
  std::map<std::string, Time> gone_effects_;    // By subject: since when.
};

}  // namespace systole::controller::health
