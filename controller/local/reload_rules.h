// ReloadRules: which parameter changes an agent can apply by reload-agent, according to its metadata.
//
// A result that leaves a resource active records the parameters that need a restart, with their digest. When
// only other parameters change, the scheduler plans a reload. Without that record every change is a restart.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "base/lifetime.h"
#include "base/ports.h"
#include "controller/messages.pb.h"
#include "controller/records/results.h"
#include "lrmd/executor.h"

namespace systole::controller {

struct AgentParameters {
  std::set<std::string> reloadable, others;
};
// Nothing if the agent has no reload-agent action or no reloadable parameter.
std::optional<AgentParameters> reload_support(std::string_view metadata);
// Parameters that the metadata does not list need a restart.
RestartRecord restart_record(const AgentParameters& agent, const std::map<std::string, std::string>& given);

class ReloadRules {
 public:
  // How long results wait for an agent's first metadata.
  static constexpr Duration kPatience = Seconds(1);

  // `settled` is called whenever pending() may have become false for an agent.
  ReloadRules(Timers& timers, lrmd::Executor& executor, std::function<void()> settled);
  ReloadRules(const ReloadRules&) = delete;
  ReloadRules& operator=(const ReloadRules&) = delete;

  // Whether a successful result of this action carries a RestartRecord.
  static bool concerns(const wire::Action& action);
  // Reads the metadata of the action's agent, again if the agent has been replaced.
  void learn(const wire::Action& action);
  bool pending(const wire::Action& action) const;
  std::optional<RestartRecord> record_for(const wire::Action& action) const;
  // The same metadata has the agent's advised timeouts. They are empty until it has been read.
  AdvisedTimeouts advice_for(const wire::Action& action) const;

 private:
  struct Agent {
    std::string metadata;
    std::optional<AgentParameters> parameters;
    AdvisedTimeouts advice;
    bool asking = false;
    bool pending = true;
  };
  void answered(const std::string& name, const Result<std::string>& metadata);
  void settle(Agent& agent);

  Timers& timers_;
  lrmd::Executor& executor_;
  std::function<void()> settled_;
  std::map<std::string, Agent> agents_;  // By "provider:type".
  Lifetime alive_;
};

}  // namespace systole::controller
