// S6 and S7: views and what is delivered in them, as each node's ring hands it over. L9: how soon the dead
// are out.
#include <algorithm>
#include <deque>
#include <optional>

#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;

std::string text(const RingId& id) { return fmt::format("{}.{}", id.sequence, raw(id.representative)); }

class Views : public Checker {
 public:
  using Checker::Checker;

  void on_boot(Machine& m) override {
    Incarnation& last = lives_[m.id];
    if (m.life.incarnation <= last) {
      bench_.violated("S6 views", fmt::format("{} begins a life that is not above its last one", m.name));
    }
    last = m.life.incarnation;
  }
  // Without its stored sequence, a node counts its own views from an earlier number.
  void on_new_disk(Machine& m) override {
    last_view_.erase(m.id);
    std::erase_if(views_, [&](const auto& view) { return view.first.representative == m.id; });
  }
  void on_view(Machine& m, const membership::View& view) override {
    const auto [found, inserted] = views_.try_emplace(view.id, view);
    if (!inserted && found->second != view) {
      bench_.violated("S6 views",
                      fmt::format("{} has other members in view {} than its peers, or another level", m.name,
                                  text(view.id)));
    }
    if (view.level > m.ring->status().levels.newest) {
      bench_.violated("S6 views",
                      fmt::format("{} does not speak the level of view {}", m.name, text(view.id)));
    }
    const auto last = last_view_.find(m.id);
    if (last != last_view_.end() && !(last->second < view.id)) {
      bench_.violated("S6 views", fmt::format("{} went from view {} back to {}", m.name, text(last->second),
                                              text(view.id)));
    }
    last_view_[m.id] = view.id;
    count(m);
    judge(m);
  }
  void on_quorum(Machine& m) override { judge(m); }

 private:
  void judge(const Machine& m) {
    if (m.quorum.quorate && (!bench_.quorate(m) || (m.quorum.two_node && bench_.workload.nodes != 2))) {
      bench_.violated("S6 quorum", fmt::format("{} is quorate with {} of {} nodes", m.name,
                                               m.view.members.size(), bench_.workload.nodes));
    }
  }
  // Whatever fails: rings that form again and again keep everybody from work.
  void count(const Machine& m) {
    std::deque<Time>& recent = recent_[m.life];
    const Time now = bench_.world().ring_now();
    recent.push_back(now);
    while (recent.front() < now - Seconds(1)) recent.pop_front();
    if (recent.size() > kMostViews)
      bench_.violated("L8 calm ring", fmt::format("{} had {} views within a second", m.name, recent.size()));
  }

  static constexpr std::size_t kMostViews = 20;
  std::map<NodeLife, std::deque<Time>> recent_;
  std::map<RingId, membership::View> views_;
  std::map<NodeId, RingId> last_view_;
  std::map<NodeId, Incarnation> lives_;
};

// Messages are told apart by a hash of sender and content. Within a view all deliver prefixes of one
// sequence; those who come from one view into the same next one have delivered the same.
class Deliveries : public Checker {
 public:
  using Checker::Checker;

  void on_boot(Machine& m) override { at_[m.id] = {}; }
  void on_new_disk(Machine& m) override {
    std::erase_if(orders_, [&](const auto& order) { return order.first.representative == m.id; });
    // Others may still be in such a view, which is about to end.
    for (auto& [node, place] : at_) place.transitional |= place.view && place.view->representative == m.id;
    std::erase_if(moves_, [&](const auto& move) { return move.first.first.representative == m.id; });
  }
  void on_transitional(Machine& m, const membership::View&) override { at_[m.id].transitional = true; }
  void on_message(Machine& m, NodeId sender, ByteView message) override {
    Place& place = at_[m.id];
    const std::uint64_t hash = std::hash<std::string_view>{}(as_text(message)) * 31 + raw(sender);
    place.digest = (place.digest ^ hash) * 1099511628211ULL;
    ++place.count;
    if (place.transitional) return;
    std::vector<std::uint64_t>& order = orders_[m.view.id];
    if (place.in_view == order.size()) order.push_back(hash);
    if (order[place.in_view++] != hash) {
      bench_.violated("S7 total order",
                      fmt::format("{} delivers another message than its peers as number {} of view {}",
                                  m.name, place.in_view, text(m.view.id)));
    }
  }
  void on_view(Machine& m, const membership::View& view) override {
    Place& place = at_[m.id];
    if (place.view) {
      const auto [found, first] =
          moves_.try_emplace({*place.view, view.id}, m.name, place.count, place.digest);
      const auto& [other, count, digest] = found->second;
      if (!first && (count != place.count || digest != place.digest)) {
        bench_.violated("S7 total order",
                        fmt::format("{} and {} went from view {} to {} with {} and {} messages, not the same",
                                    other, m.name, text(*place.view), text(view.id), count, place.count));
      }
    }
    place = {view.id, false, 0, 0, 0};
    if (orders_.size() > 64) forget();
  }

