#include "pengine/analysis/operation_times.h"

#include <fmt/format.h>

#include <map>

#include "base/text.h"
#include "cib/document/fail_counts.h"
#include "cib/reading/nodes.h"
#include "pengine/observed/history.h"
#include "pengine/observed/presence.h"

namespace systole::pengine::engine {
namespace {

std::int64_t whole_seconds(std::int64_t milliseconds) {
  return (std::clamp<std::int64_t>(milliseconds, 0, UINT32_MAX) + 999) / 1000;
}

Run run_of(const std::vector<Entry>& entries, std::size_t index, NodeId node, bool managed) {
  const Entry& entry = entries[index];
  Run run{.node = node,
          .task = entry.task,
          .operation = std::string(entry.operation),
          .interval = entry.interval,
          .pending = entry.pending(),
          .failed = is_failure(entry, managed),
          .begin = entry.time,
          .end = entry.time,
          .exit_reason = std::string(entry.text("exit-reason")),
          .failed_checks = entry.xml.attribute(kFailedChecks).as_int(),
          .failing_for = whole_seconds(entry.xml.attribute(kFailingFor).as_llong())};
  if (!run.pending && run.begin > 0) run.end += whole_seconds(entry.xml.attribute("exec-time").as_llong());
  for (const std::string& time : split(entry.text(kEarlierFailures), " "))
    run.earlier_failures.push_back(std::clamp<std::int64_t>(parse_int(time).value_or(0), 0, UINT32_MAX));
  for (std::size_t i = index + 1; i < entries.size(); ++i) {
    const Entry& later = entries[i];
    if (later.pending()) continue;
    const bool same = later.operation == entry.operation && later.interval == entry.interval;
    run.superseded |= same || !later.recurring();
    run.made_good |= same && !is_failure(later, managed);
  }
  return run;
}

// A node keeps the entry of one failure. If that of a monitor has replaced that of a promotion, only the
// attribute beside the fail count still tells the time.
std::optional<Run> replaced_promotion_failure(const Configuration& config, NodeId node,
                                              std::string_view resource, const std::vector<Entry>& entries) {
  const auto time =
      parse_int(config[node].attributes.get(fmt::format("{}{}#promote_0", cib::kLastFailure, resource)));
  if (!time || *time > UINT32_MAX || std::ranges::any_of(entries, [](const Entry& entry) {
        return entry.task == Task::kPromote && !entry.pending();
      }))
    return std::nullopt;
  return Run{.node = node,
             .task = Task::kPromote,
             .operation = "promote",
             .failed = true,
             .begin = *time,
             .end = *time};
}

}  // namespace

Runs read_runs(const cib::Document& document, const Cluster& cluster) {
  const Configuration& config = cluster.config;
  Runs runs(config.definitions.size());
  std::vector<Entry> entries;
  for (const pugi::xml_node state : cib::all_node_states(document)) {
    const NodeId node = config.find_node(state.attribute("uname").value());
    if (!node) continue;
    for (const pugi::xml_node history : state.child("lrm").child("lrm_resources").children()) {
      const ResourceId id = config.find_resource(without_instance(history.attribute("id").value()));
      if (!id) continue;
      read_entries(history, entries);
      if (auto failure = config.promotable(id) ? replaced_promotion_failure(
                                                     config, node, history.attribute("id").value(), entries)
                                               : std::nullopt)
        runs[config[id].definition].push_back(std::move(*failure));
      for (std::size_t i = 0; i < entries.size(); ++i)
        runs[config[id].definition].push_back(run_of(entries, i, node, config.settings(id).managed));
    }
  }
  return runs;
}

bool is_plausible(const Configuration& config, std::int64_t stamp) {
  constexpr std::int64_t kMostAhead = 60;
  return stamp > 0 && stamp <= epoch_seconds(config.now) + kMostAhead;
}

std::int64_t time_allowed(const Configuration& config, const Call& call) {
  const AttributeMap options = call_options(config, call);
  return whole_seconds(parse_int(options.get("timeout")).value_or(0)) +
         whole_seconds(parse_int(options.get("start-delay")).value_or(0));
}

std::int64_t monitor_interval(const Definition& definition) {
  std::map<bool, Milliseconds> shortest;  // By whether it is for the promoted role.
  for (const Operation& op : definition.operations) {
    if (op.task != Task::kMonitor || !op.enabled || op.interval.count() == 0 || op.role == Role::kStopped)
      continue;
    Milliseconds& known = shortest.try_emplace(op.role == Role::kPromoted, op.interval).first->second;
    known = std::min(known, op.interval);
  }
  Milliseconds longest{0};
  for (const auto& [promoted, interval] : shortest) longest = std::max(longest, interval);
  return whole_seconds(longest.count());
}

std::int64_t score_patience(const Definition& definition) {
  constexpr std::int64_t kMonitors = 5, kLeast = 10;
  return std::max(kLeast, kMonitors * monitor_interval(definition));
}

}  // namespace systole::pengine::engine
