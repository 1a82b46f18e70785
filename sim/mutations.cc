#include "sim/mutations.h"

#include <algorithm>
#include <cstdio>
#include <sstream>
#include <vector>

#include "base/mutation.h"
#include "sim/health/check_health.h"

namespace systole {
namespace {
std::vector<std::string> active;
}
#ifdef SYSTOLE_MUTATIONS
bool mutation(std::string_view name) { return std::ranges::find(active, name) != active.end(); }
#endif
}  // namespace systole

namespace systole::sim {
namespace {

constexpr std::uint64_t kEnough = 5, kMostSeeds = 2000;

constexpr Mutation kMutations[] = {
    {"ack-before-disk", "a change is acknowledged before it is on the disks of a majority", Arena::kCluster,
     "cold-start"},
    {"older-document-wins", "where documents meet, the worse one is taken", Arena::kCluster, ""},
    {"answer-forgotten", "who asked for a change is never answered", Arena::kCluster, ""},
    {"deliver-before-safe", "a safe message is delivered before every member has it", Arena::kRing, ""},
    {"gap-skipped", "a message that is missing is skipped instead of waited for", Arena::kRing, ""},
    {"rings-do-not-merge", "two rings that hear each other stay apart", Arena::kCluster, ""},
    {"ring-sequence-not-stored", "a restarted node counts views from the beginning", Arena::kCluster, ""},
    {"life-reused", "a node's new life may have its old number, or a lower one", Arena::kCluster, ""},
    {"replay-window-off", "a datagram is taken twice", Arena::kCluster, ""},
    {"majority-counted-wrong", "half of the votes is a quorum", Arena::kCluster, ""},
    {"voters-forgotten", "a node with an old corosync.conf has quorum by that file", Arena::kCluster,
     "old-file"},
    {"owed-on-forgotten", "nobody switches a node on whose fencing member has died", Arena::kCluster,
     "fencer-dies"},
    {"election-untold", "a view that has elected whose votes decide tells it to no node that it meets",
     Arena::kRing, ""},
    {"wait-for-all-ignored", "one of two nodes that comes back alone has quorum", Arena::kCluster,
     "death-match"},
    {"lost-awaited", "the DC plans nothing until a lost node is back", Arena::kCluster, ""},
    {"recheck-forgotten", "the DC plans again only when something has changed", Arena::kCluster, ""},
    {"no-quorum-ignored", "no-quorum-policy is taken as \"ignore\"", Arena::kCluster, ""},
    {"start-before-fencing", "what follows a fencing starts when it is asked for, not when it is confirmed",
     Arena::kCluster, ""},
    {"failed-fencing-done", "a fencing that failed counts as done", Arena::kCluster, ""},
    {"failure-untold", "who gives a fencing up tells nobody", Arena::kCluster, ""},
    {"device-trusted", "a device's word counts, its state is not read back", Arena::kCluster, ""},
    {"unreadable-is-off", "a node whose device cannot be read counts as off", Arena::kCluster, ""},
    {"no-tie-break", "two nodes that lose each other shoot at once", Arena::kCluster, "death-match"},
    {"fixed-tie-break", "the second of two nodes waits 1.5 s before it fences, however slow the device is",
     Arena::kCluster, "slow-switch"},
    {"level-reach-ignored", "a device in a topology level is used for a node that is not in its host list",
     Arena::kCluster, ""},
    {"no-storm-brake", "a minority shoots whom it wants", Arena::kCluster, ""},
    {"no-stop-failure-limit", "every failed stop gets its node fenced, however often that was done before",
     Arena::kCluster, "broken-resources"},
    {"token-reused", "activation tokens begin anew with each DC", Arena::kCluster, ""},
    {"stale-view-accepted", "actions of an earlier view are carried out", Arena::kCluster, ""},
    {"old-dc-acts", "who was DC in the last view goes on as one", Arena::kCluster, ""},
    {"order-carried-out-twice", "a start that failed is tried again though nobody has ordered it",
     Arena::kCluster, ""},
    {"older-life-confirmed", "a fencing of an earlier life confirms the present one down", Arena::kCluster,
     "fenced-after-return"},
    {"removed-node-stays-unclean", "the fencing of a node that only the nodes section has is not recorded",
     Arena::kCluster, "", false, Profile::kPast},
    {"order-dropped", "mandatory orders are taken as optional", Arena::kCluster, ""},
    {"stops-unordered", "orders hold for starts only", Arena::kCluster, ""},
    {"apart-dropped", "colocations of -INFINITY are forgotten", Arena::kCluster, ""},
    {"discovery-ignored", "resources are looked for also where resource-discovery is \"never\"",
     Arena::kCluster, ""},
    {"promoted-max-ignored", "more instances are promoted than may be", Arena::kCluster, ""},
    {"demotion-overtaken", "an instance is promoted while the old primary cannot be demoted", Arena::kCluster,
     "blocked-stop"},
    {"demotion-overtaken+verifier-off", "likewise, and the verifier does not withhold the promotion",
     Arena::kCluster, "blocked-stop"},
    {"role-left-behind", "the promoted role stays where a service that needs it cannot run", Arena::kCluster,
     "failed-address"},
    {"broken-node-blocks", "a node whose fault outlasts its fencing blocks the service on the others",
     Arena::kCluster, "broken-node"},
    {"notifications-forgotten", "the notifications of an abandoned transition are dropped", Arena::kCluster,
     "churn-in-promotion"},
    {"maintenance-ignored", "maintenance-mode changes nothing", Arena::kCluster, ""},
    {"timeout-without-kill", "an agent that timed out goes on beside the next one", Arena::kCluster, ""},
    {"leases-forgotten", "an arbitrator that has just started votes as if it had not voted before",
     Arena::kCluster, "arbitrated-split"},
    {"flags-unseen", "a node takes the quorum disk's vote without looking at the others' flags",
     Arena::kCluster, "arbitrated-split"},
    {"overtaken-unseen", "who has a quorum device's vote after another partition trusts what it knew before",
     Arena::kCluster, "arbitrated-in-turn"},
    {"newcomer-trusted",
     "a frozen partition gives work to nodes that came without quorum, and may have been fenced",
     Arena::kCluster, "frozen-minority"},
    {"stopped-as-configured", "what runs is stopped with the parameters that the configuration has by now",
     Arena::kCluster, ""},
    {"interrupted-action-forgiven",
     "a restarted daemon believes a probe after an action that was interrupted", Arena::kCluster,
     "interrupted-actions"},
    {"new-key-unheard", "who missed the moment of a new key goes on with the old one", Arena::kCluster,
     "new-keys"},
    {"key-not-stored", "a node says that it is ready for a new key before its disk has it", Arena::kCluster,
     "new-keys"},
    {"secret-logged", "parameters are logged", Arena::kCluster, ""},
    {"consensus-not-awaited", "a silent node is given up at the token's timeout", Arena::kCluster,
     "brief-faults"},
    {"restart-not-awaited", "a node is fenced as soon as its daemon has crashed", Arena::kCluster,
     "brief-faults"},
    {"turn-never-comes", "the survivor of two nodes waits an hour for its turn to fence", Arena::kCluster,
     "lost-peer"},
    {"clock-read-twice",
     "the first of two nodes reads the clock again, and finds that it has missed its turn", Arena::kCluster,
     "lost-peer"},
    {"remote-silence-unnoticed", "a remote node counts as connected however long it is silent",
     Arena::kCluster, "lost-remote"},
    {"lost-remote-taken-for-down", "a remote node whose connection is lost counts as fenced", Arena::kCluster,
     "lost-remote"},
    {"guest-never-left-off", "a guest in which a stop keeps failing is restarted without end",
     Arena::kCluster, "broken-remote"},
    {"foreign-cib-wins", "the merge ranks the CIBs of different clusters against each other", Arena::kCluster,
     "", false, Profile::kPast},
    {"blank-cib-wins", "the empty CIB of wiped nodes can outrank the one that people made", Arena::kCluster,
     "", false, Profile::kPast},
    {"sick-disk-awaited", "a change needs the disk of a sick member, although the others have quorum",
     Arena::kCluster, "", false, Profile::kSick},
    {"sbd-no-wait", "a fencing through shared disks succeeds as soon as its message is written",
     Arena::kCluster, "", false, Profile::kSbd},
    {"sbd-quorum-suffices", "a node of two_node lives on without its disks although it has lost the other",
     Arena::kCluster, "", false, Profile::kSbd},
    {"sbd-restart-clears", "a daemon that restarts clears the message in its slot and joins", Arena::kCluster,
     "", false, Profile::kSbd},
    {"sbd-slot-kept", "a daemon that leaves services running does not retire its slots", Arena::kCluster, "",
     false, Profile::kSbd},
    {"outage-unreported", "health passes while a service that has not failed can run nowhere",
     Arena::kCluster, "", true},
    {"old-failure-is-outage", "health fails for a service that has recovered", Arena::kCluster, "", true},
    {"incident-never-ends", "no alert tells that an incident has ended", Arena::kCluster, "", true},
};

// Whether it was caught.
bool try_mutation(const Mutation& mutation, unsigned jobs) {
  set_mutation(mutation.name);
  CampaignOptions options;
  options.arena = mutation.arena;
  options.seed.scenario = mutation.scenario;
  options.seed.profile = mutation.profile;
  if (mutation.health) judge_health(options.seed);
  options.count = kMostSeeds;
  options.jobs = jobs;
  options.enough = kEnough;
  const CampaignResult result = run_campaign(options);
  set_mutation("");
  std::string by;
  for (const auto& [checker, count] : result.by_checker())
    by += fmt::format("{}{} ({})", by.empty() ? "" : ", ", checker, count);
  const char* story = mutation.profile == Profile::kPast   ? "past"
                      : mutation.profile == Profile::kSick ? "sick"
                      : mutation.profile == Profile::kSbd  ? "sbd"
                                                           : mutation.scenario;
  std::printf("%-6s %-31s in %zu of %llu seeds%s%s: %s\n", result.failures.empty() ? "MISSED" : "caught",
              mutation.name, result.failures.size(), static_cast<unsigned long long>(result.seeds),
              *story == 0 ? "" : " of ", story, by.empty() ? mutation.says : by.c_str());
  std::fflush(stdout);
  return !result.failures.empty();
}

}  // namespace

std::span<const Mutation> mutations() { return kMutations; }

bool mutations_built() {
#ifdef SYSTOLE_MUTATIONS
  return true;
#else
  return false;
#endif
}

void set_mutation(const std::string& name) {
  active.clear();
  std::istringstream names(name);
  for (std::string one; std::getline(names, one, '+');) active.push_back(one);
}

int run_mutations(unsigned jobs, const std::string& only) {
  int missed = 0, tried = 0;
  for (const Mutation& mutation : kMutations) {
    if (!only.empty() && only != mutation.name) continue;
    ++tried;
    if (!try_mutation(mutation, jobs)) ++missed;
  }
  std::printf("%d passed, %d failed\n", tried - missed, missed);
  return missed == 0 && tried > 0 ? 0 : 1;
}

}  // namespace systole::sim
