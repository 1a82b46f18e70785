#include "qdevice/votes/arbiter.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "membership/wire.h"

namespace systole::qdevice {
namespace {

// Without the vote of the arbitrator, which counts as one more node.
bool is_quorum(std::ptrdiff_t members, const std::vector<NodeId>& nodes) {
  return 2 * members > static_cast<std::ptrdiff_t>(nodes.size()) + 1;
}

}  // namespace

Arbiter::Arbiter(Settings settings, Time quiet_until)
    : settings_(std::move(settings)), quiet_until_(quiet_until) {}

Time Arbiter::lease_end(const NodeStatus& node) const {
  return node.heard + settings_.lease + settings_.lease / 10;  // Clocks drift.
}

bool Arbiter::fresh(Time now, const NodeStatus& node) const { return now < node.heard + settings_.lease / 4; }

Result<void> Arbiter::join(Time now, NodeLife life, const Settings& settings) {
  if (!contains(settings.rules.nodes, life.node))
    return fail(Errc::kDenied, "node {} is not in its own nodelist", raw(life.node));
  const auto known = known_.find(life.node);
  if (known != known_.end() && life.incarnation < known->second.life)
    return fail(Errc::kDenied,
                "node {} is known with a newer incarnation: another host claims to be this node",
                raw(life.node));
  Settings same = settings_;  // But for what goes with the nodelist: that may change while the others run.
  same.rules.nodes = settings.rules.nodes;
  same.breakup = settings.breakup;
  same.config_version = settings.config_version;
  same.changed = settings.changed;
  if (same != settings) {
    const bool alone = std::all_of(nodes_.begin(), nodes_.end(),
                                   [&](const auto& other) { return other.first == life.node; });
    if (!alone)
      return fail(Errc::kInvalidConfig,
                  "node {} has a different algorithm, tie_breaker or timeout than the connected nodes: copy "
                  "one corosync.conf to all nodes",
                  raw(life.node));
  }
  settings_.rules = settings.rules;
  settings_.lease = settings.lease;
  if (known != known_.end() &&
      known->second.life != life.incarnation) {  // What it was told in an earlier life ended with that.
    std::vector<RingId> rings;
    for (const auto& [ring, grant] : grants_) rings.push_back(ring);
    for (const RingId& ring : rings) release(now, life.node, ring);
  }
  std::uint64_t changed = settings.changed;
  if (known != known_.end() && known->second.configured == settings.rules.nodes) {
    // Who starts anew with the list that it had does not know how it came to it.
    changed = std::max(changed, known->second.changed);
  } else if (known != known_.end() && known->second.life == life.incarnation && changed == 0 &&
             settings.rules.nodes != in_force_.nodes) {
    // The running node has got a new quorum device, which has not seen the change.
    changed = this->changed() + 1;
  }
  known_[life.node] = {life.incarnation, settings.config_version, settings.rules.nodes, settings.breakup,
                       changed};
  nodes_[life.node] = {life, {}, NodeStatus::Told::kNothing, now, settings.rules.nodes, false};
  compare_nodelists();
  const bool room = has_room();
  if (!room) {
    known_.erase(life.node);
    nodes_.erase(life.node);
    compare_nodelists();
  }
  advance(now);
  if (!room)
    return fail(Errc::kDenied, "{} nodes of this cluster are already connected or known", known_.size());
  return {};
}

// A node may greet under any id that its own nodelist has: whoever does so must not cost the other clusters
// their time.
bool Arbiter::has_room() {
  if (known_.size() > membership::kMaxNodes) {
    std::erase_if(known_, [&](const auto& entry) {
      return !nodes_.contains(entry.first) && !contains(settings_.rules.nodes, entry.first);
    });
  }
  return known_.size() <= membership::kMaxNodes;
}

void Arbiter::remember(std::uint64_t config_version, const std::vector<NodeId>& nodes,
                       std::uint64_t changed) {
  for (const NodeId node : nodes) known_[node] = {Incarnation{}, config_version, nodes, kBreakup, changed};
  if (!known_.empty()) compare_nodelists();
}

std::uint64_t Arbiter::changed_to(const std::vector<NodeId>& nodes) const {
  std::uint64_t latest = 0;
  for (const auto& [id, known] : known_) {
    if (known.configured == nodes) latest = std::max(latest, known.changed);
  }
  return latest;
}

// Whether a is rather the newest nodelist than b.
bool Arbiter::prefers(const Backed& a, const Backed& b) const {
  if (a.first.config_version != b.first.config_version)
    return a.first.config_version > b.first.config_version;
  const auto weight = [&](const Backed& of, const Backed& other) {
    std::uint64_t changed = 0;
    std::size_t backers = 0;
    for (const NodeId id : of.second) {
      if (!nodes_.contains(id) && !contains(other.first.nodes, id)) continue;
      changed = std::max(changed, known_.at(id).changed);
      ++backers;
    }
    return std::tuple(changed, backers, of.first.nodes.size());
  };
  return weight(a, b) > weight(b, a);
}

// What a running ring has changed to is the cluster's. Any other list is that of nodes that have started with
// it: the file may have been copied to them before the cluster reads it, which runs on by the one in force.
// `running`: see there.
bool Arbiter::comes_from_the_cluster(const Backed& list, const std::set<NodeId>& running) const {
  if (in_force_.nodes.empty() || list.first.nodes == in_force_.nodes) return true;
  const auto of_cluster = [this](NodeId id) { return contains(in_force_.nodes, id); };
  const bool known = std::ranges::any_of(list.second, of_cluster);
  if (known && changed_to(list.first.nodes) > changed()) return true;
  // A node that was removed has no greater config_version.
  if (list.first.config_version <= in_force_.config_version && !known) return false;
  const bool another = std::ranges::none_of(list.first.nodes, of_cluster);  // Cluster, of the same name.
  if (another) return running.empty();
  const bool in_use = std::ranges::any_of(list.first.nodes, [&](NodeId id) { return running.contains(id); });
  return goes_on_alone(list) || (!in_use && !others_go_on_alone(list));
}

// Who still has the list in force, and is here or in the ring of a node that is.
std::set<NodeId> Arbiter::running() const {
  std::set<NodeId> found;
  for (const auto& [id, node] : nodes_) {
    if (node.configured != in_force_.nodes) continue;
    found.insert(id);
    if (node.report) found.insert(node.report->members.begin(), node.report->members.end());
  }
  std::erase_if(found, [this](NodeId id) {
    const auto known = known_.find(id);
    return known == known_.end() || known->second.configured != in_force_.nodes;
  });
  return found;
}

// Nodes with this list are a quorum by it without the arbitrator: nobody else may have the vote.
bool Arbiter::goes_on_alone(const Backed& list) const {
  return std::ranges::any_of(list.second, [&](NodeId id) {
    const auto node = nodes_.find(id);
    if (node == nodes_.end() || !node->second.report) return false;
    const auto together = std::ranges::count_if(node->second.report->members,
                                                [&](NodeId member) { return contains(list.second, member); });
    return is_quorum(together, list.first.nodes);
  });
}

// Those that are not with them may be a quorum by the list in force, though they are not heard here.
bool Arbiter::others_go_on_alone(const Backed& list) const {
  std::set<NodeId> with(list.second.begin(), list.second.end());
  for (const NodeId id : list.second) {
    const auto node = nodes_.find(id);
    if (node == nodes_.end() || !node->second.report) continue;
    with.insert(node->second.report->members.begin(), node->second.report->members.end());
  }
  const auto others = std::ranges::count_if(in_force_.nodes, [&](NodeId id) { return !with.contains(id); });
  return is_quorum(others, in_force_.nodes);
}

void Arbiter::compare_nodelists() {
  std::map<Nodelist, std::vector<NodeId>> lists;
  settings_.breakup = kBreakup;
  for (const auto& [id, known] : known_) {
    lists[{known.config_version, known.configured}].push_back(id);
    settings_.breakup = std::max(settings_.breakup, known.breakup);
  }
  const auto last =
      std::ranges::find_if(lists, [this](const Backed& list) { return list.first.nodes == in_force_.nodes; });
  const Backed* newest = last != lists.end() ? &*last : nullptr;
  const std::set<NodeId> by_it = running();
  for (const Backed& list : lists) {
    if (comes_from_the_cluster(list, by_it) && (newest == nullptr || prefers(list, *newest))) newest = &list;
  }
  if (newest == nullptr) newest = &*lists.begin();
  settings_.rules.nodes = newest->first.nodes;
  settings_.config_version = newest->first.config_version;
  // That of nodes that have merely started with it is the cluster's once it has the vote.
  const bool same = newest->first.nodes == in_force_.nodes;
  if (in_force_.nodes.empty() || same || changed_to(newest->first.nodes) > changed())
    in_force_ = newest->first;
  for (auto& [id, node] : nodes_) node.outdated = node.configured != newest->first.nodes;
}

void Arbiter::report(Time now, Report report) {
  const auto found = nodes_.find(report.node);
  if (found == nodes_.end()) return;
  NodeStatus& node = found->second;
  node.heard = now;
  const RingId ring = report.ring;
  if (!node.report || node.report->ring != ring) {
    node.told = NodeStatus::Told::kNothing;
    node.unconfirmed = now;
    std::vector<RingId> left;
    for (const auto& [other, grant] : grants_) {
      if (other < ring) left.push_back(other);  // It may be on its way into a later one.
    }
    node.report = std::move(report);
    for (const RingId& other : left) release(now, found->first, other);
    compare_nodelists();
  } else {
    node.report = std::move(report);
  }
  if (node.report->counts && node.told == NodeStatus::Told::kNothing) {
    Grant& grant = grants_[ring];
    grant.members = node.report->members;
    grant.told[found->first] = lease_end(node);
    grant.gone.erase(found->first);
    if (active_.empty()) active_ = grant.members;  // From before this arbitrator was restarted.
    node.told = NodeStatus::Told::kYes;
    node.presumed = true;
  }
  heard(now, found->first);
}

void Arbiter::heard(Time now, NodeId id) {
  const auto found = nodes_.find(id);
  if (found == nodes_.end()) return;
  NodeStatus& node = found->second;
  node.heard = now;
  if (node.report && node.told == NodeStatus::Told::kYes) {
    if (const auto grant = grants_.find(node.report->ring); grant != grants_.end())
      grant->second.told[id] = lease_end(node);
  }
  advance(now);
}

void Arbiter::released(Time now, NodeId id, const RingId& ring) {
  const auto found = nodes_.find(id);
  if (found == nodes_.end()) return;
  NodeStatus& node = found->second;
  const bool present = node.report && node.report->ring == ring;
  if (present) node.unconfirmed = now;
  if (!present || node.told != NodeStatus::Told::kYes) release(now, id, ring);
  advance(now);
}

void Arbiter::release(Time now, NodeId id, const RingId& ring) {
  const auto found = grants_.find(ring);
  if (found == grants_.end()) return;
  Grant& grant = found->second;
  const bool was_told = grant.told.erase(id) > 0;
  grant.gone.insert(id);
  if (grant.told.empty()) outlive(now, grant, was_told);
}

// Nobody is told any more. Members that have not said so may count, for a while, what they heard from others.
void Arbiter::outlive(Time now, Grant& grant, bool just_now) {
  const auto left = std::count_if(grant.members.begin(), grant.members.end(),
                                  [&](NodeId member) { return !grant.gone.contains(member); });
  const bool alone = grant.members.size() == 1;  // It heard it from nobody else.
  if (left == 0 || alone) {
    grant.until = now;
  } else if (just_now) {
    grant.until = std::max(grant.until, now + settings_.breakup);
  }
}

void Arbiter::leave(Time now, NodeId id) {
  if (nodes_.erase(id) > 0) compare_nodelists();
  advance(now);
}

void Arbiter::forget(Time now) {
  for (auto grant = grants_.begin(); grant != grants_.end();) {
    const auto ended = std::erase_if(grant->second.told, [&](const auto& told) {
      if (told.second > now) return false;
      // It may come back to life and beat again: what it was told is over.
      const auto node = nodes_.find(told.first);
      if (node != nodes_.end() && node->second.told == NodeStatus::Told::kYes) tell(node->second, false);
      return true;
    });
    if (ended > 0 && grant->second.told.empty()) outlive(now, grant->second, true);
    const bool over = grant->second.told.empty() && grant->second.until <= now;
    grant = over ? grants_.erase(grant) : std::next(grant);
  }
}

// Some node is well heard and still reports a ring that another has left: it will have another one soon.
bool Arbiter::settling(Time now) {
  const bool unsettled = std::any_of(nodes_.begin(), nodes_.end(), [&](const auto& entry) {
    const NodeStatus& node = entry.second;
    if (!node.report || !fresh(now, node)) return false;
    return std::any_of(node.report->members.begin(), node.report->members.end(), [&](NodeId member) {
      const auto other = nodes_.find(member);
      return other != nodes_.end() && other->second.report && other->second.report->ring > node.report->ring;
    });
  });
  if (!unsettled) settling_since_.reset();
  if (unsettled && !settling_since_) settling_since_ = now;
  return unsettled && now < *settling_since_ + settings_.lease;
}

bool Arbiter::free_for(const RingId& ring) const {
  return std::all_of(grants_.begin(), grants_.end(), [&](const auto& entry) {
    const auto& [other, grant] = entry;
    if (other == ring) return true;
    return ring > other && std::any_of(nodes_.begin(), nodes_.end(), [&](const auto& node) {
             return node.second.report && node.second.report->ring == ring &&
                    contains(entry.second.members, node.first);
           });
  });
}

void Arbiter::tell(NodeStatus& node, bool casts) {
  const auto told = casts ? NodeStatus::Told::kYes : NodeStatus::Told::kNo;
  // Its ring may count the vote by another member alone: it has to hear of it too, for when that one is lost.
  const bool news = std::exchange(node.presumed, false);
  if (std::exchange(node.told, told) == told && !news) return;
  out_.push_back({node.life.node, node.report->ring, casts});
  if (!casts) node.unconfirmed = now_ + settings_.lease + settings_.lease / 10;
}

void Arbiter::decide(Time now) {
  std::vector<Report> reports;
  std::size_t known = 0;
  for (const auto& [id, node] : nodes_) {
    if (!node.report || node.heard + settings_.lease <= now) continue;
    if (contains(settings_.rules.nodes, id)) ++known;
    if (node.outdated) continue;
    const Report& report = *node.report;
    const bool left = std::any_of(nodes_.begin(), nodes_.end(), [&](const auto& other) {
      return other.second.report && other.second.report->ring > report.ring &&
             contains(report.members, other.first);
    });
    if (!left || fresh(now, node)) reports.push_back(report);
  }
  if (known == settings_.rules.nodes.size()) all_heard_of_ = settings_.rules.nodes;
  if (now < quiet_until_ && all_heard_of_ != settings_.rules.nodes) return;
  if (settling(now)) return;
  winner_ = choose(settings_.rules, reports, active_);
  const bool free = winner_ && has_room_for(*winner_) && free_for(*winner_);
  for (auto& [id, node] : nodes_) {
    if (!node.report) continue;
    if (!winner_ || node.report->ring != *winner_ || node.outdated) {
      tell(node, false);
    } else if (free && now < lease_end(node) && now >= node.unconfirmed) {
      Grant& grant = grants_[*winner_];
      for (const NodeId member : node.report->members) {
        if (!contains(grant.members, member)) grant.members.push_back(member);
      }
      grant.told[id] = lease_end(node);
      grant.gone.erase(id);
      active_ = grant.members;
      in_force_ = {settings_.config_version, settings_.rules.nodes};
      tell(node, true);
    }
  }
}

void Arbiter::advance(Time now) {
  now_ = now;
  forget(now);
  decide(now);
}

std::vector<Arbiter::Vote> Arbiter::take() { return std::exchange(out_, {}); }

Time Arbiter::deadline() const {
  Time at = Time::max();
  const auto consider = [&](Time t) {
    if (t > now_) at = std::min(at, t);
  };
  for (const auto& [ring, grant] : grants_) {
    for (const auto& [node, end] : grant.told) consider(end);
    if (grant.told.empty()) consider(grant.until);
  }
  if (!nodes_.empty()) consider(quiet_until_);
  if (settling_since_) consider(*settling_since_ + settings_.lease);
  for (const auto& [id, node] : nodes_) {
    if (!node.report) continue;
    consider(node.unconfirmed);
    consider(node.heard + settings_.lease / 4);
    consider(node.heard + settings_.lease);
  }
  return at;
}

std::vector<Arbiter::NodeStatus> Arbiter::nodes() const {
  std::vector<NodeStatus> out;
  for (const auto& [id, node] : nodes_) out.push_back(node);
  return out;
}

}  // namespace systole::qdevice
