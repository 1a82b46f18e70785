#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>

#include "web/access/login_helper.h"
#include "web/access/logins.h"
#include "web/access/secret.h"
#include "web/access/throttle.h"

namespace systole::web {
namespace {

constexpr Time kStart{Seconds(1000)};

int attempts_allowed(Throttle& throttle, const std::string& user, const std::string& address, Time now) {
  int allowed = 0;
  while (allowed < 100 && throttle.attempt(user, address, now) == Seconds::zero()) ++allowed;
  return allowed;
}

TEST(Throttle, AllowsFiveAttemptsAndThenOneEachMinute) {
  Throttle throttle;
  EXPECT_EQ(attempts_allowed(throttle, "alice", "a", kStart), 5);
  EXPECT_EQ(throttle.attempt("ALICE", "a", kStart + Seconds(10)), Seconds(50));
  EXPECT_EQ(attempts_allowed(throttle, "alice", "a", kStart + Seconds(60)), 1);
  EXPECT_EQ(attempts_allowed(throttle, "alice", "a", kStart + Seconds(3600)), 5);
}

TEST(Throttle, OneAddressCannotLockAUserOutButManyAreLimitedTogether) {
  Throttle throttle;
  for (const char* address : {"a", "b", "c", "d"})
    EXPECT_EQ(attempts_allowed(throttle, "alice", address, kStart), 5);
  EXPECT_EQ(attempts_allowed(throttle, "alice", "e", kStart), 0);
  EXPECT_EQ(attempts_allowed(throttle, "bob", "e", kStart), 5);
}

TEST(Throttle, OneAddressCannotTryManyUsers) {
  Throttle throttle;
  int allowed = 0;
  for (int user = 0; user < 10; ++user)
    allowed += attempts_allowed(throttle, std::to_string(user), "a", kStart);
  EXPECT_EQ(allowed, 20);
}

TEST(Throttle, SuccessfulLoginsDoNotCount) {
  Throttle throttle;
  for (int login = 0; login < 50; ++login) {
    ASSERT_EQ(throttle.attempt("alice", "a", kStart), Seconds::zero());
    throttle.refund("alice", "a");
  }
  EXPECT_EQ(attempts_allowed(throttle, "alice", "a", kStart), 5);
}

TEST(Logins, EndWhenIdleAndAtTheirAbsoluteLimit) {
  Logins logins({.idle = Seconds(10), .absolute = Seconds(25)});
  const std::string idle = logins.begin({"alice"}, "a", kStart).first;
  const std::string busy = logins.begin({"alice"}, "a", kStart).first;
  EXPECT_TRUE(logins.use(busy, kStart + Seconds(9)));
  EXPECT_FALSE(logins.use(idle, kStart + Seconds(10)));
  EXPECT_TRUE(logins.use(busy, kStart + Seconds(18)));
  EXPECT_FALSE(logins.use(busy, kStart + Seconds(25)));
  EXPECT_FALSE(logins.use("", kStart));
}

TEST(Logins, AUserAtTheLimitDisplacesOnlyTheirOwnOldestSession) {
  Logins logins({});
  const std::string bobs = logins.begin({"bob"}, "b", kStart).first;
  std::vector<std::string> ids;
  Time now = kStart;
  while (ids.size() <= Logins::kMostPerUser)
    ids.push_back(logins.begin({"alice"}, "a", now += Seconds(1)).first);
  EXPECT_FALSE(logins.use(ids[0], now));
  EXPECT_TRUE(logins.use(ids[1], now));
  logins.end_all_of("alice");
  EXPECT_FALSE(logins.use(ids[1], now));
  EXPECT_TRUE(logins.use(bobs, now));
}

TEST(Secrets, AnEmptyOneMatchesNothing) {
  const std::string secret = random_secret();
  EXPECT_TRUE(same_secret(secret, secret));
  EXPECT_FALSE(same_secret(random_secret(), secret));
  EXPECT_FALSE(same_secret("", ""));
}

Result<Account> scripted_check(const Credentials& credentials) {
  if (credentials.user == "crash") ::kill(::getpid(), SIGKILL);
  if (credentials.user == "hang") ::pause();
  if (credentials.password.value_or("right") != "right") return fail(Errc::kDenied, "wrong");
  return Account{credentials.user + "@" + credentials.address};
}

Errc failure_of(const Result<Account>& answer) { return answer ? Errc::kExists : answer.error().code; }

TEST(LoginHelper, ACheckThatCrashesOrHangsAffectsNoOther) {
  const auto helper = LoginHelper::start([] { return Result<void>(); }, scripted_check, Seconds(2));
  ASSERT_TRUE(helper);
  EXPECT_EQ(failure_of(helper->check({"crash", "right"})), Errc::kUnavailable);
  EXPECT_EQ(failure_of(helper->check({"hang", "right"})), Errc::kUnavailable);
  EXPECT_EQ(helper->check({"alice", "right", "a"}).value_or(Account()).name, "alice@a");
  EXPECT_EQ(helper->check({"alice", std::nullopt, "b"}).value_or(Account()).name, "alice@b");
  EXPECT_TRUE(helper->alive());
}

// Without a password the helper checks only the account, so no password may pass for none.
TEST(LoginHelper, AnEmptyOrTruncatedPasswordIsStillChecked) {
  const auto helper = LoginHelper::start([] { return Result<void>(); }, scripted_check);
  ASSERT_TRUE(helper);
  for (const std::string& password : {std::string(), std::string("right\0x", 7)})
    EXPECT_EQ(failure_of(helper->check({"alice", password, "a"})), Errc::kDenied) << password.size();
  EXPECT_FALSE(helper->check({std::string(8188, 'u'), "wrong", "a"}));
}

}  // namespace
}  // namespace systole::web
