#include "admin/operations/disruption/side_effects.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "admin/findings/outage_words.h"
#include "admin/state/running.h"
#include "admin/state/service_states.h"
#include "cib/document/member_release.h"
#include "cib/reading/resources.h"
#include "cib/reading/restarts.h"
#include "pengine/analysis/replication_scores.h"
#include "pengine/analysis/service_review.h"
#include "pengine/analysis/vrrp/attributes.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

// A promotion is asked for, and will not happen.
bool asks_in_vain(const ServiceState& state, const pengine::Plan& plan, const std::string& id) {
  return state.wanted && state.active && state.wants_primary && !state.promoted &&
         std::ranges::none_of(plan.decisions, [&](const pengine::Decision& step) {
           return step.next_role == "Promoted" && !step.blocked && cib::without_instance(step.resource) == id;
         });
}

class Comparison {
 public:
  Comparison(const cib::Document& before, const cib::Document& after, LocalTime now,
             const pengine::Present& present, Upheaval upheaval)
      : before_(before), after_(after), now_(now), present_(present), upheaval_(upheaval) {}

  SideEffects run() {
    const auto first = pengine::schedule_with_status(after_, {.now = now_, .attributes = false});
    states_ = states_of(first.before);
    effects_.stops_something = std::ranges::any_of(first.plan.decisions, [](const pengine::Decision& step) {
      return !step.resource.empty() && !step.from.empty();
    });
    effects_.needs_fencing = !first.plan.fence.empty();
    if (upheaval_ == Upheaval::kChange) add_whole_restarts(first);
    add_overtaken_rollouts(first.plan);
    if (upheaval_ == Upheaval::kChange && is_harmless(first.plan)) {
      add_arrivals(pengine::arrivals_of(first.plan), {});
      return std::move(effects_);
    }
    if (upheaval_ != Upheaval::kChange) take_activity_from_before();
    const pengine::Situation with = settled(after_), without = settled(before_);
    add_arrivals(pengine::arrivals_of(with.steps), pengine::arrivals_of(without.steps));
    add_held_outages(first.plan.fence, with, without);
    add_outages(with, without.document);
    add_waiting_writes(with.document, without.document);
    for (const auto* nodes : {&with.fenced, &with.unfenced})
      for (const std::string& node : *nodes)
        if (!without.fenced.contains(node) && !without.unfenced.contains(node)) effects_.fenced.insert(node);
    effects_.loses_quorum =
        has_quorum(before_) && !has_quorum(with.document) && !pengine::living_nodes(with.document).empty();
    return std::move(effects_);
  }

 private:
  static bool has_quorum(const cib::Document& document) {
    return document.root().attribute("have-quorum").as_bool();
  }

  // Whether there are several instances, and the plan restarts a part of each for its new parameters.
  static bool restarts_all(const pengine::ResourceStatus& clone, const pengine::Plan& plan) {
    const auto restarts = [&](const pengine::ResourceStatus* part) {
      return std::ranges::any_of(plan.decisions, [&](const pengine::Decision& step) {
        return step.resource == part->id && step.reason == pengine::kChangedDefinition && !step.blocked &&
               step.action == "Restart";
      });
    };
    int count = 0;
    for (const pengine::ResourceStatus& instance : clone.children) {
      if (std::ranges::none_of(instance.primitives(), &pengine::ResourceStatus::works)) continue;
      if (std::ranges::none_of(instance.primitives(), restarts)) return false;
      ++count;
    }
    return count > 1;
  }

  void add_whole_restarts(const pengine::PlanWithStatus& first) {
    for (const pengine::ResourceStatus& clone : first.before.resources) {
      if (clone.kind < pengine::ResourceStatus::Kind::kClone || !restarts_all(clone, first.plan) ||
          restarts_all(clone, pengine::schedule(before_, {.now = now_, .attributes = false})))
        continue;
      const bool could_roll = clone.kind == pengine::ResourceStatus::Kind::kClone && !clone.promotable &&
                              cib::all_members_speak(before_.section("status"), cib::kLevelOfRelease05);
      effects_.restarts.push_back(
          {.grade = Finding::Grade::kWrong,
           .area = "resource",
           .text = printable(fmt::format(
               "all instances of {} will stop together for this change{}", clone.id,
               could_roll ? ". With the meta attribute rollout=true, they restart one at a time" : "")),
           .kind = Finding::Kind::kRestart,
           .object = clone.id});
    }
  }

