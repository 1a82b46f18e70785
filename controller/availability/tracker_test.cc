// From changes of a CIB to entries: Tracker and EntryWriter together.
#include "controller/availability/tracker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cib/reading/replication.h"
#include "controller/availability/entry_writer.h"
#include "controller/availability/lasting_faults.h"
#include "controller/availability/summary.h"
#include "controller/records/node_states.h"

namespace systole::controller::availability {
namespace {

std::string tracked_primitive(std::string_view id) {
  return fmt::format(R"(<primitive id="{}" class="ocf" provider="pacemaker" type="Dummy"/>)", id);
}

class AvailabilityTracker : public testing::Test {
 protected:
  void begin(const std::string& resources, const std::string& constraints = "") {
    std::string nodes, states;
    for (unsigned i = 1; i <= 3; ++i) {
      nodes += fmt::format(R"(<node id="{0}" uname="n{0}"/>)", i);
      states += fmt::format(
          R"(<node_state id="{0}" uname="n{0}" in_ccm="true" crmd="online" join="member" expected="member" incarnation="1"/>)",
          i);
      view.members.push_back({NodeId{i}, Incarnation{1}});
    }
    document = *cib::Document::parse(fmt::format(
        R"(<cib epoch="1" admin_epoch="0" num_updates="0" validate-with="none" have-quorum="1" dc-uuid="1"><configuration><crm_config/><nodes>{})"
        "</nodes><resources>{}</resources><constraints>{}</constraints></configuration><status>{}</status></"
        "cib>",
        nodes, resources, constraints, states));
    watch();
  }
  void watch() {
    tracker.emplace(Tracker::Inputs{[this]() -> const cib::Document& { return document; },
                                    [this] { return LocalTime(WallTime(Milliseconds(now))); },
                                    [this](NodeId) { return now - 3000; },
                                    [this](const Entry& entry) { seen.push_back(entry); },
                                    [this](const std::string& node) { return fenced.of(node); }},
                    view, now);
  }

  void apply(cib::Op op) {
    const auto applied = cib::apply(document, op);
    ASSERT_TRUE(applied) << applied.error().message;
    tracker->on_change({&op, applied->changed_configuration, applied->changed_status, {}, {}, applied->patch},
                       now);
    if (reads_at_once) tracker->update_catalog();
    write();
  }
  void write() {
    EntryWriter writer(record, tracker->catalog());
    for (const Entry& entry : std::exchange(seen, {})) writer.write(entry);
    writer.follow_configuration(now);
  }
  void modify(const char* section, const std::string& xml, const char* client = "crm") {
    apply({.kind = cib::Op::Kind::kModify,
           .section = section,
           .xml = xml,
           .allow_create = true,
           .user = "alice",
           .client = client});
  }
  void meta(const char* element, const char* id, const char* name, const char* value) {
    modify("resources",
           fmt::format(R"(<{0} id="{1}"><meta_attributes id="{1}-meta"><nvpair id="{1}-{2}" name="{2}" )"
                       R"(value="{3}"/></meta_attributes></{0}>)",
                       element, id, name, value));
  }
  void attribute(unsigned node, const char* name, const char* value) {
    pugi::xml_document change;
    append_attribute(state_in(change, node), std::to_string(node), name, value);
    modify("status", cib::to_xml(change.first_child()), clients::kAttributes);
  }
  static pugi::xml_node state_in(pugi::xml_document& change, unsigned node) {
    pugi::xml_node state = change.append_child("status").append_child("node_state");
    state.append_attribute("id") = node;
    state.append_attribute("uname") = fmt::format("n{}", node).c_str();
    return state;
  }

