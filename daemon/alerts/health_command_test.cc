#include "daemon/alerts/health_command.h"

#include <gmock/gmock.h>

#include "controller/testing/test_ports.h"

namespace systole::daemon {
namespace {

class HealthCommandTest : public testing::Test, Processes {
 protected:
  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override {
    last_argument = spec.argv.back();
    end = std::move(done);
    return 1;
  }
  void kill(Id, int signal) override { end({.end = ProcessResult::End::kKilledByUs, .code = signal}); }

  void check(controller::health::Extras extras = {}) {
    command.check(extras, [this](Result<std::vector<controller::health::Finding>> found) {
      answer = std::move(found);
    });
  }
  std::string failure_of(const ProcessResult& result) {
    check();
    end(result);
    return answer ? "" : answer.error().message;
  }

  controller::TestLoop loop;
  HealthCommand command{loop, *this, {}, "n1", [] { return std::map<std::string, std::string>(); }};
  std::string last_argument;
  std::function<void(ProcessResult)> end;
  Result<std::vector<controller::health::Finding>> answer;
};

TEST_F(HealthCommandTest, ReadsWhatIsNotWell) {
  check({.host = true});
  EXPECT_EQ(last_argument, "--skip=failover,cluster,others,secrets");
  end({.code = 1, .output = R"({"findings":[{"grade":"ok"},
    {"grade":"wrong","area":"disk","kind":"disk-full","object":"/","text":"t","remedy":"r","scope":"host","since":null,"follows":""},
    {"grade":"note","area":"resource","kind":"no-primary","object":"db","text":"","remedy":"","scope":"cluster","since":5,"follows":"a/b/c"}]})"});
  ASSERT_EQ(answer.value().size(), 2U);
  EXPECT_EQ(answer->at(0).subject(), "n1/disk/disk-full//");
  EXPECT_TRUE(answer->at(0).wrong && !answer->at(0).since);
  EXPECT_EQ(answer->at(1).subject(), "/outage/db");
  EXPECT_EQ(answer->at(1).follows, "a/b/c");
  EXPECT_TRUE(!answer->at(1).wrong && answer->at(1).since == WallTime(Seconds(5)));
}

TEST_F(HealthCommandTest, NoFailureLooksLikeGoodHealth) {
  using testing::HasSubstr;
  const std::string none = R"({"findings":[]})";
  EXPECT_EQ(failure_of({.output = none}), "");
  EXPECT_THAT(failure_of({.code = 1, .errors = "no socket\n"}), HasSubstr("exited with status 1: no socket"));
  EXPECT_THAT(failure_of({.end = ProcessResult::End::kSignalled, .code = 11, .output = none}),
              HasSubstr("signal 11"));
  EXPECT_THAT(failure_of({.output = none, .output_truncated = true}), HasSubstr("more than 1 MiB"));
  for (const char* output : {"", "{}", R"({"findings":null})", R"({"findings":[{"grade":"wrong"}]})"})
    EXPECT_THAT(failure_of({.output = output}), HasSubstr("no list of findings")) << output;
  check();
  loop.run_for(HealthCommand::kTimeout);
  EXPECT_THAT(answer.error().message, HasSubstr("was killed after its timeout of 60000 ms"));
}

}  // namespace
}  // namespace systole::daemon
