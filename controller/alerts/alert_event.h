// The events that alert agents are told of, as CRM_alert_* variables. Pure.
// Source: "Pacemaker Explained", section 7.7.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/ids.h"
#include "base/time.h"

namespace systole::stonith {
struct Outcome;
}

namespace systole::controller {

struct Recorded;

struct AlertEvent {
  enum class Kind : std::uint8_t { kNode, kFencing, kResource, kAttribute, kHealth };
  Kind kind = Kind::kNode;
  std::map<std::string, std::string> values;  // By the variable's name after "CRM_alert_".
  std::optional<WallTime> at = {};            // Unless it happens now.
  bool is_test = false;                       // It passes the filters in <select>.
};

AlertEvent node_event(const std::string& node, NodeId id, bool member);
AlertEvent fencing_event(const stonith::Outcome& outcome);
AlertEvent resource_event(const Recorded& op);
// An empty value: the attribute was deleted.
AlertEvent attribute_event(const std::string& node, const std::string& name, const std::string& value);

// False for a probe that finds what was expected, and for a cancelled operation.
bool is_worth_an_alert(const Recorded& op);

// As date(1) prints `at` in the host's time zone: strftime's conversions, %N with a number of digits, and
// %:z.
std::string format_timestamp(std::string_view format, WallTime at);

}  // namespace systole::controller
