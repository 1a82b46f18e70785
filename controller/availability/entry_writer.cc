#include "controller/availability/entry_writer.h"

#include "controller/availability/cluster_events.h"

namespace systole::controller::availability {
namespace {

bool is_lost(const Entry& entry) {
  return entry.state == State::kUnknown && entry.cause == causes::kNodeLost;
}

// An outage keeps its first cause, unless it turns from planned to unplanned or back.
bool is_news(const Entry* last, const Entry& seen) {
  if (last == nullptr) return seen.state == State::kUp || seen.cause == causes::kFailure;
  if (seen.state == State::kUp) return last->state != State::kUp || last->node != seen.node;
  if (last->state == State::kUp) return true;
  if (is_lost(seen)) return last->state == State::kUnknown && last->cause == causes::kMaintenance;
  if (seen.state == State::kUnknown)
    return seen.cause == causes::kMaintenance &&
           (last->state != State::kUnknown || last->cause != seen.cause);
  if (last->state == State::kUnknown) return true;
  if (seen.state == last->state) return false;
  return seen.state == State::kPlanned ? seen.cause == causes::kStopped : seen.cause != causes::kFoundStopped;
}

// Every tracker reports how far the roll is when it begins to watch, and also that there is none.
bool repeats_roll(const Record& record, Entry seen) {
  if (seen.resource != kRollSeries) return false;
  const auto series = record.events().find(kRollSeries);
  const Entry last = series == record.events().end() ? roll_entry(std::nullopt) : *series->second.back();
  seen.at = last.at;
  return seen == last;
}

int severity(const Entry& entry) {
  return 2 * static_cast<int>(entry.state) +
         (is_lost(entry) ? 3 : 0);  // Lost: between planned and unplanned.
}

}  // namespace

const Entry* EntryWriter::state_of(const std::string& resource) const {
  const Entry* last = record_.latest(resource);
  return last != nullptr && last->state != State::kDeleted ? last : nullptr;
}

// An entry that is not later than the resource's last one replaces it if it is worse, and else follows it.
void EntryWriter::put(Entry entry) {
  const auto& table = entry.is_event() ? record_.events() : record_.states();
  if (const auto series = table.find(entry.resource); series != table.end()) {
    const Entry& last = *series->second.back();
    entry.at = std::max(entry.at, last.at + (entry.state > last.state ? 0 : 1));
  }
  if (record_.add(entry)) written_.push_back(std::move(entry));
}

void EntryWriter::put_with_containers(const Item& item, const Entry& entry) {
  put(entry);
  for (const Item* outer = catalog_.find(item.parent); outer != nullptr; outer = catalog_.find(outer->parent))
    update_container(*outer, entry.at);
}

void EntryWriter::write(Entry seen) {
  if (repeats_roll(record_, seen)) return;
  if (seen.is_event()) return put(std::move(seen));
  const Item* item = catalog_.find(seen.resource);
  if (item == nullptr) return;
  const Entry* last = state_of(seen.resource);
  // It has not come back with its node: the time since the loss was an outage.
  if (last != nullptr && is_lost(*last) &&
      (seen.is_down() || (seen.state == State::kUp && seen.node != last->node))) {
    Entry outage = *last;
    outage.state = State::kUnplanned;
    put_with_containers(*item, outage);
    last = state_of(seen.resource);
  }
  if (seen.state == State::kUp && !item->has_one_place()) seen.node.clear();
  if (last != nullptr && last->cause == causes::kMaintenance && seen.cause == causes::kFoundStopped) {
    seen.state = State::kPlanned;
    seen.cause = causes::kMaintenance;
  }
  if (is_news(last, seen)) put_with_containers(*item, seen);
}

// That of its worst member. A member that has never run counts only until the container has a record.
std::optional<Entry> EntryWriter::container_state(const Item& container) const {
  const Entry* worst = nullptr;
  bool complete = true;
  for (const std::string& member : container.members) {
    const Entry* state = state_of(member);
    complete &= state != nullptr;
    if (state != nullptr && (worst == nullptr || severity(*state) > severity(*worst))) worst = state;
  }
  if (worst == nullptr || (!complete && !worst->is_down() && state_of(container.id) == nullptr)) return {};
  Entry entry = *worst;
  if (entry.cause == causes::kFailure && container.kind == "group")
    entry.detail = entry.resource + " " + entry.detail;
  entry.resource = container.id;
  return entry;
}

void EntryWriter::update_container(const Item& container, std::int64_t at) {
  auto entry = container_state(container);
  if (!entry) return;
  const Entry* last = state_of(container.id);
  if (last != nullptr && severity(*last) == severity(*entry) &&
      (entry->state != State::kUp || entry->node == last->node))
    return;
  entry->at = at;
  put(std::move(*entry));
}

void EntryWriter::follow_configuration(std::int64_t now) {
  std::vector<std::string> deleted;
  for (const auto& [resource, series] : record_.states())
    if (series.back()->state != State::kDeleted && catalog_.find(resource) == nullptr)
      deleted.push_back(resource);
  for (const std::string& resource : deleted) put({now, resource, State::kDeleted});
  for (auto item = catalog_.items().rbegin(); item != catalog_.items().rend(); ++item)
    update_container(*item, now);
}

}  // namespace systole::controller::availability
