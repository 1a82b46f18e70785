// The record of calls that a member has refused to remote nodes. A node's last refusal for each resource is a
// private transient attribute of that node, so all members have it and no plan waits for it. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "cib/document.h"
#include "pengine/observed/named_value.h"

namespace systole::pengine {

struct Refusal {
  // How long after the last refusal it counts as a fault, and how long it is shown.
  static constexpr Seconds kFaultFor{3600}, kShownFor{24 * 3600};

  std::string node, host;  // As in WriteRights::Writer.
  std::string agent;       // As in cib::Author. Empty: a person.
  std::string call;        // "crm_attribute, to set the property redis_REPL_INFO"
  std::string reason;      // Continues a sentence that begins with the node.
  WallTime since{}, last{};
  std::optional<NamedValue> value{};  // What it wanted to change.
  bool by_rights = false;             // WriteRights has refused that, and not a limit.

  static std::string attribute(const std::string& agent);  // Its name.
  std::string text() const;                                // Its value.
  bool has_expired(WallTime now) const { return now - last >= (agent.empty() ? kFaultFor : kShownFor); }
};

// Those of one <node_state>, or of all nodes. The expired ones are included.
std::vector<Refusal> refusals_in(pugi::xml_node node_state);
std::vector<Refusal> refusals_in(const cib::Document& document);

}  // namespace systole::pengine
