#include "sim/cluster/programs.h"

#include <cerrno>
#include <csignal>

#include "base/text.h"

namespace systole::sim {
namespace {

using Kind = ClusterWorld::Event::Kind;

// OCF exit codes, as far as the model uses them.
constexpr int kOk = 0, kFailed = 1, kUnimplemented = 3, kNotRunning = 7, kPromoted = 8;
constexpr Seconds kLongestTimeout{20};  // A slow action takes a share of its timeout, or of this.
constexpr int kOff = 2;  // A fence agent's status.

constexpr std::string_view kFenceMetadata = R"(<?xml version="1.0"?>
<resource-agent name="fence_sim" shortdesc="simulated power switch"><parameters>
<parameter name="action" required="1"><getopt mixed="-o"/><content type="string" default="reboot"/></parameter>
<parameter name="port" required="0"><getopt mixed="-n"/><content type="string"/></parameter></parameters>
<actions><action name="on" automatic="0"/><action name="off"/><action name="reboot"/><action name="status"/>
<action name="monitor"/><action name="list"/><action name="metadata"/></actions></resource-agent>)";

constexpr std::string_view kBmcMetadata = R"(<?xml version="1.0"?>
<resource-agent name="fence_sim_bmc" shortdesc="simulated BMC"><parameters>
<parameter name="action" required="1"><getopt mixed="-o"/><content type="string" default="reboot"/></parameter>
<parameter name="ip" required="1"><getopt mixed="-a"/><content type="string"/></parameter></parameters>
<actions><action name="on" automatic="0"/><action name="off"/><action name="reboot"/><action name="status"/>
<action name="monitor"/><action name="metadata"/></actions></resource-agent>)";

constexpr std::string_view kAgentMetadata = R"(<?xml version="1.0"?>
<resource-agent name="Stateful" version="1.0"><version>1.1</version><shortdesc lang="en">simulated service</shortdesc>
<parameters/><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="promote" timeout="20s"/><action name="demote" timeout="20s"/><action name="notify" timeout="20s"/>
<action name="migrate_to" timeout="20s"/><action name="migrate_from" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/></actions></resource-agent>)";

std::map<std::string, std::string> options_of(const std::string& input) {
  std::map<std::string, std::string> options;
  for (std::size_t at = 0; at < input.size();) {
    const std::size_t end = std::min(input.find('\n', at), input.size());
    const std::string line = input.substr(at, end - at);
    if (const std::size_t equals = line.find('='); equals != std::string::npos) {
      options[line.substr(0, equals)] = line.substr(equals + 1);
    }
    at = end + 1;
  }
  return options;
}

std::string variable(const ProcessSpec& spec, std::string_view name) {
  const auto found = std::ranges::find(spec.environment, name, [](const auto& each) { return each.first; });
  return found == spec.environment.end() ? std::string() : found->second;
}

class SimProcesses : public Processes {
 public:
  SimProcesses(ClusterWorld& world, std::string node, const Ports& ports)
      : world_(world),
        node_(std::move(node)),
        timers_(*ports.timers),
        clock_(*ports.clock),
        random_(*ports.random) {}
  ~SimProcesses() override {
    for (auto& [id, running] : running_) {
      ended(running, -1);
      if (running.acts_on)
        world_.outlive(node_, running.event.resource, *running.acts_on, running.event.action);
    }
  }
  SimProcesses(const SimProcesses&) = delete;
  SimProcesses& operator=(const SimProcesses&) = delete;

  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override {
    const Id id = next_++;
    Running& running = running_[id];
    running.done = std::move(done);
    running.since = clock_.now();
    if (spec.argv.size() > 2 && spec.argv[0].ends_with("/systole-bundle"))
      spec.argv.erase(spec.argv.begin(), spec.argv.begin() + 2);
    const std::string program = spec.argv.empty() ? "" : spec.argv[0];
    if (const auto name = program.rfind("/fence_sim"); name != std::string::npos) {
      run_fence(id, program.substr(name + 1), options_of(spec.input));
    } else if (program.find("/resource.d/") != std::string::npos ||
               program.find("/agents/") != std::string::npos) {
      run_agent(id, spec);
    } else if (program.ends_with("/systole-check")) {
      run_check(id, spec);
    } else if (program == "/bin/ping") {
      examine(id);
    } else {
      finish_after(id, Milliseconds(1), {.end = ProcessResult::End::kFailedToStart, .code = ENOENT});
    }
    return id;
  }

  void kill(Id id, int signal) override {
    const auto found = running_.find(id);
    if (found == running_.end() || (signal != SIGKILL && signal != SIGTERM)) return;
    if (signal == SIGTERM && chance(0.5)) return;  // Half of all programs that hang ignore it.
    timers_.cancel(found->second.timer);
    finish_after(id, Milliseconds(1), {.end = ProcessResult::End::kKilledByUs, .code = signal});
  }

