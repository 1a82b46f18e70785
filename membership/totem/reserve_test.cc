#include "membership/totem/reserve.h"

#include <gtest/gtest.h>

#include "membership/testing/memory_files.h"

namespace systole::membership {
namespace {

class SetClock : public Clock {
 public:
  Time now() const override { return at; }
  WallTime wall() const override { return WallTime(Milliseconds(5000)); }
  Time at{Seconds(100)};
};

class ReserveTest : public ::testing::Test {
 protected:
  RingState life() { return RingState::begin_life(files_, clock_, "/state", NodeId{1}, Logger()).value(); }
  // A disk that answers when the test says so.
  Reserve::Aside slow() {
    return [this](std::function<void()> work, std::function<void()> then) {
      writes_.push_back([work = std::move(work), then = std::move(then)] {
        work();
        then();
      });
    };
  }
  void answer() {
    ASSERT_FALSE(writes_.empty());
    const auto write = std::move(writes_.front());
    writes_.erase(writes_.begin());
    write();
  }
  MemoryFiles files_;
  SetClock clock_;
  unsigned answers_ = 0;
  std::vector<std::function<void()>> writes_;
};

TEST_F(ReserveTest, ARingThatGoesOnNeverWaitsForTheDisk) {
  Reserve reserve(life(), clock_, Logger(), slow(), [this] { ++answers_; });
  std::uint64_t used = 0;
  for (std::uint64_t view = 1; view <= 1000; ++view) {
    ASSERT_EQ(reserve.ask(view), Stored::kYes) << view;
    used = view;
    if (view % 20 == 0 && !writes_.empty()) answer();
  }
  EXPECT_GT(answers_, 10U);
  EXPECT_LT(answers_, 60U);
  EXPECT_GE(life().ring_sequence(), used);
}

TEST_F(ReserveTest, WhatIsFarAheadIsThereWhenTheDiskHasAnswered) {
  Reserve reserve(life(), clock_, Logger(), slow(), [this] { ++answers_; });
  EXPECT_EQ(reserve.ask(1000), Stored::kSoon);
  EXPECT_EQ(reserve.ask(2000), Stored::kSoon);
  EXPECT_EQ(writes_.size(), 1U);
  answer();
  EXPECT_EQ(reserve.ask(1000), Stored::kYes);
  EXPECT_EQ(reserve.ask(2000), Stored::kSoon);
  answer();
  EXPECT_EQ(reserve.ask(2000), Stored::kYes);
  EXPECT_EQ(answers_, 2U);
  EXPECT_GE(life().ring_sequence(), 2000U);
}

TEST_F(ReserveTest, ADiskThatRefusesOrNeverAnswersIsNotWaitedFor) {
  Reserve reserve(life(), clock_, Logger(), slow(), [this] { ++answers_; });
  EXPECT_EQ(reserve.ask(1000), Stored::kSoon);
  clock_.at += Reserve::kPatience;
  EXPECT_EQ(reserve.ask(1000), Stored::kNo);
  files_.full = true;
  answer();
  EXPECT_EQ(reserve.ask(1000), Stored::kNo);
  EXPECT_TRUE(writes_.empty());  // Not again at once.
  files_.full = false;
  clock_.at += Reserve::kTryAgain;
  EXPECT_EQ(reserve.ask(1000), Stored::kNo);  // Nobody counts on it before it has taken something.
  answer();
  EXPECT_EQ(reserve.ask(1000), Stored::kYes);
}

TEST_F(ReserveTest, AShortLeadGivesUpOnlyUnusedSequencesAndDoesSoBeforeTheDiskHasIt) {
  Reserve reserve(life(), clock_, Logger(), slow(), [] {});
  ASSERT_EQ(reserve.ask(10), Stored::kYes);
  reserve.set_lead(Lead::kShort);
  EXPECT_EQ(reserve.ask(17), Stored::kSoon);
  answer();
  answer();
  EXPECT_EQ(reserve.ask(17), Stored::kYes);
  EXPECT_TRUE(writes_.empty());
  EXPECT_EQ(life().ring_sequence(), 23U);
}

TEST_F(ReserveTest, NoLeadIsStoredAfterTheLastWriteOfAnIncarnation) {
  Reserve reserve(life(), clock_, Logger(), slow(), [] {});
  reserve.surpass(Incarnation{9000}, [] {});
  reserve.set_lead(Lead::kLong);
  answer();
  EXPECT_TRUE(writes_.empty());
}

TEST_F(ReserveTest, WithoutAnotherThreadTheCallerWaits) {
  Reserve reserve(life(), clock_, Logger(), {}, {});
  EXPECT_EQ(reserve.ask(1000), Stored::kYes);
  files_.full = true;
  EXPECT_EQ(reserve.ask(5000), Stored::kNo);
  files_.full = false;
  EXPECT_GE(life().ring_sequence(), 1000U);
}

}  // namespace
}  // namespace systole::membership
