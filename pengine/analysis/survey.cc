#include "pengine/analysis/survey.h"

#include <algorithm>
#include <atomic>
#include <map>
#include <numeric>
#include <set>
#include "cib/document/configuration_index.h"
#include "cib/rules/properties.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/prediction/failing.h"
#include "pengine/analysis/prediction/lookup.h"
#include "pengine/analysis/replication_scores.h"
#include "pengine/analysis/vrrp/attributes.h"

namespace systole::pengine {
namespace {

// Which top-level resources have constraints between them.
class Components {
 public:
  explicit Components(const cib::Document& document) : document_(document) {
    for (const pugi::xml_node r : document.section("resources").children())
      claim(r, r.attribute("id").value());
    for (const pugi::xml_node c : document.section("constraints").children()) {
      const std::string_view tag = c.name();
      if (tag != "rsc_colocation" && tag != "rsc_order") continue;
      std::vector<std::string> ids;
      for (const char* name : {"rsc", "with-rsc", "first", "then"}) resolve(c.attribute(name).value(), ids);
      for (const pugi::xml_node set : c.children("resource_set"))
        for (const pugi::xml_node ref : set.children("resource_ref"))
          resolve(ref.attribute("id").value(), ids);
      for (std::size_t i = 1; i < ids.size(); ++i) join(ids[0], ids[i]);
    }
  }

  std::string of(const std::string& primitive) {
    const auto top = top_.find(primitive);
    return root(top == top_.end() ? primitive : top->second);
  }

 private:
  void claim(pugi::xml_node r, const std::string& top) {
    const std::string id = r.attribute("id").value();
    const std::string_view tag = r.name();
    if (tag == "primitive" || tag == "group" || tag == "clone" || tag == "master" || tag == "bundle")
      top_.emplace(id, top);
    if (const char* from = r.attribute("template").value(); *from) users_[from].push_back(id);
    for (const pugi::xml_node child : r.children()) claim(child, top);
  }
  // A resource, or what a tag or template names.
  void resolve(const std::string& id, std::vector<std::string>& out) {
    if (id.empty()) return;
    if (const auto found = top_.find(id); found != top_.end()) return out.push_back(found->second);
    if (const auto found = users_.find(id); found != users_.end())
      for (const std::string& user : found->second) resolve(user, out);
    const pugi::xml_node tag = document_.section("tags").find_child_by_attribute("tag", "id", id.c_str());
    for (const pugi::xml_node ref : tag.children("obj_ref"))
      if (const auto found = top_.find(ref.attribute("id").value()); found != top_.end())
        out.push_back(found->second);
  }
  std::string root(const std::string& id) {
    std::string at = id;
    while (parent_.contains(at) && parent_[at] != at) at = parent_[at];
    return at;
  }
  void join(const std::string& a, const std::string& b) {
    const std::string ra = root(a), rb = root(b);
    if (ra != rb) parent_[rb] = ra;
  }

  const cib::Document& document_;
  std::map<std::string, std::string> top_, parent_;
  std::map<std::string, std::vector<std::string>> users_;
};

bool has_meta(cib::ConfigurationIndex& index, pugi::xml_node owner, std::string_view name) {
  return std::ranges::any_of(index.pairs(owner, "meta_attributes"),
                             [&](const auto& pair) { return pair.name == name; });
}

// One resource that may fail.
struct Target {
  std::string id, component;
  // Its failure may do something to a node: fencing, standby, a guest node's end, or a changed attribute.
  bool alone = false;
};

using Lost = std::set<std::string>;

struct Outcome {
  Lost lost;
  std::vector<std::string> unfenced;
  bool node_effects = false;
  Lost interrupted = {};
};

class Surveyor {
 public:
  Surveyor(const cib::Document& document, LocalTime now, const SurveyOptions& options)
      : now_(now),
        options_(options),
        fencing_(document, now),
        base_{document.clone(), {}, {}, true, 0, {}, {}, {}, {}, false} {}

