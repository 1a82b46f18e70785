#include "controller/local/stop_plan.h"

#include "cib/document/options.h"
#include "cib/reading/advice.h"
#include "cib/reading/resources.h"
#include "controller/local/tasks.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"

namespace systole::controller {
namespace {

void remove_all(pugi::xml_node from, const std::string& xpath) {
  for (const pugi::xpath_node& found : from.select_nodes(xpath.c_str()))
    found.parent().remove_child(found.node());
}

void force_property(cib::Document& input, const char* name, bool value) {
  pugi::xml_node properties = input.section("crm_config");
  for (const std::string_view alias : cib::find_option(cib::OptionScope::kCluster, name)->names())
    remove_all(properties, fmt::format("*/nvpair[@name='{}']", alias));
  pugi::xml_node pair = properties.append_child("cluster_property_set").append_child("nvpair");
  pair.append_attribute("name") = name;
  pair.append_attribute("value") = value;
}

LocalHistory history_of(const std::vector<ResourceRecord>& services, const FailedStops& failed,
                        const cib::AdviceByResource& advice) {
  LocalHistory history;
  int calls = 0;
  const auto add = [&](const wire::Action& action, Task task, int rc) {
    // A failure without a time never expires.
    Recorded op = pending(action, to_string(TransitionKey{0, 0, ocf::kOk, "own"}), 0);
    op.task = pengine::engine::task_name(task);
    op.interval_ms = 0;
    if (const auto known = advice.find(cib::without_instance(op.resource)); known != advice.end())
      op.kind.advice = known->second;
    op.started_digest = op.digest;
    op.call_id = ++calls;
    op.rc = rc;
    op.status = static_cast<int>(lrmd::OpStatus::kDone);
    history.record(op);
  };
  for (const ResourceRecord& record : services) {
    add(*record.started, record.may_be_promoted() ? Task::kPromote : Task::kStart, ocf::kOk);
    if (const auto failure = failed.find(record.started->resource()); failure != failed.end())
      add(*record.started, task_of(failure->second), ocf::kGenericError);
  }
  return history;
}

cib::Document input_for_own_stop(const StopSetting& setting, StopGoal goal, const LocalHistory& history) {
  cib::Document input = setting.document.clone();
  input.root().remove_attribute("have-quorum");
  input.root().append_attribute("have-quorum") = goal == StopGoal::kLeave;
  force_property(input, "stonith-enabled", false);
  force_property(input, "enable-startup-probes", false);
  force_property(input, "shutdown-lock", false);
  if (goal == StopGoal::kLeave) force_property(input, "stop-all-resources", true);
  // The loss of such a ticket would make the node unclean, and nothing is stopped on an unclean node.
  remove_all(input.section("constraints"), "rsc_ticket[@loss-policy='fence']");

  const std::string id = std::to_string(raw(setting.id));
  // A daemon that has lost its journal still has the records of its predecessor.
  if (pugi::xml_node nodes = input.section("nodes");
      !nodes.find_child_by_attribute("node", "uname", setting.name.c_str())) {
    pugi::xml_node node = nodes.append_child("node");
    node.append_attribute("id") = id.c_str();
    node.append_attribute("uname") = setting.name.c_str();
  }
  remove_all(input.section("status"), "*[not(self::tickets)]");
  const std::string state = own_state(setting.name, {setting.id, {}}, kFeatureSet, true, history.to_lrm(id),
                                      setting.attributes ? cib::to_xml(setting.attributes) : "")
                                .xml;
  input.section("status").append_buffer(state.data(), state.size());
  return input;
}

bool belongs_to_own_stop(const pengine::Action& action, const std::string& node) {
  using pengine::engine::task_from;
  if (action.kind != pengine::Action::Kind::kResource || action.node != node) return false;
  const Task task = task_from(action.task);
  return lowers(task == Task::kNotify ? task_from(action_attribute(action, "CRM_meta_notify_operation"))
                                      : task);
}

}  // namespace

pengine::Graph plan_own_stop(const StopSetting& setting, StopGoal goal,
                             const std::vector<ResourceRecord>& services, const FailedStops& failed) {
  // These policies stop nothing. The scheduler might, to make up for the resources of the other nodes.
  const auto policy = property(setting.document, "no-quorum-policy", setting.now);
  if (services.empty() || (goal == StopGoal::kNoQuorumPolicy && (policy == "ignore" || policy == "freeze")))
    return {};
  const LocalHistory history =
      history_of(services, failed, cib::recorded_advice(setting.document.section("status")));
  pengine::Graph graph =
      pengine::schedule(input_for_own_stop(setting, goal, history), {.now = setting.now}).graph;
  // Any other action becomes a pseudo action without a task, so that the orders through it still hold.
  for (pengine::Action& action : graph.actions) {
    if (belongs_to_own_stop(action, setting.name)) continue;
    action.kind = pengine::Action::Kind::kPseudo;
    action.task.clear();
  }
  // With some values of on-fail the scheduler repeats a failed action, and the node would never be done.
  std::erase_if(graph.synapses, [&](const pengine::Synapse& synapse) {
    const pengine::Action& action = graph.actions.at(static_cast<std::size_t>(synapse.action));
    const auto failure = failed.find(action.resource);
    return failure != failed.end() && failure->second.task() == action.task;
  });
  return graph;
}

}  // namespace systole::controller
