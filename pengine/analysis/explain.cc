// explain(): reasons from the scheduler's records, and changes that were tried out.
#include "pengine/analysis/explain.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/prediction/marks.h"
#include "pengine/analysis/reasons.h"
#include "pengine/analysis/simulate.h"
#include "pengine/analysis/verdict/slow_actions.h"
#include "pengine/analysis/vrrp/attributes.h"
#include "pengine/config/configuration.h"

namespace systole::pengine {
namespace {

using Kind = Change::Kind;

constexpr std::size_t kMostKeptTrials = 16;

bool add(std::vector<Change>& list, Change change) {
  if (std::find(list.begin(), list.end(), change) != list.end()) return false;
  list.push_back(std::move(change));
  return true;
}

bool concerns(const InstancePlacement& p, const std::string& id) {
  return p.resource == id || p.configured == id ||
         std::find(p.ancestors.begin(), p.ancestors.end(), id) != p.ancestors.end();
}

// Where it will run, and in which role. Instances of anonymous clones are interchangeable.
std::vector<std::string> signature(const Reasons& why, const std::string& resource) {
  std::set<std::pair<std::string, std::string>> blocked;
  for (const BlockedAction& b : why.blocked) blocked.emplace(b.resource, b.task);
  std::vector<std::string> out;
  for (const InstancePlacement& p : why.placements) {
    if (!concerns(p, resource) || p.to.empty() || blocked.contains({p.resource, "start"})) continue;
    const std::string role = blocked.contains({p.resource, "promote"}) ? "Unpromoted" : p.next_role;
    out.push_back(p.configured + "@" + p.to + ":" + role);
  }
  std::sort(out.begin(), out.end());
  return out;
}

// The scheduler may count one cause several times. It is listed once, with the sum.
void add_or_merge(std::vector<Reason>& reasons, Reason reason) {
  const auto key = [](const Reason& r) { return std::tie(r.cause, r.id, r.other, r.promotion); };
  const auto same = std::ranges::find_if(reasons, [&](const Reason& r) { return key(r) == key(reason); });
  if (same == reasons.end()) return reasons.push_back(std::move(reason));
  same->score = add_scores(same->score, reason.score);
  if (same->score == 0) reasons.erase(same);
}

// The needs from `resource` to the root cause; empty if it lacks no other resource. A loop ends where it
// closes.
std::vector<Need> chain_from(const Reasons& why, std::string resource) {
  std::vector<Need> chain;
  std::set<std::string> seen{resource};
  for (;;) {
    const auto need = std::ranges::find(why.needs, resource, &Need::resource);
    if (need == why.needs.end() || !seen.insert(need->needed).second) return chain;
    chain.push_back(*need);
    resource = need->needed;
  }
}

std::string outcome_of(const Reasons& why, const std::string& resource) {
  std::set<std::string> nodes;
  for (const InstancePlacement& p : why.placements)
    if (concerns(p, resource) && !p.to.empty()) nodes.insert(p.to);
  std::set<std::string> waiting;
  for (const BlockedAction& b : why.blocked)
    for (const InstancePlacement& p : why.placements)
      if (b.task == "start" && p.resource == b.resource && concerns(p, resource)) waiting.insert(p.to);
  if (nodes.empty()) return "stopped";
  return fmt::format("on {}{}", fmt::join(nodes, ", "), waiting.empty() ? "" : " (its start is blocked)");
}

class Explainer {
 public:
  Explainer(const cib::Document& document, LocalTime now, std::string resource, const ExplainOptions& options)
      : document_(document), now_(now), resource_(std::move(resource)), options_(options) {}

