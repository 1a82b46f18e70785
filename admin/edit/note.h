// What an operation or a check has to say about a change.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

namespace systole::crm {

struct Note {
  enum class Severity {
    kInfo,  // Holds once the change is made.
    kWarning,
    kError,    // The change is refused, unless it is forced.
    kRefusal,  // No force helps.
  };
  enum class Kind {
    kOutcome,
    kDefinition,
    kConflict,
    kReference,
    kSchema,
    kOption,
    kRule,
    kAgent,
    kValidation,
    kScheduler,
    kConsequence,
    kActive
  };

  Severity severity = Severity::kInfo;
  Kind kind = Kind::kOutcome;
  std::string object;  // The id that it is about, or the name of a property; may be empty.
  std::string text;
  auto operator<=>(const Note&) const = default;
};
using Notes = std::vector<Note>;

inline Note::Severity gravest(const Notes& notes) {
  return notes.empty() ? Note::Severity::kInfo : std::ranges::max(notes, {}, &Note::severity).severity;
}
inline bool refuses(const Notes& notes) { return gravest(notes) >= Note::Severity::kError; }
inline void append(Notes& notes, const Notes& more) { notes.insert(notes.end(), more.begin(), more.end()); }

}  // namespace systole::crm
