#include "admin/operations/disruption/disruption.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "admin/checks/remote_nodes.h"
#include "admin/findings/host/sick_nodes.h"
#include "admin/findings/planned_work.h"
#include "admin/findings/standby/standbys.h"
#include "admin/operations/disruption/expectation.h"
#include "admin/operations/disruption/fresh_standbys.h"
#include "admin/operations/disruption/power_readings.h"
#include "admin/operations/disruption/side_effects.h"
#include "admin/operations/operations.h"
#include "admin/state/running.h"
#include "admin/state/votes.h"
#include "cib/document/values.h"
#include "cib/reading/roll.h"
#include "cib/rules/properties.h"
#include "ipc/systole.pb.h"
#include "pengine/analysis/reasons.h"
#include "pengine/analysis/verdict/left_services.h"
#include "report/format/output.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

using HarmKind = cli::Finding::Kind;
using HarmGrade = cli::Finding::Grade;

// Shortens a session's timeout while it lives. A daemon that does not answer takes a second longer.
class ShortTimeout {
 public:
  explicit ShortTimeout(cli::Session& session)
      : session_(session), before_(session.set_timeout(Seconds(3))) {}
  ShortTimeout(const ShortTimeout&) = delete;
  ShortTimeout& operator=(const ShortTimeout&) = delete;
  ~ShortTimeout() { session_.set_timeout(before_); }

 private:
  cli::Session& session_;
  std::optional<Duration> before_;
};

cli::Finding unknown_finding(std::string_view what, std::string_view why) {
  return {HarmGrade::kNote, "check", cli::printable(fmt::format("{} could not be checked: {}", what, why)),
          "", HarmKind::kUnknown};
}

// A person must be able to act all the same. A roll or a drill is no emergency, and does not go on blindly.
Assessment unknown_effect(const Error& error, const Disruption& disruption) {
  cli::Finding finding = unknown_finding("The effect on services and quorum", error.message);
  if (disruption.unattended) finding.grade = HarmGrade::kWrong;
  return {{std::move(finding)}};
}

template <typename Kind>
std::vector<Kind> orders_of(const Disruption& disruption) {
  std::vector<Kind> found;
  for (const Order& order : disruption.orders)
    if (const Kind* each = std::get_if<Kind>(&order)) found.push_back(*each);
  return found;
}

// Without fencing, the scheduler takes it that nothing runs on an absent node. Its history still tells.
pengine::ClusterStatus status_with_fencing(const cib::Document& document, WallTime now) {
  const cib::Document copy = document.clone();
  for (const pugi::xpath_node& found :
       copy.section("crm_config")
           .select_nodes("*/nvpair[@name='stonith-enabled' or @name='fencing-enabled']"))
    found.parent().remove_child(found.node());
  return pengine::cluster_status(copy, local_time(now));
}

class DisruptionCheck {
 public:
  DisruptionCheck(const cli::Context& context, cli::Session& session, const cib::Document& live,
                  const Disruption& disruption, cli::ClusterInfo info)
      : context_(context),
        session_(session),
        live_(live),
        disruption_(disruption),
        info_(std::move(info)),
        now_(context.now()) {
    const std::set<std::string> members = pengine::living_nodes(live);
    for (const std::string& name : disruption.leaving) {
      const std::string& node = name.empty() ? info_.local_node : name;
      if (members.contains(node)) leaving_.insert(node);
    }
    absent_ = leaving_;
    for (const Fence& fence : orders_of<Fence>(disruption)) absent_.insert(fence.node);
    const auto rests = orders_of<AfterStop>(disruption);
    if (!rests.empty()) rest_ = rests.front();
  }

  Assessment run() && {
    check_confirmations();
    after_ = expected();
    // Whoever stops the cluster on all nodes asks for every service to stop.
    if (disruption_.leaving.size() < info_.nodes.size() || leaving_.empty()) {
      check_effects();
      check_fencings();
      check_those_that_stay();
      check_next_start();
    }
    check_planned_work();
    return std::move(result_);
  }

