#include "controller/access/remote_rights.h"

#include <gmock/gmock.h>

#include "controller/access/remote_budgets.h"
#include "ipc/systole.pb.h"

namespace systole::controller::remote_rights {
namespace {

using testing::HasSubstr;
using testing::Not;
using enum pengine::NamedValue::Place;

constexpr std::string_view kConfiguration = R"(<configuration><crm_config>
  <cluster_property_set id="cib-bootstrap-options"><nvpair id="on" name="stonith-enabled" value="true"/>
    <nvpair id="t" name="api_token" value="hush"/></cluster_property_set>
  <cluster_property_set id="db-ruled" score="5"><rule id="rule" score="0">
    <date_expression id="date" operation="gt" start="2000-01-01"/></rule></cluster_property_set></crm_config>
  <nodes><node id="1" uname="n1"><instance_attributes id="shared"><nvpair id="w" name="db_password" value="hush"/>
    </instance_attributes></node>
    <node id="r" uname="r" type="remote"><instance_attributes id="nodes-r">
      <nvpair id="nodes-r-db-x" name="maintenance" value="on"/></instance_attributes></node></nodes>
  <resources><primitive id="r" class="ocf" provider="pacemaker" type="remote"/>
    <primitive id="db" class="ocf" provider="heartbeat" type="redis"><instance_attributes id-ref="shared"/>
      <meta_attributes id="db-meta"><nvpair id="m" name="my-secret" value="hush"/></meta_attributes></primitive>
    <primitive id="tokens" class="ocf" provider="heartbeat" type="Dummy"/></resources>
  <constraints/></configuration>)";
constexpr std::string_view kStatus = R"(<status><node_state id="r" uname="r" remote_node="true">
  <transient_attributes id="r"><instance_attributes id="status-r"><nvpair id="k" name="ssh_key" value="hush"/>
    <nvpair id="d" name="#digests-all" value="hush"/><nvpair id="s" name="master-tokens" value="5"/>
  </instance_attributes></transient_attributes></node_state></status>)";

class RemoteRights : public testing::Test {
 protected:
  RemoteRights() {
    document.root().remove_children();
    for (const std::string_view part : {kConfiguration, kStatus})
      document.root().append_buffer(part.data(), part.size());
  }
  Result<void> confined(RemoteWrite& write) const {
    return confine_write(document, pengine::WriteRights(document, {}), {.node = "r"}, write);
  }
  // Makes the change as the member would.
  Result<void> make(ipc::CibRequest::Kind kind, const std::string& text) {
    ipc::CibRequest request;
    request.set_kind(kind);
    text.starts_with('<') ? request.set_xml(text) : request.set_xpath(text);
    auto write = write_of(remote_view(document, document), request);
    if (!write || !*write) return write.transform([](const auto&) {});
    return confined(**write)
        .and_then(
            [&] { return write_op(document, **write, [](const auto& id) { return id.starts_with("db-"); }); })
        .and_then([&](const cib::Op& op) { return cib::apply(document, op); })
        .transform([](const auto&) {});
  }
  std::string value_of(const char* name) const {
    return document.root()
        .select_node(fmt::format("//nvpair[@name='{}']/@value", name).c_str())
        .attribute()
        .value();
  }
  static std::string property(const char* set, const char* pair) {
    return fmt::format("<cluster_property_set {}><nvpair {}/></cluster_property_set>", set, pair);
  }
  static std::string attribute(const char* node, const char* set, const char* pair) {
    return fmt::format(R"(<node {}><instance_attributes id="{}"><nvpair {}/></instance_attributes></node>)",
                       node, set, pair);
  }

  static constexpr const char* kOwn = R"(id="x" name="db-x" value="1")";
  cib::Document document = cib::Document::empty();
};

TEST_F(RemoteRights, ANodeCannotEndTheStandbyOrMaintenanceOfTheConfiguration) {
  for (const char* value : {"off", "0", "nonsense", "+=2", ""}) {
    RemoteWrite set{{kTransient, "r", "maintenance"}, value}, unset{{kTransient, "r", "standby"}, value};
    const auto refused = confined(set);
    ASSERT_FALSE(refused) << value;
    EXPECT_THAT(refused.error().message, HasSubstr("may not end"));
    EXPECT_TRUE(confined(unset) && !unset.value) << "it must not override a later standby either";
  }
  for (const char* name : {"standby", "maintenance", "rack"}) {
    RemoteWrite write{{kTransient, "r", name}, "true"};
    EXPECT_TRUE(confined(write) && write.value);
  }
}

