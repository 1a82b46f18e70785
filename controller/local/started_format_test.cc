#include "controller/local/started_format.h"

#include <gmock/gmock.h>

#include "controller/local/resource_records.h"
#include "membership/testing/memory_files.h"
#include "tests/fixtures/fixtures.h"

namespace systole::controller {
namespace {

TEST(StartedFormat, AnUnnumberedRecordOpensWholeAndIsWrittenAsVersion1) {
  membership::MemoryFiles files;
  ASSERT_TRUE(
      files.write_atomic("/run/web.started", as_bytes(fixtures::content("started/web.started")), 0600));
  ASSERT_TRUE(check_started_format(files, "/run"));
  ResourceRecords records(files, "/run", Logger());
  ASSERT_NE(records["web"].started, nullptr);
  const wire::Action action = *records["web"].started;
  EXPECT_EQ(action.agent_class(), "ocf");
  EXPECT_EQ(action.provider(), "pacemaker");
  EXPECT_EQ(action.type(), "Dummy");
  EXPECT_EQ(action.parameters().at("fake"), "one");

  records.change("web", [&](ResourceRecord& web) { web.started = shared_action(action); });
  wire::Started record;
  ASSERT_TRUE(record.ParseFromString(std::string(as_text(files.read("/run/web.started").value()))));
  EXPECT_EQ(record.format(), 1U);
  EXPECT_TRUE(check_started_format(files, "/run"));
}

TEST(StartedFormat, AMarkOfRelease020SaysThatItsResourceMayHaveBeenStartedByHand) {
  membership::MemoryFiles files;
  for (const auto& mark : std::filesystem::directory_iterator(fixtures::path("../893dac9d/started-by-hand")))
    files.files["/run/started-by-hand/" + mark.path().filename().string()] = {
        to_bytes(fixtures::read_file(mark.path()))};
  const ResourceRecords records(files, "/run/started", Logger());
  EXPECT_FALSE(records["web"].is_unused());
  EXPECT_TRUE(records["db"].is_unused());
}

TEST(StartedFormat, ANewerRecordIsRefused) {
  membership::MemoryFiles files;
  wire::Started record;
  record.set_format(2);
  ASSERT_TRUE(files.write_atomic("/run/web.started", as_bytes(record.SerializeAsString()), 0600));
  const auto checked = check_started_format(files, "/run");
  ASSERT_FALSE(checked);
  EXPECT_THAT(checked.error().message, testing::HasSubstr("/run/web.started has format version 2"));
}

}  // namespace
}  // namespace systole::controller
