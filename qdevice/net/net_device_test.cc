// A node's side of the arbitrator: when it reports a view, and when the vote is over.
#include "qdevice/net/net_device.h"

#include <gmock/gmock.h>

#include "qdevice/qdevice.pb.h"
#include "qdevice/testing/test_loop.h"

namespace systole::qdevice {
namespace {

// An arbitrator that answers beats and welcomes, and votes when it is told to.
class FakeArbitrator : public Connection {
 public:
  explicit FakeArbitrator(TestLoop& loop) : loop_(loop) {}
  void open(Handler handler) override {
    handler_ = std::move(handler);
    loop_.post([this] { handler_.opened(); });
  }
  void send(const google::protobuf::MessageLite& message) override {
    wire::ToArbiter m;
    ASSERT_TRUE(m.ParseFromString(message.SerializeAsString()));
    if (m.has_hello()) hellos.push_back(m.hello());
    if (m.has_report()) reports.emplace_back(loop_.now(), m.report());
    if (silent) return;
    wire::FromArbiter answer;
    if (m.has_hello()) answer.mutable_welcome();
    if (m.has_beat()) answer.mutable_beat()->set_number(m.beat().number());
    if (m.has_hello() || m.has_beat()) say(answer);
  }
  void close() override {}
  bool encrypted() const override { return true; }
  void say(const wire::FromArbiter& message) {
    loop_.post([this, text = message.SerializeAsString()] { handler_.received(text); });
  }

  void break_off() {
    loop_.post([this] { handler_.closed("the connection was reset"); });
  }

  bool silent = false;  // Cut off.
  std::vector<wire::Hello> hellos;
  std::vector<std::pair<Time, wire::Report>> reports;

 private:
  TestLoop& loop_;
  Handler handler_;
};

class NetDeviceTest : public ::testing::Test {
 protected:
  NetDeviceTest() {
    config_.totem.cluster_name = "c";
    config_.nodes = {{NodeId{1}, "n1", {"x"}, 1}, {NodeId{2}, "n2", {"y"}, 1}};
    config_.quorum.device_votes = 1;
    config_.quorum.device.connect_timeout = Milliseconds(8000);
    auto& h = config_.quorum.device.heuristics;
    h.timeout = Milliseconds(5000);
    h.sync_timeout = Milliseconds(2500);
    h.interval = Milliseconds(30000);
    h.commands = {{"ping", {"/ping"}}};
  }
  void start(membership::DeviceOptions::Heuristics::Mode mode) {
    config_.quorum.device.heuristics.mode = mode;
    Ports ports;
    ports.clock = &loop_;
    ports.timers = &loop_;
    ports.processes = &loop_;
    auto connection = std::make_unique<FakeArbitrator>(loop_);
    arbitrator_ = connection.get();
    device_.emplace(ports, Logger(), config_, NodeLife{NodeId{1}, Incarnation{1}}, std::move(connection));
    device_->start([this](const RingId&, const membership::QuorumDeviceVote& vote) { said_ = vote.casts; });
  }
  void view(std::uint64_t sequence, std::vector<std::uint32_t> members) {
    membership::View v{{sequence, NodeId{members.front()}}, {}};
    for (const std::uint32_t id : members) v.members.push_back({NodeId{id}, Incarnation{1}});
    viewed_ = loop_.now();
    device_->view(v, {});
  }
  // How long the arbitrator waited for the report of this view; nothing: it had none.
  std::optional<Duration> reported(std::uint64_t sequence) const {
    for (const auto& [at, report] : arbitrator_->reports)
      if (report.ring().sequence() == sequence) return at - viewed_;
    return {};
  }
  void vote(std::uint64_t sequence, bool casts) {
    wire::FromArbiter message;
    message.mutable_vote()->mutable_ring()->set_sequence(sequence);
    message.mutable_vote()->mutable_ring()->set_representative(1);
    message.mutable_vote()->set_casts(casts);
    arbitrator_->say(message);
  }
  using Mode = membership::DeviceOptions::Heuristics::Mode;

