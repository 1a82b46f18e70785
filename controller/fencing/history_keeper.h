// HistoryKeeper: keeps this node's fencing history in the journal, and equal to that of the other members.
// In each view every member sends a digest of its history. If digests differ, the first sender of each sends
// its history, and all merge.
#pragma once

#include <optional>

#include "base/lifetime.h"
#include "controller/fencing/fence_history.h"
#include "controller/fencing/member_poll.h"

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
  using Stored = std::function<void(const Result<void>&)>;
  HistoryKeeper(Logger log, Node& node) : log_(std::move(log)), node_(node) {}
  ~HistoryKeeper() { alive_.end(); }

  std::vector<ipc::FenceOutcome> events();  // Newest first.
  // On this node; an empty target means all. `done` is called when the result is on the disk.
  void clean(const std::string& target, Stored done);

  // Adds an event, or completes the one on record. `tell`: only this node knows it.
  void record(WallTime completed, const ipc::FenceOutcome& event, bool tell);
  bool survived(const stonith::Outcome& outcome) const;

  void refresh();  // Takes over the fencer's outcomes.
  void on_view();
  void on_message(NodeId sender, Shared kind, ByteView body);

 private:
  void load();
  void withdraw_failed_power_ons();
  void on_digest(NodeId sender, const std::string& digest);
  void send(Shared kind, std::string_view body);
  void store(Stored done = {});

  Logger log_;
  Node& node_;
  FenceHistory history_;
  bool loaded_ = false;
  std::optional<Error> read_only_;  // The journal has a newer format, which must stay as it is.
  bool storing_ = false, store_again_ = false;
  std::vector<Stored> waiting_;    // For the next write.
  std::set<std::string> digests_;  // Of this view.
  bool speaks_ = false;  // This node was the first with its digest, and has not sent its history yet.
  Lifetime alive_;
};

}  // namespace systole::controller
