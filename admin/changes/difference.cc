#include "admin/changes/difference.h"

#include <algorithm>
#include <map>

#include "admin/edit/configuration.h"
#include "admin/edit/fit.h"
#include "admin/edit/redactor.h"
#include "admin/language/format.h"
#include "admin/language/kinds.h"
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
  if (change.password_changes) text += "  # A hidden password of this object changes.\n";
  return text;
}

// Writes the object's `definition` without its secrets, and returns them. Those of its members do not count.
Words hide_passwords(pugi::xml_node object, const FormatOptions& options, const SecretNames& declared,
                     std::string& definition) {
  if (!object) return {};
  pugi::xml_document copy;
  // Some kinds are known by their section.
  const pugi::xml_node masked = copy.append_child(object.parent().name()).append_copy(object);
  Redactor redactor;
  redactor.declare(declared);
  for (const pugi::xml_node member : elements(masked))
    if (is_resource(member)) redactor.redact_tree(member);
  Words secrets = redactor.redact_tree(masked);
  definition = format_object(masked, options);
  std::erase(secrets, kObscured);
  std::ranges::sort(secrets);
  return secrets;
}

}  // namespace

std::vector<ObjectChange> object_changes(const cib::Document& before, const cib::Document& after,
                                         const SecretNames& declared) {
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
      changes.push_back({.object = describe(object), .old_node = object});
  for (ObjectChange& change : changes) {
    const Words old_secrets = hide_passwords(change.old_node, old_format, declared, change.before),
                new_secrets = hide_passwords(change.new_node, new_format, declared, change.after);
    change.password_changes = !old_secrets.empty() && !new_secrets.empty() && old_secrets != new_secrets;
  }
  return changes;
}

std::string difference_text(const std::vector<ObjectChange>& changes) {
  std::string text;
  for (const ObjectChange& change : changes) text += change_lines(change);
  return text;
}

}  // namespace systole::crm
