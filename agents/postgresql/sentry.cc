#include "agents/postgresql/sentry.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <syslog.h>

#include "agents/postgresql/child.h"
#include "agents/postgresql/cluster_link.h"

namespace systole::agents::postgresql {
namespace {

class Sentry {
 public:
  explicit Sentry(Instance& instance) : instance_(instance), link_(instance.resource()) {}

  void run() {
    constexpr Milliseconds kCalmPause{500}, kAlertPause{100};
    std::string last_error;
    while (instance_.role() != Instance::Role::kStopped) {
      instance_.show_progress();
      instance_.reap();
      const Result<void> done = round();
      const std::string error = done ? "" : done.error().message;
      if (std::exchange(last_error, error) != error && !error.empty()) log(error);
      // The primary's commits wait until a replica has answered its request to leave.
      rest_unless_woken(instance_.disk().is_late() && instance_.role() == Instance::Role::kReplica
                            ? kAlertPause
                            : kCalmPause);
    }
  }

 private:
  // syslog() would wait for a journal that hangs on the same disk.
  void log(const std::string& text) const {
    const std::string line = fmt::format("<{}>PostgreSQL-agent[{}]: {}: {}", LOG_DAEMON | LOG_WARNING,
                                         ::getpid(), instance_.resource(), text);
    const sockaddr_un address{AF_UNIX, "/dev/log"};
    const Fd socket(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    ::sendto(socket.get(), line.data(), line.size(), MSG_DONTWAIT,
             reinterpret_cast<const sockaddr*>(&address), sizeof address);
  }

  Result<void> round() {
    const auto view = link_.read();
    if (!view) return fail(view.error());
    const Report own = view->published.value_or(Report{});
    const Situation situation{
        .policy = instance_.parameters().policy,
        .cluster = view->facts,
        .data = {.system = own.system, .record = own.record},
        .promoted = instance_.role() == Instance::Role::kPrimary,
        .life = instance_.present_life(view->incarnation).value_or(Life{view->incarnation, 0}),
        .now = clock_now(),
        .disk = instance_.disk()};
    const bool in_trouble =
        situation.promoted && (situation.disk.is_late() || is_sick(situation.disk.state()));
    const std::uint64_t heard = memory_.heard;
    const SentryDecision decision = decide(
        situation,
        {instance_.progress(), in_trouble ? link_.successor() : Successor(), own, instance_.question()},
        memory_);
    if (memory_.heard != heard && memory_.heard != 0) instance_.wake(Process::kTester);
    // The life ends before the pulse says so, and the cluster hears of a failure before the score falls.
    return (decision.end_life ? instance_.end_life() : Result<void>())
        .and_then([&] { return decision.failure ? resign(*decision.failure, *view) : Result<void>(); })
        .and_then([&] {
          return decision.withdraw && view->score != score_value(Decision::kNever)
                     ? link_.set_score(Decision::kNever)
                     : Result<void>();
        })
        .and_then([&] { return publish(decision.pulse, view->pulse.value_or(Pulse{})); })
        .and_then(
            [&] { return view->facts.left_alone && !situation.disk.is_late() ? revive() : Result<void>(); });
  }

  // In a maintenance, no monitor does this.
  Result<void> revive() {
    const auto lock = instance_.lock_keeper({});
    if (!lock || instance_.runs(Process::kKeeper) || instance_.role() == Instance::Role::kStopped) return {};
    log("the keeper has ended, and is started again");
    return instance_.start(Process::kKeeper);
  }

  Result<void> resign(const std::string& reason, const ClusterView& view) {
    if (instance_.failure()) return {};
    log(reason);
    return instance_.set_failure(reason).and_then(
        [&] { return link_.report_failure(view.facts.self, reason); });
  }

  Result<void> publish(const Pulse& pulse, const Pulse& last) {
    if (pulse.disk != last.disk && (is_sick(pulse.disk) || is_sick(last.disk)))
      log(pulse.disk == Disk::kHangs   ? "the database's disk hangs: " + pulse.detail
          : pulse.disk == Disk::kFails ? "the database's disk fails: " + pulse.detail
                                       : "the database's disk no longer hangs or fails");
    // A regular beat would raise the CIB's version, and a CIB that a person has saved and edited would be
    // refused as old.
    return last == pulse ? Result<void>() : link_.set_pulse(pulse);
  }

  Instance& instance_;
  ClusterLink link_;
  SentryMemory memory_;
};

}  // namespace

void run_sentry(Instance& instance) { Sentry(instance).run(); }

}  // namespace systole::agents::postgresql
