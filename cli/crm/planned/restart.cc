#include "cli/crm/planned/restart.h"

#include "admin/changes/forecast.h"
#include "admin/operations/disruption/rolling_restart.h"
#include "admin/operations/restart.h"
#include "admin/session/host.h"
#include "base/advised_timeouts.h"
#include "cli/crm/commit.h"
#include "cli/crm/consent.h"
#include "cli/crm/support/waiting.h"
#include "cli/tool/signal_trap.h"
#include "report/status/cluster_votes.h"

namespace systole::crm {
namespace {

Result<RollingPlan> plan_from_cluster(Shell& shell, const std::string& resource) {
  const auto info = shell.cluster_info();
  if (!info) return fail(Errc::kUnsupported, "a rolling restart needs a running cluster");
  if (info->partial_view) return fail(Errc::kDenied, "{}", kCannotPredict);
  return shell.fresh_document().and_then([&](const cib::Document& live) {
    return plan_rolling_restart(live, resource, local_time(shell.context().now()), cli::present_of(*info));
  });
}

// The agent needs a moment to check a configuration file that has just been changed or corrected.
Result<RollingPlan> plan_after_checks(Shell& shell, const std::string& resource) {
  constexpr Seconds kChecksLag{3};
  auto plan = plan_from_cluster(shell, resource);
  if (!plan && plan.error().code != Errc::kInvalidConfig) return plan;
  cli::sleep_for(kChecksLag);
  return plan_from_cluster(shell, resource);
}

bool restart_database(Shell& shell, const std::string& resource) {
  const auto plan = plan_after_checks(shell, resource);
  if (!plan) return shell.error("nothing was restarted: " + plan.error().message);
  shell.out(plan->text());
  if (!consents(shell, {.moved = {plan->clone}}, nullptr, "Begin")) return false;
  const cli::SignalTrap trap;
  const RollingPorts ports{.now = [&] { return local_time(shell.context().now()); },
                           .tell = [&](const std::string& sentence) { shell.info(sentence); },
                           .pause =
                               [&](Duration time) {
                                 shell.context().console->flush();
                                 cli::sleep_for(time);
                                 return !cli::SignalTrap::take();
                               }};
  const auto done = restart_rolling(**shell.session(), *plan, ports);
  return done || shell.error("the rolling restart is incomplete: " + done.error().message);
}

}  // namespace

bool run_restart(Shell& shell, const Invocation& call) {
  Words resources = call.args;
  const bool rolling = std::erase(resources, "--rolling") > 0;
  if (resources.empty() || (rolling && resources.size() > 1)) return shell.usage(call);
  if (!shell.live()) return shell.error("a restart needs a running cluster");
  auto live = shell.fresh_document();
  if (!live) return shell.error(live.error());
  if (rolling && database_to_roll(*live, resources.front(), local_time(shell.context().now())))
    return restart_database(shell, resources.front());
  auto change = prepare(shell, std::move(*live), Restart{resources, "", rolling});
  if (!change) return shell.error(change.error().message);
  if (!shell.report(change->notes) || !commit_change(shell, *change)) return false;
  shell.info(fmt::format("ordering {} to restart", join(resources, " ")));
  shell.context().console->flush();
  WaitReporter reporter(shell);
  const auto done =
      restart_and_watch(**shell.session(), *change->order<Restart>(), kLongestAdvisedTimeout + Seconds(60),
                        [&](const std::string& progress) { reporter.report(progress); });
  return done ? shell.settle() : shell.error(done.error().message);
}

}  // namespace systole::crm
