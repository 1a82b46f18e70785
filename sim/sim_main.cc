// systole-sim: runs seeds of simulated clusters. `./dev sim` for people.
#include <CLI/CLI.hpp>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <span>
#include <thread>

#include "base/command_line.h"
#include "sim/campaign.h"
#include "sim/checks/checkers.h"
#include "sim/faults/faults.h"
#include "sim/faults/scenarios.h"
#include "sim/health/check_health.h"
#include "sim/mutations.h"
#include "sim/shrink.h"

namespace {

using namespace systole;
using namespace systole::sim;

constexpr std::uint64_t kNightly = 100'000;

struct Arguments {
  CampaignOptions campaign;
  std::uint64_t seed = 0;
  bool one = false, trace = false, trace_all = false, shrink = false, list = false, nightly = false,
       ring = false, mutate = false, health = false;
  std::string profile = "mixed", mutation, restless_directory;
  std::vector<std::size_t> faults, resources, constraints;
};

std::string replay(const Arguments& a, const Finding& f, const Drop& drop) {
  if (a.ring) return fmt::format("ring_sim --first {} --seeds 1 --light --verbose", f.seed);
  return fmt::format(
      "./dev sim{}{} --seed {}{}{}{} --trace", a.mutation.empty() ? "" : " --mutation " + a.mutation,
      a.health ? " --health" : "", f.seed, a.profile == "mixed" ? "" : " --profile " + a.profile,
      a.campaign.seed.scenario.empty() ? "" : " --scenario " + a.campaign.seed.scenario, to_options(drop));
}

void print(const Arguments& a, const Finding& f, const Drop& drop) {
  std::printf("seed %llu: %s\n  (%s)\n  replay: %s\n", static_cast<unsigned long long>(f.seed),
              f.violation.c_str(), f.summary.c_str(), replay(a, f, drop).c_str());
  std::fflush(stdout);
}

// Names the seeds, and saves their scheduler inputs if that was asked for. False: one could not be saved.
bool report_restless(const Arguments& a, std::span<const Finding> restless) {
  const std::string& story = a.campaign.seed.scenario.empty() ? a.profile : a.campaign.seed.scenario;
  for (const Finding& f : restless) {
    fmt::print("seed {} never rests: every new plan moves something (RESTLESS in the trace)\n", f.seed);
    if (a.restless_directory.empty()) continue;
    const std::string path = fmt::format("{}/{}-{}.xml", a.restless_directory, story, f.seed);
    std::error_code ignored;  // The file then cannot be written.
    std::filesystem::create_directories(a.restless_directory, ignored);
    if (!(std::ofstream(path) << f.restless_input << std::flush)) {
      fmt::print(stderr, "cannot write {}: name a writable directory with --save-restless\n", path);
      return false;
    }
    fmt::print("  its scheduler input is in {}\n", path);
  }
  return true;
}

void list() {
  std::printf("Faults (weight: how often one is drawn among the others):\n");
  for (const FaultKind& kind : fault_kinds())
    std::printf("  %-18s %3u  %s\n", kind.name, kind.weight, kind.says);
  std::printf("\nScenarios (--scenario NAME):\n");
  for (const ScenarioKind& kind : scenario_kinds()) std::printf("  %-22s  %s\n", kind.name, kind.says);
  std::printf("\nCheckers:\n");
  for (const CheckerName& checker : checker_names()) std::printf("  %-26s  %s\n", checker.name, checker.says);
  const auto seconds = [](Seconds s) { return static_cast<int>(s.count()); };
  std::printf(
      "  How long it may take once faults have stopped: one view %d s after all daemons run, longer by its\n"
      "  sync_timeout with a quorum device; all is well for %d s within %d s and %d s for each node, and "
      "within\n"
      "  %d s of each further plan, %d at most.\n",
      seconds(Bounds::kOneView), seconds(Bounds::kQuiet), seconds(Bounds::kRest), seconds(Bounds::kEachNode),
      seconds(Bounds::kEachPlan), Bounds::kPlans);
  std::printf("\nMutations (--mutate, in the build preset mutants only):\n");
  for (const Mutation& mutation : mutations()) std::printf("  %-31s  %s\n", mutation.name, mutation.says);
}

// The story as a person reads it: what was done to the cluster, what happened in the world, and what daemons
// said that a person should know. --trace-all has the rest.
bool of_interest(std::string_view line) {
  for (const char* word : {"FAULT ", "WORLD ", "CALM ", "RESTLESS ", "VIOLATION ", "ACKNOWLEDGED ", "boot ",
                           "crash ", "pause ", "ALERT ", "PAST "}) {
    if (line.starts_with(word)) return true;
  }
  if (line.starts_with("DOCUMENT ")) return false;
  const bool said = line.find("] notice: ") != std::string_view::npos ||
                    line.find("] warning: ") != std::string_view::npos ||
                    line.find("] error: ") != std::string_view::npos ||
                    line.find("] critical: ") != std::string_view::npos;
  return said || line.find("] ") == std::string_view::npos;
}

void tell_story(Arguments& a) {
  a.campaign.seed.trace = [all = a.trace_all](Time t, std::string_view line) {
    if (!all && !of_interest(line)) return;
    const auto ms = std::chrono::duration_cast<Milliseconds>(t.time_since_epoch()).count();
    std::printf("%02lld:%02lld.%03lld  %.*s\n", static_cast<long long>(ms / 60000),
                static_cast<long long>(ms / 1000 % 60), static_cast<long long>(ms % 1000),
                static_cast<int>(line.size()), line.data());
  };
}

int run_one(Arguments& a) {
  if (a.shrink) {
    const Shrunk small = sim::shrink(a.seed, a.campaign, [](const Finding& f) {
      std::fprintf(stderr, "  still fails: %s\n", f.summary.c_str());
    });
    if (small.finding.violation.empty()) {
      std::printf("seed %llu does not fail\n", static_cast<unsigned long long>(a.seed));
      return 0;
    }
    std::printf("reduced in %u runs:\n", small.trials);
    print(a, small.finding, small.drop);
    return 1;
  }
  if (a.trace || a.trace_all) tell_story(a);
  const Finding f = try_seed(a.seed, a.campaign);
  std::printf("seed %llu: %s; digest %016llx, %llu events\n", static_cast<unsigned long long>(a.seed),
              f.summary.c_str(), static_cast<unsigned long long>(f.digest),
              static_cast<unsigned long long>(f.events));
  if (!f.restless_input.empty() && !report_restless(a, {&f, 1})) return 2;
  if (f.violation.empty()) {
    std::printf("nothing found\n");
    return 0;
  }
  print(a, f, a.campaign.seed.drop);
  return 1;
}

int run_many(Arguments& a) {
  constexpr std::uint64_t kTellEvery = 1000;
  a.campaign.progress = [count = a.campaign.count](std::uint64_t done, std::uint64_t failed,
                                                   const Finding& f) {
    if (!f.violation.empty())
      std::fprintf(stderr, "seed %llu: %s\n", static_cast<unsigned long long>(f.seed), f.violation.c_str());
    if (done % kTellEvery == 0 && done < count)
      std::fprintf(stderr, "%llu of %llu seeds, %llu failed\n", static_cast<unsigned long long>(done),
                   static_cast<unsigned long long>(count), static_cast<unsigned long long>(failed));
  };
  const CampaignResult r = run_campaign(a.campaign);
  const bool saved = report_restless(a, r.restless);
  for (const Finding& f : r.failures) print(a, f, a.campaign.seed.drop);
  std::printf("%llu seeds, %zu failed; %llu events in %.1f s", static_cast<unsigned long long>(r.seeds),
              r.failures.size(), static_cast<unsigned long long>(r.events), r.real);
  if (r.seconds > 0) {
    std::printf(
        "; %.0f s of clusters, %.1f node-hours (rings at rest: %.0f %%), %.0f node-hours a minute and "
        "process",
        r.seconds, r.node_seconds / 3600, 100 * r.rested / r.node_seconds,
        r.node_seconds / 3600 / (r.real / 60) / a.campaign.jobs);
  }
  std::printf("; the slowest, seed %llu, took %.1f s\n", static_cast<unsigned long long>(r.slowest.seed),
              r.slowest.real);
  if (!saved) return 2;
  return r.failures.empty() ? 0 : 1;
}

void add_options(CLI::App& app, Arguments& a) {
  CampaignOptions& c = a.campaign;
  c.jobs = std::max(1U, std::thread::hardware_concurrency());
  app.add_option("--seeds", c.count, "how many seeds to run")->check(WholeNumber{})->capture_default_str();
  app.add_option("--first", c.first, "the first of them")->check(WholeNumber{})->capture_default_str();
  app.add_option("--jobs", c.jobs, "processes side by side")
      ->check(WholeNumber{1, 1024})
      ->capture_default_str();
  app.add_flag("--nightly", a.nightly, fmt::format("{} seeds", kNightly));
  app.add_option("--seed", a.seed, "run this one seed")->check(WholeNumber{})->each([&a](const std::string&) {
    a.one = true;
  });
  app.add_flag("--trace", a.trace, "with --seed: print its story");
  app.add_flag("--trace-all", a.trace_all,
               "with --seed: every line that a daemon logs, and the documents that failed");
  app.add_flag("--shrink", a.shrink, "with --seed: leave out what the failure does not need");
  app.add_flag("--twice", c.twice, "run each seed twice and compare the stories' digests");
  app.add_option("--save-restless", a.restless_directory,
                 "write the scheduler input of each cluster that never rests into this directory");
  app.add_option(
         "--profile", a.profile,
         "mixed; dense: fault upon fault; long: hours with a fault every few minutes; device: mixed, with a "
         "quorum device in every cluster; stacks: mixed, with a database, file server or virtual machines; "
         "remote: mixed, with remote nodes, a guest node or a bundle; past: hosts are reused, wiped, "
         "restored, "
         "cloned, added and removed; sick: disks hang or fail, and executors are stuck; sbd: fencing through "
         "shared disks, which are lost and hang")
      ->check(CLI::IsMember(
          {"mixed", "dense", "long", "device", "elections", "stacks", "remote", "past", "sick", "sbd"}))
      ->capture_default_str();
  std::vector<std::string> names;
  for (const ScenarioKind& kind : scenario_kinds()) names.emplace_back(kind.name);
  app.add_option("--scenario", c.seed.scenario, "an incident by name (--list)")->check(CLI::IsMember(names));
  app.add_flag("--ring", a.ring, "rings alone instead of whole clusters");
  app.add_flag("--list", a.list, "the names of faults, scenarios, checkers and mutations");
  app.add_flag("--mutate", a.mutate,
               "re-introduce known mistakes one by one and see which checker catches each");
  app.add_flag("--health", a.health, "also run health alerts, and compare health with what is true")
      ->excludes("--ring", "--mutate");
  app.add_option("--mutation", a.mutation, "with this mistake only");
  app.add_option("--nodes", c.seed.drop.nodes,
                 "exactly so many nodes, of a reduced story fewer than drawn; 0: as drawn")
      ->check(WholeNumber{0, ~0U});
  app.add_option("--drop-faults", a.faults, "of a reduced story")->delimiter(',')->check(WholeNumber{});
  app.add_option("--drop-resources", a.resources, "of a reduced story")->delimiter(',')->check(WholeNumber{});
  app.add_option("--drop-constraints", a.constraints, "of a reduced story")
      ->delimiter(',')
      ->check(WholeNumber{});
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app("Simulated clusters with faults: every seed is one story, checked after every event.");
  Arguments a;
  add_options(app, a);
  CLI11_PARSE(app, argc, argv);
  SeedOptions& seed = a.campaign.seed;
  seed.drop.faults = {a.faults.begin(), a.faults.end()};
  seed.drop.resources = {a.resources.begin(), a.resources.end()};
  seed.drop.constraints = {a.constraints.begin(), a.constraints.end()};
  seed.profile = a.profile == "dense"       ? Profile::kDense
                 : a.profile == "long"      ? Profile::kLong
                 : a.profile == "device"    ? Profile::kDevice
                 : a.profile == "elections" ? Profile::kElections
                 : a.profile == "stacks"    ? Profile::kStacks
                 : a.profile == "remote"    ? Profile::kRemote
                 : a.profile == "past"      ? Profile::kPast
                 : a.profile == "sick"      ? Profile::kSick
                 : a.profile == "sbd"       ? Profile::kSbd
                                            : Profile::kMixed;
  if (a.health) judge_health(seed);
  if (a.ring) a.campaign.arena = Arena::kRing;
  if (a.nightly) a.campaign.count = kNightly;
  if (a.list) {
    list();
    return 0;
  }
  if ((a.trace || a.trace_all || a.shrink) && !a.one) {
    std::fprintf(stderr, "--trace, --trace-all and --shrink are for one seed: add --seed N\n");
    return 2;
  }
  if (!a.restless_directory.empty() && (a.ring || a.shrink || a.mutate)) {
    std::fprintf(stderr, "--save-restless has no effect with --ring, --shrink or --mutate: leave it out\n");
    return 2;
  }
  if (a.health && seed.profile == Profile::kPast) {
    std::fprintf(stderr, "--health cannot judge the profile past: leave one of them out\n");
    return 2;
  }
  if ((a.health || a.shrink || !to_options(seed.drop).empty()) && seed.profile == Profile::kSbd) {
    std::fprintf(stderr, "the profile sbd has no --health, and its stories cannot be reduced\n");
    return 2;
  }
  if ((a.mutate || !a.mutation.empty()) && !mutations_built()) {
    std::fprintf(stderr, "this build carries no mistakes: ./dev sim --mutate takes one that does\n");
    return 2;
  }
  if (a.mutate) return run_mutations(a.campaign.jobs, a.mutation);
  if (!a.mutation.empty()) set_mutation(a.mutation);
  return a.one ? run_one(a) : run_many(a);
}
