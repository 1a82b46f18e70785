#include "controller/fencing/fence_check.h"

#include <algorithm>
#include <deque>

#include "cib/document/values.h"
#include "cib/fencing/sbd_report.h"
#include "cib/reading/nodes.h"
#include "controller/dc/transition_runner.h"
#include "controller/fencing/history_keeper.h"
#include "controller/records/properties.h"
#include "pengine/analysis/cluster_status.h"
#include "stonith/power/switches.h"
#include "stonith/requests/turns.h"
#include "stonith/watchdog/fallback.h"

namespace systole::controller {
namespace {

using Check = ipc::FenceCheck;

std::string configured_fence_action(Node& node) {
  return property(node.cib().document(), "stonith-action", node.local_now()).value_or("reboot") == "reboot"
             ? "reboot"
             : "off";
}

std::string check_seconds(Milliseconds time) {
  return fmt::format("{:g} s", static_cast<double>(time.count()) / 1000);
}

std::uint64_t check_ms(Duration time) { return static_cast<std::uint64_t>(to_ms(time)); }

class DeviceSurvey : public std::enable_shared_from_this<DeviceSurvey> {
 public:
  DeviceSurvey(Node& node, const Clock& clock, MemberPoll::Respond respond)
      : node_(node), clock_(clock), respond_(std::move(respond)) {}

  // `only`: the devices to read; empty: all.
  void add(const std::string& name, const stonith::Plan& plan, Milliseconds limit,
           const std::set<std::string>& only) {
    Check::Target& target = *response_.mutable_fence_check()->add_targets();
    target.set_node(name);
    Check::Level& all = *target.add_levels();
    std::set<std::string> seen;
    for (const stonith::PlannedLevel& level : plan) {
      for (const stonith::Step& step : level.steps) {
        if (!seen.insert(step.device).second || (!only.empty() && !only.contains(step.device))) continue;
        Check::Device& device = *all.add_devices();
        device.set_id(step.device);
        queues_[step.device].push_back({name, std::min(step.status_timeout, limit), device.add_readings()});
      }
    }
  }

  void start() {
    busy_ = queues_.size();
    if (busy_ == 0) respond_(response_);
    for (const auto& [device, queue] : queues_) next(device);
  }

 private:
  struct Query {
    std::string target;
    Milliseconds timeout;
    Check::Reading* reading;  // In `response_`.
  };

  void next(const std::string& id) {
    std::deque<Query>& queue = queues_.at(id);
    if (queue.empty()) {
      if (--busy_ == 0) respond_(response_);
      return;
    }
    const Query query = queue.front();
    queue.pop_front();
    query.reading->set_from(node_.name());
    const std::string action = harmless_action(node_.fencer(), id);
    if (action.empty()) {
      query.reading->set_state(Check::Reading::UNTESTED);
      return next(id);
    }
    const bool status = action == "status";
    node_.fencer().query(
        id, action, query.target, query.timeout,
        [self = shared_from_this(), id, query, status,
         began = clock_.now()](const stonith::DeviceReply& reply) {
          const bool off = reply.power == stonith::DeviceReply::Power::kOff;
          query.reading->set_state(!reply.succeeded ? Check::Reading::FAILED
                                   : !status        ? Check::Reading::REACHABLE
                                   : off            ? Check::Reading::OFF
                                                    : Check::Reading::ON);
          query.reading->set_message(reply.reason);
          query.reading->set_took_ms(check_ms(self->clock_.now() - began));
          self->next(id);
        },
        true);
  }

  // Empty if the device can only be tested by fencing.
  static std::string harmless_action(const stonith::Fencer& fencer, const std::string& id) {
    const auto found = fencer.registry().devices.find(id);
    if (found == fencer.registry().devices.end()) return "status";  // The query says what is wrong.
    const stonith::Device& device = found->second;
    const stonith::AgentFacts facts =
        device.type == stonith::kTestAgent ? stonith::test_facts(device) : fencer.facts(device);
    return facts.offers("status") ? "status" : facts.offers("monitor") ? "monitor" : "";
  }