 private:
  void add(HarmGrade grade, HarmKind kind, const std::string& object, const std::string& text,
           const std::string& remedy = "") {
    result_.findings.push_back(
        {grade, "failover", cli::printable(text), cli::printable(remedy), kind, object});
  }
  bool restarts() const { return !orders_of<Restart>(disruption_).empty(); }
  bool disturbs() const {
    return stops_something_ || !absent_.empty() || !disruption_.moved.empty() || restarts();
  }
  std::string without() const { return fmt::format("{}", fmt::join(absent_, " and ")); }

  // The CIB as the cluster will have it when it begins to act. Of a deletion, after the stop.
  cib::Document expected() const {
    std::vector<Order> orders = disruption_.orders;
    for (const std::string& node : leaving_) orders.emplace_back(TransientAttribute{node, "shutdown", "1"});
    const cib::Document& changed = disruption_.changed != nullptr ? *disruption_.changed : live_;
    pengine::Situation situation{expect_orders(changed.clone(), orders, info_, now_).document};
    if (rest_) {
      pengine::settle(situation, local_time(now_), present());
      (void)rest_->apply(Configuration(situation.document.root()));
    }
    return std::move(situation.document);
  }

  pengine::Present present() const {
    pengine::Present present = cli::present_of(info_);
    // A person who orders a fencing again has looked after the cause of its failure.
    for (const Order& order : disruption_.orders)
      if (const auto* fence = std::get_if<Fence>(&order)) present.memory.failed_fencings.erase(fence->node);
    if (!info_.engine || disruption_.unattended) return present;
    // Corosync goes on voting when only the daemon stops. A roll may reboot the node.
    for (const std::string& node : leaving_) {
      present.device += std::exchange(present.of_node[node], 0);
      present.without_device.clear();
    }
    return present;
  }

  // The first prediction tells where services go. Those nodes are examined, unless the matter is urgent.
  cli::SideEffects predict() {
    using enum cli::Upheaval;
    const cli::Upheaval upheaval = !absent_.empty() ? kAbsence : restarts() ? kRestart : kChange;
    forget_redefined(info_.memory, live_, after_);
    cli::SideEffects effects = cli::side_effects(live_, after_, local_time(now_), present(), upheaval);
    if (effects.arrivals.empty() || absent_ != leaving_ || !orders_of<ConfirmOff>(disruption_).empty())
      return effects;
    const pengine::Memory earlier = info_.memory;
    for (const auto& failure : examine_for(session_, effects.arrivals, info_.memory))
      result_.findings.push_back(unknown_finding("The readiness of " + failure.node, failure.why));
    forget_redefined(info_.memory, live_, after_);
    return predicts_otherwise(earlier, info_.memory)
               ? cli::side_effects(live_, after_, local_time(now_), present(), upheaval)
               : effects;
  }

  void check_effects() {
    cli::SideEffects effects = predict();
    result_.findings.append_range(
        cli::arrival_findings(live_, local_time(now_), effects.arrivals, info_.memory));
    stops_something_ = effects.stops_something;
    waits_for_fencing_ = effects.needs_fencing;
    const std::string cause = effects.loses_quorum ? add_lost_quorum() : "";
    check_abandoned();
    check_absent_remotes();
    for (const std::string& node : effects.fenced)
      if ((!absent_.contains(node) || leaving_.contains(node)) &&
          !std::ranges::contains(result_.abandoned, node))
        add(HarmGrade::kWrong, HarmKind::kUnclean, node, node + " will be fenced because of this");
    if (restarts()) result_.refusal = held_restart(live_, disruption_);
    for (cli::Finding& outage : effects.outages) add_outage(std::move(outage), cause);
    result_.findings.append_range(effects.restarts);
  }

