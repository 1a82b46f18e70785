#include "daemon/archive/record_file.h"

#include <fcntl.h>
#include <pthread.h>

#include <filesystem>

#include "base/os/fd.h"
#include "controller/availability/encoding.h"
#include "daemon/heap_trimmer.h"

namespace systole::daemon {
namespace {

namespace availability = controller::availability;

constexpr unsigned kRecordMode = 0600;  // Exit reasons may quote passwords.
constexpr Seconds kSaveRetry{5};
constexpr std::size_t kLargeRecordFile = 64 << 10;  // Its record takes several times as much in memory.

bool append_to(const std::string& path, ByteView bytes) {
  const Fd file(::open(path.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC | O_NOFOLLOW));
  return file.open() && ::write(file.get(), bytes.data(), bytes.size()) == std::ssize(bytes);
}

}  // namespace

RecordFile::RecordFile(Timers& timers, Files& files, Logger log, std::string path,
                       std::function<void(Record)> loaded, std::string set_aside,
                       std::unique_ptr<RecordFile> former)
    : files_(files), log_(std::move(log)), path_(std::move(path)), set_aside_(std::move(set_aside)) {
  thread_ = std::thread([this, &timers, done = std::move(loaded), former = std::move(former)]() mutable {
    pthread_setname_np(pthread_self(), "availability");
    former.reset();
    auto stored = read();
    if (!stored) report(fail(stored.error()));
    timers.post([done, record = std::make_shared<Record>(stored ? std::move(*stored) : Record())] {
      done(std::move(*record));
    });
    work();
  });
}

RecordFile::~RecordFile() {
  {
    const std::lock_guard lock(mutex_);
    ending_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void RecordFile::add(const Batch& batch) {
  const std::lock_guard lock(mutex_);
  unsaved_.merge(batch);
  has_news_ = true;
  changed_.notify_one();
}

std::string RecordFile::warning() const {
  const std::lock_guard lock(mutex_);
  return warning_;
}

// No new record is written before the id is, so a crash between the two steps only repeats them.
Result<void> RecordFile::follow_configuration() {
  if (set_aside_.empty()) return {};
  const std::string id_path = path_ + ".last-set-aside", aside = path_ + ".set-aside-" + set_aside_;
  const auto id = files_.read(id_path);
  if (!id && id.error().code != Errc::kNotFound) return fail(id.error());
  if (!id || as_text(*id) != set_aside_) {
    std::error_code error;
    if (!std::filesystem::exists(aside, error) && !error) std::filesystem::rename(path_, aside, error);
    if (error && error != std::errc::no_such_file_or_directory)
      return fail(Errc::kIo, "Cannot rename {}: {}", path_, error.message());
    if (auto written = files_.write_atomic(id_path, as_bytes(set_aside_), kRecordMode); !written)
      return written;
  }
  set_aside_.clear();
  return {};
}

Result<RecordFile::Record> RecordFile::read() {
  appendable_ = false;
  if (auto followed = follow_configuration(); !followed) return fail(followed.error());
  const auto content = files_.read(path_);
  if (!content && content.error().code == Errc::kNotFound) return Record();
  if (!content) return fail(content.error());
  auto stored = availability::read_file(path_, *content);
  if (!stored) return fail(stored.error());
  size_ = content->size();
  appendable_ = size_ > 0 && stored->damaged_bytes == 0;
  if (stored->damaged_bytes > 0 && warning().empty()) {
    log_.warning(
        "The last {} of {} bytes of {} are damaged and are ignored; other nodes may still have that part",
        stored->damaged_bytes, size_, path_);
  }
  return std::move(stored->record);
}

void RecordFile::work() {
  Record news;  // Not empty here after a failure.
  for (bool last = false, failed = false; !last;) {
    std::unique_lock lock(mutex_);
    if (failed) {
      changed_.wait_for(lock, kSaveRetry, [this] { return ending_; });
    } else {
      changed_.wait(lock, [this] { return ending_ || has_news_; });
    }
    last = ending_;
    if (!std::exchange(has_news_, false) && !failed) continue;
    const Record taken = std::exchange(unsaved_, Record());
    lock.unlock();
    news.merge(taken.everything());
    const Result<void> saved = save(news);
    report(saved);
    failed = !saved;
    if (saved) news = Record();
  }
}

Result<void> RecordFile::save(const Record& news) {
  const Bytes frames = availability::file_frames(news.everything());
  if (!appendable_ || size_ > 2 * rewritten_size_ + kSlack || !append_to(path_, frames)) return rewrite(news);
  size_ += frames.size();
  return {};
}

// A file that cannot be read, or has a newer format, stays as it is.
Result<void> RecordFile::rewrite(const Record& news) {
  auto record = read();
  appendable_ = false;
  if (!record) return fail(record.error());
  record->merge(news.everything());
  Bytes content = availability::file_header();
  Bytes frames = availability::file_frames(record->everything());
  content.insert(content.end(), frames.begin(), frames.end());
  Result<void> written = files_.write_atomic(path_, content, kRecordMode).transform([&] {
    size_ = rewritten_size_ = content.size();
    appendable_ = true;
  });
  if (content.size() >= kLargeRecordFile) {
    release_to_kernel(files_, log_, [&] {
      *record = Record();
      frames = Bytes();
      content = Bytes();
    });
  }
  return written;
}

// A failure is logged when it begins, not each time.
void RecordFile::report(const Result<void>& result) {
  const std::string message =
      result ? "" : fmt::format("The availability record is kept only in memory: {}", result.error().message);
  const std::lock_guard lock(mutex_);
  if (!result && warning_.empty()) log_.warning("{}", message);
  warning_ = message;
}

}  // namespace systole::daemon
