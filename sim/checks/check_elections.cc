// S6 where nodes elect whose votes decide: never are two views quorate for long that share no node. A view
// that has lost the others counts as quorate until its token times out, as any.
#include <algorithm>

#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;

class Elections : public Checker {
 public:
  explicit Elections(Bench& bench) : Checker(bench) {
    if (bench.workload.votes_vary()) look();
  }

 private:
  static bool disjoint(const membership::View& a, const membership::View& b) {
    return std::ranges::find_first_of(a.members, b.members, {}, &NodeLife::node, &NodeLife::node) ==
           a.members.end();
  }
  // Who sleeps counts nothing, and who has just woken needs a moment to see that its time is over.
  bool awake(const Machine& m) const { return bench_.world().now() > m.host->paused_until() + kWaking; }
  bool rivals(const Machine& a, const Machine& b) const {
    return a.member() && b.member() && a.quorum.quorate && b.quorum.quorate && awake(a) && awake(b) &&
           disjoint(a.view, b.view);
  }
  void look() {
    bench_.world().after_ring(kLook, [this] { look(); });
    const auto& all = bench_.cluster.machines();
    for (const auto& a : all) {
      for (const auto& b : all) {
        if (b->id <= a->id) continue;
        int& looks = looks_[{a->id, b->id}];
        looks = rivals(*a, *b) ? looks + 1 : 0;
        // A view that has lost its members keeps its quorum until the ring has noticed that.
        if (looks * kLook > kStale + bench_.cluster.consensus_wait())
          bench_.violated(
              "S6 one quorum",
              fmt::format("quorate are the views of {} and {}, which share no node", a->name, b->name));
      }
    }
  }
  static constexpr Duration kLook = Milliseconds(200), kWaking = Milliseconds(100), kStale = Seconds(2);
  std::map<std::pair<NodeId, NodeId>, int> looks_;  // That found them so, one after the other.
};

}  // namespace

std::unique_ptr<Checker> check_elections(Bench& bench) { return std::make_unique<Elections>(bench); }

}  // namespace systole::sim
