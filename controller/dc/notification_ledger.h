// NotificationLedger: keeps the CIB's list of owed notifications (pengine/observed/announcements.h) in step
// with the transition that runs. Pure: it returns the changes, and its owner submits them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/ops/ops.h"
#include "pengine/scheduler.h"

namespace systole::controller {

class NotificationLedger {
 public:
  // `graph` was planned from `document` and begins now. Lists what its post-notifications announce, keeps
  // what is still under way or waits for its clone to be managed or probed again, and drops the rest.
  std::optional<cib::Op> begin(const pengine::Graph& graph, const cib::Document& document, LocalTime now);
  // An action of that graph has ended, in whatever way. The last call of a round removes the round's entries.
  std::optional<cib::Op> ended(int action);

  // Fencing has stopped what ran on `node`. The history will not show that once the node is back.
  static std::vector<cib::Op> fenced(const std::string& node, const cib::Document& document);

 private:
  struct Round {
    std::vector<std::string> entries;  // Their ids.
    unsigned calls = 0;                // That have not ended.
  };
  std::vector<Round> rounds_;
  std::map<int, std::size_t> round_of_;  // By the index of a call that has not ended.
};

}  // namespace systole::controller
