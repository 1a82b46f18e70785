#include "stonith/devices/registry.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "base/text.h"
#include "cib/document/options.h"
#include "cib/document/values.h"

namespace systole::stonith {
namespace {

using Pairs = std::map<std::string, std::string>;

// The element itself, or the one its id-ref names.
pugi::xml_node resolved(pugi::xml_node cib, pugi::xml_node node, const char* name) {
  const char* ref = node.attribute("id-ref").value();
  if (*ref == '\0') return node;
  return cib.find_node([&](pugi::xml_node n) {
    return std::strcmp(n.name(), name) == 0 && std::strcmp(n.attribute("id").value(), ref) == 0;
  });
}

int score_of(std::string_view text) {
  constexpr int kInfinity = 1'000'000;
  if (text.starts_with('+')) text.remove_prefix(1);
  if (equal_ignoring_case(text, "INFINITY")) return kInfinity;
  if (equal_ignoring_case(text, "-INFINITY")) return -kInfinity;
  return std::clamp(number_from<int>(text).value_or(0), -kInfinity, kInfinity);
}

// The document, and the node for which its rules are evaluated.
struct Reading {
  pugi::xml_node cib;
  const std::string& node;
  const RuleTest& test;
  bool& has_rules;
  pugi::xml_node agent;

  bool holds(pugi::xml_node rule) const {
    has_rules = true;
    return test && test(resolved(cib, rule, "rule"), node, agent);
  }
  Reading on(const std::string& other) const { return {cib, other, test, has_rules, agent}; }
};

// Name-value pairs of the sets called `set_name` below `owner` whose rule holds. The first to name one wins:
// cib-bootstrap-options, then by score.
void read_pairs(const Reading& reading, pugi::xml_node owner, const char* set_name, Pairs& into) {
  const pugi::xml_node cib = reading.cib;
  std::vector<pugi::xml_node> sets;
  for (const auto set : owner.children(set_name)) sets.push_back(resolved(cib, set, set_name));
  const auto rank = [](pugi::xml_node set) {
    return std::pair(std::strcmp(set.attribute("id").value(), "cib-bootstrap-options") == 0,
                     score_of(set.attribute("score").value()));
  };
  std::stable_sort(sets.begin(), sets.end(), [&](auto a, auto b) { return rank(a) > rank(b); });
  for (const auto set : sets) {
    const auto rules = set.children("rule");
    const auto holds = [&](pugi::xml_node rule) { return reading.holds(rule); };
    if (set.child("rule") && std::none_of(rules.begin(), rules.end(), holds)) continue;
    for (const auto pair : set.children("nvpair")) {
      const auto real = resolved(cib, pair, "nvpair");
      const char* name =
          pair.attribute("name") ? pair.attribute("name").value() : real.attribute("name").value();
      if (*name != '\0') into.emplace(name, real.attribute("value").value());
    }
  }
}

void read_host_map(std::string_view text, Device& device) {
  for (const auto& entry : split(text, "; \t\n")) {
    const auto colon = entry.find_first_of(":=");
    if (colon == std::string::npos || colon == 0 || colon + 1 == entry.size()) {
      device.defect = fmt::format("pcmk_host_map has \"{}\" where node:port is expected", entry);
      continue;
    }
    device.host_map[entry.substr(0, colon)] = entry.substr(colon + 1);
  }
}

void read_delay_base(const std::string& text, Device& device) {
  if (const auto span = parse_span(text)) {
    device.delay_base = *span;
    return;
  }
  for (const auto& entry : split(text, "; \t\n")) {
    const auto colon = entry.find(':');
    const auto span = colon == std::string::npos ? std::nullopt : parse_span(entry.substr(colon + 1));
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
    if (const auto span = parse_span(value); span && *span > Milliseconds::zero()) {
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
    device.delay_max = parse_span(value).value_or(Milliseconds::zero());
  } else if (name == "pcmk_action_limit") {
    const int limit = number_from<int>(value).value_or(1);
    device.action_limit = limit == 0 ? 1 : limit;
  } else {
    read_action_parameter(name, value, device);
  }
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
  // Ours to decide, not the configuration's.
  if (name != "action" && name != "option") device.parameters[name] = value;
}

std::optional<Device> read_device(Reading reading, pugi::xml_node primitive) {
  const pugi::xml_node cib = reading.cib;
  pugi::xml_node type_holder = primitive;
  pugi::xml_node found_template;
  if (const char* name = primitive.attribute("template").value(); *name != '\0') {
    found_template = cib.find_node([&](pugi::xml_node n) {
      return std::strcmp(n.name(), "template") == 0 && std::strcmp(n.attribute("id").value(), name) == 0;
    });
    type_holder = found_template;
  }
  if (std::strcmp(type_holder.attribute("class").value(), "stonith") != 0) return std::nullopt;
  reading.agent = type_holder;
  Pairs parameters, meta;
  for (const auto owner : {primitive, found_template}) {
    read_pairs(reading, owner, "instance_attributes", parameters);
    read_pairs(reading, owner, "meta_attributes", meta);
  }
  for (auto p = primitive.parent(); p; p = p.parent()) read_pairs(reading, p, "meta_attributes", meta);
  read_pairs(reading, cib.child("configuration").child("rsc_defaults"), "meta_attributes", meta);
  if (equal_ignoring_case(meta["target-role"], "Stopped")) return std::nullopt;
  Device device;
  device.id = primitive.attribute("id").value();
  device.type = type_holder.attribute("type").value();
  device.priority = number_from<int>(meta["priority"]).value_or(0);
  device.unfences = meta["provides"] == "unfencing" || parameters["provides"] == "unfencing";
  parameters.erase("provides");
  for (const auto& [name, value] : parameters) read_parameter(name, value, device);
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

void read_bans(const Reading& reading, const Registry& registry, pugi::xml_node primitive, Device& device) {
  const auto bans = [](pugi::xml_node e) { return score_of(e.attribute("score").value()) <= -1'000'000; };
  for (const auto location :
       reading.cib.child("configuration").child("constraints").children("rsc_location")) {
    const bool by_rule = !location.child("rule").empty();
    if (!(by_rule || bans(location)) || !constrains(location, primitive)) continue;
    if (!by_rule) device.banned_nodes.insert(location.attribute("node").value());
    for (const auto rule : location.children("rule")) {
      if (!bans(resolved(reading.cib, rule, "rule"))) continue;
      for (const auto& [node, id] : registry.nodes)
        if (reading.on(node).holds(rule)) device.banned_nodes.insert(node);
    }
  }
}

void read_properties(const Reading& reading, Registry& registry) {
  Pairs set;
  read_pairs(reading, reading.cib.child("configuration").child("crm_config"), "cluster_property_set", set);
  const auto value = [&](std::string_view name) {
    const auto* option = cib::find_option(cib::OptionScope::kCluster, name);
    if (const auto own = set.find(std::string(name)); own != set.end()) return own->second;
    for (const auto& [alias, text] : set)
      if (cib::find_option(cib::OptionScope::kCluster, alias) == option) return text;
    return std::string();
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

}  // namespace

std::optional<Milliseconds> parse_span(std::string_view text) { return cib::parse_duration(text); }

bool Device::names_host(const std::string& node) const {
  const auto is_node = [&](const std::string& host) { return equal_ignoring_case(host, node); };
  return std::ranges::any_of(hosts, is_node) ||
         std::ranges::any_of(host_map, [&](const auto& entry) { return is_node(entry.first); });
}

std::string Device::port_of(const std::string& node) const {
  auto found = host_map.find(node);
  if (found == host_map.end()) {
    found = std::ranges::find_if(host_map,
                                 [&](const auto& entry) { return equal_ignoring_case(entry.first, node); });
  }
  return found == host_map.end() ? node : found->second;
}

Milliseconds Device::delay_for(const std::string& node) const {
  const auto own = delay_by_node.find(node);
  return own == delay_by_node.end() ? delay_base : own->second;
}

std::vector<Level> Registry::topology_of(const std::string& target) const {
  return cib::levels_of(levels, target, [&](const std::string& name) -> std::optional<std::string> {
    const auto node = attributes.find(target);
    if (node == attributes.end() || !node->second.contains(name)) return std::nullopt;
    return node->second.at(name);
  });
}

Registry parse_registry(pugi::xml_node cib, const std::string& node, const RuleTest& holds) {
  Registry registry;
  const Reading reading{cib, node, holds, registry.has_rules, {}};
  const auto configuration = cib.child("configuration");
  for (const auto element : configuration.child("nodes").children("node")) {
    const std::string name = element.attribute("uname").value();
    registry.nodes[name] = NodeId{element.attribute("id").as_uint()};
    read_pairs(reading.on(name), element, "instance_attributes", registry.attributes[name]);
  }
  for (const auto found : configuration.child("resources").select_nodes(".//primitive")) {
    auto device = read_device(reading, found.node());
    if (!device || device->id.empty()) continue;
    read_bans(reading, registry, found.node(), *device);
    registry.devices.emplace(device->id, std::move(*device));
  }
  read_properties(reading, registry);
  registry.levels = cib::read_fencing_levels(configuration.child("fencing-topology"));
  return registry;
}

}  // namespace systole::stonith
