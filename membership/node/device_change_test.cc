// The pure parts of a change of the quorum device. sim/cluster/device_change_test.cc has whole clusters.
#include <gmock/gmock.h>

#include "membership/node/change_rules.h"
#include "membership/node/device_record.h"
#include "membership/testing/memory_files.h"

namespace systole::membership {
namespace {

// `votes`: of an arbitrator on `host`; 0: there is none.
ClusterConfig arbitrated(unsigned nodes, unsigned votes, const std::string& host = "old") {
  ClusterConfig config;
  config.totem.cluster_name = "web";
  for (unsigned id = 1; id <= nodes; ++id) config.nodes.push_back({NodeId{id}, fmt::format("n{}", id), {}});
  config.quorum.two_node = nodes == 2 && votes == 0;
  if (votes == 0) return config;
  config.quorum.device_votes = votes;
  config.quorum.device.host = host;
  return config;
}

// Bit i of `members` is node i + 1.
View view_of_bits(unsigned members) {
  View view{{7, NodeId{1}}, {}, kLevels.newest};
  for (unsigned id = 1; id <= 8; ++id)
    if ((members >> (id - 1) & 1U) != 0) view.members.push_back({NodeId{id}, Incarnation{1}});
  return view;
}

bool is_quorate_at_best(const ClusterConfig& file, const CountedDevice& counted, unsigned members) {
  QuorumJudge judge(file, {}, counted);
  ViewFacts facts;
  facts.all.seen_all = true;
  const View view = view_of_bits(members);
  judge.judge(view, facts);
  judge.set_device_vote(view.members.front().node, {.casts = true});
  return judge.again().quorate;
}

TEST(CountedDevice, NodesBetweenTwoDevicesHaveNoQuorumBesideAnyOtherPartition) {
  for (unsigned nodes = 2; nodes <= 6; ++nodes) {
    const unsigned all = (1U << nodes) - 1;
    for (unsigned pair = 0; pair < (nodes + 2) * (nodes + 2); ++pair) {
      const ClusterConfig files[] = {arbitrated(nodes, pair % (nodes + 2)),
                                     arbitrated(nodes, pair / (nodes + 2), "new")};
      const CountedDevice from = device_of(files[0]), to = device_of(files[1]), between = from.towards(to);
      for (const ClusterConfig& own : files) {
        ASSERT_TRUE(is_quorate_at_best(own, between, all));
        for (unsigned members = 1; members < all; ++members) {
          if (!is_quorate_at_best(own, between, members)) continue;
          for (const ClusterConfig& theirs : files)
            for (const CountedDevice& counted : {from, between, to})
              ASSERT_FALSE(is_quorate_at_best(theirs, counted, all & ~members)) << nodes << " " << pair;
        }
      }
    }
  }
}

TEST(CountedDevice, ReloadsThatCouldSplitTheClusterOrCostItsQuorumAreRefused) {
  using testing::HasSubstr;
  const auto problem = [](const ClusterConfig& now, const ClusterConfig& next) {
    QuorumJudge judge(now);
    judge.judge(view_of_bits((1U << now.nodes.size()) - 1), {});
    judge.set_device_vote(NodeId{1}, {.casts = true});
    judge.again();
    const auto may = may_change(now, next, judge, NodeId{1}, false);
    return may ? "" : may.error().message;
  };
  EXPECT_EQ(problem(arbitrated(2, 0), arbitrated(2, 1)), "");
  EXPECT_EQ(problem(arbitrated(4, 3), arbitrated(4, 1, "new")), "");
  EXPECT_EQ(problem(arbitrated(1, 1), arbitrated(1, 0)), "");
  EXPECT_THAT(problem(arbitrated(1, 0), arbitrated(1, 1)), HasSubstr("Add a second node first"));
  EXPECT_THAT(problem(arbitrated(2, 0), arbitrated(3, 1)), HasSubstr("one after the other"));
  EXPECT_THAT(problem(arbitrated(2, 1), arbitrated(3, 2)), HasSubstr("write  votes: 1"));
  EXPECT_THAT(problem(arbitrated(4, 1), arbitrated(4, 3)), HasSubstr("Remove the arbitrator"));
  ClusterConfig disk = arbitrated(2, 1), stale = arbitrated(2, 1);
  disk.quorum.device.model = DeviceOptions::Model::kDisk;
  stale.quorum.expected_votes = 2;
  EXPECT_THAT(problem(arbitrated(2, 0), disk), HasSubstr("a quorum disk cannot be added"));
  EXPECT_EQ(problem(disk, arbitrated(2, 1)), "");
  EXPECT_THAT(problem(arbitrated(2, 0), stale), HasSubstr("expected_votes is 2"));
}

TEST(DeviceRecord, OutranksTheFileOfItsOwnClusterOnly) {
  MemoryFiles files;
  const std::string path = "/state/quorum-device-1";
  const auto open = [&](const ClusterConfig& config) {
    return DeviceRecord::load(files, "/state", NodeId{1}, config, Logger());
  };
  const CountedDevice old{"old:5403", 1};
  EXPECT_EQ(open(arbitrated(2, 1))->found(), old);
  EXPECT_EQ(as_text(*files.read(path)), "systole-quorum-device 1\ncluster web\ndevice old:5403\nvotes 1\n");
  EXPECT_EQ(open(arbitrated(2, 0))->found(), old);
  ASSERT_TRUE(open(arbitrated(2, 0))->store({"", 3}));
  EXPECT_EQ(open(arbitrated(2, 0))->found(), (CountedDevice{"", 3}));
  ClusterConfig renamed = arbitrated(2, 1);
  renamed.totem.cluster_name = "mail";
  EXPECT_EQ(open(renamed)->found(), old);

  ASSERT_TRUE(files.write_atomic(path, as_bytes(std::string_view("systole-quorum-device 1\nclu")), 0640));
  EXPECT_TRUE(open(renamed)->found().between());
  ASSERT_TRUE(files.write_atomic(path, as_bytes(std::string_view("systole-quorum-device 2\n")), 0640));
  EXPECT_EQ(open(renamed).error().code, Errc::kUnsupported);
}

}  // namespace
}  // namespace systole::membership
