#include "controller/local/reload_rules.h"

#include <gtest/gtest.h>

namespace systole::controller {
namespace {

std::string metadata_with(std::string_view parameters, std::string_view action) {
  return fmt::format(
      R"(<resource-agent><parameters>{}</parameters><actions><action name="{}"/></actions></resource-agent>)",
      parameters, action);
}
constexpr std::string_view kPortAndWeight =
    R"(<parameter name="port"/><parameter name="weight" reloadable="1"/>)";

TEST(ReloadRules, NeedTheActionAndAReloadableParameter) {
  EXPECT_TRUE(reload_support(metadata_with(kPortAndWeight, "reload-agent")));
  EXPECT_FALSE(reload_support(metadata_with(kPortAndWeight, "reload")));
  EXPECT_FALSE(reload_support(metadata_with(R"(<parameter name="port" reloadable="0"/>)", "reload-agent")));
  EXPECT_FALSE(reload_support("not XML"));
}

TEST(ReloadRules, TheRestartDigestIgnoresOnlyReloadableParameters) {
  const AgentParameters agent{{"weight"}, {"port"}};
  const RestartRecord before = restart_record(agent, {{"port", "80"}, {"weight", "1"}, {"unlisted", "a"}});
  EXPECT_EQ(before.parameters, " port unlisted ");
  EXPECT_EQ(restart_record(agent, {{"port", "80"}, {"unlisted", "a"}}).digest, before.digest);
  EXPECT_NE(restart_record(agent, {{"port", "81"}, {"unlisted", "a"}}).digest, before.digest);
  EXPECT_NE(restart_record(agent, {{"port", "80"}, {"unlisted", "b"}}).digest, before.digest);
  EXPECT_EQ(restart_record(agent, {}).parameters, " port ") << "setting it later must cause a restart";
}

}  // namespace
}  // namespace systole::controller