  Survey go() {
    result_.failing = failing_services(base_.document, now_, options_.present);
    settle(base_, now_, options_.present);
    result_.assumptions.merge(base_.assumptions);
    base_ = base_.copy();
    waiting_ = waiting_databases(base_.document, now_, options_.present);
    for (const Service& s : services_of(base_.document, now_)) {
      if (fencing_.is_device(s.id)) continue;
      if (s.nodes.empty())
        result_.never_run.push_back(s.id);
      else
        expected_.push_back(s);
      if (!s.nodes.empty() && s.wants_primary && s.promoted.empty())
        result_.never_run.push_back(s.id + " (promoted)");
    }
    find_targets();
    result_.nodes = nodes_.size();
    result_.resources = targets_.size();
    result_.devices = fencing_.devices().size();
    const std::size_t all = result_.nodes + result_.resources + result_.devices;
    result_.cases = options_.doubles ? all * (all - 1) / 2 : all;
    result_.independent = independent_;
    for (std::string& assumed : vote_assumptions(options_.present))
      result_.assumptions.insert(std::move(assumed));
    plan_total();
    result_.too_large =
        options_.most_work > 0 && total_ * nodes_.size() * targets_.size() > options_.most_work;
    if (result_.too_large) return std::move(result_);
    singles();
    if (options_.doubles) {
      result_.casualties.clear();
      doubles();
    }
    result_.simulations = simulations_;
    std::stable_sort(result_.casualties.begin(), result_.casualties.end(),
                     [](const Casualty& a, const Casualty& b) { return rank(a) < rank(b); });
    return std::move(result_);
  }

 private:
  static std::string rank(const Casualty& c) {
    std::string text;
    for (const Fault& f : c.faults) text += static_cast<char>('0' + static_cast<int>(f.kind));
    for (const Fault& f : c.faults) text += "\n" + f.name;
    return text;
  }

  // -- What may fail

  void find_targets() {
    for (const pugi::xml_node node : base_.document.section("nodes").children("node")) {
      const std::string_view type = node.attribute("type").value();
      const pugi::xml_node state = base_.document.section("status").find_child_by_attribute(
          "node_state", "uname", node.attribute("uname").value());
      if (type == "remote" || type == "ping") continue;
      if (std::string_view(state.attribute("crmd").value()) == "offline" || !state) continue;
      nodes_.emplace_back(node.attribute("uname").value());
    }
    for (const NodeStatus& node : cluster_status(base_.document, now_).nodes)
      if (node.kind == NodeStatus::Kind::kRemote && node.online)
        remotes_.insert(nodes_.emplace_back(node.name));
    independent_ =
        cib::ClusterProperties(base_.document.root(), now_).text("placement-strategy") == "default";
    Components components(base_.document);
    cib::ConfigurationIndex index(base_.document.section("configuration"));
    Lookup lookup;
    const std::vector<VrrpAgent> vrrp = placing_vrrp_agents(base_.document);
    for (const Service& s : expected_) {
      const pugi::xml_node primitive = lookup.definition(base_.document.section("resources"), s.id);
      if (!primitive) continue;
      const bool alone = !independent_ || touches_nodes(index, primitive) ||
                         std::ranges::contains(vrrp, s.id, &VrrpAgent::resource);
      targets_.push_back({s.id, components.of(s.id), alone});
      component_of_.emplace(s.id, targets_.back().component);
    }
    for (const Target& t : targets_) {
      auto& list = t.alone ? alone_ : columns_[t.component];
      list.push_back(&t);
    }
    for (const auto& [id, list] : columns_) deepest_ = std::max(deepest_, list.size());
  }

  static bool touches_nodes(cib::ConfigurationIndex& index, pugi::xml_node primitive) {
    for (pugi::xml_node up = primitive; up; up = up.parent())
      if (std::string_view(up.name()) == "bundle") return true;
    if (std::string_view(primitive.attribute("type").value()) == "remote") return true;
    if (has_meta(index, primitive, "remote-node")) return true;
    if (has_meta(index, primitive, "container")) return true;
    for (const pugi::xml_node op : index.operations(primitive)) {
      const std::string_view on_fail = op.attribute("on-fail").value();
      if (on_fail == "fence" || on_fail == "standby") return true;
      if (has_meta(index, op, "on-fail")) return true;
    }
    return primitive.attribute("template") && !primitive.attribute("class");
  }

  // -- Simulations

