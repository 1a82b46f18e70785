#include "controller/secrets/verdict.h"

#include <gtest/gtest.h>

namespace systole::controller::secrets {
namespace {

using lrmd::SecretCopy;
using enum SecretCopy::State;

SecretCopy has(const char* mark, SecretCopy::History replaced = {}) {
  return {kIntact, mark, std::move(replaced)};
}
SecretCopy deleted(const char* mark) { return {kMissing, "", {{mark, 1}}}; }
SecretCopy confirmed(SecretCopy copy) {
  copy.confirmed = true;
  return copy;
}

// One word for each member: "-", "learn", "remove", "take:MARK", or "keep+take:MARK".
std::string outcome(std::vector<SecretCopy> copies, bool in_use = true) {
  const Comparison comparison{std::move(copies), in_use};
  std::string words;
  for (std::size_t i = 0; i < comparison.copies.size(); ++i) {
    const Verdict verdict = judge(comparison, i);
    const std::string& mark = comparison.copies.at(verdict.source).mark;
    const std::vector<std::string> names{"-", "learn", "take:" + mark, "keep+take:" + mark, "remove"};
    words += (i == 0 ? "" : " ") + names.at(static_cast<std::size_t>(verdict.action));
  }
  return words;
}

TEST(SecretVerdict, AMissingOrDamagedCopyIsReplacedAlsoWithoutAHistory) {
  EXPECT_EQ(outcome({{}, has("a")}), "take:a -");
  EXPECT_EQ(outcome({has("a"), {kDamaged}, has("a")}), "- keep+take:a -");
  EXPECT_EQ(outcome({confirmed(has("a")), {}, {}}), "- take:a take:a");
  EXPECT_EQ(outcome({has("a"), {}}, false), "- -");
}

TEST(SecretVerdict, AnOutdatedValueLosesAlsoIfMostHaveIt) {
  EXPECT_EQ(outcome({has("a"), has("a"), has("b", {{"a", 1}})}), "keep+take:b keep+take:b -");
  EXPECT_EQ(outcome({confirmed(has("a")), confirmed(has("b", {{"a", 1}}))}), "take:b -");
}

TEST(SecretVerdict, AValueThatWasSetAgainIsNotOutdated) {
  const SecretCopy again = has("a", {{"a", 1}, {"b", 1}});
  EXPECT_EQ(outcome({again, has("b", {{"a", 1}}), has("a")}), "- keep+take:a learn");
  EXPECT_EQ(outcome({confirmed(again), confirmed(has("a"))}, false), "- learn");
}

TEST(SecretVerdict, ADeletedSecretStaysDeleted) {
  EXPECT_EQ(outcome({deleted("a"), has("a"), has("a")}, false), "- remove remove");
  EXPECT_EQ(outcome({confirmed(deleted("a")), confirmed(has("a"))}, false), "- remove");
  // The configuration names it again, for example after an undo.
  EXPECT_EQ(outcome({deleted("a"), has("a")}), "- -");
}

TEST(SecretVerdict, TheSecretsOfAReusedHostNeverReplaceTheClusters) {
  EXPECT_EQ(outcome({has("x"), has("x"), confirmed(has("a"))}), "keep+take:a keep+take:a -");
  EXPECT_EQ(outcome({has("x"), has("x"), has("a")}), "- - -");
  EXPECT_EQ(outcome({has("x"), {}, {}}), "- - -");
  EXPECT_EQ(outcome({has("x"), confirmed(has("a"))}, false), "- -");
  EXPECT_EQ(outcome({deleted("a"), confirmed(has("a"))}, false), "- -");
}

TEST(SecretVerdict, NothingIsGuessed) {
  EXPECT_EQ(outcome({confirmed(has("a")), confirmed(has("b")), {}}), "- - -");
  EXPECT_EQ(outcome({has("b", {{"a", 1}}), has("c", {{"a", 1}}), has("a")}), "- - -");
  EXPECT_EQ(outcome({confirmed(has("a")), has("b", {{"a", 1}})}), "- -");
  EXPECT_EQ(outcome({confirmed(has("a")), {kRotating}, {}}), "- - -");
}

TEST(SecretVerdict, ACopyIsConfirmedByAllNodesOrByAConfirmedOne) {
  EXPECT_TRUE(judge({{has("a"), has("a")}, true, true}, 0).confirms);
  EXPECT_FALSE(judge({{has("a"), has("a")}, true, false}, 0).confirms);
  EXPECT_FALSE(judge({{has("a"), {}}, true, true}, 0).confirms);
  EXPECT_TRUE(judge({{has("a"), confirmed(has("a"))}, true, false}, 0).confirms);
}

TEST(SecretCopies, TheirTextIsReadBackAndBadTextIsRefused) {
  const lrmd::SecretCopies copies{{"db/pass word", confirmed(has("a", {{"b", 2}, {"c", 1}}))},
                                  {"k", {kRotating}}};
  const std::string text = "db/pass word\tintact\t1\ta\tb=2\tc=1\nk\trotating\t0\t\n";
  EXPECT_EQ(lrmd::copies_text(copies), text);
  EXPECT_TRUE(lrmd::parse_copies(text).value() == copies);
  for (const char* bad :
       {"k\tintact\t0\ta", "k\tintact\t0\t\n", "k\tnew\t0\t\n", "k\tmissing\t0\t\tb=\n", "k\n"})
    EXPECT_FALSE(lrmd::parse_copies(bad)) << bad;
  EXPECT_NE(lrmd::secret_mark("trial", "db/p", "v"), lrmd::secret_mark("production", "db/p", "v"));
}

}  // namespace
}  // namespace systole::controller::secrets
