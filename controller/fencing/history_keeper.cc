#include "controller/fencing/history_keeper.h"

#include "base/text.h"

namespace systole::controller {
namespace {

constexpr const char* kFenceHistoryRecord = "fencing-history";

std::string view_prefix(const membership::View& view) { return fmt::format("{} ", view.id.sequence); }

}  // namespace

ipc::FenceOutcome to_event(const stonith::Outcome& outcome) {
  ipc::FenceOutcome event;
  event.set_target(outcome.request.target);
  event.set_action(outcome.request.action);
  event.set_succeeded(outcome.succeeded);
  event.set_device(outcome.device);
  event.set_executed_by(outcome.executed_by);
  event.set_origin(outcome.request.origin);
  event.set_reason(outcome.reason);
  event.set_completed(epoch_seconds(outcome.completed));
  event.set_called_off(outcome.called_off);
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

void HistoryKeeper::load() {
  if (std::exchange(loaded_, true)) return;
  const std::string text = node_.cib().loaded_record(kFenceHistoryRecord);
  if (text.empty()) return;
  const auto merged = history_.merge(text);
  if (merged) return;
  if (merged.error().code == Errc::kUnsupported) read_only_ = merged.error();
  log_.error("{}. This node starts with an empty fencing history{}", merged.error().message,
             read_only_ ? " and does not store it" : "");
}

// The fencer also learns of events from older daemons.
void HistoryKeeper::refresh() {
  load();
  bool changed = false;
  for (const stonith::Outcome& outcome : node_.fencer().history())
    changed |= history_.add(outcome.completed, to_event(outcome));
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

void HistoryKeeper::on_outcome(const stonith::Outcome& outcome) {
  load();
  ipc::FenceOutcome event = to_event(outcome);
  const bool survived =
      outcome.succeeded && outcome.request.action != "on" && outcome.request.life == node_.self();
  event.set_survived(survived);
  if (history_.add(outcome.completed, event)) store();
  if (!survived) return;
  // Only this node knows that the device did not switch it off.
  FenceHistory news;
  news.add(outcome.completed, event);
  send(Shared::kHistoryPage, news.text());
}

void HistoryKeeper::on_view() {
  refresh();
  digests_.clear();
  speaks_ = false;
  if (node_.view().members.size() > 1)
    send(Shared::kHistoryDigest,
         view_prefix(node_.view()) + std::to_string(std::hash<std::string>()(history_.text())));
}

void HistoryKeeper::on_message(NodeId sender, Shared kind, ByteView body) {
  if (kind == Shared::kHistoryDigest) return on_digest(sender, std::string(body.begin(), body.end()));
  if (kind != Shared::kHistoryPage) return;
  load();
  const auto changed = history_.merge(std::string(body.begin(), body.end()));
  if (!changed)
    return log_.warning("The fencing history of node {} is ignored: {}", raw(sender),
                        changed.error().message);
  if (*changed) store();
}

void HistoryKeeper::on_digest(NodeId sender, const std::string& digest) {
  if (!digest.starts_with(view_prefix(node_.view()))) return;
  if (digests_.insert(digest).second && sender == node_.self().node) speaks_ = true;
  if (digests_.size() < 2 || !std::exchange(speaks_, false)) return;
  for (const std::string& page : history_.pages()) send(Shared::kHistoryPage, page);
}

void HistoryKeeper::send(Shared kind, std::string_view body) {
  if (const auto sent = share(node_, kind, body); !sent)
    log_.warning("The fencing history was not sent to the other nodes: {}", sent.error().message);
}

void HistoryKeeper::store(Stored done) {
  if (read_only_) return done ? done(fail(*read_only_)) : void();
  if (done) waiting_.push_back(std::move(done));
  store_again_ = std::exchange(storing_, true);
  if (store_again_) return;
  node_.journal().store(
      {{kFenceHistoryRecord, history_.text()}},
      [this, alive = alive_, waiting = std::exchange(waiting_, {})](const Result<void>& stored) {
        if (!*alive) return;
        storing_ = false;
        if (!stored) log_.warning("The fencing history was not stored: {}", stored.error().message);
        if (store_again_) store();
        for (const Stored& each : waiting) each(stored);
      });
}

}  // namespace systole::controller
