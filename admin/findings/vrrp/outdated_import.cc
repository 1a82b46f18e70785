#include "admin/findings/vrrp/outdated_import.h"

#include <fmt/ranges.h>

#include <cstring>

#include "base/shell_quoted.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/vrrp/agents.h"
#include "report/format/output.h"
#include "report/status/cluster_view.h"
#include "report/status/releases.h"
#include "report/status/resource_tree.h"

namespace systole::cli {
namespace {

using pengine::VrrpAgent;
using ParameterList = std::vector<std::pair<std::string, std::string>>;

constexpr const char* kFirstListeningRelease = "0.4.0";

// An agent of 0.3.0 would never set the attribute, and the new rule would ban its node.
bool all_nodes_can_listen(const cib::Document& document, const ClusterInfo& info) {
  const Releases releases = releases_of(document, &info);
  return std::ranges::all_of(info.nodes, [&](const ClusterInfo::Node& node) {
    return strverscmp(releases.of(node.name).c_str(), kFirstListeningRelease) >= 0;
  });
}

// The import chose a token of two advertisements, the backup's skew time, and a little more. The backup is
// taken to have priority 100. Only version 3 of VRRP has intervals below a second, and scales the skew time.
ParameterList timers_of_token(const ClusterInfo& info) {
  constexpr double kSkew = (256.0 - 100) / 256, kLongestInterval = 255;
  const auto token = info.totem.find("token");
  if (token == info.totem.end()) return {};
  const double silence = static_cast<double>(token->second) / 1000;
  if (silence >= 2)
    return {{"advert_int", fmt::format("{:.0f}", std::min((silence - kSkew) / 2, kLongestInterval))}};
  return {{"version", "3"}, {"advert_int", fmt::format("{:.2f}", silence / (2 + kSkew))}};
}

// Empty unless the tracker fails when an interface has no carrier, with the command that the import wrote.
std::string tracked_interface(const VrrpAgent& tracker) {
  constexpr std::string_view kBefore = "ip link show dev ", kAfter = " | grep -q LOWER_UP";
  const std::string script = tracker.parameter("script");
  if (!script.starts_with(kBefore) || !script.ends_with(kAfter) || !tracker.parameter("reverse").empty())
    return "";
  const std::string name = script.substr(kBefore.size(), script.size() - kBefore.size() - kAfter.size());
  return name.find_first_of(" '\"$") == std::string::npos ? name : "";
}

// The import is known by the ids that it gives to a group's constraints and to its notifiers.
class ImportedRouter {
 public:
  ImportedRouter(const cib::Document& document, const std::vector<VrrpAgent>& agents, pugi::xml_node group)
      : document_(document), agents_(agents), group_(group), id_(group.attribute("id").value()) {
    for (const VrrpAgent& agent : agents)
      if (agent.kind == VrrpAgent::Kind::kNotifier && agent.resource.starts_with("notify-") &&
          clone_of(agent) == agent.resource + "-clone" && constraint(clone_of(agent) + "-with-" + id_) &&
          constraint(order_id(clone_of(agent))))
        notifiers_.push_back(&agent);
  }

  bool is_outdated() const {
    if (std::ranges::any_of(agents_,
                            [&](const VrrpAgent& each) { return is_read(each, VrrpAgent::Kind::kNotifier); }))
      return false;
    if (!notifiers_.empty()) return true;
    // Without scripts there is no notifier, but the interface is tracked.
    return std::ranges::any_of(agents_, [&](const VrrpAgent& each) {
      return !tracked_interface(each).empty() && constraint(id_ + "-needs-" + each.resource);
    });
  }

  // Otherwise the addresses only return sooner than keepalived's would.
  bool risks_data() const {
    return !notifiers_.empty() || cib::parse_score(meta_value(group_, "resource-stickiness")) > 0;
  }

  // The commands of the first step that are still missing.
  std::vector<std::string> preparations(const ParameterList& timers) const {
    std::vector<std::string> commands;
    for (const VrrpAgent& agent : agents_)
      if (is_read(agent, VrrpAgent::Kind::kTracker)) probe_first(agent, commands);
    for (const VrrpAgent* notifier : notifiers_) convert(*notifier, timers, commands);
    if (notifiers_.empty()) commands.push_back(add_notifier(timers));
    return commands;
  }

