#include "sim/sbd/run_sbd.h"

#include <array>

#include "membership/node/ring_host.h"
#include "sim/sbd/sbd_cluster.h"
#include "stonith/watchdog/promise.h"

namespace systole::sim {
namespace {

constexpr Seconds kSbdRecovery{400};  // After the faults have ended.

enum class SbdIncident : std::uint8_t {
  kNothing,
  kCut,
  kPause,
  kHang,
  kKill,
  kKillAndRestart,
  kPowerLoss,
  kFailedStop,
  kFenced,
  kCleanStop,
  kMaintenanceStop,
  kShiftingCut,
};
constexpr std::array kSbdIncidents{"nothing",          "cut",         "pause",       "hang",   "kill",
                                   "restart",          "power-loss",  "failed-stop", "fenced", "clean-stop",
                                   "maintenance-stop", "shifting-cut"};

enum class SbdOutage : std::uint8_t { kNone, kVictim, kAll, kRandom };
constexpr std::array kSbdOutages{"disks-work", "victim-loses-disks", "all-lose-disks", "some-paths-fail"};

struct SbdEpisode {
  SbdIncident incident;
  SbdOutage outage;
  std::string victim, other;
};

class SbdStory {
 public:
  SbdStory(std::uint64_t seed, const SeedOptions& options) : world_(seed), random_(seed ^ 0x5bd) {
    world_.on_trace = options.trace;
    ClusterShape shape = draw_shape();
    summary_ =
        fmt::format("{} nodes{}{}, {} disks, watchdog {} s, msgwait {} s:", shape.nodes,
                    shape.device_votes > 0 ? " and an arbitrator" : "",
                    shape.quorum.wait_for_all.value_or(true) ? "" : " without wait_for_all", shape.sbd.disks,
                    shape.sbd.timeouts.watchdog.count(), shape.sbd.timeouts.msgwait.count());
    world_.trace(summary_);
    site_.emplace(world_, std::move(shape));
    site_->disks().ends_at_once = random_.chance(0.5) ? 1 : 0;
    site_->disks().latency = random_.chance(0.2) ? Milliseconds(200) : Milliseconds(10);
  }

  SeedResult play() {
    recover();
    for (std::uint64_t left = 1 + random_.below(3); left > 0 && site_->violation().empty(); --left) {
      play(draw_episode());
      recover();
    }
    return {site_->violation(),    world_.digest(), world_.events(), shape().nodes,
            world_.now() - Time(), world_.rested(), summary_,        {}};
  }

 private:
  using Path = SbdWorld::Path;
  Cluster& cluster() { return site_->cluster(); }
  const ClusterShape& shape() { return cluster().shape(); }

  ClusterShape draw_shape() {
    ClusterShape shape;
    shape.nodes = std::array{2U, 2U, 2U, 3U, 3U, 3U, 4U, 5U}[random_.below(8)];
    shape.drift = random_.chance(0.3) ? 0.01 : 0;
    shape.sbd.disks = std::array{1U, 1U, 2U, 3U, 3U}[random_.below(5)];
    membership::ClusterConfig config;
    if (shape.nodes == 2 && random_.chance(0.2)) {
      config.quorum.device_votes = shape.device_votes = 1;
      shape.device.host = "arbitrator";
      shape.device.timeout = Seconds(3);
      shape.device.sync_timeout = Seconds(9);
      shape.device.connect_timeout = Seconds(2);
      config.quorum.device = shape.device;
    } else if (shape.nodes == 2 && random_.chance(0.2)) {
      shape.quorum.wait_for_all = false;
    }
    const membership::RingParameters ring = membership::ring_parameters(config);
    const Seconds watchdog(2 + random_.below(5));
    const Milliseconds pause = stonith::ring_pause(config, ring.patience());
    shape.sbd.timeouts = {watchdog, stonith::sbd::msgwait_for(watchdog, pause)};
    has_time_ = random_.chance(0.8);
    if (!has_time_) shape.sbd.timeouts.msgwait = std::max(2 * watchdog, stonith::sbd::kLeastMsgwait);
    return shape;
  }

