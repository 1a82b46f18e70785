#include "admin/language/rsc_sets.h"

#include <algorithm>
#include <array>

#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/document/values.h"

namespace systole::crm {
namespace {

using std::string_view;

constexpr std::array<string_view, 4> kActions = {"start", "stop", "promote", "demote"};

constexpr const char* kRareSetAttributes[] = {"ordering", "score", "kind"};

const char* qualifier_name(Qualifier q) { return q == Qualifier::kRole ? "role" : "action"; }

bool is_bracket(char c) { return string_view("()[]{}").find(c) != string_view::npos; }

// Brackets may touch the names that they hold: "(a b)" is read as "( a b )".
Words spread_brackets(string_view word) {
  Words words;
  for (; word.size() > 1 && is_bracket(word.front()); word.remove_prefix(1))
    words.emplace_back(1, word.front());
  std::size_t end = word.size();
  while (end > 1 && is_bracket(word[end - 1])) --end;
  words.emplace_back(word.substr(0, end));
  for (const char bracket : word.substr(end)) words.emplace_back(1, bracket);
  return words;
}

class SetReader {
 public:
  SetReader(Cursor& where, pugi::xml_node constraint, Qualifier qualifier, std::set<std::string>& used)
      : where_(where), constraint_(constraint), qualifier_(qualifier), used_(used) {}

  Result<RscSets> read() {
    const bool only_braces = where_.peek().starts_with('{') && name_of(constraint_) == "rsc_location";
    while (!where_.done()) {
      for (const auto& word : spread_brackets(where_.peek()))
        if (auto step = read_word(word); !step) return fail(step.error());
      where_.next();
      if (only_braces && !in_braces_) break;
    }
    if (open_ != 0 || in_braces_)
      return where_.error(fmt::format("a set is opened by '{}' and not closed", open_ != 0 ? open_ : '{'));
    // Behind the last closing bracket.
    for (const auto& a : pending_) set_attr(constraint_.last_child(), a.name, a.value);
    return std::move(result_);
  }

 private:
  Result<void> read_word(const std::string& word) {
    if (word == "_rsc_set_") {
      result_.sets = true;
      return {};
    }
    if (word == "(" || word == "[") return open(word[0]);
    if (word == ")" || word == "]") return close(word[0]);
    if (word == "{" || word == "}") return brace(word == "{");
    if (is_assignment(word)) return assign(split_assignment(word));
    auto ref = parse_rsc(where_, word, qualifier_);
    if (!ref) return fail(ref.error());
    add(*ref);
    return {};
  }

  Result<void> brace(bool opens) {
    if (open_ != 0 || opens == in_braces_)
      return where_.error(opens ? "a set within a set" : "'}' closes nothing");
    if (!opens && result_.plain.empty()) return where_.error("an empty set");
    in_braces_ = opens;
    result_.sets = true;
    set_ = {};
    return {};
  }

  Result<void> open(char bracket) {
    if (open_ != 0) return where_.error("a set within a set");
    open_ = bracket;
    result_.sets = true;
    set_ = {};
    return {};
  }

  Result<void> close(char bracket) {
    const char opened = bracket == ')' ? '(' : '[';
    if (open_ != opened) return where_.error(fmt::format("'{}' closes nothing", bracket));
    if (!set_) return where_.error("an empty set");
    open_ = 0;
    set_ = {};
    pending_.clear();
    return {};
  }

  Result<void> assign(Assignment a) {
    const bool boolean = a.name == "sequential" || a.name == "require-all" || a.name == "symmetrical";
    if (boolean && !cib::parse_boolean(a.value)) return where_.error("expected true or false");
    if (boolean) a.value = cib::is_true(a.value) ? "true" : "false";
    const bool rare = a.name == "role" || a.name == "action" ||
                      std::ranges::find(kRareSetAttributes, a.name) != std::end(kRareSetAttributes);
    const bool of_set =
        a.name == "sequential" || a.name == "require-all" || ((open_ != 0 || in_braces_) && rare);
    if (!of_set) {
      result_.rest.push_back(a);
      return {};
    }
    result_.sets = true;
    if (set_)
      set_attr(set_, a.name, a.value);
    else
      pending_.push_back(a);
    return {};
  }

