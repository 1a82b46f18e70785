// The notes of the journal entries that a merge writes. People read them in `crm history log`, and the daemon
// and the tools parse them, so their wording is part of the journal's format.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cib/document.h"

namespace systole::cib {

std::optional<Version> parse_version(std::string_view text);  // "0.12.3"; what follows is ignored.

// For a CIB that lost a merge. `fork` is its last version that the winner descends from.
std::string superseded_note(const Version& winner, std::string_view source, const Version& fork);
// For the CIB of another cluster. It has no fork, so none of its changes is listed as dropped.
std::string set_aside_note(const Version& winner, std::string_view source);
bool is_superseded_note(std::string_view note);  // Of either kind.
bool is_set_aside_note(std::string_view note);
// None for other notes, and for those of releases that did not record the fork.
std::optional<Version> fork_in_note(std::string_view note);
// The note as people are shown it. Parse only the stored one.
std::string note_for_display(std::string_view note);

// Versions that were made while this node was away.
struct HistoryGap {
  Version first, last;
  std::string holders;  // The nodes whose journals have them: "n1, n2".
};
// For a CIB that was adopted from `source`.
std::string adopted_note(std::string_view source, const std::optional<HistoryGap>& gap);
std::optional<HistoryGap> gap_in_note(std::string_view note);
std::string_view note_without_gap(std::string_view note);

}  // namespace systole::cib