  TestLoop loop_;
  membership::ClusterConfig config_;
  FakeArbitrator* arbitrator_ = nullptr;
  std::optional<NetDevice> device_;
  std::optional<bool> said_;
  Time viewed_;
};

// At whatever moment of the regular run the view comes.
TEST_F(NetDeviceTest, EveryViewIsReported) {
  loop_.plans["/ping"].takes = Milliseconds(1000);
  start(Mode::kOn);
  view(5, {1, 2});
  loop_.run(Seconds(10));
  for (std::uint64_t sequence = 6; sequence < 200; ++sequence) {
    view(sequence, {1});
    loop_.run(Milliseconds(2600));
    ASSERT_TRUE(reported(sequence)) << sequence;
    EXPECT_GE(*reported(sequence), Seconds(1)) << "what began before tells nothing of this view";
    loop_.run(Milliseconds(230 + sequence));
  }
}

TEST_F(NetDeviceTest, HeuristicsThatHangDoNotKeepAViewFromTheArbitrator) {
  start(Mode::kSync);
  view(5, {1, 2});
  loop_.run(Seconds(10));
  loop_.plans["/ping"].takes = Seconds(1000);
  view(6, {1});
  loop_.run(Seconds(40));
  ASSERT_TRUE(reported(6));
  EXPECT_EQ(*reported(6), Milliseconds(2500));
  const auto& reports = arbitrator_->reports;
  ASSERT_GE(reports.size(), 2U);
  EXPECT_EQ(reports[reports.size() - 2].second.heuristics(), static_cast<unsigned>(Heuristics::kPassed));
  EXPECT_EQ(reports.back().second.heuristics(), static_cast<unsigned>(Heuristics::kFailed));
  EXPECT_EQ(device_->problem(),
            "the quorum device's heuristics fail on this node: ping (did not end within 5000 ms)");
}

TEST_F(NetDeviceTest, ARefusalEndsTheVote) {
  start(Mode::kOff);
  view(5, {1});
  loop_.run(Seconds(1));
  vote(5, true);
  loop_.run(Seconds(2));
  ASSERT_EQ(said_, true);
  wire::FromArbiter refusal;
  refusal.set_refused("it sent nothing within the timeout");
  arbitrator_->say(refusal);
  loop_.run(Milliseconds(1));
  EXPECT_EQ(said_, false);
  EXPECT_NE(device_->problem().find("it refuses this node"), std::string::npos) << device_->problem();
  loop_.run(Seconds(3));  // It comes back, and is told anew.
  EXPECT_EQ(device_->problem(), "");
  vote(5, true);
  loop_.run(Seconds(2));
  EXPECT_EQ(said_, true);
}

TEST_F(NetDeviceTest, AConnectionThatBreaksOnceCostsNoVote) {
  config_.quorum.device.timeout = Milliseconds(1000);
  start(Mode::kOff);
  view(5, {1});
  loop_.run(Milliseconds(1500));
  vote(5, true);
  loop_.run(Milliseconds(100));
  ASSERT_EQ(said_, true);
  arbitrator_->break_off();
  loop_.run(Milliseconds(200));
  EXPECT_EQ(arbitrator_->hellos.size(), 2U);
  // But one that breaks again and again is left alone for a while.
  for (int i = 0; i < 20; ++i) {
    arbitrator_->break_off();
    loop_.run(Milliseconds(100));
  }
  EXPECT_LE(arbitrator_->hellos.size(), 10U);
}

TEST_F(NetDeviceTest, AViewWaitsForTheNextConnectionIfOneBreaks) {
  start(Mode::kOff);
  std::uint64_t sequence = 5;
  for (const bool view_comes_first : {true, false}) {
    loop_.run(Seconds(2));
    if (view_comes_first) view(++sequence, {1});
    arbitrator_->break_off();
    loop_.run(Milliseconds(10));
    if (!view_comes_first) view(++sequence, {1});
    loop_.run(Seconds(3));
    EXPECT_NE(said_, false) << view_comes_first;
    said_.reset();
    vote(sequence, true);
    loop_.run(Seconds(1));
    EXPECT_EQ(said_, true) << view_comes_first;
  }
}

TEST_F(NetDeviceTest, AViewDoesNotWaitIfTheNextConnectionFailsToo) {
  start(Mode::kOff);
  loop_.run(Seconds(2));
  view(5, {1});
  for (int i = 0; i < 2; ++i) {
    arbitrator_->break_off();
    loop_.run(Milliseconds(100));
  }
  EXPECT_EQ(said_, false);
}

TEST_F(NetDeviceTest, ABrokenConnectionDoesNotProlongTheWaitForASilentArbitrator) {
  start(Mode::kOff);
  loop_.run(Seconds(2));
  arbitrator_->silent = true;
  view(5, {1});
  loop_.run(Milliseconds(1200));
  arbitrator_->break_off();
  loop_.run(Milliseconds(100));
  EXPECT_EQ(said_, std::nullopt);
  loop_.run(Milliseconds(700));
  EXPECT_EQ(said_, false);
}

// The members of a view that waits go by the last one, which had the vote. Another side may have it already.
TEST_F(NetDeviceTest, AViewDoesNotWaitForAnArbitratorThatIsSilent) {
  start(Mode::kOff);
  view(5, {1, 2});
  loop_.run(Seconds(1));
  vote(5, true);
  loop_.run(Seconds(20));
  arbitrator_->silent = true;
  loop_.run(Seconds(3));
  EXPECT_EQ(said_, true) << "the vote that a view has holds for the lease";
  said_.reset();
  view(6, {1});
  loop_.run(Seconds(2));
  EXPECT_EQ(said_, false);
  // One that answers is waited for; and what was given up may come yet.
  arbitrator_->silent = false;
  loop_.run(Seconds(15));
  said_.reset();
  view(7, {1});
  loop_.run(Seconds(9));
  EXPECT_EQ(said_, std::nullopt);
  vote(7, true);
  loop_.run(Seconds(1));
  EXPECT_EQ(said_, true);
}

TEST_F(NetDeviceTest, TheArbitratorHearsOfAChangedNodelistAndTheVoteStays) {
  start(Mode::kOff);
  view(5, {1, 2});
  loop_.run(Seconds(1));
  vote(5, true);
  loop_.run(Seconds(2));
  config_.nodes.push_back({NodeId{3}, "n3", {"z"}, 1});
  config_.totem.token = Milliseconds(30000);
  device_->configure(config_);
  for (int i = 0; i < 50; ++i) {
    loop_.run(Milliseconds(100));
    EXPECT_EQ(said_, true);
  }
  ASSERT_EQ(arbitrator_->hellos.size(), 2U);
  EXPECT_EQ(arbitrator_->hellos[0].breakup_ms(), 4000U);
  EXPECT_EQ(arbitrator_->hellos[1].nodes_size(), 3);
  EXPECT_EQ(arbitrator_->hellos[1].breakup_ms(), 96180U);
  EXPECT_TRUE(arbitrator_->reports.back().second.counts());
}

// Whichever members tell of it, and since whenever they run.
TEST_F(NetDeviceTest, TheArbitratorHearsWhichChangeOfTheNodelistIsTheLatest) {
  start(Mode::kOff);
  std::uint64_t last = 0;
  for (const std::uint64_t ring : {5U, 6U}) {
    view(ring, {1});
    for (std::uint32_t id = 3; id < 6; ++id) {
      config_.nodes.back().id = NodeId{id};
      device_->configure(config_);
      loop_.run(Seconds(1));
      EXPECT_GT(arbitrator_->hellos.back().changed(), last);
      last = arbitrator_->hellos.back().changed();
    }
  }
  config_.totem.config_version = 1;
  device_->configure(config_);
  loop_.run(Seconds(1));
  EXPECT_EQ(arbitrator_->hellos.back().changed(), last);
  start(Mode::kOff);
  view(6, {1});
  for (std::uint32_t id = 3; id < 6; ++id) {
    config_.nodes.back().id = NodeId{id};
    device_->configure(config_);
  }
  loop_.run(Seconds(1));
  EXPECT_EQ(arbitrator_->hellos.back().changed(), last);
}

}  // namespace
}  // namespace systole::qdevice
