// The shell as people use it: lines in, text and a changed CIB out.
#include "admin/edit/merge.h"
#include "admin/edit/select.h"
#include "admin/session/host.h"
#include "cli/crm/commands/move.h"
#include "cli/crm/testing/shell_test_support.h"

namespace systole::crm {
namespace {

TEST_F(ShellTest, OneCommandCommitsAtOnce) {
  run_ok(
      "configure primitive d1 ocf:pacemaker:Dummy params fake=abc op monitor interval=10s timeout=20s meta "
      "target-role=Started");
  EXPECT_EQ(run_ok("configure show d1"),
            "primitive d1 ocf:pacemaker:Dummy \\\n\tparams fake=abc \\\n\top monitor interval=10s "
            "timeout=20s \\\n\tmeta target-role=Started\n");
}

TEST_F(ShellTest, TheSessionEveryoneKnows) {
  run_ok("configure primitive WebIP ocf:heartbeat:IPaddr2 params ip=172.16.100.1");
  run_ok("configure property no-quorum-policy=ignore");
  run_ok("configure rsc_defaults resource-stickiness=100");
  run_ok("configure primitive WebSite ocf:heartbeat:Dummy");
  run_ok("configure colocation website-with-ip INFINITY: WebSite WebIP");
  run_ok("configure order httpd-after-ip mandatory: WebIP WebSite");
  run_ok("configure location prefer_node WebSite 200: node1");
  EXPECT_EQ(run_ok("configure show"),
            "node 1: node1\nnode 2: node2\nprimitive WebIP IPaddr2 \\\n\tparams ip=172.16.100.1\nprimitive "
            "WebSite Dummy\n"
            "location prefer_node WebSite 200: node1\ncolocation website-with-ip inf: WebSite WebIP\n"
            "order httpd-after-ip Mandatory: WebIP WebSite\n"
            "property cib-bootstrap-options: \\\n\tstonith-enabled=false \\\n\tno-quorum-policy=ignore\n"
            "rsc_defaults rsc-options: \\\n\tresource-stickiness=100\n");
  EXPECT_EQ(run_ok("configure get_property no-quorum-policy"), "ignore\n");
}

TEST_F(ShellTest, AbbreviationsWorkWhileTheyAreUnambiguous) {
  EXPECT_EQ(run_ok("conf sh type:node"), "node 1: node1\nnode 2: node2\n");
  EXPECT_NE(run_fails("configure s").find("ERROR: 's' is ambiguous: show, set, save, simulate, schema"),
            std::string::npos)
      << console_.all;
  EXPECT_NE(run_fails("configure nonsense x").find("ERROR: no such command: nonsense in configure"),
            std::string::npos);
}

TEST_F(ShellTest, AnUnknownAgentIsRefusedAndForcePasses) {
  EXPECT_NE(run_fails("configure primitive x ocf:heartbeat:NoSuch").find("ERROR: x: "), std::string::npos)
      << console_.all;
  EXPECT_NE(console_.all.find("NoSuch"), std::string::npos);
  run_fails("configure show x");
  run_ok("-F configure primitive x ocf:heartbeat:NoSuch");
  run_ok("configure show x");
}

TEST_F(ShellTest, ParametersAreHeldAgainstTheAgent) {
  EXPECT_NE(run_fails("configure primitive ip IPaddr2").find("ERROR: ip: required parameter ip not defined"),
            std::string::npos);
  EXPECT_NE(run_fails("configure primitive ip IPaddr2 params ip=1.2.3.4 netmaks=24")
                .find("ERROR: ip: parameter netmaks does not exist (ocf:heartbeat:IPaddr2 has: ip, nic)"),
            std::string::npos);
  run_ok("configure primitive ip IPaddr2 params ip=1.2.3.4 op monitor interval=10s timeout=5s");
  EXPECT_NE(console_.all.find("WARNING: ip: monitor times out after 5s, but its agent asks for at least 20s"),
            std::string::npos)
      << console_.all;
  // Only what is changed is asked about: the old resource is not warned of again.
  EXPECT_EQ(run_ok("configure primitive d Dummy"), "");
}

TEST_F(ShellTest, ATemplatesParametersCount) {
  run_ok("configure rsc_template addr IPaddr2 params ip=1.1.1.1");
  run_ok("configure primitive ip @addr params nic=eth0");
  EXPECT_NE(run_fails("configure primitive ip2 @nosuch").find("ERROR: ip2: object nosuch does not exist"),
            std::string::npos);
}

TEST_F(ShellTest, ConstraintsNeedTheirResources) {
  EXPECT_NE(run_fails("configure colocation c inf: a b").find("ERROR: c: object a does not exist"),
            std::string::npos);
  EXPECT_NE(run_fails("-F configure order o a b").find("object b does not exist"), std::string::npos);
  run_ok("configure primitive a Dummy");
  EXPECT_NE(run_ok("configure location l a 1: nowhere").find("WARNING: l: node nowhere is not known"),
            std::string::npos);
}

TEST_F(ShellTest, SyntaxErrorsSayWhere) {
  EXPECT_EQ(
      run_fails("configure order o sometimes: a b"),
      "ERROR: syntax in order: expected Mandatory:, Optional:, Serialize: or a score near <sometimes:>\n");
  EXPECT_EQ(run_fails("configure delete nosuch"), "ERROR: object nosuch does not exist\n");
}

TEST_F(ShellTest, ABatchIsOneWorkingCopyCommittedAtItsEnd) {
  EXPECT_EQ(batch("configure\nprimitive a Dummy\nprimitive b Dummy # not a comment inside\n"), 1);
  EXPECT_NE(console_.all.find("ERROR: 3: syntax in primitive"), std::string::npos) << console_.all;
  run_fails("configure show a");
  EXPECT_EQ(
      batch("# head\nconfigure\nprimitive a Dummy\nprimitive b Dummy \\\n  meta priority=1\ngroup g a b\n"),
      0)
      << console_.all;
  EXPECT_EQ(run_ok("configure show g"), "group g a b\n");
}

TEST_F(ShellTest, ALevelAloneTakesItsCommandsFromTheInput) {
  EXPECT_EQ(batch("primitive a Dummy\nprimitive b Dummy\ngroup g a b\n", {"configure"}), 0) << console_.all;
  EXPECT_EQ(run_ok("configure show g"), "group g a b\n");
}

TEST_F(ShellTest, FencingDevicesTakeTheFencersParameters) {
  write_agent(folder_ / "sbin/fence_x",
              "<parameter name=\"plug\" required=\"1\"><content type=\"string\"/></parameter>");
  paths_.fence_agents = path("sbin");
  run_ok("configure primitive st stonith:fence_x params pcmk_host_list=\"node1 node2\"");
  EXPECT_EQ(console_.all.find("ERROR"), std::string::npos) << console_.all;
  EXPECT_NE(run_fails("configure primitive st2 stonith:fence_x params nonsense=1")
                .find("parameter nonsense does not exist"),
            std::string::npos);
  EXPECT_NE(run_ok("ra info stonith:fence_x").find("pcmk_host_map (string)"), std::string::npos);
}

TEST_F(ShellTest, AFileStopsAtItsFirstErrorAndNamesTheLine) {
  std::ofstream(path("f"))
      << "configure primitive a Dummy\nconfigure primitive b NoSuch\nconfigure primitive c Dummy\n";
  EXPECT_EQ(run("-f " + path("f")), 1);
  EXPECT_NE(console_.all.find("ERROR: 2: b: "), std::string::npos) << console_.all;
  run_ok("configure show a");
  run_fails("configure show c");
}

TEST_F(ShellTest, LevelsAndUpAndQuit) {
  EXPECT_EQ(batch("configure\nshow type:node\nup\nresource\ncd ../configure\nshow type:property\nquit\nshow "
                  "nonsense\n"),
            0)
      << console_.all;
  EXPECT_EQ(console_.all,
            "node 1: node1\nnode 2: node2\nproperty cib-bootstrap-options: \\\n\tstonith-enabled=false\n");
}

TEST_F(ShellTest, SavedAndLoadedItIsTheSame) {
  run_ok(
      "configure primitive d1 ocf:pacemaker:Dummy params fake=\"a b\" op monitor interval=10s timeout=20s");
  run_ok("configure primitive d2 Dummy");
  run_ok("configure group g d1 d2 meta ordered=false");
  run_ok("configure clone c g");
  run_ok("configure location l c rule -inf: not_defined pingd or pingd lte 0");
  const std::string before = run_ok("configure show"), xml = document_->serialize();
  run_ok("configure save " + path("saved"));
  run_ok("configure load update " + path("saved"));
  EXPECT_EQ(run_ok("configure show"), before);
  EXPECT_EQ(document_->serialize(), xml);
  run_ok("configure primitive extra Dummy");
  run_ok("configure load replace " + path("saved"));
  EXPECT_EQ(run_ok("configure show"), before);
  run_ok("configure save xml " + path("saved.xml"));
  run_ok("-F configure erase");
  EXPECT_EQ(run_ok("configure show type:primitive"), "");
  run_ok("configure load xml replace " + path("saved.xml"));
  EXPECT_EQ(run_ok("configure show"), before);
}

TEST_F(ShellTest, AFileWithErrorsChangesNothingAndNamesThemAll) {
  std::ofstream(path("bad")) << "primitive a Dummy\nprimitve b Dummy\norder o\n";
  run_fails("configure load update " + path("bad"));
  EXPECT_NE(console_.all.find("line 2: Unknown object type 'primitve'"), std::string::npos) << console_.all;
  EXPECT_NE(console_.all.find("line 3: "), std::string::npos);
  run_fails("configure show a");
}

TEST_F(ShellTest, EditReplacesAndDeletesWhatWasShown) {
  run_ok("configure primitive a Dummy meta priority=1");
  run_ok("configure primitive b Dummy");
  auto c = context({});
  Shell shell(c);
  shell.edit_text = [](const std::string& text) -> Result<std::string> {
    EXPECT_EQ(text, "primitive a Dummy \\\n\tmeta priority=1\nprimitive b Dummy\n");
    return std::string("primitive a Dummy \\\n\tmeta priority=2\n");
  };
  EXPECT_EQ(shell.run_once({"configure", "edit", "a", "b"}), 0) << console_.all;
  EXPECT_EQ(run_ok("configure show type:primitive"), "primitive a Dummy \\\n\tmeta priority=2\n");
}

void replace(std::string& text, const std::string& from, const std::string& to) {
  ASSERT_NE(text.find(from), std::string::npos) << text;
  text.replace(text.find(from), from.size(), to);
}

constexpr const char* kBundle =
    R"(configure xml '<bundle id="b"><docker image="i"/><network control-port="9"/>)"
    R"(<primitive id="p" class="ocf" provider="heartbeat" type="Dummy"/></bundle>')";

TEST_F(ShellTest, EditingSomethingElseLeavesABundleAlone) {
  run_ok(kBundle);
  run_ok("configure primitive a Dummy");
  run_ok("configure location l p 1: node1");
  const std::string before = run_ok("configure show");
  EXPECT_EQ(edit({}, [](std::string& text) { replace(text, "a Dummy", "a Dummy meta priority=1"); }), 0)
      << console_.all;
  std::string expected = before;
  replace(expected, "a Dummy", "a Dummy \\\n\tmeta priority=1");
  EXPECT_EQ(run_ok("configure show"), expected);
  EXPECT_EQ(edit({"b"}, [](std::string& text) { replace(text, "port=9", "port=8"); }), 0) << console_.all;
  replace(expected, "port=9", "port=8");
  EXPECT_EQ(run_ok("configure show"), expected);
  run_ok("configure save " + path("saved"));
  run_ok("configure load replace " + path("saved"));
  EXPECT_EQ(run_ok("configure show"), expected);
}

TEST_F(ShellTest, AnotherKindOfCloneKeepsItsConstraints) {
  for (const char* line : {"primitive db Dummy", "primitive fs Dummy", "ms m db", "order o m:promote fs"})
    run_ok(fmt::format("configure {}", line));
  EXPECT_EQ(edit({}, [](std::string& text) { replace(text, "ms m db", "clone m db meta promotable=true"); }),
            0)
      << console_.all;
  EXPECT_EQ(console_.all, "");
  EXPECT_EQ(run_ok("configure show m o"), "clone m db \\\n\tmeta promotable=true\norder o m:promote fs\n");
}

TEST_F(ShellTest, EditSaysWhatGoesAndDeletesNothingThatRuns) {
  run_ok("configure primitive a Dummy");
  run_ok("configure primitive b Dummy");
  run_ok("configure order o a b");
  const auto rename = [](std::string& text) { replace(text, "primitive a", "primitive x"); };
  live_ = true;
  run_on_node1("a");
  EXPECT_EQ(edit({"a"}, rename), 1);
  EXPECT_NE(console_.all.find("a is still active: to delete it"), std::string::npos) << console_.all;
  run_ok("configure show a o");
  document_->section("status").remove_children();
  EXPECT_EQ(edit({"a"}, rename), 0);
  EXPECT_EQ(console_.all, "INFO: hanging order:o deleted\n");
}

TEST_F(ShellTest, MembersThatMovedAreTakenBackByASavedConfiguration) {
  for (const char* id : {"x", "y", "z"}) run_ok(fmt::format("configure primitive {} Dummy", id));
  run_ok("configure group a x y");
  run_ok("configure group b z");
  run_ok("configure colocation c inf: a b");
  const std::string before = run_ok("configure show");
  run_ok("configure save " + path("saved"));
  run_ok("configure modgroup a remove y");
  run_ok("configure modgroup b add y");
  run_ok("configure load replace " + path("saved"));
  EXPECT_EQ(run_ok("configure show"), before);
  run_ok("configure delete b");
  run_ok("configure modgroup a add z");
  run_ok("configure load replace " + path("saved"));
  EXPECT_EQ(run_ok("configure show"), before);
}

// As pcs writes it.
TEST_F(ShellTest, AClonesMemberMayStandBeforeItsSets) {
  run_ok(
      R"(configure xml '<clone id="c"><primitive id="p" class="ocf" provider="heartbeat" type="Dummy"/>)"
      R"(<meta_attributes id="m"><nvpair id="m-i" name="interleave" value="true"/></meta_attributes></clone>')");
  EXPECT_EQ(run_ok("configure show c p"), "primitive p Dummy\nclone c p \\\n\tmeta interleave=true\n");
  const std::string before = document_->serialize();
  run_ok("configure save " + path("saved"));
  run_ok("configure load replace " + path("saved"));
  EXPECT_EQ(document_->serialize(), before);
}

TEST_F(ShellTest, WhatMayRunOnALostNodeIsNotCalledStopped) {
  run_ok("configure primitive a Dummy");
  run_ok("-F configure property stonith-enabled=true");
  run_on_node1("a", false);
  EXPECT_EQ(run_ok("resource locate a"), "resource a is running on: node1 (UNCLEAN)\n");
  live_ = true;
  run_fails("configure delete a");
  pugi::xml_node state = document_->section("status").first_child();
  state.attribute("in_ccm") = "true";
  state.attribute("crmd") = "online";
  state.attribute("join") = "member";
  pugi::xml_node start = state.select_node("//lrm_rsc_op").node();
  EXPECT_EQ(run_ok("resource locate a"), "resource a is running on: node1 \n");
  start.attribute("op-status") = "-1";
  start.attribute("rc-code") = "193";
  start.attribute("transition-magic") = "-1:193;1:1:0:x";
  EXPECT_EQ(run_ok("resource locate a"), "resource a is running on: node1 (Starting)\n");
}

TEST_F(ShellTest, ACommitKeepsWhatOthersChangedMeanwhile) {
  run_ok("configure primitive a Dummy params fake=1");
  auto c = context({});
  Shell shell(c);
  ASSERT_TRUE(shell.run_line("configure"));
  ASSERT_TRUE(shell.run_line("primitive b Dummy"));
  ASSERT_TRUE(shell.run_line("set a.fake 2"));
  EXPECT_EQ(shell.prompt(), "crm(live)configure*# ");
  run_ok("resource meta a set priority 5");
  run_ok("configure property maintenance-mode=true");
  ASSERT_TRUE(shell.run_line("commit")) << console_.all;
  EXPECT_EQ(shell.prompt(), "crm(live)configure# ");
  const std::string now = run_ok("configure show");
  EXPECT_NE(now.find("params fake=2 \\\n\tmeta priority=5"), std::string::npos) << now;
  EXPECT_NE(now.find("maintenance-mode=true"), std::string::npos) << now;
  EXPECT_NE(now.find("primitive b Dummy"), std::string::npos) << now;
}

TEST_F(ShellTest, AConflictIsNamedAndNothingIsCommitted) {
  run_ok("configure primitive a Dummy params fake=1");
  auto c = context({});
  Shell shell(c);
  shell.run_line("configure");
  shell.run_line("set a.fake 2");
  shell.run_line("primitive b Dummy");
  run_ok("resource param a set fake 3");
  console_.all.clear();
  EXPECT_FALSE(shell.run_line("commit"));
  EXPECT_NE(console_.all.find("ERROR: conflict in a: fake was set to '2' "
                              "here and to '3' meanwhile"),
            std::string::npos)
      << console_.all;
  EXPECT_EQ(run_ok("resource param a show fake"), "3\n");
  run_fails("configure show b");
  ASSERT_TRUE(shell.run_line("refresh"));
  ASSERT_TRUE(shell.run_line("primitive b Dummy"));
  EXPECT_TRUE(shell.run_line("commit")) << console_.all;
}

TEST_F(ShellTest, ResourceCommandsChangeMetaAttributes) {
  run_ok("configure primitive d1 Dummy");
  run_ok("configure primitive d2 Dummy meta target-role=Started");
  run_ok("configure group g d2");
  run_ok("resource stop d1");
  EXPECT_EQ(run_ok("resource meta d1 show target-role"), "Stopped\n");
  run_ok("resource start d1");
  EXPECT_EQ(run_ok("resource meta d1 show target-role"), "Started\n");
  EXPECT_NE(run_ok("resource stop g").find("INFO: target-role of member d2 removed"), std::string::npos);
  run_fails("resource meta d2 show target-role");
  run_ok("resource unmanage d1");
  EXPECT_EQ(run_ok("resource meta d1 show is-managed"), "false\n");
  run_ok("resource manage d1");
  run_ok("resource maintenance d1 on");
  EXPECT_EQ(run_ok("resource meta d1 show maintenance"), "true\n");
  run_ok("resource meta d1 set priority 7");
  run_ok("resource meta d1 delete priority");
  run_fails("resource meta d1 delete priority");
  EXPECT_EQ(run_fails("resource start nosuch"), "ERROR: resource nosuch does not exist\n");
  run_ok("resource utilization d1 set cpu 2");
  EXPECT_EQ(run_ok("resource utilization d1 show cpu"), "2\n");
  EXPECT_EQ(run_ok("resource failcount d1 show node1"), "scope=status  name=fail-count-d1 value=0\n");
  EXPECT_EQ(run_ok("resource locate d1"), "resource d1 is NOT running\n");
}

TEST_F(ShellTest, ARestartNeedsARunningCluster) {
  run_ok("configure primitive a Dummy");
  run_on_node1("a");
  EXPECT_NE(run_fails("resource restart a").find("needs a running cluster"), std::string::npos);
}

TEST_F(ShellTest, AFailCountThatIsSetIsTheWholeCount) {
  run_ok("configure primitive a Dummy");
  run_on_node1("a");
  auto c = context({});
  ASSERT_TRUE((*c.session())->set_attribute("node1", "fail-count-a#monitor_10000", "7", Milliseconds(0)));
  EXPECT_EQ(run_ok("resource failcount a show node1"), "scope=status  name=fail-count-a value=7\n");
  run_ok("resource failcount a set node1 0");
  EXPECT_EQ(run_ok("resource failcount a show node1"), "scope=status  name=fail-count-a value=0\n");
}

TEST_F(ShellTest, AnEditThatFailsIsNotLost) {
  environment_["TMPDIR"] = folder_.string();
  run_ok("configure primitive a Dummy");
  for (const char* wrong : {"a NoSuchAgent", "a a:b:c:d"}) {
    EXPECT_EQ(edit({"a"}, [&](std::string& text) { text = fmt::format("primitive {}\n", wrong); }), 1);
    const std::string kept = path(fmt::format("crm-edit.{}", ::getpid()));
    EXPECT_NE(console_.all.find("is kept in " + kept), std::string::npos) << console_.all;
    EXPECT_EQ(*cli::read_file(kept), fmt::format("primitive {}\n", wrong));
  }
}

TEST_F(ShellTest, ALongSessionSeesWhatThereIsNow) {
  auto c = context({});
  Shell shell(c);
  shell.interactive = true;
  shell.run_line("configure");
  shell.run_line("show");
  run_ok("configure primitive a Dummy");
  EXPECT_TRUE(shell.run_line("show a"));
}

TEST_F(ShellTest, FormsThatCrmshsOwnTestsUse) {
  run_ok("configure primitive id=a Dummy");
  run_ok("configure bundle id=b docker image=i");
  EXPECT_EQ(run_ok("configure show a"), "primitive a Dummy\n");
  run_ok("configure show b");
  EXPECT_NE(run_fails("configure primitive id=1 Dummy").find("'1' cannot be"), std::string::npos);
  EXPECT_EQ(batch("options sort_elements no\noptions show sort-elements\n"), 0);
  EXPECT_EQ(console_.all, "sort-elements \"no\"\n");
  run_on_node1("a");
  for (const std::string command : {"cleanup", "refresh"})
    EXPECT_EQ(run_ok("resource " + command + " force"), "Cleaned up all resources on node1\n");
  run_ok("configure primitive force Dummy");
  EXPECT_EQ(run_ok("resource cleanup force"), "Cleaned up force on node1\n");
}

TEST_F(ShellTest, ShortFormsOfCrmsh) {
  write_agent(folder_ / "ocf/resource.d/pacemaker/ping", "");
  run_ok("configure primitive p ping");
  EXPECT_EQ(run_ok("configure show p"), "primitive p ocf:pacemaker:ping\n");
  run_ok("configure monitor p 10s:20s");
  EXPECT_EQ(run_ok("configure show p"),
            "primitive p ocf:pacemaker:ping \\\n\top monitor interval=10s timeout=20s\n");
  run_fails("configure monitor p 10");
  document_->root().attribute("validate-with") = "pacemaker-3.0";
  run_ok("configure upgrade force");
  EXPECT_EQ(run_ok("configure schema"), "pacemaker-3.9\n");
  run_ok("maintenance on");
  EXPECT_EQ(run_ok("configure get_property maintenance-mode"), "true\n");
}

TEST_F(ShellTest, AGroupsMemberIsNotTakenOutByHalf) {
  run_ok("configure primitive a Dummy");
  run_ok("configure primitive b Dummy");
  run_ok("configure group g a b");
  EXPECT_EQ(edit({}, [](std::string& text) { replace(text, "primitive a Dummy\n", ""); }), 1);
  EXPECT_NE(console_.all.find("g: object a does not exist"), std::string::npos) << console_.all;
}

TEST_F(ShellTest, MoveBanAndClear) {
  run_ok("configure primitive d1 Dummy");
  run_fails("resource move d1");
  run_fails("resource move d1 node9");
  EXPECT_EQ(run_ok("resource move d1 node2"),
            "INFO: Move constraint created for d1 to node2\nINFO: It stays until `crm resource clear d1`\n");
  EXPECT_EQ(run_ok("configure show type:location"), "location cli-prefer-d1 d1 role=Started inf: node2\n");
  EXPECT_NE(run_ok("resource ban d1 node1").find("INFO: Ban constraint created for d1 to node1"),
            std::string::npos);
  EXPECT_NE(
      run_ok("configure show type:location").find("location cli-ban-d1-on-node1 d1 role=Started -inf: node1"),
      std::string::npos)
      << console_.all;
  EXPECT_EQ(run_ok("resource clear d1"),
            "INFO: Removed migration constraints for d1: cli-prefer-d1, cli-ban-d1-on-node1\n");
  EXPECT_EQ(run_ok("configure show type:location"), "");
  run_ok("resource move d1 node1 PT1H");
  EXPECT_NE(run_ok("configure show type:location")
                .find("rule inf: #uname string:eq node1 and date lt \"2026-09-21 15:13:20Z\""),
            std::string::npos)
      << console_.all;
  run_ok("resource clear d1 node2");
  EXPECT_NE(run_ok("configure show type:location"), "");
  run_ok("resource clear d1 node1");
  EXPECT_EQ(run_ok("configure show type:location"), "");
}

TEST_F(ShellTest, Lifetimes) {
  const auto seconds = [](const char* text) {
    return parse_lifetime(text).transform(
        [](const Lifetime& each) { return cib::rules::add_duration({}, each); });
  };
  EXPECT_EQ(seconds("PT1H30M"), 5400);
  EXPECT_EQ(seconds("P1D"), 86400);
  EXPECT_EQ(seconds("P1M"), 31 * 86400);
  EXPECT_EQ(seconds("30min"), 1800);
  EXPECT_EQ(seconds("25h"), 90'000);
  EXPECT_EQ(seconds("20000d"), 1'728'000'000);
  EXPECT_EQ(seconds("999999d"), INT32_MAX);
  EXPECT_EQ(seconds("P1H"), 3600) << "crm_resource has always taken it";
  for (const char* bad : {"", "P", "PT", "P1", "PT1X", "1", "x", "PT-1H", "P99999999999D", "P999999999Y"})
    EXPECT_FALSE(seconds(bad).has_value() && seconds(bad) != 1) << bad;
}

TEST_F(ShellTest, NodeCommands) {
  EXPECT_EQ(run_ok("node standby node2"), "INFO: standby node node2\n");
  EXPECT_EQ(run_ok("configure show node2"), "node 2: node2 \\\n\tattributes standby=on\n");
  EXPECT_EQ(run_ok("node online node2"), "INFO: online node node2\n");
  EXPECT_EQ(run_ok("configure show node2"), "node 2: node2 \\\n\tattributes standby=off\n");
  run_ok("node attribute node1 set rack r7");
  EXPECT_EQ(run_ok("node attribute node1 show rack"), "scope=nodes  name=rack value=r7\n");
  run_ok("node attribute node1 delete rack");
  run_fails("node attribute node1 show rack");
  run_ok("node maintenance node2");
  EXPECT_EQ(run_ok("node attribute node2 show maintenance"), "scope=nodes  name=maintenance value=true\n");
  run_ok("node ready node2");
  EXPECT_NE(run_ok("node show").find("node1(1): member"), std::string::npos);
  EXPECT_EQ(run_fails("node standby node9"),
            "ERROR: node node9 does not exist in the cluster; did you mean node1?\n");
  pugi::xml_node state = document_->section("status").append_child("node_state");
  for (const auto& [name, value] : {std::pair("id", "2"), std::pair("uname", "node2"),
                                    std::pair("in_ccm", "false"), std::pair("expected", "member")})
    state.append_attribute(name) = value;
  EXPECT_NE(run_fails("node delete node2").find("was lost and not fenced"), std::string::npos);
  state.attribute("expected") = "down";
  run_ok("node delete node2");
  run_fails("configure show node2");
}

TEST_F(ShellTest, ClusterCommandsSayWhatTheyNeed) {
  for (const char* verb : {"start", "stop", "restart", "enable", "disable"})
    EXPECT_NE(run_fails(fmt::format("cluster {} node2", verb)).find("node2 is not a node in"),
              std::string::npos)
        << verb;
  // Here is a document, no cluster.
  for (const char* command : {"status", "health", "reload", "rotate-key", "wait_for_startup 0"})
    EXPECT_TRUE(run_fails(fmt::format("cluster {}", command)).starts_with("ERROR: ")) << command;
  EXPECT_NE(run_fails("cluster wait_for_startup soon").find("not a duration"), std::string::npos);
  EXPECT_NE(run_fails("cluster health now").find("usage"), std::string::npos);
  // What is asked is the cluster, whatever configuration is worked on.
  EXPECT_NE(run_ok("-c nowhere cluster stop").find("not running"), std::string::npos);
}

TEST_F(ShellTest, DeleteRenameModgroup) {
  run_ok("configure primitive d2 Dummy");
  run_ok("configure primitive d3 Dummy");
  run_ok("configure primitive d4 Dummy");
  run_ok("configure group g1 d2 d3");
  run_ok("configure modgroup g1 add d4");
  EXPECT_EQ(run_ok("configure show g1"), "group g1 d2 d3 d4\n");
  run_ok("configure modgroup g1 remove d3");
  EXPECT_EQ(run_ok("configure show g1"), "group g1 d2 d4\n");
  run_ok("configure location l2 g1 1: node1");
  run_ok("configure rename g1 web");
  EXPECT_EQ(run_ok("configure show l2"), "location l2 web 1: node1\n");
  EXPECT_EQ(run_ok("configure show related:web"),
            "primitive d2 Dummy\nprimitive d4 Dummy\ngroup web d2 d4\nlocation l2 web 1: node1\n");
  EXPECT_EQ(run_ok("configure delete web"), "INFO: location:l2 now names d2 instead of web\n");
  EXPECT_EQ(run_ok("configure delete d2 d3 d4"), "INFO: hanging location:l2 deleted\n");
  EXPECT_EQ(run_ok("configure show type:primitive"), "");
}

TEST_F(ShellTest, AgentsAreListedAndExplained) {
  EXPECT_NE(run_ok("ra classes").find("ocf / "), std::string::npos) << console_.all;
  EXPECT_NE(run_ok("ra list ocf heartbeat").find("IPaddr2"), std::string::npos);
  EXPECT_EQ(run_ok("ra providers Dummy"), "heartbeat pacemaker\n");
  const std::string info = run_ok("ra info ocf:heartbeat:IPaddr2");
  EXPECT_TRUE(
      info.starts_with("A test (ocf:heartbeat:IPaddr2)\n\nA test agent.\nSecond paragraph.\n\nParameters (*: "
                       "required, []: default):\n\n"
                       "ip* (string): IP\n    The address.\n"))
      << info;
  EXPECT_NE(info.find("Operations' defaults (advisory minimum):\n\n    start         timeout=20s\n"),
            std::string::npos)
      << info;
  EXPECT_EQ(run_ok("ra info IPaddr2"), info);
  run_fails("ra info NoSuch");
  run_fails("ra list nosuch");
  run_ok("ra validate IPaddr2 ip=1.2.3.4");
  EXPECT_NE(run_fails("ra validate IPaddr2").find("required parameter ip"), std::string::npos);
}

TEST_F(ShellTest, ShadowsAreTriedOutAndCommitted) {
  EXPECT_EQ(run_ok("cib new test1"), "INFO: cib.new: test1 shadow CIB created\n");
  run_fails("cib new test1");
  run_ok("-c test1 configure property maintenance-mode=true");
  EXPECT_EQ(run_ok("configure show cib-bootstrap-options").find("maintenance-mode"), std::string::npos);
  EXPECT_EQ(run_ok("cib list"), "test1\n");
  EXPECT_NE(run_ok("cib diff test1").find("maintenance-mode"), std::string::npos);
  run_ok("cib commit test1");
  EXPECT_EQ(run_ok("configure get_property maintenance-mode"), "true\n");
  run_ok("cib delete test1");
  EXPECT_EQ(run_ok("cib list"), "");
  run_fails("cib use test1");
  run_fails("cib new ../evil");
}

TEST_F(ShellTest, AShadowsCommitKeepsWhatOthersChangedMeanwhile) {
  run_ok("cib new test");
  run_ok("-c test configure property maintenance-mode=true");
  run_ok("configure primitive a Dummy");
  run_ok("cib commit test");
  run_ok("configure show a");
  EXPECT_EQ(run_ok("configure get_property maintenance-mode"), "true\n");
  run_ok("configure property maintenance-mode=false");
  run_ok("-c test configure property no-quorum-policy=ignore");
  run_ok("cib commit test");
  EXPECT_EQ(run_ok("configure get_property maintenance-mode"), "false\n");
  run_ok("-c test configure property no-quorum-policy=stop");
  run_ok("configure property no-quorum-policy=freeze");
  EXPECT_NE(run_fails("cib commit test").find("conflict in cib-bootstrap-options"), std::string::npos);
  run_ok("-F cib commit test");
  run_fails("configure show a");
}

TEST_F(ShellTest, PendingChangesCanBeSavedToANewShadow) {
  const std::string before = document_->serialize();
  auto c = context({});
  Shell shell(c);
  for (const char* line : {"configure", "primitive a Dummy", "cib new test"})
    ASSERT_TRUE(shell.run_line(line)) << console_.all;
  EXPECT_EQ(shell.prompt(), "crm(test)configure*# ");
  EXPECT_FALSE(shell.run_line("cib use live"));
  ASSERT_TRUE(shell.run_line("commit")) << console_.all;
  ASSERT_TRUE(shell.run_line("cib use live")) << console_.all;
  EXPECT_EQ(document_->serialize(), before);
  run_ok("-c test configure show a");
}

TEST_F(ShellTest, HelpTeachesAtEachLevel) {
  EXPECT_NE(run_ok("help").find("configure          the configuration"), std::string::npos) << console_.all;
  for (const auto* level : levels()) {
    const std::string text = run_ok("help " + std::string(level->name));
    for (const auto& command : level->commands) {
      EXPECT_NE(text.find(command.name), std::string::npos) << command.name;
      EXPECT_FALSE(command.brief.empty()) << command.name;
      EXPECT_NE(run_ok(fmt::format("{} help {}", level->name, command.name)).find(command.name),
                std::string::npos);
    }
  }
  EXPECT_NE(run_ok("help primitive").find("ocf:heartbeat:IPaddr2 params ip="), std::string::npos);
  EXPECT_EQ(run_ok("configure help order"), run_ok("help configure order"));
  run_fails("help nonsense");
  EXPECT_EQ(run_ok("cluster health --help"), run_ok("help cluster health"));
  EXPECT_EQ(run_ok("resource start --help"), run_ok("help resource start"));
  EXPECT_EQ(run_ok("resource start web --help"), run_ok("help resource start"));
  EXPECT_EQ(run_ok("resource --help"), run_ok("help resource"));
}

TEST_F(ShellTest, OptionsOfTheProgram) {
  EXPECT_NE(run_ok("-h").find("usage: crm"), std::string::npos);
  EXPECT_NE(run_ok("--version").find("crm"), std::string::npos);
  EXPECT_NE(run_fails("--nonsense").find("unknown option"), std::string::npos);
  EXPECT_NE(run_fails("-f").find("needs a value"), std::string::npos);
  EXPECT_NE(run_ok("options show").find("sort-elements \"yes\""), std::string::npos);
}

TEST_F(ShellTest, ShowXmlCanBeReadByPrograms) {
  run_ok("configure primitive d1 ocf:pacemaker:Dummy");
  const std::string xml = run_ok("configure show xml");
  EXPECT_NE(xml.find("<cib crm_feature_set="), std::string::npos) << xml;
  EXPECT_NE(xml.find("<primitive id=\"d1\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\""),
            std::string::npos)
      << xml;
  const std::string one = run_ok("configure show xml d1");
  EXPECT_NE(one.find("<primitive id=\"d1\""), std::string::npos);
  EXPECT_EQ(one.find("<node "), std::string::npos);
}

TEST_F(ShellTest, FiltersOfShow) {
  run_ok("configure primitive web1 Dummy");
  run_ok("configure primitive web2 Dummy");
  run_ok("configure tag t: web2");
  EXPECT_EQ(run_ok("configure show web*"), "primitive web1 Dummy\nprimitive web2 Dummy\n");
  EXPECT_EQ(run_ok("configure show tag:t"), "primitive web2 Dummy\n");
  run_fails("configure show type:nonsense");
  run_fails("configure show nosuch");
  EXPECT_TRUE(glob_match("w*b?", "web1"));
  EXPECT_FALSE(glob_match("w*c", "web1"));
}

// -- Completion.

class CompletionTest : public ShellTest {
 protected:
  Words complete(const std::string& level, const std::string& line) {
    return completion(level, line).candidates;
  }
  Completion completion(const std::string& level, const std::string& line) {
    auto c = context({});
    Shell shell(c);
    if (!level.empty()) shell.run_line(level);
    return shell.complete(line);
  }
};

TEST_F(CompletionTest, CommandsAndLevels) {
  EXPECT_EQ(complete("", "con"), Words{"configure"});
  EXPECT_EQ(complete("", "configure pr"), (Words{"primitive", "promotable", "property"}));
  EXPECT_EQ(complete("configure", "modg"), Words{"modgroup"});
  EXPECT_EQ(complete("", "resource unm"), (Words{"unmanage"}));
}

TEST_F(CompletionTest, ObjectsOfTheirKind) {
  run_ok("configure primitive d1 Dummy");
  run_ok("configure primitive d2 Dummy");
  run_ok("configure group dg d2");
  EXPECT_EQ(complete("resource", "stop d"), (Words{"d1", "d2", "dg"}));
  EXPECT_EQ(complete("configure", "modgroup "), Words{"dg"});
  EXPECT_EQ(complete("node", "standby "), (Words{"node1", "node2"}));
  EXPECT_EQ(complete("resource", "move d1 "), (Words{"node1", "node2"}));
  EXPECT_EQ(complete("resource", "param d1 s"), (Words{"set", "show"}));
  EXPECT_EQ(complete("resource", "param d1 set "), Words{"fake"});
}

TEST_F(CompletionTest, AgentsStepByStepAndTheirParameters) {
  EXPECT_EQ(complete("configure", "primitive x oc"), Words{"ocf:"});
  EXPECT_EQ(complete("configure", "primitive x ocf:p"), Words{"ocf:pacemaker:"});
  EXPECT_EQ(complete("configure", "primitive x ocf:heartbeat:IP"), Words{"ocf:heartbeat:IPaddr2"});
  EXPECT_EQ(complete("configure", "primitive x ocf:heartbeat:IPaddr2 params n"), Words{"nic="});
  EXPECT_EQ(complete("configure", "primitive x ocf:heartbeat:IPaddr2 params ip=1 op m"), Words{"monitor"});
  EXPECT_EQ(complete("configure", "primitive x ocf:heartbeat:IPaddr2 params ip=1 op monitor int"),
            (Words{"interval-origin=", "interval="}));
  EXPECT_EQ(complete("configure", "primitive x Dummy meta target"), Words{"target-role="});
  EXPECT_EQ(complete("configure", "property no-q"), Words{"no-quorum-policy="});
}

TEST_F(CompletionTest, AfterANameComeItsHelpAndItsValues) {
  const Completion policy = completion("configure", "property no-quorum-policy=");
  EXPECT_NE(policy.help.find("Default: stop"), std::string::npos) << policy.help;
  EXPECT_EQ(std::ranges::count(policy.candidates, "no-quorum-policy=freeze"), 1);
  EXPECT_EQ(complete("configure", "property no-quorum-policy=fr"), Words{"no-quorum-policy=freeze"});
  EXPECT_EQ(complete("configure", "primitive x Dummy meta is-managed="),
            (Words{"is-managed=default", "is-managed=false", "is-managed=true"}));
  const Completion nic = completion("configure", "primitive x ocf:heartbeat:IPaddr2 params nic=");
  EXPECT_TRUE(nic.help.starts_with("nic (string")) << nic.help;
  EXPECT_EQ(nic.candidates, Words{});
  EXPECT_EQ(completion("configure", "property no-quorum-policy").help, "");
}

TEST_F(CompletionTest, KindsOfOrdersScoresAndFilters) {
  run_ok("configure primitive d1 Dummy");
  run_ok("configure tag all d1");
  EXPECT_EQ(complete("configure", "order o "), (Words{"Mandatory:", "Optional:", "Serialize:", "d1"}));
  EXPECT_EQ(complete("configure", "colocation c "), (Words{"-inf:", "inf:"}));
  EXPECT_EQ(complete("configure", "show ty"), Words{"type:"});
  EXPECT_EQ(complete("configure", "show type:pri"), Words{"type:primitive"});
  EXPECT_EQ(complete("configure", "show tag:"), Words{"tag:all"});
  EXPECT_EQ(complete("configure", "edit related:d"), Words{"related:d1"});
}

TEST_F(CompletionTest, NonsenseHasNoCandidates) {
  EXPECT_TRUE(complete("", "nonsense ").empty());
  EXPECT_TRUE(complete("configure", "primitive x \"open ").empty());
}

}  // namespace
}  // namespace systole::crm
