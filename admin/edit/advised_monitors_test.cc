#include "admin/edit/advised_monitors.h"

#include <gtest/gtest.h>

#include "base/text.h"

namespace systole::crm {
namespace {

std::string advised(const std::string& actions, const std::string& op_defaults = "") {
  const cib::Document document = cib::Document::empty();
  Configuration configuration(document.root());
  configuration.make_section("op_defaults").append_buffer(op_defaults.data(), op_defaults.size());
  const auto agent = parse_metadata(
      "<resource-agent name='a'><actions>" + actions + "</actions></resource-agent>", "ocf", "local", "a");
  Words words;
  for (const AdvisedMonitor& monitor : advised_monitors(agent.value(), configuration))
    words.append_range(monitor.words());
  return join(words, " ");
}

TEST(AdvisedMonitors, TheOneOfDepthZeroIsTaken) {
  EXPECT_EQ(advised("<action name='monitor' depth='10' interval='30s' timeout='90s'/>"
                    "<action name='monitor' depth='0' interval='10' timeout='20'/>"),
            "op monitor interval=10s timeout=20s");
}

TEST(AdvisedMonitors, AMonitorWithoutAnIntervalGetsAMinute) {
  EXPECT_EQ(advised("<action name='monitor' interval='0'/>"), "op monitor interval=60s");
  EXPECT_EQ(advised("<action name='start' timeout='60s'/>"), "");
}

TEST(AdvisedMonitors, TheRolesGetDifferentIntervals) {
  EXPECT_EQ(advised("<action name='monitor' role='Master' interval='10s'/>"
                    "<action name='monitor' role='Slave' interval='10'/>"),
            "op monitor interval=11s op monitor interval=10s role=Promoted");
}

TEST(AdvisedMonitors, ADefaultTimeoutIsNotOverridden) {
  EXPECT_EQ(advised("<action name='monitor' interval='10s' timeout='20s'/>",
                    "<meta_attributes id='d'><nvpair id='t' name='timeout' value='600'/></meta_attributes>"),
            "op monitor interval=10s");
}

}  // namespace
}  // namespace systole::crm
