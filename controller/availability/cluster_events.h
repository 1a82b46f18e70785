// Changes of membership and quorum, cleanups, restarts, rolls and drills as entries of the availability
// record. Pure.
//
// They are events under names that begin with "#", which no resource can have. Older daemons therefore store
// and exchange them, and list none.
#pragma once

#include <optional>
#include "cib/reading/drill.h"
#include "cib/reading/restarts.h"
#include "cib/reading/roll.h"
#include "controller/availability/fenced_nodes.h"

namespace systole::controller::availability {

using ClusterEvent = ipc::Availability::ClusterEvent;

// `node` is empty for a change of quorum. `partition` names the members that saw it.
Entry membership_entry(ClusterEvent::Kind kind, const std::string& node, const std::string& partition,
                       const std::optional<Fencing>& fencing = {});
Entry cleanup_entry(const std::string& resource, const std::string& node, const std::string& author);
Entry roll_entry(const std::optional<cib::roll::Record>& roll);  // Without one, the roll has ended.
Entry drill_entry(const cib::drill::Report& report);
// One for each resource that the requests name.
std::vector<Entry> restart_entries(const std::vector<cib::restarts::Request>& requests,
                                   const std::string& author);
// What has become of each rollout.
std::vector<Entry> rollout_entries(const cib::restarts::Notes& before, const cib::restarts::Notes& after);

inline constexpr const char* kCleanupSeries = "#cleanup";
inline constexpr const char* kRollSeries = "#roll";
inline constexpr const char* kDrillSeries = "#drill";
inline constexpr const char* kRestartSeries = "#restart";
inline std::string node_series(const std::string& node) { return "#node " + node; }

// Without its time. Nothing for a resource's entry, or for a kind that a later release has written.
std::optional<ClusterEvent> cluster_event_of(const Entry& entry);

}  // namespace systole::controller::availability
