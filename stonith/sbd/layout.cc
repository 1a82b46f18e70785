#include "stonith/sbd/layout.h"

#include <algorithm>
#include <bit>

#include "base/check.h"

namespace systole::stonith::sbd {
namespace {

constexpr std::string_view kMagic = "SBD_SBD_";
constexpr std::uint8_t kVersion = 2, kMinorWithUuid = 1;
constexpr std::size_t kSmallestSector = 512, kNameField = 64;
constexpr Seconds kLongestTimeout{86'400};
// Byte offsets in the header.
constexpr std::size_t kVersionAt = 8, kSlotsAt = 9, kSectorAt = 12, kWatchdogAt = 16, kAllocateAt = 20,
                      kLoopAt = 24, kMsgwaitAt = 28, kMinorAt = 32, kUuidAt = 33;

std::uint32_t big_endian_at(ByteView bytes, std::size_t at) {
  std::uint32_t number = 0;
  for (const std::uint8_t byte : bytes.subspan(at, 4)) number = number << 8U | byte;
  return number;
}

void put_big_endian(Bytes& bytes, std::size_t at, std::uint64_t number) {
  for (std::size_t i = 0; i < 4; ++i) bytes[at + i] = static_cast<std::uint8_t>(number >> (24 - 8 * i));
}

// Both sectors of a slot have one byte, and then a name.
std::string name_in(ByteView sector) {
  const std::string_view field = as_text(sector.subspan(1, kNameField));
  return std::string(field.substr(0, field.find('\0')));
}

Bytes sector_with(const Header& header, std::uint8_t first, std::string_view name) {
  Bytes sector(header.sector);
  sector[0] = first;
  std::ranges::copy(name.substr(0, kNameField - 1), sector.begin() + 1);
  return sector;
}

}  // namespace

std::string Header::uuid_text() const {
  if (uuid == decltype(uuid){}) return {};
  std::string text;
  for (std::size_t i = 0; i < uuid.size(); ++i)
    text += fmt::format("{}{:02x}", i == 4 || i == 6 || i == 8 || i == 10 ? "-" : "", uuid[i]);
  return text;
}

Result<Header> decode_header(ByteView beginning) {
  if (beginning.size() < kSmallestSector || !as_text(beginning).starts_with(kMagic))
    return fail(Errc::kNotFound, "it is not formatted for SBD");
  if (beginning[kVersionAt] != kVersion)
    return fail(Errc::kUnsupported, "it has version {} of SBD's layout, and only version {} is supported",
                beginning[kVersionAt], kVersion);
  Header header{.slots = beginning[kSlotsAt],
                .sector = big_endian_at(beginning, kSectorAt),
                .watchdog = Seconds(big_endian_at(beginning, kWatchdogAt)),
                .allocate = Seconds(big_endian_at(beginning, kAllocateAt)),
                .loop = Seconds(big_endian_at(beginning, kLoopAt)),
                .msgwait = Seconds(big_endian_at(beginning, kMsgwaitAt))};
  if (beginning[kMinorAt] >= kMinorWithUuid)
    std::ranges::copy(beginning.subspan(kUuidAt, header.uuid.size()), header.uuid.begin());
  if (header.slots == 0 || header.sector < kSmallestSector || header.sector > kLargestSector ||
      !std::has_single_bit(header.sector) || std::max(header.watchdog, header.msgwait) > kLongestTimeout)
    return fail(Errc::kCorrupt, "its SBD header is damaged");
  return header;
}

Bytes encode_header(const Header& header) {
  Bytes sector(header.sector);
  std::ranges::copy(kMagic, sector.begin());
  sector[kVersionAt] = kVersion;
  sector[kSlotsAt] = static_cast<std::uint8_t>(header.slots);
  put_big_endian(sector, kSectorAt, header.sector);
  for (const auto& [at, time] : {std::pair{kWatchdogAt, header.watchdog},
                                 {kAllocateAt, header.allocate},
                                 {kLoopAt, header.loop},
                                 {kMsgwaitAt, header.msgwait}})
    put_big_endian(sector, at, static_cast<std::uint64_t>(time.count()));
  sector[kMinorAt] = header.uuid_text().empty() ? 0 : kMinorWithUuid;
  std::ranges::copy(header.uuid, sector.begin() + kUuidAt);
  return sector;
}

std::string_view message_name(Message message) {
  constexpr std::array<std::string_view, 6> kNames{"clear", "test", "reset", "off", "exit", "crashdump"};
  const auto index = static_cast<std::size_t>(message);
  return index < kNames.size() ? kNames[index] : "unknown";
}

Slot decode_slot(const Header& header, ByteView two_sectors) {
  check(two_sectors.size() >= 2 * header.sector, "a slot is read whole");
  const ByteView mail = two_sectors.subspan(header.sector);
  return {two_sectors[0] != 0, name_in(two_sectors), {static_cast<Message>(mail[0]), name_in(mail)}};
}

Bytes encode_name(const Header& header, std::string_view name) { return sector_with(header, 1, name); }

Bytes encode_mail(const Header& header, const Mail& mail) {
  return sector_with(header, static_cast<std::uint8_t>(mail.message), mail.sender);
}

}  // namespace systole::stonith::sbd
