#include "qdevice/qnetd/clusters.h"

#include <algorithm>

#include "base/mutation.h"
#include "qdevice/qdevice.pb.h"
#include "qdevice/wire.h"

namespace systole::qdevice {
namespace {

constexpr Seconds kHelloWithin{10};
constexpr Seconds kCheck{1};
constexpr Seconds kLongestLease{120};

Duration with_drift(Duration lease) { return lease + lease / 10; }

}  // namespace

Clusters::Clusters(Time started, Logger log, Output output, Limits limits)
    : started_(started), log_(std::move(log)), output_(std::move(output)), limits_(limits) {}

void Clusters::opened(Time now, Connection connection, std::string address, std::string certified) {
  now_ = now;
  Client client{std::move(address), std::move(certified), {}, {}, now, now, 8.0 * limits_.messages};
  connections_[connection] = std::move(client);
  next_check_ = std::min(next_check_, now + kCheck);
}

void Clusters::received(Time now, Connection connection, std::string_view content) {
  now_ = now;
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return;
  Client& client = found->second;
  const double seconds = std::chrono::duration<double>(now - client.heard).count();
  client.budget = std::min(client.budget + seconds * limits_.messages, 8.0 * limits_.messages);
  client.heard = now;
  if (client.budget < 1) return refuse(connection, "it exceeded the message rate limit");
  client.budget -= 1;
  wire::ToArbiter message;
  if (content.size() > kMaxFrame || !message.ParseFromArray(content.data(), static_cast<int>(content.size())))
    return refuse(connection, "it sent an invalid message");
  take(now, connection, client, message);
}

void Clusters::take(Time now, Connection connection, Client& client, const wire::ToArbiter& message) {
  if (message.body_case() == wire::ToArbiter::kHello) return greet(now, connection, client, message.hello());
  const auto cluster = clusters_.find(client.cluster);
  if (client.cluster.empty() || cluster == clusters_.end())
    return refuse(connection, "it did not begin with the handshake");
  Arbiter& arbiter = cluster->second.arbiter;
  switch (message.body_case()) {
    case wire::ToArbiter::kReport: {
      auto report = read(message.report(), client.life.node);
      if (!report) return refuse(connection, report.error().message);
      if (!arbiter.has_room_for(report->ring))
        return refuse(connection, "its cluster has changed its membership too often recently");
      // Of before the start. Nobody else can have had the vote since: who counts it has not given it back.
      if (report->counts && !cluster->second.last) cluster->second.last = report->ring;
      arbiter.report(now, std::move(*report));
      break;
    }
    case wire::ToArbiter::kReleased:
      arbiter.released(now, client.life.node, read(message.released()));
      break;
    case wire::ToArbiter::kBeat:
      arbiter.heard(now, client.life.node);
      break;
    default:
      return refuse(connection, "it sent a message of an unknown type");
  }
  // What the cluster is told because of this comes before the answer: a lease grows only with what is said.
  const std::string name = client.cluster;
  settle(now, name);
  if (message.body_case() == wire::ToArbiter::kBeat && connections_.contains(connection)) {
    wire::FromArbiter answer;
    answer.mutable_beat()->set_number(message.beat().number());
    output_.send(connection, answer);
  }
}

void Clusters::greet(Time now, Connection connection, Client& client, const wire::Hello& hello) {
  if (!client.cluster.empty()) return refuse(connection, "it repeated the handshake");
  auto greeting = read(hello);
  if (!greeting) return refuse(connection, greeting.error().message);
  if (!client.certified.empty() && client.certified != greeting->cluster)
    return refuse(connection, fmt::format("its certificate is for cluster {}, but it claims to belong to {}",
                                          client.certified, greeting->cluster));
  auto found = clusters_.find(greeting->cluster);
  const bool is_new = found == clusters_.end();
  if (is_new) {
    if (clusters_.size() >= limits_.clusters)
      return refuse(connection, fmt::format("{} clusters are served already", clusters_.size()));
    found = clusters_.try_emplace(greeting->cluster, greeting->settings, started_ + with_drift(kLongestLease))
                .first;
    // Its votes of before the start are over by then.
    const Duration longer =
        greeting->settings.breakup - kBreakup;  // Members count it longer than who was told.
    const Duration quiet =
        mutation("leases-forgotten") ? Duration{} : with_drift(greeting->settings.lease) + longer;
    found->second.arbiter = Arbiter(greeting->settings, started_ + quiet);
    if (const auto known = away_.extract(greeting->cluster)) {
      const LastVote& vote = known.mapped();
      if (vote.ring.sequence > 0) found->second.last = vote.ring;
      found->second.arbiter.remember(vote.config_version, vote.nodes, vote.changed);
    }
  }
  Cluster& cluster = found->second;
  const NodeId node = greeting->life.node;
  if (auto joined = cluster.arbiter.join(now, greeting->life, greeting->settings); !joined) {
    if (is_new) put_away(found);
    return refuse(connection, joined.error().message);
  }
  // An older connection of the same node is half open.
  if (const auto old = cluster.connections.find(node);
      old != cluster.connections.end() && old->second != connection) {
    const Client& before = connections_.at(old->second);
    if (before.life != greeting->life && now - before.heard < greeting->settings.lease / 5)
      log_.error(
          "Two hosts claim to be node {} of cluster {}: {} and {}. Ignoring the one that started earlier. "
          "Give each cluster a unique cluster_name",
          raw(node), greeting->cluster, before.address, client.address);
    connections_.erase(old->second);
    output_.drop(old->second);
  }
  cluster.connections[node] = connection;
  client.cluster = greeting->cluster;
  client.life = greeting->life;
  log_.info("Node {} of cluster {} connected from {}", raw(node), client.cluster, client.address);
  wire::FromArbiter welcome;
  welcome.mutable_welcome();
  output_.send(connection, welcome);
  settle(now, greeting->cluster);
}

void Clusters::refuse(Connection connection, const std::string& why) {
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return;
  log_.warning(
      "refused {}{}: {}", found->second.address,
      found->second.cluster.empty()
          ? ""
          : fmt::format(" (node {} of cluster {})", raw(found->second.life.node), found->second.cluster),
      why);
  wire::FromArbiter refusal;
  refusal.set_refused(why);
  output_.send(connection, refusal);
  forget(now_, connection);
  output_.drop(connection);
}

void Clusters::closed(Time now, Connection connection) { forget(now, connection); }

void Clusters::forget(Time now, Connection connection) {
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return;
  const Client client = std::move(found->second);
  connections_.erase(found);
  const auto cluster = clusters_.find(client.cluster);
  if (client.cluster.empty() || cluster == clusters_.end()) return;
  const auto current = cluster->second.connections.find(client.life.node);
  if (current == cluster->second.connections.end() || current->second != connection) return;
  cluster->second.connections.erase(current);
  cluster->second.arbiter.leave(now, client.life.node);
  log_.info("Node {} of cluster {} disconnected", raw(client.life.node), client.cluster);
  settle(now, client.cluster);
}

// Rings that have the vote one after the other have growing sequences, though partitions count theirs each by
// itself: so whatever is begun with quorum can be told from what is older (activation tokens).
std::uint64_t Clusters::Cluster::after(const RingId& ring) {
  if (!last) {
    std::uint64_t highest = 0;
    for (const Arbiter::NodeStatus& node : arbiter.nodes()) {
      if (!node.report) continue;
      highest = std::max(highest, node.report->ring.sequence);
      const bool whole = node.report->members.size() >= arbiter.settings().rules.nodes.size();
      if (whole && node.report->ring == ring) last = ring;  // No other can be later.
    }
    if (!last) last = RingId{highest + kAhead, {}};
  }
  if (*last == ring) return 0;
  if (ring.sequence <= last->sequence) return last->sequence;
  rival = std::exchange(*last, ring).sequence;
  return 0;
}

LastVote Clusters::Cluster::last_vote() const {
  return {last.value_or(RingId{}), arbiter.in_force().config_version, arbiter.in_force().nodes,
          arbiter.changed()};
}

LastVotes Clusters::last_votes() const {
  LastVotes votes = away_;
  for (const auto& [name, cluster] : clusters_) votes[name] = cluster.last_vote();
  return votes;
}

// Tells a cluster's nodes what its arbiter has to say, and remembers when to look again.
void Clusters::settle(Time now, const std::string& name) {
  const auto found = clusters_.find(name);
  if (found == clusters_.end()) return;
  Cluster& cluster = found->second;
  for (const Arbiter::Vote& vote : cluster.arbiter.take()) {
    const auto to = cluster.connections.find(vote.to);
    if (to == cluster.connections.end()) continue;
    const std::uint64_t after = vote.casts ? cluster.after(vote.ring) : 0;
    log_.notice(
        "Cluster {}: vote for node {} {} in ring {}.{}{}", name, raw(vote.to),
        after > 0    ? "deferred (it must form a newer ring)"
        : vote.casts ? "granted"
                     : "denied",
        raw(vote.ring.representative), vote.ring.sequence,
        cluster.arbiter.outdated(vote.to)
            ? ": its nodelist is not the newest. Copy corosync.conf to it; if it has the newest, raise "
              "config_version"
            : "");
    wire::FromArbiter message;
    write(vote.ring, *message.mutable_vote()->mutable_ring());
    message.mutable_vote()->set_casts(vote.casts && after == 0);
    message.mutable_vote()->set_after(after);
    if (vote.casts && after == 0) message.mutable_vote()->set_rival(cluster.rival);
    output_.send(to->second, message);
  }
  if (cluster.due != Time::max()) due_.erase({cluster.due, name});
  cluster.due = cluster.arbiter.deadline();
  if (cluster.due == Time::max() && cluster.arbiter.empty()) {
    const Time quiet = started_ + with_drift(kLongestLease);
    if (now > quiet) return put_away(found);
    cluster.due = quiet + Seconds(1);
  }
  if (cluster.due != Time::max()) due_.insert({cluster.due, name});
}

void Clusters::put_away(std::map<std::string, Cluster>::iterator cluster) {
  LastVote vote = cluster->second.last_vote();
  if (!vote.nodes.empty() && away_.size() < limits_.clusters) away_[cluster->first] = std::move(vote);
  clusters_.erase(cluster);
}

Time Clusters::deadline() const {
  return std::min(next_check_, due_.empty() ? Time::max() : due_.begin()->first);
}

void Clusters::advance(Time now) {
  now_ = now;
  while (!due_.empty() && due_.begin()->first <= now) {
    const std::string name = due_.begin()->second;
    clusters_.at(name).arbiter.advance(now);
    settle(now, name);
  }
  if (next_check_ > now) return;
  std::vector<std::pair<Connection, const char*>> silent;
  for (const auto& [connection, client] : connections_) {
    if (client.cluster.empty() && client.opened + kHelloWithin <= now)
      silent.emplace_back(connection, "it did not complete the handshake");
    else if (!client.cluster.empty() &&
             client.heard + clusters_.at(client.cluster).arbiter.settings().lease <= now)
      silent.emplace_back(connection, "it sent nothing within the timeout");
  }
  for (const auto& [connection, why] : silent) refuse(connection, why);
  next_check_ = connections_.empty() ? Time::max() : now + kCheck;
}

bool Clusters::greeted(Connection connection) const {
  const auto found = connections_.find(connection);
  return found != connections_.end() && !found->second.cluster.empty();
}

std::size_t Clusters::clusters() const {
  return static_cast<std::size_t>(std::count_if(clusters_.begin(), clusters_.end(), [](const auto& entry) {
    return !entry.second.connections.empty();
  }));
}

namespace {

std::string numbers(const std::vector<NodeId>& nodes) {
  std::string text;
  for (const NodeId node : nodes) text += fmt::format("{}{}", text.empty() ? "" : ", ", raw(node));
  return text;
}

std::string algorithm_text(const Rules& rules) {
  switch (rules.algorithm) {
    case Rules::Algorithm::kFfsplit:
      return std::string("Fifty-Fifty split") + (rules.keep_active ? " (KAP Tie-breaker)" : "");
    case Rules::Algorithm::kLms:
      return "LMS";
    case Rules::Algorithm::kTest:
      break;
  }
  return "Test";
}

std::string tie_text(const Rules& rules) {
  switch (rules.tie_breaker) {
    case Rules::TieBreaker::kLowest:
      return "Node with lowest node ID";
    case Rules::TieBreaker::kHighest:
      return "Node with highest node ID";
    case Rules::TieBreaker::kNode:
      break;
  }
  return fmt::format("Node with node ID {}", raw(rules.tie_breaker_node));
}

const char* vote_text(Arbiter::NodeStatus::Told told) {
  using Told = Arbiter::NodeStatus::Told;
  return told == Told::kYes ? "ACK (ACK)" : told == Told::kNo ? "NACK (NACK)" : "Wait for reply (No change)";
}

}  // namespace

std::string Clusters::list(Time now, const std::string& only, bool verbose) const {
  std::string text;
  for (const auto& [name, cluster] : clusters_) {
    if ((!only.empty() && only != name) || cluster.connections.empty()) continue;
    const Rules& rules = cluster.arbiter.settings().rules;
    text += fmt::format("Cluster \"{}\":\n    Algorithm:\t\t{}\n    Tie-breaker:\t{}\n", name,
                        algorithm_text(rules), tie_text(rules));
    for (const Arbiter::NodeStatus& node : cluster.arbiter.nodes()) {
      const auto connection = cluster.connections.find(node.life.node);
      if (connection == cluster.connections.end()) continue;
      text += fmt::format("    Node ID {}:\n        Client address:\t\t{}\n", raw(node.life.node),
                          connections_.at(connection->second).address);
      if (verbose)
        text += fmt::format("        HB interval:\t\t{}ms\n", to_ms(cluster.arbiter.settings().lease) / 10);
      text += fmt::format("        Configured node list:\t{}{}\n", numbers(node.configured),
                          node.outdated ? " (not the newest: no vote)" : "");
      if (node.report) {
        if (verbose)
          text += fmt::format("        Ring ID:\t\t{:x}.{:x}\n", raw(node.report->ring.representative),
                              node.report->ring.sequence);
        text += fmt::format("        Membership node list:\t{}\n", numbers(node.report->members));
        if (node.report->heuristics != Heuristics::kNone)
          text += fmt::format("        Heuristics:\t\t{}\n", node.report->heuristics == Heuristics::kPassed
                                                                 ? "Pass (membership: Pass)"
                                                                 : "Fail (membership: Fail)");
      }
      if (verbose) text += fmt::format("        Last heard:\t\t{}ms ago\n", to_ms(now - node.heard));
      text += fmt::format("        Vote:\t\t\t{}\n", vote_text(node.told));
    }
  }
  return text;
}

}  // namespace systole::qdevice
