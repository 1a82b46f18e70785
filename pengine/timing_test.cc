// Constraints hold however long actions take: plans are carried out on paper, each time with those steps put
// off whose delay would show that another one does not wait for them.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "pengine/analysis/cluster_status.h"
#include "pengine/random_documents.h"

namespace systole::pengine {
namespace {

using Kind = ResourceStatus::Kind;
using On = std::map<std::string, std::set<std::string>>;  // By primitive: the nodes where it is active.

std::string without_instance(const std::string& id) { return id.substr(0, id.find(':')); }
bool is(pugi::xml_node node, std::string_view name) { return node.name() == name; }

// Managed, not failed, in one place and not on a lost node, with all that it consists of. Of others something
// may have to stay up.
bool is_sound(const ResourceStatus& r) {
  if (r.kind != Kind::kPrimitive) return std::ranges::all_of(r.children, is_sound);
  return r.managed && !r.failed && !r.blocked && !r.on_unclean && !r.orphaned && r.pending.empty() &&
         r.nodes.size() <= 1;
}

void add(const ResourceStatus& r, bool sound, On& on, std::set<std::string>& unsound) {
  for (const auto& child : r.children) add(child, sound, on, unsound);
  if (r.kind != Kind::kPrimitive) return;
  on[without_instance(r.id)].insert(r.nodes.begin(), r.nodes.end());
  if (!sound) unsound.insert(without_instance(r.id));
}

// What is wrong with the primitive's going up or down there, if anything; `on` is what was before.
using Judge = std::function<std::string(const std::string& id, const Action& action, const On& on)>;

// Puts off every `task` of the resource as long as anything else can be done.
std::string carry_out(const Graph& graph, On on, const std::string& task, const std::string& resource,
                      const Judge& judge) {
  const auto late = [&](std::size_t i) {
    return graph.actions[i].task == task && without_instance(graph.actions[i].resource) == resource;
  };
  std::vector<bool> done(graph.actions.size());
  const auto can_begin = [&](const Synapse& s) {
    return !done[static_cast<std::size_t>(s.action)] &&
           std::ranges::all_of(s.inputs, [&](int input) { return done[static_cast<std::size_t>(input)]; });
  };
  for (;;) {
    std::optional<std::size_t> next;
    for (const Synapse& s : graph.synapses)
      if ((!next || late(*next)) && can_begin(s)) next = static_cast<std::size_t>(s.action);
    if (!next) return {};
    done[*next] = true;
    const Action& a = graph.actions[*next];
    if (a.task == "stonith")
      for (auto& [id, nodes] : on) nodes.erase(a.node);
    const bool up = a.task == "start" || a.task == "migrate_from";
    if (a.kind != Action::Kind::kResource || (!up && a.task != "stop")) continue;
    const std::string id = without_instance(a.resource);
    if (const std::string wrong = judge(id, a, on); !wrong.empty()) return a.key + " on " + a.node + wrong;
    if (up)
      on[id].insert(a.node);
    else
      on[id].erase(a.node);
  }
}

// What can be done while this action is put off.
std::vector<bool> done_without(const Graph& graph, std::size_t put_off) {
  std::vector<bool> done(graph.actions.size());
  for (bool more = true; more;) {
    more = false;
    for (const Synapse& s : graph.synapses) {
      const auto a = static_cast<std::size_t>(s.action);
      if (a == put_off || done[a] ||
          !std::ranges::all_of(s.inputs, [&](int input) { return done[static_cast<std::size_t>(input)]; }))
        continue;
      done[a] = more = true;
    }
  }
  return done;
}

// A random cluster, its plan, and how many constraints were looked at.
struct Case {
  explicit Case(std::uint64_t seed, bool with_a_stranger = false)
      : document(*cib::Document::parse(test::RandomCluster(seed).document())) {
    if (with_a_stranger) document.root().select_node("//lrm_resources").node().remove_children();
    made = schedule_with_status(document, {});
    for (const auto& r : made.before.resources) add(r, is_sound(r), on, unsound);
  }
  pugi::xml_node named(pugi::xml_node constraint, const char* by) const {
    return document.root()
        .select_node("configuration/resources")
        .node()
        .find_child_by_attribute("id", constraint.attribute(by).value());
  }
  void expect(const std::string& task, const std::string& resource, const Judge& judge) const {
    EXPECT_EQ(carry_out(made.plan.graph, on, task, resource, judge), "");
  }
  cib::Document document;
  PlanWithStatus made;
  On on;
  std::set<std::string> unsound;
};

// The primitive that stands for a resource in an order: of a group that goes first its last member, else its
// first one.
std::string stands_for(pugi::xml_node r, bool first) {
  if (is(r, "clone")) r = r.child("group") ? r.child("group") : r.child("primitive");
  if (is(r, "group")) {
    const auto members = r.select_nodes("primitive");
    r = members[first ? members.size() - 1 : 0].node();
  }
  return r.attribute("id").value();
}

int check_orders(const Case& c) {
  int count = 0;
  for (const auto& found : c.document.root().select_nodes("//rsc_order[@kind='Mandatory']")) {
    // Part of a clone's group can be up here and part there, and no single member stands for it.
    if (is(c.named(found.node(), "first"), "clone") && c.named(found.node(), "first").child("group"))
      continue;
    const std::string first = stands_for(c.named(found.node(), "first"), true);
    const std::string then = stands_for(c.named(found.node(), "then"), false);
    if (c.unsound.contains(first) || c.unsound.contains(then)) continue;
    const Judge judge = [&](const std::string& id, const Action& a, const On& on) -> std::string {
      const auto& firsts = on.at(first);
      if (a.task != "stop") return id == then && firsts.empty() ? " while " + first + " is down" : "";
      const bool last = id == first && firsts.size() == 1 && firsts.contains(a.node);
      return last && !on.at(then).empty() ? " while " + then + " runs" : "";
    };
    ++count;
    c.expect("stop", then, judge);
    c.expect("start", first, judge);
  }
  return count;
}

int check_single(const Case& c) {
  int count = 0;
  for (const auto& found :
       c.document.root().select_nodes("//resources/primitive|//resources/group/primitive")) {
    const std::string single = found.node().attribute("id").value();
    if (c.unsound.contains(single)) continue;
    ++count;
    c.expect("stop", single, [&](const std::string& id, const Action& a, const On& on) -> std::string {
      return id == single && a.task == "start" && !on.at(id).empty() ? " while it runs elsewhere" : "";
    });
  }
  return count;
}

int check_apart(const Case& c) {
  int count = 0;
  for (const auto& found : c.document.root().select_nodes("//rsc_colocation[@score='-INFINITY']")) {
    const pugi::xml_node one = c.named(found.node(), "rsc"), other = c.named(found.node(), "with-rsc");
    if (is(one, "clone") && is(other, "clone")) continue;  // Where all are everywhere, that cannot be had.
    const std::string a = stands_for(one, false), b = stands_for(other, false);
    if (c.unsound.contains(a) || c.unsound.contains(b)) continue;
    const Judge judge = [&](const std::string& id, const Action& action, const On& on) -> std::string {
      if (action.task == "stop" || (id != a && id != b) || on.at(id).contains(action.node)) return "";
      return on.at(id == a ? b : a).contains(action.node) ? " where " + (id == a ? b : a) + " is" : "";
    };
    ++count;
    c.expect("stop", a, judge);
    c.expect("stop", b, judge);
  }
  return count;
}

// What runs unknown to the cluster is found before another one goes up, also where one is there to promote.
void check_probes(std::uint64_t seed, std::map<std::string, int>& count) {
  const Case c(seed, true);
  const Graph& graph = c.made.plan.graph;
  for (std::size_t i = 0; i < graph.actions.size(); ++i) {
    const Action& probe = graph.actions[i];
    if (!probe.key.ends_with("_monitor_0") || c.unsound.contains(without_instance(probe.resource))) continue;
    const std::vector<bool> early = done_without(graph, i);
    for (std::size_t j = 0; j < graph.actions.size(); ++j) {
      const Action& up = graph.actions[j];
      if (up.kind != Action::Kind::kResource || (up.task != "start" && up.task != "promote") ||
          without_instance(up.resource) != without_instance(probe.resource))
        continue;
      EXPECT_FALSE(early[j]) << up.key << " on " << up.node << " does not wait for the probe on "
                             << probe.node;
      ++count[up.task];
    }
  }
}

void look_at(int constraints, int (*check)(const Case&)) {
  int count = 0;
  for (std::uint64_t seed = 1; count < constraints; ++seed) {
    SCOPED_TRACE("cluster " + std::to_string(seed));
    count += check(Case(seed));
  }
}

TEST(HoweverLongActionsTake, MandatoryOrdersHold) { look_at(300, check_orders); }
TEST(HoweverLongActionsTake, NothingStartsWhereItStillRunsElsewhere) { look_at(3000, check_single); }
TEST(HoweverLongActionsTake, NothingGoesUpBeforeItIsLookedForEverywhere) {
  std::map<std::string, int> count;
  for (std::uint64_t seed = 1; count["start"] < 300 || count["promote"] < 100; ++seed) {
    SCOPED_TRACE("cluster " + std::to_string(seed));
    check_probes(seed, count);
  }
}
TEST(HoweverLongActionsTake, WhatMustBeApartIsNeverTogether) { look_at(100, check_apart); }

}  // namespace
}  // namespace systole::pengine
