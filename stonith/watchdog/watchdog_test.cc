#include <gmock/gmock.h>

#include <random>

#include "stonith/watchdog/contact.h"
#include "stonith/watchdog/feeder.h"
#include "stonith/watchdog/reset_waiter.h"

namespace systole::stonith {
namespace {

constexpr NodeLife kDogA{NodeId{1}, Incarnation{1}}, kDogB{NodeId{2}, Incarnation{1}},
    kDogC{NodeId{3}, Incarnation{1}};

// One machine's clock and watchdog.
struct DogHost : Clock, WatchdogDevice {
  Time now() const override { return time; }
  WallTime wall() const override { return {}; }
  Result<WatchdogTimes> arm() override {
    ++opened;
    expires = time + timeout - pretimeout;
    return WatchdogTimes{timeout, pretimeout};
  }
  bool drop_pretimeout() override {
    if (!keeps_pretimeout) pretimeout = {};
    feed();
    return !keeps_pretimeout;
  }
  void feed() override {
    if (!was_reset()) expires = time + timeout - pretimeout;
  }
  Result<void> disarm() override {
    if (nowayout) return fail(Errc::kUnsupported, "nowayout");
    expires.reset();
    return {};
  }
  bool was_reset() const { return expires && *expires <= time; }

  Time time{Seconds(100)};
  Milliseconds timeout{5000}, pretimeout{};
  std::optional<Time> expires;
  int opened = 0;
  bool nowayout = false, keeps_pretimeout = false;
};

TEST(WatchdogTest, FeedingGoesOnIfTheNodeOutlivesIt) {
  DogHost host;
  Feeder feeder{host, {}, &host, Incarnation{1}};
  feeder.set_terms(Feeder::Terms{Seconds(10), Seconds(8)});
  const auto run = [&](Duration span) {
    for (const Time end = host.time + span; host.time < end; feeder.step())
      feeder.on_contact(host.time += kProbeInterval);
  };
  EXPECT_FALSE(feeder.begin_test());
  run(Seconds(2));
  ASSERT_TRUE(feeder.begin_test());
  run(Milliseconds(5500));
  EXPECT_TRUE(host.was_reset());
  EXPECT_FALSE(feeder.failed_test());
  host.expires.reset();
  run(Seconds(1));
  EXPECT_TRUE(feeder.failed_test());
  EXPECT_GT(host.expires, host.time);
}

struct FedNode {
  explicit FedNode(Milliseconds pause = Seconds(8)) { feeder.set_terms(Feeder::Terms{Seconds(10), pause}); }
  void run(Duration span, bool contact, bool published = true) {
    for (const Time end = host.time + span; host.time < end;) {
      host.time += kProbeInterval;
      feeder.step();
      feeder.set_published(published);
      if (!contact) continue;
      feeder.on_contact(host.time);
      feeder.step();
    }
  }
  DogHost host;
  Feeder feeder{host, {}, &host, Incarnation{1}};
};

TEST(WatchdogFeeder, ANodeThatStartsWithoutQuorumDoesNotOpenTheDevice) {
  FedNode node;
  node.run(Seconds(60), false);
  EXPECT_EQ(node.host.opened, 0);
  EXPECT_FALSE(node.feeder.promise());
}

TEST(WatchdogFeeder, OutlivesAPauseOfTheRingAndKeepsItsPromise) {
  std::mt19937 random(1);
  for (int turn = 0; turn < 200; ++turn) {
    const Milliseconds pause = kProbeInterval * (1 + random() % 80);
    FedNode node(pause);
    node.host.timeout = Seconds(2 + random() % 8);
    node.run(Seconds(2), true);
    node.run(pause, false);
    node.run(Seconds(2), true);
    ASSERT_FALSE(node.host.was_reset()) << turn;
    const Time promised = node.host.time + node.feeder.promise()->reset_within();
    while (node.host.time + kProbeInterval < *node.host.expires) node.run(kProbeInterval, false);
    node.host.feed();  // As Linux does when the daemon is killed.
    ASSERT_LE(*node.host.expires, promised) << turn;
  }
}

TEST(WatchdogFeeder, APretimeoutShortensTheSurvivalAndNotTheWait) {
  for (const Milliseconds pause : {Milliseconds(8000), Milliseconds(12'500), Milliseconds(19'000)}) {
    for (const auto& [timeout, keeps] :
         {std::pair(10, false), {10, true}, {11, false}, {12, false}, {15, false}}) {
      SCOPED_TRACE(fmt::format("pause {} ms, timeout {} s", pause.count(), timeout));
      FedNode node;
      node.feeder.set_terms(Feeder::Terms{Seconds(30), pause});
      node.host.timeout = Seconds(timeout);
      node.host.pretimeout = Seconds(9);
      node.host.keeps_pretimeout = keeps;
      node.run(Seconds(2), true);
      EXPECT_EQ(node.host.pretimeout, Seconds(timeout == 10 && !keeps ? 0 : 9));
      node.run(pause, false);
      node.run(Seconds(2), true);
      EXPECT_FALSE(node.host.was_reset());
      EXPECT_EQ(node.feeder.promise().value().hardware, Seconds(timeout)) << "a pretimeout may end nothing";
    }
  }
}

TEST(WatchdogFeeder, AHardwareTimeoutThatIsTooLongMakesNoPromiseAndResetsNothing) {
  for (const bool nowayout : {false, true}) {
    FedNode node;
    node.host.timeout = Seconds(60);
    node.host.nowayout = nowayout;
    node.run(Seconds(20), true);
    node.run(Seconds(200), false);
    EXPECT_FALSE(node.feeder.promise());
    EXPECT_THAT(node.feeder.problem(), testing::HasSubstr("60 s is not shorter"));
    EXPECT_FALSE(node.host.was_reset());
    EXPECT_EQ(node.host.opened, 1);
  }
}

TEST(WatchdogFeeder, APromiseBindsUntilItsWithdrawalHasReachedTheOthers) {
  for (const bool reached : {false, true}) {
    FedNode node;
    node.run(Seconds(2), true);
    node.feeder.set_terms({});
    node.run(Seconds(2), true, reached);
    node.run(Seconds(20), false);
    EXPECT_EQ(node.host.was_reset(), !reached);
  }
}

TEST(WatchdogFeeder, ALongerPromiseIsNotUsedBeforeTheOthersHaveIt) {
  FedNode node;
  node.run(Seconds(2), true);
  const Milliseconds promised = node.feeder.promise()->reset_within();
  node.feeder.set_terms(Feeder::Terms{Seconds(10), Seconds(100)});
  node.run(promised, false);
  EXPECT_TRUE(node.host.was_reset());
}

TEST(WatchdogFeeder, OnlyAHarmlessEndDisarms) {
  for (const bool harmless : {false, true}) {
    for (const bool ordered : {false, true}) {
      FedNode node;
      node.run(Seconds(2), true);
      if (ordered) node.feeder.reset_node();
      node.feeder.leave(harmless);
      node.run(Seconds(6), true);
      EXPECT_EQ(node.host.was_reset(), ordered || !harmless);
    }
  }
}

TEST(WatchdogPromise, IsReadAsWritten) {
  const Promise promise{Incarnation{7}, Milliseconds(4030), Seconds(5)};
  EXPECT_EQ(parse_promise(promise_text(promise)), promise);
  EXPECT_EQ(parse_promise(promise_text(promise) + " more=1"), promise);
  for (const char* text :
       {"", "unarmed: x", "armed incarnation=7", "armed incarnation=7 notice_ms=-1 hardware_ms=5",
        "armed incarnation=7 notice_ms=1 hardware_ms=99999999999999"})
    EXPECT_FALSE(parse_promise(text)) << text;
}

TEST(WatchdogContact, TheLastNodeIsSafeOnlyIfAllOthersSaidFarewell) {
  for (const bool both : {false, true}) {
    Contact contact;
    contact.set_configured({kDogA.node, kDogB.node, kDogC.node});
    contact.on_view({kDogA, kDogB, kDogC});
    contact.on_quorum(true);
    contact.on_farewell(kDogB);
    if (both) contact.on_farewell(kDogC);
    contact.on_transitional({kDogA});
    EXPECT_FALSE(contact.proves());
    EXPECT_EQ(contact.reaches_all(), both);
    contact.on_view({kDogA});
    contact.on_quorum(false);
    EXPECT_EQ(contact.proves(), both);
  }
}

struct WatchdogWaiter : testing::Test {
  void view(const std::vector<NodeLife>& members, bool quorate = true) {
    waiter.on_view(members);
    waiter.on_quorum(quorate);
  }
  void ask() {
    waiter.await({"c", kDogC, Seconds(10)}, Seconds(8),
                 [this](Result<void> got) { result = std::move(got); });
  }
  void run(Seconds span, bool contact = true) {
    for (; span > Seconds(0); --span) {
      host.time += Seconds(1);
      if (contact) waiter.on_contact(host.time);
      waiter.step();
    }
  }
  DogHost host;
  int orders = 0;
  ResetWaiter waiter{host, [this](const ResetWaiter::Target&) { ++orders; }};
  std::optional<Result<void>> result;
};

TEST_F(WatchdogWaiter, WaitsAnewInEachViewAndThenForAProbe) {
  view({kDogA, kDogB});
  ask();
  run(Seconds(5));
  view({kDogA, kDogB});
  run(Seconds(9));
  run(Seconds(2), false);
  EXPECT_FALSE(result);
  run(Seconds(1));
  EXPECT_TRUE(result.value());
}

TEST_F(WatchdogWaiter, FailsWhenTheTargetRejoinsOrQuorumIsLost) {
  view({kDogA, kDogB});
  ask();
  view({kDogA, kDogB, kDogC});
  run(Seconds(1));
  EXPECT_EQ(result.value().error().code, Errc::kCancelled);
  EXPECT_EQ(orders, 0);
  ask();
  view({kDogA}, false);
  run(Seconds(1));
  EXPECT_EQ(result.value().error().code, Errc::kNoQuorum);
}

TEST_F(WatchdogWaiter, AMemberThatIgnoresTheOrderIsNotFenced) {
  view({kDogA, kDogB, kDogC});
  ask();
  run(Seconds(60));
  EXPECT_EQ(orders, 1);
  EXPECT_EQ(result.value().error().code, Errc::kConflict);
}

}  // namespace
}  // namespace systole::stonith
