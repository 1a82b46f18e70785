// Stop failure records: what the DC writes, and what the scheduler makes of it.
#include "controller/dc/stop_failure_changes.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cib/document/member_release.h"
#include "controller/records/digest.h"
#include "controller/records/results.h"
#include "pengine/analysis/stop_failures.h"
#include "pengine/scheduler.h"

namespace systole::controller {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class StopFailures : public testing::Test {
 protected:
  static std::string web(const std::string& inside = "") {
    return R"(<primitive id="web" class="ocf" provider="pacemaker" type="Dummy">)" + inside + "</primitive>";
  }
  void SetUp() override {
    auto parsed = cib::Document::parse(
        R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">)"
        R"(<configuration><crm_config/><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/>)"
        R"(<node id="3" uname="n3"/></nodes><resources/><constraints/></configuration><status/></cib>)");
    ASSERT_TRUE(parsed);
    document_ = std::move(*parsed);
    configure(web());
    for (const int node : {1, 2, 3}) boot(node);
  }
  void configure(const std::string& resources) {
    const std::string xml = R"(<primitive id="fencing" class="stonith" type="fence_test"/>)" + resources;
    document_.section("resources").remove_children();
    document_.section("resources").append_buffer(xml.data(), xml.size());
  }
  pugi::xml_node state(int node) {
    return document_.section("status").find_child_by_attribute("id", std::to_string(node).c_str());
  }
  void boot(int node) {
    const std::string xml = fmt::format(R"(<node_state id="{0}" uname="n{0}" in_ccm="true" crmd="online" )"
                                        R"(join="member" expected="member" incarnation="{1}"/>)",
                                        node, ++counter_);
    document_.section("status").remove_child(state(node));
    document_.section("status").append_buffer(xml.data(), xml.size());
  }
  void ran(int node, const std::string& task, int rc, const std::string& resource = "web",
           int interval_ms = 0) {
    Recorded op;
    op.resource = resource;
    op.kind = {"ocf", "pacemaker", "Dummy"};
    op.task = task;
    op.interval_ms = interval_ms;
    op.transition_key = to_string(TransitionKey{1, 1, task == "monitor" && interval_ms == 0 ? 7 : 0, "x"});
    op.call_id = ++counter_;
    op.rc = rc;
    op.status = 0;
    op.changed = 1000;
    op.digest = operation_digest({});
    op.idle_since_boot = task == "monitor" && idle_since_boot_;
    append_history(state(node), std::to_string(node), resource, op.kind, history_entries(op));
  }
  void apply(const std::optional<cib::Op>& op) {
    if (!op) return;
    const auto applied = cib::apply(document_, *op);
    ASSERT_TRUE(applied) << applied.error().message;
    EXPECT_TRUE(applied->changed_configuration);
  }
  pengine::Plan plan() const { return pengine::schedule(document_, {.now = kNow}); }
  // Whom the DC fences, after it has written the records.
  std::vector<std::string> fenced() {
    apply(record_failed_stops(document_, plan().fence));
    EXPECT_FALSE(record_failed_stops(document_, plan().fence));
    return plan().fence;
  }
  void fence_for_failed_stop(int node) {
    ran(node, "stop", 1);
    ASSERT_THAT(fenced(), ElementsAre(fmt::format("n{}", node)));
    boot(node);
  }
  void revise(bool between_transitions = true) {
    apply(revise_stop_failure_records(document_, between_transitions, kNow));
  }
  std::size_t records() const { return pengine::stop_failure_records(document_).size(); }
  std::vector<pengine::BlockedStop> blocked() const { return pengine::blocked_stops(document_, kNow); }
  bool starts_web() const {
    return std::ranges::count(plan().graph.actions, "web_start_0", &pengine::Action::key) > 0;
  }

