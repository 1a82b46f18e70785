#include "controller/fencing/watchdog_policy.h"

#include <algorithm>
#include <sstream>

#include "base/text.h"
#include "cib/document/configuration_index.h"
#include "cib/fencing/watchdog_timeout.h"
#include "controller/records/properties.h"
#include "membership/config/ambiguous_quorum.h"
#include "stonith/watchdog/fallback.h"

namespace systole::controller {
namespace {

const char* why_properties_rule_out_watchdog(const cib::ClusterProperties& properties) {
  if (!properties.flag("stonith-enabled")) return "fencing is disabled (stonith-enabled=false)";
  if (properties.flag("maintenance-mode")) return "the cluster is in maintenance mode";
  if (properties.text("no-quorum-policy") == "ignore")
    return "with no-quorum-policy=ignore a node without quorum has to keep running";
  return nullptr;
}

std::string first_value(cib::ConfigurationIndex& index, pugi::xml_node primitive, const char* sets,
                        const char* name) {
  for (const auto& pair : index.pairs(primitive, sets))
    if (pair.name == name) return std::string(pair.value);
  return {};
}

}  // namespace

Result<Milliseconds> watchdog_timeout(const cib::Document& document, LocalTime now,
                                      const membership::ClusterConfig& config,
                                      std::optional<Seconds> local_timeout) {
  const cib::ClusterProperties properties(document.root(), now);
  const Milliseconds timeout = cib::fencing::signed_watchdog_timeout(properties);
  if (timeout == Milliseconds::zero()) return fail(Errc::kUnsupported, "stonith-watchdog-timeout is not set");
  for (const char* why :
       {why_properties_rule_out_watchdog(properties), membership::why_quorum_is_ambiguous(config)}) {
    if (why != nullptr) return fail(Errc::kInvalidConfig, "{}", why);
  }
  if (timeout > Milliseconds::zero()) return std::min<Milliseconds>(timeout, std::chrono::hours(24));
  if (local_timeout) return 2 * *local_timeout;
  return fail(Errc::kInvalidConfig,
              "stonith-watchdog-timeout is negative and SBD_WATCHDOG_TIMEOUT is not set");
}

std::optional<std::set<std::string>> watchdog_nodes(const cib::Document& document) {
  std::optional<std::set<std::string>> nodes;
  cib::ConfigurationIndex index(document.section("configuration"));
  const std::string query = fmt::format(".//primitive[@type='{}']", stonith::kWatchdogAgent);
  for (const pugi::xpath_node& found : document.section("resources").select_nodes(query.c_str())) {
    if (!nodes) nodes.emplace();
    if (equal_ignoring_case(first_value(index, found.node(), "meta_attributes", "target-role"), "Stopped"))
      continue;
    std::string list = first_value(index, found.node(), "instance_attributes", "pcmk_host_list");
    if (list.empty()) return std::nullopt;
    std::ranges::replace_if(
        list, [](char c) { return c == ',' || c == ';'; }, ' ');
    std::istringstream words(list);
    for (std::string name; words >> name;) nodes->insert(name);
  }
  return nodes;
}

}  // namespace systole::controller
