#include "pengine/observed/observed.h"

#include <fmt/format.h>

#include <cstring>
#include <tuple>

#include "cib/schema/upgrade.h"
#include "pengine/config/reader.h"
#include "pengine/observed/consequences.h"
#include "pengine/observed/membership.h"
#include "pengine/observed/recorder.h"
#include "pengine/observed/refusals.h"

namespace systole::pengine::engine {
namespace {

// The attributes of an <lrm_resource>, in one pass.
struct Heading {
  explicit Heading(pugi::xml_node xml) {
    for (pugi::xml_attribute a = xml.first_attribute(); a; a = a.next_attribute()) {
      const char* name = a.name();
      if (name[0] == 'i' && std::strcmp(name, "id") == 0) id = a.value();
      if (name[0] == 'c' && std::strcmp(name, "class") == 0) agent_class = a.value();
      if (name[0] == 'p' && std::strcmp(name, "provider") == 0) provider = a.value();
      if (name[0] == 't' && std::strcmp(name, "type") == 0) type = a.value();
    }
  }
  bool differs_from(const Agent& agent) const {
    return agent.type != type || agent.agent_class != agent_class ||
           (agent.provider != provider && *provider != '\0');
  }
  const char *id = "", *agent_class = "", *provider = "", *type = "";
};

// "store" of "store-podman-1".
std::string_view bundle_of(std::string_view container) {
  return container.substr(0, container.rfind('-', container.rfind('-') - 1));
}

class Observer {
 public:
  Observer(Configuration& config, const cib::Document& document, const LeftOut& left_out)
      : config_(config), document_(document), left_out_(left_out) {}

  Observed observe() && {
    find_histories();
    observed_.restarts = cib::restarts::read(document_);
    for (const ResourceId id : config_.resources.ids())
      observed_.resources.push_back(initial_state(config_, id));
    for (const NodeId id : config_.nodes.ids())
      observed_.nodes.push_back(read_node_state(config_, id, states_[id], observed_.recheck_by));
    Recorder recorder(config_, document_, observed_);
    record_all(recorder);
    recorder.count_failures();
    recorder.enter_exclusions();
    if (config_.policy.shutdown_lock)
      for (const NodeId node : sequence_)
        for (const History& history : histories_[node]) recorder.record_lock(node, history);
    share_among_instances(config_, observed_);
    note_refused_writes();
    conclude();
    return std::move(observed_);
  }

 private:
  void note_refused_writes() {
    for (const NodeId node : config_.nodes.ids()) {
      if (config_[node].kind == Node::Kind::kCluster) continue;
      for (const Refusal& refusal : refusals_in(states_[node])) {
        if (!refusal.by_rights || refusal.has_expired(config_.now)) continue;
        for (const ResourceId id : config_.resources.ids())
          if (config_[id].is_primitive() && config_.definition(id).id == refusal.agent)
            observed_.resources[id].has_outdated_value = true;
        recheck_at(config_, epoch_seconds(refusal.last + Refusal::kShownFor), observed_.recheck_by);
      }
    }
  }

  // Removed connections add nodes, whose histories may have been passed by then.
  void find_histories() {
    std::vector<pugi::xml_node> unread;
    for (const pugi::xml_node state : document_.root().child("status").children("node_state"))
      unread.push_back(state);
    for (std::size_t nodes = 0; nodes != config_.nodes.size();) {
      nodes = config_.nodes.size();
      std::erase_if(unread, [&](pugi::xml_node state) { return find_histories(state); });
    }
    states_.resize(config_.nodes.size());
    histories_.resize(config_.nodes.size());
    for (const auto& [id, name] : removed_containers_) {
      const ResourceId container = configured_owner(config_, name);
      if (container && container != id && config_[id].connects) connect_node(config_, id, container);
    }
    for (const NodeId node : sequence_) restore_guest(node);
  }

  // A guest that is no longer configured stops in the same order as before.
  void restore_guest(NodeId node) {
    const ResourceId connection = config_[node].connection;
    if (!connection || !config_[connection].removed) return;
    const std::string_view name = states_[node].attribute("container").value();
    const ResourceId container = configured_owner(config_, name);
    if (!container || container == connection) return;
    connect_node(config_, connection, container);
    const ResourceId address = configured_owner(
        config_, fmt::format("{}-ip-{}", bundle_of(name), states_[node].attribute("address").value()));
    if (address && config_[address].removed && config_[container].removed)
      config_.resources[container].address = address;
  }

  bool find_histories(pugi::xml_node state) {
    const NodeId node = node_of_state(config_, state);
    if (!node) return false;
    states_.resize(config_.nodes.size());
    histories_.resize(config_.nodes.size());
    if (std::exchange(states_[node], state).empty()) sequence_.push_back(node);
    histories_[node].reserve(config_.definitions.size());
    std::size_t position = 0;
    for (const pugi::xml_node xml : state.child("lrm").child("lrm_resources").children("lrm_resource")) {
      if (left_out_ && leaves_out(xml.attribute("id").value(), position++)) continue;
      const Heading heading(xml);
      if (*heading.id == '\0') continue;
      const ResourceId owner = owner_of(heading.id, xml);
      histories_[node].push_back(
          {xml, owner, !config_[owner].removed && heading.differs_from(config_.definition(owner).agent)});
    }
    return true;
  }

  // Nodes mostly list their histories in the same order, so the answer for the node before is tried first.
  bool leaves_out(const char* id, std::size_t position) {
    if (position >= verdicts_.size()) verdicts_.resize(position + 1);
    auto& [last_id, verdict] = verdicts_[position];
    if (last_id != id) verdict = left_out_(last_id = id);
    return verdict;
  }

