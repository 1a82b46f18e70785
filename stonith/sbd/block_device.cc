#include "stonith/sbd/block_device.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>

#include "stonith/sbd/layout.h"

namespace systole::stonith::sbd {
namespace {

// O_DIRECT needs memory that is aligned like the device's sectors.
std::span<std::uint8_t> aligned_within(Bytes& memory, std::size_t size) {
  memory.resize(size + kLargestSector);
  void* begin = memory.data();
  std::size_t space = memory.size();
  return {static_cast<std::uint8_t*>(std::align(kLargestSector, size, begin, space)), size};
}

Result<void> check_transfer(const char* done, ssize_t transferred, std::size_t size) {
  if (transferred < 0) return fail(Errc::kIo, "it cannot be {}: {}", done, std::strerror(errno));
  if (static_cast<std::size_t>(transferred) != size)
    return fail(Errc::kIo, "it cannot be {}: it is too small, or has gone", done);
  return {};
}

}  // namespace

Result<Fd> open_block_device(const std::string& path, bool exclusive) {
  struct stat status{};
  // Opening another kind of device may already do something, and a file is not shared.
  if (::stat(path.c_str(), &status) == 0 && !S_ISBLK(status.st_mode))
    return fail(Errc::kInvalidArgument, "it is not a block device");
  Fd device(::open(path.c_str(), O_RDWR | O_DIRECT | O_DSYNC | O_CLOEXEC | (exclusive ? O_EXCL : 0)));
  if (device.open()) return device;
  if (errno == EBUSY) return fail(Errc::kConflict, "it is mounted, or part of a volume group or RAID");
  return fail(errno == ENOENT ? Errc::kNotFound : Errc::kIo, "it cannot be opened: {}", std::strerror(errno));
}

Result<Geometry> geometry_of(const Fd& device) {
  std::uint64_t size = 0;
  int sector = 0;
  if (::ioctl(device.get(), BLKGETSIZE64, &size) != 0 || ::ioctl(device.get(), BLKSSZGET, &sector) != 0)
    return fail(Errc::kIo, "its size cannot be read: {}", std::strerror(errno));
  return Geometry{size, static_cast<std::size_t>(sector)};
}

Result<Bytes> read_sectors(const Fd& device, std::uint64_t offset, std::size_t size) {
  Bytes memory;
  const auto buffer = aligned_within(memory, size);
  return check_transfer("read", ::pread(device.get(), buffer.data(), size, static_cast<off_t>(offset)), size)
      .transform([&] { return Bytes(buffer.begin(), buffer.end()); });
}

Result<void> write_sectors(const Fd& device, std::uint64_t offset, ByteView content) {
  Bytes memory;
  const auto buffer = aligned_within(memory, content.size());
  std::ranges::copy(content, buffer.begin());
  return check_transfer("written",
                        ::pwrite(device.get(), buffer.data(), buffer.size(), static_cast<off_t>(offset)),
                        buffer.size());
}

}  // namespace systole::stonith::sbd
