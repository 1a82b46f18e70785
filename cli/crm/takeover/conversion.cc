#include "cli/crm/takeover/conversion.h"

#include <algorithm>
#include <set>

#include "admin/edit/agent_state.h"
#include "admin/findings/config/configuration.h"
#include "admin/language/xml.h"
#include "admin/session/document_session.h"
#include "admin/session/host.h"
#include "admin/session/node_list.h"
#include "admin/session/node_names.h"
#include "admin/session/plan.h"
#include "admin/session/session.h"
#include "cib/document/author.h"
#include "cib/document/values.h"
#include "cib/fencing/watchdog_timeout.h"
#include "cib/schema/schema.h"
#include "cib/schema/upgrade.h"
#include "cli/crm/takeover/ignored_references.h"
#include "cli/crm/takeover/set_scores.h"
#include "cli/crm/takeover/tickets.h"
#include "cli/tool/output.h"
#include "report/status/cluster_view.h"

namespace systole::crm::takeover {
namespace {

constexpr const char* kBootstrapOptions = "cib-bootstrap-options";

// Sets a cluster property in every set that has it, and in cib-bootstrap-options. Empty: removes it.
void force_property(const cib::Document& document, const char* name, const std::string& value) {
  pugi::xml_node properties = document.section("crm_config");
  for (pugi::xml_node set : properties.children("cluster_property_set")) {
    const pugi::xml_node pair = set.find_child_by_attribute("nvpair", "name", name);
    if (value.empty())
      set.remove_child(pair);
    else
      pair.attribute("value") = value.c_str();
  }
  if (value.empty()) return;
  pugi::xml_node options =
      properties.find_child_by_attribute("cluster_property_set", "id", kBootstrapOptions);
  if (!options) {
    options = properties.prepend_child("cluster_property_set");
    cli::set(options, "id", kBootstrapOptions);
  }
  if (options.find_child_by_attribute("nvpair", "name", name)) return;
  const std::string id = cli::unused_id(document.root(), fmt::format("{}-{}", kBootstrapOptions, name));
  const pugi::xml_node pair = cli::add(options, "nvpair");
  cli::set(pair, "id", id);
  cli::set(pair, "name", name);
  cli::set(pair, "value", value);
}

// One node gone and another new is most likely one node under two names. Its constraints and fencing devices
// would no longer apply.
void judge_nodes(std::vector<cli::NodeListChange> changes, Conversion& conversion) {
  using Kind = cli::NodeListChange::Kind;
  std::vector<std::string> removed, added;
  for (cli::NodeListChange& change : changes) {
    if (change.kind == Kind::kRemoved) removed.push_back(change.node);
    if (change.kind == Kind::kAdded) added.push_back(change.node);
    (change.kind == Kind::kRenumbered ? conversion.notes : conversion.warnings)
        .push_back(std::move(change.message));
  }
  if (removed.empty() || added.empty()) return;
  conversion.errors.push_back(fmt::format(
      "Pacemaker's CIB has {}, and corosync.conf has {} instead. If these are the same nodes, set `name:` in "
      "corosync.conf to Pacemaker's names",
      fmt::join(removed, ", "), fmt::join(added, ", ")));
}

// The others are requests to Pacemaker's controller, or its notes to itself.
bool outlives_pacemaker(const cli::AttributeValue& attribute) {
  static constexpr std::string_view kOwn[] = {"shutdown", "terminate", "probe_complete", "#feature-set"};
  return !attribute.value.empty() && std::ranges::find(kOwn, attribute.name) == std::end(kOwn);
}

void take_status(const cib::Document& pacemaker, Conversion& conversion) {
  // Pacemaker's own cib.xml has no status.
  if (pacemaker.section("status").first_child()) conversion.status.append_copy(pacemaker.section("status"));
  for (cli::AttributeValue& attribute : cli::transient_attributes(pacemaker, "", "*")) {
    const pugi::xml_node node = cli::find_node_entry(conversion.document.section("nodes"), attribute.node);
    if (!node || !outlives_pacemaker(attribute)) continue;
    attribute.node = node.attribute("uname").value();
    conversion.attributes.push_back(std::move(attribute));
  }
}

// Watchdogs are armed only outside maintenance mode. Until then the configuration is judged as if they were;
// the DC corrects the property, and fencing relies only on what a node has armed.
void expect_watchdogs(const cib::Document& document) {
  if (cib::fencing::asks_for_watchdog(document)) force_property(document, "have-watchdog", "true");
}

}  // namespace

// Pacemaker 3.0 has feature set 3.20.
bool is_of_pacemaker_3(const cib::Document& document) {
  const std::string_view features = attr(document.root(), "crm_feature_set");
  return features.starts_with("3.") &&
         cib::parse_int(features.substr(2, features.find('.', 2) - 2)).value_or(0) >= 20;
}

Result<Conversion> convert(cib::Document pacemaker, const cib::Document& current,
                           const std::vector<cli::ClusterInfo::Node>& members) {
  for (const char* section : {"crm_config", "nodes", "resources", "constraints"})
    if (!pacemaker.section(section))
      return fail(Errc::kInvalidConfig, "This is not a whole CIB: it has no <{}> section", section);
  Conversion conversion{current.clone()};
  if (auto newer = cib::upgraded(pacemaker)) {
    pacemaker = std::move(newer->document);
    conversion.warnings = std::move(newer->notes);
  }
  remove_ignored_references(pacemaker, conversion);
  keep_ranking_of_sets(pacemaker, conversion);
  const cib::Document& document = conversion.document;
  document.root().remove_child("configuration");
  document.root().prepend_copy(pacemaker.section("configuration"));
  const char* schema = pacemaker.root().attribute("validate-with").value();
  if (cib::schema_rank(schema) > cib::schema_rank(current.root().attribute("validate-with").value()))
    document.root().attribute("validate-with") = schema;
  if (!members.empty())
    judge_nodes(cli::fit_node_list(document.section("nodes"), current.section("nodes"), members), conversion);
  // The services have just run under Pacemaker, so its CIB has the newer state of their agents.
  const Configuration present(current.root());
  for (const AgentsPart& each : differing_agent_state(present, present, Configuration(document.root())))
    if (present.section("resources").first_child())
      conversion.warnings.push_back(
          fmt::format("The {}, which {} writes, is taken from the file, and differs from the cluster's. If "
                      "the services have run "
                      "under Systole since the file was saved, correct it before you end maintenance mode",
                      each.part.description(), cib::agent_text(each.agent)));
  // These describe the running daemons.
  for (const char* name : {"dc-version", "cluster-infrastructure", "have-watchdog"})
    force_property(document, name, cli::property(current, name));
  expect_watchdogs(document);
  force_property(document, "maintenance-mode", "true");
  if (cli::is_true(cli::property(pacemaker, "maintenance-mode")))
    take_status(pacemaker, conversion);
  else
    conversion.notes.emplace_back(
        "This CIB was saved outside maintenance mode. Pacemaker stops its services when it shuts down, "
        "unless "
        "maintenance-mode is true");
  for (const cli::Finding& finding : cli::remote_findings(pacemaker, cli::host_now()))
    (finding.grade == cli::Finding::Grade::kWrong ? conversion.errors : conversion.notes)
        .push_back(finding.sentence());
  announce_tickets(conversion);
  return conversion;
}

pengine::Plan plan_after_maintenance(const cib::Document& document, WallTime now) {
  const cib::Document managed = document.clone();
  force_property(managed, "maintenance-mode", "false");
  expect_watchdogs(managed);
  return cli::plan_for(managed, now, false);
}

std::vector<std::string> actions_after_maintenance(const cib::Document& document, WallTime now) {
  const pengine::Plan plan = plan_after_maintenance(document, now);
  std::set<std::string> devices;
  for (const pengine::Action& action : plan.graph.actions)
    if (action.agent_class == "stonith") devices.insert({action.resource, action.long_id});
  devices.erase("");
  std::vector<std::string> lines;
  for (const pengine::Decision& decision : plan.decisions)
    if (decision.action != "Start" || !devices.contains(decision.resource)) lines.push_back(decision.text);
  return lines;
}

}  // namespace systole::crm::takeover
