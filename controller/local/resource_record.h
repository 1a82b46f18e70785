// ResourceRecord: all that a node knows of whether one resource may be active there, in which role, and with
// which parameters. Pure; resource_records.h stores it, and agent_call.h judges answers by it.
#pragma once

#include <cstdint>
#include <memory>

#include "base/result.h"
#include "controller/messages.pb.h"
#include "controller/records/results.h"

namespace systole::controller {

using SharedAction = std::shared_ptr<const wire::Action>;
inline SharedAction shared_action(wire::Action action) {
  return std::make_shared<const wire::Action>(std::move(action));
}

struct ResourceRecord {
  enum class State : std::uint8_t {
    kIdleSinceBoot,  // Nothing that was done since the boot can have left it active.
    kStopped,        // The cluster does not run it, but the node cannot vouch that it is idle.
    kChanging,       // A change of its state is under way, or has failed.
    kActive,         // It was started or found, with known parameters.
    kUnknown,        // A probe could not tell, or a crash of the daemon has left it open.
  };

  // The action that started, reloaded or found the resource, from before a start until after the stop. The
  // resource is probed and stopped with these parameters, so that the old address goes and not the new one.
  // If it is a stop, that has failed although nothing had started the resource: the parameters are unknown.
  SharedAction started{};
  // The next three are set only with `started`.
  bool promoted = false;
  bool unseen = false;        // An earlier daemon started it, and this one has run no action for it.
  bool ran_at_crash = false;  // That daemon crashed. A probe that does not find it is not believed.

  // The last start, stop, promotion, demotion or migration, while it is under way or has failed. It has no
  // task if an earlier daemon could not write its file in full.
  SharedAction unfinished{};
  // Only with `unfinished`: an earlier daemon left it. The end of a daemon kills its agents, but a database
  // that still recovers or shuts down lives on, and answers no probe. So only a stop ends this.
  bool interrupted = false;

  bool doubtful = false;  // The last agent that ran did not say that the resource is inactive.
  // A probe with other parameters than those of `started`, with which it may run too. A stop uses both.
  SharedAction other_copy{};
  SharedAction monitor{};  // The last recurring one with the parameters of `started`. It is not stored.
  // It has been unmanaged or in maintenance, so it may have been started by hand. Only a boot clears this.
  bool left_alone = false;
  // It was cleaned up while it ran and was left alone. The next probe tries the configured parameters first.
  bool refreshed = false;

  bool operator==(const ResourceRecord&) const = default;  // Compares the identity of actions.

  State state() const;
  bool may_be_active() const { return state() >= State::kChanging; }
  bool may_be_promoted() const;
  // Whether it is idle since the boot, if probes that could not tell are left aside.
  bool is_unused() const { return !started && !unfinished && !left_alone; }
  bool has_parameters() const;  // Whether a start or a probe has told them.
  // Whether the resource runs with another agent or other parameters than `action` has.
  bool differs(const wire::Action& action) const;
  // `action` with the agent and the parameters of what runs, if it acts on that: a probe, a stop, a demotion,
  // or a migration away.
  wire::Action fitted(wire::Action action) const;
  // The recurring monitor with the agent, the parameters of the start, and the health check of `monitor`.
  wire::Action as_started(wire::Action asked) const;

  // This action is the next one that changes the resource's state.
  void begin_change(const wire::Action& action);
  // `op` is the result of `action`. `executed`: it is the agent's answer. `next`: the first change of the
  // resource's state that has not ended, or null.
  void note_result(const wire::Action& action, const Recorded& op, bool executed, const wire::Action* next);
  void forget_start();

  Result<void> check_invariants() const;
};

// Fencing devices and connections end with the daemon, so they do not count.
bool may_be_active_service(const ResourceRecord& record);

// Whether a monitor with this result has found its resource running.
bool finds_running(int rc, lrmd::OpStatus status);

}  // namespace systole::controller
