#include "agents/postgresql/tester.h"

#include <fcntl.h>

#include <cstring>

#include "agents/postgresql/child.h"

namespace systole::agents::postgresql {
namespace {

// The file is beside the directory, where no backup or rewind meets it. A start has checked that this is the
// same file system. It is overwritten in place, so that the flush does not wait for the data of other files.
void test_disk_of(const Path& directory, Instance::DiskTest& test) {
  constexpr std::string_view kText = "The cluster's agent writes this file to test the disk.\n";
  const Path path = beside(directory, ".disk-test");
  const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600));
  if (file.open() && ::pwrite(file.get(), kText.data(), kText.size(), 0) >= 0 &&
      ::fdatasync(file.get()) == 0) {
    if (is_full(path)) test.result = Disk::kUnproven;  // A promotion needs a new segment of the WAL.
    return;
  }
  // Other errors, such as a lack of space or of rights, do not show that PostgreSQL cannot write.
  const int cause = errno;
  test.result =
      cause == EIO || cause == EROFS || cause == EUCLEAN || cause == ESTALE ? Disk::kFails : Disk::kUnproven;
  test.problem = fmt::format("{}: {}", directory.string(), std::strerror(cause));
}

}  // namespace

void run_tester(Instance& instance, const Layout& layout) {
  bool is_asked = false;  // By the sentry, which waits for the result.
  for (Instance::DiskTest noted; instance.role() != Instance::Role::kStopped;
       is_asked = rest_unless_woken(Seconds(1))) {
    Instance::DiskTest found{.result = Disk::kWrites};
    noted.began = clock_now();
    const auto test = [&](const Path& directory) {
      if (noted.result != Disk::kFails) noted.problem = directory;
      return instance.note(noted).transform([&] { test_disk_of(directory, found); });
    };
    if (!test(layout.data)) return;
    if (std::error_code error; found.result != Disk::kFails && is_symlink(layout.data / "pg_wal", error))
      if (const Path wal = canonical(layout.data / "pg_wal", error); !error && !test(wal)) return;
    found.stalled = noted.at(clock_now()).stalled;
    if (found.result == Disk::kWrites) found.proven = noted.began;
    noted = found;
    if (!instance.note(noted)) return;
    if (is_asked) instance.wake(Process::kSentry);
  }
}

}  // namespace systole::agents::postgresql
