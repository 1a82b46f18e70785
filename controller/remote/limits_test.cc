// Honest load at each limit waits or gets an error, and the connection stays.
#include "controller/remote/limits.h"

#include <gmock/gmock.h>

#include "controller/remote/updates.h"
#include "controller/testing/remote_pair.h"
#include "ipc/systole.pb.h"

namespace systole::controller {
namespace {

class RemoteLimits : public testing::Test, protected RemotePair {
 protected:
  static constexpr std::size_t kLarge = 1'000'000;  // Bytes. They take 20 s on the slow link.

  // A request is the number of bytes of its answer.
  RemoteLimits() {
    member.request = [this](const RemoteAddress&, const std::string& request, const RemoteAnswer& answer) {
      ++requests;
      answer(text_of(std::stoul(request)));
    };
  }
  static std::string text_of(std::size_t size) {
    std::string text(size, '.');
    for (std::size_t at = 0; at < size; at += 1000) text[at] = static_cast<char>('a' + (size + at) % 23);
    return text;
  }
  void connect_slowly() {
    held_ = connect(10);
    held_->set_patience(Seconds(3));
    bytes_per_second = kLarge / 20;
  }
  void ask(std::size_t size, RemoteNode::Size kind, Duration timeout = Seconds(1000)) {
    node->request(
        std::to_string(size), timeout,
        [this, size](const auto& answer) { arrived_.push_back(answer == text_of(size) ? size : 0); }, kind);
  }
  void expect_connected() const {
    EXPECT_THAT(losses, testing::IsEmpty());
    EXPECT_TRUE(held_->up()) << held_->problem();
    EXPECT_TRUE(held_->check_invariants());
  }

