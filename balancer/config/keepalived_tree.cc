#include "balancer/config/keepalived_tree.h"

#include <algorithm>
#include <random>

#include "balancer/config/keepalived_words.h"
#include "balancer/config/values.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

constexpr std::size_t kDeepestInclude = 16;
constexpr std::size_t kMostIncludes = 10'000;
constexpr std::size_t kDeepestNesting = 32;  // Of blocks, and of variables and loops.
constexpr std::size_t kLongestLine = 64 << 10;
constexpr std::size_t kMostLines = 1'000'000;  // After expansion, like the next.
constexpr std::size_t kMostBytes = 64 << 20;

std::size_t variable_name_length(std::string_view text) {
  if (text.empty() || all_digits(text.substr(0, 1))) return 0;
  return std::min(text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"),
                  text.size());
}

bool is_definition(std::string_view line) {
  const std::size_t length = line.starts_with('$') ? variable_name_length(line.substr(1)) : 0;
  return length > 0 && line.substr(1 + length).starts_with('=');
}

std::int64_t read_sequence_number(std::string_view text) {
  if (!text.starts_with("0x")) return read_integer(text, -kLargestInt, kLargestInt);
  const auto value = number_from<std::uint32_t>(text.substr(2), 16);
  if (!value) refuse("invalid hexadecimal number {}", shown(text));
  return *value;
}

std::vector<std::string> comma_items(std::string_view text) {
  std::vector<std::string> items = split(text, ",");
  for (std::string& item : items) item = std::string(trimmed(item));
  return items;
}

// The variables' names, then each row of values.
std::vector<std::vector<std::string>> list_rows(std::string_view arguments) {
  std::vector<std::vector<std::string>> rows;
  if (!trimmed(arguments).starts_with('{')) {
    for (const std::string& item : comma_items(arguments)) rows.push_back({item});
  }
  for (std::size_t open = arguments.find('{');
       trimmed(arguments).starts_with('{') && open != std::string_view::npos;
       open = arguments.find('{', open + 1)) {
    rows.push_back(
        comma_items(arguments.substr(open + 1, arguments.find_first_of("{}", open + 1) - open - 1)));
  }
  if (rows.size() < 2) refuse("write ~LST(VARIABLE, VALUE, ...)");
  return rows;
}

class TreeBuilder {
 public:
  explicit TreeBuilder(const System& system) : system_(system) {
    const std::string host = system.host_name();
    instance_ = host.substr(0, host.find('.'));
    variables_ = {{"_INSTANCE", instance_}, {"_HASH", "#"}, {"_BANG", "!"}};
    open_.emplace_back();
  }

  StatementTree build(const std::string& path, std::string_view text, Unclosed unclosed) {
    add_file(path, text);
    while (open_.size() > 1) {
      const Statement head{open_.back().words, {}, open_.back().place};
      if (unclosed == Unclosed::kRefuse) at(head.place, [&] { refuse("{}", unclosed_text(head)); });
      tree_.unclosed.push_back(head);
      close_block(head.place);
    }
    tree_.root = std::move(open_[0]);
    return std::move(tree_);
  }

 private:
  std::string directory() const { return reading_.back().substr(0, reading_.back().rfind('/') + 1); }

  void add_file(const std::string& path, std::string_view text) {
    tree_.files.push_back(path);
    reading_.push_back(path);
    const std::vector<std::string> lines = lines_of(text);
    for (std::size_t i = 0; i < lines.size(); ++i) {
      const std::string place = fmt::format("{}:{}", path, i + 1);
      std::string line(without_keepalived_comment(lines[i]));
      const std::size_t dollar = line.find('$');
      const bool defines =
          dollar != std::string::npos && is_definition(std::string_view(line).substr(dollar));
      while (line.ends_with('\\') && i + 1 < lines.size()) {
        line.back() = defines ? '\n' : ' ';
        line += without_keepalived_comment(lines[++i]);
      }
      at(place, [&] { add_line(line, place, 0); });
    }
    reading_.pop_back();
  }

  void spend(std::size_t bytes) {
    if (++lines_ > kMostLines || (bytes_ += bytes) > kMostBytes) {
      refuse("the configuration expands to more than {} lines or {} MiB; make it smaller", kMostLines,
             kMostBytes >> 20);
    }
  }

