// An action that changes the role ends the keeper first, so only one process acts at a time.
#include "agents/postgresql/actions.h"

#include <sys/mman.h>
#include <syslog.h>

#include "agents/postgresql/archive/archiver.h"
#include "agents/postgresql/environment.h"
#include "agents/postgresql/keeper.h"
#include "agents/postgresql/sentry.h"
#include "agents/postgresql/stopped.h"
#include "agents/postgresql/tester.h"
#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

using Role = Instance::Role;

Ocf refuse(const Error& error) {
  exit_reason(error.message);
  switch (error.code) {
    case Errc::kInvalidArgument:
      return Ocf::kNotConfigured;
    case Errc::kInvalidConfig:
      return Ocf::kInvalidArguments;
    case Errc::kNotFound:
    case Errc::kUnsupported:
      return Ocf::kNotInstalled;
    case Errc::kDenied:
      return Ocf::kPermission;
    default:
      return Ocf::kGeneric;
  }
}

// After the checks, an error says nothing about the node or the configuration.
Ocf outcome(const Result<void>& result) {
  if (!result) exit_reason(result.error().message);
  return result ? Ocf::kSuccess : Ocf::kGeneric;
}

Result<void> check_clone() {
  if (number_parameter("CRM_meta_promoted_max", 0, 1) != 1 ||
      number_parameter("CRM_meta_clone_node_max", 1, 1000) != 1 ||
      boolean_parameter("CRM_meta_globally_unique", false))
    return fail(
        Errc::kInvalidArgument,
        "it must be in a clone with promotable=true, one promoted instance and one instance on each node");
  return {};
}

std::string why_not_promoted(const Report& report) {
  const std::string& silence =
      report.obstacle == Obstacle::kNoAnswer ? report.detail : report.checks.login_error;
  return silence.empty() ? "it is not certain that this copy is the newest; see crm cluster health"
                         : "the agent cannot query PostgreSQL: " + silence;
}

class Action {
 public:
  Ocf run(std::string_view name) {
    if (name == "monitor") return monitor();
    if (name == "validate-all") return validate();
    const auto lock = instance_.lock_keeper(timeout_ / 10);  // So that the sentry starts no keeper meanwhile.
    if (name == "stop") return stop();
    if (name == "start") return start();
    const auto layout = instance_.layout();
    if (!layout) return refuse(layout.error());
    if (instance_.role() == Role::kStopped) return Ocf::kNotRunning;
    if (name == "reload") return outcome(instance_.take_parameters());
    return outcome(name == "promote" ? promote(*layout) : demote(*layout));
  }

 private:
  // The moment at which this share of the action's timeout has passed.
  Time after(int percent) const { return began_ + timeout_ * percent / 100; }

  Ocf validate() const {
    if (const auto read = read_parameters(); !read) return refuse(read.error());
    if (::getuid() != 0) return Ocf::kSuccess;
    const auto checked = find_layout().and_then(
        [&](const Layout& layout) { return check_installation(layout, 2, after(90)); });
    return checked ? Ocf::kSuccess : refuse(checked.error());
  }

  Result<ClusterView> read_cluster(Time deadline) {
    auto view = link_.read();
    for (; !view && view.error().code == Errc::kUnavailable && clock_now() < deadline; view = link_.read())
      pause_for(Milliseconds(50));
    return view;
  }

  // The primary waits for this node until it hears that its life has ended, so a failure is tried again.
  void tell_stopped(const Layout* layout, Time deadline) {
    auto told = publish_stopped(instance_, link_, layout);
    for (; !told && told.error().code != Errc::kUnsupported && clock_now() < deadline;
         told = publish_stopped(instance_, link_, layout))
      pause_for(Milliseconds(100));
    if (!told && told.error().code != Errc::kUnsupported)
      say("The cluster was not told of this copy: " + told.error().message);
  }

