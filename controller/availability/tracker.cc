#include "controller/availability/tracker.h"

#include <algorithm>

#include "base/text.h"
#include "cib/document/values.h"
#include "controller/availability/database_writes.h"
#include "controller/records/attributes.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"

namespace systole::controller::availability {
namespace {

using Phase = Instance::Phase;
using Trigger = Episode::Trigger;

constexpr std::size_t kLongestText = 256;  // Bytes of an exit reason or an attribute's name.

// A remote node has no number, and gets one from its name.
NodeId id_of(pugi::xml_node state) {
  const std::string_view id = state.attribute("id").value();
  if (id.empty() || parse_number(id)) return NodeId{state.attribute("id").as_uint()};
  std::uint32_t hash = 2166136261U;  // FNV-1a
  for (const char c : id) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619U;
  return NodeId{hash};
}
pugi::xml_node state_of(const cib::Document& document, NodeId node) {
  return document.section("status").find_child([node](pugi::xml_node state) {
    return std::string_view(state.name()) == "node_state" && id_of(state) == node;
  });
}
bool has_value(pugi::xml_node element, const char* name, std::string_view value) {
  return value == element.attribute(name).value();
}
bool mentions(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [text](std::string_view word) { return text.find(word) != text.npos; });
}

// Whether the instance provides the service, or did when its node went.
bool counts(const Item& item, const Instance& instance, Phase phase) {
  return instance.phase == phase && (instance.promoted || !item.needs_promotion);
}

Entry failure_of(const Recorded& op) {
  return {.state = State::kUnplanned,
          .cause = causes::kFailure,
          .detail = describe_failure(op),
          .exit_reason = std::string(beginning(op.exit_reason, kLongestText))};
}
// Failed health checks end a service before they fail its monitor.
Entry end_by(const Recorded& op) {
  if (op.failed_checks == 0 && !is_failure(op))
    return {.state = State::kUnplanned, .cause = causes::kFoundStopped};
  Entry end = failure_of(op);
  if (op.failed_checks > 0) end.detail = kFailingCheck;
  return end;
}
Entry unplanned(const char* cause, const std::string& detail = "") {
  return {.state = State::kUnplanned, .cause = cause, .detail = detail};
}
Entry planned(const char* cause, const std::string& detail = "") {
  return {.state = State::kPlanned, .cause = cause, .detail = detail};
}

bool node_has(const cib::Document& document, const std::string& node, const char* flag) {
  const auto transient = attribute_value(document, node, flag, false);
  return cib::is_true(transient ? *transient : attribute_value(document, node, flag, true).value_or(""));
}

bool shuts_down(const cib::Document& document, const std::string& node) {
  return attribute_value(document, node, "shutdown", false).value_or("0") != "0";
}

}  // namespace

Tracker::Tracker(Inputs inputs, const membership::View& view, std::int64_t now)
    : inputs_(std::move(inputs)), members_(view.members), catalog_(inputs_.document(), inputs_.local_time()) {
  settings_ = read_settings();
  auto observed = std::exchange(inputs_.observed, [](const Entry&) {});  // Until all nodes are read.
  for (const pugi::xml_node state : inputs_.document().section("status").children("node_state")) {
    const NodeId node = id_of(state);
    if (raw(node) == 0) continue;
    read_node(node, now);
    if (state.attribute("remote_node").as_bool()) continue;
    const NodeLife described{node, Incarnation{state.attribute("incarnation").as_ullong()}};
    if (std::ranges::count(members_, described) == 0) on_departure(node, now, now);
  }
  report_all(now);
  on_roll(now);
  on_drill(now);
  restarts_ = cib::restarts::read(inputs_.document());
  doubled_.clear();  // The histories of a live migration can look like that.
  inputs_.observed = std::move(observed);
  std::ranges::for_each(present(), inputs_.observed);
}

// --- Changes ----------------------------------------------------------------------------------------------

