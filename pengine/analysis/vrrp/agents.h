// The resources of vrrp-track, vrrp-preempt and vrrp-notify, and what their node attributes say. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cib/document.h"

namespace systole::pengine {

struct ClusterStatus;

struct VrrpAgent {
  enum class Kind : std::uint8_t { kTracker, kTimer, kNotifier };
  Kind kind = Kind::kTracker;
  std::string resource;
  std::string name;             // Of its node attribute. Only a notifier can do without.
  std::string good_value;       // On a healthy node; of a timer or a notifier, after its wait.
  std::set<std::string> rules;  // The ids of the location rules that read the attribute.
  bool bans = false;            // The value 0 means FAULT, and not just a lower priority.
  std::map<std::string, std::string, std::less<>> parameters;

  std::string parameter(std::string_view key) const;  // Empty if it is not given.
};
std::vector<VrrpAgent> vrrp_agents(const cib::Document& document);

// Why a tracker or a notifier holds a node back.
struct VrrpCondition {
  enum class State : std::uint8_t { kFault, kLowered, kListening };
  State state = State::kFault;
  std::string resource, node;
  std::string reason;  // The agent's words, which may quote a script. Empty if it has given none.
  bool operator==(const VrrpCondition&) const = default;
};
// A notifier that is in FAULT because of a tracker has no condition of its own.
std::optional<VrrpCondition> vrrp_condition(const cib::Document& document, const VrrpAgent& agent,
                                            const std::string& node);
// Of the nodes that are online.
std::vector<VrrpCondition> vrrp_conditions(const cib::Document& document, const ClusterStatus& status);

// Whether an interface or one of its trackers keeps the notifier in FAULT on the node.
bool is_in_fault(const cib::Document& document, const VrrpAgent& notifier, const std::string& node);
// An attribute whose absence keeps the notifier at 0 on the node, or nothing. No tracker sets it, or it has a
// good value on a node that may hold the addresses.
std::string awaited_attribute(const cib::Document& document, const VrrpAgent& notifier,
                              const std::string& node);

// These change the attributes on paper, and return whether that is a change. An empty value deletes one.
bool publish(cib::Document& document, const VrrpAgent& agent, const std::string& node,
             const std::string& value);
bool end_listening(cib::Document& document);  // Wherever that only takes time.
// The resource finds no fault on the node, and the notifiers that this frees have listened.
void end_vrrp_condition(cib::Document& document, const std::string& resource, const std::string& node);

}  // namespace systole::pengine
