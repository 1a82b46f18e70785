#include "controller/availability/lasting_faults.h"

#include <ranges>

#include "controller/availability/cluster_events.h"
#include "ipc/systole.pb.h"
#include "pengine/analysis/verdict/memory.h"

namespace systole::controller::availability {
namespace {

// A state is entered a little later than the failure behind it if its millisecond is taken.
constexpr std::int64_t kEntryLagMs = 100;

const Record::Series& series_of(const Record::SeriesByResource& table, const std::string& name) {
  static const Record::Series kNone;
  const auto found = table.find(name);
  return found == table.end() ? kNone : found->second;
}

std::int64_t unix_seconds_of(const Record& record, std::int64_t at) {
  return (at - record.last_offset()) / 1000;
}

// When a person has last cleaned the resource up on that node; 0: never. An empty node stands for any.
std::int64_t last_cleanup(const Record& record, const Catalog& catalog, const Item& item,
                          const std::string& node) {
  for (const Entry* entry : series_of(record.events(), kCleanupSeries) | std::views::reverse) {
    const auto cleanup = cluster_event_of(*entry);
    if (!cleanup || (!node.empty() && !cleanup->node().empty() && cleanup->node() != node)) continue;
    for (const Item* each = &item; each != nullptr; each = catalog.find(each->parent))
      if (cleanup->resource().empty() || cleanup->resource() == each->id) return entry->at;
  }
  return 0;
}

// The entry with which the present outage has become an unplanned one, or null. Unknown time does not end it.
const Entry* beginning_of_fault(const Record::Series& states) {
  if (states.empty()) return nullptr;
  const Entry* first = nullptr;
  for (const Entry* entry : states | std::views::reverse) {
    if (entry->state == State::kUnplanned) first = entry;
    if (entry->state != State::kUnplanned && entry->state != State::kUnknown) break;
  }
  // A maintenance ends the checks, but not what they have found.
  const bool goes_on =
      states.back()->state == State::kUnplanned ||
      (first != nullptr && first->detail == kFailingCheck && states.back()->cause == causes::kMaintenance);
  return goes_on ? first : nullptr;
}

// Of each task, the last failure on each node, oldest first.
std::vector<const Entry*> failed_attempts(const Record::Series& events, const Entry& beginning) {
  std::vector<const Entry*> found;
  std::set<std::pair<bool, std::string_view>> seen;
  for (const Entry* event : events | std::views::reverse) {
    if (event->at < beginning.at - kEntryLagMs) break;
    const bool starts = event->detail.starts_with("start:");
    if ((starts || event->detail.starts_with("promote:")) && !event->detail.ends_with("interrupted") &&
        seen.emplace(starts, event->node).second)
      found.push_back(event);
  }
  if (beginning.detail == kFailingCheck) found.push_back(&beginning);
  std::ranges::reverse(found);
  return found;
}

}  // namespace

void add_downtimes(const Record& record, const Catalog& catalog, ipc::Memory& memory) {
  for (const auto& [id, states] : record.states()) {
    const Entry* beginning = beginning_of_fault(states);
    const Item* item = beginning != nullptr ? catalog.find(id) : nullptr;
    if (item == nullptr || item->kind != "primitive") continue;
    ipc::Memory::Downtime& down = *memory.add_down();
    down.set_resource(id);
    down.set_since(unix_seconds_of(record, beginning->at));
    for (const Entry* attempt : failed_attempts(series_of(record.events(), id), *beginning)) {
      if (last_cleanup(record, catalog, *item, attempt->node) >= attempt->at) continue;
      ipc::Memory::Failure& failure = *down.add_failures();
      failure.set_task(attempt->is_event() ? attempt->detail.substr(0, attempt->detail.find(':'))
                                           : pengine::kCheckTask);
      failure.set_node(attempt->node);
      failure.set_exit_reason(attempt->exit_reason);
      failure.set_time(unix_seconds_of(record, attempt->at));
    }
  }
}

void add_doublings(const Record& record, const Catalog& catalog, std::int64_t now, ipc::Memory& memory) {
  std::multimap<std::int64_t, const Entry*> found;
  for (const auto& [id, events] : record.events()) {
    for (const Entry* event : events | std::views::reverse) {
      if (now - event->at > kDoublingKeptMs) break;
      if (event->cause != causes::kRanTwice) continue;
      if (const Item* item = catalog.find(id);
          item != nullptr && last_cleanup(record, catalog, *item, "") < event->at)
        found.emplace(event->at, event);
      break;
    }
  }
  for (const auto& [at, event] : found) {
    ipc::Memory::Doubling& doubling = *memory.add_doubled();
    doubling.set_resource(event->resource);
    doubling.set_node(event->node);
    doubling.set_detail(event->detail);
    doubling.set_time(unix_seconds_of(record, at));
  }
}

}  // namespace systole::controller::availability
