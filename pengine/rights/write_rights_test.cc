#include "pengine/rights/write_rights.h"

#include <gmock/gmock.h>

#include "pengine/observed/refusals.h"

namespace systole::pengine::rights_test {
namespace {

using enum NamedValue::Place;
using testing::HasSubstr;

std::string pair(const std::string& name, const std::string& value, const char* tag = "meta_attributes") {
  static int sets = 0;
  return fmt::format(R"(<{0} id="s{1}"><nvpair id="p{1}" name="{2}" value="{3}"/></{0}>)", tag, ++sets, name,
                     value);
}
std::string primitive(const std::string& id, const std::string& type = "Dummy",
                      const std::string& inside = "") {
  return fmt::format(R"(<primitive id="{}" class="ocf" provider="{}" type="{}">{}</primitive>)", id,
                     type == "remote" ? "pacemaker" : "heartbeat", type, inside);
}
std::string promotable(const std::string& id, const std::string& type) {
  return fmt::format(R"(<clone id="{}s">{}{}</clone>)", id, pair("promotable", "true"), primitive(id, type));
}
std::string bundle(const std::string& id, const std::string& type, const std::string& meta = "") {
  return fmt::format(
      R"(<bundle id="box"><podman image="i" replicas="2" promoted-max="1"/><network control-port="1"/>{}{}</bundle>)",
      meta, primitive(id, type, pair("container-attribute-target", "host")));
}
std::string ban(const std::string& id, const char* node = "r1") {
  return fmt::format(R"(<rsc_location id="ban-{0}" rsc="{0}" node="{1}" score="-INFINITY"/>)", id, node);
}
std::string test(const char* attribute, const char* operation, const char* value = "") {
  return fmt::format(R"(<expression id="e-{}" attribute="{}" operation="{}" value="{}"/>)", operation,
                     attribute, operation, value);
}
std::string rule(const std::string& id, const char* score, const std::string& tests, const char* more = "") {
  return fmt::format(
      R"(<rsc_location id="l-{0}" rsc="{0}" {3}><rule id="r-{0}" score="{1}" boolean-op="or">{2}</rule></rsc_location>)",
      id, score, tests, more);
}

// The members n1 and n2, and the remote nodes r1 and r2.
class WriteRightsTest : public testing::Test {
 protected:
  cib::Document document() const {
    return cib::Document::
        parse(fmt::format(
                  R"(<cib><configuration><crm_config>{}</crm_config><nodes><node id="1" uname="n1">{}</node>)"
                  R"(<node id="2" uname="n2"/></nodes><resources>{}{}{}</resources><constraints>{}</constraints>)"
                  R"({}</configuration><status>{}</status></cib>)",
                  properties, of_n1, primitive("r1", "remote", of_r1), primitive("r2", "remote"), resources,
                  constraints, defaults, status))
            .value();
  }
  // "ok", or why not.
  std::string verdict(const NamedValue& value) const {
    const cib::Document now = document();
    const auto allowed = WriteRights(now, {}).check(now, writer, value);
    return allowed ? "ok" : allowed.error().message;
  }
  bool may(NamedValue::Place place, const char* node, const char* name) const {
    return verdict({place, node, name}) == "ok";
  }