void Tracker::on_change(const cib::Change& change, std::int64_t now) {
  if (change.configuration) return on_configuration(change, now);
  const std::string& client = change.op->client;
  if (client == clients::kCleanup) return episode_.note(now, Trigger::kAdministrator, causes::kCleanup, "");
  if (client == clients::kRestart || client == clients::kNotes) on_restart_notes(*change.op, now);
  if (client == clients::kRestart)
    return episode_.note(now, Trigger::kAdministrator, causes::kRestart, change.op->user);
  if (!is_reserved_client(client)) {
    episode_.note(now, Trigger::kAdministrator, causes::kConfiguration, change.op->user);
    return check_settings(now);
  }
  pugi::xml_document xml;
  xml.load_buffer(change.op->xml.data(), change.op->xml.size());
  const pugi::xml_node holder = xml.child("status") ? xml.child("status") : xml;
  if (client == clients::kAttributes) {
    on_reports(*change.op, now);
    if (mentions(change.op->xml, {cib::drill::kAttribute})) on_drill(now);
    return on_attributes(holder, now);
  }
  // A remote node's history may be replaced alone.
  if (client == clients::kJoin && holder.child("lrm")) return read_node(id_of(holder.child("lrm")), now);
  for (const pugi::xml_node state : holder.children("node_state")) {
    if (client == clients::kJoin) {
      read_node(id_of(state), now);
    } else if (client == clients::kFencing) {
      on_fenced(id_of(state), now);
    } else {
      on_operations(state, now);
    }
  }
}

void Tracker::on_configuration(const cib::Change& change, std::int64_t now) {
  const std::optional<cib::roll::Record> roll = roll_;
  on_roll(now);
  if (roll != roll_) {
    // Of the changes of a roll, only the beginning and the end of its standby move anything.
    const bool held = roll && roll->holds_standby, holds = roll_ && roll_->holds_standby;
    if (held != holds)
      episode_.note(now, Trigger::kAdministrator, causes::kRoll, (held ? roll : roll_)->node());
  } else if (!change.op->client.starts_with(clients::kController)) {
    const bool move = mentions(change.patch, {"cli-prefer-", "cli-ban-"});
    episode_.note(now, Trigger::kAdministrator, move ? causes::kMove : causes::kConfiguration,
                  change.op->user);
  }
  if (!outdated_since_ && mentions(change.patch, {"resources", "constraints", "rsc_defaults", "tags"}))
    outdated_since_ = now;
  if (mentions(change.patch, {"crm_config", "nodes"})) check_settings(now);
}

void Tracker::on_roll(std::int64_t now) {
  roll_ = cib::roll::read(inputs_.document());
  Entry entry = roll_entry(roll_);
  entry.at = roll_reported_.at;
  if (entry == roll_reported_) return;
  entry.at = now;
  inputs_.observed(roll_reported_ = std::move(entry));
}

// A drill writes its report again whenever it renews its hold.
void Tracker::on_drill(std::int64_t now) {
  const auto hold = cib::drill::read(inputs_.document());
  if (!hold || !hold->report || hold->report == std::exchange(drill_, hold->report)) return;
  Entry entry = drill_entry(*hold->report);
  entry.at = now;
  inputs_.observed(entry);
}

void Tracker::on_restart_notes(const cib::Op& op, std::int64_t now) {
  const cib::restarts::Notes before = std::exchange(restarts_, cib::restarts::read(inputs_.document()));
  std::vector<cib::restarts::Request> asked;
  for (const cib::restarts::Request& request : restarts_.requests)
    if (op.client == clients::kRestart && !std::ranges::contains(before.requests, request))
      asked.push_back(request);
  std::vector<Entry> entries = restart_entries(asked, op.user);
  entries.append_range(rollout_entries(before, restarts_));
  for (Entry& entry : entries) {
    entry.at = now;
    inputs_.observed(entry);
  }
}

void Tracker::on_attributes(pugi::xml_node change, std::int64_t now) {
  const pugi::xml_node pair =
      change.find_node([](pugi::xml_node element) { return std::string_view(element.name()) == "nvpair"; });
  if (pair && is_private_pair(pair)) return;
  const std::string name(beginning(pair.attribute("name").value(), kLongestText));
  if (name == "standby" || name == "shutdown") {
    episode_.note(now, Trigger::kAdministrator, name == "standby" ? causes::kStandby : causes::kShutdown,
                  change.child("node_state").attribute("uname").value());
  } else {
    episode_.note(now, Trigger::kAttribute, causes::kAttribute, name);
  }
  if (name == "maintenance" || !settings_.nodes_in_maintenance.empty()) check_settings(now);
}

