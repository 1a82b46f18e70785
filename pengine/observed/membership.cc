#include "pengine/observed/membership.h"

#include <array>

#include "base/unix_time.h"
#include "cib/document/values.h"
#include "pengine/observed/changes.h"

namespace systole::pengine::engine {
namespace {

// What the DC has written about a cluster node. Newer releases write times where older ones wrote words.
struct Report {
  explicit Report(pugi::xml_node xml)
      : seen(xml.attribute("in_ccm")),
        join(xml.attribute("join").value()),
        expected(std::string_view(xml.attribute("expected").value()) == "member") {
    const std::string_view ring = xml.attribute("in_ccm").value(), daemon = xml.attribute("crmd").value();
    if (!cib::parse_boolean(ring))
      since = std::clamp<std::int64_t>(parse_int(ring).value_or(0), 0, std::int64_t{1} << 32);
    in_ring = cib::is_true(ring) || since > 0;
    running = daemon == "online" || parse_int(daemon).value_or(0) > 0;
  }

  bool seen;
  std::string_view join;
  bool expected;
  bool in_ring = false, running = false;
  std::int64_t since = 0;  // When it entered the ring; 0: not told.
};

bool is_nonzero(std::string_view value) { return cib::is_true(value) || parse_int(value).value_or(0) != 0; }

// The rows of the table "Nodes" in docs/design/scheduler.md. A node is in the first state that fits it.
enum class Membership : std::uint8_t {
  kLeaving,
  kTerminated,
  kCondemned,
  kUnseen,
  kRefused,
  kLost,
  kCrashed,
  kMember,
  kUnclear,
  kAway,
  kOverdue,
  kJoining,
};

struct Verdict {
  FenceCause::Kind cause = FenceCause::Kind::kUnknown;  // kUnknown: it is clean.
  const char* reason = "";
  bool pending = false;
  bool without_fencing_too = false;
};

constexpr auto kVerdicts = std::to_array<std::pair<Membership, Verdict>>({
    {Membership::kLeaving, {}},
    {Membership::kTerminated, {}},
    {Membership::kCondemned, {FenceCause::Kind::kTerminate, "its attribute terminate is set"}},
    {Membership::kUnseen, {FenceCause::Kind::kNeverSeen, "it has not been seen since the cluster started"}},
    {Membership::kRefused, {FenceCause::Kind::kJoinFailed, "it was refused when it tried to join"}},
    {Membership::kLost, {FenceCause::Kind::kNodeLost, "it left the cluster unexpectedly"}},
    {Membership::kCrashed,
     {.cause = FenceCause::Kind::kDaemonEnded,
      .reason = "its cluster daemon ended unexpectedly",
      .without_fencing_too = true}},
    {Membership::kMember, {}},
    {Membership::kUnclear, {FenceCause::Kind::kJoinFailed, "it is unknown whether it has joined"}},
    {Membership::kAway, {}},
    {Membership::kOverdue, {FenceCause::Kind::kJoinFailed, "it did not join within node-pending-timeout"}},
    {Membership::kJoining, {.pending = true}},
});

// When node-pending-timeout ends for a node that is in the ring without its daemon, in Unix seconds.
std::optional<std::int64_t> join_deadline(const Configuration& config, const Report& report) {
  const std::int64_t patience = config.policy.fencing.pending_timeout.count() / 1000;
  if (patience <= 0 || report.since == 0 || report.running) return {};
  return report.since + patience;
}

Membership membership_of(const Configuration& config, const Node& node, const Report& report) {
  const bool fencing = config.policy.fencing.enabled;
  const bool terminate = fencing && is_nonzero(node.attributes.get("terminate"));
  const bool silent = report.seen && !report.in_ring && !report.running;
  const bool joins = report.join == "pending" || report.join == "down";
  const std::optional<std::int64_t> deadline = join_deadline(config, report);
  const std::initializer_list<std::pair<Membership, bool>> fits{
      {Membership::kLeaving, is_nonzero(node.attributes.get("shutdown"))},
      {Membership::kTerminated, terminate && silent && report.join == "down"},
      {Membership::kCondemned, terminate},
      {Membership::kUnseen, !report.seen},
      {Membership::kRefused, fencing && report.join == "banned"},
      {Membership::kLost, report.expected && !report.in_ring},
      {Membership::kCrashed, report.expected && !report.running},
      {Membership::kMember, report.expected && report.join == "member"},
      {Membership::kUnclear, report.expected && !joins},
      {Membership::kAway, silent},
      {Membership::kOverdue, deadline && epoch_seconds(config.now) >= *deadline},
      {Membership::kJoining, true}};
  return std::ranges::find(fits, true, &std::pair<Membership, bool>::second)->first;
}

void judge_cluster_node(const Configuration& config, const Node& node, const Report& report, NodeState& state,
                        std::optional<WallTime>& recheck_by) {
  const bool fencing = config.policy.fencing.enabled;
  const Membership membership = membership_of(config, node, report);
  if (fencing)
    state.online = membership == Membership::kLeaving ? report.running : report.in_ring;
  else
    state.online = report.in_ring && report.running && report.join == "member";
  const Verdict& verdict =
      std::ranges::find(kVerdicts, membership, &std::pair<Membership, Verdict>::first)->second;
  if (!fencing && !verdict.without_fencing_too) return;
  if (verdict.cause != FenceCause::Kind::kUnknown) mark_unclean(state, {verdict.cause}, verdict.reason);
  state.pending = verdict.pending;
  if (const auto deadline = join_deadline(config, report); deadline && state.pending)
    recheck_at(config, *deadline, recheck_by);
}

}  // namespace

void mark_unclean(NodeState& node, FenceCause cause, std::string reason) {
  if (std::exchange(node.unclean, true)) return;
  node.cause = std::move(cause);
  node.fence_reason = std::move(reason);
}

void recheck_at(const Configuration& config, std::int64_t time, std::optional<WallTime>& recheck_by) {
  const auto when = from_epoch_seconds(time);
  if (when && *when > config.now && (!recheck_by || *when < *recheck_by)) recheck_by = when;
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
    // One that has left in good order needs no fencing either.
    state.was_fenced = is_nonzero(xml.attribute("node_fenced").value()) || xml.attribute("left").as_bool();
    state.keeps_history = xml.attribute("remote-life");
    return state;
  }
  const Report report(xml);
  state.reachable = report.in_ring && report.running;
  state.expected_member = report.expected;
  state.expected_up = report.expected && !state.shutting_down;
  state.is_dc = node.attributes.get("#is_dc") == "true";
  state.had_quorum = !cib::is_false(xml.attribute("had-quorum").value());
  if (node.votes_only) return state;
  if (xml || fencing.at_startup) judge_cluster_node(config, node, report, state, recheck_by);
  if (state.online && !config.policy.quorate && config.policy.no_quorum == NoQuorum::kFence)
    mark_unclean(state, {FenceCause::Kind::kQuorumLost},
                 "the partition has lost quorum and no-quorum-policy is fence");
  return state;
}

}  // namespace systole::pengine::engine
