// What status shows besides the CIB: the daemon's own state, node attributes and fencing events.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/fence_cause.h"
#include "base/time.h"
#include "cib/document.h"
#include "pengine/analysis/verdict/memory.h"

namespace systole::cli {

// What the daemon says of itself and its ring.
struct ClusterInfo {
  struct Levels {  // Of the protocol between nodes; 0: not known.
    unsigned oldest = 0, newest = 0;
  };
  struct Node {
    std::uint32_t id = 0;
    std::string name;
    std::uint64_t incarnation = 0;
    unsigned votes = 0;
    bool member = false, local = false;
    std::vector<std::string> addresses;  // By link number; empty: none there.
    unsigned joins = 0;                  // Into the view, since the daemon's start.
    // Its quorum device has said something of this view, and votes for it.
    bool device_alive = false, device_casts = false;
    bool lacks_two_node = false;  // It has shared that it would have no quorum alone.
  };
  struct Link {
    std::uint32_t peer = 0, link = 0;
    std::string local, remote;  // Addresses.
    bool up = false;
    std::uint64_t latency_us = 0;  // Round trip; 0: not known.
    double loss = 0;               // 0..1
    unsigned mtu = 0, priority = 0;
    std::string transport;  // unicast, multicast, broadcast
    bool used = false;      // Tokens and packets go by it.
    unsigned ups = 0, downs = 0;
    std::uint64_t latency_min_us = 0, latency_max_us = 0, latency_samples = 0;
    struct Traffic {
      std::uint64_t packets = 0, bytes = 0;
    };
    Traffic tx_data, rx_data;  // The ring's.
    Traffic tx_link, rx_link;  // The link's own: beats and probes.
  };
  struct Peer {  // Every other configured node, as the ring sees it.
    std::uint32_t id = 0;
    std::uint64_t incarnation = 0;
    bool member = false, heard = false, hears_us = false;
    unsigned flaps = 0;
    std::uint64_t quarantine_ms = 0;
    Levels levels = {};
  };
  struct Refused {  // Frames that were not taken.
    std::string sender, reason;
    std::uint64_t frames = 0;
  };
  std::vector<Node> nodes;  // All configured, in the daemon's order.
  std::uint64_t ring_sequence = 0;
  std::uint32_t ring_representative = 0;
  bool quorate = false, two_node = false, wait_for_all = false, waiting_for_all = false;
  bool last_man_standing = false, auto_tie_breaker = false, allow_downscale = false;
  unsigned votes = 0, expected_votes = 0, threshold = 0;
  unsigned device_votes = 0;  // 0: there is no quorum device.
  bool device_casts = false, device_master_wins = false;
  bool device_is_disk = false;  // Only one member holds a disk's vote; an arbitrator tells all members.
  std::string device_problem;   // Why this node gets no vote of it; empty: it does, or could.
  // There is no quorum for want of these nodes, which voted when the cluster last had it. corosync.conf may
  // lack them.
  std::vector<std::string> missed_voters;
  std::string cluster_name, local_node, dc, dc_version;
  std::uint32_t local_id = 0;
  std::string state;       // Of the local controller: "S_IDLE"…
  std::string ring_state;  // "OPERATIONAL"…
  bool synced = false, shutting_down = false;
  bool has_services = false;  // This node runs some, or an earlier daemon has left some running.
  std::string release;        // Of this node's daemon.
  // Of the user who asked, as in ipc::Status.
  bool read_only = false, partial_view = false;
  struct Warning {
    std::string text, object;
  };
  std::vector<Warning> warnings;  // Of this node: alert agents that fail, files that cannot be saved.
  pengine::Memory memory;
  std::map<std::string, std::uint64_t> counters;
  std::vector<Link> links;       // With `ring` only.
  std::vector<Refused> refused;  // The trouble that began last comes first.
  std::vector<Peer> peers;
  std::uint64_t config_version = 0;  // Of the corosync.conf that this node runs with.
  // The versions of nodes that run with another one. Where that is the same, the nodelists differ.
  std::map<std::uint32_t, std::uint64_t> other_confs;
  unsigned level = 0;                   // In use.
  Levels levels;                        // This node's.
  std::uint32_t key = 0, next_key = 0;  // Fingerprints; next: during a rotation.
  std::string key_phase;                // settled, receive-only, both
  std::vector<std::uint32_t> key_waiting_for;
  std::uint64_t token_rotation_us = 0, worst_delay_us = 0, delays = 0;
  std::uint64_t silence_limit_ms = 0, longest_silence_ms = 0;  // As in ipc::Status.
  std::uint32_t longest_silence_node = 0;
  std::string transport;                               // totem.transport
  std::map<std::string, std::uint64_t> totem;          // Settings in use, by name; milliseconds.
  std::map<std::string, std::int64_t> clock_ahead_ms;  // Other nodes' wall clocks before this one's, by name.
  struct Key {
    std::string type;  // str, dbl, u8, u16, u32, u64…
    std::string value;
    bool operator==(const Key&) const = default;
  };
  using Keys = std::map<std::string, Key>;  // As cmap_keys(7) names them.
  // Corosync does the ring's work: what it tells of itself. What it does not tell is 0 or missing above.
  struct Engine {
    Keys settings, statistics;
  };
  std::optional<Engine> engine;  // With `ring` only; none: the ring is systoled's own.

