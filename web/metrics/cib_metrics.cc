// What ha_cluster_exporter calls its Pacemaker metrics.
#include <algorithm>
#include <limits>

#include "admin/language/words.h"
#include "admin/language/xml.h"
#include "base/secrets.h"
#include "base/text.h"
#include "cib/document/fail_counts.h"
#include "cib/reading/written.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/cluster_status.h"
#include "report/status/cluster_view.h"
#include "web/api/mask.h"
#include "web/metrics/collectors.h"

namespace systole::web {
namespace {

using pengine::ResourceStatus;

double with_infinity(int score) {
  return std::abs(score) < pengine::kInfinity ? score
                                              : std::copysign(std::numeric_limits<double>::infinity(), score);
}

std::string role_label(std::string_view role, RoleNames roles) {
  if (role == "Promoted" || role == "Master") return roles == RoleNames::kMaster ? "master" : "promoted";
  if (role == "Unpromoted" || role == "Slave") return roles == RoleNames::kMaster ? "slave" : "unpromoted";
  return lower_case(role);
}

void collect_nodes(Exposition& out, const pengine::ClusterStatus& status) {
  Metric& nodes = out.gauge("ha_cluster_pacemaker_nodes", "1 if the node has this status.");
  for (const pengine::NodeStatus& node : status.nodes) {
    const char* type = node.kind == pengine::NodeStatus::Kind::kMember ? "member" : "remote";
    for (const auto& [name, holds] :
         std::initializer_list<std::pair<const char*, bool>>{{"online", node.online},
                                                             {"standby", node.standby},
                                                             {"standby_onfail", node.standby_on_fail},
                                                             {"maintenance", node.maintenance},
                                                             {"pending", node.pending},
                                                             {"unclean", node.unclean},
                                                             {"shutdown", node.shutdown},
                                                             {"expected_up", node.expected_up},
                                                             {"dc", node.is_dc}})
      nodes.add_flag({{"node", node.name}, {"status", name}, {"type", type}}, holds);
  }
  Metric& health = out.gauge("systole_node_health", "1 if the node's #health attributes give it this color.");
  for (const pengine::NodeStatus& node : status.nodes) {
    const std::string own = node.health_text.empty() ? "green" : lower_case(node.health_text);
    for (const char* color : {"green", "yellow", "red"})
      health.add_flag({{"color", color}, {"node", node.name}}, own == color);
  }
  Metric& sick = out.gauge("systole_node_sick", "1 if the member is sick for this cause.");
  for (const pengine::NodeStatus& node : status.nodes) {
    if (node.kind != pengine::NodeStatus::Kind::kMember) continue;
    using enum cib::Sickness::Disk;
    sick.add_flag({{"cause", "disk-fails"}, {"node", node.name}}, node.sickness.disk == kFails);
    sick.add_flag({{"cause", "disk-hangs"}, {"node", node.name}}, node.sickness.disk == kHangs);
    sick.add_flag({{"cause", "executor-silent"}, {"node", node.name}}, node.sickness.executor_silent);
  }
}

// By node and resource.
using FailCounts = std::map<std::pair<std::string, std::string>, int>;

class ResourceLines {
 public:
  ResourceLines(Exposition& out, FailCounts& counts, RoleNames roles)
      : metric_(out.gauge("ha_cluster_pacemaker_resources", "1 if the resource has this status.")),
        counts_(counts),
        roles_(roles) {}

  void add(const ResourceStatus& resource, const std::string& group, const std::string& clone) {
    const std::string id = cib::configured_id(resource.id);
    for (const ResourceStatus& child : resource.children)
      add(child, resource.kind == ResourceStatus::Kind::kGroup ? id : group,
          resource.kind == ResourceStatus::Kind::kClone ? id : clone);
    // A bundle's replica repeats one of its parts.
    if (resource.kind != ResourceStatus::Kind::kPrimitive || !resource.children.empty()) return;
    if (resource.nodes.empty()) add_on(resource, group, clone, "");
    for (const std::string& node : resource.nodes) add_on(resource, group, clone, node);
  }

 private:
  void add_on(const ResourceStatus& resource, const std::string& group, const std::string& clone,
              const std::string& node) {
    const std::string& id = resource.name();
    const std::string role = role_label(resource.role_text(), roles_);
    if (!node.empty()) counts_.try_emplace({node, id}, 0);
    for (const auto& [name, holds] :
         std::initializer_list<std::pair<const char*, bool>>{{"active", resource.active()},
                                                             {"orphaned", resource.orphaned},
                                                             {"blocked", resource.blocked},
                                                             {"failed", resource.failed},
                                                             {"failure_ignored", resource.failure_ignored}})
      metric_.add_flag({{"agent", resource.agent},
                        {"clone", clone},
                        {"group", group},
                        {"managed", resource.managed ? "true" : "false"},
                        {"node", node},
                        {"resource", id},
                        {"role", role},
                        {"status", name}},
                       holds);
  }

