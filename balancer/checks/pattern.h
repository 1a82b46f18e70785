// Perl regular expressions (PCRE2), searched in a server's text within fixed limits of time and memory.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

struct pcre2_real_code_8;

namespace systole::balancer::checks {

using Pattern = std::shared_ptr<pcre2_real_code_8>;

// `options` are the words of keepalived's regex_options. kParse: the text is not a regular expression.
Result<Pattern> compile_pattern(const std::string& text, const std::vector<std::string>& options = {});

// One search in a text that arrives in pieces. Only the part that can still match is kept.
class Search {
 public:
  // A match must start within the offsets; a `max_offset` of 0 is no limit.
  explicit Search(Pattern pattern, std::uint64_t min_offset = 0, std::uint64_t max_offset = 0)
      : pattern_(std::move(pattern)), next_(min_offset), max_offset_(max_offset) {}

  void feed(std::string_view piece);
  // Whether the text so far, taken as complete, has a match. An error if a limit was exceeded.
  Result<bool> found();

 private:
  enum class State { kSearching, kFound, kAbsent, kTooCostly };
  int match(std::uint32_t options, std::size_t& start);
  void advance();

  Pattern pattern_;
  State state_ = State::kSearching;
  std::string text_;
  std::uint64_t dropped_ = 0;  // The offset of text_ in the whole text.
  std::uint64_t next_;         // No match starts before this offset.
  std::uint64_t max_offset_;
  std::size_t unsearched_ = 0;
  std::int64_t spent_ns_ = 0;
};

}  // namespace systole::balancer::checks
