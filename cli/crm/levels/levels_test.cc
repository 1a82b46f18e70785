// Every command of crmsh 4.4's help either works here or says what to use instead.
#include <gmock/gmock.h>

#include "admin/edit/redactor.h"
#include "admin/session/host.h"
#include "cli/crm/support/not_offered.h"
#include "cli/crm/testing/shell_test_support.h"

namespace systole::crm {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr std::pair<const char*, const char*> kCrmshCommands[] = {
    {"", "cd help ls quit report status verify sbd script template"},
    {"assist", "template weak-bond"},
    {"cib", "cibstatus commit delete diff import list new reset use"},
    {"cibstatus", "load node op origin quorum run save show simulate ticket"},
    {"cluster",
     "copy crash_test diff disable enable geo_init geo-init-arbitrator geo_join health init join remove "
     "rename "
     "restart run start status stop wait_for_startup"},
    {"configure",
     "acl_target alert assist bundle cib cibstatus clone colocation collocation commit default-timeouts "
     "delete "
     "edit erase fencing_topology filter get_property get-property graph group load location master modgroup "
     "monitor ms node "
     "op_defaults order primitive property ptest ra refresh rename role rsc_defaults rsc_template rsc_ticket "
     "rsctest save schema set show simulate tag template upgrade user validate-all validate_all verify xml"},
    {"corosync", "add-node del-node diff edit get link log pull push reload set show status"},
    {"history",
     "detail diff events exclude graph info latest limit log node peinputs refresh resource session setnodes "
     "show source timeframe transition transitions wdiff"},
    {"maintenance", "action off on"},
    {"node",
     "attribute clearstate delete fence maintenance online ready server show standby status-attr "
     "utilization"},
    {"options",
     "add-quotes check-frequency check-mode colorscheme editor manage-children output pager reset save set "
     "show "
     "skill-level sort-elements user wait"},
    {"ra", "classes info list meta providers validate"},
    {"resource",
     "ban cleanup clear constraints demote failcount list locate maintenance manage meta migrate move "
     "operations "
     "param promote refresh restart scores secret show start status stop trace unban unmanage unmigrate "
     "unmove "
     "untrace utilization"},
    {"site", "ticket"}};

class Levels : public ShellTest {
 protected:
  void SetUp() override {
    ShellTest::SetUp();
    environment_["PATH"] = "/usr/bin:/bin";
    paths_.conf = path("corosync.conf");
    std::ofstream(paths_.conf)
        << "totem {\n  version: 2\n  # quick\n  token: 1000\n}\nnodelist {\n  node {\n    name: node1\n"
           "    nodeid: 1\n    ring0_addr: 192.0.2.1\n  }\n}\nquorum {\n  provider: corosync_votequorum\n}\n";
    ASSERT_EQ(batch("primitive a Dummy params fake=1 op monitor interval=10s\nprimitive b Dummy\ntag t: a b\n"
                    "order o a b\nlocation l a 5: node1\n",
                    {"configure"}),
              0)
        << console_.all;
  }
};

TEST_F(Levels, EachCommandOfCrmshIsKnown) {
  for (const auto& [level, names] : kCrmshCommands) {
    const Words all = *split_words(names);
    for (const auto& name : all) {
      const std::string command = fmt::format("{} {}", level, name);
      if (not_offered(level, name).empty())
        EXPECT_THAT(run_ok(command + " --help"), Not(HasSubstr("ERROR"))) << command;
      else
        EXPECT_THAT(run_fails(command), HasSubstr("` is not offered: ")) << command;
    }
  }
}

TEST_F(Levels, ArgumentFormsWork) {
  const std::pair<const char*, const char*> cases[] = {
      {"verify scores", "allocation score"},
      {"cfg show type:primitive and tag:t and b", "primitive b Dummy\n"},
      {"configure show related:ocf:heartbeat:Dummy", "primitive b"},
      {"configure show a obscure:fa*", "fake=\"******\""},
      {"configure get-property -t maintenance-mode", "false\n"},
      {"configure get-property", "stonith-enabled\n"},
      {"configure save a -", "primitive a"},
      {"configure graph dot", "\"a\" -> \"b\" [label=\"o\"]"},
      {"configure validate-all a", "no validate-all"},
      {"rsc locate", "resource b is NOT running"},
      {"resource constraints a", "node1"},
      {"resource ban a NODE2 PT1H force", "to node2"},
      {"node server", "node1\nnode2\n"},
      {"node standby --all", "standby node node2"},
      {"node online NODE1 node2", "online node node1"},
      {"ra info pengine", "no-quorum-policy (string, [stop])"},
      {"ra info stonithd", "pcmk_host_map"},
      {"-o core.check_mode=relaxed configure primitive c Dummy params x=1", "WARNING: c: parameter x"},
      {"corosync get nodelist.node.ring0_addr", "192.0.2.1\n"}};
  for (const auto& [line, says] : cases) EXPECT_THAT(run_ok(line), HasSubstr(says)) << line;
  for (const char* line : {"configure load update https://example.invalid/x", "cib new",
                           "corosync status qnetd", "history diff 1 2", "history log node1",
                           "maintenance action a start ssh", "options output uppercase"})
    EXPECT_THAT(run_fails(line), HasSubstr("not offered")) << line;
  EXPECT_THAT(run_fails("report -Q"), HasSubstr("unknown option -Q"));
}

TEST_F(Levels, CommandsChangeWhatTheySay) {
  const std::tuple<const char*, const char*, const char*> cases[] = {
      {"configure set a.monitor.10s.timeout 30s", "a", "interval=10s timeout=30s"},
      {"configure set l.score -inf", "l", "-inf: node1"},
      {"configure default-timeouts b", "b", "op start interval=0s timeout=20s"},
      {"configure filter 'sed s/fake=1/fake=2/' a", "a", "fake=2"},
      {"resource stop t", "b", "target-role=Stopped"},
      {"maintenance on a", "a", "maintenance=true"},
      {"assist weak-bond a b", "type:colocation", "inf: ( a b ) anchor-a"},
      {"configure assist template a b", "b", "@template-Dummy"}};
  for (const auto& [line, object, says] : cases) {
    run_ok(line);
    EXPECT_THAT(run_ok(fmt::format("configure show {}", object)), HasSubstr(says)) << line;
  }
  run_fails("site ticket grant site-a");
  run_ok("-F site ticket grant site-a");
  EXPECT_EQ(run_ok("site ticket show site-a"), "ticket site-a is granted\n");
  EXPECT_THAT(run_fails("maintenance action b start"), HasSubstr("the cluster manages b"));
}

TEST_F(Levels, UntraceUndoesTrace) {
  const std::string before = run_ok("configure show");
  run_ok("resource trace a");
  run_ok("resource trace a probe /var/log/t");
  EXPECT_THAT(
      run_ok("configure show a"),
      testing::AllOf(HasSubstr("interval=10s op_params trace_ra=1"),
                     HasSubstr("op stop interval=0s op_params trace_ra=1"),
                     HasSubstr("op monitor interval=0s op_params trace_ra=1 trace_dir=\"/var/log/t\"")));
  run_ok("resource untrace a");
  EXPECT_EQ(run_ok("configure show"), before);
  run_fails("resource untrace a");
}

TEST_F(Levels, TracePromisesFilesOnlyIfTheAgentWritesThem) {
  EXPECT_THAT(run_ok("resource trace a"), HasSubstr("WARNING: trace_ra is set, but expect no trace files"));
  std::ofstream(path("ocf/resource.d/heartbeat/Dummy"), std::ios::app)
      << "echo \"$OCF_RESKEY_trace_ra\" >&2\n";
  EXPECT_THAT(run_ok("resource trace b"), HasSubstr("INFO: each traced operation of b now writes a file"));
  run_ok("-F configure primitive c ocf:elsewhere:Other");
  EXPECT_THAT(run_ok("resource trace c"), HasSubstr("INFO: if its agent supports trace_ra, each"));
}

TEST_F(Levels, MadeUpEventsChangeOnlyTheSimulation) {
  const std::string before = document_->serialize();
  EXPECT_EQ(batch("cibstatus\nnode node2 online\nquorum true\nshow changed\nrun\n"), 0) << console_.all;
  EXPECT_THAT(console_.all, testing::AllOf(HasSubstr("node node2 online\n"),
                                           testing::ContainsRegex("Start +a +\\( *node2")));
  EXPECT_EQ(document_->serialize(), before);
}

TEST_F(Levels, CorosyncConfIsEditedAndStaysValid) {
  run_ok("corosync set totem.token 5000");
  run_ok("corosync set totem.cluster_name web");
  run_ok("corosync add-node 192.0.2.2 node2");
  EXPECT_THAT(run_ok("corosync show"), HasSubstr("  # quick\n  token: 5000\n  cluster_name: web\n}"));
  EXPECT_EQ(run_ok("corosync get nodelist.node.nodeid"), "1\n2\n");
  const std::string before = run_ok("corosync show");
  for (const char* wrong :
       {"set totem.token soon", "set nodelist.node.name x", "set nosuch.key 1", "del-node 192.0.2.9"})
    EXPECT_THAT(run_fails(fmt::format("corosync {}", wrong)), HasSubstr("is unchanged")) << wrong;
  EXPECT_EQ(run_ok("corosync show"), before);
  run_ok("corosync del-node 192.0.2.2");
  EXPECT_EQ(run_ok("corosync get nodelist.node.name"), "node1\n");
}

TEST_F(Levels, CorosyncConfIsReadAsTheDaemonReadsIt) {
  for (const std::string end : {"\r", "\r\n", " # remark\n", "\u00a0\n"}) {
    std::string text = "\xef\xbb\xbf";
    for (const char* line : {"totem\u00a0{", "token:\u00a01000", "}", "nodelist {", "node {", "nodeid: 1",
                             "ring0_addr: 192.0.2.1", "}", "}"})
      text += line + end;
    std::ofstream(paths_.conf) << text;
    run_ok("corosync add-node 192.0.2.2 node2");
    run_ok("corosync del-node 192.0.2.1");
    EXPECT_EQ(run_ok("corosync get nodelist.node.nodeid"), "2\n");
    std::ofstream(paths_.conf) << text;
    EXPECT_EQ(run_ok("corosync get totem.token"), "1000\n");
    run_ok("corosync set totem.token 2000");
    run_ok("corosync set totem.join 60");
    EXPECT_EQ(run_ok("corosync get totem.token"), "2000\n");
    EXPECT_EQ(run_ok("corosync get totem.join"), "60\n");
  }
}

TEST_F(Levels, AnOptionIsSetInAFileWithoutNodes) {
  std::ofstream(paths_.conf) << "totem {\ninterface {\nbindnetaddr: 192.0.2.0\n}\n}\nquorum {\n}\n";
  run_ok("corosync set quorum.expected_votes 3");
  EXPECT_EQ(run_ok("corosync get quorum.expected_votes"), "3\n");
}

TEST_F(Levels, AReportHasNoSecrets) {
  run_ok("-F configure primitive s Dummy params passwd=hunter<2 site=mine fake=\"user=u password=inline1\"");
  std::ofstream(path("log")) << "login with hunter<2 failed at https://bob:url3@host/\ntoken: lost\n";
  run_ok(fmt::format("report -p 'si.e' -l {} {}", path("log"), path("r")));
  const auto unpacked =
      cli::run_isolated({"/bin/tar", "-xzOf", path("r.tar.gz")}, {"PATH=/usr/bin:/bin"}, "", Seconds(60));
  ASSERT_TRUE(unpacked);
  for (const char* kept :
       {"primitive s Dummy", "<primitive id=\"s\"", "login with ****** failed", "token: lost", "token: 1000"})
    EXPECT_THAT(unpacked->output, HasSubstr(kept));
  for (const char* secret : {"hunter", "inline1", "url3", "\"mine\""})
    EXPECT_THAT(unpacked->output, Not(HasSubstr(secret)));
  EXPECT_THAT(run_fails("report " + path("r")), HasSubstr("-Z overwrites"));
}

TEST(Redaction, NamesThatEndInPwAreSecret) {
  for (const char* name : {"bindpw", "ROOTPW", "db_pw"}) EXPECT_TRUE(Redactor().is_secret(name)) << name;
  EXPECT_FALSE(Redactor().is_secret("upward"));
  EXPECT_EQ(Redactor().redact_text("bindpw=one rootpw: two Pwd='t 3' upward=4"),
            "bindpw=****** rootpw: ****** Pwd='******' upward=4");
}

TEST(Redaction, APatchLosesBothCopiesOfAValue) {
  const auto patch = cib::parse_xml(
      R"(<diff><change><change-list><change-attr name="value" value="abc"/></change-list>)"
      R"(<change-result><nvpair name="api_key" value="abc"/></change-result></change></diff>)");
  Redactor().redact_tree(patch->document_element());
  EXPECT_THAT(cib::to_xml(patch->document_element()), Not(HasSubstr("abc")));
}

TEST(Redaction, TheArgumentsOfAnUnknownProgramLoseEveryKindOfPassword) {
  const auto patch = cib::parse_xml(
      R"(<diff><change><change-list><change-attr name="value" value="-a hunter1 ping"/></change-list>)"
      R"(<change-result><nvpair id="x" name="arguments" value="-a hunter1 ping"/></change-result></change></diff>)");
  Redactor().redact_tree(patch->document_element());
  EXPECT_THAT(cib::to_xml(patch->document_element()),
              testing::AllOf(Not(HasSubstr("hunter")), HasSubstr("ping")));
}

TEST(Redaction, ArgumentsLoseTheirPasswordIfATemplateNamesTheProgram) {
  const auto resource = cib::parse_xml(
      R"(<primitive id="p" template="t"><instance_attributes id="s">)"
      R"(<nvpair id="x" name="arguments" value="-a hunter1 ping"/></instance_attributes></primitive>)");
  Redactor().redact_tree(resource->document_element());
  EXPECT_THAT(cib::to_xml(resource->document_element()), Not(HasSubstr("hunter")));
}

TEST_F(Levels, HelpFitsTheTerminal) {
  environment_["COLUMNS"] = "60";
  for (const char* topic : {"", "configure", "configure location", "report"}) {
    std::istringstream text(run_ok(fmt::format("help {}", topic)));
    for (std::string line; std::getline(text, line);) EXPECT_LE(line.size(), 60U) << line;
  }
}

}  // namespace
}  // namespace systole::crm
