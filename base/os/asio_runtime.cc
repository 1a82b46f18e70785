// Asio must see std::exchange before its awaitable header: <utility> first (Boost 1.74).
#include <utility>

#include "base/os/asio_runtime.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <ctime>
#include <mutex>
#include <thread>
#include <unordered_map>

#include "base/os/asio_network.h"

namespace systole {
namespace asio = boost::asio;
using boost::system::error_code;

namespace {

template <typename Source>
class SystemClock : public Clock {
 public:
  Time now() const override { return Source::now(); }
  WallTime wall() const override { return std::chrono::system_clock::now(); }
};

// As std::chrono::steady_clock, and goes on while the machine is suspended.
struct BootTime : std::chrono::steady_clock {
  static time_point now() {
    timespec t{};
    ::clock_gettime(CLOCK_BOOTTIME, &t);
    return time_point(std::chrono::seconds(t.tv_sec) + std::chrono::nanoseconds(t.tv_nsec));
  }
};

// Tasks from other threads. Asio's own post wakes the loop while it holds the lock that the loop wants next:
// each task would cost two more switches between threads.
class Mailbox {
 public:
  explicit Mailbox(asio::io_context& io) : bell_(io, ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
    bell_.non_blocking(true);
    wait();
  }

  void put(std::function<void()> task) {
    {
      const std::lock_guard lock(mutex_);
      tasks_.push_back(std::move(task));
      if (tasks_.size() > 1) return;  // The bell has rung.
    }
    const std::uint64_t one = 1;
    (void)!::write(bell_.native_handle(), &one, sizeof one);  // Fails only if it has rung 2^64 times.
  }

 private:
  void wait() {
    bell_.async_read_some(asio::buffer(&rung_, sizeof rung_), [this](error_code error, std::size_t) {
      if (error) return;
      {
        const std::lock_guard lock(mutex_);
        taken_.swap(tasks_);
      }
      for (auto& task : taken_) task();
      taken_.clear();
      wait();
    });
  }

  asio::posix::stream_descriptor bell_;
  std::uint64_t rung_ = 0;
  std::mutex mutex_;
  std::vector<std::function<void()>> tasks_;
  std::vector<std::function<void()>> taken_;
};

// Timers that go by `Source`.
template <typename Source>
class TimerTable {
 public:
  explicit TimerTable(asio::io_context& io) : io_(io) {}
  Timers::Id after(Duration delay, std::function<void()> fire) {
    const Timers::Id id = next_++;
    auto timer = std::make_unique<Timer>(io_, std::max(delay, Duration::zero()));
    timer->async_wait([this, id, fire = std::move(fire)](error_code error) {
      if (error) return;
      // The map's entry goes first, so that `fire` may cancel or set timers as it likes.
      if (timers_.erase(id) == 1) fire();
    });
    timers_.emplace(id, std::move(timer));
    return id;
  }
  void cancel(Timers::Id id) { timers_.erase(id); }

 private:
  using Timer = asio::basic_waitable_timer<Source>;
  asio::io_context& io_;
  std::unordered_map<Timers::Id, std::unique_ptr<Timer>> timers_;
  Timers::Id next_ = 1;
};

class AsioTimers : public Timers {
 public:
  explicit AsioTimers(asio::io_context& io) : io_(io), others_(io), table_(io) {}

  Id after(Duration delay, std::function<void()> fire) override {
    return table_.after(delay, std::move(fire));
  }
  void cancel(Id id) override { table_.cancel(id); }
  void post(std::function<void()> task) override {
    const std::thread::id owner = owner_;
    if (owner == std::thread::id{} || owner == std::this_thread::get_id()) {
      asio::post(io_, std::move(task));
    } else {
      others_.put(std::move(task));
    }
  }
  void run() {
    owner_ = std::this_thread::get_id();
    io_.run();
  }

 private:
  asio::io_context& io_;
  std::atomic<std::thread::id> owner_;  // Who runs the loop; none: not yet.
  Mailbox others_;
  TimerTable<std::chrono::steady_clock> table_;
};

class BootTimers : public Timers {
 public:
  BootTimers(asio::io_context& io, Timers& loop) : loop_(loop), table_(io) {}
  Id after(Duration delay, std::function<void()> fire) override {
    return table_.after(delay, std::move(fire));
  }
  void cancel(Id id) override { table_.cancel(id); }
  void post(std::function<void()> task) override { loop_.post(std::move(task)); }

 private:
  Timers& loop_;
  TimerTable<BootTime> table_;
};

}  // namespace

struct AsioRuntime::State {
  asio::io_context io{1};
  asio::executor_work_guard<asio::io_context::executor_type> work{io.get_executor()};
  SystemClock<std::chrono::steady_clock> clock;
  SystemClock<BootTime> boot_clock;
  AsioTimers timers{io};
  BootTimers boot_timers{io, timers};
  std::unique_ptr<Network> network = asio_network(io);
};

AsioRuntime::AsioRuntime() : state_(std::make_unique<State>()) {}
AsioRuntime::~AsioRuntime() = default;
Clock& AsioRuntime::clock() { return state_->clock; }
Timers& AsioRuntime::timers() { return state_->timers; }
Clock& AsioRuntime::boot_clock() { return state_->boot_clock; }
Timers& AsioRuntime::boot_timers() { return state_->boot_timers; }
Network& AsioRuntime::network() { return *state_->network; }
void AsioRuntime::run() { state_->timers.run(); }
void AsioRuntime::stop() { state_->io.stop(); }
void* AsioRuntime::io_context() { return &state_->io; }

}  // namespace systole
