#include "controller/fencing/history_keeper.h"

#include "base/text.h"
#include "controller/fencing/detection.h"
#include "ipc/fence_cause.h"

namespace systole::controller {
namespace {

std::string view_prefix(const membership::View& view) { return fmt::format("{} ", view.id.sequence); }

ipc::FenceOutcome event_of_request(const stonith::Request& request) {
  ipc::FenceOutcome event;
  event.set_target(request.target);
  event.set_action(request.action);
  event.set_origin(request.origin);
  if (!request.cause.known()) return event;
  *event.mutable_cause() = ipc::to_message(request.cause);
  event.mutable_requester()->set_program(request.requester.program);
  event.mutable_requester()->set_user(request.requester.user);
  event.mutable_requester()->set_node(request.requester.node);
  return event;
}

}  // namespace

ipc::FenceOutcome to_event(const stonith::Outcome& outcome) {
  ipc::FenceOutcome event = event_of_request(outcome.request);
  event.set_succeeded(outcome.succeeded);
  event.set_device(outcome.device);
  event.set_executed_by(outcome.executed_by);
  event.set_reason(outcome.reason);
  event.set_completed(epoch_seconds(outcome.completed));
  event.set_completed_ms(to_ms(outcome.completed.time_since_epoch()));
  event.set_called_off(outcome.called_off);
  event.set_withdrawn(outcome.withdrawn);
  if (std::ranges::contains(outcome.attempts, stonith::kExpiryStep, &stonith::Attempt::step))
    add_miswired(event, outcome.request.target, std::string(stonith::kWatchdogDevice));
  // The last ones, so that ten events always fit into one message.
  constexpr std::size_t kMostAttempts = 16, kLongestReason = 500;
  const std::size_t skipped = outcome.attempts.size() - std::min(outcome.attempts.size(), kMostAttempts);
  for (const stonith::Attempt& attempt : std::span(outcome.attempts).subspan(skipped)) {
    event.add_failed_attempts(fmt::format(
        "{}{} failed on {} at step {}: {}", attempt.level > 0 ? fmt::format("level {} ", attempt.level) : "",
        attempt.device.empty() ? "fencing" : "device " + attempt.device, attempt.node, attempt.step,
        beginning(attempt.reason, kLongestReason)));
  }
  return event;
}

ipc::FenceWait::Kind wire_wait(stonith::Wait wait) {
  switch (wait) {
    case stonith::Wait::kNone:
      break;
    case stonith::Wait::kBoot:
      return ipc::FenceWait::BOOT;
    case stonith::Wait::kRestart:
      return ipc::FenceWait::RESTART;
    case stonith::Wait::kHeadStart:
      return ipc::FenceWait::HEAD_START;
    case stonith::Wait::kTurn:
      return ipc::FenceWait::TURN;
    case stonith::Wait::kConfiguredDelay:
      return ipc::FenceWait::CONFIGURED_DELAY;
    case stonith::Wait::kEarlierOrder:
      return ipc::FenceWait::EARLIER_ORDER;
    case stonith::Wait::kRateLimit:
      return ipc::FenceWait::RATE_LIMIT;
    case stonith::Wait::kWatchdog:
      return ipc::FenceWait::WATCHDOG;
  }
  return ipc::FenceWait::NONE;
}

ipc::FenceOutcome to_event(const stonith::OpenRequest& open) {
  ipc::FenceOutcome event = event_of_request(open.request);
  event.set_executed_by(open.executor);
  event.set_wait(wire_wait(open.wait));
  event.set_time_left_ms(static_cast<std::uint64_t>(open.time_left.count()));
  event.set_since(epoch_seconds(open.since));
  return event;
}

const stonith::Outcome* crossed_success(const std::vector<stonith::Outcome>& outcomes, std::size_t index,
                                        Duration within) {
  const stonith::Outcome& failure = outcomes.at(index);
  if (failure.succeeded) return nullptr;
  const auto identity = [](const stonith::Request& r) {
    return std::tie(r.target, r.life, r.action, r.origin);
  };
  for (const stonith::Outcome& earlier : std::span(outcomes).subspan(index + 1)) {
    if (failure.completed - earlier.completed > within) break;
    if (earlier.succeeded && identity(earlier.request) == identity(failure.request)) return &earlier;
  }
  return nullptr;
}

HistoryKeeper::HistoryKeeper(Timers& timers, Logger log, Node& node)
    : log_(std::move(log)),
      node_(node),
      shared_(timers, log_, node,
              {.name = "fencing history",
               .greeting = tagged(Shared::kHistoryDigest),
               .kind = Shared::kHistoryPage,
               .on_greeting = std::bind_front(&HistoryKeeper::on_greeting, this),
               .on_message = std::bind_front(&HistoryKeeper::on_page, this),
               .pages = [this](const Holders::Digests&) { return history_.pages(); },
               .storage = SharedRecord::InJournal{"fencing-history", [this] { return history_.text(); },
                                                  std::bind_front(&HistoryKeeper::restore, this)},
               .forget =
                   [this] {
                     history_ = {};
                     node_.fencer().set_miswired({});
                   },
               .may_greet = [this] { greet(); }}) {}

Result<void> HistoryKeeper::restore(std::string_view text) {
  return history_.merge(text).transform([this](bool) { node_.fencer().set_miswired(history_.miswired()); });
}

// The fencer also learns of events from older daemons.
void HistoryKeeper::refresh() {
  shared_.load();
  bool changed = false;
  const std::vector<stonith::Outcome> outcomes = node_.fencer().history();
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    const stonith::Request& request = outcomes[i].request;
    if (outcomes[i].succeeded && outcomes[i].device == stonith::kWatchdogDevice &&
        request.cause.kind == FenceCause::Kind::kTest)
      changed |= history_.note_proof(outcomes[i].completed, request.target, outcomes[i].device);
    const stonith::Outcome* success = crossed_success(outcomes, i, 2 * longest_detection(node_.config()));
    // A node that survived is rightly fenced again, and that may fail.
    if (success == nullptr || survived(*success))
      changed |= history_.add(outcomes[i].completed, to_event(outcomes[i]));
    else if (success->completed != outcomes[i].completed)  // Otherwise the history has one key for both.
      changed |= history_.withdraw(outcomes[i].completed, to_event(outcomes[i]));
  }
  if (changed) store();
}

