// By when each action of a plan must have ended, if it and all before it take as long as their timeouts
// allow. The count begins at what the cluster has last recorded of the resources concerned, so no observer
// has to remember when it first saw the plan. Pure. Times are Unix seconds.
#pragma once

#include <vector>

#include "pengine/analysis/operation_times.h"
#include "pengine/analysis/service_review.h"
#include "pengine/graph/verified_plan.h"

namespace systole::pengine::engine {

class Deadlines {
 public:
  struct Due {
    std::int64_t by = 0;
    // Of the actions that it waits for, itself included:
    const Action* first = nullptr;    // The one to run now, on the chain that takes longest.
    const Action* fencing = nullptr;  // A fencing or an unfencing.
    const Action* failed = nullptr;   // One that has just failed, and is to be tried again.
    const Run* failure = nullptr;     // That failure; null for a fencing.
  };

  Deadlines(const cib::Document& document, const Cluster& cluster, const VerifiedPlan& made, const Runs& runs,
            const std::vector<FencingRecord>& fencings, const Memory& memory);

  // Of the primitive's planned actions with this task, the last to be due of those that wait for no failed
  // one, or else of all. Null if there is none.
  const Due* of(DefinitionId definition, Task task) const;
  // By when the probes, connections and joining nodes that can hold back the primitive's own actions are
  // done. 0 if there are none.
  std::int64_t of_preliminaries(ResourceId primitive) const;
  // The newest failure of this task, if the cluster may still be at the attempt that follows it; or null.
  const Run* recent_failure(ResourceId primitive, Task task) const;
  // The time after a deadline in which the DC sends the next action and its result is recorded.
  std::int64_t slack() const { return slack_; }

 private:
  void find_families();
  void find_last_events(const cib::Document& document);
  void follow_graph();
  void add_own_time(std::size_t index, Due& due) const;
  void add_fencing_time(const Action& action, Due& due) const;
  ResourceId resource_of(std::size_t index) const;
  std::int64_t due_since(ResourceId primitive) const;

  const Cluster& cluster_;
  const Configuration& config_;
  const VerifiedPlan& made_;
  const Runs& runs_;
  const std::vector<FencingRecord>& fencings_;
  const Memory& memory_;
  std::int64_t slack_ = 0, last_commit_ = 0;
  // Resources whose actions can wait for each other form a family, which one of them stands for.
  Table<ResourceId, ResourceId> families_;
  Table<ResourceId, std::int64_t> last_events_, preliminaries_;  // By family.
  std::vector<Due> due_;                                         // By action.
  Table<DefinitionId, std::vector<std::size_t>> actions_;
};

}  // namespace systole::pengine::engine
