// The moves (cli-prefer-*) that draw a promoted role to their node, by themselves or through colocations. The
// commands, the DC and health all take the answer from here. Pure.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"

namespace systole::pengine {

struct DrawnPrimary {
  std::string resource;              // A promotable clone or bundle.
  std::set<std::string> primitives;  // Those that are promoted, by their configured ids.
  std::set<std::string> places;      // The move's node, and a bundle's replicas on it.
  bool has_replica = false;          // An instance works there, in either role.
  bool promoted = false;             // One is promoted there, even if it has failed or is lost.
};

struct PrimaryMove {
  pugi::xml_node constraint;
  std::string node;
  std::vector<DrawnPrimary> drawn;  // At least one.

  const DrawnPrimary* without_replica() const;
};

// Among the constraints for which `wanted` holds.
std::vector<PrimaryMove> primary_moves(const cib::Document& document, LocalTime now,
                                       const std::function<bool(pugi::xml_node)>& wanted);

}  // namespace systole::pengine