  Metric& metric_;
  FailCounts& counts_;
  RoleNames roles_;
};

void collect_attributes(Exposition& out, const cib::Document& document, cib::rules::Resolver& resolver,
                        const pengine::ClusterStatus& status) {
  std::map<std::pair<std::string, std::string>, std::string> values;
  for (const pengine::NodeStatus& node : status.nodes) {
    const cib::rules::AttributeMap permanent = resolver.permanent_attributes(node.name);
    for (const auto& [name, value] : resolver.node_attributes(node.name))
      if (permanent.contains(name) || (!name.starts_with('#') && !cib::failure_attribute(name)))
        values[{node.name, name}] = value;
  }
  Metric& metric =
      out.gauge("ha_cluster_pacemaker_node_attributes", "Always 1; the labels hold a node attribute.");
  Mask mask = values.empty() ? Mask() : Mask(document);
  for (const auto& [key, value] : values)
    metric.add({{"name", key.second},
                {"node", key.first},
                {"value", is_secret_name(key.second) ? "******" : mask.text(value)}},
               1);
}

void collect_failures(Exposition& out, const cib::Document& document, cib::rules::Resolver& resolver,
                      const FailCounts& counts) {
  std::map<std::string, int> thresholds;
  for (const pugi::xml_node primitive : cib::primitives_in(document.section("resources")))
    if (const int threshold = cib::parse_score(resolver.meta(primitive).get("migration-threshold"), -1);
        threshold >= 0)
      thresholds[primitive.attribute("id").value()] = threshold;
  // promtool refuses a gauge whose name ends in _count.
  Metric& failures = out.untyped("ha_cluster_pacemaker_fail_count", "The resource's fail count on the node.");
  Metric& limits = out.gauge("ha_cluster_pacemaker_migration_threshold",
                             "The fail count at which the resource leaves the node.");
  for (const auto& [key, count] : counts) {
    const auto threshold = thresholds.find(cib::configured_id(key.second));
    failures.add({{"node", key.first}, {"resource", key.second}}, with_infinity(count));
    limits.add({{"node", key.first}, {"resource", key.second}},
               threshold == thresholds.end() ? pengine::kInfinity : threshold->second);
  }
}

void collect_locations(Exposition& out, const cib::Document& document, RoleNames roles) {
  Metric& metric =
      out.gauge("ha_cluster_pacemaker_location_constraints", "The score of a location constraint.");
  for (const pugi::xml_node location : document.section("constraints").children("rsc_location")) {
    const pugi::xml_node scored = location.attribute("score") ? location : location.child("rule");
    const pugi::xml_node named = scored.find_child_by_attribute("expression", "attribute", "#uname");
    const bool on_one_node = std::string_view(named.attribute("operation").value()) == "eq";
    metric.add(
        {{"constraint", location.attribute("id").value()},
         {"node", on_one_node ? named.attribute("value").value() : location.attribute("node").value()},
         {"resource", location.attribute("rsc").as_string(location.attribute("rsc-pattern").value())},
         {"role", role_label(scored.attribute("role").as_string(location.attribute("role").value()), roles)}},
        with_infinity(cib::parse_score(scored.attribute("score").value())));
  }
}

void collect_settings(Exposition& out, const cib::Document& document,
                      const pengine::PropertiesStatus& properties) {
  if (const auto written = cib::last_written(document))
    out.gauge("ha_cluster_pacemaker_config_last_change",
              "When the configuration last changed, in Unix seconds.")
        .add({}, static_cast<double>(*written));
  out.gauge("ha_cluster_pacemaker_stonith_enabled", "1 if fencing is enabled.")
      .add_flag({}, properties.fencing);
  for (const char* name : {"systole_maintenance_mode", "ha_cluster_pacemaker_maintenance_mode_enabled"})
    out.gauge(name, "1 if the cluster is in maintenance mode.").add_flag({}, properties.maintenance);
}

}  // namespace

void collect_cib(Exposition& out, const cib::Document& document, const pengine::ClusterStatus& status,
                 RoleNames roles) {
  collect_settings(out, document, status.properties);
  collect_nodes(out, status);
  FailCounts counts;
  ResourceLines lines(out, counts, roles);
  for (const ResourceStatus& resource : status.resources) lines.add(resource, "", "");
  // Values come from the document, not from the status: that also has those which the user may not read.
  cib::rules::Resolver resolver(document.root(), status.now);
  collect_attributes(out, document, resolver, status);
  for (const pengine::NodeStatus& node : status.nodes)
    for (const auto& [resource, tally] : cli::failure_tallies(document, node.name))
      counts[{node.name, resource}] = tally.count;
  collect_failures(out, document, resolver, counts);
  collect_locations(out, document, roles);
}

}  // namespace systole::web