TEST_F(RemoteRights, ItSetsAndDeletesAPropertyInTheAgentsSet) {
  for (const char* pair :
       {R"(id="a" name="db_REPL_INFO" value="n1")", R"(id="b" name="db_REPL_INFO" value="r")"})
    ASSERT_TRUE(make(ipc::CibRequest::MODIFY, property(R"(id="redis_replication")", pair)));
  EXPECT_EQ(value_of("db_REPL_INFO"), "r");
  ASSERT_TRUE(make(ipc::CibRequest::DELETE, "//*[@id='redis_replication']/nvpair"));
  EXPECT_EQ(value_of("db_REPL_INFO"), "");
}

TEST_F(RemoteRights, ARepeatedValueNeedsNoChangeOnceItIsRecorded) {
  const pengine::NamedValue what{kProperty, "", "db-x"};
  ASSERT_TRUE(make(ipc::CibRequest::MODIFY, property(R"(id="db-set")", kOwn)));
  EXPECT_FALSE(is_stored(document, {what, "1"}));
  ASSERT_TRUE(cib::apply(document, record_op(document, what, "db").value()));
  EXPECT_TRUE(is_stored(document, {what, "1"}));
  EXPECT_FALSE(is_stored(document, {what, "2"}) || is_stored(document, {what}) ||
               is_stored(document, {what, "1", "db-other"}));
}

TEST_F(RemoteRights, AChangeMustGiveTheNodesNameAndNoOtherNodesId) {
  for (const char* node : {R"(id="9")", R"(id="1")", R"(id="r")", R"(id="1" uname="r")"}) {
    const auto refused = make(ipc::CibRequest::MODIFY, attribute(node, "nodes-1", kOwn));
    ASSERT_FALSE(refused) << node;
    EXPECT_THAT(refused.error().message, HasSubstr("as crm_attribute does")) << node;
  }
  constexpr const char* kMember = R"(id="1" uname="n1")";
  EXPECT_FALSE(
      make(ipc::CibRequest::MODIFY, attribute(kMember, "nodes-1", R"(id="x" name="standby" value="on")")));
  ASSERT_TRUE(make(ipc::CibRequest::MODIFY, attribute(kMember, "nodes-1", kOwn)));
  EXPECT_TRUE(document.root().select_node("//node[@uname='n1']//nvpair[@name='db-x']"));
}

TEST_F(RemoteRights, APeerThatWasNeverConnectedGetsItsEntryWithItsFirstAttribute) {
  for (const char* node : {R"(id="9" uname="far")", R"(id="far" uname="far" type="member")"})
    EXPECT_FALSE(make(ipc::CibRequest::MODIFY, attribute(node, "nodes-far", kOwn))) << node;
  ASSERT_TRUE(
      make(ipc::CibRequest::MODIFY, attribute(R"(id="far" uname="far" type="remote")", "nodes-far", kOwn)));
  EXPECT_TRUE(document.root().select_node("//nodes/node[@id='far'][@type='remote']/*/nvpair[@name='db-x']"));
}

TEST_F(RemoteRights, TheIdOfAPairCannotReplaceAnotherValue) {
  ASSERT_TRUE(make(ipc::CibRequest::MODIFY,
                   property(R"(id="cib-bootstrap-options")", R"(id="on" name="db-y" value="false")")));
  ASSERT_TRUE(make(ipc::CibRequest::MODIFY, attribute(R"(id="r" uname="r")", "nodes-r", kOwn)));
  EXPECT_EQ(value_of("stonith-enabled") + value_of("db-y") + value_of("maintenance") + value_of("db-x"),
            "truefalseon1");
}

