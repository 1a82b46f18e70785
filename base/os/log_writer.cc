#include "base/os/log_writer.h"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <spdlog/details/log_msg_buffer.h>
#include <spdlog/details/os.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/sinks/syslog_sink.h>
#include <spdlog/spdlog.h>
#include <sys/stat.h>

#include <atomic>
#include <cerrno>
#include <condition_variable>
#include <csignal>
#include <ctime>
#include <deque>
#include <mutex>
#include <system_error>
#include <thread>

#include "base/os/fd.h"
#include "base/os/private_log.h"

namespace systole {
namespace {

using Line = spdlog::details::log_msg;

constexpr std::size_t kMostLines = 8192;      // That wait; errors find room beyond that.
constexpr unsigned kLastMilliseconds = 1000;  // For what waits when the process ends.

spdlog::level::level_enum to_spdlog(Level level) {
  switch (level) {
    case Level::kDebug:
      return spdlog::level::debug;
    case Level::kInfo:
    case Level::kNotice:
      return spdlog::level::info;
    case Level::kWarning:
      return spdlog::level::warn;
    case Level::kError:
      return spdlog::level::err;
    case Level::kCritical:
      return spdlog::level::critical;
  }
  return spdlog::level::info;
}

// Writes to a descriptor, where spdlog's own sinks use stdio: exit() flushes streams, and so would wait for
// ever for one that stands still.
class DescriptorSink : public spdlog::sinks::base_sink<std::mutex> {
  virtual int descriptor() = 0;

  void sink_it_(const Line& message) override {
    spdlog::memory_buf_t line;
    formatter_->format(message, line);
    if (!write_all(descriptor(), {line.data(), line.size()}))
      throw std::system_error(errno, std::generic_category());
  }
  void flush_() override {}
};

class StandardErrorSink : public DescriptorSink {
  int descriptor() override { return STDERR_FILENO; }
};

// A file that may be moved away (logrotate): within a second of that, what comes goes to a new one. Where
// that cannot be made the old one goes on. While a full disk has no room for the first, standard error is
// used.
class FileSink : public DescriptorSink {
 public:
  explicit FileSink(std::string path) : path_(std::move(path)) {
    if (!open() && errno != ENOSPC && errno != EDQUOT)
      throw std::system_error(errno, std::generic_category());
  }

 private:
  using Identity = std::pair<dev_t, ino_t>;
  using Clock = std::chrono::steady_clock;

  Identity identity() const {
    struct stat now {};
    return ::stat(path_.c_str(), &now) == 0 ? Identity(now.st_dev, now.st_ino) : Identity();
  }
  bool open() {
    spdlog::details::os::create_dir(spdlog::details::os::dir_name(path_));
    Fd opened = open_private_log(path_);
    if (!opened.open()) return false;
    file_ = std::move(opened);
    known_ = identity();
    return true;
  }
  int descriptor() override {
    if (const auto now = Clock::now(); now >= check_at_) {
      check_at_ = now + std::chrono::seconds(1);
      if (!file_.open() || identity() != known_) (void)open();
    }
    return file_.open() ? file_.get() : STDERR_FILENO;
  }

  std::string path_;
  Fd file_;
  Identity known_;
  Clock::time_point check_at_;
};

// The name of a line's logger holds its fields. The writer's own warning has none.
class JournalSink : public spdlog::sinks::base_sink<std::mutex> {
 public:
  explicit JournalSink(std::string socket) : journal_(std::move(socket)) {}

 private:
  void sink_it_(const Line& line) override {
    const std::string_view fields(line.logger_name.data(), line.logger_name.size());
    journal_.send(fields.empty() ? journal_fields(Level::kWarning, "log", {}) : std::string(fields),
                  {line.payload.data(), line.payload.size()});
  }
  void flush_() override {}

  Journal journal_;
};

}  // namespace

struct LogWriter::State {
  spdlog::sink_ptr target;
  bool takes_fields = false;
  std::mutex mutex;
  std::condition_variable wake;
  // kUnlessBlocked: as kDirect while standard error takes a line at once, and as kQueue from then on.
  enum class Mode { kDirect, kUnlessBlocked, kQueue, kEnded } mode = Mode::kDirect;
  std::deque<spdlog::details::log_msg_buffer> lines;
  std::size_t missing = 0;  // Lines for which there was no room, or that could not be written.
  std::atomic<std::uint64_t> taken{0}, written{0};
  std::thread thread;
  const State* next = nullptr;  // The writer's next target.

