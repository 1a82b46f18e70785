#include "web/console/console.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <deque>
#include <latch>
#include <nlohmann/json.hpp>

namespace systole::web {
namespace {

using testing::HasSubstr;

// A client's end of a request. An event counts as a response with status 200.
class Recorder : public Exchange {
 public:
  void respond(Response response) override {
    const std::lock_guard lock(mutex_);
    received_.push_back(std::move(response));
    arrived_.notify_all();
  }
  void send(Event event) override { respond({.body = *event}); }
  void send_last(Event event) override {
    send(std::move(event));
    open_ = false;
  }
  bool open() const override { return open_; }

  Response next() {
    std::unique_lock lock(mutex_);
    if (!arrived_.wait_for(lock, Seconds(60), [this] { return !received_.empty(); })) return {.status = 0};
    Response response = std::move(received_.front());
    received_.pop_front();
    return response;
  }
  std::string event(const std::string& name) {
    for (Response response = next(); response.status == 200; response = next())
      if (response.body.starts_with("event: " + name)) return response.body;
    return {};
  }

 private:
  std::mutex mutex_;
  std::condition_variable arrived_;
  std::deque<Response> received_;
  std::atomic<bool> open_ = true;
};

class WebConsole : public testing::Test {
 protected:
  using Headers = std::map<std::string, std::string>;

  ConsoleParts parts() {
    RouteTable routes;
    routes.add({"GET", "/api/v1/overview", nullptr});
    routes.add({"POST", "/api/v1/confirm", nullptr});
    routes.add({"GET", "/metrics", nullptr, {}, true});
    return {.routes = std::move(routes),
            .assets = {{"/", "text/html", "page"}},
            .run = [this](const Route&, const Request& request) -> Response {
              if (request.body == "hang") released.wait();
              if (request.body == "throw") throw std::runtime_error("a secret");
              return {.body = fmt::format("{} sees {}", request.user, version.load())};
            },
            .check_account = [this](const Credentials& credentials) -> Result<Account> {
              if (expired || credentials.password.value_or("right") != "right")
                return fail(Errc::kDenied, "refused");
              return Account{credentials.user, "", {credentials.user}};
            },
            .now = [this] { return Time(Seconds(seconds.load())); },
            .metrics_token = "token",
            .lifetime = {Seconds(100), Seconds(1000)}};
  }

  std::shared_ptr<Recorder> ask(const std::string& method, const std::string& target, Headers headers,
                                const std::string& body = "") {
    headers.insert({{"host", "localhost:7630"}, {"content-type", kJsonType}});
    auto recorder = std::make_shared<Recorder>();
    Admission admission = console.admit({method, target, std::move(headers), "192.0.2.1"});
    if (auto* admitted = std::get_if<Admitted>(&admission))
      admitted->serve(body, recorder);
    else
      recorder->respond(std::get<Response>(admission));
    return recorder;
  }

  Headers log_in(const std::string& user) {
    const nlohmann::json credentials = {{"user", user}, {"password", "right"}};
    const Response answer = ask("POST", "/api/v1/login", {}, credentials.dump())->next();
    const std::string cookie = answer.headers.at(0).second;
    return {{"cookie", cookie.substr(0, cookie.find(';'))},
            {"x-csrf-token", nlohmann::json::parse(answer.body).at("csrf")}};
  }