  // An instance can be started only as it is configured. One that restarts with something else therefore gets
  // the version that has halted its rollout.
  void add_overtaken_rollouts(const pengine::Plan& plan) {
    using cib::restarts::Rollout;
    const cib::restarts::Notes notes = cib::restarts::read(before_),
                               then = notes.after(plan.written_notes, plan.erased_notes);
    for (const Rollout& rollout : notes.rollouts) {
      const Rollout* later = then.rollout_of(rollout.clone);
      if (rollout.state != Rollout::State::kHalted || later == nullptr || later->version != rollout.version)
        continue;
      Rollout::Nodes nodes;
      for (const pengine::Decision& step : plan.decisions)
        if (step.action == "Restart" && !step.blocked && rollout.waiting.contains(step.from) &&
            cib::top_resource(cib::find_resource(after_, cib::without_instance(step.resource))) ==
                cib::find_resource(after_, rollout.clone))
          nodes.insert(step.from);
      if (nodes.empty()) continue;
      // The way out of a halt that may be a node's fault is to restart one instance, while another serves.
      effects_.restarts.push_back(
          {.grade = nodes == rollout.waiting ? Finding::Grade::kWrong : Finding::Grade::kNote,
           .area = "resource",
           .text = printable(fmt::format("{} will restart on {} with the version that has halted its rollout",
                                         rollout.clone, fmt::join(nodes, ", "))),
           .kind = Finding::Kind::kRestart,
           .object = rollout.clone});
    }
  }

  // Most changes end here, after one run of the scheduler.
  bool is_harmless(const pengine::Plan& plan) {
    // The stop of such an agent deletes the attribute that a service needs, even if it was asked for.
    const std::vector<pengine::VrrpAgent> agents = pengine::placing_vrrp_agents(after_);
    const auto takes_down = [&](const pengine::Decision& step) {
      const std::string id(cib::configured_id(step.resource));
      const ServiceState& state = states_[id];
      return (state.wanted || std::ranges::count(agents, id, &pengine::VrrpAgent::resource) > 0) &&
             state.active && (step.action == "Stop" || step.action == "Demote" || step.blocked);
    };
    const auto lacks_primary = [&](const auto& each) { return asks_in_vain(each.second, plan, each.first); };
    const auto fails = [arrivals = pengine::arrivals_of(plan)](const pengine::Drift& drift) {
      return drift.kind == pengine::Drift::Kind::kNotReady && arrivals.contains({drift.resource, drift.node});
    };
    return plan.fence.empty() && std::ranges::none_of(plan.decisions, takes_down) &&
           std::ranges::none_of(states_, lacks_primary) &&
           std::ranges::none_of(present_.memory.drifts, fails);
  }

  void add_arrivals(const pengine::Arrivals& arrivals, const pengine::Arrivals& anyway) {
    for (const pengine::Arrival& arrival : arrivals)
      if (const auto state = states_.find(arrival.resource);
          state != states_.end() && state->second.active && !anyway.contains(arrival))
        effects_.arrivals.insert(arrival);
  }

  // In the second CIB, what was stopped or ran on a lost node is no longer active.
  void take_activity_from_before() {
    for (const auto& [id, was] : states_in(before_)) {
      states_[id].active = was.active;
      states_[id].promoted = was.promoted;
    }
  }

  ServiceStates states_in(const cib::Document& document) const {
    return states_of(pengine::cluster_status(document, now_));
  }

  pengine::Situation settled(const cib::Document& document,
                             const std::set<std::string>& failed_devices = {}) const {
    pengine::Situation situation{.document = document.clone(), .failed_devices = failed_devices};
    pengine::settle(situation, now_, present_);
    return situation;
  }

  const char* what_happens(bool to_primary) const {
    switch (upheaval_) {
      case Upheaval::kChange:
        return to_primary ? "will have no primary after this change" : "will be stopped by this change";
      case Upheaval::kRestart:
        return to_primary ? "will have no primary after the restart" : "will not start again";
      case Upheaval::kAbsence:
        break;
    }
    return to_primary ? "would have no primary" : "would stop";
  }

