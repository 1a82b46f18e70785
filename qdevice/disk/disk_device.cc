#include "qdevice/disk/disk_device.h"

#include <utility>

namespace systole::qdevice {
using membership::DeviceOptions;

DiskDevice::DiskDevice(Ports ports, Logger log, const membership::ClusterConfig& config, NodeLife self,
                       std::unique_ptr<Disk> disk)
    : ports_(ports),
      log_(std::move(log)),
      options_(config.quorum.device),
      self_(self),
      disk_(std::move(disk)),
      election_(self, options_.timeout, breakup_of(config)),
      heuristics_(*ports.processes, *ports.timers, options_.heuristics) {
  set_nodelist(config);
}

DiskDevice::~DiskDevice() {
  for (const Timers::Id id : {round_timer_, late_timer_, doubt_timer_}) ports_.timers->cancel(id);
}

void DiskDevice::start(Say say) {
  say_ = std::move(say);
  if (options_.heuristics.mode != DeviceOptions::Heuristics::Mode::kOff) {
    election_.set_worthy(false);  // Until they have passed.
    heuristics_.start(true, [this] {
      log_.notice("the quorum device's heuristics {}", heuristics_.summary());
      election_.set_worthy(heuristics_.result() == Heuristics::kPassed);
      tell();
    });
  }
  round();
}

void DiskDevice::set_nodelist(const membership::ClusterConfig& config) {
  std::vector<NodeId> nodes;
  for (const auto& node : config.nodes) nodes.push_back(node.id);
  election_.configure(config.totem.config_version, std::move(nodes));
}

// Whoever is away hears of a new nodelist by the disk alone.
void DiskDevice::configure(const membership::ClusterConfig& config) {
  election_.set_breakup(breakup_of(config));
  set_nodelist(config);
  if (round_timer_ != 0) hurry();
}

void DiskDevice::view(const membership::View& view, const membership::Quorum& without) {
  std::vector<NodeId> members;
  for (const NodeLife& life : view.members) members.push_back(life.node);
  election_.view(ports_.clock->now(), view.id, std::move(members), without.quorate);
  told_.reset();
  if (options_.heuristics.mode != DeviceOptions::Heuristics::Mode::kOff) heuristics_.refresh();
  tell();
  if (round_timer_ != 0) hurry();
}

// The next round at once.
void DiskDevice::hurry() {
  ports_.timers->cancel(round_timer_);
  round_timer_ = ports_.timers->after({}, [this] { round(); });
}

void DiskDevice::round() {
  round_timer_ = 0;
  began_ = ports_.clock->now();
  late_timer_ = ports_.timers->after(options_.timeout, [this] { late(); });
  disk_->round(*ports_.timers, election_.next(ports_.clock->wall()),
               [this](std::optional<std::map<NodeId, SlotRead>> slots) { ended(std::move(slots)); });
}

void DiskDevice::ended(std::optional<std::map<NodeId, SlotRead>> slots) {
  ports_.timers->cancel(late_timer_);
  const Time now = ports_.clock->now();
  if (slots) {
    works();
  } else {
    fails(fmt::format("The quorum disk {} failed, so this node does not count its vote: {}", options_.path,
                      disk_->problem()));
  }
  const Slot::Flag before = election_.flag();
  const bool was_outdated = election_.outdated();
  election_.round(began_, now, slots);
  if (election_.outdated() && !was_outdated) log_.error("{}", outdated());
  if (before != election_.flag() && (before == Slot::Flag::kHolds || election_.flag() == Slot::Flag::kHolds))
    log_.notice("this node {} the quorum disk's vote",
                before == Slot::Flag::kHolds ? "no longer holds" : "holds");
  tell();
  if (election_.pending()) return hurry();
  // While the ring waits for a word, none may be older than the election allows.
  const Duration pause =
      doubt_timer_ != 0 ? std::min<Duration>(options_.interval, Seconds(1)) : options_.interval;
  round_timer_ = ports_.timers->after(began_ + pause - now, [this] { round(); });
}

void DiskDevice::works() {
  if (!std::exchange(problem_, {}).empty()) log_.notice("The quorum disk {} is working again", options_.path);
  if (std::exchange(known_, true) || disk_->uncached()) return;
  log_.warning(
      "{} cannot be written past the page cache (O_DIRECT): use it only where all nodes share that cache",
      options_.path);
}

void DiskDevice::fails(std::string why) {
  if (problem_ == why) return;
  problem_ = std::move(why);
  log_.error("{}", problem_);
}

// The round goes on; perhaps for ever.
void DiskDevice::late() {
  if (problem_.empty())
    fails(fmt::format("The quorum disk {} is not responding, so this node does not count its vote",
                      options_.path));
  election_.round(began_, ports_.clock->now(), {});
  tell();
}

std::string DiskDevice::outdated() const {
  std::string nodes;
  for (const NodeId node : election_.newest_nodes())
    nodes += fmt::format("{}{}", nodes.empty() ? "" : ", ", raw(node));
  return fmt::format(
      "The quorum disk has a newer nodelist (from nodes {}), so this node does not count its vote: copy "
      "corosync.conf from one of those and restart this node. If this node's is the newest, raise its "
      "config_version and run  crm cluster reload",
      nodes);
}

std::string DiskDevice::problem() const {
  if (problem_.empty() && election_.outdated()) return outdated();
  if (!problem_.empty() || options_.heuristics.mode == DeviceOptions::Heuristics::Mode::kOff ||
      heuristics_.result() != Heuristics::kFailed)
    return problem_;
  return "the quorum device's heuristics fail on this node: " + heuristics_.failing();
}

void DiskDevice::tell() {
  const Time now = ports_.clock->now();
  const DiskElection::Verdict verdict = election_.verdict(now);
  if (!say_ || verdict.ring.sequence == 0 || told_ == verdict) return;
  ports_.timers->cancel(std::exchange(doubt_timer_, 0));
  if (verdict.after > 0) return say_(verdict.ring, {.after = verdict.after});
  if (!verdict.casts) {
    doubt_timer_ = ports_.timers->after(verdict.until - now, [this] {
      doubt_timer_ = 0;
      tell();
    });
    return;
  }
  const bool news =
      !told_ || told_->casts != verdict.casts || *verdict.casts;  // A yes holds longer each time.
  told_ = verdict;
  if (!news) return;
  const auto holds = std::chrono::duration_cast<Milliseconds>(verdict.until - now);
  say_(verdict.ring, {.casts = *verdict.casts,
                      .master_wins = options_.master_wins,
                      .refuses = verdict.refuses,
                      .holds = *verdict.casts ? std::max(holds, Milliseconds(1)) : Milliseconds(0),
                      .rival = verdict.rival});
}

}  // namespace systole::qdevice
