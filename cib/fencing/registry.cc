#include "cib/fencing/registry.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "base/text.h"
#include "cib/document/host_map.h"
#include "cib/document/options.h"
#include "cib/document/values.h"
#include "cib/fencing/action_parameter.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"

namespace systole::cib::fencing {
namespace {

void read_host_map(std::string_view text, Device& device) {
  HostMap map = parse_host_map(text);
  device.host_map = std::move(map.ports);
  if (!map.bad_entry.empty())
    device.defect = fmt::format("pcmk_host_map has \"{}\" where node:port is expected", map.bad_entry);
}

void read_delay_base(const std::string& text, Device& device) {
  if (const auto span = parse_duration(text)) {
    device.delay_base = *span;
    return;
  }
  for (const auto& entry : split(text, "; \t\n")) {
    const auto colon = entry.find(':');
    const auto span = colon == std::string::npos ? std::nullopt : parse_duration(entry.substr(colon + 1));
    if (!span) {
      device.defect = fmt::format("pcmk_delay_base has \"{}\" where a time or node:time is expected", entry);
      return;
    }
    device.delay_by_node[entry.substr(0, colon)] = *span;
  }
}

void read_host_check(const std::string& text, Device& device) {
  if (text == "static-list") {
    device.host_check = HostCheck::kStaticList;
  } else if (text == "dynamic-list") {
    device.host_check = HostCheck::kDynamicList;
  } else if (text == "status") {
    device.host_check = HostCheck::kStatus;
  } else if (text == "none") {
    device.host_check = HostCheck::kNone;
  } else {
    device.defect =
        fmt::format("pcmk_host_check is \"{}\"; it may be static-list, dynamic-list, status or none", text);
  }
}

bool ends_with(const std::string& text, std::string_view end) { return text.ends_with(end); }

// pcmk_ACTION_action, pcmk_ACTION_timeout, pcmk_ACTION_retries.
void read_action_parameter(const std::string& name, const std::string& value, Device& device) {
  constexpr std::size_t kPrefix = 5;
  const auto middle = [&](std::string_view end) {
    return name.substr(kPrefix, name.size() - kPrefix - end.size());
  };
  if (ends_with(name, "_action")) {
    device.action_names[middle("_action")] = value;
  } else if (ends_with(name, "_timeout")) {
    if (const auto span = parse_duration(value); span && *span > Milliseconds::zero()) {
      device.timeouts[middle("_timeout")] = *span;
    } else {
      device.defect = fmt::format("Invalid duration for {}: \"{}\" (examples: 30s, 2min)", name, value);
    }
  } else if (ends_with(name, "_retries")) {
    if (const auto number = number_from<int>(value); number && *number >= 0) {
      device.retries[middle("_retries")] = static_cast<unsigned>(std::min(*number, 100));
    }
  }
}

void read_special(const std::string& name, const std::string& value, Device& device) {
  if (name == "pcmk_host_list") {
    device.hosts = split(value, ", ;\t\n");
  } else if (name == "pcmk_host_map") {
    read_host_map(value, device);
  } else if (name == "pcmk_host_check") {
    read_host_check(value, device);
  } else if (name == "pcmk_host_argument") {
    device.host_argument = value;
  } else if (name == "pcmk_delay_base") {
    read_delay_base(value, device);
  } else if (name == "pcmk_delay_max") {
    device.delay_max = parse_duration(value).value_or(Milliseconds::zero());
  } else if (name == "pcmk_early_query") {
    device.early_query = is_true(value);
  } else if (name == "pcmk_action_limit") {
    const int limit = number_from<int>(value).value_or(1);
    device.action_limit = limit == 0 ? 1 : limit;
  } else {
    read_action_parameter(name, value, device);
  }
}

// pcmk_reboot_action and pcmk_off_action take precedence, whether they are read before or after this.
void read_default_action(const std::string& action, Device& device) {
  if (action.empty() || equal_ignoring_case(action, "reboot") || fences_nothing(action)) return;
  for (const char* replaced : {"reboot", "off"})
    device.action_names.try_emplace(replaced, equal_ignoring_case(action, "off") ? "off" : action);
}

void read_parameter(const std::string& name, const std::string& value, Device& device) {
  if (name.starts_with("pcmk_")) {
    read_special(name, value, device);
    return;
  }
  // They go to the agent as lines: a line break would smuggle in another option, such as the action.
  if (name.find_first_of("=\n\r") != std::string::npos || value.find_first_of("\n\r") != std::string::npos) {
    device.defect = fmt::format("parameter {} holds a line break or an equals sign in its name", name);
    return;
  }
  if (name == "action") return read_default_action(value, device);
  // Old agents read `option` as the action.
  if (name != "option") device.parameters[name] = value;
}

// The outermost resource whose target-role stops the primitive; empty if none does.
std::string stopping_resource(rules::Resolver& resolver, pugi::xml_node primitive, const std::string& node) {
  std::string id;
  for (pugi::xml_node owner = primitive; owner.attribute("id"); owner = owner.parent()) {
    if (!equal_ignoring_case(resolver.meta(owner, node).get("target-role"), "Stopped")) break;
    id = owner.attribute("id").value();
  }
  return id;
}

Device read_device(rules::Resolver& resolver, pugi::xml_node primitive, const std::string& node) {
  const rules::AttributeMap parameters = resolver.own_parameters(primitive, node),
                            meta = resolver.meta(primitive, node);
  Device device;
  device.id = primitive.attribute("id").value();
  device.type = resolver.definition(primitive).attribute("type").value();
  device.priority = number_from<int>(meta.get("priority")).value_or(0);
  device.unfences = meta.get("provides") == "unfencing" || parameters.get("provides") == "unfencing";
  device.stopped_by = stopping_resource(resolver, primitive, node);
  for (const auto& [name, value] : parameters)
    if (name != "provides") read_parameter(name, value, device);
  return device;
}

// Whether a location constraint is about `primitive`, itself or through its group, clone or template.
bool constrains(pugi::xml_node location, pugi::xml_node primitive) {
  const std::string pattern = location.attribute("rsc-pattern").value();
  const auto names = [&](const char* id) {
    if (*id == '\0') return false;
    if (std::strcmp(location.attribute("rsc").value(), id) == 0) return true;
    const auto sets = location.children("resource_set");
    return std::any_of(sets.begin(), sets.end(), [&](pugi::xml_node set) {
      return !set.find_child_by_attribute("resource_ref", "id", id).empty();
    });
  };
  std::string top;
  for (auto owner = primitive; owner.attribute("id"); owner = owner.parent()) {
    top = owner.attribute("id").value();
    if (names(top.c_str())) return true;
  }
  if (names(primitive.attribute("template").value())) return true;
  return pattern.starts_with('!') ? !cib::matches_pattern(pattern.substr(1), top)
                                  : cib::matches_pattern(pattern, top);
}

// A rule without a score takes it from another rule, or from a node attribute.
bool may_ban(pugi::xml_node location) {
  const auto is_negative = [](pugi::xml_node scored) {
    return parse_score(scored.attribute("score").value(), -1) < 0;
  };
  return location.child("rule") ? !location.find_child(is_negative).empty() : is_negative(location);
}

void read_bans(rules::Resolver& resolver, const Registry& registry, pugi::xml_node location, Device& device) {
  const auto judge = [&](const std::string& node) {
    if (resolver.location_score(location, node) == -kInfiniteScore) device.banned_nodes.insert(node);
  };
  if (!location.child("rule")) return judge(location.attribute("node").value());
  for (const auto& [node, id] : registry.nodes) judge(node);
}

void read_properties(const ClusterProperties& properties, Registry& registry) {
  const auto value = [&](std::string_view name) {
    return std::string(properties.configured(name).value_or(""));
  };
  registry.timeout = cib::parse_stored_duration(value("stonith-timeout")).value_or(registry.timeout);
  registry.priority_delay =
      cib::parse_stored_duration(value("priority-fencing-delay")).value_or(registry.priority_delay);
  if (const std::string action = value("stonith-action"); action == "off" || action == "poweroff")
    registry.action = "off";
  const std::string head_start = value("stonith-head-start");
  registry.takes_turns = head_start == "turns";
  if (const auto time = cib::parse_duration(head_start); time > Milliseconds::zero())
    registry.head_start = time;
  registry.ignores_quorum = value("no-quorum-policy") == "ignore";
}

// The entry for `node`. Case does not matter, but the same spelling goes first.
template <class Value>
Value value_for_node(const std::map<std::string, Value>& values, const std::string& node,
                     const Value& otherwise) {
  auto found = values.find(node);
  if (found == values.end())
    found = std::ranges::find_if(values,
                                 [&](const auto& entry) { return equal_ignoring_case(entry.first, node); });
  return found == values.end() ? otherwise : found->second;
}

}  // namespace

bool Device::names_host(const std::string& node) const {
  const auto is_node = [&](const std::string& host) { return equal_ignoring_case(host, node); };
  return std::ranges::any_of(hosts, is_node) ||
         std::ranges::any_of(host_map, [&](const auto& entry) { return is_node(entry.first); });
}

std::string Device::port_of(const std::string& node) const { return value_for_node(host_map, node, node); }

Milliseconds Device::delay_for(const std::string& node) const {
  return value_for_node(delay_by_node, node, delay_base);
}

std::vector<Level> Registry::topology_of(const std::string& target) const {
  return cib::levels_of(levels, target, [&](const std::string& name) -> std::optional<std::string> {
    const auto node = attributes.find(target);
    if (node == attributes.end() || !node->second.contains(name)) return std::nullopt;
    return node->second.at(name);
  });
}

Registry parse_registry(pugi::xml_node cib, const std::string& node, LocalTime now) {
  Registry registry;
  rules::Resolver resolver(cib, now);
  const auto configuration = cib.child("configuration");
  for (const auto element : configuration.child("nodes").children("node")) {
    const std::string name = element.attribute("uname").value();
    registry.nodes[name] = NodeId{element.attribute("id").as_uint()};
    const rules::AttributeMap attributes = resolver.permanent_attributes(name);
    registry.attributes[name] = {attributes.begin(), attributes.end()};
  }
  for (const pugi::xml_node primitive : primitives_in(configuration.child("resources"))) {
    if (std::string_view(resolver.definition(primitive).attribute("class").value()) != "stonith") continue;
    Device device = read_device(resolver, primitive, node);
    if (device.id.empty()) continue;
    for (const auto location : configuration.child("constraints").children("rsc_location"))
      if (may_ban(location) && constrains(location, primitive))
        read_bans(resolver, registry, location, device);
    (device.stopped_by.empty() ? registry.devices : registry.stopped).emplace(device.id, device);
  }
  read_properties(resolver.properties(), registry);
  registry.has_rules = resolver.met_rules();
  registry.levels = cib::read_fencing_levels(configuration.child("fencing-topology"));
  return registry;
}

}  // namespace systole::cib::fencing
