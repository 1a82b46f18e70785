#include "base/fence_cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace systole {
namespace {

struct FenceCauseRow {
  FenceCause::Kind kind;
  std::string_view name;
  std::string_view text;  // {0} is the resource, and {1} the operation.
  bool hits_running_node = false;
};

constexpr auto kFenceCauses = [] {
  using enum FenceCause::Kind;
  return std::to_array<FenceCauseRow>({
      {kUnknown, "", ""},
      {kNodeLost, "node-lost", "it was lost"},
      {kDaemonEnded, "daemon-ended", "its cluster daemon ended unexpectedly"},
      {kNeverSeen, "never-seen", "it had not been seen since the cluster started"},
      {kConnectionLost, "connection-lost", "the connection to it was lost"},
      {kLockManager, "lock-manager", "DLM had lost it"},
      {kConfirmation, "confirmation", "an administrator confirmed that it is off"},
      {kUnfencing, "unfencing", "resources need it to be unfenced"},
      {kJoinFailed, "join-failed", "it failed to join the cluster", true},
      {kStopFailed, "stop-failed", "{0} failed to stop", true},
      {kOperationFailed, "operation-failed", "the {1} of {0} failed (on-fail=fence)", true},
      {kTicketLost, "ticket-lost", "{0} ran there without its ticket (loss-policy=fence)", true},
      {kQuorumLost, "quorum-lost", "its partition had lost quorum (no-quorum-policy)", true},
      {kTerminate, "terminate", "its node attribute terminate was set", true},
      {kAdministrator, "administrator", "an administrator asked for it", true},
      {kTest, "test", "an administrator tested its fencing", true},
      {kProgram, "program", "a program asked for it", true},
  });
}();
static_assert(kFenceCauses.size() == static_cast<std::size_t>(FenceCause::Kind::kProgram) + 1);

const FenceCauseRow& fence_cause_row(FenceCause::Kind kind) {
  return *std::ranges::find(kFenceCauses, kind, &FenceCauseRow::kind);
}

}  // namespace

bool FenceCause::hits_running_node() const { return fence_cause_row(kind).hits_running_node; }

std::string_view fence_cause_name(FenceCause::Kind kind) { return fence_cause_row(kind).name; }

FenceCause::Kind fence_cause_kind(std::string_view name) {
  const auto* row = std::ranges::find(kFenceCauses, name, &FenceCauseRow::name);
  return row == kFenceCauses.end() ? FenceCause::Kind::kUnknown : row->kind;
}

std::string fence_cause_text(const FenceCause& cause) {
  return fmt::format(fmt::runtime(fence_cause_row(cause.kind).text),
                     cause.resource.empty() ? "a resource" : cause.resource, cause.operation);
}

std::string because(const FenceCause& cause) {
  return cause.known() ? " because " + fence_cause_text(cause) : "";
}

std::string client_text(const FenceRequester& requester) {
  return requester.user.empty() ? requester.program : requester.program + " by " + requester.user;
}

std::string origin_text(const FenceRequester& requester) {
  return requester.program.empty() ? requester.user : client_text(requester) + " on " + requester.node;
}

}  // namespace systole
