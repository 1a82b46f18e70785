#include "controller/fencing/watchdog_policy.h"

#include <gtest/gtest.h>

namespace systole::controller {
namespace {

TEST(WatchdogNodes, TheHostListMayComeFromATemplateAndASharedSet) {
  const auto document = cib::Document::parse(
      R"(<cib><configuration><resources><primitive id="ipmi" class="stonith" type="fence_ipmilan">)"
      R"(<instance_attributes id="hosts"><nvpair id="list" name="pcmk_host_list" value="n1,n2"/>)"
      R"(</instance_attributes></primitive><template id="t" class="stonith" type="fence_watchdog">)"
      R"(<instance_attributes id-ref="hosts"/></template><primitive id="watchdog" template="t"/>)"
      R"(</resources></configuration><status/></cib>)");
  const auto registry = cib::fencing::parse_registry(document.value().root());
  EXPECT_TRUE(may_use_watchdog(registry, "n2"));
  EXPECT_FALSE(may_use_watchdog(registry, "n3"));
}

}  // namespace
}  // namespace systole::controller
