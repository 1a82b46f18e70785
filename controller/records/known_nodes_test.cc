// Nodes on which corosync.conf, the nodes section and the status differ.
#include "controller/records/known_nodes.h"

#include <gmock/gmock.h>

#include "controller/dc/cluster_properties.h"
#include "controller/records/attributes.h"
#include "controller/records/node_states.h"
#include "controller/testing/cluster_fixture.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::controller {
namespace {

using Nodelist = std::vector<std::pair<unsigned, std::string>>;

membership::ClusterConfig listing(const Nodelist& nodes) {
  membership::ClusterConfig config;
  for (const auto& [id, name] : nodes) config.nodes.push_back({NodeId{id}, name, {}, 1});
  return config;
}

void carry_out(cib::Document& document, const std::optional<cib::Op>& op) {
  if (!op) return;
  const auto applied = cib::apply(document, *op);
  ASSERT_TRUE(applied) << applied.error().message;
}

cib::Document with_entries(const Nodelist& nodes) {
  cib::Document document = cib::Document::empty();
  carry_out(document, node_entries(document, listing(nodes)));
  return document;
}

void add_lost_state(cib::Document& document, const std::string& id, const std::string& name) {
  const std::string xml = fmt::format(
      R"(<node_state id="{}" uname="{}" in_ccm="false" crmd="offline" join="down" expected="member" incarnation="7"/>)",
      id, name);
  document.section("status").append_buffer(xml.data(), xml.size());
}

std::string entries_of(const cib::Document& document) {
  std::string all;
  for (const pugi::xml_node node : document.section("nodes").children("node"))
    all += fmt::format("{}={} ", node.attribute("id").value(), node.attribute("uname").value());
  return all;
}

bool scheduler_finds_unclean(const cib::Document& document, const std::string& name) {
  const auto nodes = pengine::cluster_status(document, {}).nodes;
  return std::ranges::any_of(nodes, [&](const auto& node) { return node.name == name && node.unclean; });
}

TEST(KnownNodes, WhomTheSchedulerFindsUncleanIsCleanOnceConfirmed) {
  using States = std::vector<std::pair<const char*, const char*>>;
  for (const Nodelist& nodelist : {Nodelist{{1, "a"}},
                                   {{1, "a"}, {3, "c"}},
                                   {{1, "a"}, {4, "c"}},
                                   {{1, "a"}, {3, "d"}},
                                   {{1, "a"}, {2, "c"}},
                                   {{1, "a"}, {2, "c"}, {3, "b"}},
                                   {{1, "c"}, {3, "b"}}}) {
    for (const States& states : {States{},
                                 {{"3", "c"}},
                                 {{"4", "c"}},
                                 {{"3", "c"}, {"4", "c"}},
                                 {{"2", "b"}, {"3", "c"}},
                                 {{"9", "gone"}}}) {
      const auto config = listing(nodelist);
      cib::Document document = with_entries({{1, "a"}, {2, "b"}, {3, "c"}});
      const std::string_view unnumbered = R"(<node id="e" uname="e"/>)";
      document.section("nodes").append_buffer(unnumbered.data(), unnumbered.size());
      for (const auto& [id, name] : states) add_lost_state(document, id, name);
      carry_out(document, exchange_ids(document, config));
      carry_out(document, node_entries(document, config));
      for (const pengine::NodeStatus& node : pengine::cluster_status(document, {}).nodes) {
        SCOPED_TRACE(node.name + " in " + cib::to_xml(document.root()));
        ASSERT_TRUE(scheduler_finds_unclean(document, node.name));
        const NodeLife life = known_life(document, node.name);
        EXPECT_TRUE(is_left_unclean(document, node.name, life));
        EXPECT_TRUE(needs_confirmation(document, life, node.name));
        const auto known = known_node(document, config, node.name);
        ASSERT_TRUE(known);
        carry_out(document, erase_other_states(document, node.name, known->state_id));
        carry_out(document, confirmed_down(document, node.name, known->state_id));
        EXPECT_FALSE(scheduler_finds_unclean(document, node.name));
        EXPECT_FALSE(is_left_unclean(document, node.name, life));
      }
    }
  }
}

TEST(KnownNodes, AreThoseThatAnyOfTheThreePlacesNames) {
  cib::Document document = with_entries({{2, "listed"}});
  add_lost_state(document, "3", "in-status");
  const std::string_view remote = R"(<node id="far" uname="far" type="remote"/>)";
  document.section("nodes").append_buffer(remote.data(), remote.size());
  const auto config = listing({{1, "configured"}});
  EXPECT_EQ(known_node(document, config, "configured")->id, NodeId{1});
  EXPECT_EQ(known_node(document, config, "listed")->id, NodeId{2});
  EXPECT_EQ(known_node(document, config, "in-status")->id, NodeId{3});
  EXPECT_TRUE(known_node(document, config, "far")->is_remote);
  EXPECT_FALSE(known_node(document, config, "other"));
  for (const cib::Op& op : removed_node_updates(document, config, true)) ADD_FAILURE() << op.xml;
}

TEST(KnownNodes, NodesThatTakeTheIdsOfARemovedOneKeepTheirAttributes) {
  cib::Document document = with_entries({{1, "a"}, {2, "b"}, {3, "c"}, {4, "d"}});
  carry_out(document, *attribute_op(document, {}, "b", "standby", "on", true));
  const auto config = listing({{1, "a"}, {2, "c"}, {3, "d"}});
  carry_out(document, exchange_ids(document, config));
  EXPECT_EQ(entries_of(document), "1=a 4=b 2=c 3=d ");
  EXPECT_EQ(attribute_value(document, "b", "standby", true), "on");
  EXPECT_FALSE(exchange_ids(document, config) || node_entries(document, config));
  carry_out(document, *attribute_op(document, config, "c", "site", "east", true));
  EXPECT_EQ(attribute_value(document, "c", "site", true), "east");
}

TEST(KnownNodes, ANodeWithANewIdKeepsItsOneEntry) {
  cib::Document document = with_entries({{1, "a"}, {3, "c"}});
  carry_out(document, *attribute_op(document, listing({{1, "a"}, {4, "c"}}), "c", "standby", "on", true));
  EXPECT_EQ(entries_of(document), "1=a 3=c ");
}

TEST(KnownNodes, TheMarkOfAFencedNodeNeedsQuorumAndEndsWithItsReturn) {
  const auto without = listing({{1, "a"}});
  cib::Document document = with_entries({{1, "a"}, {2, "b"}});
  EXPECT_TRUE(removed_node_updates(document, without, true).empty()) << "it has not been fenced";
  carry_out(document, confirmed_down(document, "b", NodeId{2}));
  const cib::Op mark = removed_node_updates(document, without, true).at(0);
  cib::Document deleted = with_entries({{1, "a"}});
  EXPECT_FALSE(cib::apply(deleted, mark));
  carry_out(document, mark);
  document.section("status").remove_children();
  EXPECT_TRUE(removed_node_updates(document, without, false).empty());
  EXPECT_EQ(removed_node_updates(document, without, true).size(), 1U);
  carry_out(document, removed_node_updates(document, listing({{1, "a"}, {5, "b"}}), false).at(0));
  EXPECT_TRUE(removed_node_updates(document, without, true).empty());
  EXPECT_TRUE(scheduler_finds_unclean(document, "b"));
}

class RemovedNodeTest : public ClusterTest {
 protected:
  void SetUp() override {
    start(3);
    use_the_scheduler();
    cluster->fence_lies = true;  // The removed node has no host here that could lose its power.
  }
  void settle() {
    cluster->run_for(Seconds(30));
    ASSERT_TRUE(cluster->settle());
    EXPECT_TRUE(cluster->node("n1").check_invariants());
  }
};

TEST_F(RemovedNodeTest, IsFencedOnceAlsoAcrossAFullRestart) {
  cluster->configure("nodes", R"(<node id="9" uname="old"/>)");
  for (const char* resource : {"r", "t"}) {
    cluster->primitive(resource);
    settle();
  }
  for (const char* node : {"n1", "n2", "n3"}) cluster->crash(node);
  for (const char* node : {"n1", "n2", "n3"}) cluster->boot(node);
  settle();
  EXPECT_THAT(cluster->fenced, testing::ElementsAre("old"));
  EXPECT_EQ(cluster->where("r").size(), 1U);
}

TEST_F(RemovedNodeTest, CanBeConfirmedDown) {
  cluster->fence_exit = 1;
  cluster->configure("nodes", R"(<node id="9" uname="old"/>)");
  cluster->run_for(Seconds(30));
  cluster->node("n2").fencer().confirm("old", "root");
  cluster->primitive("r");
  settle();
  EXPECT_EQ(cluster->state("old", "expected", "n1"), "down");
  EXPECT_EQ(cluster->where("r").size(), 1U);
}

}  // namespace
}  // namespace systole::controller