  void add_line(std::string_view raw, const std::string& place, std::size_t depth) {
    spend(raw.size());
    if (depth > kDeepestNesting) {
      refuse("variables and loops nest deeper than {}; does a variable contain itself?", kDeepestNesting);
    }
    const std::string_view line = trimmed(raw);
    if (line.empty()) return;
    if (line.size() > kLongestLine) refuse("the line is longer than {} bytes; split it", kLongestLine);
    if (line.starts_with('@')) return add_conditional(line, place, depth);
    if (is_definition(line)) {
      const std::size_t equals = line.find('=');
      variables_[std::string(line.substr(1, equals - 1))] = trimmed(line.substr(equals + 1));
    } else if (line.starts_with("~SEQ") || line.starts_with("~LST")) {
      add_loop(line, place, depth);
    } else if (const auto lines = multi_line_value(line)) {
      for (const std::string& part : split(*lines, "\n")) add_line(part, place, depth + 1);
    } else if (const auto replaced = substitute(line)) {
      add_line(*replaced, place, depth + 1);
    } else if (!add_include(line, place)) {
      add_words(keepalived_words(line), place);
    }
  }

  void add_conditional(std::string_view line, const std::string& place, std::size_t depth) {
    const std::size_t end = std::min(line.find_first_of(" \t"), line.size());
    const bool negated = line.starts_with("@^");
    const std::string_view written = line.substr(0, end).substr(negated ? 2 : 1);
    const std::string id = substitute(written).value_or(std::string(written));
    tree_.conditions.emplace(id, place);
    if ((id == instance_) != negated) add_line(line.substr(end), place, depth + 1);
  }

  void add_loop(std::string_view line, const std::string& place, std::size_t depth) {
    const std::size_t open = line.find('('), close = line.find(')');
    if (close == std::string_view::npos || open > close) refuse("the loop lacks its parentheses; add them");
    const std::string_view written = line.substr(open + 1, close - open - 1), body = line.substr(close + 1);
    const std::string arguments = substitute(written).value_or(std::string(written));
    if (line.starts_with("~LST")) {
      const auto rows = list_rows(arguments);
      for (std::size_t row = 1; row < rows.size(); ++row) {
        spend(arguments.size());
        for (std::size_t i = 0; i < rows[0].size(); ++i)
          variables_[rows[0][i]] = i < rows[row].size() ? rows[row][i] : "";
        add_line(body, place, depth + 1);
      }
      return;
    }
    const std::vector<std::string> items = comma_items(arguments);
    if (items.size() < 2 || items.size() > 4) refuse("write ~SEQ(VARIABLE, [START, [STEP,]] END)");
    const std::int64_t last = read_sequence_number(items.back());
    const std::int64_t first = items.size() > 2 ? read_sequence_number(items[1]) : last < 0 ? -1 : 1;
    const std::int64_t step = items.size() > 3 ? read_sequence_number(items[2]) : last < first ? -1 : 1;
    if (step == 0) refuse("the step of ~SEQ is 0; use another");
    if ((last - first) / step > static_cast<std::int64_t>(kMostLines))
      refuse("~SEQ has more than {} steps", kMostLines);
    for (std::int64_t value = first; step > 0 ? value <= last : value >= last; value += step) {
      variables_[items[0]] = line.starts_with("~SEQx") ? fmt::format("{:x}", value) : std::to_string(value);
      add_line(body, place, depth + 1);
    }
  }

  // If the line is only a variable, its lines are expanded one by one, since they may define others.
  std::optional<std::string> multi_line_value(std::string_view line) const {
    if (!line.starts_with('$')) return std::nullopt;
    const bool braced = line.starts_with("${") && line.ends_with('}');
    const auto found = variables_.find(braced ? line.substr(2, line.size() - 3) : line.substr(1));
    return found == variables_.end() ? std::nullopt : std::optional(found->second);
  }

  std::optional<std::string> value_of(std::string_view name) {
    if (name == "_PWD") return directory().empty() ? "." : directory().substr(0, directory().size() - 1);
    if (name == "_RANDOM" || name.starts_with("_RANDOM ")) {
      const std::vector<std::string> words = split(name);
      const std::int64_t least = words.size() > 1 ? read_integer(words[1], 0, kLargestInt) : 0;
      const std::int64_t most = words.size() > 2 ? read_integer(words[2], least, kLargestInt)
                                                 : std::max<std::int64_t>(least, 32767);
      std::random_device random;
      return std::to_string(std::uniform_int_distribution(least, most)(random));
    }
    const auto found = variables_.find(name);
    return found == variables_.end() ? std::nullopt : std::optional(found->second);
  }

