// The layout of an SBD disk (docs/design/sbd.md). Pure.
//
// Sources: sbd(8), and the disks that sbd 1.5.2 writes.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"
#include "base/time.h"

namespace systole::stonith::sbd {

constexpr std::size_t kLargestSector = 4096;  // So many bytes from the beginning hold the header on any disk.
constexpr std::size_t kLongestName = 62;      // A slot has room for one more, which marks it as retired.

struct Header {
  unsigned slots = 255;
  std::size_t sector = 512;                                // Bytes.
  Seconds watchdog{5}, allocate{2}, loop{1}, msgwait{10};  // Only sbd uses `allocate` and `loop`.
  std::array<std::uint8_t, 16> uuid{};                     // Zeros: the disk has none.
  bool operator==(const Header&) const = default;

  std::string uuid_text() const;  // Empty if the disk has none.
  // A slot is two sectors, with its name and its mail. These are byte offsets.
  std::uint64_t name_at(unsigned slot) const { return (1 + 2 * std::uint64_t{slot}) * sector; }
  std::uint64_t mail_at(unsigned slot) const { return name_at(slot) + sector; }
  std::uint64_t end() const { return name_at(slots); }
};

// Errors: kNotFound if it is no SBD disk, kUnsupported for another version, kCorrupt.
Result<Header> decode_header(ByteView beginning);
Bytes encode_header(const Header& header);  // One sector.

enum class Message : std::uint8_t { kClear, kTest, kReset, kOff, kExit, kCrashdump };
// Whether it ends the node. A value that this release does not know does, because a fencer may count on that.
constexpr bool is_order(Message message) {
  return message != Message::kClear && message != Message::kTest && message != Message::kExit;
}
std::string_view message_name(Message message);

struct Mail {
  Message message = Message::kClear;
  std::string sender;
  bool operator==(const Mail&) const = default;
};

struct Slot {
  bool in_use = false;
  std::string name;
  Mail mail;
};

Slot decode_slot(const Header& header, ByteView two_sectors);
Bytes encode_name(const Header& header, std::string_view name);  // One sector, in use.
Bytes encode_mail(const Header& header, const Mail& mail);       // One sector.

// The name of a slot that nobody reads although its node may run services. No fencer finds it.
inline std::string retired_name(std::string_view node) { return "!" + std::string(node); }

}  // namespace systole::stonith::sbd
