// For tests: a whole simulated cluster with default timers, a power switch, and services that a test names.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"

namespace systole::sim {

class ServiceCluster : public testing::Test {
 protected:
  using Names = std::vector<std::string>;
  struct Setup {
    unsigned nodes = 3;
    std::string home = "n3";  // Where the service "web" prefers to run.
    std::map<std::string, std::string> properties{};
    std::string resources{}, constraints{};
    bool newcomer = false;  // ClusterShape::newcomer
    membership::QuorumOptions quorum{};
    bool wait_for_consensus = true;
    std::uint64_t older = 0;  // ClusterShape::older
    membership::Levels before{membership::kLevels.oldest, membership::kLevels.oldest};
  };

  // All daemons have been started, and no time has passed.
  void boot(const Setup& setup) {
    const FencingSetup fencing = set_up_fencing({}, setup.nodes);
    std::string nodes, properties;
    for (unsigned i = 1; i <= setup.nodes - (setup.newcomer ? 1 : 0); ++i)
      nodes += fmt::format(R"(<node id="{0}" uname="n{0}"/>)", i);
    for (const auto& [name, value] : setup.properties) properties += pair(name, value);
    ClusterShape shape;
    shape.nodes = setup.nodes;
    shape.default_token = true;
    shape.wait_for_consensus = setup.wait_for_consensus;
    shape.older = setup.older;
    shape.before = setup.before;
    shape.newcomer = setup.newcomer;
    shape.quorum = setup.quorum;
    shape.cib = fmt::format(
        R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>)"
        R"(<crm_config><cluster_property_set id="set">{}</cluster_property_set></crm_config><nodes>{}</nodes>)"
        R"(<resources>{}{}<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources>)"
        R"(<constraints><rsc_location id="home" rsc="web" node="{}" score="10"/>{}</constraints>{})"
        R"(</configuration><status/></cib>)",
        properties, nodes, fencing.resources, setup.resources, setup.home, setup.constraints,
        fencing.topology);
    cluster_ = std::make_unique<Cluster>(world_, shape);
    real().outlets = fencing.outlets;
    real().devices["fence_sim"].most = Milliseconds(50);
    real().listen([this](const ClusterWorld::Event& event) {
      using Kind = ClusterWorld::Event::Kind;
      if (event.kind == Kind::kFenceRuns && event.action == "off") fenced_.push_back(event.node);
      if (event.kind == Kind::kAgentRuns && event.action != "monitor" && event.action != "meta-data")
        actions_.push_back(fmt::format("{} {} {}", event.action, event.resource, event.node));
    });
    world_.checker = [this](const Host*) {
      for (const auto& m : cluster_->machines()) {
        const auto holds = m->alive() ? m->node->check_invariants() : Result<void>();
        if (!holds && !HasFailure()) ADD_FAILURE() << m->name << ": " << holds.error().message;
      }
    };
  }
  // Until the cluster has long been idle.
  void run(const Setup& setup) {
    boot(setup);
    pass(Seconds(40));
    actions_.clear();
  }
  void pass(Duration time) { world_.run_for(time); }
  // How long it takes until `done`; `most` if it takes longer.
  Duration time_until(const std::function<bool()>& done, Duration most = Seconds(120)) {
    const Time began = world_.now();
    while (!done() && world_.now() - began < most) pass(Milliseconds(10));
    return world_.now() - began;
  }
  Duration time_until_fenced() {
    return time_until([this] { return !fenced_.empty(); });
  }

  ClusterWorld& real() { return cluster_->real(); }
  Cluster::Machine& machine(const std::string& name) { return cluster_->machine(name); }
  controller::Node& node(const std::string& name) { return *machine(name).node; }
  void set_property(const std::string& on, const std::string& name, const std::string& value) {
    cib::Op op;
    op.kind = cib::Op::Kind::kModify;
    op.section = "crm_config";
    op.xml = fmt::format(R"(<cluster_property_set id="set">{}</cluster_property_set>)", pair(name, value));
    op.allow_create = true;
    op.user = "root";
    node(on).cib().submit(op, [](const Result<cib::Applied>& applied) { EXPECT_TRUE(applied); });
    pass(Milliseconds(500));
  }
  // Cleanly, and until start().
  void stop(const std::string& name) {
    machine(name).awaited = true;
    node(name).shutdown();
    time_until([&] { return !machine(name).alive(); });
    pass(Seconds(1));
  }
  void start(const std::string& name) {
    machine(name).awaited = false;
    cluster_->boot(machine(name));
  }

  World world_{7};
  Names fenced_;   // Whom devices were told to switch off.
  Names actions_;  // "start web n1"
  std::unique_ptr<Cluster> cluster_;

 private:
  static std::string pair(const std::string& name, const std::string& value) {
    return fmt::format(R"(<nvpair id="{0}" name="{0}" value="{1}"/>)", name, value);
  }
};

}  // namespace systole::sim