  SbdEpisode draw_episode() {
    const auto node = [this] { return fmt::format("n{}", 1 + random_.below(shape().nodes)); };
    SbdEpisode episode{static_cast<SbdIncident>(random_.below(kSbdIncidents.size())),
                       static_cast<SbdOutage>(random_.below(kSbdOutages.size())), site_->holders().front(),
                       node()};
    if (episode.incident != SbdIncident::kFailedStop && random_.chance(0.25)) episode.victim = node();
    while (episode.other == episode.victim) episode.other = node();
    const std::string text =
        fmt::format("{} of {} and {}", kSbdIncidents.at(static_cast<std::size_t>(episode.incident)),
                    episode.victim, kSbdOutages.at(static_cast<std::size_t>(episode.outage)));
    summary_ += fmt::format("{} {}", summary_.ends_with(':') ? "" : ";", text);
    world_.trace("FAULT " + text);
    return episode;
  }

  void play(const SbdEpisode& episode) {
    site_->resets.clear();
    site_->stops = 0;
    const std::string holder = site_->holders().front();
    const bool disks_first = random_.chance(0.7);
    disks_first ? break_disks(episode) : bring_about(episode);
    site_->run_for(random_.between({}, Seconds(random_.chance(0.5) ? 1 : 12)));
    disks_first ? bring_about(episode) : break_disks(episode);
    // Faults that end early race with the fencing.
    const bool brief = episode.incident != SbdIncident::kNothing && random_.chance(0.3);
    const Duration msgwait = shape().sbd.timeouts.msgwait;
    site_->run_for(brief ? random_.between({}, 2 * msgwait) : Seconds(45) + 3 * msgwait);
    judge_resets(episode);
    if (!brief) judge_failover(episode, holder);
  }

  void break_disks(const SbdEpisode& episode) {
    for (const auto& m : cluster().machines()) {
      for (std::size_t disk = 0; disk < shape().sbd.disks; ++disk) {
        const bool broken = episode.outage == SbdOutage::kAll ||
                            (episode.outage == SbdOutage::kVictim && m->name == episode.victim) ||
                            (episode.outage == SbdOutage::kRandom && random_.chance(0.4));
        if (broken) site_->disks().set_path(m->name, disk, random_.chance(0.5) ? Path::kFails : Path::kHangs);
      }
    }
  }

  void bring_about(const SbdEpisode& episode) {
    Cluster::Machine& victim = site_->machine(episode.victim);
    cluster().disturb();
    switch (episode.incident) {
      case SbdIncident::kNothing:
        return;
      case SbdIncident::kCut:
        return site_->isolate(victim.name);
      case SbdIncident::kPause:
        return victim.host->pause(random_.between(Seconds(1), Seconds(15)));
      case SbdIncident::kHang:
        return victim.host->hang(random_.between(Seconds(1), Seconds(15)));
      case SbdIncident::kKill:
        return cluster().crash_daemon(victim);
      case SbdIncident::kKillAndRestart:
        return kill_and_restart(episode);
      case SbdIncident::kPowerLoss:
        victim.awaited = true;
        return cluster().crash_host(victim);
      case SbdIncident::kFailedStop:
        cluster().real().local_faults[{victim.name, "web"}] = LocalFault::kStuck;
        return;
      case SbdIncident::kFenced:
        return site_->fence(episode.other, victim.name);
      case SbdIncident::kCleanStop:
        return site_->stop(victim.name);
      case SbdIncident::kMaintenanceStop:
        return stop_in_maintenance(episode);
      case SbdIncident::kShiftingCut:
        return shift_cut(episode);
    }
  }

  // Half of the time the node is being fenced meanwhile, so that the new daemon may find a message.
  void kill_and_restart(const SbdEpisode& episode) {
    Cluster::Machine& victim = site_->machine(episode.victim);
    if (random_.chance(0.5)) {
      site_->isolate(victim.name);
      site_->run_until([&] { return is_order(site_->disks().sight(0, victim.name).mail.message); },
                       Seconds(20));
    }
    cluster().crash_daemon(victim);
    cluster().boot_after(victim, random_.between(Milliseconds(100), Seconds(4)));
  }