// A deletion names its attribute only in its XPath.
void Tracker::on_reports(const cib::Op& op, std::int64_t now) {
  for (const std::string& id : catalog_.databases())
    if (const Item* item = catalog_.find(id);
        item != nullptr && (concerns_writes(op.xml, id) || concerns_writes(op.xpath, id)))
      report(*item, now);
}

void Tracker::on_operations(pugi::xml_node node_state, std::int64_t now) {
  for (const pugi::xml_node resource :
       node_state.child("lrm").child("lrm_resources").children("lrm_resource"))
    for (const pugi::xml_node op : resource.children("lrm_rsc_op"))
      on_operation({id_of(node_state), resource.attribute("id").value()}, op, now);
}

void Tracker::on_operation(const Place& place, pugi::xml_node lrm_rsc_op, std::int64_t now) {
  const Recorded op = read_operation(lrm_rsc_op);
  if (is_failure(op)) update_catalog();  // It may still call a resource stopped that has just been started.
  const std::string key = key_of(place.second);
  const auto& instances = primitives_[key].instances;
  const auto known = instances.find(place);
  const Instance before = known == instances.end() ? Instance{} : known->second, next = after(before, op);
  if (!op.pending()) mark_probed(place);
  // A failed action leaves two entries.
  if (is_failure(op) && !has_value(lrm_rsc_op, "id", place.second + "_last_0")) {
    Entry event = failure_of(op);
    event.at = now;
    event.resource = key;
    event.state = State::kFailedOperation;
    event.node = name_of(place.first);
    inputs_.observed(event);
    episode_.note(now, Trigger::kFailure, causes::kDependency, key);
  }
  if (op.task == "migrate_to" && !before.busy) {
    Entry migration = explain_stop(place, now);
    migration.node = name_of(place.first);
    primitives_[key].migration = std::move(migration);
  }
  const std::int64_t at = next.phase == Phase::kFailed ? now - op.failing_ms : now;
  set(place, next, at,
      [&] { return is_failure(op) || op.task == "monitor" ? end_by(op) : explain_stop(place, now); });
  // A remote node has the name of its connection, and is lost with it.
  if (op.failing_ms > 0 && op.failed_checks == 0 && before.phase == Phase::kRunning)
    if (const pugi::xml_node remote = node_state(inputs_.document(), std::string_view(place.second));
        remote.attribute("remote_node").as_bool())
      on_departure(id_of(remote), now, at);
  if (before.busy != next.busy) episode_.acted(now, !busy_.empty());
  const Item* item = catalog_.find(key);
  if (item == nullptr) return;
  if (is_failure(op)) episode_.disturbed(*item);
  if (before.busy && !next.busy && counts(*item, next, Phase::kRunning)) episode_.recovered(*item);
}

// What the history does not mention keeps its state until it is probed.
void Tracker::read_node(NodeId node, std::int64_t now) {
  const pugi::xml_node state = state_of(inputs_.document(), node);
  for (const pugi::xml_node resource : state.child("lrm").child("lrm_resources").children("lrm_resource")) {
    const History history = read_history(resource);
    if (!history.probed) continue;
    const Place place{node, resource.attribute("id").value()};
    mark_probed(place);
    set(place, history.instance, now, [&] { return end_by(history.last); });
  }
}

// --- Nodes ------------------------------------------------------------------------------------------------

void Tracker::on_view(const membership::View& view, std::int64_t now) {
  const std::vector<NodeLife> before = std::exchange(members_, view.members);
  for (const NodeLife& member : members_)
    if (std::ranges::count(before, member) == 0)
      episode_.note(now, Trigger::kJoin, causes::kNodeJoined, name_of(member.node));
  for (const NodeLife& member : before)
    if (std::ranges::count(members_, member) == 0)
      on_departure(member.node, now, inputs_.last_alive(member.node));
}

