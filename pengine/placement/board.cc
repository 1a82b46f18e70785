#include "pengine/placement/board.h"

#include <strings.h>

#include "pengine/observed/consequences.h"
#include "pengine/placement/standing.h"
#include "pengine/placement/tree.h"

namespace systole::pengine::engine::placing {
namespace {

void subtract(std::vector<std::int64_t>& from, const std::vector<Amount>& amounts) {
  for (const Amount& amount : amounts) {
    std::int64_t& left = from[amount.name];
    if (__builtin_sub_overflow(left, amount.value, &left)) left = amount.value > 0 ? INT64_MIN : INT64_MAX;
  }
}

}  // namespace

Board::Board(const Cluster& cluster, const PlacementOptions& options)
    : cluster_(cluster),
      options_(options),
      links_(cluster),
      sheets_(standing_scores(cluster, options.reasons)),
      promotion_locations_(cluster.config.resources.size()),
      load_(cluster.config.nodes.size()),
      anchors_(cluster.config.resources.size()),
      idle_(cluster.config.resources.size()),
      kept_(cluster.config.resources.size()),
      undecided_(cluster.config.resources.size()),
      rankings_(cluster.config.resources.size()) {
  for (const NodeId node : config().nodes.ids()) {
    nodes_by_name_.push_back(node);
    usable_.add(cluster.observed[node].usable() && !config()[node].votes_only);
    room_.add(std::vector<std::int64_t>(config().utilization_names.size()));
    for (const Amount& amount : config()[node].capacity) room_[node][amount.name] = amount.value;
  }
  std::ranges::stable_sort(nodes_by_name_, {},
                           [&](NodeId node) { return std::string_view(config()[node].name); });
  for (const ResourceId id : config().resources.ids())
    if (config()[id].is_primitive())
      for (ResourceId at = id; at; at = config()[at].parent) ++undecided_[at];
  for (const Location& location : config().locations)
    if (location.role == Role::kPromoted)
      promotion_locations_[config()[location.resource].top].push_back(&location);
  result_.resources.resize(config().resources.size());
  if (options.reasons) result_.accounts.resize(config().resources.size());
  for (const Correction& correction : options.corrections)
    if (!correction.promotion) correct(correction);
  for (const ResourceId id : options.idle) idle_[id] = 1;
  vacant_ = room_;
  for (const ResourceId id : config().resources.ids()) {
    if (config()[id].is_primitive() && !cluster.observed[id].managed) anchors_[id] = home_of(cluster, id);
    if (anchors_[id]) subtract(vacant_[anchors_[id]], config().definition(id).utilization);
  }
}

void Board::correct(const Correction& correction) {
  const Term& term = correction.term;
  each_primitive(config(), correction.resource, [&](ResourceId id) {
    sheets_[id].add(term, term.node, term.score);
    if (term.score > 0 && id == correction.resource) kept_[id] = 1;
    if (term.kind == Term::Kind::kHeld) anchors_[id] = term.node;
  });
}

NodeId Board::host(NodeId node) const {
  if (!node || !config()[node].bundle) return node;
  return result_[config()[node].container].node;
}

bool same_place(const Configuration& config, NodeId a, NodeId b, std::string_view attribute) {
  if (!a || !b) return false;
  if (attribute.empty()) return a == b;
  const AttributeMap &of_a = config[a].attributes, &of_b = config[b].attributes;
  const auto value_a = of_a.find(attribute), value_b = of_b.find(attribute);
  if (value_a == of_a.end() || value_b == of_b.end()) return value_a == of_a.end() && value_b == of_b.end();
  return strcasecmp(value_a->second.c_str(), value_b->second.c_str()) == 0;
}

bool Board::leaves_a_node(const Sheet& sheet, const Row& amounts) const {
  return std::ranges::any_of(nodes_by_name_, [&](NodeId node) {
    return usable(node) && add_scores(sheet[node], amounts[node]) >= 0;
  });
}

void Board::begin_turn(ResourceId root) {
  if (options_.before_turn) options_.before_turn(root, load_);
}

void Board::end_turn() { result_.turn_ends.push_back(result_.sequence.size()); }

void Board::accept(ResourceId primitive, Verdict verdict) {
  const Sheet& sheet = sheets_[primitive] = std::move(verdict.sheet);
  Assignment& assignment = result_.resources[primitive];
  assignment.node = verdict.node;
  assignment.choice = verdict.choice;
  assignment.enabled = sheet.enabled();
  for (const NodeId node : nodes_by_name_)
    if (sheet[node] >= 0) assignment.viable.insert(node);
  if (verdict.node) {
    assignment.role = config().promotable(primitive) ? Role::kUnpromoted : Role::kStarted;
  } else {
    assignment.obstacle = sheet.obstacle() == Obstacle::kNone ? Obstacle::kNoNode : sheet.obstacle();
    assignment.blocker = sheet.blocker();
  }
  report(primitive);
  result_.sequence.push_back(primitive);
  if (!verdict.rivals.empty()) result_.ties.push_back({primitive, verdict.node, std::move(verdict.rivals)});
  for (ResourceId at = primitive; at; at = config()[at].parent) --undecided_[at];
  occupy(primitive, verdict.node);
  if (const NodeId remote = config()[primitive].connects) open_remote_node(remote, bool(verdict.node));
}

// What cannot move takes capacity where it is, wherever it is wanted.
void Board::occupy(ResourceId primitive, NodeId node) {
  const std::vector<Amount>& needs = config().definition(primitive).utilization;
  if (node) ++load_[node];
  if (anchors_[primitive]) return subtract(room_[anchors_[primitive]], needs);
  if (!node || idle(primitive)) return;
  subtract(room_[node], needs);
  subtract(vacant_[node], needs);
}

// A remote or guest node can take resources if it is going to be connected. A failed guest comes back with
// its container.
void Board::open_remote_node(NodeId node, bool connected) {
  const NodeState& state = cluster_.observed[node];
  const bool reachable = state.online || cluster_.observed[config()[node].connection].managed;
  const bool sound = !state.unclean || state.unseen || config()[node].kind == Node::Kind::kGuest;
  // What is in a bundle can be nowhere else. It keeps its node, and goes down with its container.
  const bool kept = config()[node].bundle && state.online;
  usable_[node] = (connected || kept) && reachable && sound && !state.shutting_down && !state.standby &&
                  !state.maintenance && !is_retried(config(), cluster_.observed, node);
}

void Board::report(ResourceId primitive) {
  const Sheet& sheet = sheets_[primitive];
  if (options_.scores)
    for (const NodeId node : nodes_by_name_)
      if (sheet.enabled().contains(node))
        result_.scores.push_back(
            {"pcmk__primitive_assign", config()[primitive].id, config()[node].name, sheet[node]});
  if (!options_.reasons) return;
  Account& account = result_.accounts[primitive];
  account.terms = sheet.terms();
  // Why the clone as a whole is kept from a node, where its instance does not have the term itself.
  if (const ResourceId clone = config()[primitive].clone)
    for (const Term& term : sheets_[clone].terms())
      if (term.kind == Term::Kind::kFailure && term.other != primitive) account.terms.push_back(term);
  for (const NodeId node : config().nodes.ids()) {
    const bool enabled = sheet.enabled().contains(node);
    account.nodes.add({sheet[node], enabled, load_[node]});
    if (enabled) continue;
    const bool bundled = config()[node].bundle || runs_in_bundle(config(), primitive);
    account.terms.push_back({.kind = bundled ? Term::Kind::kNodeKind : Term::Kind::kNotEnabled,
                             .node = node,
                             .score = -kInfinity,
                             .id = bundled ? "bundle" : ""});
    account.terms.back().other = config()[node].bundle;
  }
}

void Board::set_role(ResourceId primitive, Role role, int promotion_score, std::span<const Term> terms) {
  Assignment& assignment = result_.resources[primitive];
  if (assignment.node) assignment.role = role;
  assignment.promotion_score = promotion_score;
  if (options_.reasons) result_.accounts[primitive].promotion_terms.assign(terms.begin(), terms.end());
}

void Board::report_promotion(ResourceId instance, NodeId node, int score) {
  if (options_.scores)
    result_.scores.push_back({"promotion", config()[instance].id, config()[node].name, score});
}

void Board::revoke_node(ResourceId primitive, const Term& term, ResourceId blocker) {
  Assignment& assignment = result_.resources[primitive];
  assignment.node = {};
  assignment.role = Role::kStopped;
  assignment.choice = Choice::kNone;
  assignment.obstacle = blocker ? Obstacle::kPrimary : Obstacle::kNoNode;
  assignment.blocker = blocker;
  if (!options_.reasons) return;
  result_.accounts[primitive].terms.push_back(term);
  result_.accounts[primitive].nodes[term.node].score = -kInfinity;
}

void Board::revoke_role(ResourceId primitive, const Term& term) {
  result_.resources[primitive].role = Role::kUnpromoted;
  result_.resources[primitive].promotion_score = -kInfinity;
  if (options_.reasons) result_.accounts[primitive].promotion_terms.push_back(term);
}

Placement Board::finish() && {
  begin_turn({});
  for (const NodeId node : nodes_by_name_)
    if (usable(node)) result_.usable.insert(node);
  return std::move(result_);
}

}  // namespace systole::pengine::engine::placing