  Result<Explanation> go() {
    plan_ = run(document_);
    why_ = plan_.reasons.get();
    result_.resource = resource_;
    result_.now = now_;
    for (const InstancePlacement& p : why_->placements)
      if (concerns(p, resource_)) result_.instances.push_back({p, {}});
    if (result_.instances.empty()) return fail(Errc::kNotFound, "resource '{}' is not configured", resource_);
    if (const auto known = node_names(); !options_.node.empty() && !known.contains(options_.node))
      return fail(Errc::kNotFound, "there is no node '{}': the nodes are {}", options_.node,
                  fmt::join(known, ", "));
    result_.symmetric = why_->symmetric;
    result_.quorum = why_->quorum;
    result_.maintenance_mode = why_->maintenance_mode;
    result_.stop_all = why_->stop_all;
    result_.fencing_without_device = why_->fencing_without_device;
    before_ = signature(*why_, resource_);
    find_root_causes();
    find_linked();
    for (InstanceExplanation& i : result_.instances) i.nodes = nodes_of(i.placement, options_.node);
    for (const VrrpAgent& agent : vrrp_)
      if (agent.kind == VrrpAgent::Kind::kTimer)
        add_delayed_moves(document_, now_, *why_, agent, result_.instances);
    if (options_.max_trials > 0) {
      decisive();
      ways();
    }
    result_.actions = explain_actions(document_, plan_, resource_);
    for (const BlockedAction& b : why_->blocked)
      if (is_mine(b.resource)) result_.blocked.push_back(b);
    for (const FailedOperation& failure : why_->failures)
      if (own_.contains(failure.resource)) result_.failures.push_back(failure);
    find_lasting_faults();
    if (!result_.actions.empty() && document_.section("status").child(kSlowActionList))
      result_.slow = slow_actions_around(document_, engine::read_configuration(document_, now_), resource_);
    result_.trials = trials_;
    return std::move(result_);
  }

 private:
  Plan run(const cib::Document& document, bool attributes = true) const {
    return admitted_plan(document, {.now = now_, .reasons = true, .attributes = attributes}).plan;
  }

  void find_lasting_faults() {
    for (const InstanceExplanation& i : result_.instances)
      if (const Memory::Downtime* known = options_.memory.find(i.placement.configured))
        result_.down.emplace(i.placement.configured, *known);
    if (result_.failures.empty()) return;
    for (CrashLoop& loop : crash_loops(document_, now_))
      if (own_.contains(loop.last.resource)) result_.crash_loops.push_back(std::move(loop));
  }

  bool is_mine(const std::string& id) const {
    return std::any_of(why_->placements.begin(), why_->placements.end(), [&](const InstancePlacement& p) {
      return p.resource == id && concerns(p, resource_);
    });
  }

  // Instances, members and ancestors of what was asked for, what they lack, and what is tied to those by
  // colocation.
  void find_linked() {
    for (const InstanceExplanation& i : result_.instances) {
      own_.insert(i.placement.resource);
      own_.insert(i.placement.configured);
      own_.insert(i.placement.ancestors.begin(), i.placement.ancestors.end());
    }
    std::set<std::string> all = own_;
    for (const RootCause& cause : result_.root_causes)
      for (const Need& need : cause.chain) link(all, need.needed);
    for (bool more = true; more;) {
      more = false;
      for (const Reason& r : why_->records) {
        if (!is_colocation(r.cause) || !all.contains(r.resource)) continue;
        more = link(all, r.other) || more;
      }
    }
    linked_ = std::move(all);
    std::set<std::string> cited;
    for (const Reason& r : why_->records) {
      const bool names = r.cause == Cause::kLocation || is_colocation(r.cause) || r.cause == Cause::kTicket;
      if (names && linked_.contains(r.resource) && !r.id.starts_with("#")) cited.insert(constraint_of(r.id));
    }
    cited.erase("");
    result_.cited.assign(cited.begin(), cited.end());
  }

  bool link(std::set<std::string>& all, const std::string& id) const {
    bool more = all.insert(id).second;
    for (const InstancePlacement& p : why_->placements) {
      if (!concerns(p, id)) continue;
      more = all.insert(p.resource).second || more;
      more = all.insert(p.configured).second || more;
      for (const std::string& up : p.ancestors) more = all.insert(up).second || more;
    }
    return more;
  }

