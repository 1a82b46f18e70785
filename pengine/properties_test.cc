// What must hold of every plan: it does not depend on the order of elements where order means nothing, and
// planning again after a change gives what planning from scratch gives.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <random>

#include "pengine/analysis/simulate.h"
#include "pengine/random_documents.h"
#include "pengine/replan/incremental.h"
#include "pengine/scheduler.h"

namespace systole::pengine {
namespace {

using test::RandomCluster;

std::string text_of(const Plan& plan) {
  std::string text = plan.graph.to_xml(0);
  for (const auto& d : plan.decisions) text += d.text + "\n";
  for (const auto& p : plan.problems) text += p.message + "\n";
  for (const auto& v : plan.violations) text += v.text + "\n";
  for (const auto& f : plan.fence) text += f + "\n";
  return text + (plan.quorate ? "quorate" : "");
}

cib::Document parsed(const std::string& xml) {
  auto document = cib::Document::parse(xml);
  RC_ASSERT(document.has_value());
  return std::move(*document);
}

// What says nothing by its place. The order of node_state elements does, as in Pacemaker: it numbers the
// instances of anonymous clones.
class Shuffler {
 public:
  explicit Shuffler(std::uint64_t seed) : random_(seed) {}

  void shuffle(pugi::xml_node node) {
    shuffle_attributes(node);
    for (auto child : node.children()) shuffle(child);
    const std::string_view name = node.name();
    for (const std::string_view free : {"nodes", "lrm_resource", "instance_attributes", "meta_attributes",
                                        "cluster_property_set", "operations", "constraints"})
      if (name == free) shuffle_children(node);
  }

