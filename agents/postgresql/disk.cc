#include "agents/postgresql/disk.h"

#include <fcntl.h>
#include <mntent.h>
#include <sys/stat.h>

#include <array>
#include <cstring>
#include <memory>

#include "base/os/asio_runtime.h"
#include "base/os/fd.h"

namespace systole::agents::postgresql {

std::optional<std::string> read_text(const Path& path) {
  // Files in /proc have no size.
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  std::string text;
  std::array<char, 8192> block{};
  ssize_t got = 0;
  while (file.open() && (got = ::read(file.get(), block.data(), block.size())) > 0)
    text.append(block.data(), static_cast<std::size_t>(got));
  return file.open() && got == 0 ? std::optional(text) : std::nullopt;
}

Result<void> write_text(const Path& path, std::string_view text) {
  return posix_files()->write_atomic(path, as_bytes(text), 0600);
}

Result<void> overwrite_text(const Path& path, std::string text) {
  constexpr std::size_t kSector = 512;
  text.resize((text.size() / kSector + 1) * kSector - 1, ' ');
  text += '\n';
  if (std::error_code error; file_size(path, error) != text.size()) return write_text(path, text);
  const Fd file(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
  if (file.open() && ::pwrite(file.get(), text.data(), text.size(), 0) == std::ssize(text) &&
      ::fdatasync(file.get()) == 0)
    return {};
  return fail(Errc::kIo, "cannot write {}: {}", path.string(), std::strerror(errno));
}

std::string read_part(const Path& path, std::uint64_t offset, std::size_t size) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  std::string part(size, '\0');
  part.resize(static_cast<std::size_t>(
      std::max<ssize_t>(0, ::pread(file.get(), part.data(), size, static_cast<off_t>(offset)))));
  return part;
}

bool is_full(const Path& path) {
  constexpr std::uintmax_t kLeastRoom = 16 << 20;
  std::error_code error;
  return space(path, error).available < kLeastRoom;
}

bool is_there(const Path& path) {
  std::error_code error;
  return exists(symlink_status(path, error));
}

Path link_target(const Path& link) {
  std::error_code error;
  return is_symlink(link, error) ? canonical(link, error) : Path();
}

// A directory of the same file system can be mounted too, which only the table of mounts tells on every
// kernel.
bool is_mount_point(const Path& path) {
  struct stat own{}, parent{};
  if (::stat(path.c_str(), &own) != 0 || ::stat(path.parent_path().c_str(), &parent) != 0) return false;
  if (own.st_dev != parent.st_dev) return true;
  std::error_code ignored;
  const Path real = std::filesystem::canonical(path, ignored);
  const std::unique_ptr<FILE, int (*)(FILE*)> table(::setmntent("/proc/self/mounts", "re"), ::endmntent);
  while (const mntent* mount = table ? ::getmntent(table.get()) : nullptr)
    if (real == mount->mnt_dir) return true;
  return false;
}

std::vector<std::string> names_in(const Path& directory) {
  return posix_files()->list(directory).value_or(std::vector<std::string>());
}

Result<void> sync_to_disk(const Path& path) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.open() && ::fsync(file.get()) == 0) return {};
  return fail(Errc::kIo, "cannot write {} to the disk: {}", path.string(), std::strerror(errno));
}

Result<void> move_to(const Path& from, const Path& to) {
  std::error_code error;
  rename(from, to, error);
  if (error)
    return fail(Errc::kIo, "cannot rename {} to {}: {}", from.string(), to.string(), error.message());
  return sync_to_disk(to.parent_path()).and_then([&] { return sync_to_disk(from.parent_path()); });
}

Result<void> copy_to(const Path& from, const Path& to) {
  std::error_code error;
  copy_file(from, to, std::filesystem::copy_options::overwrite_existing, error);
  // The library calls a write that was cut short an input/output error.
  if (std::error_code ignored;
      error == std::errc::io_error && space(to.parent_path(), ignored).available < file_size(from, ignored))
    error = std::make_error_code(std::errc::no_space_on_device);
  if (error) return fail(Errc::kIo, "cannot copy {} to {}: {}", from.string(), to.string(), error.message());
  return sync_to_disk(to).and_then([&] { return sync_to_disk(to.parent_path()); });
}

Result<void> erase(const Path& path) {
  if (!is_there(path)) return {};
  std::error_code error;
  remove_all(path, error);
  if (error) return fail(Errc::kIo, "cannot remove {}: {}", path.string(), error.message());
  return sync_to_disk(path.parent_path());
}

}  // namespace systole::agents::postgresql
