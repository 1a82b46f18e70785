// The quorum disk of a simulated cluster: sectors that all nodes share, and each node's way to them, which
// may be slow, hang, fail, and leave a slot half written. What a node reads may have changed while it read.
#include "membership/wire.h"
#include "qdevice/disk/disk_device.h"
#include "sim/cluster/quorum_device.h"

namespace systole::sim {
namespace {

using qdevice::Slot;
using qdevice::SlotRead;

constexpr std::size_t kSector = 512;  // What a disk writes whole.

class SharedDisk : public SimDevice {
 public:
  SharedDisk(World& world, const membership::ClusterConfig& config) : SimDevice(world, config) {
    for (const auto& node : config.nodes) slots_[node.id] = Bytes(qdevice::kSlotSize);
  }

  std::unique_ptr<qdevice::QuorumDevice> attach(Host& node, const Ports& ports, const Logger& log,
                                                NodeLife self, const membership::QuorumOptions&) override;
  void fail_all(SeededRandom& random) override {
    const Duration back = random.between(Seconds(1), Seconds(60));
    dead_until_ = std::max(dead_until_, world().now() + back);
    world().after(back, [this] {
      world().wake();
      touch();
    });
    touch();
  }
  void cut(const Host& node) override {
    ways_[node.name()].cut = true;
    touch();
  }
  void slow(Host& node, SeededRandom& random) override {
    ways_[node.name()].most = random.between(Milliseconds(100), config().quorum.device.timeout * 3);
    touch();
  }
  void spoil(SeededRandom&) override {
    for (const auto& node : config().nodes) ways_[node.name].fails = 0.2;
    touch();
  }
  void mend() override {
    ways_.clear();
    dead_until_ = {};
    touch();
  }
  bool works_for(const Host& node) const override {
    return !ways_.contains(node.name()) && world().now() >= dead_until_;
  }

  struct Way {
    bool cut = false;
    double fails = 0;
    Duration most = Milliseconds(4);  // Of one write or read.
  };
  Way way(const Host& node) const {
    const auto found = ways_.find(node.name());
    Way way = found == ways_.end() ? Way{} : found->second;
    way.cut |= world().now() < dead_until_;
    return way;
  }
  // So many sectors of it.
  void write(const Slot& slot, std::size_t sectors) {
    const Bytes content = encode(slot, config().totem.cluster_name);
    std::copy_n(content.begin(), sectors * kSector, slots_[slot.life.node].begin());
  }
  const std::map<NodeId, Bytes>& slots() const { return slots_; }
  SeededRandom& random() { return world().random(); }
  const std::string& cluster() const { return config().totem.cluster_name; }

 private:
  std::map<NodeId, Bytes> slots_;
  std::map<std::string, Way> ways_;  // Those that are not good, by node.
  Time dead_until_{};
};

// A node's disk, by the port that production has. A write that is under way when its host ends gets
// somewhere.
class Reached : public qdevice::Disk {
 public:
  using Done = std::function<void(std::optional<std::map<NodeId, SlotRead>>)>;
  Reached(SharedDisk& disk, Host& node) : disk_(disk), node_(node) {}
  ~Reached() override {
    if (writing_) disk_.write(*writing_, disk_.random().below(qdevice::kSlotSize / kSector + 1));
  }
  Reached(const Reached&) = delete;
  Reached& operator=(const Reached&) = delete;

  void round(Timers& timers, const std::optional<Slot>& slot, Done done) override {
    writing_ = slot;
    timers.after(takes(), [this, &timers, done = std::move(done)] { written(timers, done); });
  }
  std::string problem() const override { return "Input/output error"; }
  bool uncached() const override { return true; }

 private:
  Duration takes() const {
    return disk_.random().between(std::chrono::microseconds(50), disk_.way(node_).most);
  }
  bool fails() const {
    const SharedDisk::Way way = disk_.way(node_);
    return way.cut || disk_.random().chance(way.fails);
  }
  void written(Timers& timers, const Done& done) {
    const std::optional<Slot> slot = std::exchange(writing_, std::nullopt);
    const std::size_t whole = qdevice::kSlotSize / kSector;
    if (fails()) {  // Perhaps after it was written, or in its midst.
      if (slot && !disk_.way(node_).cut) disk_.write(*slot, disk_.random().below(whole + 1));
      return done({});
    }
    if (slot) disk_.write(*slot, whole);
    timers.after(takes(), [this, done, before = disk_.slots()] { read(before, done); });
  }
  void read(const std::map<NodeId, Bytes>& before, const Done& done) {
    if (fails()) return done({});
    std::map<NodeId, SlotRead> slots;
    for (const auto& [node, now] : disk_.slots()) {
      // Each sector was read at some moment since.
      Bytes seen = before.at(node);
      const std::size_t old = disk_.random().below(2 * qdevice::kSlotSize / kSector + 1);
      for (std::size_t at = std::min(old * kSector, qdevice::kSlotSize); at < qdevice::kSlotSize; ++at)
        seen[at] = now[at];
      const SlotRead slot = qdevice::decode(seen, disk_.cluster(), node);
      if (slot.state != SlotRead::State::kEmpty) slots.emplace(node, slot);
    }
    done(std::move(slots));
  }

  SharedDisk& disk_;
  Host& node_;
  std::optional<Slot> writing_;
};

std::unique_ptr<qdevice::QuorumDevice> SharedDisk::attach(Host& node, const Ports& ports, const Logger& log,
                                                          NodeLife self, const membership::QuorumOptions&) {
  return std::make_unique<qdevice::DiskDevice>(ports, log, config(), self,
                                               std::make_unique<Reached>(*this, node));
}

}  // namespace

std::unique_ptr<SimDevice> make_shared_disk(World& world, const membership::ClusterConfig& config) {
  return std::make_unique<SharedDisk>(world, config);
}

}  // namespace systole::sim
