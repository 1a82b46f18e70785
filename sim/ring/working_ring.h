// WorkingRing: a simulated ring whose members all send all the time, and what nothing from outside may change
// of it.
#pragma once

#include <gtest/gtest.h>

#include "sim/ring/ring_cluster.h"

namespace systole::sim {

class WorkingRing : public ::testing::Test {
 protected:
  // Hosts for `all`; the first ones of them begin with `config`.
  void build(const membership::ClusterConfig& all, const membership::ClusterConfig& config) {
    cluster = std::make_unique<RingCluster>(*world, all.nodes.size(), all, Logger());
    cluster->set_config(config);
    for (std::size_t i = 0; i < config.nodes.size(); ++i) ASSERT_TRUE(cluster->start(i));
    ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3))) << cluster->describe();
    work(Seconds(1));
  }
  void begin(std::uint64_t seed) {
    cluster.reset();
    world = std::make_unique<World>(seed);
  }
  void work(Duration span) {
    for (const Time end = world->now() + span; world->now() < end; world->run_for(Milliseconds(2))) {
      for (std::size_t i = 0; i < cluster->size(); ++i) {
        if (cluster->running(i)) cluster->send(i, 300, false);
      }
    }
  }
  void expect_promises() {
    world->run_for(Milliseconds(500));
    cluster->checker().finish();
    for (const std::string& violation : cluster->checker().violations()) ADD_FAILURE() << violation;
  }
  void expect_undisturbed(const std::optional<membership::View>& view) {
    expect_promises();
    for (std::size_t i = 0; i < cluster->size(); ++i) {
      if (!cluster->running(i)) continue;
      EXPECT_EQ(cluster->view(i), view);
      EXPECT_EQ(cluster->ring(i).status().counters.token_losses, 0U);
      EXPECT_EQ(cluster->self_delivered(i), cluster->sent(i));
    }
  }
  std::unique_ptr<World> world = std::make_unique<World>(5);
  std::unique_ptr<RingCluster> cluster;
};

}  // namespace systole::sim
