// What the log and the status say of frames that were refused.
#include "membership/transport/refusals.h"

#include <gmock/gmock.h>

namespace systole::membership {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr NodeLife life(std::uint32_t id, std::uint64_t incarnation = 1) {
  return {NodeId{id}, Incarnation{incarnation}};
}

class RefusalsTest : public ::testing::Test, protected Clock {
 protected:
  RefusalsTest() {
    refusals.set_nodes({{NodeId{1}, "n1", {"10.0.0.1", "10.1.0.1"}},
                        {NodeId{2}, "n2", {"10.0.0.2", "10.1.0.2"}},
                        {NodeId{3}, "n3", {"10.0.0.3", "10.1.0.3"}}});
    refusals.set_members({life(1), life(2), life(3)});
  }
  Time now() const override { return at; }
  WallTime wall() const override { return {}; }

  // What the log says of a frame that claims to be of node `id`.
  std::vector<std::string> comes(Refusal refusal, const std::string& from, std::uint32_t id,
                                 std::size_t link = 0) {
    log.clear();
    Opener::Opened opened;
    opened.refusal = refusal;
    opened.from.node = NodeId{id};
    refusals.refused(opened, {from, 5405}, link, 0);
    return log;
  }
  std::vector<std::string> senders() const {
    RingStatus status;
    refusals.add_to(status);
    std::vector<std::string> list;
    for (const auto& each : status.refused) list.push_back(each.sender);
    return list;
  }

  Time at{Seconds(100)};
  std::vector<std::string> log;
  Refusals refusals{Logger([this](Level, auto, auto text) { log.emplace_back(text); }, "ring"), *this,
                    NodeId{1}};
};

TEST_F(RefusalsTest, StrangersDoNotSilenceWhatIsSaidOfNodes) {
  std::size_t lines = 0;
  for (unsigned i = 0; i < 5000; ++i)
    lines += comes(Refusal::kMalformed, fmt::format("10.9.{}.{}", i / 250, i % 250), 0).size();
  EXPECT_EQ(lines, Refusals::kMaxStrangers + 1);
  EXPECT_THAT(senders(), SizeIs(Refusals::kMaxStrangers + 1));
  EXPECT_THAT(comes(Refusal::kKey, "10.0.0.3", 3),
              ElementsAre(HasSubstr("node 3 (n3, 10.0.0.3) uses a different")));
  EXPECT_THAT(comes(Refusal::kKey, "10.0.9.9", 2),
              ElementsAre(HasSubstr("node 2 (n2, 10.0.9.9) uses a different")));
  at += Refusals::kForgotten + Seconds(1);
  EXPECT_THAT(senders(), IsEmpty());
  EXPECT_THAT(comes(Refusal::kMalformed, "10.9.99.1", 0), SizeIs(1));
}

TEST_F(RefusalsTest, ANodesTroubleIsToldOnceForAllItsLinks) {
  EXPECT_THAT(comes(Refusal::kKey, "10.0.0.3", 3, 0), SizeIs(1));
  EXPECT_THAT(comes(Refusal::kKey, "10.1.0.3", 3, 1), IsEmpty());
  EXPECT_THAT(comes(Refusal::kCluster, "10.1.0.3", 3, 1), SizeIs(1)) << "another trouble";
}

TEST_F(RefusalsTest, ItIsToldAgainOnceTheNodeWasBackOrAfterAGoodWhile) {
  refusals.set_members({life(1), life(2)});
  EXPECT_THAT(comes(Refusal::kKey, "10.0.0.3", 3), SizeIs(1));
  refusals.set_members({life(1)});
  EXPECT_THAT(comes(Refusal::kKey, "10.0.0.3", 3), IsEmpty()) << "it has not been back";
  refusals.set_members({life(1), life(3, 2)});
  EXPECT_THAT(senders(), IsEmpty());
  refusals.set_members({life(1)});
  EXPECT_THAT(comes(Refusal::kKey, "10.0.0.3", 3), SizeIs(1));
  at += Refusals::kForgotten;
  EXPECT_THAT(comes(Refusal::kKey, "10.0.0.3", 3), IsEmpty());
  at += Refusals::kForgotten + Seconds(1);
  EXPECT_THAT(comes(Refusal::kKey, "10.0.0.3", 3), SizeIs(1));
  RingStatus status;
  refusals.add_to(status);
  EXPECT_EQ(status.counters.frames_refused_auth, 5U) << "these are of all time";
}

TEST_F(RefusalsTest, AnAbsentNodeIsKeptOutOnlyWhileItSends) {
  refusals.set_members({life(1), life(2)});
  comes(Refusal::kReplay, "10.0.0.2", 2);
  at += Seconds(1);
  comes(Refusal::kKey, "10.0.0.3", 3);
  at += Seconds(40);
  EXPECT_THAT(senders(), ElementsAre("node 3", "node 2"));
  at += Seconds(10);
  EXPECT_THAT(senders(), ElementsAre("node 2"));
  EXPECT_THAT(comes(Refusal::kKey, "10.0.0.3", 3), IsEmpty()) << "the log has told of it";
  EXPECT_THAT(senders(), ElementsAre("node 3", "node 2"));
}

// What it claims to be is what is wrong.
TEST_F(RefusalsTest, ANodeWithAnothersIdIsKnownByItsAddress) {
  EXPECT_THAT(comes(Refusal::kTwin, "10.0.0.3", 1),
              ElementsAre(HasSubstr("node 3 (n3, 10.0.0.3) uses this node's id, 1")));
  EXPECT_THAT(senders(), ElementsAre("node 3"));
  EXPECT_THAT(comes(Refusal::kTwin, "10.0.0.9", 1), ElementsAre(HasSubstr("10.0.0.9 uses this node's id")));
  EXPECT_THAT(senders(), ElementsAre("10.0.0.9", "node 3"));
  at += Seconds(1);
  EXPECT_THAT(comes(Refusal::kKey, "10.0.0.2", 2), SizeIs(1));
  EXPECT_THAT(senders(), ElementsAre("node 2", "10.0.0.9", "node 3")) << "the latest trouble comes first";
}

}  // namespace
}  // namespace systole::membership
