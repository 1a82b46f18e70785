#include "sim/past/run_past.h"

#include "sim/past/play.h"

namespace systole::sim {

SeedResult run_past(std::uint64_t seed, const SeedOptions& options) {
  const Story story = draw_story(seed, options.drop);
  Heritage heritage;
  SeedResult all{.summary = fmt::format("{} founders{}, {} services:", story.chapters[0].nodes,
                                        story.workload.elects() ? " that elect" : "", story.workload.steady)};
  for (const Chapter& chapter : story.chapters) {
    const SeedResult one = Play(story.workload, chapter, heritage, options).go();
    all.violation = one.violation;
    all.digest = all.digest * 1099511628211ULL ^ one.digest;
    all.events += one.events;
    all.nodes = std::max(all.nodes, one.nodes);
    all.simulated += one.simulated;
    all.rested += one.rested;
    all.summary += fmt::format("{} {}", all.summary.ends_with(':') ? "" : ";", describe(chapter));
    if (all.restless_input.empty()) all.restless_input = one.restless_input;
    if (!all.violation.empty()) break;
  }
  return all;
}

}  // namespace systole::sim
