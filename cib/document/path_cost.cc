#include "cib/document/path_cost.h"

#include <algorithm>

#include "base/text.h"
#include "cib/document/path.h"

namespace systole::cib {
namespace {

constexpr int kMostParts = 32;  // Steps and calls of one path.
constexpr int kMostWide = 8;    // Steps of the whole XPath that look at everything: // and *.
constexpr int kMostNested = 8;

class Checker {
 public:
  explicit Checker(std::string_view path) : rest_(path) {}

  bool run() {
    do {
      parts_ = 0;
      if (!path(false)) return false;
    } while (take("|"));
    return rest_.empty();
  }

 private:
  enum class Operand { kNone, kValue, kNodes };

  void skip_spaces() { rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\n\r"), rest_.size())); }
  bool take(std::string_view token) {
    skip_spaces();
    if (!rest_.starts_with(token)) return false;
    rest_.remove_prefix(token.size());
    skip_spaces();
    return true;
  }
  std::string_view name() const {
    const auto end = std::find_if_not(rest_.begin(), rest_.end(), is_id_character);
    return rest_.substr(0, static_cast<std::size_t>(end - rest_.begin()));
  }
  bool take_name() {
    const std::string_view found = name();
    return !found.empty() && take(found);
  }
  bool take_word(std::string_view word) { return name() == word && take(word); }

  // Within a predicate only downwards, one step at a time: what is below each element is looked at once.
  bool path(bool in_predicate) {
    bool anywhere = take("//");
    if ((anywhere || take("/")) && in_predicate) return false;
    for (;;) {
      wide_ += anywhere ? 1 : 0;
      if (!step(in_predicate)) return false;
      anywhere = take("//");
      if (anywhere && in_predicate) return false;
      if (!anywhere && !take("/")) return wide_ <= kMostWide;
    }
  }

  // An axis by its name is none: "::" is left over.
  bool step(bool in_predicate) {
    if (++parts_ > kMostParts) return false;
    if (take("..")) return !in_predicate;
    if (take(".")) return true;
    const bool attribute = take("@");
    if (take("*"))
      wide_ += attribute ? 0 : 1;
    else if (!take_name())
      return false;
    while (take("["))
      if (!predicate() || !take("]")) return false;
    return true;
  }

  bool predicate() {
    if (++nested_ > kMostNested) return false;
    do {
      if (!condition()) return false;
    } while (take_word("and") || take_word("or"));
    --nested_;
    return true;
  }

  bool condition() {
    if (take("(")) return predicate() && take(")");
    const Operand left = operand();
    if (left == Operand::kNone) return false;
    for (const char* const comparison : {"!=", "<=", ">=", "=", "<", ">"}) {
      if (!take(comparison)) continue;
      const Operand right = operand();
      // Each of some with each of others.
      return right != Operand::kNone && (left == Operand::kValue || right == Operand::kValue);
    }
    return true;
  }

  Operand operand() {
    if (rest_.empty()) return Operand::kNone;
    const char first = rest_[0];
    if (first == '\'' || first == '"') {
      const std::size_t end = rest_.find(first, 1);
      return end != std::string_view::npos && take(rest_.substr(0, end + 1)) ? Operand::kValue
                                                                             : Operand::kNone;
    }
    if (first >= '0' && first <= '9') return take_name() ? Operand::kValue : Operand::kNone;
    const std::string_view word = name();
    if (rest_.substr(word.size()).starts_with("(")) return call(word) ? Operand::kValue : Operand::kNone;
    const bool value = first == '@' && !rest_.starts_with("@*");
    if (!path(true)) return Operand::kNone;
    return value ? Operand::kValue : Operand::kNodes;
  }

  bool call(std::string_view function) {
    static constexpr std::string_view kKnown[] = {"not",
                                                  "starts-with",
                                                  "contains",
                                                  "concat",
                                                  "string",
                                                  "string-length",
                                                  "substring",
                                                  "substring-before",
                                                  "substring-after",
                                                  "translate",
                                                  "number",
                                                  "normalize-space",
                                                  "position",
                                                  "last",
                                                  "name",
                                                  "local-name",
                                                  "count",
                                                  "true",
                                                  "false",
                                                  "boolean"};
    if (std::find(std::begin(kKnown), std::end(kKnown), function) == std::end(kKnown)) return false;
    if (++parts_ > kMostParts) return false;
    take(function);
    take("(");
    if (take(")")) return true;
    do {
      if (!predicate()) return false;
    } while (take(","));
    return take(")");
  }

  std::string_view rest_;
  int parts_ = 0, wide_ = 0, nested_ = 0;
};

}  // namespace

bool is_cheap_path(std::string_view path) { return is_simple_path(path) || Checker(path).run(); }

}  // namespace systole::cib
