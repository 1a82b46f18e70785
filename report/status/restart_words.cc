#include "report/status/restart_words.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/shell_quoted.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

using cib::restarts::Rollout;

std::string listed(const Rollout::Nodes& nodes) { return fmt::to_string(fmt::join(nodes, ", ")); }

std::string state_text(const Rollout& rollout) {
  const char* state = rollout.state == Rollout::State::kHalted   ? "has halted"
                      : rollout.state == Rollout::State::kPaused ? "has paused"
                                                                 : "is under way";
  std::string text = fmt::format("the rollout of {} {}: {}", rollout.clone, state, rollout.reason);
  if (!rollout.renewed.empty() && rollout.state != Rollout::State::kHalted)
    text += ". The new version runs on " + listed(rollout.renewed);
  if (rollout.waiting.empty()) return text;
  text += ". The old version still runs on " + listed(rollout.waiting);
  if (rollout.state != Rollout::State::kGoesOn)
    text += ", and an instance that fails or restarts there gets the new one";
  return text;
}

std::string remedy_of(const Rollout& rollout) {
  const std::string clone = shell_quoted(rollout.clone);
  std::string remedy = fmt::format(
      "see crm explain {0} and crm resource logs {0}. {1}, and run crm resource cleanup {0}", clone,
      rollout.asked > 0
          ? "Put a working program back"
          : "Go back with crm configure undo VERSION, which crm history log shows. Or mend the cause");
  // Only if the fault may be the node's, and never for the last instance that serves.
  if (rollout.asked == 0 && rollout.waiting.size() > 1 && rollout.renewed.empty() &&
      std::ranges::includes(rollout.excused, rollout.tried))
    remedy += fmt::format(". To try the new version on another node: crm_resource --restart -r {} -N {}",
                          clone, shell_quoted(*rollout.waiting.begin()));
  return remedy;
}

}  // namespace

RestartProgress progress_of(const Rollout& rollout) {
  return {rollout.clone, printable(state_text(rollout)),
          rollout.state == Rollout::State::kHalted ? printable(remedy_of(rollout)) : ""};
}

std::vector<RestartProgress> restart_progress(const cib::Document& document) {
  const cib::restarts::Notes notes = cib::restarts::read(document);
  std::map<std::string, Rollout::Nodes> asked;
  for (const cib::restarts::Request& request : notes.requests)
    if (!request.rolling) asked[request.subject].insert(request.node);
  std::vector<RestartProgress> all;
  all.reserve(asked.size() + notes.rollouts.size());
  for (const auto& [subject, nodes] : asked)
    all.push_back({subject, printable(fmt::format("{} is being restarted on {}", subject, listed(nodes)))});
  for (const Rollout& rollout : notes.rollouts) all.push_back(progress_of(rollout));
  return all;
}

}  // namespace systole::cli