void Tracker::on_departure(NodeId node, std::int64_t now, std::int64_t last_alive) {
  const pugi::xml_node state = state_of(inputs_.document(), node);
  const bool clean = has_value(state, "expected", "down");
  const Entry reason = clean ? planned(causes::kShutdown, name_of(node)) : loss_of(node);
  if (has_value(state, "crmd", "online"))  // Otherwise it has been fenced, or went earlier.
    episode_.note(now, clean ? Trigger::kAdministrator : Trigger::kNodeLoss,
                  clean ? causes::kShutdown : causes::kNodeLost, name_of(node), reason.exit_reason);
  const Phase absent = clean ? Phase::kLeft : Phase::kLost;
  // Without fencing the cluster takes a lost node for dead.
  const bool may_run = clean || settings_.fencing;
  replace_instances(node, clean ? now : last_alive, reason, [&](Instance instance) {
    const bool runs = may_run && instance.phase == Phase::kRunning;
    return runs ? Instance{absent, instance.promoted, !clean} : Instance{};
  });
  episode_.acted(now, !busy_.empty());
}

void Tracker::on_fenced(NodeId node, std::int64_t now) {
  const bool member = std::ranges::count(members_, node, &NodeLife::node) > 0;
  const Entry reason = loss_of(node);
  if (member) episode_.note(now, Trigger::kNodeLoss, causes::kNodeLost, name_of(node), reason.exit_reason);
  replace_instances(node, member ? inputs_.last_alive(node) : now, reason,
                    [](Instance) { return Instance{}; });
  episode_.acted(now, !busy_.empty());
}

void Tracker::replace_instances(NodeId node, std::int64_t at, const Entry& reason,
                                const std::function<Instance(Instance)>& next) {
  std::vector<std::pair<Place, Instance>> there;
  for (auto& [key, primitive] : primitives_) {
    std::erase(primitive.probed, node);
    for (const auto& entry : primitive.instances)
      if (entry.first.first == node) there.emplace_back(entry);
  }
  for (const auto& [place, instance] : there) {
    const Item* item = catalog_.owner_of(place.second);
    if (item != nullptr && reason.state == State::kUnplanned) episode_.disturbed(*item);
    Primitive& primitive = primitives_[key_of(place.second)];
    if (instance.busy && reason.state == State::kUnplanned && primitive.reason &&
        primitive.reason->state == State::kPlanned) {
      primitive.reason = reason;
      primitive.reason->node = name_of(node);
    }
    set(place, next(instance), at, [&reason] { return reason; });
  }
}

// --- Configuration ----------------------------------------------------------------------------------------

Tracker::Settings Tracker::read_settings() const {
  const cib::Document& document = inputs_.document();
  const cib::ClusterProperties properties(document.root(), inputs_.local_time());
  Settings settings{properties.flag("stonith-enabled"),
                    properties.flag("maintenance-mode"),
                    properties.flag("stop-all-resources"),
                    properties.text("no-quorum-policy") != "ignore",
                    {}};
  for (const pugi::xml_node node : document.section("nodes").children("node"))
    if (node_has(document, node.attribute("uname").value(), "maintenance"))
      settings.nodes_in_maintenance.insert(id_of(node));
  return settings;
}

void Tracker::follow_rules(std::int64_t now) {
  check_settings(now);
  if (!catalog_.has_rules()) return;
  outdated_since_ = outdated_since_.value_or(now);
  update_catalog();
}

void Tracker::check_settings(std::int64_t now) {
  Settings settings = read_settings();
  if (settings == settings_) return;
  settings_ = std::move(settings);
  for (const Place& place : settings_.fencing ? std::set<Place>() : std::set<Place>(busy_))
    if (std::ranges::count(members_, place.first, &NodeLife::node) == 0)
      set(place, {}, now, [&] { return unplanned(causes::kNodeLost, name_of(place.first)); });
  report_all(now);
}

