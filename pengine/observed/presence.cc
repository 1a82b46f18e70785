#include "pengine/observed/presence.h"

#include "base/ocf.h"
#include "pengine/observed/stop_records.h"

namespace systole::pengine::engine {
namespace {

constexpr int kStatusInvalid = 9;  // The executor did not run the agent.

// The agent or its software is missing there, or its parameters cannot be passed, so the resource cannot be
// active either.
bool finds_nothing_installed(const Entry& entry) {
  if (!entry.probe()) return false;
  return entry.exit_code == ocf::kNotInstalled || entry.exit_code == ocf::kInvalidArgs ||
         entry.status == op_status::kNotInstalled ||
         (entry.status == kStatusInvalid && entry.exit_code == ocf::kNotConfigured) ||
         (entry.status == op_status::kNotSupported && entry.exit_code == ocf::kUnimplemented);
}

// The node's daemon ended during an action. No agent has failed, so on-fail does not apply.
bool stands_for_unknown_result(const Entry& entry) {
  return entry.status == op_status::kNotConnected &&
         (entry.probe() || entry.task == Task::kMigrateTo || entry.task == Task::kMigrateFrom);
}

Reach reach_of(const Entry& entry) {
  if (entry.status == op_status::kErrorFatal) return Reach::kCluster;
  for (const int status :
       {op_status::kErrorHard, op_status::kNotInstalled, op_status::kNoDevice, op_status::kNoSecrets})
    if (entry.status == status) return Reach::kNode;
  const bool agent_answered = entry.status == op_status::kDone || entry.status == op_status::kError;
  if (agent_answered && entry.exit_code == ocf::kNotConfigured) return Reach::kCluster;
  const int code = agent_answered ? entry.exit_code : ocf::kOk;
  const bool incurable = code == ocf::kInvalidArgs || code == ocf::kInsufficientPrivileges ||
                         code == ocf::kNotInstalled || (code == ocf::kUnimplemented && !entry.recurring());
  return incurable || entry.task == Task::kStop ? Reach::kNode : Reach::kNowhere;
}

class Fold {
 public:
  explicit Fold(const Setting& setting)
      : setting_(setting), settings_(setting.config.settings(setting.resource)) {}

  // `acted_since`: a later entry is the result of an action that does not recur.
  void take(const Entry& entry, bool acted_since) {
    if (entry.pending()) return begin(entry);
    std::erase_if(state_.failing, [&](const Entry* e) { return !entry.recurring() || is_same(*e, entry); });
    if (!is_failure(entry, settings_.managed)) return succeed(entry, entry.exit_code);
    const OnFail policy = policy_for(entry);
    // Fencing will do what the stop could not.
    if (entry.task == Task::kStop && setting_.doomed) {
      state_.incidents.push_back({&entry, policy});
      return change_life(std::max(state_.role, Role::kStarted));
    }
    // If the recovery has had to wait, the resource is still down, and what depends on it must not start.
    const bool owed = !acted_since && is_to_be_recovered(entry, policy);
    state_.owes_recovery |= owed;
    if (!owed && expired(entry, policy)) return forget(entry);
    if (const bool missing = finds_nothing_installed(entry); missing || is_still_broken(entry)) {
      state_.incidents.push_back({&entry, policy, Reach::kNode, missing});
      return succeed(entry, ocf::kNotRunning);
    }
    if (policy != OnFail::kIgnore) return fail(entry, policy);
    state_.incidents.push_back({&entry, policy});
    state_.ignored_failure = true;
    if (entry.recurring()) state_.failing.push_back(&entry);
    succeed(entry, entry.expected());
  }

  Presence result() && { return std::move(state_); }

 private:
  const Incident* unhealed() const { return state_.unhealed ? &state_.incidents[*state_.unhealed] : nullptr; }

  // Fencing has ended the resource on this node, and the fault that made it necessary is still there.
  bool is_still_broken(const Entry& entry) const {
    return setting_.suspect && !state_.active() && is_idle_since_boot(entry.xml);
  }

  OnFail configured_policy(const Entry& entry) const {
    return on_fail(setting_.config, {setting_.resource, setting_.node, entry.operation, entry.interval});
  }

  bool blocks_instead_of_fencing(const Entry& entry) const {
    return entry.task == Task::kStop && setting_.stop_blocks && configured_policy(entry) == OnFail::kFence;
  }

  OnFail policy_for(const Entry& entry) const {
    if (blocks_instead_of_fencing(entry)) return OnFail::kBlock;
    if (stands_for_unknown_result(entry)) return OnFail::kRestart;
    const OnFail policy = configured_policy(entry);
    // Without its agent a resource cannot be left as it is.
    return policy == OnFail::kIgnore && entry.status == op_status::kNotInstalled ? OnFail::kRestart : policy;
  }

