#include "controller/records/attributes.h"

#include <gtest/gtest.h>

#include "controller/records/node_states.h"
#include "controller/records/remote_states.h"

namespace systole::controller::outlasting {
namespace {

class FenceAgentsAttribute : public testing::Test {
 protected:
  void SetUp() override {
    document.section("status").append_buffer(kStates.data(), kStates.size());
    for (const char* node : {"n2", "far"}) {
      make(attribute_op(document, {}, node, "master-db", "10", false).value());
      make(attribute_op(document, {}, node, "note", "old", false, true).value());
      make(outlasting_fencing(attribute_op(document, {}, node, "evacuate", "yes", false, true).value()));
    }
  }
  void make(const cib::Op& op) { ASSERT_TRUE(cib::apply(document, op)) << op.xml; }
  std::string names(const char* node) const {
    std::string all;
    for (const char* name : {"master-db", "note", "evacuate", "later"})
      if (attribute_value(document, node, name, false)) all += name + std::string(" ");
    return all;
  }

  static constexpr std::string_view kStates =
      R"(<node_state id="2" uname="n2" incarnation="5" expected="member" crmd="offline"><lrm id="2"/></node_state>)"
      R"(<node_state id="far" uname="far" remote_node="true" incarnation="7" remote-life="1"><lrm id="far"/></node_state>)";
  cib::Document document = cib::Document::empty();
};

TEST_F(FenceAgentsAttribute, AloneOutlastsTheFencingOfARemoteNodeAndEndsWhenItReturns) {
  make(remote_fenced(document, "far", 7, 100).value());
  EXPECT_EQ(names("far"), "evacuate ");
  make(attribute_op(document, {}, "far", "later", "1", false).value());
  for (const cib::Op& op : remote_state(document, {"far", 8}, 2, LocalHistory())) make(op);
  EXPECT_EQ(names("far"), "later ");
}

TEST_F(FenceAgentsAttribute, AloneOutlastsTheFencingOfAMemberAndTheNextDc) {
  make(confirmed_down(document, "n2", NodeId{2}));
  EXPECT_EQ(names("n2"), "evacuate ");
  EXPECT_FALSE(needs_confirmation(document, {NodeId{2}, Incarnation{5}}, "n2")) << "it would be fenced again";
  make(attribute_op(document, {}, "n2", "later", "1", false).value());
  make(forget_departed(document, {}).value());
  EXPECT_EQ(names("n2"), "evacuate ");
}

}  // namespace
}  // namespace systole::controller::outlasting
