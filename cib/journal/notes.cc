#include "cib/journal/notes.h"

#include "base/text.h"

namespace systole::cib {
namespace {

constexpr std::string_view kSupersededLead = "gave way to ";
constexpr std::string_view kForkLead = "; diverged after ";
constexpr std::string_view kSetAsideEnd = "; it belongs to another cluster";
constexpr std::string_view kGapLead = "; for ";
constexpr std::string_view kGapEndLead = " to ";
constexpr std::string_view kHoldersLead = " see the history on ";

// Empty if `lead` does not occur.
std::string_view text_after(std::string_view lead, std::string_view text) {
  const std::size_t at = text.find(lead);
  return at == std::string_view::npos ? std::string_view() : text.substr(at + lead.size());
}

}  // namespace

std::optional<Version> parse_version(std::string_view text) {
  Version version;
  for (std::uint64_t* part : {&version.admin_epoch, &version.epoch, &version.num_updates}) {
    const auto number = take_number<std::uint64_t>(text);
    if (!number) return std::nullopt;
    *part = *number;
    if (text.starts_with('.')) text.remove_prefix(1);
  }
  return version;
}

std::string superseded_note(const Version& winner, std::string_view source, const Version& fork) {
  return fmt::format("{}{} of {}{}{}", kSupersededLead, to_string(winner), source, kForkLead,
                     to_string(fork));
}

std::string set_aside_note(const Version& winner, std::string_view source) {
  return fmt::format("{}{} of {}{}", kSupersededLead, to_string(winner), source, kSetAsideEnd);
}

bool is_superseded_note(std::string_view note) { return note.starts_with(kSupersededLead); }

bool is_set_aside_note(std::string_view note) { return note.ends_with(kSetAsideEnd); }

std::optional<Version> fork_in_note(std::string_view note) {
  return is_superseded_note(note) ? parse_version(text_after(kForkLead, note)) : std::nullopt;
}

std::string note_for_display(std::string_view note) {
  if (!is_superseded_note(note)) return std::string(note);
  return fmt::format("superseded by {}", note.substr(kSupersededLead.size()));
}

std::string adopted_note(std::string_view source, const std::optional<HistoryGap>& gap) {
  std::string note = fmt::format("taken over from {}", source);
  if (!gap) return note;
  note += fmt::format("{}{}", kGapLead, to_string(gap->first));
  if (gap->last != gap->first) note += fmt::format("{}{}", kGapEndLead, to_string(gap->last));
  return fmt::format("{}{}{}", note, kHoldersLead, gap->holders);
}

std::optional<HistoryGap> gap_in_note(std::string_view note) {
  const std::string_view range = text_after(kGapLead, note);
  const auto first = parse_version(range);
  if (!first) return std::nullopt;
  return HistoryGap{*first, parse_version(text_after(kGapEndLead, range)).value_or(*first),
                    std::string(text_after(kHoldersLead, range))};
}

std::string_view note_without_gap(std::string_view note) { return note.substr(0, note.find(kGapLead)); }

}  // namespace systole::cib
