// The keeper: it gathers the facts, calls decide(), and does what that says. The actions run it for a few
// rounds, and leave the rest to a process of its own.
#pragma once

#include <functional>

#include "agents/postgresql/cluster_link.h"
#include "agents/postgresql/examiner.h"
#include "agents/postgresql/instance.h"
#include "agents/postgresql/observer.h"
#include "agents/postgresql/repair.h"
#include "agents/postgresql/steward.h"

namespace systole::agents::postgresql {

class Keeper {
 public:
  Keeper(Instance& instance, const Layout& layout);

  // Rounds without any repair, until `is_enough` or the deadline. Gives the last decision, or why there was
  // none.
  Result<Decision> run_until(Time deadline, const std::function<bool(const Decision&)>& is_enough);
  [[noreturn]] void run();
  void leave_start_to_keeper() { starts_ = false; }
  void examine_first(Time deadline);  // A server that the cluster is about to take over.
  // The last round has reached the daemon, but could not find out the state of this node's copy.
  bool is_blind() const { return blind_; }
  Result<void> begin_attempt();  // Of a promotion.

  // Records the promotion that the last round has offered. The next rounds carry it out.
  Result<void> record_promotion(const Record& record, bool resumes);

 private:
  Result<Decision> round();
  Result<Situation> gather();
  Result<void> gather_data(Life life);
  void gather_server();
  Result<void> shut_down();
  Result<void> apply(const Decision& decision);
  Result<void> apply_source(const Decision& decision);
  Result<void> end_requests(const Decision& decision);
  void keep_mark(bool at_once);
  Result<void> tell(Report report, int score);
  Result<void> take_step(const Decision& decision);
  Settings recycling() const;
  Result<void> start_server(bool as_primary);
  Result<void> report_failure(bool gives_up);
  void test_connections(const Decision& decision);
  void repair(const Decision& decision, const Report& primary);
  void complete(Report& report);
  void rest();
  void log(const std::string& text) const;

  Instance& instance_;
  const Layout& layout_;
  Parameters parameters_;
  ClusterLink link_;
  Observer observer_;
  Steward steward_;
  Examiner examiner_;
  Memory memory_;
  Mark mark_, stored_mark_;

  // Of the last round.
  ClusterView view_;
  Inspection data_;
  ServerFacts server_;
  std::optional<Report> told_;
  std::uint64_t flushed_ = 0;   // See KeeperProgress.
  std::uint64_t question_ = 0;  // The last that another node has asked.
  bool blind_ = false;

  // What `data_` was read for: the running postmaster, or else the time of the control file.
  std::optional<std::pair<pid_t, std::filesystem::file_time_type>> inspected_;
  bool own_process_ = false;                   // Otherwise it runs within an action.
  std::string start_error_;                    // Or why the data directory cannot be read.
  std::optional<std::uint64_t> replay_began_;  // Where a promotion found the replay.
  bool starts_ = true, has_answered_ = false, promote_sent_ = false;
  Time published_at_{}, tested_at_{}, marked_at_{}, hurry_until_{};
};

}  // namespace systole::agents::postgresql
