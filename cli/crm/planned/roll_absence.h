// A node's time outside the cluster: the stop, the command, the reboot and the start.
#pragma once

#include "admin/session/context.h"
#include "cli/crm/planned/roll_job.h"

namespace systole::crm::roll {

class Absence {
 public:
  // `save` stores the job. No step is taken that it has failed to record.
  Absence(const cli::Context& context, Job& job, std::function<Result<void>()> save)
      : context_(context), job_(job), save_(std::move(save)) {}

  // Stops the cluster on this node. That permits the work until the next boot, or until withdraw().
  void leave(const cib::Document& document, Duration limit);
  void withdraw();
  // Takes the next step of the work, or starts the cluster. False: the cluster runs, and decides what
  // follows.
  bool tend();

 private:
  std::string file(const char* suffix) const { return fmt::format("{}/roll.{}", context_.paths.run, suffix); }
  bool command_runs();
  void look_for_strays();
  Result<void> advance();
  Result<void> launch() const;
  Result<void> reach(Job::Stage stage);

  const cli::Context& context_;
  Job& job_;
  std::function<Result<void>()> save_;
  bool has_started_ = false;
  std::optional<Time> reboot_asked_;
};

}  // namespace systole::crm::roll
