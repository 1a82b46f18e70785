// Quorum, the ring and its links, as this node sees them.
#include <algorithm>

#include "web/metrics/collectors.h"

namespace systole::web {
namespace {

using Link = cli::ClusterInfo::Link;

double from_microseconds(std::uint64_t us) { return static_cast<double>(us) / 1e6; }

// A ring is healthy if its links to all members are up.
void collect_rings(Exposition& out, const cli::ClusterInfo& info) {
  std::map<std::uint32_t, std::pair<std::string, bool>> rings;
  if (const auto* local = info.find(info.local_id))
    for (std::uint32_t number = 0; number < local->addresses.size(); ++number)
      if (!local->addresses[number].empty()) rings[number] = {local->addresses[number], true};
  for (const Link& link : info.links) {
    const auto* peer = info.find(link.peer);
    rings.try_emplace(link.link, link.local, true).first->second.second &=
        link.up || peer == nullptr || !peer->member;
  }
  Metric& healthy = out.gauge("ha_cluster_corosync_rings", "1 if this network reaches every member.");
  const std::string ring_id = fmt::format("{}.{:x}", info.ring_representative, info.ring_sequence);
  for (const auto& [number, ring] : rings)
    healthy.add_flag({{"address", ring.first},
                      {"node_id", std::to_string(info.local_id)},
                      {"number", std::to_string(number)},
                      {"ring_id", ring_id}},
                     ring.second);
  out.gauge("ha_cluster_corosync_ring_errors", "The number of faulty rings.")
      .add({}, static_cast<double>(
                   std::ranges::count_if(rings, [](const auto& ring) { return !ring.second.second; })));
}

void collect_links(Exposition& out, const cli::ClusterInfo& info) {
  Metric& up = out.gauge("systole_link_up", "1 if the link to the peer works in both directions.");
  Metric& latency = out.gauge("systole_link_round_trip_seconds", "The link's smoothed round-trip time.");
  Metric& loss =
      out.gauge("systole_link_loss_ratio", "The share of the link's last heartbeats that were lost.");
  Metric& downs = out.counter("systole_link_failures_total", "How often the link went down.");
  Metric& sent = out.counter("systole_link_sent_bytes_total", "Bytes sent over the link.");
  Metric& received = out.counter("systole_link_received_bytes_total", "Bytes received over the link.");
  for (const Link& link : info.links) {
    const auto* node = info.find(link.peer);
    const std::string number = std::to_string(link.link),
                      peer = node != nullptr ? node->name : std::to_string(link.peer);
    const Metric::Labels labels = {{"link", number}, {"peer", peer}};
    up.add_flag(labels, link.up);
    if (link.latency_us != 0) latency.add(labels, from_microseconds(link.latency_us));
    loss.add(labels, link.loss);
    downs.add(labels, link.downs);
    sent.add(labels, static_cast<double>(link.tx_data.bytes + link.tx_link.bytes));
    received.add(labels, static_cast<double>(link.rx_data.bytes + link.rx_link.bytes));
  }
}

void collect_counters(Exposition& out, const cli::ClusterInfo& info) {
  constexpr std::string_view kRefused = "frames_refused_";
  static const std::map<std::string, std::string_view> kHelp = {
      {"messages_sent", "Messages that this node sent to the ring."},
      {"messages_delivered", "Messages that the ring delivered to this node."},
      {"retransmits", "Packets that this node sent again."},
      {"token_losses", "How often the token was lost."},
      {"views", "Memberships that this node installed."},
      {"consensus_timeouts", "How often the nodes did not agree on a membership in time."}};
  Metric& refused = out.counter("systole_ring_refused_frames_total", "Frames that were refused.");
  for (const auto& [name, count] : info.counters) {
    if (name.starts_with(kRefused))
      refused.add({{"reason", std::string_view(name).substr(kRefused.size())}}, static_cast<double>(count));
    if (const auto help = kHelp.find(name); help != kHelp.end())
      out.counter("systole_ring_" + name + "_total", help->second).add({}, static_cast<double>(count));
  }
}

}  // namespace

void collect_quorum(Exposition& out, const cli::ClusterInfo& info) {
  out.gauge("systole_info", "Always 1; the labels name the cluster, this node and the DC.")
      .add({{"cluster", info.cluster_name}, {"dc", info.dc}, {"node", info.local_node}}, 1);
  out.gauge("ha_cluster_corosync_quorate", "1 if this partition has quorum.").add_flag({}, info.quorate);
  Metric& votes = out.gauge("ha_cluster_corosync_quorum_votes", "The votes that quorum is computed from.");
  votes.add({{"type", "expected_votes"}}, info.expected_votes);
  votes.add({{"type", "highest_expected"}}, info.expected_votes);
  votes.add({{"type", "total_votes"}}, info.votes);
  votes.add({{"type", "quorum"}}, info.threshold);
  Metric& members =
      out.gauge("ha_cluster_corosync_member_votes", "The votes of each member of this partition.");
  for (const cli::ClusterInfo::Node& node : info.nodes)
    if (node.member)
      members.add({{"local", node.local ? "true" : "false"},
                   {"node", node.name},
                   {"node_id", std::to_string(node.id)}},
                  node.votes);
  if (info.device_votes > 0)
    out.gauge("systole_quorum_device_voting", "1 if the quorum device votes for this partition.")
        .add_flag({}, info.device_casts);
}

void collect_ring(Exposition& out, const cli::ClusterInfo& info) {
  collect_rings(out, info);
  collect_links(out, info);
  collect_counters(out, info);
  out.gauge("systole_ring_token_rotation_seconds", "The token's smoothed time for one round.")
      .add({}, from_microseconds(info.token_rotation_us));
  out.gauge("systole_ring_worst_delay_seconds",
            "The longest delay of the ring's thread since the daemon started.")
      .add({}, from_microseconds(info.worst_delay_us));
  Metric& clocks =
      out.gauge("systole_clock_offset_seconds", "How far the node's clock is ahead of this node's.");
  for (const auto& [node, ms] : info.clock_ahead_ms)
    clocks.add({{"node", node}}, static_cast<double>(ms) / 1000);
}

}  // namespace systole::web