  // "start@n1", and "reboot@n2" for fencing; without probes.
  std::vector<std::string> actions() const {
    std::vector<std::string> all;
    for (const pengine::Action& a : plan().graph.actions) {
      if (a.kind == pengine::Action::Kind::kResource && a.resource == "web" && a.task != "monitor")
        all.push_back(a.task + "@" + a.node);
      if (a.task == "stonith") all.push_back(a.key.substr(a.key.rfind('-') + 1) + "@" + a.node);
    }
    return all;
  }
  void prefer_n2() {
    const std::string_view xml = R"(<rsc_location id="l" rsc="web" node="n2" score="100"/>)"
                                 R"(<rsc_location id="m" rsc="web" node="n1" score="50"/>)";
    document_.section("constraints").append_buffer(xml.data(), xml.size());
  }
  void recover_from_n2_on_n1() {
    fence_for_failed_stop(2);
    ran(1, "start", 0);
    revise();
  }

  static constexpr WallTime kNow{Seconds(5000)};
  cib::Document document_ = cib::Document::empty();
  int counter_ = 0;
  bool idle_since_boot_ = false;  // What the nodes say with their probes.
};

TEST_F(StopFailures, TheSecondFailureOnANodeBlocksAndDoesNotExpire) {
  configure(
      web(R"(<meta_attributes id="m"><nvpair id="t" name="failure-timeout" value="2h"/></meta_attributes>)"));
  fence_for_failed_stop(2);
  EXPECT_TRUE(starts_web());
  ran(2, "monitor", 7);
  revise();
  configure(
      web(R"(<meta_attributes id="m"><nvpair id="t" name="failure-timeout" value="1s"/></meta_attributes>)"));
  ran(2, "stop", 1);
  EXPECT_THAT(fenced(), IsEmpty());
  EXPECT_FALSE(starts_web());
  ASSERT_EQ(blocked().size(), 1U);
  EXPECT_THAT(blocked()[0].cause, HasSubstr("failed to stop again after n2 was chosen for fencing"));
  EXPECT_THAT(blocked()[0].remedy, HasSubstr("crm resource cleanup web"));
}

class WitnessedFencings : public StopFailures {
 protected:
  void SetUp() override {
    StopFailures::SetUp();
    state(3).append_attribute(cib::kReleaseAttribute) = "0.5.0";
    state(3).append_attribute(cib::kLevelAttribute) = cib::kLevelOfRelease05;
  }
  void succeeds(int node) {
    boot(node);
    state(node).remove_attribute("incarnation");
    state(node).attribute("expected") = "down";
    revise(false);
    boot(node);
  }
};

TEST_F(WitnessedFencings, OneThatHasFailedDoesNotCount) {
  fence_for_failed_stop(2);
  revise();
  ran(2, "stop", 1);
  EXPECT_THAT(fenced(), ElementsAre("n2"));
  succeeds(2);
  revise();
  ran(2, "stop", 1);
  EXPECT_THAT(fenced(), IsEmpty());
}

TEST_F(WitnessedFencings, ANodeThatIsAlwaysBackBeforeTheResultIsResetOnlyTwice) {
  for (int round = 0; round < 2; ++round) {
    fence_for_failed_stop(2);
    revise();
  }
  ran(2, "stop", 1);
  EXPECT_THAT(fenced(), IsEmpty());
}

TEST_F(WitnessedFencings, OneThatAPersonOrdersForABlockedResourceCounts) {
  ran(2, "stop", 1);
  ASSERT_THAT(fenced(), ElementsAre("n2"));
  succeeds(2);
  ran(1, "stop", 1);
  revise(false);
  EXPECT_THAT(fenced(), IsEmpty());
  succeeds(1);
  ran(3, "start", 0);
  revise();
  idle_since_boot_ = true;
  ran(2, "monitor", 7);
  ran(1, "monitor", 1);
  EXPECT_THAT(actions(), IsEmpty());
}

TEST_F(StopFailures, NorDoesItsFailCountExpire) {
  fence_for_failed_stop(2);
  configure(
      web(R"(<meta_attributes id="m"><nvpair id="t" name="failure-timeout" value="1s"/></meta_attributes>)"));
  ran(2, "stop", 1);
  const std::string_view counts =
      R"(<transient_attributes id="2"><instance_attributes id="s">)"
      R"(<nvpair id="c" name="fail-count-web#stop_0" value="INFINITY"/>)"
      R"(<nvpair id="l" name="last-failure-web#stop_0" value="1000"/></instance_attributes></transient_attributes>)";
  state(2).append_buffer(counts.data(), counts.size());
  EXPECT_FALSE(starts_web());
  EXPECT_EQ(std::ranges::count(plan().graph.actions, "clear_failcount", &pengine::Action::task), 0);
  EXPECT_EQ(blocked().size(), 1U);
}

TEST_F(StopFailures, OfSeveralNodesOnlyOneIsFenced) {
  for (const int node : {1, 2, 3}) ran(node, "stop", 1);
  EXPECT_EQ(plan().fence.size(), 3U);
  EXPECT_EQ(fenced().size(), 1U);
  EXPECT_EQ(blocked().size(), 2U);
}

TEST_F(StopFailures, InstancesOfAUniqueCloneShareTheLimit) {
  configure(R"(<clone id="c"><meta_attributes id="m"><nvpair id="u" name="globally-unique" value="true"/>)"
            "</meta_attributes>" +
            web() + "</clone>");
  for (const int node : {1, 2, 3}) ran(node, "stop", 1, fmt::format("web:{}", node - 1));
  EXPECT_EQ(fenced().size(), 1U);
  EXPECT_EQ(blocked().size(), 2U);
}

TEST_F(StopFailures, ACloneThatRunsElsewhereHasEachFailedNodeFenced) {
  configure(R"(<clone id="c">)" + web() + "</clone>");
  ran(1, "start", 0);
  for (const int node : {2, 3}) ran(node, "stop", 1);
  EXPECT_EQ(fenced().size(), 2U);
  boot(2);
  boot(3);
  ran(2, "stop", 1);
  EXPECT_THAT(fenced(), ElementsAre("n2"));
  boot(2);
  for (const int node : {2, 3}) ran(node, "monitor", 7);
  EXPECT_THAT(actions(), ElementsAre("start@n3"));
}

TEST_F(StopFailures, AProbeThatFailsOnTheFencedNodeLeavesTheHealthyCopyAlone) {
  prefer_n2();
  recover_from_n2_on_n1();
  idle_since_boot_ = true;
  for (const int rc : {1, 4, 6}) {
    ran(2, "monitor", rc);
    EXPECT_THAT(actions(), IsEmpty()) << rc;
  }
  ASSERT_EQ(blocked().size(), 1U);
  EXPECT_THAT(blocked()[0].cause, HasSubstr("web is kept off n2"));
  EXPECT_THAT(blocked()[0].remedy, HasSubstr("crm resource cleanup web"));
}

// `web` follows `fs` in a group, which must be with `disk`. `other` has nothing to do with them.
class StopFailuresInAStack : public StopFailures {
 protected:
  void SetUp() override {
    StopFailures::SetUp();
    const auto dummy = [](const char* id) {
      return fmt::format(R"(<primitive id="{}" class="ocf" provider="pacemaker" type="Dummy"/>)", id);
    };
    configure(fmt::format(R"(<clone id="disks">{}</clone><group id="g">{}{}</group>{})", dummy("disk"),
                          dummy("fs"), web(), dummy("other")));
    document_.section("constraints").append_buffer(kTie.data(), kTie.size());
    prefer_n2();
    recover_from_n2_on_n1();
    for (const char* resource : {"disk", "fs", "other"}) ran(1, "start", 0, resource);
    idle_since_boot_ = true;
  }
  std::vector<std::string> stopped_on_n2() const {
    std::vector<std::string> all;
    for (const pengine::Action& a : plan().graph.actions)
      if (a.task == "stop" && a.node == "n2") all.push_back(a.resource);
    return all;
  }
  static constexpr std::string_view kTie =
      R"(<rsc_colocation id="c" rsc="g" with-rsc="disks" score="INFINITY"/>)";
};

TEST_F(StopFailuresInAStack, AllThatMustRunTogetherIsKeptOffTheBrokenNode) {
  for (const char* resource : {"disk", "fs", "web", "other"}) ran(2, "monitor", 1, resource);
  EXPECT_THAT(actions(), IsEmpty());
  EXPECT_THAT(stopped_on_n2(), ElementsAre("other"));
  ASSERT_EQ(blocked().size(), 3U);
  EXPECT_THAT(blocked()[2].cause, HasSubstr("web failed to stop, and then the probe of fs failed there"));
}

TEST_F(StopFailuresInAStack, ItReturnsOnlyOnceAllProbesHaveSucceeded) {
  idle_since_boot_ = false;
  for (const char* resource : {"web", "fs", "disk"}) {
    EXPECT_THAT(actions(), IsEmpty()) << resource;
    ran(2, "monitor", 7, resource);
  }
  EXPECT_THAT(actions(), ElementsAre("stop@n1", "start@n2"));
}

// `other` is on the same disk, and prefers n2 as well.
class StopFailuresOfSiblings : public StopFailuresInAStack {
 protected:
  void SetUp() override {
    StopFailuresInAStack::SetUp();
    const std::string_view xml = R"(<rsc_colocation id="o" rsc="other" with-rsc="disks" score="INFINITY"/>)"
                                 R"(<rsc_location id="p" rsc="other" node="n2" score="100"/>)"
                                 R"(<rsc_location id="q" rsc="other" node="n1" score="50"/>)";
    document_.section("constraints").append_buffer(xml.data(), xml.size());
  }
  bool stops_anything() const {
    return std::ranges::count(plan().graph.actions, "stop", &pengine::Action::task) > 0;
  }
};

TEST_F(StopFailuresOfSiblings, NoneMovesBeforeTheProbes) { EXPECT_FALSE(stops_anything()); }

TEST_F(StopFailuresOfSiblings, OneThatHasReturnedStaysAndTheOtherIsStillKeptOff) {
  for (const char* resource : {"web", "fs"}) ran(1, "stop", 0, resource);
  for (const char* resource : {"disk", "fs", "web"}) ran(2, "start", 0, resource);
  revise();
  EXPECT_FALSE(stops_anything());
  ran(2, "monitor", 1, "other");
  revise();
  EXPECT_FALSE(stops_anything());
  const pugi::xml_node history = state(2).select_node(".//lrm_resource[@id='other']").node();
  history.parent().remove_child(history);
  idle_since_boot_ = false;
  ran(2, "monitor", 7, "other");
  revise();
  EXPECT_EQ(records(), 0U);
}

TEST_F(StopFailures, WhatRunsInABundleIsNeverProbedOnItsHostAndHoldsNothingBack) {
  configure(web() + R"(<bundle id="b"><podman image="i"/><network control-port="3121"/>)"
                    R"(<primitive id="inner" class="ocf" provider="pacemaker" type="Dummy"/></bundle>)");
  const std::string_view tie = R"(<rsc_colocation id="c" rsc="web" with-rsc="b" score="INFINITY"/>)";
  document_.section("constraints").append_buffer(tie.data(), tie.size());
  recover_from_n2_on_n1();
  const pengine::StopFailureRecord record = pengine::stop_failure_records(document_).at(0);
  EXPECT_TRUE(pengine::guards_a_companion(document_, kNow, record));
  for (const char* resource : {"web", "b-podman-0", "b-0"}) ran(2, "monitor", 7, resource);
  EXPECT_FALSE(pengine::guards_a_companion(document_, kNow, record));
}

TEST_F(StopFailures, TheResourceReturnsOnlyOnceItsProbeHasSucceeded) {
  prefer_n2();
  recover_from_n2_on_n1();
  EXPECT_THAT(actions(), IsEmpty());
  ran(2, "monitor", 7);
  EXPECT_THAT(actions(), ElementsAre("stop@n1", "start@n2"));
}

TEST_F(StopFailures, AFailedProbeOnTheFencedNodeDoesNotHoldUpARecoveryThatHasNotBegun) {
  prefer_n2();
  fence_for_failed_stop(2);
  idle_since_boot_ = true;
  ran(2, "monitor", 1);
  EXPECT_THAT(actions(), ElementsAre(testing::AnyOf("start@n1", "start@n3")));
}

TEST_F(StopFailures, AFailedProbeMayHideAnActiveResourceUnlessTheNodeWasFencedAndVouchesForIt) {
  idle_since_boot_ = true;
  ran(3, "monitor", 1);
  EXPECT_THAT(actions(), testing::Contains("stop@n3"));
  boot(3);
  recover_from_n2_on_n1();
  idle_since_boot_ = false;
  ran(2, "monitor", 1);
  EXPECT_THAT(actions(), testing::Contains("stop@n2"));
}

TEST_F(StopFailures, ANodeWhoseFaultOutlastsARebootIsExcludedAndThenSwitchedOff) {
  prefer_n2();
  recover_from_n2_on_n1();
  ran(1, "stop", 0);
  ran(2, "stop", 1);
  EXPECT_THAT(fenced(), ElementsAre("n2"));
  EXPECT_THAT(actions(), testing::UnorderedElementsAre("reboot@n2", testing::StartsWith("start@")));
  boot(2);
  ran(1, "start", 0);
  ran(2, "monitor", 7);
  revise();
  EXPECT_THAT(actions(), IsEmpty());
  ASSERT_EQ(blocked().size(), 1U);
  EXPECT_THAT(blocked()[0].remedy, HasSubstr("crm node attribute n2 delete stop-failure-web"));
  ran(2, "stop", 1);
  EXPECT_THAT(fenced(), ElementsAre("n2"));
  EXPECT_THAT(actions(), testing::Contains("off@n2"));
}

TEST_F(StopFailures, AnOldRecoveryDoesNotLiftTheLimitOnAFaultThatIsEverywhere) {
  recover_from_n2_on_n1();
  for (const int node : {1, 2, 3}) ran(node, "stop", 1);
  EXPECT_EQ(fenced().size(), 1U);
  boot(1);
  boot(2);
  boot(3);
  for (const int node : {1, 2, 3}) ran(node, "stop", 1);
  EXPECT_THAT(fenced(), IsEmpty());
}

TEST_F(StopFailures, ANodeThatShutsDownWithABlockedResourceIsFencedAtOnce) {
  fence_for_failed_stop(2);
  ran(2, "stop", 1);
  ASSERT_THAT(fenced(), IsEmpty());
  append_attribute(state(2), "2", "shutdown", "4000");
  EXPECT_THAT(fenced(), ElementsAre("n2"));
  EXPECT_TRUE(starts_web());
  state(2).attribute("in_ccm") = "false";
  state(2).attribute("crmd") = "offline";
  state(2).attribute("expected") = "down";
  EXPECT_THAT(fenced(), ElementsAre("n2"));
  EXPECT_TRUE(starts_web());
}

TEST_F(StopFailures, ASuccessfulStopDeletesTheRecordAtOnceAndAStartAfterItsTransition) {
  fence_for_failed_stop(2);
  ran(2, "stop", 0);
  revise(false);
  EXPECT_EQ(records(), 0U);
  fence_for_failed_stop(2);
  ran(2, "start", 0);
  revise(false);
  EXPECT_EQ(records(), 1U);
  revise();
  EXPECT_EQ(records(), 0U);
}

TEST_F(StopFailures, NeitherAProbeNorAStartWhoseMonitorFailsIsASuccess) {
  fence_for_failed_stop(2);
  ran(2, "monitor", 0);
  EXPECT_FALSE(revise_stop_failure_records(document_, true, kNow));
  ran(2, "start", 0);
  ran(2, "monitor", 1, "web", 10000);
  EXPECT_FALSE(revise_stop_failure_records(document_, true, kNow));
}

TEST_F(StopFailures, TheRecordOfADeletedResourceStaysAsLongAsItsHistory) {
  fence_for_failed_stop(2);
  ran(2, "stop", 1);
  configure("");
  revise();
  EXPECT_THAT(fenced(), IsEmpty());
  EXPECT_EQ(blocked().size(), 1U);
  state(2).remove_child("lrm");
  revise();
  EXPECT_EQ(records(), 0U);
}

TEST_F(StopFailures, OtherReasonsStillFenceAndOnFailIgnoreStillIgnores) {
  fence_for_failed_stop(2);
  ran(2, "stop", 1);
  state(2).attribute("in_ccm") = "false";
  EXPECT_THAT(fenced(), ElementsAre("n2"));
  EXPECT_THAT(blocked(), IsEmpty());
  state(2).attribute("in_ccm") = "true";
  configure(web(R"(<operations><op id="s" name="stop" interval="0" on-fail="ignore"/></operations>)"));
  EXPECT_THAT(fenced(), IsEmpty());
  EXPECT_THAT(blocked(), IsEmpty());
}

}  // namespace
}  // namespace systole::controller
