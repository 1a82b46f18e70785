// Change: what an operation asks of the cluster. Nothing of it has been done yet, so it can be previewed.
#pragma once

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

// The cluster stops and starts the resources, and what depends on them.
struct Restart {
  Words resources;
  std::string node = {};  // One resource, which runs there. Of a clone or a bundle, only that instance.
  bool rolling = false;   // One instance of a clone at a time.
};

// The second half of the deletion of what is running, which waits until the cluster has stopped it.
struct AfterStop {
  Words resources;

  Result<void> apply(Configuration configuration) const;
  Result<void> carry_out(cli::Session& session) const;
};

// A request that is no change of the configuration.
using Order = std::variant<TransientAttribute, cli::Cleanup, Fence, ConfirmOff, StopWaiting, ExpectVotes,
                           Dismiss, Restart, AfterStop>;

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