 private:
  struct Running {
    std::function<void(ProcessResult)> done;
    Time since;
    Timers::Id timer = 0;
    ClusterWorld::Event event{};  // What was told at its start; no node: nothing.
    std::optional<std::string> acts_on{};  // The address of a service that has yet to show the effect.
  };

  bool chance(double p) { return p > 0 && static_cast<double>(random_.below(1'000'000)) < p * 1e6; }
  Duration between(Duration least, Duration most) {
    return least + Duration(static_cast<std::int64_t>(
                       random_.below(static_cast<std::uint64_t>((most - least).count()) + 1)));
  }
  void began(Id id, ClusterWorld::Event event) {
    running_[id].event = event;
    world_.tell(event);
  }
  void ended(const Running& running, int code) {
    if (running.event.node.empty()) return;
    ClusterWorld::Event event = running.event;
    event.kind = event.kind == Kind::kAgentRuns ? Kind::kAgentEnds : Kind::kFenceEnds;
    event.code = code;
    world_.tell(event);
  }
  void finish(Id id, ProcessResult result) {
    const auto found = running_.find(id);
    if (found == running_.end()) return;
    Running running = std::move(found->second);
    running_.erase(found);
    result.ran = clock_.now() - running.since;
    ended(running, result.end == ProcessResult::End::kExited ? result.code : -1);
    running.done(std::move(result));
  }
  void finish_after(Id id, Duration delay, ProcessResult result) {
    running_[id].timer = timers_.after(
        delay, [this, id, result = std::move(result)]() mutable { finish(id, std::move(result)); });
  }
  void exit_after(Id id, Duration delay, int code, std::string output = {}) {
    finish_after(id, delay, {.end = ProcessResult::End::kExited, .code = code, .output = std::move(output)});
  }

  void examine(Id id);
  void run_check(Id id, const ProcessSpec& spec);
  void try_check(Id id, const std::string& resource, Time until);
  Duration delay_of(const std::string& resource, const std::string& action, const ProcessSpec& spec);
  void run_agent(Id id, const ProcessSpec& spec);
  void effect(const std::string& resource, const std::string& address, const std::string& action);
  int judge(const std::string& resource, const std::string& address);
  bool fails_here(const std::string& resource, const std::string& action) const;
  void set_score(const std::string& resource);
  Duration takes(const std::string& resource, const std::string& action);
  std::string node_on(const std::string& device, const std::string& outlet) const;
  void run_fence(Id id, const std::string& program, std::map<std::string, std::string> options);
  void cut(Id id, const std::string& device, const std::string& action, const std::string& target);

  ClusterWorld& world_;
  std::string node_;
  Timers& timers_;
  Clock& clock_;
  Random& random_;
  std::map<Id, Running> running_;
  std::map<std::string, Time> warm_at_;  // By resource.
  Id next_ = 1;
};

// A quorum device's heuristics.
void SimProcesses::examine(Id id) {
  const auto found = world_.heuristics.find(node_);
  const HeuristicsFaults faults = found == world_.heuristics.end() ? HeuristicsFaults{} : found->second;
  if (chance(faults.hangs)) return;
  exit_after(id, between(Milliseconds(20), world_.heuristics_take), chance(faults.fails) ? kFailed : kOk);
}

// The URL is tcp://RESOURCE:1, and the argument says for how many milliseconds the check is repeated.
void SimProcesses::run_check(Id id, const ProcessSpec& spec) {
  const std::string url = variable(spec, "OCF_RESKEY_health_check");
  const std::size_t host = url.find("//") + 2;
  try_check(id, url.substr(host, url.rfind(':') - host),
            clock_.now() + Milliseconds(number_from<int>(spec.argv.at(1)).value()));
}

void SimProcesses::try_check(Id id, const std::string& resource, Time until) {
  if (world_.active(node_, resource) && clock_.now() >= warm_at_[resource] &&
      !world_.has(ServiceFault::kFailsCheck, node_, resource))
    return exit_after(id, Milliseconds(5), kOk);
  if (clock_.now() >= until) return exit_after(id, Milliseconds(5), kFailed, "Connection refused");
  running_[id].timer =
      timers_.after(Milliseconds(250), [this, id, resource, until] { try_check(id, resource, until); });
}

