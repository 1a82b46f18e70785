// WiringWatch: finds out from the membership that a fencing device switches another node than it should, and
// puts that into the history, which keeps the fencer from using the device again for the nodes concerned.
//
// There are two proofs. A node is still running after its power was read back as off. Or another member goes
// down while a healthy one is fenced as a test, or while the fenced one stays. Every member draws these
// conclusions from the same ordered messages and views, before the DC can ask for the next fencing.
//
// The success of a test is held back from the DC and the target until the target, and no other node, has left
// the membership. With wrong cables the target so keeps its resources, and they start nowhere else.
#pragma once

#include <map>
#include <optional>

#include "controller/fencing/history_keeper.h"

namespace systole::controller {

class WiringWatch {
 public:
  WiringWatch(Timers& timers, Logger log, Node& node, HistoryKeeper& history)
      : timers_(timers), log_(std::move(log)), node_(node), history_(history) {}
  ~WiringWatch();
  WiringWatch(const WiringWatch&) = delete;
  WiringWatch& operator=(const WiringWatch&) = delete;

  // Tells all members that `request` follows as a test. `agreed_in`: the sequence number of the view whose
  // members all have a WiringWatch; without it no success is held back.
  Result<void> announce_test(const stonith::Request& request, WallTime now,
                             std::optional<std::uint64_t> agreed_in);

  // True: the outcome is held back, and may go to Node::believe_fencing() later.
  bool on_outcome(const stonith::Outcome& outcome);
  void on_view();
  void on_message(NodeId sender, Shared kind, ByteView body);

 private:
  // The fencing of one member, until it has left or the ring would have noticed.
  struct Watch {
    std::string action, origin;
    NodeLife life;
    WallTime began;
    std::vector<NodeLife> members;              // When it began.
    std::optional<NodeId> tester{};             // Who announced it as a test.
    std::vector<std::string> held_levels{};     // FenceTest.held_levels, until the test has its outcome.
    std::vector<std::string> devices{};         // That fenced it; until that is known, the first level.
    std::optional<stonith::Outcome> success{};  // Only one that proves that the power is off.
    bool held = false;
    std::set<std::string> others_lost{};
    Timers::Id end = 0;
  };

  bool is_member(const NodeLife& life) const;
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
};

}  // namespace systole::controller
