// Changes through the local API, which cannot take a node out of the scheduler's sight.
#include <gmock/gmock.h>

#include "base/os/asio_runtime.h"
#include "controller/api/service.h"
#include "controller/testing/cluster_fixture.h"
#include "ipc/systole.pb.h"

namespace systole::controller {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

// The administrator works on n2, which is not the DC. The resource r runs on n3.
class KeptNodesTest : public ClusterTest {
 protected:
  using Cib = ipc::CibRequest;
  struct Edit {
    Cib::Kind kind;
    std::string section, xpath, xml;
  };
  static constexpr const char* kEntry = "/cib/configuration/nodes/node[@uname='n3']";
  static constexpr const char* kState = "/cib/status/node_state[@uname='n3']";

  void SetUp() override {
    start();
    use_the_scheduler();
    cluster->configure("nodes", R"(<node id="3" uname="n3"><instance_attributes id="of-n3">
        <nvpair id="rack" name="rack" value="7"/></instance_attributes></node>)");
    cluster->configure("resources", R"(<primitive id="r" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="m"><nvpair id="role" name="target-role" value="Stopped"/></meta_attributes>
        </primitive>)");
    cluster->configure("constraints", R"(<rsc_location id="home" rsc="r" node="n3" score="100"/>)");
    cluster->change({.kind = cib::Op::Kind::kDelete, .xpath = "//nvpair[@id='role']"});
    ASSERT_TRUE(cluster->settle());
    ASSERT_EQ(cluster->where("r"), Names{"n3"});
  }

  // Returns the warnings, or the error after "refused: ".
  std::vector<std::string> send(const Edit& edit, bool dry_run = false) {
    Ports ports;
    ports.clock = &cluster->loop;
    ports.timers = &cluster->loop;
    static const std::unique_ptr<Random> kRandom = system_random();
    ports.random = kRandom.get();
    std::optional<ipc::Response> answer;
    Service service(ports, Logger(), cluster->node("n2"),
                    [&](std::uint64_t, const ipc::Response& r) { answer = r; });
    cluster->run_for(Seconds(1));
    if (overtaking_) cluster->node("n1").cib().submit(*overtaking_, [](const auto&) {});
    ipc::Request request;
    Cib& body = *request.mutable_cib();
    body.set_kind(edit.kind);
    body.set_section(edit.section);
    body.set_xpath(edit.xpath);
    body.set_xml(edit.xml);
    body.set_force(true);
    body.set_dry_run(dry_run);
    service.request(1, {"root", true}, request);
    cluster->run_for(Seconds(20));
    if (!answer || answer->error() != 0) return {answer ? "refused: " + answer->message() : "no answer"};
    return {answer->items().begin(), answer->items().end()};
  }
  cib::Document copy() { return cluster->node("n2").cib().document().clone(); }
  // The present CIB with a new resource, and without what `xpath` selects.
  cib::Document copy_without(const std::string& xpath) {
    cib::Document changed = copy();
    EXPECT_TRUE(cib::apply(changed, {.kind = cib::Op::Kind::kDeleteAll, .xpath = xpath}));
    EXPECT_TRUE(cib::apply(changed, new_resource()));
    return changed;
  }
  cib::Op new_resource() {
    return {.kind = cib::Op::Kind::kCreate,
            .xml = fmt::format(R"(<primitive id="new{}" class="ocf" provider="pacemaker" type="Dummy"/>)",
                               ++resources_)};
  }
  std::string shown(const std::string& xpath) { return cluster->query("n1", xpath); }
  bool has_resource(int number) { return !shown(fmt::format("//primitive[@id='new{}']", number)).empty(); }
  static auto refused(const char* why) { return ElementsAre(AllOf(HasSubstr("refused: "), HasSubstr(why))); }
  static auto warns(const char* why) {
    return ElementsAre(AllOf(Not(HasSubstr("refused: ")), HasSubstr(why)));
  }

  static std::vector<Edit> edits_of_the_entry() {
    return {
        {Cib::DELETE, "nodes", "", R"(<node uname="n3"/>)"},
        {Cib::DELETE, "", "", R"(<node id="3"/>)"},
        {Cib::DELETE, "", "//*[@id='3']", ""},
        {Cib::DELETE_ALL, "", fmt::format("{} | {}", kEntry, "//node[@id='9']"), ""},
        {Cib::MODIFY, "nodes", "", R"(<node id="3" uname="other"/>)"},
        {Cib::MODIFY, "", kEntry, R"(<node id="7"/>)"},
        {Cib::MODIFY, "", "", R"(<node id="3" type="ping"/>)"},
        {Cib::MODIFY, "", "", R"(<node id="3" type="remote"/>)"},
        {Cib::CREATE, "nodes", "", R"(<node id="n3" uname="n3" type="remote"/>)"},
        {Cib::PATCH, "", "",
         fmt::format(R"(<diff format="2"><change operation="delete" path="{}"/></diff>)", kEntry)},
    };
  }
  void lose_n3() {
    cluster->fence_exit = 1;
    cluster->partition({{"n1", "n2"}, {"n3"}});
    cluster->crash_daemon("n3");
    cluster->run_for(Seconds(10));
  }

