// No two views that share no member are quorate at once, and quorum comes back when all are together: random
// clusters with random options, whose nodes are cut off, meet, restart, leave, stop while they change to
// another view, and hear the messages of an election at different times. Each node has its own judge and its
// own disk, which refuses at times. Not promised by two_node (its loser is fenced), nor for what an
// administrator sets.
#include <gtest/gtest.h>

#include <deque>
#include <random>

#include "membership/quorum/quorum.h"

namespace systole::membership {
namespace {

class World {
 public:
  World(std::uint64_t seed, ClusterConfig config)
      : random_(seed), config_(std::move(config)), nodes_(config_.nodes.size()) {
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      start(i);
      form({i}, {});
    }
    // Nodes that expect fewer than there are may only part once they know better.
    if (config_.quorum.expected_votes) together();
  }

  void step() {
    const std::size_t i = below(nodes_.size());
    switch (below(9)) {
      case 0:
      case 1:
        return split();
      case 2:
        said_ += fmt::format("restart {}\n", i + 1);
        nodes_[i].judge.reset();
        start(i);
        return form({i}, {});
      case 3:
        return leave(i);
      case 4:
        if (nodes_[i].judge) reload(nodes_[i].judge->view());
        return;
      case 5:
        nodes_[i].full = !nodes_[i].full;
        said_ += fmt::format("{}'s disk is {}\n", i + 1, nodes_[i].full ? "full" : "well");
        return;
      default:
        for (std::size_t n = below(20); n > 0; --n) hear(below(nodes_.size()));
    }
  }

  // Everybody runs, hears everybody, and has heard all.
  void together() {
    said_ += "together\n";
    std::vector<std::size_t> all;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      nodes_[i].full = false;
      if (!nodes_[i].judge) start(i);
      all.push_back(i);
    }
    form(all, {});
    settle();
  }
  // Until nobody has anything more to say.
  void settle() {
    for (bool heard = true; heard;) {
      heard = false;
      for (std::size_t i = 0; i < nodes_.size(); ++i) heard |= hear(i);
    }
  }

  // Empty: all is well.
  std::string rivals() const {
    for (const Node& a : nodes_) {
      for (const Node& b : nodes_) {
        if (!a.judge || !b.judge || !a.quorum.quorate || !b.quorum.quorate) continue;
        const auto& others = b.judge->view().members;
        const bool meet = std::ranges::any_of(a.judge->view().members, [&](const NodeLife& life) {
          return std::ranges::any_of(others, [&](const NodeLife& o) { return o.node == life.node; });
        });
        if (!meet) return said_;
      }
    }
    return "";
  }
  bool quorate(std::size_t i) const { return nodes_[i].quorum.quorate; }
  const std::string& said() const { return said_; }

 private:
  struct Message {
    NodeId sender{};
    std::optional<Electorate> proposal;
    std::uint32_t accepted = 0;
  };
  struct Node {
    std::optional<QuorumJudge> judge;
    Quorum quorum;
    std::string disk;
    bool full = false;         // The disk.
    std::size_t heard = 0;     // Messages of its view.
    std::uint32_t accept = 0;  // The view's proposal, once it is on disk.
  };

  std::size_t below(std::size_t bound) { return random_() % bound; }
  NodeId id(std::size_t i) const { return config_.nodes[i].id; }

  void store(Node& node) {
    if (!node.full) node.disk = to_text(node.judge->memory());
  }
  void start(std::size_t i) {
    Node& node = nodes_[i];
    node.quorum = {};
    node.judge.emplace(config_, node.disk.empty() ? QuorumMemory{} : parse_quorum_memory(node.disk).value());
  }

  // `left`: said goodbye. Some members may never come to install the view; they are formed into others next.
  void form(const std::vector<std::size_t>& members, const std::vector<NodeId>& left, bool all = true) {
    View view{{++sequence_, id(members.front())}, {}};
    ViewFacts facts;
    for (const std::size_t i : members) {
      view.members.push_back({id(i), Incarnation{1}});
      facts.add(nodes_[i].judge->facts());
    }
    facts.left_well = left;
    std::string text;
    for (const std::size_t i : members) {
      if (!all && below(2) == 0) continue;
      Node& node = nodes_[i];
      node.quorum = node.judge->judge(view, facts);
      node.heard = 0;
      node.accept = 0;
      store(node);
      text += fmt::format(" {}{}", i + 1, node.quorum.quorate ? "q" : "");
    }
    said_ += fmt::format("view {} of {}:{}\n", sequence_, members.size(), text);
  }

