#include "pengine/analysis/service_review.h"

#include <map>
#include <ranges>
#include <set>

#include "base/monitor_options.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/deadlines.h"
#include "pengine/analysis/gather_reasons.h"
#include "pengine/analysis/operation_times.h"
#include "pengine/analysis/standby/mariadb.h"
#include "pengine/analysis/verdict/slow_actions.h"

namespace systole::pengine {
namespace engine {
namespace {

// All instances of one configured primitive.
struct Served {
  struct Place {
    ResourceId instance;
    NodeId node;
  };
  DefinitionId definition;
  std::vector<ResourceId> instances;
  std::vector<Place> working, primaries;  // The second are among the first.
  std::vector<Place> unhealthy;           // Their health checks fail.
  const Run* ignored = nullptr;           // A monitor that fails with on-fail=ignore.
  std::optional<NamedAction> unrefuted;   // A failed check that only the cluster's memory still confirms.
  bool in_doubt = false;                  // An instance may or may not have survived a failed stop.
  bool ended = false;                     // An instance has done its work, as a job does.

  ResourceId first() const { return instances.front(); }
  bool works_on(NodeId node) const { return std::ranges::count(working, node, &Place::node) > 0; }
};

// What the agent and the location constraints say about promoting one instance where it is.
struct Claim {
  int agent = 0, total = 0;
  std::string ban;         // A constraint that forbids it.
  bool other_ban = false;  // Something else does.
};

class Reviewer {
 public:
  Reviewer(const cib::Document& document, LocalTime now, const std::vector<FencingRecord>& fencings,
           const Memory& memory)
      : document_(document),
        fencings_(fencings),
        memory_(memory),
        cluster_(read_cluster(document, now)),
        config_(cluster_.config),
        observed_(cluster_.observed),
        now_(epoch_seconds(now)) {}

  ServiceReview run() {
    gather_services();
    for (const Served& service : services_) {
      if (config_.settings(service.first()).target_role != Role::kStopped && !config_.policy.stop_all)
        judge(service);
      find_crash_loop(service);
      find_surplus(service);
      find_stuck(service);
    }
    if (!review_.outages.empty()) {
      review_.reasons = gather_reasons({cluster_, made().placement, made().transition}, made().sources);
      follow_needs();
    }
    return std::move(review_);
  }

  std::vector<CrashLoop> crash_loops() {
    if (observed_.failures.empty()) return {};
    gather_services();
    for (const Served& service : services_) find_crash_loop(service);
    return std::move(review_.crash_loops);
  }

 private:
  // These three take time, and a healthy cluster needs none of them.
  const Runs& runs() {
    if (!runs_) runs_ = read_runs(document_, cluster_);
    return *runs_;
  }
  const VerifiedPlan& made() {
    if (!made_)
      made_ = make_verified_plan(cluster_, {.reasons = true},
                                 {.now = config_.now, .reasons = true, .attributes = false});
    return *made_;
  }
  const Deadlines& deadlines() {
    if (!deadlines_) deadlines_.emplace(document_, cluster_, made(), runs(), fencings_, memory_);
    return *deadlines_;
  }

  const Definition& definition(const Served& service) const {
    return config_.definitions[service.definition];
  }
  std::string group_of(const Served& service) const {
    const ResourceId top = config_[service.first()].top;
    return top == service.first() ? "" : config_[top].id;
  }
  NamedAction named(const Served& service, const Run& run) const {
    return {run.probe() ? "probe" : run.operation, definition(service).id, config_[run.node].name,
            run.exit_reason, run.end};
  }
  NamedAction named(const Action& action) {
    if (action.task == "stonith")
      return {std::ranges::count(made().plan.fence, action.node) > 0 ? "fencing" : "unfencing", "",
              action.node};
    return {action.task == "monitor" ? "probe" : action.task, cib::configured_id(action.resource),
            action.node};
  }

  void gather_services() {
    Table<DefinitionId, Served> all(config_.definitions.size());
    std::vector<DefinitionId> configured;
    for (const ResourceId root : config_.roots) {
      for (const ResourceId id : config_.primitives(root)) {
        Served& service = all[config_[id].definition];
        service.definition = config_[id].definition;
        for (const Activity& at : observed_[id].active) add_activity(service, id, at);
        if (config_[id].removed) continue;
        if (service.instances.empty()) configured.push_back(service.definition);
        service.instances.push_back(id);
      }
    }
    for (const DefinitionId id : configured) services_.push_back(std::move(all[id]));
  }

