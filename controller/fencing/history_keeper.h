// HistoryKeeper: keeps this node's fencing history in the journal, and equal to that of the other members.
#pragma once

#include "controller/fencing/fence_history.h"
#include "controller/sharing/shared_record.h"

namespace systole::controller {

ipc::FenceOutcome to_event(const stonith::Outcome& outcome);
ipc::FenceOutcome to_event(const stonith::OpenRequest& open);
ipc::FenceWait::Kind wire_wait(stonith::Wait wait);

// The success of the same request that came at most `within` before the failure `outcomes[index]`, or null.
// The node that asked gives a request up when the view changes, and may do so while the news of its success
// is still on the way. `outcomes` is newest first.
const stonith::Outcome* crossed_success(const std::vector<stonith::Outcome>& outcomes, std::size_t index,
                                        Duration within);

class HistoryKeeper {
 public:
  using Stored = SharedRecord::Stored;
  HistoryKeeper(Timers& timers, Logger log, Node& node);

  std::vector<ipc::FenceOutcome> events();  // Newest first.
  // On this node; an empty target means all. `done` is called when the result is on the disk.
  void clean(const std::string& target, Stored done);

  // Adds an event, or completes the one on record. `tell`: only this node knows it.
  void record(WallTime completed, const ipc::FenceOutcome& event, bool tell);
  bool survived(const stonith::Outcome& outcome) const;

  void refresh();  // Takes over the fencer's outcomes.
  void on_view();

 private:
  void withdraw_failed_power_ons();
  void greet();
  void on_greeting(NodeId sender, ByteView body);
  void on_page(NodeId sender, ByteView page);
  Result<void> restore(std::string_view text);
  void store(Stored done = {});

  Logger log_;
  Node& node_;
  FenceHistory history_;
  SharedRecord shared_;
};

}  // namespace systole::controller
