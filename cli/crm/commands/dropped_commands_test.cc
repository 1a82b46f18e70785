// Applying a dropped change to a configuration that has moved on.
#include "cli/crm/commands/dropped_commands.h"

#include <gmock/gmock.h>

#include "admin/changes/dropped.h"
#include "cib/journal/delta.h"

namespace systole::crm {
namespace {

cib::Document reapply_cib(const std::string& resources, const std::string& constraints = "") {
  return cib::Document::parse(
             fmt::format("<cib><configuration><resources>{}</resources><constraints>{}</constraints>"
                         "</configuration></cib>",
                         resources, constraints))
      .value();
}

std::string reapply_primitive(const std::string& id, const std::map<std::string, std::string>& meta = {}) {
  std::string pairs;
  for (const auto& [name, value] : meta)
    pairs += fmt::format(R"(<nvpair id="{0}" name="{0}" value="{1}"/>)", name, value);
  if (!pairs.empty()) pairs = fmt::format(R"(<meta_attributes id="{}-meta">{}</meta_attributes>)", id, pairs);
  return fmt::format(R"(<primitive id="{}">{}</primitive>)", id, pairs);
}

cli::DroppedChange reapply_change(const cib::Document& before, const cib::Document& after) {
  const cib::Delta delta = cib::delta_between(before, after);
  return {"id", "0.1.0", "root", delta.summary, delta.before, delta.after, 0};
}

TEST(Reapply, AddsDeletesAndKeepsWhatOthersChanged) {
  const auto p = [](const char* id) { return reapply_primitive(id); };
  const auto change = reapply_change(reapply_cib(p("a") + p("b") + p("c") + p("gone")),
                                     reapply_cib(p("a") + p("b") + p("new") + p("c")));
  EXPECT_EQ(change.summary, "deleted primitive gone, added primitive new");
  const std::string changed_a = reapply_primitive("a", {{"x", "1"}});
  auto live = reapply_cib(changed_a + p("b") + p("c") + p("gone") + p("theirs"));
  EXPECT_THAT(merge_dropped(change, live), testing::IsEmpty());
  EXPECT_EQ(live.serialize(), reapply_cib(changed_a + p("b") + p("new") + p("c") + p("theirs")).serialize());
}

TEST(Reapply, MergesAnAttributeSetThatBothSidesCreated) {
  const auto change =
      reapply_change(reapply_cib(reapply_primitive("a")), reapply_cib(reapply_primitive("a", {{"y", "2"}})));
  auto live = reapply_cib(reapply_primitive("a", {{"x", "1"}}));
  EXPECT_THAT(merge_dropped(change, live), testing::IsEmpty());
  EXPECT_EQ(live.serialize(), reapply_cib(reapply_primitive("a", {{"x", "1"}, {"y", "2"}})).serialize());
}

TEST(Reapply, ReportsAConflictAndChangesNothing) {
  const auto change =
      reapply_change(reapply_cib(reapply_primitive("a", {{"x", "0"}})),
                     reapply_cib(reapply_primitive("a", {{"x", "1"}}) + reapply_primitive("b")));
  auto live = reapply_cib(reapply_primitive("a", {{"x", "2"}}));
  const std::string before = live.serialize();
  EXPECT_THAT(merge_dropped(change, live),
              testing::ElementsAre(testing::HasSubstr("x was set to '1' here and to '2' meanwhile")));
  EXPECT_EQ(live.serialize(), before);
}

TEST(Reapply, ReportsAConstraintWhoseResourceIsGone) {
  const auto change = reapply_change(
      reapply_cib(reapply_primitive("web")),
      reapply_cib(reapply_primitive("web"), R"(<rsc_location id="l" rsc="web" node="n1" score="1"/>)"));
  auto live = reapply_cib("");
  EXPECT_THAT(merge_dropped(change, live), testing::ElementsAre(testing::HasSubstr("web")));
}

TEST(Reapply, RestoresTheOrderOfAGroup) {
  const auto group = [](const char* first, const char* second) {
    return reapply_cib(
        fmt::format(R"(<group id="g">{}{}</group>)", reapply_primitive(first), reapply_primitive(second)));
  };
  const auto change = reapply_change(group("a", "b"), group("b", "a"));
  EXPECT_EQ(change.summary, "reordered group g");
  auto live = group("a", "b");
  EXPECT_THAT(merge_dropped(change, live), testing::IsEmpty());
  EXPECT_EQ(live.serialize(), group("b", "a").serialize());
}

}  // namespace
}  // namespace systole::crm