  // The constraint that holds a rule, a set, or is it itself; empty: none.
  std::string constraint_of(const std::string& id) const {
    const pugi::xml_node constraints = document_.section("constraints");
    pugi::xml_node n =
        constraints.find_node([&](pugi::xml_node x) { return id == x.attribute("id").value(); });
    while (n && n.parent() != constraints) n = n.parent();
    return n ? n.attribute("id").value() : "";
  }

  std::set<std::string> node_names() const {
    std::set<std::string> names;
    for (const InstanceExplanation& i : result_.instances)
      for (const NodeVerdict& v : i.placement.nodes) names.insert(v.node);
    return names;
  }

  // With `only`: that node, and the chosen one.
  std::vector<NodeExplanation> nodes_of(const InstancePlacement& p, const std::string& only) const {
    std::vector<NodeExplanation> nodes;
    for (const NodeVerdict& v : p.nodes) {
      if (!only.empty() && v.node != only && v.node != p.to) continue;
      NodeExplanation e{v, v.node == p.to, {}, {}};
      for (const Reason& r : why_->records) {
        if (r.node != v.node || r.score == 0 || !bears_on(r, p)) continue;
        Reason reason = r;
        if (r.cause == Cause::kStopped && r.id == "target-role") reason.other = target_role(p);
        if (r.cause == Cause::kLocation) reason.other = vrrp_values_read(document_, vrrp_, r.id, r.node);
        add_or_merge(e.reasons, std::move(reason));
      }
      nodes.push_back(std::move(e));
    }
    return nodes;
  }

  // The members of a group mostly share one root cause; the first member's chain stands for all.
  void find_root_causes() {
    std::set<std::string> roots;
    for (const InstanceExplanation& i : result_.instances) {
      std::vector<Need> chain = chain_from(*why_, i.placement.configured);
      if (!chain.empty() && roots.insert(chain.back().needed).second)
        result_.root_causes.push_back(root_cause(std::move(chain)));
    }
  }

  RootCause root_cause(std::vector<Need> chain) const {
    RootCause cause{std::move(chain), {}, {}, {}};
    const std::string& root = cause.chain.back().needed;
    for (const InstancePlacement& p : why_->placements) {
      if (p.configured != root) continue;
      cause.instances.push_back({p, nodes_of(p, "")});
      for (const BlockedAction& b : why_->blocked)
        if (b.resource == p.resource) cause.blocked.push_back(b);
    }
    for (const FailedOperation& failure : why_->failures)
      if (failure.resource == root) cause.failures.push_back(failure);
    return cause;
  }

  // Of who is promoted, what counts for the group counts for its members.
  static bool bears_on(const Reason& r, const InstancePlacement& p) {
    if (r.resource == p.resource) return true;
    return r.promotion && std::find(p.ancestors.begin(), p.ancestors.end(), r.resource) != p.ancestors.end();
  }

  // The id of the nvpair that says so, of the resource or what it is in; empty: it comes from elsewhere.
  std::string target_role(const InstancePlacement& p) const {
    std::vector<std::string> ids{p.configured};
    ids.insert(ids.end(), p.ancestors.begin(), p.ancestors.end());
    for (const std::string& id : ids) {
      const pugi::xml_node r = cib::find_resource(document_, id);
      for (const pugi::xml_node set : r.children("meta_attributes"))
        if (const pugi::xml_node pair = set.find_child_by_attribute("nvpair", "name", "target-role"))
          return pair.attribute("id").value();
    }
    return "";
  }

  std::string configured(const std::string& id) const {
    for (const InstancePlacement& p : why_->placements)
      if (p.resource == id) return p.configured;
    return id;
  }