  void add_activity(Served& service, ResourceId id, const Activity& at) {
    const InstanceVerdict verdict = verdict_on(cluster_, id, at);
    if (verdict.condition == Condition::kWorking)
      if (auto check = unrefuted_check(id, at.node)) {
        service.unrefuted = std::move(check);
        return;
      }
    if (verdict.fails_check)
      service.unhealthy.push_back({id, at.node});
    else if (verdict.condition == Condition::kFailed && !at.failure)
      service.ignored = ignored_failure(id, at.node);
    service.ended |= verdict.condition == Condition::kEnded;
    service.in_doubt |= verdict.condition == Condition::kUnknown;
    if (verdict.condition == Condition::kWorking) service.working.push_back({id, at.node});
    if (verdict.primary) service.primaries.push_back({id, at.node});
  }

  // A maintenance or a refresh erases the failed checks from the history, but no check has passed since.
  std::optional<NamedAction> unrefuted_check(ResourceId id, NodeId node) {
    const Memory::Downtime* known = memory_.find(config_.definition(id).id);
    if (known == nullptr) return std::nullopt;
    if (std::ranges::contains(observed_[id].recurring, node, &Recurring::node)) {
      for (const Run& run : runs()[config_[id].definition])
        if (run.node == node && run.failed_checks > 0 && !run.failed && !run.superseded)
          return NamedAction{kCheckTask, config_.definition(id).id, config_[node].name, run.exit_reason,
                             run.end};
      return std::nullopt;
    }
    const auto is_newer = [&](const Run& run) {
      return run.node == node && run.task == Task::kStart && run.begin >= known->since;
    };
    for (const NamedAction& failure : known->failures)
      if (failure.task == kCheckTask && failure.node == config_[node].name &&
          std::ranges::none_of(runs()[config_[id].definition], is_newer))
        return failure;
    return std::nullopt;
  }

  const Run* ignored_failure(ResourceId id, NodeId node) {
    for (const Run& run : runs()[config_[id].definition])
      if (run.node == node && run.failed && run.recurring() && !run.superseded &&
          on_fail(config_, {id, node, run.operation, run.interval}) == OnFail::kIgnore)
        return &run;
    return nullptr;
  }

  bool wants_primary(const Served& service) const {
    const ResourceId id = service.first(), clone = config_[id].clone;
    return config_.promotable(id) && config_.arrangement(clone).promoted_max > 0 &&
           config_.settings(id).target_role != Role::kUnpromoted &&
           config_.settings(clone).target_role != Role::kUnpromoted;
  }

  // A guest's connection, and a replica of a bundle that has another, are missed only after a failure.
  bool is_dispensable(const Served& service) const {
    const Resource& resource = config_[service.first()];
    if (resource.clone || !observed_[service.first()].bans.empty() ||
        !observed_[service.first()].fail_counts.empty())
      return false;
    if (resource.replica < 0) return definition(service).implicit;
    return resource.connects || std::ranges::any_of(config_[resource.top].replicas, [&](const Replica& each) {
             return each.container != service.first() && !observed_[each.container].active.empty();
           });
  }

  void judge(const Served& service) {
    if (definition(service).fence_device) return;  // The fencer uses it whether it runs or not.
    const bool promotable = wants_primary(service);
    if (promotable && service.primaries.size() == 1) find_lone_primary(service);
    if (!(promotable ? service.primaries : service.working).empty() || service.ended ||
        is_dispensable(service))
      return;
    // While a promotion is retried, the instance is restarted too. That is one outage.
    const bool of_primary = promotable && (!service.working.empty() ||
                                           deadlines().recent_failure(service.first(), Task::kPromote));
    Outage outage{.id = definition(service).id,
                  .group = group_of(service),
                  .of_primary = of_primary,
                  .connects = static_cast<bool>(config_[service.first()].connects),
                  .since = down_since(service)};
    find_state(service, outage);
    if (outage.state == Outage::State::kPlanned) outage.behind = slow_action_before(outage);
    if (outage.until > 0) outage.until += deadlines().slack();
    outage.excused = now_ <= outage.until;
    if (const Memory::Downtime* known = memory_.find(outage.id)) recall(*known, outage);
    if (!outage.excused && is_down_on_purpose(service, of_primary)) {
      outage.state = Outage::State::kOnPurpose;
      outage.excused = true;
    }
    review_.outages.push_back(std::move(outage));
  }

