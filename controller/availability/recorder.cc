#include "controller/availability/recorder.h"

#include "controller/availability/encoding.h"
#include "controller/availability/entry_writer.h"
#include "controller/availability/lasting_faults.h"
#include "controller/availability/summary.h"
#include "controller/records/properties.h"
#include "ipc/systole.pb.h"

namespace systole::controller::availability {
namespace {

constexpr Milliseconds kReviewEvery{20};  // While the CIB is being synchronized.
constexpr Milliseconds kWriteDelay{50}, kCatalogDelay{200};
constexpr Milliseconds kPartPause{25};          // Leaves the ring to the cluster's own work.
constexpr std::int64_t kClockToleranceMs = 50;  // A smaller change of the wall clock begins no new span.

}  // namespace

Recorder::Recorder(Ports ports, Logger log, Node& node, File file)
    : ports_(ports),
      log_(std::move(log)),
      node_(node),
      file_(std::move(file)),
      shared_(*ports.timers, log_, node,
              {.name = "availability record",
               .greeting = tagged(Shared::kAvailability, tagged(Message::kGreeting)),
               .kind = Shared::kAvailability,
               .on_greeting = std::bind_front(&Recorder::on_greeting, this),
               .on_message = std::bind_front(&Recorder::on_message, this),
               .pages = std::bind_front(&Recorder::pages, this),
               .pause = kPartPause,
               .storage = std::bind_front(&Recorder::open_file, this),
               .forget = [this] { forget(); }}),
      last_tick_(monotonic_ms()),
      tick_timer_(*ports.timers),
      review_timer_(*ports.timers),
      settle_timer_(*ports.timers),
      write_timer_(*ports.timers),
      catalog_timer_(*ports.timers),
      gap_timer_(*ports.timers) {
  node.on_view([this](const membership::View& view) { on_view(view); });
  node.on_change([this](const cib::Change& change) { on_change(change); });
  node.on_fence_order(
      [this](const stonith::Request& request) { fenced_.on_order(request, is_running(request)); });
  node.on_fencing(
      [this](const stonith::Outcome& outcome) { fenced_.on_outcome(outcome, is_running(outcome.request)); });
  node.on_view_end([this] { last_alive_.on_view_end(ports_.clock->now()); });
  node.on_silence([this](const membership::Silence& silence) {
    last_alive_.on_silence(silence, node_.config().totem, ports_.clock->now());
  });
  tick_timer_.start(kHeartbeat, [this] { tick(); });
}

void Recorder::open_file(const std::string& set_aside) {
  opened_ = set_aside;
  file_.open(set_aside, [this, set_aside](Record stored) {
    if (opened_ != set_aside) return;
    stored.merge(record_.everything());
    record_ = std::move(stored);
    loaded_ = true;
    review();
  });
  save(record_.everything());
}

// The watch has already ended, when the CIB was replaced.
void Recorder::forget() {
  record_ = Record();
  opened_.reset();
}

void Recorder::save(const Batch& batch) const {
  if (opened_ && !batch.empty()) file_.add(batch);
}

void Recorder::finish() {
  if (is_recorder()) write(true);
  end_watch(monotonic_ms());
  finished_ = true;
  shared_.finish();
}

Result<ipc::Availability> Recorder::answer(const ipc::AvailabilityRequest& request) {
  if (!loaded_)
    return fail(Errc::kUnavailable, "Node {} is still reading its availability record; try again",
                node_.name());
  const bool current = tracker_ && !tracker_->catalog_outdated();
  const Catalog fresh = current ? Catalog() : Catalog(node_.cib().document(), node_.local_now());
  auto result = summarize(record_, current ? tracker_->catalog() : fresh, unvouched(monotonic_ms()), request);
  const auto* writer = tracker_ && recorder_ ? node_.config().find(*recorder_) : nullptr;
  if (result && writer != nullptr) result->set_recorder(writer->name);
  return result;
}

void Recorder::recall(ipc::Memory& memory) const {
  if (!tracker_) return;
  add_downtimes(record_, tracker_->catalog(), memory);
  if (!tracker_->accepts_split())
    add_doublings(record_, tracker_->catalog(), monotonic_ms() + shift(), memory);
}

// --- Time -------------------------------------------------------------------------------------------------

std::int64_t Recorder::monotonic_ms() const { return to_ms(ports_.clock->now().time_since_epoch()); }

std::int64_t Recorder::last_alive(NodeId node) const {
  return to_ms(last_alive_.of(node, node_.config(), ports_.clock->now()).time_since_epoch());
}

// After a break, record time goes on from the wall clock. It is never before the record's end.
std::int64_t Recorder::shift() const {
  const std::int64_t now = monotonic_ms(), wall = to_ms(ports_.clock->wall().time_since_epoch());
  return std::max(shift_.value_or(wall + record_.last_offset() - now), record_.end() - now);
}

// The time up to `until` that this node has watched and that no span covers yet.
Span Recorder::unvouched(std::int64_t until) const {
  const std::int64_t now = monotonic_ms(), ahead = shift();
  std::int64_t offset = now + ahead - to_ms(ports_.clock->wall().time_since_epoch());
  if (std::abs(offset - record_.last_offset()) <= kClockToleranceMs || !is_recorder())
    offset = record_.last_offset();
  const bool stalled = now - last_tick_ > 2 * to_ms(kHeartbeat);
  const std::int64_t end = until + ahead;
  if (!tracker_ || !recorder_ || stalled) return {end, end, offset};
  return {std::min(end, std::max(record_.end(), watched_since_ + ahead)), end, offset};
}

void Recorder::tick() {
  const std::int64_t now = monotonic_ms();
  if (now - std::exchange(last_tick_, now) > 2 * to_ms(kHeartbeat)) watched_since_ = now;
  tick_timer_.start(kHeartbeat, [this] { tick(); });
  review();
  if (tracker_) tracker_->follow_rules(now);
  if (is_recorder()) write(true);
}

// --- Watching ---------------------------------------------------------------------------------------------

bool Recorder::is_running(const stonith::Request& request) const {
  if (node_.config().find(request.target) == nullptr) return request.cause.hits_running_node();
  return std::ranges::count(members_, request.life) > 0;
}

// Without quorum another partition may run the resources, unless all other nodes were seen to go down.
bool Recorder::may_watch(bool already) const {
  const cib::Document& document = node_.cib().document();
  if (node_.quorum().quorate || property(document, "no-quorum-policy", node_.local_now()) == "ignore")
    return true;
  return already && std::ranges::all_of(node_.config().nodes, [&](const membership::ConfiguredNode& node) {
           return std::ranges::count(node_.view().members, node.id, &NodeLife::node) > 0 ||
                  std::string_view(node_state(document, node.id).attribute("expected").value()) == "down";
         });
}

void Recorder::on_view(const membership::View& view) {
  note_membership();
  std::int64_t whole_until = monotonic_ms();
  for (const NodeLife& member : std::exchange(members_, view.members))
    if (std::ranges::count(members_, member) == 0)
      whole_until = std::min(whole_until, last_alive(member.node));
  if (recorder_) was_recorder_ = is_recorder();
  if (!may_watch(tracker_.has_value())) end_watch(whole_until);
  recorder_.reset();
  if (tracker_) tracker_->on_view(view, monotonic_ms());
  fenced_.on_view(view);
  last_alive_.on_view_begin();
  exchange_ = {};
  greeted_as_watching_.reset();
  settled_ = false;
  settle_timer_.cancel();
  review_timer_.start(kReviewEvery, [this] { review(); });
}

void Recorder::on_change(const cib::Change& change) {
  if (change.op == nullptr) {
    recorder_.reset();  // This node's CIB was not the cluster's, so it cannot vouch for the time before.
    end_watch(monotonic_ms());
  }
  if (tracker_) tracker_->on_change(change, monotonic_ms());
  if (tracker_ && tracker_->catalog_outdated() && !catalog_timer_.pending()) {
    catalog_timer_.start(kCatalogDelay, [this] {
      tracker_->update_catalog();
      must_compare_ = true;
      write_soon();
    });
  }
  const bool in_doubt = !tracker_ || !node_.quorum().quorate;
  if (in_doubt && !review_timer_.pending()) review_timer_.start(Duration::zero(), [this] { review(); });
}

// Begins or ends the watch as quorum allows, and tells the other members.
void Recorder::review() {
  if (finished_ || node_.view().members.empty()) return;
  note_membership();  // Quorum can change within a view.
  if (!node_.cib().synced()) return review_timer_.start(kReviewEvery, [this] { review(); });
  const bool was_watching = tracker_.has_value();
  if (!may_watch(was_watching)) {
    end_watch(monotonic_ms());
  } else if (!was_watching && loaded_) {
    begin_watch();
  }
  if (!was_watching) was_recorder_ = false;
  if (loaded_ && (greeted_as_watching_ != tracker_.has_value() || !shared_.has_greeted())) greet();
}

void Recorder::begin_watch() {
  watched_since_ = monotonic_ms();
  tracker_.emplace(
      Tracker::Inputs{[this]() -> const cib::Document& { return node_.cib().document(); },
                      [this] { return node_.local_now(); }, [this](NodeId node) { return last_alive(node); },
                      [this](const Entry& entry) {
                        if (entry.is_event() && entry.cause == causes::kRanTwice &&
                            !tracker_->accepts_split())
                          log_.about(entry.node, entry.resource)
                              .warning("Resource {} was found active on {} while {}; check its data",
                                       entry.resource, entry.node, entry.detail);
                        unwritten_.push_back(entry);
                        write_soon();
                      },
                      [this](const std::string& node) { return fenced_.of(node); }},
      node_.view(), watched_since_);
}

// What this node vouches for here reaches the others with the next exchange.
void Recorder::end_watch(std::int64_t known_until) {
  if (!tracker_) return;
  const Span last = unvouched(known_until);
  if (unwritten_.empty() && last.begin < last.end) save(record_.merge({{}, {last}}));
  tracker_.reset();
  unwritten_.clear();
  shift_.reset();
  greeted_as_watching_.reset();
  catalog_timer_.cancel();
}

// --- Exchanging -------------------------------------------------------------------------------------------

std::string Recorder::message_of(Message kind, const Batch& batch) {
  return tagged(kind, as_text(encode(batch)));
}

void Recorder::greet() {
  greeted_as_watching_ = tracker_.has_value();
  // In whole seconds, so that among nodes that began together the newest record decides.
  const std::int64_t watched = tracker_ ? (monotonic_ms() - watched_since_) / 1000 * 1000 : 0;
  shared_.greet(as_text(encode(Greeting{node_.view().id, tracker_.has_value(), was_recorder_ || is_recorder(),
                                        watched, record_.end(), record_.digests()})));
}

void Recorder::on_message(NodeId sender, ByteView message) {
  if (message.empty()) return;
  const Message kind{message[0]};
  if (kind != Message::kPart && kind != Message::kNews) return;
  if (const auto batch = decode(message.subspan(1))) on_batch(sender, kind, *batch);
}

void Recorder::on_greeting(NodeId sender, ByteView body) {
  auto greeting = decode_greeting(body);
  if (!greeting || greeting->view != node_.view().id) return;
  shared_.holders().add(sender, std::exchange(greeting->digests, {}));
  exchange_.add(sender, std::move(*greeting));
  if (settled_ || exchange_.size() == node_.view().members.size()) return settle();
  if (!settle_timer_.pending()) settle_timer_.start(kGreetingWait, [this] { settle(); });
}

void Recorder::settle() {
  settle_timer_.cancel();
  settled_ = true;
  recorder_ = exchange_.recorder();
  shared_.send_owed_parts();
  must_compare_ = true;
  if (is_recorder()) write(true);
}

std::vector<std::string> Recorder::pages(const Record::Digests& parts) const {
  Batch differing;
  for (const auto& [key, digest] : parts) record_.copy_part(key, differing);
  std::vector<std::string> all;
  for (const Batch& page : split(std::move(differing))) all.push_back(message_of(Message::kPart, page));
  return all;
}

void Recorder::on_batch(NodeId sender, Message kind, const Batch& batch) {
  if (sender == node_.self().node) return;
  const Batch news = record_.merge(batch);
  save(news);
  if (is_recorder()) {
    must_compare_ |= !news.entries.empty();
    return write_soon();
  }
  if (kind != Message::kNews || batch.spans.empty() || !tracker_) return;
  shift_ = batch.spans.back().end - monotonic_ms();
  unwritten_.clear();
}

// --- Recording --------------------------------------------------------------------------------------------

void Recorder::note(Entry event, std::int64_t at) {
  if (finished_) return;
  event.at = std::max<std::int64_t>(at + shift(), 0);
  // A series has one event in a millisecond.
  if (const auto series = record_.events().find(event.resource); series != record_.events().end())
    for (const Entry* earlier : series->second) event.at += earlier->at == event.at ? 1 : 0;
  const Batch news = record_.merge({{std::move(event)}, {}});
  save(news);
  shared_.send(message_of(Message::kPart, news));
}

void Recorder::note_membership() {
  for (MembershipWitness::Seen& seen : witness_.look(node_, fenced_))
    note(std::move(seen.entry), seen.lost ? last_alive(*seen.lost) : monotonic_ms());
}

// Only the recorder does this, because it can cost a run of the scheduler.
void Recorder::review_gaps() {
  if (!is_recorder() || !tracker_->has_gaps() || gap_timer_.pending()) return;
  gap_timer_.start(Seconds(1), [this] {
    if (is_recorder()) tracker_->review_gaps(monotonic_ms());
    review_gaps();
  });
}

void Recorder::write_soon() {
  if (!is_recorder() || write_timer_.pending()) return;
  write_timer_.start(kWriteDelay, [this] {
    if (is_recorder()) write(false);
  });
}

// Every message ends in a span up to now. Without `vouch` none is sent unless there are entries.
void Recorder::write(bool vouch) {
  const std::int64_t now = monotonic_ms(), ahead = shift();
  shift_ = ahead;
  review_gaps();
  EntryWriter writer(record_, tracker_->catalog());
  const auto write_all = [&](std::vector<Entry> seen) {
    for (Entry& entry : seen) {
      entry.at = std::max<std::int64_t>(entry.at + ahead, 0);
      writer.write(std::move(entry));
    }
  };
  const bool saw_something = !unwritten_.empty();
  write_all(std::exchange(unwritten_, {}));
  if (std::exchange(must_compare_, false)) {
    write_all(tracker_->present());
    writer.follow_configuration(now + ahead);
  }
  Batch batch{writer.take_written(), {unvouched(now)}};
  if (batch.entries.empty() && !saw_something && !vouch) return;
  record_.add(batch.spans.front());
  save(batch);
  for (const Batch& part : split(std::move(batch))) shared_.send(message_of(Message::kNews, part));
}

}  // namespace systole::controller::availability
