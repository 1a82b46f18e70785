#include "controller/fencing/second_readings.h"

#include <gmock/gmock.h>

namespace systole::controller {
namespace {

// `member` has read the power of n1 through the device "pdu".
MemberPoll::Answer reading_by(const std::string& member, ipc::FenceCheck::Reading::State state,
                              std::uint64_t took_ms = 100) {
  MemberPoll::Answer answer;
  answer.summary.set_node(member);
  ipc::FenceCheck::Target& target = *answer.response.mutable_fence_check()->add_targets();
  target.set_node("n1");
  ipc::FenceCheck::Device& device = *target.add_levels()->add_devices();
  device.set_id("pdu");
  device.add_readings()->set_state(state);
  device.mutable_readings(0)->set_took_ms(took_ms);
  return answer;
}

TEST(SecondReadings, OnlyADeviceThatSomeoneCouldReadIsAskedAgain) {
  using Reading = ipc::FenceCheck::Reading;
  using testing::ElementsAre, testing::IsEmpty;
  const auto failed = reading_by("n2", Reading::FAILED, 20000), good = reading_by("n3", Reading::ON);
  EXPECT_THAT(devices_to_read_again({failed, good}, "n2"), ElementsAre("pdu"));
  EXPECT_THAT(devices_to_read_again({failed, good}, "n3"), IsEmpty());
  EXPECT_THAT(devices_to_read_again({failed, reading_by("n3", Reading::FAILED)}, "n2"), IsEmpty());
  EXPECT_THAT(devices_to_read_again({reading_by("n1", Reading::FAILED), good}, "n1"), ElementsAre("pdu"));
  EXPECT_THAT(devices_to_read_again({reading_by("n1", Reading::FAILED, 20000), good}, "n1"), IsEmpty());
}

TEST(SecondReadings, OnlyAFailedReadingIsReplaced) {
  using Reading = ipc::FenceCheck::Reading;
  for (const auto& [first, kept] : {std::pair{Reading::FAILED, Reading::ON}, {Reading::OFF, Reading::OFF}}) {
    ipc::FenceCheck check = reading_by("n2", first).response.fence_check();
    replace_failed_readings(check, reading_by("n2", Reading::ON).response.fence_check());
    EXPECT_EQ(check.targets(0).levels(0).devices(0).readings(0).state(), kept);
  }
}

}  // namespace
}  // namespace systole::controller
