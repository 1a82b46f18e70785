#include "base/os/state_files.h"

#include <fcntl.h>
#include <linux/limits.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "base/os/asio_runtime.h"
#include "base/os/fd.h"

namespace systole {
namespace {

constexpr const char* kContentAttribute = "user.systole.content";
constexpr off_t kSector = 512;

bool lacks_attribute(int error) { return error == ENODATA || error == ENOTSUP; }

// Error: kNotFound if the file's own content counts.
Result<Bytes> attribute_content(const std::string& path) {
  Bytes content(XATTR_SIZE_MAX);
  const ssize_t size = ::getxattr(path.c_str(), kContentAttribute, content.data(), content.size());
  if (size < 0) {
    const int error = errno;
    return fail(lacks_attribute(error) ? Errc::kNotFound : Errc::kIo,
                "cannot read the attribute {} of {}: {}", kContentAttribute, path, std::strerror(error));
  }
  content.resize(static_cast<std::size_t>(size));
  return content;
}

bool resize_durably(const Fd& file, off_t size) {
  return ::ftruncate(file.get(), size) == 0 && ::fsync(file.get()) == 0;
}

// After each step the disk has the old text or the new one, and perhaps zero bytes after it.
bool overwrite_sector(const Fd& file, ByteView content) {
  struct stat status{};
  const auto size = static_cast<off_t>(content.size());
  if (::fstat(file.get(), &status) != 0 || std::max(size, status.st_size) > kSector) return false;
  Bytes padded(content.begin(), content.end());
  padded.resize(static_cast<std::size_t>(std::max(size, status.st_size)));
  if (size > status.st_size && !resize_durably(file, size)) return false;
  if (::pwrite(file.get(), padded.data(), padded.size(), 0) != std::ssize(padded)) {
    if (size > status.st_size) (void)resize_durably(file, status.st_size);
    return false;
  }
  if (::fsync(file.get()) != 0) return false;
  if (size < status.st_size) (void)resize_durably(file, size);
  // A full XFS refuses to remove an attribute even if there is none.
  if (::fgetxattr(file.get(), kContentAttribute, nullptr, 0) < 0) return lacks_attribute(errno);
  return ::fremovexattr(file.get(), kContentAttribute) == 0;
}

bool store_without_room(const std::string& path, ByteView content) {
  const Fd file(::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
  if (!file.open()) return false;
  if (!overwrite_sector(file, content) &&
      ::fsetxattr(file.get(), kContentAttribute, content.data(), content.size(), 0) != 0)
    return false;
  // The replacement that failed may have come as far as renaming.
  const std::filesystem::path parent = std::filesystem::path(path).parent_path();
  const Fd directory(::open(parent.empty() ? "." : parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return ::fsync(file.get()) == 0 && ::fsync(directory.get()) == 0;
}

class StateFiles : public Files {
 public:
  explicit StateFiles(std::vector<std::string> prefixes) : prefixes_(std::move(prefixes)) {}

  Result<Bytes> read(const std::string& path) override {
    auto content = plain_->read(path);
    if (!content || !is_state(path)) return content;
    if (auto newer = attribute_content(path); newer || newer.error().code != Errc::kNotFound) return newer;
    while (!content->empty() && content->back() == 0) content->pop_back();
    return content;
  }
  Result<void> write_atomic(const std::string& path, ByteView content, unsigned mode) override {
    auto replaced = plain_->write_atomic(path, content, mode);
    if (!replaced && is_state(path) && store_without_room(path, content)) return {};
    return replaced;
  }
  Result<Status> status(const std::string& path) override { return plain_->status(path); }
  Result<std::vector<std::string>> list(const std::string& directory) override {
    return plain_->list(directory);
  }
  Result<void> remove(const std::string& path) override { return plain_->remove(path); }
  Result<void> make_directory(const std::string& path, unsigned mode) override {
    return plain_->make_directory(path, mode);
  }

 private:
  bool is_state(const std::string& path) const {
    return std::ranges::any_of(prefixes_,
                               [&](const std::string& prefix) { return path.starts_with(prefix); });
  }

  const std::vector<std::string> prefixes_;
  const std::unique_ptr<Files> plain_ = posix_files();
};

}  // namespace

std::unique_ptr<Files> state_files(std::vector<std::string> prefixes) {
  return std::make_unique<StateFiles>(std::move(prefixes));
}

}  // namespace systole