  const Node* find(std::string_view name) const;
  const Node* find(std::uint32_t id) const;
  bool shares_no_level(const Peer& peer) const;  // It cannot be in one ring with this node.
};

struct AttributeValue {
  std::string node, name, value;
  bool is_private = false;  // For agents alone.
};

// Why no device has a fencing order yet. The values are those of ipc::FenceWait.
enum class FenceWait : std::uint8_t {
  kNone,
  kBoot,
  kRestart,
  kHeadStart,
  kTurn,
  kConfiguredDelay,
  kEarlierOrder,
  kRateLimit,
  kWatchdog,
  kOther  // Of a newer daemon.
};

struct FenceEvent {
  std::string target, action, device, executed_by, origin, reason;
  bool succeeded = false;
  std::int64_t completed = 0;                     // Unix seconds; 0: still under way.
  std::vector<std::string> failed_attempts = {};  // Also those before a success.
  bool called_off = false;                        // The target rejoined.
  bool survived = false;                          // The target was still running after this success.
  // While it is under way.
  FenceWait wait = FenceWait::kNone;
  Milliseconds time_left{0};    // Of the wait, at most.
  std::int64_t since = 0;       // Unix seconds.
  std::string instead_of = {};  // Not a request: the target went down when this other node was fenced.
  struct Miswired {
    std::string node, device;
  };
  std::vector<Miswired> miswired = {};  // Not used while this event is on record.
  FenceCause cause = {};
  FenceRequester requester = {};
  bool withdrawn = false;         // The target rejoined, or the quorum of the node that asked has changed.
  std::int64_t completed_ms = 0;  // Unix time.
  // Of a failure: the first success for the same node that came after it.
  struct LaterSuccess {
    std::string executed_by;
    bool confirmed = false;  // By an administrator, and not by a device.
  };
  std::optional<LaterSuccess> later_success = std::nullopt;

  bool confirmed() const { return cause.kind == FenceCause::Kind::kConfirmation; }
  bool pending() const { return completed == 0; }
  // It is no request, but the end of a reboot: `device` has not switched the target on again.
  bool left_off() const { return action == "on" && !succeeded && !pending() && !device.empty(); }
};

// Whether status shows the event unasked: it is pending, it or a level of it failed, or its target survived.
bool needs_attention(const FenceEvent& event);
// What it waits for, or its reason and what went wrong on the way; empty if there is nothing to say.
std::string event_remark(const FenceEvent& event);

// Of the status section: all transient attributes named `name` (empty: all) of `node` ("*": all).
std::vector<AttributeValue> transient_attributes(const cib::Document& document, std::string_view name,
                                                 std::string_view node,
                                                 const char* sets = "instance_attributes");

}  // namespace systole::cli