  Ocf start() {
    if (instance_.role() != Role::kStopped) return monitor() == Ocf::kGeneric ? Ocf::kGeneric : Ocf::kSuccess;
    if (const auto usable = check_disk(); !usable) return outcome(usable);
    const auto view = read_cluster(after(30));
    if (!view) return refuse(view.error());
    const auto layout =
        read_parameters().and_then([](const Parameters&) { return check_clone(); }).and_then(find_layout);
    if (!layout) return refuse(layout.error());
    const auto refusal = instance_.refusal();
    if (const auto cleared = instance_.set_refusal(std::nullopt); !cleared) return outcome(cleared);
    // On a slow machine, the keeper checks the configuration and starts the server.
    const auto checked = check_installation(*layout, view->copies(), after(25));
    if (!checked && checked.error().code != Errc::kTimeout) return refuse(checked.error());
    if (!checked && refusal) return refuse({Errc::kInvalidConfig, *refusal});
    while (instance_.other_user(*layout) && clock_now() < after(60)) pause_for(Milliseconds(100));
    if (const auto other = instance_.other_user(*layout))
      return outcome(fail(Errc::kExists, "the resource {} uses {} already", *other, layout->data.string()));
    return outcome(stop_postmaster(*layout, timeout_ / 4)
                       .and_then([&] { return instance_.begin(*layout, Role::kReplica); })
                       .and_then([&] { return instance_.set_unchecked(!checked); })
                       .and_then([&] { return await_disk(); })
                       .and_then([&] { return run_as_replica(*layout); }));
  }

  Result<void> keep(Process process) {
    return instance_.runs(process) ? Result<void>() : instance_.start(process);
  }
  Result<void> keep_watch() {
    return (instance_.is_stuck(Process::kSentry) ? instance_.end(Process::kSentry) : Result<void>())
        .and_then([&] { return keep(Process::kTester); })
        .and_then([&] { return keep(Process::kSentry); });
  }

  bool is_disk_hanging() const { return instance_.disk().state() == Disk::kHangs; }

  Result<void> check_disk() const {
    const DiskFacts disk = instance_.disk();
    if (!is_sick(disk.state())) return {};
    return fail(Errc::kIo, "the database's disk {} ({})", disk.state() == Disk::kHangs ? "hangs" : "fails",
                disk.problem);
  }

  // A server that is started on a hanging disk cannot be stopped, so its node would be fenced after every
  // boot.
  Result<void> await_disk() {
    for (;; pause_for(Milliseconds(2))) {
      if (auto kept = keep_watch(); !kept) return kept;
      if (const auto test = instance_.disk_test();
          (test && test->began == Time()) || clock_now() >= after(70))
        return check_disk();
    }
  }

  // It does not wait for a recovery, unless PostgreSQL has died in its last one.
  Result<void> run_as_replica(const Layout& layout) {
    const bool suspect = instance_.deaths() > 1 && !instance_.is_unchecked();
    const auto settled = [&](const Decision& decision) {
      return !suspect || decision.report.state != State::kRecovering;
    };
    Keeper keeper(instance_, layout);
    if (instance_.is_unchecked()) keeper.leave_start_to_keeper();
    const auto decision = keeper.run_until(after(70), settled);
    if (const auto failure = instance_.failure()) {
      // The cluster starts it again only after a cleanup, which deserves one more try.
      if (instance_.deaths() >= kMostDeaths) (void)instance_.set_deaths(kMostDeaths - 1);
      return fail(Errc::kIo, "{}", *failure);
    }
    if (!decision && decision.error().code != Errc::kUnavailable) return fail(decision.error());
    return instance_.start(Process::kKeeper);
  }

  // See Decision::lowers_limits. If time is short, the report shows a pending restart instead.
  Result<void> restart_without_options(const Layout& layout) const {
    const auto environment = read_environment(layout, instance_.parameters().environment);
    if (!environment || clock_now() > after(30)) return {};
    return stop_postmaster(layout, timeout_ / 4)
        .and_then([&] { return start_postmaster(layout, {}, *environment, after(70)); })
        .transform([&] {
          while (!find_postmaster(layout).value_or(Postmaster{.ready = true}).ready &&
                 clock_now() < after(80))
            pause_for(Milliseconds(10));
        });
  }

