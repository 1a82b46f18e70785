#include "daemon/watchdog/sbd_host.h"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include "qdevice/disk/disk_opener.h"
#include "stonith/sbd/block_device.h"
#include "stonith/watchdog/drivers.h"

namespace systole::daemon {
namespace {

constexpr std::size_t kMostWaitingRequests = 16;  // Behind one that hangs.
constexpr Milliseconds kOpeningPatience{500};

// What a disk shares with its thread, which outlives it if a request hangs.
struct DiskQueue {
  struct Request {
    std::uint64_t offset;
    std::size_t size;  // To read; 0: `content` is written.
    Bytes content;
  };
  using Done = std::function<void(Result<Bytes>)>;

  Result<Bytes> carry_out(const Request& request);
  void serve(const std::shared_ptr<DiskQueue>& self);

  qdevice::DiskOpener opener;  // These two are the thread's.
  Fd device;

  std::mutex mutex;
  std::condition_variable wake;
  Timers* timers = nullptr;  // Null before the first request, and after the end.
  std::deque<Request> requests;
  std::deque<Done> waiting;  // In the same order. Only the main loop touches them.
};

Result<Bytes> DiskQueue::carry_out(const Request& request) {
  if (!device.open()) {
    auto opened = opener.take(kOpeningPatience);
    if (!opened) return fail(opened.error());
    device = std::move(opened->fd);
  }
  auto result = request.size > 0
                    ? stonith::sbd::read_sectors(device, request.offset, request.size)
                    : stonith::sbd::write_sectors(device, request.offset, request.content).transform([] {
                        return Bytes();
                      });
  if (!result && opener.again(result.error())) device.reset();  // It may come back as another device.
  return result;
}

void DiskQueue::serve(const std::shared_ptr<DiskQueue>& self) {
  std::unique_lock lock(mutex);
  while (true) {
    wake.wait(lock, [this] { return timers == nullptr || !requests.empty(); });
    if (timers == nullptr) return;
    const Request request = std::move(requests.front());
    requests.pop_front();
    lock.unlock();
    Result<Bytes> result = carry_out(request);
    lock.lock();
    if (timers == nullptr) return;
    timers->post([self, result = std::move(result)] {
      if (self->waiting.empty()) return;
      const Done done = std::move(self->waiting.front());
      self->waiting.pop_front();
      done(result);
    });
  }
}

}  // namespace

class SbdHost::ThreadedDisk final : public stonith::sbd::Disk {
 public:
  explicit ThreadedDisk(std::string path) : path_(std::move(path)) {
    queue_->opener = qdevice::DiskOpener([this] {
      return stonith::sbd::open_block_device(path_).transform(
          [](Fd fd) { return qdevice::OpenDisk{std::move(fd), true}; });
    });
  }
  ~ThreadedDisk() override {
    queue_->waiting.clear();
    const std::lock_guard held(queue_->mutex);
    queue_->timers = nullptr;
    queue_->wake.notify_all();
  }
  ThreadedDisk(const ThreadedDisk&) = delete;
  ThreadedDisk& operator=(const ThreadedDisk&) = delete;

  void answer_on(Timers& timers) { timers_ = &timers; }
  const std::string& path() const override { return path_; }
  void read(std::uint64_t offset, std::size_t size, std::function<void(Result<Bytes>)> done) override {
    submit({offset, size, {}}, std::move(done));
  }
  void write(std::uint64_t offset, Bytes content, std::function<void(Result<void>)> done) override {
    submit({offset, 0, std::move(content)}, [done = std::move(done)](const Result<Bytes>& result) {
      done(result.transform([](const Bytes&) {}));
    });
  }

 private:
  void submit(DiskQueue::Request request, DiskQueue::Done done) {
    if (queue_->waiting.size() >= kMostWaitingRequests)
      return timers_->post([done = std::move(done)] { done(fail(Errc::kTimeout, "it does not answer")); });
    queue_->waiting.push_back(std::move(done));
    const std::lock_guard held(queue_->mutex);
    queue_->requests.push_back(std::move(request));
    if (std::exchange(queue_->timers, timers_) == nullptr)
      std::thread([queue = queue_] { queue->serve(queue); }).detach();
    queue_->wake.notify_all();
  }

  std::string path_;
  Timers* timers_ = nullptr;
  std::shared_ptr<DiskQueue> queue_ = std::make_shared<DiskQueue>();
};

SbdHost::SbdHost(lrmd::SbdSettings settings, const ResetFiles& files) : settings_(std::move(settings)) {
  if (settings_.read_by_daemon)
    watchdog_ = std::make_unique<LinuxWatchdog>(stonith::watchdog_path(settings_.watchdog), Seconds(), files);
  for (const std::string& path : settings_.disks) disks_.push_back(std::make_unique<ThreadedDisk>(path));
}

SbdHost::~SbdHost() = default;

std::vector<stonith::sbd::Disk*> SbdHost::disks(Timers& timers) {
  std::vector<stonith::sbd::Disk*> ports;
  for (const auto& disk : disks_) {
    disk->answer_on(timers);
    ports.push_back(disk.get());
  }
  return ports;
}

Result<stonith::WatchdogTimes> SbdHost::arm(Seconds timeout) {
  watchdog_->ask_for(timeout);
  return watchdog_->arm();
}

void SbdHost::end(stonith::sbd::Message order) {
  using stonith::sbd::Message;
  watchdog_->end_host(order == Message::kOff         ? Ending::kPowerOff
                      : order == Message::kCrashdump ? Ending::kCrash
                                                     : Ending::kReset);
}

}  // namespace systole::daemon