std::vector<ipc::FenceOutcome> HistoryKeeper::events() {
  refresh();
  return history_.events();
}

void HistoryKeeper::clean(const std::string& target, Stored done) {
  refresh();
  history_.clean(target);
  store(std::move(done));
}

void HistoryKeeper::record(WallTime completed, const ipc::FenceOutcome& event, bool tell) {
  shared_.load();
  if (history_.add(completed, event)) store();
  if (!tell) return;
  FenceHistory news;
  news.add(completed, event);
  shared_.send(news.text());
}

bool HistoryKeeper::survived(const stonith::Outcome& outcome) const {
  return history_.survived(outcome.completed, to_event(outcome));
}

// A node that joins has power. Only if it has several feeds can one of them still be off.
void HistoryKeeper::withdraw_failed_power_ons() {
  bool changed = false;
  for (const auto& [completed, event] : history_.failed_power_ons()) {
    const auto* configured = node_.config().find(event.target());
    if (configured == nullptr ||
        std::ranges::count(node_.view().members, configured->id, &NodeLife::node) == 0)
      continue;
    const auto is_one_of_several = [device = event.device()](const stonith::PlannedLevel& level) {
      return level.steps.size() > 1 && std::ranges::count(level.steps, device, &stonith::Step::device) != 0;
    };
    if (std::ranges::none_of(node_.fencer().plan(event.target(), "off", "*"), is_one_of_several))
      changed |= history_.withdraw(completed, event);
  }
  if (changed) store();
}

void HistoryKeeper::on_view() {
  refresh();
  withdraw_failed_power_ons();
}

void HistoryKeeper::greet() {
  if (node_.view().members.size() > 1)
    shared_.greet(view_prefix(node_.view()) + std::to_string(std::hash<std::string>()(history_.text())));
}

void HistoryKeeper::on_greeting(NodeId sender, ByteView body) {
  const std::string prefix = view_prefix(node_.view());
  if (!as_text(body).starts_with(prefix)) return;
  const auto digest = number_from<std::uint64_t>(as_text(body).substr(prefix.size()));
  if (!digest) return;
  shared_.holders().add(sender, {{0, *digest}});
  shared_.send_owed_parts();
}

void HistoryKeeper::on_page(NodeId sender, ByteView page) {
  const auto changed = history_.merge(as_text(page));
  if (!changed)
    return log_.warning("The fencing history of node {} is ignored: {}", raw(sender),
                        changed.error().message);
  if (*changed) store();
}

void HistoryKeeper::store(Stored done) {
  node_.fencer().set_miswired(history_.miswired());
  shared_.store(std::move(done));
}

}  // namespace systole::controller
