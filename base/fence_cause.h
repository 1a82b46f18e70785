// Why a node is fenced, and who has asked for it. The scheduler or the local API fills these in, and the
// fencer, the fencing history and the availability record carry them. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace systole {

struct FenceCause {
  enum class Kind : std::uint8_t {
    kUnknown,  // Release 0.2.0 has asked or recorded, or a later release that has more kinds.
    kNodeLost,
    kDaemonEnded,
    kNeverSeen,
    kConnectionLost,  // Of a remote node.
    kLockManager,     // DLM has lost the node.
    kConfirmation,    // No device has acted: a person says that the node is off.
    kUnfencing,
    kJoinFailed,
    kStopFailed,       // Of `resource`.
    kOperationFailed,  // The `operation` of `resource`, which has on-fail=fence.
    kTicketLost,       // Of `resource`, with loss-policy=fence.
    kQuorumLost,       // With no-quorum-policy=fence.
    kTerminate,        // The node attribute.
    kAdministrator,
    kTest,
    kProgram,
  };
  Kind kind = Kind::kUnknown;
  std::string resource = {}, operation = {};  // The resource is empty for a user who may not read it.

  bool known() const { return kind != Kind::kUnknown; }
  // Whether the node was chosen while it ran. Its loss is then the fencing's effect, and not its reason.
  bool hits_running_node() const;
  bool operator==(const FenceCause&) const = default;
};

struct FenceRequester {
  std::string program = {};  // "controller", "stonith_admin", "systole-web"; empty for a confirmation.
  std::string user = {};     // Empty for the controller.
  std::string node = {};     // That was asked.
  bool operator==(const FenceRequester&) const = default;
};

// "stop-failed"; empty for kUnknown. The names are stored, and are part of the APIs.
std::string_view fence_cause_name(FenceCause::Kind kind);
FenceCause::Kind fence_cause_kind(std::string_view name);  // kUnknown for any other name.
// A clause that can follow "n1 was fenced because": "fs failed to stop". Empty for kUnknown.
std::string fence_cause_text(const FenceCause& cause);
std::string because(const FenceCause& cause);  // " because fs failed to stop", or nothing.

std::string client_text(const FenceRequester& requester);  // "controller", "stonith_admin by root"
// "controller on n1". Scripts and release 0.2.0 read this form.
std::string origin_text(const FenceRequester& requester);

}  // namespace systole
