#include "sim/cluster/sbd_world.h"

#include <algorithm>

namespace systole::sim {

class SbdWorld::SimDisk final : public stonith::sbd::Disk {
 public:
  SimDisk(SbdWorld& world, Host& host, std::size_t index)
      : world_(world), node_(host.name()), timers_(host.ports().timers), index_(index) {}

  const std::string& path() const override { return path_; }
  void read(std::uint64_t offset, std::size_t size, std::function<void(Result<Bytes>)> done) override {
    world_.submit(node_, index_, {timers_, offset, size, {}, std::move(done)});
  }
  void write(std::uint64_t offset, Bytes content, std::function<void(Result<void>)> done) override {
    world_.submit(
        node_, index_,
        {timers_, offset, 0, std::move(content), [done = std::move(done)](const Result<Bytes>& result) {
           done(result.transform([](const Bytes&) {}));
         }});
  }

 private:
  SbdWorld& world_;
  std::string node_;
  Timers* timers_;
  std::size_t index_;
  std::string path_ = fmt::format("/dev/sbd{}", index_);
};

class SbdWorld::SimResetter final : public stonith::sbd::Resetter {
 public:
  SimResetter(SbdWorld& world, std::string node) : world_(world), node_(std::move(node)) {}
  // Linux feeds a watchdog that is closed while it runs.
  ~SimResetter() override {
    if (std::exchange(world_.dogs_[node_].open, false)) world_.feed(node_);
  }
  SimResetter(const SimResetter&) = delete;
  SimResetter& operator=(const SimResetter&) = delete;

  Result<stonith::WatchdogTimes> arm(Seconds timeout) override {
    times_ = {timeout, world_.pretimeout_};
    world_.dogs_[node_] = {.expires = {}, .survival = times_.survival(), .open = true};
    feed();
    return times_;
  }
  bool drop_pretimeout() override {
    world_.dogs_[node_].survival = times_.timeout;
    feed();
    return true;
  }
  void feed() override { world_.feed(node_); }
  Result<void> disarm() override {
    world_.dogs_[node_] = {};
    return {};
  }
  void end(stonith::sbd::Message /*order*/) override {
    if (!world_.world_.random().chance(world_.ends_at_once)) return;
    world_.world_.after(Duration::zero(), [&world = world_, node = node_] { world.reset_(node); });
  }

 private:
  SbdWorld& world_;
  std::string node_;
  stonith::WatchdogTimes times_;
};

SbdWorld::SbdWorld(World& world, SbdShape shape, std::function<void(const std::string&)> reset)
    : world_(world),
      header_{.slots = 16, .watchdog = shape.timeouts.watchdog, .msgwait = shape.timeouts.msgwait},
      pretimeout_(shape.pretimeout),
      reset_(std::move(reset)) {
  for (unsigned disk = 0; disk < shape.disks; ++disk) {
    header_.uuid[0] = static_cast<std::uint8_t>(disk + 1);
    contents_.push_back(encode_header(header_));
    contents_.back().resize(header_.end());
  }
}

SbdWorld::Attachment SbdWorld::attach(Host& host) {
  Attachment attachment{
      .owned = {}, .resetter = std::make_unique<SimResetter>(*this, host.name()), .disks = {}};
  for (std::size_t disk = 0; disk < contents_.size(); ++disk)
    attachment.disks.push_back(
        attachment.owned.emplace_back(std::make_unique<SimDisk>(*this, host, disk)).get());
  return attachment;
}

void SbdWorld::on_power_lost(const std::string& node) {
  dogs_[node] = {};
  for (std::size_t disk = 0; disk < contents_.size(); ++disk) links_[{node, disk}].requests.clear();
}

void SbdWorld::set_path(const std::string& node, std::size_t disk, Path path) {
  links_[{node, disk}].path = path;
  serve(node, disk);
}

void SbdWorld::set_paths(const std::string& node, Path path) {
  for (std::size_t disk = 0; disk < contents_.size(); ++disk) set_path(node, disk, path);
}

stonith::sbd::Sight SbdWorld::sight(std::size_t disk, const std::string& node) const {
  return find_slot(header_, ByteView(contents_.at(disk)).subspan(header_.name_at(0)), node);
}

bool SbdWorld::is_armed(const std::string& node) const {
  const auto dog = dogs_.find(node);
  return dog != dogs_.end() && dog->second.expires;
}

// The request of a daemon that has crashed is still carried out.
void SbdWorld::submit(const std::string& node, std::size_t disk, Request request) {
  Link& link = links_[{node, disk}];
  if (request.size > 0 && link.requests.empty() && world_.random().chance(0.5))
    request.read_early = carry_out(disk, request);
  link.requests.push_back(std::move(request));
  serve(node, disk);
}

void SbdWorld::serve(const std::string& node, std::size_t disk) {
  Link& link = links_[{node, disk}];
  if (link.requests.empty() || link.path == Path::kHangs || std::exchange(link.serving, true)) return;
  world_.after(world_.random().between(Milliseconds(1), latency), [this, &link, node, disk] {
    link.serving = false;
    if (link.requests.empty() || link.path == Path::kHangs) return;
    Request request = std::move(link.requests.front());
    link.requests.pop_front();
    Result<Bytes> result = fail(Errc::kIo, "Input/output error");
    if (link.path == Path::kWorks || (link.path == Path::kReadOnly && request.size > 0))
      result = request.read_early ? *request.read_early : carry_out(disk, request);
    request.timers->post([done = std::move(request.done), result = std::move(result)] { done(result); });
    serve(node, disk);
  });
}

Bytes SbdWorld::carry_out(std::size_t disk, const Request& request) {
  const auto at = contents_[disk].begin() + static_cast<std::ptrdiff_t>(request.offset);
  std::ranges::copy(request.content, at);
  return {at, at + static_cast<std::ptrdiff_t>(request.size)};
}

// A hardware's timer goes on while its host is paused.
void SbdWorld::feed(const std::string& node) {
  Dog& dog = dogs_[node];
  dog.expires = world_.now() + dog.survival;
  world_.after(dog.survival, [this, &dog, node] {
    if (dog.expires && *dog.expires <= world_.now()) reset_(node);
  });
}

}  // namespace systole::sim
