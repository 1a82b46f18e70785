#include "pengine/observed/streaks.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/ocf.h"
#include "cib/reading/resources.h"

namespace systole::pengine::engine {
namespace {

constexpr const char* kInARow = "in-a-row";
constexpr const char* kRowBegan = "row-began";
constexpr const char* kRestartAt = "restart-at";
constexpr const char* kOfPrimary = "row-of-primary";  // The failure before this one was a primary's.

std::int64_t stamp_in(pugi::xml_node entry, const char* name) {
  return std::clamp<std::int64_t>(entry.attribute(name).as_llong(), 0, UINT32_MAX);
}

// From its first failed check, or from the beginning of the operation.
std::int64_t begin_of(pugi::xml_node entry) {
  return stamp_in(entry, "last-rc-change") - stamp_in(entry, kFailingFor) / 1000;
}
std::int64_t end_of(pugi::xml_node entry) {
  return stamp_in(entry, "last-rc-change") + stamp_in(entry, "exec-time") / 1000;
}

std::int64_t pause_after(std::int64_t failures) {
  if (failures < Streak::kTolerated) return 0;
  return std::min(Streak::kLongestPause,
                  std::int64_t{1} << std::min<std::int64_t>(failures - Streak::kTolerated, 16));
}

// Whether the failure is that of a primary, or of a start that follows one.
bool is_of_primary(pugi::xml_node failure) {
  const std::string_view task = failure.attribute("operation").value();
  if (task == "start") return failure.attribute(kOfPrimary).as_bool();
  const Entry entry{.xml = failure, .key = failure.attribute("transition-key").value()};
  return task == "demote" || entry.expected() == ocf::kRunningPromoted;
}

// Whether another instance has been promoted since that time, and has not been demoted or stopped.
bool has_successor(pugi::xml_node history, std::int64_t since) {
  const std::string_view primitive = cib::without_instance(history.attribute("id").value());
  for (const pugi::xml_node state : history.root().child("cib").child("status").children("node_state"))
    for (const pugi::xml_node other : state.child("lrm").child("lrm_resources").children()) {
      const std::string_view id = other.attribute("id").value();
      if (other == history || cib::without_instance(id) != primitive) continue;
      const pugi::xml_node last = other.find_child_by_attribute("id", fmt::format("{}_last_0", id).c_str());
      if (std::string_view(last.attribute("operation").value()) == "promote" &&
          last.attribute("rc-code").as_int() == ocf::kOk && stamp_in(last, "last-rc-change") >= since)
        return true;
    }
  return false;
}

std::optional<Streak::Of> subject_of(const Entry& entry) {
  using enum Streak::Of;
  if (entry.task == Task::kStart) {
    if (!entry.xml.attribute(kFailedByCheck).as_bool()) return std::nullopt;
    return is_of_primary(entry.xml) ? kPrimary : kCheckedStart;
  }
  if (entry.task == Task::kPromote) return kPromotion;
  if (entry.task == Task::kDemote) return kPrimary;
  if (entry.task == Task::kStop || entry.probe()) return std::nullopt;
  return entry.expected() == ocf::kRunningPromoted ? kPrimary : kInstance;
}

// Whether it has had its role on that node long after the last failure.
bool has_recovered(const Streak& streak, const Presence& presence, std::span<const Entry> entries,
                   std::int64_t now) {
  const std::int64_t proven = streak.last + Streak::kProof;
  const Role role = streak.is_of_role() ? Role::kPromoted : Role::kStarted;
  if (presence.role >= role && !presence.unhealed && !presence.pending) return now >= proven;
  return std::ranges::any_of(entries, [&](const Entry& entry) {
    return entry.task == (streak.is_of_role() ? Task::kDemote : Task::kStop) && entry.time >= proven;
  });
}

}  // namespace

void continue_streak(pugi::xml_node entry, pugi::xml_node before, pugi::xml_node history) {
  const std::int64_t begin = begin_of(entry), end = end_of(entry);
  std::int64_t count = stamp_in(before, kInARow), began = stamp_in(before, kRowBegan);
  std::int64_t restart_at = stamp_in(before, kRestartAt);
  if (count == 0 || begin - end_of(before) >= Streak::kProof) {
    count = restart_at = 0;
    began = begin;
  }
  if (const bool of_primary = count > 0 && is_of_primary(before) && !has_successor(history, began);
      of_primary || before.attribute(kOfPrimary)) {
    entry.remove_attribute(kOfPrimary);
    entry.append_attribute(kOfPrimary) = of_primary;
  }
  // A monitor may report one failure with several exit codes, and the demotion after a crash often fails too.
  const bool is_same = stamp_in(before, "call-id") == stamp_in(entry, "call-id") ||
                       std::string_view(entry.attribute("operation").value()) == "demote";
  if (count == 0 || !is_same) {
    // The time for which it has worked counts as part of the pause.
    const std::int64_t worked = std::max<std::int64_t>(0, begin - restart_at);
    restart_at = end + std::max<std::int64_t>(0, pause_after(++count) - worked);
  }
  for (const auto& [name, value] :
       {std::pair(kInARow, count), {kRowBegan, began}, {kRestartAt, restart_at}}) {
    entry.remove_attribute(name);
    entry.append_attribute(name) = static_cast<long long>(value);
  }
}

bool counts_for_primary(const Entry& entry) {
  return stamp_in(entry.xml, kInARow) > 0 && subject_of(entry) == Streak::Of::kPrimary;
}

std::optional<Streak> read_streak(const Incident& incident, const Presence& presence,
                                  std::span<const Entry> entries, std::int64_t now) {
  const Entry& entry = *incident.entry;
  const auto count = static_cast<int>(std::min<std::int64_t>(stamp_in(entry.xml, kInARow), kInfinity));
  const auto subject = subject_of(entry);
  const bool restarts = incident.policy == OnFail::kRestart || incident.policy == OnFail::kRestartContainer;
  if (!entry.last_failure || count == 0 || !subject || !restarts) return std::nullopt;
  Streak streak{.of = *subject,
                .count = count,
                .began = stamp_in(entry.xml, kRowBegan),
                .last = end_of(entry.xml),
                .restart_at = stamp_in(entry.xml, kRestartAt)};
  // The clock of an earlier DC may have been ahead.
  if (streak.restart_at > now + 2 * Streak::kLongestPause || streak.restart_at <= streak.last)
    streak.restart_at = 0;
  const bool is_spent = streak.is_spent() || entry.task == Task::kStart;
  if (!is_spent || has_recovered(streak, presence, entries, now)) return std::nullopt;
  return streak;
}

}  // namespace systole::pengine::engine
