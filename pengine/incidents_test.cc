// Clusters for which a plan once did harm (tests/inputs/scheduler). Each file begins with a comment that says
// what must happen, followed by the line "Plan:" and the summary of the right plan.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "pengine/analysis/simulate.h"
#include "places.h"

namespace systole::pengine {
namespace {

const std::filesystem::path kIncidents = SYSTOLE_SOURCE_DIR "/tests/inputs/scheduler";

std::vector<std::string> incident_names() {
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(kIncidents))
    names.push_back(entry.path().stem());
  std::ranges::sort(names);
  return names;
}

std::string single_spaced(const std::string& text) {
  std::istringstream words(text);
  std::string out;
  for (std::string word; words >> word;) out += (out.empty() ? "" : " ") + word;
  return out;
}

std::vector<std::string> expected_summary(const std::string& xml) {
  std::istringstream lines(xml);
  std::vector<std::string> summary;
  std::string line;
  while (std::getline(lines, line) && line != "Plan:") {
  }
  EXPECT_EQ(line, "Plan:");
  while (std::getline(lines, line) && line != "-->") summary.push_back(single_spaced(line));
  return summary;
}

class Incident : public testing::TestWithParam<std::string> {};

TEST_P(Incident, OnePlanGivesTheRightResult) {
  std::ostringstream text;
  text << std::ifstream(kIncidents / (GetParam() + ".xml")).rdbuf();
  const auto document = cib::Document::parse(text.str());
  ASSERT_TRUE(document);
  const Plan plan = schedule(*document, {.verify_constraints = true});
  std::vector<std::string> summary;
  summary.reserve(plan.decisions.size());
  for (const Decision& decision : plan.decisions) summary.push_back(single_spaced(decision.text));
  EXPECT_EQ(summary, expected_summary(text.str()));
  for (const Violation& violation : plan.violations) ADD_FAILURE() << violation.text;

  const Simulation done = simulate(*document, plan, {});
  ASSERT_TRUE(done.complete);
  for (const Decision& decision : schedule(done.after).decisions)
    EXPECT_TRUE(decision.blocked || decision.resource == "fence")
        << "The next plan has work: " << decision.text;
}

INSTANTIATE_TEST_SUITE_P(Files, Incident, testing::ValuesIn(incident_names()), [](const auto& each) {
  std::string name = each.param;
  std::ranges::replace(name, '-', '_');
  return name;
});

}  // namespace
}  // namespace systole::pengine
