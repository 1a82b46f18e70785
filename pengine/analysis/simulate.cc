#include "pengine/analysis/simulate.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/ocf.h"
#include "base/text.h"
#include "cib/document/fail_counts.h"
#include "cib/reading/counting.h"
#include "cib/reading/resources.h"
#include "cib/reading/restarts.h"
#include "pengine/analysis/prediction/lookup.h"
#include "pengine/config/digest.h"
#include "pengine/observed/history.h"
#include "pengine/observed/streaks.h"
#include "pengine/xml.h"

namespace systole::pengine {
namespace {

// Marks results that nobody's transition asked for, as in Pacemaker.
constexpr const char* kUuid = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";

pugi::xml_node child_with(pugi::xml_node parent, const char* element, const char* attribute,
                          const std::string& value) {
  return parent.find_child([&](pugi::xml_node n) {
    return std::string_view(n.name()) == element && std::string_view(n.attribute(attribute).value()) == value;
  });
}

pugi::xml_node child_or_new(pugi::xml_node parent, const char* element) {
  pugi::xml_node child = parent.child(element);
  return child ? child : parent.append_child(element);
}

std::string attribute_of(const Action& action, std::string_view name) {
  for (const auto& [key, value] : action.attributes) {
    if (key == name) return value;
  }
  return "";
}

std::int64_t number(std::string_view text, std::int64_t fallback = 0) {
  return leading_number<std::int64_t>(text, fallback);
}

// One executed operation, on its way into the history.
struct Record {
  std::string name, resource, agent_class, provider, type, node, node_id,
      task;  // name: as the history knows it
  std::int64_t interval_ms = 0;
  int rc = 0, target_rc = 0;
  std::string migrate_source, migrate_target, digest, exit_reason;
  bool failed() const { return rc != target_rc; }
};

pugi::xml_node node_state(cib::Document& document, const std::string& node, const std::string& id) {
  pugi::xml_node status = child_or_new(document.root(), "status");
  pugi::xml_node state = child_with(status, "node_state", "uname", node);
  if (!state && !id.empty()) state = child_with(status, "node_state", "id", id);
  if (state) return state;
  state = status.append_child("node_state");
  std::string use = id;
  if (use.empty()) use = child_with(document.section("nodes"), "node", "uname", node).attribute("id").value();
  set(state, "id", use.empty() ? node : use);
  set(state, "uname", node);
  return state;
}

// Newer than all that the resource's history has.
int next_call_id(pugi::xml_node resource) {
  int most = 0;
  for (const pugi::xml_node op : resource.children("lrm_rsc_op"))
    most = std::max(most, op.attribute("call-id").as_int());
  return most + 1;
}

pugi::xml_node history_of(Lookup& lookup, pugi::xml_node state, const Record& r) {
  pugi::xml_node lrm = child_or_new(state, "lrm");
  if (!lrm.attribute("id")) set(lrm, "id", state.attribute("id").value());
  pugi::xml_node resources = child_or_new(lrm, "lrm_resources");
  // Of two entries with one id neither is the one that is meant.
  const auto only = [&](const std::string& id) {
    const std::vector<pugi::xml_node> found = lookup.exactly(resources, Lookup::kHistory, id);
    return found.size() == 1 ? found.front() : pugi::xml_node();
  };
  pugi::xml_node resource = only(r.name);
  if (!resource) resource = only(r.resource);
  if (resource) return resource;
  resource = lookup.append(resources, Lookup::kHistory, r.resource);
  set(resource, "id", r.resource);
  set(resource, "class", r.agent_class);
  if (!r.provider.empty()) set(resource, "provider", r.provider);
  set(resource, "type", r.type);
  return resource;
}

// The ids under which a result is kept: a failure stays beside the last operation, a recurring one has its
// own, and so have the halves of a migration, which matter for what happens on other nodes.
std::vector<std::string> entry_ids(const std::string& name, const Record& r, const std::string& key) {
  if (r.task == "migrate_to" || r.task == "migrate_from") return {key};
  if (r.failed()) {
    std::vector<std::string> ids{name + "_last_failure_0"};
    if (r.interval_ms == 0) ids.push_back(name + "_last_0");
    return ids;
  }
  return {r.interval_ms > 0 ? key : name + "_last_0"};
}

void remove_pending(pugi::xml_node resource) {
  for (pugi::xml_node op = resource.child("lrm_rsc_op"); op;) {
    const pugi::xml_node next = op.next_sibling("lrm_rsc_op");
    if (std::string_view(op.attribute("op-status").value()) == "-1") resource.remove_child(op);
    op = next;
  }
}

// Entries are ordered by their transitions, so a result needs a later one than what is still pending.
std::int64_t next_transition(pugi::xml_node resource, std::int64_t least) {
  for (const pugi::xml_node op : resource.children("lrm_rsc_op")) {
    const std::string_view key = op.attribute("transition-key").value();
    if (op.attribute("call-id").as_int() < 0 && key.ends_with(kUuid))
      least = std::max(least, std::min<std::int64_t>(number(key.substr(key.find(':') + 1)), INT32_MAX) + 1);
  }
  return least;
}

// By the last result that does not recur: a promotion, or a probe that has found a primary.
bool is_promoted(pugi::xml_node resource) {
  std::vector<engine::Entry> entries;
  engine::read_entries(resource, entries);
  std::erase_if(entries, [](const engine::Entry& entry) { return entry.recurring() || entry.pending(); });
  return !entries.empty() &&
         entries.back().exit_code ==
             (entries.back().task == engine::Task::kPromote ? ocf::kOk : ocf::kRunningPromoted);
}

// True: a start has failed again that has failed by its health check before.
bool record(cib::Document& document, Lookup& lookup, const Record& r, WallTime now, bool keep_pending) {
  pugi::xml_node resource = history_of(lookup, node_state(document, r.node, r.node_id), r);
  if (!keep_pending) remove_pending(resource);
  const int call = next_call_id(resource);
  const std::int64_t turn = next_transition(resource, call);
  const std::string name = resource.attribute("id").value();
  // What was reloaded is as if it had been started so, and keeps its role.
  const bool reload = r.task == "reload" || r.task == "reload-agent";
  const std::string task = !reload                 ? r.task
                           : r.failed()            ? "monitor"
                           : is_promoted(resource) ? "promote"
                                                   : "start";
  const std::string key = fmt::format("{}_{}_{}", name, task, r.interval_ms);
  const bool by_check = task == "start" && r.failed() &&
                        child_with(resource, "lrm_rsc_op", "id", name + "_last_failure_0")
                            .attribute(engine::kFailedByCheck)
                            .as_bool();
  for (const std::string& op_id : entry_ids(name, r, key)) {
    pugi::xml_node op = child_with(resource, "lrm_rsc_op", "id", op_id);
    pugi::xml_document before;
    if (op && r.failed()) before.append_copy(op);
    if (!op) op = resource.append_child("lrm_rsc_op");
    while (op.remove_attribute(op.first_attribute())) {
    }
    set(op, "id", op_id);
    set(op, "operation_key", key);
    set(op, "operation", task);
    set(op, "crm_feature_set", document.root().attribute("crm_feature_set").as_string("3.20.0"));
    const std::string transition = fmt::format("1:{}:{}:{}", turn, r.target_rc, kUuid);
    set(op, "transition-key", transition);
    set(op, "transition-magic", fmt::format("0:{};{}", r.rc, transition));
    set(op, "on_node", r.node);
    set(op, "call-id", std::to_string(call));
    set(op, "rc-code", std::to_string(r.rc));
    set(op, "op-status", "0");
    if (!r.exit_reason.empty()) set(op, "exit-reason", r.exit_reason);
    set(op, "interval", std::to_string(r.interval_ms));
    set(op, "last-rc-change", std::to_string(epoch_seconds(now)));
    set(op, "exec-time", "0");
    set(op, "queue-time", "0");
    if (!r.digest.empty()) set(op, "op-digest", r.digest);
    if (reload && task == "promote" && !r.digest.empty()) set(op, "op-started-digest", r.digest);
    if (!r.migrate_source.empty()) set(op, "migrate_source", r.migrate_source);
    if (!r.migrate_target.empty()) set(op, "migrate_target", r.migrate_target);
    if (by_check) set(op, engine::kFailedByCheck, "true");
    if (op_id.ends_with("_last_failure_0")) engine::continue_streak(op, before.first_child(), resource);
  }
  return by_check;
}

// Says what it sets. `fatal`: after this one there is no other attempt.
std::vector<SimulatedStep> count_failure(cib::Document& document, Lookup& lookup, const Record& r,
                                         WallTime now, bool fatal) {
  pugi::xml_node state = node_state(document, r.node, r.node_id);
  const std::string id = state.attribute("id").value();
  pugi::xml_node transient = child_or_new(state, "transient_attributes");
  set(transient, "id", id);
  pugi::xml_node set_of = child_or_new(transient, "instance_attributes");
  set(set_of, "id", fmt::format("status-{}", id));
  const auto put = [&](const std::string& name, const std::string& value) {
    pugi::xml_node pair = lookup.first(set_of, Lookup::kAttribute, name);
    if (!pair) {
      pair = lookup.append(set_of, Lookup::kAttribute, name);
      set(pair, "id", fmt::format("status-{}-{}", id, name));
      set(pair, "name", name);
    }
    set(pair, "value", value);
  };
  const auto said = [&](const std::string& name, const std::string& value) {
    return SimulatedStep{SimulatedStep::Kind::kAttribute, name, id, "", value};
  };
  const std::string op = fmt::format("{}#{}_{}", r.resource, r.task, r.interval_ms);
  const std::string count = cib::kFailCount + op, last = cib::kLastFailure + op;
  const std::string old = lookup.first(set_of, Lookup::kAttribute, count).attribute("value").value();
  const std::string time = std::to_string(epoch_seconds(now));
  put(count, fatal ? "INFINITY" : cib::counted(old, "++"));
  put(last, time);
  return {said(count, "value++"), said(last, time)};
}

class Runner {
 public:
  Runner(const cib::Document& before, const Plan& plan, WallTime now, const SimulatedFaults& faults)
      : graph_(plan.graph), now_(now), faults_(faults), result_{{}, before.clone(), true} {
    for (const pugi::xml_node state : before.root().child("status").children("node_state"))
      for (const pugi::xml_node r : state.child("lrm").child("lrm_resources").children("lrm_resource"))
        known_.emplace(r.attribute("id").value());
    for (const std::string& note : plan.written_notes) cib::restarts::put(result_.after, note);
    for (const std::string& id : plan.erased_notes) cib::restarts::erase(result_.after, id);
    for (const InjectedOp& op : faults.operations) injected_.emplace(cib::without_instance(op.resource), &op);
  }

