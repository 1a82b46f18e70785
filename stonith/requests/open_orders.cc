#include "stonith/requests/open_orders.h"

#include <algorithm>

namespace systole::stonith {

const OpenOrders::Entry* OpenOrders::admit(const Order& order) {
  // It crossed the news that it is done: a second shot would hit the target's next life.
  for (std::size_t i = order.successes; i < successes_.size(); ++i)
    if (covers(successes_[i].request, order.request)) return nullptr;
  Entry entry{order.request, order.attempt, std::nullopt, order.executor, since(order.id)};
  if (const auto known = entries_.find(order.id); known != entries_.end()) {
    if (known->second.merged || order.attempt <= known->second.attempt) return nullptr;
  } else {
    for (const auto& [id, other] : entries_)
      if (!other.merged && covers(other.request, order.request)) entry.merged = id;
  }
  notices_.erase(order.id);
  return &(entries_[order.id] = std::move(entry));
}

bool OpenOrders::has_succeeded(const RequestId& id, const Request& request) const {
  const auto last = std::find_if(successes_.rbegin(), successes_.rend(),
                                 [&](const Success& success) { return covers(success.request, request); });
  return !entries_.contains(id) && last != successes_.rend() && last->counts;
}

void OpenOrders::note(const Waiting& waiting) {
  if (waiting.wait == Wait::kNone) return close(waiting.id);
  notices_[waiting.id] = {waiting.request, waiting.wait, context_.now() + waiting.time, since(waiting.id)};
}

WallTime OpenOrders::since(const RequestId& id) const {
  if (const auto notice = notices_.find(id); notice != notices_.end()) return notice->second.since;
  const auto entry = entries_.find(id);
  return entry != entries_.end() ? entry->second.since : context_.ports.clock->wall();
}

void OpenOrders::close(const RequestId& id) {
  entries_.erase(id);
  notices_.erase(id);
}

void OpenOrders::clear() {
  entries_.clear();
  notices_.clear();
  successes_.clear();
}

Result<void> OpenOrders::check_invariants() const {
  for (const auto& [id, entry] : entries_) {
    if (!entry.merged) continue;
    const auto other = entries_.find(*entry.merged);
    if (other == entries_.end() || other->second.merged || !covers(other->second.request, entry.request))
      return fail(Errc::kCorrupt, "a request to fence {} is merged into one that does not do its work",
                  entry.request.target);
  }
  return {};
}

}  // namespace systole::stonith
