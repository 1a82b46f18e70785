#include "cli/fencing/dlm_patience.h"

#include <gtest/gtest.h>

namespace systole::cli {
namespace {

class DlmPatienceTest : public testing::Test {
 protected:
  // Looks once a second, beginning now. Returns after how many seconds the wait was over, or else -1.
  int over_after(const DlmPatience::Seen& seen, int looks = 300) {
    for (int waited = 0; waited < looks; ++waited, now_ += Seconds(1))
      if (patience_.is_over(seen, now_)) return waited;
    return -1;
  }

  Time now_{Seconds(1000)};
  DlmPatience patience_{now_};
};

TEST_F(DlmPatienceTest, ALostNodeIsLeftToTheDcForFiveSeconds) { EXPECT_EQ(over_after({}), 5); }

TEST_F(DlmPatienceTest, AMemberOfCorosyncIsLeftToDlmForAMinute) {
  EXPECT_EQ(over_after({.present = true}), 60);
}

TEST_F(DlmPatienceTest, TheDcGetsItsWholeTimeWhenAMemberIsLostLate) {
  EXPECT_EQ(over_after({.present = true}, 50), -1);
  EXPECT_EQ(over_after({}), 5);
}

TEST_F(DlmPatienceTest, ANodeThatReturnsGetsAWholeMinute) {
  EXPECT_EQ(over_after({}, 4), -1);
  EXPECT_EQ(over_after({.present = true}), 60);
}

TEST_F(DlmPatienceTest, TheWaitDoesNotEndDuringAFencingOrWithoutQuorum) {
  for (const DlmPatience::Seen seen : {DlmPatience::Seen{.being_fenced = true}, {.quorate = false}}) {
    EXPECT_EQ(over_after(seen), -1);
    EXPECT_EQ(over_after({}), 4) << "five seconds after the last look that saw it";
  }
}

TEST_F(DlmPatienceTest, ItsOwnFencingIsNotRepeatedAtOnce) {
  EXPECT_EQ(over_after({}), 5);
  now_ += Seconds(30);
  patience_.restart(now_);
  EXPECT_EQ(over_after({}), 5);
}

}  // namespace
}  // namespace systole::cli
