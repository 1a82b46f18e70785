// RingThread on real sockets: three nodes on loopback addresses of one process, sealed frames, real threads.
#include "membership/node/ring_thread.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <future>
#include <thread>

#include "base/os/asio_runtime.h"

namespace systole::membership {
namespace {

class RingThreadTest : public ::testing::Test {
 protected:
  static constexpr std::size_t kNodes = 3;

  void SetUp() override {
    directory_ = std::filesystem::temp_directory_path() / fmt::format("systole-ring-{}", getpid());
    config_.totem.cluster_name = "loop";
    config_.totem.token = token_;
    config_.totem.port = static_cast<std::uint16_t>(20000 + getpid() % 20000);
    for (std::uint32_t i = 1; i <= kNodes; ++i) {
      config_.nodes.push_back({NodeId{i}, fmt::format("n{}", i), {fmt::format("127.0.0.{}", i)}, 1});
    }
    nodes_.resize(kNodes);
    for (std::size_t i = 0; i < kNodes; ++i) start(i);
    main_.timers().after(Seconds(30), [this] {
      ADD_FAILURE() << "took too long";
      main_.stop();
    });
  }
  void TearDown() override {
    for (auto& node : nodes_) node.ring.reset();
    std::filesystem::remove_all(directory_);
  }

  void start(std::size_t i) {
    auto state = RingState::begin_life(*files_, main_.clock(), directory_, config_.nodes[i].id, Logger());
    ASSERT_TRUE(state) << state.error().message;
    auto ring = RingThread::create({&main_.timers(), Logger(), config_, *state, Bytes(256, 7), false});
    ASSERT_TRUE(ring) << ring.error().message;
    nodes_[i] = {};
    nodes_[i].ring = std::move(*ring);
    Membership::Handler h;
    h.view = [this, i](const View& view, const Quorum& quorum) {
      nodes_[i].view = view;
      nodes_[i].quorum = quorum;
      step();
    };
    h.message = [this, i](NodeId sender, ByteView message) {
      nodes_[i].messages.push_back(fmt::format(
          "{}:{}", raw(sender), as_text(message.first(std::min<std::size_t>(message.size(), 20)))));
      nodes_[i].bytes += message.size();
      step();
    };
    h.told = [this, i](NodeId sender, ByteView message) {
      nodes_[i].told.push_back(fmt::format("{}:{}", raw(sender), as_text(message)));
      step();
    };
    nodes_[i].ring->start(std::move(h));
  }
  bool all_see(std::size_t members) const {
    std::size_t agreeing = 0;
    for (const Node& node : nodes_) {
      if (node.ring && node.view.members.size() == members) ++agreeing;
    }
    return agreeing == members;
  }
  // Runs the main loop until `step_` says that it is enough.
  void run() { main_.run(); }
  void step() {
    if (done_ && done_()) {
      done_ = nullptr;
      main_.timers().post([this] { next_(); });
    }
  }
  void when(std::function<bool()> done, std::function<void()> next) {
    next_ = std::move(next);
    done_ = std::move(done);
    step();
  }

  // For what no event tells of.
  void look_until(std::function<bool()> done, std::function<void()> next) {
    if (done()) return next();
    main_.timers().after(Milliseconds(50),
                         [this, done = std::move(done), next = std::move(next)] { look_until(done, next); });
  }