  // Each takes a second.
  void operation(unsigned node, const char* resource, const char* task, int rc, int expected,
                 int interval = 0) {
    now += 1000;
    Recorded op{
        .resource = resource, .kind = {"ocf", "pacemaker", "Dummy"}, .task = task, .interval_ms = interval};
    op.transition_key = to_string(TransitionKey{1, 1, expected, "u"});
    op.changed = now / 1000;
    op.failed_checks = std::exchange(failed_checks, 0);
    op.failing_ms = std::exchange(failing_ms, 0);
    if (rc != kRcPending) std::tie(op.call_id, op.rc, op.status) = std::tuple(++calls, rc, 0);
    pugi::xml_document change;
    append_history(state_in(change, node), std::to_string(node), resource, op.kind, history_entries(op));
    modify("status", cib::to_xml(change.first_child()), op.pending() ? clients::kPending : clients::kResult);
  }
  void run(unsigned node, const char* resource, const char* task, int rc = 0) {
    operation(node, resource, task, kRcPending, 0);
    operation(node, resource, task, rc, 0);
  }
  void monitor(unsigned node, const char* resource, int rc, int expected = 0) {
    operation(node, resource, "monitor", rc, expected, 5000);
  }
  void lose(unsigned node) {
    now += 10'000;
    std::erase(view.members, NodeLife{NodeId{node}, Incarnation{1}});
    tracker->on_view(view, now);
    write();
  }
  void fence(unsigned node) {
    now += 1000;
    apply(confirmed_down(document, fmt::format("n{}", node), NodeId{node}));
  }

  void review_after(int seconds) {
    now += std::int64_t{1000} * seconds;
    tracker->review_gaps(now);
    write();
  }
  void property(const char* name, const std::string& value) {
    modify("crm_config",
           fmt::format(R"(<cluster_property_set id="p"><nvpair id="{0}" name="{0}" value="{1}"/>)"
                       "</cluster_property_set>",
                       name, value));
  }
  // Each takes a second.
  void publish(unsigned node, const char* name, const std::string& value) {
    now += 1000;
    pugi::xml_document change;
    append_attribute(state_in(change, node), std::to_string(node), name, value, true);
    modify("status", cib::to_xml(change.first_child()), clients::kAttributes);
  }
  ipc::Availability answer() const {
    ipc::AvailabilityRequest request;
    request.set_most_outages(10);
    request.set_most_events(10);
    return summarize(record, tracker->catalog(), {0, now + 1, 0}, request).value();
  }

  // "web since 5: start n1 start n2" for each resource that is down, and "twice: web" for each that has run
  // twice.
  std::string remembered() const {
    ipc::Memory memory;
    add_downtimes(record, tracker->catalog(), memory);
    add_doublings(record, tracker->catalog(), now, memory);
    std::string text;
    for (const auto& down : memory.down()) {
      text += fmt::format("{} since {}:", down.resource(), down.since());
      for (const auto& failure : down.failures())
        text += fmt::format(" {} {}", failure.task(), failure.node());
    }
    for (const auto& doubling : memory.doubled()) text += "twice: " + doubling.resource();
    return text;
  }
  void clean_up(const char* resource, const char* node) {
    Entry entry = cleanup_entry(resource, node, "alice");
    entry.at = now += 1000;
    record.add(entry);
  }

  // "2 up n1, 5 unplanned failure n1": with the second at which each began.
  std::string story(const char* resource) const {
    constexpr const char* kStates[] = {"up", "unknown", "planned", "unplanned", "deleted"};
    std::vector<std::string> parts;
    if (record.latest(resource) == nullptr) return "";
    for (const Entry* entry : record.states().at(resource)) {
      std::string& part =
          parts.emplace_back(fmt::format("{} {}", entry->at / 1000, kStates[static_cast<int>(entry->state)]));
      for (const std::string& word : {entry->cause, entry->node}) part += word.empty() ? "" : " " + word;
    }
    return fmt::to_string(fmt::join(parts, ", "));
  }

