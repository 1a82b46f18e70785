#include "controller/fencing/watchdog_fencing.h"

#include <algorithm>

#include "cib/fencing/watchdog_timeout.h"
#include "controller/bus.h"
#include "controller/dc/cluster_properties.h"
#include "controller/dc/dc.h"
#include "controller/fencing/probes.h"
#include "controller/fencing/watchdog_policy.h"
#include "controller/records/attributes.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "pengine/analysis/watchdogs.h"
#include "stonith/fencer.h"

namespace systole::controller {
namespace {

// Members of a new view get this long to arm their watchdogs before have-watchdog is cleared.
constexpr Seconds kTimeToArm{10};

}  // namespace

WatchdogFencing::WatchdogFencing(Parts parts)
    : parts_(std::move(parts)),
      feeder_(*parts_.ports.clock, parts_.log, parts_.local.device, parts_.self.incarnation),
      waiter_(*parts_.ports.clock, [this](const stonith::ResetWaiter::Target& target) {
        send(wire::Watchdog::RESET, target.life, target.is_test);
      }) {
  parts_.bus->receive_told(Channel::kController, [this](NodeId sender, ByteView bytes) {
    wire::Message message;
    if (message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())) &&
        message.watchdog().kind() == wire::Watchdog::FAREWELL)
      contact_.on_farewell({sender, Incarnation{message.watchdog().incarnation()}});
  });
}

WatchdogFencing::~WatchdogFencing() {
  alive_.end();
  parts_.ports.timers->cancel(timer_);
}

void WatchdogFencing::configure(const stonith::Registry& registry) {
  const cib::Document& document = parts_.replica->document();
  asked_ = cib::fencing::asks_for_watchdog(document, parts_.local_now());
  if (!asked_) return;
  listed_ = may_use_watchdog(registry, parts_.name);
  tick_later();
}

// --- The ring ---------------------------------------------------------------------------------------------

void WatchdogFencing::on_transitional(const membership::View& surviving) {
  contact_.on_transitional(surviving.members);
}

void WatchdogFencing::on_view(const membership::View& view, const membership::Quorum& quorum) {
  view_ = view;
  view_since_ = parts_.ports.clock->now();
  for (const NodeLife& member : view.members) seen_[member.node] = {member.incarnation, view.id.sequence};
  std::set<NodeId> configured;
  for (const auto& node : parts_.config->nodes) configured.insert(node.id);
  contact_.set_configured(std::move(configured));
  tester_.reset();
  contact_.on_view(view.members);
  waiter_.on_view(view.members);
  on_quorum(quorum);
}

void WatchdogFencing::on_quorum(const membership::Quorum& quorum) {
  quorum_ = quorum;
  contact_.on_quorum(excludes_others(quorum));
  waiter_.on_quorum(excludes_others(quorum));
  if (!contact_.sound()) feeder_.lose_contact();
}

void WatchdogFencing::on_message(NodeId sender, const wire::Watchdog& message) {
  const NodeLife life{NodeId{message.node()}, Incarnation{message.incarnation()}};
  if (message.kind() == wire::Watchdog::SURVIVED && life.node == sender) waiter_.on_survival(life);
  if (life != parts_.self) return;
  if (message.kind() == wire::Watchdog::PROBE && sender == parts_.self.node)
    on_probe(Time(Milliseconds(message.sent_ms())));
  if (message.kind() != wire::Watchdog::RESET) return;
  if (message.test())
    tester_ = sender;
  else if (feeder_.reset_node())
    parts_.log.critical("Node {} is fencing this node: the watchdog is no longer fed", raw(sender));
}

void WatchdogFencing::on_probe(Time sent) {
  if (!contact_.proves()) return;
  feeder_.on_contact(sent);
  feeder_.step();
  if (tester_ && feeder_.begin_test())
    parts_.log.critical("Node {} is testing the watchdog, which is no longer fed",
                        raw(*std::exchange(tester_, {})));
  waiter_.on_contact(sent);
  waiter_.step();
}

