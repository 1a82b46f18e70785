// Whatever a resource has been through, the entries of past migrations do not change what is observed now.
#include <array>
#include <set>

#include "pengine/observed/cases.h"

namespace systole::pengine::engine {
namespace {

// Takes the resource "a" over every short route through three nodes, and looks at it after each operation.
class Journeys : public ClusterCase {
 protected:
  // The entries of each node by id: a result replaces the earlier one of its id, as in the CIB.
  struct World {
    std::map<std::string, std::map<std::string, std::string>> entries;
    std::string at = "n1", story;
    int call = 0, transition = 0;
  };
  struct Expected {
    std::set<std::string> active;
    std::string left_behind = {};
    bool half_done = false;
  };
  static constexpr std::array kNodes{"n1", "n2", "n3"};

  Journeys() { resources_ = primitive("a", meta({{"allow-migrate", "true"}})); }

  static void record(World& world, const std::string& node, const std::string& task, bool pending,
                     const std::string& target) {
    const bool migration = task.starts_with("migrate");
    const int rc = task == "monitor" ? 7 : 0;
    ++world.call;
    world.story += fmt::format(" {}{}@{}", pending ? "pending-" : "", task, node);
    world.entries[node][migration ? task : "last"] = fmt::format(
        R"(<lrm_rsc_op id="a_{0}_0" operation="{0}" call-id="{1}" rc-code="{2}" op-status="{3}" interval="0" )"
        R"(last-rc-change="900" transition-key="1:{4}:{5}:dc" op-digest="{6}" {7}/>)",
        task, pending ? -1 : world.call, pending ? 193 : rc, pending ? -1 : 0, world.transition, rc,
        digest({}),
        migration ? fmt::format(R"(migrate_source="{}" migrate_target="{}")", world.at, target) : "");
  }

  void look(const World& world, const Expected& expected) {
    history_.clear();
    for (const auto& [name, entries] : world.entries)
      for (const auto& [unused, entry] : entries) history_[name]["a"] += entry;
    const Configuration& config = read();
    const ResourceState& seen = state("a");
    std::set<std::string> nodes;
    for (const Activity& at : seen.active) nodes.insert(config[at.node].name);
    std::string left;
    for (const NodeId id : seen.left_behind) left += config[id].name;
    EXPECT_EQ(
        std::tuple(nodes, left, seen.migration.has_value(), seen.failed, seen.recovery == Recovery::kNone),
        std::tuple(expected.active, expected.left_behind, expected.half_done, false, true))
        << world.story;
    if (seen.migration) {
      EXPECT_EQ(config[seen.migration->source].name, world.at) << world.story;
    }
  }

  void step(World& world, const std::string& node, const std::string& task, const Expected& during,
            const Expected& after, const std::string& target = "") {
    record(world, node, task, true, target);
    look(world, during);
    record(world, node, task, false, target);
    look(world, after);
  }

  World migrated(World world, const std::string& to) {
    const std::string from = world.at;
    const Expected half{.active = {from, to}, .half_done = true}, arrived{{to}, from};
    step(world, from, "migrate_to", {{from}}, half, to);
    step(world, to, "migrate_from", half, arrived, to);
    step(world, from, "stop", arrived, {{to}});
    world.at = to;
    return world;
  }

  World moved(World world, const std::string& to) {
    step(world, world.at, "stop", {{world.at}}, {});
    step(world, to, "start", {{to}}, {{to}});
    world.at = to;
    return world;
  }

  World rebooted(World world, const std::string& node) {
    world.entries.erase(node);
    world.story += " boot@" + node;
    step(world, node, "monitor", {{world.at}}, {{world.at}});
    return world;
  }

  void travel(World world, int legs) {
    if (legs == 0 || HasFailure()) return;
    ++world.transition;
    for (const std::string other : kNodes) {
      if (other == world.at) continue;
      travel(migrated(world, other), legs - 1);
      travel(moved(world, other), legs - 1);
      travel(rebooted(world, other), legs - 1);
    }
  }
};

TEST_F(Journeys, OldMigrationsChangeNothing) {
  for (const char* first : kNodes) {
    World world{.at = first};
    for (const char* name : kNodes) record(world, name, "monitor", false, "");
    ++world.transition;
    record(world, first, "start", false, "");
    travel(world, 4);
  }
}

}  // namespace
}  // namespace systole::pengine::engine
