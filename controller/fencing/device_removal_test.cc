#include "controller/fencing/device_removal.h"

#include <gmock/gmock.h>

namespace systole::controller {
namespace {

std::string removal_problem(const std::string& properties, const std::string& fenced, unsigned nodes,
                            bool two_node) {
  const std::string device =
      fenced.empty()
          ? ""
          : R"(<primitive id="f" class="stonith" type="fence_ipmilan"><instance_attributes id="a">)"
            R"(<nvpair id="l" name="pcmk_host_list" value=")" +
                fenced + R"("/></instance_attributes></primitive>)";
  const auto document =
      cib::Document::parse(R"(<cib><configuration><crm_config><cluster_property_set id="p">)" + properties +
                           "</cluster_property_set></crm_config><resources>" + device +
                           "</resources></configuration><status/></cib>");
  membership::ClusterConfig next;
  for (unsigned id = 1; id <= nodes; ++id) next.nodes.push_back({NodeId{id}, fmt::format("n{}", id), {}});
  next.quorum.two_node = two_node;
  const auto may = can_fence_without_device(document.value(), WallTime{}, next);
  return may ? "" : may.error().message;
}

TEST(DeviceRemoval, TwoNodesNeedAFencingDeviceEachAndTwoNode) {
  using testing::HasSubstr;
  const std::string watchdog = R"(<nvpair id="w" name="stonith-watchdog-timeout" value="10s"/>)";
  EXPECT_THAT(removal_problem(watchdog, "", 2, true), HasSubstr("watchdog fencing of two nodes"));
  EXPECT_THAT(removal_problem(watchdog, "n1", 2, true), HasSubstr("n2 could not be fenced"));
  EXPECT_THAT(removal_problem("", "n1 n2", 2, false), HasSubstr("two_node: 1"));
  EXPECT_EQ(removal_problem(watchdog, "n1 n2", 2, true), "");
  EXPECT_EQ(removal_problem(watchdog, "", 3, false), "");
  EXPECT_EQ(removal_problem(R"(<nvpair id="s" name="stonith-enabled" value="false"/>)", "", 2, true), "");
}

}  // namespace
}  // namespace systole::controller
