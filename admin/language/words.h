// Words: the lowest layer of the shell's language. Text to logical lines (continuations joined, comments
// set apart), lines to words (quotes removed), and values back to words (quoted where needed). Pure.
//
//   logical line   physical lines joined where one ends in a backslash; a line whose first sign is '#' is a
//                  comment
//   word           signs up to a blank; "…" or '…' anywhere in it may hold blanks (hostlist="a b"); inside
//                  double quotes \" and \\ stand for the sign itself, outside of quotes \ with any sign does
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace systole::crm {

using Words = std::vector<std::string>;

inline constexpr std::size_t kMaxStatement = 4U << 20;  // Bytes of a logical line.
inline constexpr std::size_t kMaxWords = 10'000;        // Of a logical line.

struct LogicalLine {
  int number = 0;    // Of its first physical line, from 1.
  std::string text;  // With typographic quotes, dashes and blanks straightened (text.h).
  Words comments;    // The comment lines before and within it.
  Words warnings;
  std::vector<std::pair<std::size_t, int>>
      continuations;  // Offset in `text` and number of each further line.

  // The physical line of the word that is followed by `words_left` - 1 others.
  int line_of_word(std::size_t words_left) const;
};

std::vector<LogicalLine> logical_lines(std::string_view text);
bool is_continued(std::string_view line);  // Ends in a backslash: more is to come.

// kParse: a quote that is not closed, or a line above the limits. `offsets`: where each word begins.
Result<Words> split_words(std::string_view line, std::vector<std::size_t>* offsets = nullptr);
// params, meta, op and the other words that begin a part of an object.
const Words& clause_words();
bool is_clause_word(std::string_view word);

// As crmsh: as it is when it consists of letters, digits, '_', '.' and '-'; otherwise in quotes that
// split_words() takes away again.
std::string quote(std::string_view value);
std::string join(const Words& words, std::string_view separator);

}  // namespace systole::crm