  void add(const RscRef& ref) {
    const char* name = qualifier_name(qualifier_);
    if (!set_ || attr(set_, name) != ref.qualifier) begin_set(ref.qualifier);
    add_child(set_, "resource_ref", ref.id);
    result_.plain.push_back(ref);
  }

  void begin_set(const std::string& qualifier) {
    const std::string base(attr(constraint_, "id"));
    std::string id;
    do id = base + '-' + std::to_string(count_++);
    while (!used_.insert(id).second);
    set_ = add_child(constraint_, "resource_set", id);
    if (open_ == '[') set_attr(set_, "require-all", "false");
    if (open_ == '(' || open_ == '[') set_attr(set_, "sequential", "false");
    if (!qualifier.empty()) set_attr(set_, qualifier_name(qualifier_), qualifier);
    for (const auto& a : pending_) set_attr(set_, a.name, a.value);
    if (open_ == 0) pending_.clear();
  }

  Cursor& where_;
  pugi::xml_node constraint_;
  Qualifier qualifier_;
  std::set<std::string>& used_;
  RscSets result_;
  pugi::xml_node set_;
  std::vector<Assignment> pending_;  // Attributes written before the set's first resource.
  char open_ = 0;
  bool in_braces_ = false;
  int count_ = 0;
};

}  // namespace

Result<RscRef> parse_rsc(const Cursor& c, string_view word, Qualifier qualifier) {
  const auto colon = word.find(':');
  RscRef ref{std::string(word.substr(0, colon)), {}};
  if (!valid_id(ref.id)) return c.error(fmt::format("'{}' cannot be a resource's id", ref.id));
  if (colon == string_view::npos) return ref;
  const auto given = word.substr(colon + 1);
  if (all_digits(given)) return RscRef{ref.id, {}, std::string(given)};
  if (qualifier == Qualifier::kRole)
    return parse_role_name(c, given).transform([&](const std::string& role) { return RscRef{ref.id, role}; });
  for (const auto action : kActions)
    if (equal_ignoring_case(action, given)) return RscRef{ref.id, std::string(action)};
  return c.error(fmt::format("'{}' is not an action (start, stop, promote, demote)", given), given,
                 {kActions.begin(), kActions.end()});
}

Result<RscSets> parse_rsc_sets(Cursor& c, pugi::xml_node constraint, Qualifier qualifier,
                               std::set<std::string>& used) {
  return SetReader(c, constraint, qualifier, used).read();
}

std::optional<std::string> format_rsc_sets(pugi::xml_node constraint, Qualifier qualifier,
                                           std::size_t plain_count) {
  Words words;
  std::size_t count = 0;
  bool bracketed = false, before_open = false;
  string_view mark_before;
  for (const auto set : elements(constraint)) {
    if (name_of(set) != "resource_set") continue;
    const bool any = cib::is_false(attr(set, "require-all")),
               parallel = cib::is_false(attr(set, "sequential"));
    Words rare;
    for (const char* name : kRareSetAttributes)
      if (set.attribute(name)) rare.push_back(fmt::format("{}={}", name, attr(set, name)));
    // Two open runs next to each other would be read as one, unless the role or action changes between them.
    const auto mark = attr(set, qualifier_name(qualifier));
    const bool brackets = any || parallel || !rare.empty() || (before_open && mark_before == mark);
    before_open = !brackets;
    mark_before = mark;
    bracketed |= brackets;
    if (brackets) words.emplace_back(any ? "[" : "(");
    if (brackets && !parallel) words.emplace_back("sequential=true");
    words.insert(words.end(), rare.begin(), rare.end());
    for (const auto ref : elements(set)) {
      words.push_back(std::string(attr(ref, "id")) + (mark.empty() ? "" : ":" + std::string(mark)));
      ++count;
    }
    if (brackets) words.emplace_back(any ? "]" : ")");
  }
  if (!bracketed && count <= plain_count) words.insert(words.begin(), "_rsc_set_");
  return join(words, " ");
}

}  // namespace systole::crm
