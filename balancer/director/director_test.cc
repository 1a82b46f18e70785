#include "balancer/director/director.h"

#include <gmock/gmock.h>

#include "balancer/config/load.h"
#include "balancer/config/memory_system.h"
#include "balancer/director/background.h"
#include "balancer/ipvs/fake_table.h"

namespace systole::balancer {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kWeb =
    "quiescent=yes\nvirtual=10.0.0.100:80\n\treal=10.0.0.1 gate 2\n\treal=10.0.0.2 gate 5\n";

Endpoint server(int host) { return *parse_endpoint(fmt::format("10.0.0.{}:80", host)); }

// Counts the changes after which the kernel would refuse a client.
class WatchedTable : public FakeTable {
 public:
  int refusing = 0, scheduler_changes = 0;  // During the latter it refuses them too.

  Result<void> edit_service(const ServiceId& id, const ServiceOptions& options) override {
    scheduler_changes += contents.at(id).options.scheduler != options.scheduler ? 1 : 0;
    return watched(id, FakeTable::edit_service(id, options));
  }
  Result<void> edit_destination(const ServiceId& id, const Destination& destination) override {
    return watched(id, FakeTable::edit_destination(id, destination));
  }
  Result<void> remove_destination(const ServiceId& id, const Endpoint& endpoint) override {
    return watched(id, FakeTable::remove_destination(id, endpoint));
  }

 private:
  Result<void> watched(const ServiceId& id, Result<void> done) {
    if (!done) return done;
    const auto& [options, destinations] = contents.at(id);
    const auto is_idle = [](const auto& entry) { return entry.second.weight == 0; };
    const bool hashes =
        options.scheduler == "dh" || (options.scheduler.ends_with('h') && options.scheduler_flags == 0);
    refusing +=
        std::ranges::all_of(destinations, is_idle) || (hashes && std::ranges::any_of(destinations, is_idle))
            ? 1
            : 0;
    return done;
  }
};

class DirectorTest : public testing::Test, public Checker, public Effects {
 protected:
  std::vector<CheckId> set(const std::vector<const Check*>& checks) override {
    std::vector<CheckId> result;
    running_checks = checks.size();
    result.reserve(checks.size());
    for (const Check* check : checks) result.push_back(ids.try_emplace(*check, ids.size()).first->second);
    return result;
  }
  int descriptor() const override { return -1; }
  void process() override {}
  Time now() override { return clock; }
  WallTime wall_time() override { return {}; }
  void run(const Command& command) override {
    commands.push_back(fmt::format("{}", fmt::join(command.words, " ")));
  }
  void mail(const Alerts&, const std::string& subject, const std::string&) override {
    subjects.push_back(subject);
  }
  void record(const std::string&, const std::string&) override {}

  void configure(const std::string& text, const std::string& drain = "", const std::string& evict = "") {
    MemorySystem system;
    system.files["/lb"] = text;
    ASSERT_TRUE(director->configure(
        load_parameters({{"configfile", "/lb"}, {"drain", drain}, {"evict", evict}}, system).value().config));
  }
  void report(int host, bool healthy, std::optional<int> weight = {}) {
    for (const auto& [check, id] : ids) {
      if (check.address == fmt::format("10.0.0.{}", host)) director->on_result(id, {healthy, "why", weight});
    }
    director->flush();
  }
  // "HOST=WEIGHT ..." of the first service.
  std::string weights() const {
    std::vector<std::string> entries;
    for (const auto& [endpoint, destination] : table.contents.begin()->second.destinations) {
      entries.push_back(fmt::format("{}={}", endpoint.address.bytes[3], destination.weight));
    }
    return fmt::format("{}", fmt::join(entries, " "));
  }
  void start_healthy(const std::string& text) {
    configure(text);
    report(1, true);
    report(2, true);
  }

