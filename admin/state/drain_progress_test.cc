#include "admin/state/drain_progress.h"

#include <gmock/gmock.h>

namespace systole::crm {
namespace {

DirectorReport director_report(std::string node, const nlohmann::json& has_address, const char* state,
                               int active, const char* service = "tcp 10.0.0.100:80") {
  const nlohmann::json server{{"address", "10.0.0.1"},
                              {"port", 80},
                              {"state", state},
                              {"active_connections", active},
                              {"inactive_connections", 7},
                              {"persistent_clients", 2}};
  const nlohmann::json entry{
      {"service", service}, {"has_address", has_address}, {"servers", nlohmann::json::array({server})}};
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
  EXPECT_EQ(progress_of(reports, false), (DrainProgress{.persistent_clients = 2}));
  EXPECT_TRUE(progress_of(reports, false, "10.0.0.1:81").idle());
}

TEST(DrainProgress, WithoutAKnownAddressAllDirectorsCount) {
  EXPECT_EQ(
      progress_of({director_report("n1", nullptr, "up", 0), director_report("n2", nullptr, "drained", 3)}),
      (DrainProgress{.pending = {"n1"}, .connections = 3}));
}

TEST(DrainProgress, ASilentDirectorMayBeTheActiveOne) {
  const DirectorReport silent{"n2", fail(Errc::kTimeout, "no answer")};
  EXPECT_THAT(progress_of({director_report("n1", false, "drained", 0), silent}).unknown,
              testing::ElementsAre("n2: no answer"));
  EXPECT_TRUE(progress_of({director_report("n1", true, "drained", 0), silent}).idle());
}

TEST(DrainProgress, UdpFlowsAreConnections) {
  EXPECT_EQ(progress_of({director_report("n1", true, "drained", 0, "udp 10.0.0.100:80")}).connections, 7);
}

}  // namespace
}  // namespace systole::crm
