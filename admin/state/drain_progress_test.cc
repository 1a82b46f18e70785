#include "admin/state/drain_progress.h"

#include <gmock/gmock.h>

namespace systole::crm {
namespace {

DirectorReport director_report(std::string node, const nlohmann::json& has_address, const char* state,
                               int open, bool evicted = true) {
  const nlohmann::json server{
      {"address", "10.0.0.1"},    {"port", 80},         {"state", state},         {"active_connections", 0},
      {"open_connections", open}, {"evicted", evicted}, {"persistent_clients", 2}};
  const nlohmann::json entry{{"service", "udp 10.0.0.100:80"},
                             {"has_address", has_address},
                             {"servers", nlohmann::json::array({server})}};
  return {std::move(node), nlohmann::json{{"services", nlohmann::json::array({entry})}}};
}

DrainProgress progress_of(const DirectorReports& reports, bool evicted = true,
                          const char* server = "10.0.0.1") {
  DrainProgress progress;
  progress.add(reports, *balancer::parse_endpoint(server), evicted);
  return progress;
}

TEST(DrainProgress, OnlyTheDirectorWithTheAddressCounts) {
  const DirectorReports reports{director_report("n1", false, "up", 9),
                                director_report("n2", true, "drained", 0)};
  EXPECT_TRUE(progress_of(reports).idle());
  EXPECT_EQ(progress_of(reports, false).persistent_clients, 2);
  EXPECT_FALSE(progress_of(reports, false, "10.0.0.1:81").found);
}

TEST(DrainProgress, WithoutAKnownAddressAllDirectorsCount) {
  const auto progress =
      progress_of({director_report("n1", nullptr, "up", 0), director_report("n2", nullptr, "drained", 3)});
  EXPECT_THAT(progress.pending, testing::ElementsAre("n1"));
  EXPECT_EQ(progress.connections, 3);
}

TEST(DrainProgress, TheProtocolTellsUdpFlows) {
  DirectorReport report = director_report("n1", true, "drained", 3);
  nlohmann::json& service = (*report.status)["services"][0];
  service["protocol"] = "tcp";
  EXPECT_FALSE(progress_of({report}).has_udp_flows);
  service["protocol"] = "udp";
  service["service"] = "dns";
  EXPECT_TRUE(progress_of({report}).has_udp_flows);
}

TEST(DrainProgress, ASilentDirectorMayBeTheActiveOne) {
  const DirectorReport silent{"n2", fail(Errc::kTimeout, "no answer")};
  EXPECT_THAT(progress_of({director_report("n1", false, "drained", 0), silent}).unknown,
              testing::ElementsAre("n2: no answer"));
  EXPECT_TRUE(progress_of({director_report("n1", true, "drained", 0), silent}).idle());
}

TEST(DrainProgress, AFallbackThatServesIsNotIdle) {
  DirectorReport report = director_report("n1", true, "fallback", 0);
  EXPECT_TRUE(progress_of({report}).idle());
  (*report.status)["services"][0]["servers"][0]["weight"] = 1;
  EXPECT_FALSE(progress_of({report}).idle());
}

TEST(DrainProgress, AnEvictionIsPendingUntilTheDirectorReportsIt) {
  EXPECT_THAT(progress_of({director_report("n1", true, "drained", 0, false)}).pending,
              testing::ElementsAre("n1"));
}

TEST(DrainProgress, ARemovedServerThatStillHasItsWeightIsNotIdle) {
  DirectorReport report = director_report("n1", true, "drained", 0);
  (*report.status)["services"][0]["servers"][0]["weight"] = 1;
  EXPECT_THAT(progress_of({report}).pending, testing::ElementsAre("n1"));
}

TEST(ReturnWatch, TheActiveDirectorMustHaveTheServerUp) {
  const auto obstacles = [](const DirectorReports& reports) {
    return ReturnWatch(*balancer::parse_endpoint("10.0.0.1")).obstacles(reports);
  };
  const DirectorReport standby = director_report("n1", false, "up", 0);
  EXPECT_THAT(obstacles({director_report("n1", false, "down", 0), director_report("n2", true, "up", 0)}),
              testing::IsEmpty());
  for (const char* state : {"drained", "down", "unknown", "maintenance"})
    EXPECT_THAT(obstacles({standby, director_report("n2", true, state, 0)}),
                testing::ElementsAre(testing::HasSubstr("on n2")));
  EXPECT_THAT(obstacles({standby, {"n2", fail(Errc::kTimeout, "no answer")}}),
              testing::ElementsAre("n2: no answer"));
}

TEST(ReturnWatch, OnlyANewCheckThatPassesCounts) {
  ReturnWatch watch(*balancer::parse_endpoint("10.0.0.1"));
  const auto is_back = [&](int checked, bool healthy) {
    DirectorReport report = director_report("n1", true, "up", 0);
    (*report.status)["services"][0]["servers"][0].update({{"checked", checked}, {"healthy", healthy}});
    return watch.obstacles({report}).empty();
  };
  EXPECT_FALSE(is_back(100, true));
  EXPECT_FALSE(is_back(100, true));
  EXPECT_FALSE(is_back(105, false));
  EXPECT_TRUE(is_back(110, true));
}

}  // namespace
}  // namespace systole::crm
