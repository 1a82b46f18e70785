// The way back for a service that fails on an updated node. docs/design/roll.md explains it. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "admin/edit/configuration.h"
#include "base/local_time.h"
#include "cib/reading/roll.h"

namespace systole::crm::roll {

// What a worker knows when it halts the roll.
struct Setback {
  std::vector<std::string> updated;   // The nodes that have the update, or a part of it.
  std::vector<std::string> failures;  // The keys of those that count against the update.
};

// Gives each failing service a preference for a node without the update, if that takes it there, and costs
// nothing else its place or its role. Returns the end of the sentence that says why the roll halts, or
// nothing.
std::string add_retreats(cib::Document& document, const Setback& setback, LocalTime now);

// Deletes the preferences for the node that is being emptied, or all if there is no record any more.
void end_retreats(Configuration configuration, const std::optional<cib::roll::Record>& record);

}  // namespace systole::crm::roll
