#include "cli/fencing/fire.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "admin/findings/fence_events.h"
#include "admin/session/fence_requests.h"
#include "admin/session/host.h"
#include "base/shell_quoted.h"
#include "base/text.h"
#include "cli/tool/output.h"

namespace systole::cli {
namespace {

// Until a member is lost, or the ring would have noticed it.
Result<std::vector<std::string>> await_loss(Session& session, const ClusterInfo& before, Duration most) {
  constexpr Milliseconds kStep{200};
  for (Duration waited{};; waited += kStep) {
    const auto now = session.info();
    if (!now) return fail(now.error());
    std::vector<std::string> lost = lost_members(before, *now);
    if (!lost.empty() || waited >= most) return lost;
    sleep_for(kStep);
  }
}

}  // namespace

bool only_fabric(const ipc::FenceCheck::Target& target, const std::string& used) {
  std::vector<std::string> others = split(used, ",");
  for (const ipc::FenceCheck::Level& level : target.levels())
    for (const ipc::FenceCheck::Device& device : level.devices())
      if (device.fabric()) std::erase(others, device.id());
  return !used.empty() && others.empty();
}

Result<std::string> level_devices(const ipc::FenceCheck::Target& target, unsigned number) {
  if (number < 1 || std::cmp_greater(number, target.levels_size())) {
    return fail(Errc::kNotFound, "{} has no fencing level {}; it has {}", target.node(), number,
                target.levels_size());
  }
  std::vector<std::string> ids;
  for (const ipc::FenceCheck::Device& device : target.levels(static_cast<int>(number) - 1).devices())
    ids.push_back(device.id());
  return fmt::format("{}", fmt::join(ids, ","));
}

Result<void> check_membership_rests(const std::vector<pengine::NodeStatus>& nodes) {
  for (const pengine::NodeStatus& node : nodes) {
    const bool leaves = node.online && node.shutdown;
    if (node.kind != pengine::NodeStatus::Kind::kMember || !(node.pending || leaves)) continue;
    return fail(Errc::kUnavailable,
                "{} is {} the cluster, which could hide swapped outlets. Run the test when that has ended",
                node.name, leaves ? "leaving" : "joining");
  }
  return {};
}

std::vector<std::string> lost_members(const ClusterInfo& before, const ClusterInfo& after) {
  std::vector<std::string> lost;
  for (const ClusterInfo::Node& node : before.nodes) {
    const ClusterInfo::Node* now = after.find(node.id);
    if (node.member && (now == nullptr || !now->member || now->incarnation != node.incarnation))
      lost.push_back(node.name);
  }
  return lost;
}

std::vector<Finding> judge_fire(const FireObservation& seen) {
  std::vector<Finding> findings;
  const auto found = [&](Finding::Grade grade, const std::string& text, const std::string& remedy) {
    findings.push_back({grade, printable(seen.target), printable(text), printable(remedy)});
  };
  std::vector<std::string> others = seen.lost;
  const bool target_lost = std::erase(others, seen.target) > 0;
  const std::string& device = seen.event.device;
  if (!others.empty()) {
    found(Finding::Grade::kWrong,
          fmt::format("fencing {} took down {}: the outlets are probably swapped", seen.target,
                      fmt::join(others, ", ")),
          "correct the cables, the devices' addresses or pcmk_host_map, then run: crm fencing cleanup");
  }
  if (!seen.failure.empty()) {
    found(Finding::Grade::kWrong, seen.failure, "crm fencing history " + shell_quoted(seen.target));
    return findings;
  }
  if (!seen.fabric && (seen.event.survived || !target_lost)) {
    found(Finding::Grade::kWrong,
          fmt::format("{} reported success, but {} was still running", device, seen.target),
          "the device controls another outlet or machine: correct the cables, its address or pcmk_host_map, "
          "then run: crm fencing cleanup");
  }
  for (const std::string& attempt : seen.event.failed_attempts)
    found(Finding::Grade::kWrong, attempt, "check this device; a later one succeeded");
  if (!seen.first_level.empty() && device != seen.first_level && seen.event.failed_attempts.empty()) {
    found(Finding::Grade::kWrong,
          fmt::format("{} was not tested: {} fenced {} with {}", seen.first_level, seen.event.executed_by,
                      seen.target, device),
          "test again when no other request is open");
  }
  if (findings.empty())
    found(Finding::Grade::kGood,
          fmt::format("{} fenced {} from {}, and no other node went down", device, seen.target,
                      seen.event.executed_by),
          "");
  return findings;
}

Result<std::vector<Finding>> fire(Session& session, const ipc::FenceCheck& check,
                                  const std::string& first_level) {
  const auto before = session.info();
  if (!before) return fail(before.error());
  FireObservation seen;
  seen.target = check.targets(0).node();
  seen.first_level = first_level;
  const auto fenced =
      fence_node(session, seen.target, check.action(), {}, {}, FenceAsker::kTest, first_level);
  if (!fenced) seen.failure = fenced.error().message;
  auto lost = await_loss(session, *before, Milliseconds(check.detection_ms()) + Seconds(2));
  if (!lost) return fail(lost.error());
  seen.lost = std::move(*lost);
  // A target that survived has said so by now.
  const auto history = session.fence_history();
  if (!history) return fail(history.error());
  const std::vector<FenceEvent> events = events_of(*history, seen.target);
  const auto ours = std::ranges::find_if(
      events, [](const FenceEvent& event) { return event.succeeded && event.action != "on"; });
  if (fenced && ours != events.end()) seen.event = *ours;
  seen.fabric = only_fabric(check.targets(0), seen.event.device);
  return judge_fire(seen);
}

}  // namespace systole::cli
