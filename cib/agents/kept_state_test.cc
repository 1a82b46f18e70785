#include "cib/agents/kept_state.h"

#include "cib/agents/agents_test_support.h"

namespace systole::cib {
namespace {

using testing::EndsWith;

class KeptStateTest : public AgentsTest {
 protected:
  std::vector<std::string> keep(Document& wanted) {
    std::vector<std::string> sentences;
    for (const AgentsPart& each : keep_agents_state(present_, wanted)) sentences.push_back(each.sentence());
    return sentences;
  }
  static std::string configuration(const Document& document) {
    return to_xml(document.section("configuration"), true);
  }
};

TEST_F(KeptStateTest, ValuesAndAbsencesStayAndTheRestIsRestored) {
  agent(set("copy", "good"));
  agent(set("leader", "yes"));
  change(set("rack", "1"));
  Document wanted = present_.clone();
  agent(set("copy", "stale"));
  agent(remove("leader"));
  agent(fence());
  const std::string expected = configuration(present_);
  change(set("rack", "2"));
  EXPECT_THAT(keep(wanted),
              testing::ElementsAre(
                  EndsWith("To change it on purpose: crm configure delete fence"),
                  "The attribute copy of node n2 stays as it is now, because the agent of db writes it. To "
                  "change it on purpose: crm_attribute --node n2 --name copy --update VALUE",
                  EndsWith("crm_attribute --node n2 --name leader --update VALUE")));
  EXPECT_EQ(configuration(wanted), expected);
}

TEST_F(KeptStateTest, AClusterWithoutTheAgentsResourceGetsTheSavedState) {
  agent(set("copy", "good"));
  Document wanted = present_.clone();
  const std::string saved = configuration(wanted);
  present_ = Document::empty();
  EXPECT_THAT(keep(wanted), testing::ElementsAre(testing::HasSubstr("is restored as it was saved")));
  EXPECT_EQ(configuration(wanted), saved);
}

TEST_F(KeptStateTest, ResourcesThatAnAgentCreatesOrDeletesStaySo) {
  change(create(R"(<primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/>)"));
  change(create(R"(<rsc_location id="near" rsc="web" node="n2" score="5"/>)"));
  Document wanted = present_.clone();
  agent(create(
      R"(<group id="pool"><primitive id="made" class="ocf" provider="heartbeat" type="Dummy"/></group>)"));
  change(remove("near"));
  agent(remove("web"));
  EXPECT_EQ(keep(wanted).size(), 3U);
  EXPECT_EQ(configuration(wanted), configuration(present_));
}

TEST_F(KeptStateTest, AConstraintGoesWithItsResource) {
  Document wanted = present_.clone();
  change(wanted, remove("db"));
  agent(fence());
  EXPECT_THAT(keep(wanted), testing::ElementsAre(testing::HasSubstr("is not kept")));
  EXPECT_FALSE(find(wanted, "fence"));
}

}  // namespace
}  // namespace systole::cib
