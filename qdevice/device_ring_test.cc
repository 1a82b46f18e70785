#include "qdevice/device_ring.h"

#include <gtest/gtest.h>

#include "membership/config/config.h"

namespace systole::qdevice {
namespace {

using membership::ClusterConfig;
using membership::RingChange;

class ToldRing : public membership::Membership {
 public:
  void start(Handler h) override { handler = std::move(h); }
  Result<void> multicast(Bytes, membership::Delivery) override { return {}; }
  void leave() override {}
  membership::RingStatus status() const override { return {}; }
  Result<void> set_expected_votes(unsigned) override { return {}; }
  Result<void> set_device_vote(const RingId&, const membership::QuorumDeviceVote&) override { return {}; }
  Handler handler;
};

class ToldDevice : public QuorumDevice {
 public:
  void start(Say) override {}
  void view(const membership::View&, const membership::Quorum&) override {}
  void configure(const ClusterConfig& config) override { configured.push_back(config.totem.cluster_name); }
  std::vector<std::string> configured;
};

TEST(DeviceRing, TheDeviceGetsWhatWasPreparedWhateverElseIsRefusedMeanwhile) {
  ToldRing ring;
  auto owned = std::make_unique<ToldDevice>();
  ToldDevice& device = *owned;
  DeviceRing both(ring, {}, std::move(owned), {});
  both.start({});
  auto config = std::make_shared<ClusterConfig>();
  config->totem.cluster_name = "new";
  both.prepared(7, {}, config);
  RingChange change;
  change.id = 8;
  ring.handler.changed(change, fail(Errc::kUnavailable, "another change is under way"));
  EXPECT_TRUE(device.configured.empty());
  change.id = 7;
  ring.handler.changed(change, {});
  ring.handler.changed(change, {});  // Told once more for another node that asked for the same.
  EXPECT_EQ(device.configured, std::vector<std::string>{"new"});
}

TEST(DeviceRing, TheDeviceKeepsWhatItHasWhenTheChangeFails) {
  ToldRing ring;
  auto owned = std::make_unique<ToldDevice>();
  ToldDevice& device = *owned;
  DeviceRing both(ring, {}, std::move(owned), {});
  both.start({});
  both.prepared(7, {}, std::make_shared<ClusterConfig>());
  RingChange change;
  change.id = 7;
  ring.handler.changed(change, fail(Errc::kInvalidConfig, "another node cannot"));
  EXPECT_TRUE(device.configured.empty());
}

}  // namespace
}  // namespace systole::qdevice
