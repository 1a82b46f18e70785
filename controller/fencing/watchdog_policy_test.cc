#include "controller/fencing/watchdog_policy.h"

#include <gtest/gtest.h>

namespace systole::controller {
namespace {

TEST(WatchdogNodes, TheHostListMayBeInASharedSet) {
  const auto document = cib::Document::parse(
      R"(<cib><configuration><resources><primitive id="ipmi" class="stonith" type="fence_ipmilan">)"
      R"(<instance_attributes id="hosts"><nvpair id="list" name="pcmk_host_list" value="n1,n2"/>)"
      R"(</instance_attributes></primitive><primitive id="watchdog" class="stonith" type="fence_watchdog">)"
      R"(<instance_attributes id-ref="hosts"/></primitive></resources></configuration><status/></cib>)");
  EXPECT_EQ(watchdog_nodes(document.value()), (std::set<std::string>{"n1", "n2"}));
}

}  // namespace
}  // namespace systole::controller
