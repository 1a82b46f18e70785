#include "membership/node/change_rules.h"

#include <algorithm>

#include "membership/config/nodelist.h"
#include "membership/config/roster.h"

namespace systole::membership {
namespace {

// What changes of the votes, but for those of nodes that come and go. Empty: nothing.
std::string changed_votes(const ClusterConfig& now, const ClusterConfig& next) {
  const QuorumOptions &a = now.quorum, &b = next.quorum;
  const bool with_nodes = a.expected_votes && b.expected_votes &&
                          *a.expected_votes + votes_of(next) == *b.expected_votes + votes_of(now);
  if (a.expected_votes != b.expected_votes && !with_nodes) return "expected_votes";
  if (a.two_node != b.two_node) return "two_node";
  for (const ConfiguredNode& node : next.nodes) {
    const ConfiguredNode* before = now.find(node.id);
    if (before != nullptr && before->votes != node.votes) return fmt::format("{}'s quorum_votes", node.name);
  }
  return "";
}

// Votes that are added, and those that are removed while they are counted.
unsigned moved_votes(const ClusterConfig& now, const ClusterConfig& next, const QuorumJudge& judge) {
  unsigned moved = 0;
  for (const ConfiguredNode& node : next.nodes) {
    const ConfiguredNode* before = now.find(node.id);
    const unsigned had = before != nullptr ? before->votes : 0;
    moved += std::max(had, node.votes) - std::min(had, node.votes);
  }
  for (const ConfiguredNode& node : now.nodes) {
    if (next.find(node.id) == nullptr && !judge.misses_nobody()) moved += node.votes;
  }
  return moved;
}

// As set_expected_votes().
Result<void> keeps_quorum(const ClusterConfig& next, QuorumJudge judge, bool without_ties) {
  judge.rest_ties(without_ties);
  if (without_ties && !judge.again().quorate)
    return fail(Errc::kInvalidConfig,
                "only half of the votes are present, and the tie breaker is suspended while nodes are added "
                "or removed: start other nodes first. If they are certainly down, run `corosync-quorumtool "
                "-e VOTES` with the votes present, then reload");
  judge.set_config(next);
  const Quorum then = judge.again();
  if (then.quorate) return {};
  return fail(Errc::kInvalidConfig,
              "the present nodes would lose their quorum: {} votes would be needed, and they have {}. First "
              "start the missing nodes, or remove those that are gone for good",
              then.threshold, then.votes);
}

// With quorum.
Result<void> may_move_votes(const ClusterConfig& now, const ClusterConfig& next, const QuorumJudge& judge) {
  // Some members may miss the change, if the ring breaks up at that moment. Majorities of totals that differ
  // by one vote always share a node; those of others need not. A node that is alone parts from nobody.
  if (judge.view().members.size() > 1 && moved_votes(now, next, judge) > 1)
    return fail(Errc::kInvalidConfig,
                "one vote at most can be added or removed at a time: add or remove one node after the other, "
                "with a reload for each. Nodes that are certainly down can be removed together after "
                "`corosync-quorumtool -e VOTES` with the votes present");
  // The only node of a cluster hears those that are added once it lists them, and waits for them without
  // quorum.
  const bool first_added = now.nodes.size() == 1 && next.nodes.size() > 1;
  if (!first_added)
    if (auto kept = keeps_quorum(next, judge, ties_must_rest(next, judge)); !kept) return kept;
  const std::string what = changed_votes(now, next);
  if (what.empty()) return {};
  // Who is cut off goes on counting by the votes that it knows, with others that go over to it.
  for (const ConfiguredNode& node : next.nodes) {
    const bool here =
        std::ranges::any_of(judge.view().members, [&](NodeLife life) { return life.node == node.id; });
    if (!here && now.find(node.id) != nullptr)
      return fail(
          Errc::kInvalidConfig,
          "{} cannot change while {} is not a member: start it, or remove it from corosync.conf first", what,
          node.name);
  }
  return {};
}

// Without quorum nothing changes that could give it. `others`: nodes that run are heard, but not in the view.
Result<void> keeps_quorum_away(const ClusterConfig& now, const ClusterConfig& next, QuorumJudge judge,
                               bool others) {
  std::string what = changed_votes(now, next);
  const auto listed = [](const ClusterConfig& config) {
    return [&config](const ConfiguredNode& node) { return config.find(node.id) != nullptr; };
  };
  if (!std::ranges::all_of(next.nodes, listed(now)) || !std::ranges::all_of(now.nodes, listed(next)))
    what = "the nodelist";
  const auto waits = [](const QuorumOptions& q) { return q.wait_for_all.value_or(q.two_node); };
  const bool waits_no_more = waits(now.quorum) && !waits(next.quorum);
  if (what.empty() && !waits_no_more) return {};
  // Not to be restarted either: it would read the new file and wait no more.
  if (what.empty())
    return fail(Errc::kInvalidConfig, "wait_for_all cannot be switched off without quorum: {}",
                others ? "other nodes run"
                       : "the other nodes may have it. If they are certainly down, run `corosync-cmapctl -s "
                         "quorum.cancel_wait_for_all u8 1`, then reload");
  if (others)
    return fail(
        Errc::kInvalidConfig,
        "{} cannot change without quorum, and other nodes run: restart this node's daemon, which then "
        "reads the new corosync.conf",
        what);
  if (judge.cancel_wait_for_all() && judge.again().quorate)
    return fail(
        Errc::kInvalidConfig,
        "{} cannot change while wait_for_all is still waiting for nodes: start the missing ones. If they are "
        "certainly down, run `corosync-cmapctl -s quorum.cancel_wait_for_all u8 1`, then reload",
        what);
  return fail(Errc::kInvalidConfig,
              "{} cannot change without quorum: the other nodes may have it. If they are certainly down, run "
              "`corosync-quorumtool -e VOTES` with the votes present, then reload",
              what);
}

// votequorum(5): only votes, expected_votes, two_node and wait_for_all change at run time. Two sides that go
// by different rules could both have a quorum.
Result<void> may_change_quorum(const ClusterConfig& now, const ClusterConfig& next) {
  const QuorumOptions &a = now.quorum, &b = next.quorum;
  const auto fixed = [&](const char* key) {
    return fail(
        Errc::kInvalidConfig,
        "{} cannot change while the cluster runs: stop all nodes, change it in each corosync.conf, and "
        "start them",
        key);
  };
  if (a.enabled != b.enabled) return fixed("quorum.provider");
  if (a.last_man_standing != b.last_man_standing) return fixed("last_man_standing");
  if (a.auto_tie_breaker != b.auto_tie_breaker) return fixed("auto_tie_breaker");
  if (a.tie_breaker != b.tie_breaker || a.tie_breaker_nodes != b.tie_breaker_nodes)
    return fixed("auto_tie_breaker_node");
  if (a.allow_downscale != b.allow_downscale) return fixed("allow_downscale");
  if (a.expected_votes_tracking != b.expected_votes_tracking) return fixed("expected_votes_tracking");
  return {};
}

bool has_address(const ClusterConfig& config, NodeId id, unsigned link, const std::string& address) {
  const ConfiguredNode* node = config.find(id);
  return node != nullptr && link < node->addresses.size() && node->addresses[link] == address;
}

// Whether two nodes hear each other by this link though only one of them has made the change.
bool stays_the_same(const ClusterConfig& now, const ClusterConfig& next, unsigned link,
                    const ConfiguredNode& a, const ConfiguredNode& b) {
  const Transport transport = now.transport_of(link);
  return has_address(next, a.id, link, a.addresses[link]) &&
         has_address(next, b.id, link, b.addresses[link]) && next.port_of(link) == now.port_of(link) &&
         next.transport_of(link) == transport &&
         (transport == Transport::kUnicast || next.group_address(link) == now.group_address(link));
}

// This host has no such address, as resolve_bindings() found.
bool lacks_address(const ClusterConfig& config, unsigned link) {
  const auto own = config.local.find(link);
  return own != config.local.end() && own->second.address.empty();
}

// An address that was used may come back. A new one that is not here is a mistake that would cut this node
// off.
Result<void> has_new_addresses(const ClusterConfig& now, const ClusterConfig& next, NodeId self) {
  const ConfiguredNode* own = next.find(self);
  for (unsigned link = 0; link < own->addresses.size(); ++link) {
    const std::string& address = own->addresses[link];
    if (lacks_address(next, link) && !has_address(now, self, link, address))
      return fail(
          Errc::kInvalidConfig,
          "this host does not have the address {} (ring{}_addr): correct it, or bring the interface up "
          "first",
          address, link);
  }
  return {};
}

// Neither device votes during the change, so the nodes' own votes have to be enough at each of its steps.
Result<void> outlasts_device_change(const ClusterConfig& next, QuorumJudge judge) {
  if (!judge.quorate()) return {};
  judge.forget_device_votes();
  judge.set_config(next);
  const CountedDevice wanted = device_of(next), counted = judge.counted_device();
  for (const CountedDevice& step : {counted, counted.towards(wanted), wanted}) {
    judge.count_by(step);
    const Quorum then = judge.again();
    if (then.quorate) continue;
    return fail(Errc::kInvalidConfig,
                "the nodes would lose their quorum until the new quorum device votes: {} votes would be "
                "needed, and they have {}. {}",
                then.threshold, then.votes,
                next.nodes.size() == 1
                    ? "Add a second node first, or restart this node with the new corosync.conf"
                    : "Give the device fewer votes than the nodes have together, and check expected_votes");
  }
  return {};
}

}  // namespace

const ConfiguredNode* first_absent(const ClusterConfig& config, const View& view) {
  for (const ConfiguredNode& node : config.nodes)
    if (std::ranges::count(view.members, node.id, &NodeLife::node) == 0) return &node;
  return nullptr;
}

Result<void> may_change_device(const ClusterConfig& now, const ClusterConfig& next, const View& view) {
  const CountedDevice from = device_of(now), to = device_of(next);
  const bool same_nodes = std::ranges::equal(now.nodes, next.nodes, [](const auto& one, const auto& other) {
    return one.id == other.id && one.votes == other.votes;
  });
  if (!same_nodes && from.name == to.name && now.quorum.device == next.quorum.device)
    return fail(Errc::kInvalidConfig,
                "the quorum device's votes would change from {} to {}, because their default depends on the "
                "number of nodes: write  votes: {}  into the device section of corosync.conf on all nodes",
                from.votes, to.votes, from.votes);
  if (to.name == CountedDevice::kDisk)
    return fail(
        Errc::kInvalidConfig,
        "a quorum disk cannot be added or changed while the cluster runs: restart all nodes for that");
  if (!same_nodes)
    return fail(Errc::kInvalidConfig,
                "the quorum device and the nodes cannot change in one reload: change one after the other");
  if (from.name == to.name && from.votes != to.votes)
    return fail(
        Errc::kInvalidConfig,
        "the arbitrator's votes cannot change from {} to {} in one reload. Remove the arbitrator, and "
        "then add it with the new votes",
        from.votes, to.votes);
  if (next.quorum.allow_downscale)
    return fail(
        Errc::kInvalidConfig,
        "with allow_downscale, the quorum device cannot change while the cluster runs: stop all nodes "
        "for that");
  if (const unsigned all = votes_of(next) + to.votes; next.quorum.expected_votes.value_or(all) != all)
    return fail(Errc::kInvalidConfig,
                "expected_votes is {}, but there would be {} votes with {}: correct it, or leave it out",
                *next.quorum.expected_votes, all, describe(to));
  if (const ConfiguredNode* absent = first_absent(now, view))
    return fail(Errc::kInvalidConfig,
                "the quorum device cannot change while {} is not a member: start it with the new "
                "corosync.conf, or remove it from the cluster first",
                absent->name);
  return {};
}

// By what the view counts, which is the same at all members: some may have made this change before.
bool ties_must_rest(const ClusterConfig& next, const QuorumJudge& judge) {
  if (!next.quorum.auto_tie_breaker || !judge.quorate() || judge.view().members.size() < 2) return false;
  QuorumJudge then = judge;
  then.set_config(next);
  return then.own_votes() != judge.listed_votes();
}

// What must not change while the ring runs.
Result<void> may_change(const ClusterConfig& now, const ClusterConfig& next, const QuorumJudge& judge,
                        NodeId self, bool others) {
  const auto refuse = [](const std::string& why) { return fail(Errc::kInvalidConfig, "{}", why); };
  if (next.totem.cluster_name != now.totem.cluster_name)
    return refuse("cluster_name cannot change while the cluster runs: stop all nodes for that");
  // This node would store the next new key where its next start does not look for it.
  if (next.totem.keyfile != now.totem.keyfile)
    return refuse(fmt::format(
        "keyfile cannot change from {} to {} while this node runs: copy the key there and restart the nodes "
        "one after another, or put the old path back",
        now.totem.keyfile, next.totem.keyfile));
  if (next.provider != now.provider) return refuse("systole.provider cannot change while the cluster runs");
  const auto name = [&now](NodeId id) {
    const ConfiguredNode* node = now.find(id);
    return node != nullptr ? node->name : fmt::format("node {}", raw(id));
  };
  for (const NodeLife& member : judge.view().members) {
    if (next.find(member.node) == nullptr)
      return refuse(fmt::format("{} is removed, but still running: stop it first", name(member.node)));
  }
  const ConfiguredNode* own = next.find(self);
  if (own == nullptr) return refuse(fmt::format("{} is still running: stop it first", name(self)));
  if (own->name != name(self))
    return refuse(fmt::format("{} cannot change its name while it runs", name(self)));
  if (auto here = has_new_addresses(now, next, self); !here) return here;
  if (auto rules = may_change_quorum(now, next); !rules) return rules;
  if (!same_device_section(now, next))
    return may_change_device(now, next, judge.view()).and_then([&] {
      return outlasts_device_change(next, judge);
    });
  if (only_discovers(now, next)) return {};
  return judge.quorate() ? may_move_votes(now, next, judge) : keeps_quorum_away(now, next, judge, others);
}

Result<std::optional<ClusterConfig>> first_step(const ClusterConfig& now, const ClusterConfig& next,
                                                QuorumJudge judge, NodeId self, bool others) {
  const auto at_once = may_change(now, next, judge, self, others);
  if (at_once) return std::nullopt;
  const auto is_removed = [&next](const ConfiguredNode& node) { return next.find(node.id) == nullptr; };
  if (std::ranges::count_if(now.nodes, is_removed) < 2) return fail(at_once.error());
  ClusterConfig step = now;
  const auto removed = std::ranges::find_if(step.nodes, is_removed);
  // expected_votes follows the removed nodes if it does so in the new file.
  if (auto& expected = step.quorum.expected_votes;
      expected && next.quorum.expected_votes && *next.quorum.expected_votes + removed->votes <= *expected)
    *expected -= removed->votes;
  step.nodes.erase(removed);
  if (!may_change(now, step, judge, self, others)) return fail(at_once.error());
  judge.set_config(step);
  judge.again();
  if (const auto rest = first_step(step, next, judge, self, others); !rest) return fail(rest.error());
  return step;
}

// Who misses the last word of a change stays with the old addresses, and no later view would mend that: none
// would hear the other.
Result<void> keeps_links(const ClusterConfig& now, const ClusterConfig& next, const View& view, NodeId self,
                         const std::function<bool(NodeId, unsigned link)>& is_up) {
  const ConfiguredNode& own = *now.find(self);
  for (const NodeLife& member : view.members) {
    const ConfiguredNode* node = now.find(member.node);
    if (node == nullptr || member.node == self) continue;
    bool some_change = false, one_stays = false;
    for (unsigned link = 0; link < std::min(own.addresses.size(), node->addresses.size()); ++link) {
      if (own.addresses[link].empty() || node->addresses[link].empty()) continue;
      const bool same = stays_the_same(now, next, link, own, *node);
      some_change |= !same;
      one_stays |= same && is_up(member.node, link);
    }
    if (some_change && !one_stays)
      return fail(
          Errc::kInvalidConfig,
          "every working link to {} would change, so a node that missed the change would be cut off: change "
          "one link after the other, with a reload for each. If there is only one, add the new network as a "
          "second link, and remove the old one once `corosync-cfgtool -s` shows the new one connected",
          node->name);
  }
  return {};
}

}  // namespace systole::membership
