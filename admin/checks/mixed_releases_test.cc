#include "admin/checks/mixed_releases.h"

#include "admin/testing/verdicts.h"
#include "cib/document/member_release.h"

namespace systole::cli {
namespace {

TEST_F(Verdicts, AParameterThatAnOldMemberWouldIgnoreIsRefused) {
  configure(
      "primitive vip ocf:systole:IPaddr2 params ip=192.0.2.1 routed=true\nprimitive other Dummy params "
      "label=x");
  const pugi::xml_node state = cib::node_state(document_, "n2");
  put(state, cib::kReleaseAttribute, "0.4.0");
  put(state, cib::kLevelAttribute, 5);
  put(state, "incarnation", 1);
  const crm::Notes notes = crm::parameters_too_new(document_);
  ASSERT_EQ(notes.size(), 1U);
  EXPECT_EQ(notes.front().text, "vip: n2 would ignore the parameter routed; upgrade that node first");
  put(state, cib::kLevelAttribute, 6);
  EXPECT_TRUE(crm::parameters_too_new(document_).empty());
}

}  // namespace
}  // namespace systole::cli
