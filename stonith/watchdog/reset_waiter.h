// ResetWaiter: the survivors' side of watchdog fencing. It decides when a node must have been reset. Pure.
//
// That is so once this partition has had quorum without the node, in one unchanged view, for the whole wait.
// A probe sent after the wait has to return, because this node may itself have been cut off without knowing
// yet. A target that is still a member is first ordered to stop feeding its watchdog.
#pragma once

#include <functional>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/ports.h"

namespace systole::stonith {

class ResetWaiter {
 public:
  struct Target {
    std::string name;
    NodeLife life;
    Milliseconds wait{};  // At least its promise's reset_within().
    Time not_before{};    // The wait begins no earlier.
    bool is_test = false;
  };
  using Done = std::function<void(Result<void>)>;
  // `order_reset` sends the order to a member.
  ResetWaiter(const Clock& clock, std::function<void(const Target&)> order_reset)
      : clock_(clock), order_reset_(std::move(order_reset)) {}

  void on_view(const std::vector<NodeLife>& members);
  void on_quorum(bool exclusive);  // After on_view(), and when it changes.
  void on_contact(Time sent) { contact_ = sent; }

  // `pause`: ring_pause(). A member's watchdog has to expire and its loss to be noticed before the wait
  // begins.
  Milliseconds time_needed(const Target& target, Milliseconds pause) const;
  // `done` is called from step(). Its error is kConflict if the target was seen to outlive its watchdog.
  void await(Target target, Milliseconds pause, Done done);
  void on_survival(const NodeLife& life);  // It says so itself, after a test.
  void step();
  bool idle() const { return jobs_.empty(); }

 private:
  struct Job {
    Target target;
    Time deadline;
    Done done;
    bool lost = false, ordered = false, survived = false;
  };
  bool is_member(NodeId node) const;
  std::optional<Result<void>> verdict(const Job& job) const;

  const Clock& clock_;
  std::function<void(const Target&)> order_reset_;
  std::vector<NodeLife> members_;
  std::optional<Time> quorate_since_;  // In this view.
  std::optional<Time> contact_;
  std::list<Job> jobs_;
};

}  // namespace systole::stonith
