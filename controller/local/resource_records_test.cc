// What runs is looked at and stopped as it was started, also by a later life of the daemon.
#include "controller/local/resource_records.h"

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

void remember(ResourceRecords& records, const wire::Action& start) {
  records.change(start.resource(), [&](ResourceRecord& record) { record.started = shared_action(start); });
}
void leave_alone(ResourceRecord& record) { record.left_alone = true; }
wire::Action fit(const ResourceRecords& records, const wire::Action& a) {
  return records[a.resource()].fitted(a);
}
using Resources = std::vector<std::string>;
Resources active_in(const ResourceRecords& records) { return records.names(&ResourceRecord::may_be_active); }

class StartedTest : public ::testing::Test {
 protected:
  ResourceRecords life() { return ResourceRecords(files, "/run/started", Logger()); }
  membership::MemoryFiles files;
};

TEST_F(StartedTest, WhatRunsIsStoppedAsItWasStarted) {
  ResourceRecords started = life();
  remember(started, action("vip", "start", "10.0.0.1"));
  for (const char* task : {"stop", "demote", "migrate_to", "monitor"}) {
    const wire::Action fitted = fit(started, action("vip", task, "10.0.0.2"));
    EXPECT_EQ(address(fitted), "10.0.0.1") << task;
    EXPECT_EQ(fitted.digest(), operation_digest({{"ip", "10.0.0.1"}})) << task;
  }
  EXPECT_EQ(address(fit(started, action("vip", "start", "10.0.0.2"))), "10.0.0.2");
  EXPECT_EQ(address(fit(started, action("vip", "monitor", "10.0.0.2", 5000))), "10.0.0.2");
  EXPECT_EQ(address(fit(started, action("other", "stop", "10.0.0.2"))), "10.0.0.2");
}

TEST_F(StartedTest, AFailedStopIsRememberedButDoesNotFixTheParameters) {
  ResourceRecords started = life();
  remember(started, action("known", "start", "10.0.0.1"));
  for (const char* resource : {"known", "vip"})
    started.change(resource, [&](ResourceRecord& record) {
      Recorded failed;
      failed.rc = ocf::kGenericError;
      failed.status = static_cast<int>(lrmd::OpStatus::kDone);
      record.note_result(action(resource, "stop", "10.0.0.2"), failed, true, nullptr);
    });
  const ResourceRecords later = life();
  EXPECT_TRUE(later["vip"].may_be_active());
  EXPECT_EQ(address(fit(later, action("vip", "stop", "10.0.0.3"))), "10.0.0.3");
  EXPECT_EQ(address(fit(later, action("known", "stop", "10.0.0.3"))), "10.0.0.1");
}

TEST_F(StartedTest, WhatWasLeftAloneIsNotIdleUntilTheNextBoot) {
  life().change("db", leave_alone);
  ResourceRecords later = life();
  EXPECT_TRUE(active_in(later).empty());
  later.change("db", &ResourceRecord::forget_start);
  EXPECT_FALSE(later["db"].is_unused());
  EXPECT_TRUE(later["vip"].is_unused());
  files.full = true;
  later.change("vip", leave_alone);
  EXPECT_FALSE(later["vip"].is_unused());
  files.files.clear();
  EXPECT_TRUE(life()["db"].is_unused());
}

TEST_F(StartedTest, ALaterLifeKnowsIt) {
  {
    ResourceRecords started = life();
    remember(started, action("b", "start", "10.0.0.1"));
    remember(started, action("a", "start", "10.0.0.2"));
    remember(started, action("gone", "start", "10.0.0.3"));
    started.change("gone", &ResourceRecord::forget_start);
  }
  ResourceRecords started = life();
  EXPECT_EQ(active_in(started), (Resources{"a", "b"}));
  started.change("b", [](ResourceRecord& record) { record.promoted = true; });
  EXPECT_TRUE(life()["b"].promoted);
  EXPECT_EQ(address(*started["b"].started), "10.0.0.1");
}

TEST_F(StartedTest, WhatIsForgottenOrSeenIsNotLookedForAgain) {
  ResourceRecords earlier = life();
  for (const char* resource : {"a", "b", "c"}) remember(earlier, action(resource, "start", "10.0.0.1"));
  ResourceRecords started = life();
  EXPECT_EQ(started.names(&ResourceRecord::unseen), (Resources{"a", "b", "c"}));
  started.change("a", &ResourceRecord::forget_start);
  started.change("b", [](ResourceRecord& record) { record.unseen = false; });
  EXPECT_EQ(started.names(&ResourceRecord::unseen), Resources{"c"});
  EXPECT_NE(started["c"].started, nullptr);
}

TEST_F(StartedTest, FencingDevicesAreOfOneLife) {
  wire::Action device = action("fence", "start", "10.0.0.1");
  device.set_agent_class("stonith");
  ResourceRecords earlier = life();
  remember(earlier, device);
  EXPECT_TRUE(active_in(life()).empty());
}

TEST_F(StartedTest, ADamagedFileIsNotHeededAndAFullDiskNoObstacle) {
  files.files["/run/started/vip.started"] = {{0xff, 0x01, 0x02}, 0600};
  ResourceRecords started = life();
  EXPECT_TRUE(active_in(started).empty());
  files.full = true;
  remember(started, action("vip", "start", "10.0.0.1"));
  EXPECT_TRUE(started["vip"].differs(action("vip", "stop", "10.0.0.2")));
}

TEST_F(StartedTest, WhatWasStartedWithAFullRunDirectoryIsNotIdleForTheNextDaemon) {
  struct : membership::MemoryFiles {
    Result<void> write_atomic(const std::string& path, ByteView content, unsigned mode) override {
      full = !content.empty();
      return MemoryFiles::write_atomic(path, content, mode);
    }
  } without_blocks;
  ResourceRecords earlier(without_blocks, "/run/started", Logger());
  remember(earlier, action("vip", "start", "10.0.0.1"));
  EXPECT_FALSE(ResourceRecords(without_blocks, "/run/started", Logger())["vip"].is_unused());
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
  {
    const ResourceRecords first(files, "/run/started", log);
  }
  EXPECT_EQ(said, "");
  files.code = Errc::kDenied;
  EXPECT_FALSE(ResourceRecords(files, "/run/started", log)["vip"].is_unused());
  EXPECT_NE(said.find("cannot list /run/started"), std::string::npos) << said;
}

TEST_F(StartedTest, AnotherAgentIsADifferenceToo) {
  ResourceRecords started = life();
  remember(started, action("vip", "start", "10.0.0.1"));
  wire::Action stop = action("vip", "stop", "10.0.0.1");
  EXPECT_FALSE(started["vip"].differs(stop));
  stop.set_type("IPaddr");
  EXPECT_TRUE(started["vip"].differs(stop));
  EXPECT_EQ(fit(started, stop).type(), "IPaddr2");
}

}  // namespace
}  // namespace systole::controller
