// The options of one call of a fence plugin, from standard input or from flags, checked against its
// description. No error repeats the value of a secret or of an unknown option.
#pragma once

#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "agents/fence/protocol/description.h"
#include "base/result.h"
#include "base/time.h"

namespace systole::fence {

using Assignments = std::vector<std::pair<std::string, std::string>>;

// Lines of NAME=VALUE. Empty lines and lines that begin with # are skipped.
Result<Assignments> parse_input(std::string_view input);
// Flags: -a VALUE, -aVALUE, --ip VALUE, --ip=VALUE, -vP. Overwrites secrets in `arguments`, which is what the
// process list shows.
Result<Assignments> parse_flags(const Description& description, std::span<char*> arguments);

class Options {
 public:
  // The last assignment to a parameter counts, and an empty value unsets it. Accepts the fencer's own
  // "nodename" and "pcmk_*" too.
  static Result<Options> read(const Description& description, const Assignments& assignments);

  // All take the current name of a parameter. The values fall back to the default.
  bool given(const std::string& name) const { return given_.contains(name); }
  std::string text(const std::string& name) const;
  bool flag(const std::string& name) const { return text(name) == "1"; }
  int integer(const std::string& name) const;
  Milliseconds time(const std::string& name) const;

 private:
  std::map<std::string, std::string> given_, defaults_;
};

// The parts of `text` between separators, without surrounding blanks and without empty ones.
std::vector<std::string> split_list(std::string_view text, std::string_view separators);

}  // namespace systole::fence
