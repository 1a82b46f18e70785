#include "cib/document/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include <map>
#include "base/text.h"
#include "cib/acl/permission.h"
#include "cib/document/agent_limits.h"
#include "cib/document/configuration_index.h"
#include "cib/document/values.h"

namespace systole::cib {
namespace {

using ProblemKind = ConfigProblem::Kind;

// A user's text in a message: short, and on one line.
std::string excerpt(std::string_view text) {
  constexpr std::size_t kLongest = 80;
  std::string shown(beginning(text, kLongest));
  for (char& c : shown)
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) c = '?';
  return text.size() > kLongest ? shown + "..." : shown;
}

// As observed with Pacemaker 2.1.5, whose crm_verify fails for the options that its scheduler validates.
bool bad_value_fails_verify(OptionScope scope, const Option& option) {
  if (option.support != OptionSupport::kImplemented) return false;
  const std::string_view name = option.name;
  if (scope == OptionScope::kResource)
    return name == "target-role" || name == "multiple-active" || name == "requires";
  return scope == OptionScope::kCluster && name != "cluster-recheck-interval" &&
         name != "shutdown-escalation" && name != "node-action-limit" && option.type != OptionType::kScore;
}

std::optional<ConfigProblem> check_known(OptionScope scope, const Option& option, std::string_view name,
                                         std::string_view value) {
  const std::string_view noun = scope_noun(scope);
  if (!option.accepts(value)) {
    return ConfigProblem{ProblemKind::kBadValue,
                         fmt::format("{} {} has the invalid value \"{}\": expected {}", noun, name,
                                     excerpt(value), option.expected()),
                         bad_value_fails_verify(scope, option)};
  }
  std::string_view instead;
  if (option.ignores(value)) instead = option.description;
  if (instead.empty()) return std::nullopt;
  return ConfigProblem{ProblemKind::kNotImplemented,
                       fmt::format("{} {}={} is not implemented: {}", noun, name, excerpt(value), instead)};
}

// Where an option of another scope belongs; empty when `name` is none that is likely to be misplaced here.
std::string_view proper_place(OptionScope scope, std::string_view name) {
  if (scope == OptionScope::kResource && find_option(OptionScope::kCluster, name))
    return "it is a cluster property";
  if (scope != OptionScope::kCluster) return {};
  if (find_option(OptionScope::kResource, name)) return "set it on a resource or in rsc_defaults";
  if (find_option(OptionScope::kOperation, name)) return "set it on an operation or in op_defaults";
  return {};
}

std::optional<ConfigProblem> check_unknown(OptionScope scope, std::string_view name) {
  // The agent's own parameters are checked against its metadata.
  if (scope == OptionScope::kFencing && !name.starts_with("pcmk")) return std::nullopt;
  std::string advice;
  if (const std::string nearest = nearest_option(scope, name); !nearest.empty())
    advice = fmt::format("; did you mean {}?", nearest);
  else if (const std::string_view place = proper_place(scope, name); !place.empty())
    advice = fmt::format("; {}", place);
  else if (scope != OptionScope::kFencing)
    return std::nullopt;
  return ConfigProblem{ProblemKind::kMistyped, fmt::format("unknown {} {} has no effect{}", scope_noun(scope),
                                                           excerpt(name), advice)};
}

class ConfigurationCheck {
 public:
  explicit ConfigurationCheck(const Document& document)
      : document_(document), configuration_(document.section("configuration")), index_(configuration_) {}

  std::vector<ConfigProblem> run() && {
    check_properties();
    for (const pugi::xml_node node : configuration_.child("nodes").children("node")) check_node(node);
    for (const pugi::xml_node resource : index_.resources()) check_resource(resource);
    check_sets("rsc_defaults", configuration_.child("rsc_defaults"), "meta_attributes",
               OptionScope::kResource);
    check_sets("op_defaults", configuration_.child("op_defaults"), "meta_attributes",
               OptionScope::kOperation);
    check_features();
    check_virtual_macs();
    for (Unpassable& each : unpassable_parameters(document_))
      add("", {ProblemKind::kUnpassable, std::move(each.message), false, each.resource});
    return std::move(problems_);
  }