  bool expired(const Entry& entry, OnFail policy) const {
    const std::int64_t timeout = settings_.failure_timeout.count();
    if (!setting_.may_expire || timeout == 0 || entry.time == 0 ||
        epoch_seconds(setting_.config.now) < entry.time + timeout)
      return false;
    // Nothing has made sure that the resource is down, and time does not either.
    if (blocks_instead_of_fencing(entry)) return false;
    if (stands_for_unknown_result(entry) && entry.probe() && !entry.last_failure) return false;
    if (setting_.tally.count == 0) return true;
    // A block that the administrator asked for waits for the administrator.
    const bool asked_to_block =
        policy == OnFail::kBlock &&
        call_options(setting_.config, {setting_.resource, setting_.node, entry.operation, entry.interval})
                .get("on-fail") == "block";
    return !asked_to_block && has_expired(setting_.config, setting_.resource, setting_.tally);
  }

  void forget(const Entry& entry) {
    if (entry.recurring()) drop_recurring(entry);
    if (entry.probe()) state_.role = state_.active() ? state_.role : Role::kUnknown;
    // A monitor's entry from before says nothing: the start has taken the place of the stop between them.
    if (entry.task == Task::kStart && state_.active()) change_life(Role::kUnknown);
    // The stop has ended the monitors, and perhaps the resource. They are started again, and will tell.
    if (entry.task == Task::kStop) state_.in_doubt |= !std::exchange(state_.recurring, {}).empty();
  }

  static bool is_same(const Entry& a, const Entry& b) {
    return a.interval == b.interval && a.operation == b.operation;
  }

  void drop_recurring(const Entry& entry) {
    std::erase_if(state_.recurring, [&](const Entry* e) { return is_same(*e, entry); });
  }

  void keep_recurring(const Entry& entry) {
    drop_recurring(entry);
    state_.recurring.push_back(&entry);
  }

  // Stopping it, fencing and standby are not undone by a later success.
  void heal() {
    const Incident* incident = unhealed();
    if (!incident || incident->policy >= OnFail::kStop) return;
    if (incident->policy == OnFail::kReconnect && settings_.reconnect_interval.count() > 0) return;
    state_.unhealed.reset();
    state_.ceiling = Role::kUnknown;
  }

  void change_life(Role role) {
    state_.role = role;
    state_.recurring.clear();
    state_.definitive.clear();
    state_.checking = state_.in_doubt = false;
  }

  // It ends the recurring operations. The starts that lie between it and an earlier probe are not recorded.
  void change_role(Role role) {
    state_.role = role;
    state_.recurring.clear();
    std::erase_if(state_.definitive, [](const Entry* e) { return e->probe(); });
  }

  void begin(const Entry& entry) {
    if (entry.probe()) {
      state_.probing = true;
    } else if (entry.recurring()) {
      keep_recurring(entry);
      state_.checking = entry.task == Task::kMonitor;
    } else if (entry.task <= Task::kMigrateFrom) {
      state_.pending = entry.task;
      if (entry.task == Task::kStart || entry.task == Task::kMigrateFrom) change_life(Role::kStarted);
      state_.role = entry.task == Task::kPromote || entry.task == Task::kDemote
                        ? Role::kPromoted
                        : std::max(state_.role, Role::kStarted);
      // The recovery from an earlier failure has come this far.
      if (entry.task == Task::kStart || entry.task == Task::kPromote) heal();
      if (entry.task == Task::kStart) state_.definitive.push_back(&entry);
    }
  }

  void succeed(const Entry& entry, int exit_code) {
    state_.in_doubt = false;
    if (!entry.recurring()) {
      state_.pending.reset();
      state_.probing = false;
    }
    switch (exit_code == ocf::kNotRunning ? Task::kMonitor : entry.task) {
      case Task::kStop:
        change_life(Role::kStopped);
        return heal();
      case Task::kStart:
      case Task::kMigrateFrom:
        change_life(Role::kStarted);
        state_.definitive.push_back(&entry);
        return heal();
      case Task::kPromote:
        change_role(Role::kPromoted);
        // It may stand for a reload, which outdates the parameters of an earlier migration.
        if (!entry.text("op-started-digest").empty()) state_.definitive.clear();
        state_.definitive.push_back(&entry);
        return heal();
      case Task::kDemote:
        change_role(Role::kStarted);
        // Its own digest does not tell with which parameters the resource runs.
        if (!entry.text("op-started-digest").empty()) state_.definitive.push_back(&entry);
        if (unhealed() && unhealed()->policy == OnFail::kDemote) heal();
        return;
      case Task::kMonitor:
        return report(entry, exit_code);
      default:
        state_.role =
            state_.role == Role::kUnknown || entry.task == Task::kMigrateTo ? Role::kStarted : state_.role;
        if (entry.recurring()) keep_recurring(entry);
    }
  }