Duration SimProcesses::delay_of(const std::string& resource, const std::string& action,
                                const ProcessSpec& spec) {
  if (world_.slow.empty()) return {};
  const auto number = [&](std::string_view name) {
    return number_from<int>(variable(spec, name)).value_or(0);
  };
  const bool probes = action == "monitor" && number("OCF_RESKEY_CRM_meta_interval") == 0;
  const auto slow = world_.slow.find({resource, probes ? "probe" : action});
  if (slow == world_.slow.end()) return {};
  const Duration delay =
      std::min<Duration>(Milliseconds(number("OCF_RESKEY_CRM_meta_timeout")), kLongestTimeout) *
      slow->second / 100;
  world_.world().trace(
      fmt::format("FAULT the {} of {} on {} takes {} ms", slow->first.second, resource, node_, to_ms(delay)));
  world_.slow_until = std::max(world_.slow_until, world_.world().now() + delay);
  world_.on_slow(delay);
  return delay;
}

void SimProcesses::effect(const std::string& resource, const std::string& address,
                          const std::string& action) {
  if (action == "start" || action == "migrate_from") world_.activate(node_, resource, address);
  if (const auto warm_up = world_.warm_up.find(resource);
      action == "start" && warm_up != world_.warm_up.end())
    warm_at_[resource] = clock_.now() + warm_up->second;
  if (action == "stop" || action == "migrate_to") world_.deactivate(node_, resource, address, action);
  if ((action == "promote" || action == "demote") && world_.active(node_, resource, address))
    world_.promote(node_, resource, action == "promote");
  set_score(resource);
}

void SimProcesses::set_score(const std::string& resource) {
  const auto habits = world_.habits.find(resource);
  if (habits == world_.habits.end() || !habits->second.scores) return;
  const AgentHabits::Scores& scores = *habits->second.scores;
  world_.set_attribute(node_, "master-" + resource,
                       world_.promoted(node_, resource) ? scores.promoted
                       : world_.active(node_, resource) ? scores.unpromoted
                                                        : scores.stopped);
}

bool SimProcesses::fails_here(const std::string& resource, const std::string& action) const {
  if (action == "promote" && world_.has(ServiceFault::kFailsPromotion, node_, resource)) return true;
  const auto found = world_.local_faults.find({node_, resource});
  if (found == world_.local_faults.end()) return false;
  const bool active = world_.active(node_, resource);
  switch (found->second) {
    case LocalFault::kCannotRun:
      return action == "start" || action == "migrate_from" || (active && action == "monitor");
    case LocalFault::kCannotStop:
      return active && action == "stop";
    case LocalFault::kStuck:
      return active && (action == "stop" || action == "monitor");
    case LocalFault::kHoldsRole:
      return active && (action == "stop" || action == "demote");
    case LocalFault::kBroken:
      break;
  }
  return true;
}

Duration SimProcesses::takes(const std::string& resource, const std::string& action) {
  const Duration time = between(world_.agents.least, world_.agents.most);
  const auto habits = world_.habits.find(resource);
  const bool slow = habits != world_.habits.end() && (action == "promote" || action == "migrate_to");
  return slow ? time + habits->second.slow : time;
}

int SimProcesses::judge(const std::string& resource, const std::string& address) {
  const AgentFaults& faults = world_.agents;
  if (world_.active(node_, resource) && chance(faults.service_dies)) {
    world_.die(node_, resource);
    if (chance(faults.monitor_lies)) return kOk;
  }
  if (chance(faults.monitor_fails)) return kFailed;
  set_score(resource);
  const ClusterWorld::Unseen unseen = world_.unseen(node_, resource);
  if (!world_.active(node_, resource, address) || unseen == ClusterWorld::Unseen::kAll) return kNotRunning;
  return world_.promoted(node_, resource) && unseen == ClusterWorld::Unseen::kNothing ? kPromoted : kOk;
}