void Tracker::update_catalog() {
  const auto since = std::exchange(outdated_since_, std::nullopt);
  if (!since) return;
  catalog_ = Catalog(inputs_.document(), inputs_.local_time());
  // A bundle's containers may have run before the catalog knew their owner.
  for (auto entry = primitives_.begin(); entry != primitives_.end();) {
    const std::string key = key_of(entry->first);
    if (key != entry->first) primitives_[key].instances.merge(entry->second.instances);
    const bool configured = catalog_.find(entry->first) != nullptr;
    if (!configured) {
      entry->second.reported = entry->second.reason = std::nullopt;
      gaps_.drop(entry->first);
    }
    entry = configured || !entry->second.instances.empty() ? std::next(entry) : primitives_.erase(entry);
  }
  report_all(*since);
}

// --- States -----------------------------------------------------------------------------------------------

std::string Tracker::key_of(const std::string& history_id) const {
  const Item* item = catalog_.owner_of(history_id);
  return item != nullptr ? item->id : history_id;
}

std::string Tracker::name_of(NodeId node) const {
  const pugi::xml_attribute name = state_of(inputs_.document(), node).attribute("uname");
  return name ? name.value() : fmt::format("node{}", raw(node));
}

void Tracker::mark_probed(const Place& place) {
  std::vector<NodeId>& probed = primitives_[key_of(place.second)].probed;
  const auto at = std::ranges::lower_bound(probed, place.first);
  if (at == probed.end() || *at != place.first) probed.insert(at, place.first);
}

void Tracker::set(const Place& place, Instance next, std::int64_t at, const Explain& explain) {
  const std::string key = key_of(place.second);
  const Instance before = primitives_[key].instances[place];
  const auto serves = [&](const Instance& instance) {
    const Item* item = catalog_.find(key);
    return item != nullptr && counts(*item, instance, Phase::kRunning);
  };
  const bool ceases = serves(before) && !serves(next);
  const std::optional<Entry>& known = primitives_[key].reason;
  const bool fails = next.phase == Phase::kFailed && (!known || known->state == State::kPlanned);
  const std::optional<Entry> reason = ceases || fails ? std::optional(explain()) : std::nullopt;

  Primitive& primitive = primitives_[key];  // Only now: explain() may update the catalog.
  if (reason) {
    primitive.reason = reason;
    primitive.reason->node = name_of(place.first);
  }
  if (ceases) {
    primitive.served_until = std::max(primitive.served_until, at);
    primitive.stopped_without_quorum = reason->state == State::kPlanned && lacks_quorum();
  }
  // Quorum is back before the gap was reviewed. Had the whole cluster been stopped, nobody would see this.
  if (next.busy && !lacks_quorum() && std::exchange(primitive.stopped_without_quorum, false) &&
      gaps_.contains(key))
    make_unplanned(key, gaps_.since(key), unplanned(causes::kNoQuorum));
  if (next.phase == Phase::kStarting) doubled_.erase(key);
  const bool appears = before.phase == Phase::kStopped || (next.promoted && !before.promoted && !before.busy);
  if (appears && next.phase == Phase::kRunning && !next.busy) note_second_copy(place, next.promoted, at);
  if (next != before) primitive.changed = at;
  primitive.instances[place] = next;
  if (next.phase == Phase::kStopped) primitive.instances.erase(place);
  if (next.busy) {
    busy_.insert(place);
  } else {
    busy_.erase(place);
  }
  if (const Item* item = catalog_.find(key)) report(*item, at);
}

// The resource is found running or promoted at `place`, where the cluster has not started or promoted it.
void Tracker::note_second_copy(const Place& place, bool promoted, std::int64_t now) {
  const Item* item = catalog_.owner_of(place.second);
  if (item == nullptr || item->fence_device || (item->cloned && !(item->has_one_primary && promoted))) return;
  const Primitive& primitive = primitives_[item->id];
  const auto first = std::ranges::find_if(primitive.instances, [&](const auto& each) {
    return each.first.first != place.first && counts(*item, each.second, Phase::kRunning);
  });
  const bool migrates =
      primitive.migration && std::ranges::any_of(primitive.instances, [&](const auto& each) {
        return name_of(each.first.first) == primitive.migration->node;
      });
  if (first == primitive.instances.end() || migrates) return;
  if (!item->cloned) doubled_[item->id] = now;
  inputs_.observed(
      {now, item->id, State::kFailedOperation, causes::kRanTwice, name_of(place.first),
       (item->cloned ? "it was also promoted on " : "it also ran on ") + name_of(first->first.first), ""});
}

