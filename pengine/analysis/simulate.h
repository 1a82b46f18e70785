// simulate(): executes a plan's graph on a document as if every action did what it should, or what the caller
// wants to fail did fail. Pure. What crm_simulate --simulate and "what if" show.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/time.h"
#include "cib/document.h"
#include "pengine/scheduler.h"

namespace systole::pengine {

class Lookup;

// An operation's key on a node and the code it ends with: "web_start_0@node1=1".
struct InjectedOp {
  std::string resource, task, node;
  std::int64_t interval_ms = 0;
  int rc = 0;
  std::string digest = {};  // For inject_op(): of the parameters with which it ran.
};
Result<InjectedOp> parse_injected_op(std::string_view text);

// One thing that a simulation did.
struct SimulatedStep {
  enum class Kind : std::uint8_t { kPseudo, kFencing, kCluster, kResource, kAttribute };
  Kind kind = Kind::kPseudo;
  std::string name;  // The task; of a pseudo action its key, of fencing the action, of an attribute its name.
  std::string node;  // Of an attribute: the node's id.
  std::string resource = {};
  std::string value = {};  // Of an attribute; of a recurring operation its interval in milliseconds.
  bool failed = false;     // Of fencing.
};

struct Simulation {
  std::vector<SimulatedStep> steps;
  cib::Document after;
  bool complete = true;  // Every action of the graph could be executed.
  int executed = 0;      // Actions of resources and of the cluster that ended well.
  int failed = 0;        // Operations that failed, and left a trace.
};
struct SimulatedFaults {
  std::vector<InjectedOp> operations;  // Fail whenever they are tried.
  std::set<std::string> unfenceable;   // Nodes whose fencing fails.
  // A failed operation holds up only what waits for it. Otherwise it ends the transition, as in crm_simulate.
  bool go_on = false;
  // As crm_simulate has it: what is deleted, and what was pending under a name of its own, stays in the
  // history, and so do fail counts.
  bool keep_traces = false;
  // As in a running cluster, the transition ends when one of these nodes is fenced or shuts down.
  std::set<std::string> members = {};
};
Simulation simulate(const cib::Document& before, const Plan& plan, WallTime now,
                    const SimulatedFaults& faults = {});

// Events that crm_simulate injects before it schedules.
void inject_node(cib::Document& document, const std::string& node, bool up, bool clean);
// As if it had been executed; says what else that changes. Many calls in a row can share one Lookup.
Result<std::vector<SimulatedStep>> inject_op(cib::Document& document, const InjectedOp& op, WallTime now,
                                             Lookup* shared = nullptr);
void inject_quorum(cib::Document& document, bool quorate);
void inject_watchdog(cib::Document& document, bool active);
void inject_ticket(cib::Document& document, const std::string& ticket, const std::string& attribute,
                   const std::string& value);

}  // namespace systole::pengine
