#include "cib/document/agent_limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/text.h"
#include "cib/document/configuration_index.h"

namespace systole::cib {
namespace {

constexpr std::size_t kLongestParameterName = 1024;  // The executor's limit.

// The variables of one agent: the length of the longest value of each.
class AgentVariables {
 public:
  static constexpr std::string_view kParameter = "OCF_RESKEY_", kMeta = "OCF_RESKEY_CRM_meta_";

  void add(std::string_view prefix, std::string_view name, std::string_view value) {
    if (name.empty()) return;
    std::size_t& longest = longest_[{prefix, name}];
    longest = std::max(longest, value.size());
  }
  void add(std::string_view prefix, const std::vector<ConfigurationIndex::Pair>& pairs) {
    for (const auto& pair : pairs) add(prefix, pair.name, pair.value);
  }

  // A fence agent reads its parameters from standard input: only their sum is limited.
  void check(const std::string& id, bool in_environment, std::vector<Unpassable>& found) const {
    std::size_t total = 0;
    for (const auto& [key, length] : longest_) {
      const auto& [prefix, name] = key;
      const std::size_t overhead = prefix.size() + name.size() + 2;  // "=" and the zero byte.
      total += overhead + length + sizeof(char*);
      if (!in_environment) continue;
      std::string cause;
      if (!is_passable_name(name))
        cause = fmt::format("a name may have {} bytes at most, and no \"=\"", kLongestParameterName);
      else if (overhead + length > kMaxAgentVariable)
        cause = fmt::format("its value has {} bytes, and the limit is {}; keep the data in a file", length,
                            kMaxAgentVariable - overhead);
      if (cause.empty()) continue;
      found.push_back({id, std::string(name),
                       fmt::format("{}: parameter {} cannot be passed to the agent: {}", id,
                                   beginning(name, 60), cause)});
    }
    if (total <= kMaxAgentEnvironment) return;
    found.push_back({id, "",
                     fmt::format("{}: the parameters cannot be passed to the agent: together they have {} "
                                 "bytes, and the limit is {}; keep the data in files",
                                 id, total, kMaxAgentEnvironment)});
  }

 private:
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> longest_;
};

void add_own_variables(ConfigurationIndex& index, pugi::xml_node resource, AgentVariables& variables) {
  variables.add(AgentVariables::kParameter, index.pairs(resource, "instance_attributes"));
  for (const pugi::xml_node op : index.operations(resource)) {
    for (const pugi::xml_attribute attribute : op.attributes())
      variables.add(AgentVariables::kMeta, attribute.name(), attribute.value());
    variables.add(AgentVariables::kMeta, index.pairs(op, "meta_attributes"));
    variables.add(AgentVariables::kParameter, index.pairs(op, "instance_attributes"));
  }
}

}  // namespace

bool is_passable_name(std::string_view name) {
  return name.size() <= kLongestParameterName && name.find('=') == name.npos;
}

std::vector<Unpassable> unpassable_parameters(const Document& document) {
  const pugi::xml_node configuration = document.section("configuration");
  ConfigurationIndex index(configuration);
  AgentVariables defaults;
  defaults.add(AgentVariables::kMeta, index.pairs(configuration.child("op_defaults"), "meta_attributes"));
  std::vector<Unpassable> found;
  for (const pugi::xml_node resource : index.resources()) {
    if (std::string_view(resource.name()) != "primitive") continue;
    const std::string_view agent_class = index.agent_part(resource, "class");
    // Init scripts and systemd units get no parameters.
    if (agent_class != "ocf" && agent_class != "heartbeat" && agent_class != "stonith") continue;
    AgentVariables variables = defaults;
    add_own_variables(index, index.template_of(resource), variables);
    for (pugi::xml_node at = resource; at && std::string_view(at.name()) != "bundle"; at = at.parent())
      add_own_variables(index, at, variables);
    variables.check(resource.attribute("id").value(), agent_class != "stonith", found);
  }
  return found;
}

Result<void> refuse_new_unpassable(const Document& before, const Document& after) {
  const auto found = unpassable_parameters(after);
  if (found.empty()) return {};
  std::set<std::pair<std::string, std::string>> known;
  for (const Unpassable& old : unpassable_parameters(before)) known.emplace(old.resource, old.parameter);
  for (const Unpassable& each : found)
    if (!known.contains({each.resource, each.parameter}))
      return fail(Errc::kInvalidConfig, "{}", each.message);
  return {};
}

}  // namespace systole::cib
