#include "controller/health/host_reports.h"

#include <gmock/gmock.h>

#include "controller/testing/cluster_fixture.h"

namespace systole::controller::health {
namespace {

class HostReportsTest : public ClusterTest {
 protected:
  struct Host {
    Host(HostReportsTest& test, const std::string& name)
        : timers(test.cluster->loop),
          reports({.clock = &test.cluster->loop, .timers = &timers}, Logger(), test.cluster->node(name),
                  [this, name](Extras extras, const Checked& done) {
                    ++checks;
                    if (hangs) return;
                    std::vector<Finding> seen = findings;
                    if (extras.secrets) seen.push_back({"secrets", "missing-secret", "pdu"});
                    seen.push_back({"resource", "not-running", "web"});
                    timers.after(Milliseconds(20), [done, seen] { done(seen); });
                  }) {}

    LifeTimers timers;
    HostReports reports;
    std::vector<Finding> findings;
    bool hangs = false;
    int checks = 0;
  };

  HostReportsTest() {
    start(3, false);
    for (const char* name : {"n1", "n2", "n3"}) hosts[name] = std::make_unique<Host>(*this, name);
    cluster->run_for(Seconds(2));
  }
  // "n1: KIND; n2:; "
  std::string known_to(const std::string& node) {
    std::string text;
    const ipc::Response response = hosts.at(node)->reports.shared();
    for (const ipc::HostReport& report : response.host_reports()) {
      text += report.node() + ":";
      for (const ipc::HostFinding& finding : report.findings()) text += " " + finding.kind();
      text += "; ";
    }
    return text;
  }

  std::map<std::string, std::unique_ptr<Host>> hosts;
};

TEST_F(HostReportsTest, AllMembersKnowAFindingAndSoonLearnOfItsEnd) {
  hosts["n2"]->findings = {{"disk", "disk-full", "/", "n2"}, {"ring", "no-membership", "", "n2"}};
  cluster->run_for(HostReports::kPeriod);
  for (const char* node : {"n1", "n2", "n3"})
    EXPECT_EQ(known_to(node), "n1: missing-secret; n2: disk-full; n3:; ");
  cluster->run_for(Seconds(600));
  EXPECT_LE(hosts["n3"]->checks, 22);
  hosts["n2"]->findings.clear();
  cluster->run_for(HostReports::kPauseWhileWrong + Seconds(1));
  EXPECT_EQ(known_to("n3"), "n1: missing-secret; n2:; n3:; ");
}

TEST_F(HostReportsTest, AHangingCheckLeavesItsLastReportToAge) {
  hosts["n2"]->hangs = true;
  cluster->run_for(Seconds(200));
  const ipc::Response response = hosts["n1"]->reports.shared();
  EXPECT_GT(response.host_reports(1).age_ms(), 200'000U);
  EXPECT_LT(response.host_reports(2).age_ms(), 33'000U);
}

TEST_F(HostReportsTest, AReportEndsWithItsDaemonAndANewcomerIsToldTheOthers) {
  hosts["n2"]->findings = hosts["n3"]->findings = {{"ports", "other", "5405/udp", "host", "", "", false}};
  cluster->run_for(HostReports::kPeriod);
  hosts["n3"]->timers.end();
  cluster->crash("n3");
  hosts.erase("n3");
  cluster->run_for(Seconds(15));
  EXPECT_EQ(known_to("n2"), "n1: missing-secret; n2: other; ");
  for (const auto& [name, host] : hosts) host->hangs = true;
  cluster->boot("n3");
  hosts["n3"] = std::make_unique<Host>(*this, "n3");
  cluster->run_for(Seconds(10));
  EXPECT_EQ(known_to("n3"), "n1: missing-secret; n2: other; n3:; ");
}

}  // namespace
}  // namespace systole::controller::health
