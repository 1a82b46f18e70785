// Offsets follow "Database File Format", sections 1.3 and 4.1, in SQLite's documentation.
#include "cib/journal/sqlite_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <sys/stat.h>
#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "base/os/fd.h"

namespace systole::cib {
namespace {

constexpr std::string_view kDatabaseMagic{"SQLite format 3\0", 16};
constexpr std::size_t kDatabaseHeaderSize = 100, kUserVersionAt = 60;
constexpr std::size_t kWalHeaderSize = 32, kWalPageSizeAt = 8, kWalSaltAt = 16;
constexpr std::size_t kFrameHeaderSize = 24, kFrameSaltAt = 8, kSaltSize = 8;

Fd open_to_inspect(const std::string& path) {
  return Fd(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
}

// Empty unless all `size` bytes are there.
std::string bytes_at(const Fd& file, std::uint64_t offset, std::size_t size) {
  std::string bytes(size, '\0');
  const ssize_t got = ::pread(file.get(), bytes.data(), size, static_cast<off_t>(offset));
  return got == static_cast<ssize_t>(size) ? bytes : std::string();
}

std::uint32_t big_endian_at(std::string_view bytes, std::size_t offset) {
  std::uint32_t value = 0;
  for (const char byte : bytes.substr(offset, 4)) value = (value << 8U) | static_cast<unsigned char>(byte);
  return value;
}

// Of the copy of page 1 at `offset`; 0 if there is none.
std::uint32_t user_version_at(const Fd& file, std::uint64_t offset) {
  const std::string header = bytes_at(file, offset, kDatabaseHeaderSize);
  return header.starts_with(kDatabaseMagic) ? big_endian_at(header, kUserVersionAt) : 0;
}

// After a crash the new version may be in the log only. Frames with another salt are left over from before
// the last checkpoint.
std::uint32_t user_version_in_wal(const Fd& wal) {
  const std::string header = bytes_at(wal, 0, kWalHeaderSize);
  if (header.empty()) return 0;
  const std::uint64_t frame_size = kFrameHeaderSize + big_endian_at(header, kWalPageSizeAt);
  std::uint32_t version = 0;
  for (std::uint64_t offset = kWalHeaderSize;; offset += frame_size) {
    const std::string frame = bytes_at(wal, offset, kFrameHeaderSize);
    if (frame.empty() || frame.substr(kFrameSaltAt, kSaltSize) != header.substr(kWalSaltAt, kSaltSize))
      return version;
    if (big_endian_at(frame, 0) == 1) version = user_version_at(wal, offset + kFrameHeaderSize);
  }
}

Result<void> check_database_format(const std::string& path) {
  return kJournalFormat.check(path, std::max(user_version_at(open_to_inspect(path), 0),
                                             user_version_in_wal(open_to_inspect(path + "-wal"))));
}

}  // namespace

Result<void> check_journal_format(const std::string& path) {
  if (auto supported = check_database_format(path); !supported) return supported;
  return check_database_format(path + ".repaired");
}

// If this fails, SQLite fails too and reports the cause.
void create_private_file(const std::string& path) {
  const Fd created(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
}

bool has_no_room_for_log(const std::string& path) {
  constexpr off_t kIndexOfLog = 32 << 10;  // SQLite needs this much to read a file in WAL mode.
  if (struct stat log{}; ::stat((path + "-wal").c_str(), &log) == 0 && log.st_size > 0) return false;
  const std::string trial = path + ".trial";
  const Fd file(::open(trial.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  const int error = file.open() ? ::posix_fallocate(file.get(), 0, kIndexOfLog) : errno;
  if (file.open()) ::unlink(trial.c_str());
  return error == ENOSPC || error == EDQUOT;
}

Result<void> restrict_journal_files(const std::string& path) {
  namespace fs = std::filesystem;
  constexpr fs::perms kNotOwner = fs::perms::group_all | fs::perms::others_all;
  Result<void> result;
  std::error_code listing;
  const fs::path journal = fs::absolute(path, listing);
  for (fs::directory_iterator file(journal.parent_path(), listing), end; !listing && file != end;
       file.increment(listing)) {
    std::error_code error;
    if (!file->path().filename().string().starts_with(journal.filename().string()) ||
        !file->is_regular_file(error) || (file->status(error).permissions() & kNotOwner) == fs::perms::none)
      continue;
    fs::permissions(file->path(), kNotOwner, fs::perm_options::remove, error);
    if (error)
      result = fail(Errc::kIo,
                    "Could not restrict {} to its owner: {}. It may hold passwords; run chmod 600 on it",
                    file->path().string(), error.message());
  }
  return result;
}

}  // namespace systole::cib
