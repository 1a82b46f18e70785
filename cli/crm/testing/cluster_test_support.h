// A shell on a FakeCluster of three online nodes, whose transitions are carried out on request.
#pragma once

#include "admin/testing/fake_cluster.h"
#include "cli/crm/testing/shell_test_support.h"
#include "pengine/analysis/whatif.h"

namespace systole::crm {

class ClusterShellTest : public ShellTest {
 protected:
  void SetUp() override {
    ShellTest::SetUp();
    cluster_.paths = paths_;
    cluster_.document = document_->clone();
    const std::string_view third = R"(<node id="3" uname="node3"/>)";
    cluster_.document.section("nodes").append_buffer(third.data(), third.size());
    cli::ClusterInfo& info = cluster_.info;
    for (std::uint32_t id = 1; id <= 3; ++id) {
      info.nodes.push_back(
          {.id = id, .name = fmt::format("node{}", id), .incarnation = 1, .votes = 1, .member = true});
      pengine::inject_node(cluster_.document, info.nodes.back().name, true, true);
    }
    pengine::inject_quorum(cluster_.document, true);
    info.local_node = info.dc = "node1";
    info.quorate = info.synced = true;
    info.votes = info.expected_votes = 3;
    info.threshold = 2;
  }

  cli::Context cluster_context(const std::string& user = "root") {
    cli::Context c = context({});
    c.open = [this, user](const cli::SessionChoice&) { return cluster_.session(user); };
    return c;
  }
  // The output of a batch, which must end with `status`.
  std::string crm(const std::string& lines, int status = 0, const std::string& user = "root") {
    cli::Context c = cluster_context(user);
    console_.input_text = lines;
    EXPECT_EQ(crm_tool(c), status) << lines << "\n" << console_.all;
    return console_.all;
  }
  void settle(std::vector<pengine::InjectedOp> failing = {}) {
    pengine::Situation situation{cluster_.document.clone(), std::move(failing)};
    pengine::settle(situation, local_time(context({}).now()));
    cluster_.document = std::move(situation.document);
  }

  FakeCluster cluster_;
};

}  // namespace systole::crm