TEST_F(RemoteRights, NothingElseInTheConfigurationCanBeChanged) {
  const std::string before = document.serialize();
  for (
      const std::string& xml :
      {property(R"(id="db-set" score="INFINITY")", R"(id="x" name="stonith-enabled" value="false")"),
       property(R"(id="cib-bootstrap-options")", R"(id="on" value="false")"),
       property(R"(id="cib-bootstrap-options" score="-INFINITY")", kOwn),
       property(R"(id="db-set" score="9")", kOwn), property(R"(id="db-ruled" score="5")", kOwn),
       property(R"(id="db-meta")", kOwn), property(R"(id="cli-ban-web-on-n1")", kOwn),
       property(R"(id="systole-agent-state")", kOwn),
       property(R"(id="db-set")", R"(id-ref="t" name="db-x" value="1")"),
       fmt::format(
           R"(<cluster_property_set id="cib-bootstrap-options"><rule id="q"/><nvpair {}/></cluster_property_set>)",
           kOwn),
       attribute(R"(id="1" uname="n1")", "shared", kOwn), attribute(R"(id="1" uname="r")", "nodes-1", kOwn),
       attribute(R"(id="1" uname="n1" type="ping")", "nodes-1", kOwn),
       attribute(R"(id="9" uname="new")", "nodes-9", kOwn),
       fmt::format(
           R"(<primitive id="db"><meta_attributes id="db-meta"><nvpair {}/></meta_attributes></primitive>)",
           kOwn),
       fmt::format("<acls>{}</acls>", property(R"(id="db-set")", kOwn)),
       std::string(R"(<rsc_location id="db-l" rsc="db" node="r" score="-INFINITY"/>)")}) {
    const auto refused = make(ipc::CibRequest::MODIFY, xml);
    EXPECT_TRUE(!refused && refused.error().code == Errc::kDenied) << xml;
  }
  for (const char* path :
       {"//nvpair[@id='on']", "//nvpair[@name='maintenance']", "//primitive", "//cluster_property_set"})
    EXPECT_FALSE(make(ipc::CibRequest::DELETE, path)) << path;
  for (const auto kind :
       {ipc::CibRequest::REPLACE, ipc::CibRequest::CREATE, ipc::CibRequest::PATCH, ipc::CibRequest::ERASE})
    EXPECT_FALSE(make(kind, property(R"(id="db-set")", kOwn)));
  EXPECT_EQ(document.serialize(), before);
}

