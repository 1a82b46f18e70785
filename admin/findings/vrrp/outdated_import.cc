#include "admin/findings/vrrp/outdated_import.h"

#include <fmt/format.h>

#include <algorithm>

#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/vrrp/agents.h"
#include "pengine/analysis/vrrp/verdicts.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

using pengine::VrrpAgent;

// Whether the tracker fails when an interface has no carrier, with the command that the import wrote.
bool tracks_interface(const VrrpAgent& tracker) {
  constexpr std::string_view kBefore = "ip link show dev ", kAfter = " | grep -q LOWER_UP";
  const std::string script = tracker.parameter("script");
  return script.starts_with(kBefore) && script.ends_with(kAfter) && tracker.parameter("reverse").empty() &&
         script.find_first_of(" '\"$", kBefore.size()) == script.size() - kAfter.size();
}

// The import is known by the ids that it gives to a group's constraints and to its notifiers.
class ImportedRouter {
 public:
  ImportedRouter(const cib::Document& document, const std::vector<VrrpAgent>& agents, pugi::xml_node group)
      : document_(document), agents_(agents), group_(group), id_(group.attribute("id").value()) {}

  bool is_outdated() const {
    if (std::ranges::any_of(agents_, [&](const VrrpAgent& each) { return waits_for(each); })) return false;
    // Without scripts there is no notifier, but the interface is tracked.
    return has_notifier() || std::ranges::any_of(agents_, [&](const VrrpAgent& each) {
             return tracks_interface(each) && has_constraint(id_ + "-needs-" + each.resource);
           });
  }

  // Whether one of its trackers has rules, but no colocation.
  bool ignores_stopped_tracker() const {
    return has_constraint(id_ + "-needs-vrrp") && std::ranges::any_of(agents_, [&](const VrrpAgent& each) {
             return each.kind == VrrpAgent::Kind::kTracker && is_read(each) && is_followed(each) &&
                    !is_colocated_with(each);
           });
  }

  // Otherwise the addresses only return sooner than keepalived's would.
  bool risks_data() const {
    const auto meta = cib::rules::Resolver::without_rules(document_.root()).meta(group_);
    return has_notifier() || cib::parse_score(meta.get("resource-stickiness")) > 0;
  }

 private:
  bool has_constraint(const std::string& id) const {
    return !document_.section("constraints").find_child_by_attribute("id", id.c_str()).empty();
  }

  bool has_notifier() const {
    return std::ranges::any_of(agents_, [&](const VrrpAgent& agent) {
      const std::string clone = agent.resource + "-clone";
      return agent.kind == VrrpAgent::Kind::kNotifier && agent.resource.starts_with("notify-") &&
             clone == cib::find_resource(document_, agent.resource).parent().attribute("id").value() &&
             has_constraint(clone + "-with-" + id_) && has_constraint(id_ + "-before-" + clone);
    });
  }

  // A tracker that is left over from a still earlier import is not, and a new import would not change it.
  bool is_followed(const VrrpAgent& tracker) const {
    return std::ranges::any_of(agents_, [&](const VrrpAgent& each) {
      return waits_for(each) && pengine::followed_attributes(each).contains(tracker.name);
    });
  }

  bool is_colocated_with(const VrrpAgent& agent) const {
    const std::string_view clone =
        cib::find_resource(document_, agent.resource).parent().attribute("id").value();
    return std::ranges::any_of(
        document_.section("constraints").children("rsc_colocation"), [&](pugi::xml_node each) {
          return id_ == each.attribute("rsc").value() && clone == each.attribute("with-rsc").value();
        });
  }

  bool waits_for(const VrrpAgent& agent) const {
    return agent.kind == VrrpAgent::Kind::kNotifier && is_read(agent);
  }

  // Whether one of the group's location rules reads the agent's attribute.
  bool is_read(const VrrpAgent& agent) const {
    for (const pugi::xml_node location : document_.section("constraints").children("rsc_location"))
      for (const pugi::xml_node rule : location.children("rule"))
        if (id_ == location.attribute("rsc").value() && agent.rules.contains(rule.attribute("id").value()))
          return true;
    return false;
  }

  const cib::Document& document_;
  const std::vector<VrrpAgent>& agents_;
  pugi::xml_node group_;
  std::string id_;
};

}  // namespace

Findings outdated_import_findings(const cib::Document& document) {
  Findings findings;
  const std::vector<VrrpAgent> agents = pengine::vrrp_agents(document);
  if (agents.empty()) return findings;
  for (const pugi::xml_node group : document.section("resources").children("group")) {
    const ImportedRouter router(document, agents, group);
    const bool of_030 = router.is_outdated();
    if (!of_030 && !router.ignores_stopped_tracker()) continue;
    const std::string id = group.attribute("id").value();
    findings.push_back(
        {.grade = of_030 && router.risks_data() ? Finding::Grade::kWrong : Finding::Grade::kNote,
         .area = "resource",
         .text = printable(
             of_030 ? fmt::format("{} is configured as release 0.3.0 imported it, so a node that starts or "
                                  "recovers may take its addresses without first waiting as BACKUP",
                                  id)
                    : fmt::format("{} is configured as release 0.4.0 imported it, so a node may keep its "
                                  "addresses although a tracker is stopped there",
                                  id)),
         .remedy =
             fmt::format("import keepalived's files again (crm import keepalived FILE... --nodes NODE,NODE "
                         ">cluster.crm), and repeat in cluster.crm what you have changed since, "
                         "if anything. Then load it{}: crm configure load update cluster.crm",
                         of_030 ? ", which can stop the addresses for some seconds" : ""),
         .kind = Finding::Kind::kOutdatedImport,
         .object = id});
  }
  return findings;
}

}  // namespace systole::cli