  std::map<Check, CheckId> ids;
  std::size_t running_checks = 0;
  Time clock;
  std::vector<std::string> commands, subjects;
  std::string log;
  Logger logger{[this](Level, std::string_view, std::string_view line) { log.append(line) += '\n'; }, ""};
  WatchedTable table;
  std::optional<Director> director{std::in_place, table, *this, *this, logger};
};

TEST_F(DirectorTest, FailedServersAreQuiescedAndTheFallbackServes) {
  start_healthy(std::string(kWeb) + "\tfallback=127.0.0.9\n\tfallbackcommand=\"/f\"\n\tfailurecount=2\n");
  for (int i = 0; i < 2; ++i) director->inspect();
  EXPECT_EQ(weights(), "1=2 2=5");
  report(1, false);
  report(1, true);
  report(1, false);
  EXPECT_EQ(weights(), "1=2 2=5");
  for (const int host : {1, 2, 2}) report(host, false);
  EXPECT_EQ(weights(), "1=0 2=0 9=1");
  report(2, true);
  EXPECT_EQ(weights(), "1=0 2=5 9=0");
  EXPECT_THAT(commands, ElementsAre("/f start 10.0.0.100:80 tcp", "/f stop 10.0.0.100:80 tcp"));
}

TEST_F(DirectorTest, HealthSurvivesAReloadAndARestart) {
  start_healthy(std::string(kWeb) + "quiescent=no\n");
  report(1, false);
  const int changes = table.changes;
  const std::string changed = std::string(kWeb) + "quiescent=no\ncheckinterval=3\n";
  configure(changed);
  director.emplace(table, *this, *this, logger);
  configure(changed);
  EXPECT_EQ(weights(), "2=5");
  EXPECT_EQ(table.changes, changes);
}

TEST_F(DirectorTest, RepairsOnlyItsOwnServices) {
  const ServiceId foreign{Protocol::kMark, {}, 9};
  table.contents[foreign] = {};
  start_healthy(kWeb);
  director->inspect();
  EXPECT_THAT(log, Not(HasSubstr("Repaired")));
  const TableContents good = table.contents;
  auto& destinations = table.contents.begin()->second.destinations;
  destinations.begin()->second.weight = 77;
  destinations[*parse_endpoint("10.0.0.7:80")] = {};
  director->inspect();
  EXPECT_EQ(table.contents, good);
  EXPECT_THAT(
      log,
      HasSubstr("Repaired tcp 10.0.0.100:80 in the IPVS table: real server 10.0.0.1:80 had been changed"));
  table.contents.erase(table.contents.begin());
  report(2, false);
  EXPECT_EQ(weights(), "1=2 2=0");
  EXPECT_TRUE(table.contents.contains(foreign));
}

TEST_F(DirectorTest, DrainAndMaintenance) {
  const std::string text = std::string(kWeb) + "quiescent=no\n";
  start_healthy(text);
  configure(text, "10.0.0.2");
  EXPECT_EQ(weights(), "1=2 2=0");
  EXPECT_THAT(director->status({}), HasSubstr(R"("state":"drained")"));
  configure(text);
  director->set_maintenance({*parse_endpoint("10.0.0.1:80")});
  report(1, true);
  EXPECT_EQ(weights(), "2=5");
  director->set_maintenance({});
  director->flush();
  EXPECT_EQ(weights(), "1=2 2=5");
}

TEST_F(DirectorTest, NoStepOfADrainLeavesATableThatRefusesClients) {
  for (const char* scheduler : {"wrr", "sh", "mh", "dh"}) {
    const std::string text = fmt::format("{}\tscheduler={}\n", kWeb, scheduler);
    start_healthy(text);
    const TableContents whole = table.contents;
    table.refusing = table.scheduler_changes = 0;
    for (const char* drained : {"10.0.0.1", "10.0.0.2", "10.0.0.1", ""}) configure(text, drained);
    report(1, false);
    report(1, true);
    EXPECT_EQ(table.refusing, 0) << scheduler;
    EXPECT_EQ(table.scheduler_changes, scheduler == std::string("dh") ? 4 : 0);
    EXPECT_EQ(table.contents, whole) << scheduler;
  }
}

TEST_F(DirectorTest, ARemovedServerServesUntilItsSuccessorIsCheckedAndStaysUntilItIsIdle) {
  start_healthy(std::string(kWeb) + "\tfallback=127.0.0.9\n");
  report(1, false);
  director->inspect();
  director->inspect();
  table.busy[server(2)].active = 1;
  configure("virtual=10.0.0.100:80\n\treal=10.0.0.3 gate\n\tfallback=127.0.0.9\n\tfallbackcommand=\"/f\"\n");
  director->inspect();
  EXPECT_EQ(weights(), "2=5");
  report(3, true);
  for (int i = 0; i < 3; ++i) director->inspect();
  EXPECT_EQ(weights(), "2=0 3=1");
  table.busy.clear();
  director->inspect();
  EXPECT_EQ(weights(), "2=0 3=1");
  director->inspect();
  EXPECT_EQ(weights(), "3=1");
  EXPECT_THAT(commands, ElementsAre());
  EXPECT_THAT(log, Not(HasSubstr("Repaired")));
}

TEST_F(DirectorTest, AServerThatReturnsAndAFallbackThatLeavesKeepTheirConnections) {
  const std::string one = "virtual=10.0.0.100:80\n\tfallback=10.0.0.9\n\treal=10.0.0.1 gate\n",
                    both = one + "\treal=10.0.0.2 gate\n";
  start_healthy(both);
  table.busy[server(2)].active = table.busy[server(9)].active = 1;
  configure("checkinterval=7\n" + both);  // The server returns with another check than it left with.
  configure(one);
  configure(both);
  for (int i = 0; i < 3; ++i) director->inspect();
  EXPECT_EQ(weights(), "1=1 2=0 9=0");
  configure(both, "10.0.0.1");
  EXPECT_EQ(weights(), "1=0 2=0 9=1");
  configure(both);
  table.busy.clear();
  EXPECT_EQ(weights(), "1=1 2=0 9=0");
  for (int i = 0; i < 2; ++i) director->inspect();
  EXPECT_EQ(weights(), "1=1 2=0");
}

TEST_F(DirectorTest, ARemovedServerThatStaysBusyLeavesInTheEnd) {
  start_healthy(kWeb);
  table.busy[server(2)].active = 1;
  configure("virtual=10.0.0.100:80\n\treal=10.0.0.1 gate\n");
  director->inspect();
  clock += Pool::kLongestLeave;
  director->inspect();
  EXPECT_EQ(weights(), "1=1");
}

TEST_F(DirectorTest, ARemovedServerIsCheckedUntilItHasLeft) {
  const std::string both = std::string(kWeb) + "\tfailurecount=2\n\tprotocol=udp\n",
                    one = "virtual=10.0.0.100:80\n\treal=10.0.0.1 gate\n\tprotocol=udp\n";
  start_healthy(both);
  table.busy[server(2)].active = 1;
  configure(one);
  configure(both);
  EXPECT_EQ(weights(), "1=2 2=5");
  for (int i = 0; i < 2; ++i) configure(one);
  report(2, false);
  EXPECT_EQ(weights(), "1=1 2=0");
  report(2, false);
  EXPECT_EQ(weights(), "1=1");
  director->inspect();
  EXPECT_EQ(running_checks, 1U);
}

TEST_F(DirectorTest, TheFallbackReplacesARemovedServerThatFailsBeforeItsSuccessorIsChecked) {
  start_healthy("virtual=10.0.0.100:80\n\treal=10.0.0.2 gate\n");
  configure("virtual=10.0.0.100:80\n\treal=10.0.0.3 gate\n\tfallback=127.0.0.9\n");
  EXPECT_EQ(weights(), "2=1");
  report(2, false);
  EXPECT_EQ(weights(), "2=0 9=1");
}

TEST_F(DirectorTest, ARemovedServerThatStopsListeningCompletesItsTcpConnections) {
  start_healthy(kWeb);
  table.busy[server(2)].active = 1;
  configure("virtual=10.0.0.100:80\n\treal=10.0.0.1 gate\n");
  report(2, false);
  for (int i = 0; i < 3; ++i) director->inspect();
  EXPECT_EQ(weights(), "1=1 2=0");
  table.busy[server(2)].active = 0;
  for (int i = 0; i < 2; ++i) director->inspect();
  EXPECT_EQ(weights(), "1=1");
}

TEST_F(DirectorTest, UnderAMarkARemovedServerThatFailsStaysOnlyIfItIsQuiescent) {
  for (const auto& [quiescent, left] : {std::pair("no", "1=1"), std::pair("yes", "1=1 2=0")}) {
    const std::string one = fmt::format(
        "quiescent={}\nvirtual=7\n\tprotocol=fwm\n\tchecktype=connect\n\treal=10.0.0.1:80 masq\n", quiescent);
    start_healthy(one + "\treal=10.0.0.2:80 masq\n");
    configure(one);
    EXPECT_EQ(weights(), "1=1 2=0");
    report(2, false);
    EXPECT_EQ(weights(), left);
  }
}

TEST_F(DirectorTest, AnEvictedServerLeavesAUdpServiceIfAnotherCanServe) {
  const std::string text = std::string(kWeb) + "\tprotocol=udp\n";
  start_healthy(text);
  configure(text, "10.0.0.1");
  EXPECT_EQ(weights(), "1=0 2=5");
  configure(text, "", "10.0.0.1");
  EXPECT_EQ(weights(), "2=5");
  configure(text, "10.0.0.1", "10.0.0.2");
  EXPECT_EQ(weights(), "1=0 2=0");
  configure("virtual=10.0.0.100:80\n\treal=10.0.0.1 gate\n\tprotocol=udp\n", "", "10.0.0.2");
  EXPECT_EQ(weights(), "1=1");
}

TEST_F(DirectorTest, TemplatesExpireOnlyWhileAFailedOrEvictedServerHasSome) {
  const std::string text = std::string(kWeb) + "\tpersistent=600\n";
  start_healthy(text);
  table.busy[server(1)].persistent = 2;
  configure(text, "10.0.0.1");
  report(2, false);
  EXPECT_FALSE(director->must_expire_templates());
  report(1, false);
  EXPECT_TRUE(director->must_expire_templates());
  report(1, true);
  EXPECT_FALSE(director->must_expire_templates());
  configure(text, "", "10.0.0.1");
  EXPECT_TRUE(director->must_expire_templates());
  table.busy.clear();
  EXPECT_FALSE(director->must_expire_templates());
}

TEST_F(DirectorTest, AStandbyThatIsARealServerDeliversLocally) {
  const Address own = server(1).address, shared = server(100).address;
  const auto weights_with = [&](HostAddresses addresses) {
    director->set_addresses(std::move(addresses));
    director->flush();
    return weights();
  };
  start_healthy("virtual=10.0.0.100:80\n\treal=10.0.0.1 gate 2\n\treal=10.0.0.2 gate 5\n");
  EXPECT_EQ(weights_with({{own}, {server(200).address}}), "1=2 2=5");
  EXPECT_EQ(weights_with({{}, {shared}}), "1=2 2=5");
  EXPECT_EQ(weights_with({{own}, {shared}}), "1=2 2=0");
  EXPECT_THAT(director->status({}), HasSubstr(R"("has_address":false)"));
  report(1, false);  // The active director decides that.
  EXPECT_EQ(weights(), "1=2 2=0");
  EXPECT_EQ(weights_with({{own, shared}, {shared}}), "2=5");
  EXPECT_THAT(director->status({}), HasSubstr(R"("has_address":true)"));
  table.contents.clear();
  start_healthy("virtual=7\n\treal=10.0.0.1:80 gate 2\n\treal=10.0.0.2:80 gate 5\n\tservice=http\n");
  EXPECT_EQ(weights_with({{own}, {shared}}), "1=2 2=5");  // Nothing says that this address gets the mark.
}

TEST_F(DirectorTest, AHostThatOnlyServesSendsNoConnections) {
  const Address own = server(1).address, shared = server(100).address, other = server(101).address;
  const auto sends_with = [&](HostAddresses addresses) {
    director->set_addresses(std::move(addresses));
    director->inspect();
    EXPECT_TRUE(director->must_send_connections());  // What the kernel has queued is still sent.
    clock += Seconds(5);
    return director->must_send_connections();
  };
  start_healthy("virtual=10.0.0.100:80\n\treal=10.0.0.1 gate 2\n\treal=10.0.0.2 gate 5\n");
  director->set_addresses({{own}, {shared}});
  director->flush();
  EXPECT_FALSE(director->must_send_connections());
  EXPECT_TRUE(sends_with({{own}, {}}));
  EXPECT_FALSE(sends_with({{own}, {shared}}));
  EXPECT_TRUE(sends_with({{own, shared}, {shared}}));
  table.contents[{Protocol::kTcp, {other, 80}}] = {};  // Another director's.
  EXPECT_TRUE(sends_with({{own, other}, {shared}}));
  configure("# Only connection sync.\n");
  EXPECT_FALSE(sends_with({{own}, {shared}}));
}

// As ldirectord 4.12 does.
TEST_F(DirectorTest, AHealthyServerOfWeightZeroKeepsTheFallbackOff) {
  start_healthy("virtual=10.0.0.100:80\n\treal=10.0.0.1 gate 0\n\tfallback=10.0.0.9\n");
  for (int i = 0; i < 2; ++i) director->inspect();
  EXPECT_EQ(weights(), "1=0");
  report(1, false);
  EXPECT_EQ(weights(), "9=1");
}

TEST_F(DirectorTest, PanicKeepsTheTable) {
  start_healthy(std::string(kWeb) + "\tpanicthreshold=50\n");
  report(1, false);
  EXPECT_EQ(weights(), "1=0 2=5");
  report(2, false);
  EXPECT_EQ(weights(), "1=2 2=5");
  report(1, true);
  EXPECT_EQ(weights(), "1=2 2=0");
}

TEST_F(DirectorTest, QuorumFollowsDynamicWeightsWithHysteresis) {
  configure(
      "virtual_server 10.0.0.100 80 {\nquorum 5\nhysteresis 1\nquorum_down /down\nquorum_up /up\n"
      "sorry_server 10.0.0.9\nreal_server 10.0.0.1 {\nweight 6\nTCP_CHECK\n}\n}");
  for (const auto& [weight, expected] : {std::pair(4, "1=4"), {3, "9=1"}, {5, "9=1"}, {6, "1=6"}}) {
    report(1, true, weight);
    for (int i = 0; i < 2; ++i) director->inspect();  // A fallback that is idle leaves.
    EXPECT_EQ(weights(), expected);
  }
  EXPECT_THAT(commands, ElementsAre("/up", "/down", "/up"));
}

TEST_F(DirectorTest, AlertsFollowThePhaseAndRepeat) {
  start_healthy(std::string("emailalert=a@example.org\nemailalertstatus=running\nemailalertfreq=60\n") +
                kWeb);
  report(1, false);
  report(1, false);
  director->inspect();
  clock += Seconds(60);
  director->inspect();
  EXPECT_THAT(subjects,
              ElementsAre("Real server 10.0.0.1:80 of tcp 10.0.0.100:80 is down", HasSubstr("still down")));
}

TEST(DirectorMail, TextCannotAddAHeader) {
  const std::string message = compose_mail({{"a@example.org\nBcc: x"}, "me\r\nBcc: y"}, "s\nBcc: z", "body");
  EXPECT_THAT(message, Not(HasSubstr("\nBcc")));
  EXPECT_THAT(message, HasSubstr("\n\nbody\n"));
}

}  // namespace
}  // namespace systole::balancer
