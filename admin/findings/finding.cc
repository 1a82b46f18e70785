#include "admin/findings/finding.h"

#include <array>
#include <string_view>

namespace systole::cli {

const char* Finding::kind_name() const {
  static constexpr std::array kNames{"other",
                                     "unfenceable",
                                     "not-running",
                                     "no-primary",
                                     "blocked",
                                     "degraded",
                                     "missing-agent",
                                     "missing-secret",
                                     "dropped-change",
                                     "set-aside",
                                     "not-survived",
                                     "unmanaged",
                                     "standby",
                                     "move-constraint",
                                     "missing-colocation",
                                     "unsupported",
                                     "hidden",
                                     "unclean",
                                     "idle-constraint",
                                     "lone-real-server",
                                     "conf-not-loaded",
                                     "too-many-failures",
                                     "no-takeover",
                                     "writes-wait",
                                     "replication",
                                     "archive",
                                     "upkeep",
                                     "postgresql-old-agent",
                                     "crash-loop",
                                     "ran-twice",
                                     "unmonitored",
                                     "certificate",
                                     "kept-off",
                                     "stuck-action",
                                     "work-undone",
                                     "refused-call",
                                     "lacks-rights",
                                     "vrrp-fault",
                                     "outdated-import",
                                     "no-membership",
                                     "no-dc",
                                     "not-synchronised",
                                     "slow-token",
                                     "node-absent",
                                     "node-sick",
                                     "conf-differs",
                                     "no-quorum",
                                     "quorum-device",
                                     "no-device-vote",
                                     "loopback-address",
                                     "link-down",
                                     "poor-link",
                                     "clock-differs",
                                     "fencing-disabled",
                                     "no-fencing-device",
                                     "fencing-failed",
                                     "device-failed",
                                     "miswired",
                                     "sbd",
                                     "bad-option",
                                     "disk-full",
                                     "bad-file",
                                     "remote-key",
                                     "outdated-daemon",
                                     "daemon-warning",
                                     "host-unchecked",
                                     "lock-manager",
                                     "roll",
                                     "restart",
                                     "drill",
                                     "bad-update",
                                     "start-held",
                                     "power-on",
                                     "not-ready",
                                     "file-differs",
                                     "empties-replicas",
                                     "no-route",
                                     "unknown",
                                     "busy"};
  static_assert(kNames.size() == static_cast<std::size_t>(Kind::kBusy) + 1);
  return kNames.at(static_cast<std::size_t>(kind));
}

std::optional<Finding::Kind> Finding::kind_named(std::string_view name) {
  for (int number = 0; number <= static_cast<int>(Kind::kBusy); ++number)
    if (const Finding probe{.kind = static_cast<Kind>(number)}; name == probe.kind_name()) return probe.kind;
  return std::nullopt;
}

std::string Finding::identity() const { return area + "/" + kind_name() + "/" + object; }

Finding::Scope Finding::scope() const {
  static constexpr std::array<std::string_view, 9> kHostAreas{"timers", "links",  "frames", "clock", "disk",
                                                              "files",  "daemon", "dlm",    "ports"};
  static constexpr std::array kHostKinds{Kind::kNoMembership, Kind::kNotSynchronised, Kind::kNoDeviceVote,
                                         Kind::kOutdatedDaemon};
  const bool of_host = std::ranges::count(kHostAreas, area) > 0 || std::ranges::count(kHostKinds, kind) > 0;
  return own_scope.value_or(of_host ? Scope::kHost : Scope::kCluster);
}

}  // namespace systole::cli