  // Before the notifier has set its attribute, the rule would stop the addresses or prevent a failover.
  bool is_ready_for_rule(const pengine::ClusterStatus& status) const {
    const pengine::ResourceStatus* group = find_status(status.resources, id_);
    return group != nullptr && std::ranges::all_of(status.nodes, [&](const pengine::NodeStatus& node) {
             const std::string_view value =
                 cib::transient_value(cib::node_state(document_, node.name), attribute());
             const auto is_here = [&](const pengine::ResourceStatus& member) {
               return std::ranges::count(member.nodes, node.name) > 0;
             };
             if (std::ranges::any_of(group->children, is_here)) return value == "1";
             return !value.empty() || !node.online || node.standby;
           });
  }

  // These two need a notifier.
  std::string attribute() const { return name_for(*notifiers_.front()); }
  std::string rule_command() const {
    return fmt::format("crm configure location {0} {1} rule -inf: not_defined {2} or {2} eq 0",
                       shell_quoted(unused_id(id_ + "-needs-" + attribute())), shell_quoted(id_),
                       shell_quoted(attribute()));
  }

 private:
  pugi::xml_node constraint(const std::string& id) const {
    return document_.section("constraints").find_child_by_attribute("id", id.c_str());
  }
  std::string order_id(const std::string& clone) const { return id_ + "-before-" + clone; }
  pugi::xml_node parent_of(const VrrpAgent& agent) const {
    return cib::find_resource(document_, agent.resource).parent();
  }
  std::string clone_of(const VrrpAgent& agent) const {
    return cib::is_clone(parent_of(agent)) ? parent_of(agent).attribute("id").value() : "";
  }
  std::string meta_value(pugi::xml_node resource, std::string_view name) const {
    return std::string(cib::rules::Resolver::without_rules(document_.root()).meta(resource).get(name));
  }
  std::string unused_id(std::string id) const {
    const auto has_it = [&](pugi::xml_node each) { return id == each.attribute("id").value(); };
    while (document_.section("configuration").find_node(has_it)) id += "-2";
    return id;
  }

  // The group's location rules that read the agent's attribute.
  std::vector<pugi::xml_node> rules_of(const VrrpAgent& agent) const {
    std::vector<pugi::xml_node> rules;
    for (const pugi::xml_node location : document_.section("constraints").children("rsc_location"))
      for (const pugi::xml_node rule : location.children("rule"))
        if (id_ == location.attribute("rsc").value() && agent.rules.contains(rule.attribute("id").value()))
          rules.push_back(rule);
    return rules;
  }
  bool is_read(const VrrpAgent& agent, VrrpAgent::Kind kind) const {
    return agent.kind == kind && !rules_of(agent).empty();
  }

  static std::string name_for(const VrrpAgent& notifier) {
    return notifier.name.empty() ? "vrrp-" + notifier.resource.substr(std::strlen("notify-")) : notifier.name;
  }

  // What a notifier has to know of the group's trackers. The rules keep only the size of a weight. It is
  // taken to be negative, so that the script of a healthy node gets the same priority as before.
  ParameterList tracker_parameters() const {
    std::vector<std::string> faults, weights, interfaces;
    for (const VrrpAgent& agent : agents_) {
      if (agent.kind != VrrpAgent::Kind::kTracker) continue;
      for (const pugi::xml_node rule : rules_of(agent)) {
        const int score = cib::parse_score(rule.attribute("score").value());
        if (score > -cib::kInfiniteScore) {
          weights.push_back(rule.attribute("score-attribute") ? agent.name
                                                              : fmt::format("{}={}", agent.name, -score));
          continue;
        }
        faults.push_back(agent.name);
        if (std::string link = tracked_interface(agent); !link.empty()) interfaces.push_back(std::move(link));
      }
    }
    ParameterList list;
    for (const auto& [key, values] :
         {std::pair("fault_attributes", &faults), std::pair("interfaces", &interfaces),
          std::pair("weight_attributes", &weights)})
      if (!values->empty()) list.emplace_back(key, fmt::format("{}", fmt::join(*values, " ")));
    return list;
  }
  ParameterList new_parameters(const std::string& name, const ParameterList& timers) const {
    ParameterList list{{"name", name}};
    std::ranges::copy(timers, std::back_inserter(list));
    std::ranges::copy(tracker_parameters(), std::back_inserter(list));
    return list;
  }

