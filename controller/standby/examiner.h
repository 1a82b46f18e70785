// Examiner: runs `systole examine` on this host when that is due, shares the results, and keeps those of all
// members (docs/design/standbys.md). It only observes the node.
#pragma once

#include "base/lifetime.h"
#include "base/timer.h"
#include "controller/alerts/alert_queue.h"
#include "controller/node.h"
#include "controller/standby/board.h"

namespace systole::controller::standby {

class Examiner {
 public:
  using Respond = std::function<void(const ipc::Response&)>;
  // After a change, it waits until nothing has changed for kQuiet, but no longer than kLongestUnrest.
  static constexpr Seconds kQuiet{2}, kLongestUnrest{30};
  // Each of these is the least. It grows to kRestPerWork times what the work takes.
  static constexpr Seconds kFilesPeriod{60}, kValidationPeriod{600};
  static constexpr int kRestPerWork = 500;
  static constexpr Seconds kLongestPeriod{6 * 3600};  // Of validations, which may take long without working.
  static constexpr Seconds kServersPeriod{5};

  // Before the node's first view. The processes of `ports` run as root.
  Examiner(Ports ports, Logger log, Node& node, AlertQueue::Environment environment);

  void finish();  // The node has left the cluster.
  // This member's part of a request. Its results are shared before it responds.
  void examine(const ipc::ExamineRequest& request, Duration timeout, const Respond& respond);
  const Board& board() const { return board_; }

 private:
  struct Validated {
    std::string signature;
    ipc::exam::Validation result;
    Time at;
    Duration took;
  };
  using Done = std::function<void(const Result<ipc::exam::Results>&)>;

  void on_view(const membership::View& view);
  void on_results(NodeId sender, ByteView body);
  void on_change();
  void run_in_background();
  void ask_servers_later();
  ipc::exam::Task task(Duration budget, bool urgent) const;
  void run(ipc::exam::Task task, Duration limit, Done done);
  void start_tool(const ipc::exam::Task& task, Duration limit, Done done);
  void take(const ipc::exam::Results& results, std::uint64_t serial, bool only_servers);
  void publish(bool examined);

  Ports ports_;
  Logger log_;
  Node& node_;
  AlertQueue::Environment environment_;
  Board board_;
  std::map<std::string, NodeLife> senders_;  // Those on the board.

  Reports reports_;  // Without their validations.
  std::map<std::string, Validated> validations_;
  google::protobuf::RepeatedPtrField<ipc::exam::Server> servers_;
  std::map<std::string, ipc::exam::Task::Starts> starts_;
  std::optional<std::map<std::string, std::string>> sent_;  // Serialized. Nothing: the members need all.
  // Runs overlap, and the results of one that has begun later count before the others.
  std::uint64_t serial_ = 0, serial_of_reports_ = 0, serial_of_servers_ = 0;

  std::optional<Time> changed_since_;  // No run has begun since.
  Time rested_at_;                     // No run for a change begins earlier.
  Duration looking_{};                 // What a run takes without its validations.
  int urgent_runs_ = 0;
  bool in_background_ = false, asking_servers_ = false, failing_ = false, finished_ = false;
  Timer timer_, servers_timer_;
  Lifetime alive_;
};

}  // namespace systole::controller::standby
