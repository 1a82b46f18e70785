#include "pengine/analysis/vrrp/verdicts.h"

#include <algorithm>

#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/reading/vrrp_track.h"

namespace systole::pengine {

std::map<std::string, int> followed_attributes(const VrrpAgent& notifier) {
  std::map<std::string, int> followed;
  for (const std::string& name : split(notifier.parameter("fault_attributes")))
    followed[name] = cib::least_good_track_value(false);
  for (const std::string& entry : split(notifier.parameter("weight_attributes")))
    followed[entry.substr(0, entry.find('='))] = cib::least_good_track_value(!entry.contains('='));
  return followed;
}

std::string missing_verdict(const cib::Document& document, const VrrpAgent& notifier, const std::string& node,
                            const std::vector<std::string>& rivals) {
  for (const auto& [name, good] : followed_attributes(notifier)) {
    if (!cib::transient_value(cib::node_state(document, node), name).empty()) continue;
    for (const std::string& rival : rivals)
      if (cib::parse_int(cib::transient_value(cib::node_state(document, rival), name)).value_or(0) >= good)
        return name;
  }
  return "";
}

std::string untracked_attribute(const cib::Document& document, const VrrpAgent& notifier,
                                const std::string& node) {
  for (const std::string& name : split(notifier.parameter("fault_attributes")))
    if (cib::transient_value(cib::node_state(document, node), name).empty() &&
        !std::ranges::contains(vrrp_agents(document), name, &VrrpAgent::name))
      return name;
  return "";
}

}  // namespace systole::pengine