  // Replaces each defined variable once. Nothing if there is none.
  std::optional<std::string> substitute(std::string_view line) {
    std::string result;
    std::size_t copied = 0;
    for (std::size_t dollar = line.find('$'); dollar != std::string_view::npos;
         dollar = line.find('$', dollar + 1)) {
      const std::string_view rest = line.substr(dollar + 1);
      const bool braced = rest.starts_with('{');
      const std::size_t end = braced ? rest.find_first_of("}$") : variable_name_length(rest);
      const char next = end < rest.size() ? rest[end] : ' ';
      if (braced ? next != '}' : next != ' ' && next != '\t') continue;
      const auto value = value_of(braced ? rest.substr(1, end - 1) : rest.substr(0, end));
      if (!value) continue;
      spend(value->size());
      result.append(line.substr(copied, dollar - copied)).append(*value);
      copied = dollar + 1 + end + (braced ? 1 : 0);
    }
    if (copied == 0) return std::nullopt;
    std::replace(result.begin(), result.end(), '\n', ' ');
    return result.append(line.substr(copied));
  }

  bool add_include(std::string_view line, const std::string& place) {
    const std::string_view keyword = line.substr(0, line.find_first_of(" \t"));
    if (keyword == "include_check") strict_includes_ = line.find('-') == std::string_view::npos;
    if (!keyword.starts_with("include") || keyword.size() > 8 ||
        keyword.find_first_not_of("rmwba", 7) != std::string_view::npos) {
      return false;
    }
    const std::vector<std::string> names = command_words(line.substr(keyword.size()));
    if (names.size() != 1) refuse("{} takes one file name or pattern", keyword);
    const std::string pattern = names[0].starts_with('/') ? names[0] : directory() + names[0];
    const std::vector<std::string> files = system_.glob(pattern);
    if (files.empty()) {
      const bool has_wildcard = names[0].find_first_of("*?[") != std::string::npos;
      const bool strict =
          strict_includes_ || keyword == "includea" || keyword == (has_wildcard ? "includew" : "includem");
      if (strict || (keyword == "includer" && !has_wildcard))
        refuse("no file matches {}; correct the name", shown(pattern));
      if (!has_wildcard)
        tree_.warnings.push_back(fmt::format("{}: no file matches {}", place, shown(pattern)));
    }
    for (const std::string& file : files) include_file(file);
    return true;
  }

  void include_file(const std::string& file) {
    if (std::find(reading_.begin(), reading_.end(), file) != reading_.end() ||
        reading_.size() > kDeepestInclude) {
      refuse("{} includes itself, or includes nest deeper than {}; remove this include", file,
             kDeepestInclude);
    }
    if (tree_.files.size() > kMostIncludes)
      refuse("more than {} files are included; merge some", kMostIncludes);
    const auto text = system_.read_file(file);
    if (!text) refuse("{}", text.error().message);
    spend(text->size());
    add_file(file, *text);
  }

  void add_words(std::vector<LineWord> words, const std::string& place) {
    bool in_statement = false;
    for (LineWord& word : words) {
      if (!word.is_brace) {
        if (!in_statement) open_.back().block.push_back({.place = place, .serial = ++statements_});
        open_.back().block.back().words.push_back(std::move(word.text));
      } else if (word.text == "{") {
        open_block();
      } else {
        close_block(place);
      }
      in_statement = !word.is_brace;
    }
  }

  void open_block() {
    std::vector<Statement>& siblings = open_.back().block;
    if (siblings.empty() || !siblings.back().block.empty()) refuse("{{ follows no keyword; remove it");
    if (open_.size() > kDeepestNesting) refuse("blocks nest deeper than {}; close some", kDeepestNesting);
    Statement head = std::move(siblings.back());
    siblings.pop_back();
    open_.push_back(std::move(head));
  }

  void close_block(const std::string& place) {
    if (open_.size() == 1) return tree_.warnings.push_back(place + ": } closes no block and is ignored");
    Statement finished = std::move(open_.back());
    open_.pop_back();
    open_.back().block.push_back(std::move(finished));
  }

  const System& system_;
  std::string instance_;
  std::map<std::string, std::string, std::less<>> variables_;
  std::vector<std::string> reading_;  // The file being read, after those that include it.
  std::vector<Statement> open_;       // The root, then the blocks that are not closed yet.
  StatementTree tree_;
  bool strict_includes_ = false;
  std::size_t statements_ = 0;
  std::size_t lines_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace

std::string unclosed_text(const Statement& head) {
  return fmt::format("the block of {} is not closed; add }}", shown(head.words[0]));
}

Result<StatementTree> parse_keepalived_tree(const std::string& path, std::string_view text,
                                            const System& system, Unclosed unclosed) {
  try {
    return TreeBuilder(system).build(path, text, unclosed);
  } catch (const Refusal& refusal) {
    return fail(Errc::kInvalidConfig, "{}", refusal.message);
  }
}

}  // namespace systole::balancer
