// Where each service runs, and which other nodes could take it over. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"

namespace systole::pengine {

// A configured primitive. It is neither a fencing device, nor a connection, nor part of a bundle.
struct Takeover {
  // The constraints allow the primitive there, and it is not active there.
  struct Standby {
    std::string node;
    bool usable = false;      // It is online, and neither in standby nor in maintenance.
    bool left_alone = false;  // It is in maintenance.
    std::string missing;      // A resource that starts earlier and runs beside the primitive, but not here.
  };
  std::string id, top;  // `top`: the outermost resource that holds it, or itself.
  bool cloned = false, promotable = false;
  bool left_alone = false;                      // It is unmanaged or in maintenance.
  std::vector<std::string> working, primaries;  // Nodes. The second are among the first.
  std::vector<std::string> earlier;             // The primitives that start directly before it.
  std::vector<Standby> standbys;                // None unless it works somewhere.
};

std::vector<Takeover> takeovers(const cib::Document& document, LocalTime now);

}  // namespace systole::pengine
