#include "admin/findings/remote_calls.h"

#include <gmock/gmock.h>

#include "pengine/observed/refusals.h"

namespace systole::cli::remote_calls {
namespace {

constexpr WallTime kRefusedAt{Seconds(1'000'000)};

// The grade of the finding about a refused property, or "none".
std::string grade_of(const std::string& agent, const char* rights, Seconds later, bool promotable = false) {
  const pengine::Refusal refusal{
      .call = "crm_attribute",
      .reason = "may not",
      .since = kRefusedAt,
      .last = kRefusedAt,
      .value = pengine::NamedValue{pengine::NamedValue::Place::kProperty, "", "db_x"},
      .by_rights = true};
  const auto document = cib::Document::parse(fmt::format(
      R"(<cib><configuration><resources><clone id="c"><meta_attributes id="cm"><nvpair id="cp" name="promotable" value="{}"/>)"
      R"(</meta_attributes><primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/></clone>)"
      R"(<primitive id="r" class="ocf" provider="pacemaker" type="remote"><meta_attributes id="m">)"
      R"(<nvpair id="p" name="remote-rights" value="{}"/></meta_attributes></primitive></resources></configuration>)"
      R"(<status><node_state id="r" uname="r" remote_node="true"><transient_attributes><instance_attributes id="private-r">)"
      R"(<nvpair id="q" name="{}" value="{}"/></instance_attributes></transient_attributes></node_state></status></cib>)",
      promotable, rights, pengine::Refusal::attribute(agent), refusal.text()));
  const Findings findings = refusal_findings(document.value(), kRefusedAt + later);
  return findings.empty() ? "none" : findings.front().grade_name();
}

TEST(RefusalFindings, AnAgentsRefusalIsWrongWhileItIsRepeatedOrItsValueCouldBeSet) {
  EXPECT_EQ(grade_of("db", "own", Seconds(3599)), "wrong");
  EXPECT_EQ(grade_of("(unknown)", "own", Seconds(0)), "wrong");
  EXPECT_EQ(grade_of("db", "services", Seconds(3600)), "wrong");
  EXPECT_EQ(grade_of("deleted", "own", Seconds(0)), "none");
  EXPECT_EQ(grade_of("db", "own", Seconds(3600)), "note");
  EXPECT_EQ(grade_of("db", "own", Seconds(3600), true), "wrong") << "it bars a promotion";
  EXPECT_EQ(grade_of("db", "own", Seconds(24 * 3600)), "none");
}

TEST(RefusalFindings, APersonsRefusalIsOnlyANoteForAnHour) {
  EXPECT_EQ(grade_of("", "own", Seconds(0)), "note");
  EXPECT_EQ(grade_of("", "own", Seconds(3600)), "none");
}

}  // namespace
}  // namespace systole::cli::remote_calls