  void split() {
    const auto cut = [&](bool all) {
      std::map<std::size_t, std::vector<std::size_t>> parts;
      const std::size_t most = 1 + below(3);
      for (std::size_t i = 0; i < nodes_.size(); ++i) {
        if (nodes_[i].judge) parts[below(most)].push_back(i);
      }
      for (const auto& [number, members] : parts) form(members, {}, all);
    };
    if (below(3) == 0) cut(false);
    cut(true);
  }

  void leave(std::size_t i) {
    if (!nodes_[i].judge) return;
    said_ += fmt::format("{} leaves\n", i + 1);
    const RingId before = nodes_[i].judge->view().id;
    nodes_[i].judge.reset();
    nodes_[i].quorum = {};
    std::vector<std::size_t> rest;
    for (std::size_t k = 0; k < nodes_.size(); ++k) {
      if (nodes_[k].judge && nodes_[k].judge->view().id == before) rest.push_back(k);
    }
    if (!rest.empty()) form(rest, {id(i)});
  }

  // Every member reads corosync.conf again. It says the same, but perhaps for wait_for_all.
  void reload(const View& view) {
    said_ += fmt::format("reload in {}\n", view.id.sequence);
    if (below(2) == 0) config_.quorum.wait_for_all = !config_.quorum.wait_for_all.value_or(false);
    for (Node& node : nodes_) {
      if (!node.judge || node.judge->view().id != view.id) continue;
      const bool before = node.quorum.quorate;
      node.judge->set_config(config_);
      node.quorum = node.judge->again();
      EXPECT_TRUE(node.quorum.quorate || !before) << said_;
    }
  }

  // The next message of its view, or its own proposal where it is the one to make it. False: there is
  // nothing.
  bool hear(std::size_t i) {
    Node& node = nodes_[i];
    if (!node.judge) return false;
    const View& view = node.judge->view();
    std::deque<Message>& messages = messages_[view.id];
    if (node.accept > 0 && !node.full) {
      store(node);
      messages.push_back({id(i), {}, std::exchange(node.accept, 0)});
    }
    if (node.heard == messages.size()) {
      const auto election = node.judge->election();
      if (view.members.front().node != id(i) || !election) return false;
      messages.push_back({id(i), election->next});
    }
    const Message message = messages[node.heard++];
    if (message.proposal && node.judge->propose(*message.proposal)) {
      node.accept = message.proposal->round;
    } else if (message.accepted > 0 && node.judge->accept(message.sender, message.accepted)) {
      said_ += fmt::format("{} seats {}.{}\n", i + 1, view.id.sequence, message.accepted);
    }
    node.quorum = node.judge->again();
    store(node);
    return true;
  }

  std::mt19937_64 random_;
  ClusterConfig config_;
  std::vector<Node> nodes_;
  std::map<RingId, std::deque<Message>> messages_;
  std::uint64_t sequence_ = 0;
  std::string said_;
};

ClusterConfig random_config(std::uint64_t seed) {
  std::mt19937_64 random(seed);
  const auto chance = [&] { return random() % 2 == 0; };
  ClusterConfig config;
  const auto nodes = static_cast<std::uint32_t>(1 + random() % 8);
  QuorumOptions& q = config.quorum;
  q.wait_for_all = chance();
  q.last_man_standing = chance();
  q.auto_tie_breaker = chance();
  q.allow_downscale = chance();
  q.expected_votes_tracking = chance();
  q.tie_breaker = static_cast<QuorumOptions::TieBreaker>(random() % 3);
  q.tie_breaker_nodes = {NodeId{static_cast<std::uint32_t>(1 + random() % nodes)}, NodeId{1}};
  unsigned votes = 0;
  for (std::uint32_t i = 1; i <= nodes; ++i) {
    config.nodes.push_back(
        {NodeId{i}, fmt::format("n{}", i), {"x"}, q.last_man_standing ? 1U : 1U + unsigned(random() % 3)});
    votes += config.nodes.back().votes;
  }
  // Fewer than there are: what was seen is remembered.
  if ((q.allow_downscale || q.expected_votes_tracking) && chance())
    q.expected_votes = 1 + static_cast<unsigned>(random() % votes);
  return config;
}

TEST(QuorumSafety, NoTwoViewsApartAreQuorateAndQuorumComesBack) {
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    World world(seed, random_config(seed));
    for (int steps = 0; steps < 40; ++steps) {
      world.step();
      const std::string rivals = world.rivals();
      ASSERT_TRUE(rivals.empty()) << "seed " << seed << "\n" << rivals;
    }
    world.together();
    ASSERT_TRUE(world.quorate(0)) << "seed " << seed << "\n" << world.said();
  }
}

}  // namespace
}  // namespace systole::membership