  void plan_total() {
    const std::size_t row = deepest_ + alone_.size();
    total_ = nodes_.size() + row;
    if (!options_.doubles) return;
    total_ += nodes_.size() * (nodes_.size() - (nodes_.empty() ? 0 : 1)) / 2 + nodes_.size() * row +
              nodes_.size() * fencing_.devices().size() +
              deepest_ * (deepest_ - (deepest_ == 0 ? 0 : 1)) / 2 + alone_.size() * targets_.size();
  }

  void each(std::size_t n, const std::function<void(std::size_t)>& job) const {
    if (options_.parallel) return options_.parallel(n, job);
    for (std::size_t i = 0; i < n; ++i) job(i);
  }

  void lose(Situation& s, const std::string& node) const {
    if (!remotes_.contains(node) || !fail_remote_node(s, node, now_)) fail_node(s, node, options_.present);
  }

  Outcome run(Situation& s) {
    settle(s, now_, options_.present);
    Outcome out;
    std::map<std::string, Service> now;
    for (Service& service : services_of(s.document, now_)) now.emplace(service.id, std::move(service));
    const auto waiting = waiting_databases(s.document, now_, options_.present);
    for (const Service& was : expected_) {
      if (was.connects) continue;  // It is no service, and what ran through it is named.
      const auto is = now.find(was.id);
      if (is == now.end() || is->second.nodes.empty())
        out.lost.insert(was.id);
      else if (!was.promoted.empty() && is->second.promoted.empty())
        out.lost.insert(was.id + " (promoted)");
      else if (!was.promoted.empty() && waiting.contains(was.id) && !waiting_.contains(was.id))
        out.lost.insert(was.id + " (writes)");
      else if (was.promoted != is->second.promoted)
        out.interrupted.insert(was.id + " (promoted)");
      else if (was.nodes != is->second.nodes || s.touched.contains(was.id))
        out.interrupted.insert(was.nodes.size() > 1 ? was.id + " (instance)" : was.id);
    }
    out.unfenced.assign(s.unfenced.begin(), s.unfenced.end());
    out.node_effects = s.node_effects;
    const std::size_t done = ++simulations_;
    if (options_.progress) options_.progress(done, std::max(total_, done));
    return out;
  }

  static const std::string service_of(const std::string& lost) { return lost.substr(0, lost.find(' ')); }

  std::map<std::string, Lost> by_component(const Lost& lost) const {
    std::map<std::string, Lost> out;
    for (const std::string& id : lost)
      if (const auto component = component_of_.find(service_of(id)); component != component_of_.end())
        out[component->second].insert(id);
    return out;
  }

  // The k-th resource of every component.
  std::vector<const Target*> layer(std::size_t k) const {
    std::vector<const Target*> out;
    for (const auto& [id, list] : columns_)
      if (k < list.size()) out.push_back(list[k]);
    return out;
  }

  struct Layer {
    Situation after;
    std::map<std::string, Outcome> of;  // By target.
  };

  // The failure of several resources at once that have nothing to do with each other.
  Layer fail_layer(const Situation& from, const std::vector<const Target*>& targets) {
    Layer layer{from.copy(), {}};
    const std::vector<Service> services = services_of(from.document, now_);
    Lookup lookup;
    for (const Target* t : targets) fail_resource(layer.after, services, t->id, "", true, now_, &lookup);
    const Outcome all = run(layer.after);
    if (all.node_effects && targets.size() > 1) {
      // Not so independent: one by one then.
      for (const Target* t : targets) layer.of[t->id] = fail_one(from, *t);
      return layer;
    }
    std::map<std::string, Lost> lost = by_component(all.lost), interrupted = by_component(all.interrupted);
    for (const Target* t : targets)
      layer.of[t->id] = {lost[t->component], all.unfenced, all.node_effects, interrupted[t->component]};
    return layer;
  }

  Outcome fail_one(const Situation& from, const Target& t) {
    Situation s = from.copy();
    fail_resource(s, services_of(from.document, now_), t.id, "", true, now_);
    return run(s);
  }

  // -- Cases

  struct Row {
    std::map<std::string, Outcome> of;
    std::vector<Situation> layers;
  };

  // Every resource's failure from one situation.
  Row resource_row(const Situation& from) {
    Row row;
    for (std::size_t k = 0; k < deepest_; ++k) {
      Layer done = fail_layer(from, layer(k));
      row.of.merge(done.of);
      row.layers.push_back(std::move(done.after));
    }
    for (const Target* t : alone_) row.of[t->id] = fail_one(from, *t);
    return row;
  }

