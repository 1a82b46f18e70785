// Rehearsal: lets the shell run a command against a copy of the CIB, and records what it asks of the cluster.
// A preview shows the result; a confirmation rehearses again and then sends what was recorded.
#pragma once

#include <functional>
#include <optional>

#include "cli/crm/shell.h"

namespace systole::web {

class Rehearsal {
 public:
  // `context` supplies paths and time. `cluster` answers the questions that a CIB cannot, such as agents'
  // metadata.
  Rehearsal(cli::Context context, cli::Session& cluster, cib::Document live, cli::ClusterInfo info);
  Rehearsal(const Rehearsal&) = delete;
  Rehearsal& operator=(const Rehearsal&) = delete;

  // Runs `command` in a shell of its own. The error has one line for each message of the shell.
  Result<void> run(const std::function<bool(crm::Shell&)>& command);

  const cib::Document& before() const { return before_; }
  const cib::Document& after() const {
    return after_;
  }  // As the cluster would have it, before any transition.
  const cli::ClusterInfo& info() const { return info_; }
  const std::vector<std::string>& warnings() const { return warnings_; }
  const std::vector<std::string>& notes() const { return notes_; }
  const std::string& fence_target() const { return fence_target_; }  // Empty: none.

  // Asks the daemon whether it would accept the change of the configuration from this user.
  Result<void> check();
  // Sends everything. kOld, with nothing done, if the configuration has changed since the copy was taken.
  Result<void> perform();

 private:
  class Stage;  // The shell's Session.

  Result<void> send_patch();

  cli::Context context_;
  cli::Session& cluster_;
  cib::Document before_, after_;
  cli::ClusterInfo info_;
  std::vector<std::string> warnings_, notes_;
  std::string fence_target_;
  std::optional<cib::Op> patch_;
  std::vector<std::function<Result<void>()>> requests_;  // After the patch.
};

}  // namespace systole::web