void SimProcesses::run_agent(Id id, const ProcessSpec& spec) {
  const AgentFaults& faults = world_.agents;
  const std::string action = spec.argv.size() > 1 ? spec.argv[1] : "";
  std::string resource, address, when, of;
  std::uint64_t token = 0;
  for (const auto& [name, value] : spec.environment) {
    if (name == "OCF_RESOURCE_INSTANCE") resource = value;
    if (name == "OCF_RESKEY_address") address = value;
    if (name == "OCF_RESKEY_CRM_meta_activation") token = number_from<std::uint64_t>(value).value();
    if (name == "OCF_RESKEY_CRM_meta_notify_type") when = value + "-";
    if (name == "OCF_RESKEY_CRM_meta_notify_operation") of = value;
  }
  const Duration time = std::max(takes(resource, action), delay_of(resource, action, spec));
  if (action == "meta-data") return exit_after(id, time, kOk, std::string(kAgentMetadata));
  if (const auto error = world_.exec_errors.find(resource);
      error != world_.exec_errors.end() && !world_.executable_on.contains(node_))
    return finish_after(id, time, {.end = ProcessResult::End::kFailedToStart, .code = error->second});
  began(id, {Kind::kAgentRuns, node_, resource, action, node_, token, 0, false, when + of});
  if (action != "monitor" && action != "notify") world_.reveal(node_, resource);
  if (fails_here(resource, action)) return exit_after(id, time, kFailed);
  if (const auto broken = world_.broken_agents.find(resource); broken != world_.broken_agents.end())
    return exit_after(id, time, action == "monitor" ? broken->second : kFailed);
  if (action == "notify") return exit_after(id, time, kOk);
  if (chance(faults.hangs)) {
    // It hangs before or after its effect, until somebody kills it.
    if (action != "stop" && chance(0.5)) effect(resource, address, action);
    return;
  }
  if (action == "monitor" || action == "status") return exit_after(id, time, judge(resource, address));
  double fails = 0;
  if (action == "start" || action == "migrate_from") fails = faults.start_fails;
  if (action == "stop" || action == "migrate_to") fails = faults.stop_fails;
  if (action == "promote" || action == "demote") fails = faults.promote_fails;
  const bool known = action == "start" || action == "stop" || action == "promote" || action == "demote" ||
                     action == "migrate_to" || action == "migrate_from";
  if (!known) return exit_after(id, time, kUnimplemented);
  const bool failed = chance(fails), lies = action == "start" && chance(faults.start_lies);
  if (!failed && !lies) running_[id].acts_on = address;
  // It has its effect at some moment of its run, not at its end.
  running_[id].timer = timers_.after(time / 2, [this, id, time, resource, address, action, failed, lies] {
    running_[id].acts_on.reset();
    if (!failed && !lies) effect(resource, address, action);
    exit_after(id, time / 2, failed ? kFailed : kOk);
  });
}

// Empty: the switch has no such outlet.
std::string SimProcesses::node_on(const std::string& device, const std::string& outlet) const {
  const auto numbered = world_.outlets.find(device);
  if (numbered == world_.outlets.end()) return outlet;
  const auto found = numbered->second.find(outlet);
  return found == numbered->second.end() ? std::string() : found->second;
}

void SimProcesses::run_fence(Id id, const std::string& program, std::map<std::string, std::string> options) {
  const std::string action = options.contains("action") ? options["action"] : "reboot";
  // A BMC acts on its own host, whichever node the fencer has in mind.
  const bool bmc = program == kBmc;
  const std::string device = bmc ? "fence_sim" : program;
  const std::string target = bmc ? node_of_bmc(options["ip"])
                                 : node_on(device, options[options.contains("port") ? "port" : "nodename"]);
  const FenceFaults& faults = world_.devices[device];
  const Duration time = between(faults.least, faults.most);
  if (action == "metadata")
    return exit_after(id, time, kOk, std::string(bmc ? kBmcMetadata : kFenceMetadata));
  if (action == "monitor" || action == "list") return exit_after(id, time, kOk);
  if (target.empty()) return exit_after(id, time, kFailed);
  began(id, {.kind = Kind::kFenceRuns, .node = target, .action = action, .by = node_, .device = program});
  if (chance(faults.hangs)) return;
  if (action == "status") {
    if (chance(faults.fails)) return exit_after(id, time, kFailed);
    if (faults.works() && chance(faults.misreads)) return exit_after(id, time, kOff);
    return world_.gives_power(target, device) ? exit_after(id, time, kOk)
                                              : exit_after(id, time + faults.lingers, kOff);
  }
  if (chance(faults.fails) || (action == "on" && faults.off_only) || target == faults.spared)
    return exit_after(id, time, kFailed);
  if (action == "on") {
    world_.give_power(target, device, node_);
    return exit_after(id, time, kOk);
  }
  cut(id, device, action, target);
}

void SimProcesses::cut(Id id, const std::string& device, const std::string& action,
                       const std::string& target) {
  const FenceFaults& faults = world_.devices[device];
  const Duration time = between(faults.least, faults.most);
  if (chance(faults.lies)) return exit_after(id, time, kOk);  // "Yes, it is off."
  Duration late = chance(faults.late) ? Duration(Seconds(90)) : Duration::zero();
  if (late == Duration::zero() && faults.acts_after > late)
    late = between(faults.acts_after / 2, faults.acts_after);
  // The device does it, whatever becomes of this process; an outlet that reboots comes back a second later.
  ClusterWorld* world = &world_;
  world_.world().after(time / 2 + late,
                       [world, target, device, by = node_] { world->cut_power(target, device, by); });
  if (action == "reboot") {
    world_.world().after(time / 2 + late + Seconds(1),
                         [world, target, device, by = node_] { world->give_power(target, device, by); });
  }
  exit_after(id, time + late, chance(faults.mute) ? kFailed : kOk);
}

}  // namespace

std::unique_ptr<Processes> make_processes(ClusterWorld& world, std::string node, const Ports& ports) {
  return std::make_unique<SimProcesses>(world, std::move(node), ports);
}

}  // namespace systole::sim
