#include "cli/crm/bootstrap/sbd/local_disk.h"

#include <algorithm>
#include <filesystem>

#include "admin/session/host.h"
#include "base/text.h"
#include "stonith/sbd/block_device.h"
#include "stonith/sbd/layout.h"
#include "stonith/watchdog/drivers.h"

namespace systole::crm::bootstrap {
namespace {

namespace sbd = stonith::sbd;

// File systems, partition tables, LVM and RAID leave their marks within this of a disk's beginning or end. It
// also holds all that a format overwrites.
constexpr std::uint64_t kMarkedArea = 2 << 20;

Result<bool> has_only_zeros(const Fd& device, sbd::Geometry geometry) {
  const std::uint64_t size = std::min(kMarkedArea, geometry.size);
  for (const std::uint64_t offset : {std::uint64_t{0}, geometry.size - size}) {
    const auto area = sbd::read_sectors(device, offset, size);
    if (!area) return fail(area.error());
    if (std::ranges::any_of(*area, [](std::uint8_t byte) { return byte != 0; })) return false;
  }
  return true;
}

Result<sbd::Geometry> usable_geometry(const Fd& device) {
  auto geometry = sbd::geometry_of(device);
  if (!geometry) return geometry;
  if (geometry->sector > sbd::kLargestSector)
    return fail(Errc::kUnsupported, "its sectors are larger than {} bytes", sbd::kLargestSector);
  const std::uint64_t needed = sbd::Header{.sector = geometry->sector}.end();
  if (geometry->size < needed) return fail(Errc::kInvalidArgument, "it is smaller than {} bytes", needed);
  return geometry;
}

Result<sbd::Header> header_of(const Fd& device) {
  return sbd::read_sectors(device, 0, sbd::kLargestSector).and_then([](const Bytes& beginning) {
    return sbd::decode_header(beginning);
  });
}

Result<SbdDiskState> examine(const Fd& device) {
  const auto geometry = usable_geometry(device);
  if (!geometry) return fail(geometry.error());
  const auto header = header_of(device);
  if (!header && header.error().code == Errc::kIo) return fail(header.error());
  if (!header) {
    return has_only_zeros(device, *geometry).transform([](bool blank) {
      return SbdDiskState{blank ? SbdDiskState::Content::kBlank : SbdDiskState::Content::kOther};
    });
  }
  SbdDiskState state{SbdDiskState::Content::kSbd, header->uuid_text(), header->watchdog.count(),
                     header->msgwait.count()};
  const auto all = sbd::read_sectors(device, 0, header->end());
  if (!all) return fail(all.error());
  for (unsigned index = 0; index < header->slots; ++index) {
    const sbd::Slot slot = sbd::decode_slot(*header, ByteView(*all).subspan(header->name_at(index)));
    if (slot.in_use) state.nodes.push_back(slot.name);
  }
  return state;
}

// The header comes last, so that an interrupted format leaves no SBD disk.
Result<void> write_header(const Fd& device, const SbdHeaderChange& change) {
  const auto geometry = usable_geometry(device);
  if (!geometry) return fail(geometry.error());
  auto header = change.random.empty() ? header_of(device) : sbd::Header{.sector = geometry->sector};
  if (!header) return fail(header.error());
  header->watchdog = Seconds(change.watchdog);
  header->msgwait = Seconds(change.msgwait);
  if (!change.random.empty()) {
    std::copy_n(change.random.begin(), std::min(change.random.size(), header->uuid.size()),
                header->uuid.begin());
    // A random UUID has its version and its variant in these bits (RFC 9562).
    header->uuid[6] = static_cast<std::uint8_t>((header->uuid[6] & 0x0FU) | 0x40U);
    header->uuid[8] = static_cast<std::uint8_t>((header->uuid[8] & 0x3FU) | 0x80U);
    if (auto erased = sbd::write_sectors(device, 0, Bytes(header->end())); !erased) return erased;
  }
  return sbd::write_sectors(device, 0, sbd::encode_header(*header));
}

template <typename T>
Result<T> about_disk(const std::string& path, Result<T> result) {
  if (!result)
    result.error().message = fmt::format("{} cannot be an SBD disk: {}", path, result.error().message);
  return result;
}

}  // namespace

Result<SbdDiskState> examine_sbd_disk(const std::string& path) {
  return about_disk(path, sbd::open_block_device(path, true).and_then(examine));
}

Result<void> write_sbd_header(const std::string& path, const SbdHeaderChange& change) {
  return about_disk(path, sbd::open_block_device(path, true).and_then([&](const Fd& device) {
    return write_header(device, change);
  }));
}

// The device is not opened, because that would start it.
Result<std::string> find_watchdog(const std::string& device_or_driver) {
  std::string device = device_or_driver;
  if (!device.starts_with('/')) {
    const auto loaded = cli::run_isolated({"/sbin/modprobe", "--", device_or_driver}, {}, "", Seconds(30));
    if (!loaded) return fail(loaded.error());
    if (loaded->code != 0)
      return fail(Errc::kNotFound, "cannot load the driver {}: {}", device_or_driver,
                  trimmed(loaded->errors));
    device = stonith::watchdog_of_driver(device_or_driver);
    if (device.empty()) return fail(Errc::kNotFound, "the driver {} has found no watchdog", device_or_driver);
  }
  std::error_code error;
  if (std::filesystem::is_character_file(device, error) && device != "/dev/null") return device;
  return fail(Errc::kNotFound,
              "there is no watchdog {}. Give -w the device or the driver of the hardware's, or else softdog",
              device);
}

}  // namespace systole::crm::bootstrap