void WatchdogFencing::send(wire::Watchdog::Kind kind, const NodeLife& life, bool test) {
  send_watchdog_message(*parts_.bus, kind, life, parts_.ports.clock->now(), false, test);
}

void WatchdogFencing::leave(bool active) {
  left_ = true;
  parts_.ports.timers->cancel(timer_);
  if (!asked_ && !feeder_.armed()) return;
  const pugi::xml_node own = node_state(parts_.replica->document(), parts_.self.node);
  const bool released =
      contact_.reaches_all() && std::string_view(own.attribute("expected").value()) == "down";
  feeder_.leave(!active || released);
  say_farewell(*parts_.bus, view_, parts_.self);
}

// --- This node's watchdog ---------------------------------------------------------------------------------

void WatchdogFencing::tick_later() {
  if (timer_ != 0 || left_) return;
  timer_ = parts_.ports.timers->after(stonith::kProbeInterval, [this] {
    timer_ = 0;
    tick();
  });
}

void WatchdogFencing::tick() {
  if (joined()) read_terms();
  feeder_.step();
  if (feeder_.failed_test()) {
    tester_.reset();
    send(wire::Watchdog::SURVIVED, parts_.self);
  }
  waiter_.step();
  publish_report();
  publish_have_watchdog();
  const bool busy = feeder_.armed() || !waiter_.idle();
  if (busy || (asked_ && unwanted_.empty())) send(wire::Watchdog::PROBE, parts_.self);
  if (busy || asked_ || writing_ || !joined()) tick_later();
}

bool WatchdogFencing::joined() const { return has_joined(*parts_.replica, parts_.name, parts_.self); }

Milliseconds WatchdogFencing::pause() const {
  return stonith::ring_pause(*parts_.config, parts_.membership->status().patience);
}

Result<Milliseconds> WatchdogFencing::timeout() const {
  return watchdog_timeout(parts_.replica->document(), parts_.local_now(), *parts_.config,
                          parts_.local.timeout);
}

void WatchdogFencing::read_terms() {
  const auto limit = timeout();
  std::string why;
  if (!limit) {
    why = limit.error().message;
  } else if (!listed_) {
    why = "it is not in the pcmk_host_list of a fence_watchdog resource that is enabled";
  } else if (parts_.local.device == nullptr) {
    why = parts_.local.missing;
  }
  feeder_.set_terms(why.empty() ? std::optional(stonith::Feeder::Terms{*limit, pause()}) : std::nullopt);
  if (std::exchange(unwanted_, why) != why && asked_ && !why.empty())
    parts_.log.warning("This node cannot be fenced by its watchdog: {}", why);
}

std::string WatchdogFencing::report() const {
  if (feeder_.promise()) return stonith::promise_text(*feeder_.promise());
  const std::string& why = unwanted_.empty() ? feeder_.problem() : unwanted_;
  return asked_ && !why.empty() ? std::string(pengine::kUnarmed) + why : std::string();
}

void WatchdogFencing::publish_report() {
  if (!joined() || writing_) return feeder_.set_published(false);
  const cib::Document& document = parts_.replica->document();
  const std::string wanted = report();
  const bool same =
      attribute_value(document, parts_.name, pengine::kWatchdogAttribute, false).value_or("") == wanted;
  feeder_.set_published(same);
  if (same) return;
  auto op =
      attribute_op(document, *parts_.config, parts_.name, pengine::kWatchdogAttribute, wanted, false, true);
  if (op) submit(std::move(*op));
}

void WatchdogFencing::publish_have_watchdog() {
  if (!asked_ || writing_ || !joined() || !quorum_.quorate || dc_of(view_) != parts_.self.node) return;
  const cib::Document& document = parts_.replica->document();
  const auto states = document.section("status").children("node_state");
  const bool any = std::any_of(states.begin(), states.end(), pengine::has_armed_watchdog);
  if (!any && parts_.ports.clock->now() - view_since_ < kTimeToArm) return;
  auto op = have_watchdog_update(document, any);
  if (!op) return;
  op->of_dc = true;
  submit(std::move(*op));
}

