// The node attributes that the agents vrrp-track and vrrp-preempt set, for what-if and explain. Pure.
#pragma once

#include "pengine/analysis/reasons.h"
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

// In an explanation, a rule that counts nothing yet. It moves the resource to `node` when the delay of the
// resource `other` has passed. Of any other location rule, `other` tells the values of these attributes.
inline bool is_delayed_move(const Reason& reason) {
  return reason.cause == Cause::kLocation && reason.score == 0 && !reason.other.empty();
}

}  // namespace systole::pengine
