#include "cli/crm/takeover/set_scores.h"

#include <gmock/gmock.h>

#include "cib/rules/set_clashes.h"
#include "cli/crm/testing/shell_test_support.h"
#include "cli/tools.h"

namespace systole::crm::takeover {
namespace {

// The expected values are those that Pacemaker's crm_simulate gives.
class SetScoresTest : public ShellTest {
 protected:
  static std::string set(const std::string& id, const std::string& value, const std::string& more = "",
                         const char* tag = "instance_attributes") {
    return fmt::format(R"(<{0} id="{1}" {2}><nvpair id="{1}-x" name="fake" value="{3}"/></{0}>)", tag, id,
                       more, value);
  }
  static std::string reference(const std::string& id) {
    return fmt::format(R"(<instance_attributes id-ref="{}"/>)", id);
  }
  static std::string primitive(const std::string& id, const std::string& content) {
    return fmt::format(R"(<primitive id="{}" class="ocf" provider="heartbeat" type="Dummy">{}</primitive>)",
                       id, content);
  }

  void define(const std::string& resources) {
    document_->section("resources").remove_children();
    document_->section("resources").append_buffer(resources.data(), resources.size());
  }
  Conversion rank() {
    Conversion conversion{cib::Document::empty()};
    keep_ranking_of_sets(*document_, conversion);
    return conversion;
  }
  std::string tool(int (*program)(cli::Context&), const std::string& arguments) {
    cli::Context c = context(*split_words(arguments));
    EXPECT_EQ(program(c), 0) << console_.all;
    return console_.all;
  }
  std::string value_of(const std::string& id) { return tool(cli::run_crm_resource, "-g fake -r " + id); }
};

TEST_F(SetScoresTest, VerifyWarnsOfATieUntilTheImportHasGivenScores) {
  define(primitive("a", set("first", "1") + set("last", "2")));
  const auto warning = testing::HasSubstr("fake has different values in the sets first and last");
  EXPECT_THAT(run_ok("configure verify"), warning);
  EXPECT_THAT(tool(cli::run_crm_verify, "-L"), warning);
  EXPECT_EQ(value_of("a"), "1\n");
  EXPECT_THAT(rank().notes, testing::ElementsAre(testing::HasSubstr("last gets the score 1")));
  EXPECT_EQ(value_of("a"), "2\n");
  EXPECT_THAT(run_ok("configure verify"), testing::Not(testing::HasSubstr("different values")));
  EXPECT_THAT(rank().notes, testing::IsEmpty());
  run_ok("resource param a set fake 3");
  EXPECT_EQ(value_of("a"), "3\n");
}

TEST_F(SetScoresTest, SetsForDifferentNodesDoNotClash) {
  run_ok("configure primitive a Dummy params rule #uname eq node1 fake=1 params rule #uname eq node2 fake=2");
  ASSERT_EQ(document_->root().select_nodes("//primitive/instance_attributes").size(), 2U);
  EXPECT_THAT(cib::rules::set_clashes(document_->section("configuration")), testing::IsEmpty());
}

TEST_F(SetScoresTest, SharedSetsKeepOppositeOrders) {
  define(primitive("a", reference("y") + set("x", "1", R"(score="INFINITY")")) +
         primitive("b", reference("x") + set("y", "2", R"(score="INFINITY")")));
  rank();
  EXPECT_EQ(value_of("a") + value_of("b"), "1\n2\n");
  EXPECT_THAT(run_ok("configure verify"), testing::Not(testing::HasSubstr("different values")));
}

TEST_F(SetScoresTest, OnlyPacemaker2ReadsAnOperationsOptionsBackwards) {
  for (const auto& [features, scored] : {std::pair("3.16.2", 0U), std::pair("3.20.0", 1U)}) {
    document_->root().attribute("crm_feature_set") = features;
    define(primitive("a", R"(<operations><op id="o" name="monitor" interval="1s">)" +
                              set("first", "1", "", "meta_attributes") +
                              set("last", "2", "", "meta_attributes") + "</op></operations>"));
    EXPECT_EQ(rank().notes.size(), scored) << features;
  }
}

TEST_F(SetScoresTest, ADefaultThatRemovesTheWinnersValueIsAWarning) {
  define(primitive("a", set("first", "#default") + set("last", "2")));
  EXPECT_THAT(rank().warnings,
              testing::ElementsAre(testing::HasSubstr("the set first makes Pacemaker ignore fake")));
}

}  // namespace
}  // namespace systole::crm::takeover
