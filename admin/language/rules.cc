#include "admin/language/rules.h"

#include <array>

#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/document/nearest.h"

namespace systole::crm {
namespace {

using std::string_view;

constexpr std::array<string_view, 6> kBinary = {"lt", "gt", "lte", "gte", "eq", "ne"};
constexpr std::array<string_view, 4> kTypes = {"string", "integer", "number", "version"};
constexpr std::array<string_view, 13> kDateFields = {"yearsdays", "seconds",  "minutes",  "hours",  "days",
                                                     "monthdays", "weekdays", "yeardays", "months", "weeks",
                                                     "weekyears", "years",    "moon"};

template <std::size_t N>
bool one_of(const std::array<string_view, N>& list, string_view word) {
  for (const auto item : list)
    if (equal_ignoring_case(item, word)) return true;
  return false;
}

struct RuleIds {
  std::string rule;
  std::set<std::string>& used;
  std::string next(string_view part) const { return unused_id(rule + "-" + std::string(part), used); }
};

bool is_date_field(string_view word) {
  return is_assignment(word) && one_of(kDateFields, split_assignment(word).name);
}

// In a set a mistyped field would pass for the set's first attribute, and the rule would match too often.
Result<void> refuse_mistyped_field(Cursor& c, const Words& known) {
  const std::string name = is_assignment(c.peek()) ? split_assignment(c.peek()).name : "";
  if (!cib::nearest_name(name, known).empty()) return c.error("unknown field of a date", name, known);
  return {};
}

Result<void> date_fields(Cursor& c, pugi::xml_node parent, string_view element, const RuleIds& ids) {
  if (!is_date_field(c.peek()))
    return c.error("a date needs fields such as hours=9-16 or weekdays=1-5", split_assignment(c.peek()).name,
                   {kDateFields.begin(), kDateFields.end()});
  auto node = add_child(parent, element, ids.next(element));
  while (is_date_field(c.peek())) {
    const auto field = split_assignment(c.next());
    // crmsh's manual has "yearsdays", which the scheduler does not read.
    set_attr(node, equal_ignoring_case(field.name, "yearsdays") ? "yeardays" : lower_case(field.name),
             field.value);
  }
  return refuse_mistyped_field(c, {kDateFields.begin(), kDateFields.end()});
}

Result<void> parse_date(Cursor& c, pugi::xml_node rule, const RuleIds& ids) {
  const std::string operation = lower_case(c.next());
  auto node = add_child(rule, "date_expression", ids.next("expression"));
  if (operation == "lt" || operation == "gt") {
    if (c.done()) return c.error("`date lt` and `date gt` need a moment, such as 2026-12-24");
    set_attr(node, "operation", operation);
    const std::string limit = operation == "lt" ? "end" : "start", moment = c.next();
    set_attr(node, limit, moment.starts_with(limit + '=') ? moment.substr(limit.size() + 1) : moment);
    return {};
  }
  if (operation == "spec" || operation == "date_spec") {
    set_attr(node, "operation", "date_spec");
    return date_fields(c, node, "date_spec", ids);
  }
  set_attr(node, "operation", "in_range");
  while (c.peek().starts_with("start=") || c.peek().starts_with("end=")) {
    const auto limit = split_assignment(c.next());
    set_attr(node, limit.name, limit.value);
  }
  const bool duration = equal_ignoring_case(c.peek(), "duration");  // pcs has this word before the fields.
  if (duration) c.next();
  if (duration || is_date_field(c.peek())) return date_fields(c, node, "duration", ids);
  if (!node.attribute("start") && !node.attribute("end"))
    return c.error("`date in` needs start= and end=, or start= and a duration");
  Words known(kDateFields.begin(), kDateFields.end());
  known.insert(known.end(), {"start", "end"});
  return refuse_mistyped_field(c, known);
}

void set_compared_value(pugi::xml_node expression, string_view value) {
  for (const string_view source : {"param", "meta"}) {
    if (!value.starts_with(source) || !value.substr(source.size()).starts_with('{') || !value.ends_with('}'))
      continue;
    set_attr(expression, "value", value.substr(source.size() + 1, value.size() - source.size() - 2));
    set_attr(expression, "value-source", source);
    return;
  }
  set_attr(expression, "value", value);
}

Result<void> parse_comparison(Cursor& c, pugi::xml_node rule, const RuleIds& ids) {
  const std::string attribute = c.next();
  if (attribute == "uname" || !cib::nearest_name(attribute, {"#uname"}).empty())
    c.warn(fmt::format("the rule tests the node attribute {}; the node's name is #uname", attribute));
  if (c.done()) return c.error("an operation (eq, ne, lt, lte, gt, gte) is missing");
  std::string operation = lower_case(c.peek()), type;
  if (const auto colon = operation.find(':'); colon != std::string::npos) {
    type = operation.substr(0, colon);
    operation = operation.substr(colon + 1);
  }
  if (!one_of(kBinary, operation)) return c.error("expected eq, ne, lt, lte, gt or gte");
  if (!type.empty() && !one_of(kTypes, type))
    return c.error("a value's type is string, integer, number or version", type,
                   {kTypes.begin(), kTypes.end()});
  c.next();
  if (c.done()) return c.error("the value to compare with is missing");
  auto node = add_child(rule, "expression", ids.next("expression"));
  set_attr(node, "operation", operation);
  set_attr(node, "attribute", attribute);
  set_compared_value(node, c.next());
  if (!type.empty()) set_attr(node, "type", type);
  return {};
}

Result<void> parse_simple(Cursor& c, pugi::xml_node rule, const RuleIds& ids) {
  if (c.done())
    return c.error(
        "an expression is missing (on a command line, write \\#uname: '#' begins a comment there)");
  const string_view second = c.peek(1);
  if (c.accept("defined") || equal_ignoring_case(c.peek(), "not_defined")) {
    const bool negated = c.accept("not_defined");
    if (c.done()) return c.error("the attribute's name is missing");
    auto node = add_child(rule, "expression", ids.next("expression"));
    set_attr(node, "operation", negated ? "not_defined" : "defined");
    set_attr(node, "attribute", c.next());
    return {};
  }
  const bool range = equal_ignoring_case(second, "in") || equal_ignoring_case(second, "in_range") ||
                     equal_ignoring_case(second, "spec") || equal_ignoring_case(second, "date_spec") ||
                     equal_ignoring_case(second, "lt") || equal_ignoring_case(second, "gt");
  if (range && c.accept("date")) return parse_date(c, rule, ids);
  return parse_comparison(c, rule, ids);
}

Result<void> parse_head(Cursor& c, pugi::xml_node rule) {
  if (c.peek().starts_with("$role=") || c.peek().starts_with("role=")) {
    const auto role = parse_role_name(c, split_assignment(c.peek()).value);
    if (!role) return fail(role.error());
    set_attr(rule, "role", *role);
    c.next();
  }
  if (!ends_in_colon(c.peek())) {
    set_attr(rule, "score", "INFINITY");
    return {};
  }
  const string_view word = c.peek().substr(0, c.peek().size() - 1);
  const std::string score = parse_score(word);
  const Words scores = {"inf", "-inf", "infinity", "-infinity", "mandatory"};
  // Any other word names a node attribute; a mistyped score would silently count as 0.
  const bool attribute = word.starts_with('#') || (valid_id(word) && cib::nearest_name(word, scores).empty());
  if (score.empty() && !attribute)
    return c.error(fmt::format("Invalid score '{}' (use a number, inf, -inf or a node attribute)", word),
                   word, scores);
  set_attr(rule, score.empty() ? "score-attribute" : "score", score.empty() ? word : score);
  c.next();
  return {};
}

std::optional<std::string> format_date(pugi::xml_node node) {
  const auto operation = attr(node, "operation");
  if (operation == "lt") return "date lt " + quote(attr(node, "end"));
  if (operation == "gt") return "date gt " + quote(attr(node, "start"));
  std::string text = operation == "date_spec" ? "date spec" : "date in";
  for (const char* limit : {"start", "end"})
    if (node.attribute(limit)) text += fmt::format(" {}={}", limit, quote(attr(node, limit)));
  for (const auto fields : elements(node))
    for (const auto& field : fields.attributes())
      if (string_view(field.name()) != "id")
        text += fmt::format(" {}={}", field.name(), quote(field.value()));
  return text;
}

std::optional<std::string> format_expression(pugi::xml_node node) {
  if (name_of(node) == "date_expression") return format_date(node);
  if (name_of(node) != "expression") return std::nullopt;
  const auto operation = attr(node, "operation");
  if (operation == "defined" || operation == "not_defined")
    return fmt::format("{} {}", operation, attr(node, "attribute"));
  const auto type = attr(node, "type");
  const auto name = attr(node, "attribute");
  const auto source = attr(node, "value-source");
  std::string value = quote(attr(node, "value"));
  if (!source.empty() && source != "literal") value = fmt::format("{}{{{}}}", source, value);
  return fmt::format("{} {}{}{} {}", name.starts_with('#') ? std::string(name) : quote(name), type,
                     type.empty() ? "" : ":", operation, value);
}

}  // namespace

Result<void> parse_rule(Cursor& c, pugi::xml_node parent, const std::string& base,
                        std::set<std::string>& used) {
  if (c.peek().starts_with("$id-ref=")) {
    set_attr(add_child(parent, "rule"), "id-ref", split_assignment(c.next().substr(1)).value);
    return {};
  }
  std::string id;
  if (c.peek().starts_with("$id=")) {
    id = split_assignment(c.peek()).value;
    if (auto taken = take_given_id(c, id, used); !taken) return taken;
    c.next();
  } else {
    id = unused_id(base + "-rule", used);
  }
  auto rule = add_child(parent, "rule", id);
  const RuleIds ids{id, used};
  if (auto head = parse_head(c, rule); !head) return head;
  std::string joined_by;
  for (;;) {
    if (auto parsed = parse_simple(c, rule, ids); !parsed) return parsed;
    if (!equal_ignoring_case(c.peek(), "and") && !equal_ignoring_case(c.peek(), "or")) break;
    const std::string op = lower_case(c.peek());
    if (!joined_by.empty() && op != joined_by) return c.error("`and` and `or` cannot be mixed in one rule");
    joined_by = op;
    c.next();
  }
  if (!joined_by.empty()) set_attr(rule, "boolean-op", joined_by);
  return {};
}

std::optional<std::string> format_rule(pugi::xml_node rule, bool with_id) {
  if (rule.attribute("id-ref")) return "rule $id-ref=" + quote(attr(rule, "id-ref"));
  std::string text = "rule";
  if (with_id) text += " $id=" + quote(attr(rule, "id"));
  if (rule.attribute("role")) text += fmt::format(" $role={}", quote(attr(rule, "role")));
  // Only a location's rule has use for a score.
  const bool implied = attr(rule, "score") == "INFINITY" && name_of(rule.parent()) != "rsc_location";
  if (rule.attribute("score") && !implied) text += ' ' + format_score(attr(rule, "score")) + ':';
  if (rule.attribute("score-attribute")) text += fmt::format(" {}:", attr(rule, "score-attribute"));
  const auto boolean = attr(rule, "boolean-op");
  bool first = true;
  for (const auto node : elements(rule)) {
    const auto expression = format_expression(node);
    if (!expression) return std::nullopt;
    if (!first) text += fmt::format(" {}", boolean.empty() ? string_view("and") : boolean);
    text += ' ' + *expression;
    first = false;
  }
  return first ? std::nullopt : std::optional(text);
}

}  // namespace systole::crm
