// The agenda: the steps of a placement in their order. It follows from the resources and their links alone.
#pragma once

#include <span>
#include <vector>

#include "pengine/placement/links.h"

namespace systole::pengine::engine::placing {

struct Step {
  enum class Kind : std::uint8_t {
    kBeginTurn,  // Of a top-level resource.
    kEndTurn,
    kFollow,  // The link's primary has had its steps: add what its place means for the resource.
    kListen,  // Add the wishes of the link's dependent.
    kChoose,  // Give the primitive its node.
    kSpread,  // Give all instances of a clone or bundle their nodes and roles.
  };
  Kind kind = Kind::kChoose;
  ResourceId resource;
  const Link* link = nullptr;
};

// A primitive's colocations in the order in which they count: the mandatory ones before the preferences, and
// of each its primaries before its dependents.
std::vector<Step> colocation_steps(const Links& links, ResourceId primitive);

// Gives each of `roots` a turn. What a resource is colocated with is placed when it is first needed.
std::vector<Step> make_agenda(const Configuration& config, const Links& links,
                              std::span<const ResourceId> roots);

}  // namespace systole::pengine::engine::placing