 private:
  void add(std::string_view owner, ConfigProblem problem) {
    if (!owner.empty()) problem.object = owner.substr(0, owner.find(':'));
    if (!owner.empty()) problem.message = fmt::format("{}: {}", excerpt(owner), problem.message);
    if (seen_.insert(problem.message).second) problems_.push_back(std::move(problem));
  }

  void check_sets(std::string_view owner, pugi::xml_node element, const char* set_tag, OptionScope scope) {
    check_aliases(owner, element, set_tag, scope);
    for (const auto& pair : index_.pairs(element, set_tag))
      if (auto problem = check_option(scope, pair.name, pair.value)) add(owner, std::move(*problem));
  }

  static pugi::xml_node outermost(pugi::xml_node resource) {
    while (resource && std::string_view(resource.parent().name()) != "resources")
      resource = resource.parent();
    return resource;
  }

  // Only a group keeps the addresses of one MAC address on one node. Another nic is another network.
  void check_virtual_macs() {
    std::map<std::pair<std::string, std::string_view>, pugi::xml_node> first_users;
    for (const pugi::xml_node address : index_.resources()) {
      if (std::string_view(address.name()) != "primitive") continue;
      if (!index_.agent_part(address, "type").starts_with("IPaddr")) continue;
      const pugi::xml_node top = outermost(address);
      std::map<std::string_view, std::string_view> given;
      for (const pugi::xml_node owner : {address, index_.template_of(address), address.parent(), top})
        for (const auto& pair : index_.pairs(owner, "instance_attributes"))
          given.emplace(pair.name, pair.value);
      std::string mac = lower_case(given["virtual_mac"]);
      std::erase_if(mac, [](char c) { return c == ':' || c == '-'; });
      if (mac.empty()) continue;
      const std::string_view id = address.attribute("id").value(),
                             nic = given["nic"].substr(0, given["nic"].find(':'));
      const pugi::xml_node first = first_users.try_emplace({mac, nic}, address).first->second;
      if (const std::string_view kind = top.name(); kind == "clone" || kind == "master")
        add(id, {ProblemKind::kBadValue, "virtual_mac cannot be used in a clone: only one node may have it"});
      else if (outermost(first) != top)
        add(id, {ProblemKind::kBadValue,
                 fmt::format("has the same virtual_mac on {} as {}, so two nodes could have it at once; put "
                             "both into one group, or change one virtual_mac",
                             excerpt(nic), excerpt(first.attribute("id").value()))});
    }
  }

  void check_aliases(std::string_view owner, pugi::xml_node element, const char* set_tag, OptionScope scope) {
    std::map<std::string_view, std::string_view> values;
    for (const auto& pair : index_.pairs(element, set_tag))
      if (!pair.value.empty()) values.emplace(pair.name, pair.value);
    for (const auto& [name, value] : values) {
      const Option* option = find_option(scope, name);
      if (option == nullptr) continue;
      for (const std::string_view alias : option->names()) {
        const auto first = values.find(alias);
        if (first == values.end()) continue;
        if (first->second != value &&
            (!parse_boolean(value) || parse_boolean(value) != parse_boolean(first->second)))
          add(owner, {ProblemKind::kOverridden,
                      fmt::format("{} {}={} has no effect: {}={} is the same option and overrides it",
                                  scope_noun(scope), name, excerpt(value), alias, excerpt(first->second))});
        break;
      }
    }
  }

  void check_properties() {
    check_aliases("", configuration_.child("crm_config"), "cluster_property_set", OptionScope::kCluster);
    for (const auto& pair : index_.pairs(configuration_.child("crm_config"), "cluster_property_set")) {
      if (auto problem = check_option(OptionScope::kCluster, pair.name, pair.value)) {
        problem->object = pair.name;
        add("", std::move(*problem));
      } else if (pair.set == "cib-bootstrap-options" && !find_option(OptionScope::kCluster, pair.name)) {
        // Agents keep their properties in sets of their own.
        add("", {ProblemKind::kUnknown,
                 fmt::format("unknown cluster property {} is stored, but the cluster does not read it",
                             excerpt(pair.name))});
      }
    }
  }

