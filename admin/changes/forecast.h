// The transition that a change of the CIB would lead to. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/secrets.h"
#include "pengine/scheduler.h"

namespace systole::crm {

struct ForecastStep {
  pengine::Decision decision;
  bool caused = true;                         // False: the cluster would do it without the change too.
  std::vector<std::string> unfenceable = {};  // It needs these nodes to be fenced, and no device can do that.
};

// In the order in which they happen.
std::vector<ForecastStep> forecast(const cib::Document& before, const cib::Document& after, WallTime now);

// A sentence for each fencing among the steps that needs a device whose start or monitor has failed.
std::vector<std::string> fencing_doubts(const cib::Document& after, const std::vector<ForecastStep>& steps,
                                        WallTime now);

// Whether the CIB has a status to plan from. ACLs may hide it.
bool has_status(const cib::Document& document);

inline constexpr const char* kCannotPredict =
    "Your ACLs hide part of the cluster, so what happens cannot be predicted";

// The difference and the transition, as `commit --dry-run` and `undo` print them.
std::string preview_text(const cib::Document& before, const cib::Document& after, WallTime now,
                         bool partial_view = false, const SecretNames& declared = {});

}  // namespace systole::crm
