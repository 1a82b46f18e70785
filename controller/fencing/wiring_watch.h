// WiringWatch: finds out from the membership that a fencing device switches another node than it should, and
// puts that into the history, which keeps the fencer from using the device again for the nodes concerned.
//
// There are two proofs. A node is still running after its power was read back as off. Or another member goes
// down while a healthy one's power is cut as a test, or while the fenced one stays. Every member with quorum
// but the target draws the latter conclusion, before the DC can ask for the next fencing. The target of a
// test draws it itself if it had only one other member: it would else fence that one, and cut its own power.
//
// The success of a test is held back from the DC and the target until the target, and no other node, has left
// the membership. With wrong cables the target so keeps its resources, and they start nowhere else.
#pragma once

#include <map>
#include <optional>

#include "base/lifetime.h"
#include "controller/fencing/history_keeper.h"

namespace systole::controller {

class WiringWatch {
 public:
  using Done = std::function<void(const stonith::Outcome&)>;

  WiringWatch(Timers& timers, Logger log, Node& node, HistoryKeeper& history)
      : timers_(timers), log_(std::move(log)), node_(node), history_(history) {}
  ~WiringWatch();
  WiringWatch(const WiringWatch&) = delete;
  WiringWatch& operator=(const WiringWatch&) = delete;

  // Tells all members that `request` follows as a test.
  Result<void> announce_test(const stonith::Request& request, WallTime now);

  // For Fencer::fence(): `done` does not get a success while that is held back.
  Done screened(Done done);

  // True: the outcome is held back. It goes to Node::believe_fencing() later, as a failure if it was false.
  bool on_outcome(const stonith::Outcome& outcome);
  void on_order(const std::string& target);
  void on_view_end();
  void on_view();
  void on_message(NodeId sender, Shared kind, ByteView body);

 private:
  // What one view shows of the order to fence a member.
  struct Order {
    std::optional<bool> is_late{};     // It was delivered only while the view ended.
    std::optional<NodeId> executor{};  // Set if it was open, and not waiting, at the view's end.
  };

  // The fencing of one member, until it has left or the ring would have noticed.
  struct Watch {
    std::string action, origin;
    NodeLife life;
    WallTime began;
    std::vector<NodeLife> members;              // When it began, less those who have left.
    std::optional<NodeId> tester{};             // Who announced it as a test.
    std::vector<std::string> held_levels{};     // FenceTest.held_levels, until the test has its outcome.
    std::vector<std::string> devices{};         // That fenced it; until that is known, the first level.
    std::optional<stonith::Outcome> success{};  // Only one that proves that the power is off.
    bool proves_power_off = false;              // Of `devices`.
    bool ordered = false;                       // A device has had the order.
    bool only_witness = false;                  // This node is the target of a test among two members.
    bool held = false;
    std::vector<Done> waiting{};  // For the verdict on a held success.
    std::set<std::string> others_lost{};
    Timers::Id end = 0;
    Order order{};
  };

  bool is_member(const NodeLife& life) const;
  bool left_cleanly(const NodeLife& life) const;
  void note_orders();
  bool may_have_acted(const Order& order, const std::vector<NodeLife>& members_before) const;
  void note_losses(const std::string& target, Watch& watch);
  void release(Watch& watch, const stonith::Outcome& verdict);
  void await_own_end(const stonith::Outcome& outcome);
  // Whether it is over.
  bool judge_view(const std::string& target, Watch& watch);
  void record_survival(const stonith::Outcome& outcome, bool tell);
  void record_others_lost(const std::string& target, const Watch& watch);
  void end_soon(const std::string& target, Watch& watch);
  void end(const std::string& target);

  Timers& timers_;
  Logger log_;
  Node& node_;
  HistoryKeeper& history_;
  std::map<std::string, Watch> watches_;  // By target.
  Timers::Id reserve_ = 0;                // Runs from the news that this node's power is off.
  bool view_has_ended_ = false;
  Lifetime alive_;
};

}  // namespace systole::controller