  // A later run of the monitor that failed does not call off the recovery, for which dependent resources may
  // have been stopped already.
  bool awaits_recovery(const Incident& incident, const Entry& success) const {
    return success.call == incident.entry->call && is_to_be_recovered(*incident.entry, incident.policy);
  }

  bool is_to_be_recovered(const Entry& failure, OnFail policy) const {
    return policy != OnFail::kBlock && policy != OnFail::kIgnore && settings_.managed &&
           failure.xml.attribute(kNeedsRecovery).as_bool();
  }

  // A monitor's result.
  void report(const Entry& entry, int exit_code) {
    const Incident* incident = unhealed();
    const bool same_monitor =
        incident && incident->entry->task == Task::kMonitor && incident->entry->interval == entry.interval;
    if (exit_code == ocf::kNotRunning) {
      if (entry.probe() || state_.active()) change_life(Role::kStopped);
      state_.role = Role::kStopped;
    } else {
      state_.role =
          exit_code == ocf::kRunningPromoted ? Role::kPromoted : std::max(state_.role, Role::kStarted);
      if (entry.probe()) state_.definitive.push_back(&entry);
    }
    if ((same_monitor && !awaits_recovery(*incident, entry)) || exit_code == ocf::kNotRunning) heal();
    if (entry.recurring()) keep_recurring(entry);
  }

  Role role_after_failure(const Entry& entry, OnFail policy) const {
    // What cannot be stopped inside a container ends with the container.
    if (entry.task == Task::kStop && policy == OnFail::kRestartContainer) return Role::kStopped;
    // A demotion that failed is not tried again: the stop follows.
    if (entry.task == Task::kDemote) return policy == OnFail::kBlock ? Role::kPromoted : Role::kStarted;
    const bool promoted = entry.task == Task::kPromote || entry.exit_code == ocf::kRunningPromoted ||
                          entry.exit_code == ocf::kFailedPromoted;
    return promoted ? Role::kPromoted : std::max(state_.role, Role::kStarted);
  }

  void fail(const Entry& entry, OnFail policy) {
    if (!entry.recurring()) state_.pending.reset();
    // A start has taken the place of the stop before it, so an older monitor does not tell the role.
    if (entry.task == Task::kStart || entry.task == Task::kMigrateFrom)
      change_life(entry.xml.attribute(kFailedReload).as_bool() ? state_.role : Role::kStarted);
    state_.role = role_after_failure(entry, policy);
    state_.ignored_failure |= !state_.active();
    if (!unhealed() || unhealed()->policy <= policy) state_.unhealed = state_.incidents.size();
    state_.incidents.push_back({&entry, policy, state_.active() ? reach_of(entry) : Reach::kNowhere});
    const bool waits_to_reconnect = policy == OnFail::kReconnect && settings_.reconnect_interval.count() > 0;
    if (policy == OnFail::kStop || waits_to_reconnect ||
        (entry.task == Task::kDemote && policy == OnFail::kBlock))
      state_.ceiling = Role::kStopped;
    else if (entry.task == Task::kPromote && state_.ceiling == Role::kUnknown)
      state_.ceiling = Role::kUnpromoted;
    if (entry.recurring()) keep_recurring(entry);
  }

  const Setting& setting_;
  const Settings& settings_;
  Presence state_;
};

}  // namespace

bool is_failure(const Entry& entry, bool managed) {
  if (entry.pending()) return false;
  if (entry.status != op_status::kDone && entry.status != op_status::kError) return true;
  const int code = entry.exit_code;
  const bool tells_state = code == ocf::kOk || code == ocf::kNotRunning || code == ocf::kRunningPromoted;
  if (entry.probe() || !tells_state) return !tells_state;
  return code != entry.expected() && (managed || code != ocf::kNotRunning);
}

bool has_expired(const Configuration& config, ResourceId resource, const Tally& tally) {
  const std::int64_t timeout = config.settings(resource).failure_timeout.count();
  return timeout > 0 && tally.last > 0 && epoch_seconds(config.now) > tally.last + timeout;
}

Presence fold(const Setting& setting, std::span<const Entry> entries) {
  Fold state(setting);
  std::size_t last_action = 0;
  for (std::size_t i = 0; i < entries.size(); ++i)
    if (!entries[i].recurring() && !entries[i].pending()) last_action = i;
  for (std::size_t i = 0; i < entries.size(); ++i) state.take(entries[i], i < last_action);
  return std::move(state).result();
}

}  // namespace systole::pengine::engine