bool Tracker::lacks_quorum() const {
  return settings_.needs_quorum && !inputs_.document().root().attribute("have-quorum").as_bool(true);
}

void Tracker::review_gaps(std::int64_t now) {
  if (!busy_.empty() || !gaps_.is_due(now)) return;
  const cib::Document& document = inputs_.document();
  // Somebody has asked for the stop of the whole cluster.
  if (std::ranges::all_of(members_,
                          [&](const NodeLife& each) { return shuts_down(document, name_of(each.node)); }))
    return;
  update_catalog();
  const auto primary_of = [this](const std::string& key) -> std::optional<NodeId> {
    if (!catalog_.databases().contains(key)) return std::nullopt;
    for (const auto& [place, instance] : primitives_[key].instances)
      if (instance.phase == Phase::kRunning && instance.promoted) return place.first;
    return std::nullopt;
  };
  const auto is_promoted = [&](const std::string& key) { return primary_of(key).has_value(); };
  for (const auto& [key, since] : gaps_.review(document, inputs_.local_time(), now, is_promoted)) {
    Entry reason = unplanned(lacks_quorum() ? causes::kNoQuorum : causes::kNoNode);
    if (const auto primary = primary_of(key)) {
      reason = unplanned(causes::kNoWrites, database_writes(state_of(document, *primary), key).reason);
      reason.node = name_of(*primary);
    }
    make_unplanned(key, since, std::move(reason));
  }
}

// Of two states at one time the record keeps the worse, so this report replaces the planned one.
void Tracker::make_unplanned(const std::string& key, std::int64_t since, Entry reason) {
  Primitive& primitive = primitives_[key];
  gaps_.drop(key);
  if (reason.node.empty() && primitive.reported) reason.node = primitive.reported->node;
  reason.resource = key;
  reason.at = since;
  primitive.reported = primitive.reason = reason;
  inputs_.observed(reason);
}

Entry Tracker::loss_of(NodeId node) const {
  Entry loss = unplanned(causes::kNodeLost, name_of(node));
  loss.exit_reason = stored_form(inputs_.fencing(loss.detail));
  return loss;
}

Entry Tracker::explain_stop(const Place& place, std::int64_t now) {
  update_catalog();
  const Item* item = catalog_.owner_of(place.second);
  if (item == nullptr || item->disabled || settings_.stop_all) return planned(causes::kStopped);
  const std::string node = name_of(place.first);
  // With multiple-active=stop_unexpected or block no restart follows, so the finding also ends by its age.
  for (const auto& [id, found] : doubled_)
    if (const Item* twice = catalog_.find(id);
        twice != nullptr && twice->family == item->family && now - found <= Episode::kPatienceMs)
      return unplanned(causes::kRanTwice, id);
  if (shuts_down(inputs_.document(), node)) return planned(causes::kShutdown, node);
  if (roll_ && roll_->holds_standby && roll_->node() == node) return planned(causes::kRoll, node);
  if (node_has(inputs_.document(), node, "standby")) return planned(causes::kStandby, node);
  return episode_.explain(now, *item);
}

Entry Tracker::judge(const Item& item, const Primitive& primitive) const {
  Entry unmonitored{.state = State::kUnknown, .cause = causes::kMaintenance};
  if (settings_.maintenance || item.maintenance) return unmonitored;
  std::optional<Entry> up, unknown, ended;
  for (const auto& [place, instance] : primitive.instances) {
    const bool running = counts(item, instance, Phase::kRunning);
    if (running && instance.ended) {
      ended = planned(causes::kEnded);
      ended->node = name_of(place.first);
    } else if (running && !settings_.nodes_in_maintenance.contains(place.first)) {
      // While it runs twice, as in a live migration, it stays where it was.
      if (!up || (primitive.reported && primitive.reported->node == name_of(place.first)))
        up = judge_running(item, primitive, place.first);
    } else if (running || counts(item, instance, Phase::kLeft)) {
      unknown = unmonitored;
    } else if (!unknown && counts(item, instance, Phase::kLost)) {
      unknown = Entry{.state = State::kUnknown,
                      .cause = causes::kNodeLost,
                      .node = name_of(place.first),
                      .detail = name_of(place.first)};
      if (primitive.reason && primitive.reason->cause == causes::kNodeLost &&
          primitive.reason->node == unknown->node)
        unknown->exit_reason = primitive.reason->exit_reason;
    }
  }
  return up ? *up : unknown ? *unknown : ended ? *ended : judge_down(item, primitive);
}