  struct Node {
    std::unique_ptr<RingThread> ring;
    View view;
    Quorum quorum;
    std::vector<std::string> messages, told;
    std::size_t bytes = 0;
  };
  Milliseconds token_{1000};
  std::string directory_;
  AsioRuntime main_;
  std::unique_ptr<Files> files_ = posix_files();
  ClusterConfig config_;
  std::vector<Node> nodes_;
  std::function<bool()> done_;
  std::function<void()> next_;
};

// The token outlasts the test's time limit, so a departure must be noticed without it.
class RingThreadWithLongToken : public RingThreadTest {
 protected:
  RingThreadWithLongToken() { token_ = Seconds(40); }
};

TEST_F(RingThreadWithLongToken, ThreeNodesAgreeDeliverInOneOrderAndSeeALeaveAtOnce) {
  constexpr std::size_t kEach = 500;
  when([this] { return all_see(3); },
       [this] {
         for (std::size_t n = 0; n < kEach; ++n) {
           for (Node& node : nodes_) {
             const auto sent = node.ring->multicast(to_bytes(fmt::format("{}", n)),
                                                    n % 7 == 0 ? Delivery::kSafe : Delivery::kAgreed);
             ASSERT_TRUE(sent) << sent.error().message;
           }
         }
         ASSERT_TRUE(nodes_[1].ring->multicast(Bytes(Membership::kMaxMessage, 'x'), Delivery::kAgreed));
         when(
             [this] {
               for (const Node& node : nodes_) {
                 if (node.messages.size() < 3 * kEach + 1) return false;
               }
               return true;
             },
             [this] {
               EXPECT_EQ(nodes_[0].messages, nodes_[1].messages);
               EXPECT_EQ(nodes_[0].messages, nodes_[2].messages);
               EXPECT_GT(nodes_[0].bytes, Membership::kMaxMessage);
               EXPECT_TRUE(nodes_[0].quorum.quorate);
               nodes_[2].ring->leave();
               nodes_[2].ring.reset();
               when([this] { return all_see(2); }, [this] { main_.stop(); });
             });
       });
  run();
}

TEST_F(RingThreadTest, AWordBesideTheOrderReachesTheOneItIsFor) {
  when([this] { return all_see(3); },
       [this] {
         nodes_[0].ring->tell(NodeId{3}, Bytes(Membership::kMaxTold + 1, 'x'));  // Too long: not sent.
         nodes_[0].ring->tell(NodeId{3}, to_bytes("psst"));
         when([this] { return !nodes_[2].told.empty(); },
              [this] {
                EXPECT_EQ(nodes_[2].told, std::vector<std::string>{"1:psst"});
                EXPECT_TRUE(nodes_[1].told.empty());
                EXPECT_TRUE(nodes_[2].messages.empty());
                main_.stop();
              });
       });
  run();
}

TEST_F(RingThreadWithLongToken, ADeadProcessIsNoticedByItsRefusingPort) {
  when([this] { return all_see(3); },
       [this] {
         nodes_[1].ring.reset();  // No goodbye: its socket is gone.
         when([this] { return all_see(2); }, [this] { main_.stop(); });
       });
  run();
}

TEST_F(RingThreadTest, StatusShowsLinksAndCounters) {
  when([this] { return all_see(3); },
       [this] {
         const auto measured = [this] {
           const auto& links = nodes_[0].ring->status().links;
           return std::ranges::all_of(links, [](const auto& link) { return link.latency > Duration{}; });
         };
         look_until(measured, [this] {
           const RingStatus s = nodes_[0].ring->status();
           EXPECT_EQ(s.state, RingStatus::State::kOperational);
           EXPECT_EQ(s.view.members.size(), 3U);
           EXPECT_EQ(s.links.size(), 2U);
           for (const auto& link : s.links) {
             EXPECT_TRUE(link.up);
             EXPECT_GT(link.latency, Duration{});
           }
           EXPECT_GT(s.counters.tokens, 0U);
           EXPECT_EQ(s.counters.frames_refused_auth, 0U);
           main_.stop();
         });
       });
  run();
}

// A ring whose engine hangs: its thread waits in a call. The others wait for it for `patience`.
class HangingRing : public Membership {
 public:
  explicit HangingRing(Timers& timers, Duration patience = {}) : timers_(timers), patience_(patience) {}
  void start(Handler handler) override {
    const NodeLife self{NodeId{1}, Incarnation{1}};
    Quorum quorum;
    quorum.quorate = true;
    handler.view({{1, NodeId{1}}, {self}}, quorum);
    timers_.after(Milliseconds(500), [] { std::this_thread::sleep_for(Milliseconds(3500)); });
  }
  Result<void> multicast(Bytes, Delivery) override { return {}; }
  void leave() override {}
  RingStatus status() const override {
    RingStatus status;
    status.patience = patience_;
    return status;
  }
  Result<void> set_expected_votes(unsigned) override { return {}; }
  Result<void> set_device_vote(const RingId&, const QuorumDeviceVote&) override { return {}; }

 private:
  Timers& timers_;
  Duration patience_;
};

class RingThreadThatHangs : public RingThreadTest {
 protected:
  static constexpr Seconds kLongEnough{8};
  // Whether it has quorum, as it is told, until `enough` words or kLongEnough.
  std::vector<std::pair<bool, Time>> told_with(Duration patience, std::size_t enough) {
    auto state = RingState::begin_life(*files_, main_.clock(), directory_ + "/again", NodeId{1}, Logger());
    EXPECT_TRUE(state);
    RingThread::Parts parts{&main_.timers(),          Logger(), config_, *state, {}, false, {},
                            [](const std::string&) {}};
    auto ring = RingThread::create(std::move(parts),
                                   [patience](AsioRuntime& runtime) -> Result<std::unique_ptr<Membership>> {
                                     return std::make_unique<HangingRing>(runtime.timers(), patience);
                                   });
    EXPECT_TRUE(ring);
    std::vector<std::pair<bool, Time>> told;
    const auto tell = [&](const Quorum& quorum) {
      told.emplace_back(quorum.quorate, main_.clock().now());
      if (told.size() == enough) main_.stop();
    };
    Membership::Handler h;
    h.view = [&](const View&, const Quorum& quorum) { tell(quorum); };
    h.quorum = tell;
    (*ring)->start(std::move(h));
    main_.timers().after(kLongEnough, [this] { main_.stop(); });
    run();
    return told;
  }
};

// Their Corosync waits for longer than a ring of ours would.
TEST_F(RingThreadThatHangs, KeepsItsQuorumWhileTheOthersWaitForIt) {
  const auto told = told_with(Seconds(8), 2);
  ASSERT_EQ(told.size(), 1U);
  EXPECT_TRUE(told[0].first);
}

TEST_F(RingThreadThatHangs, HasNoQuorumUntilItIsBackForAsLong) {
  const auto told = told_with(Milliseconds(1320), 3);
  ASSERT_EQ(told.size(), 3U);
  EXPECT_TRUE(told[0].first && !told[1].first && told[2].first);
  EXPECT_LT(told[1].second - told[0].second, Milliseconds(4000));
  EXPECT_GT(told[2].second - told[1].second, Milliseconds(1320));
}

// It hangs in each call of multicast() until `woken` is ready. Then it delivers the message, or a new view.
class WakingRing : public HangingRing {
 public:
  WakingRing(Timers& timers, std::shared_future<void> woken)
      : HangingRing(timers), woken_(std::move(woken)) {}
  void start(Handler handler) override {
    handler_ = std::move(handler);
    install();
  }
  Result<void> multicast(Bytes message, Delivery) override {
    woken_.wait();
    as_text(message) == "view" ? install() : handler_.message(NodeId{1}, message);
    return {};
  }
  RingStatus status() const override {
    RingStatus status;
    status.patience = Seconds(2);
    return status;
  }