  // On one node or, if that is empty, on all. After some exit codes a cleanup alone brings the failure back.
  Change cleanup(const std::string& resource, const std::string& node) const {
    Change change{Kind::kCleanup, resource, node};
    std::set<bool> by_itself;
    for (const FailedOperation& failure : why_->failures) {
      const bool meant = failure.resource == resource && (node.empty() || failure.node == node);
      if (meant && failure.fix != FailedOperation::Fix::kNothing) change.fix = failure.fix;
      if (meant) by_itself.insert(failure.clears_itself);
    }
    change.by_itself = by_itself == std::set{true};
    return change;
  }

  // Without such a rule, the addresses would go to a node whose service is broken or not ready. The remedy is
  // among vrrp_repairs().
  bool guards_against_fault(const std::string& rule) const {
    return std::ranges::any_of(vrrp_, [&](const VrrpAgent& agent) {
      return agent.kind != VrrpAgent::Kind::kTimer && agent.rules.contains(rule);
    });
  }

  std::optional<Change> change_for(const Reason& r) const {
    switch (r.cause) {
      case Cause::kLocation:
      case Cause::kDependent:
      case Cause::kColocation: {
        const std::string id = constraint_of(r.id);
        if (id.empty() || guards_against_fault(r.id)) return std::nullopt;
        return Change{Kind::kRemoveConstraint, id};
      }
      case Cause::kStickiness:
        return Change{Kind::kStickiness, configured(r.other.empty() ? r.resource : r.other), "", "0"};
      case Cause::kHealth:
        return Change{Kind::kHealthy, "", r.node};
      case Cause::kThreshold:
      case Cause::kFailure:
      case Cause::kFailing:
        return r.failure ? cleanup(r.failure->resource, r.failure->node)
                         : cleanup(configured(r.resource), r.node);
      case Cause::kUtilization:
        return capacity(r);
      case Cause::kTicket:
        return Change{Kind::kTicket, r.other};
      case Cause::kShutdownLock:
        return Change{Kind::kProperty, "shutdown-lock", "", "false"};
      case Cause::kStopped:
        if (r.failure) return cleanup(r.failure->resource, r.failure->node);
        return Change{Kind::kStart, configured(r.resource)};
      case Cause::kUnmanaged:
        return Change{Kind::kManage, configured(r.resource)};
      default:
        return std::nullopt;
    }
  }

  // What the node would have to hold: what is placed there, and this.
  std::optional<Change> capacity(const Reason& r) const {
    std::map<std::string, std::int64_t> need = utilization(configured(r.resource));
    if (need.empty()) return std::nullopt;
    for (const std::string& other : linked_)
      if (other != configured(r.resource) && is_configured_primitive(other))
        for (const auto& [name, value] : utilization(other)) need[name] += value;
    for (const InstancePlacement& p : why_->placements) {
      if (p.to != r.node || linked_.contains(p.resource)) continue;
      for (const auto& [name, value] : utilization(p.configured)) need[name] += value;
    }
    std::string text;
    for (const auto& [name, value] : need)
      text += fmt::format("{}{}={}", text.empty() ? "" : " ", name, value);
    return Change{Kind::kCapacity, "", r.node, text};
  }

  bool is_configured_primitive(const std::string& id) const {
    return std::any_of(why_->placements.begin(), why_->placements.end(),
                       [&](const InstancePlacement& p) { return p.configured == id; });
  }

  std::map<std::string, std::int64_t> utilization(const std::string& id) const {
    std::map<std::string, std::int64_t> out;
    cib::rules::Resolver resolver(document_.root(), now_);
    for (const auto& [name, value] : resolver.utilization(cib::find_resource(document_, id)))
      out.emplace(name, cib::parse_int(value).value_or(0));
    return out;
  }

  std::optional<Change> change_for(const NodeVerdict& v) const {
    using State = NodeVerdict::State;
    switch (v.state) {
      case State::kUsable:
        return std::nullopt;
      case State::kStandby:
        return Change{Kind::kNodeOnline, "", v.node};
      case State::kMaintenance:
        return Change{Kind::kNodeReady, "", v.node};
      default:
        if (!is_cluster_node(v.node)) return std::nullopt;  // It comes with its connection.
        return Change{Kind::kNodeUp, "", v.node};
    }
  }

