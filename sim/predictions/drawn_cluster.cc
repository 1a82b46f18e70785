#include "sim/predictions/drawn_cluster.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace systole::sim {
namespace {

class ClusterDrawer {
 public:
  explicit ClusterDrawer(SeededRandom& random) : random_(random) {}

  DrawnCluster draw() {
    for (std::uint64_t id = 1, count = 2 + random_.below(4); id <= count; ++id) {
      drawn_.nodes.push_back(fmt::format("n{}", id));
      line("node {0}: n{0} attributes rack={1}", id, id % 2);
    }
    line("property no-quorum-policy={}",
         one_of(random_, {"stop", "stop", "freeze", "demote", "ignore", "suicide"}));
    line("rsc_defaults resource-stickiness={}", one_of(random_, {"0", "1", "100"}));
    draw_fencing();
    draw_services();
    return drawn_;
  }

 private:
  // Each line draws once at most, because the order in which arguments are evaluated differs between
  // compilers.
  template <typename... Args>
  void line(fmt::format_string<Args...> format, Args&&... args) {
    drawn_.text += fmt::format(format, std::forward<Args>(args)...) + '\n';
  }
  bool one_in(std::uint64_t cases) { return random_.below(cases) == 0; }
  std::string node() { return one_of(random_, drawn_.nodes); }

  void draw_fencing() {
    std::vector<std::string> devices;
    for (std::uint64_t count = 1 + random_.below(3); count > 0; --count) {
      const std::string id = devices.emplace_back(fmt::format("f{}", count));
      std::vector<std::string> hosts = drawn_.nodes;
      if (one_in(4)) std::erase(hosts, node());
      const char* agent = one_in(8) ? "fence_not_installed" : "fence_sim";
      line(R"(primitive {} stonith:{} params pcmk_host_list="{}" {})", id, agent, fmt::join(hosts, " "),
           one_in(8) ? "meta target-role=Stopped" : "");
      if (one_in(8)) line("group g-{0} {0} meta target-role=Stopped", id);
      if (one_in(3)) line("location ban-{0} {0} -inf: {1}", id, node());
      if (one_in(6)) line("location rack-{0} {0} rule -inf: rack eq {1}", id, random_.below(2));
    }
    if (one_in(2)) line("fencing_topology pattern:n[12] {}", fmt::join(devices, one_in(2) ? "," : " "));
  }

  void draw_services() {
    drawn_.services = {"a", "b", "c", "d", "db"};
    for (const char* id : {"a", "b", "c", "d"}) {
      line("primitive {} ocf:pacemaker:Dummy op monitor interval=10s {}", id,
           one_of(random_, {"", "", "", "", "meta migration-threshold=1", "on-fail=fence", "on-fail=standby",
                            "on-fail=stop"}));
      if (one_in(2)) line("location home-{0} {0} 50: {1}", id, node());
      if (one_in(5)) line("location ban-{0} {0} -inf: {1}", id, node());
    }
    if (one_in(2)) line("group g a b");
    line("primitive db ocf:pacemaker:Stateful op monitor interval=11s op monitor interval=10s role=Promoted");
    line("clone dbs db meta promotable=true");
    drawn_.agent_sets_scores = one_in(2);
    if (!drawn_.agent_sets_scores)
      for (const std::string& name : drawn_.nodes)
        line("location primary-{0} dbs role=Promoted {1}: {0}", name, 10 + random_.below(50));
    if (one_in(2))
      line("colocation c-with-db inf: c dbs:Promoted\norder db-then-c Mandatory: dbs:promote c:start");
    if (one_in(3)) line("colocation d-and-c {}: d c", one_of(random_, {"inf", "-inf", "100"}));
    if (one_in(4)) line("order b-then-d Mandatory: b d");
    const std::string ticketed = one_of(random_, {"a", "c", "d", "dbs:Promoted"});
    line("rsc_ticket needs-site site: {} loss-policy={}", ticketed,
         one_of(random_, {"stop", "stop", "freeze", "fence"}));
  }

  SeededRandom& random_;
  DrawnCluster drawn_;
};

}  // namespace

DrawnCluster draw_for_predictions(SeededRandom& random) { return ClusterDrawer(random).draw(); }

}  // namespace systole::sim
