#include "web/api/analysis.h"

#include <fmt/ranges.h>
#include <algorithm>

#include "admin/edit/configuration.h"
#include "admin/findings/standby/verdicts.h"
#include "admin/state/votes.h"
#include "base/text.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "cib/rules/properties.h"
#include "pengine/analysis/survey.h"
#include "report/explain_text.h"
#include "report/explain_tree.h"
#include "web/api/hidden_reasons.h"
#include "web/api/mask.h"

namespace systole::web {
namespace {

// Each trial runs the scheduler once, which takes time in proportion to the histories that it reads.
int affordable_trials(const cib::Document& document) {
  constexpr std::ptrdiff_t kHistoriesToRead = 400'000, kFewest = 4;
  std::ptrdiff_t histories = 1;
  for (const pugi::xml_node state : cib::all_node_states(document))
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
  Json json = attributes_json(element, {"id", "state", "to", "role", "next-role"});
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

Json explanation_json(const pengine::Explanation& explained) {
  pugi::xml_document xml;
  report::explanation_tree(explained, xml);
  const pugi::xml_node tree = xml.first_child();

  Json json{{"resource", explained.resource},
            {"text", report::explanation_text(explained)},
            {"complete", explained.complete},
            {"predicted", true}};
  Json& instances = json["instances"] = Json::array();
  for (const pugi::xml_node instance : tree.children("instance"))
    instances.push_back(instance_json(instance, explained, explained.instances[instances.size()]));
  json["decisive"] = suggestions_json(tree, "decisive");
  json["together"] = suggestions_json(tree, "together");
  json["failures"] = children_json(tree, "failure", {"resource", "node", "text", "remedy"});
  json["faults"] = report::lasting_faults(explained);
  json["blocked"] = children_json(tree, "blocked", {"resource", "task", "node", "reason"});
  json["actions"] = explained_actions_json(explained.actions, tree);
  return json;
}

// One answer for all faults. If it depended on the user's words, it would confirm a guess of what is hidden.
Error unknown_to_user(std::string_view what) {
  return {Errc::kNotFound, fmt::format("{} is not known, or your ACLs hide it", what)};
}

constexpr const char* kFailing = " (fails again and again)";

pengine::Survey shown_survey(const Sight& sight, LocalTime now) {
  if (!sight.sees_states()) return {};
  pengine::Survey survey = pengine::survey(sight.whole(), now, {.present = cli::present_of(sight.info())});
  for (const std::string& id : survey.failing) survey.never_run.push_back(id + kFailing);
  for (const auto& [device, nodes] : survey.sole_devices)
    survey.assumptions.insert(
        fmt::format("device {} works, without which {} cannot be fenced", device, fmt::join(nodes, " and ")));
  const auto is_hidden = [&](const std::string& service) {
    return sight.hides(service.substr(0, service.find(' ')));
  };
  std::vector<pengine::Casualty> all = std::exchange(survey.casualties, {});
  all.append_range(std::exchange(survey.survived, {}));
  for (pengine::Casualty& casualty : all) {
    std::erase_if(casualty.lost, is_hidden);
    std::erase_if(casualty.interrupted, is_hidden);
    pengine::Fault& fault = casualty.faults.front();
    if (fault.kind != pengine::Fault::Kind::kNode && sight.hides(fault.name)) fault.name = Sight::kHidden;
    if (!casualty.lost.empty() || !casualty.unfenced.empty())
      survey.casualties.push_back(std::move(casualty));
    else if (fault.name != Sight::kHidden)
      survey.survived.push_back(std::move(casualty));
  }
  std::erase_if(survey.never_run, is_hidden);
  std::erase_if(survey.assumptions, [&](const std::string& text) { return sight.is_revealing(text); });
  return survey;
}

std::ptrdiff_t services_at_stake(const Sight& sight, LocalTime now, const pengine::Survey& survey) {
  const cib::Document& document = sight.whole();
  const pengine::FencingPaths fencing(document);
  const std::set<std::string> idle(survey.never_run.begin(), survey.never_run.end());
  return std::ranges::count_if(pengine::services_of(document, now), [&](const pengine::Service& service) {
    return !fencing.is_device(service.id) && !idle.contains(service.id) && !sight.hides(service.id);
  });
}

}  // namespace

Result<Json> explanation(const Sight& sight, LocalTime now, const std::string& resource,
                         const std::string& node) {
  if (const crm::Configuration readable(sight.readable().root());
      sight.restricted() && !readable.find_resource(cib::configured_id(resource)))
    return fail(Errc::kNotFound, "{}", readable.missing("resource", resource));
  if (!sight.sees_states() || sight.is_hidden_name(resource)) {
    Json json = explanation_json({.resource = resource});
    json.update({{"predicted", false}, {"text", "Your ACLs hide its state, so it cannot be explained"}});
    return json;
  }
  cib::Document document = sight.whole().clone();
  Mask mask(document);
  mask.hide_in_exit_reasons(document);
  pengine::Memory memory = sight.info().memory;
  for (auto& [id, known] : memory.down)
    for (pengine::NamedAction& failure : known.failures) failure.exit_reason = mask.text(failure.exit_reason);
  auto explained = pengine::explain(
      document, now, resource,
      {.node = node, .max_trials = affordable_trials(document), .memory = std::move(memory)});
  if (!explained && sight.restricted()) return fail(unknown_to_user("The node or the instance"));
  if (!explained) return fail(explained.error());
  cli::complete_quorum(explained->quorum, sight.info());
  if (sight.restricted()) explained->crash_loops.clear();
  if (sight.restricted()) explained->slow.clear();
  hide_reasons(sight, *explained);
  return explanation_json(*explained);
}

Result<Json> standbys(cli::Session& cluster, const Sight& sight, LocalTime now, const std::string& resource) {
  constexpr Seconds kPatience{3};
  const crm::Configuration readable(sight.readable().root());
  const pugi::xml_node definition = readable.find_resource(resource);
  if (!definition) return fail(Errc::kNotFound, "{}", readable.missing("resource", resource));
  const auto nothing = [](const std::string& why) {
    return Json{{"standbys", Json::array()}, {"note", why}};
  };
  if (sight.restricted()) return nothing("Only a user who may read the whole CIB is told this");
  if (!cib::ClusterProperties(sight.whole().root(), now).flag("examine-standbys"))
    return nothing("The examination is switched off by the property examine-standbys");
  std::set<std::string> chosen;
  for (const pugi::xml_node each : cib::primitives_in(definition)) chosen.insert(crm::object_id(each));
  const auto fresh = cli::examine(cluster, {}, kPatience);
  auto verdicts = cli::standby_verdicts(sight.whole(), now, chosen,
                                        fresh.value_or(cli::Examination{sight.info().memory, {}}));
  Mask mask(sight.whole());
  for (cli::StandbyVerdict& verdict : verdicts)
    for (pengine::Drift& drift : verdict.drifts)
      for (std::string* text : {&drift.object, &drift.problem, &drift.remedy}) *text = mask.text(*text);
  return Json{
      {"standbys", Json(cli::standbys_json(verdicts))},
      {"note", fresh ? "" : "These are the results of an earlier examination: " + fresh.error().message}};
}

Result<Json> past_decision(crm::PastInput input, const std::string& resource) {
  Mask mask(input.document);
  mask.hide_in_exit_reasons(input.document);
  Json transitions = Json::array();
  const auto list = [&](pugi::xml_node saved) {
    Json steps = Json::array();
    for (const pugi::xml_node step : saved.children("decision"))
      steps.push_back(mask.text(crm::join(split(step.attribute("text").value()), " ")));
    transitions.push_back({{"time", saved.attribute("time").as_llong()},
                           {"dc", saved.attribute("node").value()},
                           {"input", saved.attribute("path").value()},
                           {"trigger", mask.text(saved.attribute("trigger").value())},
                           {"steps", steps}});
  };
  for (const pugi::xml_node earlier : input.tree.first_child().children("earlier-input")) list(earlier);
  list(input.tree.first_child());
  if (resource.empty()) return Json{{"transitions", transitions}};
  return pengine::explain(input.document, input.at, resource,
                          {.max_trials = affordable_trials(input.document)})
      .transform([&](const pengine::Explanation& explained) {
        return Json{{"transitions", transitions}, {"explanation", explanation_json(explained)}};
      });
}

Result<Json> scenario(const Sight& sight, LocalTime now, const std::vector<std::string>& events) {
  if (!sight.sees_states())
    return fail(Errc::kDenied, "Your ACLs hide the status section, so nothing can be predicted");
  const Error unknown_event = unknown_to_user("One of the events, or a name in it,");
  for (const std::string& event : events)
    for (const std::string& word : split(event))
      if (sight.info().find(word) == nullptr && sight.is_hidden_name(word)) return fail(unknown_event);
  cib::Document document = sight.whole().clone();
  Mask(document).hide_in_exit_reasons(document);
  auto outcome = pengine::what_if(document, now, events, cli::present_of(sight.info()));
  if (!outcome) return fail(sight.restricted() ? unknown_event : outcome.error());
  Json services = Json::array();
  for (const pengine::ServiceOutcome& service : outcome->services)
    if (!sight.hides(service.id))
      services.push_back({{"id", service.id},
                          {"fate", pengine::fate_name(service.fate)},
                          {"before", service.before},
                          {"after", service.after},
                          {"promoted_before", service.promoted_before},
                          {"promoted_after", service.promoted_after}});
  for (auto* texts : {&outcome->dead_ends, &outcome->assumptions})
    std::erase_if(*texts, [&](const std::string& text) { return sight.is_revealing(text); });
  for (const std::string& id : outcome->failing) outcome->still_down.push_back(id + kFailing);
  std::erase_if(outcome->still_down, [&](const std::string& service) {
    return sight.hides(service.substr(0, service.find(' ')));
  });
  return Json{{"events", outcome->events},          {"services", services},
              {"not_running", outcome->still_down}, {"nodes", outcome->node_states},
              {"dead_ends", outcome->dead_ends},    {"assumptions", outcome->assumptions},
              {"settled", outcome->settled}};
}

Json single_failures(const Sight& sight, LocalTime now) {
  const pengine::Survey survey = shown_survey(sight, now);
  const auto case_json = [](const pengine::Casualty& casualty) {
    Json row = fault_json(casualty.faults.front());
    row["interrupted"] = casualty.interrupted;
    return row;
  };
  Json casualties = Json::array(), harmless = Json::array(), harmless_resources = Json::array();
  for (const pengine::Casualty& casualty : survey.casualties) {
    casualties.push_back(case_json(casualty));
    casualties.back().update({{"lost", casualty.lost}, {"unfenced", casualty.unfenced}});
  }
  for (const pengine::Casualty& each : survey.survived)
    (each.faults.front().kind == pengine::Fault::Kind::kNode ? harmless : harmless_resources)
        .push_back(case_json(each));
  return {{"nodes", survey.nodes},
          {"resources", survey.resources},
          {"devices", survey.devices},
          {"cases", survey.cases},
          {"not_running", survey.never_run},
          {"casualties", casualties},
          {"harmless", harmless},
          {"harmless_resources", harmless_resources},
          {"predicted", sight.sees_states()},
          {"assumptions", survey.assumptions},
          {"running", services_at_stake(sight, now, survey)}};
}

}  // namespace systole::web
