#include "controller/fencing/device_retries.h"

#include <algorithm>

#include "base/ocf.h"
#include "cib/reading/resources.h"
#include "controller/records/cleanup.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "pengine/analysis/fencing_paths.h"

namespace systole::controller {
namespace {

// A cleanup may come in several parts. Only a failure that all of them have left is tried.
constexpr Milliseconds kCleanupEnds{500};

}  // namespace

Seconds retry_pause(unsigned round, bool tells_refusals) {
  // With a wrong password, three nodes have logged in up to seven times before the first try. OpenBMC locks
  // an account at ten failures in 15 minutes, so only one try falls into that time.
  if (!tells_refusals) return std::chrono::minutes(round == 0 ? 1 : round == 1 ? 15 : 30);
  const Seconds longest = std::chrono::minutes(5);
  Seconds pause{10};
  for (; round > 0 && pause < longest; --round) pause *= 2;
  return std::min(pause, longest);
}

// Reading all histories after each result of a large cluster would cost too much.
bool DeviceRetries::concerns_failures(const cib::Change& change) const {
  const auto mentions = [&](std::string_view text) {
    return change.patch.find(text) != std::string_view::npos;
  };
  if (change.op == nullptr || change.configuration || mentions("_last_failure_0")) return true;
  return std::ranges::any_of(
      devices_, [&](const auto& device) { return !device.second.nodes.empty() && mentions(device.first); });
}

void DeviceRetries::on_change(const cib::Change& change) {
  if (change.op == nullptr || change.configuration) checks_.on_configuration();
  if (concerns_failures(change)) read_failures();
  if (change.op == nullptr || change.op->client != clients::kCleanup) return;
  // The scheduler erases single failures. A whole history is erased by a person, or by a member's good try.
  std::set<std::string> cleaned;
  for (const NodeLife& member : node_.view().members)
    for (const auto& [resource, whole] : erased_histories(change.patch, std::to_string(raw(member.node))))
      if (whole) cleaned.emplace(cib::without_instance(resource));
  for (const std::string& resource : cleaned) try_soon(resource);
}

void DeviceRetries::on_readings(const ipc::FenceCheck& own) {
  using Reading = ipc::FenceCheck::Reading;
  std::set<std::string> working;
  for (const ipc::FenceCheck::Target& target : own.targets())
    for (const ipc::FenceCheck::Level& level : target.levels())
      for (const ipc::FenceCheck::Device& device : level.devices())
        if (std::ranges::count(device.readings(), Reading::FAILED, &Reading::state) == 0)
          working.insert(device.id());
  for (const std::string& device : working) try_soon(device);
}

void DeviceRetries::try_soon(const std::string& device) {
  node_.fencer().allow_login(device);
  checks_.try_soon(device);
  const auto found = devices_.find(device);
  if (found == devices_.end() || std::ranges::count(found->second.nodes, node_.name()) == 0) return;
  ports_.timers->after(kCleanupEnds, [this, alive = alive_.watch(), device] {
    if (alive) try_device(device);
  });
}

void DeviceRetries::read_failures() {
  const auto& configured = node_.fencer().registry().devices;
  std::map<std::string, std::set<std::string>> failed_on;
  std::set<std::string> failed;
  for (const pengine::DeviceFailure& failure : pengine::device_failures(node_.cib().document(), configured)) {
    if (failure.is_regular_check()) continue;
    failed_on[failure.device].insert(failure.node);
    failed.insert(failure.device);
    devices_.try_emplace(failure.device);
  }
  node_.fencer().set_failed_devices(std::move(failed));
  const Time now = ports_.clock->now();
  for (auto& [device, failing] : devices_) {
    const bool had_failed = !failing.nodes.empty();
    failing.nodes.assign(failed_on[device].begin(), failed_on[device].end());
    if (had_failed && failing.nodes.empty()) {
      failing.recovered = now;
      ports_.timers->cancel(failing.timer);
    } else if (!had_failed && !failing.nodes.empty()) {
      if (now - failing.recovered >= kRecoveredAfter) failing.round = 0;
      await_round(device);
    }
  }
}

// Every member counts the rounds, from the same change of the CIB. If their counts differ, as after a join,
// two members may try in one round, but each still has its turn.
void DeviceRetries::await_round(const std::string& device) {
  Failing& failing = devices_.at(device);
  const bool plugin = stonith::is_power_plugin(node_.fencer().registry().devices.at(device).type);
  failing.timer =
      ports_.timers->after(retry_pause(failing.round, plugin), [this, alive = alive_.watch(), device] {
        if (!alive) return;
        read_failures();  // Members may have left.
        Failing& due = devices_.at(device);
        if (due.nodes.empty()) return;
        const bool own_turn = due.nodes[due.round++ % due.nodes.size()] == node_.name();
        await_round(device);
        if (own_turn) try_device(device);
      });
}

void DeviceRetries::try_device(const std::string& device) {
  Failing& failing = devices_.at(device);
  if (std::ranges::count(failing.nodes, node_.name()) == 0 || !node_.cib().synced() ||
      !cib::fencing::may_run(node_.fencer().registry(), device, node_.name()) ||
      property_is(node_.cib().document(), "maintenance-mode", false, node_.local_now()))
    return;
  // A try that is under way may have begun before the repair.
  failing.again = std::exchange(failing.trying, true);
  if (failing.again) return;
  node_.fencer().try_device(
      device, [this, alive = alive_.watch(), device](int rc, const std::string& reason) {
        if (!alive) return;
        Failing& tried = devices_.at(device);
        tried.trying = false;
        if (rc != ocf::kOk) {
          log_.info("Fencing device {} still fails on this node: {}", device, reason);
          if (tried.again) try_device(device);
          return;
        }
        log_.notice("Fencing device {} works again on this node: cleaning up its failure", device);
        // If this fails, the failure stays, and so is tried again.
        node_.cleanup({device, node_.name(), true, {}, {}}, [](const Result<void>&) {});
      });
}

}  // namespace systole::controller