  bool is_cluster_node(const std::string& name) const {
    const pugi::xml_node node = document_.section("nodes").find_child_by_attribute("uname", name.c_str());
    return node && std::string_view(node.attribute("type").value()) != "remote";
  }

  void cluster_changes(std::vector<Change>& list) const {
    if (why_->quorum.matters()) add(list, {Kind::kQuorum});
    if (why_->maintenance_mode) add(list, {Kind::kProperty, "maintenance-mode", "", "false"});
    if (why_->stop_all) add(list, {Kind::kProperty, "stop-all-resources", "", "false"});
    if (why_->fencing_without_device) add(list, {Kind::kFencing});
    for (const InstanceExplanation& i : result_.instances) {
      const InstancePlacement& p = i.placement;
      if (!p.managed && !why_->maintenance_mode && !p.blocked) add(list, {Kind::kManage, p.configured});
      if (p.blocked || p.failed) add(list, cleanup(p.configured, ""));
      if (p.to.empty() && p.choice == InstancePlacement::Choice::kNone)
        add(list, {Kind::kStart, p.configured});
    }
    for (const VrrpAgent& agent : vrrp_)
      for (Change& repair : vrrp_repairs(document_, agent)) add(list, std::move(repair));
  }

  // The placement with these changes; null: too many trials.
  std::shared_ptr<const Reasons> attempt(const std::vector<Change>& changes) {
    // Most single changes are tried for each node.
    const bool recurs = changes.size() == 1 && changes.front().kind != Kind::kPrefer;
    for (const auto& [change, outcome] : tried_)
      if (recurs && change == changes.front()) return outcome;
    if (trials_ >= options_.max_trials) {
      result_.complete = false;
      return nullptr;
    }
    ++trials_;
    cib::Document copy = document_.clone();
    for (const Change& change : changes) apply(change, copy);
    if (joins_restore_quorum(changes)) inject_quorum(copy, true);
    std::shared_ptr<const Reasons> outcome = run(copy, false).reasons;
    if (recurs && tried_.size() < kMostKeptTrials) tried_.emplace_back(changes.front(), outcome);
    return outcome;
  }

  // The CIB has no votes, so each node counts as one. That is not assumed where a majority lacks quorum.
  bool joins_restore_quorum(const std::vector<Change>& changes) const {
    const Quorum& quorum = why_->quorum;
    const std::size_t present = quorum.present.size(), all = present + quorum.absent.size();
    const auto joining = static_cast<std::size_t>(std::ranges::count_if(changes, [&](const Change& change) {
      return change.kind == Kind::kNodeUp && std::ranges::count(quorum.absent, change.node) > 0;
    }));
    return !quorum.held && 2 * present <= all && 2 * (present + joining) > all;
  }

  bool changes_something(const std::vector<Change>& changes, std::string* outcome) {
    const auto after = attempt(changes);
    if (!after) return false;
    if (outcome) *outcome = outcome_of(*after, resource_);
    return signature(*after, resource_) != before_;
  }

  // Drops what is not needed for `holds` to hold. Dropping one change can make another needless, so it
  // repeats.
  template <typename Holds>
  void minimise(std::vector<Change>& changes, Holds holds) {
    for (std::size_t before = 0; std::exchange(before, changes.size()) != changes.size();) {
      for (std::size_t i = changes.size(); i-- > 0 && changes.size() > 1;) {
        std::vector<Change> fewer = changes;
        fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
        if (holds(fewer)) changes = std::move(fewer);
      }
    }
  }

