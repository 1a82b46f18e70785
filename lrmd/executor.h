// Executor: runs resource agents on this node: ocf, lsb, systemd, heartbeat, service, (stonith belongs to
// stonith/). Parameters go in the environment or as arguments as the class demands, never through a shell.
//
// At most one operation of a resource runs at a time; others of it wait in order. A recurring operation runs
// again `interval` after the end of its last run, reports its first result and every change of its
// result code or its failed health checks, and pauses while another operation of its resource runs. A timeout
// kills the process group and waits until it is reaped before the next operation starts.
//
// Repeated runs of recurring operations wait while too many processes begin on this node, so that they do not
// all begin at once; one that ran out of time by that is tried again, unreported. All else begins at once.
//
// A recurring monitor also runs as soon as its resource seems to have ended: when systemd signals that a unit
// is no longer active, when the address or the program of one of our agents is gone (watching_agents.h), or
// when a daemon crashes that another agent has left running (crash_watch.h).
//
// A start and a recurring monitor include the resource's health check, if it has one (health_check.h).
//
// Sources: OCF Resource Agent API 1.1; LSB core, "Init script actions".
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/advised_timeouts.h"
#include "base/check_state.h"
#include "base/log.h"
#include "base/ocf.h"
#include "base/paths.h"
#include "base/ports.h"
#include "lrmd/environment.h"

namespace systole::lrmd {

class AdoptedProcesses;

struct AgentId {
  std::string agent_class, provider, type;  // "ocf", "heartbeat", "IPaddr2"; provider empty for other classes
  auto operator<=>(const AgentId&) const = default;
};

// Pacemaker's op-status values, as the CIB's lrm_rsc_op carries them.
enum class OpStatus {
  kPending = -1,
  kDone = 0,
  kCancelled = 1,
  kTimedOut = 2,
  kNotSupported = 3,
  kError = 4,
  kErrorHard = 5,
  kErrorFatal = 6,
  kNotInstalled = 7,
  kNotConnected = 8,
  kInvalid = 9
};

struct Operation {
  std::string resource;  // Instance name as the agent sees it in OCF_RESOURCE_INSTANCE.
  AgentId agent;
  std::string
      task;  // "start", "stop", "monitor", "promote", "demote", "notify", "reload-agent", "migrate_to"…
  Milliseconds interval{0};
  Milliseconds timeout{20000};
  Milliseconds start_delay{0};
  std::map<std::string, std::string> parameters;  // Resource parameters: OCF_RESKEY_*.
  std::map<std::string, std::string> meta;        // "CRM_meta_…" variables, full names.
  std::string transition_key;                     // Passed through to results.
  std::uint64_t activation = 0;  // Fencing token of this activation; OCF_RESKEY_CRM_meta_activation. 0: none.
  std::string replica_node{};    // Of a bundle's container: the guest node that it is to become.
  std::function<void()> on_check_awaited{};  // Of a start: its agent has succeeded, and its check begins.
  bool once = false;  // With an interval: it runs as a recurring monitor does, but only one time.
};

struct OpResult {
  std::string resource, task;
  Milliseconds interval{0};
  int call_id = 0;              // Grows by one with each operation of this executor's life.
  int rc = ocf::kGenericError;  // OCF code; LSB status codes are mapped (monitor 3 -> 7, …).
  OpStatus status = OpStatus::kError;
  std::string
      exit_reason;     // What the agent said by ocf_exit_reason, or our own words ("timed out after 20s").
  std::string output;  // Bounded; printable.
  WallTime run_at{}, changed_at{};  // last-run, last-rc-change
  Duration exec_time{}, queue_time{};
  Duration starved{};  // See ProcessResult.
  std::string transition_key;
  bool executed = true;  // False: the agent could not be run, so the result says nothing about the resource.
  std::string obstacle = {};  // The cause of a failure, if that can pass: see passing_failures.h.
  // Of a recurring monitor: the health checks that have failed in a row, up to kChecksThatConfirm.
  int failed_checks = 0;
  Duration failing_for{};  // Since the first of those began, or since a remote node last answered.
  CheckState check = {};
  AdvisedTimeouts advice = {};  // The agent's, as far as it is known. Empty for a recurring operation.
};

// Whether an agent has answered that its resource runs, in whichever role.
inline bool finds_running(const OpResult& result) {
  return result.status == OpStatus::kDone &&
         (result.rc == ocf::kOk || result.rc == ocf::kRunningPromoted || result.rc == ocf::kDegraded ||
          result.rc == ocf::kDegradedPromoted);
}

class Executor {
 public:
  using Report = std::function<void(const OpResult&)>;
  Executor(Ports ports, Logger log, Paths paths, std::string node_name);
  ~Executor();

  // Agents inherit what `source` returns when they start; see common_environment(). Default: nothing.
  void inherit(std::function<Environment()> source);
  // Whether the process helper has not answered for some seconds, so that no agent can run. It is what
  // `silent` returns, which is WatchedProcesses::is_silent() in a daemon. Default: false.
  bool is_silent() const;
  void watch_helper(std::function<bool()> silent);
  // Without this, only regular monitors notice the crash of an agent's daemon. It outlives the executor.
  void watch_daemons(AdoptedProcesses& adopted);

  // `report` is called on the main loop: once, or for a recurring operation at its first result and at every
  // change. A second recurring operation with the same (resource, task, interval) replaces the first.
  // Returns the call id.
  int execute(Operation operation, Report report);
  // A call id for a result that no operation has: later than all so far, and earlier than all to come.
  int take_call_id();
  // Stops a recurring operation; `done(false)` when there was none. A run in progress ends unreported.
  // It is killed if it began after a recurring operation of the resource had failed.
  void cancel(const std::string& resource, const std::string& task, Milliseconds interval,
              std::function<void(bool)> done);
  // Takes back an operation that is not recurring, unreported. False: it has begun, or ended.
  bool withdraw(const std::string& resource, int call_id);
  // The resource's recurring operations that failed when last run are reported with their next result, though
  // it be the same: what was known of their failure has been erased.
  void report_failures_again(const std::string& resource);
  // Kills what runs and forgets everything of a resource (its stop is done, or it is deleted). Nothing of it
  // is reported any more; what is executed for it next waits until the killed operation is reaped.
  void forget(const std::string& resource);
  std::size_t running() const;  // Operations in flight.
  // By their timeouts, how long what runs and waits for the resource now may still take.
  Duration busy(const std::string& resource) const;
  // Whether all that is left to do for the resource is a start that waits for its health check.
  bool awaits_check(const std::string& resource) const;
  // The resource's recurring monitor with the shortest interval.
  std::optional<Operation> monitor_of(const std::string& resource) const;

  // The agent's own XML, cached by the program's change time. kNotFound; kTimeout after 30 s; kParse.
  void metadata(const AgentId& agent, std::function<void(Result<std::string>)> done);

  // What is installed. Fast: folders only.
  std::vector<std::string> classes() const;
  std::vector<std::string> providers(const std::string& agent_class) const;
  std::vector<std::string> types(const std::string& agent_class, const std::string& provider) const;

  struct State;

 private:
  std::unique_ptr<State> state_;
};

// Where an agent's program is, or kNotFound listing where it was looked for. ocf:heartbeat:IPaddr and IPaddr2
// are answered by our own where resource-agents has none. A class that cannot be run here is kNotFound too.
// kDenied: the file is there, but is not executable.
Result<std::string> find_agent(const AgentId& agent, const Paths& paths, Files& files);

std::string to_string(const AgentId& agent);

}  // namespace systole::lrmd
