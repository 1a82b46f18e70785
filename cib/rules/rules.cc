// Rules: parsing and evaluation.
#include "cib/rules/rules.h"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <ctime>

#include "base/text.h"
#include "base/unix_time.h"
#include "cib/document.h"
#include "cib/document/values.h"
#include "cib/rules/calendar.h"

namespace systole::cib::rules {
namespace {

using pugi::xml_node;

std::string text_of(xml_node node, const char* name) { return node.attribute(name).as_string(); }

bool spec_matches(const std::vector<std::pair<std::string, std::string>>& spec, LocalTime now) {
  const Civil c = civil_from(epoch_seconds(now + now.utc_offset));
  for (const auto& [name, value] : spec) {
    std::int64_t have = 0;
    if (name == "seconds")
      have = c.second;
    else if (name == "minutes")
      have = c.minute;
    else if (name == "hours")
      have = c.hour;
    else if (name == "monthdays")
      have = c.day;
    else if (name == "weekdays")
      have = c.weekday;
    else if (name == "yeardays")
      have = c.yearday;
    else if (name == "months")
      have = c.month;
    else if (name == "weeks")
      have = c.week;
    else if (name == "years")
      have = c.year;
    else if (name == "weekyears")
      have = c.weekyear;
    else
      continue;
    const auto dash = value.find('-');
    if (dash == std::string::npos) {
      auto want = parse_int(value);
      if (!want || *want != have) return false;
    } else {
      auto low = parse_int(value.substr(0, dash)), high = parse_int(std::string_view(value).substr(dash + 1));
      if (low && have < *low) return false;
      if (high && have > *high) return false;
    }
  }
  return true;
}

int compare_typed(const std::string& type, const std::string& a, const std::string& b) {
  if (type == "integer" || type == "number" || type == "version") {
    if (type == "version") {
      std::size_t i = 0, j = 0;
      while (i < a.size() || j < b.size()) {
        auto next = [](const std::string& s, std::size_t& k) {
          std::int64_t v = 0;
          while (k < s.size() && s[k] >= '0' && s[k] <= '9')
            v = std::min<std::int64_t>(v * 10 + (s[k++] - '0'), 1LL << 50);
          while (k < s.size() && (s[k] < '0' || s[k] > '9')) ++k;
          return v;
        };
        const auto x = next(a, i), y = next(b, j);
        if (x != y) return x < y ? -1 : 1;
      }
      return 0;
    }
    // What is no number is compared as text.
    if (type == "integer") {
      const auto x = parse_int(a), y = parse_int(b);
      if (x && y) return *x < *y ? -1 : *x > *y;
    } else {
      const auto x = lenient_number<double>(a), y = lenient_number<double>(b);
      if (x && y) return *x < *y ? -1 : *x > *y;
    }
  }
  return lower_case(a).compare(lower_case(b));
}

bool attribute_holds(const Rule& r, const RuleInput& in) {
  if (!in.node_attributes) return false;
  auto it = in.node_attributes->find(in.matches ? with_matches(r.attribute, *in.matches) : r.attribute);
  const std::string* have = it == in.node_attributes->end() ? nullptr : &it->second;
  if (r.operation == "defined") return have != nullptr;
  if (r.operation == "not_defined") return have == nullptr;
  std::optional<std::string> want = r.value;
  if (r.value_source == "param" || r.value_source == "meta") {
    const auto* from = r.value_source == "param" ? in.rsc_parameters : in.rsc_meta;
    want.reset();
    if (from)
      if (auto f = from->find(r.value); f != from->end()) want = f->second;
  }
  std::string type = r.type;
  if (type.empty()) {
    type = "string";
    if (r.operation != "eq" && r.operation != "ne") {
      type = "integer";
      if ((have && have->find('.') != std::string::npos) || (want && want->find('.') != std::string::npos))
        type = "number";
    }
  }
  if (!have || !want) {
    if (r.operation == "ne") return (have != nullptr) != want.has_value();
    return false;
  }
  const int c = compare_typed(type, *have, *want);
  if (r.operation == "eq") return c == 0;
  if (r.operation == "ne") return c != 0;
  if (r.operation == "lt") return c < 0;
  if (r.operation == "lte") return c <= 0;
  if (r.operation == "gt") return c > 0;
  if (r.operation == "gte") return c >= 0;
  return false;
}

void note_change(const RuleInput& in, std::int64_t when) {
  if (!in.next_change) return;
  const auto t = from_epoch_seconds(when);
  if (t && *t > in.now && (!*in.next_change || *t < **in.next_change)) *in.next_change = t;
}

bool date_holds(const Rule& r, const RuleInput& in) {
  const std::int64_t now = epoch_seconds(in.now);
  const auto start = read_date(r.start, in.now.utc_offset);
  auto end = parse_date(r.end, in.now.utc_offset);
  const std::string op = r.operation.empty() ? "in_range" : r.operation;
  if (op == "gt") {
    if (!start) return false;
    if (now <= start->seconds) note_change(in, start->seconds + 1);
    return now > start->seconds;
  }
  if (op == "lt") {
    if (!end) return false;
    if (now < *end) note_change(in, *end);
    return now < *end;
  }
  if (op == "in_range") {
    if (!end && start && !r.duration.empty()) end = add_duration(*start, r.duration);
    if (!start && !end) return false;
    if (start && now < start->seconds) {
      note_change(in, start->seconds);
      return false;
    }
    if (end) {
      if (now > *end) return false;
      note_change(in, *end + 1);
    }
    return true;
  }
  if (op == "date_spec") return spec_matches(r.spec, in.now);
  return false;
}

std::vector<std::pair<std::string, std::string>> all_attributes(xml_node node) {
  std::vector<std::pair<std::string, std::string>> out;
  for (auto a : node.attributes())
    if (std::string_view(a.name()) != "id") out.emplace_back(a.name(), a.value());
  return out;
}

// References could make a rule endless, or double it at every level.
struct RuleParse {
  References& references;
  int room = 10'000;  // For nested rules. Negative: exceeded.
};

Rule read_rule(xml_node rule, RuleParse& parse, int depth) {
  rule = parse.references.resolve(rule);
  parse.room = depth > cib::kMaxDepth ? -1 : parse.room - 1;
  Rule r;
  if (!rule || parse.room < 0) {
    r.kind = Rule::Kind::kInvalid;
    return r;
  }
  r.id = text_of(rule, "id");
  r.score = text_of(rule, "score");
  r.score_attribute = text_of(rule, "score-attribute");
  r.role = text_of(rule, "role");
  const std::string op = text_of(rule, "boolean-op");
  r.kind = op == "or" ? Rule::Kind::kAny : Rule::Kind::kAll;
  for (auto child : rule.children()) {
    const std::string_view tag = child.name();
    if (tag == "rule") {
      r.children.push_back(read_rule(child, parse, depth + 1));
      continue;
    }
    Rule e;
    e.id = text_of(child, "id");
    if (tag == "expression") {
      e.kind = Rule::Kind::kAttribute;
      e.attribute = text_of(child, "attribute");
      e.operation = text_of(child, "operation");
      e.value = text_of(child, "value");
      e.type = text_of(child, "type");
      e.value_source = text_of(child, "value-source");
      if (e.attribute.empty() || e.operation.empty()) e.kind = Rule::Kind::kInvalid;
    } else if (tag == "date_expression") {
      e.kind = Rule::Kind::kDate;
      e.operation = text_of(child, "operation");
      e.start = text_of(child, "start");
      e.end = text_of(child, "end");
      if (auto spec = child.child("date_spec")) e.spec = all_attributes(spec);
      if (auto duration = child.child("duration")) e.duration = all_attributes(duration);
    } else if (tag == "rsc_expression") {
      e.kind = Rule::Kind::kResource;
      e.agent_class = text_of(child, "class");
      e.provider = text_of(child, "provider");
      e.agent_type = text_of(child, "type");
    } else if (tag == "op_expression") {
      e.kind = Rule::Kind::kOperation;
      e.op_name = text_of(child, "name");
      const char* interval = child.attribute("interval").value();
      if (*interval) e.op_interval_ms = parse_operation_interval_ms(interval, -1);
    } else {
      continue;
    }
    r.children.push_back(std::move(e));
  }
  return r;
}

}  // namespace

std::optional<std::int64_t> parse_date(std::string_view text, Seconds utc_offset) {
  const auto date = read_date(text, utc_offset);
  return date ? std::optional(date->seconds) : std::nullopt;
}

std::string with_matches(std::string_view text, const std::vector<std::string>& matches) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%' || i + 1 == text.size() || text[i + 1] < '0' || text[i + 1] > '9') {
      out += text[i];
    } else if (const auto k = static_cast<std::size_t>(text[++i] - '0'); k < matches.size()) {
      out += matches[k];
    }
  }
  return out;
}

