#include "stonith/requests/history.h"

#include <algorithm>

namespace systole::stonith {
namespace {

constexpr std::size_t kHistoryBytes = 512 * 1024;  // Of one message; a message may have 1 MiB.
constexpr std::size_t kMostEnded = 4 * kMostHistory;

bool is_newer(const Ended& one, const Ended& other) {
  return std::pair(other.outcome.completed, other.id) < std::pair(one.outcome.completed, one.id);
}

}  // namespace

std::size_t History::tried_in_vain(const Request& request) const {
  std::size_t count = 0;
  for (const Ended& entry : entries_) {
    const Request& before = entry.outcome.request;
    if (before.target != request.target || before.life != request.life || before.action != request.action)
      continue;
    if (entry.outcome.succeeded) break;
    ++count;
  }
  return count;
}

std::vector<Message> History::for_joiners() const {
  HistoryPage page;
  Details more;
  std::size_t size = 0;
  for (const Ended& entry : entries_) {
    size += encode(Message(entry)).size();
    if (size > kHistoryBytes) break;
    page.entries.push_back(entry);
    if (entry.outcome.called_off || !entry.outcome.attempts.empty())
      more.entries.push_back({entry.id, entry.outcome.attempts, entry.outcome.called_off});
  }
  std::vector<Message> messages;
  if (!more.entries.empty()) messages.emplace_back(std::move(more));
  if (!page.entries.empty()) messages.emplace_back(std::move(page));
  return messages;
}

void History::note(const Details& details) {
  for (const Details::Entry& entry : details.entries) {
    if (has_ended(entry.id)) continue;
    // What belongs to requests that will never end here must not pile up.
    if (details_.size() > 2 * kMostHistory) details_.erase(details_.begin());
    Details::Entry& known = details_[entry.id];
    for (const Attempt& attempt : entry.attempts)
      if (known.attempts.size() < kMostAttempts) known.attempts.push_back(attempt);
    known.called_off = entry.called_off;
    known.never_ordered = entry.never_ordered;
  }
}

void History::note(const Background& background) {
  if (has_ended(background.id)) return;
  if (backgrounds_.size() > 2 * kMostHistory) backgrounds_.erase(backgrounds_.begin());
  Background& known = backgrounds_[background.id];
  const bool withdrawn = known.withdrawn || background.withdrawn;
  known = background;
  known.withdrawn = withdrawn;
}

void History::add_background(const Subject& subject) const {
  if (subject.request == nullptr) return;
  const auto known = backgrounds_.find(subject.id);
  if (known == backgrounds_.end() || known->second.origin != subject.request->origin) return;
  subject.request->cause = known->second.cause;
  subject.request->requester = known->second.requester;
  subject.request->first_level = known->second.first_level;
  if (subject.outcome != nullptr)
    subject.outcome->withdrawn = known->second.withdrawn && !subject.outcome->succeeded;
}

Details::Entry History::take_details(const RequestId& id) {
  auto known = details_.extract(id);
  return known ? std::move(known.mapped()) : Details::Entry{};
}

bool History::never_ordered(const RequestId& id) const {
  const auto known = details_.find(id);
  return known != details_.end() && known->second.never_ordered;
}

Ended History::record(Ended entry) {
  Details::Entry known = take_details(entry.id);
  entry.outcome.attempts = std::move(known.attempts);
  entry.outcome.called_off = known.called_off && !entry.outcome.succeeded;
  entries_.insert(std::ranges::find_if(entries_, [&](const Ended& other) { return is_newer(entry, other); }),
                  entry);
  mark_ended(entry.id);
  if (entries_.size() > kMostHistory) entries_.pop_back();
  return entry;
}

void History::mark_ended(const RequestId& id) {
  backgrounds_.erase(id);
  if (!ended_.insert(id).second) return;
  ended_in_order_.push_back(id);
  if (ended_in_order_.size() <= kMostEnded) return;
  ended_.erase(ended_in_order_.front());
  ended_in_order_.pop_front();
}

Result<void> History::check_invariants() const {
  if (ended_.size() != ended_in_order_.size() || ended_.size() > kMostEnded || entries_.size() > kMostHistory)
    return fail(Errc::kCorrupt, "the fencing history has outgrown its limits");
  if (entries_.size() > 1 && is_newer(entries_[1], entries_[0]))
    return fail(Errc::kCorrupt, "the fencing history does not begin with its newest entry");
  return {};
}

}  // namespace systole::stonith
