#include "balancer/config/resource_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace systole::balancer {
namespace {

Result<Check> check_of(const std::string& url, const HealthCheckOptions& suffixes = {}) {
  HealthCheckOptions options{{"health-check", url}};
  for (const auto& [suffix, value] : suffixes) options["health-check-" + suffix] = value;
  return read_resource_check(options).transform([](const ResourceCheck& read) { return read.check; });
}

TEST(ResourceCheck, ReadsAnHttpUrl) {
  const Check check =
      *check_of("HTTPS://[::1]:8443/a%20b?c=d", {{"status", "200 401-403"}, {"timeout", "2s"}});
  EXPECT_EQ(check.kind, CheckKind::kHttp);
  EXPECT_TRUE(check.tls);
  EXPECT_EQ(check.address, "::1");
  EXPECT_EQ(check.port, 8443);
  EXPECT_EQ(check.timeout, Seconds(2));
  ASSERT_EQ(check.http.urls.size(), 1U);
  EXPECT_EQ(check.http.urls[0].path, "/a%20b?c=d");
  EXPECT_THAT(check.http.urls[0].status_codes,
              testing::ElementsAre(std::pair(200, 200), std::pair(401, 403)));
}

TEST(ResourceCheck, SendsTheHostThatABrowserWouldUnlessAnotherIsGiven) {
  EXPECT_EQ(check_of("http://localhost")->http.urls[0].virtualhost, "localhost");
  EXPECT_EQ(check_of("http://localhost:81")->http.urls[0].virtualhost, "localhost:81");
  EXPECT_EQ(check_of("http://localhost", {{"host", "shop.example"}})->http.urls[0].virtualhost,
            "shop.example");
  EXPECT_EQ(check_of("http://localhost")->http.urls[0].path, "/");
}

TEST(ResourceCheck, ReadsADatabaseUrl) {
  const Check check = *check_of("postgresql://me%40there@127.0.0.1/my%20shop", {{"password", "a b"}});
  EXPECT_EQ(check.kind, CheckKind::kPgsql);
  EXPECT_EQ(check.port, 5432);
  EXPECT_EQ(check.login, "me@there");
  EXPECT_EQ(check.password, "a b");
  EXPECT_EQ(check.database, "my shop");
  EXPECT_EQ(check.request, "SELECT 1");
}

TEST(ResourceCheck, ATcpCheckOnlyConnectsUnlessItHasADialogue) {
  EXPECT_EQ(check_of("tcp://127.0.0.1:6379")->kind, CheckKind::kConnect);
  const Check check = *check_of("tcp://127.0.0.1:6379/", {{"request", "PING\\n"}, {"expect", "PONG"}});
  EXPECT_EQ(check.kind, CheckKind::kSimpleTcp);
  EXPECT_EQ(check.request, "PING\\n");
  EXPECT_EQ(check.receive, "PONG");
}

TEST(ResourceCheck, RefusesWhatItWouldIgnoreOrMisread) {
  const std::vector<std::tuple<std::string, HealthCheckOptions, std::string>> cases{
      {"127.0.0.1:80", {}, "not a URL"},
      {"gopher://host", {}, "use one of http, https, tcp"},
      {"http://host/a b", {}, "blanks"},
      {"http:///x", {}, "no host"},
      {"tcp://host", {}, "needs a port"},
      {"http://host:65536", {}, "needs a port"},
      {"tcp://host:1/x", {}, "takes no path"},
      {"smtp://me@host", {}, "does not log in"},
      {"http://host", {{"password", "hunter2"}}, "needs a user"},
      {"radius://me@host", {{"password", "hunter2"}}, "needs the shared secret"},
      {"radius://host", {{"secret", "hunter2"}}, "needs a user"},
      {"http://host", {{"secret", "hunter2"}}, "health-check-secret has no effect on the check http"},
      {"http://host", {{"role", "Unpromoted"}}, "write Promoted"},
      {"http://host", {{"strict", "perhaps"}}, "write true or false"},
      {"mysql://me:hunter2@host", {}, "must not have a password"},
      {"mysql://me:hunter2/3@host", {}, "needs a port"},
      {"mysql://host", {}, "needs a user"},
      {"dns://host", {}, "needs a name"},
      {"pgsql://me@host", {{"expect", "1"}}, "health-check-expect has no effect on the check pgsql"},
      {"http://host", {{"path", "/"}}, "there is no option"},
      {"http://host", {{"status", "99"}}, "health-check-status"},
      {"http://host", {{"timeout", "0"}}, "health-check-timeout"},
      {"http://host", {{"failures", "0"}}, "health-check-failures"}};
  for (const auto& [url, options, words] : cases) {
    const auto check = check_of(url, options);
    ASSERT_FALSE(check) << url;
    EXPECT_THAT(check.error().message, testing::HasSubstr(words));
    EXPECT_THAT(check.error().message, testing::Not(testing::HasSubstr("hunter2")));
  }
}

}  // namespace
}  // namespace systole::balancer
