#include "pengine/observed/membership.h"

#include "cib/document/values.h"
#include "pengine/observed/changes.h"

namespace systole::pengine::engine {
namespace {

// The layers of a node's membership. Newer releases write times where older ones wrote words.
struct Membership {
  explicit Membership(pugi::xml_node xml)
      : reported(xml.attribute("in_ccm")),
        join(xml.attribute("join").value()),
        expected(std::string_view(xml.attribute("expected").value()) == "member") {
    const std::string_view ring = xml.attribute("in_ccm").value(), daemon = xml.attribute("crmd").value();
    if (!cib::parse_boolean(ring))
      since = std::clamp<std::int64_t>(parse_int(ring).value_or(0), 0, std::int64_t{1} << 32);
    in_ring = cib::is_true(ring) || since > 0;
    running = daemon == "online" || parse_int(daemon).value_or(0) > 0;
  }

  bool reported;
  std::string_view join;
  bool expected;
  bool in_ring = false, running = false;
  std::int64_t since = 0;
};

bool is_nonzero(std::string_view value) { return cib::is_true(value) || parse_int(value).value_or(0) != 0; }

// Without fencing, whoever is not a full member counts as running nothing.
void judge_without_fencing(const Membership& m, NodeState& state) {
  state.online = m.in_ring && m.running && m.join == "member";
  if (m.in_ring && !m.running && m.expected && !state.shutting_down)
    mark_unclean(state, FenceCause::kLost, "its cluster daemon ended unexpectedly");
}

// Why a node that has not asked to leave has to be fenced; empty if it need not.
std::string_view fault_of(const Membership& m) {
  if (!m.reported) return "it has not been seen since the cluster started";
  if (m.join == "banned") return "it was refused when it tried to join";
  if (!m.expected) return {};
  if (!m.in_ring) return "it left the cluster unexpectedly";
  if (!m.running) return "its cluster daemon ended unexpectedly";
  return m.join == "member" || m.join == "pending" || m.join == "down"
             ? ""
             : "it is unknown whether it has joined";
}

void judge_with_fencing(const Configuration& config, const Node& node, const Membership& m, NodeState& state,
                        std::optional<WallTime>& recheck_by) {
  state.online = state.shutting_down ? m.running : m.in_ring;
  if (state.shutting_down) return;
  const bool down = m.reported && !m.in_ring && !m.running;
  if (is_nonzero(node.attributes.get("terminate"))) {
    if (!down || m.join != "down")
      mark_unclean(state, FenceCause::kRequested, "its attribute terminate is set");
    if (m.reported && m.join != "banned") return;
  }
  if (const std::string_view fault = fault_of(m); !fault.empty())
    return mark_unclean(state, FenceCause::kLost, std::string(fault));
  if (down || (m.expected && m.join == "member")) return;
  const std::int64_t patience = config.policy.fencing.pending_timeout.count() / 1000;
  if (patience > 0 && m.since > 0 && !m.running) {
    if (epoch_seconds(config.now) >= m.since + patience)
      return mark_unclean(state, FenceCause::kLost, "it did not join within node-pending-timeout");
    recheck_at(config, m.since + patience, recheck_by);
  }
  state.pending = true;
}

}  // namespace

void mark_unclean(NodeState& node, FenceCause cause, std::string reason) {
  if (std::exchange(node.unclean, true)) return;
  node.cause = cause;
  node.fence_reason = std::move(reason);
}

void recheck_at(const Configuration& config, std::int64_t time, std::optional<WallTime>& recheck_by) {
  const WallTime when{Seconds(std::min(time, std::int64_t{1} << 33))};
  if (when > config.now && (!recheck_by || when < *recheck_by)) recheck_by = when;
}

NodeState read_node_state(const Configuration& config, NodeId id, pugi::xml_node xml,
                          std::optional<WallTime>& recheck_by) {
  const Node& node = config[id];
  const FencingPolicy& fencing = config.policy.fencing;
  NodeState state;
  state.unseen = !xml;
  const bool has_state = xml || node.kind != Node::Kind::kCluster;
  state.standby = has_state && cib::is_true(node.attributes.get("standby"));
  state.maintenance = has_state && cib::is_true(node.attributes.get("maintenance"));
  state.shutting_down = is_nonzero(node.attributes.get("shutdown"));
  state.unfenced = is_nonzero(node.attributes.get("#node-unfenced"));
  if (fencing.unfencing) state.stale_unfencing = stale_unfencing(config, id);
  if (node.kind != Node::Kind::kCluster) {
    state.probes = !fencing.enabled || !cib::is_false(node.attributes.get("resource-discovery-enabled"));
    state.was_fenced = is_nonzero(xml.attribute("node_fenced").value());
    state.told_maintenance = is_nonzero(xml.attribute("node_in_maintenance").value());
    return state;
  }
  const Membership membership(xml);
  state.expected_up = membership.expected && !state.shutting_down;
  state.is_dc = node.attributes.get("#is_dc") == "true";
  state.had_quorum = !cib::is_false(xml.attribute("had-quorum").value());
  if (node.votes_only) return state;
  if (!fencing.enabled)
    judge_without_fencing(membership, state);
  else if (xml || fencing.at_startup)
    judge_with_fencing(config, node, membership, state, recheck_by);
  if (state.online && !config.policy.quorate && config.policy.no_quorum == NoQuorum::kFence)
    mark_unclean(state, FenceCause::kNoQuorum, "the partition has lost quorum and no-quorum-policy is fence");
  return state;
}

}  // namespace systole::pengine::engine