  void casualty(std::vector<Fault> faults, const Outcome& outcome, const std::vector<const Lost*>& known) {
    Casualty c{std::move(faults), {}, outcome.unfenced, {std::from_range, outcome.interrupted}};
    for (const std::string& id : outcome.lost) {
      const bool old = std::any_of(known.begin(), known.end(), [&](const Lost* lost) {
        return lost->contains(id) || lost->contains(service_of(id));
      });
      if (!old) c.lost.push_back(id);
    }
    if (!c.lost.empty() || (!c.unfenced.empty() && known.empty())) result_.casualties.push_back(std::move(c));
    else if (known.empty())
      result_.survived.push_back(std::move(c));
  }

  void singles() {
    std::vector<Outcome> of_node(nodes_.size());
    after_node_.clear();
    for (std::size_t i = 0; i < nodes_.size(); ++i) after_node_.push_back(base_.copy());
    each(nodes_.size() + 1, [&](std::size_t i) {
      if (i == nodes_.size()) {
        row_ = resource_row(base_);
        return;
      }
      lose(after_node_[i], nodes_[i]);
      of_node[i] = run(after_node_[i]);
    });
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      casualty({{Fault::Kind::kNode, nodes_[i]}}, of_node[i], {});
      node_outcome_[nodes_[i]] = of_node[i];
      if (of_node[i].node_effects && of_node[i].unfenced.empty())
        for (const std::string& device : fencing_.devices_for(nodes_[i]))
          if (!fencing_.possible(nodes_[i], {device})) result_.sole_devices[device].push_back(nodes_[i]);
      result_.assumptions.merge(after_node_[i].assumptions);
      after_node_[i] = after_node_[i].copy();
    }
    if (std::ranges::any_of(row_.layers, [](const Situation& s) { return s.doubts.notice; }))
      result_.assumptions.emplace(
          "the cluster learns of each failure, although some resources have no monitor");
    for (const Target& t : targets_) casualty({{Fault::Kind::kResource, t.id}}, row_.of[t.id], {});
  }

  void doubles() {
    node_pairs();
    node_and_device();
    node_and_resource();
    related_pairs();
    lone_pairs();
  }

  void node_pairs() {
    std::vector<std::pair<std::size_t, std::size_t>> pairs;
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      for (std::size_t j = i + 1; j < nodes_.size(); ++j) pairs.emplace_back(i, j);
    std::vector<Outcome> out(pairs.size());
    each(pairs.size(), [&](std::size_t k) {
      Situation s = base_.copy();
      lose(s, nodes_[pairs[k].first]);
      lose(s, nodes_[pairs[k].second]);
      out[k] = run(s);
    });
    for (std::size_t k = 0; k < pairs.size(); ++k) {
      const std::string &a = nodes_[pairs[k].first], &b = nodes_[pairs[k].second];
      casualty({{Fault::Kind::kNode, a}, {Fault::Kind::kNode, b}}, out[k],
               {&node_outcome_[a].lost, &node_outcome_[b].lost});
    }
  }

  // A device matters where somebody is to be fenced.
  void node_and_device() {
    const auto& devices = fencing_.devices();
    std::vector<Outcome> out(nodes_.size() * devices.size());
    each(out.size(), [&](std::size_t k) {
      const std::string &node = nodes_[k / devices.size()], &device = devices[k % devices.size()];
      if (!node_outcome_[node].node_effects) return;
      // With another way to fence it, nothing changes.
      if (fencing_.possible(node, {device})) return;
      Situation s = base_.copy();
      s.failed_devices.insert(device);
      lose(s, node);
      out[k] = run(s);
    });
    for (std::size_t k = 0; k < out.size(); ++k) {
      const std::string &node = nodes_[k / devices.size()], &device = devices[k % devices.size()];
      casualty({{Fault::Kind::kNode, node}, {Fault::Kind::kDevice, device}}, out[k],
               {&node_outcome_[node].lost});
    }
  }

