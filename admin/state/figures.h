// The daemon's availability record, the figures that follow from it, and its JSON form.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>

#include "admin/session/session.h"
#include "ipc/systole.pb.h"

namespace systole::crm {

// Errors: kNotFound for a resource; kDenied; kUnavailable.
Result<ipc::Availability> read_availability(cli::Session& session, const ipc::AvailabilityRequest& request);

// Unknown time is in none of them. Each is empty if there is nothing to divide by.
struct Figures {
  std::optional<double> mtbf_ms, mttr_ms;
  std::optional<double> availability;  // MTBF / (MTBF + MTTR); 1 if it was up and never failed.
  std::optional<double> with_planned;  // Planned outages count as downtime too.
};
Figures figures_of(const ipc::Availability::Resource& resource);

const char* state_word(ipc::Availability::State state);           // "up", "never-started"
std::string cause_text(const ipc::Availability::Outage& outage);  // "node n2 was lost"
std::string cause_text(const ipc::Availability::Event& move);
// "n3 was fenced because fs failed to stop"
std::string fenced_text(const std::string& node, const ipc::Availability::Fencing& fencing);

bool is_drill_result(const ipc::Availability::ClusterEvent& event);
std::string drill_text(const ipc::Availability::ClusterEvent& event);     // "cut n3"
const char* drill_verdict(const ipc::Availability::ClusterEvent& event);  // "as predicted"

inline double in_seconds(std::int64_t ms) { return static_cast<double>(ms) / 1000; }
nlohmann::ordered_json availability_json(const ipc::Availability& record);  // docs/reference/web-api.md

}  // namespace systole::crm
