// Files that administrators bring (tests/inputs/crm), and their kinds.
#include <gmock/gmock.h>

#include "admin/edit/fit.h"
#include "admin/session/host.h"
#include "cli/crm/commands/configure_files.h"
#include "cli/crm/testing/shell_test_support.h"
#include "places.h"

namespace systole::crm {
namespace {

class Inputs : public ShellTest {
 protected:
  static auto has(const char* part) { return testing::HasSubstr(part); }
  static std::string input(const char* name) {
    return fmt::format("{}/tests/inputs/crm/{}", SYSTOLE_SOURCE_DIR, name);
  }

  void SetUp() override {
    ShellTest::SetUp();
    document_ =
        std::make_unique<cib::Document>(std::move(*cib::Document::parse(*cli::read_file(input("base.xml")))));
  }
  int load(const std::string& text, const char* method = "update") {
    console_.input_text = text;
    return run(fmt::format("configure load {} -", method));
  }
  std::string show(const char* what) { return run_ok(fmt::format("configure show {}", what)); }
};

TEST_F(Inputs, EachFileHasItsMeaning) {
  run_ok("configure load update " + input("backslash.crm"));
  EXPECT_THAT(show("shop-away"), has("rule -inf: #uname eq n1"));
  run_ok("configure load update " + input("rule-without-score.crm"));
  EXPECT_THAT(show("shop-home"), has("rule inf: #uname eq n2"));
  EXPECT_THAT(run_ok("configure load update " + input("crmsh-grammar.crm")),
              has("WARNING: line 1: op-options"));
  EXPECT_EQ(show("op-options pager watcher together"),
            "colocation together inf: shop cache\nrole watcher \\\n\tread xpath:/cib\nop_defaults "
            "op-options: \\\n\ttimeout=120\n"
            "alert pager \"/usr/local/bin/page\" \\\n\tto \"oncall@example.org\"\n");
  run_ok("-f " + input("clone-after-constraint.crm"));
  EXPECT_EQ(show("not-on-n1"), "location not-on-n1 caches -inf: n1\n");
  EXPECT_THAT(run_fails("configure load update " + input("property-bad-value.crm")),
              has("ERROR: line 1: cluster property"));
  EXPECT_THAT(run_ok("configure load update " + input("property-unknown.crm")),
              has("did you mean maintenance-mode?"));
}

TEST_F(Inputs, WhatGuidesPrintIsShownAsTextThatLoadsAgain) {
  run_ok("-F configure load update " + input("guides.crm"));
  const std::string text = show(""), xml = document_->serialize();
  EXPECT_THAT(text, testing::AllOf(has("# NFS on DRBD\nprimitive drbd_nfs"), testing::Not(has("xml <"))));
  EXPECT_EQ(load(text, "replace"), 0) << console_.all;
  EXPECT_EQ(document_->serialize(), xml);
  run_ok("-F configure erase");
  console_.input_text = text;
  run_ok("-F configure load replace -");
  EXPECT_EQ(show(""), text);
}

TEST_F(Inputs, ArgumentsLoseTheQuotesThatNoShellHasTaken) {
  run_ok(R"(configure property 'maintenance-mode="true"')");
  EXPECT_EQ(run_ok("configure get_property maintenance-mode"), "true\n");
  run_ok(R"(configure location l shop rule -inf: '\#uname' eq n1)");
  EXPECT_THAT(show("l"), has(": #uname eq"));
  run_ok("configure primitive p Dummy params fake=\u201ca b\u201d");
  EXPECT_EQ(run_ok("resource param p show fake"), "a b\n");
  run_ok(R"(resource param p set fake "it's\a")");
  EXPECT_EQ(run_ok("'resource param p show fake'"), "it's\\a\n");
  EXPECT_THAT(run_fails("resource param p set fake caf\xe9"), has("argument 6"));
}

TEST_F(Inputs, ConstraintsFollowContainers) {
  EXPECT_EQ(load("primitive x Dummy\nlocation l cache -inf: n1\norder o shop cache\norder s x shop cache\n"),
            0);
  EXPECT_EQ(load("group g shop cache\nclone c g\nlocation m shop 1: N2\n"), 0) << console_.all;
  EXPECT_THAT(console_.all, has("order:o deleted"));
  EXPECT_EQ(show("type:location type:order"),
            "location l c -inf: n1\nlocation m c 1: n2\norder s _rsc_set_ x c\n");
  EXPECT_EQ(edit({"c"}, [](std::string& text) { text = "clone k g\n"; }), 0) << console_.all;
  EXPECT_EQ(show("l"), "location l k -inf: n1\n");
  run_ok("configure delete k");
  EXPECT_EQ(show("l"), "location l g -inf: n1\n");
}

TEST_F(Inputs, RenamingChangesOnlyWhatNamesTheObject) {
  EXPECT_EQ(load("primitive shop-2 Dummy meta priority=1\nprimitive y Dummy meta $id-ref=shop-2\nrole r "
                 "write meta:shop read ref:shop\n"),
            0);
  run_ok("resource move shop n2");
  run_ok("configure rename shop store");
  EXPECT_THAT(show("r y"), testing::AllOf(has("@id='store'"), has("ref:store"), has("$id-ref=shop-2-meta")));
  run_ok("resource clear store");
  EXPECT_EQ(show("type:location"), "");
}

TEST_F(Inputs, NodesAndUsersMayHaveTheNamesOfResources) {
  EXPECT_EQ(load("primitive n1 Dummy\nrole r read cib\nacl_target shop r\n"), 0) << console_.all;
  EXPECT_EQ(edit({"type:primitive"}, [](std::string& text) { text += "primitive z Dummy\n"; }), 0)
      << console_.all;
  run_ok("configure delete acl_target:shop n1");
  EXPECT_EQ(show("n1 shop"), "node 1: n1\nprimitive shop Dummy\n");
}

TEST_F(Inputs, CommentsAreKeptAndChanged) {
  EXPECT_EQ(load("# ---- why ----\nprimitive shop Dummy\n"), 0);
  EXPECT_EQ(show("shop"), "# ---- why ----\nprimitive shop Dummy\n");
  EXPECT_TRUE(cib::Document::parse(document_->serialize()));
  EXPECT_EQ(load("# other\nprimitive shop Dummy\n"), 0);
  EXPECT_EQ(show("shop"), "# other\nprimitive shop Dummy\n");
}

TEST_F(Inputs, ABackupIsFittedToTodaysNodes) {
  const char* xml =
      R"(<cib><configuration><nodes><node id="1" uname="gone"/><node id="7" uname="N1"><instance_attributes id="a">)"
      R"(<nvpair id="b" name="rack" value="1"/></instance_attributes></node></nodes></configuration></cib>)";
  for (const char* backup : {"node 1: gone\nnode 7: N1 attributes rack=1\n", xml}) {
    EXPECT_EQ(load(backup, "replace"), 0) << console_.all;
    EXPECT_THAT(console_.all, testing::AllOf(has("node gone is not in this cluster"), has("not 7")));
    EXPECT_EQ(show("type:node"), "node 1: n1 \\\n\tattributes rack=1\nnode 2: n2\n");
    run_ok("node attribute n1 delete rack");
  }
  Words warnings;
  const ConfiguredNodes configured = {{{"n1", "1"}, {"n3", "3"}}};
  const auto old = parse_statement("node 9: old"), unseen = parse_statement("node 5: N3");
  EXPECT_FALSE(fit_node(old->node(), Configuration(document_->root()), configured, warnings));
  EXPECT_TRUE(fit_node(unseen->node(), Configuration(document_->root()), configured, warnings));
  EXPECT_EQ(cib::to_xml(unseen->node()), R"(<node id="3" uname="n3"/>)");
}

TEST_F(Inputs, NothingInAFileIsLostInSilence) {
  EXPECT_EQ(
      load(
          "primitive shop Dummy params fake=secret\nproperty batch-limit=1\nproperty stonith-enabled=false\n",
          "replace"),
      0);
  EXPECT_THAT(show("type:property"), has("batch-limit=1"));
  EXPECT_EQ(load("primitive shop Dummy params fake=\"******\" meta priority=1\n"), 0);
  EXPECT_THAT(show("shop"), has("fake=secret"));
  const std::string before = document_->serialize();
  const std::pair<const char*, const char*> cases[] = {
      {"primitive n Dummy params fake=\"******\"", "line 1: n: the value of fake was hidden"},
      {"primitive n Dummy\nprimitive n IPaddr2", "line 2: n is defined already, in line 1"},
      {"primitive m Dummy\n\nprimitive n Dummy params faek=1", "line 3: n: parameter faek does not exist"},
      {"primitive m Dummy\nlocation l shpo 1: n1",
       "line 2: l: object shpo does not exist; did you mean shop?"},
      {"primitive m Dummy\ngroup g m shpo", "line 2: g: object shpo does not exist; did you mean shop?"},
      {"<configuration><resource/></configuration>", "did you mean resources?"},
      {"<resources><primitve id='x'/></resources>", "does not belong"}};
  for (const auto& [text, says] : cases) {
    EXPECT_EQ(load(text), 1) << text;
    EXPECT_THAT(console_.all, has(says));
  }
  EXPECT_EQ(load("\n", "replace"), 1);
  EXPECT_EQ(batch("configure primitive z NoSuch\n"), 1);
  EXPECT_EQ(batch("configure\nprimitive z NoSuch\nend\n"), 1);
  EXPECT_THAT(console_.all, has("ERROR: 2: z: "));
  EXPECT_EQ(document_->serialize(), before);
}

TEST_F(Inputs, WhatForceOverridesIsAWarning) {
  live_ = true;
  document_->section("nodes").first_child().attribute("uname") = "node1";
  run_on_node1("shop");
  EXPECT_THAT(run_ok("-F configure delete shop"),
              testing::AllOf(has("WARNING: shop is still active"), testing::Not(has("ERROR"))));
}

}  // namespace
}  // namespace systole::crm
