// Pattern: a POSIX extended regular expression, as rsc-pattern holds one.
#pragma once

#include <regex.h>

#include <string>
#include <string_view>
#include <vector>

namespace systole {

class Pattern {
 public:
  explicit Pattern(std::string_view source, bool ignore_case = false);
  ~Pattern();
  Pattern(const Pattern&) = delete;
  Pattern& operator=(const Pattern&) = delete;

  // False also for what could take very long: back-references, and counted repetitions that multiply.
  bool valid() const { return valid_; }
  // The match and its submatches; empty if the text does not match.
  std::vector<std::string> match(const std::string& text) const;
  bool matches(const std::string& text) const { return !match(text).empty(); }

 private:
  regex_t compiled_{};
  bool valid_ = false;
};

}  // namespace systole
