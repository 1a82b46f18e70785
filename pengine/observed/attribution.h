// Attribution: which resource a history belongs to. What the configuration does not have is added to it as a
// removed resource.
#pragma once

#include <map>
#include <pugixml.hpp>
#include <string_view>

#include "pengine/observed/observed.h"

namespace systole::pengine::engine {

// The primitive that a history of this id is about; of an anonymous clone its first instance. None: removed.
ResourceId configured_owner(const Configuration& config, std::string_view history_id);

// Adds the resource of an <lrm_resource> that has no configured owner, and the node that it provides, if any.
ResourceId add_removed(Configuration& config, pugi::xml_node history);

// The instances of an anonymous clone are interchangeable, so their histories have no numbers, or arbitrary
// ones. They are numbered in the order in which nodes are read: each node on which any part is active takes
// the next instance.
class Numbering {
 public:
  struct Claim {
    bool occupies = false;  // It is active on the node.
    bool surplus = false;   // It does not count as one of the clone's instances.
  };
  // The instance, or member of an instance, that has the definition of `like`. An instance is added when all
  // are taken; none is returned instead if the claim does not occupy it.
  ResourceId assign(Configuration& config, ResourceId like, NodeId node, Claim claim);

 private:
  struct Seat {
    ResourceId instance;
    std::vector<DefinitionId> taken;  // Its members that are active there.
  };
  Table<NodeId, std::unordered_map<std::size_t, std::vector<Seat>>> seats_;  // By the index of the clone.
  std::map<ResourceId, std::size_t> next_;  // By clone: the first instance that no node has.
};

}  // namespace systole::pengine::engine
