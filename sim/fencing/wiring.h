// How the fencing devices of a simulated cluster are cabled, and the configuration that describes it.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "sim/world/world.h"

namespace systole::sim {

// The programs of the devices. Each BMC serves one node, and each switch all of them.
inline constexpr std::string_view kFirstSwitch = "fence_sim", kSecondSwitch = "fence_sim2",
                                  kBmc = "fence_sim_bmc";

// By switch (fence_sim, fence_sim2), the node on each outlet. A switch that is not listed takes node names.
using Outlets = std::map<std::string, std::map<std::string, std::string>>;

struct Wiring {
  enum class First {
    kSwitch,         // One switch for all nodes.
    kBmcs,           // A BMC for each node, in that node's own level if there is a topology.
    kBmcsByPattern,  // The same, but every BMC is a level of every node: only its host list tells them apart.
  } first = First::kSwitch;
  bool second_switch = false;  // The last level, or the second feed.
  bool two_feeds = false;      // Both switches are in one level. Excludes BMCs.
  unsigned outlet_shift = 0;   // Greater than zero: switches have numbered outlets, and a pcmk_host_map.
  std::map<std::string, std::string> delays;  // Parameters of the first switch, or of each BMC.
};

// Adds BMCs, outlet numbers and delays to `wiring`, whose switches are chosen already.
Wiring draw_wiring(SeededRandom& random, Wiring wiring, unsigned nodes);

struct FencingSetup {
  std::string resources, topology;  // XML.
  Outlets outlets;
};
FencingSetup set_up_fencing(const Wiring& wiring, unsigned nodes);

std::string bmc_xml(const std::string& node, std::map<std::string, std::string> parameters = {});

// The node whose BMC has this address; empty if none has.
std::string node_of_bmc(const std::string& address);

}  // namespace systole::sim
