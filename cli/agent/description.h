// What an OCF agent's metadata says, and whether it says it as OCF 1.1 requires. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "cli/agent/verdict.h"

namespace systole::cli::agent {

struct Description {
  std::vector<std::string> parameters;
  std::vector<std::string> required;             // Those without a default.
  std::map<std::string, std::string> defaults;   // By parameter.
  std::map<std::string, Milliseconds> timeouts;  // By action; the longest, if it is listed several times.

  bool offers(const std::string& action) const { return timeouts.contains(action); }
};

inline constexpr Milliseconds kDefaultTimeout{20'000};

// Nothing if `xml` is not an agent's metadata at all.
std::optional<Description> check_metadata(std::string_view xml, const std::string& file_name,
                                          const Report& report);

}  // namespace systole::cli::agent
