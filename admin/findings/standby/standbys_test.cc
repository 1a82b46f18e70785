#include "admin/findings/standby/standbys.h"

#include "admin/testing/verdicts.h"
#include "pengine/analysis/prediction/paper_values.h"
#include "pengine/analysis/standby/drift_objects.h"
#include "pengine/analysis/standby/takeovers.h"

namespace systole::cli {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class Standbys : public Verdicts {
 protected:
  // "n2", or "n2 without fs".
  std::vector<std::string> standbys_of(const std::string& id) {
    std::vector<std::string> all;
    for (const pengine::Takeover& takeover : pengine::takeovers(document_, input_.now))
      for (const auto& standby : takeover.id == id ? takeover.standbys : decltype(takeover.standbys)())
        all.push_back(standby.node + (standby.missing.empty() ? "" : " without " + standby.missing));
    return all;
  }
  void lacks(const std::string& resource, const std::string& node) {
    input_.info.memory.drifts.push_back(
        {resource, node, pengine::Drift::Kind::kNotReady, "/a", "/a is missing", "copy it"});
  }
  void breaks(const std::string& node) {
    input_.info.memory.copies.push_back({"maria",
                                         node,
                                         pengine::ServerCopy::State::kBroken,
                                         "it has no source",
                                         {},
                                         {},
                                         epoch_seconds(input_.now)});
  }
  pengine::WhatIf after(const std::string& event) {
    return pengine::what_if(document_, input_.now, {event}, {{}, input_.info.memory}).value();
  }
  std::vector<std::string> primaries_after(const std::string& event) {
    const pengine::WhatIf outcome = after(event);
    return std::ranges::find(outcome.services, "maria", &pengine::ServiceOutcome::id)->promoted_after;
  }
  void run_mariadb() {
    configure(
        "primitive maria ocf:heartbeat:mariadb params node_list='n1 n2 n3' op monitor interval=10s "
        "role=Promoted "
        "op monitor interval=11s\nclone db maria meta promotable=true\nproperty maria_REPL_INFO=n1");
    pengine::set_paper_score(document_, "maria", "n1", 100);
    run("");
  }
};

TEST_F(Standbys, BansReachAServiceThroughItsGroupAndItsColocations) {
  run("primitive fs Dummy\nprimitive app Dummy\ngroup g fs app\nprimitive ip Dummy\ncolocation c inf: ip g\n"
      "location home g 10: n1\nlocation witness fs -inf: n3\nprimitive far Dummy\nlocation there far inf: "
      "n2\n"
      "order o Mandatory: far ip");
  EXPECT_THAT(standbys_of("fs"), ElementsAre("n2"));
  EXPECT_THAT(standbys_of("app"), ElementsAre("n2 without fs"));
  EXPECT_THAT(standbys_of("ip"), ElementsAre("n2"));
  EXPECT_THAT(standbys_of("pdu"), IsEmpty());
}

TEST_F(Standbys, AReplicaDoesNotProvideWhatItsPrimaryDoes) {
  run_database();
  EXPECT_THAT(standbys_of("pg"), IsEmpty());
  EXPECT_THAT(standbys_of("ip"), ElementsAre("n2 without pg", "n3 without pg"));
}

TEST_F(Standbys, HealthFailsOnlyIfNoNodeIsReadyForTheWholeGroup) {
  run("primitive fs Dummy\nprimitive app Dummy\ngroup g fs app\nlocation home g 10: n1\nlocation next g 5: "
      "n2");
  lacks("fs", "n2");
  expect_wrong({});
  lacks("app", "n3");
  expect_wrong({"not-ready app", "not-ready fs"});
  EXPECT_THAT(after("n1 dies").dead_ends,
              Contains(HasSubstr("fs cannot start on n2, which is not ready: /a is missing")));
  input_.info.memory.drifts = {
      {"fs", "n2", pengine::Drift::Kind::kNotReady, std::string(pengine::kRejectedParameters)}};
  EXPECT_EQ(after("n1 dies").services.at(1).fate, pengine::ServiceOutcome::Fate::kStops)
      << "although n3 is ready";
  run("node n2 attributes standby=on\nnode n3 attributes standby=on");
  EXPECT_THAT(text(), Not(HasSubstr("not ready")));
}

TEST_F(Standbys, MariadbsReplicasNeedNoScore) {
  run_mariadb();
  expect_wrong({});
  EXPECT_THAT(primaries_after("n1 dies"), ElementsAre("n2"));
  EXPECT_THAT(primaries_after("node n1 standby"), ElementsAre("n2"));
  run("node n3 attributes standby=on");
  EXPECT_THAT(text(), HasSubstr("its agent chooses a primary only if 2 replicas run"));
  EXPECT_THAT(primaries_after("n1 dies"), IsEmpty());
}

TEST_F(Standbys, AReplicaThatHasStoppedIsAvoidedOrCostsData) {
  run_mariadb();
  breaks("n2");
  expect_wrong({});
  pass(16);
  expect_wrong({"replication maria"});
  EXPECT_THAT(primaries_after("n1 dies"), ElementsAre("n3"));
  EXPECT_THAT(after("n1 dies").dead_ends, IsEmpty());
  breaks("n3");
  EXPECT_THAT(after("n1 dies").dead_ends, Contains(HasSubstr("maria loses data")));
}

TEST_F(Standbys, TheDataOfAnotherAgentIsUnknown) {
  run_database();
  EXPECT_THAT(after("n1 dies").assumptions,
              Contains(HasSubstr("pg on n2 has the data; its state is unknown")));
}

}  // namespace
}  // namespace systole::cli