  void check_node(pugi::xml_node node) {
    const std::string_view name = node.attribute("uname").value();
    check_sets(name, node, "instance_attributes", OptionScope::kNode);
    check_utilization(name, node);
  }

  void check_utilization(std::string_view owner, pugi::xml_node element) {
    for (const auto& pair : index_.pairs(element, "utilization"))
      if (const std::string fault = utilization_fault(pair.name, pair.value); !fault.empty())
        add(owner, {ProblemKind::kMistyped, fault});
  }

  // If the provider is heartbeat, only the node knows whose agent it runs.
  void check_own_address(std::string_view id, pugi::xml_node resource) {
    if (index_.agent_part(resource, "provider") != "systole" ||
        index_.agent_part(resource, "type") != "IPaddr2")
      return;
    for (const auto& pair : index_.pairs(resource, "instance_attributes"))
      if (is_one_of(pair.name, "arp_sender send_arp_opts run_arping flush_routes ARP_NETMASK"))
        add(id, {ProblemKind::kNotImplemented, fmt::format("parameter {} has no effect", pair.name)});
  }

  void check_resource(pugi::xml_node resource) {
    const std::string_view id = resource.attribute("id").value();
    check_agent(id, resource);
    check_sets(id, resource, "meta_attributes", OptionScope::kResource);
    check_clone_options(id, resource);
    check_utilization(id, resource);
    check_own_address(id, resource);
    check_remote_rights(id, resource);
    check_rollout(id, resource);
    if (index_.agent_part(resource, "class") == "stonith")
      check_sets(id, resource, "instance_attributes", OptionScope::kFencing);
    for (const pugi::xml_node op : index_.operations(resource)) check_operation(id, op);
  }

  // The scheduler reads these from the clone alone, not from what is inside it.
  void check_clone_options(std::string_view id, pugi::xml_node resource) {
    static constexpr std::string_view kOfClones[] = {"clone-max",  "clone-node-max", "globally-unique",
                                                     "promotable", "promoted-max",   "promoted-node-max"};
    const std::string_view tag = resource.name();
    if (tag == "clone" || tag == "master" || tag == "bundle") return;
    for (const auto& pair : index_.pairs(resource, "meta_attributes")) {
      const Option* option = find_option(OptionScope::kResource, pair.name);
      if (option == nullptr ||
          std::find(std::begin(kOfClones), std::end(kOfClones), option->name) == std::end(kOfClones))
        continue;
      add(id, {ProblemKind::kMistyped,
               fmt::format("meta attribute {} has no effect on a {}; set it on a clone", pair.name, tag)});
    }
  }

  bool has_meta(pugi::xml_node resource, std::string_view name) {
    return std::ranges::any_of(index_.pairs(resource, "meta_attributes"),
                               [&](const auto& pair) { return pair.name == name; });
  }

  void check_rollout(std::string_view id, pugi::xml_node resource) {
    pugi::xml_node top = resource;
    while (top.parent().attribute("id")) top = top.parent();
    const bool has_primaries = std::ranges::any_of(
        index_.pairs(top, "meta_attributes"),
        [](const auto& pair) { return pair.name == "promotable" && is_true(pair.value); });
    const std::string_view tag = top.name();
    if (tag == "template" || (tag == "clone" && !has_primaries)) return;
    for (const char* name : {"rollout", "rollout-wait"})
      if (has_meta(resource, name))
        add(id, {ProblemKind::kMistyped,
                 fmt::format("meta attribute {} has an effect only in a clone without primaries", name)});
  }