  void probe_first(const VrrpAgent& agent, std::vector<std::string>& steps) const {
    if (cib::is_clone(parent_of(agent)) &&
        cib::parse_score(meta_value(parent_of(agent), "priority")) < cib::kInfiniteScore)
      steps.push_back(
          fmt::format("crm resource meta {} set priority INFINITY", shell_quoted(clone_of(agent))));
  }

  void convert(const VrrpAgent& notifier, const ParameterList& timers,
               std::vector<std::string>& steps) const {
    probe_first(notifier, steps);
    if (const std::string order = order_id(clone_of(notifier));
        cib::parse_boolean(constraint(order).attribute("symmetrical").value()).value_or(true))
      steps.push_back("cibadmin --modify --xml-text " +
                      shell_quoted(fmt::format(R"(<rsc_order id="{}" symmetrical="false"/>)", order)));
    // That of a sync group, which a notifier with a name refuses. Its script still gets 0.
    if (notifier.parameter("priority") == "0")
      steps.push_back(fmt::format("crm resource param {} delete priority", shell_quoted(notifier.resource)));
    for (const auto& [key, value] : new_parameters(name_for(notifier), timers))
      if (notifier.parameter(key).empty())
        steps.push_back(fmt::format("crm resource param {} set {} {}", shell_quoted(notifier.resource), key,
                                    shell_quoted(value)));
  }

  // In one commit, because the clone would be promoted on any node without its constraints.
  std::string add_notifier(const ParameterList& timers) const {
    const std::string primitive = unused_id("notify-" + id_), clone = primitive + "-clone";
    std::string parameters;
    for (const auto& [key, value] : new_parameters("vrrp-" + id_, timers))
      parameters += fmt::format(" {}=\"{}\"", key, value);
    const std::array lines{
        fmt::format("primitive {} ocf:systole:vrrp-notify params{} op monitor interval=10s timeout=60s "
                    "role=Unpromoted op monitor interval=11s timeout=60s role=Promoted",
                    primitive, parameters),
        fmt::format("clone {} {} meta promotable=true priority=INFINITY", clone, primitive),
        fmt::format("colocation {0}-with-{1} inf: {0}:Promoted {1}", clone, id_),
        fmt::format("order {} Mandatory: {}:start {}:promote symmetrical=false", order_id(clone), id_,
                    clone)};
    std::string command = "printf '%s\\n'";
    for (const std::string& line : lines) command += " " + shell_quoted(line);
    return command + " | crm configure load update -";
  }

  const cib::Document& document_;
  const std::vector<VrrpAgent>& agents_;
  pugi::xml_node group_;
  std::string id_;
  std::vector<const VrrpAgent*> notifiers_;
};

std::string next_step(const ImportedRouter& router, const pengine::ClusterStatus& status,
                      const ClusterInfo& info) {
  if (const auto commands = router.preparations(timers_of_token(info)); !commands.empty())
    return fmt::format(
        "two steps change that, and move nothing. Ask health for the second after this one: {}",
        fmt::join(commands, " && "));
  if (router.is_ready_for_rule(status)) return "the second and last step is: " + router.rule_command();
  return fmt::format(
      "health names the second step when the notifier has set the node attribute {} on every "
      "node; crm status shows whether it runs there and is managed",
      router.attribute());
}

}  // namespace

Findings outdated_import_findings(const cib::Document& document, const pengine::ClusterStatus& status,
                                  const ClusterInfo& info) {
  Findings findings;
  const std::vector<VrrpAgent> agents = pengine::vrrp_agents(document);
  if (agents.empty()) return findings;
  const bool can_convert = all_nodes_can_listen(document, info);
  for (const pugi::xml_node group : document.section("resources").children("group")) {
    const ImportedRouter router(document, agents, group);
    if (!router.is_outdated()) continue;
    const std::string id = group.attribute("id").value();
    findings.push_back(
        {.grade = can_convert && router.risks_data() ? Finding::Grade::kWrong : Finding::Grade::kNote,
         .area = "resource",
         .text =
             printable(fmt::format("{} is configured as release 0.3.0 imported it, so a node that starts or "
                                   "recovers may take its addresses without first waiting as BACKUP",
                                   id)),
         .remedy = can_convert ? printable(next_step(router, status, info))
                               : fmt::format("health names the commands when every node is a member and runs "
                                             "release {} or later",
                                             kFirstListeningRelease),
         .kind = Finding::Kind::kOutdatedImport,
         .object = id});
  }
  return findings;
}

}  // namespace systole::cli