  // None if its own start or promotion is under way.
  std::optional<NamedAction> slow_action_before(const Outage& outage) const {
    const std::vector<NamedAction> slow = slow_actions_around(document_, config_, outage.id);
    const auto is_own = [&](const NamedAction& each) {
      return each.resource == outage.id && each.node == outage.node &&
             each.task == (outage.of_primary ? "promote" : "start");
    };
    return slow.empty() || std::ranges::any_of(slow, is_own) ? std::nullopt : std::optional(slow.front());
  }

  // A new attempt does not make a fault pass for work in progress.
  void recall(const Memory::Downtime& known, Outage& outage) const {
    outage.since = std::min(known.since, now_);
    for (const NamedAction& failure : known.failures | std::views::reverse) {
      if (!outage.excused || (outage.of_primary && failure.task == "start")) continue;
      outage.state = Outage::State::kFailed;
      outage.action = failure;
      outage.until = 0;
      outage.excused = false;
    }
  }

  // Of an instance that the outage is about, or null.
  const Run* failing_check(const Served& service, bool of_primary) {
    for (const Served::Place& place : service.unhealthy)
      for (const Run& run : runs()[service.definition])
        if (run.node == place.node && run.failed_checks >= kChecksThatConfirm && !run.failed &&
            !run.superseded && (!of_primary || observed_[place.instance].role == Role::kPromoted))
          return &run;
    return nullptr;
  }

  // What a lost node has run is erased with its history, so only its fencing tells a time.
  std::int64_t down_since(const Served& service) {
    std::int64_t since = 0;
    for (const Run& run : runs()[service.definition])
      if (!run.recurring() || run.failed) since = std::max(since, run.end);
    std::int64_t fenced = 0;
    for (const FencingRecord& fencing : fencings_)
      if (!fencing.unfences && fencing.state == FencingRecord::State::kSucceeded)
        fenced = std::max(fenced, fencing.time);
    const bool unaccounted = std::ranges::any_of(observed_.nodes, [&](const NodeState& node) {
      return !node.online && (node.unclean || node.out_of_touch || fenced == 0);
    });
    return unaccounted ? 0 : std::min(now_, std::max(since, fenced));
  }

  void find_state(const Served& service, Outage& outage) {
    using enum Outage::State;
    const Task task = outage.of_primary ? Task::kPromote : Task::kStart;
    const auto all_instances = [&](const auto& test) { return std::ranges::all_of(service.instances, test); };
    const auto set = [&](Outage::State state, NamedAction action = {}, std::int64_t until = 0) {
      outage.state = state;
      outage.action = std::move(action);
      outage.until = until;
    };
    if (service.ignored != nullptr) return set(kIgnored, named(service, *service.ignored));
    if (const Run* check = failing_check(service, outage.of_primary)) {
      outage.since = std::min(now_, check->end - check->failing_for);
      return set(kUnhealthy,
                 {kCheckTask, outage.id, config_[check->node].name, check->exit_reason, check->end});
    }
    if (service.unrefuted) return set(kUnhealthy, *service.unrefuted);
    if (service.in_doubt) return set(kProbing, {}, now_);
    if (const NodeId node = outage.of_primary ? blocked_primary(service) : NodeId()) {
      outage.node = config_[node].name;
      return set(kBlocked);
    }
    if (const Run* failure = deadlines().recent_failure(service.first(), task);
        failure && !is_blocked(service))
      return set(kFailed, named(service, *failure));
    if (all_instances([&](ResourceId id) { return !observed_[id].managed; })) {
      const Deadlines::Due* probe = deadlines().of(service.definition, Task::kMonitor);
      if (is_blocked(service)) return set(kBlocked);
      return probe != nullptr && now_ <= probe->by ? set(kProbing, {}, probe->by) : set(kUnmanaged);
    }
    const auto chosen = std::ranges::find_if(service.instances, [&](ResourceId id) {
      const Assignment& assignment = made().placement[id];
      return observed_[id].managed && assignment.node && !assignment.lacks_quorum &&
             (!outage.of_primary || assignment.role == Role::kPromoted);
    });
    if (chosen == service.instances.end()) {
      if (outage.of_primary) await_score(service, outage);
      return;
    }
    outage.node = config_[made().placement[*chosen].node].name;
    if (const Deadlines::Due* due = deadlines().of(service.definition, task)) {
      if (due->failed == nullptr)
        return set(kPlanned, named(due->fencing != nullptr ? *due->fencing : *due->first), due->by);
      set(kFailed, named(*due->failed));
      if (due->failure == nullptr) return;
      outage.action.node = config_[due->failure->node].name;
      outage.action.exit_reason = due->failure->exit_reason;
      outage.action.time = due->failure->end;
    } else if (const std::int64_t until = deadlines().of_preliminaries(*chosen); now_ <= until) {
      set(kProbing, {}, until);
    }
  }

