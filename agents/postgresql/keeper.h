// The keeper: it gathers the facts, calls decide(), and does what that says. The actions run it for a few
// rounds, and leave the rest to a process of its own.
#pragma once

#include <functional>

#include "agents/postgresql/cluster_link.h"
#include "agents/postgresql/instance.h"
#include "agents/postgresql/observer.h"
#include "agents/postgresql/repair.h"

namespace systole::agents::postgresql {

class Keeper {
 public:
  Keeper(Instance& instance, const Layout& layout, Parameters parameters);

  // Rounds without any repair, until `is_enough` or the deadline. Gives the last decision, or why there was
  // none.
  Result<Decision> run_until(Time deadline, const std::function<bool(const Decision&)>& is_enough);
  [[noreturn]] void run();
  void leave_start_to_keeper() { starts_ = false; }
  // The last round has reached the daemon, but could not find out the state of this node's copy.
  bool is_blind() const { return blind_; }
  Result<void> begin_attempt();  // Of a promotion.

  // Records the promotion that the last round has offered. The next rounds carry it out.
  Result<void> record_promotion(const Record& record);

 private:
  Result<Decision> round();
  Result<Situation> gather();
  Result<void> find_wal_end();
  Result<void> shut_down();
  Result<void> apply(const Decision& decision);
  Result<void> tell(Report report, int score);
  Result<void> take_step(const Decision& decision);
  Settings own_settings() const;
  Result<void> start_server();
  Result<void> report_failure();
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
  Memory memory_;

  // Of the last round.
  ClusterView view_;
  Inspection data_;
  ServerFacts server_;
  std::optional<Report> told_;
  bool blind_ = false;

  bool own_process_ = false;                          // Otherwise it runs within an action.
  std::string start_error_;                           // Or why the data directory cannot be read.
  std::optional<std::pair<Time, Position>> waiting_;  // Since when a recovery has slept in which segment.
  std::optional<std::uint64_t> replay_began_;         // Where a promotion found the replay.
  bool starts_ = true, was_at_end_ = false;
  bool has_started_ = false, limits_unchecked_ = false;
  pid_t seen_server_ = 0;
  bool inspected_ = false, has_answered_ = false, promote_sent_ = false;
  unsigned failed_repairs_ = 0;
  Time published_at_{}, tested_at_{}, hurry_until_{};
};

// What a node tells while its instance is stopped.
Result<void> publish_stopped(Instance& instance, ClusterLink& link, const Layout* layout);

}  // namespace systole::agents::postgresql
