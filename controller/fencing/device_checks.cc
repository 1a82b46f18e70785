#include "controller/fencing/device_checks.h"

#include <algorithm>

#include "cib/fencing/regular_check.h"
#include "cib/reading/nodes.h"
#include "cib/rules/properties.h"
#include "controller/fencing/device_retries.h"
#include "pengine/analysis/fencing_paths.h"

namespace systole::controller {
namespace {

using cib::fencing::Device;

constexpr Milliseconds kCheckSoon{500};

bool is_own_agent(const std::string& type) {
  return stonith::is_power_plugin(type) || type == stonith::kTestAgent;
}

// A device without an address may be a cloud's API, which limits the rate of requests.
Seconds check_interval(const std::string& type, const std::map<std::string, std::string>& parameters) {
  return Seconds(is_own_agent(type) || parameters.contains("ip") || parameters.contains("ipaddr") ? 60 : 300);
}

// Whether the monitor action asks the device. It reaches no BMC if the address comes with each node.
bool monitor_asks(const stonith::Fencer& fencer, const Device& device) {
  if (device.type == stonith::kTestAgent) return device.parameters.contains("monitor_command");
  return fencer.facts(device).offers("monitor") && !device.parameters.contains("port_as_ip");
}

// A monitor is older than the stop that has ended it, and a maintenance erases its entry.
bool has_running_monitor(const cib::Document& document, const std::string& device) {
  for (const std::string& member : pengine::living_nodes(document)) {
    const pugi::xml_node history = cib::node_state(document, member)
                                       .child("lrm")
                                       .child("lrm_resources")
                                       .find_child_by_attribute("id", device.c_str());
    const pugi::xml_node last = history.find_child_by_attribute("id", (device + "_last_0").c_str());
    if (history.find_child([&](pugi::xml_node op) {
          return op.attribute("interval").as_llong() > 0 &&
                 op.attribute("call-id").as_int() > last.attribute("call-id").as_int();
        }))
      return true;
  }
  return false;
}

// The nodes whose power state is read. The one empty name stands for the device's monitor action.
std::vector<std::string> check_targets(const stonith::Fencer& fencer, const Device& device) {
  if (monitor_asks(fencer, device)) return {""};
  std::vector<std::string> targets;
  for (const auto& [node, id] : fencer.registry().nodes)
    if (std::ranges::contains(fencer.devices(node), device.id)) targets.push_back(node);
  return targets;
}

}  // namespace

void DeviceChecks::on_configuration() { review_after(kCheckSoon); }

void DeviceChecks::try_soon(const std::string& device) {
  const auto found = watched_.find(device);
  if (found == watched_.end() || found->second.failures == 0) return;
  found->second.due = ports_.clock->now();
  review_after(kCheckSoon);
}

void DeviceChecks::review_after(Duration delay) {
  const Time at = ports_.clock->now() + delay;
  if (timer_ != 0 && review_at_ <= at) return;
  ports_.timers->cancel(timer_);
  review_at_ = at;
  timer_ = ports_.timers->after(delay, [this, alive = alive_.watch()] {
    if (!alive) return;
    timer_ = 0;
    review();
  });
}

// A BMC often cannot be reached from its own host, so a member that the device does not name goes first.
bool DeviceChecks::is_asker(const Device& device) const {
  std::vector<std::string> members;
  for (const std::string& member : pengine::living_nodes(node_.cib().document()))
    if (cib::fencing::may_run(node_.fencer().registry(), device.id, member)) members.push_back(member);
  const auto other =
      std::ranges::find_if(members, [&](const std::string& member) { return !device.names_host(member); });
  return !members.empty() && (other != members.end() ? *other : members.front()) == node_.name();
}

void DeviceChecks::follow_registry() {
  const Time now = ports_.clock->now();
  std::map<std::string, Watched> kept;
  for (const auto& [id, device] : node_.fencer().registry().devices) {
    if (cib::fencing::reports_by_itself(device) || !cib::fencing::why_unchecked(device).empty() ||
        !is_asker(device))
      continue;
    // Its monitor is its regular check. A second one would bring a locked account nearer.
    if (monitor_asks(node_.fencer(), device) && has_running_monitor(node_.cib().document(), id)) continue;
    kept.insert(watched_.extract(id));
    // The start of a new or changed device has just checked it.
    Watched& watched =
        kept.try_emplace(id, Watched{device.type, device.parameters, now + kReviewEvery}).first->second;
    if (watched.type == device.type && watched.parameters == device.parameters) continue;
    watched.type = device.type;
    watched.parameters = device.parameters;
    watched.same_parameters = Lifetime();
    watched.asking = false;
    if (watched.failures > 0) watched.due = now;
  }
  watched_ = std::move(kept);
}

void DeviceChecks::review() {
  if (!node_.cib().synced()) return review_after(kReviewEvery);
  const cib::Document& document = node_.cib().document();
  const cib::ClusterProperties properties(document.root(), node_.local_now());
  follow_registry();
  if (!properties.flag("stonith-enabled")) watched_.clear();
  publish();
  if (node_.fencer().registry().devices.empty()) return;
  review_after(kReviewEvery);
  if (properties.flag("maintenance-mode") || !node_.fencer().open_requests().empty()) return;
  const Time now = ports_.clock->now();
  std::vector<std::string> due;
  for (const auto& [id, watched] : watched_) {
    if (watched.due > now) review_after(watched.due - now);
    if (watched.due <= now && !watched.asking) due.push_back(id);
  }
  if (due.empty()) return;
  // DeviceRetries tries a device whose start or monitor has failed. More logins could lock its account.
  for (const pengine::DeviceFailure& failure :
       pengine::device_failures(document, node_.fencer().registry().devices))
    if (!failure.is_regular_check()) std::erase(due, failure.device);
  for (const std::string& id : due) {
    watched_.at(id).asking = true;
    ask(id, check_targets(node_.fencer(), node_.fencer().registry().devices.at(id)));
  }
}

void DeviceChecks::ask(const std::string& device, std::vector<std::string> targets) {
  // As in is_asker(). A member's own machine is left out unless it is the only one.
  if (targets.size() > 1) std::erase(targets, node_.name());
  if (targets.empty()) return answered(device, "");
  const std::string target = std::move(targets.back());
  targets.pop_back();
  const std::string action = target.empty() ? "monitor" : "status";
  const cib::fencing::Registry& registry = node_.fencer().registry();
  const auto known = registry.devices.find(device);
  if (known == registry.devices.end()) return answered(device, "");
  const auto own = known->second.timeouts.find(action);
  const Milliseconds timeout = own != known->second.timeouts.end() ? own->second : registry.timeout;
  node_.fencer().query(device, action, target, timeout,
                       [this, valid = watched_.at(device).same_parameters.watch(), device, target,
                        targets](const stonith::DeviceReply& reply) {
                         if (!valid) return;
                         if (reply.succeeded) return ask(device, targets);
                         answered(device, (target.empty() ? "" : "for " + target + ", ") + reply.reason);
                       });
}

void DeviceChecks::answered(const std::string& device, const std::string& failure) {
  Watched& watched = watched_.at(device);
  watched.asking = false;
  Duration pause = check_interval(watched.type, watched.parameters);
  if (failure.empty()) {
    if (watched.failures > 0) log_.notice("Fencing device {} answers again", device);
    watched.failures = 0;
  } else {
    log_.warning("The regular check of fencing device {} has failed: {}", device, failure);
    if (watched.failures == 0) watched.since = epoch_seconds(ports_.clock->wall());
    watched.reason = failure;
    pause = retry_pause(watched.failures++, is_own_agent(watched.type));
  }
  watched.due = ports_.clock->now() + pause;
  review_after(pause);
  publish();
}

// It compares with the CIB each time, so a write that was lost is repeated.
void DeviceChecks::publish() {
  std::map<std::string, std::string> changes;
  for (const pengine::DeviceFailure& failure : pengine::failed_device_checks(node_.cib().document()))
    if (failure.node == node_.name()) changes[failure.device] = "";
  for (const auto& [id, watched] : watched_)
    if (watched.failures >= 2 && changes.erase(id) == 0)
      changes[id] = fmt::format("{} {}", watched.since, watched.reason);
  for (const auto& [id, value] : changes)
    node_.set_attribute(
        node_.name(), std::string(cib::fencing::kFailedCheckPrefix) + id, value, false,
        [](const Result<void>&) {}, true);
}

}  // namespace systole::controller
