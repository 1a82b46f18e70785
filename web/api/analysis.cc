#include "web/api/analysis.h"

#include <algorithm>

#include "admin/state/running.h"
#include "admin/state/votes.h"
#include "pengine/analysis/survey.h"
#include "report/explain_text.h"
#include "web/api/mask.h"

namespace systole::web {
namespace {

// Each trial runs the scheduler once, which takes time in proportion to the histories that it reads.
int affordable_trials(const cib::Document& document) {
  constexpr std::ptrdiff_t kHistoriesToRead = 400'000, kFewest = 4;
  std::ptrdiff_t histories = 1;
  for (const pugi::xml_node state : document.section("status").children("node_state"))
    histories += std::distance(state.child("lrm").child("lrm_resources").children().begin(),
                               state.child("lrm").child("lrm_resources").children().end());
  return static_cast<int>(std::clamp<std::ptrdiff_t>(kHistoriesToRead / histories, kFewest,
                                                     pengine::ExplainOptions().max_trials));
}

// The attributes of an element of report::explanation_tree(), with '_' for '-' in their names.
Json attributes_json(pugi::xml_node element, std::initializer_list<const char*> names) {
  Json json = Json::object();
  for (const char* name : names) {
    std::string key = name;
    std::ranges::replace(key, '-', '_');
    json[key] = element.attribute(name).value();
  }
  return json;
}

Json children_json(pugi::xml_node parent, const char* element, std::initializer_list<const char*> names) {
  Json list = Json::array();
  for (const pugi::xml_node child : parent.children(element)) list.push_back(attributes_json(child, names));
  return list;
}

Json suggestions_json(pugi::xml_node parent, const char* element) {
  Json list = Json::array();
  for (const pugi::xml_node suggestion : parent.children(element))
    list.push_back({{"outcome", suggestion.attribute("outcome").value()},
                    {"changes", children_json(suggestion, "change", {"text", "command"})}});
  return list;
}

Json reasons_json(pugi::xml_node node) {
  Json list = Json::array();
  for (const pugi::xml_node reason : node.children("reason")) {
    list.push_back(attributes_json(reason, {"cause", "score", "id", "text"}));
    list.back()["promotion"] = reason.attribute("promotion").as_bool();
  }
  return list;
}

Json instance_json(pugi::xml_node element, const pengine::Explanation& whole,
                   const pengine::InstanceExplanation& instance) {
  const pengine::InstancePlacement& placement = instance.placement;
  Json json = attributes_json(element, {"id", "to", "role", "next-role"});
  json["from"] = placement.from;
  Json nodes = Json::array();
  for (const pugi::xml_node node : element.children("node")) {
    Json verdict = attributes_json(node, {"name", "score", "state"});
    verdict["chosen"] = node.attribute("chosen").as_bool();
    verdict["why"] = report::placement_clauses(whole, instance, instance.nodes[nodes.size()]);
    verdict["reasons"] = reasons_json(node);
    verdict["ways"] = suggestions_json(node, "way");
    nodes.push_back(std::move(verdict));
  }
  json["nodes"] = std::move(nodes);
  if (placement.promotable && !placement.to.empty())
    json["promotion"] = {{"score", pengine::score_text(placement.promotion_score)},
                         {"why", report::promotion_clauses(whole, instance)}};
  return json;
}

Json explained_actions_json(const std::vector<pengine::ActionExplanation>& actions, pugi::xml_node tree) {
  Json list = Json::array();
  for (const pugi::xml_node action : tree.children("action")) {
    Json waits = Json::array();
    for (const pugi::xml_node wait : action.children("waits-for"))
      waits.push_back({{"text", wait.attribute("action").value()}, {"why", wait.attribute("why").value()}});
    const pengine::ActionExplanation& explained = actions[list.size()];
    list.push_back({{"text", report::action_text(explained)}, {"why", explained.why}, {"waits", waits}});
  }
  return list;
}

Json fault_json(const pengine::Fault& fault) {
  static constexpr const char* kFaultKinds[] = {"node", "resource", "device"};
  return {{"kind", kFaultKinds[static_cast<std::size_t>(fault.kind)]},
          {"name", fault.name},
          {"text", pengine::fault_text(fault)}};
}

std::ptrdiff_t services_at_stake(const cib::Document& document, LocalTime now,
                                 const pengine::Survey& survey) {
  const pengine::FencingPaths fencing(document);
  const std::set<std::string> idle(survey.never_run.begin(), survey.never_run.end());
  return std::ranges::count_if(pengine::services_of(document, now), [&](const pengine::Service& service) {
    return !fencing.is_device(service.id) && !idle.contains(service.id);
  });
}

}  // namespace

Result<Json> explanation(cib::Document document, const cli::ClusterInfo& info, LocalTime now,
                         const std::string& resource, const std::string& node) {
  Mask(document).hide_in_exit_reasons(document);
  auto explained =
      pengine::explain(document, now, resource, {.node = node, .max_trials = affordable_trials(document)});
  if (!explained) return fail(explained.error());
  cli::complete_quorum(explained->quorum, info);
  if (info.partial_view) explained->actions.clear();
  pugi::xml_document xml;
  report::explanation_tree(*explained, xml);
  const pugi::xml_node tree = xml.first_child();

  Json json{{"resource", explained->resource},
            {"text", report::explanation_text(*explained)},
            {"complete", explained->complete},
            {"predicted", !info.partial_view}};
  Json& instances = json["instances"] = Json::array();
  for (const pugi::xml_node instance : tree.children("instance"))
    instances.push_back(instance_json(instance, *explained, explained->instances[instances.size()]));
  json["decisive"] = suggestions_json(tree, "decisive");
  json["together"] = suggestions_json(tree, "together");
  json["failures"] = children_json(tree, "failure", {"resource", "node", "text", "remedy"});
  json["blocked"] = children_json(tree, "blocked", {"resource", "task", "node", "reason"});
  json["actions"] = explained_actions_json(explained->actions, tree);
  return json;
}

Json single_failures(const cib::Document& document, LocalTime now, const cli::ClusterInfo& info) {
  const pengine::Survey survey =
      info.partial_view ? pengine::Survey() : pengine::survey(document, now, {.votes = cli::votes_of(info)});
  Json casualties = Json::array(), harmless = Json::array();
  for (const pengine::Casualty& casualty : survey.casualties) {
    Json row = fault_json(casualty.faults.front());
    row["lost"] = casualty.lost;
    row["unfenced"] = casualty.unfenced;
    casualties.push_back(std::move(row));
  }
  for (const crm::NodeState& node : crm::node_states(document)) {
    const pengine::Fault fault{pengine::Fault::Kind::kNode, node.name};
    const auto is_case = [&](const pengine::Casualty& casualty) { return casualty.faults.front() == fault; };
    if (node.online && !info.partial_view && std::ranges::none_of(survey.casualties, is_case))
      harmless.push_back(fault_json(fault));
  }
  return {{"nodes", survey.nodes},
          {"resources", survey.resources},
          {"devices", survey.devices},
          {"cases", survey.cases},
          {"not_running", survey.never_run},
          {"casualties", casualties},
          {"harmless", harmless},
          {"predicted", !info.partial_view},
          {"assumptions", survey.assumptions},
          {"running", services_at_stake(document, now, survey)}};
}

}  // namespace systole::web