  std::atomic<int> seconds = 1, version = 1;
  std::atomic<bool> expired = false;
  std::latch released{1};
  Console console{parts()};
};

TEST_F(WebConsole, OnlyAssetsAreServedWithoutALogin) {
  EXPECT_EQ(ask("GET", "/", {})->next().body, "page");
  for (const char* path : {"/api/v1/overview", "/api/v1/events", "/api/v1/session", "/metrics"})
    EXPECT_EQ(ask("GET", path, {})->next().status, 401U) << path;
  EXPECT_EQ(ask("GET", "/api/v1/overview", log_in("alice"))->next().body, "alice sees 1");
}

TEST_F(WebConsole, TheTokenOpensOnlyTheMetrics) {
  const Headers token = {{"authorization", "Bearer token"}};
  EXPECT_EQ(ask("GET", "/metrics", token)->next().status, 200U);
  EXPECT_EQ(ask("GET", "/metrics", {{"authorization", "Bearer other"}})->next().status, 401U);
  EXPECT_EQ(ask("GET", "/api/v1/overview", token)->next().status, 401U);
  EXPECT_EQ(ask("POST", "/api/v1/confirm", token)->next().status, 401U);
}

TEST_F(WebConsole, AChangeNeedsTheCsrfTokenOfItsOwnSession) {
  Headers alice = log_in("alice");
  EXPECT_EQ(ask("POST", "/api/v1/confirm", alice)->next().status, 200U);
  alice["x-csrf-token"] = log_in("bob").at("x-csrf-token");
  EXPECT_EQ(ask("POST", "/api/v1/confirm", alice)->next().status, 403U);
}

TEST_F(WebConsole, AnExceptionIsAnErrorThatRevealsNothing) {
  const Response answer = ask("POST", "/api/v1/confirm", log_in("alice"), "throw")->next();
  EXPECT_EQ(answer.status, 500U);
  EXPECT_THAT(answer.body, testing::Not(HasSubstr("secret")));
}

TEST_F(WebConsole, EachUsersPagesGetThatUsersOverview) {
  const auto alice = ask("GET", "/api/v1/events", log_in("alice"));
  const auto bob = ask("GET", "/api/v1/events", log_in("bob"));
  EXPECT_THAT(alice->event("overview"), HasSubstr("alice sees 1"));
  EXPECT_THAT(bob->event("overview"), HasSubstr("bob sees 1"));
  console.feed().unreachable({Errc::kUnavailable, "the daemon is down"});
  EXPECT_THAT(alice->event("problem"), HasSubstr("the daemon is down"));
  version = 2;
  console.feed().changed();
  EXPECT_THAT(alice->event("overview"), HasSubstr("alice sees 2"));
}

TEST_F(WebConsole, AnOpenPageIsNotIdleButEndsWithItsSession) {
  const Headers idle = log_in("bob");
  const auto page = ask("GET", "/api/v1/events", log_in("alice"));
  for (; seconds < 1000; seconds += 50) console.tick();
  EXPECT_TRUE(page->open());
  EXPECT_EQ(ask("GET", "/api/v1/session", idle)->next().status, 401U);
  console.tick();
  EXPECT_THAT(page->event("end"), HasSubstr("unauthenticated"));
}

TEST_F(WebConsole, TheSessionsOfAnExpiredAccountEnd) {
  const Headers alice = log_in("alice");
  expired = true;
  seconds += 60;
  console.tick();
  for (int round = 0; round < 6000 && ask("GET", "/api/v1/session", alice)->next().status == 200; ++round)
    std::this_thread::sleep_for(Milliseconds(10));
  EXPECT_EQ(ask("GET", "/api/v1/session", alice)->next().status, 401U);
}

TEST_F(WebConsole, OneUsersRequestsHoldUpNeitherOthersNorTheMetrics) {
  Headers bob = log_in("bob");
  bob["content-length"] = "4";
  for (std::size_t i = 0; i < limits::kRequestsPerUser; ++i) ask("POST", "/api/v1/confirm", bob, "hang");
  EXPECT_EQ(ask("GET", "/api/v1/overview", bob)->next().status, 503U);
  EXPECT_EQ(ask("GET", "/api/v1/overview", log_in("alice"))->next().status, 200U);
  EXPECT_EQ(ask("GET", "/metrics", {{"authorization", "Bearer token"}})->next().status, 200U);
  released.count_down();
}

}  // namespace
}  // namespace systole::web