 private:
  void install() {
    Quorum quorum;
    quorum.quorate = true;
    handler_.view({{++views_, NodeId{1}}, {{NodeId{1}, Incarnation{1}}}}, quorum);
  }
  std::shared_future<void> woken_;
  Handler handler_;
  std::uint64_t views_ = 0;
};

class RingThreadThatWakes : public RingThreadTest {
 protected:
  // The events, if "old" is sent before the node doubts its quorum, and `later` after that.
  std::string story(const char* later) {
    auto state = RingState::begin_life(*files_, main_.clock(), directory_ + "/again", NodeId{1}, Logger());
    std::promise<void> wake;
    const auto ring = RingThread::create(
        {&main_.timers(), Logger(), config_, state.value(), {}, false, {}, [](const std::string&) {}},
        [&](AsioRuntime& runtime) -> Result<std::unique_ptr<Membership>> {
          return std::make_unique<WakingRing>(runtime.timers(), wake.get_future().share());
        });
    const auto send = [&](const char* text) {
      EXPECT_TRUE(ring.value()->multicast(to_bytes(text), Delivery::kAgreed));
    };
    std::string told;
    Membership::Handler h;
    h.view = [&](const View& view, const Quorum& quorum) {
      if (view.id.sequence == 1) return send("old");
      told += quorum.quorate ? " view with quorum" : " view without quorum";
      main_.stop();
    };
    h.quorum = [&](const Quorum& quorum) {
      told += quorum.quorate ? " quorum" : "doubt";
      if (quorum.quorate) return;
      send(later);
      wake.set_value();
    };
    h.message = [&](NodeId, ByteView message) {
      told += fmt::format(" {}", as_text(message));
      if (as_text(message) == later) main_.stop();
    };
    ring.value()->start(std::move(h));
    run();
    return told;
  }
};

TEST_F(RingThreadThatWakes, BelievesTheQuorumOfANewView) {
  EXPECT_EQ(story("view"), "doubt old view with quorum");
}

TEST_F(RingThreadThatWakes, HasQuorumAgainBeforeItCanActOnItsDoubt) {
  EXPECT_EQ(story("new"), "doubt old quorum new");
}

// Its engine answers no goodbye until `release` is ready.
class StuckRing : public HangingRing {
 public:
  StuckRing(Timers& timers, std::shared_future<void> release)
      : HangingRing(timers), release_(std::move(release)) {}
  void start(Handler) override {}
  void leave() override { release_.wait(); }

 private:
  std::shared_future<void> release_;
};

TEST_F(RingThreadTest, AnOrderlyStopDoesNotWaitForEverForAnEngineThatHangs) {
  auto state = RingState::begin_life(*files_, main_.clock(), directory_ + "/again", NodeId{1}, Logger());
  ASSERT_TRUE(state);
  std::promise<void> given_up;
  const std::shared_future<void> release = given_up.get_future().share();
  RingThread::Parts parts{&main_.timers(), Logger(), config_, *state, {}, false, {}, {}, Milliseconds(200)};
  parts.give_up = [&](const std::string& why) {
    EXPECT_NE(why.find("did not exit"), std::string::npos);
    given_up.set_value();  // The daemon would abort.
  };
  auto ring =
      RingThread::create(std::move(parts), [&](AsioRuntime& runtime) -> Result<std::unique_ptr<Membership>> {
        return std::make_unique<StuckRing>(runtime.timers(), release);
      });
  ASSERT_TRUE(ring);
  (*ring)->start({});
  (*ring)->leave();
  EXPECT_EQ(release.wait_for(Seconds(0)), std::future_status::ready);
}

TEST_F(RingThreadTest, AnAddressInUseIsNamed) {
  // In its own folder: the running ring writes its state meanwhile.
  auto state = RingState::begin_life(*files_, main_.clock(), directory_ + "/again", NodeId{1}, Logger());
  ASSERT_TRUE(state);
  const auto again = RingThread::create({&main_.timers(), Logger(), config_, *state, Bytes(256, 7), false});
  ASSERT_FALSE(again);
  EXPECT_NE(again.error().message.find("127.0.0.1"), std::string::npos);
}

}  // namespace
}  // namespace systole::membership
