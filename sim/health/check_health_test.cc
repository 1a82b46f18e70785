// The checkers of health notice a product that lies.
#include "sim/health/check_health.h"

#include <gtest/gtest.h>

namespace systole::sim {
namespace {

using Finding = cli::Finding;

// One of this seed's services can run nowhere for 13 minutes.
std::string violation_with(const Distortion& distortion) {
  SeedOptions options;
  judge_health(options, distortion);
  return run_seed(418200915, options).violation;
}

TEST(HealthCheckers, TheProductPasses) { EXPECT_EQ(violation_with({}), ""); }

TEST(HealthCheckers, AnOutageThatIsNotReportedIsNoticed) {
  const auto hide = [](cli::Findings& findings) {
    std::erase_if(findings, [](const Finding& each) { return each.kind == Finding::Kind::kNotRunning; });
  };
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "H1", violation_with({.of_findings = hide}));
}

TEST(HealthCheckers, AFindingThatStaysIsNoticed) {
  const auto invent = [](cli::Findings& findings) {
    findings.push_back({Finding::Grade::kWrong, "links", "it is down", "", Finding::Kind::kLinkDown});
  };
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "H2", violation_with({.of_findings = invent}));
}

TEST(HealthCheckers, ASickNodeThatIsNotReportedIsNoticed) {
  const auto checker_with = [](const Distortion& distortion) {
    SeedOptions options;
    options.profile = Profile::kSick;
    judge_health(options, distortion);
    return run_seed(840061424, options).checker();  // One of three disks fails for 88 s.
  };
  const auto hide = [](cli::Findings& findings) {
    std::erase_if(findings, [](const Finding& each) { return each.kind == Finding::Kind::kNodeSick; });
  };
  EXPECT_EQ(checker_with({}), "");
  EXPECT_EQ(checker_with({.of_findings = hide}), "H4 sick nodes");
  EXPECT_EQ(checker_with({.loses = [](const HealthAlert&) { return true; }}), "H4 sick nodes");
}

TEST(HealthCheckers, AMissingEndIsNoticed) {
  const auto ends = [](const HealthAlert& alert) { return !alert.begins; };
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "H3", violation_with({.loses = ends}));
}

}  // namespace
}  // namespace systole::sim
