#include "balancer/checks/checker.h"

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/resource.h>

#include <filesystem>

#include "balancer/checks/pattern.h"

namespace systole::balancer {
namespace {

class CheckerTest : public testing::Test {
 protected:
  template <typename Condition>
  void run_until(Condition done) {
    for (int round = 0; !done(); ++round) {
      ASSERT_LT(round, 10'000);
      pollfd ready{checker_->descriptor(), POLLIN, 0};
      ASSERT_EQ(::poll(&ready, 1, 60'000), 1);
      checker_->process();
    }
  }

  std::vector<std::pair<CheckId, CheckResult>> results_;
  std::string log_;
  std::unique_ptr<Checker> checker_ = *Checker::create(
      Logger([this](Level, std::string_view, std::string_view text) { log_ += text; }, "checks"),
      [this](CheckId id, const CheckResult& result) { results_.emplace_back(id, result); });
};

TEST_F(CheckerTest, EqualChecksShareAnIdThatSurvivesAChangeOfTheSet) {
  const Check on{.kind = CheckKind::kOn}, same{.kind = CheckKind::kOn}, off{.kind = CheckKind::kOff};
  const auto first = checker_->set({&on, &off, &same});
  EXPECT_EQ(first[0], first[2]);
  EXPECT_NE(first[0], first[1]);
  EXPECT_EQ(checker_->set({&off})[0], first[1]);
  run_until([&] { return !results_.empty(); });
  EXPECT_EQ(results_[0].first, first[1]);
  EXPECT_FALSE(results_[0].second.healthy);
}

TEST_F(CheckerTest, AFailureIsRetriedOnlyWhileTheServerCountsAsHealthy) {
  const auto path = std::filesystem::temp_directory_path() / fmt::format("checker-test-{}", ::getpid());
  const Check check{.kind = CheckKind::kExternal,
                    .interval = Milliseconds(10),
                    .timeout = Seconds(60),
                    .retries = 2,
                    .external = {{"sh", "-c", "echo >>\"$0\"; wc -l <\"$0\"; exit 1", path.string()}}};
  checker_->set({&check});
  run_until([&] { return results_.size() == 2; });
  checker_->set({});
  std::filesystem::remove(path);
  EXPECT_EQ(results_[0].second.reason, "Exit status 1: 3");
  EXPECT_EQ(results_[1].second.reason, "Exit status 1: 4");
}

TEST_F(CheckerTest, AProgramOfAnotherUserHasOnlyItsGroup) {
  if (::geteuid() != 0) GTEST_SKIP() << "it needs root";
  const Check check{.kind = CheckKind::kExternal,
                    .timeout = Seconds(60),
                    .external = {.arguments = {"sh", "-c", "echo $(id -un; grep Groups /proc/self/status)"},
                                 .user = "nobody",
                                 .group = "root"}};
  checker_->set({&check});
  run_until([&] { return !results_.empty(); });
  EXPECT_EQ(results_[0].second.reason, "Exit status 0: nobody Groups: 0");
}

TEST_F(CheckerTest, AShortageOfDescriptorsIsNotAFailureOfTheServer) {
  const Check check{.kind = CheckKind::kExternal,
                    .interval = Milliseconds(10),
                    .timeout = Seconds(60),
                    .external = {{"true"}}};
  checker_->set({&check});
  run_until(
      [&] { return !results_.empty(); });  // The sanitizers need descriptors when they first see a type.
  rlimit before{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &before), 0);
  const int lowest_free = ::dup(0);
  ::close(lowest_free);
  const rlimit few{static_cast<rlim_t>(lowest_free) + 3, before.rlim_max};  // The check needs four.
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &few), 0);
  run_until([&] { return !log_.empty() || results_.size() > 1; });
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &before), 0);
  EXPECT_EQ(results_.size(), 1U);
  EXPECT_NE(log_.find("Too many open files"), std::string::npos);
  run_until([&] { return results_.size() > 1; });
  EXPECT_TRUE(results_[1].second.healthy);
}

TEST_F(CheckerTest, ACheckThatCannotWorkIsNeverHealthy) {
  const Check oracle{.kind = CheckKind::kOracle};
  EXPECT_FALSE(validate_check({.kind = CheckKind::kSimpleTcp, .receive = "("}));
  checker_->set({&oracle});
  run_until([&] { return !results_.empty(); });
  EXPECT_FALSE(results_[0].second.healthy);
  EXPECT_NE(results_[0].second.reason.find("oracle"), std::string::npos);
}

TEST(Search, FindsTheSameWhereverTheTextIsCut) {
  const std::vector<std::pair<std::string, bool>> cases = {{"needle", true},       {"(?<=x )needle\\b", true},
                                                           {"^needle", false},     {"needle$", false},
                                                           {"\\bneedl\\b", false}, {"y$", true},
                                                           {"^y", false}};
  const std::string text = fmt::format("{:x<40000} needle {:y<40000}", "", "");
  for (const auto& [expression, expected] : cases) {
    for (std::size_t cut = 39'998; cut < 40'011; ++cut) {
      checks::Search search(*checks::compile_pattern(expression));
      search.feed(std::string_view(text).substr(0, cut));
      search.feed(std::string_view(text).substr(cut));
      EXPECT_EQ(search.found(), expected) << expression << " cut at " << cut;
    }
  }
}

}  // namespace
}  // namespace systole::balancer
