// The operations of the history: reading lrm_rsc_op elements, and in which order they happened.
#include <algorithm>

#include "pengine/engine.h"
#include "pengine/history.h"

namespace systole::pengine::engine {
namespace {

struct Magic {
  std::string_view uuid;
  int transition = -1;
  int target_rc = -1;
  bool ok = false;
};

// "ACTION:TRANSITION:RC:UUID", or with "STATUS:RC;" before it.
Magic parse_key(std::string_view key) {
  Magic m;
  if (const auto semi = key.find(';'); semi != std::string_view::npos) key.remove_prefix(semi + 1);
  int fields[3] = {0, 0, 0};
  for (int& f : fields) {
    const auto colon = key.find(':');
    if (colon == std::string_view::npos) return m;
    auto v = parse_int(key.substr(0, colon));
    if (!v || *v < INT32_MIN || *v > INT32_MAX) return m;
    f = static_cast<int>(*v);
    key.remove_prefix(colon + 1);
  }
  m.transition = fields[1];
  m.target_rc = fields[2];
  m.uuid = key;
  m.ok = true;
  return m;
}

// A few digits up to the character, which goes with them; -1: it is anything else, and nothing goes.
int take_digits(const char*& text, char end) {
  constexpr int kNeverTooMany = 9;
  int number = 0, i = 0;
  for (; i < kNeverTooMany && text[i] >= '0' && text[i] <= '9'; ++i) number = number * 10 + (text[i] - '0');
  if (i == 0 || text[i] != end) return -1;
  text += end == '\0' ? i : i + 1;
  return number;
}

std::int64_t to_number(const char* text, std::int64_t fallback) {
  if (const int digits = take_digits(text, '\0'); digits >= 0) return digits;
  return parse_int(text).value_or(fallback);
}

int to_int(const char* text, int fallback) {
  return static_cast<int>(std::clamp<std::int64_t>(to_number(text, fallback), INT32_MIN, INT32_MAX));
}

// Most are one of a few, and those are at hand: the document's are all over the place.
Task known_task(Word text) {
  for (const Task task : {"monitor", "start", "stop", "promote", "demote", "notify"})
    if (task == text) return task;
  return text;
}

int target_rc(const char* transition_key) {
  const char* rest = transition_key;
  if (take_digits(rest, ':') >= 0 && take_digits(rest, ':') >= 0)
    if (const int rc = take_digits(rest, ':'); rc >= 0) return rc;
  return parse_key(transition_key).target_rc;
}

}  // namespace

HistoryOp parse_op(pugi::xml_node xml) {
  HistoryOp op;
  op.xml = xml;
  for (auto a = xml.first_attribute(); a; a = a.next_attribute()) {
    const Word name = a.name();
    // One walk over the attributes; most are told apart by their length.
    switch (name.size()) {
      case 2:
        if (name == "id") {
          op.id = a.value();
          const std::string_view id = op.id;
          op.last_failure = id.size() > 15 && id.ends_with("_last_failure_0");
        }
        break;
      case 7:
        if (name == "on_node")
          op.on_node = a.value();
        else if (name == "call-id")
          op.call_id = to_int(a.value(), -1);
        else if (name == "rc-code")
          op.rc = to_int(a.value(), 193);
        break;
      case 8:
        if (name == "interval") op.interval_ms = to_number(a.value(), 0);
        break;
      case 9:
        if (name == "operation")
          op.task = known_task(a.value());
        else if (name == "op-digest")
          op.digest = a.value();
        else if (name == "op-status")
          op.status = to_int(a.value(), 99);
        break;
      case 13:
        if (name == "operation_key") op.key = a.value();
        break;
      case 14:
        if (name == "transition-key")
          op.target_rc = target_rc(a.value());
        else if (name == "last-rc-change")
          op.last_change = to_number(a.value(), -1);
        break;
      case 17:
        if (name == "op-restart-digest") op.restart_digest = a.value();
        break;
      default:
        break;
    }
  }
  if (op.key.empty()) op.key = op.id;
  return op;
}

bool is_probe_op(const HistoryOp& op) { return op.task == "monitor" && op.interval_ms == 0; }

// A probe that could not run, of a resource that cannot run there either, means: not running.
bool mask_probe_failure(const HistoryOp& op) {
  // The executor could not pass the parameters to the agent, so the agent has not run.
  const bool unpassable = op.status == kExecInvalid && op.rc == kNotConfigured;
  // What earlier releases report for a class that they cannot run.
  const bool unknown_class = op.status == kExecNotSupported && op.rc == kUnimplemented;
  return is_probe_op(op) && (unpassable || unknown_class || op.status == kExecNotInstalled ||
                             op.rc == kNotInstalled || op.rc == kInvalidParam);
}

int compare_history(const HistoryOp& a, const HistoryOp& b, bool same_node) {
  if (a.xml == b.xml) return 0;
  if (a.call_id == -1 && b.call_id == -1) return 0;
  if (!a.on_node.empty() && !b.on_node.empty()) same_node = same_text(a.on_node, b.on_node);
  if (a.call_id >= 0 && b.call_id >= 0) {
    // Call ids count on one node. Across nodes the transitions of one DC tell, which Pacemaker does not ask:
    // a migration that was undone within a second, or before a clock was set back, would look unfinished.
    // Else only time is left.
    if (same_node && a.call_id != b.call_id) return a.call_id < b.call_id ? -1 : 1;
    const Magic first = parse_key(a.magic()), second = parse_key(b.magic());
    if (!same_node && first.ok && second.ok && first.uuid == second.uuid &&
        first.transition != second.transition)
      return first.transition < second.transition ? -1 : 1;
    if (a.last_change >= 0 && a.last_change < b.last_change) return -1;
    return b.last_change >= 0 && a.last_change > b.last_change ? 1 : 0;
  }
  const Magic ma = parse_key(a.magic()), mb = parse_key(b.magic());
  if (!ma.ok || !mb.ok) return a.call_id == -1 ? 1 : -1;
  if (ma.uuid != mb.uuid || ma.transition == mb.transition) return b.call_id == -1 ? -1 : 1;
  if ((ma.transition >= 0 && ma.transition < mb.transition) || mb.transition == -1) return -1;
  return 1;
}

void sort_history(std::span<HistoryOp> ops) {
  // Notifications say nothing of the resource's state; they have no call id, and would stand in the way.
  const auto rest =
      std::stable_partition(ops.begin(), ops.end(), [](const HistoryOp& op) { return op.task == "notify"; });
  ops = {rest, ops.end()};
  // Not a strict weak ordering for pending operations: insertion sort stays defined whatever it says. Where
  // there are several, it starts from one order whatever the document's.
  const auto pending = [](const HistoryOp& op) { return op.call_id == -1; };
  if (std::count_if(ops.begin(), ops.end(), pending) > 1)
    std::stable_sort(ops.begin(), ops.end(),
                     [](const HistoryOp& a, const HistoryOp& b) { return std::string_view(a.id) < b.id; });
  for (std::size_t i = 1; i < ops.size(); ++i)
    for (std::size_t j = i; j > 0 && compare_history(ops[j - 1], ops[j]) > 0; --j)
      std::swap(ops[j - 1], ops[j]);
}

ActiveRange active_range(std::span<const HistoryOp> ops) {
  ActiveRange range;
  int by_monitor = -1, by_role = -1, i = -1;
  for (const auto& op : ops) {
    ++i;
    if (op.task == "stop" && op.status == 0)
      range.stop = i;
    else if (op.task == "start" || op.task == "migrate_from")
      range.start = i;
    else if (by_monitor <= range.stop && op.task == "monitor") {
      if (op.rc == kOk || op.rc == kRunningPromoted) by_monitor = i;
    } else if (op.task == "promote" || op.task == "demote") {
      by_role = i;
    }
  }
  if (range.start == -1) range.start = by_role != -1 ? by_role : by_monitor;
  return range;
}

}  // namespace systole::pengine::engine
