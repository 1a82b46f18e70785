// Reads and writes of a block device that go past every cache. They block, and may hang for ever.
#pragma once

#include <string>

#include "base/bytes.h"
#include "base/os/fd.h"
#include "base/result.h"

namespace systole::stonith::sbd {

// Errors do not name the path. With `exclusive`, a device that is mounted or otherwise claimed gives
// kConflict. Others: kNotFound; kInvalidArgument for what is no block device; kIo.
Result<Fd> open_block_device(const std::string& path, bool exclusive = false);

struct Geometry {
  std::uint64_t size = 0;  // Both in bytes.
  std::size_t sector = 0;
};
Result<Geometry> geometry_of(const Fd& device);

// Offsets and sizes are whole sectors. Error: kIo.
Result<Bytes> read_sectors(const Fd& device, std::uint64_t offset, std::size_t size);
Result<void> write_sectors(const Fd& device, std::uint64_t offset, ByteView content);

}  // namespace systole::stonith::sbd
