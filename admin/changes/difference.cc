#include "admin/changes/difference.h"

#include <algorithm>
#include <map>

#include "admin/edit/configuration.h"
#include "admin/language/format.h"
#include "admin/language/xml.h"
#include "base/text.h"

namespace systole::crm {
namespace {

// Without the backslashes that continue them, so that a last line equals one that is no longer the last.
Words definition_lines(std::string_view text) {
  Words lines;
  while (!text.empty()) {
    std::string_view line = take_until(text, '\n');
    if (line.ends_with(" \\")) line.remove_suffix(2);
    lines.emplace_back(line);
  }
  return lines;
}

std::string change_lines(const ObjectChange& change) {
  const Words before = definition_lines(change.before), after = definition_lines(change.after);
  std::string text;
  auto next = after.begin();
  for (const std::string& line : before) {
    const auto kept = std::find(next, after.end(), line);
    if (kept == after.end()) {
      text += fmt::format("- {}\n", line);
      continue;
    }
    for (; next != kept; ++next) text += fmt::format("+ {}\n", *next);
    text += fmt::format("  {}\n", *next++);
  }
  for (; next != after.end(); ++next) text += fmt::format("+ {}\n", *next);
  return text;
}

}  // namespace

std::vector<ObjectChange> object_changes(const cib::Document& before, const cib::Document& after) {
  const Configuration old_configuration(before.root()), new_configuration(after.root());
  const FormatOptions old_format{referenced_ids(old_configuration.node())},
      new_format{referenced_ids(new_configuration.node())};
  const auto old_objects = old_configuration.objects();
  std::map<std::string, pugi::xml_node> unmatched;
  for (const auto object : old_objects) unmatched.emplace(describe(object), object);

  std::vector<ObjectChange> changes;
  for (const auto object : new_configuration.objects()) {
    ObjectChange change{.object = describe(object), .new_node = object};
    if (const auto entry = unmatched.extract(change.object)) change.old_node = entry.mapped();
    if (change.old_node && same_tree(change.old_node, object)) continue;
    if (change.old_node) change.before = format_object(change.old_node, old_format);
    change.after = format_object(object, new_format);
    if (change.before != change.after) changes.push_back(std::move(change));
  }
  for (const auto object : old_objects)
    if (unmatched.contains(describe(object)))
      changes.push_back(
          {.object = describe(object), .before = format_object(object, old_format), .old_node = object});
  return changes;
}

std::string difference_text(const std::vector<ObjectChange>& changes) {
  std::string text;
  for (const ObjectChange& change : changes) text += change_lines(change);
  return text;
}

}  // namespace systole::crm