  Simulation go() {
    std::vector<bool> done(graph_.actions.size()), tried(graph_.actions.size());
    for (bool progress = true; progress;) {
      progress = false;
      for (const Synapse& synapse : graph_.synapses) {
        const auto at = static_cast<std::size_t>(synapse.action);
        const Action& action = graph_.actions[at];
        if (tried[at] || (aborted_ && action.kind != Action::Kind::kPseudo)) continue;
        const bool ready = std::all_of(synapse.inputs.begin(), synapse.inputs.end(),
                                       [&](int input) { return done[static_cast<std::size_t>(input)]; });
        if (!ready) continue;
        tried[at] = progress = true;
        done[at] = execute(action);
        aborted_ = aborted_ || (!done[at] && !faults_.go_on);
        if (done[at] && removes_member(action)) aborted_ = true;
        if (done[at] && action.kind != Action::Kind::kPseudo) ++result_.executed;
      }
    }
    for (const Synapse& synapse : graph_.synapses)
      if (!done[static_cast<std::size_t>(synapse.action)]) result_.complete = false;
    return std::move(result_);
  }

 private:
  bool removes_member(const Action& action) const {
    return faults_.members.contains(action.node) &&
           (action.task == "do_shutdown" ||
            (action.task == "stonith" && attribute_of(action, "CRM_meta_stonith_action") != "on"));
  }

