#include "stonith/requests/device_pool.h"

#include "base/ocf.h"
#include "lrmd/executor.h"
#include "lrmd/glue_plugins.h"
#include "stonith/watchdog/fallback.h"

namespace systole::stonith {
namespace {

constexpr Seconds kCheckPause{1};  // Before a failed monitor or list is repeated.
constexpr Seconds kListTimeout{20};

DeviceReply reply_to(const std::string& action, const DeviceRunner::Answer& answer) {
  DeviceReply reply;
  reply.output = answer.output;
  reply.succeeded = answer.succeeded();
  if (action == "status" && answer.kind == DeviceRunner::Answer::Kind::kExited) {
    if (answer.code == kStatusOn) reply.power = DeviceReply::Power::kOn;
    if (answer.code == kStatusOff) reply.power = DeviceReply::Power::kOff;
    reply.succeeded = reply.power != DeviceReply::Power::kUnknown;
  }
  if (!reply.succeeded) reply.reason = fmt::format("{} {}", action, answer.words);
  return reply;
}

}  // namespace

DevicePool::DevicePool(const Context& context, Paths paths, std::function<const cib::Document&()> document,
                       std::function<LocalTime()> local_now)
    : context_(context),
      paths_(std::move(paths)),
      document_(std::move(document)),
      local_now_(std::move(local_now)),
      runner_(context.ports, context.log, paths_, context.name) {}

void DevicePool::evaluate_rules() {
  if (registry_.has_rules && document_) configure(document_());
}

void DevicePool::configure(const cib::Document& document) {
  const LocalTime now = local_now_ ? local_now_() : LocalTime();
  Registry before = std::exchange(registry_, parse_registry(document.root(), context_.name, now));
  elsewhere_.clear();
  for (const auto& [node, id] : registry_.nodes)
    if (registry_.has_rules && node != context_.name)
      elsewhere_[node] = parse_registry(document.root(), node, now);
  for (const auto& [id, device] : registry_.devices) {
    const auto known = before.devices.find(id);
    const bool same = known != before.devices.end() && known->second.type == device.type &&
                      known->second.parameters == device.parameters &&
                      known->second.defect == device.defect &&
                      known->second.host_check == device.host_check && known->second.hosts == device.hosts &&
                      known->second.host_map == device.host_map;
    if (same) continue;
    lists_.erase(id);
    if (!device.defect.empty()) context_.log.error("fencing device {} cannot be used: {}", id, device.defect);
    if (device.type != kWatchdogAgent) refresh_list(device);
  }
  std::erase_if(lists_, [&](const auto& item) { return registry_.devices.count(item.first) == 0; });
}

Plan DevicePool::plan(const Task& task) const {
  const auto there = elsewhere_.find(task.executor);
  return plan_fencing(
      there == elsewhere_.end() ? registry_ : there->second, lists_,
      [this](const Device& device) { return runner_.known_facts(device); }, task);
}

std::vector<std::string> DevicePool::types() const {
  std::vector<std::string> found;
  const auto names = context_.ports.files->list(paths_.fence_agents);
  const std::set<std::string> no_agents{"fence_ack_manual", "fence_legacy",   "fence_node",    "fence_tool",
                                        "fence_pcmk",       "fence_sanlockd", "fence_watchdog"};
  for (const auto& agent : names.value_or(std::vector<std::string>{})) {
    if (!is_agent_type(agent) || no_agents.count(agent) != 0) continue;
    const auto status = context_.ports.files->status(paths_.fence_agents + "/" + agent);
    if (status && !status->directory && (status->mode & 0111U) != 0) found.push_back(agent);
  }
  const auto tools = context_.ports.files->list(paths_.tools);
  for (const auto& program : tools.value_or(std::vector<std::string>{})) {
    if (!program.starts_with(kPluginPrefix)) continue;
    const std::string type = program.substr(kPluginPrefix.size());
    if (type != kGlueAdapter) found.push_back(type);
  }
  if (std::ranges::count(tools.value_or(std::vector<std::string>{}),
                         fmt::format("{}{}", kPluginPrefix, kGlueAdapter)) != 0)
    std::ranges::copy(lrmd::glue_plugins(*context_.ports.files), std::back_inserter(found));
  found.emplace_back(kTestAgent);
  found.emplace_back(kSbdAgent);
  std::sort(found.begin(), found.end());
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

// Why a device cannot be asked from this node; empty if it can.
std::string DevicePool::why_not_asked(const std::string& id, const std::string& action,
                                      const std::string& target) const {
  if (action != "status" && action != "monitor" && action != "list")
    return fmt::format("does not support the query \"{}\": use status, monitor or list", action);
  const auto found = registry_.devices.find(id);
  if (found == registry_.devices.end()) return "is not configured, or is stopped";
  const Device& device = found->second;
  if (device.banned_nodes.contains(context_.name))
    return fmt::format("is banned from {} by a location constraint", context_.name);
  const AgentFacts facts = device.type == kTestAgent ? test_facts(device) : runner_.known_facts(device);
  if (device.type == kWatchdogAgent || !facts.offers(action)) return fmt::format("has no action {}", action);
  if (action != "status") return {};
  // The answer would be about another machine.
  return target.empty() ? "needs a node for status"
                        : why_out_of_reach(registry_, lists_, device, facts.one_machine(), target);
}

DeviceRunner::Id DevicePool::query(const std::string& id, const std::string& action,
                                   const std::string& target, Milliseconds timeout,
                                   std::function<void(const DeviceReply&)> done, bool by_person) {
  if (const std::string why = why_not_asked(id, action, target); !why.empty()) {
    return runner_.refuse(why, [done = std::move(done)](const DeviceRunner::Answer& answer) {
      done({.reason = answer.words});
    });
  }
  const bool of_target = action == "status" || registry_.devices.at(id).type == kSbdAgent;
  return runner_.query(
      registry_.devices.at(id), action, of_target ? target : "", timeout,
      [action, done = std::move(done)](const DeviceRunner::Answer& answer) {
        done(reply_to(action, answer));
      },
      by_person);
}

void DevicePool::ask(const Device& device, const std::string& action, Milliseconds timeout,
                     DeviceRunner::Done done) {
  const auto own = device.timeouts.find(action);
  ask_until(context_.now() + (own == device.timeouts.end() ? timeout : own->second), device, action,
            retries_of(device, action, failed_.contains(device.id) ? 0 : kDefaultRetries), std::move(done));
}

void DevicePool::ask_until(Time end, const Device& device, const std::string& action, unsigned tries_left,
                           DeviceRunner::Done done) {
  using Answer = DeviceRunner::Answer;
  const auto repeat = [=, this, guard = alive_.watch()](const Answer& failure) {
    if (!guard) return;
    ask_until(end, device, action, tries_left - 1, [failure, done](const Answer& answer) {
      // The device's own complaint says more than the end of the time that was left.
      done(answer.kind == Answer::Kind::kTimedOut ? failure : answer);
    });
  };
  const auto left = std::max(std::chrono::round<Milliseconds>(end - context_.now()), Milliseconds(1));
  runner_.run(device, action, "", left, [=, this, id = device.id](const Answer& answer) {
    if (answer.succeeded() || answer.kind != Answer::Kind::kExited || answer.login_refused ||
        tries_left == 0 || context_.now() + kCheckPause >= end)
      return done(answer);
    context_.log.info("fencing device {}: {} {}; trying again", id, action, answer.words);
    context_.ports.timers->after(kCheckPause, [repeat, answer] { repeat(answer); });
  });
}

void DevicePool::take_list(const Device& device, const DeviceRunner::Answer& answer) {
  const auto current = registry_.devices.find(device.id);
  if (!answer.succeeded() || current == registry_.devices.end() || current->second.type != device.type ||
      current->second.parameters != device.parameters)
    return;
  if (!answer.cut) {
    lists_[device.id] = parse_list(answer.output);
    return;
  }
  lists_.erase(device.id);
  context_.log.warning(
      "The list of fencing device {} is longer than {} MiB, so the device is tried for every node: set "
      "pcmk_host_list or pcmk_host_map",
      device.id, kLongestAnswer >> 20);
}

void DevicePool::refresh_list(const Device& device) {
  runner_.facts(device, [this, guard = alive_.watch(), device](const AgentFacts& facts) {
    if (!guard) return;
    if (const std::string why = unassigned(device, facts); !why.empty()) {
      context_.log.error("fencing device {} {}", device.id, why);
      lists_[device.id] = {""};  // Nobody.
      return;
    }
    const bool asks = device.host_check == HostCheck::kDynamicList ||
                      (device.host_check == HostCheck::kDefault && !device.lists_hosts());
    if (!asks || !facts.known || !facts.offers("list") || device.type == kTestAgent) return;
    ask(device, "list", kListTimeout,
        [this, device](const DeviceRunner::Answer& answer) { take_list(device, answer); });
  });
}

void DevicePool::answer_later(OperationDone done, int rc, std::string reason) {
  context_.ports.timers->post(
      [guard = alive_.watch(), done = std::move(done), rc, reason = std::move(reason)] {
        if (guard) done(rc, reason);
      });
}

void DevicePool::operation(const std::string& resource, const std::string& task, Milliseconds timeout,
                           OperationDone done) {
  evaluate_rules();
  if (task == "stop") {
    started_.erase(resource);
    return answer_later(std::move(done), ocf::kOk, "");
  }
  if (task == "monitor" && started_.count(resource) == 0)
    return answer_later(std::move(done), ocf::kNotRunning, "");
  if (task != "start" && task != "monitor") {
    return answer_later(std::move(done), ocf::kUnimplemented,
                        fmt::format("a fencing device has no action \"{}\"", task));
  }
  try_device(resource, timeout, [this, task, resource, done = std::move(done)](int rc, std::string reason) {
    if (task == "start" && rc == ocf::kOk) started_.insert(resource);
    done(rc, std::move(reason));
  });
}

void DevicePool::try_device(const std::string& resource, Milliseconds timeout, OperationDone done) {
  const auto found = registry_.devices.find(resource);
  if (found == registry_.devices.end()) {
    return answer_later(std::move(done), ocf::kNotConfigured,
                        fmt::format("{} is not configured as a fencing device", resource));
  }
  const Device device = found->second;
  if (!device.defect.empty()) return answer_later(std::move(done), ocf::kNotConfigured, device.defect);
  if (device.type == kWatchdogAgent) return answer_later(std::move(done), ocf::kOk, "");
  if (device.type != kTestAgent && device.type != kSbdAgent) {
    const auto program = find_program(device.type, paths_, *context_.ports.files);
    if (!program) return answer_later(std::move(done), ocf::kNotInstalled, program.error().message);
  }
  check_device(device, timeout,
               [this, guard = alive_.watch(), device, done = std::move(done)](int rc, std::string reason) {
                 if (!guard) return;
                 const std::string why = unassigned(device, runner_.known_facts(device));
                 const bool used = std::ranges::any_of(registry_.levels, [&](const Level& level) {
                   return std::ranges::count(level.devices, device.id) != 0;
                 });
                 if (rc == ocf::kOk && !why.empty() && !used)
                   return done(ocf::kNotConfigured, fmt::format("{} {}", device.id, why));
                 if (rc == ocf::kOk) refresh_list(device);
                 done(rc, std::move(reason));
               });
}

void DevicePool::check_device(const Device& device, Milliseconds timeout, OperationDone done) {
  if (device.type == kTestAgent && device.parameters.count("monitor_command") == 0) {
    // Nothing to ask the device with: at least what would be called must be callable.
    const auto spec = device_spec(device, test_facts(device), "off", "node", paths_);
    const auto program =
        spec ? context_.ports.files->status(spec->argv[0]) : Result<Files::Status>(fail(spec.error()));
    const bool callable = program && !program->directory && (program->mode & 0111U) != 0;
    const std::string why = callable  ? ""
                            : program ? spec->argv[0] + " is not executable"
                                      : program.error().message;
    context_.ports.timers->post([guard = alive_.watch(), done = std::move(done), callable, why] {
      if (guard) done(callable ? ocf::kOk : ocf::kNotConfigured, why);
    });
    return;
  }
  ask(device, "monitor", timeout, [device, done = std::move(done)](const DeviceRunner::Answer& answer) {
    if (answer.succeeded()) return done(ocf::kOk, "");
    done(ocf::kGenericError, fmt::format("monitor of {} {}", device.id, answer.words));
  });
}

}  // namespace systole::stonith
