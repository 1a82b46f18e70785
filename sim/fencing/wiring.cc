#include "sim/fencing/wiring.h"

#include <string_view>
#include <vector>

namespace systole::sim {
namespace {

constexpr unsigned kMostBmcs = 8;  // With the second switch, that fills the nine levels of a topology.
constexpr std::string_view kBmcPrefix = "bmc-of-";

std::string device_xml(const std::string& id, const std::string& type,
                       std::map<std::string, std::string> parameters) {
  parameters.try_emplace("pcmk_early_query", "true");
  std::string pairs;
  for (const auto& [name, value] : parameters)
    pairs += fmt::format(R"(<nvpair id="{0}-{1}" name="{1}" value="{2}"/>)", id, name, value);
  pairs = fmt::format(R"(<instance_attributes id="{}-params">{}</instance_attributes>)", id, pairs);
  return fmt::format(R"(<primitive id="{0}" class="stonith" type="{1}">{2}<operations>)"
                     R"(<op id="{0}-mon" name="monitor" interval="60s"/></operations></primitive>)",
                     id, type, pairs);
}

void add_switch(FencingSetup& setup, const std::string& id, const std::string& type, unsigned shift,
                unsigned nodes, std::map<std::string, std::string> parameters = {}) {
  for (unsigned i = 1; shift > 0 && i <= nodes; ++i) {
    const std::string outlet = std::to_string(1 + (i + shift) % nodes), node = fmt::format("n{}", i);
    setup.outlets[type][outlet] = node;
    parameters["pcmk_host_map"] += fmt::format("{}{}:{}", i == 1 ? "" : ";", node, outlet);
  }
  setup.resources += device_xml(id, type, std::move(parameters));
}

std::string levels_xml(const std::string& id, const std::string& target,
                       const std::vector<std::string>& levels) {
  std::string xml;
  for (std::size_t i = 0; i < levels.size(); ++i) {
    xml += fmt::format(R"(<fencing-level id="{0}-{1}" {2} index="{1}" devices="{3}"/>)", id, i + 1, target,
                       levels[i]);
  }
  return xml;
}

std::string bmc_id(unsigned node) { return fmt::format("fencing-n{}", node); }

std::string topology_levels(const Wiring& wiring, unsigned nodes) {
  if (wiring.first == Wiring::First::kBmcsByPattern) {
    std::vector<std::string> levels;
    for (unsigned i = 1; i <= nodes; ++i) levels.push_back(bmc_id(i));
    if (wiring.second_switch) levels.emplace_back("fencing2");
    return levels_xml("fl", R"(target-pattern="n.*")", levels);
  }
  std::string xml;
  for (unsigned i = 1; wiring.second_switch && i <= nodes; ++i) {
    std::vector<std::string> levels{wiring.first == Wiring::First::kBmcs ? bmc_id(i) : "fencing", "fencing2"};
    if (wiring.two_feeds) levels = {"fencing,fencing2"};
    xml += levels_xml(fmt::format("fl{}", i), fmt::format(R"(target="n{}")", i), levels);
  }
  return xml;
}

}  // namespace

Wiring draw_wiring(SeededRandom& random, Wiring wiring, unsigned nodes) {
  if (random.chance(0.3)) wiring.outlet_shift = 1 + static_cast<unsigned>(random.below(7));
  const bool bmcs = random.chance(0.35), by_pattern = random.chance(0.4);
  if (bmcs && !wiring.two_feeds && nodes <= kMostBmcs)
    wiring.first = by_pattern ? Wiring::First::kBmcsByPattern : Wiring::First::kBmcs;
  if (nodes == 2 && random.chance(0.2)) wiring.delays["pcmk_delay_max"] = "15s";
  if (nodes == 2 && wiring.delays.empty() && random.chance(0.25))
    wiring.delays["pcmk_delay_base"] = random.chance(0.5) ? "n1:6s;n2:0s" : "n1:0s;n2:6s";
  return wiring;
}

std::string bmc_xml(const std::string& node, std::map<std::string, std::string> parameters) {
  parameters.insert({{"ip", std::string(kBmcPrefix) + node}, {"pcmk_host_list", node}});
  return device_xml("fencing-" + node, "fence_sim_bmc", std::move(parameters));
}

FencingSetup set_up_fencing(const Wiring& wiring, unsigned nodes) {
  FencingSetup setup;
  if (wiring.first == Wiring::First::kSwitch) {
    add_switch(setup, "fencing", "fence_sim", wiring.outlet_shift, nodes, wiring.delays);
  } else {
    for (unsigned i = 1; i <= nodes; ++i) setup.resources += bmc_xml(fmt::format("n{}", i), wiring.delays);
  }
  if (wiring.second_switch) add_switch(setup, "fencing2", "fence_sim2", 2 * wiring.outlet_shift, nodes);
  const std::string levels = topology_levels(wiring, nodes);
  if (!levels.empty()) setup.topology = "<fencing-topology>" + levels + "</fencing-topology>";
  return setup;
}

std::string node_of_bmc(const std::string& address) {
  return address.starts_with(kBmcPrefix) ? address.substr(kBmcPrefix.size()) : std::string();
}

}  // namespace systole::sim
