// The cause of a request, and who asked for it, as every member learns them.
#include "stonith/messages.h"
#include "stonith/testing/test_cluster.h"

namespace systole::stonith {
namespace {

class FencingCauses : public testing::Test {
 protected:
  Request request_for(FenceCause cause, const char* asked_on) {
    Request request = c.request("n3");
    request.cause = std::move(cause);
    request.requester = {.program = "controller", .node = asked_on};
    request.origin = origin_text(request.requester);
    return request;
  }
  const Outcome& last_on(unsigned node) {
    return c.nodes.at(node)->outcomes.at(c.nodes.at(node)->outcomes.size() - 1);
  }

  const FenceCause failed_stop{FenceCause::Kind::kStopFailed, "fs"};
  TestCluster c{5, device("pdu", {{"pcmk_host_list", "n1 n2 n3 n4 n5"}})};
};

TEST_F(FencingCauses, EveryMemberKnowsThemWhileTheRequestIsOpenAndAfterwards) {
  c.plant.devices["pdu"].late = Seconds(3);
  c.fence(2, request_for(failed_stop, "n2"));
  c.time.run(Seconds(1));
  EXPECT_EQ(c.nodes[4]->fencer->open_requests().at(0).request.cause, failed_stop);
  c.time.run(Seconds(10));
  for (const unsigned node : {1U, 2U, 4U}) {
    EXPECT_TRUE(last_on(node).succeeded && !last_on(node).withdrawn);
    EXPECT_EQ(last_on(node).request.cause, failed_stop);
    EXPECT_EQ(last_on(node).request.requester.node, "n2");
  }
}

TEST_F(FencingCauses, TheFirstCauseStaysWhenTheTargetThatAskedDiesOfTheOrder) {
  c.plant.devices["pdu"].late = Seconds(3);
  c.fence(3, request_for(failed_stop, "n3"));
  c.time.run(Seconds(1));
  c.view({1, 2, 4, 5});
  c.fence(2, request_for({FenceCause::Kind::kNodeLost}, "n2"));
  c.time.run(Seconds(10));
  ASSERT_EQ(c.answers.size(), 1U);
  EXPECT_TRUE(last_on(4).succeeded);
  EXPECT_EQ(last_on(4).request.cause, failed_stop);
  EXPECT_EQ(last_on(4).request.origin, "controller on n3");
}

TEST_F(FencingCauses, ARequestIsWithdrawnWithTheMajorityButNotByAFailingDevice) {
  c.plant.devices["pdu"].fails = 1000;
  c.view({1, 2, 4, 5});
  c.fence(2, request_for({FenceCause::Kind::kNodeLost}, "n2"));
  c.time.run(Seconds(60));
  EXPECT_FALSE(last_on(1).succeeded || last_on(1).withdrawn);
  c.plant.devices["pdu"].hangs = true;
  c.fence(2, request_for({FenceCause::Kind::kNodeLost}, "n2"));
  c.time.run(Milliseconds(50));
  c.view({1, 2});
  c.time.run(Seconds(1));
  EXPECT_TRUE(last_on(1).withdrawn && !last_on(1).called_off);
}

TEST_F(FencingCauses, AnOlderExecutorsEndOfAnotherRequestGetsNoCause) {
  const RequestId id{c.nodes[2]->life, 7};
  const Request second = request_for({FenceCause::Kind::kNodeLost}, "n2");
  c.deliver(2, encode(Background{id, second.origin, second.cause, second.requester}));
  c.deliver(1, encode(Ended{id, {c.request("n3"), true, "pdu", "n1"}}));
  EXPECT_FALSE(last_on(4).request.cause.known());
}

}  // namespace
}  // namespace systole::stonith
