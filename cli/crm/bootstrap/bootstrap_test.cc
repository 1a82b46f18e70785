#include <gmock/gmock.h>

#include "admin/session/environment_files.h"
#include "cli/crm/bootstrap/fake_site.h"

namespace systole::crm::bootstrap {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using CommandWords = std::vector<std::string>;

const CommandWords kInitWords{"init", "-y", "-n", "web"}, kJoinWords{"join", "-y", "-c", "n1"};
const CommandWords kCorosyncWords{"init", "-y", "--provider", "corosync"};
const std::string kSampleConf = "nodelist {\nnode {\nname: node1\nnodeid: 1\nring0_addr: 127.0.0.1\n}\n}\n";

// A cluster of the first `size` machines. The others have Debian's sample file and the state of an old
// cluster.
void form_cluster(FakeSite& site, int size, bool corosync = false) {
  for (auto& [name, machine] : site.machines) {
    if (corosync) {
      machine.units[kCorosyncUnit] = {.installed = true, .enabled = true, .active = true};
      machine.corosync_conf = kSampleConf;
    }
    machine.files[kFakeConf] = kSampleConf;
    machine.files[kFakeKey + ".next"] = "foreign key";
    machine.state.insert("foreign-journal");
  }
  for (int number = 1; number <= size; ++number)
    ASSERT_EQ(site.run(fmt::format("n{}", number), number > 1 ? kJoinWords
                                                   : corosync ? kCorosyncWords
                                                              : kInitWords),
              "");
  site.output.clear();
}

// All of `names` run, in one ring, with the same file, which lists just them.
void expect_cluster(FakeSite& site, const CommandWords& names) {
  for (auto& [name, machine] : site.machines) {
    const bool wanted = std::ranges::count(names, name) > 0;
    ASSERT_EQ(machine.loaded.has_value(), wanted) << name;
    EXPECT_EQ(machine.units[kUnit].enabled, wanted) << name;
    const bool over_corosync = wanted && machine.loaded->over_corosync();
    EXPECT_EQ(machine.files.contains(kCorosyncRequirement), over_corosync) << name;
    if (machine.corosync_conf != kSampleConf) {
      EXPECT_EQ(machine.corosync_conf, over_corosync ? machine.loaded->text() : "") << name;
    }
    if (!wanted) continue;
    EXPECT_EQ(site.members_with(machine), names);
    EXPECT_FALSE(machine.files.contains(kFakeKey + ".next"));
    EXPECT_EQ(site.cib_nodes[machine.loaded_key], std::set(names.begin(), names.end()));
    EXPECT_EQ(machine.loaded->text(), site.machines[names.front()].files[kFakeConf]);
    EXPECT_EQ(machine.loaded->text(), machine.files[kFakeConf]);
    EXPECT_EQ(machine.loaded->config().nodes.size(), names.size());
    EXPECT_EQ(machine.loaded->config().quorum.two_node, names.size() == 2);
  }
}

class BootstrapTest : public testing::Test {
 protected:
  // The command must fail with `message` and change nothing.
  void expect_refusal(const std::string& where, const CommandWords& words, const std::string& message) {
    const std::string before = site.snapshot();
    EXPECT_THAT(site.run(where, words), HasSubstr(message));
    EXPECT_EQ(site.snapshot(), before);
  }
  void power_off(const std::string& name) {
    site.machines[name].loaded.reset();
    site.machines[name].units[kUnit] = {.installed = true};
    site.machines[name].reachable = false;
  }

