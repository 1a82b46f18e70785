// Fencing devices as resources: start, monitor, stop, and what a device says of itself.
#include "lrmd/executor.h"
#include "stonith/fencer_state.h"

namespace systole::stonith {
namespace {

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

std::uint64_t Fencer::query(const std::string& device, const std::string& action, const std::string& target,
                            Milliseconds timeout, std::function<void(const DeviceReply&)> done) {
  state_->evaluate_rules();
  return state_->query(device, action, target, timeout, std::move(done));
}

void Fencer::cancel_query(std::uint64_t id) { state_->runner.cancel(id); }

// Why a device cannot be asked from this node; empty if it can.
std::string Fencer::State::why_not_asked(const std::string& id, const std::string& action,
                                         const std::string& target) const {
  if (action != "status" && action != "monitor" && action != "list")
    return fmt::format("does not support the query \"{}\": use status, monitor or list", action);
  const auto found = registry.devices.find(id);
  if (found == registry.devices.end()) return "is not configured, or is stopped";
  const Device& device = found->second;
  if (device.banned_nodes.contains(name))
    return fmt::format("is banned from {} by a location constraint", name);
  const AgentFacts facts = device.type == kTestAgent ? test_facts(device) : runner.known_facts(device);
  if (device.type == kWatchdogAgent || !facts.offers(action)) return fmt::format("has no action {}", action);
  if (action != "status") return {};
  // The answer would be about another machine.
  return target.empty() ? "needs a node for status"
                        : why_out_of_reach(registry, lists, device, facts, target);
}

DeviceRunner::Id Fencer::State::query(const std::string& id, const std::string& action,
                                      const std::string& target, Milliseconds timeout,
                                      std::function<void(const DeviceReply&)> done) {
  if (const std::string why = why_not_asked(id, action, target); !why.empty()) {
    return runner.refuse(why, [done = std::move(done)](const DeviceRunner::Answer& answer) {
      done({.reason = answer.words});
    });
  }
  return runner.query(registry.devices.at(id), action, action == "status" ? target : "", timeout,
                      [action, done = std::move(done)](const DeviceRunner::Answer& answer) {
                        done(reply_to(action, answer));
                      });
}

void Fencer::State::refresh_list(const Device& device) {
  runner.facts(device, [this, guard = alive, device](const AgentFacts& facts) {
    if (!*guard) return;
    if (const std::string why = unassigned(device, facts); !why.empty()) {
      log.error("fencing device {} {}", device.id, why);
      lists[device.id] = {""};  // Nobody.
      return;
    }
    const bool asks = device.host_check == HostCheck::kDynamicList ||
                      (device.host_check == HostCheck::kDefault && !device.lists_hosts());
    if (!asks || !facts.known || !facts.offers("list") || device.type == kTestAgent) return;
    const auto own = device.timeouts.find("list");
    runner.run(device, "list", "", own == device.timeouts.end() ? Milliseconds(20000) : own->second,
               [this, device](const DeviceRunner::Answer& answer) {
                 if (answer.succeeded()) lists[device.id] = parse_list(answer.output);
               });
  });
}

void Fencer::device_operation(const std::string& resource, const std::string& task, Milliseconds timeout,
                              std::function<void(int rc, std::string reason)> done) {
  namespace ocf = lrmd::ocf;
  State& s = *state_;
  s.evaluate_rules();
  const auto later = [&](int rc, std::string reason) {
    s.ports.timers->post([guard = s.alive, done, rc, reason = std::move(reason)] {
      if (*guard) done(rc, reason);
    });
  };
  if (task == "stop") {
    s.started.erase(resource);
    return later(ocf::kOk, "");
  }
  if (task == "monitor" && s.started.count(resource) == 0) return later(ocf::kNotRunning, "");
  if (task != "start" && task != "monitor") {
    return later(ocf::kUnimplemented, fmt::format("a fencing device has no action \"{}\"", task));
  }
  const auto found = s.registry.devices.find(resource);
  if (found == s.registry.devices.end()) {
    return later(ocf::kNotConfigured, fmt::format("{} is not configured as a fencing device", resource));
  }
  const Device device = found->second;
  if (!device.defect.empty()) return later(ocf::kNotConfigured, device.defect);
  if (device.type == kWatchdogAgent) {
    s.started.insert(resource);
    return later(ocf::kOk, "");
  }
  if (device.type != kTestAgent) {
    const auto program = find_program(device.type, s.paths, *s.ports.files);
    if (!program) return later(ocf::kNotInstalled, program.error().message);
  }
  s.check_device(device, timeout,
                 [&s, guard = s.alive, task, resource, device, done](int rc, std::string reason) {
                   if (!*guard) return;
                   const std::string why = unassigned(device, s.runner.known_facts(device));
                   const bool used = std::ranges::any_of(s.registry.levels, [&](const Level& level) {
                     return std::ranges::count(level.devices, device.id) != 0;
                   });
                   if (rc == lrmd::ocf::kOk && !why.empty() && !used)
                     return done(lrmd::ocf::kNotConfigured, fmt::format("{} {}", device.id, why));
                   if (task == "start" && rc == lrmd::ocf::kOk) s.started.insert(resource);
                   if (rc == lrmd::ocf::kOk) s.refresh_list(device);
                   done(rc, std::move(reason));
                 });
}

void Fencer::State::check_device(const Device& device, Milliseconds timeout,
                                 std::function<void(int, std::string)> done) {
  if (device.type == kTestAgent && device.parameters.count("monitor_command") == 0) {
    // Nothing to ask the device with: at least what would be called must be callable.
    const auto spec = device_spec(device, test_facts(device), "off", "node", paths);
    const auto program =
        spec ? ports.files->status(spec->argv[0]) : Result<Files::Status>(fail(spec.error()));
    const bool callable = program && !program->directory && (program->mode & 0111U) != 0;
    const std::string why = callable  ? ""
                            : program ? spec->argv[0] + " is not executable"
                                      : program.error().message;
    ports.timers->post([guard = alive, done = std::move(done), callable, why] {
      if (*guard) done(callable ? lrmd::ocf::kOk : lrmd::ocf::kNotConfigured, why);
    });
    return;
  }
  const auto own = device.timeouts.find("monitor");
  runner.run(device, "monitor", "", own == device.timeouts.end() ? timeout : own->second,
             [device, done = std::move(done)](const DeviceRunner::Answer& answer) {
               if (answer.succeeded()) return done(lrmd::ocf::kOk, "");
               done(lrmd::ocf::kGenericError, fmt::format("monitor of {} {}", device.id, answer.words));
             });
}

}  // namespace systole::stonith
