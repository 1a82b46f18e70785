#include "balancer/config/keepalived_words.h"

#include "balancer/config/values.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

// Takes what follows a backslash off `rest`, which is not empty.
char take_escape(std::string_view& rest) {
  const char letter = rest[0];
  const bool is_hex = letter == 'x';
  std::string_view digits = is_hex ? rest.substr(1, 2) : rest.substr(0, 3);
  if (const auto code = take_number<unsigned>(digits, is_hex ? 16 : 8)) {
    rest.remove_prefix(static_cast<std::size_t>(digits.data() - rest.data()));
    return static_cast<char>(*code);
  }
  rest.remove_prefix(1);
  if (letter == 'c' && !rest.empty()) {
    const char control = static_cast<char>(rest[0] & 0x1f);
    rest.remove_prefix(1);
    return control;
  }
  const std::size_t index = std::string_view("abEfnrtv").find(letter);
  return index == std::string_view::npos ? letter : "\a\b\033\f\n\r\t\v"[index];
}

// A quote inside a word that nothing closes is an ordinary character, as in a password.
bool opens_quote(std::string_view rest, bool in_word) {
  return (rest[0] == '"' || rest[0] == '\'') && (!in_word || rest.find(rest[0], 1) != std::string_view::npos);
}

// Takes a quoted string off `rest`, and appends its content to `word`.
void take_quoted(std::string_view& rest, std::string& word) {
  const char quote = rest[0];
  rest.remove_prefix(1);
  while (!rest.empty()) {
    const char letter = rest[0];
    rest.remove_prefix(1);
    if (letter == quote) return;
    word += letter == '\\' && !rest.empty() ? take_escape(rest) : letter;
  }
  refuse("the closing {} is missing; add it", quote);
}

// The braces of ${NAME} and of a{2,3} belong to their word.
bool opens_inner_braces(std::string_view rest, const std::string& word) {
  const std::size_t close = rest.find_first_of("} \t");
  return !word.empty() && close != std::string_view::npos && close > 1 && rest[close] == '}';
}

LineWord take_line_word(std::string_view& rest) {
  LineWord word;
  bool inner = false;
  while (!rest.empty() && rest[0] != ' ' && rest[0] != '\t') {
    const char letter = rest[0];
    if (opens_quote(rest, !word.text.empty())) {
      take_quoted(rest, word.text);
      continue;
    }
    if (letter == '{' && !(inner = opens_inner_braces(rest, word.text))) break;
    if (letter == '}' && !std::exchange(inner, false)) break;
    word.text += letter;
    rest.remove_prefix(1);
  }
  if (word.text.find('\0') != std::string::npos) refuse("the line has a NUL byte; remove it");
  return word;
}

}  // namespace

std::string_view without_keepalived_comment(std::string_view line) {
  char quote = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char letter = line[i];
    if (quote != 0) {
      if (letter == '\\') ++i;
      if (letter == quote) quote = 0;
    } else if (opens_quote(line.substr(i), i > 0 && line[i - 1] != ' ' && line[i - 1] != '\t')) {
      quote = letter;
    } else if (letter == '#' || letter == '!') {
      return trimmed(line.substr(0, i));
    }
  }
  return trimmed(line);
}

std::vector<LineWord> keepalived_words(std::string_view line) {
  std::vector<LineWord> words;
  while (!line.empty()) {
    if (line[0] == '{' || line[0] == '}') words.push_back({std::string(1, line[0]), true});
    if (std::string_view("{} \t").find(line[0]) != std::string_view::npos) {
      line.remove_prefix(1);
    } else {
      words.push_back(take_line_word(line));
    }
  }
  return words;
}

}  // namespace systole::balancer
