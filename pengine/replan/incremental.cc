#include "pengine/replan/incremental.h"

#include <tuple>

#include "cib/document/fail_counts.h"
#include "cib/schema/upgrade.h"
#include "pengine/graph/verified_plan.h"
#include "pengine/replan/pieces.h"

namespace systole::pengine {
namespace {

using engine::Cluster;
using engine::ResourceId;

// What of a node's state depends on resources or on time.
using NodeSummary = std::tuple<bool, bool, bool, bool, std::string>;

std::vector<NodeSummary> summarize_nodes(const Cluster& cluster) {
  std::vector<NodeSummary> nodes;
  for (const engine::NodeState& node : cluster.observed.nodes)
    nodes.emplace_back(node.online, node.pending, node.unclean, node.standby, node.fence_reason);
  return nodes;
}

// Whether it reads the clock, or an attribute that is recorded for a resource.
bool reads_what_changes(pugi::xml_node xml) {
  const std::string_view tag = xml.name();
  if (tag == "date_expression" || (tag == "op" && xml.attribute("interval-origin"))) return true;
  if (tag == "nvpair") return std::string_view(xml.attribute("name").value()) == "interval-origin";
  const char* attribute = tag == "expression"       ? "attribute"
                          : tag == "rule"           ? "score-attribute"
                          : tag == "rsc_colocation" ? "node-attribute"
                                                    : nullptr;
  if (attribute == nullptr) return false;
  const std::string_view name = xml.attribute(attribute).value();
  return cib::failure_attribute(name) || name.starts_with("master-") ||
         name.find('%') != std::string_view::npos;
}

// Whether each part's plan depends on nothing but the part, the nodes' states and their load.
bool is_separable(const Cluster& cluster) {
  const engine::Configuration& config = cluster.config;
  const engine::Policy& policy = config.policy;
  const bool has_quorum = policy.quorate || policy.no_quorum == engine::NoQuorum::kIgnore;
  return has_quorum && policy.strategy == engine::Strategy::kDefault && !policy.shutdown_lock &&
         !policy.fencing.unfencing && policy.fencing.priority_delay.count() == 0 && !config.reads_history &&
         std::ranges::count(config.problems, Problem::Severity::kError, &Problem::severity) == 0 &&
         std::ranges::all_of(config.nodes,
                             [](const auto& node) { return node.kind == engine::Node::Kind::kCluster; }) &&
         std::ranges::count(config.resources, engine::Resource::Kind::kBundle, &engine::Resource::kind) == 0;
}

// Whether a primitive has to be in every plan: time changes it, or fencing or a shutdown depends on it.
bool always_matters(const Cluster& cluster, ResourceId id) {
  const engine::ResourceState& state = cluster.observed[id];
  const bool expires = cluster.config.settings(id).failure_timeout.count() > 0 && !state.fail_counts.empty();
  return expires || !state.streaks.empty() || cluster.config.definition(id).fence_device ||
         std::ranges::any_of(state.active, [&](const engine::Activity& at) {
           return cluster.observed[at.node].shutting_down;
         });
}

// One run of the stages after the first two.
struct Attempt : engine::VerifiedPlan {
  Attempt(const Cluster& cluster, const Options& options, const engine::PlacementOptions& placing)
      : VerifiedPlan(make_verified_plan(cluster, placing, options)) {}

  // Pieces hold neither problems nor violations of their own, and turns are those of a single placement.
  bool is_plain(const Cluster& cluster) const {
    return plan.problems.size() == cluster.config.problems.size() && plan.violations.empty() && !reconsidered;
  }
};

}  // namespace

struct Scheduler::Memory {
  Memory(const Cluster& cluster, const cib::Document& planned, const Options& options)
      : document(planned.root().internal_object()),
        attributes(options.attributes),
        verify_constraints(options.verify_constraints),
        parts(cluster.config),
        turns(cluster.config, parts),
        pieces(turns.count()),
        busy(parts.count()),
        nodes(summarize_nodes(cluster)),
        problems(cluster.config.problems) {}