// A replicated database is up only while its primary takes writes.
Entry Tracker::judge_running(const Item& item, const Primitive& primitive, NodeId node) const {
  using enum DatabaseWrites::State;
  Entry entry{.state = State::kUp, .node = name_of(node)};
  if (!catalog_.databases().contains(item.id)) return entry;
  const DatabaseWrites writes = database_writes(state_of(inputs_.document(), node), item.id);
  const bool was_up = primitive.reported && primitive.reported->state == State::kUp;
  if (writes.state == kTaken || (writes.state == kNoServer && was_up)) return entry;
  // The outage that has led to this promotion goes on, so a switchover remains a planned one.
  if (primitive.reason) return *primitive.reason;
  if (writes.state != kRefused) return {.state = State::kUnknown, .cause = causes::kNotProbed};
  return {
      .state = State::kUnplanned, .cause = causes::kNoWrites, .node = entry.node, .detail = writes.reason};
}

Entry Tracker::judge_down(const Item& item, const Primitive& primitive) const {
  const auto has_instance = [&primitive](Phase phase) {
    return std::ranges::any_of(primitive.instances,
                               [phase](const auto& entry) { return entry.second.phase == phase; });
  };
  const bool disabled = (item.disabled || settings_.stop_all) && !has_instance(Phase::kFailed);
  if (primitive.reason && (!disabled || primitive.reason->cause == causes::kStopped))
    return *primitive.reason;
  if (disabled) return planned(causes::kStopped);
  const bool probed = std::ranges::all_of(members_, [&primitive](const NodeLife& member) {
    return std::ranges::binary_search(primitive.probed, member.node);
  });
  if (probed || has_instance(Phase::kStarting)) return unplanned(causes::kFoundStopped);
  return {.state = State::kUnknown, .cause = causes::kNotProbed};
}

void Tracker::report(const Item& item, std::int64_t at) {
  Primitive& primitive = primitives_[item.id];
  Entry entry = judge(item, primitive);
  if (entry.state == State::kUp)
    primitive.reason.reset();
  else
    primitive.migration.reset();
  if (entry.cause == causes::kStopped) primitive.reason = entry;
  // A live migration has no outage that could keep its cause.
  if (const auto& migration = primitive.migration; migration && migration->node != entry.node)
    std::tie(entry.cause, entry.detail, entry.exit_reason) =
        std::tie(migration->cause, migration->detail, migration->exit_reason);
  entry.at = std::max({at, primitive.changed, primitive.served_until});
  // What is found stopped keeps the cause that the record has from before, which may be a planned one.
  const bool may_be_planned = (entry.state == State::kPlanned && entry.cause != causes::kEnded) ||
                              entry.cause == causes::kFoundStopped;
  if (may_be_planned && !item.disabled && !settings_.stop_all && !item.fence_device)
    gaps_.add(item.id, entry.at);
  else
    gaps_.drop(item.id);
  const std::optional<Entry>& last = primitive.reported;
  if (last &&
      std::tie(last->state, last->cause, last->node) == std::tie(entry.state, entry.cause, entry.node))
    return;
  entry.resource = item.id;
  primitive.reported = entry;
  inputs_.observed(entry);
}

void Tracker::report_all(std::int64_t at) {
  for (const Item& item : catalog_.items())
    if (item.kind == "primitive" || item.kind == "bundle") report(item, at);
}

std::vector<Entry> Tracker::present() const {
  std::vector<Entry> entries{roll_reported_};
  for (const auto& [key, primitive] : primitives_)
    if (primitive.reported) entries.push_back(*primitive.reported);
  return entries;
}

}  // namespace systole::controller::availability