  Node& node_;
  const Clock& clock_;
  MemberPoll::Respond respond_;
  ipc::Response response_;
  std::map<std::string, std::deque<Query>> queues_;  // By device.
  std::size_t busy_ = 0;                             // Devices.
};

void add_readings(Check::Device& device, const std::string& target, const MemberPoll::Answers& answers) {
  for (const MemberPoll::Answer& answer : answers) {
    for (const Check::Target& read : answer.response.fence_check().targets()) {
      if (read.node() != target || read.levels().empty()) continue;
      for (const Check::Device& each : read.levels(0).devices())
        if (each.id() == device.id()) device.mutable_readings()->MergeFrom(each.readings());
    }
  }
}

// The cluster nodes that a check is about. One that corosync.conf lacks is checked if it is named.
std::vector<membership::ConfiguredNode> checked_nodes(Node& node, const std::string& only) {
  if (only.empty()) return node.config().nodes;
  if (const auto* configured = node.config().find(only)) return {*configured};
  if (remote_nodes(node).contains(only) || !node.fencer().registry().nodes.contains(only)) return {};
  return {{NodeId{}, only, {}}};
}

// The levels that any node can run, in order.
stonith::Plan levels_of_all(Node& node, const std::string& target, const std::string& action) {
  stonith::Plan all;
  for (const auto& executor : node.config().nodes) {
    for (stonith::PlannedLevel& level : node.fencer().plan(target, action, executor.name)) {
      const auto same = [&level](const stonith::PlannedLevel& other) {
        return std::ranges::equal(level.steps, other.steps, {}, &stonith::Step::device,
                                  &stonith::Step::device);
      };
      if (std::ranges::none_of(all, same)) all.push_back(std::move(level));
    }
  }
  std::ranges::stable_sort(all, {}, &stonith::PlannedLevel::index);
  return all;
}

void add_levels(Node& node, Check::Target& target, const std::string& action,
                const MemberPoll::Answers& answers) {
  const stonith::Registry& registry = node.fencer().registry();
  std::set<std::string> conflicts;
  for (const stonith::PlannedLevel& planned : levels_of_all(node, target.node(), action)) {
    Check::Level& level = *target.add_levels();
    for (const stonith::Step& step : planned.steps) {
      const stonith::Device& configured = registry.devices.at(step.device);
      Check::Device& device = *level.add_devices();
      device.set_id(step.device);
      device.set_agent(configured.type);
      const std::string fixed = stonith::fixed_outlet(configured);
      device.set_outlet(fixed.empty() ? configured.port_of(target.node()) : fixed);
      device.set_fabric(configured.unfences);
      const stonith::AgentFacts& facts = node.fencer().facts(configured);
      device.set_not_power(facts.known && !stonith::reads_power(configured, facts));
      device.set_miswired(node.fencer().is_miswired(target.node(), step.device));
      add_readings(device, target.node(), answers);
      for (std::string& conflict :
           timeout_conflicts(configured, step, target.node(), registry.priority_delay))
        conflicts.insert(std::move(conflict));
    }
  }
  target.mutable_conflicts()->Add(conflicts.begin(), conflicts.end());
}

// Every other node tries every level, and each device uses all its time.
Milliseconds longest_by_devices(Node& node, const membership::ConfiguredNode& target,
                                const std::string& action) {
  const stonith::Fencer& fencer = node.fencer();
  Milliseconds sum{};
  for (const auto& executor : node.config().nodes) {
    if (executor.id == target.id) continue;
    const stonith::Plan plan = fencer.plan(target.name, action, executor.name);
    if (plan.empty()) continue;
    sum += stonith::attempt_time(plan);
    if (node.config().nodes.size() != 2 || target.id == NodeId{}) continue;
    const stonith::Forecast own = fencer.forecast(target.name), rival = fencer.forecast(executor.name);
    if (own.wait != stonith::Wait::kTurn && rival.wait != stonith::Wait::kTurn) {
      sum += 3 * std::max(own.most, rival.most);  // The second node's start, if it has to let one pass.
      continue;
    }
    const stonith::Plan theirs = fencer.plan(executor.name, action, target.name);
    sum += 2 * stonith::two_node_turns(plan, theirs, executor.id < target.id).period();
  }
  return sum > Milliseconds::zero() ? sum + fencer.registry().priority_delay : sum;
}

void add_watchdog(Node& node, Check::Target& target, NodeLife life, const std::string& action) {
  if (node.fallback() == nullptr) return;
  stonith::Request request;
  request.target = target.node();
  request.life = life;
  request.action = action;
  target.set_watchdog_wait_ms(check_ms(node.fallback()->usual_wait(request).value_or(Milliseconds(0))));
  const auto time = node.fallback()->time_needed(request);
  if (time)
    target.set_watchdog_ms(check_ms(*time));
  else if (time.error().code != Errc::kUnsupported && target.member())
    target.add_conflicts(*target.mutable_watchdog_problem() = time.error().message);
}

// The node that wins a tie among the members; 0: none does.
NodeId tie_breaking_member(const membership::QuorumOptions& options, const std::vector<NodeLife>& members) {
  using TieBreaker = membership::QuorumOptions::TieBreaker;
  if (!options.auto_tie_breaker || members.empty()) return {};
  if (options.tie_breaker == TieBreaker::kLowest) return members.front().node;
  if (options.tie_breaker == TieBreaker::kHighest) return members.back().node;
  const auto listed = std::ranges::find_first_of(options.tie_breaker_nodes, members, {}, {}, &NodeLife::node);
  return listed != options.tie_breaker_nodes.end() ? *listed : NodeId{};
}

// A message on SBD disks takes their present msgwait, however long the last one took.
std::optional<Milliseconds> msgwait_of(Node& node, const Check::Target& target) {
  const auto& first = target.levels(0).devices();
  const auto report = cib::fencing::sbd_report_of(cib::node_state(node.cib().document(), target.node()));
  if (first.size() != 1 || first[0].agent() != cib::fencing::kSbdAgent || !report || report->disks.empty())
    return std::nullopt;
  const Seconds longest = std::ranges::max(report->disks, {}, &cib::fencing::SbdDisk::msgwait).msgwait;
  return longest > Seconds(0) ? std::optional<Milliseconds>(longest) : std::nullopt;
}

// There is none if the others would lack quorum, and it has no executor if none of them can use a device.
void add_forecast(Node& node, Check::Target& target, const membership::ConfiguredNode& lost) {
  if (!node.fencer().registry().ignores_quorum &&
      !quorum_outlasts(lost, node.view().members, node.quorum(), node.config().quorum))
    return;
  const stonith::Forecast forecast = node.fencer().forecast(target.node());
  Check::Forecast& out = *target.mutable_forecast();
  const auto is_usable = [](const Check::Level& level) {
    return std::ranges::none_of(level.devices(), &Check::Device::miswired);
  };
  if (std::ranges::none_of(target.levels(), is_usable)) return;
  if (!member_named(forecast.executor, node.view(), node.config())) return;
  out.set_executor(forecast.executor);
  out.set_wait(wire_wait(forecast.wait));
  out.set_least_ms(check_ms(forecast.least));
  out.set_most_ms(check_ms(forecast.most));
  const auto device_time = msgwait_of(node, target).or_else([&] { return forecast.device_time; });
  out.set_measured(device_time.has_value());
  out.set_device_ms(check_ms(device_time.value_or(Milliseconds::zero())));
  out.set_lead_ms(check_ms(forecast.lead.value_or(Milliseconds::zero())));
  out.set_too_slow(forecast.too_slow);
}

}  // namespace

bool quorum_outlasts(const membership::ConfiguredNode& lost, const std::vector<NodeLife>& members,
                     const membership::Quorum& quorum, const membership::QuorumOptions& options) {
  if (!quorum.quorate) return false;
  if (!options.enabled || std::ranges::count(members, lost.id, &NodeLife::node) == 0) return true;
  if (members.size() == 1) return false;
  if (quorum.device_casts && options.device.master_wins) return true;
  const unsigned votes = quorum.votes - std::min(quorum.votes, lost.votes);
  if (votes >= quorum.threshold) return true;
  const NodeId winner = tie_breaking_member(options, members);
  return 2 * votes == quorum.expected_votes && winner != NodeId{} && winner != lost.id;
}

std::vector<std::string> timeout_conflicts(const stonith::Device& device, const stonith::Step& step,
                                           const std::string& target, Milliseconds priority_delay) {
  std::vector<std::string> found;
  const auto parameter = [&device](const char* name) {
    const auto value = device.parameters.find(name);
    return value == device.parameters.end()
               ? Milliseconds::zero()
               : cib::parse_duration(value->second).value_or(Milliseconds::zero());
  };
  const Milliseconds wait = parameter("power_wait"), power = parameter("power_timeout");
  if (step.agent_delay + wait >= step.timeout) {
    found.push_back(fmt::format(
        "{}: delay ({}) + power_wait ({}) >= its timeout ({}), so it can never succeed", device.id,
        check_seconds(step.agent_delay), check_seconds(wait), check_seconds(step.timeout)));
  } else if (step.agent_delay + wait + power > step.timeout) {
    found.push_back(
        fmt::format("{}: delay ({}) + power_wait ({}) + power_timeout ({}) > its timeout ({}), so its agent "
                    "may be killed while it waits",
                    device.id, check_seconds(step.agent_delay), check_seconds(wait), check_seconds(power),
                    check_seconds(step.timeout)));
  }
  if (device.delay_max > Milliseconds::zero() && device.delay_for(target) > device.delay_max) {
    found.push_back(fmt::format("{}: pcmk_delay_base ({}) > pcmk_delay_max ({}), so the delay is not random",
                                device.id, check_seconds(device.delay_for(target)),
                                check_seconds(device.delay_max)));
  }
  if (priority_delay > Milliseconds::zero() && step.delay_max >= priority_delay) {
    found.push_back(
        fmt::format("{}: its delay (up to {}) >= priority-fencing-delay ({}), so priority may not decide "
                    "which node survives",
                    device.id, check_seconds(step.delay_max), check_seconds(priority_delay)));
  }
  return found;
}

std::map<std::string, bool> remote_nodes(Node& node) {
  std::map<std::string, bool> found;
  const cib::Document& document = node.cib().document();
  if (!document.section("resources").select_node(".//*[@type='remote']")) return found;
  for (const pengine::NodeStatus& each : pengine::cluster_status(document, node.local_now()).nodes)
    if (each.kind == pengine::NodeStatus::Kind::kRemote) found[each.name] = each.online && !each.unclean;
  return found;
}

void read_devices(Node& node, const Clock& clock, const ipc::FenceRequest& request,
                  const MemberPoll::Respond& respond) {
  if (!request.only_member().empty() && request.only_member() != node.name()) return respond({});
  const std::set<std::string> only(request.only_devices().begin(), request.only_devices().end());
  constexpr Seconds kDefaultLimit{20};
  const Milliseconds limit = request.timeout_ms() > 0 ? Milliseconds(request.timeout_ms()) : kDefaultLimit;
  const std::string action = configured_fence_action(node);
  const auto survey = std::make_shared<DeviceSurvey>(node, clock, respond);
  for (const auto& target : checked_nodes(node, request.target()))
    survey->add(target.name, node.fencer().plan(target.name, action), limit, only);
  for (const auto& [name, connected] : remote_nodes(node))
    if (request.target().empty() || request.target() == name)
      survey->add(name, node.fencer().plan(name, action), limit, only);
  survey->start();
}

ipc::FenceCheck assemble_check(Node& node, const std::string& only, const MemberPoll::Answers& answers) {
  Check check;
  check.set_enabled(property_is(node.cib().document(), "stonith-enabled", true, node.local_now()));
  check.set_action(configured_fence_action(node));
  const membership::RingStatus ring = node.membership().status();
  check.set_detection_ms(check_ms(std::chrono::ceil<Milliseconds>(ring.patience)));
  check.set_usual_detection_ms(check_ms(std::chrono::ceil<Milliseconds>(ring.silence_limit)));
  for (const MemberPoll::Answer& answer : answers) *check.add_members() = answer.summary;
  const std::vector<NodeLife>& members = node.view().members;
  for (const auto& configured : checked_nodes(node, only)) {
    Check::Target& target = *check.add_targets();
    target.set_node(configured.name);
    const auto member = std::ranges::find(members, configured.id, &NodeLife::node);
    target.set_member(member != members.end());
    add_levels(node, target, check.action(), answers);
    if (configured.id == NodeId{}) continue;
    add_watchdog(node, target, target.member() ? *member : NodeLife{configured.id, {}}, check.action());
    add_forecast(node, target, configured);
    target.set_fencing_ms(check_ms(longest_by_devices(node, configured, check.action())) +
                          target.watchdog_ms());
  }
  for (const auto& [name, connected] : remote_nodes(node)) {
    if (!only.empty() && only != name) continue;
    Check::Target& target = *check.add_remote_targets();
    target.set_node(name);
    target.set_remote(true);
    target.set_member(connected);
    add_levels(node, target, check.action(), answers);
    target.set_fencing_ms(check_ms(longest_by_devices(node, {NodeId{}, name, {}}, check.action())));
  }
  return check;
}

}  // namespace systole::controller
