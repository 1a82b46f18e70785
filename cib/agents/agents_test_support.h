// A cluster whose agent `db` has written to the configuration, for the tests of this directory.
#pragma once

#include <gmock/gmock.h>

#include "cib/agents/record.h"
#include "cib/ops/ops.h"

namespace systole::cib {

class AgentsTest : public testing::Test {
 protected:
  AgentsTest() {
    change(create(R"(<node id="2" uname="n2"/>)"));
    change(create(R"(<primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/>)"));
  }

  static Op create(std::string xml) { return {.kind = Op::Kind::kCreate, .xml = std::move(xml)}; }
  static Op remove(const std::string& id) {
    return {.kind = Op::Kind::kDelete, .xpath = fmt::format("//*[@id='{}']", id)};
  }
  // Sets an attribute of node n2.
  static Op set(const std::string& name, const std::string& value) {
    return {.kind = Op::Kind::kModify,
            .xml = fmt::format(R"(<node id="2"><instance_attributes id="nodes-2">)"
                               R"(<nvpair id="{0}" name="{0}" value="{1}"/></instance_attributes></node>)",
                               name, value)};
  }
  static Op fence() { return create(R"(<rsc_location id="fence" rsc="db" node="n2" score="-INFINITY"/>)"); }

  // All changes are made within one second, by one program.
  static void change(Document& document, Op op) {
    op.when = WallTime(Seconds(1'790'000'000));
    op.client = "crm_attribute";
    const auto applied = apply(document, op);
    ASSERT_TRUE(applied) << applied.error().message;
  }
  void change(Op op) { change(present_, std::move(op)); }
  void agent(Op op) {
    const Document before = present_.clone();
    change(std::move(op));
    const std::string added =
        record_agents_change(tree::Objects(before.root()), tree::Objects(present_.root()), "db").added;
    if (!added.empty())
      change({.kind = Op::Kind::kModify, .section = "crm_config", .xml = added, .allow_create = true});
  }

  static pugi::xml_node find(const Document& document, const std::string& id) {
    return document.root().select_node(fmt::format("//*[@id='{}']", id).c_str()).node();
  }
  static std::string value(const Document& document, const std::string& id) {
    return find(document, id).attribute("value").as_string("(absent)");
  }

  Document present_ = Document::empty();
};

}  // namespace systole::cib