// What fails is found missing at the next tick.
void WatchdogFencing::submit(cib::Op op) {
  writing_ = true;
  op.when = parts_.ports.clock->wall();
  op.origin = parts_.name;
  parts_.replica->submit(std::move(op), [this, alive = alive_.watch()](const Result<cib::Applied>&) {
    if (alive) writing_ = false;
  });
}

// --- The watchdogs of others ------------------------------------------------------------------------------

Result<stonith::Promise> WatchdogFencing::promise_of(const stonith::Request& request) const {
  const cib::Document& document = parts_.replica->document();
  const std::string_view said = pengine::watchdog_report(node_state(document, request.target));
  if (said.starts_with(pengine::kUnarmed))
    return fail(Errc::kUnavailable, "{}", said.substr(pengine::kUnarmed.size()));
  const auto promise = stonith::parse_promise(said);
  if (!promise) return fail(Errc::kUnavailable, "it is not known to have armed one");
  const NodeLife life = known_life(document, request.target);
  const auto found = seen_.find(life.node);
  const Seen seen = found != seen_.end() ? found->second : Seen{life.incarnation, 0};
  if (promise->incarnation != life.incarnation || seen.incarnation > life.incarnation ||
      (raw(request.life.incarnation) != 0 && request.life.incarnation != life.incarnation))
    return fail(Errc::kUnavailable, "its daemon has restarted since it armed one");
  if (seen.view < quorum_.overtaken)
    return fail(Errc::kUnavailable, "it may have disarmed it while another partition had quorum");
  return *promise;
}

Result<stonith::ResetWaiter::Target> WatchdogFencing::target_of(const stonith::Request& request) const {
  const auto unreliable = [&](std::string_view why) {
    return fail(Errc::kUnavailable, "the watchdog of {} cannot be relied on: {}", request.target, why);
  };
  const auto configured = timeout();
  if (!configured && configured.error().code == Errc::kUnsupported) return fail(configured.error());
  if (!configured) return unreliable(configured.error().message);
  if (!excludes_others(quorum_)) return unreliable("this partition has no quorum");
  if (!parts_.replica->synced()) return unreliable("the CIB is being synchronized");
  const bool is_test = request.cause.kind == FenceCause::Kind::kTest;
  if (!is_test && parts_.has_failed(request.target))
    return unreliable("it was seen not to reset the node (see crm cluster health)");
  const auto promise = promise_of(request);
  if (!promise) return unreliable(promise.error().message);
  return stonith::ResetWaiter::Target{request.target,
                                      known_life(parts_.replica->document(), request.target),
                                      std::max(*configured, promise->reset_within()),
                                      {},
                                      is_test};
}

Result<Milliseconds> WatchdogFencing::time_needed(const stonith::Request& request) const {
  return target_of(request).transform(
      [this](const auto& target) { return waiter_.time_needed(target, pause()); });
}

Result<Milliseconds> WatchdogFencing::usual_wait(const stonith::Request& request) const {
  return target_of(request).transform([](const auto& target) { return target.wait; });
}

void WatchdogFencing::fence(const stonith::Request& request, std::function<void(Result<void>)> done) {
  auto target = target_of(request);
  if (!target) {
    return parts_.ports.timers->post(
        [alive = alive_.watch(), done = std::move(done), error = target.error()] {
          if (alive) done(fail(error));
        });
  }
  parts_.log.notice("Waiting for the watchdog to reset {}: {} ms from its loss", request.target,
                    target->wait.count());
  // The target may have withdrawn its promise before it was lost, or made one with a longer time.
  waiter_.await(
      *target, pause(), [this, request, awaited = *target, done = std::move(done)](Result<void> waited) {
        if (!waited) return done(std::move(waited));
        const auto now = target_of(request);
        if (!now) return done(fail(now.error()));
        if (now->life == awaited.life && now->wait <= awaited.wait) return done({});
        done(fail(Errc::kUnavailable, "the watchdog of {} was set up anew during the wait", request.target));
      });
  tick_later();
}

}  // namespace systole::controller
