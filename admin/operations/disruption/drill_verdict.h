// How what has happened in a drill compares with its prediction. Pure.
//
// Times are by the clock of the availability record, which begins before the failure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/operations/disruption/drill.h"

namespace systole::crm::drill {

struct Comparison {
  Forecast forecast;
  bool was_down = false, is_down = false;
  std::string node = {};  // On which it came back. The record has none for a clone without a primary.
  Milliseconds outage{0};
  std::string disagreement = {};  // Empty if there is none.
};

// The recovery. Services that are neither predicted nor found to be interrupted are left out.
std::vector<Comparison> compare(const Trial& trial, const Prediction& prediction,
                                const ipc::Availability& record, std::int64_t struck_ms);

struct Moments {
  std::int64_t struck_ms = 0, recovered_ms = 0;
};
// The same for the return. `present` says where the services are now.
std::vector<Comparison> compare_return(const Prediction& prediction, const ipc::Availability& record,
                                       const std::vector<pengine::Service>& present, Moments moments);

// A sentence for each failure since that time.
std::vector<std::string> failures_since(const ipc::Availability& record, std::int64_t recovered_ms);

}  // namespace systole::crm::drill
