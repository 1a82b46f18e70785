#include "sim/past/story.h"

#include <algorithm>

#include "sim/faults/faults.h"

namespace systole::sim {
namespace {

using PastEvent = Chapter::Event;

struct EventKind {
  PastEvent event;
  unsigned weight;
  double live;  // How often it comes while the cluster runs.
  const char* name;
};
constexpr EventKind kEventKinds[] = {
    {PastEvent::kNothing, 1, 0, "restart"},
    {PastEvent::kFounding, 0, 0, "founding"},
    {PastEvent::kLongHistory, 0, 1, "long history"},
    {PastEvent::kForeignHost, 6, 0.5, "foreign host"},
    {PastEvent::kWipe, 2, 0.5, "wiped minority"},
    {PastEvent::kWipeAllButOne, 4, 0, "all but one wiped"},
    {PastEvent::kRestore, 3, 0.5, "restore"},
    {PastEvent::kClone, 1, 0.5, "clone"},
    {PastEvent::kTwin, 1, 1, "twin"},
    {PastEvent::kAddNode, 5, 0.5, "added node"},
    {PastEvent::kRemoveNode, 4, 0.4, "removed node"},
    {PastEvent::kOlderRelease, 2, 0, "older release"},
};

std::string plain_node(unsigned id) { return fmt::format(R"(<node id="{0}" uname="n{0}"></node>)", id); }

// A node that is added would have to be given the attributes that the others have. Bundles and many services
// make seeds slow.
Workload draw_plain_cluster(SeededRandom random, unsigned hosts, Drop drop) {
  drop.nodes = 0;
  for (;;) {
    const std::uint64_t seed = random.next();
    const Workload whole = draw_cluster(seed, hosts, {});
    if (whole.has_bundle || whole.steady > 5 || whole.cib.find(plain_node(1)) == std::string::npos) continue;
    Workload workload = draw_cluster(seed, hosts, drop);
    workload.cib.erase(workload.cib.find(plain_node(hosts)), plain_node(hosts).size());
    return workload;
  }
}

// A disk that lies voids what was committed. Only the event kOlderRelease changes versions.
std::vector<Fault> draw_few_faults(SeededRandom& random) {
  Workload drawn;
  draw_faults(random, drawn, Profile::kDense);
  std::erase_if(drawn.faults,
                [](const Fault& f) { return f.kind == "disk-lies" || f.kind == "change-version"; });
  drawn.faults.resize(std::min<std::size_t>(drawn.faults.size(), random.below(7)));
  const Duration first = random.between({}, Seconds(random.chance(0.5) ? 1 : 10));
  const Duration earlier = drawn.faults.empty() ? Duration{} : drawn.faults[0].when - first;
  for (Fault& fault : drawn.faults) fault.when -= earlier;
  return drawn.faults;
}

Chapter draw_chapter(SeededRandom& random, const EventKind& kind) {
  Chapter chapter{.event = kind.event, .live = random.chance(kind.live), .draw = random.next()};
  if (kind.event == PastEvent::kFounding && random.chance(0.7)) return chapter;
  chapter.faults = draw_few_faults(random);
  if (kind.event == PastEvent::kFounding) return chapter;
  chapter.renewed = {random.chance(0.2), random.chance(0.2), random.chance(0.2), random.chance(0.1)};
  // If no disk has the name and cluster_uuid of corosync.conf, the nodes that meet first cannot know which
  // configuration is theirs. Blank and foreign nodes then come only once the cluster runs.
  const bool brings_stranger = kind.event == PastEvent::kForeignHost || kind.event == PastEvent::kWipe ||
                               kind.event == PastEvent::kAddNode;
  if (chapter.renewed.name || chapter.renewed.uuid) chapter.live |= brings_stranger;
  if (kind.event == PastEvent::kWipeAllButOne) chapter.renewed.name = chapter.renewed.uuid = false;
  return chapter;
}

const EventKind& kind_of(PastEvent event) {
  return *std::ranges::find(kEventKinds, event, &EventKind::event);
}

const EventKind& draw_kind(SeededRandom& random) {
  unsigned total = 0;
  for (const EventKind& kind : kEventKinds) total += kind.weight;
  std::uint64_t pick = random.below(total);
  const EventKind* kind = kEventKinds;
  for (; pick >= kind->weight; ++kind) pick -= kind->weight;
  return *kind;
}

// Returns how many parts there were.
std::size_t leave_out(std::vector<Chapter>& chapters, const Drop& drop) {
  std::size_t part = 0;
  const auto is_dropped = [&] { return drop.faults.contains(part++); };
  for (Chapter& chapter : chapters) {
    if (chapter.event != PastEvent::kFounding && is_dropped()) chapter.event = PastEvent::kNothing;
    if (is_dropped()) chapter.renewed = {};
    std::vector<Fault> kept;
    for (const Fault& fault : chapter.faults)
      if (!is_dropped()) kept.push_back(fault);
    chapter.faults = std::move(kept);
  }
  return part;
}

// A cluster that has all hosts loses a node instead of gaining one, and the smallest does the opposite.
void count_nodes(Story& story) {
  const unsigned hosts = story.workload.nodes, least = story.workload.elects() ? 3 : 2;
  unsigned nodes = hosts - 1;
  for (Chapter& chapter : story.chapters) {
    chapter.nodes = nodes;
    if (chapter.event != PastEvent::kAddNode && chapter.event != PastEvent::kRemoveNode) continue;
    const bool adds = nodes == least || (chapter.event == PastEvent::kAddNode && nodes < hosts);
    chapter.live |= adds && (chapter.renewed.name || chapter.renewed.uuid);
    chapter.event = adds ? PastEvent::kAddNode : PastEvent::kRemoveNode;
    nodes = adds ? nodes + 1 : nodes - 1;
    if (!chapter.live) chapter.nodes = nodes;
  }
}

}  // namespace

Story draw_story(std::uint64_t seed, const Drop& drop) {
  SeededRandom random(seed ^ 0x70617374ULL);
  constexpr unsigned kFounders[] = {2, 2, 2, 3, 3, 3, 3, 3, 3, 3, 4, 5};
  unsigned hosts = kFounders[random.below(std::size(kFounders))] + 1;
  if (drop.nodes > 0) hosts = std::max(drop.nodes, 3U);
  Story story{draw_plain_cluster(SeededRandom(random.next()), hosts, drop), {}};
  if (SeededRandom votes(random.next()); hosts > 3 && votes.chance(0.15))
    draw_quorum(votes, story.workload.quorum);
  story.chapters.push_back(draw_chapter(random, kind_of(PastEvent::kFounding)));
  if (random.chance(0.15)) story.chapters.push_back(draw_chapter(random, kind_of(PastEvent::kLongHistory)));
  for (std::uint64_t i = 1 + random.below(3); i > 0; --i)
    story.chapters.push_back(draw_chapter(random, draw_kind(random)));
  story.workload.fault_parts = leave_out(story.chapters, drop);
  count_nodes(story);
  return story;
}

std::string describe(const Chapter& chapter) {
  const Chapter::Renewed& renewed = chapter.renewed;
  return fmt::format("{}{}{}{}{}{}", kind_of(chapter.event).name, chapter.live ? " (live)" : "",
                     renewed.name ? " +name" : "", renewed.uuid ? " +uuid" : "", renewed.key ? " +key" : "",
                     renewed.addresses ? " +addresses" : "");
}

}  // namespace systole::sim