  NodeId blocked_primary(const Served& service) const {
    for (const ResourceId id : service.instances)
      for (const Activity& at : observed_[id].active)
        if (observed_[id].block == Block::kFailure && at.role == Role::kPromoted) return at.node;
    return {};
  }

  bool is_blocked(const Served& service) const {
    return std::ranges::any_of(service.instances, [&](ResourceId id) {
      return observed_[id].block == Block::kFailure && !observed_[id].active.empty();
    });
  }

  Claim claim_of(ResourceId instance) {
    Claim claim;
    for (const Term& term : made().placement.accounts[instance].promotion_terms) {
      if (term.kind == Term::Kind::kPromotion) claim.agent = term.score;
      if (term.kind == Term::Kind::kPromotion || term.kind == Term::Kind::kLocation)
        claim.total = add_scores(claim.total, term.score);
      if (term.kind == Term::Kind::kLocation && term.score < 0) claim.ban = term.id;
      claim.other_ban |= term.kind != Term::Kind::kPromotion && term.score <= -kInfinity;
    }
    return claim;
  }

  bool stays(const Served::Place& place) { return made().placement[place.instance].node == place.node; }

  // The end of the last action that an instance has had on the node.
  std::int64_t settled_at(const Served& service, NodeId node) {
    std::int64_t time = 0;
    for (const Run& run : runs()[service.definition])
      if (run.node == node && !run.recurring() && is_plausible(config_, run.end))
        time = std::max(time, run.end);
    return time;
  }

  // The wait begins with the first start, or with the end of the last primary. An instance that starts during
  // the wait prolongs it. One that starts later does not, so that a lasting outage is not excused again.
  void await_score(const Served& service, Outage& outage) {
    const bool lacks_only_score = std::ranges::any_of(service.working, [&](const Served::Place& place) {
      const Claim claim = claim_of(place.instance);
      return stays(place) && claim.agent < 0 && !claim.other_ban;
    });
    if (!lacks_only_score) return;
    std::multiset<std::int64_t> starts;
    for (const Served::Place& place : service.working) starts.insert(settled_at(service, place.node));
    std::int64_t begin = *starts.begin();
    const std::vector<Run>& history = runs()[service.definition];
    for (const Run& run : history) {
      const auto failed_to_start = [&](const Run& other) {
        return other.node == run.node && other.task == Task::kStart && other.failed;
      };
      const bool ends_role = run.task == Task::kDemote ||
                             (run.task == Task::kStop && std::ranges::none_of(history, failed_to_start));
      if (ends_role && is_plausible(config_, run.end)) begin = std::max(begin, run.end);
    }
    const std::int64_t patience = score_patience(definition(service));
    for (const std::int64_t start : starts)
      if (start <= begin + patience) begin = std::max(begin, start);
    outage.state = Outage::State::kNoScore;
    outage.action.time = *starts.begin();
    outage.until = begin + patience;
  }