  // A fencing for which the node has been waiting already is in doubt, even if no attempt has failed yet.
  // These outages come about if it does not succeed.
  void add_held_outages(const std::vector<std::string>& to_fence, const pengine::Situation& with,
                        const pengine::Situation& without) {
    if (to_fence.empty()) return;
    const pengine::FencingPaths paths(after_, now_);
    const std::set<std::string> pending = crm::unfenced_nodes(before_);
    std::set<std::string> devices;
    std::string why;
    for (const std::string& node : to_fence) {
      if (!pending.contains(node)) continue;
      for (std::string& device : paths.devices_for(node)) devices.insert(std::move(device));
      why = fmt::format("it must wait for the fencing of {}, which has not succeeded yet", node);
    }
    if (devices.empty()) return;
    ServiceStates hoped = states_in(with.document), feared = states_in(settled(after_, devices).document),
                  unchanged = states_in(settled(before_, devices).document),
                  anyway = states_in(without.document);
    for (const auto& [id, is] : states_) {
      const auto is_lost = [&](bool ServiceState::* up) {
        return is.*up && unchanged[id].*up && anyway[id].*up && hoped[id].*up && !(feared[id].*up);
      };
      const bool stops = is_lost(&ServiceState::active);
      if (!stops && !is_lost(&ServiceState::promoted)) continue;
      effects_.outages.push_back(
          {.grade = Finding::Grade::kWrong,
           .area = "resource",
           .text = printable(
               fmt::format("{} may {} after this change: {}. To test the device, run: crm fencing check", id,
                           stops ? "stay stopped" : "have no primary", why)),
           .kind = stops ? Finding::Kind::kNotRunning : Finding::Kind::kNoPrimary,
           .object = id});
    }
  }

  // "the start of web is expected to fail on n2". Empty if the failures are not those of the prediction.
  static std::string predicted_failures(const pengine::Outage& outage, const pengine::Reasons& reasons,
                                        const pengine::Arrivals& tried) {
    const std::string& id =
        outage.state == pengine::Outage::State::kFailed ? outage.action.resource : outage.id;
    std::set<std::string> nodes;
    for (const pengine::FailedOperation& failure : reasons.failures)
      if (failure.resource == id && failure.operation == "start" && tried.contains({id, failure.node}))
        nodes.insert(failure.node);
    return nodes.empty()
               ? ""
               : fmt::format("the start of {} is expected to fail on {}", id, fmt::join(nodes, ", "));
  }

  void add_outages(const pengine::Situation& with, const cib::Document& without) {
    const pengine::ServiceReview review = pengine::review_services(with.document, now_);
    if (review.outages.empty()) return;
    ServiceStates unchanged = states_in(without);
    const pengine::Arrivals tried = pengine::arrivals_of(with.steps);
    for (pengine::Outage outage : review.outages) {
      const ServiceState &is = states_[outage.id], &was = unchanged[outage.id];
      const auto up = outage.of_primary ? &ServiceState::promoted : &ServiceState::active;
      const bool loses = is.*up && was.*up;
      const bool asks = outage.of_primary && is.active && !is.promoted && is.target_role != was.target_role;
      if (!is.wanted || outage.state == pengine::Outage::State::kIgnored || (!loses && !asks)) continue;
      outage.excused = outage.state == pengine::Outage::State::kOnPurpose;
      const bool by_node = effects_.outages.size() < kMostDetailedOutages;
      std::string why = predicted_failures(outage, review.reasons, tried);
      if (why.empty()) why = outage_cause(outage, review.reasons, by_node);
      // The finding's own text may say that the service is down already.
      effects_.outages.push_back(outage_finding(outage, review.reasons, "", by_node));
      effects_.outages.back().text =
          printable(fmt::format("{} {}: {}", outage.id, what_happens(outage.of_primary), why));
    }
  }

  void add_waiting_writes(const cib::Document& with, const cib::Document& without) {
    const auto anyway = pengine::waiting_databases(without, now_, present_);
    for (const auto& [id, why] : pengine::waiting_databases(with, now_, present_))
      if (!anyway.contains(id) && std::ranges::count(effects_.outages, id, &Finding::object) == 0)
        effects_.outages.push_back({.grade = Finding::Grade::kWrong,
                                    .area = "resource",
                                    .text = printable(why),
                                    .kind = Finding::Kind::kWritesWait,
                                    .object = id});
  }

  const cib::Document &before_, &after_;
  LocalTime now_;
  const pengine::Present& present_;
  Upheaval upheaval_;
  ServiceStates states_;  // What the change wants of each service, and what runs before it.
  SideEffects effects_;
};

}  // namespace

SideEffects side_effects(const cib::Document& before, const cib::Document& after, LocalTime now,
                         const pengine::Present& present, Upheaval upheaval) {
  return Comparison(before, after, now, present, upheaval).run();
}

}  // namespace systole::cli
