// The checker of orders, told what a DC orders for a remote node, what arrives there, and what agents do.
#include <gtest/gtest.h>

#include "controller/actions.h"
#include "controller/bus.h"
#include "controller/remote.pb.h"
#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

class RemoteOrders : public testing::Test {
 protected:
  RemoteOrders() { world_.run_for(Seconds(10)); }

  // The DC's order reaches the holder of the connection. Returns what the holder is to pass on.
  std::string order(const std::string& task) {
    Cluster::Machine& dc = cluster_.machine("n1");
    controller::wire::Message message;
    controller::wire::ActionBatch& batch = *message.mutable_actions();
    batch.set_view_sequence(dc.view.id.sequence);
    batch.set_view_representative(raw(dc.view.id.representative));
    controller::wire::Action& action = *batch.add_remote_actions();
    action.set_id(++actions_);
    action.set_node(raw(dc.id));
    action.set_node_name("far");
    action.set_resource("web");
    action.set_task(task);
    action.set_digest("same");
    const std::string bytes =
        static_cast<char>(controller::Channel::kController) + message.SerializeAsString();
    checker_->on_message(dc, dc.id, as_bytes(bytes));

    controller::wire::ToRemote passed_on;
    controller::wire::ToRemote::Order& order = *passed_on.mutable_orders()->add_orders();
    *order.mutable_action() = action;
    order.set_transition_key(controller::transition_key(action, 0, ""));
    return passed_on.SerializeAsString();
  }
  void arrive(const std::string& message) { checker_->on_remote_message("far", message); }
  // Runs the agent, and returns whether the checker has objected so far.
  bool is_stale(const std::string& task) {
    using EventKind = ClusterWorld::Event::Kind;
    for (const EventKind kind : {EventKind::kAgentRuns, EventKind::kAgentEnds})
      checker_->happened({.kind = kind, .node = "far", .resource = "web", .action = task});
    return bench_.violation.starts_with("S5 stale orders");
  }

  World world_{1};
  Workload workload_ = draw_cluster(1, 1, {});
  Cluster cluster_{world_, {.nodes = 1, .cib = workload_.cib, .remotes = {{"far", ""}}}};
  Bench bench_{cluster_, workload_, "", {}};
  std::unique_ptr<Checker> checker_ = check_orders(bench_);
  int actions_ = 0;
};

TEST_F(RemoteOrders, AStartMayRunWhileItsStopIsStillUnderWay) {
  arrive(order("start"));
  const std::string stop = order("stop");
  EXPECT_FALSE(is_stale("start"));
  arrive(stop);
  EXPECT_FALSE(is_stale("stop"));
}

TEST_F(RemoteOrders, AStartIsStaleOnceTheNodeHasItsStop) {
  arrive(order("start"));
  arrive(order("stop"));
  EXPECT_FALSE(is_stale("stop"));
  EXPECT_TRUE(is_stale("start"));
}

TEST_F(RemoteOrders, APromotionIsStaleOnceTheNodeHasItsDemotion) {
  arrive(order("promote"));
  arrive(order("demote"));
  EXPECT_TRUE(is_stale("promote"));
}

TEST_F(RemoteOrders, AnOrderThatArrivesTwiceRunsOnce) {
  const std::string start = order("start");
  arrive(start);
  EXPECT_FALSE(is_stale("start"));
  arrive(start);
  EXPECT_TRUE(is_stale("start"));
}

}  // namespace
}  // namespace systole::sim