  bool execute(const Action& action) {
    switch (action.kind) {
      case Action::Kind::kPseudo:
        note({SimulatedStep::Kind::kPseudo, action.key, action.node});
        if (action.task == "stonith" &&
            child_with(result_.after.section("status"), "node_state", "uname", action.node)
                .attribute("remote-life"))
          fenced(action);
        return true;
      case Action::Kind::kCluster:
        return execute_cluster(action);
      case Action::Kind::kResource:
        return execute_resource(action);
    }
    return true;
  }

  void note(SimulatedStep step) { result_.steps.push_back(std::move(step)); }

  bool execute_cluster(const Action& action) {
    if (action.task == "stonith") {
      const std::string how = attribute_of(action, "CRM_meta_stonith_action");
      const bool fails = faults_.unfenceable.contains(action.node);
      note({SimulatedStep::Kind::kFencing, how, action.node, "", "", fails});
      if (fails) return false;
      if (how != "on") fenced(action);
      return true;
    }
    note({SimulatedStep::Kind::kCluster, action.task, action.node, action.resource});
    if (action.task == "clear_failcount" && !faults_.keep_traces) clear_failures(action);
    return true;
  }

  void fenced(const Action& action) {
    pugi::xml_node state = node_state(result_.after, action.node, action.node_id);
    if (state.remove_attribute("remote-life")) set(state, "node_fenced", std::to_string(epoch_seconds(now_)));
    set(state, "in_ccm", "false");
    set(state, "crmd", "offline");
    set(state, "join", "down");
    set(state, "expected", "down");
    while (state.remove_child("lrm")) {
    }
    while (state.remove_child("transient_attributes")) {
    }
    lookup_.forget();
  }