  // Every cause that bears on the choice, as a change that takes it away.
  std::vector<Change> causes() const {
    std::vector<Change> list;
    for (const Reason& r : why_->records) {
      if (!linked_.contains(r.resource) || r.score == 0) continue;
      if (auto change = change_for(r)) add(list, std::move(*change));
    }
    for (const Change& change : node_states()) add(list, change);
    cluster_changes(list);
    return list;
  }

  std::vector<Change> node_states() const {
    std::vector<Change> list;
    for (const NodeVerdict& v : result_.instances.front().placement.nodes)
      if (auto change = change_for(v)) add(list, std::move(*change));
    return list;
  }

  void decisive() {
    std::vector<Change> all = causes();
    for (const Change& change : all) {
      Suggestion s{{change}, ""};
      if (changes_something(s.changes, &s.outcome)) result_.decisive.push_back(std::move(s));
    }
    if (!result_.decisive.empty() || all.size() < 2 || !changes_something(all, nullptr)) return;
    minimise(all, [&](const std::vector<Change>& fewer) { return changes_something(fewer, nullptr); });
    Suggestion s{std::move(all), ""};
    changes_something(s.changes, &s.outcome);
    result_.together.push_back(std::move(s));
  }

  // All of it there; of a clone, one instance; and nothing blocked there.
  bool is_there(const Reasons& why, const std::string& node) const {
    bool any = false, all = true;
    std::set<std::string> blocked;
    for (const BlockedAction& b : why.blocked)
      if (b.task == "start") blocked.insert(b.resource + "@" + b.node);
    for (const InstancePlacement& p : why.placements) {
      if (!concerns(p, resource_) || p.removed) continue;
      const bool here = p.to == node && !blocked.contains(p.resource + "@" + node);
      any = any || here;
      all = all && here;
    }
    return is_collective() ? any : any && all;
  }

  // A clone or bundle, or what is in one.
  bool is_collective() const {
    const InstancePlacement& p = result_.instances.front().placement;
    if (result_.instances.size() > 1 && p.resource != p.configured) return true;
    const pugi::xml_node r = document_.section("resources").find_node([&](pugi::xml_node n) {
      return resource_ == n.attribute("id").value();
    });
    const std::string_view tag = r.name();
    return tag == "clone" || tag == "master" || tag == "bundle";
  }

  void ways() {
    for (std::size_t n = 0; n < result_.instances.front().nodes.size(); ++n) {
      const std::string node = result_.instances.front().nodes[n].verdict.node;
      if (!options_.node.empty() && node != options_.node) continue;
      const NodeVerdict& verdict = result_.instances.front().nodes[n].verdict;
      // A bundle's own node is for what is in the bundle.
      if (is_there(*why_, node) || (!verdict.allowed && why_->symmetric)) continue;
      result_.instances.front().nodes[n].ways = ways_to(node);
    }
  }

  // What speaks against this node, or for others, or ties it to a partner, as changes that take it away.
  void against(const Reasons& why, const std::string& node, std::vector<Change>& list) const {
    for (const InstancePlacement& p : why.placements) {
      if (!concerns(p, resource_)) continue;
      for (const NodeVerdict& v : p.nodes)
        if (v.node == node)
          if (auto change = change_for(v)) add(list, std::move(*change));
    }
    cluster_changes(list);
    for (const Reason& r : why.records) {
      if (!linked_.contains(r.resource) || r.score == 0 || r.promotion) continue;
      if (r.node == node && r.score > 0 && !is_colocation(r.cause)) continue;
      if (auto change = change_for(r)) add(list, std::move(*change));
    }
  }

  // If the advice was followed before, its constraint exists, and has to go before it can be made again.
  std::vector<Change> with_free_ids(std::vector<Change> changes) const {
    const auto prefer = std::ranges::find(changes, Kind::kPrefer, &Change::kind);
    if (prefer == changes.end()) return changes;
    const Change removal{Kind::kRemoveConstraint, preference_id(*prefer)};
    if (constraint_of(removal.id) != removal.id) return changes;
    std::erase(changes, removal);
    changes.insert(changes.begin(), removal);
    return changes;
  }