 private:
  void shuffle_attributes(pugi::xml_node node) {
    std::vector<std::pair<std::string, std::string>> list;
    for (auto a : node.attributes()) list.emplace_back(a.name(), a.value());
    std::shuffle(list.begin(), list.end(), random_);
    node.remove_attributes();
    for (const auto& [name, value] : list) node.append_attribute(name.c_str()) = value.c_str();
  }
  void shuffle_children(pugi::xml_node node) {
    std::vector<pugi::xml_node> list(node.begin(), node.end());
    std::shuffle(list.begin(), list.end(), random_);
    for (auto child : list) node.append_move(child);
  }
  std::mt19937_64 random_;
};

RC_GTEST_PROP(Plan, DoesNotDependOnTheOrderOfElements, ()) {
  const auto seed = *rc::gen::arbitrary<std::uint64_t>();
  cib::Document document = parsed(RandomCluster(seed).document());
  const std::string straight = text_of(schedule(document));
  Shuffler(seed + 1).shuffle(document.root());
  const bool same = text_of(schedule(document)) == straight;
  RC_ASSERT(same);
}

// The actions that wait for each other, so that none of them could ever begin; empty: none.
std::vector<std::string> loop_in(const Graph& graph) {
  std::vector<std::vector<std::size_t>> next(graph.actions.size());
  std::vector<std::size_t> waits(graph.actions.size()), ready;
  for (const Synapse& synapse : graph.synapses)
    for (const int input : synapse.inputs) {
      next[static_cast<std::size_t>(input)].push_back(static_cast<std::size_t>(synapse.action));
      ++waits[static_cast<std::size_t>(synapse.action)];
    }
  for (std::size_t i = 0; i < waits.size(); ++i)
    if (waits[i] == 0) ready.push_back(i);
  while (!ready.empty()) {
    const std::size_t done = ready.back();
    ready.pop_back();
    for (const std::size_t then : next[done])
      if (--waits[then] == 0) ready.push_back(then);
  }
  std::vector<std::string> stuck;
  for (std::size_t i = 0; i < waits.size(); ++i)
    if (waits[i] > 0) stuck.push_back(graph.actions[i].key);
  return stuck;
}

RC_GTEST_PROP(Plan, HasNoActionsThatWaitForEachOther, ()) {
  const auto seed = *rc::gen::arbitrary<std::uint64_t>();
  const auto stuck = loop_in(schedule(parsed(RandomCluster(seed).document())).graph);
  RC_ASSERT(stuck == std::vector<std::string>());
}

// What a cluster is like once nothing is left to be done, or nearly.
cib::Document settled(cib::Document document, const Options& options) {
  for (int round = 0; round < 6; ++round) {
    const Plan plan = schedule(document, options);
    if (plan.graph.actions.empty()) break;
    document = std::move(simulate(document, plan, *options.now, {}).after);
  }
  return document;
}

pugi::xml_node state_of(const cib::Document& document, int node) {
  return document.root().child("status").find_child_by_attribute("node_state", "id",
                                                                 std::to_string(node).c_str());
}
pugi::xml_node records_of(const cib::Document& document, int node) {
  return state_of(document, node).child("lrm").child("lrm_resources");
}

// One resource's record on one node becomes another one, or all of them what they were; sometimes its fail
// count or promotion score too.
void change(cib::Document& document, const cib::Document& before, RandomCluster& random,
            const std::string& id) {
  const bool restore = random.chance(40);
  const int only = 1 + random.pick(random.nodes());
  for (int node = 1; node <= random.nodes(); ++node) {
    if (!restore && node != only) continue;
    pugi::xml_node list = records_of(document, node);
    list.remove_child(list.find_child_by_attribute("lrm_resource", "id", id.c_str()));
    if (restore) {
      const auto old = records_of(before, node).find_child_by_attribute("lrm_resource", "id", id.c_str());
      if (old) list.append_copy(old);
    } else {
      const std::string xml = random.history(id);
      list.append_buffer(xml.data(), xml.size());
    }
  }
  if (!random.chance(30)) return;
  pugi::xml_node attributes =
      state_of(document, only).child("transient_attributes").child("instance_attributes");
  const std::string name = random.chance(50) ? "master-" + id : "fail-count-" + id + "#monitor_10000";
  attributes.remove_child(attributes.find_child_by_attribute("nvpair", "name", name.c_str()));
  if (restore || random.chance(30)) return;
  pugi::xml_node pair = attributes.append_child("nvpair");
  pair.append_attribute("id") = (std::string("x-") + name).c_str();
  pair.append_attribute("name") = name.c_str();
  pair.append_attribute("value") = random.pick(4);
}

enum class Trouble : std::uint8_t { kNone, kLost, kLeaving, kJoining };

// The last node of the cluster is gone, shall stop what it runs, or is not there yet.
void trouble(cib::Document& document, const RandomCluster& random, Trouble what) {
  pugi::xml_node state = state_of(document, random.nodes());
  if (what == Trouble::kLost) {
    state.attribute("in_ccm") = "false";
    state.attribute("crmd") = "offline";
    state.attribute("join") = "down";
  } else if (what == Trouble::kLeaving) {
    pugi::xml_node pair =
        state.child("transient_attributes").child("instance_attributes").append_child("nvpair");
    pair.append_attribute("id") = "leaving";
    pair.append_attribute("name") = "shutdown";
    pair.append_attribute("value") = "1999";
  } else if (what == Trouble::kJoining) {
    state.attribute("join") = "pending";
  }
}

struct Followed {
  bool same = true;            // Each plan was that from scratch.
  int plans = 0, partial = 0;  // … and looked at less than all.
  bool busy = false;           // There was something to do in each of them.
};

// A cluster in which something changes time and again.
Followed follow(std::uint64_t seed, Trouble what) {
  Followed result;
  RandomCluster random(seed);
  Options options;
  options.now = WallTime(Seconds(2000));
  cib::Document document = settled(parsed(random.document()), options);
  trouble(document, random, what);
  const cib::Document before = document.clone();
  const auto resources = document.root().child("configuration").child("resources").children();
  const auto all = static_cast<std::size_t>(std::distance(resources.begin(), resources.end()));
  result.busy = !schedule(document, options).graph.actions.empty();
  Scheduler scheduler;
  Scheduler::Changes changes;
  for (int step = 0; step < 12; ++step) {
    options.now = WallTime(Seconds(2000 + 10 * step));
    const std::string scratch = text_of(schedule(document, options));
    result.same = result.same && text_of(scheduler.plan(document, changes, options)) == scratch;
    ++result.plans;
    result.partial += scheduler.planned_resources() < all;
    changes = {.anything = false, .resources = {}};
    const auto& names = random.primitives();
    for (int more = 1 + random.pick(2); more > 0; --more) {
      const auto& id = names[static_cast<std::size_t>(random.pick(static_cast<int>(names.size())))];
      change(document, before, random, id);
      changes.resources.insert(id);
    }
  }
  return result;
}

RC_GTEST_PROP(Scheduler, PlansAsFromScratch, ()) {
  const auto what = *rc::gen::element(Trouble::kNone, Trouble::kLost, Trouble::kLeaving, Trouble::kJoining);
  RC_ASSERT(follow(*rc::gen::arbitrary<std::uint64_t>(), what).same);
}

bool stops(const cib::Document& document, const Options& options, const std::string& id) {
  const Plan plan = schedule(document, options);
  return std::ranges::any_of(plan.graph.actions, [&](const auto& a) { return a.key == id + "_stop_0"; });
}

// Leaves nothing but a start that has succeeded; none if it did not, or if there was a stop.
pugi::xml_node only_start(pugi::xml_node record) {
  pugi::xml_node start = record.find_child_by_attribute("lrm_rsc_op", "operation", "start");
  if (std::string_view(start.attribute("rc-code").value()) != "0") return {};
  if (record.find_child_by_attribute("lrm_rsc_op", "operation", "stop")) return {};
  while (start.next_sibling()) record.remove_child(start.next_sibling());
  while (start.previous_sibling()) record.remove_child(start.previous_sibling());
  return start;
}

// The monitor's failure that the start makes up for.
void add_failure(pugi::xml_node record, const std::string& id) {
  pugi::xml_node failure = record.prepend_child("lrm_rsc_op");
  for (const auto& [name, value] :
       {std::pair("id", id + "_last_failure_0"), std::pair("operation_key", id + "_monitor_10000"),
        std::pair("operation", std::string("monitor")), std::pair("interval", std::string("10000")),
        std::pair("call-id", std::string("1")), std::pair("rc-code", std::string("1")),
        std::pair("op-status", std::string("0")), std::pair("transition-key", std::string("9:0:0:x")),
        std::pair("transition-magic", std::string("0:1;9:0:0:x"))})
    failure.append_attribute(name) = value.c_str();
}

// What would stay where it runs stays there while it is being started, however often a plan is made anew:
// else nothing that takes long to start would ever run.
class BeingStarted : public testing::TestWithParam<bool> {};  // For the first time, or after a failure.

TEST_P(BeingStarted, IsNotRestarted) {
  Options options;
  options.now = WallTime(Seconds(2000));
  int starting = 0;
  for (std::uint64_t seed = 1; seed <= 150; ++seed) {
    RandomCluster random(seed);
    const cib::Document before = settled(parsed(random.document()), options);
    for (int node = 1; node <= random.nodes(); ++node) {
      for (const auto& id : random.primitives()) {
        cib::Document document = before.clone();
        pugi::xml_node start =
            only_start(records_of(document, node).find_child_by_attribute("lrm_resource", "id", id.c_str()));
        if (!start) continue;
        if (GetParam()) add_failure(start.parent(), id);
        if (stops(document, options, id)) continue;
        start.attribute("call-id") = "-1";
        start.attribute("rc-code") = "193";
        start.attribute("op-status") = "-1";
        start.attribute("transition-magic") = "-1:193;1:1:0:x";
        EXPECT_FALSE(stops(document, options, id)) << "seed " << seed << ", " << id << " on n" << node;
        ++starting;
      }
    }
  }
  EXPECT_GT(starting, 100);
}

INSTANTIATE_TEST_SUITE_P(Plan, BeingStarted, testing::Bool());

class LeavesOut : public testing::TestWithParam<Trouble> {};

TEST_P(LeavesOut, WhatHasNotChanged) {
  int plans = 0, partial = 0, busy = 0;
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    const Followed followed = follow(seed, GetParam());
    plans += followed.plans;
    partial += followed.partial;
    busy += followed.busy;
  }
  EXPECT_GT(partial * 10, plans) << "the property above compares next to nothing";
  const bool much = GetParam() == Trouble::kLost || GetParam() == Trouble::kLeaving;
  EXPECT_GT(busy, much ? 3 : -1) << "no plan has anything to take over";
}

INSTANTIATE_TEST_SUITE_P(Scheduler, LeavesOut,
                         testing::Values(Trouble::kNone, Trouble::kLost, Trouble::kLeaving,
                                         Trouble::kJoining));

}  // namespace
}  // namespace systole::pengine