  std::unique_ptr<Connection> held_;
  std::vector<std::size_t> arrived_;  // The sizes of the answers; 0 for a wrong one, or none.
};

TEST_F(RemoteLimits, SmallAnswersOrdersAndResultsPassLargeAnswers) {
  connect_slowly();
  for (int i = 0; i < 20; ++i) ask(kLarge, RemoteNode::Size::kAny);
  loop.run_for(Seconds(1));
  ask(100, RemoteNode::Size::kSmall);
  held_->perform(order("start", 1));
  loop.run_for(Seconds(3));
  EXPECT_THAT(arrived_, testing::ElementsAre(100));
  EXPECT_EQ(entry("last_0"), "start 0");
  loop.run_for(Seconds(410));
  EXPECT_EQ(std::ranges::count(arrived_, kLarge), 20);
  EXPECT_LT(most_queued, 3 * limits::kPart);
  expect_connected();
}

TEST_F(RemoteLimits, TheMemberHoldsOnlyTwoAnswersAndTheyTakeTurns) {
  connect_slowly();
  ask(kLarge, RemoteNode::Size::kSmall);
  for (int i = 0; i < 15; ++i) ask(kLarge / 10, RemoteNode::Size::kSmall);
  loop.run_for(Seconds(2));
  EXPECT_EQ(requests, limits::kAnswersInParts);
  loop.run_for(Seconds(60));
  ASSERT_EQ(arrived_.size(), 16U);
  EXPECT_EQ(arrived_.front(), kLarge / 10);
  EXPECT_EQ(std::ranges::count(arrived_, 0U), 0);
  expect_connected();
}

TEST_F(RemoteLimits, ANodeSendsPongsWhileALongOrderArrives) {
  connect_slowly();
  wire::ToRemote::Orders orders = order("start", 1);
  (*orders.mutable_orders(0)->mutable_action()->mutable_meta())["long"] = text_of(kLarge);
  held_->perform(orders);
  loop.run_for(Seconds(15));
  EXPECT_THAT(ran, testing::IsEmpty());
  expect_connected();
}

TEST_F(RemoteLimits, ALongMessageFromTheNodeIsNoSilence) {
  connect_slowly();
  node->request("5" + std::string(kLarge, ' '), Seconds(60), [](const auto&) {});
  loop.run_for(Seconds(25));
  EXPECT_EQ(requests, 1U);
  expect_connected();
}

TEST_F(RemoteLimits, ALargeChangeThatWaitsHoldsBackOnlyOtherLargeRequests) {
  member.request = [this](const RemoteAddress&, const std::string& request, const RemoteAnswer& answer) {
    ++requests;
    if (request.size() <= limits::kPart) answer(text_of(std::stoul(request)));
  };
  held_ = connect(10);
  for (int i = 0; i < 2; ++i) node->request(text_of(kLarge), Seconds(60), [](const auto&) {});
  ask(kLarge, RemoteNode::Size::kAny);
  loop.run_for(Seconds(1));
  EXPECT_THAT(arrived_, testing::ElementsAre(kLarge));
  EXPECT_EQ(requests, 2U);
}

TEST_F(RemoteLimits, ANodeThatIsCutOffDuringAnAnswerIsLostInTime) {
  connect_slowly();
  ask(kLarge, RemoteNode::Size::kAny);
  loop.run_for(Seconds(5));
  cut = true;
  loop.run_for(Seconds(5));
  EXPECT_THAT(losses, testing::ElementsAre(testing::HasSubstr("not answered for 3 s")));
}

TEST_F(RemoteLimits, AnAnswerThatWasCutShortComesWholeFromTheNextMember) {
  connect_slowly();
  ask(kLarge, RemoteNode::Size::kAny, Seconds(2));
  ask(kLarge + 1, RemoteNode::Size::kAny);
  loop.run_for(Seconds(25));
  bytes_per_second = 0;
  held_.reset();
  held_ = connect(11);
  EXPECT_THAT(arrived_, testing::ElementsAre(0, kLarge + 1));
}

TEST_F(RemoteLimits, AnAnswerThatIsTooLargeBecomesAnError) {
  held_ = connect(10);
  ipc::Response response;
  node->request(std::to_string(limits::kAnswer + 1), Seconds(1),
                [&](const auto& answer) { EXPECT_TRUE(answer && response.ParseFromString(*answer)); });
  loop.run_for(Seconds(2));
  EXPECT_NE(response.error(), 0);
  EXPECT_THAT(response.message(), testing::HasSubstr("ask for a part of the CIB"));
  expect_connected();
}

TEST_F(RemoteLimits, ChangesWaitAtALowerRateThanReads) {
  member.request = [this](const RemoteAddress&, const std::string&, const RemoteAnswer& answer) {
    loop.after(Milliseconds(1), [answer] { answer(text_of(1)); });
  };
  held_ = connect(10);
  for (int i = 0; i < 300; ++i) ask(1, RemoteNode::Size::kSmall);
  loop.run_for(Milliseconds(900));
  EXPECT_EQ(arrived_.size(), limits::kChangesPerSecond);
  loop.run_for(Seconds(1));
  EXPECT_EQ(arrived_.size(), 300U);
  expect_connected();
}

TEST_F(RemoteLimits, TheNextMemberGetsALongHistoryInParts) {
  constexpr int kResources = 3 * limits::kUpdates;
  held_ = connect(10);
  wire::ToRemote message;
  for (int i = 0; i < kResources; ++i) {
    wire::ToRemote::Order& each = *message.mutable_orders()->add_orders() = order("monitor", i).orders(0);
    each.mutable_action()->set_resource(fmt::format("app{}", i));
  }
  inject(false, message.SerializeAsString());
  held_.reset();
  bytes_per_second = 1'000'000'000;
  held_ = connect(11);
  loop.run_for(Milliseconds(500));
  EXPECT_EQ(state().select_nodes("lrm/*/*/lrm_rsc_op[contains(@id, '_last_0')]").size(), kResources);
  expect_connected();
}

TEST_F(RemoteLimits, OnlyAHistoryAboveTheLimitEndsIt) {
  held_ = connect(10);
  cut = true;
  const auto report = [&](std::size_t entries) {
    held_->report_again();
    wire::FromRemote message;
    Recorded op = pending(order("start", 1).orders(0).action(), "1:1:0:dc", 0);
    for (std::size_t i = 0; i < entries; ++i) {
      op.resource = fmt::format("app{}", i);
      *message.mutable_history_part()->mutable_updates()->Add() = to_wire({op, history_entries(op)});
      inject(true, std::exchange(message, {}).SerializeAsString());
    }
    message.mutable_state()->set_version(kRemoteVersion);
    message.mutable_state()->set_takes_parts(true);
    inject(true, message.SerializeAsString());
    loop.run_for(Milliseconds(10));
  };
  report(limits::kHistoryEntries);
  EXPECT_EQ(state().select_nodes("lrm/*/*").size(), limits::kHistoryEntries);
  expect_connected();
  report(limits::kHistoryEntries + 1);
  EXPECT_THAT(losses, testing::ElementsAre(testing::HasSubstr("more than 25000 entries")));
}

TEST(RemoteUpdates, LongNamesManyParametersAndAWrongClockAreNoFault) {
  Recorded op = pending(RemotePair::order("start", 1).orders(0).action(), "1:1:0:dc", -5);
  op.resource = std::string(3000, 'r');
  op.exit_reason = std::string(1024, 'e');
  for (const std::size_t parameters : {4096U, 20'000U}) {
    op.restart = RestartRecord{std::string(parameters, 'p'), "digest"};
    const auto update = from_wire(to_wire({op, history_entries(op)}), "r1");
    ASSERT_TRUE(update);
    EXPECT_EQ(update->op.changed, 0);
    EXPECT_EQ(update->op.restart.has_value(), parameters == 4096);
  }
}

class RemoteCallers : public testing::Test, protected RemotePair {
 protected:
  class Idle : public Link {
   public:
    explicit Idle(bool spoke) : spoke_(spoke) {}
    void send(const google::protobuf::MessageLite& /*message*/) override {}
    void finish() override {}
    bool has_heard() const override { return spoke_; }
    Lifetime open;

   private:
    bool spoke_;
  };

  Lifetime::Watch call(const std::string& peer, bool spoke, bool has_key = false) {
    auto link = std::make_unique<Idle>(spoke);
    Lifetime::Watch open = link->open.watch();
    Link::Events its;
    node->accept(peer, [&](Link::Events events) {
      its = std::move(events);
      return std::move(link);
    });
    if (has_key) its.opened();
    return open;
  }
  // Returns how many of them are still connected.
  std::size_t crowd(bool one_address, bool spoke) {
    std::vector<Lifetime::Watch> all;
    all.reserve(3 * RemoteNode::kMostCallers);
    for (std::size_t i = 0; i < 3 * RemoteNode::kMostCallers; ++i)
      all.push_back(call(one_address ? "stranger" : fmt::format("stranger{}", i), spoke));
    return static_cast<std::size_t>(
        std::ranges::count_if(all, [](const auto& open) { return static_cast<bool>(open); }));
  }
};

TEST_F(RemoteCallers, TheAddressWithTheMostMakesRoom) {
  const auto silent = call("member", false);
  EXPECT_EQ(crowd(true, true), RemoteNode::kMostCallers - 1);
  EXPECT_TRUE(silent);
}

TEST_F(RemoteCallers, ThoseThatHaveSentNothingMakeRoom) {
  const auto first = call("member", true), second = call("member", true), beside = call("stranger", true);
  crowd(false, false);
  crowd(true, false);
  EXPECT_TRUE(first && second && beside);
}

TEST_F(RemoteCallers, OneThatHasShownTheKeyStaysAndSoDoesTheMember) {
  const auto connection = connect(10);
  const auto keyed = call("stranger", true, true);
  crowd(true, true);
  crowd(false, true);
  loop.run_for(Seconds(1));
  EXPECT_TRUE(keyed && connection->up());
}

TEST_F(RemoteCallers, TheLogHasAFewOfThemAndCountsTheRest) {
  std::vector<std::string> lines;
  node_log =
      Logger([&](Level, std::string_view, std::string_view text) { lines.emplace_back(text); }, "remote");
  restart();
  crowd(true, false);
  loop.run_for(Seconds(61));
  ASSERT_EQ(lines.size(), RemoteNode::kStrangersPerMinute + 1);
  EXPECT_THAT(lines.back(), testing::HasSubstr("Closed 374 more connections"));
}

}  // namespace
}  // namespace systole::controller