TEST_F(RemoteRights, ItMakesNoSetWithAStrangeIdAndNoneWithoutEnd) {
  const auto transient = [](const char* set, const char* pair) {
    return fmt::format(R"(<node_state id="r" uname="r"><transient_attributes id="r">)"
                       R"(<instance_attributes id="{}"><nvpair {}/></instance_attributes>)"
                       R"(</transient_attributes></node_state>)",
                       set, pair);
  };
  EXPECT_TRUE(make(ipc::CibRequest::MODIFY, transient("status-r", kOwn)));
  for (const char* set : {"db-1", "db-']|//rsc_location|x[@a='"})
    EXPECT_FALSE(make(ipc::CibRequest::MODIFY, transient(set, R"(id="y" name="db-y" value="1")"))) << set;
  EXPECT_FALSE(make(ipc::CibRequest::MODIFY, property(R"(id="db-'")", kOwn)));
  int made = 0;
  for (int i = 0; i < 100; ++i)
    made += make(ipc::CibRequest::MODIFY, property(fmt::format(R"(id="db-{}")", i).c_str(), kOwn)) ? 1 : 0;
  EXPECT_EQ(made, 62);
}

TEST_F(RemoteRights, ItsStandbyIsNeverPrivate) {
  RemoteWrite write{.what = {kTransient, "r", "standby"}, .value = "on", .is_private = true};
  EXPECT_TRUE(confined(write) && !write.is_private);
}

TEST_F(RemoteRights, SecretValuesCanBeNeitherReadNorGuessed) {
  const std::string view = remote_view(document, document).serialize();
  EXPECT_THAT(view, Not(HasSubstr("hush")));
  EXPECT_THAT(view, HasSubstr("master-tokens"));
  EXPECT_TRUE(make(ipc::CibRequest::DELETE, "//nvpair[@value='hush']"))
      << "a refusal would confirm the guess";
  ipc::Request request;
  request.mutable_attribute()->set_name("ssh_key");
  EXPECT_FALSE(check_remote_request(document, request));
}

class RemoteBudget : public RemoteRights {
 protected:
  static RemoteWrite quotes(int number) {
    return {{kTransient, "r", fmt::format("q{}", number)}, std::string(4096, '"')};
  }
  // Stores values until one is refused, and returns how many it has stored.
  int fill(const std::string& writer) {
    const int first = stored;
    while (budgets.charge(document, writer, quotes(stored), now))
      EXPECT_TRUE(cib::apply(document, write_op(document, quotes(stored++), {}).value()));
    return stored - first;
  }

  RemoteBudgets budgets;
  Time now{Seconds(1000)};
  int stored = 0;
};

TEST_F(RemoteBudget, BoundsWhatOneNodeAndAllNodesAddToTheXml) {
  const std::size_t before = document.serialize().size();
  EXPECT_EQ(fill("r"), 10);
  EXPECT_LE(document.serialize().size() - before, RemoteBudgets::kMostOfNode);
  EXPECT_EQ(fill("peer"), 10) << "one node must not use up another's share";
  for (int writer = 0; writer < 50; ++writer, now += Milliseconds(300)) fill(std::to_string(writer));
  EXPECT_LE(document.serialize().size() - before, RemoteBudgets::kMostOfAll);
  EXPECT_EQ(fill("last"), 0);
  EXPECT_TRUE(budgets.charge(document, "r", {{kTransient, "r", "master-tokens"}, "7"}, now))
      << "it adds nothing";
}

TEST_F(RemoteBudget, CountsWhatIsOnItsWayAndGivesBackWhatIsGone) {
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(budgets.charge(document, "r", quotes(i), now));
  EXPECT_FALSE(budgets.charge(document, "r", quotes(10), now));
  EXPECT_TRUE(budgets.charge(document, "r", {.what = quotes(0).what, .delay = Seconds(60)}, now));
  EXPECT_FALSE(budgets.charge(document, "r", quotes(10), now));
  EXPECT_TRUE(budgets.charge(document, "r", {quotes(0).what}, now) &&
              budgets.charge(document, "r", quotes(10), now));
  now += Seconds(10);
  EXPECT_EQ(fill("r"), 10);
}

TEST_F(RemoteBudget, CountsEachSetOfAPropertyAndWhatItsDeletionLeaves) {
  int made = 0;
  RemoteWrite write{{kProperty, "", "db-x"}, "1"};
  for (; made < 10'000; ++made) {
    write.set = fmt::format("db-{}", made);
    if (!budgets.charge(document, "r", write, now)) break;
    ASSERT_TRUE(budgets.charge(document, "r", {.what = write.what, .set = write.set}, now));
  }
  EXPECT_LT(made, 2000);
}

TEST_F(RemoteBudget, CountsAnEndedDelayWhileItsValueMayWait) {
  for (std::size_t i = 0; i < RemoteBudgets::kMostDelays; ++i)
    for (const int seconds : {60, 1, 0})
      ASSERT_TRUE(budgets.set_delay("r", std::to_string(i), Seconds(seconds), now));
  EXPECT_EQ(budgets.delay("r", "0"), Milliseconds::zero());
  EXPECT_FALSE(budgets.set_delay("r", "more", Seconds(5), now + Seconds(59)));
  EXPECT_TRUE(budgets.set_delay("r", "more", Seconds(5), now + Seconds(60)));
}

TEST_F(RemoteBudget, LetsChangesOfTheConfigurationWaitAfterABurst) {
  for (int i = 0; i < RemoteBudgets::kChangesAtOnce; ++i)
    ASSERT_EQ(budgets.take_turn("r", now, {}), Duration::zero());
  EXPECT_EQ(budgets.take_turn("r", now, Seconds(3)), Seconds(2));
  EXPECT_FALSE(budgets.take_turn("r", now, Seconds(3)));
  EXPECT_EQ(budgets.take_turn("peer", now, {}), Duration::zero());
  EXPECT_EQ(budgets.take_turn("r", now + Seconds(4), {}), Duration::zero());
}

}  // namespace
}  // namespace systole::controller::remote_rights