Rule parse_rule(xml_node rule, References* references) {
  References own;
  RuleParse parse{references ? *references : own};
  Rule parsed = read_rule(rule, parse, 0);
  if (parse.room >= 0) return parsed;
  parse.references.note("Rule '" + parsed.id + "' is never true: it refers to itself, or to too many others");
  parsed.kind = Rule::Kind::kInvalid;
  parsed.children.clear();
  return parsed;
}

bool evaluate(const Rule& rule, const RuleInput& in) {
  switch (rule.kind) {
    case Rule::Kind::kAll:
      return std::all_of(rule.children.begin(), rule.children.end(),
                         [&](const Rule& c) { return evaluate(c, in); });
    case Rule::Kind::kAny:
      return rule.children.empty() || std::any_of(rule.children.begin(), rule.children.end(),
                                                  [&](const Rule& c) { return evaluate(c, in); });
    case Rule::Kind::kAttribute:
      return attribute_holds(rule, in);
    case Rule::Kind::kDate:
      return date_holds(rule, in);
    case Rule::Kind::kResource:
      if (!in.agent_type) return false;
      return (rule.agent_class.empty() || (in.agent_class && rule.agent_class == *in.agent_class)) &&
             (rule.provider.empty() || (in.provider && rule.provider == *in.provider)) &&
             (rule.agent_type.empty() || rule.agent_type == *in.agent_type);
    case Rule::Kind::kOperation:
      if (!in.op_name) return false;
      return rule.op_name == *in.op_name &&
             (rule.op_interval_ms < 0 || rule.op_interval_ms == in.op_interval_ms);
    case Rule::Kind::kInvalid:
      return false;
  }
  return false;
}