  cib::Document document = cib::Document::empty();
  membership::View view;
  std::optional<Tracker> tracker;
  std::vector<Entry> seen;
  FencedNodes fenced;
  Record record;
  bool reads_at_once = true;  // The recorder reads a changed configuration a moment later.
  std::int64_t now = 0;
  int calls = 0;
  int failed_checks = 0;  // These two are for the next operation.
  std::int64_t failing_ms = 0;
};

TEST(AvailabilityEpisode, AJoinDuringARecoveryExplainsALaterStop) {
  Episode episode;
  episode.note(0, Episode::Trigger::kNodeLoss, causes::kNodeLost, "n3");
  episode.acted(100, false);
  episode.note(1000, Episode::Trigger::kJoin, causes::kNodeJoined, "n2");
  EXPECT_EQ(episode.explain(1500, {}).cause, causes::kNodeLost);
  Episode disconnected = episode;
  disconnected.note(5000, Episode::Trigger::kAttribute, causes::kAttribute, "pingd");
  EXPECT_EQ(disconnected.explain(5000, {}).cause, causes::kAttribute);
  EXPECT_EQ(episode.explain(5000, {}).cause, causes::kNodeJoined);
  episode.acted(5000, false);
  EXPECT_EQ(episode.explain(9000, {}).cause, causes::kScheduler);
}

TEST(AvailabilityEpisode, AStopAfterTheLostNodeIsBackIsDueToItsReturn) {
  Episode episode;
  episode.note(0, Episode::Trigger::kNodeLoss, causes::kNodeLost, "n3");
  episode.acted(100, false);
  episode.note(1000, Episode::Trigger::kJoin, causes::kNodeJoined, "n3");
  EXPECT_EQ(episode.explain(1500, {}),
            (Entry{.state = State::kPlanned, .cause = causes::kNodeJoined, .detail = "n3"}));
}

TEST_F(AvailabilityTracker, AnOutageKeepsTheFencingThatItsNodeDiedOf) {
  begin(tracked_primitive("a") + tracked_primitive("b"));
  run(1, "a", "start");
  run(2, "b", "start");
  const FenceCause cause{FenceCause::Kind::kOperationFailed, "fs", "monitor"};
  fenced.on_order({.target = "n1", .cause = cause}, true);
  fenced.on_order({.target = "n2", .cause = cause}, true);
  fenced.on_outcome({.request = {.target = "n2", .cause = cause}, .succeeded = false}, true);
  for (const unsigned node : {1U, 2U}) {
    lose(node);
    fence(node);
  }
  EXPECT_EQ(record.latest("a")->state, State::kUnplanned);
  EXPECT_EQ(record.latest("a")->exit_reason, "being-fenced operation-failed fs monitor");
  EXPECT_EQ(fencing_of(*record.latest("a")).value().cause().operation(), "monitor");
  EXPECT_FALSE(fencing_of(*record.latest("b"))) << "its fencing had failed before it was lost";
}

TEST_F(AvailabilityTracker, AFencingDeviceIsToldFromAService) {
  begin(
      "<clone id='c'><primitive id='bmc' class='stonith' type='fence_test'/></clone><group id='g'>"
      "<primitive id='pdu' class='stonith' type='fence_test'/>" +
      tracked_primitive("a") + "</group>");
  for (const Item& item : tracker->catalog().items())
    EXPECT_EQ(item.fence_device, item.id != "g" && item.id != "a") << item.id;
}

TEST_F(AvailabilityTracker, AGroupIsDownFromAMembersFailureUntilItsLastMemberRunsAgain) {
  begin("<group id='g'>" + tracked_primitive("a") + tracked_primitive("b") + "</group>");
  run(1, "a", "start");
  run(1, "b", "start");
  monitor(1, "a", 7);
  run(1, "b", "stop");
  run(1, "a", "stop");
  run(1, "a", "start");
  run(1, "b", "start");
  EXPECT_EQ(story("a"), "2 up n1, 5 unplanned failure n1, 11 up n1");
  EXPECT_EQ(story("b"), "4 up n1, 6 unplanned dependency n1, 13 up n1");
  EXPECT_EQ(story("g"), "4 up n1, 5 unplanned failure n1, 13 up n1");
  EXPECT_EQ(record.states().at("g")[1]->detail, "a monitor: not running");
  EXPECT_EQ(record.events().at("a").size(), 1U);
}

TEST_F(AvailabilityTracker, AMoveIsPlannedEvenWhileAnUnrelatedResourceFailsUntilItsOwnStartFails) {
  begin(tracked_primitive("a") + tracked_primitive("x"));
  run(1, "a", "start");
  run(1, "x", "start");
  modify("constraints", R"(<rsc_location id="cli-prefer-a" rsc="a" node="n2" score="INFINITY"/>)");
  monitor(1, "x", 7);
  run(1, "a", "stop");
  run(2, "a", "start", 1);
  run(2, "a", "stop");
  run(1, "a", "start");
  EXPECT_EQ(story("a"), "2 up n1, 6 planned move n1, 9 unplanned failure n2, 13 up n1");
  EXPECT_EQ(record.events().at("a").size(), 1U);
}

TEST_F(AvailabilityTracker, ALostNodesResourceIsUnknownUntilItIsFencedAndThenWasDownSinceItWasLastAlive) {
  begin("<group id='g'>" + tracked_primitive("a") + "</group>" + tracked_primitive("b"),
        R"(<rsc_order id="o" first="g" then="b"/>)");
  run(1, "a", "start");
  run(2, "b", "start");
  lose(1);
  EXPECT_EQ(story("g"), "2 up n1, 11 unknown node-lost n1");
  now += 30'000;
  fence(1);
  run(2, "b", "stop");
  run(3, "a", "start");
  EXPECT_EQ(story("a"), "2 up n1, 11 unplanned node-lost n1, 49 up n3");
  EXPECT_EQ(story("g"), story("a"));
  EXPECT_EQ(story("b"), "4 up n2, 46 unplanned dependency n2");
}

TEST_F(AvailabilityTracker, ANodeThatReturnsWithItsResourceLeavesUnknownTimeAndNoOutage) {
  begin(tracked_primitive("a"));
  run(1, "a", "start");
  lose(1);
  operation(1, "a", "monitor", 0, 7);
  EXPECT_EQ(story("a"), "2 up n1, 9 unknown node-lost n1, 13 up n1");
  EXPECT_TRUE(record.events().empty());
}

TEST_F(AvailabilityTracker, ACloneIsUpWhileAnyInstanceRuns) {
  begin("<clone id='c'>" + tracked_primitive("a") + "</clone>");
  run(1, "a", "start");
  run(2, "a", "start");
  lose(1);
  fence(1);
  EXPECT_EQ(story("c"), "2 up");
  monitor(2, "a", 1);
  EXPECT_EQ(story("c"), "2 up, 16 unplanned failure n2");
}

TEST_F(AvailabilityTracker, APromotableCloneIsUpWhileAnInstanceIsPromoted) {
  begin("<master id='m'>" + tracked_primitive("a") + "</master>");
  run(1, "a", "start");
  run(2, "a", "start");
  run(1, "a", "promote");
  monitor(1, "a", 8, 8);
  attribute(1, "standby", "on");
  run(1, "a", "demote");
  run(2, "a", "promote");
  monitor(2, "a", 0, 8);
  EXPECT_EQ(story("m"), "6 up n1, 8 planned standby n1, 11 up n2, 12 unplanned failure n2");
}

TEST_F(AvailabilityTracker, ALiveMigrationIsNoOutageAndKeepsItsCause) {
  begin(tracked_primitive("vm"));
  run(1, "vm", "start");
  attribute(1, "standby", "on");
  run(1, "vm", "migrate_to");
  run(2, "vm", "migrate_from");
  run(1, "vm", "stop");
  EXPECT_EQ(story("vm"), "2 up n1, 7 up standby n2");
}

TEST_F(AvailabilityTracker, AStartThatFailsAtOnceEndsAPlannedStop) {
  begin(tracked_primitive("a"));
  run(1, "a", "start");
  meta("primitive", "a", "target-role", "Stopped");
  run(1, "a", "stop");
  reads_at_once = false;
  meta("primitive", "a", "target-role", "Started");
  run(1, "a", "start", 1);
  run(1, "a", "stop");
  tracker->update_catalog();
  write();
  EXPECT_EQ(story("a"), "2 up n1, 3 planned stopped n1, 6 unplanned failure n1");
}

TEST_F(AvailabilityTracker, MaintenanceIsUnknownAStopIsPlannedAndDeletionEndsTheRecord) {
  begin(tracked_primitive("a") + tracked_primitive("never"));
  run(1, "a", "start");
  for (const char* value : {"true", "false"}) {
    now += 1000;
    meta("primitive", "a", "maintenance", value);
  }
  for (const char* value : {"true", "false"}) {
    now += 1000;
    attribute(1, "maintenance", value);
  }
  meta("primitive", "a", "target-role", "Stopped");
  run(1, "a", "stop");
  apply({.kind = cib::Op::Kind::kDelete, .xpath = "//primitive[@id='a']"});
  EXPECT_EQ(story("a"),
            "2 up n1, 3 unknown maintenance, 4 up n1, 5 unknown maintenance, 6 up n1, 7 planned stopped n1, "
            "8 deleted");
  EXPECT_EQ(story("never"), "");
}

TEST_F(AvailabilityTracker, AnAttributeThatDrivesAResourceAwayIsUnplannedAndARuleIsPlanned) {
  begin(tracked_primitive("a"));
  run(1, "a", "start");
  now += 10'000;
  attribute(1, "pingd", "0");
  run(1, "a", "stop");
  run(2, "a", "start");
  now += 10'000;
  run(2, "a", "stop");
  EXPECT_EQ(story("a"), "2 up n1, 13 unplanned attribute n1, 16 up n2, 27 planned scheduler n2");
}

TEST_F(AvailabilityTracker, AStandbyThatLeavesNoNodeIsUnplannedFromItsBeginning) {
  begin("<group id='g'>" + tracked_primitive("a") + tracked_primitive("b") + "</group>");
  property("stonith-enabled", "false");
  run(1, "a", "start");
  run(1, "b", "start");
  for (const unsigned node : {3U, 2U, 1U}) attribute(node, "standby", "on");
  run(1, "b", "stop");
  run(1, "a", "stop");
  review_after(0);
  EXPECT_EQ(story("g"), "4 up n1, 5 planned standby n1");
  review_after(5);
  attribute(1, "standby", "off");
  run(1, "a", "start");
  run(1, "b", "start");
  EXPECT_EQ(story("g"), "4 up n1, 5 unplanned no-node n1, 17 up n1");
  EXPECT_EQ(story("a"), "2 up n1, 7 unplanned no-node n1, 15 up n1");
}

TEST_F(AvailabilityTracker, WhatNeedsAStoppedResourceRemainsPlanned) {
  begin(tracked_primitive("a") + tracked_primitive("b"),
        R"(<rsc_colocation id="c" rsc="b" with-rsc="a" score="INFINITY"/>)");
  property("stonith-enabled", "false");
  run(1, "a", "start");
  run(1, "b", "start");
  meta("primitive", "a", "target-role", "Stopped");
  run(1, "b", "stop");
  run(1, "a", "stop");
  review_after(60);
  EXPECT_EQ(story("b"), "4 up n1, 5 planned configuration n1");
  EXPECT_FALSE(tracker->has_gaps());
}

TEST_F(AvailabilityTracker, AResourceThatRanTwiceIsNoStandby) {
  begin("<group id='g'>" + tracked_primitive("a") + tracked_primitive("b") + "</group>");
  run(1, "a", "start");
  run(1, "b", "start");
  attribute(2, "standby", "on");
  operation(2, "a", "monitor", 0, 7);
  run(1, "b", "stop");
  run(1, "a", "stop");
  run(2, "a", "stop");
  run(1, "a", "start");
  run(1, "b", "start");
  EXPECT_EQ(story("a"), "2 up n1, 8 up n2, 10 unplanned ran-twice n2, 13 up n1");
  EXPECT_EQ(story("g"), "4 up n1, 6 unplanned ran-twice n1, 15 up n1");
  EXPECT_EQ(record.events().at("a").at(0)->detail, "it also ran on n1");
  attribute(1, "standby", "on");
  run(1, "b", "stop");
  EXPECT_EQ(record.latest("g")->cause, causes::kStandby);
}

TEST_F(AvailabilityTracker, ARollIsTheCauseOfItsMovesAndItsTurnsAreOnRecordOnce) {
  begin(tracked_primitive("a"));
  run(1, "a", "start");
  cib::roll::Record roll{.id = "r", .nodes = {"n1", "n2"}, .holds_standby = true};
  property(cib::roll::kProperty, roll.text());
  run(1, "a", "stop");
  run(2, "a", "start");
  now += 20'000;
  roll.holds_standby = false;
  property(cib::roll::kProperty, roll.text());
  run(2, "a", "stop");
  run(1, "a", "start");
  EXPECT_EQ(story("a"), "2 up n1, 3 planned roll n1, 6 up n2, 27 planned roll n2, 30 up n1");
  roll.halted = "why";
  property(cib::roll::kProperty, roll.text());
  watch();
  now += 1000;
  apply({.kind = cib::Op::Kind::kDelete, .xpath = "//cluster_property_set"});
  std::string told;
  for (const Entry* each : record.events().at(kRollSeries)) told += each->cause + " " + each->detail + ",";
  EXPECT_EQ(told, "roll-turn ,roll-halted why,roll-ended ,");
}

TEST(AvailabilityRollouts, OnlyAChangeOfStateOrVersionIsAnEvent) {
  using cib::restarts::Rollout;
  cib::restarts::Notes last;
  const auto step = [&last](std::vector<Rollout> rollouts) {
    const cib::restarts::Notes before = std::exchange(last, {{}, std::move(rollouts)});
    std::string told;
    for (const Entry& entry : rollout_entries(before, last)) {
      const ClusterEvent event = cluster_event_of(entry).value();
      told += fmt::format("{} {} {},", entry.cause, event.resource(), event.detail());
    }
    return told;
  };
  EXPECT_EQ(step({{.clone = "c", .version = "1", .reason = "waits"}}), "rollout-began c ,");
  EXPECT_EQ(step({{.clone = "c", .version = "1", .turn = "n2"}}), "");
  EXPECT_EQ(step({{.clone = "c", .version = "1", .state = Rollout::State::kPaused, .reason = "why"}}),
            "rollout-paused c why,");
  EXPECT_EQ(step({{.clone = "c", .version = "1"}}), "rollout-resumed c ,");
  EXPECT_EQ(step({{.clone = "c", .version = "2", .state = Rollout::State::kHalted, .reason = "why"}}),
            "rollout-began c ,rollout-halted c why,");
  EXPECT_EQ(step({}), "rollout-ended c ,");
}

TEST_F(AvailabilityTracker, ADrillIsTheCauseOfItsOwnFailureAndOfNoOther) {
  begin(tracked_primitive("a") + tracked_primitive("b") + tracked_primitive("c"));
  run(1, "a", "start");
  run(2, "b", "start");
  run(3, "c", "start");
  const auto tell = [&](const cib::drill::Report& report) {
    publish(1, cib::drill::kAttribute, cib::drill::attribute_value(now, report));
  };
  cib::drill::Report kill{1, cib::drill::Failure::kKill, "n1", "a"};
  tell(kill);
  tell(kill);
  for (int i = 0; i < 2; ++i) {
    monitor(1, "a", 7);
    run(1, "a", "stop");
    run(1, "a", "start");
    monitor(1, "a", 0);
  }
  kill.stage = cib::drill::Report::Stage::kFailed;
  kill.result = "it failed again";
  tell(kill);
  tell({2, cib::drill::Failure::kCut, "n3"});
  for (const unsigned node : {3U, 2U}) {
    lose(node);
    fence(node);
  }
  const ipc::Availability given = answer();
  std::string told;
  for (const auto& resource : given.resources())
    for (const auto& outage : resource.outages())
      told += fmt::format("{} ({}), ", outage.cause(), outage.detail());
  EXPECT_EQ(told, "failure (monitor: not running), drill (kill a), node-lost (n2), drill (cut n3), ");
  ASSERT_EQ(given.cluster_events_size(), 3);
  const ClusterEvent& result = given.cluster_events(1);
  EXPECT_EQ(std::tuple(result.kind(), result.drill(), result.resource(), result.detail()),
            std::tuple(ClusterEvent::DRILL_FAILED, "kill", "a", "it failed again"));
}

class DatabaseAvailability : public AvailabilityTracker {
 protected:
  using Report = cib::replication::Report;
  using Copy = cib::replication::State;