  ResourceId owner_of(std::string_view id, pugi::xml_node xml) {
    if (const auto known = owners_.find(id); known != owners_.end()) return known->second;
    ResourceId owner = configured_owner(config_, id);
    if (!owner) {
      owner = add_removed(config_, xml);
      if (const pugi::xml_attribute container = xml.attribute("container"))
        removed_containers_.emplace_back(owner, container.value());
    } else if (config_.anonymous(owner)) {
      owner = config_.find_resource(config_.definition(owner).id);
    }
    return owners_.emplace(id, owner).first->second;
  }

  // The state of a remote node is that of its connection, which is in the history of other nodes. So the
  // cluster nodes come first, then the remote nodes, then guests, which may run on those.
  void record_all(Recorder& recorder) {
    for (const Node::Kind kind : {Node::Kind::kCluster, Node::Kind::kRemote, Node::Kind::kGuest}) {
      for (const NodeId node : config_.nodes.ids())
        if (config_[node].kind == kind && config_[node].connection)
          judge_connection(config_, node, observed_);
      for (const NodeId node : sequence_)
        if (config_[node].kind == kind && history_counts(node))
          for (const History& history : histories_[node]) recorder.record(node, history);
      recorder.account_for_migrations(histories_);
    }
  }

  // Without fencing, a node that is gone is taken to run nothing, unless it has left in order while it was in
  // maintenance: its history then says what it has left running.
  bool history_counts(NodeId id) const {
    const Node& node = config_[id];
    if (node.kind == Node::Kind::kCluster)
      return observed_[id].online || config_.policy.fencing.enabled ||
             (observed_[id].maintenance && !observed_[id].expected_member);
    if (const std::string_view name = states_[id].attribute("container").value();
        !node.container && !name.empty()) {
      // A replica that is no longer configured has ended with its container.
      const ResourceId container = configured_owner(config_, name);
      const bool replica =
          node.name == fmt::format("{}-{}", bundle_of(name), name.substr(name.rfind('-') + 1));
      const bool gone = !container || (config_[container].removed && observed_[container].active.empty());
      if (replica && gone && !observed_[id].online) return false;
    }
    if (!node.connection) return config_.policy.fencing.enabled;
    const bool connected = !observed_[node.connection].active.empty() &&
                           (!node.container || !observed_[node.container].active.empty());
    return connected || config_.policy.fencing.enabled ||
           (observed_[id].maintenance && states_[id].attribute("left").as_bool());
  }

  void conclude() {
    for (const ResourceId id : config_.resources.ids()) {
      ResourceState& state = observed_.resources[id];
      for (const Activity& activity : state.active) {
        state.role = std::max(state.role, activity.role);
        observed_.nodes[activity.node].active.push_back(id);
      }
    }
    for (const NodeId node : config_.nodes.ids()) {
      judge_absence(config_, node, observed_);
      const bool never_said_goodbye =
          std::string_view(states_[node].attribute("expected").value()) == "member";
      if (observed_[node].shutting_down && !observed_[node].online && never_said_goodbye)
        judge_departure(config_, node, observed_);
    }
    apply_holds(config_, observed_);
    // Nothing is done for a resource that is left alone, nor on a node that is.
    std::erase_if(observed_.cleanups, [&](const Cleanup& c) {
      const bool hands_off =
          observed_[c.node].maintenance || (config_[c.resource].removed && !observed_[c.resource].managed);
      return c.kind != Cleanup::Kind::kLock && (hands_off || observed_[c.node].unclean);
    });
    std::ranges::stable_sort(observed_.cleanups, {},
                             [](const Cleanup& c) { return std::tuple(c.resource, c.node, c.kind); });
  }

  Configuration& config_;
  const cib::Document& document_;
  const LeftOut& left_out_;
  Observed observed_;
  Table<NodeId, pugi::xml_node> states_;
  Table<NodeId, std::vector<History>> histories_;
  std::vector<NodeId> sequence_;  // Of the status section.
  std::unordered_map<std::string_view, ResourceId> owners_;
  std::vector<std::pair<std::string, bool>> verdicts_;  // Of left_out_, by position in the list of a node.
  std::vector<std::pair<ResourceId, std::string_view>> removed_containers_;
};

}  // namespace

const Activity* ResourceState::on(NodeId node) const {
  const auto found = std::ranges::find(active, node, &Activity::node);
  return found == active.end() ? nullptr : &*found;
}

int ResourceState::fail_count(NodeId node) const {
  const auto found = std::ranges::find(fail_counts, node, &FailCount::node);
  return found == fail_counts.end() ? 0 : add_scores(found->count, found->checks);
}

const Streak* ResourceState::streak(NodeId node) const {
  const auto found = std::ranges::find(streaks, node, &Streak::node);
  return found == streaks.end() ? nullptr : &*found;
}

Cluster observe(Configuration config, const cib::Document& document, const LeftOut& left_out) {
  Observed observed = Observer(config, document, left_out).observe();
  observed.announcements = read_announcements(document);
  return {std::move(config), std::move(observed)};
}

Cluster read_cluster(const cib::Document& document, LocalTime now) {
  const auto upgraded = cib::upgraded(document);
  const cib::Document& current = upgraded ? upgraded->document : document;
  return observe(read_configuration(current, now), current);
}

std::optional<int> promotion_attribute(const Cluster& cluster, ResourceId instance, NodeId node) {
  const Configuration& config = cluster.config;
  const AttributeMap& attributes = config[node].attributes;
  const std::string& recorded = cluster.observed[instance].history_id;
  auto found = attributes.find("master-" + (recorded.empty() ? config[instance].id : recorded));
  if (found == attributes.end() && config.anonymous(instance))
    found = attributes.find("master-" + config.definition(instance).id);
  if (found == attributes.end()) return std::nullopt;
  return parse_score(found->second);
}

}  // namespace systole::pengine::engine
