#include "cib/rules/set_clashes.h"

#include <fmt/format.h>

#include <map>

#include "base/check.h"
#include "base/text.h"
#include "cib/rules/rules.h"

namespace systole::cib::rules {
namespace {

// The comparison of a set whose whole rule is `ATTRIBUTE eq VALUE`, or null.
const Rule* sole_equation(const NvSet& set) {
  if (set.rules.size() != 1 || set.rules.front().children.size() != 1) return nullptr;
  const Rule& rule = set.rules.front().children.front();
  const bool literal = (rule.value_source.empty() || rule.value_source == "literal") &&
                       (rule.type.empty() || rule.type == "string");
  return rule.kind == Rule::Kind::kAttribute && rule.operation == "eq" && literal ? &rule : nullptr;
}

bool exclude_each_other(const NvSet& a, const NvSet& b) {
  const Rule *x = sole_equation(a), *y = sole_equation(b);
  return x != nullptr && y != nullptr && x->attribute == y->attribute &&
         !equal_ignoring_case(x->value, y->value);
}

void add_clashes(pugi::xml_node owner, const char* tag, References& references,
                 std::vector<SetClash>& found) {
  const pugi::xml_node model = references.template_of(owner);
  if (!owner.child(tag).next_sibling(tag) && !(owner.child(tag) && model.child(tag))) return;
  std::vector<NvSet> sets;
  std::vector<pugi::xml_node> written;
  for (const pugi::xml_node holder : {owner, model}) {
    parse_sets(holder, tag, sets, &references);
    for (const pugi::xml_node set : holder.children(tag))
      if (references.resolve(set)) written.push_back(set);
  }
  check(sets.size() == written.size(), "each set that resolves is parsed");

  std::map<std::string_view, std::map<std::size_t, std::string_view>> values;  // By name, then by set.
  for (std::size_t i = 0; i < sets.size(); ++i)
    if (sets[i].id != "cib-bootstrap-options")
      for (const auto& [name, value] : sets[i].pairs) values[name].emplace(i, value);
  for (const auto& [name, by_set] : values)
    for (const auto& [a, first] : by_set)
      for (const auto& [b, second] : by_set) {
        if (a >= b || first == second || written[a].parent() != owner || exclude_each_other(sets[a], sets[b]))
          continue;
        found.push_back({written[a], written[b], std::string(name), std::string(first), std::string(second),
                         written[b].parent() == owner && sets[a].score == sets[b].score});
      }
}

void add_clashes_within(pugi::xml_node element, References& references, std::vector<SetClash>& found) {
  for (const char* tag : {"cluster_property_set", "meta_attributes", "instance_attributes", "utilization"})
    add_clashes(element, tag, references, found);
  for (const pugi::xml_node child : element.children())
    if (child.first_child()) add_clashes_within(child, references, found);
}

}  // namespace

std::string id_of_set(pugi::xml_node set) {
  return set.attribute("id-ref").as_string(set.attribute("id").value());
}

std::string SetClash::warning() const {
  return fmt::format(
      "{} has different values in the sets {} and {}, whose scores are equal. Where both apply, Systole uses "
      "the first, and Pacemaker may use the other; give the set that should win a higher score",
      name, id_of_set(first), id_of_set(second));
}

std::vector<SetClash> set_clashes(pugi::xml_node configuration) {
  std::vector<SetClash> found;
  References references;
  add_clashes_within(configuration, references, found);
  return found;
}

}  // namespace systole::cib::rules