  void check_abandoned() {
    if (disruption_.changed == nullptr || std::ranges::all_of(info_.nodes, &cli::ClusterInfo::Node::member))
      return;
    const auto before = status_with_fencing(live_, now_), after = status_with_fencing(after_, now_);
    for (const pengine::NodeStatus& node : before.nodes) {
      if (!pengine::has_left_services(before, node) || absent_.contains(node.name)) continue;
      const auto then = std::ranges::find(after.nodes, node.name, &pengine::NodeStatus::name);
      if (then == after.nodes.end() || !then->unclean) continue;
      add_abandoned(
          node.name, "was stopped in maintenance",
          fmt::format("start the cluster there first, or make sure that the node is off and run: {}",
                      pengine::start_without({node.name})));
    }
  }

  void add_abandoned(const std::string& node, std::string_view absence, const std::string& remedy) {
    result_.abandoned.push_back(node);
    const bool fences = cib::ClusterProperties(after_.root(), local_time(now_)).flag("stonith-enabled");
    add(HarmGrade::kWrong, fences ? HarmKind::kUnclean : HarmKind::kRanTwice, node,
        fmt::format("{} {} and has left services running, so {}", node, absence,
                    fences ? "it will be fenced because of this" : "they can be started a second time"),
        remedy);
  }

  // The cluster does not connect while the connection is unmanaged, so only a trial tells whether such a node
  // is back.
  void check_absent_remotes() {
    const auto is_absent_remote = [](const pengine::NodeStatus& node) {
      return node.kind == pengine::NodeStatus::Kind::kRemote && !node.online;
    };
    if (disruption_.changed == nullptr || std::ranges::none_of(node_states(live_), is_absent_remote)) return;
    const auto before = status_with_fencing(live_, now_), after = status_with_fencing(after_, now_);
    const auto is_managed = [](const pengine::ClusterStatus& status, const std::string& connection) {
      const auto* found = cli::find_status(status.resources, connection);
      return found != nullptr && found->managed;
    };
    Words untried, unreachable;
    for (const pengine::NodeStatus& node : before.nodes) {
      if (!is_absent_remote(node) || node.resources_running == 0 || absent_.contains(node.name)) continue;
      const auto then = std::ranges::find(after.nodes, node.name, &pengine::NodeStatus::name);
      if (!is_managed(before, node.name) && is_managed(after, node.name))
        untried.push_back(node.name);
      else if (node.maintenance && then != after.nodes.end() && !then->maintenance)
        unreachable.push_back(node.name);
    }
    unreachable.append_range(silent_remote_nodes(context_, after_, untried));
    for (const std::string& name : unreachable)
      add_abandoned(
          name, "is not connected",
          fmt::format("start its daemon and run: crm resource cleanup {0}. Or make sure that the node "
                      "is off and run: crm node clearstate {0}",
                      name));
  }

  // Returns the finding's identity if the loss explains outages.
  std::string add_lost_quorum() {
    const std::string policy = cli::property(live_, "no-quorum-policy", "stop");
    Words voteless;
    for (const std::string& node : cli::present_of(info_).without_device)
      if (!absent_.contains(node)) voteless.push_back(node);
    const std::string why =
        info_.device_votes > 0 && !info_.device_casts ? ", because the quorum device does not vote"
        : voteless.empty()                            ? ""
                           : fmt::format(", because {} {} not get the quorum device's vote",
                                         fmt::join(voteless, " and "), voteless.size() == 1 ? "does" : "do");
    add(policy == "ignore" ? HarmGrade::kNote : HarmGrade::kWrong, HarmKind::kNoQuorum, "",
        fmt::format("{}he remaining nodes will lose quorum{} (no-quorum-policy={})",
                    absent_.empty() ? "T" : "Without " + without() + ", t", why, policy));
    loses_quorum_ = true;
    return policy == "ignore" ? "" : result_.findings.back().identity();
  }

