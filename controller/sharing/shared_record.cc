#include "controller/sharing/shared_record.h"

#include <algorithm>

#include "base/check.h"

namespace systole::controller {

void Holders::add(NodeId member, Digests digests) {
  std::erase_if(entries_, [member](const Entry& entry) { return entry.first == member; });
  entries_.emplace_back(member, std::move(digests));
}

bool Holders::has(NodeId member) const { return std::ranges::count(entries_, member, &Entry::first) != 0; }

Holders::Digests Holders::owed_by(NodeId member) const {
  Digests owed;
  const auto own = std::ranges::find(entries_, member, &Entry::first);
  if (own == entries_.end()) return owed;
  for (const auto& part : own->second) {
    const auto has_same = [&part](const Entry& entry) {
      const auto theirs = entry.second.find(part.first);
      return theirs != entry.second.end() && theirs->second == part.second;
    };
    if (!std::ranges::all_of(entries_, has_same) && std::ranges::find_if(entries_, has_same) == own)
      owed.insert(part);
  }
  return owed;
}

SharedRecord::SharedRecord(Timers& timers, Logger log, Node& node, Owner owner)
    : timers_(timers),
      log_(std::move(log)),
      node_(node),
      owner_(std::move(owner)),
      view_{.synced = node.cib().synced()} {
  node.on_view([this, alive = alive_.watch()](const membership::View&) {
    if (!alive) return;
    view_ = {};
    load();
  });
  node.on_synced([this, alive = alive_.watch()] {
    if (alive && !finished_ && !view_.synced) on_synced();
  });
  node.on_shared([this, alive = alive_.watch()](NodeId sender, ByteView message) {
    if (alive && !finished_) on_shared(sender, message);
  });
}

// An open request can keep an owner alive for longer than the timers, so no timer is cancelled.
void SharedRecord::after(Duration delay, std::function<void()> work) {
  timers_.after(delay, [alive = alive_.watch(), work = std::move(work)] {
    if (alive) work();
  });
}

void SharedRecord::finish() {
  finished_ = true;
  if (store_again_) store();
}

// --- Exchanging -------------------------------------------------------------------------------------------

void SharedRecord::on_synced() {
  load();
  if (set_aside_ != node_.cib().last_set_aside()) set_aside();
  view_.synced = true;
  for (const auto& [sender, body] : std::exchange(view_.unread, {})) owner_.on_message(sender, body);
  for (const std::string& message : std::exchange(view_.unsent, {})) send_message(message);
  if (owner_.may_greet) owner_.may_greet();
}

// The ring can deliver in this view what a host sent while it was still in another cluster. So what comes
// before the sync and before its sender's greeting is dropped. If it is this cluster's, the digests differ.
void SharedRecord::on_shared(NodeId sender, ByteView message) {
  if (as_text(message).starts_with(owner_.greeting))
    return owner_.on_greeting(sender, message.subspan(owner_.greeting.size()));
  if (Shared{message[0]} != owner_.kind) return;
  load();
  if (view_.synced)
    owner_.on_message(sender, message.subspan(1));
  else if (view_.holders.has(sender))
    view_.unread.emplace_back(sender, Bytes(message.begin() + 1, message.end()));
}

void SharedRecord::greet(std::string_view body) {
  view_.greeted = true;
  send_message(std::string(owner_.greeting).append(body));
}

void SharedRecord::send_message(const std::string& message) {
  if (finished_) return;
  if (!view_.synced) return view_.unsent.push_back(message);
  const auto sent = node_.share(message);
  if (sent) return;
  if (std::exchange(view_.greeted, false))
    log_.warning("The {} was not sent to the other nodes: {}", owner_.name, sent.error().message);
  view_.sent.clear();
  view_.pages.clear();
}

void SharedRecord::send_owed_parts() {
  Holders::Digests parts;
  for (const auto& part : view_.holders.owed_by(node_.self().node))
    if (view_.sent.insert(part).second) parts.insert(part);
  if (parts.empty()) return;
  std::ranges::move(owner_.pages(parts), std::back_inserter(view_.pages));
  send_pages();
}

void SharedRecord::send_pages() {
  while (!pausing_ && !view_.pages.empty()) {
    const std::string page = std::move(view_.pages.front());
    view_.pages.pop_front();
    send(page);
    pausing_ = owner_.pause > Duration::zero();
    if (!pausing_) continue;
    after(owner_.pause, [this] {
      pausing_ = false;
      send_pages();
    });
  }
}

// --- Storing ----------------------------------------------------------------------------------------------

void SharedRecord::load() {
  if (std::exchange(loaded_, true)) return;
  set_aside_ = node_.cib().last_set_aside();
  const auto* journal = std::get_if<InJournal>(&owner_.storage);
  if (journal == nullptr) return store_after_configuration();
  const std::string text = node_.cib().loaded_record(journal->key);
  // The configuration was set aside at this start, or the daemon ended before the record had followed it.
  if (!set_aside_.empty() && node_.cib().loaded_record(key_aside(*journal)).empty()) {
    former_[key_aside(*journal)] = text.empty() ? journal->text() : text;
    return store_after_configuration();
  }
  if (text.empty()) return;
  const auto merged = journal->merge(text);
  if (merged) return;
  if (merged.error().code == Errc::kUnsupported) read_only_ = merged.error();
  log_.error("{}. This node takes the {} of the other members{}", merged.error().message, owner_.name,
             read_only_ ? ", and does not store it" : "");
}

void SharedRecord::set_aside() {
  set_aside_ = node_.cib().last_set_aside();
  log_.notice("The {} is set aside with the configuration {}", owner_.name, set_aside_);
  if (const auto* journal = std::get_if<InJournal>(&owner_.storage))
    former_[key_aside(*journal)] = read_only_ ? node_.cib().loaded_record(journal->key) : journal->text();
  read_only_.reset();
  view_.unsent.clear();
  owner_.forget();
  if (!awaits_configuration_) store_after_configuration();
}

// A node that crashes before its disk has the new configuration comes back with the former one, and must
// then have the former record too.
void SharedRecord::store_after_configuration() {
  constexpr Milliseconds kLookAgain{20};
  awaits_configuration_ = !set_aside_.empty() && !node_.cib().is_journaled();
  if (awaits_configuration_) return after(kLookAgain, [this] { store_after_configuration(); });
  if (const auto* open = std::get_if<OpenFile>(&owner_.storage)) return (*open)(set_aside_);
  store();
}

// One write is under way at a time. But a daemon that is ending may not see that write finish.
void SharedRecord::store(Stored done) {
  check(loaded_, "a record is loaded before it is stored");
  if (read_only_) return done ? done(fail(*read_only_)) : void();
  if (done) waiting_.push_back(std::move(done));
  store_again_ = awaits_configuration_ || (storing_ && !finished_);
  if (store_again_) return;
  storing_ = true;
  const auto& journal = std::get<InJournal>(owner_.storage);
  cib::Journal::Records records = former_;
  records[journal.key] = journal.text();
  node_.journal().store(std::move(records),
                        [this, alive = alive_.watch(), id = set_aside_,
                         waiting = std::exchange(waiting_, {})](const Result<void>& stored) {
                          if (!alive) return;
                          storing_ = false;
                          if (stored && id == set_aside_) former_.clear();
                          if (!stored)
                            log_.warning("The {} was not stored: {}", owner_.name, stored.error().message);
                          if (store_again_) store();
                          for (const Stored& each : waiting) each(stored);
                        });
}

}  // namespace systole::controller
