#include "daemon/watchdog/backup_timer.h"

#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>

#include "base/check.h"
#include "base/os/fd.h"

namespace systole::daemon {
namespace {

constexpr Milliseconds kWatchdogsLead{1000};

// MAP_FAILED on any error. The space is allocated, because a write to a hole in a full tmpfs raises SIGBUS.
void* map_file(const std::string& path, std::size_t size) {
  const Fd file(::open(path.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file.open() || ::posix_fallocate(file.get(), 0, static_cast<off_t>(size)) != 0) return MAP_FAILED;
  return ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
}

}  // namespace

BackupTimer::BackupTimer(const std::string& file) {
  void* memory = map_file(file, sizeof(Cell));
  in_file_ = memory != MAP_FAILED;
  if (!in_file_)
    memory = ::mmap(nullptr, sizeof(Cell), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  check(memory != MAP_FAILED, "a daemon that starts gets one page of memory");
  cell_ = static_cast<Cell*>(memory);
  ignored_ = cell_->load();
}

BackupTimer::~BackupTimer() { ::munmap(cell_, sizeof(Cell)); }

// A watchdog that works acts first. The other nodes wait for two timeouts after the last feeding.
void BackupTimer::restart(Time now, Milliseconds timeout) {
  cell_->store((now + timeout + std::min(kWatchdogsLead, timeout / 2)).time_since_epoch().count());
}

void BackupTimer::stop() { cell_->store(0); }

std::optional<Time> BackupTimer::deadline() const {
  const std::int64_t value = cell_->load();
  if (value == 0 || value == ignored_ || value != left_.value_or(value)) return {};
  return Time(Duration(value));
}

bool BackupTimer::expires(Time now) {
  const auto due = deadline();
  if (!due || now < *due) return false;
  ignored_ = due->time_since_epoch().count();
  return true;
}

// Without the file, no successor could call the reset off.
void BackupTimer::on_daemon_ended() { left_ = in_file_ ? cell_->load() : 0; }

}  // namespace systole::daemon
