#include <gmock/gmock.h>

#include "controller/remote/connections.h"
#include "controller/testing/remote_pair.h"
#include "ipc/systole.pb.h"

namespace systole::controller {
namespace {

constexpr std::uint64_t kOldKey = 11, kNewKey = 22;

// A link opens only with the key that the node has.
class ConnectionKeys : public testing::Test, protected RemotePair {
 protected:
  ConnectionKeys() {
    operate("start");
    loop.run_for(Milliseconds(50));
  }

  Result<SharedKeys> keys() const override { return SharedKeys{"/key", of_member_}; }
  std::unique_ptr<Link> dial(const RemoteAddress& address, Link::Events events) override {
    if (address.key == of_node_) return RemotePair::dial(address, std::move(events));
    auto link = std::make_unique<RefusedLink>();
    loop.post([alive = link->alive.watch(), closed = events.closed] {
      if (alive) closed("wrong key");
    });
    return link;
  }

  void operate(const std::string& task, std::uint32_t interval_ms = 0) {
    wire::Action action;
    action.set_resource("r1");
    action.set_task(task);
    action.set_interval_ms(interval_ms);
    action.set_timeout_ms(30'000);
    action.set_activation(7);
    connections_.operate(action, [this, task](int rc, const std::string&) {
      results_.push_back(fmt::format("{} {}", task, rc));
    });
  }
  void start_app() {
    wire::ActionBatch batch;
    *batch.add_remote_actions() = order("start", 1).orders(0).action();
    connections_.perform(batch, NodeId{0});
  }
  // Returns as soon as the trial has ended, so that a renewal is still under way.
  ipc::RemoteKeys::Node check(bool renew) {
    std::optional<ipc::RemoteKeys> report;
    connections_.check_keys(renew, [&report](const ipc::RemoteKeys& found) { report = found; });
    while (!report) loop.run_for(Milliseconds(1));
    return report->nodes().empty() ? ipc::RemoteKeys::Node() : report->nodes(0);
  }
  void begin_renewal() {
    of_member_ = {kNewKey, kOldKey};
    of_node_ = kNewKey;
    commit_takes = Milliseconds(100);
    ASSERT_EQ(check(true).connected_with(), kOldKey);
  }

  std::vector<std::uint64_t> of_member_{kOldKey};
  std::uint64_t of_node_ = kOldKey;
  std::vector<std::string> results_;
  Connections connections_{member};

 private:
  struct RefusedLink : Link {
    void send(const google::protobuf::MessageLite& /*message*/) override {}
    void finish() override {}
    Lifetime alive;
  };
};

TEST_F(ConnectionKeys, ATrialFindsAWrongKeyAndLeavesTheConnectionAlone) {
  EXPECT_EQ(check(true).accepts(), kOldKey);
  of_member_ = {kNewKey};
  EXPECT_EQ(check(true).problem(), "wrong key");
  loop.run_for(Seconds(60));
  EXPECT_EQ(check(false).connected_with(), kOldKey);
  EXPECT_TRUE(losses.empty());
}

TEST_F(ConnectionKeys, AConnectionOpensWithEitherKeyOfTheMember) {
  operate("migrate_to");
  of_member_ = {kNewKey, kOldKey};
  operate("migrate_from");
  loop.run_for(Seconds(1));
  EXPECT_EQ(results_.back(), "migrate_from 0");
  EXPECT_EQ(check(true).accepts(), kOldKey);
}

TEST_F(ConnectionKeys, DuringARenewalTheMonitorSucceedsAndOrdersWait) {
  begin_renewal();
  operate("monitor", 1000);
  start_app();
  loop.run_for(Seconds(1));
  EXPECT_EQ(results_.back(), "monitor 0");
  EXPECT_EQ(entry("last_0"), "start 0");
  EXPECT_EQ(check(false).connected_with(), kNewKey);
  EXPECT_TRUE(losses.empty() && answers.empty());
}

TEST_F(ConnectionKeys, OrdersOfAnEarlierViewDoNotRunAfterARenewal) {
  begin_renewal();
  start_app();
  connections_.on_view();
  loop.run_for(Seconds(1));
  EXPECT_TRUE(ran.empty());
}

TEST_F(ConnectionKeys, AStopDuringARenewalIsStillAnOrderlyOne) {
  begin_renewal();
  operate("stop");
  loop.run_for(Seconds(1));
  EXPECT_EQ(results_.back(), "stop 0");
  EXPECT_STREQ(state().attribute("left").value(), "true");
}

TEST_F(ConnectionKeys, AConnectionIsNotRenewedWhileAnActionRuns) {
  agent_takes = Seconds(5);
  start_app();
  begin_renewal();
  loop.run_for(Seconds(1));
  EXPECT_EQ(check(false).connected_with(), kOldKey);
}

TEST_F(ConnectionKeys, ANodeThatDiesDuringARenewalIsLost) {
  begin_renewal();
  cut = true;
  start_app();
  loop.run_for(Seconds(31));
  EXPECT_EQ(losses.size(), 1U);
  EXPECT_EQ(answers.size(), 1U);
  operate("monitor", 1000);
  loop.run_for(Milliseconds(1));
  EXPECT_EQ(results_.back(), "monitor 1");
}

TEST_F(ConnectionKeys, ANodeThatIsFencedDuringARenewalStaysFenced) {
  begin_renewal();
  ASSERT_TRUE(cib::apply(document, remote_fenced(document, "r1", 7, 1).value()));
  connections_.on_fencing();
  loop.run_for(Seconds(1));
  EXPECT_TRUE(is_fenced_remote(state()));
  EXPECT_EQ(losses.size(), 1U);
}

}  // namespace
}  // namespace systole::controller
