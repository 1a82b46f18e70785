#include "lrmd/environment.h"

#include <gtest/gtest.h>

#include "lrmd/invocation.h"

namespace systole::lrmd {
namespace {

TEST(CommonEnvironment, TheToolsComeFirstAndInheritedDirectoriesStay) {
  const Paths paths{.tools = "/usr/lib/systole/bin"};
  Environment e = common_environment(paths, {{"PATH", "/opt/db/bin:.::/usr/bin"}});
  EXPECT_EQ(e["PATH"],
            "/usr/lib/systole/bin:/opt/db/bin:/usr/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin:/bin");
  EXPECT_EQ(e["HA_SBIN_DIR"], paths.tools);
  EXPECT_EQ(common_environment(paths, {{"HA_SBIN_DIR", "/opt/sbin"}})["HA_SBIN_DIR"], "/opt/sbin");
}

TEST(CommonEnvironment, WhatIsMeantForTheDaemonIsNotPassedOn) {
  for (const char* name :
       {"NOTIFY_SOCKET", "WATCHDOG_USEC", "LISTEN_FDS", "RUNTIME_DIRECTORY", "OCF_RESKEY_ip", "CIB_file"})
    EXPECT_FALSE(common_environment({}, {{name, "x"}}).contains(name)) << name;
}

TEST(CommonEnvironment, AnOcfAgentGetsTheFeatureSetAndTheAdministratorsSettings) {
  const Operation op{.resource = "r", .agent = {"ocf", "heartbeat", "redis"}, .task = "start"};
  const auto spec =
      invocation(op, "/agent", {}, "n1", {{"HA_debug", "1"}, {"LC_ALL", "de_DE"}, {"TZ", "UTC"}});
  ASSERT_TRUE(spec);
  Environment e(spec->environment.begin(), spec->environment.end());
  EXPECT_EQ(e["OCF_RESKEY_crm_feature_set"], kAgentFeatureSet);
  EXPECT_EQ(e["HA_debug"], "1");
  EXPECT_EQ(e["TZ"], "UTC");
  EXPECT_EQ(e["LC_ALL"], "C");
}

}  // namespace
}  // namespace systole::lrmd
