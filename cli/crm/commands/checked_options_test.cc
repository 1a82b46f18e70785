// Nothing is accepted and then ignored: what the shell and the tools say to faulty options and names.
#include <gmock/gmock.h>

#include "admin/findings/config/options.h"
#include "cli/crm/testing/shell_test_support.h"
#include "cli/tools.h"

namespace systole::crm {
namespace {

class CheckedOptions : public ShellTest {
 protected:
  static auto has(const char* part) { return testing::HasSubstr(part); }

  int tool(const std::string& line) {
    const Words words = *split_words(line);
    auto c = context({words.begin() + 1, words.end()});
    c.name = words.front();
    return cli::find_tool(c.name)->run(c);
  }
  // Past all checks, as an earlier release may have stored it.
  void plant(const char* section, const std::string& xml) {
    ASSERT_TRUE(document_->section(section).append_buffer(xml.data(), xml.size()));
  }
};

TEST_F(CheckedOptions, ABadValueIsRefusedAndForceMakesItAWarning) {
  EXPECT_THAT(run_fails("configure property maintenance-mode=ture"),
              has("ERROR: cluster property maintenance-mode has the invalid value \"ture\""));
  EXPECT_EQ(run_ok("configure get_property maintenance-mode"), "false\n");
  EXPECT_THAT(run_ok("-F configure property maintenance-mode=ture"),
              testing::AllOf(has("WARNING: cluster property maintenance-mode"), testing::Not(has("ERROR"))));
  EXPECT_THAT(run_fails("configure verify"), has("\"ture\""));
  EXPECT_EQ(tool("crm_verify -L"), 78);
  EXPECT_THAT(console_.all, has("error: cluster property maintenance-mode"));
  const auto findings = cli::option_findings(*document_);
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(findings[0].grade, cli::Finding::Grade::kWrong);
}

TEST_F(CheckedOptions, ARecurringOperationThatTheAgentLacksIsRefused) {
  EXPECT_THAT(run_fails("configure primitive a Dummy op moniter interval=10s"),
              testing::AllOf(has("ERROR: a: operation moniter"), has("did you mean monitor?")));
  EXPECT_THAT(run_fails("configure rsc_template t Dummy op check interval=1m"), has("operation check"));
  for (const char* line : {"configure primitive a Dummy op status interval=10s",
                           "configure primitive b Dummy op strat timeout=60s",
                           "configure primitive c Dummy op check interval=10s enabled=false",
                           "-F configure primitive d Dummy op check interval=10s", "resource stop d"})
    EXPECT_THAT(run_ok(line), testing::Not(has("ERROR"))) << line;
}

TEST_F(CheckedOptions, AnOperationThatIsDefinedTwiceIsWarnedOf) {
  EXPECT_THAT(run_ok("configure primitive a Dummy op start timeout=30 op start timeout=60"),
              has("a: operation start is defined twice"));
}

TEST_F(CheckedOptions, AFileAddsAMonitorToAConfiguredPrimitive) {
  run_ok("configure primitive a Dummy fake=x");
  run_ok("configure group g a");
  std::ofstream(path("more")) << "monitor a 10s:30s\n";
  EXPECT_THAT(run_fails("configure load replace " + path("more")), has("line 1: expected monitor ID"));
  EXPECT_EQ(run_ok("configure load update " + path("more")), "");
  EXPECT_THAT(run_ok("configure show a g"),
              testing::AllOf(has("fake=x"), has("op monitor"), has("timeout=30s"), has("group g a")));
}

TEST_F(CheckedOptions, ADryRunOfTheTakeoverNamesUnusedOptionsOfCorosyncConf) {
  paths_.conf = path("corosync.conf");
  std::ofstream(paths_.conf) << "totem {\nversion: 2\ntokn: 3000\n}\nnodelist {\n"
                                "node {\nnodeid: 1\nname: node1\nring0_addr: 192.0.2.1\n}\n"
                                "node {\nnodeid: 2\nname: node2\nring0_addr: 192.0.2.2\n}\n}\n";
  std::ofstream(path("cib.xml")) << document_->serialize();
  EXPECT_THAT(run_ok("import pacemaker --dry-run " + path("cib.xml")),
              testing::AllOf(has("WARNING: corosync.conf line 3"), has("tokn"), has("can be imported")));
}

TEST_F(CheckedOptions, AnAlertWhoseAgentCannotRunIsWarnedOf) {
  EXPECT_THAT(run_ok("configure alert a " + path("page")), has("page does not exist on this node"));
  std::ofstream(path("page")) << "#!/bin/sh\n";
  EXPECT_THAT(run_ok("configure alert b " + path("page")),
              testing::AllOf(has("WARNING: b: "), has("is not executable"), testing::Not(has(" a: "))));
  EXPECT_THAT(run_ok("configure alert c " + path("cib")), has("is not executable"));
  ::chmod(path("page").c_str(), 0755);
  EXPECT_EQ(run_ok("configure alert d " + path("page")), "");
}

TEST_F(CheckedOptions, AUniqueParameterThatTwoResourcesShareIsWarnedOf) {
  EXPECT_EQ(run_ok("configure primitive z IPaddr2 ip=192.0.2.1 nic=eth0"), "");
  EXPECT_EQ(run_ok("configure primitive y IPaddr2 ip=192.0.2.2 nic=eth0"), "");
  run_ok("configure group g z");
  EXPECT_EQ(run_ok("configure primitive a IPaddr2 ip=192.0.2.1"),
            "WARNING: a: has the same ip as z, but each IPaddr2 resource needs its own\n");
  EXPECT_EQ(run_ok("configure rsc_template t IPaddr2 params ip=192.0.2.2"), "");
  EXPECT_THAT(run_ok("configure primitive b @t"), has("b: has the same ip as y"));
  EXPECT_EQ(run_ok("configure primitive c @t params ip=192.0.2.3"), "");
}

TEST_F(CheckedOptions, ParametersOfAUniqueGroupCountTogether) {
  write_agent(folder_ / "ocf/resource.d/heartbeat/Port",
              R"(<parameter name="host" unique-group="socket"><content type="string"/></parameter>)"
              R"(<parameter name="port" unique-group="socket"><content default="80"/></parameter>)");
  EXPECT_EQ(run_ok("configure primitive a Port host=h"), "");
  EXPECT_EQ(run_ok("configure primitive b Port host=h port=81"), "");
  EXPECT_THAT(run_ok("configure primitive c Port host=h port=80"), has("c: has the same host and port as a"));
}

TEST_F(CheckedOptions, BadValuesAreRefusedWhereverTheyAreSet) {
  run_ok("configure primitive d Dummy");
  for (const char* line :
       {"resource meta d set is-managed flase", "node attribute node1 set standby ture",
        "configure primitive e Dummy op monitor interval=10x", "configure op_defaults timeout=soon",
        "configure rsc_defaults resource-stickiness=lots", "configure clone c d meta clone-max=all"})
    EXPECT_THAT(run_fails(line), has("has the invalid value")) << line;
  EXPECT_THAT(run_ok("-F resource meta d set is-managed flase"),
              has("WARNING: d: meta attribute is-managed"));
  EXPECT_EQ(tool("crm_verify -L"), 0) << "Pacemaker's passes too";
  EXPECT_THAT(console_.all, has("warning: d: meta attribute is-managed"));
}

TEST_F(CheckedOptions, MistypedNamesAreWarnedOf) {
  EXPECT_THAT(run_ok("configure property maintenance=true"), has("did you mean maintenance-mode?"));
  EXPECT_THAT(run_ok("configure primitive a Dummy meta target-rol=Stopped"),
              has("did you mean target-role?"));
  EXPECT_THAT(run_ok("configure primitive b Dummy op monitor intervall=10s"),
              has("WARNING: b: op monitor: unknown operation attribute intervall has no effect; did you mean "
                  "interval?"));
  EXPECT_THAT(run_ok("resource param a set faek 1"), has("WARNING: a: parameter faek does not exist"));
  EXPECT_EQ(tool("crm_verify -L"), 0);
  EXPECT_THAT(console_.all, has("did you mean target-role?"));
}

TEST_F(CheckedOptions, UsersKeepTheirOwnAttributes) {
  EXPECT_EQ(run_ok("configure primitive a Dummy meta rack=2 op monitor interval=10s OCF_CHECK_LEVEL=10"), "");
  EXPECT_EQ(run_ok("configure property redis_replication: redis_REPL_INFO=node1"), "");
  EXPECT_THAT(run_ok("configure property site=north"), has("WARNING: unknown cluster property site"));
  EXPECT_EQ(tool("crm_attribute -n owner -v me"), 0);
  EXPECT_EQ(console_.all, "");
  EXPECT_EQ(tool("crm_verify -L"), 0);
  EXPECT_EQ(console_.all, "");
  EXPECT_TRUE(cli::option_findings(*document_).empty());
}

TEST_F(CheckedOptions, WhatIsNotImplementedIsNamedByAll) {
  const auto named = has("election-timeout=10s is not implemented");
  EXPECT_THAT(run_ok("configure property election-timeout=10s"), named);
  EXPECT_THAT(run_ok("configure verify"), named);
  EXPECT_EQ(tool("crm_verify -L"), 0);
  EXPECT_THAT(console_.all, named);
  EXPECT_THAT(cli::health_text(cli::option_findings(*document_)), named);
  EXPECT_THAT(run_ok("help election-timeout"), has("Not implemented"));
  EXPECT_THAT(run_fails("configure primitive u upstart:job"),
              has("u: resource class upstart is not implemented"));
  EXPECT_THAT(run_fails("configure primitive n nagios:check_tcp"), has("class nagios"));
}

TEST_F(CheckedOptions, AnOldFaultHoldsUpNoOtherChange) {
  run_ok("-F configure property stonith-timeout=soon");
  run_ok("-F configure primitive ip IPaddr2 params nic=eth0 meta is-managed=flase");
  plant("constraints",
        R"(<rsc_location id="odd" rsc="ip" node="node1" score="1" resource-discovery="maybe"/>)");
  run_ok("configure property maintenance-mode=true");
  run_ok("resource stop ip");
  EXPECT_THAT(run_ok("configure set ip.nic eth1"), has("WARNING: ip: required parameter ip"));
  run_fails("configure property stonith-timeout=later");
}

TEST_F(CheckedOptions, AnEmptyDefaultIsNone) {
  write_agent(
      folder_ / "ocf/resource.d/heartbeat/Disk",
      R"(<parameter name="device" required="1" obsoletes="dev"><content type="string" default=""/></parameter>)"
      R"(<parameter name="dev" deprecated="1"><content type="string"/></parameter>)");
  EXPECT_THAT(run_fails("configure primitive a Disk"), has("a: required parameter device not defined"));
  run_ok("configure primitive a Disk params dev=/dev/null");
  EXPECT_EQ(batch("configure\nprimitive b Disk\ngroup g b params device=/dev/null\n"), 0) << console_.all;
}

TEST_F(CheckedOptions, MistypedCommandsAgentsAndResourcesGetASuggestion) {
  run_ok("configure primitive website Dummy");
  const std::pair<const char*, const char*> cases[] = {
      {"confgure show", "did you mean configure?"},
      {"resource sotp website", "did you mean stop?"},
      {"resource stop webiste", "did you mean website?"},
      {"configure delete webiste", "did you mean website?"},
      {"configure location l webiste 1: node1", "did you mean website?"},
      {"configure primitive a Dumy", "did you mean ocf:heartbeat:Dummy?"},
      {"configure primitive a ocf:pacemaker:IPaddr2", "did you mean ocf:heartbeat:IPaddr2?"},
      {"configure primitive a Dummy params faek=1", "did you mean fake?"}};
  for (const auto& [line, hint] : cases) EXPECT_THAT(run_fails(line), has(hint)) << line;
  EXPECT_EQ(tool("crm_resource -r webiste --locate"), 105);
  EXPECT_THAT(console_.all, has("did you mean website?"));
}

TEST_F(CheckedOptions, TheSmallToolsRefuseBadValuesUnlessForced) {
  run_ok("configure primitive d Dummy");
  for (const std::string line : {"crm_attribute -n maintenance-mode -v ture", "crm_standby -N node1 -v ture",
                                 "crm_attribute -t op_defaults -n timeout -v ture",
                                 "crm_resource -r d --meta -p target-role -v ture"}) {
    const std::string before = document_->serialize();
    EXPECT_EQ(tool(line), 78) << line;
    EXPECT_THAT(console_.all, has("invalid value \"ture\""));
    EXPECT_EQ(document_->serialize(), before);
    EXPECT_EQ(tool(line + " --force"), 0) << line;
    EXPECT_THAT(console_.all, has("warning: "));
    EXPECT_NE(document_->serialize(), before);
  }
  EXPECT_EQ(tool("crm_attribute -n batch-limit -v value++"), 0) << console_.all;
  EXPECT_EQ(tool("crm_resource -r d --meta -p is_managed -v false"), 0);
  EXPECT_THAT(console_.all, has("did you mean is-managed?"));
}

TEST_F(CheckedOptions, NoToolStoresAParameterThatCannotBePassed) {
  const std::string value(140'000, 'x');
  const auto refused = has("parameter fake cannot be passed to the agent");
  EXPECT_EQ(run("-F configure primitive big Dummy params fake=" + value), 1);
  EXPECT_THAT(console_.all, refused);
  run_ok("configure primitive d Dummy");
  EXPECT_EQ(tool("crm_resource -r d -p fake --force -v " + value), 78);
  EXPECT_THAT(console_.all, refused);
  console_.input_text = R"(<primitive id="big" class="ocf" provider="heartbeat" type="Dummy">)"
                        R"(<instance_attributes id="s"><nvpair id="p" name="fake" value=")" +
                        value + R"("/></instance_attributes></primitive>)";
  EXPECT_NE(tool("cibadmin --create --scope resources --xml-pipe"), 0);
  EXPECT_THAT(console_.all, refused);

  plant("resources", console_.input_text);
  run_ok("resource stop big");
  EXPECT_THAT(run_fails("configure verify"), refused);
  run_ok("resource param big set fake short");
  run_ok("configure verify");
}

}  // namespace
}  // namespace systole::crm