  void take(const Line& line);
  void run();
  void write(const Line& line);
  bool wait(unsigned& milliseconds) const;
};

namespace {

std::atomic<const LogWriter::State*> last_words_of{nullptr};

// abort() ends the process when this returns. Nothing here but atomics and sleep: whoever aborts may hold any
// lock.
void let_last_words_out(int) {
  unsigned milliseconds = kLastMilliseconds;
  for (const LogWriter::State* state = last_words_of; state != nullptr; state = state->next)
    (void)state->wait(milliseconds);
}

}  // namespace

// Takes from `milliseconds` what it waits. False: what was logged before is not written yet, and will not be
// soon.
bool LogWriter::State::wait(unsigned& milliseconds) const {
  const std::uint64_t all = taken;
  for (; milliseconds > 0 && written < all; --milliseconds) {
    const timespec millisecond{0, 1'000'000};
    ::nanosleep(&millisecond, nullptr);
  }
  return written >= all;
}

void LogWriter::State::write(const Line& line) {
  try {
    target->log(line);
  } catch (const std::exception&) {
    const std::lock_guard lock(mutex);
    ++missing;  // A full disk, mostly.
  }
}

void LogWriter::State::take(const Line& line) {
  std::unique_lock lock(mutex);
  if (pollfd errors{STDERR_FILENO, POLLOUT, 0}; mode == Mode::kUnlessBlocked && ::poll(&errors, 1, 0) != 1)
    mode = Mode::kQueue;
  if (mode == Mode::kDirect || mode == Mode::kUnlessBlocked) {
    lock.unlock();
    return write(line);
  }
  const std::size_t room = line.level >= spdlog::level::err ? 2 * kMostLines : kMostLines;
  if (mode == Mode::kEnded || lines.size() >= room) {
    ++missing;
    return;
  }
  lines.emplace_back(line);
  ++taken;
  lock.unlock();
  wake.notify_one();
}

void LogWriter::State::run() {
  std::unique_lock lock(mutex);
  for (;;) {
    wake.wait(lock, [this] { return !lines.empty() || mode == Mode::kEnded; });
    if (lines.empty()) return;
    std::deque<spdlog::details::log_msg_buffer> some;
    some.swap(lines);
    const std::size_t gap = std::exchange(missing, 0);
    lock.unlock();
    for (const auto& line : some) write(line);
    if (gap > 0) {
      write({"", spdlog::level::warn,
             fmt::format(
                 "[log] warning: {} log lines were dropped because the log was too slow or its disk was full",
                 gap)});
    }
    written += some.size();
    lock.lock();
  }
}

LogWriter::LogWriter(const LogTargets& targets, const std::string& node) {
  const auto add = [&](spdlog::sink_ptr sink, State::Mode mode) {
    sink->set_pattern("%b %d %H:%M:%S.%e " + node + " " + program_invocation_short_name + "[%P] %v");
    auto state = std::make_shared<State>();
    state->target = std::move(sink);
    state->mode = mode;
    if (!states_.empty()) states_.back()->next = state.get();
    states_.push_back(std::move(state));
  };
  if (!targets.file.empty()) add(std::make_shared<FileSink>(targets.file), State::Mode::kDirect);
  if (targets.uses_journal()) {
    add(std::make_shared<JournalSink>(targets.journal), State::Mode::kQueue);
    states_.back()->takes_fields = true;
    return;
  }
  if (targets.standard_error) add(std::make_shared<StandardErrorSink>(), State::Mode::kUnlessBlocked);
  if (targets.syslog) {
    add(std::make_shared<spdlog::sinks::syslog_sink_mt>(program_invocation_short_name, LOG_PID, LOG_DAEMON,
                                                        false),
        State::Mode::kQueue);
  }
}

LogWriter::~LogWriter() {
  if (states_.empty()) return;
  if (State& only = *states_.front(); !only.thread.joinable()) {
    only.mode = State::Mode::kDirect;
    for (const auto& line : std::exchange(only.lines, {})) only.write(line);
    return;
  }
  const State* first = states_.front().get();
  last_words_of.compare_exchange_strong(first, nullptr);
  unsigned milliseconds = kLastMilliseconds;
  for (const auto& state : states_) {
    const bool written = state->wait(milliseconds);
    {
      const std::lock_guard lock(state->mutex);
      state->mode = State::Mode::kEnded;
    }
    state->wake.notify_one();
    // A disk that stands still must not keep the process from ending.
    written ? state->thread.join() : state->thread.detach();
  }
}

void LogWriter::start() {
  if (states_.empty()) return;
  for (const auto& state : states_) {
    state->mode = State::Mode::kQueue;
    state->thread = std::thread([state] {
      pthread_setname_np(pthread_self(), "log");
      state->run();
    });
  }
  last_words_of = states_.front().get();
  std::signal(SIGABRT, let_last_words_out);
}

Logger::SubjectSink LogWriter::sink() const {
  return [states = states_](Level level, std::string_view subsystem, std::string_view message,
                            const LogSubject& subject) {
    const std::string text = fmt::format("[{}] {}: {}", subsystem, level_name(level), message);
    const bool is_named = subject.resource.empty() || subject.resource == program_invocation_short_name;
    const std::string named = is_named ? text : fmt::format("({}) {}", subject.resource, text);
    Line line("", to_spdlog(level), text);  // Once, so that all targets have the same time.
    for (const auto& state : states) {
      const std::string fields = state->takes_fields ? journal_fields(level, subsystem, subject) : "";
      line.logger_name = fields;
      line.payload = state->takes_fields ? text : named;
      state->take(line);
    }
  };
}

}  // namespace systole
