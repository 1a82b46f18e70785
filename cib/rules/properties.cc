#include "cib/rules/properties.h"

#include "cib/document/options.h"
#include "cib/document/values.h"
#include "cib/rules/rules.h"

namespace systole::cib {
namespace {

std::string_view default_of_property(std::string_view name) {
  const cib::Option* option = cib::find_option(cib::OptionScope::kCluster, name);
  return option ? option->default_value : std::string_view();
}

}  // namespace

ClusterProperties::ClusterProperties(pugi::xml_node cib, LocalTime now,
                                     std::optional<WallTime>* next_change) {
  std::vector<rules::NvSet> sets;
  rules::parse_sets(cib.child("configuration").child("crm_config"), "cluster_property_set", sets);
  rules::RuleInput input;
  input.now = now;
  input.next_change = next_change;
  rules::evaluate_sets(sets, input, values_, false, "cib-bootstrap-options");
}

std::optional<std::string_view> ClusterProperties::configured(std::string_view name) const {
  const cib::Option* option = cib::find_option(cib::OptionScope::kCluster, name);
  for (const std::string_view each : option ? option->names() : std::array<std::string_view, 3>{name}) {
    const auto found = values_.find(each);
    if (found != values_.end() && !found->second.empty()) return found->second;
  }
  return std::nullopt;
}

std::string_view ClusterProperties::text(std::string_view name) const {
  const auto value = configured(name);
  return value ? *value : default_of_property(name);
}

bool ClusterProperties::flag(std::string_view name) const {
  const auto value = cib::parse_boolean(text(name));
  return value ? *value : cib::is_true(default_of_property(name));
}

Milliseconds ClusterProperties::duration(std::string_view name) const {
  if (const auto value = cib::parse_duration(text(name))) return *value;
  return cib::parse_duration(default_of_property(name)).value_or(Milliseconds::zero());
}

}  // namespace systole::cib