  Result<void> promote(const Layout& layout) {
    if (auto ended = instance_.end(Process::kKeeper); !ended) return ended;
    const auto promoted = [&]() -> Result<void> {
      Keeper keeper(instance_, layout);
      if (instance_.is_unchecked()) keeper.leave_start_to_keeper();
      while (instance_.role() != Role::kPrimary) {
        if (const auto begun = keeper.begin_attempt(); !begun) say(begun.error().message);
        const auto decision = keeper.run_until(after(50), [](const Decision& each) {
          return each.promotion ||
                 (each.report.state != State::kRecovering && each.report.obstacle != Obstacle::kNone) ||
                 each.source || !each.report.checks.login_error.empty();
        });
        if (!decision) return fail(decision.error());
        if (auto usable = check_disk(); !usable) return usable;
        if (!decision->promotion) return fail(Errc::kDenied, "{}", why_not_promoted(decision->report));
        if (auto recorded = keeper.record_promotion(*decision->promotion, decision->report.dormant);
            !recorded && clock_now() >= after(50))
          return recorded;
        if (instance_.role() != Role::kPrimary) pause_for(Milliseconds(200));
      }
      // From here on the promotion cannot be taken back, and the keeper finishes it if it takes long.
      const auto decision = keeper.run_until(after(70), [&](const Decision& each) {
        return each.report.state != State::kPromoting ||
               (each.step == Decision::Step::kResume && instance_.is_unchecked());
      });
      if (decision && !decision->report.is_primary())
        return fail(Errc::kIo, "{}", instance_.failure().value_or("another node has been promoted"));
      return decision && decision->lowers_limits ? restart_without_options(layout) : Result<void>();
    }();
    const auto kept = instance_.start(Process::kKeeper);
    return promoted ? kept.and_then([&] { return instance_.end_attempt(); }) : promoted;
  }

  // The instance has failed, and its disk has hung beyond the limit. To wait for an orderly end would only
  // delay the failover.
  bool is_hopeless() const {
    return instance_.failure() && instance_.disk().waiting >= instance_.parameters().policy.disk_timeout;
  }
  Result<void> end_keeper() {
    return is_hopeless() ? instance_.end(Process::kKeeper, Seconds(1)) : instance_.end(Process::kKeeper);
  }

  // A copy that the cluster has never run stays as it was.
  Result<void> shut_down(const Layout& layout) {
    return stop_postmaster(layout, is_hopeless() ? Duration() : after(60) - clock_now()).transform([&] {
      if (is_disk_hanging() || !stored_record(layout)) return;
      for (const Result<void>& done : {make_replica(layout), begin_archiving(instance_, layout)})
        if (!done) say(done.error().message);
    });
  }

  // Waits until each replica that could be promoted has written to its disk since the question was asked. One
  // that cannot gives up its score when its disk counts as hanging. Returns false if the deadline comes
  // first.
  bool await_successors(std::uint64_t question, Time deadline) {
    constexpr Seconds kAskedWithin{2}, kVerdictWithin = DiskFacts::kHangsAfter + Seconds(3);
    for (; question != 0; link_.wait_for_change(Milliseconds(50))) {
      const auto view = link_.read();
      if (!view || !has_untested_successor(view->facts, question)) break;
      const bool is_asked = view->pulse && view->pulse->question == question;  // The sentry may be dead.
      if (clock_now() - Time(Milliseconds(question)) >= (is_asked ? kVerdictWithin : kAskedWithin)) break;
      if (clock_now() >= deadline) return false;
    }
    return true;
  }

  // An agent cannot refuse a demotion. But the cluster promotes nobody until it has ended, so it lasts until
  // the scores are true. The keeper ends before that wait, because it would dismiss what may be the only
  // replica that can follow.
  Result<void> step_down(const Layout& layout, const std::optional<Postmaster>& server) {
    std::uint64_t question = 0;
    if (server && server->ready && !instance_.failure()) {
      question = static_cast<std::uint64_t>(to_ms(clock_now().time_since_epoch()));
      if (!instance_.set_question(question)) question = 0;
      instance_.wake(Process::kSentry);
      checkpoint_now(layout, *server, timeout_ / 4);
    }
    auto stopped = end_keeper().and_then([&] {
      const bool is_known = await_successors(question, after(40));
      return shut_down(layout).transform([&] {
        if (!is_known) await_successors(question, after(75));
      });
    });
    (void)instance_.set_question(0);
    return stopped;
  }

