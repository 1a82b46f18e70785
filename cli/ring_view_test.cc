// What `systole ring` and `crm cluster health` say of rings that the tests make up.
#include "report/status/ring_view.h"

#include <gtest/gtest.h>

#include "admin/findings/failed_resources.h"
#include "admin/findings/health.h"
#include "admin/session/document_session.h"
#include "cli/testing/tools_test_support.h"
#include "cli/tool/output.h"

namespace systole::cli {
namespace {

ClusterInfo healthy() {
  ClusterInfo info;
  info.nodes = {{1, "alpha", 11, 1, true, true, {"10.0.0.1", "10.1.0.1"}, 1},
                {2, "beta", 12, 1, true, false, {"10.0.0.2", "10.1.0.2"}, 1},
                {3, "gamma", 13, 1, true, false, {"10.0.0.3", "10.1.0.3"}, 1}};
  info.ring_representative = 1;
  info.ring_sequence = 0x2d;
  info.ring_state = "OPERATIONAL";
  info.quorate = info.synced = true;
  info.votes = info.expected_votes = 3;
  info.threshold = 2;
  info.cluster_name = "test";
  info.local_node = "alpha";
  info.dc = "beta";
  info.local_id = 1;
  info.totem = {{"token", 1000}};
  info.level = 2;
  info.levels = {2, 2};
  info.counters = {{"views", 4}, {"messages_sent", 1000}, {"retransmits", 2}};
  info.token_rotation_us = 2500;
  for (const std::uint32_t peer : {2U, 3U}) {
    info.peers.push_back({peer, 10 + peer, true, true, true, 0, 0, {1, 2}});
    for (const std::uint32_t number : {0U, 1U}) {
      ClusterInfo::Link link;
      link.peer = peer;
      link.link = number;
      link.local = fmt::format("10.{}.0.1", number);
      link.remote = fmt::format("10.{}.0.{}", number, peer);
      link.up = true;
      link.used = number == 0;
      link.latency_us = 120;
      link.latency_min_us = 90;
      link.latency_max_us = 1100;
      link.latency_samples = 7;
      link.mtu = 1500;
      link.tx_data = {100, 5000};
      info.links.push_back(link);
    }
  }
  return info;
}

WallTime at(std::int64_t seconds) { return WallTime(Seconds(seconds)); }

bool has(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

TEST(RingView, TellsTheWholeRing) {
  const std::string text = ring_text({healthy(), at(100)});
  for (const char* part :
       {"Ring of test as alpha (1) sees it\n", "  State:     OPERATIONAL, view 45.1, 3 of 3 nodes\n",
        "  Quorum:    yes, 3 of 3 votes, 2 needed\n",
        "  Token:     round in 2.50 ms, timeout 1000 ms, lost 0 times\n",
        "  Messages:  1000 sent, 0 delivered, 2 packets sent again; 4 views\n", "  Loop:      never too late",
        "  Protocol:  level 2, this node speaks level 2\n", "  * alpha (1): member, this node\n",
        "  * beta (2): member\n", "0.12   0.09..1.10  0.0%  1500", "Refused frames:\n  * none\n"})
    EXPECT_TRUE(has(text, part)) << part << "\n" << text;
}

TEST(RingView, TellsTrouble) {
  ClusterInfo info = healthy();
  info.nodes[2].member = false;
  info.peers[0].levels = {1, 3};
  info.peers[1] = {3, 0, false, true, false, 4, 8400, {3, 4}};
  info.links[3].up = false;
  info.links[3].downs = 2;
  info.refused = {{"node 3\x1b[31m", "key", 9}};
  info.delays = 2;
  info.worst_delay_us = 400'000;
  info.next_key = 5;
  info.key_phase = "receive-only";
  info.key_waiting_for = {3};
  const std::string text = ring_text({info, at(100)});
  for (const char* part :
       {("gamma (3): LOST, heard, but it DOES NOT HEAR us, KEPT OUT: it speaks levels 3 to 4 of the "
         "protocol, "
         "left 4 times lately, QUARANTINED for 8.4 s more"),
        "beta (2): member, speaks levels 1 to 3 of the protocol\n", "DOWN, was down 2x",
        "9 of node 3\\x1b[31m (key): encrypted with another cluster key", "LATE 2 times, at worst 400.00 ms",
        "00000005 follows, receive-only: waits for gamma (3)"})
    EXPECT_TRUE(has(text, part)) << part << "\n" << text;
}

TEST(RingView, SaysNothingOfWhatCorosyncDoesNotTell) {
  ClusterInfo info = healthy();
  info.engine.emplace();
  info.transport = "udpu";
  for (auto& link : info.links) link.mtu = 0;
  const std::string text = ring_text({info, at(100)});
  EXPECT_TRUE(has(text, "Corosync, transport udpu")) << text;
  for (const char* unknown : {"Loop:", "Key:", "Refused", "lost", "%", " B\n"})
    EXPECT_FALSE(has(text, unknown)) << unknown << "\n" << text;
}

TEST(RingView, FitsIntoATerminal) {
  ClusterInfo info = healthy();
  info.counters["messages_sent"] = info.counters["messages_delivered"] = 1'234'567'890;
  info.peers[1] = {3, 0, false, true, false, 4, 8400, {3, 4}};
  info.nodes[2].member = false;
  info.links[3].downs = 12;
  info.refused = {{"node 3", "impostor", 9}};
  for (const std::size_t columns : {80U, 60U}) {
    const std::string text = ring_text({info, at(100)}, nullptr, columns);
    for (std::size_t begin = 0; begin < text.size(); begin = text.find('\n', begin) + 1)
      EXPECT_LE(text.find('\n', begin) - begin, columns) << text.substr(begin);
    for (const char* kept : {" 4 views\n", "QUARANTINED", "another", "was down 12x"})
      EXPECT_TRUE(has(text, kept)) << kept << "\n" << text;
    EXPECT_EQ(has(text, "received"), columns == 80) << text;
    EXPECT_FALSE(has(text, "least..most")) << text;
  }
  EXPECT_TRUE(has(ring_text({info, at(100)}), "least..most"));
}

TEST(RingView, RatesAreOfTheTimeBetween) {
  RingSample before{healthy(), at(100)}, now{healthy(), at(102)};
  now.info.counters["messages_sent"] = 1500;
  now.info.links[0].tx_data.bytes += 4096;
  std::string text = ring_text(now, &before);
  EXPECT_TRUE(has(text, "1500 sent (250/s)")) << text;
  EXPECT_TRUE(has(text, "2.0 KiB/s")) << text;
  now.info.counters["messages_sent"] = 3;  // The daemon was started anew.
  text = ring_text(now, &before);
  EXPECT_TRUE(has(text, "3 sent, ")) << text;
}

TEST(RingView, IsATreeForPrograms) {
  pugi::xml_document document;
  add_ring_tree(document, healthy());
  const pugi::xml_node ring = document.child("ring");
  EXPECT_STREQ(ring.attribute("view").value(), "45.1");
  EXPECT_STREQ(ring.child("token").attribute("rotation_us").value(), "2500");
  EXPECT_EQ(
      std::distance(ring.child("links").children("link").begin(), ring.child("links").children("link").end()),
      4);
  const std::string json = json_text(ring);
  EXPECT_TRUE(has(json, "\"rotation_us\": 2500")) << json;
  EXPECT_TRUE(has(json, "\"member\": true")) << json;
}

class RingTool : public testing::Test {
 protected:
  struct Fake : DocumentSession {
    explicit Fake(const ClusterInfo& i)
        : DocumentSession(
              Place::kLive, "live",
              {[] { return std::string("<cib/>"); }, [](const cib::Document&) { return Result<void>(); }},
              Paths{}, "test", "root"),
          info_(i) {}
    Result<ClusterInfo> info(bool) override { return info_; }
    const ClusterInfo& info_;
  };
  Outcome run(std::vector<std::string> args) {
    CapturingConsole console;
    Context context;
    context.name = "systole-ring";
    context.args = std::move(args);
    context.console = &console;
    context.now = [] { return at(5); };
    context.open = [this](const SessionChoice&) -> Result<std::unique_ptr<Session>> {
      return std::make_unique<Fake>(info);
    };
    return {run_ring(context), console.output, console.errors};
  }
  ClusterInfo info = healthy();
};

TEST_F(RingTool, HasThreeFormats) {
  EXPECT_TRUE(has(run({"-1"}).out, "Ring of test"));
  EXPECT_TRUE(has(run({}).out, "Ring of test"));  // No terminal: once.
  const Outcome xml = run({"--output-as=xml"});
  EXPECT_TRUE(xml.out.starts_with("<pacemaker-result") && has(xml.out, "<ring cluster=\"test\"")) << xml.out;
  EXPECT_TRUE(run({"--output-as=json"}).out.starts_with("{\n"));
  EXPECT_EQ(run({"--output-as=html"}).code, 64);
  EXPECT_EQ(run({"--interval=0"}).code, 64);
  EXPECT_TRUE(has(run({"--help"}).out, "--one-shot"));
}

// --- Health
// --------------------------------------------------------------------------------------------------------

class Health : public testing::Test {
 protected:
  static constexpr const char* kDevice =
      R"(<group id="g"><primitive id="f" class="stonith" type="external/ssh"/></group>)";

  void SetUp() override {
    input.info = healthy();
    input.now = at(1'700'000'000);
    input.clock_synchronised = true;
    input.disk = {"/var/lib/systole", 8ULL << 30, 10ULL << 30};
    input.files.emplace();
    resources(kDevice);
  }
  void resources(const std::string& xml, const std::string& properties = "") {
    document = cib::Document::parse("<cib><configuration><crm_config><cluster_property_set id='p'>" +
                                    properties + "</cluster_property_set></crm_config><nodes/><resources>" +
                                    xml + "</resources><constraints/></configuration><status/></cib>")
                   .value();
    input.document = &document;
  }
  // The findings that are not good, as "GRADE area text".
  std::vector<std::string> found() const {
    std::vector<std::string> list;
    for (const Finding& each : check_health(input)) {
      EXPECT_EQ(each.remedy.empty(), each.grade == Finding::Grade::kGood) << each.text;
      EXPECT_FALSE(each.grade == Finding::Grade::kWrong && each.kind == Finding::Kind::kOther) << each.text;
      if (each.grade != Finding::Grade::kGood)
        list.push_back(fmt::format("{} {} {}", each.grade == Finding::Grade::kWrong ? "WRONG" : "note",
                                   each.area, each.text));
    }
    return list;
  }
  void expect_one(const std::string& what) {
    const auto list = found();
    ASSERT_EQ(list.size(), 1U) << fmt::format("{}", fmt::join(list, "\n")) << "\nwanted: " << what;
    EXPECT_TRUE(has(list[0], what)) << list[0] << "\nwanted: " << what;
  }

  cib::Document document = cib::Document::parse("<cib/>").value();
  HealthInput input;
};

TEST_F(Health, AllIsWell) {
  EXPECT_TRUE(found().empty());
  const auto findings = check_health(input);
  EXPECT_EQ(findings.size(), 9U);
  const std::string text = health_text(findings);
  EXPECT_TRUE(text.starts_with("ok     ring     OPERATIONAL, view 45.1, DC beta\n")) << text;
}

TEST_F(Health, ACrashedDaemonWhoseLinksStillCountAsUpIsNoNetworkFault) {
  input.info.nodes[1].member = false;
  input.fencing = {{.target = "beta", .action = "reboot", .wait = FenceWait::kRestart}};
  EXPECT_TRUE(has(found().at(0), "WRONG nodes the daemon of beta has ended")) << found()[0];
}

TEST_F(Health, ANodeThatShutDownIsStoppedNotLost) {
  input.info.nodes[1].member = input.info.peers[0].heard = false;
  pugi::xml_node state = document.section("status").append_child("node_state");
  state.append_attribute("id") = "2";
  state.append_attribute("incarnation") = "12";
  state.append_attribute("expected") = "down";
  EXPECT_EQ(found().front(), "WRONG nodes beta is stopped: it shut down cleanly");
  state.attribute("expected") = "member";
  EXPECT_EQ(found().front(), "WRONG nodes beta is lost");
  state.attribute("expected") = "down";
  state.remove_attribute("incarnation");
  EXPECT_EQ(found().front(), "WRONG nodes beta is lost") << "it was fenced";
}

TEST(FailedResources, EachNodeHasItsNewestReason) {
  ClusterView view;
  view.status.resources.emplace_back().id = "svc";
  const auto failed = [&](const char* node, const char* task, const char* reason, std::int64_t when) {
    OperationView& failure = view.failures.emplace_back();
    failure.resource = "svc";
    failure.node = node;
    failure.task = task;
    failure.exit_reason = reason;
    failure.last_change = when;
  };
  failed("alpha", "start", "disk full", 30);
  failed("alpha", "monitor", "query timed out", 10);
  failed("beta", "start", "", 40);
  failed("gamma", "start", "disk full", 50);
  const auto findings = failed_resource_findings(view, healthy());
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(findings[0].text,
            "svc is down and has failed on all nodes: alpha, gamma (start: disk full); beta (start)");
}

TEST(FailedResources, ABlockedInstanceIsWrongAlthoughOthersRun) {
  ClusterView view;
  ResourceStatus& clone = view.status.resources.emplace_back();
  clone.kind = ResourceStatus::Kind::kClone;
  clone.children = {{.id = "db",
                     .role = pengine::Role::kPromoted,
                     .nodes = {"alpha"},
                     .alive = true,
                     .failed = true,
                     .blocked = true},
                    {.id = "db", .role = pengine::Role::kUnpromoted, .nodes = {"beta"}, .alive = true}};
  const auto findings = failed_resource_findings(view, healthy());
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(findings[0].grade, Finding::Grade::kWrong);
  EXPECT_TRUE(findings[0].text.starts_with("db is blocked on alpha after a failure")) << findings[0].text;
  EXPECT_TRUE(findings[0].remedy.ends_with("crm resource cleanup db")) << findings[0].remedy;
}

TEST_F(Health, ANodeThatWasJustFencedIsNotCalledRunning) {
  input.info.nodes[1].member = false;
  FenceEvent& event = input.fencing.emplace_back();
  event.target = "beta";
  event.action = "reboot";
  event.succeeded = true;
  event.completed = epoch_seconds(input.now) - 1;
  EXPECT_EQ(found().at(0), "WRONG nodes beta was fenced a moment ago");
  event.completed -= 60;
  EXPECT_TRUE(found().at(0).starts_with("WRONG nodes beta is running and reachable")) << found().at(0);
}

TEST_F(Health, EachTroubleIsFoundOnce) {
  struct Case {
    std::function<void(HealthInput&)> make;
    const char* found;
  };
  const std::vector<Case> cases{
      {[](auto& in) { in.info.ring_state = "GATHER"; }, "WRONG ring it is in the state GATHER"},
      {[](auto& in) { in.info.dc.clear(); }, "WRONG ring there is no DC"},
      {[](auto& in) { in.info.synced = false; }, "WRONG ring this node does not have"},
      {[](auto& in) { in.info.token_rotation_us = 600'000; }, "WRONG ring a token rotation takes 600 ms"},
      {[](auto& in) { in.info.delays = 3; }, "note ring the membership thread ran late 3 times"},
      {[](auto& in) { in.info.key_waiting_for = {2}; }, "note ring a key rotation is waiting"},
      {[](auto& in) { in.info.peers[0].quarantine_ms = 8200; },
       "WRONG nodes beta left 0 times recently and is kept out for 9 s"},
      {[](auto& in) {
         in.info.nodes[1].member = false;
         in.info.peers[0].levels = {1, 1};
       },
       "WRONG nodes beta is kept out: it supports level 1 of the protocol, this node level 2"},
      {[](auto& in) { in.info.peers[0].flaps = 2; }, "note nodes beta left 2 times recently"},
      {[](auto& in) { in.info.nodes[1].member = in.info.peers[0].heard = false; },
       "WRONG nodes beta is lost"},
      {[](auto& in) { in.info.nodes[1].member = false; },
       "WRONG nodes beta is running and reachable from this node, but another node cannot"},
      {[](auto& in) { in.info.nodes[1].member = in.info.peers[0].hears_us = false; },
       "WRONG nodes beta reaches this node, but does not receive"},
      {[](auto& in) {
         in.info.nodes[1].member = false;
         in.info.nodes[1].joins = 0;
         in.info.peers[0].heard = false;
       },
       "WRONG nodes beta was not seen"},
      {[](auto& in) { in.info.quorate = false; },
       "WRONG quorum this partition has no quorum: it has 3 of 3 votes"},
      {[](auto& in) {
         in.info.quorate = false;
         in.info.waiting_for_all = true;
       },
       "WRONG quorum there is none yet: wait_for_all"},
      {[](auto& in) { in.info.votes = 2; }, "note quorum 2 of 3 votes, 2 needed: losing one more node"},
      {[](auto& in) { in.info.device_votes = 1; }, "WRONG quorum the quorum device does not vote"},
      {[](auto& in) {
         in.info.device_votes = 1;
         in.info.device_casts = in.info.nodes[1].device_casts = in.info.nodes[2].device_casts = true;
         in.info.device_problem = "the quorum device at q:5403 is not reached: it does not answer";
       },
       "WRONG quorum the quorum device at q:5403 is not reached"},
      {[](auto& in) {
         in.info.device_votes = 1;
         in.info.device_casts = in.info.nodes[1].device_casts = in.info.nodes[2].device_casts = true;
       },
       "WRONG quorum this node does not get the quorum device's vote"},
      {[](auto& in) {
         in.info.device_votes = 1;
         in.info.device_casts = in.info.nodes[0].device_casts = in.info.nodes[2].device_casts = true;
       },
       "note quorum beta (2) does not get the quorum device's vote"},
      {[](auto& in) { in.info.links[1].up = false; },
       "WRONG links link 1 to beta (2) is down (10.1.0.1 -> 10.1.0.2)"},
      {[](auto& in) { in.info.links[0].local = "127.0.1.1"; },
       "WRONG links link 0: this node resolves to 127.0.1.1 on this host"},
      {[](auto& in) { in.info.links[0].remote = "127.0.1.1"; },
       "WRONG links link 0: beta (2) resolves to 127.0.1.1 on this host"},
      {[](auto& in) { in.info.links[0].loss = 0.25; }, "WRONG links link 0 to beta (2) loses 25.0%"},
      {[](auto& in) { in.info.links[0].loss = 0.02; }, "note links link 0 to beta (2) loses 2.0%"},
      {[](auto& in) { in.info.links[0].latency_us = 300'000; },
       "WRONG links link 0 to beta (2) has a latency of 300 ms"},
      {[](auto& in) { in.info.links[0].mtu = 600; },
       "note links link 0 to beta (2) carries packets of at most 600 bytes"},
      {[](auto& in) {
         for (auto& node : in.info.nodes) node.addresses.resize(1);
       },
       "note links there is one network only"},
      {[](auto& in) { in.info.nodes[2].addresses[1].clear(); },
       "note links gamma (3) has only one network, and the others have more"},
      {[](auto& in) { in.info.refused = {{"10.9.9.9", "auth", 4}}; },
       "note frames 4 of 10.9.9.9 were refused"},
      {[](auto& in) { in.info.refused = {{"10.9.9.9", "impostor", 4}}; },
       "note frames 4 of 10.9.9.9 were refused recently: in the name of a node that has another"},
      {[](auto& in) { in.last_change = JournalVersion{"0.9.0", "root@beta", "", "", 1'700'000'300}; },
       "note clock the last change (root@beta) is dated 300 s ahead"},
      {[](auto& in) {
         in.last_change = JournalVersion{"0.9.0", "root@beta", "", "", 1'700'000'300};
         in.clock_synchronised.reset();
       },
       "WRONG clock the last change (root@beta) is dated 300 s ahead"},
      {[](auto& in) { in.info.clock_ahead_ms = {{"beta", -9'000}, {"gamma", 12'500}}; },
       "WRONG clock the clock of gamma is 12 s ahead of this host's"},
      {[](auto& in) { in.clock_synchronised = false; }, "note clock this host's clock is not synchronised"},
      {[](auto& in) { in.disk->free = 4096; }, "WRONG disk the disk of /var/lib/systole is full"},
      {[](auto& in) {
         in.other_disks = {{"/run/systole", 0, 1ULL << 30, 1}, {"/var/log", 2ULL << 20, 1ULL << 30, 2}};
       },
       "WRONG disk the disk of /run/systole is full"},
      {[](auto& in) {  // One file system is one finding.
         in.disk->free = 0;
         in.other_disks = {{"/var/lib/pacemaker/cib", 0, 1ULL << 30}, {"/var/log", 0, 1ULL << 30}};
       },
       "WRONG disk the disk of /var/lib/systole is full"},
      {[](auto& in) {
         in.info.silence_limit_ms = 8030;
         in.info.longest_silence_ms = 4100;
         in.info.longest_silence_node = 2;
       },
       "note timers a node survives a pause or a cut of up to 8.0 s; the longest that this node has seen "
       "lately "
       "was 4.1 s, between it and beta (2)"},
      {[](auto& in) { in.disk->free = 30ULL << 20; }, "WRONG disk /var/lib/systole: 30 MiB"},
      {[](auto& in) { in.disk->free = 900ULL << 20; }, "note disk /var/lib/systole: 900 MiB"},
      {[](auto& in) { in.disk.reset(); }, "note disk its free space could not be determined"},
      {[](auto& in) { in.files.reset(); }, "note files corosync.conf and the key on this node's disk could"},
      {[](auto& in) { in.files->conf_problem = "/etc/corosync/corosync.conf: line 4"; },
       "WRONG files this node would not start again: /etc/corosync/corosync.conf: line 4"},
      {[](auto& in) { in.files->conf_differs = true; }, "note files corosync.conf on this node's disk"},
      {[](auto& in) { in.files->key_problem = "the cluster key is too short"; },
       "WRONG files this node would not start again: the cluster key"},
      {[](auto& in) { in.files->key_differs = true; }, "WRONG files the key on this node's disk differs"},
      {[](auto& in) {
         in.fencing = {{"beta", "reboot", "f", "", "", "timed out", false, 50},
                       {"beta", "reboot", "f", "", "", "", true, 40}};
       },
       "WRONG fencing beta could not be fenced (reboot): timed out"},
  };
  for (const Case& c : cases) {
    const HealthInput whole = input;
    c.make(input);
    expect_one(c.found);
    input = whole;
  }
}

// What is said of `area`: what was found, or that all is well, and the remedy.
TEST_F(Health, SaysWhatIsSoAndWhatHelps) {
  const auto said = [this](const char* area) {
    std::string text;
    for (const Finding& each : check_health(input))
      if (each.area == area) text += each.text + "; " + each.remedy + "\n";
    return text;
  };
  const HealthInput whole = input;
  EXPECT_TRUE(has(said("links"), "all 4 to members are up"));
  input.info.nodes[1].member = input.info.nodes[2].member = false;
  input.info.peers[0].heard = input.info.peers[1].heard = false;
  EXPECT_TRUE(has(said("links"), "none: this node is the only member")) << said("links");

  input.info.quorate = false;
  input.info.waiting_for_all = true;
  EXPECT_TRUE(has(said("quorum"), "crm cluster start-without beta gamma")) << said("quorum");
  input.info.waiting_for_all = false;
  input.info.votes = 1;
  EXPECT_TRUE(has(said("quorum"), "start-without beta gamma (it asks their power switches"))
      << said("quorum");
  EXPECT_FALSE(has(said("quorum"), "corosync-")) << said("quorum");
  for (const bool waiting : {false, true}) {  // One of them runs: votes are not to be changed.
    input.info.waiting_for_all = waiting;
    input.info.peers[0].heard = true;
    EXPECT_TRUE(has(said("quorum"), "fix what keeps the running nodes out")) << said("quorum");
    EXPECT_FALSE(has(said("quorum"), "start-without")) << said("quorum");
  }

  input = whole;  // All nodes, and no arbitrator.
  input.info.device_votes = 2;
  input.info.expected_votes = 5;
  input.info.threshold = 3;
  EXPECT_TRUE(has(said("quorum"), "restore the quorum device's vote")) << said("quorum");
  input.info.device_votes = 0;  // Nor is there to be one.
  EXPECT_TRUE(has(said("quorum"), "correct expected_votes")) << said("quorum");
  EXPECT_FALSE(has(said("quorum"), "device")) << said("quorum");

  input = whole;  // One member holds a disk's vote.
  input.info.device_votes = 1;
  input.info.device_casts = input.info.device_is_disk = input.info.nodes[1].device_casts = true;
  EXPECT_TRUE(found().empty());

  input = whole;
  input.info.engine.emplace();
  input.info.ring_state = "GATHER";
  EXPECT_TRUE(has(said("ring"), "Corosync, the membership provider, is not running")) << said("ring");
  EXPECT_FALSE(has(said("ring"), "GATHER")) << said("ring");
}

TEST_F(Health, NamesTheNodeWithTheOlderFileAndGivesNoAdviceOnVotes) {
  input.info.config_version = 2;
  input.info.other_confs = {{3, 1}};
  expect_one(
      "WRONG nodes gamma (3) runs with an older corosync.conf: its config_version is 1, and that of alpha "
      "(1) is 2");
  input.info.other_confs = {{3, 2}};
  expect_one("WRONG nodes the corosync.conf that gamma (3) runs with lists other nodes");

  input.info.other_confs = {{2, 3}};
  input.info.nodes.pop_back();
  input.info.votes = 2;
  for (const bool quorate : {true, false}) {
    input.info.quorate = quorate;
    const std::string text = health_text(check_health(input));
    EXPECT_NE(text.find("WRONG  nodes    alpha (1) runs with an older corosync.conf"), std::string::npos)
        << text;
    for (const char* advice : {"quorumtool", "expected_votes", "two_node"})
      EXPECT_EQ(text.find(advice), std::string::npos) << text;
  }
}

TEST_F(Health, AFencingThatSucceededLaterIsWell) {
  input.fencing = {{"beta", "reboot", "f", "", "", "timed out", false, 40},
                   {"beta", "reboot", "f", "", "", "", true, 50}};
  EXPECT_TRUE(found().empty());
}

TEST_F(Health, WhyANodesFramesAreRefusedIsWhatIsWrong) {
  const auto of_nodes = [this] {
    std::string text;
    for (const Finding& each : check_health(input))
      if (each.area == std::string("nodes")) text += each.text + "; " + each.remedy;
    return text;
  };
  input.info.nodes[2].member = input.info.peers[1].heard = input.info.peers[1].hears_us = false;
  for (const auto& [reason, remedy] : {std::pair("key", "copy authkey"),
                                       {"cluster", "correct cluster_name"},
                                       {"twin", "a nodeid of its own"},
                                       {"impostor", "compare the nodelist"}}) {
    input.info.refused = {{"node 3", "replay", 99}, {"node 3", reason, 9}, {"node 3", "auth", 99}};
    EXPECT_TRUE(has(of_nodes(), "gamma is kept out, its frames are refused: ")) << of_nodes();
    EXPECT_TRUE(has(of_nodes(), remedy)) << of_nodes();
    EXPECT_EQ(found().size(), 4U) << "and three notes";
  }
  input.info.refused = {{"node 3", "replay", 99}};
  EXPECT_TRUE(has(of_nodes(), "gamma is lost")) << of_nodes();
  input.info.refused = {{"10.0.0.9", "twin", 9}};
  input.info.peers[1].heard = true;
  EXPECT_TRUE(has(of_nodes(), "another host uses this node's id; give each node a nodeid")) << of_nodes();
}

TEST_F(Health, ATwinIsNamedOnTheMembersAndIsAllThatItsOwnHostReports) {
  input.info.refused = {{"node 3", "has-twin", 9}};
  EXPECT_TRUE(has(found().at(0), "WRONG nodes gamma has a twin")) << found().at(0);
  input.info.refused = {{fmt::format("node {}", input.info.local_id), "is-twin", 1}};
  input.info.quorate = false;
  expect_one("WRONG nodes this host is a twin of");
  EXPECT_TRUE(has(found().at(0), "may still run")) << found().at(0);
  EXPECT_TRUE(has(check_health(input).at(0).remedy, "switch this host off"));
}

TEST_F(Health, AConfigurationThatWasSetAsideFailsItIfThatMayBeTheRealOne) {
  input.notices = {{.id = "1f", .node = "gamma", .cluster = "trial", .resources = 1, .path = "/aside.xml"}};
  expect_one("note changes gamma joined with the configuration of another cluster");
  input.notices[0].resources = 20;
  expect_one("WRONG changes gamma joined");
  input.notices[0].resources = 1;
  input.notices[0].doubtful = true;
  expect_one("WRONG changes gamma joined");
}

TEST_F(Health, FencingIsConfigured) {
  resources(kDevice, "<nvpair id='s' name='stonith-enabled' value='false'/>");
  expect_one("WRONG fencing it is disabled");
  resources("<primitive id='d' class='ocf' provider='heartbeat' type='Dummy'/>");
  expect_one("WRONG fencing it is enabled, but there is no device");
  resources("",
            "<nvpair id='s' name='stonith-watchdog-timeout' value='10s'/>"
            "<nvpair id='w' name='have-watchdog' value='true'/>");
  EXPECT_TRUE(found().empty());
  // As the scheduler reads it: any spelling, either name, and devices by their template.
  for (const char* off : {"name='stonith-enabled' value='False'", "name='fencing-enabled' value='false'"}) {
    resources(kDevice, fmt::format("<nvpair id='s' {}/>", off));
    expect_one("WRONG fencing it is disabled");
  }
  resources("<template id='t' class='stonith' type='fence_x'/><primitive id='d' template='t'/>");
  EXPECT_TRUE(found().empty());
}

TEST_F(Health, TwoNodesWantTwoNode) {
  input.info.nodes.pop_back();
  input.info.peers.pop_back();
  std::erase_if(input.info.links, [](const auto& l) { return l.peer == 3; });
  input.info.votes = input.info.expected_votes = input.info.threshold = 2;
  expect_one("note quorum two nodes without two_node");
  input.info.two_node = true;
  EXPECT_TRUE(found().empty());
}

}  // namespace
}  // namespace systole::cli
