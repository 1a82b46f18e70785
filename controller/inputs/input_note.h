// InputNote: what the DC knows about a scheduler run whose input is saved. Pure.
#pragma once

#include <array>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "pengine/scheduler.h"

namespace systole::controller {

// Pacemaker's names, by what the scheduler had to say: nothing special, a warning or fencing, an error.
inline constexpr std::array<std::string_view, 3> kInputSeries = {"pe-input", "pe-warn", "pe-error"};
constexpr std::size_t kErrorSeries = 2;

struct InputNote {
  struct Decision {
    std::string text;
    std::vector<std::string> resources;  // The primitive; prepare_input() adds the resources around it.
  };
  std::size_t series = 0;                // Index into kInputSeries.
  std::array<std::int64_t, 3> limits{};  // Files of each series; negative: any number.
  int transition = 0;                    // 0: the plan has no actions.
  std::string cause;
  std::vector<Decision> decisions;
  // If set, the input is saved even without actions, and this is called on the main loop once it is.
  std::function<void(const std::string& path)> saved;
};

InputNote note_of(const pengine::Plan& plan, int transition, std::string cause, const cib::Document& document,
                  LocalTime now);

// An input that no longer depends on the scheduler's document.
struct PreparedInput {
  InputNote note;
  LocalTime at;
  std::string xml;  // Empty if the series keeps no files.
};
PreparedInput prepare_input(InputNote note, const cib::Document& input, LocalTime at);

}  // namespace systole::controller