  FakeSite site;
};

TEST_F(BootstrapTest, GrowsToThreeNodesAndShrinksToNone) {
  form_cluster(site, 2);
  expect_cluster(site, {"n1", "n2"});
  ASSERT_EQ(site.run("n3", {"join", "-y", "-c", "n2"}), "");
  expect_cluster(site, {"n1", "n2", "n3"});
  EXPECT_THAT(site.machines["n3"].files[kFakeConf], Not(HasSubstr("token")));
  ASSERT_EQ(site.run("n2", {"remove", "-y", "-c", "10.0.0.1"}), "");
  expect_cluster(site, {"n2", "n3"});
  EXPECT_FALSE(site.machines["n1"].files.contains(kFakeKey));
  ASSERT_EQ(site.run("n3", {"remove", "-F", "n3"}), "");
  expect_cluster(site, {"n2"});
  ASSERT_EQ(site.run("n2", {"remove", "-F", "n2"}), "");
  expect_cluster(site, {});
  EXPECT_EQ(site.run("n2", {"remove", "-F", "n2"}), "");
}

TEST_F(BootstrapTest, AStopOfAllNodesEndsTheVotesOfCorosyncUnlessItIsNeeded) {
  form_cluster(site, 3, true);
  const auto voters_after_stop = [&](const char* nodes) {
    EXPECT_EQ(site.run("n1", {"stop", nodes}), "");
    int voters = 0;
    for (const char* name : {"n1", "n2", "n3"})
      voters += site.machines[name].units[kCorosyncUnit].active ? 1 : 0;
    return voters;
  };
  EXPECT_EQ(voters_after_stop("n3"), 3);
  const FakeMachine plain = site.machines["n3"];
  const std::function<void(FakeMachine&)> needs[] = {
      [](FakeMachine& m) { m.units["sbd.service"].active = true; },
      [](FakeMachine& m) { m.units["corosync-qdevice.service"].active = true; },
      [](FakeMachine& m) { m.files["/run/dlm_controld/dlm_controld.pid"] = "1"; },
      [](FakeMachine& m) { m.files.erase(kCorosyncRequirement); }};
  for (const auto& need : needs) {
    need(site.machines["n3"]);
    EXPECT_EQ(voters_after_stop("--all"), 3);
    EXPECT_THAT(site.output, HasSubstr("Corosync keeps running and voting"));
    site.machines["n3"] = plain;
  }
  EXPECT_EQ(voters_after_stop("--all"), 0);
}

TEST_F(BootstrapTest, OverCorosyncEveryNodeNeedsItAndNoOtherClusterMayUseIt) {
  expect_refusal("n1", kCorosyncWords, "Install the package corosync");
  expect_refusal("n1", {"init", "-y", "--provider", "knet"}, "use ring or corosync");
  form_cluster(site, 1, true);
  EXPECT_THAT(site.machines["n1"].files[kFakeConf], HasSubstr("crypto_cipher: aes256"));
  EXPECT_EQ(site.run("n1", {"init", "-y"}), "");
  site.machines["n2"].files.erase(kFakeConf);
  expect_refusal("n2", kJoinWords, "Corosync is running on n2 with another configuration");
  site.machines["n3"].units["pacemaker.service"].active = true;
  expect_refusal("n3", kJoinWords, "disable --now pacemaker.service");
  ASSERT_EQ(site.run("n1", {"stop"}), "");
  site.machines["n1"].units[kCorosyncUnit].active = false;
  site.machines["n1"].files.erase(kCorosyncRequirement);
  site.run("n1", {"start"});
  EXPECT_THAT(site.output, HasSubstr("WARNING: Corosync is not running on n1"));
  ASSERT_EQ(site.run("n1", {"remove", "-F", "n1"}), "");
  EXPECT_FALSE(site.machines["n1"].units[kCorosyncUnit].enabled);
  ASSERT_EQ(site.run("n1", kInitWords), "");
  expect_refusal("n1", kCorosyncWords, "has the provider ring");
}

TEST_F(BootstrapTest, InitSaysThatResourcesWaitForAFencingDevice) {
  ASSERT_EQ(site.run("n1", {"init", "-yq"}), "");
  EXPECT_THAT(site.output, testing::StartsWith("WARNING: Fencing is enabled"));
  EXPECT_THAT(site.output, HasSubstr("resources will not start"));
  EXPECT_EQ(site.machines["n1"].loaded->config().totem.cluster_name, "hacluster");
}

TEST_F(BootstrapTest, JoiningNodesGetAnAddressOnEachLink) {
  ASSERT_EQ(site.run("n1", {"init", "-y", "-i", "eth1", "-i", "eth0", "-N", "n1", "-N", "root@n2"}), "");
  EXPECT_THAT(site.machines["n1"].loaded->config().find("n2")->addresses,
              ElementsAre("10.0.1.2", "10.0.0.2"));
  expect_refusal("n3", {"join", "-y", "-c", "n1", "-i", "eth0"}, "has 2 links");
  expect_refusal("n3", {"join", "-y", "-c", "n1", "-i", "eth0", "-i", "eth0"}, "for two links");
  expect_refusal("n3", {"init", "-y", "-i", "eth7"}, "eth0 10.0.0.3, eth1 10.0.1.3");
  ASSERT_EQ(site.run("n3", {"init", "-yM"}), "");
  EXPECT_THAT(site.machines["n3"].loaded->config().nodes[0].addresses, ElementsAre("10.0.0.3", "10.0.1.3"));
}

TEST_F(BootstrapTest, ANodeJoinsAClusterWhoseLinkZeroWasRemoved) {
  form_cluster(site, 1);
  std::string& text = site.machines["n1"].files[kFakeConf];
  text.replace(text.find("ring0"), 5, "ring1");
  site.machines["n1"].loaded = ConfFile::parse(text).value();
  ASSERT_EQ(site.run("n2", kJoinWords), "");
  EXPECT_THAT(site.output, HasSubstr("Adding n2 (10.0.0.2) to cluster"));
  EXPECT_THAT(site.machines["n1"].loaded->config().find("n2")->addresses, ElementsAre("", "10.0.0.2"));
  expect_refusal("n1", {"init", "-y", "-i", "eth1"}, "with the addresses 10.0.0.1.");
}

TEST_F(BootstrapTest, AnExistingClusterIsNeverReplaced) {
  form_cluster(site, 2);
  ASSERT_EQ(site.run("n3", kInitWords), "");
  expect_refusal("n1", {"init", "-y", "-n", "other"}, "already a node of cluster \"web\"");
  expect_refusal("n1", {"init", "-y", "-i", "eth1"}, "already configured with the addresses 10.0.0.1");
  expect_refusal("n3", kJoinWords, "with another key");
  site.machines["n4"].files[kFakeConf] = "totem {";
  expect_refusal("n4", kInitWords, "is not valid");
}

TEST_F(BootstrapTest, NothingChangesWithoutConsent) {
  form_cluster(site, 2);
  expect_refusal("n3", {"init"}, "Cancelled");
  expect_refusal("n3", {"join", "-c", "n1"}, "Cancelled");
  expect_refusal("n1", {"remove", "n2"}, "Cancelled");
  expect_refusal("n1", {"remove", "-y", "n1"}, "--force");
}

TEST_F(BootstrapTest, JoinChecksTheHostFirst) {
  form_cluster(site, 2);
  site.cib.units = {{"web", "nginx", false}};
  const FakeMachine clean = site.machines["n3"];
  const std::pair<void (*)(FakeMachine&), const char*> cases[] = {
      {[](FakeMachine& m) { m.facts.name = "localhost"; }, "hostnamectl"},
      {[](FakeMachine& m) { m.facts.name = "a\n}"; }, "cannot be a node name"},
      {[](FakeMachine& m) { m.facts.name = "n2"; }, "already has a node named n2"},
      {[](FakeMachine& m) { m.facts.root = false; }, "as root"},
      {[](FakeMachine& m) { m.facts.systemd = false; }, "systemd does not run"},
      {[](FakeMachine& m) { m.units[kUnit].installed = false; }, "missing or masked"},
      {[](FakeMachine& m) { m.units["corosync.service"].enabled = true; }, "disable --now corosync.service"},
      {[](FakeMachine& m) { m.units["pacemaker.service"].active = true; }, "disable --now pacemaker.service"},
      {[](FakeMachine& m) { m.units["nginx"].enabled = true; }, "systemctl disable nginx"},
      {[](FakeMachine& m) { m.units["nginx"].active = true; }, "systemctl stop nginx"},
      {[](FakeMachine& m) { m.clock_ahead_ms = -60'000; }, "differ by 60 s"},
      {[](FakeMachine& m) { m.port_taken = true; }, "port in use"},
      {[](FakeMachine& m) { m.firewalled = true; }, "from n1 to 10.0.0.3 port 5405 do not reach n3"},
      {[](FakeMachine& m) { m.locked = true; }, "another crm cluster command on n3"},
      {[](FakeMachine& m) { m.crashes = true; }, "the daemon's last words\nAll changes were undone"},
      {[](FakeMachine& m) { m.isolated = true; }, "open in both directions"},
  };
  for (const auto& [spoil, message] : cases) {
    spoil(site.machines["n3"] = clean);
    expect_refusal("n3", kJoinWords, message);
  }
  (site.machines["n3"] = clean).clock_ahead_ms = 60'000;
  EXPECT_EQ(site.run("n3", kJoinWords, true), "");
  EXPECT_THAT(site.output, HasSubstr("WARNING: The clocks of n1 and n3 differ"));
}

TEST_F(BootstrapTest, InitAndJoinSayWhatToOpenIfFirewalldIsActive) {
  const auto advice = [](const std::string& node) {
    return testing::ContainsRegex("firewalld is active on " + node +
                                  ".*--permanent --add-service=systole &&");
  };
  for (const char* node : {"n1", "n3"}) site.machines[node].units["firewalld.service"].active = true;
  EXPECT_EQ(site.run("n1", {"init", "-y"}), "");
  EXPECT_THAT(site.output, advice("n1"));
  EXPECT_EQ(site.run("n2", kJoinWords), "");
  EXPECT_THAT(site.output, Not(advice("n2")));
  site.machines["n3"].firewalled = true;
  EXPECT_THAT(site.run("n3", kJoinWords), HasSubstr("do not reach n3"));
  EXPECT_THAT(site.output, advice("n3"));
}

TEST_F(BootstrapTest, JoinChecksTheClusterFirst) {
  form_cluster(site, 3);
  const std::string conf = site.machines["n1"].files[kFakeConf];
  site.machines["n2"].files[kFakeConf] += "# edited\n";
  expect_refusal("n4", kJoinWords, "differs between n1 and n2");
  site.machines["n2"].files[kFakeConf] = conf;
  site.machines["n1"].files[kFakeConf] += "# edited\n";
  expect_refusal("n4", kJoinWords, "has not loaded");
  site.machines["n1"].files[kFakeConf] = conf;
  power_off("n3");
  expect_refusal("n4", kJoinWords, "Node n3 is offline");
  expect_refusal("n4", {"join", "-y", "-c", "n4"}, "is this host");
}

TEST_F(BootstrapTest, ASecondNodeMustWaitForTheFirst) {
  form_cluster(site, 1);
  FakeMachine& first = site.machines["n1"];
  first.loaded = ConfFile::parse(first.files[kFakeConf] += "quorum {\nwait_for_all: 0\n}\n").value();
  expect_refusal("n2", kJoinWords, "would have quorum on its own");
}

TEST_F(BootstrapTest, AReinstalledNodeJoinsUnderItsOldEntry) {
  form_cluster(site, 3);
  site.machines["n2"] = FakeSite().machines["n2"];
  const std::string conf = site.machines["n1"].files[kFakeConf];
  ASSERT_EQ(site.run("n2", kJoinWords), "");
  expect_cluster(site, {"n1", "n2", "n3"});
  EXPECT_EQ(site.machines["n2"].files[kFakeConf], conf);
}

TEST_F(BootstrapTest, ANodeThatMayStillRunResourcesIsNotRemoved) {
  form_cluster(site, 3);
  site.busy = {"n3"};
  expect_refusal("n1", {"remove", "-F", "n3"}, "still active on n3");
  site.busy.clear();
  site.machines["n3"].reachable = false;
  expect_refusal("n1", {"remove", "-F", "n3"}, "Cannot log in to n3");
  power_off("n3");
  site.lost = {"n3"};
  expect_refusal("n1", {"remove", "-F", "n3"}, "stonith_admin --confirm n3");
  site.lost.clear();
  expect_refusal("n1", {"remove", "-y", "n3"}, "crm --force");
  ASSERT_EQ(site.run("n1", {"remove", "-F", "n3"}), "");
  expect_cluster(site, {"n1", "n2"});
  site.machines["n3"].reachable = true;
  ASSERT_EQ(site.run("n3", {"remove", "-F", "n3"}), "");
  EXPECT_FALSE(site.machines["n3"].files.contains(kFakeConf));
}

TEST_F(BootstrapTest, DeadNodesAreRemovedOnceTheAdministratorHasRestoredQuorum) {
  form_cluster(site, 3);
  power_off("n2");
  power_off("n3");
  expect_refusal("n1", {"remove", "-F", "n2", "n3"}, "corosync-quorumtool -e 1");
  site.expected_votes = 1;
  ASSERT_EQ(site.run("n1", {"remove", "-F", "n2", "n3"}), "");
  expect_cluster(site, {"n1"});
}

TEST_F(BootstrapTest, AStartWaitsOutTheDelayAfterABoot) {
  form_cluster(site, 3);
  ASSERT_EQ(site.run("n1", {"stop"}), "");
  site.machines["n1"].files[cli::kSbdSettings] = "SBD_DELAY_START=300\n";
  site.machines["n1"].absent_until = site.now() + Seconds(300);
  EXPECT_EQ(site.run("n1", {"start"}), "");
}

TEST_F(BootstrapTest, StopsAndStartsNodes) {
  form_cluster(site, 3);
  ASSERT_EQ(site.run("n1", {"stop", "n2", "n3"}), "");
  EXPECT_THAT(site.output, HasSubstr("checked 2 nodes for lost quorum"));
  EXPECT_THAT(site.members_with(site.machines["n1"]), ElementsAre("n1"));
  ASSERT_EQ(site.run("n2", {"stop", "--all"}), "");
  EXPECT_FALSE(site.machines["n1"].loaded);
  site.machines["n3"].reachable = false;
  expect_refusal("n1", {"start", "--all"}, "To leave n3 out");
  site.machines["n3"].reachable = true;
  const std::string key = std::exchange(site.machines["n3"].files[kFakeKey], "old");
  expect_refusal("n1", {"start", "--all"}, "authkey differs between n1 and n3");
  site.machines["n3"].files[kFakeKey] = key;
  site.machines["n3"].units["corosync.service"].enabled = true;
  ASSERT_EQ(site.run("n3", {"start"}), "");
  EXPECT_THAT(site.output, HasSubstr("WARNING: Another cluster stack starts at boot on n3"));
  EXPECT_THAT(site.output, HasSubstr("n3 has no quorum yet"));
  site.cib.units = {{"web", "nginx", false}};
  site.machines["n2"].units["nginx"].enabled = true;
  for (const char* verb : {"start", "start", "restart", "disable", "enable"})
    ASSERT_EQ(site.run("n2", {verb, "--all"}), "") << verb;
  EXPECT_THAT(site.output, HasSubstr("WARNING: nginx starts at boot on n2"));
  expect_cluster(site, {"n1", "n2", "n3"});
  site.cib.no_quorum_policy = "suicide";
  expect_refusal("n1", {"stop", "--all"}, "would be fenced");
  expect_refusal("n1", {"stop", "n9"}, "n9 is not a node");
  expect_refusal("n1", {"stop", "--all", "n2"}, "not both");
}

TEST_F(BootstrapTest, WhatIsNotImplementedIsRefusedByName) {
  expect_refusal("n1", {"init", "-y", "-o", "/dev/sdb"}, "-o/--ocfs2-device is not supported");
  expect_refusal("n1", {"init", "-y", "-A", "10.0.0.9"}, "IPaddr2");
  expect_refusal("n1", {"init", "-y", "csync2"}, "Stage csync2 is not supported");
  expect_refusal("n1", {"init", "-y", "web"}, "Unexpected argument");
  expect_refusal("n1", {"init", "-y", "-n", "a\ntoken: 1"}, "Invalid cluster name");
  expect_refusal("n1", {"join", "-y"}, "-c HOST");
}

struct BootstrapCase {
  const char* name;
  int size;  // Of the cluster before.
  std::string where;
  CommandWords words, after;
  bool corosync = false;
};

std::ostream& operator<<(std::ostream& out, const BootstrapCase& each) { return out << each.name; }

class BootstrapFaultTest : public testing::TestWithParam<BootstrapCase> {
 protected:
  // Runs the command once for each of its host calls, with that call failing.
  static void for_each_failure(FakeSite::Fault fault,
                               const std::function<void(FakeSite&, const std::string&)>& check) {
    FakeSite formed;
    form_cluster(formed, GetParam().size, GetParam().corosync);
    const std::string before = formed.snapshot();
    for (int call = 0; !HasFailure(); ++call) {
      SCOPED_TRACE(fmt::format("call {} fails", call));
      FakeSite site = formed;
      site.fault = fault;
      site.failing_call = call;
      const std::string error = site.run(GetParam().where, GetParam().words);
      if (site.calls <= call) break;
      site.failing_call = -1;
      if (!error.empty()) check(site, before);
      if (error.empty()) expect_cluster(site, GetParam().after);
    }
  }
  static void expect_undone(FakeSite& site, const std::string& before) { EXPECT_EQ(site.snapshot(), before); }
};

TEST_P(BootstrapFaultTest, ASecondRunChangesNothing) {
  FakeSite site;
  form_cluster(site, GetParam().size, GetParam().corosync);
  ASSERT_EQ(site.run(GetParam().where, GetParam().words), "");
  expect_cluster(site, GetParam().after);
  const std::string after = site.snapshot();
  EXPECT_EQ(site.run(GetParam().where, GetParam().words), "");
  EXPECT_EQ(site.snapshot(), after);
}

TEST_P(BootstrapFaultTest, AnyFailedCallIsUndone) {
  for_each_failure(FakeSite::Fault::kRefused, expect_undone);
}

TEST_P(BootstrapFaultTest, AnyLostReplyIsUndone) {
  for_each_failure(FakeSite::Fault::kReplyLost, expect_undone);
}

TEST_P(BootstrapFaultTest, AKilledCommandCanBeRunAgain) {
  for_each_failure(FakeSite::Fault::kKilled, [](FakeSite& site, const std::string&) {
    EXPECT_EQ(site.run(GetParam().where, GetParam().words), "");
    // A node that has given up its corosync.conf no longer knows whose CIB still lists it.
    if (std::string_view(GetParam().name) == "RemoveSelf") {
      EXPECT_EQ(site.run("n1", GetParam().words), "");
    }
    expect_cluster(site, GetParam().after);
  });
}

TEST_P(BootstrapFaultTest, AnInterruptIsUndone) {
  FakeSite formed;
  form_cluster(formed, GetParam().size, GetParam().corosync);
  for (int checks = 0;; ++checks) {
    FakeSite site = formed;
    site.interrupt_in = checks;
    const std::string error = site.run(GetParam().where, GetParam().words);
    if (error.empty()) {
      EXPECT_GT(checks, 0);
      break;
    }
    ASSERT_THAT(error, HasSubstr("Interrupted"));
    expect_undone(site, formed.snapshot());
  }
}

INSTANTIATE_TEST_SUITE_P(
    Commands, BootstrapFaultTest,
    testing::Values(BootstrapCase{"Init", 0, "n1", kInitWords, {"n1"}},
                    BootstrapCase{
                        "InitThree", 0, "n1", {"init", "-y", "-N", "n2", "-N", "n3"}, {"n1", "n2", "n3"}},
                    BootstrapCase{"JoinSecond", 1, "n2", kJoinWords, {"n1", "n2"}},
                    BootstrapCase{"JoinThird", 2, "n3", kJoinWords, {"n1", "n2", "n3"}},
                    BootstrapCase{"RemoveThird", 3, "n1", {"remove", "-y", "n3"}, {"n1", "n2"}},
                    BootstrapCase{"RemoveFirst", 2, "n2", {"remove", "-y", "n1"}, {"n2"}},
                    BootstrapCase{"RemoveSelf", 3, "n2", {"remove", "-F", "n2"}, {"n1", "n3"}},
                    BootstrapCase{"RemoveLast", 1, "n1", {"remove", "-F", "n1"}, {}},
                    BootstrapCase{"InitOverCorosync", 0, "n1", kCorosyncWords, {"n1"}, true},
                    BootstrapCase{"JoinOverCorosync", 2, "n3", kJoinWords, {"n1", "n2", "n3"}, true},
                    BootstrapCase{"RemoveOverCorosync", 3, "n1", {"remove", "-y", "n3"}, {"n1", "n2"}, true}),
    testing::PrintToStringParamName());

TEST(AddRemote, SharesOneKeyAndCanBeRepeated) {
  FakeSite site;
  form_cluster(site, 2);
  ASSERT_EQ(site.run("n2", {"add-remote", "-y", "-n", "far", "n3"}), "");
  const std::string once = site.snapshot(), key = site.machines["n1"].files[lrmd::kRemoteKeyPath];
  EXPECT_EQ(site.run("n1", {"add-remote", "-y", "-n", "far", "n3"}), "");
  EXPECT_EQ(site.snapshot(), once);
  EXPECT_THAT(site.run("n1", {"add-remote", "-y", "-n", "far", "n4"}),
              HasSubstr("is configured for port 3121 of n3"));
  EXPECT_EQ(site.snapshot(), once);
  EXPECT_EQ(site.run("n1", {"add-remote", "-y", "n4"}), "");
  EXPECT_EQ(site.machines["n2"].files[lrmd::kRemoteKeyPath], key);
  EXPECT_THAT(site.connections, ElementsAre(testing::Pair("far", "n3"), testing::Pair("n4", "n4")));
  EXPECT_THAT(site.run("n1", {"add-remote", "-y", "n3"}), HasSubstr("runs on n3 with another key"));
}

TEST(AddRemote, ARefusalLeavesEverythingAsItWas) {
  FakeSite site;
  form_cluster(site, 2);
  const std::string before = site.snapshot();
  site.machines["n3"].firewalled = true;
  site.machines["n4"].units["pacemaker_remote.service"].active = true;
  EXPECT_THAT(site.run("n1", {"add-remote", "-y", "n3"}), HasSubstr("Open TCP port 3121"));
  EXPECT_THAT(site.run("n1", {"add-remote", "-y", "n4"}), HasSubstr("pacemaker_remote.service is in use"));
  EXPECT_THAT(site.run("n1", {"add-remote", "-y", "n2"}), HasSubstr("is a member"));
  EXPECT_EQ(site.snapshot(), before);
  EXPECT_TRUE(site.connections.empty());
}

}  // namespace
}  // namespace systole::crm::bootstrap
