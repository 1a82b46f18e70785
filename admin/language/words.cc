#include "admin/language/words.h"

#include <algorithm>

#include "admin/language/cursor.h"
#include "admin/language/text.h"
#include "base/secrets.h"
#include "base/text.h"

namespace systole::crm {
namespace {

bool is_ascii_blank(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; }

// Whether a line can only be the rest of a statement.
bool is_statement_tail(std::string_view line) {
  line = trim_blanks(line);
  const auto word = line.substr(0, line.find_first_of(" \t"));
  return (is_clause_word(word) && word != "primitive") || is_assignment(word);
}

// Joins physical lines into statements.
class LineJoiner {
 public:
  void add(std::string_view physical, int number) {
    const auto line = trim_blanks(physical);
    if (line.empty() && !quotes_.in_quotes()) {
      interrupted_ = continued_;
    } else if (line.starts_with('#') && is_comment(physical)) {
      (continued_ && is_continued(line) ? current_.comments : comments_).emplace_back(line);
      interrupted_ |= continued_ && !is_continued(line);
    } else {
      if (interrupted_ && !is_statement_tail(line)) finish();
      append(physical, number);
      if (!continued_) finish();
    }
  }

  std::vector<LogicalLine> take() {
    finish();
    return std::move(lines_);
  }

 private:
  // Within a statement '#' may also begin a node attribute, such as #uname.
  bool is_comment(std::string_view physical) const {
    if (!continued_ || interrupted_) return true;
    const auto text = trim_blanks(current_.text);
    const auto last = text.substr(text.find_last_of(' ') + 1);
    const bool in_rule = last.ends_with(':') || last.ends_with("defined") || last == "rule" ||
                         last == "and" || last == "or" || last.find("role=") != std::string_view::npos ||
                         last.starts_with("$id=");
    const auto line = trim_blanks(physical);
    const bool attribute =
        in_rule && line.size() > 1 && !is_ascii_blank(line[1]) && !is_statement_tail(line.substr(1));
    return !quotes_.in_quotes() && !attribute && (physical.starts_with('#') || is_continued(line));
  }

  void append(std::string_view physical, int number) {
    const auto line = trim_blanks(physical);
    const bool first = !continued_, quoted = quotes_.in_quotes();
    if (first) {
      current_.number = number;
      xml_ = line.starts_with("xml ") || line.starts_with("xml\t");
    } else {
      current_.continuations.emplace_back(current_.text.size(), number);
    }
    current_.comments.insert(current_.comments.end(), comments_.begin(), comments_.end());
    comments_.clear();
    continued_ = is_continued(line);
    if (continued_) physical = physical.substr(0, physical.rfind('\\'));
    const std::string text = xml_ ? std::string(physical) : quotes_.straighten(physical);
    const bool indented = !text.empty() && is_ascii_blank(text.front());
    // Without a blank on either side a word goes on in the next line, as in a shell.
    const bool new_word = !current_.text.empty() && is_statement_tail(text) &&
                          std::string_view("=,;/").find(current_.text.back()) == std::string_view::npos;
    if (!current_.text.empty() && !quoted && (blank_after_ || indented || interrupted_ || xml_ || new_word))
      current_.text += ' ';
    std::string_view kept = text;
    while (!quoted && !kept.empty() && is_ascii_blank(kept.front())) kept.remove_prefix(1);
    blank_after_ = kept.empty() || is_ascii_blank(kept.back());
    while (!quotes_.in_quotes() && !kept.empty() && is_ascii_blank(kept.back())) kept.remove_suffix(1);
    current_.text += kept;
    interrupted_ = false;
  }

  void finish() {
    current_.text.resize(current_.text.find_last_not_of(' ') + 1);
    current_.warnings = quotes_.take_warnings();
    if (!current_.text.empty()) lines_.push_back(std::move(current_));
    current_ = {};
    quotes_ = {};
    continued_ = interrupted_ = blank_after_ = false;
  }

