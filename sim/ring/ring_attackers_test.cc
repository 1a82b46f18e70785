// Who is on the network, or has stolen the key, against a simulated ring at work. The numbers are those of
// the attackers that docs/design/membership.md lists, with the tests of the others.
#include <malloc.h>

#include "membership/crypto/seal.h"
#include "membership/wire.h"
#include "sim/ring/working_ring.h"

namespace systole::sim {
namespace {

using membership::RingChange;

class RingAttackers : public WorkingRing {
 protected:
  struct Datagram {
    Endpoint from, to;
    Bytes bytes;
  };
  void SetUp() override {
    build(RingCluster::make_config(3), RingCluster::make_config(3));
    view = cluster->view(0);
  }
  // What passes on the network while the ring works.
  std::vector<Datagram> listen(std::size_t count) {
    std::vector<Datagram> heard;
    world->tap = [&](const Endpoint& from, const Endpoint& to, ByteView d) {
      if (heard.size() < count) heard.push_back({from, to, Bytes(d.begin(), d.end())});
    };
    work(Milliseconds(300));
    world->tap = nullptr;
    EXPECT_EQ(heard.size(), count);
    return heard;
  }
  std::uint64_t refused(std::string_view reason) {
    std::uint64_t frames = 0;
    for (std::size_t i = 0; i < cluster->size(); ++i) {
      for (const auto& each : cluster->ring(i).status().refused)
        frames += each.reason == reason ? each.frames : 0;
    }
    return frames;
  }
  // Sealed with the cluster's key by the host of `at`, as node `as` in its next session.
  Bytes forged(std::size_t as, ByteView frame) {
    membership::Sealer sealer(cluster->disk(0).key, "sim", cluster->life(as), world->random(), 2);
    const ByteView datagram = sealer.seal(frame);
    return {datagram.begin(), datagram.end()};
  }
  std::optional<membership::View> view;
};

TEST_F(RingAttackers, T1UnauthenticatedFramesOfAnyTypeAndLengthChangeNothing) {
  const std::vector<Datagram> heard = listen(1);
  const Endpoint to = heard[0].to;
  const auto throw_at_it = [&](std::size_t count) {
    for (std::size_t n = 0; n < count; ++n) {
      // From nothing to 64 KiB; the header is genuine as far as it goes, the rest is not.
      const std::size_t size = n % 3 == 0 ? world->random().below(200) : world->random().below(65508);
      Bytes datagram(size);
      world->random().fill(datagram);
      std::copy_n(heard[0].bytes.begin(), std::min<std::size_t>(size, n % 2 == 0 ? 11 : 27),
                  datagram.begin());
      const std::string stranger = fmt::format("10.9.{}.{}", n / 250 % 250, n % 250);
      world->inject(n % 4 == 0 ? Endpoint{stranger, 5405} : heard[0].from, to, std::move(datagram));
      if (n % 50 == 0) world->run_for(Milliseconds(1));
    }
    world->run_for(Milliseconds(100));
  };
  throw_at_it(4000);
  const std::size_t before = mallinfo2().uordblks;
  throw_at_it(4000);
  EXPECT_LT(mallinfo2().uordblks, before + 65536);  // Bytes.
  expect_undisturbed(view);
}

TEST_F(RingAttackers, T2EveryChangedBitIsNoticed) {
  const Datagram heard = listen(1)[0];
  std::size_t changes = 0;
  for (std::size_t bit = 0; bit < 8 * heard.bytes.size(); bit += bit < 1024 ? 1 : 37, ++changes) {
    Bytes changed = heard.bytes;
    changed[bit / 8] ^= static_cast<std::uint8_t>(1U << bit % 8);
    world->inject(heard.from, heard.to, std::move(changed));
  }
  work(Seconds(1));
  std::uint64_t dropped = 0;
  for (std::size_t i = 0; i < 3; ++i) {
    for (const auto& each : cluster->ring(i).status().refused) dropped += each.frames;
  }
  EXPECT_EQ(dropped, changes);
  expect_undisturbed(view);
}

TEST_F(RingAttackers, T3AReplayChangesNothingInItsViewInALaterOneAndAfterANewKey) {
  std::vector<Datagram> heard = listen(300);
  const auto play_back = [&] {
    for (const Datagram& d : heard) world->inject(d.from, d.to, d.bytes);
    work(Seconds(1));
  };
  play_back();
  expect_undisturbed(view);
  cluster->power_off(2);
  ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3)));
  ASSERT_TRUE(cluster->start(2));
  ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3)));
  view = cluster->view(0);
  play_back();
  EXPECT_EQ(cluster->view(0), view);
  ASSERT_TRUE(cluster->ring(0).propose(RingChange::Kind::kKey, Bytes(128, 9)));
  work(Seconds(15));
  const std::uint64_t before = refused("key");
  play_back();
  EXPECT_EQ(refused("key"), before + heard.size());
  EXPECT_EQ(cluster->view(0), view);
  expect_promises();
}

