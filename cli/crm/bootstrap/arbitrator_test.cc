#include <gmock/gmock.h>

#include "cli/crm/bootstrap/fake_site.h"

namespace systole::crm::bootstrap {
namespace {

// n4 is the arbitrator's host, and so is n3 where it is not a node.
class BootstrapArbitrator : public testing::Test {
 protected:
  using Words = std::vector<std::string>;
  void form_pair() { ASSERT_EQ(site.run("n1", {"init", "-y", "-n", "web", "-N", "n2"}), ""); }
  std::string add(const std::string& host, const Words& more = {}) {
    Words words{"init", "qdevice", "-y", "--qnetd-hostname", host};
    words.insert(words.end(), more.begin(), more.end());
    return site.run("n1", words);
  }
  void expect_refusal(const std::function<std::string()>& command, const std::string& message) {
    const std::string before = site.snapshot();
    EXPECT_THAT(command(), testing::HasSubstr(message));
    EXPECT_EQ(site.snapshot(), before);
  }
  const membership::QuorumOptions& quorum(const std::string& node) {
    return site.machines[node].loaded.value().config().quorum;
  }
  std::string key(const std::string& node) {
    return site.machines[node].files["/etc/corosync/qdevice/net/tls/key.pem"];
  }
  FakeSite site;
};

TEST_F(BootstrapArbitrator, IsAddedReplacedAndRemovedWithTwoNodeFollowing) {
  form_pair();
  for (const std::string host : {"n4", "n3"}) {
    ASSERT_EQ(add(host), "");
    for (const char* node : {"n1", "n2"}) {
      EXPECT_EQ(quorum(node).device.host, host);
      EXPECT_EQ(quorum(node).device_votes, 1U);
      EXPECT_FALSE(quorum(node).two_node);
      EXPECT_EQ(key(node), "key.pem of " + host + "\n");
    }
    const std::string once = site.snapshot();
    EXPECT_EQ(add(host), "");
    EXPECT_EQ(site.snapshot(), once);
  }
  ASSERT_EQ(site.run("n2", {"remove", "-y", "--qdevice"}), "");
  EXPECT_FALSE(quorum("n1").device_votes);
  EXPECT_TRUE(quorum("n1").two_node);
}

TEST_F(BootstrapArbitrator, InitTakesCrmshsOptionsAndJoinCopiesTheCertificates) {
  ASSERT_EQ(site.run("n1", {"init", "-y", "--qnetd-hostname=root@n4", "--qdevice-port=5500",
                            "--qdevice-algo=lms", "--qdevice-tie-breaker=highest", "--qdevice-tls=required",
                            "--qdevice-heuristics=/bin/ping -c1 gw; /bin/true"}),
            "");
  ASSERT_EQ(site.run("n2", {"join", "-y", "-c", "n1"}), "");
  using Options = membership::DeviceOptions;
  const Options& device = quorum("n2").device;
  EXPECT_EQ(device.port, 5500);
  EXPECT_EQ(device.algorithm, Options::Algorithm::kLms);
  EXPECT_EQ(device.tie_breaker, Options::TieBreaker::kHighest);
  EXPECT_EQ(device.tls, Options::Tls::kRequired);
  EXPECT_EQ(device.heuristics.mode, Options::Heuristics::Mode::kSync);
  EXPECT_EQ(device.heuristics.commands.size(), 2U);
  EXPECT_FALSE(quorum("n2").two_node);
  EXPECT_EQ(key("n2"), "key.pem of n4\n");
  expect_refusal([&] { return site.run("n3", {"join", "-y", "-c", "n1"}); }, "crm cluster remove --qdevice");
}

TEST_F(BootstrapArbitrator, InitOfSeveralNodesGivesLmsItsVotes) {
  ASSERT_EQ(
      site.run("n1", {"init", "-y", "-N", "n2", "-N", "n3", "--qnetd-hostname=n4", "--qdevice-algo=lms"}),
      "");
  EXPECT_EQ(quorum("n3").device_votes, 2U);
}

TEST_F(BootstrapArbitrator, WhatCannotWorkIsRefusedAndChangesNothing) {
  expect_refusal([&] { return site.run("n1", {"init", "-y", "--provider=corosync", "--qnetd-hostname=n4"}); },
                 "corosync-qdevice");
  expect_refusal([&] { return site.run("n1", {"init", "-y", "--qdevice-algo=lms"}); },
                 "needs --qnetd-hostname");
  form_pair();
  expect_refusal([&] { return site.run("n1", {"init", "-y", "qdevice"}); }, "needs --qnetd-hostname");
  expect_refusal([&] { return site.run("n1", {"remove", "--qdevice", "n2"}); }, "not both");
  expect_refusal([&] { return add("n2"); }, "is a node");
  expect_refusal([&] { return add("n4\ntoken: 1"); }, "Invalid --qnetd-hostname");
  expect_refusal([&] { return add("n4", {"-N", "n3"}); }, "does not take --node");
  expect_refusal([&] { return add("n4", {"--qdevice-algo=2nodelms"}); }, "ffsplit or lms");
  expect_refusal([&] { return add("n4", {"--qdevice-tie-breaker=9"}); }, "not in the nodelist");
  expect_refusal([&] { return add("n4", {"--qdevice-heuristics=ping gw"}); }, "absolute path");
  expect_refusal([&] { return add("n4", {"--qdevice-heuristics-mode=on"}); }, "needs --qdevice-heuristics");
  site.machines["n4"].firewalled = true;
  expect_refusal([&] { return add("n4"); }, "Open TCP port 5403");
  site.machines["n3"].arbitrates = "Cluster \"web\":\n";
  expect_refusal([&] { return add("n3"); }, "already serves a cluster named web");
  site.machines["n2"].loaded.reset();
  expect_refusal([&] { return add("n3"); }, "n2 is offline");
}

TEST_F(BootstrapArbitrator, ARefusedReplacementLeavesTheDaemonsWithTheOldCertificates) {
  form_pair();
  ASSERT_EQ(add("n4"), "");
  site.machines["n3"].refuses_nodes = true;
  expect_refusal([&] { return add("n3"); }, "All changes were undone");
  EXPECT_EQ(site.machines["n2"].loaded_ca, "ca.pem of n4\n");
}

TEST_F(BootstrapArbitrator, AReplacementWhoseVoteIsLateStaysAndIsNotCalledASuccess) {
  form_pair();
  ASSERT_EQ(add("n4"), "");
  site.machines["n4"].refuses_nodes = true;
  site.machines["n3"].withholds_vote = true;
  for (int run = 0; run < 2; ++run) {
    EXPECT_THAT(add("n3"), testing::HasSubstr("The cluster keeps the arbitrator n3:5403"));
    EXPECT_EQ(site.machines["n2"].files[kFakeConf], site.machines["n2"].loaded->text());
    EXPECT_EQ(key("n2"), "key.pem of n3\n");
  }
}

TEST_F(BootstrapArbitrator, IsSetUpAgainIfAMemberGetsNoVote) {
  form_pair();
  ASSERT_EQ(add("n4"), "");
  site.machines["n4"].installation = ", reinstalled";
  ASSERT_EQ(add("n4"), "");
  for (const char* node : {"n1", "n2"})
    EXPECT_EQ(site.machines[node].loaded_ca, "ca.pem of n4, reinstalled\n");

  site.machines["n4"].arbitrates = "Cluster \"web\":\n";
  site.machines["n2"].files[kFakeCa] = site.machines["n2"].loaded_ca = "stale";
  ASSERT_EQ(add("n4"), "");
  EXPECT_EQ(site.machines["n2"].loaded_ca, "ca.pem of n4, reinstalled\n");
}

TEST_F(BootstrapArbitrator, AReplacementKeepsTheOptionsThatAreNotGiven) {
  form_pair();
  ASSERT_EQ(add("n4", {"--qdevice-port=5500", "--qdevice-algo=lms", "--qdevice-tie-breaker=highest",
                       "--qdevice-tls=required", "--qdevice-heuristics=/bin/ping -c1 gw; /bin/true"}),
            "");
  for (const char* node : {"n1", "n2"}) {
    std::string& text = site.machines[node].files[kFakeConf];
    text.insert(text.find("tls: required"), "force_ip_version: 4\n");
    site.machines[node].loaded = ConfFile::parse(text).value();
  }
  membership::DeviceOptions expected = quorum("n1").device;
  ASSERT_EQ(add("n4"), "");
  EXPECT_TRUE(quorum("n2").device == expected);
  ASSERT_EQ(add("n3", {"--qdevice-tie-breaker=lowest"}), "");
  expected.host = "n3";
  expected.port = 5403;
  expected.tie_breaker = membership::DeviceOptions::TieBreaker::kLowest;
  EXPECT_TRUE(quorum("n2").device == expected);
  ASSERT_EQ(add("n3", {"--qdevice-heuristics=/bin/false"}), "");
  EXPECT_EQ(quorum("n2").device.heuristics.commands.size(), 1U);
}

TEST_F(BootstrapArbitrator, AFailedReplacementIsUndoneAndAKilledOneCanBeRunAgain) {
  form_pair();
  ASSERT_EQ(add("n4"), "");
  const FakeSite formed = site;
  for (const auto fault : {FakeSite::Fault::kReplyLost, FakeSite::Fault::kKilled}) {
    for (int call = 0; !HasFailure(); ++call) {
      SCOPED_TRACE(call);
      site = formed;
      site.fault = fault;
      site.failing_call = call;
      const std::string error = add("n3");
      if (site.calls <= call) break;
      site.failing_call = -1;
      if (fault == FakeSite::Fault::kReplyLost && !error.empty()) {
        EXPECT_EQ(site.snapshot(), formed.snapshot());
      }
      EXPECT_EQ(add("n3"), "");
      EXPECT_EQ(quorum("n2").device.host, "n3");
      EXPECT_EQ(key("n2"), "key.pem of n3\n");
    }
  }
}

}  // namespace
}  // namespace systole::crm::bootstrap
