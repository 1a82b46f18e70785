// The profile `sick`: small clusters with one stack, whose members fall sick.
#include <algorithm>

#include "sim/faults/faults.h"

namespace systole::sim {
namespace {

class SickStory {
 public:
  SickStory(SeededRandom& random, Workload& workload) : random_(random), w_(workload) {}

  // Only disks ail, and a healthy node's daemon may crash once. None of that may cost anything.
  void draw_harmless() {
    w_.harmless_from = kBegin;
    const unsigned sick = some_node();
    add({disk_fault(), sick, kBegin, some_length()});
    const bool awaits_restart = w_.node_parts > 2 || !w_.takes_turns;
    if (awaits_restart && random_.chance(0.4)) add({"crash-restart", other_than(sick), once_known()});
    sicken_disks(w_.faults_end + random_.between(Seconds(5), Seconds(30)));
  }

  // One more thing happens while the sickness lasts.
  void draw_incident() {
    const unsigned sick = some_node();
    const bool of_disk = random_.chance(0.7);
    add({of_disk ? disk_fault() : "executor-sticks", sick, kBegin,
         of_disk ? Duration(Seconds(170)) : some_length()});
    if (of_disk && random_.chance(0.3)) return add({"blackout", sick, w_.faults_end - kAfter - Seconds(1)});
    add({one_of({"crash-host", "shutdown", "crash-restart", "service-dies", "switchover"}),
         random_.chance(0.7) ? other_than(sick) : sick,
         of_disk ? once_known() : kBegin + random_.between({}, Seconds(20))});
  }

  void draw_mixed() {
    const auto some_time = [this] { return kBegin + random_.between({}, Seconds(120)); };
    for (std::uint64_t i = 1 + random_.below(2); i > 0; --i) sicken_disks(some_time());
    if (random_.chance(0.3)) add({"executor-sticks", some_node(), some_time(), some_length()});
    for (std::uint64_t i = 2 + random_.below(4); i > 0; --i)
      add({one_of({"crash-host", "crash-daemon", "crash-restart", "shutdown", "blackout", "service-dies",
                   "switchover", "admin-standby", "admin-mark", "admin-cleanup"}),
           some_node(), some_time()});
    if (!random_.chance(0.3)) return;
    const Duration cut = some_time();
    add({"partition", some_node(), cut});
    add({"heal", some_node(), cut + random_.between(Seconds(2), Seconds(40))});
  }

 private:
  static constexpr Seconds kBegin{60}, kAfter{5};

  const char* one_of(std::initializer_list<const char*> kinds) {
    return kinds.begin()[random_.below(kinds.size())];
  }
  const char* disk_fault() { return one_of({"disk-hangs", "disk-hangs", "disk-read-only", "disk-dies"}); }
  unsigned some_node() { return 1 + static_cast<unsigned>(random_.below(w_.node_parts)); }
  unsigned other_than(unsigned node) {
    return 1 + static_cast<unsigned>((node + random_.below(w_.node_parts - 1)) % w_.node_parts);
  }
  // As long as a snapshot's freeze, or longer than the wait for a hanging disk.
  Duration some_length() {
    return random_.chance(0.4) ? random_.between(Seconds(1), Seconds(40))
                               : random_.between(Seconds(80), Seconds(130));
  }
  Duration once_known() { return kBegin + random_.between(Seconds(21), Seconds(50)); }

  // One disk, or the storage of all nodes, which does not return everywhere at once.
  void sicken_disks(Duration when) {
    const char* kind = disk_fault();
    const Duration lasts = some_length();
    if (random_.chance(0.5)) return add({kind, some_node(), when, lasts});
    for (unsigned node = 1; node <= w_.node_parts; ++node)
      add({kind, node, when, lasts + random_.between({}, Seconds(20))});
  }
  // Its parts are drawn in their order, which the arguments of a function would not be.
  struct Step {
    const char* kind;
    unsigned node;
    Duration when, lasts = {};
  };
  void add(const Step& step) {
    w_.faults.push_back({step.kind, step.when, random_.next(), step.node, step.lasts});
    w_.faults_end = std::max(w_.faults_end, step.when + step.lasts + kAfter);
  }

  SeededRandom& random_;
  Workload& w_;
};

}  // namespace

Workload draw_sick_workload(std::uint64_t seed, const Drop& drop) {
  constexpr unsigned kSizes[] = {2, 2, 2, 2, 2, 2, 3, 3, 3, 4};
  constexpr Shape kShapes[] = {Shape::kPostgres, Shape::kPostgres, Shape::kNfs, Shape::kMachines};
  SeededRandom random(seed ^ 0x7369636bULL);
  const unsigned nodes = kSizes[random.below(std::size(kSizes))];
  Workload w =
      draw_cluster(seed, nodes, drop, {.shape = kShapes[random.below(std::size(kShapes))], .alone = true});
  w.sick = true;
  if (nodes == 2 && random.chance(0.4)) {
    draw_device(random, w, Seconds(10));
    w.device.model = membership::DeviceOptions::Model::kNet;
    w.device.heuristics = {};
    w.device_votes = votes_of(w.device, w.nodes);
  }
  constexpr void (SickStory::* kStories[])() = {&SickStory::draw_harmless, &SickStory::draw_incident,
                                                &SickStory::draw_mixed};
  SickStory story(random, w);
  (story.*kStories[random.below(std::size(kStories))])();
  std::ranges::stable_sort(w.faults, {}, &Fault::when);
  const std::vector<Fault> drawn = std::exchange(w.faults, {});
  w.fault_parts = drawn.size();
  for (std::size_t i = 0; i < drawn.size(); ++i)
    if (!drop.faults.contains(i) && drawn[i].node <= w.nodes) w.faults.push_back(drawn[i]);
  return w;
}

}  // namespace systole::sim
