#include "admin/changes/dropped.h"

#include "admin/edit/configuration.h"
#include "admin/edit/merge.h"
#include "admin/language/xml.h"

namespace systole::crm {
namespace {

pugi::xml_node same_child(pugi::xml_node parent, pugi::xml_node like) {
  const pugi::xml_attribute id = like.attribute("id");
  return id ? parent.find_child_by_attribute(like.name(), "id", id.value()) : parent.child(like.name());
}

// Tools create sections and attribute sets on demand, under predictable ids, so both partitions may have
// created the same one. With an empty one in `base`, the merge compares their contents.
void add_shared_containers(pugi::xml_node base, pugi::xml_node mine, pugi::xml_node live) {
  for (const pugi::xml_node child : elements(mine)) {
    const pugi::xml_node theirs = same_child(live, child);
    if (!theirs) continue;
    pugi::xml_node old = same_child(base, child);
    if (!old && (name_of(mine) == "configuration" || name_of(child) == "operations" || child.child("nvpair")))
      old = add_child(base, name_of(child), attr(child, "id"));
    if (old) add_shared_containers(old, child, theirs);
  }
}

// What the cluster would refuse in `after` that it did not in `before`.
std::vector<std::string> new_dangling_references(const cib::Document& before, const cib::Document& after) {
  const auto known = dangling_references(Configuration(before.root()));
  Words found;
  for (const Note& note : dangling_references(Configuration(after.root())))
    if (std::ranges::find(known, note) == known.end()) found.push_back(note.text);
  return found;
}

}  // namespace

std::vector<std::string> merge_dropped(const cli::DroppedChange& change, cib::Document& cib) {
  const auto before = cib::Document::parse(change.before), after = cib::Document::parse(change.after);
  if (!before || !after) return {(before ? after.error() : before.error()).message};
  cib::Document merged = cib.clone();
  const pugi::xml_node base = before->section("configuration"), mine = after->section("configuration");
  add_shared_containers(base, mine, merged.section("configuration"));
  std::vector<std::string> conflicts;
  for (Conflict& conflict : merge_configuration(base, mine, merged.section("configuration")))
    conflicts.push_back(std::move(conflict.what));
  const std::string_view old_schema = attr(before->root(), "validate-with"),
                         new_schema = attr(after->root(), "validate-with"),
                         live_schema = attr(cib.root(), "validate-with");
  if (old_schema != new_schema && live_schema == old_schema)
    set_attr(merged.root(), "validate-with", new_schema);
  else if (old_schema != new_schema && live_schema != new_schema)
    conflicts.push_back(
        fmt::format("validate-with was set to {} here and to {} meanwhile", new_schema, live_schema));
  if (conflicts.empty()) conflicts = new_dangling_references(cib, merged);
  if (conflicts.empty()) cib = std::move(merged);
  return conflicts;
}

}  // namespace systole::crm
