// The inside of an Executor, for the files that implement it.
#pragma once

#include <deque>
#include <optional>

#include "base/lifetime.h"
#include "lrmd/agent_log.h"
#include "lrmd/executor.h"
#include "lrmd/health_check.h"
#include "lrmd/metadata.h"
#include "lrmd/secrets/secret_processes.h"
#include "lrmd/watch/monitor_watches.h"

namespace systole::lrmd {

// One operation, from execute() to its only report, or, recurring, to its cancellation.
struct Job {
  Operation op;
  Executor::Report report;  // Empty once nobody wants to hear of it.
  int call_id = 0;
  bool recurring = false;
  bool cancelled = false;
  bool queued = false;
  Time due{};      // Since when it waits to be started.
  Time started{};  // The last time.
  WallTime run_at{};
  Timers::Id timer = 0;  // Recurring: the next run. One-shot: the start delay, or limit_wait().
  bool reported = false;
  int last_rc = 0;
  OpStatus last_status{};
  int last_failed_checks = 0;
  CheckState last_check;
  WallTime changed_at{};
  bool alarmed = false;          // Its next run is due to a watch.
  bool follows_failure = false;  // Its present run began when a monitor of the resource had failed.
  MonitorWatches::Offer offer;
  AdvisedTimeouts advice;
  AgentLog output;
  std::optional<HealthCheck> check;

  // Whether the agent has done the operation, and what runs now belongs to its health check.
  bool is_checking() const { return check && check->step() != HealthCheck::Step::kAgent; }
  const Operation& call() const { return is_checking() ? check->monitor() : op; }

  bool has_failed() const {
    return reported &&
           (last_status != OpStatus::kDone || (last_rc != ocf::kOk && last_rc != ocf::kRunningPromoted));
  }
};
using JobPtr = std::shared_ptr<Job>;
using RecurringKey = std::pair<std::string, std::int64_t>;  // Task, interval in ms.

struct Resource {
  std::deque<JobPtr> queue;
  std::map<RecurringKey, JobPtr> recurring;
  JobPtr active;
  Processes::Id process = 0;  // Of `active`; 0: it ended before it began.
  Timers::Id timeout = 0;
  bool timed_out = false;
  bool stuck = false;  // `active` cannot be killed, and has been reported.
  std::vector<JobPtr> delayed;
};

struct Executor::State {
  State(Ports p, Logger l, Paths pa, std::string name)
      : ports(p),
        log(std::move(l)),
        paths(std::move(pa)),
        node(std::move(name)),
        metadata(p, paths, node),
        watches(p, log, paths),
        agents(p, log, paths) {}

  // The queues: executor.cc.
  void enqueue(const std::string& name, const JobPtr& job);
  void start_next(const std::string& name);
  void limit_wait(const std::string& name, const JobPtr& job);
  void finish(const std::string& name, std::optional<OpResult> result);
  void deliver(const JobPtr& job, OpResult result);
  void schedule_again(const std::string& name, const JobPtr& job);
  void monitor_now(const std::string& name, const JobPtr& job, const std::string& news);
  void drop(const JobPtr& job);
  void hurry(const std::string& name);
  static bool changes(const JobPtr& job) { return !job->recurring && job->op.task != "monitor"; }

  // The agent of a resource's active job: agent_run.cc.
  void begin(const std::string& name, Resource& resource, const JobPtr& job);
  bool run_agent(const std::string& name, const JobPtr& job);
  void fail_to_begin(const std::string& name, const JobPtr& job, const Error& error);
  void limit(const std::string& name, Duration time, bool last);
  void kill(const std::string& name);
  void stuck(const std::string& name);
  void ended(const std::string& name, ProcessResult process);
  void conclude(const std::string& name, const ProcessResult& process, Time latest);
  static bool brings_up(const JobPtr& job) {
    const std::string& task = job->op.task;
    return task == "start" || task == "promote" || task == "migrate_to" || task == "migrate_from";
  }

  // The health check of that job: health_steps.cc.
  void after_agent(const std::string& name, OpResult answer);
  void after_check(const std::string& name, const ProcessResult& process);
  void go_on_checking(const std::string& name);

  Ports ports;
  Logger log;
  Paths paths;
  std::string node;
  MetadataCache metadata;
  MonitorWatches watches;
  SecretProcesses agents;
  std::function<Environment()> inherited = [] { return Environment(); };
  std::function<bool()> silent = [] { return false; };
  std::map<std::string, Resource> resources;
  int last_call = 0;
  std::size_t in_flight = 0;
  Lifetime alive;
};

}  // namespace systole::lrmd