  Result<void> demote(const Layout& layout) {
    const auto server = find_postmaster(layout);
    if (instance_.role() == Role::kReplica && (!server || is_replica(layout))) return {};
    auto stopped = step_down(layout, server).and_then([&] { return instance_.set_role(Role::kReplica); });
    if (!stopped || is_hopeless()) return stopped;
    // It no longer takes writes, so the demotion has succeeded whether or not it later starts as a replica.
    Keeper keeper(instance_, layout);
    keeper.leave_start_to_keeper();
    // Without Corosync nobody can be told, and the address is stopped only after this demotion.
    const Time until = std::min(after(80), clock_now() + Seconds(5));
    if (const auto told = keeper.run_until(until, [](const Decision&) { return true; }); !told)
      say(told.error().message);
    if (const auto kept = instance_.start(Process::kKeeper); !kept) say(kept.error().message);
    return {};
  }

  Ocf stop() {
    const auto layout = instance_.layout();
    if (!layout) return instance_.role() == Role::kStopped ? Ocf::kSuccess : outcome(fail(layout.error()));
    if (instance_.role() == Role::kStopped && instance_.other_user(*layout)) return Ocf::kSuccess;
    // An interrupted rewind would cost a whole copy.
    while (is_there(beside(layout->data, ".rewinding")) && is_rewinding() && clock_now() < after(30))
      pause_for(Milliseconds(100));
    const auto stopped = end_keeper()
                             .and_then([&] { return instance_.end_life(); })
                             .and_then([&] {
                               if (instance_.role() == Role::kReplica)
                                 tell_stopped(&*layout, {});  // So commits do not wait for the shutdown.
                               return shut_down(*layout);
                             })
                             .and_then([&] { return instance_.end(Process::kSentry); });
    if (!stopped) return outcome(stopped);
    // The tester writes only its own file, so one that hangs is no reason to have the node fenced.
    if (const auto ended = instance_.end(Process::kTester, Seconds(1)); !ended) say(ended.error().message);
    tell_stopped(&*layout, std::min(after(80), clock_now() + Seconds(5)));
    return outcome(instance_.set_role(Role::kStopped));
  }

  bool is_rewinding() {
    const auto view = link_.read();
    return instance_.runs(Process::kKeeper) && view &&
           view->published.value_or(Report{}).state == State::kRewinding;
  }

  // After a boot, the instance may stay stopped for long, as in standby. A probe is then the only action that
  // can bring its archiver a changed parameter.
  void resume_archiving(const Layout& layout) {
    const auto view = link_.read();
    if (!view || view->facts.left_alone || instance_.other_user(layout) ||
        stored_mark(layout).resource != instance_.resource())
      return;
    for (const Result<void>& done : {instance_.take_parameters(), begin_archiving(instance_, layout)})
      if (!done) say(done.error().message);
  }

  // A server that runs already, for example since the boot, is taken over in the role that it has.
  Ocf probe(const Result<Layout>& layout) {
    if (!layout || !find_postmaster(*layout) || instance_.other_user(*layout)) {
      if (layout) resume_archiving(*layout);
      if (layout || layout.error().code == Errc::kNotFound)
        tell_stopped(layout ? &*layout : nullptr, std::min(after(50), clock_now() + Seconds(2)));
      return Ocf::kNotRunning;
    }
    if (const auto begun =
            instance_.begin(*layout, is_replica(*layout) ? Role::kReplica : Role::kPrimary).and_then([&] {
              return instance_.set_unchecked(true);
            });
        !begun)
      return outcome(begun);
    return monitor();
  }

  // A server that refuses connections, because it starts or has too many, is alive.
  Result<void> check_answer(const Layout& layout, const Postmaster& server) const {
    constexpr int kNoResponse = 2;
    std::vector<std::string> words = server.address(layout.owner);
    words.insert(words.begin(), {layout.tool("pg_isready"), "--timeout=0", "--dbname=postgres"});
    const auto child = Child::start(layout.owner, {words});
    if (!child) return fail(child.error());
    const auto answer = (*child)->finish(after(90) - clock_now());
    if (answer || (*child)->exit_code().value_or(kNoResponse) != kNoResponse) return {};
    // The keeper may have stopped it for a repair meanwhile.
    if (const auto now = find_postmaster(layout);
        instance_.role() == Role::kReplica && (!now || !now->ready || now->pid != server.pid))
      return {};
    return fail(Errc::kTimeout, "PostgreSQL does not answer: {}", answer.error().message);
  }

