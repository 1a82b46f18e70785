// Pacemaker's CIB as this cluster's, and what leaving maintenance mode would do afterwards. Pure.
#pragma once

#include <string>
#include <vector>

#include "admin/session/session.h"
#include "cib/document.h"
#include "pengine/scheduler.h"

namespace systole::crm::takeover {

inline constexpr const char* kKeepCorosync =
    "To keep Corosync, add a section `systole` with `provider: corosync` to corosync.conf on all nodes";

struct Conversion {
  cib::Document document;  // `current` with Pacemaker's configuration, in maintenance mode.
  // Pacemaker's transient node attributes that still hold, such as promotion scores and fail counts.
  std::vector<cli::AttributeValue> attributes = {};
  // The <status> of a CIB that was saved in maintenance mode. Empty if the file cannot tell the present
  // state.
  pugi::xml_document status = {};
  std::vector<std::string> errors = {}, warnings = {}, notes = {};  // Errors yield to --force.
  // Errors that foresee a fencing, and a service that runs twice. Each kind yields only to its own option.
  std::vector<std::string> fencings = {}, doublings = {};
};

// `members` is corosync.conf's node list; empty: it is not known, and Pacemaker's list is kept.
// Error: `pacemaker` lacks a section of the configuration.
Result<Conversion> convert(cib::Document pacemaker, const cib::Document& current,
                           const std::vector<cli::ClusterInfo::Node>& members);

// What the scheduler would do without maintenance mode.
pengine::Plan plan_after_maintenance(const cib::Document& document, WallTime now);
// The same, one line each, apart from starting fencing devices.
std::vector<std::string> actions_after_maintenance(const cib::Document& document, WallTime now);

bool is_of_pacemaker_3(const cib::Document& document);

}  // namespace systole::crm::takeover