  void node_and_resource() {
    std::vector<Row> rows(nodes_.size());
    each(nodes_.size(), [&](std::size_t i) {
      rows[i] = resource_row(after_node_[i]);
      rows[i].layers.clear();
    });
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      for (const Target& t : targets_)
        casualty({{Fault::Kind::kNode, nodes_[i]}, {Fault::Kind::kResource, t.id}}, rows[i].of[t.id],
                 {&node_outcome_[nodes_[i]].lost, &row_.of[t.id].lost});
    }
  }

  // Two resources with constraints between them, in all components at once.
  void related_pairs() {
    std::vector<std::pair<std::size_t, std::size_t>> pairs;
    for (std::size_t i = 0; i < deepest_; ++i)
      for (std::size_t j = i + 1; j < deepest_; ++j) pairs.emplace_back(i, j);
    std::vector<std::map<std::string, Outcome>> out(pairs.size());
    each(pairs.size(), [&](std::size_t k) {
      out[k] = fail_layer(row_.layers[pairs[k].first].copy(), layer(pairs[k].second)).of;
    });
    for (std::size_t k = 0; k < pairs.size(); ++k) {
      for (const auto& [component, list] : columns_) {
        if (pairs[k].second >= list.size()) continue;
        const Target &a = *list[pairs[k].first], &b = *list[pairs[k].second];
        casualty({{Fault::Kind::kResource, a.id}, {Fault::Kind::kResource, b.id}}, out[k][b.id],
                 {&row_.of[a.id].lost, &row_.of[b.id].lost});
      }
    }
  }

  // Resources whose failure may be a node's, with everything; and with devices, where they fence.
  void lone_pairs() {
    for (std::size_t i = 0; i < alone_.size(); ++i) {
      const Target& a = *alone_[i];
      Situation first = base_.copy();
      fail_resource(first, expected_, a.id, "", true, now_);
      settle(first, now_, options_.present);
      std::vector<const Target*> others;
      for (const Target& t : targets_) {
        const auto at = std::find(alone_.begin(), alone_.end(), &t);
        if (at == alone_.end() || static_cast<std::size_t>(at - alone_.begin()) > i) others.push_back(&t);
      }
      std::vector<Outcome> out(others.size());
      each(others.size(), [&](std::size_t k) { out[k] = fail_one(first, *others[k]); });
      for (std::size_t k = 0; k < others.size(); ++k)
        casualty({{Fault::Kind::kResource, a.id}, {Fault::Kind::kResource, others[k]->id}}, out[k],
                 {&row_.of[a.id].lost, &row_.of[others[k]->id].lost});
      if (!row_.of[a.id].node_effects) continue;
      for (const std::string& device : fencing_.devices()) {
        Situation s = base_.copy();
        s.failed_devices.insert(device);
        fail_resource(s, expected_, a.id, "", true, now_);
        casualty({{Fault::Kind::kResource, a.id}, {Fault::Kind::kDevice, device}}, run(s),
                 {&row_.of[a.id].lost});
      }
    }
  }

  LocalTime now_;
  const SurveyOptions& options_;
  FencingPaths fencing_;
  Situation base_;
  Survey result_;
  std::vector<Service> expected_;
  std::map<std::string, std::string> waiting_;  // The databases that wait even without a fault.
  std::vector<std::string> nodes_;
  std::set<std::string> remotes_;  // Of those.
  std::vector<Target> targets_;
  std::map<std::string, std::string> component_of_;            // By the id of a target.
  std::map<std::string, std::vector<const Target*>> columns_;  // Component: its resources.
  std::vector<const Target*> alone_;
  std::size_t deepest_ = 0, total_ = 0;
  std::atomic<std::size_t> simulations_{0};
  bool independent_ = true;
  std::vector<Situation> after_node_;
  std::map<std::string, Outcome> node_outcome_;
  Row row_;
};

}  // namespace

std::string fault_text(const Fault& fault) {
  switch (fault.kind) {
    case Fault::Kind::kNode:
      return fault.name + " dies";
    case Fault::Kind::kResource:
      return fault.name + " fails for good";
    case Fault::Kind::kDevice:
      return "device " + fault.name + " fails";
  }
  return "";
}

Survey survey(const cib::Document& document, LocalTime now, const SurveyOptions& options) {
  return Surveyor(document, now, options).go();
}

}  // namespace systole::pengine
