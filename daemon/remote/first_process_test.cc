#include "daemon/remote/first_process.h"

#include <gmock/gmock.h>

namespace systole::daemon {
namespace {

TEST(ContainerVariables, AreWordsOrQuotedAndNotExpanded) {
  using testing::Pair;
  const Assignments found = parse_assignments(
      "# comment\n\nA=plain\n  B=x#y # why\r\nC=\"two words\" # why\nD='$A'\nE=\nF=\"a\\\"b\"\n_g1=a=b");
  EXPECT_THAT(found.variables,
              testing::ElementsAre(Pair("A", "plain"), Pair("B", "x#y"), Pair("C", "two words"),
                                   Pair("D", "$A"), Pair("E", ""), Pair("F", "a\\\"b"), Pair("_g1", "a=b")));
  EXPECT_THAT(found.bad_lines, testing::IsEmpty());
}

TEST(ContainerVariables, EachOtherLineIsReported) {
  const Assignments found =
      parse_assignments("A=a b\nexport B=1\n\nC = 1\n1D=1\nE=\"open\nF=\"a\"b\nG\n=1\nH='\\\nGOOD=1\n");
  EXPECT_THAT(found.variables, testing::ElementsAre(testing::Pair("GOOD", "1")));
  EXPECT_THAT(found.bad_lines, testing::ElementsAre(1, 2, 4, 5, 6, 7, 8, 9, 10));
}

}  // namespace
}  // namespace systole::daemon