  std::string properties, of_n1, of_r1, resources, constraints, defaults, status;
  WriteRights::Writer writer{"r1"};
};

TEST_F(WriteRightsTest, TheAgentsThatReplicateLackNothingOnRemoteNodesAndInBundles) {
  for (const char* type : {"redis", "galera", "pgsql", "mysql", "mariadb", "rabbitmq-cluster"}) {
    for (const bool bundled : {false, true}) {
      resources = bundled ? bundle("db", type) : promotable("db", type);
      writer = bundled ? WriteRights::Writer{"box-0", "n1"} : WriteRights::Writer{"r1"};
      EXPECT_TRUE(WriteRights(document(), {}).shortfalls(document()).empty()) << type;
      EXPECT_TRUE(may(kTransient, "n2", "master-db") && may(kPermanent, "n2", "master-db:1"));
      for (const AgentsName& each : agents_names()) {
        const NamedValue value{each.place, each.place == kProperty ? "" : "n2",
                               fmt::format("{}db{}", each.prefix, each.suffix)};
        EXPECT_EQ(verdict(value), "ok") << value.name;
      }
    }
  }
}

TEST_F(WriteRightsTest, ANameBelongsToTheLongestIdAndAKnownOneToItsAgent) {
  resources = bundle("db", "pgsql") + primitive("db-2", "galera") + primitive("db-data") + primitive("dbx") +
              primitive("mq", "rabbitmq-cluster") + primitive("other");
  writer = {"box-0", "n1"};
  for (const char* name : {"db-data-status", "db_x", "lsn-db", "db"})
    EXPECT_TRUE(may(kTransient, "n2", name)) << name;
  for (const char* name : {"db-2-bootstrap", "db-2_x", "master-db-2", "db-data-x", "dbx-status", "db-other",
                           "other-db", "rmq-node-attr-last-known-mq"}) {
    for (const char* node : {"n2", "n1", "box-0"})
      EXPECT_THAT(verdict({kTransient, node, name}), HasSubstr("which may not run on it")) << name;
    EXPECT_FALSE(may(kProperty, "", name));
  }
  EXPECT_FALSE(may(kTransient, "n2", "dby"));
}

TEST_F(WriteRightsTest, AResourcesIdGivesNoRightToTheClustersNames) {
  for (const char* id :
       {"standby", "maintenance", "terminate", "shutdown", "db", "stonith", "enabled", "fencing", "name"})
    resources += primitive(id);
  for (const char* name :
       {"standby", "maintenance", "terminate", "shutdown", "fail-count-db", "last-failure-db", "#health-db",
        "stop-failure-db", "site-name", "resource-discovery-enabled"}) {
    EXPECT_FALSE(may(kTransient, "n1", name)) << name;
    EXPECT_FALSE(may(kPermanent, "r1", name)) << name;
  }
  for (const char* name :
       {"stonith-enabled", "fencing-enabled", "maintenance-mode", "shutdown-lock", "cluster-name", "x"})
    EXPECT_FALSE(may(kProperty, "", name)) << name;
  EXPECT_TRUE(may(kTransient, "r1", "#health-cpu") && may(kTransient, "r1", "standby"));
  EXPECT_FALSE(may(kTransient, "r1", "#refused:db"));
}

TEST_F(WriteRightsTest, EachWayToKeepAResourceOffTheNodeTakesItsValuesAway) {
  resources = primitive("db") + primitive("disk");
  of_n1 = pair("role", "db", "instance_attributes");
  ASSERT_TRUE(may(kProperty, "", "db_x"));
  for (const std::string& each :
       {ban("db"), rule("db", "-INFINITY", test("#kind", "ne", "cluster")),
        rule("db", "-INFINITY", test("#kind", "eq", "remote") + test("pingd", "not_defined")),
        rule("db", "0", test("role", "eq", "db"), R"(resource-discovery="exclusive")"),
        std::string(R"(<rsc_location id="l" rsc-pattern="^db" node="r1" score="-INFINITY"/>)"),
        ban("disk") + R"(<rsc_colocation id="c" rsc="db" with-rsc="disk" score="INFINITY"/>)"}) {
    constraints = each;
    EXPECT_FALSE(may(kProperty, "", "db_x")) << each;
  }
  constraints.clear();
  properties = pair("symmetric-cluster", "false", "cluster_property_set");
  EXPECT_FALSE(may(kProperty, "", "db_x"));
  constraints = R"(<rsc_location id="l" rsc="db" node="r1" score="0"/>)";
  EXPECT_TRUE(may(kProperty, "", "db_x"));
}

TEST_F(WriteRightsTest, LostConnectivityAndABannedPeerTakeNothingAway) {
  resources = promotable("db", "pgsql");
  constraints = rule("dbs", "-INFINITY", test("pingd", "not_defined")) + ban("dbs", "r2");
  EXPECT_TRUE(may(kPermanent, "r2", "db-data-status") && may(kTransient, "r1", "pingd"));
}

TEST_F(WriteRightsTest, AnAgentSetsItsConfiguredAttributeAlthoughTheNameFitsAnotherResource) {
  resources = primitive("pingd", "ping") + primitive("far-ping", "ping") + primitive("web") +
              primitive("eth0") +
              primitive("mark", "attribute", pair("name", "web-ready", "instance_attributes")) +
              primitive("link", "ethmonitor", pair("interface", "eth0", "instance_attributes"));
  constraints = ban("pingd") + ban("web") + ban("eth0");
  for (const char* name : {"pingd", "web-ready", "ethmonitor-eth0"}) {
    EXPECT_EQ(verdict({kTransient, "r1", name}), "ok");
    EXPECT_FALSE(may(kTransient, "n1", name)) << name;
  }
  constraints += ban("mark");
  EXPECT_FALSE(may(kTransient, "r1", "web-ready"));
}

TEST_F(WriteRightsTest, ABannedResourceKeepsOnlyTheNodesOwnValuesUntilItHasStopped) {
  resources = promotable("db", "pgsql");
  constraints = ban("dbs");
  for (const std::string_view task : {"start", "stop"}) {
    status = fmt::format(
        R"(<node_state id="r1" uname="r1" remote_node="true"><lrm><lrm_resources><lrm_resource id="db">)"
        R"(<lrm_rsc_op id="db_last_0" operation="{}" rc-code="0" op-status="0"/>)"
        R"(</lrm_resource></lrm_resources></lrm></node_state>)",
        task);
    EXPECT_EQ(may(kTransient, "r1", "db-status"), task == "start");
    EXPECT_FALSE(may(kTransient, "r2", "db-status") || may(kProperty, "", "db_x"));
  }
}

TEST_F(WriteRightsTest, APrimaryThatIsBeingMovedAwayStillWritesItsPeersValues) {
  resources = promotable("db", "pgsql");
  constraints = R"(<rsc_location id="cli-ban-dbs-on-r1" rsc="dbs" node="r1" score="-INFINITY"/>)";
  for (const std::string_view task : {"promote", "stop"}) {
    status = fmt::format(
        R"(<node_state id="r1" uname="r1" remote_node="true"><lrm><lrm_resources><lrm_resource id="db">)"
        R"(<lrm_rsc_op id="db_last_0" operation="{}" rc-code="0" op-status="0"/>)"
        R"(</lrm_resource></lrm_resources></lrm></node_state>)",
        task);
    EXPECT_EQ(may(kPermanent, "r2", "db-data-status"), task == "promote");
  }
}

TEST_F(WriteRightsTest, ANodeCannotMakeItselfEligibleOrSteerOtherResources) {
  resources = bundle("db", "pgsql") + primitive("web") + primitive("vip");
  of_n1 = pair("db-role", "true", "instance_attributes") +
          pair("db-data-status", "LATEST", "instance_attributes");
  constraints = rule("box", "0", test("db-role", "eq", "true"), R"(resource-discovery="exclusive")") +
                rule("web", "-INFINITY", test("pingd", "not_defined") + test("db-ready", "ne", "1")) +
                rule("vip", "100", test("db-status", "eq", "HS:sync") + test("db-data-status", "defined"));
  EXPECT_THAT(verdict({kTransient, "r1", "db-role"}), HasSubstr("may not"));
  writer = {"box-0", "n1"};
  for (const char* node : {"n1", "n2", "box-0"})
    EXPECT_THAT(verdict({kTransient, node, "db-role"}), HasSubstr("the administrator has set"));
  for (const char* name : {"pingd", "db-ready"})
    EXPECT_THAT(verdict({kTransient, "n1", name}), HasSubstr("a rule of other resources tests"));
  EXPECT_TRUE(may(kTransient, "n2", "db-status") && may(kPermanent, "n1", "db-data-status"));
}

TEST_F(WriteRightsTest, AValueWithoutAResourcesNameBelongsToWhoeverWroteIt) {
  resources = bundle("db", "pgsql") + primitive("web");
  writer = {"box-0", "n1"};
  EXPECT_TRUE(may(kPermanent, "n1", "rack") && may(kTransient, "n1", "rack") &&
              may(kUtilization, "box-0", "cpu"));
  EXPECT_FALSE(may(kTransient, "n2", "rack") || may(kUtilization, "n1", "cpu") ||
               may(kTransient, "n1", "master-x"));
  of_n1 = pair("rack", "7", "instance_attributes");
  EXPECT_FALSE(may(kPermanent, "n1", "rack"));
  for (const std::string_view agent : {"db", "web"}) {
    properties =
        fmt::format(R"(<cluster_property_set id="systole-agent-state">)"
                    R"(<nvpair id="e" name="node/n1/attribute/rack" value="{}"/></cluster_property_set>)",
                    agent);
    EXPECT_EQ(may(kPermanent, "n1", "rack"), agent == "db");
  }
}

TEST_F(WriteRightsTest, TheOptionNarrowsANodeAndTheReplicasOnIt) {
  resources = promotable("cache", "redis") + bundle("db", "galera");
  of_r1 = pair("remote-rights", "own");
  EXPECT_TRUE(may(kTransient, "r1", "master-cache"));
  EXPECT_FALSE(may(kPermanent, "r1", "cache_x") || may(kTransient, "n1", "master-cache") ||
               may(kProperty, "", "cache_x"));
  std::vector<std::string> lacking;
  for (const auto& each : WriteRights(document(), {}).shortfalls(document()))
    lacking.push_back(each.resource + " " + each.node);
  EXPECT_THAT(lacking, testing::ElementsAre("cache r1", "db box-0", "db box-1"));
  writer = {"box-0", "r1"};
  EXPECT_TRUE(may(kTransient, "r1", "master-db"));
  EXPECT_THAT(verdict({kTransient, "n1", "db-bootstrap"}), HasSubstr("its host has remote-rights=own"));
  writer = {"box-0", "n2"};
  EXPECT_TRUE(may(kTransient, "n1", "db-bootstrap"));
  resources = bundle("db", "galera", pair("remote-rights", "mistyped"));
  EXPECT_FALSE(may(kTransient, "n1", "db-bootstrap"));
}

TEST_F(WriteRightsTest, TheDefaultsNarrowAllNodesButThoseThatSayOtherwise) {
  resources = primitive("web") +
              primitive("vm", "Dummy", pair("remote-node", "guest") + pair("remote-rights", "services"));
  defaults = "<rsc_defaults>" + pair("remote-rights", "own") + "</rsc_defaults>";
  EXPECT_FALSE(may(kProperty, "", "web_x"));
  writer = {"guest"};
  EXPECT_TRUE(may(kProperty, "", "web_x"));
}

TEST_F(WriteRightsTest, AResourcesIdDoesNotMakeItsAgentsValuesSecret) {
  resources = promotable("tokens", "redis") + primitive("db");
  EXPECT_TRUE(may(kProperty, "", "tokens_REPL_INFO") && may(kTransient, "n1", "master-tokens"));
  EXPECT_FALSE(may(kProperty, "", "db_password"));
}

TEST(RefusalRecord, IsReadAsItWasWrittenWhateverItsTextsHold) {
  const Refusal written{.host = "n1",
                        .call = "a|b",
                        .reason = "may not",
                        .since = WallTime(Seconds(5)),
                        .last = WallTime(Seconds(9)),
                        .value = NamedValue{kProperty, "", "x"},
                        .by_rights = true};
  const auto xml = cib::parse_xml(
      fmt::format(R"(<node_state uname="r1"><transient_attributes>{}{}</transient_attributes></node_state>)",
                  pair(Refusal::attribute("db"), written.text(), "instance_attributes"),
                  pair(Refusal::attribute("bad"), "1|2", "instance_attributes")));
  const auto read = refusals_in(xml.value().first_child());
  ASSERT_EQ(read.size(), 1U);
  EXPECT_EQ(read[0].agent + read[0].node + read[0].call, "dbr1a?b");
  EXPECT_EQ(read[0].text(), written.text());
}

}  // namespace
}  // namespace systole::pengine::rights_test
