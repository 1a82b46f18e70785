#include "admin/language/attributes.h"

#include "admin/language/kinds.h"
#include "admin/language/rules.h"
#include "admin/language/xml.h"
#include "cib/document/nearest.h"
#include "cib/document/options.h"
#include "cib/tree/marks.h"

namespace systole::crm {
namespace {

bool is_nvpair_reference(std::string_view word) { return word.size() > 1 && word.front() == '@'; }

void add_nvpair_reference(pugi::xml_node set, std::string_view word) {
  word.remove_prefix(1);
  const auto colon = word.find(':');
  auto pair = add_child(set, "nvpair");
  set_attr(pair, "id-ref", word.substr(0, colon));
  if (colon != std::string_view::npos) set_attr(pair, "name", word.substr(colon + 1));
}

// "2:" before a set: which of several sets is read first.
bool accept_score(Cursor& c, pugi::xml_node set) {
  const auto word = c.peek();
  if (word.size() < 2 || word.back() != ':') return false;
  const std::string score = parse_score(word.substr(0, word.size() - 1));
  if (score.empty()) return false;
  set_attr(set, "score", score);
  c.next();
  return true;
}

// $NAME=VALUE or $ID:NAME=VALUE.
bool is_named_pair(std::string_view word) {
  return word.starts_with('$') && is_assignment(word.substr(1)) && !word.starts_with("$id=") &&
         !word.starts_with("$id-ref=");
}

Result<void> add_named_pair(Cursor& c, pugi::xml_node set, Ids& used) {
  const auto given = split_assignment(c.peek().substr(1));
  const auto colon = given.name.find(':');
  const std::string id = given.name.substr(0, colon);
  if (auto taken = take_given_id(c, id, used); !taken) return taken;
  auto pair = add_child(set, "nvpair");
  set_attr(pair, "name", given.name.substr(colon + 1));
  set_attr(pair, "value", given.value);
  set_attr(pair, "id", id);
  c.next();
  return {};
}

void add_pair(Cursor& c, pugi::xml_node set, Ids& used) {
  const auto given = split_assignment(c.next());
  const auto earlier = find_nvpair(set, given.name);
  if (!earlier.attribute("value"))
    set_nvpair(set, given.name, given.value, used);
  else if (attr(earlier, "value") != given.value)
    c.warn(fmt::format("{} is given twice; the first value holds", given.name));
}

// A name without a value is legal, but most such words are slips: those that look like one are not taken.
bool is_bare_name(const Cursor& c) {
  const auto word = c.peek();
  return valid_id(word) && !is_clause_word(word) && kind_named(word) == nullptr &&
         !c.peek(1).starts_with('=') && cib::nearest_name(word, clause_words()).empty();
}

Result<void> add_bare_name(Cursor& c, pugi::xml_node set, Ids& used) {
  using enum cib::OptionScope;
  for (const auto scope : {kCluster, kResource, kOperation, kFencing, kNode})
    if (cib::find_option(scope, c.peek()) != nullptr)
      return c.error(fmt::format("expected {}=VALUE", c.peek()));
  const std::string name = c.next();
  if (name == attr(set, "id")) {
    c.warn(fmt::format("the word {0} was read as the set's id; write it with a colon ({0}:)", name));
  } else if (!find_nvpair(set, name)) {
    c.warn(fmt::format("{} has no value and no effect; a value with blanks needs quotes", name));
    set_nvpair(set, name, "", used);
    set.last_child().remove_attribute("value");
  }
  return {};
}

}  // namespace

pugi::xml_node find_nvpair(pugi::xml_node set, std::string_view name) {
  for (const auto pair : set.children("nvpair"))
    if (attr(pair, "name") == name) return pair;
  return {};
}

void set_nvpair(pugi::xml_node set, std::string_view name, std::string_view value, Ids& used) {
  auto pair = find_nvpair(set, name);
  if (!pair) {
    const std::string id = fmt::format("{}-{}", attr(set, "id"), as_id(name));
    pair = add_child(set, "nvpair");
    set_attr(pair, "name", name);
    set_attr(pair, "value", value);
    set_attr(pair, "id", unused_id(id, used));
    return;
  }
  set_attr(pair, "value", value);
  cib::tree::remove_stale_marks(pair);
}

Result<pugi::xml_node> parse_set(Cursor& c, pugi::xml_node parent, std::string_view element,
                                 const std::string& base, Ids& used, Bare bare) {
  auto set = add_child(parent, element);
  if (c.peek().starts_with("$id-ref=")) {
    set_attr(set, "id-ref", split_assignment(c.next().substr(1)).value);
    return set;
  }
  if (c.peek().starts_with("$id=")) {
    const std::string id = split_assignment(c.peek()).value;
    if (auto taken = take_given_id(c, id, used); !taken) return fail(taken.error());
    set_attr(set, "id", id);
    c.next();
  } else {
    set_attr(set, "id", unused_id(base, used));
  }
  accept_score(c, set);
  while (!c.done()) {
    Result<void> parsed;
    if (c.accept("rule"))
      parsed = parse_rule(c, set, std::string(attr(set, "id")), used);
    else if (is_nvpair_reference(c.peek()))
      add_nvpair_reference(set, c.next());
    else if (is_named_pair(c.peek()))
      parsed = add_named_pair(c, set, used);
    else if (is_assignment(c.peek()))
      add_pair(c, set, used);
    else if (bare == Bare::kNames && is_bare_name(c))
      parsed = add_bare_name(c, set, used);
    else
      break;
    if (!parsed) return fail(parsed.error());
  }
  return set;
}

std::string format_pair(std::string_view name, std::string_view value) {
  return fmt::format("{}={}", name, quote(value));
}

std::optional<std::string> format_set_part(pugi::xml_node part, const Ids& named) {
  const bool with_id = !named.empty() && named.contains(std::string(attr(part, "id")));
  if (name_of(part) == "rule") return format_rule(part, with_id);
  if (name_of(part) != "nvpair") return std::nullopt;
  const auto name = attr(part, "name");
  if (part.attribute("id-ref"))
    return fmt::format("@{}{}{}", attr(part, "id-ref"), name.empty() ? "" : ":", name);
  if (!part.attribute("value")) return std::nullopt;
  const std::string pair = format_pair(name, attr(part, "value"));
  return with_id ? fmt::format("${}:{}", attr(part, "id"), pair) : pair;
}

std::optional<std::string> format_set(pugi::xml_node set, const Ids& named) {
  Words words;
  if (set.attribute("id-ref")) return "$id-ref=" + quote(attr(set, "id-ref"));
  if (named.contains(std::string(attr(set, "id")))) words.push_back("$id=" + quote(attr(set, "id")));
  if (set.attribute("score")) words.push_back(format_score(attr(set, "score")) + ':');
  for (const auto part : elements(set)) {
    auto text = format_set_part(part, named);
    if (!text) return std::nullopt;
    words.push_back(std::move(*text));
  }
  return join(words, " ");
}

}  // namespace systole::crm