  // On a service it would seem to narrow the rights of the nodes where that runs.
  void check_remote_rights(std::string_view id, pugi::xml_node resource) {
    const auto makes_node = [&](pugi::xml_node each) {
      const std::string_view tag = each.name();
      return tag == "bundle" || tag == "template" ||
             (tag == "primitive" &&
              (index_.agent_part(each, "type") == "remote" || has_meta(each, "remote-node")));
    };
    if (!has_meta(resource, "remote-rights") || makes_node(resource) || resource.find_node(makes_node))
      return;
    add(id,
        {ProblemKind::kMistyped,
         "meta attribute remote-rights has no effect here; set it on a remote node's connection, a guest's "
         "resource or a bundle"});
  }

  void check_agent(std::string_view id, pugi::xml_node resource) {
    const std::string_view agent_class = index_.agent_part(resource, "class");
    if (!is_implemented_class(agent_class)) {
      add(id, {ProblemKind::kCannotRun,
               fmt::format("resource class {} is not implemented: the resource cannot run; use an ocf, "
                           "systemd or lsb agent",
                           agent_class)});
    }
  }

  void check_operation(std::string_view id, pugi::xml_node op) {
    const std::string owner = fmt::format("{}: op {}", id, op.attribute("name").value());
    for (const pugi::xml_attribute attribute : op.attributes()) {
      // The schema has checked the names.
      if (!find_option(OptionScope::kOperation, attribute.name())) continue;
      if (auto problem = check_option(OptionScope::kOperation, attribute.name(), attribute.value()))
        add(owner, std::move(*problem));
    }
    check_sets(owner, op, "meta_attributes", OptionScope::kOperation);
    // The shell turns an attribute that it does not know into a parameter for the agent.
    for (const auto& pair : index_.pairs(op, "instance_attributes")) {
      if (find_option(OptionScope::kOperation, pair.name)) {
        add(owner,
            {ProblemKind::kMistyped,
             fmt::format("{} in op_params only goes to the agent; set it on the operation", pair.name)});
      } else if (auto problem = check_unknown(OptionScope::kOperation, pair.name)) {
        add(owner, std::move(*problem));
      }
    }
  }

  void check_features() {
    for (const pugi::xml_node alert : configuration_.child("alerts").children("alert")) check_alert(alert);
    for (std::string& message : acl::defective_permissions(document_))
      add("", {ProblemKind::kBadValue, std::move(message)});
  }

  void check_alert(pugi::xml_node alert) {
    const std::string_view id = alert.attribute("id").value(), path = alert.attribute("path").value();
    if (!path.starts_with('/'))
      add(id,
          {ProblemKind::kBadValue, fmt::format("the alert's path \"{}\" is not absolute", excerpt(path))});
    check_sets(id, alert, "meta_attributes", OptionScope::kAlert);
    for (const pugi::xml_node recipient : alert.children("recipient"))
      check_sets(id, recipient, "meta_attributes", OptionScope::kAlert);
  }

  const Document& document_;
  pugi::xml_node configuration_;
  ConfigurationIndex index_;
  std::vector<ConfigProblem> problems_;
  std::set<std::string> seen_;
};

}  // namespace

bool is_implemented_class(std::string_view agent_class) {
  return agent_class != "upstart" && agent_class != "nagios";
}

std::string utilization_fault(std::string_view name, std::string_view value) {
  const std::string_view number = trimmed(value.starts_with('+') ? value.substr(1) : value);
  if (number.empty() || number_from<std::int64_t>(number)) return {};
  return fmt::format(
      "utilization {}={} counts as {}: give a whole number, in one unit for all nodes and resources",
      excerpt(name), excerpt(value), leading_number<std::int64_t>(number));
}

std::optional<ConfigProblem> check_option(OptionScope scope, std::string_view name, std::string_view value) {
  const Option* option = find_option(scope, name);
  return option ? check_known(scope, *option, name, value) : check_unknown(scope, name);
}

std::vector<ConfigProblem> check_configuration(const Document& document) {
  return ConfigurationCheck(document).run();
}

}  // namespace systole::cib
