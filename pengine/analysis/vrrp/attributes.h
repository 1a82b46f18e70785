// The node attributes that the agents vrrp-track and vrrp-preempt set, for what-if and explain. Pure.
#pragma once

#include "pengine/analysis/explain.h"
#include "pengine/analysis/whatif.h"

namespace systole::pengine {

struct VrrpAttribute {
  std::string resource, name;
  std::string good_value;       // On a healthy node, or after the delay.
  bool delayed = false;         // It is vrrp-preempt's.
  std::set<std::string> rules;  // The ids of the location rules that read it. Not empty.
};
std::vector<VrrpAttribute> vrrp_attributes(const cib::Document& document);

// An empty value deletes it. Returns whether that is a change.
bool publish(cib::Document& document, const VrrpAttribute& attribute, const std::string& node,
             const std::string& value);

// Like settle(), but the agents set their attributes where they run, and delete them where they stop.
enum class Delays : std::uint8_t { kGoOn, kEnd };
void settle_with_vrrp(Situation& s, LocalTime now, const Votes& votes, Delays delays);

// Tells the node's values of those attributes that the location rule reads.
std::string vrrp_values_read(const cib::Document& document, const std::vector<VrrpAttribute>& attributes,
                             const std::string& rule, const std::string& node);

// Schedules as if the attribute's delay had passed, and gives each instance that then moves a delayed Reason.
void add_delayed_moves(const cib::Document& document, LocalTime now, const Reasons& why,
                       const VrrpAttribute& attribute, std::vector<InstanceExplanation>& instances);

}  // namespace systole::pengine
