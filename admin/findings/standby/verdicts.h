// How ready each standby is for each resource, as `crm cluster examine` and the console show it. Pure.
#pragma once

#include "admin/findings/standby/examination.h"
#include "base/local_time.h"
#include "report/format/json_line.h"

namespace systole::cli {

// One resource on one of its standbys.
struct StandbyVerdict {
  std::string resource, node;
  std::vector<pengine::Drift> drifts = {};  // The gravest first.
  bool examined = true;

  bool is(pengine::Drift::Kind kind) const { return !drifts.empty() && drifts.front().kind == kind; }
  const char* word() const;  // "ready", "not ready"...
};

// `chosen` are configured primitives.
std::vector<StandbyVerdict> standby_verdicts(const cib::Document& document, LocalTime now,
                                             const std::set<std::string>& chosen,
                                             const Examination& examination);
OrderedJson standbys_json(const std::vector<StandbyVerdict>& verdicts);  // An array.

}  // namespace systole::cli