void parse_sets(xml_node parent, std::string_view tag, std::vector<NvSet>& out, References* references) {
  References own;
  if (!references) references = &own;
  for (auto child : parent.children()) {
    if (tag != child.name()) continue;
    xml_node set = references->resolve(child);
    if (!set) continue;
    NvSet s;
    s.id = set.attribute("id").value();
    s.score = parse_score(set.attribute("score").value());
    for (auto pair : set.children()) {
      const std::string_view name = pair.name();
      if (name == "rule") {
        s.rules.push_back(parse_rule(pair, references));
      } else if (name == "nvpair") {
        xml_node target = pair;
        if (*pair.attribute("id-ref").value()) {
          target = references->resolve(pair);
          if (!target) continue;
        }
        std::string pair_name = pair.attribute("name").value();
        if (pair_name.empty()) pair_name = target.attribute("name").value();
        if (pair_name.empty() || !target.attribute("value")) continue;
        s.pairs.emplace_back(std::move(pair_name), target.attribute("value").value());
      } else if (name == "attributes") {
        for (auto old : pair.children("nvpair"))
          s.pairs.emplace_back(old.attribute("name").value(), old.attribute("value").value());
      }
    }
    out.push_back(std::move(s));
  }
}

void evaluate_sets(const std::vector<NvSet>& sets, const RuleInput& in, AttributeMap& out, bool overwrite,
                   std::string_view first_id) {
  if (sets.empty()) return;
  if (sets.size() == 1 && sets.front().rules.empty() && !overwrite) {  // Nearly always.
    for (const auto& [name, value] : sets.front().pairs)
      if (value != "#default") out.emplace(name, value);
    return;
  }
  std::vector<const NvSet*> order;
  order.reserve(sets.size());
  for (const auto& s : sets) order.push_back(&s);
  std::stable_sort(order.begin(), order.end(), [&](const NvSet* a, const NvSet* b) {
    if (!first_id.empty() && (a->id == first_id) != (b->id == first_id)) return a->id == first_id;
    return a->score > b->score;
  });
  AttributeMap seen;
  for (const auto* s : order) {
    if (!std::all_of(s->rules.begin(), s->rules.end(), [&](const Rule& r) { return evaluate(r, in); }))
      continue;
    for (const auto& [name, value] : s->pairs) {
      if (overwrite) {
        if (!seen.emplace(name, value)) continue;
        if (value == "#default")
          out.erase(name);
        else
          out[name] = value;
      } else if (value != "#default") {
        out.emplace(name, value);
      }
    }
  }
}

}  // namespace systole::cib::rules