// A frame does not say for whom it is: who sees one member's token can have another take it, as soon as it
// comes.
TEST_F(RingAttackers, T3AFrameThatIsCopiedToAnotherMemberChangesNothing) {
  world->tap = [&](const Endpoint& from, const Endpoint& to, ByteView d) {
    for (std::size_t i = 0; i < 3; ++i) {
      const Endpoint other{cluster->address(i, 0), 5405};
      if (other != from && other != to) world->inject(from, other, Bytes(d.begin(), d.end()));
    }
  };
  work(Seconds(3));
  world->tap = nullptr;
  expect_undisturbed(view);
}

TEST_F(RingAttackers, T4ReflectedFramesChangeNothing) {
  for (const Datagram& d : listen(200)) world->inject(d.to, d.from, d.bytes);
  work(Seconds(1));
  EXPECT_EQ(refused("reflected") + refused("impostor"), 200U);
  expect_undisturbed(view);
}

// It has the key, but not the other's address.
TEST_F(RingAttackers, T5ANodeDoesNotPassForAnother) {
  const Endpoint self{cluster->address(0, 0), 5405}, victim{cluster->address(1, 0), 5405},
      third{cluster->address(2, 0), 5405};
  Bytes goodbye;
  membership::encode_goodbye(goodbye);
  world->inject(self, third, forged(1, goodbye));
  work(Seconds(1));
  EXPECT_EQ(refused("impostor"), 1U);
  expect_undisturbed(view);
  world->inject(victim, third, forged(1, goodbye));  // With the address it would.
  work(Milliseconds(200));
  EXPECT_NE(cluster->view(2), view);
}

TEST_F(RingAttackers, T7ANodeThatMissedTheNewKeyStaysOutAndTheOthersSayWhy) {
  const Bytes old = cluster->disk(2).key;
  ASSERT_TRUE(cluster->ring(0).propose(RingChange::Kind::kKey, Bytes(128, 9)));
  work(Seconds(15));
  cluster->power_off(2);
  ASSERT_TRUE(cluster->run_until([&] { return cluster->agreed(); }, Seconds(3)));
  cluster->disk(2).key = old;  // From a backup.
  cluster->disk(2).next_key.clear();
  view = cluster->view(0);
  ASSERT_TRUE(cluster->start(2));
  work(Seconds(5));
  EXPECT_EQ(cluster->view(0), view);
  EXPECT_GT(refused("key"), 0U);
}

TEST_F(RingAttackers, T9AFrameThatIsNotSealedIsNone) {
  Bytes goodbye;
  membership::encode_goodbye(goodbye);
  for (const Datagram& d : listen(10)) {
    Bytes plain(d.bytes.begin(), d.bytes.begin() + 35);  // A genuine header, then the frame as it is.
    plain.insert(plain.end(), goodbye.begin(), goodbye.end());
    plain.resize(std::max(plain.size(), membership::kSealOverhead + 1));
    world->inject(d.from, d.to, plain);
    world->inject(d.from, d.to, goodbye);
  }
  work(Seconds(1));
  expect_undisturbed(view);
}

}  // namespace
}  // namespace systole::sim
