#include "controller/remote/connection.h"

#include "base/mutation.h"
#include "base/ocf.h"
#include "controller/actions.h"
#include "controller/records/attributes.h"
#include "controller/records/history_changes.h"
#include "controller/records/properties.h"
#include "controller/remote/limits.h"
#include "controller/remote/updates.h"
#include "lrmd/invocation.h"

namespace systole::controller {
namespace {

constexpr Seconds kTick{1};
constexpr unsigned kAttemptTicks = 10;  // For one attempt, up to the node's state.
constexpr unsigned kLeavingTicks = 2;   // By then the DC knows that the node shuts down.
constexpr std::size_t kLongestRelease = 32;
constexpr Duration kMostExtraPatience = Seconds(300);

}  // namespace

Connection::Connection(const Parts& parts, RemoteAddress address, std::uint64_t token, Duration timeout,
                       Opened opened)
    : parts_(parts),
      log_(parts.log.about(address.node, address.node)),
      address_(std::move(address)),
      writer_{address_.node, token, address_.container, address_.host},
      opened_(std::move(opened)) {
  deadline_ = parts_.ports.timers->after(timeout, [this] { end(Phase::kLost, std::string(problem_)); });
  tick_ = parts_.ports.timers->after(kTick, [this] { tick(); });
  dial();
}

Connection::~Connection() {
  for (const Timers::Id timer : {deadline_, retry_, tick_}) parts_.ports.timers->cancel(timer);
  for (const std::string& key : std::set(awaited_))
    answer(key, ocf::kGenericError, lrmd::OpStatus::kNotConnected);
}

void Connection::dial() {
  address_.key = parts_.dialer->key_for(attempts_++);
  silent_ticks_ = 0;
  link_ = parts_.dialer->dial(address_, {[this] {
                                           phase_ = Phase::kGreeted;
                                           state_asked_ = true;
                                           wire::ToRemote message;
                                           message.mutable_hello()->set_oldest_version(kRemoteVersion);
                                           message.mutable_hello()->set_newest_version(kRemoteVersion);
                                           message.mutable_hello()->set_node(writer_.node);
                                           message.mutable_hello()->set_token(writer_.token);
                                           message.mutable_hello()->set_takes_parts(true);
                                           send(message);
                                         },
                                         [this](const std::string& bytes) {
                                           if (const auto taken = receive(bytes); !taken)
                                             broke(taken.error().message);
                                         },
                                         [this](const std::string& why) { broke(why); }, [this] { heard(); },
                                         [this] {
                                           if (requests_) requests_->go_on();
                                         }});
}

// Silence is counted in ticks, so a time in which this member stood still is not held against the node.
void Connection::tick() {
  tick_ = parts_.ports.timers->after(kTick, [this] { tick(); });
  messages_ = bytes_ = 0;
  if (!link_) return;
  link_->set_reading(true);
  const bool greeting = phase_ == Phase::kDialing || phase_ == Phase::kGreeted;
  // Nor is a time in which it was cut off. That counts twice, because TCP may wait as long again to resend.
  if (silent_ticks_ > 0 && parts_.cut_off && parts_.cut_off())
    extra_patience_ = std::min<Duration>(extra_patience_ + 2 * kTick, kMostExtraPatience);
  if (up() && mutation("remote-silence-unnoticed")) silent_ticks_ = 0;
  const Duration least =
      silent_ticks_ > 1 && parts_.unnoticed_cut ? parts_.unnoticed_cut() + 2 * kTick : Duration();
  if (kTick * silent_ticks_++ >= (greeting
                                      ? kTick * kAttemptTicks
                                      : std::max<Duration>({patience_, 2 * kTick, least}) + extra_patience_))
    return broke(fmt::format("it has not answered for {} s", silent_ticks_ - 1));
  if (greeting) return;
  if (power_) power_->set_silent(silent_ticks_ > 1);
  // The scheduler stops neither a guest's connection nor one in maintenance.
  if (leaving_ && up() && ++leaving_ticks_ > kLeavingTicks && awaited_.empty() &&
      !parts_.runs_managed(writer_.node)) {
    say_goodbye([] {});
    return end(Phase::kReleased, "the node shuts down");
  }
  wire::ToRemote message;
  message.mutable_ping();
  send(message);
  requests_->on_second();
}

void Connection::heard() {
  last_heard_ = parts_.ports.clock->now();
  silent_ticks_ = 0;
  extra_patience_ = {};
  if (power_) power_->set_silent(false);
}

void Connection::drop_link() {
  requests_.reset();
  link_.reset();
  of_link_ = {};
  report_ = {};
}

void Connection::watch_power() {
  if (!parts_.power.enabled || !address_.container.empty()) return;
  power_.emplace(parts_.ports, log_, parts_.member, writer_.node, parts_.power, [this] {
    parts_.ports.timers->post([this, alive = of_link_.watch()] {
      if (alive && silent_ticks_ > 1) broke("it is silent, and its fencing devices read it as off");
    });
  });
}

void Connection::broke(const std::string& why) {
  if (up()) return end(Phase::kLost, why);
  problem_ = why;
  phase_ = Phase::kDialing;
  drop_link();
  leaving_ = recording_results_ = false;
  // It may still be booting.
  retry_ = parts_.ports.timers->after(retry_after_, [this] { dial(); });
  retry_after_ = std::min<Duration>(2 * retry_after_, kTick);
}

void Connection::end(Phase phase, const std::string& why) {
  const bool was_up = std::exchange(phase_, phase) == Phase::kUp;
  problem_ = fmt::format("{} {} (port {}): {}", was_up ? "Lost the connection to" : "Could not connect to",
                         address_.host, address_.port, why);
  drop_link();
  power_.reset();
  for (const Timers::Id timer : {deadline_, retry_, tick_}) parts_.ports.timers->cancel(timer);
  if (!was_up) return std::exchange(opened_, nullptr)(fail(Errc::kUnavailable, "{}", problem_));
  if (released())
    log_.notice("The connection to {} has ended: {}", writer_.node, why);
  else
    log_.warning("{}", problem_);
  retry_ = parts_.ports.timers->after(Duration::zero(), [this] {
    released() ? parts_.released(writer_.node) : parts_.lost(writer_.node, problem_);
    // Afterwards, so that the DC is likely to know the cause when it plans again.
    retry_ = parts_.ports.timers->after(Milliseconds(10), [this] {
      for (const std::string& key : std::set(awaited_))
        answer(key, ocf::kGenericError, lrmd::OpStatus::kNotConnected);
    });
  });
}

void Connection::send(const wire::ToRemote& message) {
  if (link_) link_->send(message);
}

void Connection::say_goodbye(std::function<void()> done) {
  wire::ToRemote message;
  message.mutable_goodbye();
  send(message);
  if (link_) link_->finish();
  // It is refused if the node was fenced or has a newer connection, and that is no failure.
  submit_all(remote_disconnected(parts_.document(), writer_, up()),
             [done = std::move(done)](const Result<void>&) { done(); });
}

// `done` gets the first error, after the last of them.
void Connection::submit_all(std::vector<cib::Op> ops, std::function<void(const Result<void>&)> done) const {
  struct Progress {
    std::size_t left;
    std::function<void(const Result<void>&)> done;
    Result<void> outcome;
  };
  if (ops.empty()) return done({});
  const auto progress = std::make_shared<Progress>(Progress{ops.size(), std::move(done), {}});
  for (cib::Op& op : ops) {
    parts_.submit(std::move(op), [progress](const Result<cib::Applied>& applied) {
      if (!applied && progress->outcome) progress->outcome = fail(applied.error());
      if (--progress->left == 0) progress->done(progress->outcome);
    });
  }
}

// --- From the node ---

Result<void> Connection::receive(const std::string& bytes) {
  heard();
  bytes_ += bytes.size();
  if (++messages_ >= limits::kMessagesPerSecond || bytes_ >= limits::kBytesPerSecond)
    link_->set_reading(false);
  wire::FromRemote message;
  if (!message.ParseFromString(bytes)) return fail(Errc::kParse, "it sent a malformed message");
  if (message.has_history_part()) return on_history(message.history_part());
  if (message.has_state()) return on_state(message.state());
  if (message.has_refusal())
    return fail(Errc::kDenied, "it refuses: {}", lrmd::printable(message.refusal(), 300));
  if (phase_ == Phase::kGreeted) return fail(Errc::kParse, "it did not begin with its state");
  switch (message.body_case()) {
    case wire::FromRemote::kResults:
      return on_results(message.results());
    case wire::FromRemote::kUnrecorded:
      if (awaited_.erase(message.unrecorded().transition_key()) > 0) parts_.unrecorded(message.unrecorded());
      break;
    case wire::FromRemote::kWaiting:
      message.mutable_waiting()->set_most_ms(
          std::clamp<std::int64_t>(message.waiting().most_ms(), 0, to_ms(std::chrono::hours(24))));
      if (awaited_.contains(message.waiting().transition_key())) parts_.waiting(message.waiting());
      break;
    case wire::FromRemote::kLeaving:
      if (!std::exchange(leaving_, true) && up()) on_leaving();
      break;
    case wire::FromRemote::kRequest:
      return requests_->add(std::move(*message.mutable_request()));
    case wire::FromRemote::kSuperseded:
      if (!up()) return fail(Errc::kConflict, "another member has connected to it");
      end(Phase::kReleased, "another member has connected to it");
      break;
    default:  // A pong, or what a later version adds.
      break;
  }
  return {};
}

Result<void> Connection::on_history(const wire::FromRemote::Updates& part) {
  if (!state_asked_) return fail(Errc::kParse, "it sent its state unasked");
  report_.entries += static_cast<std::size_t>(part.updates_size());
  report_.bytes += part.ByteSizeLong();
  if (report_.entries > limits::kHistoryEntries || report_.bytes > limits::kHistory)
    return fail(Errc::kParse, "its history has more than {} entries or {} MiB", limits::kHistoryEntries,
                limits::kHistory >> 20);
  for (const wire::Update& each : part.updates()) {
    const auto update = from_wire(each, writer_.node);
    if (!update) return fail(update.error());
    report_.history.restore(*update);
    report_.resources.insert(update->op.resource);
    if (has_failed(update->op)) report_.failed.insert(update->op.resource);
  }
  return {};
}

Result<void> Connection::on_state(const wire::FromRemote::State& state) {
  if (state.version() != kRemoteVersion)
    return fail(Errc::kUnsupported, "it speaks version {} of the protocol", state.version());
  // Nothing is recorded of such a node, so one that was fenced or stopped before is not fenced again.
  if (!state.takes_parts())
    return fail(Errc::kUnsupported,
                "its systole-remote is older than release 0.3.0: upgrade that package, restart the daemon, "
                "and clean up {}",
                address_.container.empty() ? writer_.node : address_.container);
  if (auto taken = on_history(state.history()); !taken) return taken;
  state_asked_ = false;
  release_ = lrmd::printable(state.release(), kLongestRelease);
  Report report = std::exchange(report_, {});
  // It lacks what is pending by now.
  if (state.history().seen() != passed_on_ || beginning_ > 0) {
    report_again();
    return {};
  }
  for (auto& [resource, number] : last_ordered_) number = 0;
  drop_cleaned_up(report, state.life());
  reported_ = std::move(report.resources);
  operations_.clear();
  if (!up()) {
    phase_ = Phase::kRecording;
    requests_.emplace(*link_);
  }
  auto start_state = state.has_standby()
                         ? remote_start_state(parts_.document(), writer_.node, state.life(), state.standby())
                         : std::nullopt;
  if (!start_state) {
    record_state(state.life(), report.history);
    return {};
  }
  // First, so that the DC never sees the node connected without it.
  log_.notice("The remote node {} joins {}, as its PCMK_node_start_state says", writer_.node,
              state.standby() ? "in standby" : "online");
  parts_.submit(std::move(*start_state),
                [this, alive = of_link_.watch(), life = state.life(),
                 history = std::move(report.history)](const Result<cib::Applied>& applied) {
                  if (!alive) return;
                  if (applied) return record_state(life, history);
                  state_recorded(fail(applied.error()));
                });
  return {};
}

void Connection::record_state(std::uint64_t life, const LocalHistory& history) {
  submit_all(remote_state(parts_.document(), writer_, life, history, release_),
             [this, alive = of_link_.watch()](const Result<void>& applied) {
               if (alive) state_recorded(applied);
             });
}

// What has failed and is missing in the CIB was cleaned up while the node could not be told.
void Connection::drop_cleaned_up(Report& report, std::uint64_t life) {
  const pugi::xml_node present = node_state(parts_.document(), std::string_view(writer_.node));
  if (present.attribute("remote-life").as_ullong(~life) != life) return;
  for (const pugi::xml_node known : present.child("lrm").child("lrm_resources"))
    report.failed.erase(known.attribute("id").value());
  wire::ToRemote message;
  for (const std::string& resource : report.failed) {
    report.history.erase(resource);
    message.mutable_cleanup()->add_histories(resource);
  }
  if (message.has_cleanup()) send(message);
}

void Connection::state_recorded(const Result<void>& applied) {
  if (!applied && !up()) return broke("its state could not be recorded: " + applied.error().message);
  if (!applied) {
    log_.warning("Could not record the state of {}; retrying: {}", writer_.node, applied.error().message);
    parts_.ports.timers->cancel(retry_);
    retry_ = parts_.ports.timers->after(kTick, [this] { report_again(); });
    return;
  }
  if (leaving_) on_leaving();
  if (std::exchange(phase_, Phase::kUp) == Phase::kUp) return;
  parts_.ports.timers->cancel(deadline_);
  log_.notice("Connected to the remote node {}", writer_.node);
  watch_power();
  requests_->begin([this](const std::string& request, RemoteAnswer answer) {
    parts_.request(address_, request, std::move(answer));
  });
  std::exchange(opened_, nullptr)({});
}

Result<void> Connection::on_results(const wire::FromRemote::Updates& results) {
  if (std::exchange(recording_results_, true) ||
      static_cast<std::size_t>(results.updates_size()) > limits::kUpdates)
    return fail(Errc::kParse, "it sent too many results at once");
  std::vector<HistoryUpdate> updates;
  for (const wire::Update& each : results.updates()) {
    auto update = from_wire(each, writer_.node);
    if (!update) return fail(update.error());
    const auto ordered = last_ordered_.find(update->op.resource);
    const bool was_ordered = ordered != last_ordered_.end();
    // Such as a monitor of the last connection's time.
    if (!was_ordered && !reported_.contains(update->op.resource)) continue;
    operations_.insert(operation_key(update->op.resource, update->op.task, update->op.interval_ms));
    // The CIB has a later action as pending, of which the node did not know yet.
    if (was_ordered && ordered->second > results.seen())
      std::erase_if(update->entries,
                    [](const Entry& entry) { return entry.front().second.ends_with("_last_0"); });
    updates.push_back(std::move(*update));
  }
  // Most may be those of deleted resources. The node's history shows what is left.
  if (operations_.size() > 2 * limits::kHistoryEntries)
    return fail(Errc::kParse, "it has reported too many operations");
  if (operations_.size() > limits::kHistoryEntries) report_again();
  parts_.submit(remote_results(parts_.document(), writer_,
                               marked_for_recovery(updates, writer_.node, parts_.document(),
                                                   LocalTime(parts_.ports.clock->wall()))),
                [this, alive = of_link_.watch(), updates](const Result<cib::Applied>& applied) {
                  if (!alive) return;
                  recording_results_ = false;
                  wire::ToRemote message;
                  message.mutable_recorded();
                  send(message);
                  if (!applied) report_again();
                  for (const HistoryUpdate& update : updates) {
                    if (applied && !update.entries.empty())
                      awaited_.erase(update.op.transition_key);
                    else
                      answer(update.op.transition_key, ocf::kGenericError, lrmd::OpStatus::kCancelled);
                    parts_.finished(update.op);
                  }
                });
  return {};
}

void Connection::on_leaving() {
  log_.notice("The remote node {} asks to shut down", writer_.node);
  auto op = attribute_op(parts_.document(), {}, writer_.node, "shutdown",
                         std::to_string(epoch_seconds(parts_.ports.clock->wall())), false);
  if (!op) return;
  parts_.submit(std::move(*op), [this, alive = of_link_.watch()](const Result<cib::Applied>& applied) {
    if (alive && !applied) report_again();
  });
}

// --- To the node ---

void Connection::perform(wire::ToRemote::Orders orders) {
  orders.set_number(++ordered_);
  Beginning beginning;
  for (const wire::ToRemote::Order& order : orders.orders()) {
    const wire::Action& action = order.action();
    awaited_.insert(order.transition_key());
    std::uint64_t& last = last_ordered_[action.resource()];
    if (action.kind() == wire::Action::CANCEL) {
      beginning.erases(writer_.node, action.resource(),
                       operation_key(action.resource(), action.task(), action.interval_ms()));
    } else if (action.kind() == wire::Action::DELETE) {
      beginning.erases(writer_.node, action.resource());
    } else {
      beginning.begins(writer_.node, pending(action, order.transition_key(), orders.now_ms() / 1000));
      if (action.interval_ms() == 0 && is_recorded(action.task())) last = ordered_;
    }
  }
  std::vector<cib::Op> ops = beginning.ops();
  // Even orders that change nothing take this way, so that none overtakes another.
  if (ops.empty()) ops.push_back({.kind = cib::Op::Kind::kModify, .xml = "<status><node_state/></status>"});
  for (cib::Op& op : ops) {
    op = remote_beginning(writer_, std::move(op));
    op.of_dc = true;
  }
  ++beginning_;
  submit_all(std::move(ops),
             [this, alive = of_link_.watch(), views = views_, orders](const Result<void>& recorded) {
               if (!alive) return;
               if (!recorded || views != views_) return begun(orders, false);
               // Fencing this member would not stop them, so they run only if the DC of every later view
               // knows of them.
               parts_.when_all_know([this, alive, views, orders] {
                 if (alive) begun(orders, views == views_);
               });
             });
}

void Connection::begun(const wire::ToRemote::Orders& orders, bool recorded) {
  --beginning_;
  if (recorded) {
    passed_on_ = orders.number();
    wire::ToRemote message;
    *message.mutable_orders() = orders;
    send(message);
  }
  if (!recorded || state_wanted_) report_again();
  for (const wire::ToRemote::Order& order : orders.orders()) {
    if (!recorded)
      answer(order.transition_key(), ocf::kGenericError, lrmd::OpStatus::kCancelled);
    else if (order.action().kind() != wire::Action::RUN)
      answer(order.transition_key(), order.action().expected_rc(), lrmd::OpStatus::kDone);
  }
}

void Connection::answer(const std::string& key, int rc, lrmd::OpStatus status) {
  if (awaited_.erase(key) == 0) return;
  wire::ActionResult result;
  result.set_transition_key(key);
  result.set_rc(rc);
  result.set_status(static_cast<int>(status));
  parts_.unrecorded(result);
}

void Connection::cleanup(const std::map<std::string, bool>& erased) {
  if (erased.empty() || !up()) return;
  wire::ToRemote message;
  for (const auto& [resource, whole] : erased) {
    message.mutable_cleanup()->add_failures(resource);
    if (whole) message.mutable_cleanup()->add_histories(resource);
  }
  send(message);
}

void Connection::report_again() {
  // The answer would lack what is about to be passed on.
  state_wanted_ = beginning_ > 0;
  if (!up() || state_wanted_ || std::exchange(state_asked_, true)) return;
  wire::ToRemote message;
  message.mutable_ask_state();
  send(message);
}

// A host that is switched off closes nothing, and its services would wait until it has been silent for long
// enough.
void Connection::on_fencing() {
  const pugi::xml_node state = node_state(parts_.document(), std::string_view(writer_.node));
  if (up() && is_fenced_remote(state) && state.attribute("incarnation").as_ullong() == writer_.token)
    end(Phase::kLost, "the node was fenced");
}

// The transition is abandoned.
void Connection::on_view() {
  ++views_;
  awaited_.clear();
}

Result<void> Connection::check_invariants() const {
  const auto broken = [this](const char* what) {
    return fail(Errc::kCorrupt, "the connection to {} {}", writer_.node, what);
  };
  const bool ended = phase_ == Phase::kLost || released();
  const bool opening = !up() && !ended;
  if (opening != static_cast<bool>(opened_)) return broken("answers its start too early or too late");
  if (phase_ != Phase::kDialing && ended == (link_ != nullptr))
    return broken(ended ? "has ended, but keeps its link" : "has no link");
  if (power_ && !up()) return broken("is not up, but watches the node's power");
  if (opening && ordered_ != 0) return broken("has taken orders before the node's state was recorded");
  if (passed_on_ + beginning_ > ordered_) return broken("has passed on orders that overtook earlier ones");
  if (state_wanted_ && beginning_ == 0) return broken("needs the node's state, and will not ask for it");
  if (requests_.has_value() != (phase_ == Phase::kRecording || up()))
    return broken("takes requests in the wrong phase");
  if (requests_ && !requests_->is_sound()) return broken("has miscounted the node's requests");
  return {};
}

}  // namespace systole::controller
