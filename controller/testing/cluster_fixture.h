// For tests: a TestCluster that has formed, and what a test may say in its ring.
#pragma once

#include <algorithm>

#include "cib/replica/wire.h"
#include "controller/bus.h"
#include "controller/messages.pb.h"
#include "controller/testing/test_cluster.h"

namespace systole::controller {

using Names = std::set<std::string>;

class ClusterTest : public testing::Test {
 protected:
  void start(unsigned nodes = 3, bool fencing = true) {
    cluster = std::make_unique<TestCluster>(nodes);
    for (unsigned i = 1; i <= nodes; ++i) cluster->boot(fmt::format("n{}", i));
    ASSERT_TRUE(cluster->settle());
    configure_fencing(fencing);
    ASSERT_TRUE(cluster->settle());
  }
  void configure_fencing(bool enabled) {
    cluster->configure(
        "crm_config",
        fmt::format(R"(<cluster_property_set id="cib-bootstrap-options">)"
                    R"(<nvpair id="s" name="stonith-enabled" value="{}"/></cluster_property_set>)",
                    enabled));
    cluster->configure(
        "resources",
        R"(<primitive id="fencing" class="stonith" type="fence_test"><instance_attributes id="fi">)"
        R"(<nvpair id="fc" name="command" value="/bin/fence %a %n"/></instance_attributes></primitive>)");
  }
  void use_the_scheduler() {
    cluster->planner = [](const cib::Document& document, WallTime now) {
      return pengine::schedule(document, {.now = now});
    };
  }
  void TearDown() override {
    if (cluster) {
      EXPECT_FALSE(cluster->twice) << "a resource was active twice";
    }
  }
  std::size_t count(const std::string& what) const {
    return static_cast<std::size_t>(std::count(cluster->ran.begin(), cluster->ran.end(), what));
  }
  // The DC n1 asks `node` for it.
  void order(unsigned node, wire::Action action) {
    const membership::View& view = cluster->node("n1").view();
    wire::Message message;
    wire::ActionBatch& batch = *message.mutable_actions();
    batch.set_view_sequence(view.id.sequence);
    batch.set_view_representative(raw(view.id.representative));
    action.set_node(node);
    action.set_resource("r");
    action.set_agent_class("ocf");
    action.set_provider("pacemaker");
    action.set_type("Dummy");
    *batch.add_actions() = std::move(action);
    multicast(static_cast<char>(Channel::kController) + message.SerializeAsString());
  }
  void agree_on_the_cib_again() {
    const Bytes message = encode(cib::ResyncMessage{{cluster->node("n1").view().id, 1}});
    multicast(static_cast<char>(Channel::kCib) + std::string("W") +
              std::string(message.begin(), message.end()));
  }
  void multicast(const std::string& text) {
    ASSERT_TRUE(cluster->node("n1").membership().multicast(Bytes(text.begin(), text.end()),
                                                           membership::Delivery::kAgreed));
  }
  std::unique_ptr<TestCluster> cluster;
};

}  // namespace systole::controller
