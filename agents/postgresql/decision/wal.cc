#include "agents/postgresql/decision/wal.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

std::optional<std::uint32_t> hexadecimal(std::string_view text) {
  return number_from<std::uint32_t>(text, 16);
}

}  // namespace

std::optional<std::uint64_t> parse_lsn(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const auto high = hexadecimal(text.substr(0, slash)), low = hexadecimal(text.substr(slash + 1));
  return high && low ? std::optional(std::uint64_t{*high} << 32U | *low) : std::nullopt;
}

std::string lsn_text(std::uint64_t lsn) { return fmt::format("{:X}/{:X}", lsn >> 32U, lsn & 0xFFFF'FFFFU); }

std::optional<Position> segment_start(std::string_view name, std::uint64_t segment_size) {
  if (name.size() != 24) return std::nullopt;
  const auto timeline = hexadecimal(name.substr(0, 8)), high = hexadecimal(name.substr(8, 8)),
             number = hexadecimal(name.substr(16));
  if (!timeline || !high || !number) return std::nullopt;
  return Position{*timeline, (std::uint64_t{*high} << 32U) + *number * segment_size};
}

std::string segment_name(Position start, std::uint64_t segment_size) {
  return fmt::format("{:08X}{:08X}{:08X}", start.timeline, start.lsn >> 32U,
                     (start.lsn & 0xFFFF'FFFFU) / segment_size);
}

std::optional<WalFile> wal_file(std::string_view name, std::uint64_t segment_size) {
  const std::string_view stem = name.substr(0, name.find('.'));
  if (const auto timeline = hexadecimal(stem); timeline && name.substr(stem.size()) == ".history")
    return WalFile{WalFile::Kind::kHistory, {*timeline, 0}};
  const auto start = segment_start(stem, segment_size);
  if (!start || (stem != name && !name.ends_with(".partial") && !name.ends_with(".backup")))
    return std::nullopt;
  return WalFile{stem == name ? WalFile::Kind::kSegment : WalFile::Kind::kOther, *start};
}

Position first_pending(const std::vector<std::string>& statuses, Position begin, std::uint64_t segment_size) {
  std::optional<Position> ready;
  Position next{begin.timeline, begin.lsn - (begin.lsn % segment_size)};
  for (const std::string_view status : statuses) {
    const auto start = segment_start(status.substr(0, status.rfind('.')), segment_size);
    if (!start || start->timeline != begin.timeline) continue;
    if (status.ends_with(".ready")) ready = std::min(ready.value_or(*start), *start);
    if (status.ends_with(".done")) next.lsn = std::max(next.lsn, start->lsn + segment_size);
  }
  return ready.value_or(next);
}

std::string history_name(std::uint32_t timeline) { return fmt::format("{:08X}.history", timeline); }

Forks parse_history(std::string_view text) {
  Forks forks;
  for (const std::string_view line : split<std::string_view>(text, "\n")) {
    const auto words = split<std::string_view>(line);
    if (words.size() < 2) continue;
    const auto timeline = number_from<std::uint32_t>(words[0]);
    if (const auto lsn = parse_lsn(words[1]); timeline && lsn) forks.push_back({*timeline, *lsn});
  }
  return forks;
}

// PostgreSQL makes a history file of its parent's, an empty line, and a line that begins with the parent's
// number.
std::string_view former_history(std::uint32_t timeline, std::string_view later) {
  const std::size_t end = later.find(fmt::format("\n{}\t", timeline));
  return end == std::string_view::npos ? kPlaceholder : later.substr(0, end);
}

bool leads_to(Position end, const Forks& forks, std::uint32_t timeline) {
  const auto fork = std::ranges::find(forks, end.timeline, &Position::timeline);
  return end.timeline == timeline || (fork != forks.end() && end.lsn <= fork->lsn);
}

std::uint64_t divergence(const Forks& own, Position end, const Forks& other) {
  Forks ends = own;
  ends.push_back(end);
  std::uint64_t parted = 0;
  for (const Position& each : ends)
    if (const auto same = std::ranges::find(other, each.timeline, &Position::timeline); same != other.end())
      parted = std::min(each.lsn, same->lsn);
  return parted;
}

}  // namespace systole::agents::postgresql