  DatabaseAvailability() {
    begin(R"(<master id="m"><primitive id="db" class="ocf" provider="systole" type="PostgreSQL"/></master>)");
    for (const unsigned node : {1U, 2U}) run(node, "db", "start");
  }
  void report(unsigned node, const Report& report) { publish(node, "db-report", report.text()); }
};

TEST_F(DatabaseAvailability, APrimaryThatTakesNoWritesIsDown) {
  run(1, "db", "promote");
  EXPECT_EQ(story("db"), "6 up n1") << "there is no report yet";
  report(1, {.state = Copy::kPrimary});
  report(2, {.state = Copy::kRecovering});
  report(1, {.state = Copy::kPrimary, .obstacle = cib::replication::Obstacle::kWritesWait});
  report(1, {.state = Copy::kPrimary});
  publish(1, "db-pulse", cib::replication::Pulse{.disk = cib::replication::Disk::kHangs}.text());
  publish(1, "db-pulse", cib::replication::Pulse{}.text());
  publish(1, "db-pulse", cib::replication::Pulse{.outdated = true}.text());
  EXPECT_EQ(story("db"),
            "6 up n1, 9 unplanned no-writes n1, 10 up n1, 11 unplanned no-writes n1, 12 up n1, 13 unknown "
            "not-probed");
  EXPECT_EQ(story("m"), story("db"));
}

TEST_F(DatabaseAvailability, ASwitchoverLastsUntilWritesAreTakenAndRemainsPlanned) {
  report(1, {.state = Copy::kWaiting});
  run(1, "db", "promote");
  report(1, {.state = Copy::kPrimary});
  attribute(1, "standby", "on");
  report(1, {.state = Copy::kStopped});
  run(1, "db", "demote");
  report(2, {.state = Copy::kPromoting});
  run(2, "db", "promote");
  report(2, {.state = Copy::kPrimary, .obstacle = cib::replication::Obstacle::kNoReplica});
  report(2, {.state = Copy::kPrimary});
  EXPECT_EQ(story("db"), "8 up n1, 10 planned standby n1, 16 up n2");
}

TEST_F(DatabaseAvailability, ASwitchoverAfterWhichNoWritesAreTakenIsUnplanned) {
  run(1, "db", "promote");
  attribute(1, "standby", "on");
  run(1, "db", "demote");
  report(2, {.state = Copy::kPrimary, .obstacle = cib::replication::Obstacle::kNoReplica});
  run(2, "db", "promote");
  review_after(30);
  EXPECT_EQ(story("db"), "6 up n1, 7 planned standby n1");
  review_after(30);
  EXPECT_EQ(story("db"), "6 up n1, 7 unplanned no-writes n2");
}

TEST_F(AvailabilityTracker, ANewWatcherReadsTheSameStatesFromTheHistory) {
  begin(tracked_primitive("up") + tracked_primitive("failed") + tracked_primitive("recovered") +
        tracked_primitive("stopped") + "<master id='m'>" + tracked_primitive("promoted") + "</master>");
  for (const char* id : {"up", "failed", "recovered", "stopped", "promoted"}) run(1, id, "start");
  run(1, "promoted", "promote");
  for (const char* id : {"failed", "recovered"}) monitor(1, id, 7);
  for (const char* id : {"recovered", "stopped"}) run(1, id, "stop");
  run(2, "recovered", "start");
  const Batch before = record.everything();
  now += 1000;
  watch();
  write();
  EXPECT_EQ(record.everything(), before);
  record = Record();
  watch();
  write();
  EXPECT_EQ(story("up") + ", " + story("failed") + ", " + story("recovered") + ", " + story("promoted"),
            "21 up n1, 21 unplanned failure n1, 21 up n2, 21 up n1");
}

TEST_F(AvailabilityTracker, AnOutageThatChecksHaveConfirmedBeginsWithTheFirstOfThem) {
  begin(tracked_primitive("web"));
  run(1, "web", "start");
  const auto check = [&](int failed, int for_s, int rc = 0) {
    now += 9000;
    std::tie(failed_checks, failing_ms) = std::pair(failed, for_s * 1000);
    monitor(1, "web", rc);
  };
  check(1, 5);
  check(0, 0);
  EXPECT_EQ(story("web"), "2 up n1");
  check(1, 5);
  check(2, 15);
  EXPECT_EQ(story("web"), "2 up n1, 27 unplanned failure n1");
  check(2, 25, 1);
  run(1, "web", "stop");
  EXPECT_EQ(remembered(), "web since 27: health check n1");
  run(1, "web", "start");
  check(2, 8);
  check(0, 0);
  EXPECT_EQ(story("web"), "2 up n1, 27 unplanned failure n1, 56 up n1, 58 unplanned failure n1, 76 up n1");
  EXPECT_EQ(remembered(), "");
}

TEST_F(AvailabilityTracker, NeitherAProbeNorAMaintenanceEndsWhatChecksHaveFound) {
  begin(tracked_primitive("web"));
  run(1, "web", "start");
  failed_checks = 2;
  monitor(1, "web", 0);
  operation(1, "web", "monitor", 0, 7);
  failed_checks = 1;
  monitor(1, "web", 0);
  EXPECT_EQ(story("web"), "2 up n1, 3 unplanned failure n1");
  property("maintenance-mode", "true");
  EXPECT_EQ(remembered(), "web since 3: health check n1");
  property("maintenance-mode", "false");
  monitor(1, "web", 0);
  EXPECT_EQ(remembered(), "");
}

TEST_F(AvailabilityTracker, ANodeThatDiesInMaintenanceIsDownSinceItsLastHeartbeat) {
  begin(tracked_primitive("web"));
  run(2, "web", "start");
  now += 1000;
  attribute(2, "maintenance", "true");
  lose(2);
  fence(2);
  EXPECT_THAT(story("web"), testing::HasSubstr("10 unplanned node-lost n2"));
}

TEST_F(AvailabilityTracker, FailedStartsAreRememberedUntilOneSucceedsOrAPersonActs) {
  begin("<group id='g'>" + tracked_primitive("web") + "</group>");
  for (const unsigned node : {1U, 2U, 1U}) {
    run(node, "web", "start", 1);
    run(node, "web", "stop");
  }
  operation(2, "web", "start", kRcPending, 0);
  EXPECT_EQ(remembered(), "web since 2: start n2 start n1");
  clean_up("other", "");
  clean_up("g", "n2");
  EXPECT_EQ(remembered(), "web since 2: start n1");
  operation(2, "web", "start", 0, 0);
  EXPECT_EQ(remembered(), "");
  monitor(2, "web", 7);
  run(2, "web", "stop");
  EXPECT_EQ(remembered(), "web since 17:");
  now += 1000;
  meta("primitive", "web", "target-role", "Stopped");
  EXPECT_EQ(remembered(), "");
}

TEST_F(AvailabilityTracker, ASecondCopyOrPrimaryIsRememberedForADayOrUntilACleanup) {
  begin(tracked_primitive("web") +
        "<clone id='c'><meta_attributes id='m'><nvpair id='p' name='promotable' "
        "value='true'/></meta_attributes>" +
        tracked_primitive("db") + "</clone>");
  run(1, "web", "start");
  for (const unsigned node : {1U, 2U}) run(node, "db", "start");
  run(1, "db", "promote");
  operation(3, "db", "monitor", 0, 7);
  EXPECT_EQ(remembered(), "");
  operation(2, "web", "monitor", 0, 7);
  EXPECT_EQ(remembered(), "twice: web");
  clean_up("web", "");
  monitor(2, "db", 8);
  EXPECT_EQ(remembered(), "twice: db");
  now += kDoublingKeptMs + 1000;
  EXPECT_EQ(remembered(), "");
}

TEST_F(AvailabilityTracker, ARuleBeginsAndEndsAMaintenance) {
  begin(
      R"(<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="m"><rule id="r" score="1">)"
      R"(<date_expression id="d" operation="in_range" start="1970-01-01 00:01:00Z" end="1970-01-01 00:02:00Z"/></rule>)"
      R"(<nvpair id="n" name="maintenance" value="true"/></meta_attributes></primitive>)");
  run(1, "web", "start");
  for (const int second : {50, 70, 130}) {
    tracker->follow_rules(now = second * 1000);
    write();
  }
  EXPECT_EQ(story("web"), "2 up n1, 70 unknown maintenance, 130 up n1");
}

TEST_F(AvailabilityTracker, TheOutageOnARemoteNodeBeginsWithItsLastAnswer) {
  begin(tracked_primitive("web") + tracked_primitive("n9"));
  modify("status", R"(<status><node_state id="9" uname="n9" remote_node="true" in_ccm="true"/></status>)",
         clients::kJoin);
  run(1, "n9", "start");
  run(9, "web", "start");
  now += 60'000;
  failing_ms = 30'000;
  monitor(1, "n9", 1);
  EXPECT_EQ(story("web"), "4 up n9, 35 unknown node-lost n9");
  fence(9);
  EXPECT_EQ(answer().resources(0).outages(0).begin_ms(), 35'000);
}

TEST_F(AvailabilityTracker, AMigrationIsNoSecondCopyAndHidesNoLaterOne) {
  begin(tracked_primitive("vm"));
  run(1, "vm", "start");
  run(1, "vm", "migrate_to");
  operation(2, "vm", "migrate_from", 0, 0);
  run(1, "vm", "stop");
  EXPECT_EQ(remembered(), "");
  operation(3, "vm", "monitor", 0, 7);
  EXPECT_EQ(remembered(), "twice: vm");
}

}  // namespace
}  // namespace systole::controller::availability