  void stop_in_maintenance(const SbdEpisode& episode) {
    site_->set_maintenance(episode.other, true);
    site_->run_for(Seconds(2));
    site_->stop(episode.victim);
    site_->run_for(random_.between({}, Seconds(random_.chance(0.5) ? 1 : 10)));
    site_->fence(episode.other, episode.victim);
  }

  // The victim comes back to the others while its fencer loses them.
  void shift_cut(const SbdEpisode& episode) {
    site_->isolate(episode.victim);
    site_->run_for(random_.between(Seconds(2), Seconds(2) + shape().sbd.timeouts.msgwait));
    world_.heal();
    site_->isolate(episode.victim == "n1" ? "n2" : "n1");
  }

  // B3: the loss of disks resets no node that keeps a partition with quorum, as far as the rules promise.
  void judge_resets(const SbdEpisode& episode) {
    const bool two_node = shape().nodes == 2 && shape().device_votes == 0;
    const bool nothing = episode.incident == SbdIncident::kNothing;
    const bool leaves_in_order = episode.incident == SbdIncident::kCleanStop;
    const bool others_stay =
        nothing || (two_node ? leaves_in_order && shape().quorum.wait_for_all.value_or(true)
                             : leaves_in_order || episode.incident == SbdIncident::kPowerLoss);
    if (!others_stay || !(has_time_ || episode.outage == SbdOutage::kNone)) return;
    if (!site_->resets.empty())
      site_->violated(fmt::format("B3 needless reset: of {}", site_->resets.front()));
    if (nothing && site_->stops > 0) site_->violated("B3 needless reset: the service was stopped");
  }

  // B4: if the others have their disks, they take the service of a lost or broken holder over.
  void judge_failover(const SbdEpisode& episode, const std::string& holder) {
    using enum SbdIncident;
    const bool lost = episode.incident == kPowerLoss || episode.incident == kFailedStop ||
                      (episode.incident == kCut && shape().nodes > 2);
    const bool others_read = episode.outage == SbdOutage::kNone || episode.outage == SbdOutage::kVictim;
    if (lost && others_read && episode.victim == holder && site_->holders().empty())
      site_->violated("B4 failover: the service runs nowhere");
  }

  // B5: when all is repaired, the cluster is whole again.
  void recover() {
    world_.trace("FAULT ends");
    world_.heal();
    cluster().disturb();
    for (const auto& m : cluster().machines()) {
      // The disks come back one by one, and perhaps after the node has booted.
      for (std::size_t disk = 0; disk < shape().sbd.disks; ++disk)
        world_.after(random_.between({}, Seconds(10)),
                     [this, name = m->name, disk] { site_->disks().set_path(name, disk, Path::kWorks); });
      site_->start(m->name);
    }
    site_->run_for(Seconds(11));
    Time next_chore = world_.now(), whole_since = world_.now();
    const auto settled = [&] {
      if (!site_->is_whole() || !all_disks_count()) whole_since = world_.now();
      if (world_.now() >= next_chore && cluster().dc() != nullptr &&
          cluster().dc()->view.members.size() == shape().nodes) {
        next_chore = world_.now() + Seconds(30);
        whole_since = world_.now();
        site_->set_maintenance(cluster().dc()->name, false);
        cluster().dc()->node->cleanup("", "", [](const Result<void>&) {});
      }
      return world_.now() - whole_since > Seconds(12);
    };
    if (!site_->run_until(settled, kSbdRecovery))
      site_->violated("B5 recovery: the cluster is not whole again");
  }

  bool all_disks_count() {
    return std::ranges::all_of(cluster().machines(), [](const auto& m) {
      return std::ranges::all_of(m->guard->report(), [](const cib::fencing::SbdDisk& disk) {
        return disk.state == cib::fencing::SbdDisk::State::kGood;
      });
    });
  }

  World world_;
  SeededRandom random_;
  bool has_time_ = true;  // The disks' timeouts suit the ring's timers.
  std::string summary_;
  std::optional<SbdCluster> site_;
};

}  // namespace

SeedResult run_sbd(std::uint64_t seed, const SeedOptions& options) { return SbdStory(seed, options).play(); }

}  // namespace systole::sim
