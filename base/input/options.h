// Options: command lines as GNU getopt reads them. Short ones bundle (-Ql, -LVVV), long ones take --x=v or
// --x v, options come before and after operands in any order, "--" ends them. --help and --version are
// everyone's.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"

namespace systole {

struct Option {
  enum class Takes { kNothing, kValue, kMaybe };  // kMaybe: --x=v, -x3, or a next word without a dash.
  const char* key;                                // What the tool asks by: the long name, or else "-x".
  char letter = 0;                                // 0: none.
  Takes takes = Takes::kNothing;
  const char* value = "";  // Its name in the help.
  const char* help = "";   // Null: accepted, not shown.
  const char* also = "";   // Other long names, separated by blanks.
};

// A titled group of options in the help.
struct OptionGroup {
  const char* title;
  std::vector<Option> options;
  bool refused = false;  // Pacemaker has them and Systole has not. The help of each says what to use instead.
};

inline constexpr Option kHelpOption{"help", '?', Option::Takes::kNothing, "", "Show this help", "help-all"};
inline constexpr Option kVersionOption{"version", '$', Option::Takes::kNothing, "", "Show the version"};

class Parsed {
 public:
  bool has(std::string_view key) const { return count(key) > 0; }
  int count(std::string_view key) const;
  std::string value(std::string_view key, std::string otherwise = "") const;  // The last one given.
  std::vector<std::string> values(std::string_view key) const;
  // Of the keys named, the one given last; empty: none. For commands of which the last wins.
  std::string last_of(const std::vector<std::string_view>& keys) const;

  std::vector<std::pair<std::string, std::string>> given;  // In order.
  std::vector<std::string> operands;
};

// Null if no option has this name.
const Option* option_named(const std::vector<OptionGroup>& groups, std::string_view name);

// Error: kInvalidArgument, naming the option as it was typed and a close one.
Result<Parsed> read_options(const std::vector<OptionGroup>& groups, const std::vector<std::string>& args);

}  // namespace systole