  int resources_ = 0;
  std::optional<cib::Op> overtaking_;  // It is ordered before each edit, and applied after its arrival.
};

TEST_F(KeptNodesTest, AnEditThatOnlyHidesAMemberIsRefused) {
  const std::string before = shown("//nodes");
  for (const Edit& edit : edits_of_the_entry())
    for (const bool dry_run : {true, false})
      EXPECT_THAT(send(edit, dry_run), refused("is a member")) << edit.xpath << edit.xml;
  EXPECT_EQ(shown("//nodes"), before);
  EXPECT_EQ(cluster->where("r"), Names{"n3"});
}

TEST_F(KeptNodesTest, TheRestOfAChangeIsApplied) {
  const std::string before = shown("//nodes");
  const Edit backup{Cib::REPLACE, "", "", copy_without(kEntry).serialize()};
  EXPECT_THAT(send(backup, true), warns("entry of node n3 is kept"));
  EXPECT_FALSE(has_resource(1));
  EXPECT_THAT(send(backup), warns("entry of node n3 is kept"));
  EXPECT_TRUE(has_resource(1));
  EXPECT_THAT(send(backup), warns("entry of node n3 is kept")) << "a backup that is in effect is no error";

  const cib::Document edited = copy_without("//nodes/node[@id!='2']");
  overtaking_ = new_resource();
  EXPECT_THAT(send({Cib::PATCH, "", "", cib::diff(copy(), edited, false)}),
              ElementsAre(HasSubstr("node n1 is kept"), HasSubstr("node n3 is kept")));
  EXPECT_TRUE(has_resource(2) && has_resource(3));
  EXPECT_EQ(shown("//nodes"), before);
  EXPECT_EQ(cluster->node("n3").cib().document().digest(), cluster->node("n1").cib().document().digest());
}

TEST_F(KeptNodesTest, ABackupWithOtherIdsBringsOnlyItsAttributes) {
  EXPECT_THAT(send({Cib::REPLACE, "nodes", "", R"(<nodes><node id="3" uname="n1"/><node id="2" uname="n2"/>
      <node id="1" uname="n3" description="saved"/></nodes>)"}),
              ElementsAre(HasSubstr("of node n1 is kept"), HasSubstr("of node n3 is kept")));
  EXPECT_THAT(shown("//node[@id='3'][@uname='n3']"), HasSubstr("saved"));
  EXPECT_THAT(shown("//node[@id='1'][@uname='n1']"), Not(IsEmpty()));
}

TEST_F(KeptNodesTest, ErasingLeavesTheMembersWithoutAttributes) {
  EXPECT_EQ(send({Cib::ERASE, "", "", ""}).size(), 3U);
  EXPECT_THAT(shown(kEntry), AllOf(HasSubstr("n3"), Not(HasSubstr("rack"))));
  configure_fencing(false);  // Without a device, the scheduler stops nothing while fencing is enabled.
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->where("r"), Names{});
}

TEST_F(KeptNodesTest, ALostNodeKeepsItsEntryAndStatusUntilItIsFenced) {
  lose_n3();
  std::vector<Edit> edits = edits_of_the_entry();
  edits.insert(edits.end(),
               {{Cib::DELETE_ALL, "", fmt::format("{} | {}", kEntry, kState), ""},
                {Cib::DELETE, "status", "", R"(<node_state uname="n3"/>)"},
                {Cib::DELETE, "", fmt::format("{}/lrm", kState), ""},
                {Cib::MODIFY, "status", "", R"(<node_state id="3" expected="down"/>)"},
                {Cib::CREATE, "status", "", R"(<node_state id="9" uname="n3" in_ccm="false"/>)"}});
  for (const Edit& edit : edits)
    EXPECT_THAT(send(edit), refused("stonith_admin --confirm n3")) << edit.xpath << edit.xml;
  EXPECT_THAT(send({Cib::REPLACE, "status", "", "<status/>"}), warns("status of node n3 is kept"));
  EXPECT_THAT(shown(kState), HasSubstr("r_last_0"));
  EXPECT_THAT(send({Cib::MODIFY, "", kEntry, R"(<node description="broken"/>)"}), IsEmpty());
  EXPECT_EQ(cluster->where("r"), Names{"n3"});

  cluster->fence_exit = 0;
  cluster->node("n1").recheck();
  ASSERT_TRUE(cluster->settle(Seconds(600)));
  EXPECT_THAT(send({Cib::DELETE_ALL, "", fmt::format("{} | {}", kEntry, kState), ""}), IsEmpty());
  EXPECT_THAT(shown(kEntry), IsEmpty());
}

TEST_F(KeptNodesTest, ANodeThatHasNotBeenSeenIsKeptOnlyIfItIsInCorosyncConf) {
  lose_n3();
  cluster->change({.kind = cib::Op::Kind::kDelete, .xpath = kState});
  EXPECT_THAT(send({Cib::DELETE, "", kEntry, ""}), refused("stonith_admin --confirm n3"));
  EXPECT_THAT(send({Cib::CREATE, "nodes", "", R"(<node id="9" uname="mistake"/>)"}), IsEmpty());
  EXPECT_THAT(send({Cib::DELETE, "nodes", "", R"(<node uname="mistake"/>)"}), IsEmpty());
}

TEST_F(KeptNodesTest, AMemberReportsADeletedStatusAgain) {
  EXPECT_THAT(send({Cib::DELETE, "", kState, ""}), IsEmpty());
  EXPECT_THAT(shown(kState), HasSubstr("r_last_0"));
  EXPECT_EQ(cluster->where("r"), Names{"n3"});
  EXPECT_THAT(cluster->fenced, IsEmpty());
}

TEST_F(KeptNodesTest, ANodeThatHasLeftInOrderCanBeDeleted) {
  cluster->node("n3").shutdown();
  ASSERT_TRUE(cluster->settle());
  EXPECT_THAT(send({Cib::DELETE, "nodes", "", R"(<node uname="n3"/>)"}), IsEmpty());
  EXPECT_THAT(send({Cib::DELETE, "status", "", R"(<node_state uname="n3"/>)"}), IsEmpty());
  EXPECT_THAT(shown("//*[@uname='n3']"), IsEmpty());
}

}  // namespace
}  // namespace systole::controller