  // A date rule counts only if it leaves no other node that the configuration allows.
  bool is_down_on_purpose(const Served& service, bool of_primary) {
    std::set<NodeId> candidates, timed, banned;
    for (const ResourceId id : service.instances) {
      const Account& account = made().placement.accounts[id];
      for (const NodeId node : account.nodes.ids())
        if (of_primary ? node == made().placement[id].node : account.nodes[node].enabled)
          candidates.insert(node);
      for (const Term& term : of_primary ? account.promotion_terms : account.terms) {
        if (term.score > -kInfinity) continue;
        if (term.kind == Term::Kind::kTicket) return true;
        if (term.kind == Term::Kind::kLocation && timed_rules().contains(term.id))
          timed.insert(term.node);
        else if (term.kind == Term::Kind::kLocation ? !status_rules().contains(term.id)
                                                    : term.kind == Term::Kind::kNodeKind)
          banned.insert(term.node);
      }
    }
    return !timed.empty() && std::ranges::all_of(candidates, [&](NodeId node) {
      return timed.contains(node) || banned.contains(node);
    });
  }

  // A move or a ban with a lifetime is no plan to keep a service down.
  const std::set<std::string, std::less<>>& timed_rules() {
    if (timed_rules_) return *timed_rules_;
    timed_rules_.emplace();
    for (const pugi::xpath_node& owner :
         document_.section("constraints").select_nodes(".//*[.//date_expression]"))
      if (const std::string id = owner.node().attribute("id").value(); !id.starts_with("cli-"))
        timed_rules_->insert(id);
    return *timed_rules_;
  }

  // These test an attribute that no node has in the configuration, so their bans tell of a fault, as that
  // of a lost connectivity does.
  const std::set<std::string, std::less<>>& status_rules() {
    if (status_rules_) return *status_rules_;
    status_rules_.emplace();
    for (const pugi::xpath_node& rule :
         document_.section("constraints")
             .select_nodes(".//rule[.//expression[not(starts-with(@attribute, '#') or "
                           "@attribute = /cib/configuration/nodes//nvpair/@name)]]"))
      status_rules_->insert(rule.node().attribute("id").value());
    return *status_rules_;
  }

  // What only waits for another resource is excused for as long as that one is.
  void follow_needs() {
    using enum Outage::State;
    std::map<std::string_view, std::string_view> needed;
    for (const Need& need : review_.reasons.needs) needed[need.resource] = need.needed;
    std::map<std::string_view, const Outage*> outages;
    for (const Outage& outage : review_.outages) outages[outage.id] = &outage;
    for (Outage& outage : review_.outages) {
      if (outage.state != kImpossible || !needed.contains(outage.id)) continue;
      const Outage* root = nullptr;
      std::string_view id = outage.id;
      for (std::size_t steps = needed.size(); steps > 0 && needed.contains(id); --steps) {
        id = needed.at(id);
        root = outages.contains(id) ? outages.at(id) : nullptr;
        if (root != nullptr && root->state != kImpossible && root->state != kDependent) break;
      }
      outage.root = id;
      outage.state = root != nullptr && root->state == kOnPurpose ? kOnPurpose : kDependent;
      outage.excused = root != nullptr && root->excused;
      outage.until = root != nullptr ? root->until : 0;
    }
  }

  // This spares a healthy cluster the run of the scheduler.
  bool has_plain_successor(const Served& service) const {
    const Resource& resource = config_[service.first()];
    const auto bears_on_it = [&](const Location& location) {
      return location.role == Role::kPromoted && config_[location.resource].top == resource.top &&
             std::ranges::any_of(location.scores, [](const NodeScore& each) { return each.score < 0; });
    };
    return resource.parent == resource.clone && std::ranges::none_of(config_.locations, bears_on_it) &&
           std::ranges::any_of(service.working, [&](const Served::Place& place) {
             return place.instance != service.primaries.front().instance && observed_[place.node].usable() &&
                    promotion_attribute(cluster_, place.instance, place.node).value_or(-1) >= 0;
           });
  }

