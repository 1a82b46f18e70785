// A new promotable clone of Redis gets the options that protect its replicas.
#include <gmock/gmock.h>

#include <fstream>

#include "cli/crm/testing/shell_test_support.h"

namespace systole::crm {
namespace {

using testing::HasSubstr;
using testing::Not;

class RedisCloneOptions : public ShellTest {
 protected:
  static constexpr const char* kBoth = "migration-threshold=1 failure-timeout=60s";
  static constexpr const char* kRedisFile =
      "property stonith-enabled=false\nprimitive redis ocf:heartbeat:redis\n"
      "clone cache redis meta promotable=true\n";

  void SetUp() override {
    ShellTest::SetUp();
    const std::string agent = path("ocf/resource.d/heartbeat/redis");
    std::ofstream(agent) << R"(#!/bin/sh
echo '<resource-agent name="redis"><parameters/><actions><action name="promote" timeout="1s"/></actions></resource-agent>'
)";
    ::chmod(agent.c_str(), 0755);
  }

  std::string from_input(const std::string& command, const std::string& text) {
    console_.input_text = text;
    EXPECT_EQ(run("configure " + command + " -"), 0) << console_.all;
    return console_.all;
  }
  std::string shown() { return run_ok("configure show cache"); }
  // What the clone gets, by the shell's own word, from these lines. The configuration is then as before.
  std::string added_by(const std::string& lines) {
    cib::Document before = document_->clone();
    EXPECT_EQ(batch("configure\nprimitive redis ocf:heartbeat:redis\n" + lines + "\n"), 0) << console_.all;
    const std::string said = console_.all, beginning = "INFO: cache gets ";
    std::string added;
    if (const std::size_t at = said.find(beginning); at != std::string::npos)
      added = said.substr(at + beginning.size(), said.find(',', at) - at - beginning.size());
    EXPECT_THAT(shown(), HasSubstr(added)) << lines;
    EXPECT_EQ(shown().contains("=60s"), added.contains("=60s")) << lines;
    EXPECT_THAT(said, Not(HasSubstr("cache lacks"))) << lines;
    *document_ = std::move(before);
    return added;
  }
};

TEST_F(RedisCloneOptions, EveryWayToMakeOneAddsThem) {
  for (const char* lines :
       {"clone cache redis meta promotable=true", "ms cache redis", "promotable cache redis",
        "group g redis\nms cache g", "rsc_template t ocf:heartbeat:redis\nprimitive r @t\nms cache r",
        "clone cache redis meta promotable=false\nset cache.promotable true",
        "clone cache redis\ncommit\nup\nresource meta cache set promotable true",
        "rsc_defaults migration-threshold=3 failure-timeout=0\nms cache redis"})
    EXPECT_EQ(added_by(lines), kBoth) << lines;
}

TEST_F(RedisCloneOptions, WhatAPersonHasSetStays) {
  EXPECT_EQ(added_by("ms cache redis meta migration-threshold=1"), "failure-timeout=60s");
  EXPECT_EQ(added_by("ms cache redis meta failure-timeout=0"), "migration-threshold=1");
  EXPECT_EQ(added_by("rsc_defaults failure-timeout=5min\nms cache redis"), "migration-threshold=1");
  for (const char* lines :
       {"ms cache redis meta migration-threshold=3", "clone cache redis meta promotable=false",
        "primitive r ocf:heartbeat:redis meta migration-threshold=INFINITY\nms cache r",
        "ms cache redis meta clone-max=1", "primitive other Dummy\nms cache other"})
    EXPECT_EQ(added_by(lines), "") << lines;
}

TEST_F(RedisCloneOptions, ACommitSaysThatOldDataCanBePromoted) {
  EXPECT_THAT(from_input("load update", kRedisFile),
              HasSubstr("the server with the oldest data returns first"));
}

TEST_F(RedisCloneOptions, AFileChangesNothingTheSecondTime) {
  for (const char* command : {"apply", "load update", "load replace"}) {
    SCOPED_TRACE(command);
    cib::Document before = document_->clone();
    EXPECT_THAT(from_input(command, kRedisFile), HasSubstr(std::string("cache gets ") + kBoth));
    EXPECT_THAT(shown(), HasSubstr(kBoth));
    const std::string once = document_->serialize();
    EXPECT_THAT(from_input(command, kRedisFile), Not(HasSubstr("cache")));
    from_input(command, run_ok("configure show"));
    EXPECT_EQ(document_->serialize(), once);
    *document_ = std::move(before);
  }
}

TEST_F(RedisCloneOptions, ACloneThatLacksThemIsLeftAsItIs) {
  from_input("apply", kRedisFile);
  EXPECT_THAT(run_ok("resource meta cache delete migration-threshold"),
              HasSubstr("WARNING: cache lacks migration-threshold=1"));
  run_ok("configure filter 'sed s/failure-timeout=60s//' cache");
  EXPECT_THAT(from_input("apply", kRedisFile), HasSubstr("unchanged: "));
  run_ok("configure primitive other Dummy");
  run_ok("configure clone others other");
  EXPECT_THAT(shown(), Not(HasSubstr("migration-threshold")));
}

}  // namespace
}  // namespace systole::crm