  // Of the parts that the attempt has looked at. False: it does not fit the other parts.
  bool note(const Cluster& cluster, const Attempt& attempt) {
    const engine::Configuration& config = cluster.config;
    const auto mark = [&](std::string_view id) {
      if (const auto part = parts.find(id)) busy[*part] = true;
    };
    now = config.now;
    turns.remember(config, attempt.placement);
    busy.assign(busy.size(), false);
    for (const ResourceId id : config.resources.ids())
      if (config[id].removed || always_matters(cluster, id)) mark(config[id].id);
    for (const engine::Failure& failure : cluster.observed.failures)
      if (config.settings(failure.resource).failure_timeout.count() > 0) mark(config[failure.resource].id);
    // What is tied to an action of no resource cannot be taken over, unless it just waits for fencing.
    const Graph& graph = attempt.plan.graph;
    for (std::size_t then = 0; then < graph.synapses.size(); ++then)
      for (const int input : graph.synapses[then].inputs) {
        const auto first = static_cast<std::size_t>(input);
        const ResourceId before = attempt.sources[first].resource, after = attempt.sources[then].resource;
        if (before && !after) mark(config[before].id);
        if (after && !before && !engine::is_fencing(graph.actions[first])) mark(config[after].id);
      }
    return pieces.take(config, turns, attempt.plan, attempt.sources);
  }

  const void* document;  // Its root element.
  bool attributes, verify_constraints;
  WallTime now;
  engine::Parts parts;
  engine::Turns turns;
  engine::Pieces pieces;
  std::vector<bool> busy;  // By part: it has to be in the next plan.
  std::vector<NodeSummary> nodes;
  std::vector<Problem> problems;
};

Scheduler::Scheduler() = default;
Scheduler::~Scheduler() = default;
Scheduler::Scheduler(Scheduler&&) noexcept = default;
Scheduler& Scheduler::operator=(Scheduler&&) noexcept = default;

Plan Scheduler::all(const cib::Document& document, const Options& options) {
  memory_.reset();
  const Cluster cluster = engine::read_cluster(document, engine::planning_time(document, options));
  Attempt attempt(cluster, options, {.ties = true});
  planned_ = cluster.config.roots.size();
  if (is_separable(cluster) && attempt.is_plain(cluster) &&
      !document.root().child("configuration").find_node(reads_what_changes) && !cib::upgraded(document)) {
    memory_ = std::make_unique<Memory>(cluster, document, options);
    memory_->note(cluster, attempt);
  }
  return std::move(attempt.plan);
}

// The plan, if no more than the selected parts have to be looked at; else more are selected.
std::optional<Plan> Scheduler::some(const cib::Document& document, const Options& options,
                                    std::vector<bool>& selected) {
  Memory& memory = *memory_;
  const engine::LeftOut left_out = [&](std::string_view id) {
    const auto part = memory.parts.find(id);
    return part && !selected[*part];
  };
  const Cluster cluster =
      observe(engine::read_configuration(document, engine::planning_time(document, options), left_out),
              document, left_out);
  if (summarize_nodes(cluster) != memory.nodes) return all(document, options);
  engine::Turns::Replay replay(memory.turns, selected);
  const auto before_turn = [&](ResourceId root, engine::Table<engine::NodeId, int>& load) {
    replay.advance(root ? std::string_view(cluster.config[root].id) : std::string_view(), load);
  };
  Attempt attempt(cluster, options, {.ties = true, .before_turn = before_turn});
  for (const std::size_t part : replay.overturned()) selected[part] = true;
  if (!replay.overturned().empty()) return std::nullopt;
  if (!attempt.is_plain(cluster) || !memory.note(cluster, attempt)) return all(document, options);
  planned_ = cluster.config.roots.size();
  memory.pieces.complete(attempt.plan);
  attempt.plan.problems = memory.problems;
  return std::move(attempt.plan);
}

Plan Scheduler::plan(const cib::Document& document, const Changes& changes, const Options& options) {
  if (options.scores || options.reasons) {
    memory_.reset();
    return schedule(document, options);
  }
  if (!memory_ || changes.anything || memory_->document != document.root().internal_object() ||
      memory_->attributes != options.attributes ||
      memory_->verify_constraints != options.verify_constraints ||
      engine::planning_time(document, options) < memory_->now)
    return all(document, options);
  std::vector<bool> selected = memory_->busy;
  for (const std::string& id : changes.resources)
    if (const auto part = memory_->parts.find(id)) selected[*part] = true;
  // Each attempt is cheaper than a whole plan only while it is small; so much may be spent on all together.
  auto allowance = static_cast<std::ptrdiff_t>(selected.size());
  for (int attempts = 0; attempts < 4; ++attempts) {
    allowance -= std::ranges::count(selected, true);
    if (allowance <= 0) break;
    if (auto plan = some(document, options, selected)) return std::move(*plan);
  }
  return all(document, options);
}

}  // namespace systole::pengine