  void clear_failures(const Action& action) {
    lookup_.forget();
    pugi::xml_node state = node_state(result_.after, action.node, action.node_id);
    for (pugi::xml_node set_of : state.child("transient_attributes").children("instance_attributes")) {
      for (pugi::xml_node pair = set_of.child("nvpair"); pair;) {
        const pugi::xml_node next = pair.next_sibling("nvpair");
        const std::string_view name = pair.attribute("name").value();
        if (const auto failure = cib::failure_attribute(name);
            failure && failure->resource == action.resource)
          set_of.remove_child(pair);
        pair = next;
      }
    }
  }

  // A clone's instance goes by the name that is in any history: the clone's, or its own.
  std::string name_of(const Action& action) const {
    return action.long_id.empty() || known_.contains(action.resource) ? action.resource : action.long_id;
  }

  // The first that was given for this operation, or null.
  const InjectedOp* injected(const Record& r) const {
    const auto [first, last] = injected_.equal_range(cib::without_instance(r.resource));
    for (const auto& [id, op] : std::ranges::subrange(first, last))
      if ((op->resource == r.name || op->resource == r.resource) && op->task == r.task &&
          op->interval_ms == r.interval_ms && op->node == r.node)
        return op;
    return nullptr;
  }

  bool execute_resource(const Action& action) {
    const std::int64_t interval = number(attribute_of(action, "CRM_meta_interval"));
    const std::string name = name_of(action);
    const std::string often = interval > 0 && action.task != "delete" ? std::to_string(interval) : "";
    note({SimulatedStep::Kind::kResource, action.task, action.node, name, often});
    if (!action.spends.empty()) cib::restarts::erase(result_.after, action.spends);
    if (action.task == "delete") {
      if (pugi::xml_node r = history(action); r && !faults_.keep_traces) r.parent().remove_child(r);
      lookup_.forget();
      return true;
    }
    if (action.task == "cancel") {
      if (!faults_.keep_traces) cancel(action, interval);
      return true;
    }
    if (action.task == "notify" || action.task == "clear_failcount") return true;
    Record r{name,        action.resource, action.agent_class, action.provider, action.agent_type,
             action.node, action.node_id,  action.task,        interval};
    r.target_rc = static_cast<int>(number(attribute_of(action, "CRM_meta_op_target_rc")));
    r.rc = r.target_rc;
    r.digest = operation_digest({action.attributes.begin(), action.attributes.end()});
    r.migrate_source = attribute_of(action, "CRM_meta_migrate_source");
    r.migrate_target = attribute_of(action, "CRM_meta_migrate_target");
    if (const InjectedOp* wanted = injected(r)) {
      r.rc = wanted->rc;
      r.exit_reason = "User-injected result";
    }
    const bool by_check = record(result_.after, lookup_, r, now_, faults_.keep_traces);
    if (r.failed()) {
      const bool fatal = !faults_.keep_traces && (r.task == "start" || r.task == "stop");
      if (by_check) r.task = engine::kCheckCounter;
      for (SimulatedStep& step : count_failure(result_.after, lookup_, r, now_, fatal)) note(std::move(step));
      ++result_.failed;
    }
    return !r.failed();
  }

