#include "controller/remote/remote_node.h"

#include "base/ocf.h"
#include "base/version.h"
#include "controller/remote/limits.h"
#include "controller/remote/updates.h"
#include "lrmd/invocation.h"

namespace systole::controller {

static_assert(Runner::kTogether <= limits::kUpdates);

RemoteNode::RemoteNode(Parts parts) : parts_(std::move(parts)), life_(parts_.ports.random->next()) {
  // It never has to stay away, because the loss of its connection is what gets a remote node fenced.
  (void)crashes_.note_start(parts_.ports.clock->now());
  crashes_.note_running({});
  parts_.stopped = [this, stopped = std::move(parts_.stopped)] {
    crashes_.note_orderly_end();
    stopped();
  };
}

RemoteNode::~RemoteNode() {
  for (const auto& [id, caller] : callers_) parts_.ports.timers->cancel(caller.deadline);
  for (const auto& [id, request] : requests_) parts_.ports.timers->cancel(request.deadline);
  parts_.ports.timers->cancel(leave_);
}

// --- Connections ---

void RemoteNode::accept(const std::string& peer,
                        const std::function<std::unique_ptr<Link>(Link::Events)>& make) {
  if (callers_.size() - callers_.count(member_) >= kMostCallers)
    drop(caller_to_drop(), "too many others are connecting");
  const LinkId id = ++last_link_;
  callers_[id] = {
      peer,
      make({[this, id] { callers_.at(id).has_key = true; },
            [this, id](const std::string& bytes) { receive(id, bytes); },
            [this, id](const std::string& why) { drop(id, why); }, [this, id] { on_arriving(id); }}),
      parts_.ports.timers->after(kHelloWithin, [this, id] { drop(id, "it did not say hello in time"); })};
}

// The oldest caller of the address that has the most. One that has sent nothing weighs more, also against a
// member that has a few attempts open, and one that has shown the key weighs nothing.
RemoteNode::LinkId RemoteNode::caller_to_drop() const {
  constexpr std::size_t kSilentWeight = 4;
  std::map<std::string_view, std::size_t> of_address;
  for (const auto& [id, caller] : callers_) ++of_address[caller.peer];
  LinkId heaviest = 0;
  std::size_t most = 0;
  for (const auto& [id, caller] : callers_) {
    const std::size_t weight =
        caller.has_key ? 0 : of_address[caller.peer] * (caller.link->has_heard() ? 1 : kSilentWeight);
    if (id == member_ || (heaviest != 0 && weight <= most)) continue;
    heaviest = id;
    most = weight;
  }
  return heaviest;
}

void RemoteNode::log_stranger(const std::string& peer, const std::string& why) {
  if (++strangers_ <= kStrangersPerMinute) parts_.log.info("Closed a connection from {}: {}", peer, why);
  if (minute_.pending()) return;
  minute_.start(Seconds(60), [this] {
    if (const unsigned all = std::exchange(strangers_, 0); all > kStrangersPerMinute)
      parts_.log.warning("Closed {} more connections of callers without the key in the last minute",
                         all - kStrangersPerMinute);
  });
}

void RemoteNode::drop(LinkId link, const std::string& why) {
  const auto caller = callers_.extract(link);
  parts_.ports.timers->cancel(caller.mapped().deadline);
  if (!caller.mapped().has_key) return log_stranger(caller.mapped().peer, why);
  if (link != member_) return parts_.log.info("Closed a connection from {}: {}", caller.mapped().peer, why);
  parts_.log.notice("The connection to the cluster through {} has ended: {}", caller.mapped().peer, why);
  disconnect();
}

void RemoteNode::disconnect() {
  member_ = 0;
  seen_ = large_request_ = large_answer_ = unanswered_ = 0;
  recorded_ = nullptr;
  runner_->start_over();
  for (auto& [id, request] : requests_) {
    request.sent = false;
    request.answer.clear();
  }
  go_on_leaving();
}

void RemoteNode::receive(LinkId from, const std::string& bytes) {
  callers_.at(from).has_key = true;
  wire::ToRemote message;
  if (!message.ParseFromString(bytes) || message.has_hello() == (from == member_))
    return drop(from, "it sent a malformed message");
  if (from != member_) return greet(from, message.hello());
  heard_ = parts_.ports.clock->now();
  obey(message);
}

// The member's pings may wait behind this message for longer than the member waits for a pong.
void RemoteNode::on_arriving(LinkId from) {
  if (from != member_) return;
  heard_ = parts_.ports.clock->now();
  if (heard_ - ponged_ >= Seconds(1)) send_pong();
}

std::string RemoteNode::objection(const wire::ToRemote::Hello& hello) const {
  if (hello.oldest_version() > kRemoteVersion || hello.newest_version() < kRemoteVersion)
    return fmt::format("it speaks only version {} of the protocol", kRemoteVersion);
  if (!hello.takes_parts()) return "the member is older than release 0.3.0, and must be upgraded";
  if (hello.node().empty() || lrmd::printable(hello.node(), 256) != hello.node())
    return "that is not a node's name";
  const bool connected = member_ != 0 && parts_.ports.clock->now() - heard_ < kStaleAfter;
  if (runner_ && hello.node() != name_ && (connected || runner_->anything_active() || !runner_->quiet()))
    return fmt::format("it is in use as the node {}", name_);
  if (connected && hello.token() < token_) return "another member has a newer connection to it";
  return {};
}

void RemoteNode::greet(LinkId from, const wire::ToRemote::Hello& hello) {
  wire::FromRemote message;
  const auto dismiss = [&](LinkId link, const std::string& why) {
    callers_.at(link).link->send(message);
    callers_.at(link).link->finish();
    drop(link, why);
  };
  if (const std::string why = objection(hello); !why.empty()) {
    message.set_refusal(why);
    return dismiss(from, "refused, because " + why);
  }
  if (member_ != 0) {
    message.mutable_superseded();
    dismiss(member_, "another member has connected");
  }
  if (hello.node() != name_) become(hello.node());
  runner_->start_over();
  // An empty history would say that nothing runs, and the cluster may be told not to probe here.
  probing_ = probing_ && !runner_->quiet();
  if (probing_) {
    message.set_refusal("it is still looking for what it ran before its restart");
    return dismiss(from, "refused, because " + message.refusal());
  }
  member_ = from;
  token_ = hello.token();
  heard_ = parts_.ports.clock->now();
  parts_.ports.timers->cancel(callers_.at(from).deadline);
  parts_.log.notice("Connected to the cluster through {}, as the node {}", callers_.at(from).peer, name_);
  send_state();
  go_on_leaving();
  send_requests();
}

void RemoteNode::become(const std::string& name) {
  name_ = name;
  runner_.reset();
  executor_ = std::make_unique<lrmd::Executor>(parts_.ports, parts_.log.named("lrmd"), parts_.paths, name_);
  if (parts_.environment) executor_->inherit(parts_.environment);
  if (parts_.adopted != nullptr) executor_->watch_daemons(*parts_.adopted);
  Runner::Effects effects;
  effects.record = [this](const std::vector<HistoryUpdate>& results,
                          std::function<void(const Result<void>&)> done) {
    if (member_ == 0) return;  // The next connection gets them with the history.
    recorded_ = std::move(done);
    wire::FromRemote message;
    message.mutable_results()->set_seen(seen_);
    for (const HistoryUpdate& result : results) *message.mutable_results()->add_updates() = to_wire(result);
    send(message);
  };
  effects.unrecorded = [this](const wire::ActionResult& result) {
    wire::FromRemote message;
    *message.mutable_unrecorded() = result;
    send(message);
  };
  effects.waiting = [this](const wire::Waiting& waiting) {
    wire::FromRemote message;
    *message.mutable_waiting() = waiting;
    send(message);
  };
  effects.finished = parts_.finished;
  effects.document = []() -> const cib::Document* { return nullptr; };
  effects.built_in = [this](const wire::Action& action, const Runner::BuiltInDone& done) {
    parts_.ports.timers->post([done, stops = action.task() == "stop"] {
      stops ? done(ocf::kOk, "")
            : done(ocf::kNotInstalled, "fencing devices and connections run only on members");
    });
  };
  runner_ = std::make_unique<Runner>(parts_.ports, parts_.log, parts_.paths.started(), name_, *executor_,
                                     std::move(effects));
  if (crashes_.follows_crash()) runner_->note_crash(crashes_.loop_ends(*parts_.ports.clock).has_value());
  runner_->look_for_leftovers();
  probing_ = true;
}

void RemoteNode::send(const wire::FromRemote& message) {
  if (member_ != 0) callers_.at(member_).link->send(message);
}

// --- What the member asks for ---

void RemoteNode::obey(const wire::ToRemote& message) {
  switch (message.body_case()) {
    case wire::ToRemote::kOrders:
      return perform(message.orders());
    case wire::ToRemote::kCleanup:
      for (const std::string& resource : message.cleanup().failures()) {
        runner_->failures_erased(resource);
        if (parts_.failures_erased) parts_.failures_erased(resource);
      }
      return runner_->cleanup({message.cleanup().histories().begin(), message.cleanup().histories().end()},
                              {});
    case wire::ToRemote::kRecorded:
      if (const auto done = std::exchange(recorded_, nullptr)) done({});
      return;
    case wire::ToRemote::kPing:
      return send_pong();
    case wire::ToRemote::kAskState:
      return send_state();
    case wire::ToRemote::kAnswerPart:
      return on_answer(message.answer_part(), false);
    case wire::ToRemote::kAnswer:
      return on_answer(message.answer(), true);
    case wire::ToRemote::kGoodbye:
      drop(member_, "the cluster has stopped it");
      if (leaving_) parts_.stopped();
      return;
    default:  // What a later version adds.
      return;
  }
}

void RemoteNode::perform(const wire::ToRemote::Orders& orders) {
  constexpr std::int64_t kLatestMs = std::int64_t{1} << 42;
  const std::int64_t now_ms = std::clamp<std::int64_t>(orders.now_ms(), 0, kLatestMs);
  seen_ = orders.number();
  start_state_ = lrmd::StartState::kDefault;
  runner_->heard_of_dc(WallTime(Milliseconds(now_ms)));
  for (const wire::ToRemote::Order& order : orders.orders()) {
    if (order.action().kind() == wire::Action::CANCEL)
      runner_->cancel(order.action());
    else if (order.action().kind() == wire::Action::DELETE)
      runner_->erase(order.action().resource());
    else if (order.action().kind() == wire::Action::RUN)
      runner_->perform(order.action(), order.transition_key(), now_ms / 1000);
  }
}

void RemoteNode::send_pong() {
  ponged_ = parts_.ports.clock->now();
  wire::FromRemote message;
  message.mutable_pong();
  send(message);
}

void RemoteNode::send_state() {
  wire::FromRemote message;
  wire::FromRemote::State& state = *message.mutable_state();
  state.set_version(kRemoteVersion);
  state.set_life(life_);
  state.set_takes_parts(true);
  state.set_release(SYSTOLE_VERSION);
  if (start_state_ != lrmd::StartState::kDefault)
    state.set_standby(start_state_ == lrmd::StartState::kStandby);
  wire::FromRemote::Updates& history = *state.mutable_history();
  for (const HistoryUpdate& update : runner_->history().all()) {
    if (static_cast<std::size_t>(history.updates_size()) == limits::kUpdates) {
      wire::FromRemote part;
      part.mutable_history_part()->Swap(&history);
      send(part);
    }
    *history.add_updates() = to_wire(update);
  }
  history.set_seen(seen_);
  send(message);
}

// --- Programs on this node ---

void RemoteNode::request(std::string message, Duration timeout,
                         std::function<void(std::optional<std::string>)> done, Size answer) {
  const std::uint64_t id = ++last_request_;
  const bool large = message.size() > limits::kPart;
  requests_[id] = {std::move(message), std::move(done),
                   parts_.ports.timers->after(timeout, [this, id] { end_request(id, false); }), large,
                   answer == Size::kAny};
  send_requests();
}

// The member serves no request while two large answers are leaving. So a burst of queries for the whole CIB
// waits here, and the small requests of agents pass it.
void RemoteNode::send_requests() {
  for (auto& [id, request] : requests_) {
    if (member_ == 0 || unanswered_ == limits::kOpenRequests) return;
    if (request.sent || (request.is_large && large_request_ != 0) ||
        (request.has_large_answer && large_answer_ != 0))
      continue;
    request.sent = true;
    ++unanswered_;
    if (request.is_large) large_request_ = id;
    if (request.has_large_answer) large_answer_ = id;
    wire::FromRemote message;
    message.mutable_request()->set_id(id);
    message.mutable_request()->set_message(request.message);
    send(message);
  }
}

void RemoteNode::on_answer(const wire::ApiMessage& part, bool is_last) {
  if (const auto found = requests_.find(part.id()); found != requests_.end())
    found->second.answer += part.message();
  if (!is_last) return;
  if (unanswered_ > 0) --unanswered_;
  if (large_request_ == part.id()) large_request_ = 0;
  if (large_answer_ == part.id()) large_answer_ = 0;
  end_request(part.id(), true);
  send_requests();
}

void RemoteNode::end_request(std::uint64_t id, bool answered) {
  const auto request = requests_.extract(id);
  if (!request) return;
  parts_.ports.timers->cancel(request.mapped().deadline);
  request.mapped().done(answered ? std::optional(std::move(request.mapped().answer)) : std::nullopt);
}

// --- Leaving ---

void RemoteNode::shutdown() {
  leaving_ = true;
  if (member_ == 0 && (!runner_ || !runner_->anything_active())) return parts_.stopped();
  parts_.log.notice("Asking the cluster to stop the resources of this node");
  go_on_leaving();
}

void RemoteNode::go_on_leaving() {
  if (!leaving_) return;
  parts_.ports.timers->cancel(leave_);
  // Stopping its container is how a lost guest is fenced, and the recovery waits for that.
  if (parts_.ends_all) {
    if (member_ == 0 || parts_.ports.clock->now() - heard_ > kStaleAfter) return parts_.stopped();
    leave_ = parts_.ports.timers->after(Milliseconds(500), [this] { go_on_leaving(); });
  }
  if (member_ != 0) {
    wire::FromRemote message;
    message.mutable_leaving();
    return send(message);
  }
  leave_ = parts_.ports.timers->after(kLeaveAfter, [this] {
    parts_.log.warning("No member has connected; leaving without stopping the resources of this node");
    parts_.stopped();
  });
}

}  // namespace systole::controller
