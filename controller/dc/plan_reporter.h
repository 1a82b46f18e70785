// PlanReporter: what the DC tells of its plans. It logs them, has their inputs saved, and keeps the holdups
// (pengine/analysis/holdups.h) in the status section equal to those of the last plan.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/log.h"
#include "controller/node.h"
#include "pengine/analysis/holdups.h"

namespace systole::controller {

class PlanReporter {
 public:
  struct Effects {
    std::function<void(cib::Op, const char* what, bool wait)> submit;  // wait: no plan before it is applied.
    std::function<bool()> acting;                                      // As the DC.
    std::function<LocalTime()> local_now;
  };
  struct Use {
    int transition = 0;  // 0: the plan is not carried out.
    std::string cause;
    bool follow_up = false;  // Only a complete transition has caused it.
    std::optional<pengine::Holdup> holdup;
  };
  PlanReporter(Logger log, NodeLife self, const cib::Replica& replica, SchedulerPort& scheduler,
               Effects effects);
  PlanReporter(const PlanReporter&) = delete;
  PlanReporter& operator=(const PlanReporter&) = delete;
  PlanReporter(PlanReporter&&) = delete;
  PlanReporter& operator=(PlanReporter&&) = delete;
  ~PlanReporter() = default;

  // Of the plan that has just come from the scheduler.
  void report(const pengine::Plan& plan, const Use& use);
  // Its transition has ended with these nodes not fenced or not unfenced, and no further attempt is
  // scheduled.
  void fencing_abandoned(const std::vector<std::string>& not_fenced,
                         const std::vector<std::string>& not_unfenced);

 private:
  bool take(std::vector<pengine::Holdup> holdups);
  void saved(const std::string& path);
  void publish();

  Logger log_;
  NodeLife self_;
  const cib::Replica& replica_;
  SchedulerPort& scheduler_;
  Effects effects_;
  pengine::HoldupReport report_;
  pengine::HoldupReport last_saved_;  // Since the cluster last came to rest without a holdup.
  std::shared_ptr<bool> saving_;      // Lives as long as the name of the input of `report_` is waited for.
};

}  // namespace systole::controller