 private:
  // Views that nobody is in any more.
  void forget() {
    std::erase_if(orders_, [this](const auto& order) {
      return std::none_of(at_.begin(), at_.end(),
                          [&](const auto& at) { return at.second.view == order.first; });
    });
  }
  struct Place {
    std::optional<RingId> view;
    bool transitional = false;
    std::size_t in_view = 0, count = 0;
    std::uint64_t digest = 0;
  };
  std::map<NodeId, Place> at_;
  std::map<RingId, std::vector<std::uint64_t>> orders_;
  std::map<std::pair<RingId, RingId>, std::tuple<std::string, std::size_t, std::uint64_t>> moves_;
};

// L9. Those who saw a node die, and whom nothing ails, do not wait for it: neither do others that join and
// die in the midst of it keep them from going on.
class Departures : public Checker {
 public:
  explicit Departures(Bench& bench) : Checker(bench) { look(); }

  void on_boot(Machine&) override { last_change_ = bench_.world().now(); }
  void on_end(Machine& m) override {
    last_change_ = bench_.world().now();
    for (const auto& other : bench_.cluster.machines()) {
      if (other.get() != &m && has(*other, m.life))
        expect({m.name, m.life, other.get(), other->life, last_change_}, kOut);
    }
  }

 private:
  struct Death {
    std::string name;
    NodeLife dead;
    const Machine* at;
    NodeLife witness;
    Time when;
  };
  static bool has(const Machine& m, const NodeLife& life) {
    // The ring's view: that of the node may still wait for a quorum device's word.
    return m.alive() && !m.left() && std::ranges::count(m.view.members, life) > 0 &&
           std::ranges::count(m.ring->status().view.members, life) > 0;
  }
  void expect(const Death& death, Duration bound) {
    bench_.world().at(death.when + bound + bench_.cluster.consensus_wait(), [this, death, bound] {
      if (death.at->life != death.witness || !has(*death.at, death.dead) || ailing_ >= death.when) return;
      for (const auto& m : bench_.cluster.machines()) {
        if (m->host->paused_until() >= death.when) return;
      }
      // Who cannot store a ring's number goes alone when it has tried once more. Others wait for a slow disk.
      const bool slow =
          last_change_ > death.when || death.at->host->files().read_only || slow_disk_ >= death.when;
      if (bound == kOut && slow) return expect(death, kOutInTurmoil);
      bench_.violated("L9 silent hosts",
                      fmt::format("{} still has {} in its view {} ms after it died", death.at->name,
                                  death.name, (bench_.world().now() - death.when) / Milliseconds(1)));
    });
  }
  void look() {
    const World& world = bench_.world();
    if (!world.whole()) ailed_ = world.ring_now();
    if (std::ranges::any_of(bench_.cluster.machines(),
                            [](const auto& m) { return m->host->write_takes > Duration{}; }))
      slow_disk_ = world.now();
    // What was late then may come now, from a host that has died meanwhile.
    if (world.ring_now() < ailed_ + kLatest) ailing_ = world.now();
    bench_.world().after(kLook, [this] { look(); });
  }

  // The ring's wait for `consensus` is added to both bounds. The longer one applies while other nodes come
  // and go, or a disk is slow or read-only. Neither applies during network faults or pauses.
  static constexpr Duration kOut = Seconds(2), kOutInTurmoil = Seconds(6), kLook = Milliseconds(200);
  Time last_change_{};                             // When a node last came or died.
  static constexpr Duration kLatest = Seconds(3);  // NetworkFaults::spike_most
  Time slow_disk_{Duration(-1)};                   // When one was last seen.
  Time ailing_{Duration(-1)};                      // When the network was last seen not to be whole.
  Time ailed_{-kLatest};                           // The same in ring time.
};

}  // namespace

std::unique_ptr<Checker> check_departures(Bench& bench) { return std::make_unique<Departures>(bench); }
std::unique_ptr<Checker> check_views(Bench& bench) { return std::make_unique<Views>(bench); }
std::unique_ptr<Checker> check_delivery(Bench& bench) { return std::make_unique<Deliveries>(bench); }

}  // namespace systole::sim
