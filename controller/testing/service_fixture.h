// For tests: three nodes with the real scheduler, short ways to configure services, and the times of their
// actions.
#pragma once

#include <gmock/gmock.h>

#include "controller/testing/cluster_fixture.h"

namespace systole::controller {

class ServiceTest : public ClusterTest {
 protected:
  using Pairs = std::map<std::string, std::string>;
  using Nodes = std::set<std::string>;

  void SetUp() override {
    start(3);
    use_the_scheduler();
    cluster->called = [this](const std::string& node, const std::string& resource, const std::string& action,
                             const TestCluster::Environment&) {
      if (action != "monitor")
        calls.push_back({fmt::format("{} {} {}", node, resource, action), cluster->loop.now()});
    };
  }

  static std::string meta(const std::string& id, const Pairs& pairs) {
    std::string xml = fmt::format(R"(<meta_attributes id="{}-meta">)", id);
    for (const auto& [name, value] : pairs)
      xml += fmt::format(R"(<nvpair id="{0}-{1}" name="{1}" value="{2}"/>)", id, name, value);
    return xml + "</meta_attributes>";
  }
  static std::string check_of(const std::string& id) { return fmt::format("tcp://{}:1", id); }
  // It is monitored every second in each role, and may take 45 s to start.
  static std::string service(const std::string& id, const Pairs& options = {}, bool promotable = false) {
    return fmt::format(
        R"(<primitive id="{0}" class="ocf" provider="pacemaker" type="Dummy">{1}<operations>)"
        R"(<op id="{0}-m" name="monitor" interval="1s"/><op id="{0}-s" name="start" interval="0" timeout="45s"/>)"
        "{2}</operations></primitive>",
        id, meta(id, options),
        promotable ? fmt::format(R"(<op id="{}-p" name="monitor" interval="1100ms" role="Promoted"/>)", id)
                   : "");
  }
  static std::string checked(const std::string& id, Pairs options = {}) {
    options["health-check"] = check_of(id);
    return service(id, options);
  }
  // Its id has an "s" appended.
  std::string clone(const std::string& id, const std::string& child, const Pairs& options = {}) {
    cluster->cloned.insert(id);
    return fmt::format(R"(<clone id="{}s">{}{}</clone>)", id, meta(id + "s", options), child);
  }
  static std::string prefers(const std::string& id, const std::string& node, const std::string& score = "10",
                             const std::string& role = "Started") {
    return fmt::format(R"(<rsc_location id="{0}-{1}-{3}" rsc="{0}" node="{1}" score="{2}" role="{3}"/>)", id,
                       node, score, role);
  }
  static std::string primary_in_order(const std::string& id) {
    return prefers(id, "n1", "30", "Promoted") + prefers(id, "n2", "20", "Promoted") +
           prefers(id, "n3", "10", "Promoted");
  }
  static std::string after(const std::string& then, const std::string& first,
                           const std::string& task = "start") {
    return fmt::format(
        R"(<rsc_order id="{0}-after-{1}" first="{1}" first-action="{2}" then="{0}" then-action="start"/>)",
        then, first, task);
  }
  static std::string with(const std::string& id, const std::string& primary,
                          const std::string& role = "Started") {
    return fmt::format(
        R"(<rsc_colocation id="{0}-with-{1}" rsc="{0}" with-rsc="{1}" with-rsc-role="{2}" score="INFINITY"/>)",
        id, primary, role);
  }
  void load(const std::string& resources, const std::string& constraints = "") {
    cluster->configure(
        "configuration",
        fmt::format("<configuration><resources>{}</resources><constraints>{}</constraints></configuration>",
                    resources, constraints));
  }
  void load_and_settle(const std::string& resources, const std::string& constraints = "") {
    load(resources, constraints);
    ASSERT_TRUE(cluster->settle());
    calls.clear();
  }

  // The calls that end with these words, such as "n1 web start" or "web start".
  std::vector<Time> times(const std::string& words) const {
    std::vector<Time> found;
    for (const auto& [call, time] : calls)
      if (call == words || call.ends_with(" " + words)) found.push_back(time);
    return found;
  }
  std::size_t calls_of(const std::string& words) const { return times(words).size(); }
  // The time until its next call, or `most`.
  Duration until(const std::string& words, Duration most = Seconds(200)) {
    const Time began = cluster->loop.now();
    for (const std::size_t before = calls_of(words);
         calls_of(words) == before && cluster->loop.now() - began < most;)
      cluster->run_for(Milliseconds(20));
    return cluster->loop.now() - began;
  }
  std::string story() const {
    std::string text;
    for (const auto& [call, time] : calls)
      text +=
          fmt::format("{:.1f} {}\n", std::chrono::duration<double>(time.time_since_epoch()).count(), call);
    return text;
  }
  void TearDown() override {
    EXPECT_FALSE(cluster->twice);
    if (HasFailure()) ADD_FAILURE() << story();
    ClusterTest::TearDown();
  }

  std::vector<std::pair<std::string, Time>> calls;
};

}  // namespace systole::controller