  void find_lone_primary(const Served& service) {
    const ResourceId id = service.first();
    const Served::Place& primary = service.primaries.front();
    if (config_.arrangement(config_[id].clone).max < 2 || config_.nodes.size() < 2 ||
        config_.primitives(config_[id].clone).front() != id || !observed_[primary.instance].managed ||
        has_plain_successor(service))
      return;
    LonePrimary lone{definition(service).id, group_of(service), config_[primary.node].name};
    std::int64_t changed = settled_at(service, primary.node);
    bool broken = false;
    // Such an agent gives no replica a score beforehand.
    const bool scores_later =
        is_mariadb_agent(definition(service).agent.provider, definition(service).agent.type);
    if (const int voters = mariadb_voters(config_.arrangement(config_[id].clone).max);
        scores_later && std::ssize(service.working) - 1 < voters)
      lone.needed_replicas = voters;
    for (const Served::Place& place : service.working) {
      if (place.instance == primary.instance || !stays(place) || !observed_[place.instance].managed) continue;
      const Claim claim = claim_of(place.instance);
      if (scores_later && claim.ban.empty()) {
        if (lone.needed_replicas == 0) return;
        continue;
      }
      if (claim.total >= 0) return;
      const bool unset = claim.agent == -1 && !promotion_attribute(cluster_, place.instance, place.node);
      lone.replicas.push_back(
          {config_[place.node].name, unset ? std::nullopt : std::optional(claim.agent), claim.ban});
      if (!claim.ban.empty()) continue;
      broken = true;
      changed = std::max(changed, settled_at(service, place.node));
    }
    for (const NodeId node : barred_by_failures(service)) {
      lone.failed_on.push_back(config_[node].name);
      broken = true;
      changed = std::max(changed, settled_at(service, node));
    }
    for (const Served::Place& place : service.unhealthy) lone.unhealthy.push_back(config_[place.node].name);
    broken |= !service.unhealthy.empty();
    if (broken) lone.until = changed + score_patience(definition(service));
    lone.excused = !broken || now_ <= lone.until;
    review_.lone_primaries.push_back(std::move(lone));
  }

  std::set<NodeId> barred_by_failures(const Served& service) {
    std::set<NodeId> failed, banned;
    for (const ResourceId id : service.instances) {
      for (const Term& term : made().placement.accounts[id].terms) {
        if (term.score > -kInfinity || !term.node || !observed_[term.node].usable()) continue;
        if (term.kind == Term::Kind::kThreshold || term.kind == Term::Kind::kFailure)
          failed.insert(term.node);
        if (term.kind == Term::Kind::kLocation) banned.insert(term.node);
      }
    }
    std::erase_if(failed, [&](NodeId node) { return banned.contains(node) || service.works_on(node); });
    return failed;
  }

  // The time that a restart may take. What follows the resource in its group is stopped first.
  std::int64_t restart_time(ResourceId id, NodeId node) const {
    const ResourceId parent = config_[id].parent;
    const bool grouped = parent && config_[parent].kind == Resource::Kind::kGroup;
    const std::vector<ResourceId> members = config_.primitives(grouped ? parent : id);
    std::int64_t time = time_allowed(config_, {id, node, "start"});
    for (auto member = std::ranges::find(members, id); member != members.end(); ++member)
      time += time_allowed(config_, {*member, node, "stop"});
    return time;
  }

  // Three failures on one node, each soon after the one before. The loop is over when a fourth
  // is overdue. Failed starts and promotions are an outage instead, unless other instances work.
  void find_crash_loop(const Served& service) {
    constexpr std::int64_t kLeastGap = 30, kMonitors = 3;
    const ResourceId id = service.first();
    if (observed_[id].fail_counts.empty() && !config_[id].clone) return;
    if (observed_.failures.empty() || config_.settings(id).target_role == Role::kStopped) return;
    for (const Run& run : runs()[service.definition]) {
      if (!run.failed || run.earlier_failures.size() < 2 || !is_plausible(config_, run.end) ||
          !observed_[run.node].online)
        continue;
      const bool lone_start = run.task == Task::kStart && config_[id].clone && !service.working.empty() &&
                              !service.works_on(run.node);
      const bool has_left = !config_[id].clone && !service.working.empty() && !service.works_on(run.node);
      if ((!run.recurring() && !lone_start) || has_left) continue;
      const Streak* streak = observed_[id].streak(run.node);
      const std::int64_t pause =
          streak == nullptr ? 0 : std::max<std::int64_t>(0, streak->restart_at - streak->last);
      const std::int64_t quiet = std::max(kLeastGap, kMonitors * monitor_interval(definition(service))) +
                                 run.end - run.begin + pause;
      const std::int64_t allowed = quiet + restart_time(id, run.node);
      const std::int64_t second = run.earlier_failures[0], first = run.earlier_failures[1];
      const std::int64_t gap = std::max(run.begin - second, second - first);
      const std::int64_t until = run.begin + std::clamp(2 * gap, quiet, allowed);
      if (gap > allowed || now_ > until) continue;
      int count = 0;
      for (const ResourceId instance : service.instances)
        count = std::max(count, observed_[instance].fail_count(run.node));
      if (count == 0) continue;
      review_.crash_loops.push_back({named(service, run), group_of(service), count, first, until});
      return;
    }
  }

