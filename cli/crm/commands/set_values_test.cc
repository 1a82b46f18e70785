// After a command that sets a value, the cluster uses that value, or the command fails and says what
// overrides it. The shell, the console's operations and Pacemaker's tools are judged alike, by the resolver.
#include <gmock/gmock.h>

#include <random>

#include "cib/document/values.h"
#include "cib/rules/resolver.h"
#include "cib/tree/marks.h"
#include "cli/crm/testing/cluster_test_support.h"
#include "cli/tools.h"

namespace systole::crm::set_values {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class SetValues : public ClusterShellTest {
 protected:
  void SetUp() override {
    ClusterShellTest::SetUp();
    crm("configure\nprimitive a Dummy meta $id=common target-role=Started migration-threshold=3\n"
        "primitive b Dummy meta $id-ref=common\nprimitive db Dummy\nclone dbs db\n");
  }
  int tool(const std::string& line) {
    const Words words = *split_words(line);
    cli::Context c = cluster_context();
    c.name = words.front();
    c.args = {words.begin() + 1, words.end()};
    if (waits_) c.open = [this](const cli::SessionChoice&) { return waiting_session(); };
    return c.name == "crm" ? crm_tool(c) : cli::find_tool(c.name)->run(c);
  }
  std::string ok(const std::string& line) {
    EXPECT_EQ(tool(line), 0) << line << "\n" << console_.all;
    return console_.all;
  }
  // A command that is refused changes nothing.
  std::string refused(const std::string& line, int code) {
    const std::string before = cluster_.document.serialize();
    EXPECT_EQ(tool(line), code) << line << "\n" << console_.all;
    EXPECT_EQ(cluster_.document.serialize(), before) << line;
    return console_.all;
  }
  cib::rules::Resolver resolver() {
    return {cluster_.document.root(), local_time(WallTime(Seconds(1'790'000'000)))};
  }
  pugi::xml_node resource(const std::string& id) const {
    return Configuration(cluster_.document.root()).find_resource(id);
  }
  std::string meta(const std::string& id, const char* name) {
    return std::string(resolver().meta(resource(id)).get(name));
  }
  std::string of_node(const char* name) { return std::string(resolver().node_attributes("node1").get(name)); }
  std::string constraints() { return crm("configure show type:location"); }
  void set_transient(const char* name, const char* value) {
    ASSERT_TRUE(cli::memory_session(cluster_.document, paths_, "test")->set_attribute("node1", name, value));
  }

  // Its cluster acts while the command waits.
  class WaitingSession : public FakeClusterSession {
   public:
    WaitingSession(FakeCluster& cluster, std::function<void()> act)
        : FakeClusterSession(cluster, "root"), act_(std::move(act)) {}
    Result<void> wait_idle(Duration) override {
      act_();
      return {};
    }

   private:
    std::function<void()> act_;
  };
  std::unique_ptr<cli::Session> waiting_session() {
    return std::make_unique<WaitingSession>(cluster_, waits_);
  }

  std::function<void()> waits_;
};

TEST_F(SetValues, AResourceThatRefersToASetGetsAValueOfItsOwn) {
  EXPECT_EQ(ok("crm resource stop b"), "");
  EXPECT_EQ(meta("b", "target-role"), "Stopped");
  ok("crm resource meta b set migration-threshold 9");
  EXPECT_EQ(ok("crm_resource -r b --meta -g migration-threshold"), "9\n");
  ok("crm_resource -r b --meta -p migration-threshold -v 8");
  EXPECT_EQ(meta("b", "migration-threshold"), "8");
  EXPECT_EQ(meta("a", "target-role") + meta("a", "migration-threshold"), "Started3");
  EXPECT_THAT(ok("crm configure verify"), Not(HasSubstr("common"))) << "the two sets must not tie";

  EXPECT_THAT(ok("crm_resource -r b --meta -d target-role"),
              HasSubstr("still gets a value from the set common"));
  EXPECT_THAT(refused("crm_resource -r b --meta -d target-role", 78), HasSubstr("the set common"));
  EXPECT_THAT(refused("crm resource meta b delete target-role", 1), HasSubstr("the set common"));
}

TEST_F(SetValues, AChangeOfASharedSetNamesItsOtherUsers) {
  for (const char* line :
       {"crm resource stop a", "crm_resource -r a --meta -p target-role -v Started",
        "crm configure set a.migration-threshold 4", "crm resource meta a delete target-role",
        "crm resource meta a delete migration-threshold"})
    EXPECT_THAT(ok(line), HasSubstr("common is shared, so this change also applies to b")) << line;
}

TEST_F(SetValues, ARuleThatHoldsIsNamedUnlessTheCommandNamesASet) {
  crm("configure primitive r Dummy params $id=here 5: rule #uname eq node2 fake=x params $id=plain fake=y");
  EXPECT_THAT(refused("crm resource param r set fake z", 1),
              HasSubstr("from the set here, whose rule holds now"));
  refused("crm_resource -r r -p fake -v z", 109);
  ok("crm_resource -r r -s plain -p fake -v z");
  EXPECT_EQ(resolver().parameters(resource("r"), "node1").get("fake"), "z");
  EXPECT_EQ(resolver().parameters(resource("r"), "node2").get("fake"), "x");
}

TEST_F(SetValues, APropertyOrADefaultIsSetWhereItCounts) {
  crm("configure\nrsc_defaults priority=1\nrsc_defaults high: 9: resource-stickiness=5\n");
  EXPECT_THAT(refused("crm configure rsc_defaults resource-stickiness=7", 1), HasSubstr("the set high"));
  ok("crm_attribute -t rsc_defaults -n resource-stickiness -v 7");
  EXPECT_EQ(meta("db", "resource-stickiness"), "7");
  EXPECT_THAT(ok("crm_attribute -t rsc_defaults -s rsc-options -n resource-stickiness -v 8"),
              HasSubstr("warning: resource-stickiness gets another value from the set high"));
  ok("crm configure rsc_defaults rsc-options: resource-stickiness=9");
  EXPECT_EQ(meta("db", "resource-stickiness"), "7");
}

TEST_F(SetValues, WhatOneToolBansTheOtherClears) {
  for (const char* ban : {"crm resource ban db node2", "crm_resource --ban -r db -N node2"})
    for (const char* clear :
         {"crm resource clear db", "crm resource clear dbs node2", "crm_resource --clear -r db"}) {
      ok(ban);
      EXPECT_EQ(constraints(), "location cli-ban-db-on-node2 dbs role=Started -inf: node2\n") << ban;
      EXPECT_THAT(ok(clear), HasSubstr("cli-ban-db-on-node2")) << clear;
      EXPECT_EQ(constraints(), "") << clear;
    }
  ok("crm resource move a node2 P1M");
  EXPECT_THAT(constraints(), HasSubstr("2026-10-21 14:13:20Z"));
}

TEST_F(SetValues, BansOfPacemakerAndOfEarlierReleasesAreClearedAndReplaced) {
  for (const std::string named : {"db", "dbs"})
    for (const char* line : {"crm resource clear db", "crm_resource --clear -r db",
                             "crm_resource --clear -r dbs", "crm_resource --move -r db -N node2"}) {
      crm(fmt::format("configure location cli-ban-{0}-on-node2 {0} role=Started -inf: node2", named));
      ok(line);
      EXPECT_THAT(constraints(), Not(HasSubstr("cli-ban"))) << named << ": " << line;
    }
}

TEST_F(SetValues, AResourceThatRefersToItsOwnSetCanBeChanged) {
  ok(R"(cibadmin -C -o resources -X '<primitive id="s" class="ocf" provider="heartbeat" type="Dummy">)"
     R"(<meta_attributes id="sm"><nvpair id="sr" name="target-role" value="Started"/></meta_attributes>)"
     R"(<meta_attributes id-ref="sm"/></primitive>')");
  ok("crm resource stop s");
  ok("crm resource meta s set priority 3");
  EXPECT_EQ(meta("s", "target-role") + meta("s", "priority"), "Stopped3");
}

TEST_F(SetValues, AClonesRoleStaysInTheChildThatHasIt) {
  ok("crm resource meta db set target-role Started");
  ok("crm_resource -r dbs --meta -p target-role -v Stopped");
  EXPECT_EQ(meta("db", "target-role"), "Stopped");
  ok("crm_resource -r db --meta -d target-role");
  EXPECT_EQ(meta("db", "target-role"), "");
}

TEST_F(SetValues, AHostThatIsNamedAfterABundleIsNoReplica) {
  ok(R"(cibadmin -C -o nodes -X '<node id="9" uname="box-host"/>')");
  ok(R"(cibadmin -C -o resources -X '<bundle id="box"><podman image="x"/><network control-port="3123"/>)"
     R"(<primitive id="inner" class="ocf" provider="heartbeat" type="Dummy"/></bundle>')");
  ok("crm_resource --ban -r inner -N box-host");
  EXPECT_EQ(constraints(), "location cli-ban-inner-on-box-host box role=Started -inf: box-host\n");
}

TEST_F(SetValues, TheRightToOneAttributeIsEnoughToMarkIt) {
  crm("configure\nprimitive c Dummy\nrole operator read xpath:/cib write "
      "xpath:\"//resources//meta_attributes/nvpair[@name='target-role']\" write type:rsc_location\n"
      "acl_target carol operator\nproperty enable-acl=true\n");
  const std::string file = crm("configure show");
  for (const char* command : {"stop c", "start c", "stop c", "move c node2"})
    crm(fmt::format("resource {}", command), 0, "carol");
  crm("resource unmanage c", 1, "carol");
  std::ofstream(path("file")) << file;
  EXPECT_THAT(
      crm("configure apply " + path("file")),
      AllOf(HasSubstr("target-role of c"), HasSubstr("constraint cli-prefer-c"), HasSubstr("unchanged: ")));
}

TEST_F(SetValues, PacemakersToolsMarkOnlyTheMoveOfAPrimary) {
  crm("configure\nprimitive s Dummy\nclone ss s meta promotable=true\n");
  settle();
  for (const char* line :
       {"crm_resource -r a -M -N node2", "crm_resource -r dbs -B -N node2",
        "crm_resource -r db --meta -p target-role -v Stopped", "crm_attribute -n maintenance-mode -v true"})
    ok(line);
  EXPECT_THAT(cluster_.document.serialize(), Not(HasSubstr("systole-mark")));
  ok("crm_attribute -n maintenance-mode -D");
  ok("crm_resource -r ss -M -N node2 --promoted");
  EXPECT_THAT(cluster_.document.serialize(), HasSubstr("systole-mark"));
}

TEST_F(SetValues, AMoveOfAPrimaryNeedsACopyThatRunsAndIsNewAfterAnUndo) {
  crm("configure\nprimitive s Dummy\nclone ss s meta promotable=true\nnode node1 attributes master-s=5\n"
      "node node2 attributes master-s=1\nnode node3 attributes standby=on\n");
  settle();
  EXPECT_THAT(crm("resource move ss node3", 1), HasSubstr("to node3, where no replica of it works"));
  crm("resource move ss node2");
  const auto move = [&] { return cluster_.document.section("constraints").child("rsc_location"); };
  pugi::xml_document noted;
  cib::tree::add_mark(noted.append_copy(move()), cib::tree::Mark::kPromoted);
  ASSERT_TRUE(cluster_.session("root")->cib(
      {.kind = cib::Op::Kind::kModify, .section = "constraints", .xml = cib::to_xml(noted.first_child())}));
  ASSERT_TRUE(cib::tree::has_mark(move(), cib::tree::Mark::kPromoted));
  crm("resource clear ss");
  crm("configure undo");
  EXPECT_TRUE(cib::tree::has_mark(move()));
  EXPECT_FALSE(cib::tree::has_mark(move(), cib::tree::Mark::kPromoted));
}

TEST_F(SetValues, WaitingReportsWhatItHasStartedAndDoesNotRun) {
  crm("configure\nprimitive c Dummy meta target-role=Stopped\nprimitive d Dummy\n"
      "location nowhere c rule -inf: defined #uname\n");
  waits_ = [&] { settle(); };
  const auto warns = HasSubstr("WARNING: c does not run; `crm explain c` says why");
  EXPECT_THAT(ok("crm -w resource start c"), warns);
  EXPECT_THAT(ok("crm -w resource start c"), warns);
  for (const char* line : {"resource stop d", "resource start d", "resource stop dbs", "resource start db",
                           "configure primitive e Dummy"})
    EXPECT_THAT(ok(fmt::format("crm -w {}", line)), Not(HasSubstr("does not run"))) << line;
}

TEST_F(SetValues, WaitingReportsWhatFailedMeanwhile) {
  waits_ = [&] {
    settle({{"a", "start", "node1", 0, 1}, {"a", "start", "node2", 0, 1}, {"a", "start", "node3", 0, 1}});
  };
  EXPECT_THAT(ok("crm -w resource start b"),
              testing::ContainsRegex("WARNING: start of a on node. failed: error"));
  waits_ = [&] {
    cluster_.fencing.push_back({.target = "node3", .action = "reboot", .succeeded = true, .completed = 5});
  };
  EXPECT_THAT(ok("crm -w configure property batch-limit=5"),
              AllOf(HasSubstr("reboot of node3"), Not(HasSubstr("start of"))));
}

// The same commands on a file, where transient attributes need no daemon.
class SetValuesInAFile : public SetValues {
 protected:
  int in_file(const std::string& line) {
    const Words words = *split_words(line);
    cli::Context c = file_context();
    c.name = words.front();
    c.args = {words.begin() + 1, words.end()};
    return c.name == "crm" ? crm_tool(c) : cli::find_tool(c.name)->run(c);
  }
  cli::Context file_context() {
    cli::Context c = context({});
    c.open = [this](const cli::SessionChoice&) {
      return cli::memory_session(cluster_.document, paths_, "crm");
    };
    return c;
  }
};

TEST_F(SetValuesInAFile, AStandbyOrMaintenanceEndsATransientValueThatSaysOtherwise) {
  for (const auto& [line, name, transient, wanted] :
       std::vector<std::tuple<const char*, const char*, const char*, bool>>{
           {"crm node standby node1", "standby", "off", true},
           {"crm node online node1", "standby", "on", false},
           {"crm_standby -N node1 -v on", "standby", "off", true},
           {"crm_standby -N node1 -v off", "standby", "on", false},
           {"crm_standby -N node1 -l forever -v on", "standby", "off", true},
           {"crm node maintenance node1", "maintenance", "false", true},
           {"crm node ready node1", "maintenance", "true", false}}) {
    set_transient(name, transient);
    EXPECT_EQ(in_file(line), 0) << line << console_.all;
    EXPECT_EQ(cib::is_true(of_node(name)), wanted) << line;
  }
}

TEST_F(SetValuesInAFile, OtherTransientValuesStayAndAreNamed) {
  set_transient("standby", "on");
  set_transient("rack", "3");
  for (const auto& [line, code] :
       std::map<std::string, int>{{"crm_standby -N node1 -l forever -v off", 0},
                                  {"crm configure node node1 attributes standby=off", 1},
                                  {"crm node attribute node1 set rack 7", 1},
                                  {"crm_attribute -N node1 -n rack -v 7", 78},
                                  {"crm_attribute -N node1 -n rack -v 7 --force", 0},
                                  {"crm_attribute -N node1 -l forever -n rack -v 8", 0}}) {
    EXPECT_EQ(in_file(line), code) << line;
    EXPECT_THAT(console_.all, HasSubstr("transient attribute")) << line;
    EXPECT_EQ(of_node("standby") + of_node("rack"), "on3") << line;
  }
  EXPECT_EQ(resolver().permanent_attributes("node1").get("standby"), "off");
}

// Draws a CIB whose sets have scores, rules and references, with values for one name in each kind of set.
class DrawnCib {
 public:
  explicit DrawnCib(unsigned seed) : random_(seed) {}

  bool chance(unsigned percent) { return random_() % 100 < percent; }
  std::string pick(const Words& words) { return words[random_() % words.size()]; }

  std::string xml() {
    std::string text =
        R"(<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" )"
        R"(num_updates="0"><configuration><crm_config>)";
    text += sets("cluster_property_set", "maintenance-mode", {"true", "false"});
    text += "</crm_config><nodes>";
    for (const char* id : {"1", "2"})
      text += fmt::format(R"(<node id="{0}" uname="node{0}">{1}</node>)", id,
                          sets("instance_attributes", "standby", {"on", "off"}));
    text += R"(</nodes><resources><template id="t" class="ocf" provider="heartbeat" type="Dummy">)";
    text += resource_sets();
    text += "</template>";
    for (const char* id : {"a", "b"}) text += primitive(id);
    for (const char* part : {"<group id='g'>", "m1", "m2", "</group>", "<clone id='c'>", "<group id='cg'>",
                             "m3", "</group>", "</clone>"}) {
      text += *part == '<' ? part : primitive(part);
      if (*part == '<' && part[1] != '/')
        text += sets("meta_attributes", "target-role", {"Started", "Stopped"});
    }
    text += "</resources><constraints/><rsc_defaults>";
    text += sets("meta_attributes", "target-role", {"Started", "Stopped"});
    text += R"(</rsc_defaults></configuration><status><node_state id="1" uname="node1">)";
    if (chance(50))
      text +=
          fmt::format(R"(<transient_attributes id="1"><instance_attributes id="status-1"><nvpair id="st" )"
                      R"(name="standby" value="{}"/></instance_attributes></transient_attributes>)",
                      pick({"on", "off"}));
    return text + "</node_state></status></cib>";
  }

  bool has_obstacles() const { return with_obstacles_; }  // Rules, and scores that cannot be outranked.

 private:
  std::string resource_sets() {
    const std::string meta = sets("meta_attributes", "target-role", {"Started", "Stopped"});
    return meta + sets("instance_attributes", "fake", {"x", "y"});
  }

  std::string primitive(const char* id) {
    const char* agent = chance(40) ? R"(template="t")" : R"(class="ocf" provider="heartbeat" type="Dummy")";
    return fmt::format(R"(<primitive id="{}" {}>{}</primitive>)", id, agent, resource_sets());
  }

  std::string sets(const char* tag, const std::string& name, const Words& values) {
    std::string text;
    Words others = sets_[name];
    for (int count = 0; count < 3 && chance(55); ++count) {
      if (!others.empty() && chance(30)) {
        const std::string other = pick(others);
        std::erase(others, other);
        text += fmt::format(R"(<{} id-ref="{}"/>)", tag, other);
        continue;
      }
      const bool bootstrap = name == "maintenance-mode" && count == 1 && chance(50);
      const std::string id = bootstrap ? "cib-bootstrap-options" : fmt::format("set{}", ++ids_);
      text += fmt::format(R"(<{} id="{}")", tag, id);
      if (chance(35))
        text += fmt::format(R"( score="{}")",
                            with_obstacles_ ? pick({"INFINITY", "5", "-1"}) : pick({"5", "1", "-1"}));
      text += ">";
      if (with_obstacles_ && chance(25)) text += rule(id, name == "fake");
      if (!pairs_[name].empty() && chance(15)) {
        text += fmt::format(R"(<nvpair id-ref="{}"/>)", pick(pairs_[name]));
      } else if (chance(75)) {
        text += fmt::format(R"(<nvpair id="{}-pair" name="{}" value="{}"/>)", id, name, pick(values));
        pairs_[name].push_back(id + "-pair");
      }
      text += fmt::format("</{}>", tag);
      sets_[name].push_back(id);
    }
    return text;
  }

  std::string rule(const std::string& id, bool may_name_node) {
    const std::string test =
        may_name_node && chance(50)
            ? R"(expression attribute="#uname" operation="eq" value="node2")"
            : fmt::format(R"(date_expression operation="gt" start="{}-01-01")", pick({"2001", "2101"}));
    return fmt::format(R"(<rule id="{0}-rule" score="0"><{1} id="{0}-test"/></rule>)", id, test);
  }

  std::mt19937 random_;
  std::map<std::string, Words> sets_,
      pairs_;  // Those that can be referred to, by the name that they are for.
  int ids_ = 0;
  bool with_obstacles_ = chance(40);
};

class DrawnCommands : public SetValuesInAFile {
 protected:
  struct Drawn {
    std::string subject, name, value;  // An empty value is deleted.
    Words lines;
    std::optional<Operation> operation = {};
  };

  static Drawn draw(DrawnCib& dice) {
    const auto lines = [](const Words& forms, const std::string& subject, const std::string& value) {
      Words made;
      for (const std::string& form : forms) made.push_back(fmt::format(fmt::runtime(form), subject, value));
      return made;
    };
    const std::string kind =
        dice.pick({"role", "role", "role", "parameter", "delete", "standby", "property", "default"});
    const bool on = dice.chance(50);
    const std::string role = on ? "Stopped" : "Started", id = dice.pick({"a", "b", "m1", "m2", "m3"});
    if (kind == "role") {
      const std::string any = dice.pick({id, id, "g", "c", "cg"});
      return {any, "target-role", role,
              lines({on ? "crm resource stop {0}" : "crm resource start {0}",
                     "crm resource meta {0} set target-role {1}",
                     "crm_resource -r {0} --meta -p target-role -v {1}"},
                    any, role)};
    }
    if (kind == "parameter")
      return {
          id, "fake", "new",
          lines({"crm resource param {0} set fake {1}", "crm_resource -r {0} -p fake -v {1}"}, id, "new")};
    if (kind == "delete")
      return {id, "fake", "",
              lines({"crm resource param {0} delete fake", "crm_resource -r {0} -d fake"}, id, "")};
    if (kind == "standby")
      return {"node1", "standby", on ? "on" : "off",
              lines({on ? "crm node standby {0}" : "crm node online {0}",
                     "crm node attribute {0} set standby {1}", "crm_standby -N {0} -v {1}"},
                    "node1", on ? "on" : "off"),
              SetAttributes{SetAttributes::Of::kNode, "node1", {{"standby", on ? "on" : "off"}}}};
    if (kind == "property")
      return {
          "cluster", "maintenance-mode", on ? "true" : "false",
          lines({on ? "crm maintenance on" : "crm maintenance off",
                 "crm configure property maintenance-mode={1}", "crm_attribute -n maintenance-mode -v {1}"},
                "", on ? "true" : "false"),
          SetAttributes{SetAttributes::Of::kCluster, "", {{"maintenance-mode", on ? "true" : "false"}}}};
    return {"defaults", "target-role", role,
            lines({"crm configure rsc_defaults target-role={1}",
                   "crm_attribute -t rsc_defaults -n target-role -v {1}"},
                  "", role),
            SetAttributes{SetAttributes::Of::kResourceDefaults, "", {{"target-role", role}}}};
  }

  int perform(const Operation& operation) {
    cli::Context c = file_context();
    Shell shell(c);
    return shell.perform(operation) ? 0 : 1;
  }

  // On each node.
  Words used(const std::string& subject, const std::string& name) {
    if (subject == "cluster") return {std::string(resolver().properties().text(name))};
    if (subject == "node1") return {of_node(name.c_str())};
    if (name == "target-role") return {meta(subject, "target-role")};
    Words values;
    for (const char* node : {"node1", "node2"})
      values.emplace_back(resolver().parameters(resource(subject), node).get(name));
    return values;
  }

  bool is_within(const std::string& id, const std::function<bool(const std::string&)>& test) const {
    for (pugi::xml_node part = resource(id); is_resource(part); part = part.parent())
      if (test(object_id(part))) return true;
    return false;
  }

  void judge_success(const Drawn& drawn, const std::string& said,
                     const std::map<std::string, Words>& before) {
    const bool names_set = said.find("from the set") != std::string::npos;
    // A statement that defines a set, or a form that edits it, may stand beside rules.
    const bool is_excused =
        names_set && (drawn.value.empty() || said.find("whose rule holds") != std::string::npos);
    excused_ += is_excused && !drawn.value.empty() ? 1 : 0;
    if (!is_excused) {
      // crm_resource leaves a clone's role in the child that has it.
      const bool in_child = drawn.subject == "c" && said.find("Set 'cg'") != std::string::npos &&
                            said.find("Set 'c'") == std::string::npos;
      EXPECT_THAT(used(in_child ? "cg" : drawn.subject, drawn.name), testing::Each(drawn.value));
    }
    if (resource(drawn.subject).empty()) return;
    const std::string whole = drawn.subject == "cg" ? "c" : drawn.subject;
    const std::size_t list = std::min(said.find("also applies to "), said.size());
    const auto is_named = [&](const std::string& id) {
      return id == whole || testing::Value(said.substr(list), testing::ContainsRegex(" " + id + "[,\n]"));
    };
    for (const auto& [id, old] : before) {
      if (is_within(id, [&](const std::string& part) { return part == drawn.subject; })) {
        if (!is_excused) {
          EXPECT_THAT(used(id, drawn.name), testing::Each(drawn.value)) << id;
        }
      } else if (used(id, drawn.name) != old && said.find("rsc_defaults") == std::string::npos) {
        EXPECT_TRUE(is_within(id, is_named)) << id << " has changed, and is not named";
      }
    }
  }

  unsigned excused_ = 0;
};

TEST_F(DrawnCommands, TheValueIsUsedOrTheCommandSaysWhatOverridesIt) {
  constexpr unsigned kSeeds = 500;
  unsigned done = 0;
  for (unsigned seed = 1; seed <= kSeeds && !HasFailure(); ++seed) {
    DrawnCib dice(seed);
    cluster_.document = cib::Document::parse(dice.xml()).value();
    const std::string original = cluster_.document.serialize(true);
    const Drawn drawn = draw(dice);
    std::map<std::string, Words> before;
    if (!resource(drawn.subject).empty())
      for (const char* id : {"a", "b", "m1", "m2", "m3"}) before[id] = used(id, drawn.name);
    const std::string line =
        drawn.operation && dice.chance(25) ? "the console's form" : dice.pick(drawn.lines);
    const int code = line.starts_with("crm") ? in_file(line) : perform(*drawn.operation);
    const std::string said = console_.all;
    SCOPED_TRACE(fmt::format("seed {}: {}\n{}\n{}", seed, line, said, original));
    if (code == 0) {
      ++done;
      judge_success(drawn, said, before);
      continue;
    }
    EXPECT_EQ(cluster_.document.serialize(true), original);
    EXPECT_THAT(said,
                testing::ContainsRegex("from the set (set|cib-)|--set-name|Multiple attributes|is not set|"
                                       "transient attribute|set[0-9]+-pair"));
    // The shell's own commands always find a way, unless a rule or an infinite score stands in it.
    if (!dice.has_obstacles() && !drawn.value.empty()) {
      EXPECT_THAT(line, Not(testing::ContainsRegex("^crm (resource|node|maintenance)")));
    }
  }
  EXPECT_GT(done, kSeeds * 2 / 3);
  EXPECT_LT(excused_, kSeeds / 50);
}

}  // namespace
}  // namespace systole::crm::set_values
