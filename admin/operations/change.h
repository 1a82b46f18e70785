// Change: what an operation asks of the cluster. Nothing of it has been done yet, so it can be previewed.
#pragma once

#include <functional>
#include <set>
#include <variant>
#include "admin/edit/agent_state.h"
#include "admin/edit/configuration.h"
#include "admin/edit/working_copy.h"
#include "admin/session/session.h"

namespace systole::crm {

struct TransientAttribute {
  std::string node, name;
  std::optional<std::string> value;  // Nothing: it is deleted.
};
struct Fence {
  std::string node;
};
struct ConfirmOff {
  std::string node;
  bool unless_on = false;  // It is refused if a fencing device says that the node is on.
};

// Cancels wait_for_all.
struct StopWaiting {};

// Lowers the expected votes to those that are present.
struct ExpectVotes {
  unsigned votes = 0;
};

struct Dismiss {
  std::string id;  // Of a dropped change.
};

// The second half of a restart or a deletion, which waits until the cluster has stopped the resources.
struct AfterStop {
  using Role = std::optional<std::string>;  // A target-role, if one is set.
  struct RoleChange {
    Role before, meanwhile;  // Of the resource alone: roles in shared sets and templates are not touched.
  };

  Words resources;
  std::map<std::string, RoleChange> roles =
      {};                                   // What the first half has changed, in them and their members.
  std::map<std::string, int> serving = {};  // For each, its working instances and promotions before.
  bool deletes = false;                     // Otherwise they get their roles back.
  std::string node = {}, ban = {};  // A single instance is kept off its node by this constraint instead.
  bool in_full = true;              // Otherwise it is enough that a part of each works again.
  Duration limit = Seconds(3600);   // Of each wait.
  // The resources and their containers that a command had stopped already before the first half.
  std::set<std::string> stopped_before = {};

  // Asked every second of a wait. True ends the wait, but the roles are still put back.
  using Interrupted = std::function<bool()>;

  // A role that someone has set since the first half stays, and so does a stop by a command.
  Result<void> apply(Configuration configuration) const;
  // Until the resources have stopped, or the cluster has nothing more to do.
  Result<void> await_stop(cli::Session& session, const Interrupted& interrupted) const;
  // Commits apply(). It is an error too if a command has stopped a resource since the first half.
  Result<void> release(cli::Session& session) const;
  // A restart ends when the resources work again, and fails if they do not.
  Result<void> carry_out(cli::Session& session, const Interrupted& interrupted = {}) const;
};

// A request that is no change of the configuration.
using Order = std::variant<TransientAttribute, cli::Cleanup, Fence, ConfirmOff, StopWaiting, ExpectVotes,
                           Dismiss, AfterStop>;

struct Change {
  WorkingCopy copy;
  std::vector<Order> orders;     // Sent after the copy is committed.
  Notes notes;                   // With an error among them, the change must not be made.
  Words moved = {};              // Resources that it stops only to start them elsewhere.
  AgentsParts agent_state = {};  // Where the change would have put back an old state of an agent.

  Configuration configuration() const { return Configuration(copy.mine.root()); }
  template <typename Kind>
  const Kind* order() const {
    return orders.empty() ? nullptr : std::get_if<Kind>(&orders.front());
  }
  void tell(std::string text) { notes.push_back({.text = std::move(text)}); }
  void tell(const AgentsPart& part, bool force) {
    agent_state.push_back(part);
    notes.push_back(note_of(part, force));
  }
};

Result<void> send_orders(cli::Session& session, const std::vector<Order>& orders);

}  // namespace systole::crm