  void find_surplus(const Served& service) {
    const ResourceId id = service.first(), clone = config_[id].clone;
    const bool migrates =
        observed_[id].migration || std::ranges::any_of(observed_[id].active, [](const Activity& at) {
          return at.pending == Task::kMigrateTo || at.pending == Task::kMigrateFrom;
        });
    if (definition(service).fence_device || config_[id].connects || migrates ||
        (clone && !config_.promotable(id)))
      return;
    const std::vector<Served::Place>& places = clone ? service.primaries : service.working;
    if (std::ssize(places) <= std::max(1, clone ? config_.arrangement(clone).promoted_max : 1)) return;
    Surplus& surplus = review_.surpluses.emplace_back(definition(service).id, group_of(service));
    surplus.of_primary = static_cast<bool>(clone);
    for (const Served::Place& place : places) surplus.nodes.push_back(config_[place.node].name);
    std::ranges::sort(surplus.nodes);
  }

  void find_stuck(const Served& service) {
    for (const ResourceId id : service.instances) {
      for (const Activity& at : observed_[id].active) {
        if (!at.pending || !observed_[at.node].online) continue;
        for (const Run& run : runs()[service.definition]) {
          if (!run.pending || run.node != at.node || run.task != at.pending || run.begin == 0) continue;
          const std::int64_t allowed = time_allowed(config_, {id, at.node, run.operation});
          // The action may have had to wait for another one of the resource.
          if (now_ > run.begin + 2 * allowed + config_.policy.cluster_delay.count() / 1000)
            review_.stuck.push_back(named(service, run));
        }
      }
    }
  }

  const cib::Document& document_;
  const std::vector<FencingRecord>& fencings_;
  const Memory& memory_;
  const Cluster cluster_;
  const Configuration& config_;
  const Observed& observed_;
  const std::int64_t now_;
  std::vector<Served> services_;
  std::optional<Runs> runs_;
  std::optional<VerifiedPlan> made_;
  std::optional<Deadlines> deadlines_;
  std::optional<std::set<std::string, std::less<>>> timed_rules_, status_rules_;
  ServiceReview review_;
};

}  // namespace
}  // namespace engine

bool needs_review(const ClusterStatus& status) {
  if (!status.failures.empty()) return true;
  for (const ResourceStatus& top : status.resources) {
    std::map<std::string_view, bool> runs;
    for (const ResourceStatus* each : top.primitives()) {
      if (each->promotable || !each->pending.empty() || each->nodes.size() > 1 ||
          (each->active() && !each->works()))
        return true;
      if (!each->disabled && !each->orphaned && !each->agent.starts_with("stonith:"))
        runs[cib::without_instance(each->id)] |= each->works();
    }
    if (std::ranges::any_of(runs, [](const auto& each) { return !each.second; })) return true;
  }
  return std::ranges::any_of(status.nodes, &NodeStatus::lost);
}

ServiceReview review_services(const cib::Document& document, LocalTime now,
                              const std::vector<FencingRecord>& fencings, const Memory& memory) {
  return engine::Reviewer(document, now, fencings, memory).run();
}

std::vector<CrashLoop> crash_loops(const cib::Document& document, LocalTime now) {
  return engine::Reviewer(document, now, {}, {}).crash_loops();
}

}  // namespace systole::pengine
