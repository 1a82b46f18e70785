#include "controller/shutdown.h"

#include "base/os/loop_watch.h"
#include "controller/records/attributes.h"
#include "controller/records/properties.h"
#include "controller/records/results.h"
#include "pengine/analysis/left_alone.h"

namespace systole::controller {
namespace {

// A stopping node that sees no DC for this long stops its resources by itself, and then in no order with
// those of other nodes. A member whose main loop hangs keeps a DC from coming until it gives up its place.
constexpr Duration kNoDcPatience = LoopWatch::kGiveUpAfter + Seconds(5);
constexpr Duration kShutdownLook = Seconds(1);  // So often a node that is to stop looks for a DC.
// A node that leaves waits at most this long for a node that it reboots to have power again.
constexpr Duration kGivePower = Seconds(20);
constexpr Milliseconds kPowerLook{100};
// A node that survives its fencing stays in the ring this long, so that its report of that is delivered. It
// makes that report once it has outlasted the reserve of its power supply (fencing/wiring_watch.cc).
constexpr Milliseconds kReportSurvival{2500};

}  // namespace

void Shutdown::note_request() {
  requested_ = true;
  requested_at_ = dc_seen_ = parts_.ports.clock->now();
  phase_ = std::max(phase_, Phase::kWaitingForDc);
}

void Shutdown::request() {
  if (requested_) return;
  if (std::exchange(stays_, false)) {
    requested_ = true;
    if (left()) end(parts_.ports.clock->now());
    return;
  }
  parts_.log.notice("Shutdown requested: the DC will move this node's resources");
  note_request();
  record_request();
  // Nothing ever ran here, and nobody is there to ask: nothing to wait for.
  if (!parts_.has_dc() && parts_.runner.ran_nothing()) return leave();
  watch();
}

void Shutdown::on_status_change() {
  if (requested_ || left() || !parts_.replica.synced() || !is_asked_in_cib() || !parts_.has_dc()) return;
  parts_.log.notice("Shutdown requested from another node: the DC will move this node's resources");
  note_request();
  watch();
}

bool Shutdown::is_asked_in_cib() const {
  return attribute_value(parts_.replica.document(), parts_.name, "shutdown", false).value_or("0") != "0";
}

void Shutdown::record_request() {
  const WallTime now = parts_.ports.clock->wall();
  auto op = attribute_op(parts_.replica.document(), parts_.config, parts_.name, "shutdown",
                         std::to_string(epoch_seconds(now)), false);
  if (!op) return;
  op->when = now;
  parts_.replica.submit(std::move(*op), [this, alive = alive_.watch()](const Result<cib::Applied>& applied) {
    if (alive && !applied)
      parts_.log.error("Could not record the shutdown request: {}", applied.error().message);
  });
}

void Shutdown::watch() {
  watch_timer_ = 0;
  if (phase_ != Phase::kWaitingForDc) return;
  const Time now = parts_.ports.clock->now();
  // While this node stood still it could not see whether there was one.
  const bool stood_still = now - std::exchange(watched_, now) > 2 * kShutdownLook;
  if (parts_.has_dc() || stood_still) dc_seen_ = now;
  if (now - dc_seen_ > kNoDcPatience) return go_unasked("there is no DC");
  const Milliseconds most = cib::ClusterProperties(parts_.replica.document().root(), parts_.local_now())
                                .duration("shutdown-escalation");
  if (most > Milliseconds::zero() && now - requested_at_ > most && !parts_.runner.stopping())
    return go_unasked("the DC did not confirm the shutdown in time");
  // The document that had the request may have given way to another one.
  if (parts_.replica.synced() && !is_asked_in_cib()) record_request();
  watch_timer_ = parts_.ports.timers->after(kShutdownLook, [this, alive = alive_.watch()] {
    if (alive) watch();
  });
}

void Shutdown::go_unasked(const char* why, bool at_once) {
  const cib::Document& document = parts_.replica.document();
  if (property_is(document, "maintenance-mode", false, parts_.local_now())) {
    parts_.log.warning(
        "This node is leaving ({}); its resources keep running because the cluster is in maintenance mode",
        why);
    return leave();
  }
  if (!begin_to_stop(at_once ? Phase::kHurrying : Phase::kStoppingHere, why)) return;
  if (!at_once) return parts_.own_stop.in_order(StopGoal::kLeave, [this] { leave(); });
  parts_.own_stop.at_once(
      pengine::left_alone(document, parts_.local_now(), parts_.name, parts_.runner.services()),
      [this] { leave(); });
}

// Its services start elsewhere in a moment: they have no order here any more.
void Shutdown::go_fenced() {
  if (!begin_to_stop(Phase::kHurrying, "this node counts as down")) return;
  parts_.own_stop.at_once({}, [this] {
    parts_.ports.timers->after(kReportSurvival, [this, alive = alive_.watch()] {
      if (alive) leave();
    });
  });
}

void Shutdown::go_dismissed(membership::Dismissal why) {
  if (left()) return;
  dismissed_ = true;
  stays_ = why == membership::Dismissal::kTwin && !requested_;
  if (parts_.runner.ran_nothing()) return leave();
  // Nobody fences this host, so a stop that is cut short would leave its service running twice.
  go_unasked("the other nodes do not admit this daemon");
  if (!left()) warn_of_services();
}

void Shutdown::warn_of_services() const {
  if (!parts_.runner.has_services()) return;
  parts_.log.critical(
      "Services may still be running on this host, and the other nodes may start them too. Switch this host "
      "off");
}

// False: the node is in that phase already, or beyond it.
bool Shutdown::begin_to_stop(Phase phase, const char* why) {
  if (phase_ >= phase) return false;
  phase_ = phase;
  parts_.log.warning("Stopping this node's resources without the DC: {}", why);
  return true;
}

void Shutdown::leave() {
  if (std::exchange(phase_, Phase::kLeft) == Phase::kLeft) return;
  parts_.log.notice("this node leaves the cluster");
  if (dismissed_) warn_of_services();
  parts_.leave_ring();
  if (!stays_) end(parts_.ports.clock->now() + kGivePower);
}

// A node that was rebooted from here would stay off if the daemon ended before it has power again.
void Shutdown::end(Time latest) {
  const bool wait = parts_.gives_power() && parts_.ports.clock->now() < latest;
  parts_.ports.timers->after(wait ? kPowerLook : Milliseconds(0),
                             [this, alive = alive_.watch(), wait, latest] {
                               if (!alive) return;
                               if (wait) return end(latest);
                               if (parts_.stopped) parts_.stopped();
                             });
}

Result<void> Shutdown::check_invariants() const {
  if (requested_ && phase_ == Phase::kRunning)
    return fail(Errc::kCorrupt, "a shutdown was requested, and nothing follows from it");
  if (phase_ == Phase::kWaitingForDc && (!requested_ || watch_timer_ == 0))
    return fail(Errc::kCorrupt, "the node waits for the DC without a request, or without a deadline");
  if (phase_ == Phase::kStoppingHere && !parts_.own_stop.active())
    return fail(Errc::kCorrupt, "the node waits for stops of its own, and none is under way");
  if (phase_ == Phase::kRunning && watch_timer_ != 0)
    return fail(Errc::kCorrupt, "a shutdown is watched that nobody has requested");
  return {};
}

}  // namespace systole::controller