  std::vector<LogicalLine> lines_;
  LogicalLine current_;
  Words comments_;  // Not yet known to be of which statement.
  Straightener quotes_;
  bool continued_ = false, xml_ = false, blank_after_ = false;
  bool interrupted_ = false;  // An empty line or a comment has followed the backslash.
};

}  // namespace

bool is_continued(std::string_view line) { return trim_blanks(line).ends_with('\\'); }

std::vector<LogicalLine> logical_lines(std::string_view text) {
  LineJoiner joiner;
  for (int number = 1; !text.empty(); ++number) joiner.add(take_until(text, '\n'), number);
  return joiner.take();
}

int LogicalLine::line_of_word(std::size_t words_left) const {
  std::vector<std::size_t> offsets;
  if (!split_words(text, &offsets) || words_left > offsets.size()) return number;
  const std::size_t offset = words_left == 0 ? text.size() : offsets[offsets.size() - words_left];
  int line = number;
  for (const auto& [begin, continued] : continuations)
    if (begin <= offset) line = continued;
  return line;
}

Result<Words> split_words(std::string_view line, std::vector<std::size_t>* offsets) {
  if (line.size() > kMaxStatement)
    return fail(Errc::kParse, "the statement is longer than the limit of {} MiB", kMaxStatement >> 20);
  Words words;
  bool in_word = false;
  char open = 0;
  std::size_t begin = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i], next = i + 1 < line.size() ? line[i + 1] : '\0';
    // A backslash between blanks is what remains of a continuation when lines are pasted as one.
    if (open == 0 && (is_ascii_blank(c) || (!in_word && c == '\\' && is_ascii_blank(next)))) {
      in_word = false;
      continue;
    }
    if (!in_word) {
      if (words.size() == kMaxWords)
        return fail(Errc::kParse, "the statement has more than the limit of {} words", kMaxWords);
      words.emplace_back();
      if (offsets != nullptr) offsets->push_back(i);
      in_word = true;
      begin = i;
    }
    if (c == '\\' && next != 0 && (open == 0 || (open == '"' && (next == '"' || next == '\\'))))
      words.back() += line[++i];
    else if (open != 0 ? c == open : c == '"' || c == '\'')
      open = open == 0 ? c : '\0';
    else
      words.back() += c;
  }
  if (const std::string_view rest = line.substr(open != 0 ? begin : 0); open != 0)
    return fail(Errc::kParse, "a quote ({}) is opened and not closed: {}", open,
                beginning(without_values(std::string(rest), inline_secrets(rest, TextKind::kValue)), 80));
  return words;
}

const Words& clause_words() {
  static const Words kClauseWords = {"params",    "meta",         "utilization",     "operations", "op",
                                     "op_params", "op_meta",      "attributes",      "rule",       "select",
                                     "to",        "docker",       "podman",          "rkt",        "network",
                                     "storage",   "port-mapping", "storage-mapping", "primitive"};
  return kClauseWords;
}

bool is_clause_word(std::string_view word) {
  return std::ranges::any_of(clause_words(),
                             [&](const std::string& each) { return equal_ignoring_case(each, word); });
}

std::string quote(std::string_view value) {
  const auto plain = [](char c) { return is_id_character(c) || (static_cast<unsigned char>(c) & 0x80) != 0; };
  if (!value.empty() && std::all_of(value.begin(), value.end(), plain) && !has_typography(value))
    return std::string(value);
  const bool escapes = value.find_first_of("\"\\") != std::string_view::npos;
  if (escapes && value.find('\'') == std::string_view::npos) return fmt::format("'{}'", value);
  return double_quoted(value);
}

std::string join(const Words& words, std::string_view separator) {
  std::string joined;
  for (const auto& word : words) {
    if (!joined.empty()) joined += separator;
    joined += word;
  }
  return joined;
}

}  // namespace systole::crm