  void add_outage(cli::Finding outage, const std::string& cause) {
    const bool stops = outage.kind == HarmKind::kNotRunning;
    outage.grade = HarmGrade::kWrong;
    outage.area = "failover";
    outage.follows = cause;
    outage.remedy.clear();  // It is meant for an outage that has begun.
    outage.fixes.clear();
    if (outage.kind != HarmKind::kWritesWait)
      outage.kind = stops ? HarmKind::kNotSurvived : HarmKind::kNoTakeover;
    if (!absent_.empty()) outage.text = cli::printable(fmt::format("without {}, ", without())) + outage.text;
    const bool is_held = waits_for_fencing_ && outage.kind != HarmKind::kWritesWait;
    if (is_held && !result_.refusal && cli::Tolerance{disruption_.moved}.lets_stop(after_, outage.object)) {
      outage.kind = HarmKind::kStartHeld;
      result_.refusal = std::move(outage);
    } else {
      result_.findings.push_back(std::move(outage));
    }
  }

  void check_confirmations() {
    std::vector<ConfirmOff> nodes = orders_of<ConfirmOff>(disruption_);
    const bool gives_quorum =
        !orders_of<StopWaiting>(disruption_).empty() || !orders_of<ExpectVotes>(disruption_).empty();
    if (!nodes.empty() && !info_.quorate && !gives_quorum)
      add(HarmGrade::kNote, HarmKind::kNoQuorum, "",
          "This partition has no quorum, so the node may be running services in another one. The "
          "confirmation "
          "does not give it quorum");
    for (const cli::ClusterInfo::Node& node : info_.nodes) {
      const bool named = std::ranges::count(nodes, node.name, &ConfirmOff::node) > 0;
      if (node.member || (!named && !gives_quorum)) continue;
      if (!named && !cli::is_known_off(info_, live_, node)) nodes.push_back({node.name});
      if (cli::is_heard(info_, node))
        add(HarmGrade::kWrong, HarmKind::kNodeAbsent, node.name,
            node.name + " was heard on the network a moment ago, so it may not be off");
    }
    read_power(session_, nodes, result_);
  }

  void check_fencings() {
    if (!disturbs() && disruption_.orders.empty()) return;
    const std::vector<pengine::NodeStatus> nodes = node_states(after_);
    for (const std::string& name : unfenced_nodes(after_)) {
      // A guest needs no device: it counts as fenced once its container has stopped or its host is off.
      const auto node = std::ranges::find(nodes, name, &pengine::NodeStatus::name);
      if (absent_.contains(name) ||
          (node != nodes.end() && node->kind == pengine::NodeStatus::Kind::kGuest) ||
          cli::has_finding(result_.findings, HarmKind::kUnclean, name) || (restarts() && result_.refusal))
        continue;
      add(HarmGrade::kNote, HarmKind::kUnclean, name,
          name + " is lost and not fenced yet. Steps that need it to be off will wait for that",
          orders_of<StopWaiting>(disruption_).empty()
              ? ""
              : "if its fencing fails because it has no power, confirm that it is off");
    }
    for (const Fence& fence : orders_of<Fence>(disruption_)) {
      const pengine::FencingPaths paths(live_, local_time(now_));
      if (const auto obstacles = paths.obstacles(fence.node, pengine::living_nodes(live_)))
        add(HarmGrade::kNote, HarmKind::kUnfenceable, fence.node,
            fmt::format("No fencing device is known to be able to fence {}: {}", fence.node,
                        cib::fencing::cause_text(*obstacles)));
      else if (const std::string why = paths.expected_failure(fence.node); !why.empty())
        add(HarmGrade::kNote, HarmKind::kDeviceFailed, fence.node,
            fmt::format("The fencing of {} is expected to fail: {}", fence.node, why));
    }
  }