  Result<void> check_running(const Layout& layout) {
    if (const auto failure = instance_.failure()) return fail(Errc::kIo, "{}", *failure);
    if (const auto kept = keep_watch(); !kept) say(kept.error().message);
    if (is_left_to_sentry()) return {};
    const auto checked = check_server(layout);
    return checked || is_left_to_sentry() ? Result<void>() : checked;
  }

  // While the disk stalls, the sentry judges the server, because it knows if another node could do better.
  bool is_left_to_sentry() {
    return instance_.disk().is_late() && link_.read().value_or(ClusterView{}).facts.remedies_sickness;
  }

  Result<void> check_server(const Layout& layout) {
    const bool is_yet_to_start = instance_.resumes();  // First, because the keeper may be starting it.
    const auto server = find_postmaster(layout);
    if (auto usable = check_disk(); !server && !usable) return usable;
    if (!server && instance_.role() == Role::kPrimary && !is_yet_to_start)
      return fail(Errc::kIo, "PostgreSQL has ended; see {}", layout.log.string());
    // A keeper that waits for the disk could not be ended.
    const bool was_stuck = !instance_.disk().is_late() && instance_.runs(Process::kKeeper) &&
                           instance_.is_stuck(Process::kKeeper);
    if (was_stuck)
      if (auto ended = instance_.end(Process::kKeeper); !ended) return ended;
    if (!instance_.runs(Process::kKeeper)) {
      // The scheduler needs the promotion score with the result of a probe.
      Keeper keeper(instance_, layout);
      if (instance_.is_unchecked() && !stored_record(layout)) keeper.examine_first(after(50));
      if (const auto decision = keeper.run_until({}, [](const Decision&) { return true; }); !decision) {
        // A primary may still serve its clients, and health shows that its report is outdated.
        if (was_stuck && keeper.is_blind() && instance_.role() == Role::kReplica)
          return fail(decision.error());
        say(decision.error().message);
      }
      if (auto started = instance_.start(Process::kKeeper); !started) return started;
    }
    return server && server->ready ? check_answer(layout, *server) : Result<void>();
  }

  Ocf monitor() {
    const auto layout = instance_.layout();
    if (instance_.role() == Role::kStopped) return probe(layout);
    const auto checked = layout.and_then([&](const Layout& known) { return check_running(known); });
    const bool promoted =
        instance_.role() == Role::kPrimary ||
        (layout && !instance_.disk().is_late() && find_postmaster(*layout) && !is_replica(*layout));
    if (!checked) exit_reason(checked.error().message);
    if (promoted) return checked ? Ocf::kPromoted : Ocf::kFailedPromoted;
    return checked ? Ocf::kSuccess : Ocf::kGeneric;
  }

  Time began_ = clock_now();
  Duration timeout_ = Milliseconds(number_parameter("CRM_meta_timeout", 60'000, 86'400'000));
  Instance instance_;
  ClusterLink link_{instance_.resource()};
};

}  // namespace

Agent postgresql_agent() {
  return {.name = "PostgreSQL",
          .summary = "PostgreSQL with replicas that repair themselves",
          .description =
              "Runs PostgreSQL in a promotable clone, as a primary and its streaming replicas. Only a "
              "replica that has every "
              "acknowledged transaction is promoted. A former primary is rewound, and an empty node gets its "
              "copy.",
          .parameters = described_parameters(),
          .reloads = true,
          .act = [](std::string_view name) { return Action().run(name); },
          .promotes = true,
          .timeout = 20};  // Long work is the keeper's.
}

int run_in_background(Process process) {
  ::openlog("PostgreSQL-agent", LOG_PID, LOG_DAEMON);
  Instance instance;
  const auto layout = instance.become(process).and_then([&] {
    // The program's own file may be on the disk that hangs. Without the right to lock memory, the sentry
    // still runs.
    if (process == Process::kSentry) ::mlockall(MCL_CURRENT);
    return instance.layout();
  });
  if (!layout || (process != Process::kArchiver && instance.role() == Instance::Role::kStopped)) return 1;
  if (process == Process::kKeeper) Keeper(instance, *layout).run();
  if (process == Process::kSentry) run_sentry(instance);
  if (process == Process::kTester) run_tester(instance, *layout);
  if (process == Process::kArchiver) run_archiver(instance, *layout);
  return 0;
}

}  // namespace systole::agents::postgresql
