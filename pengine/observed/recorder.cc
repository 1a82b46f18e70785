#include "pengine/observed/recorder.h"

#include <fmt/format.h>

#include "base/monitor_options.h"
#include "base/ocf.h"
#include "pengine/observed/companions.h"
#include "pengine/observed/consequences.h"
#include "pengine/observed/membership.h"
#include "pengine/observed/migrations.h"
#include "pengine/observed/streaks.h"

namespace systole::pengine::engine {
namespace {

Failure failure_from(const Incident& incident, ResourceId resource, NodeId node) {
  const Entry& entry = *incident.entry;
  return {.resource = resource,
          .node = node,
          .operation = std::string(entry.operation),
          .interval = entry.interval,
          .exit_code = entry.exit_code,
          .status = entry.status,
          .exit_reason = std::string(entry.text("exit-reason")),
          .time = entry.time,
          .policy = incident.policy,
          .not_installed = incident.not_installed,
          .history_id = entry.xml.parent().attribute("id").value(),
          .entry = std::string(entry.text("id")),
          .interrupted = std::string(entry.text(kInterrupted)),
          .clears_itself = entry.xml.attribute(kClearsItself).as_bool(),
          .by_check = entry.xml.attribute(kFailedByCheck).as_bool(),
          .of_primary = counts_for_primary(entry)};
}

FenceCause fence_cause_of(const Configuration& config, const Failure& failure) {
  const std::string& resource = config.definition(failure.resource).id;
  if (failure.operation == "stop") return {FenceCause::Kind::kStopFailed, resource};
  return {FenceCause::Kind::kOperationFailed, resource, failure.operation};
}

// The instances of an anonymous clone are interchangeable: another one would take the place of the stopped
// one.
void stop_all_instances(const Configuration& config, ResourceId like, FailureId failure, Observed& observed) {
  for (const ResourceId id : config.primitives(config[like].clone)) {
    if (config[id].definition != config[like].definition) continue;
    ResourceState& state = observed.resources[id];
    state.ceiling = Role::kStopped;
    if (!state.failure) state.failure = failure;
  }
}

// Whether the other instances may run with other parameters, so that wrong ones say nothing about them.
bool has_versions(const Configuration& config, const Observed& observed, ResourceId id) {
  const ResourceId clone = config[id].clone;
  return clone && (rolls_out(config, clone) || observed.restarts.rollout_of(config[clone].id) != nullptr);
}

// Nearly all histories are this: a probe that found nothing.
bool is_idle(const std::vector<Entry>& entries) {
  return entries.size() == 1 && entries[0].probe() && entries[0].status == op_status::kDone &&
         entries[0].exit_code == ocf::kNotRunning && !entries[0].last_failure;
}

}  // namespace

Recorder::Recorder(Configuration& config, const cib::Document& document, Observed& observed)
    : config_(config), observed_(observed), stop_records_(stop_failure_records(document)), changes_(config) {
  for (const NodeId node : config.nodes.ids()) tallies_.push_back(read_tallies(config, node));
}

Tally Recorder::tally(NodeId node, ResourceId resource) const {
  if (tallies_[node].empty()) return {};
  const auto found = tallies_[node].find(tally_name(config_, resource));
  return found == tallies_[node].end() ? Tally() : found->second;
}

// A connection that is retried at intervals waits until its node has been fenced.
bool Recorder::may_expire(ResourceId resource) const {
  const NodeId remote = config_[resource].connects;
  return !remote || config_.settings(resource).reconnect_interval.count() == 0 ||
         !config_.policy.fencing.enabled || observed_[remote].was_fenced;
}

FailedStop Recorder::as_failed_stop(NodeId node, const History& history) const {
  const pugi::xml_node node_state = history.xml.parent().parent().parent();
  return {config_[node].name, history.xml.attribute("id").value(),
          node_state.attribute("incarnation").value()};
}

// Whether an earlier incarnation of the node was to be fenced because this resource failed to stop.
std::optional<StopFailureRecord::Stage> Recorder::earlier_fencing(NodeId node, const History& history) const {
  if (stop_records_.empty()) return {};
  const FailedStop now = as_failed_stop(node, history);
  const StopFailureRecord* record = own_record(stop_records_, now.node, now.resource);
  if (record == nullptr || record->failure == now || record->awaits_fencing()) return {};
  return record->stage;
}

// The same, or because one of its companions failed to stop.
bool Recorder::is_suspect(NodeId node, const History& history) const {
  if (stop_records_.empty() || history.xml.find_child(is_idle_since_boot).empty()) return false;
  if (earlier_fencing(node, history)) return true;
  const FailedStop now = as_failed_stop(node, history);
  return std::ranges::any_of(stop_records_, [&](const StopFailureRecord& record) {
    return record.failure.node == now.node && record.failure.incarnation != now.incarnation &&
           std::ranges::count(companions_of(config_, record), history.owner) > 0;
  });
}

// A node that has left is fenced if a managed resource may still be active there.
bool Recorder::is_doomed(NodeId node, ResourceId resource) const {
  const NodeState& state = observed_[node];
  if (config_[node].kind != Node::Kind::kCluster) return false;
  if (state.unclean) return state.cause.kind != FenceCause::Kind::kQuorumLost;
  const bool can_fence = config_.policy.quorate || config_.policy.no_quorum == NoQuorum::kIgnore;
  return !state.online && can_fence && !state.maintenance && config_.settings(resource).managed;
}

Setting Recorder::setting(NodeId node, const History& history) const {
  const bool stop_failed = std::ranges::any_of(
      entries_, [](const Entry& e) { return e.task == Task::kStop && is_failure(e, true); });
  // A node that wants to leave cannot be fenced in a loop, and a block would only hold up the recovery.
  const bool limited = stop_failed && !observed_[node].shutting_down &&
                       forbidding_record(stop_records_, as_failed_stop(node, history));
  return {.config = config_,
          .resource = history.owner,
          .node = node,
          .tally = tally(node, history.owner),
          // Once it has been cleared, a failure does not come back because its node is connected again.
          .may_expire = may_expire(history.owner) || (tally(node, history.owner).count == 0 &&
                                                      std::ranges::none_of(entries_, &Entry::last_failure)),
          .stop_blocks = limited,
          .doomed = is_doomed(node, history.owner),
          .suspect = is_suspect(node, history)};
}

void Recorder::record(NodeId node, const History& history) {
  read_entries(history.xml, entries_);
  if (entries_.empty()) return;
  const ResourceId owner = history.owner;
  const bool anonymous = config_.anonymous(owner);
  if (is_idle(entries_) && !anonymous && !history.other_agent && !config_[owner].removed) {
    observed_.resources[owner].known.insert(node);
    observed_.resources[owner].recorded.insert(node);
    if (tally(node, owner).count > 0 && observed_[node].online) bearers_[{owner, node}] = owner;
    return;
  }
  const Presence presence = fold(setting(node, history), entries_);
  Visit visit{node, history, presence, anonymous ? instance_for(owner, node, presence.active()) : owner, {}};
  for (std::size_t i = observed_.resources.size(); i < config_.resources.size(); ++i)
    observed_.resources.push_back(initial_state(config_, ResourceId(i)));
  if (presence.role != Role::kUnknown) observed_.resources[owner].known.insert(node);
  if (presence.probing) observed_.resources[owner].probing.insert(node);
  enter_failures(visit);
  if (visit.unhealed) enter_policy(visit);
  if (visit.resource) {
    enter_activity(visit);
    enter_recurring(visit);
  } else {
    visit.resource = owner;  // What is left of an anonymous clone is erased in the name of any instance.
  }
  enter_cleanups(visit);
}

// What needs no fencing is as good as stopped on a lost node, and keeps no instance from running elsewhere.
ResourceId Recorder::instance_for(ResourceId owner, NodeId node, bool active) {
  const bool written_off = !config_.definition(owner).fence_device && observed_[node].unclean &&
                           !observed_[node].online && config_.settings(owner).needs < Requires::kFencing &&
                           config_[node].kind == Node::Kind::kCluster;
  return numbering_.assign(config_, owner, node, {.occupies = active, .surplus = written_off});
}

void Recorder::enter_failures(Visit& visit) {
  const ResourceId owner = visit.history.owner;
  const std::size_t first = observed_.failures.size();
  for (std::size_t i = 0; i < visit.presence.incidents.size(); ++i) {
    const Incident& incident = visit.presence.incidents[i];
    // The last failure is kept beside the last result, so one failure is often there twice.
    FailureId id(first);
    while (id.index() < observed_.failures.size() &&
           (observed_.failures[id].operation != incident.entry->operation ||
            observed_.failures[id].interval != incident.entry->interval))
      id = FailureId(id.index() + 1);
    Failure failure = failure_from(incident, visit.resource ? visit.resource : owner, visit.node);
    if (id.index() == observed_.failures.size())
      observed_.failures.add(std::move(failure));
    else if (incident.entry->last_failure)
      observed_.failures[id] = std::move(failure);
    if (visit.presence.unhealed == i) visit.unhealed = id;
    enter_streak(visit, incident, id);
    if (incident.reach != Reach::kNowhere) {
      const bool everywhere = incident.reach == Reach::kCluster && !has_versions(config_, observed_, owner);
      observed_.resources[owner].bans.push_back({everywhere ? NodeId() : visit.node, id});
    }
    if (incident.policy == OnFail::kBlock || visit.presence.owes_recovery)
      kept_counts_.emplace(owner, visit.node);
  }
}

// Fencing devices and connections are tried again by rules of their own.
void Recorder::enter_streak(const Visit& visit, const Incident& incident, FailureId failure) {
  const ResourceId owner = visit.history.owner;
  if (config_.definition(owner).fence_device || config_[owner].connects) return;
  auto streak = read_streak(incident, visit.presence, entries_, epoch_seconds(config_.now));
  if (!streak) return;
  streak->node = visit.node;
  streak->failure = failure;
  observed_.resources[owner].streaks.push_back(*streak);
  for (const std::int64_t time : {streak->restart_at, streak->last + Streak::kProof})
    if (time > epoch_seconds(config_.now)) recheck_at(config_, time, observed_.recheck_by);
}

void Recorder::enter_policy(const Visit& visit) {
  const Failure& failure = observed_.failures[visit.unhealed];
  NodeState& node = observed_.nodes[visit.node];
  if (failure.policy == OnFail::kFence || failure.policy == OnFail::kStandby) node.failure = visit.unhealed;
  if (failure.policy == OnFail::kStandby) node.standby = node.standby_on_fail = true;
  if (failure.policy == OnFail::kFence)
    mark_unclean(node, fence_cause_of(config_, failure),
                 fmt::format("the {} of {} failed there", failure.operation, failure.history_id));
  if (failure.policy == OnFail::kFence && failure.operation == "stop")
    node.switch_off |= earlier_fencing(visit.node, visit.history) == StopFailureRecord::Stage::kExcluded;
  if (const ResourceId guest = config_[visit.node].container; guest && failure.policy == OnFail::kFence) {
    ResourceState& container = observed_.resources[guest];
    container.failed = true;
    container.recovery = Recovery::kRestart;
    container.failure = visit.unhealed;
  }
  if (failure.policy == OnFail::kStop && config_.anonymous(visit.history.owner))
    stop_all_instances(config_, visit.history.owner, visit.unhealed, observed_);
  if (!visit.resource) return;
  ResourceState& state = observed_.resources[visit.resource];
  const Role ceiling = visit.presence.ceiling;
  if (ceiling != Role::kUnknown && state.ceiling != Role::kStopped) state.ceiling = ceiling;
  if (!state.failure || observed_.failures[state.failure].policy < failure.policy)
    state.failure = visit.unhealed;
  const bool beyond_fencing =
      !node.online && !config_.policy.quorate && config_.policy.no_quorum != NoQuorum::kIgnore;
  // Fencing a lost node ends what was blocked there.
  const bool ends_by_fencing = !node.online && config_.policy.fencing.enabled && !beyond_fencing &&
                               config_[visit.node].kind == Node::Kind::kCluster;
  if ((failure.policy == OnFail::kBlock && !ends_by_fencing) ||
      (failure.operation == "stop" && beyond_fencing)) {
    state.block = Block::kFailure;
    state.managed = false;
  }
  if (failure.policy == OnFail::kRestartContainer) {
    ResourceState& container = observed_.resources[config_[visit.resource].container];
    container.recovery = Recovery::kRestart;
    if (!container.failure) container.failure = visit.unhealed;
  }
  if (!visit.presence.active() && failure.policy != OnFail::kRestartContainer &&
      failure.policy != OnFail::kReconnect)
    return;
  state.failed = true;
  state.recovery =
      std::max(state.recovery, failure.policy == OnFail::kDemote ? Recovery::kDemote : Recovery::kRestart);
}

Change Recorder::change(const Visit& visit, const Entry& entry) {
  const Resource& resource = config_[visit.resource];
  if (resource.removed && !resource.clone) return Change::kNone;
  if (!resource.connects || resource.replica < 0) return changes_.change(visit.resource, visit.node, entry);
  // A bundle's connection may be addressed to its container's host. Which one that was does not matter: it
  // restarts when the container moves.
  for (const NodeId host : config_.nodes.ids())
    if (!config_[host].bundle && changes_.change(visit.resource, visit.node, entry, host) == Change::kNone)
      return Change::kNone;
  return changes_.change(visit.resource, visit.node, entry, visit.node);
}

void Recorder::enter_activity(const Visit& visit) {
  const Presence& presence = visit.presence;
  ResourceState& state = observed_.resources[visit.resource];
  const std::string_view name = visit.history.xml.attribute("id").value();
  state.recorded.insert(visit.node);
  state.failure_ignored |= presence.ignored_failure;
  if (state.active.empty()) state.history_id = name == config_[visit.resource].id ? "" : name;
  const bool departed = std::ranges::count(entries_, Task::kMigrateTo, &Entry::task) > 0;
  if (departed) departures_[visit.resource].push_back(visit.node);
  if (departed || config_.settings(visit.resource).allow_migrate ||
      entries_.back().task == Task::kMigrateFrom)
    for (const Entry& entry : entries_)
      if (!entry.recurring()) state.latest_stamp = std::max(state.latest_stamp, entry.time);
  if (!presence.active()) return;
  Activity activity{.node = visit.node,
                    .role = presence.role,
                    .pending = presence.pending,
                    .failure = visit.unhealed,
                    .checking = presence.checking,
                    .in_doubt = presence.in_doubt && !visit.unhealed,
                    .fails_ignored = !presence.failing.empty(),
                    .fails_check = std::ranges::any_of(presence.recurring, [](const Entry* entry) {
                      return entry->xml.attribute(kFailedChecks).as_int() >= kChecksThatConfirm;
                    })};
  activity.missed_check = std::ranges::any_of(presence.recurring, [](const Entry* entry) {
    return entry->xml.attribute(kFailedChecks).as_int() > 0;
  });
  activity.ended = std::ranges::any_of(
      presence.recurring, [](const Entry* entry) { return entry->xml.attribute(kProgramEnded).as_bool(); });
  if (activity.role == Role::kStarted && config_.promotable(visit.resource))
    activity.role = Role::kUnpromoted;
  for (const Entry* entry : presence.definitive)
    activity.since =
        std::max(activity.since,
                 entry->time + (std::int64_t{entry->xml.attribute("exec-time").as_uint()} + 999) / 1000);
  if (visit.history.other_agent) activity.change = Change::kRestart;
  if (observed_[visit.node].online && !observed_[visit.node].unclean)
    for (const Entry* entry : presence.definitive)
      activity.change = std::max(activity.change, change(visit, *entry));
  state.active.push_back(activity);
}

void Recorder::enter_recurring(const Visit& visit) {
  for (const Entry* entry : visit.presence.recurring) {
    const Operation* op =
        find_operation(config_.definition(visit.resource), entry->operation, entry->interval);
    const bool removed = !op || !op->enabled;
    observed_.resources[visit.resource].recurring.push_back(
        {visit.node, std::string(entry->operation), entry->interval, entry->call, entry->pending(),
         !removed && change(visit, *entry) != Change::kNone, removed, entry->time});
  }
}

// New parameters may be the cure, so they get a new chance. Without a digest nothing shows that they are new.
bool Recorder::has_outdated_failures(const Visit& visit) {
  const auto differs = [&](const Entry& entry) {
    return *entry.digest != '\0' && change(visit, entry) != Change::kNone;
  };
  const bool counted = tally(visit.node, visit.resource).count > 0;
  // A recurring monitor's failure holds nothing against the node once its count is gone.
  const auto failed_otherwise = [&](const Entry& e) {
    // A probe that finds the resource running is kept as the last failure too.
    const bool found = e.probe() && e.exit_code != ocf::kNotRunning && !is_failure(e, true);
    return e.last_failure && (e.task == Task::kStart || e.task == Task::kMonitor) && !found &&
           (counted || !e.recurring()) && differs(e);
  };
  if (std::ranges::any_of(entries_, failed_otherwise)) return true;
  if (!counted) return false;
  // The history keeps monitors and migrations from before the last stop. If an operation has failed with the
  // present parameters since, those have had their chance, and clearing the count would repeat it for ever.
  int tried = -1;
  for (const Entry& e : entries_)
    if (e.last_failure && is_failure(e, true) && *e.digest != '\0' && !differs(e)) tried = e.call;
  const auto untried = [&](int call) { return call < 0 || call >= tried; };
  const auto replaced = [&](const Recurring& r) {
    const auto shows_it = [&](const Entry& e) { return e.interval == r.interval && differs(e); };
    return r.node == visit.node && untried(r.call_id) &&
           (r.removed || (r.changed && std::ranges::any_of(entries_, shows_it)));
  };
  return std::ranges::any_of(visit.presence.definitive,
                             [&](const Entry* e) { return untried(e->call) && differs(*e); }) ||
         std::ranges::any_of(observed_[visit.resource].recurring, replaced);
}

void Recorder::enter_cleanups(const Visit& visit) {
  const NodeState& node = observed_[visit.node];
  const Resource& resource = config_[visit.resource];
  if (!node.online || node.unclean) return;
  const bool removed = resource.removed && !resource.clone;
  if ((removed || visit.history.other_agent) && !node.shutting_down && !node.standby)
    observed_.cleanups.push_back({Cleanup::Kind::kHistory, visit.resource, visit.node,
                                  removed ? "it is no longer configured" : "its agent has changed"});
  // The failures of a node that leaves end with its membership.
  if (!node.shutting_down && has_outdated_failures(visit)) {
    std::erase_if(observed_.resources[visit.history.owner].streaks,
                  [&](const Streak& streak) { return streak.node == visit.node; });
    if (outdated_.emplace(visit.history.owner, visit.node).second)
      observed_.cleanups.push_back(
          {Cleanup::Kind::kFailures, visit.resource, visit.node, "its parameters have changed"});
  } else if (tally(visit.node, visit.resource).count > 0) {
    bearers_[{visit.history.owner, visit.node}] = visit.resource;
  }
}

void Recorder::record_lock(NodeId node, const History& history) {
  const std::int64_t since =
      std::min(parse_int(history.xml.attribute("shutdown-lock").value()).value_or(0), std::int64_t{1} << 32);
  if (since <= 0 || !is_lockable(config_, history.owner) || observed_[node].unclean) return;
  ResourceState& state = observed_.resources[history.owner];
  const std::int64_t limit = config_.policy.shutdown_lock_limit.count() / 1000;
  if (limit > 0 && epoch_seconds(config_.now) > since + limit) {
    observed_.cleanups.push_back(
        {Cleanup::Kind::kLock, history.owner, node, "its shutdown lock has expired"});
  } else if (!state.active.empty()) {
    observed_.cleanups.push_back({Cleanup::Kind::kLock, history.owner, node, "it is active again"});
  } else {
    state.locked_to = node;
    state.locked_at = since;
    if (limit > 0) recheck_at(config_, since + limit + 1, observed_.recheck_by);
  }
}

void Recorder::count_failures(NodeId node, ResourceId owner, const Tally& tally) {
  if (outdated_.contains({owner, node})) return;
  if (config_[owner].removed && !config_[owner].clone) {
    if (observed_[node].online)
      observed_.cleanups.push_back({Cleanup::Kind::kFailures, owner, node, "it is no longer configured"});
    return;
  }
  if (has_expired(config_, owner, tally) && !kept_counts_.contains({owner, node})) {
    if (const auto bearer = bearers_.find({owner, node}); bearer != bearers_.end())
      observed_.cleanups.push_back(
          {Cleanup::Kind::kFailures, bearer->second, node, "its failures have expired"});
    return;
  }
  observed_.resources[owner].fail_counts.push_back(
      {node, tally.to_threshold, tally.count - tally.to_threshold});
  if (const std::int64_t timeout = config_.settings(owner).failure_timeout.count();
      timeout > 0 && tally.last > 0)
    recheck_at(config_, tally.last + timeout + 1, observed_.recheck_by);
}

void Recorder::account_for_migrations(const Table<NodeId, std::vector<History>>& histories) {
  for (const auto& departure : departures_) {
    const ResourceId resource = departure.first;
    const HistoryOn history = [&](NodeId node) {
      std::vector<Entry> entries;
      const auto found = std::ranges::find(histories[node], resource, &History::owner);
      if (found != histories[node].end() && observed_[resource].recorded.contains(node))
        read_entries(found->xml, entries);
      return entries;
    };
    engine::account_for_migrations(config_, observed_.nodes, departure.second, history,
                                   observed_.resources[resource]);
  }
  departures_.clear();
}

void Recorder::count_failures() {
  for (const NodeId node : config_.nodes.ids())
    for (const auto& [name, tally] : tallies_[node])
      if (const ResourceId owner = configured_owner(config_, name); owner && tally.count > 0)
        count_failures(node, owner, tally);
}

void Recorder::enter_exclusions() {
  for (const StopFailureRecord& record : stop_records_) {
    const NodeId node = config_.find_node(record.failure.node);
    ResourceId owner = configured_owner(config_, record.failure.resource);
    if (!node || !owner || config_[owner].removed) continue;
    if (config_.anonymous(owner)) owner = config_.find_resource(config_.definition(owner).id);
    const bool excluded = record.stage >= StopFailureRecord::Stage::kExcluded;
    std::vector<ResourceId> banned = held_for_probes(config_, observed_, record);
    if (excluded && std::ranges::count(banned, owner) == 0) banned.push_back(owner);
    if (banned.empty()) continue;
    const FailureId failure = observed_.failures.add(
        {.resource = owner,
         .node = node,
         .operation = "stop",
         .exit_code = ocf::kGenericError,
         .exit_reason = fmt::format("recorded in the node attribute {}{}", record.attribute_name(),
                                    excluded ? "" : "; the node has not been probed since"),
         .policy = OnFail::kFence,
         .history_id = record.failure.resource});
    for (const ResourceId id : banned) observed_.resources[id].bans.push_back({node, failure});
    if (const ResourceId container = config_[node].container;
        container && record.stage == StopFailureRecord::Stage::kOff)
      observed_.resources[container].bans.push_back({NodeId(), failure});
  }
}

ResourceState initial_state(const Configuration& config, ResourceId id) {
  return {.managed = config.settings(id).managed, .maintenance = config.settings(id).maintenance};
}

}  // namespace systole::pengine::engine
