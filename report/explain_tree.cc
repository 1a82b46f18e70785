#include "report/explain_tree.h"

#include "report/cause_text.h"
#include "report/explain_text.h"

namespace systole::report {

using namespace pengine;

namespace {

const char* state_name(NodeVerdict::State state) {
  static constexpr const char* kNames[] = {"usable",   "offline", "unclean",         "pending",
                                           "shutdown", "standby", "standby-on-fail", "maintenance"};
  return kNames[static_cast<std::size_t>(state)];
}

const char* choice_name(InstancePlacement::Choice choice) {
  static constexpr const char* kNames[] = {"none",    "only",     "score", "current",
                                           "balance", "capacity", "name",  "preferred"};
  return kNames[static_cast<std::size_t>(choice)];
}

pugi::xml_node element_of(pugi::xml_node parent, const char* name,
                          std::initializer_list<std::pair<const char*, std::string>> attributes) {
  pugi::xml_node n = parent.append_child(name);
  for (const auto& [key, value] : attributes)
    if (!value.empty()) n.append_attribute(key) = value.c_str();
  return n;
}

std::string yes(bool value) { return value ? "true" : ""; }

void suggestion_tree(const Suggestion& s, pugi::xml_node parent, const char* name) {
  pugi::xml_node n = element_of(parent, name, {{"outcome", s.outcome}});
  for (const Change& change : s.changes)
    element_of(n, "change", {{"text", change_text(change)}, {"command", change_command(change)}});
}

}  // namespace

void explanation_tree(const Explanation& e, pugi::xml_node parent) {
  pugi::xml_node root = element_of(parent, "explanation",
                                   {{"resource", e.resource},
                                    {"quorum", e.quorum.held ? "true" : "false"},
                                    {"maintenance-mode", yes(e.maintenance_mode)},
                                    {"stop-all-resources", yes(e.stop_all)},
                                    {"fencing-without-device", yes(e.fencing_without_device)},
                                    {"trials", std::to_string(e.trials)},
                                    {"complete", e.complete ? "true" : "false"}});
  for (const InstanceExplanation& i : e.instances) {
    const InstancePlacement& p = i.placement;
    pugi::xml_node instance =
        element_of(root, "instance",
                   {{"id", p.resource},
                    {"from", fmt::format("{}", fmt::join(p.from, " "))},
                    {"to", p.to},
                    {"state", condition_name(best_of(p.verdicts).condition)},
                    {"role", p.role},
                    {"next-role", p.next_role},
                    {"managed", p.managed ? "true" : "false"},
                    {"blocked", yes(p.blocked)},
                    {"failed", yes(p.failed)},
                    {"promotion-score", p.promotable ? score_text(p.promotion_score) : ""},
                    {"choice", choice_name(p.choice)}});
    for (const NodeExplanation& n : i.nodes) {
      pugi::xml_node node = element_of(instance, "node",
                                       {{"name", n.verdict.node},
                                        {"chosen", n.here ? "true" : "false"},
                                        {"score", score_text(n.verdict.score)},
                                        {"state", state_name(n.verdict.state)}});
      for (const Reason& r : n.reasons)
        element_of(node, "reason",
                   {{"cause", cause_name(r.cause)},
                    {"score", score_text(r.score)},
                    {"id", r.id},
                    {"other", r.other},
                    {"resource", r.resource},
                    {"promotion", yes(r.promotion)},
                    {"text", reason_text(r)}});
      for (const Suggestion& s : n.ways) suggestion_tree(s, node, "way");
    }
  }
  for (const Suggestion& s : e.decisive) suggestion_tree(s, root, "decisive");
  for (const Suggestion& s : e.together) suggestion_tree(s, root, "together");
  for (const FailedOperation& f : e.failures)
    element_of(root, "failure",
               {{"resource", f.resource},
                {"node", f.node},
                {"operation", f.operation},
                {"exit-code", std::to_string(f.exit_code)},
                {"exit-reason", f.exit_reason},
                {"text", failure_text(f)},
                {"remedy", failure_remedy(f)}});
  for (const std::string& text : lasting_faults(e)) element_of(root, "fault", {{"text", text}});
  for (const std::string& id : e.cited) element_of(root, "cited", {{"constraint", id}});
  const ClusterConditions cluster{e.quorum, e.maintenance_mode, e.stop_all, e.fencing_without_device};
  for (const RootCause& cause : e.root_causes)
    element_of(root, "root-cause",
               {{"resource", cause.chain.back().needed}, {"text", root_cause_text(cause, cluster)}});
  blocked_tree(e.blocked, root);
  actions_tree(e.actions, root);
}

void blocked_tree(const std::vector<BlockedAction>& blocked, pugi::xml_node parent) {
  for (const BlockedAction& b : blocked)
    element_of(parent, "blocked",
               {{"resource", b.resource}, {"task", b.task}, {"node", b.node}, {"reason", b.reason}});
}

void actions_tree(const std::vector<ActionExplanation>& actions, pugi::xml_node parent) {
  for (const ActionExplanation& a : actions) {
    pugi::xml_node action = element_of(parent, "action",
                                       {{"id", std::to_string(a.id)},
                                        {"task", a.task},
                                        {"resource", a.resource},
                                        {"node", a.node},
                                        {"why", a.why}});
    for (const Wait& w : a.waits)
      element_of(action, "waits-for",
                 {{"id", std::to_string(w.id)},
                  {"action", task_text(w.task, w.resource, w.node)},
                  {"why", w.why},
                  {"constraint", w.constraint}});
  }
}

void transition_tree(const Reasons& reasons, const std::vector<ActionExplanation>& actions,
                     pugi::xml_node parent) {
  pugi::xml_node root = parent.append_child("transition");
  root.append_attribute("quorum") = reasons.quorum.held;
  for (const UnfencedNode& node : reasons.unfenced) {
    pugi::xml_node unfenced = root.append_child("unfenced");
    unfenced.append_attribute("node") = node.node.c_str();
    unfenced.append_attribute("reason") = node.reason.c_str();
  }
  blocked_tree(reasons.blocked, root);
  actions_tree(actions, root);
}

}  // namespace systole::report