  pugi::xml_node history(const Action& action) {
    const auto resources =
        node_state(result_.after, action.node, action.node_id).child("lrm").child("lrm_resources");
    const auto named = lookup_.first(resources, Lookup::kHistory, name_of(action));
    return named ? named : lookup_.first(resources, Lookup::kHistory, action.resource);
  }
  void cancel(const Action& action, std::int64_t interval) {
    pugi::xml_node r = history(action);
    std::string task = attribute_of(action, "CRM_meta_operation");
    if (task.empty()) task = "monitor";
    const std::string key = fmt::format("{}_{}_{}", r.attribute("id").value(), task, interval);
    if (pugi::xml_node op = child_with(r, "lrm_rsc_op", "id", key)) r.remove_child(op);
  }

  const Graph& graph_;
  WallTime now_;
  const SimulatedFaults& faults_;
  std::set<std::string, std::less<>> known_;  // Names in the history.
  bool aborted_ = false;                      // Something failed: nothing new is begun.
  Simulation result_;
  Lookup lookup_;                                                // Of result_.after.
  std::multimap<std::string_view, const InjectedOp*> injected_;  // By configured id.
};

}  // namespace

Simulation simulate(const cib::Document& before, const Plan& plan, WallTime now,
                    const SimulatedFaults& faults) {
  return Runner(before, plan, now, faults).go();
}

Result<InjectedOp> parse_injected_op(std::string_view text) {
  const auto wrong = [&] {
    return fail(Errc::kInvalidArgument,
                "'{}' is not an operation: write RESOURCE_OPERATION_INTERVAL@NODE=RC, as web_start_0@node1=1",
                text);
  };
  const std::size_t at = text.rfind('@');
  if (at == std::string_view::npos) return wrong();
  const std::size_t equals = text.find('=', at);
  if (equals == std::string_view::npos) return wrong();
  const std::string_view key = text.substr(0, at), code = text.substr(equals + 1);
  const std::size_t last = key.rfind('_');
  if (last == std::string_view::npos || last == 0) return wrong();
  std::size_t task = key.rfind('_', last - 1);
  // migrate_to and migrate_from have the separator in their names.
  for (const std::string_view two : {"_migrate_to", "_migrate_from"}) {
    if (key.substr(0, last).ends_with(two)) task = last - two.size();
  }
  if (task == std::string_view::npos || task == 0) return wrong();
  InjectedOp op;
  op.resource = key.substr(0, task);
  op.task = key.substr(task + 1, last - task - 1);
  op.node = text.substr(at + 1, equals - at - 1);
  const auto interval = number_from<std::int64_t>(key.substr(last + 1));
  const auto rc = number_from<int>(code);
  if (!interval || !rc) return wrong();
  op.interval_ms = *interval;
  op.rc = *rc;
  return op;
}

void inject_node(cib::Document& document, const std::string& node, bool up, bool clean) {
  pugi::xml_node nodes = document.section("nodes");
  const bool known = child_with(nodes, "node", "uname", node) ||
                     child_with(document.section("status"), "node_state", "uname", node);
  if (nodes && !known) element(nodes, "node", {{"id", node}, {"uname", node}});
  pugi::xml_node state = node_state(document, node, "");
  set(state, "in_ccm", up ? "true" : "false");
  set(state, "crmd", up ? "online" : "offline");
  set(state, "join", up ? "member" : "down");
  set(state, "expected", up || !clean ? "member" : "down");
  if (!up && clean) {
    while (state.remove_child("lrm")) {
    }
    while (state.remove_child("transient_attributes")) {
    }
  }
}

Result<std::vector<SimulatedStep>> inject_op(cib::Document& document, const InjectedOp& op, WallTime now,
                                             Lookup* shared) {
  Lookup own;
  Lookup& lookup = shared != nullptr ? *shared : own;
  pugi::xml_node primitive =
      lookup.definition(document.section("resources"), cib::configured_id(op.resource));
  if (std::string_view(primitive.name()) != "primitive") primitive = {};
  // A bundle's container has no element, so its agent is taken from its history.
  for (pugi::xml_node bundle = primitive ? pugi::xml_node() : document.section("resources").child("bundle");
       bundle && !primitive; bundle = bundle.next_sibling("bundle")) {
    if (!op.resource.starts_with(fmt::format("{}-", bundle.attribute("id").value()))) continue;
    primitive = document.section("status").find_node([&](pugi::xml_node n) {
      return std::string_view(n.name()) == "lrm_resource" && op.resource == n.attribute("id").value();
    });
  }
  if (!primitive) return fail(Errc::kNotFound, "resource {} is not configured", op.resource);
  Record r{op.resource,
           op.resource,
           primitive.attribute("class").value(),
           primitive.attribute("provider").value(),
           primitive.attribute("type").value(),
           op.node,
           "",
           op.task,
           op.interval_ms,
           op.rc};
  if (op.task == "monitor" && op.rc == ocf::kFailedPromoted) r.target_rc = ocf::kRunningPromoted;
  r.exit_reason = "Simulated action result";
  r.digest = op.digest;
  record(document, lookup, r, now, true);
  return r.failed() ? count_failure(document, lookup, r, now, false) : std::vector<SimulatedStep>();
}

void inject_quorum(cib::Document& document, bool quorate) {
  set(document.root(), "have-quorum", quorate ? "1" : "0");
}

void inject_watchdog(cib::Document& document, bool active) {
  pugi::xml_node config = child_or_new(child_or_new(document.root(), "configuration"), "crm_config");
  const char* const value = active ? "true" : "false";
  const auto known = config.select_nodes("cluster_property_set/nvpair[@name='have-watchdog']");
  for (const auto& pair : known) set(pair.node(), "value", value);
  if (!known.empty()) return;
  pugi::xml_node properties = child_or_new(config, "cluster_property_set");
  if (!properties.attribute("id")) set(properties, "id", "cib-bootstrap-options");
  pugi::xml_node pair = properties.append_child("nvpair");
  set(pair, "id", std::string(properties.attribute("id").value()) + "-have-watchdog");
  set(pair, "name", "have-watchdog");
  set(pair, "value", value);
}

void inject_ticket(cib::Document& document, const std::string& ticket, const std::string& attribute,
                   const std::string& value) {
  pugi::xml_node tickets = child_or_new(child_or_new(document.root(), "status"), "tickets");
  pugi::xml_node state = child_with(tickets, "ticket_state", "id", ticket);
  if (!state) {
    state = tickets.append_child("ticket_state");
    set(state, "id", ticket);
  }
  set(state, attribute.c_str(), value);
}

}  // namespace systole::pengine
