// How far a roll has come, in the words that status, health and `crm cluster roll` share. Pure.
#pragma once

#include <optional>
#include <string>

#include "base/time.h"
#include "cib/reading/roll.h"

namespace systole::cli {

struct RollProgress {
  std::string text;  // "n2 (1 of 3) is being emptied"
  bool needs_person = false;
  std::string remedy = {};
};

// Nothing if there is no roll.
std::optional<RollProgress> roll_progress(const cib::Document& document, WallTime now);
std::string phase_text(const cib::roll::Record& record);
std::string outcome_text(const cib::roll::Outcome& outcome);  // Whole sentences.

}  // namespace systole::cli
