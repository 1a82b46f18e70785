#include "pengine/observed/history.h"

#include <algorithm>
#include <cstring>
#include "base/ocf.h"

namespace systole::pengine::engine {
namespace {

std::int64_t entry_number(const char* text, std::int64_t fallback, std::int64_t limit = INT32_MAX) {
  if (text[0] >= '0' && text[0] <= '9' && text[1] == '\0') return text[0] - '0';
  return std::clamp(parse_int(text).value_or(fallback), -limit, limit);
}

// There is an entry for each resource on each node, so the attributes are visited once and told apart
// cheaply.
void read_attribute(const char* name, const char* value, Entry& entry) {
  const auto is = [name](const char* wanted) { return std::strcmp(name, wanted) == 0; };
  switch (name[0]) {
    case 'c':
      if (name[1] == 'a' && is("call-id")) entry.call = static_cast<int>(entry_number(value, -1));
      break;
    case 'i':
      if (is("id")) entry.last_failure = std::string_view(value).ends_with("_last_failure_0");
      if (name[1] == 'n' && is("interval"))
        entry.interval = Milliseconds(std::max<std::int64_t>(0, entry_number(value, 0, UINT32_MAX)));
      break;
    case 'l':
      if (is("last-rc-change"))
        entry.time = std::max<std::int64_t>(0, entry_number(value, 0, std::int64_t{1} << 32));
      break;
    case 'o':
      if (is("operation"))
        entry.operation = value;
      else if (is("op-status"))
        entry.status = static_cast<int>(entry_number(value, 0));
      else if (is("op-digest"))
        entry.digest = value;
      break;
    case 'r':
      if (is("rc-code")) entry.exit_code = static_cast<int>(entry_number(value, 0));
      break;
    case 't':
      if (is("transition-key")) entry.key = value;
      break;
    default:
      break;
  }
}

// The part of a transition key behind so many colons.
std::string_view key_field(const char* key, int index) {
  for (; index > 0 && *key != '\0'; ++key)
    if (*key == ':') --index;
  const std::string_view rest = key;
  return rest.substr(0, rest.find(':'));
}

// A recurring operation keeps its call id from result to result; of two at the same time the failure counts.
bool completed_before(const Entry& a, const Entry& b) {
  if (a.call != b.call) return a.call < b.call;
  if (a.time != b.time) return a.time < b.time;
  return a.exit_code == a.expected() && b.exit_code != b.expected();
}

// What is under way has no call id yet. It is the newest, unless it is a leftover that was never completed.
void put_in_order(std::vector<Entry>& entries) {
  const auto unnumbered = std::stable_partition(entries.begin(), entries.end(),
                                                [](const Entry& e) { return e.call >= 0 || !e.pending(); });
  std::stable_sort(entries.begin(), unnumbered, completed_before);
  for (auto at = unnumbered; at != entries.end(); ++at) {
    auto place = at;
    while (place != entries.begin() && is_later(*(place - 1), *at)) --place;
    std::rotate(place, at, at + 1);
  }
}

}  // namespace

int Entry::expected() const {
  const std::string_view field = key_field(key, 2);
  return field.size() == 1 ? field[0] - '0'
                           : static_cast<int>(std::clamp<std::int64_t>(parse_int(field).value_or(0), 0, 255));
}

void read_entries(pugi::xml_node history, std::vector<Entry>& entries) {
  entries.clear();
  for (pugi::xml_node xml = history.first_child(); xml; xml = xml.next_sibling()) {
    Entry entry{.xml = xml};
    for (pugi::xml_attribute a = xml.first_attribute(); a; a = a.next_attribute())
      read_attribute(a.name(), a.value(), entry);
    entry.task = entry.operation == "monitor" ? Task::kMonitor : task_from(entry.operation);
    if (entry.operation.empty() || entry.task == Task::kNotify || entry.status == op_status::kCancelled)
      continue;
    if (entry.exit_code == ocf::kDegraded) entry.exit_code = ocf::kOk;
    if (entry.exit_code == ocf::kDegradedPromoted) entry.exit_code = ocf::kRunningPromoted;
    entries.push_back(entry);
  }
  if (entries.size() > 1) put_in_order(entries);
}

bool is_later(const Entry& a, const Entry& b) {
  const std::int64_t one = parse_int(key_field(a.key, 1)).value_or(-1),
                     other = parse_int(key_field(b.key, 1)).value_or(-1);
  const bool same_dc = one >= 0 && other >= 0 && key_field(a.key, 3) == key_field(b.key, 3);
  if (same_dc && one != other) return one > other;
  return b.time > 0 && a.time > b.time;
}

bool in_one_transition(const Entry& a, const Entry& b) {
  return key_field(a.key, 1) == key_field(b.key, 1) && key_field(a.key, 3) == key_field(b.key, 3);
}

}  // namespace systole::pengine::engine
