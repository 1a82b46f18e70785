#include "controller/bus.h"

#include <gtest/gtest.h>

namespace systole::controller {
namespace {

class Ring : public membership::Membership {
 public:
  void start(Handler) override {}
  Result<void> multicast(Bytes message, membership::Delivery) override {
    sent.push_back(std::move(message));
    return {};
  }
  void leave() override {}
  membership::RingStatus status() const override { return {}; }
  Result<void> set_expected_votes(unsigned) override { return {}; }
  Result<void> set_device_vote(const RingId&, const membership::QuorumDeviceVote&) override { return {}; }
  std::vector<Bytes> sent;
};

class BusTest : public ::testing::Test {
 protected:
  BusTest() {
    bus.receive(Channel::kCib, [this](NodeId, ByteView m) { got.emplace_back(as_text(m)); });
  }
  std::vector<std::string> heard(ByteView message) {
    got.clear();
    bus.on_message(NodeId{2}, message);
    return got;
  }
  const Bytes& send(const std::string& text) {
    EXPECT_TRUE(bus.multicast(Channel::kCib, to_bytes(text)));
    return ring.sent.back();
  }

  Ring ring;
  Bus bus{ring, Logger()};
  std::vector<std::string> got;
  const std::string longer = std::string(100'000, 'x');
};

TEST_F(BusTest, LongMessagesAreCompressedAndReadEitherWay) {
  const Bytes compressed = send(longer);
  EXPECT_LT(compressed.size(), 1000U);
  EXPECT_EQ(send("short").size(), 6U);
  EXPECT_EQ(heard(compressed), std::vector{longer});
  // A long message that does not shrink is sent as it is.
  Bytes plain = send("x");
  plain.resize(longer.size() + 1, 'x');
  EXPECT_EQ(heard(plain), std::vector{longer});
}

TEST_F(BusTest, WhatCannotBeExpandedIsDropped) {
  const Bytes good = send(longer);
  for (std::size_t i = 0; i < good.size(); ++i) EXPECT_TRUE(heard(ByteView(good).first(i)).empty()) << i;
  Bytes lying = good;
  for (const std::uint8_t size : Bytes{0, 1, 255}) {
    lying[4] = size;  // Up to 4 GiB.
    lying[1] = static_cast<std::uint8_t>(good[1] + 1);
    EXPECT_TRUE(heard(lying).empty());
  }
}

}  // namespace
}  // namespace systole::controller
