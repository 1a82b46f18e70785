// A cluster on paper whose health can be asked for as time passes.
#pragma once

#include <gmock/gmock.h>

#include <array>
#include <ctime>

#include "admin/edit/put_objects.h"
#include "admin/edit/read_objects.h"
#include "admin/findings/health.h"
#include "cib/reading/nodes.h"
#include "cib/reading/roll.h"
#include "pengine/analysis/whatif.h"
#include "pengine/config/digest.h"

namespace systole::cli {

inline constexpr const char* kDatabase =
    "primitive pg Dummy op monitor interval=10s role=Promoted op monitor interval=12s\n"
    "clone db pg meta promotable=true\nprimitive ip Dummy\ncolocation with inf: ip db:Promoted\n"
    "order after Mandatory: db:promote ip:start\n";

template <class Value>
void put(pugi::xml_node element, const char* name, const Value& value) {
  element.remove_attribute(name);
  element.append_attribute(name) = fmt::to_string(value).c_str();
}

// Nodes n1 to n3 with one fencing device. Actions have the default timeout of 20 s.
class Verdicts : public testing::Test {
 protected:
  Verdicts() {
    for (std::uint32_t id = 1; id <= 3; ++id) {
      input_.info.nodes.push_back({.id = id, .name = fmt::format("n{}", id), .member = true});
      pengine::inject_node(document_, input_.info.nodes.back().name, true, true);
    }
    pengine::inject_quorum(document_, true);
    input_.info.dc = "n1";
    input_.info.ring_state = "OPERATIONAL";
    input_.info.quorate = input_.info.synced = true;
    input_.now = WallTime(Seconds(1'800'000'000));
    input_.of_host = false;
    configure("primitive pdu stonith:x params pcmk_host_list=n1,n2,n3 op monitor interval=60s");
  }

  void configure(const std::string& text) {
    crm::Configuration configuration(document_.root());
    const auto read = crm::read_objects(text, false);
    ASSERT_THAT(read.errors, testing::IsEmpty());
    ASSERT_TRUE(crm::put_objects(configuration, read.objects, crm::Configuration::Put::kUpdate, nullptr));
    const std::time_t now = epoch_seconds(input_.now);
    std::tm utc{};
    std::array<char, 32> written{};
    ASSERT_GT(std::strftime(written.data(), written.size(), "%a %b %d %T %Y", ::gmtime_r(&now, &utc)), 0U);
    put(document_.root(), "cib-last-written", std::string(written.data()));
  }
  void pass(int seconds) { input_.now += Seconds(seconds); }
  void settle(std::vector<pengine::InjectedOp> failing = {}, int transitions = 20) {
    pengine::Situation situation{document_.clone(), std::move(failing)};
    pengine::settle(situation, input_.now, {}, pengine::Delays::kEnd, transitions);
    document_ = std::move(situation.document);
  }
  void run(const std::string& text) {
    configure(text);
    settle();
    pass(3600);
  }
  pugi::xml_node entry(const std::string& node, const std::string& id) {
    return cib::node_state(document_, node).find_node([&](pugi::xml_node op) {
      return id == op.attribute("id").value();
    });
  }
  void result(const std::string& resource, const std::string& task, const std::string& node, int code = 0,
              int interval_ms = 0) {
    ASSERT_TRUE(pengine::inject_op(document_, {resource, task, node, interval_ms, code}, input_.now));
    put(entry(node, resource + "_last_0"), "op-digest", pengine::operation_digest({}));
  }
  void begin(const std::string& resource, const std::string& task, const std::string& node) {
    result(resource, task, node);
    const pugi::xml_node op = entry(node, resource + "_last_0");
    put(op, "call-id", -1);
    put(op, "op-status", -1);
    put(op, "rc-code", 193);
  }
  void score(const std::string& node, const std::string& value) {
    pugi::xml_node state = cib::node_state(document_, node);
    state.remove_child("transient_attributes");
    const std::string xml = fmt::format(
        R"(<transient_attributes id="{0}"><instance_attributes id="s-{0}"><nvpair id="m-{0}" name="master-pg" )"
        R"(value="{1}"/></instance_attributes></transient_attributes>)",
        node, value);
    state.append_buffer(xml.data(), xml.size());
  }
  void run_database() {
    configure(kDatabase);
    score("n1", "100");
    score("n2", "10");
    settle();
    pass(3600);
  }

  Findings health() {
    input_.document = &document_;
    return check_health(input_);
  }
  // The kinds and objects of what is wrong.
  std::vector<std::string> wrong() {
    std::set<std::string> all;
    for (const Finding& each : health())
      if (each.grade == Finding::Grade::kWrong) all.insert(each.kind_name() + (" " + each.object));
    return {all.begin(), all.end()};
  }
  // What is wrong, each with the finding that it follows.
  std::map<std::string, std::string> causes() {
    std::map<std::string, std::string> all;
    for (const Finding& each : health())
      if (each.grade == Finding::Grade::kWrong) all[each.kind_name() + (" " + each.object)] = each.follows;
    return all;
  }
  void expect_causes(const std::map<std::string, std::string>& expected) {
    EXPECT_EQ(causes(), expected) << text();
  }
  void lose(const std::string& node, bool clean) {
    pengine::inject_node(document_, node, false, clean);
    std::ranges::find(input_.info.nodes, node, &ClusterInfo::Node::name)->member = false;
  }
  void roll(cib::roll::Phase phase, const std::string& halted = "") {
    const cib::roll::Record record{.id = "r",
                                   .nodes = {"n3", "n2", "n1"},
                                   .phase = phase,
                                   .since = static_cast<std::uint64_t>(epoch_seconds(input_.now)),
                                   .limit = 600,
                                   .halted = halted};
    configure(fmt::format("property {}: {}=x", cib::roll::kSet, cib::roll::kProperty));
    put(cib::roll::property(document_), "value", record.text());
  }
  void shut_down(const std::string& node) {
    lose(node, true);
    const pugi::xml_node state = cib::node_state(document_, node);
    put(state, "incarnation", 1);
    for (const pugi::xml_node each :
         {state, document_.section("nodes").find_child_by_attribute("uname", node.c_str())})
      put(each, "id", node.substr(1));
  }
  std::string text() { return health_text(health()); }
  void expect_wrong(const std::vector<std::string>& expected) { EXPECT_EQ(wrong(), expected) << text(); }

  cib::Document document_ = cib::Document::empty();
  HealthInput input_;
};

}  // namespace systole::cli
