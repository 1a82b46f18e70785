#include "cli/crm/support/waiting.h"

#include <chrono>
#include <utility>

#include "admin/operations/restart.h"
#include "base/advised_timeouts.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/verdict/slow_actions.h"
#include "report/format/output.h"
#include "report/status/cluster_view.h"
#include "report/status/fencing_words.h"

namespace systole::crm {
namespace {

// The time that is left is not named, because it would make every report a new one.
Words awaited_fencings(const std::vector<cli::FenceEvent>& events) {
  Words phrases;
  for (const cli::FenceEvent& event : events) {
    if (!event.pending()) continue;
    phrases.push_back("the fencing of " + event.target);
    if (event.wait != cli::FenceWait::kNone)
      phrases.back() += fmt::format(" (which waits for {})", cli::wait_text(event.wait, event.target));
  }
  return phrases;
}

// An operation that was under way on a lost node stays pending in its history, and nobody waits for it.
Words awaited_operations(const cli::ClusterView& view) {
  Words phrases;
  for (const cli::HistoryView& history : view.history)
    for (const cli::OperationView& op : history.operations)
      if (const cli::NodeStatus* node = view.node(op.node); op.status == "pending" && node && node->online)
        phrases.push_back(
            fmt::format("the {} of {} on {}", op.name(), cib::configured_id(op.resource), op.node));
  return phrases;
}

std::string awaited_text(cli::Session& session, WallTime now) {
  Words phrases = session.fence_history().transform(awaited_fencings).value_or(Words());
  if (const auto document = session.document())
    phrases.append_range(awaited_operations(cli::view_cluster(*document, now)));
  constexpr std::size_t kMostNamed = 5;
  if (const std::size_t count = phrases.size(); count > kMostNamed) {
    phrases.resize(kMostNamed);
    phrases.push_back(fmt::format("and {} more", count - kMostNamed));
  }
  if (!phrases.empty()) return join(phrases, ", ");
  const auto info = session.info();
  if (!info) return "the cluster";
  return info->dc.empty() ? "the cluster to have a DC"
                          : fmt::format("the DC {} to finish its work", info->dc);
}

// Whether the DC waits for an action that is still within its timeout.
bool has_action_in_time(cli::Session& session, WallTime now) {
  const auto document = session.document();
  return document &&
         document->section("status").child(pengine::kSlowActionList).find_child([&](pugi::xml_node action) {
           return action.attribute("until").as_llong() > epoch_seconds(now);
         });
}

Result<void> wait_idle_unless(Shell& shell, Seconds limit, const std::function<bool()>& has_other_wait) {
  constexpr Seconds kReportEvery{2};
  WaitReporter reporter(shell);
  for (const auto end = std::chrono::steady_clock::now() + limit;; reporter.report()) {
    auto idle = (*shell.session())->wait_idle(kReportEvery);
    if (idle || idle.error().code != Errc::kTimeout) return idle;
    if (has_other_wait()) return {};
    if (const auto now = std::chrono::steady_clock::now();
        now >= end + kLongestAdvisedTimeout ||
        (now >= end && !has_action_in_time(**shell.session(), shell.context().now())))
      return fail(Errc::kTimeout, "no result within {} s; the operation may still complete",
                  (now - end + limit) / Seconds(1));
  }
}

}  // namespace

void WaitReporter::report(const std::string& rollout) {
  if (rollout.empty() && !shell_.options().wait) return;
  const std::string text =
      rollout.empty()
          ? "Waiting for " + cli::printable(awaited_text(**shell_.session(), shell_.context().now()))
          : "Waiting, because " + rollout;
  if (std::exchange(said_, text) == text) return;
  shell_.context().console->flush();
  shell_.context().console->err(text + "\n");
}

Result<void> wait_idle_and_report(Shell& shell, Seconds limit) {
  return wait_idle_unless(shell, limit, [] { return false; });
}

Result<void> wait_for_rollouts(Shell& shell, const std::vector<cib::restarts::Rollout>& before,
                               const std::set<std::string>& named, Seconds limit) {
  using cib::restarts::Rollout;
  std::set<std::string> clones;
  const auto is_chosen = [&](const Rollout& rollout) {
    return clones.contains(rollout.clone) || std::ranges::none_of(before, [&](const Rollout& old) {
             return old.clone == rollout.clone && old.since == rollout.since &&
                    old.version == rollout.version;
           });
  };
  const auto has_rollout = [&] {
    const auto document = (*shell.session())->document();
    if (!document) return false;
    for (const std::string& word : named)
      clones.emplace(cib::top_resource(cib::find_resource(*document, word)).attribute("id").value());
    return std::ranges::any_of(cib::restarts::read(*document).rollouts, [&](const Rollout& rollout) {
      return is_chosen(rollout) && rollout.state != Rollout::State::kPaused;
    });
  };
  // A version that fails its check is tried again and again, so the cluster may never be idle.
  for (WaitReporter reporter(shell);;) {
    if (auto idle = wait_idle_unless(shell, limit, has_rollout); !idle || !has_rollout()) return idle;
    if (auto ended = await_rollouts(**shell.session(), is_chosen, Duration::max(),
                                    [&](const std::string& progress) { reporter.report(progress); });
        !ended)
      return ended;
  }
}

}  // namespace systole::crm