  // With its last member, the cluster forgets that the absent nodes have left in order.
  void check_next_start() {
    if (leaving_.empty() || leaving_ != pengine::living_nodes(live_) || !info_.quorate || info_.wait_for_all)
      return;
    for (const char* property : {"stonith-enabled", "startup-fencing"})
      if (!cib::is_true(cli::property(live_, property, "true"))) return;
    for (const cli::ClusterInfo::Node& node : info_.nodes)
      if (!node.member)
        add(HarmGrade::kWrong, HarmKind::kUnclean, node.name,
            node.name + " will be fenced if the cluster starts again without it");
  }

  // Nodes whose standby this begins or ends.
  std::set<std::string> changed_standbys(bool begins) const {
    std::set<std::string> changed;
    const std::vector<pengine::NodeStatus> before = node_states(live_);
    for (const pengine::NodeStatus& node : node_states(after_)) {
      const auto was = std::ranges::find(before, node.name, &pengine::NodeStatus::name);
      if (was != before.end() && was->standby != begins && node.standby == begins) changed.insert(node.name);
    }
    return changed;
  }

  void check_those_that_stay() {
    if (!disturbs() && !disruption_.unattended) return;
    // Services only move while all nodes stay, so a problem of one of them is no reason to ask.
    const HarmGrade grade = absent_.empty() && !disruption_.unattended ? HarmGrade::kNote : HarmGrade::kWrong;
    for (cli::Finding sick : cli::sick_node_findings(pengine::cluster_status(live_, local_time(now_)))) {
      sick.grade = grade;
      if (!absent_.contains(sick.object)) result_.findings.push_back(std::move(sick));
    }
    const auto events = session_.fence_history();
    if (!events)
      return result_.findings.push_back(unknown_finding("Pending fencings", events.error().message));
    for (const cli::FenceEvent& event : *events) {
      const cli::ClusterInfo::Node* node = info_.find(event.target);
      if (event.pending() && event.action != "on" && node != nullptr && node->member &&
          !absent_.contains(node->name))
        add(HarmGrade::kWrong, HarmKind::kUnclean, node->name,
            node->name + " is about to be fenced, so it can take nothing over");
    }
    // A move and a fencing by hand must not wait for other hosts.
    std::set<std::string> emptied = changed_standbys(true);
    emptied.insert(leaving_.begin(), leaving_.end());
    if (!emptied.empty() || disruption_.unattended) check_hosts(emptied, grade);
  }

  void check_hosts(const std::set<std::string>& emptied, HarmGrade grade) {
    ipc::Request request;
    request.mutable_host_health();
    const auto response = session_.ask_daemon(request, Seconds(3));
    if (!response) {
      if (response.error().code != Errc::kDenied)
        result_.findings.push_back(unknown_finding("The other hosts", response.error().message));
      return;
    }
    const auto stays = [&](const std::string& node) {
      return !emptied.contains(node) && !absent_.contains(node);
    };
    for (const ipc::NodeAnswer& answer : response->answers())
      if (stays(answer.node()) && answer.state() != ipc::NodeAnswer::DONE &&
          answer.state() != ipc::NodeAnswer::ABSENT)
        result_.findings.push_back(unknown_finding("The host of " + answer.node(), answer.message()));
    for (const ipc::HostFinding& found : response->host_findings()) {
      const HarmKind kind = cli::Finding::kind_named(found.kind()).value_or(HarmKind::kOther);
      if (found.wrong() && stays(found.node()) && !(kind == HarmKind::kNoDeviceVote && loses_quorum_))
        add(grade, kind, found.node(),
            fmt::format("{} stays, and its health says: {}", found.node(), found.text()), found.remedy());
    }
  }

