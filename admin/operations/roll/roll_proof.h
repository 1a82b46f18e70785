// The evidence that a roll's update works: what runs on the updated nodes, and what has failed.
// docs/design/roll.md explains it. Pure, except for demand_monitor().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/findings/readiness.h"
#include "admin/session/session.h"
#include "base/time.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::crm::roll {

// A longer monitor interval is not waited for.
inline constexpr Seconds kLongestProof{60};

// One running instance. It is proven by monitors that began after it had run for `wait`, and are not
// degraded.
struct Proof {
  std::string node, resource;  // The resource as the history names it.
  Seconds wait{};
  std::int64_t due = 0;       // The Unix time at which that wait ends.
  bool is_monitored = false;  // Otherwise nothing can be known, and the proof counts as given.
  bool is_given = false;
  std::vector<std::string> stale_monitors = {};  // The history's entries whose results are older than `due`.

  std::string text() const;  // What is still missing.
};

// Of all that the cluster runs on these members and in their guests. Fencing devices and connections to
// remote nodes serve nobody, and are left out. `wait` replaces the monitor intervals.
std::vector<Proof> proofs_on(const cib::Document& document, const pengine::ClusterStatus& status,
                             const std::vector<std::string>& members, std::optional<Seconds> wait,
                             const cli::Tolerance& tolerance = {});
// Has the cluster run the stale monitors now.
Result<void> demand_monitor(cli::Session& session, const Proof& proof);

struct Failure {
  std::string key;  // It differs if the failure happens again, except for a probe, which each start repeats.
  std::string member, text;
  std::string resource = {};
};
// Of all but fencing devices, which may fail while their target reboots.
std::vector<Failure> failures_of(const cib::Document& document, const pengine::ClusterStatus& status);

// The primitives that have no clones, that run on another node, and that the cluster would stop on `node`.
// They are in the order of the configuration.
std::vector<std::string> served_elsewhere(const cib::Document& document, const pengine::ClusterStatus& status,
                                          const std::string& node);
// The services that a probe since `since` has found on `node`, or promoted there, beside the cluster's own.
std::vector<std::string> found_twice(const cib::Document& document, const pengine::ClusterStatus& status,
                                     const std::string& node, std::int64_t since);
std::string ran_twice_text(const std::vector<std::string>& services, const std::string& node);

}  // namespace systole::crm::roll
