// An agent that runs on this host with the environment that the daemon gives it. The cluster's tools, when
// the agent calls them, work on a scratch CIB with this one node, so a running cluster is not changed.
#pragma once

#include <list>
#include <memory>

#include "admin/session/context.h"
#include "cli/agent/descendants.h"
#include "cli/agent/exercise.h"
#include "cli/tool/scratch_directory.h"
#include "lrmd/environment.h"

namespace systole::cli::agent {

class LocalSubject final : public Subject {
 public:
  enum class Shows { kNothing, kOutput, kTrace };  // Of each action, on standard error.
  struct Settings {
    std::string path;      // Absolute.
    std::string instance;  // The resource's name.
    Shows shows = Shows::kNothing;
    bool uses_daemon = false;  // An agent that connects to this node's daemon itself may do so.
  };

  static Result<std::unique_ptr<LocalSubject>> create(const Context& context, Settings settings);

  Result<Answer> run(const Call& call) override;
  bool has_promotion_score() override;
  std::vector<Process> survivors(Origin origin, Milliseconds patience) override;
  Result<void> kill_service() override;

 private:
  struct Run {
    Origin origin = Origin::kAnyAction;
    Descendants descendants;
  };

  LocalSubject(const Context& context, Settings settings)
      : context_(context), settings_(std::move(settings)), scratch_(context) {}
  Result<lrmd::Environment> environment_for(const Call& call, const lrmd::Environment& inherited) const;
  void show(const Call& call, const Result<ProgramEnd>& end, const std::string& trace) const;

  const Context& context_;
  Settings settings_;
  ScratchDirectory scratch_;
  std::string cib_file_;
  lrmd::Environment inherited_;
  std::list<Run> runs_;
};

}  // namespace systole::cli::agent