  void check_planned_work() {
    if (disruption_.unattended) return;
    for (cli::Finding work : cli::planned_work_findings(live_, now_)) {
      const auto roll = cib::roll::read(live_);
      const bool wakes_its_node = work.kind == HarmKind::kRoll && roll && roll->holds_standby &&
                                  (changed_standbys(false).contains(roll->node()) ||
                                   std::ranges::count(disruption_.starting, roll->node()) > 0);
      const bool takes_node = !absent_.empty() || !changed_standbys(true).empty();
      if (!wakes_its_node && !takes_node && !disturbs()) continue;
      // A roll that has halted waits for a person to act.
      const bool goes_on = work.grade != HarmGrade::kWrong;
      work.grade = goes_on && (wakes_its_node || takes_node) ? HarmGrade::kWrong : HarmGrade::kNote;
      if (wakes_its_node)
        work.text += cli::printable(
            fmt::format(". The roll brings {} back when it has been updated and checked", roll->node()));
      work.fixes.clear();
      result_.findings.push_back(std::move(work));
    }
  }

  const cli::Context& context_;
  cli::Session& session_;
  const cib::Document& live_;
  const Disruption& disruption_;
  cli::ClusterInfo info_;
  WallTime now_;
  std::set<std::string> leaving_;  // Members that shut down.
  std::set<std::string> absent_;   // Those, and the nodes that are fenced on request.
  std::optional<AfterStop> rest_;
  cib::Document after_ = cib::Document::empty();
  bool stops_something_ = false, waits_for_fencing_ = false, loses_quorum_ = false;
  Assessment result_;
};

}  // namespace

bool Assessment::has_harm() const {
  return std::ranges::count(findings, HarmGrade::kWrong, &cli::Finding::grade) > 0;
}

const cli::Finding* Assessment::first(cli::Finding::Kind kind) const {
  const auto found = std::ranges::find_if(findings, [kind](const cli::Finding& each) {
    return each.grade == HarmGrade::kWrong && each.kind == kind;
  });
  return found == findings.end() ? nullptr : &*found;
}

const cli::Finding* needless_loss(const Disruption& disruption, const Assessment& assessment) {
  // A fencing is an emergency, and a primary that hangs makes its replicas look broken.
  const bool is_emergency =
      !orders_of<Fence>(disruption).empty() || !orders_of<ConfirmOff>(disruption).empty();
  return is_emergency ? nullptr : assessment.first(HarmKind::kReplication);
}

std::optional<cli::Finding> held_restart(const cib::Document& live, const Disruption& disruption) {
  const Result<void> possible = orders_of<Restart>(disruption).empty() ? Result<void>() : check_restart(live);
  if (possible) return std::nullopt;
  return cli::Finding{HarmGrade::kWrong, "failover", possible.error().message, "", HarmKind::kStartHeld};
}

Assessment assess(Workspace& workspace, const cib::Document& live, const Disruption& disruption) {
  if (!workspace.live()) return {};
  cli::Session& session = **workspace.session();
  const ShortTimeout soon(session);
  // Only the ring tells who gets a quorum device's vote, and who is still heard.
  auto info = session.info(!disruption.leaving.empty() || !disruption.orders.empty());
  if (!info && info.error().code == Errc::kTimeout) info = session.info();  // The ring may be stuck.
  if (!info && info.error().code == Errc::kUnavailable && !disruption.unattended)
    return {};  // The command itself will say so.
  if (!info) return {unknown_effect(info.error(), disruption).findings, {}, held_restart(live, disruption)};
  return DisruptionCheck(workspace.context(), session, live, disruption, std::move(*info)).run();
}

Assessment assess(Workspace& workspace, const Disruption& disruption) {
  if (!workspace.live()) return {};
  cli::Session& session = **workspace.session();
  const ShortTimeout soon(session);
  const auto live = session.document();
  if (live) return assess(workspace, *live, disruption);
  // Where the daemon does not run, a start or a stop of this node alone takes nothing away.
  const bool concerns_others =
      !disruption.orders.empty() ||
      std::ranges::any_of(disruption.leaving, [](const auto& node) { return !node.empty(); });
  return live.error().code == Errc::kUnavailable && !concerns_others
             ? Assessment()
             : unknown_effect(live.error(), disruption);
}

}  // namespace systole::crm
