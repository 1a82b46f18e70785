// What if: faults and interventions on a document, worked out by scheduler and simulation until the cluster
// has nothing left to do. Pure.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <map>
#include "base/time.h"
#include "cib/document.h"
#include "pengine/analysis/fencing_paths.h"
#include "pengine/analysis/simulate.h"
#include "pengine/scheduler.h"

namespace systole::pengine {

// Who has quorum when nodes go. From the configuration alone: one vote a node, and with two nodes one
// suffices.
struct Votes {
  int expected = 0;  // 0: the number of cluster nodes.
  bool two_node = true;
  bool assumed = true;  // Not what the running cluster says.
  std::map<std::string, int> of_node = {};  // Others have one vote.
  int device = 0;                           // Of a quorum device that votes now.
  bool tie_breaker = false;                 // auto_tie_breaker
  bool without_majority =
      false;  // A minority of the daemons can have quorum: over Corosync, or by an election.
  std::set<std::string> without_device = {};    // Members that do not get the device's vote themselves.
  std::set<std::string> without_two_node = {};  // Members that do not count by two_node, unlike this one.

  int device_for(const std::set<std::string>& partition) const;  // One member that gets the vote is enough.
};

// Whether these nodes would have quorum by themselves.
bool has_quorum(const cib::Document& document, const std::set<std::string>& partition, const Votes& votes);
std::vector<std::string> vote_assumptions(const Votes& votes);

// All that a prediction needs to know of the present besides the CIB. What has failed fails again in it.
struct Present : Votes {
  Memory memory = {};
  bool trusts_devices = false;  // A fencing device that has failed is taken to work all the same.
};

// What depends on agents and devices, and cannot be known beforehand.
struct Doubts {
  bool places = false;  // A transition may be interrupted, and the next plan may choose another node.
  bool starts = false;  // Quorum is lost while resources are being started.
  bool power = false;   // The fencing of a member fails, perhaps after one device has switched it off.
  bool notice = false;  // A resource fails where no monitor of it runs.
  bool delay = false;   // Until a delay of vrrp-preempt has passed, services may run on other nodes.
};

// A cluster on paper: the document and what is broken beyond it.
struct Situation {
  cib::Document document;
  std::vector<InjectedOp> failing;  // Operations that fail whenever they are tried.
  std::set<std::string> failed_devices;
  // Filled by settle():
  bool settled = true;                     // False: still at it after the last round.
  int rounds = 0;                          // Transitions that were needed.
  std::vector<SimulatedStep> steps;        // What was done, in order.
  std::set<std::string> fenced, unfenced;  // Unfenced: to be fenced, but no device can.
  std::set<std::string> touched;           // Configured primitives of which something was stopped or demoted.
  bool node_effects = false;               // A node was fenced, or was to be.
  std::set<std::string> assumptions = {};  // What only the devices or the nodes know.
  Doubts doubts = {};

  Situation copy() const;  // Of document and faults; nothing of what happened.
};
// The delays are those of vrrp-preempt, and a notifier's listening while another node is MASTER.
enum class Delays : std::uint8_t { kGoOn, kEnd };
// Schedules and executes on paper until nothing is left to do, at most `most` times in a row. Between the
// plans, the DC ends the moves of primaries, and the agents of PostgreSQL and of VRRP set their attributes.
void settle(Situation& s, LocalTime now, const Present& present = {}, Delays delays = Delays::kEnd,
            int most = 20);

// Node failures and the like on a document. Quorum and DC follow.
void fail_node(Situation& s, const std::string& node, const Votes& votes);
// The cluster learns of it from the connection, or of a guest from its container. False: it is a member.
bool fail_remote_node(Situation& s, const std::string& node, LocalTime now);
// Where one configured primitive works, and where it works as the primary.
struct Service {
  std::string id;
  std::vector<std::string> nodes, promoted;  // Sorted.
  bool blocked = false;
  bool connects = false;  // To a remote or guest node.
  bool enabled = false, wants_primary = false;
  std::vector<std::string> occupied = {};  // Also the living nodes where it is starting, stopping or failed.
};
std::vector<Service> services_of(const cib::Document& document, LocalTime now);  // Sorted by id.
// Null if `services`, as services_of() gives them, have none with this id.
const Service* find_service(const std::vector<Service>& services, std::string_view id);

// The resource's monitor fails where it runs (`services`: as it is before); for_good: it cannot be started
// there again either. False: it is not active on that node (empty: on any).
bool fail_resource(Situation& s, const std::vector<Service>& services, const std::string& resource,
                   std::string node, bool for_good, LocalTime now, Lookup* shared = nullptr);

struct ServiceOutcome {
  enum class Fate : std::uint8_t { kUntouched, kRestarts, kMoves, kFewer, kLosesPromoted, kStops, kStarts };
  std::string id;
  Fate fate = Fate::kUntouched;
  std::vector<std::string> before, after, promoted_before, promoted_after;
};
const char* fate_name(ServiceOutcome::Fate fate);  // "untouched", "restarts"…

struct WhatIf {
  std::vector<std::string> events;       // As understood.
  std::vector<std::string> assumptions;  // For a person to know.
  Doubts doubts;                         // Also among the assumptions.
  std::vector<ServiceOutcome> services;
  std::vector<std::string> still_down;  // Should work, and does so neither before nor after: "db (promoted)".
  std::vector<std::string> failing;     // They fail again and again now, so nothing is promised of them.
  std::vector<std::string> dead_ends;    // What the cluster cannot do, and why.
  std::vector<std::string> node_states;  // "node2: OFFLINE"
  std::vector<SimulatedStep> steps;
  int rounds = 0;
  bool settled = true;
  std::shared_ptr<const cib::Document> end;  // The cluster afterwards, for a further question.
};
// Events in a small language, see event_help(). Errors: kInvalidArgument, listing what is understood;
// kNotFound for a node, resource, device or ticket that is not there.
Result<WhatIf> what_if(const cib::Document& document, LocalTime now, const std::vector<std::string>& events,
                       const Present& present = {});
std::string event_help();

}  // namespace systole::pengine
