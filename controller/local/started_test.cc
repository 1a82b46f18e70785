// What runs is looked at and stopped as it was started, also by a later life of the daemon.
#include "controller/local/started.h"

#include <gtest/gtest.h>

#include "controller/records/digest.h"
#include "membership/testing/memory_files.h"

namespace systole::controller {
namespace {

wire::Action action(const std::string& resource, const std::string& task, const std::string& address,
                    std::uint32_t interval_ms = 0) {
  wire::Action a;
  a.set_resource(resource);
  a.set_agent_class("ocf");
  a.set_provider("heartbeat");
  a.set_type("IPaddr2");
  a.set_task(task);
  a.set_interval_ms(interval_ms);
  (*a.mutable_parameters())["ip"] = address;
  a.set_digest(operation_digest({{"ip", address}}));
  return a;
}
std::string address(const wire::Action& a) { return a.parameters().at("ip"); }

class StartedTest : public ::testing::Test {
 protected:
  Started life() { return Started(files, "/run/started", Logger()); }
  membership::MemoryFiles files;
};

TEST_F(StartedTest, WhatRunsIsStoppedAsItWasStarted) {
  Started started = life();
  started.remember(action("vip", "start", "10.0.0.1"));
  for (const char* task : {"stop", "demote", "migrate_to", "monitor"}) {
    const wire::Action fitted = started.fitted(action("vip", task, "10.0.0.2"));
    EXPECT_EQ(address(fitted), "10.0.0.1") << task;
    EXPECT_EQ(fitted.digest(), operation_digest({{"ip", "10.0.0.1"}})) << task;
  }
  EXPECT_EQ(address(started.fitted(action("vip", "start", "10.0.0.2"))), "10.0.0.2");
  EXPECT_EQ(address(started.fitted(action("vip", "monitor", "10.0.0.2", 5000))), "10.0.0.2");
  EXPECT_EQ(address(started.fitted(action("other", "stop", "10.0.0.2"))), "10.0.0.2");
}

TEST_F(StartedTest, AFailedStopIsRememberedButDoesNotFixTheParameters) {
  Started started = life();
  started.remember(action("known", "start", "10.0.0.1"));
  for (const char* resource : {"known", "vip"})
    started.remember_failed_stop(action(resource, "stop", "10.0.0.2"));
  const Started later = life();
  EXPECT_TRUE(later.contains("vip"));
  EXPECT_EQ(address(later.fitted(action("vip", "stop", "10.0.0.3"))), "10.0.0.3");
  EXPECT_EQ(address(later.fitted(action("known", "stop", "10.0.0.3"))), "10.0.0.1");
}

TEST_F(StartedTest, WhatWasLeftAloneIsNotIdleUntilTheNextBoot) {
  life().remember_left_alone("db");
  Started later = life();
  EXPECT_TRUE(later.empty());
  later.forget("db");
  EXPECT_FALSE(later.is_idle_since_boot("db"));
  EXPECT_TRUE(later.is_idle_since_boot("vip"));
  files.full = true;
  later.remember_left_alone("vip");
  EXPECT_FALSE(later.is_idle_since_boot("vip"));
  files.files.clear();
  EXPECT_TRUE(life().is_idle_since_boot("db"));
}

TEST_F(StartedTest, ALaterLifeKnowsItAndTheOrder) {
  {
    Started started = life();
    started.remember(action("b", "start", "10.0.0.1"));
    started.remember(action("a", "start", "10.0.0.2"));
    started.remember(action("gone", "start", "10.0.0.3"));
    started.forget("gone");
  }
  Started started = life();
  EXPECT_EQ(started.resources(), (std::vector<std::string>{"b", "a"}));
  EXPECT_EQ(address(*started.find("b")), "10.0.0.1");
  started.remember(action("b", "start", "10.0.0.1"));
  EXPECT_EQ(started.resources(), (std::vector<std::string>{"a", "b"}));
}

TEST_F(StartedTest, WhatIsForgottenOrSeenIsNotLookedForAgain) {
  for (const char* resource : {"a", "b", "c"}) life().remember(action(resource, "start", "10.0.0.1"));
  Started started = life();
  EXPECT_EQ(started.unseen(), (std::set<std::string>{"a", "b", "c"}));
  started.forget("a");
  started.seen("b");
  EXPECT_EQ(started.unseen(), std::set<std::string>{"c"});
  EXPECT_NE(started.find("c"), nullptr);
}

TEST_F(StartedTest, FencingDevicesAreOfOneLife) {
  wire::Action device = action("fence", "start", "10.0.0.1");
  device.set_agent_class("stonith");
  life().remember(device);
  EXPECT_TRUE(life().empty());
}

TEST_F(StartedTest, ADamagedFileIsNotHeededAndAFullDiskNoObstacle) {
  files.files["/run/started/vip.started"] = {{0xff, 0x01, 0x02}, 0600};
  Started started = life();
  EXPECT_TRUE(started.empty());
  files.full = true;
  started.remember(action("vip", "start", "10.0.0.1"));
  EXPECT_TRUE(started.differs(action("vip", "stop", "10.0.0.2")));
}

TEST_F(StartedTest, WhatWasStartedWithAFullRunDirectoryIsNotIdleForTheNextDaemon) {
  struct : membership::MemoryFiles {
    Result<void> write_atomic(const std::string& path, ByteView content, unsigned mode) override {
      full = !content.empty();
      return MemoryFiles::write_atomic(path, content, mode);
    }
  } without_blocks;
  Started(without_blocks, "/run/started", Logger()).remember(action("vip", "start", "10.0.0.1"));
  EXPECT_FALSE(Started(without_blocks, "/run/started", Logger()).is_idle_since_boot("vip"));
}

TEST(Started, WhatCannotBeLookedAtIsSaidToBe) {
  struct : membership::MemoryFiles {
    Result<std::vector<std::string>> list(const std::string& folder) override {
      return fail(code, "cannot list {}", folder);
    }
    Errc code = Errc::kNotFound;
  } files;
  std::string said;
  const Logger log([&](Level, std::string_view, std::string_view text) { said += text; }, "");
  { const Started first(files, "/run/started", log); }
  EXPECT_EQ(said, "");
  files.code = Errc::kDenied;
  { const Started later(files, "/run/started", log); }
  EXPECT_NE(said.find("cannot list /run/started"), std::string::npos) << said;
}

TEST_F(StartedTest, AnotherAgentIsADifferenceToo) {
  Started started = life();
  started.remember(action("vip", "start", "10.0.0.1"));
  wire::Action stop = action("vip", "stop", "10.0.0.1");
  EXPECT_FALSE(started.differs(stop));
  stop.set_type("IPaddr");
  EXPECT_TRUE(started.differs(stop));
  EXPECT_EQ(started.fitted(stop).type(), "IPaddr2");
}

}  // namespace
}  // namespace systole::controller