  std::vector<Suggestion> ways_to(const std::string& node) {
    std::vector<Change> list;
    against(*why_, node, list);
    const auto there = [&](const std::vector<Change>& changes) {
      const auto after = attempt(with_free_ids(changes));
      return after && is_there(*after, node);
    };
    std::vector<Suggestion> found;
    for (const Change& change : list) {
      if (found.size() >= 4) break;
      if (there({change})) found.push_back({{change}, "on " + node});
    }
    Change prefer{Kind::kPrefer, outermost(), node, "INFINITY"};
    if (const auto score = least_score({}, prefer, there)) {
      prefer.value = *score;
      found.push_back({with_free_ids({prefer}), "on " + node});
    }
    if (!found.empty()) return found;
    list.push_back(prefer);
    if (!widen(list, node)) return found;
    minimise(list, there);
    for (std::size_t i = 0; i < list.size(); ++i) {
      if (list[i].kind != Kind::kPrefer) continue;
      std::vector<Change> others = list;
      others.erase(others.begin() + static_cast<std::ptrdiff_t>(i));
      list[i].value = least_score(others, list[i], there).value_or("INFINITY");
    }
    found.push_back({with_free_ids(std::move(list)), "on " + node});
    return found;
  }

  // One ban hides another: what is found out when those known are gone is added, until it is there.
  bool widen(std::vector<Change>& list, const std::string& node) {
    while (const auto after = attempt(list)) {
      if (is_there(*after, node)) return true;
      const std::size_t before = list.size();
      against(*after, node, list);
      if (list.size() == before) break;
    }
    return false;
  }

  std::string outermost() const {
    const InstancePlacement& p = result_.instances.front().placement;
    return p.ancestors.empty() ? p.configured : p.ancestors.back();
  }

  // The smallest score with which `prefer` has its effect; nothing if none has.
  template <typename There>
  std::optional<std::string> least_score(const std::vector<Change>& others, Change prefer, There there) {
    const auto works = [&](int score) {
      prefer.value = score_text(score);
      std::vector<Change> all = others;
      all.push_back(prefer);
      return there(all);
    };
    int low = 0, high = kInfinity - 1;  // low fails, high works.
    if (const int guess = gap(prefer.node); guess > 0 && guess < high && works(guess)) {
      if (guess == 1 || !works(guess - 1)) return std::to_string(guess);
      high = guess - 1;
    } else if (!works(kInfinity)) {
      return std::nullopt;
    } else if (!works(high)) {
      return "INFINITY";
    }
    while (high - low > 1) {
      const int middle = low + (high - low) / 2;
      (works(middle) ? high : low) = middle;
      if (!result_.complete) break;
    }
    return std::to_string(high);
  }

  // How far the node is behind the one that has it.
  int gap(const std::string& node) const {
    const InstancePlacement& p = result_.instances.front().placement;
    int here = 0, there = 0;
    for (const NodeVerdict& v : p.nodes) {
      if (v.node == p.to) here = v.score;
      if (v.node == node) there = v.score;
    }
    if (here >= kInfinity || there <= -kInfinity) return 0;
    return here - there + 1;
  }

  const cib::Document& document_;
  LocalTime now_;
  std::string resource_;
  const ExplainOptions& options_;
  std::vector<VrrpAgent> vrrp_ = placing_vrrp_agents(document_);
  Plan plan_;
  const Reasons* why_ = nullptr;
  Explanation result_;
  std::vector<std::string> before_;
  std::set<std::string> own_, linked_;
  std::vector<std::pair<Change, std::shared_ptr<const Reasons>>> tried_;
  int trials_ = 0;
};

}  // namespace

Result<Explanation> explain(const cib::Document& document, LocalTime now, const std::string& resource,
                            const ExplainOptions& options) {
  return Explainer(document, now, resource, options).go();
}

}  // namespace systole::pengine
