// What became of one part of an agent's state when a configuration was restored. Pure.
#pragma once

#include "cib/agents/parts.h"

namespace systole::cib {

struct AgentsPart {
  enum class Fate : unsigned char {
    kKept,         // The restored configuration had another value, or one that is absent now.
    kKeptLacking,  // It had none.
    kRestored,     // The cluster does not have the agent's resource, so there is no present state to keep.
    kLost,         // It cannot be kept, because the restored configuration lacks a resource that it needs.
    kLostInUse,    // The same, but that is only a container, and a primitive in it stays.
  };
  Part part;
  std::string agent;  // Empty: it is not known.
  Fate fate = Fate::kKept;
  std::string set_id = {};  // Of a kept property or default: the set that holds it.

  bool is_lost() const { return fate == Fate::kLost || fate == Fate::kLostInUse; }
  // Says what became of it and, if it was kept, which command changes it. It has no full stop, and no value.
  std::string sentence() const;
};
using AgentsParts = std::vector<AgentsPart>;

}  // namespace systole::cib
