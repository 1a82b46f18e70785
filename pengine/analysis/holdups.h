// Holdups: why the DC is idle although the cluster is not as it is configured. The DC keeps them in the
// status section, so that the tools on every node can show them. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cib/document.h"

namespace systole::pengine {

constexpr const char* kHoldupList = "holdups";  // The element below <status>.

struct Holdup {
  enum class Kind : std::uint8_t {
    kUnsafeAction,      // The verifier has found fault with the plan. `detail`: what it found.
    kCycle,             // Plans undo each other. `detail`: the actions that are left undone.
    kNoProgress,        // One plan comes again and again. `detail`: its actions.
    kFencingAbandoned,  // stonith-max-attempts is reached. `detail`: the nodes.
    kOther,             // Written by a later release.
  };
  Kind kind = Kind::kOther;
  std::string detail;
  bool operator==(const Holdup&) const = default;
};

struct HoldupReport {
  std::vector<Holdup> holdups;
  std::string dc;           // The node that reports,
  std::string incarnation;  // and which incarnation of its daemon.
  std::string input;  // The path of the saved scheduler input there; empty: it is not saved, or not yet.
  bool operator==(const HoldupReport&) const = default;
};

std::string holdups_xml(const HoldupReport& report);
// Empty unless the present DC has written it: a DC of an older release leaves an earlier report in place.
HoldupReport read_holdups(const cib::Document& document);

// For people. They contain names from the CIB unescaped.
std::string holdup_cause(const Holdup& holdup);
std::string holdup_remedy(const Holdup& holdup, const HoldupReport& report);

}  // namespace systole::pengine
