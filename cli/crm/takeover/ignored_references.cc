#include "cli/crm/takeover/ignored_references.h"

#include <set>
#include <string>
#include <vector>

#include "admin/language/xml.h"
#include "cib/document/references.h"

namespace systole::crm::takeover {
namespace {

// The resource outside which Pacemaker does not find the target. Null if it finds any target.
pugi::xml_node scope_of(pugi::xml_node reference) {
  for (pugi::xml_node each = reference; each; each = each.parent()) {
    const std::string_view tag = name_of(each), parent = name_of(each.parent());
    if (tag == "template" || each.attribute("template")) return each;
    if ((tag == "primitive" || tag == "group") &&
        (parent == "clone" || parent == "master" || parent == "bundle"))
      return each;
  }
  return {};
}

std::vector<pugi::xml_node> ignored_references(const cib::Document& pacemaker) {
  const bool is_3 = is_of_pacemaker_3(pacemaker);
  cib::References references;
  std::vector<pugi::xml_node> ignored;
  walk(pacemaker.section("resources"), [&](pugi::xml_node reference) {
    if (!reference.attribute("id-ref") || name_of(reference) == "operations") return;
    if (!is_3 && name_of(reference) != "rule") return;
    const pugi::xml_node scope = scope_of(reference), target = references.resolve(reference);
    const std::string_view id = attr(target, "id");
    if (scope && target && !has_id(scope, id) && !has_id(references.template_of(scope), id))
      ignored.push_back(reference);
  });
  return ignored;
}

// Pacemaker 2.1.5 takes a rule that it does not find as true, and 3.0.0 as false.
pugi::xml_node part_without_effect(pugi::xml_node reference, bool is_3) {
  if (name_of(reference) != "rule") return reference;
  const pugi::xml_node set = reference.parent();
  if (name_of(set) == "rule" || reference.previous_sibling("rule") || reference.next_sibling("rule"))
    return {};
  return is_3 ? set : reference;
}

// Whether some resource sees `part` from elsewhere, where Pacemaker may find the reference's target.
bool has_other_users(const cib::Document& pacemaker, pugi::xml_node reference, pugi::xml_node part) {
  std::set<std::string> ids = ids_in(part);
  for (pugi::xml_node outer = part.parent(); outer; outer = outer.parent()) ids.emplace(attr(outer, "id"));
  const pugi::xml_node scope = scope_of(reference);
  bool found = false;
  walk(pacemaker.section("configuration"), [&](pugi::xml_node each) {
    found = found || (each.attribute("id-ref") && ids.contains(each.attribute("id-ref").value())) ||
            (attr(each, "template") == attr(scope, "id") && has_id(each, attr(reference, "id-ref")));
  });
  return found;
}

}  // namespace

void remove_ignored_references(const cib::Document& pacemaker, Conversion& conversion) {
  const bool is_3 = is_of_pacemaker_3(pacemaker);
  const std::string_view known = is_3 ? "3.0.0" : "2.1.5";
  const std::string version = cli::property(pacemaker, "dc-version");
  // Other releases have not been compared, and may follow the reference.
  const bool is_known = version.substr(0, version.find('-')) == known;
  std::vector<pugi::xml_node> references, sets;
  for (const pugi::xml_node reference : ignored_references(pacemaker)) {
    const std::string fact = fmt::format("Pacemaker {} ignores the reference to {} in {}", known,
                                         attr(reference, "id-ref"), attr(reference.parent(), "id"));
    const pugi::xml_node part = part_without_effect(reference, is_3);
    if (!is_known || !part || has_other_users(pacemaker, reference, part)) {
      conversion.doublings.push_back(
          fact +
          ". Systole would follow it, so a probe could miss a running service, which would then start twice. "
          "Replace it "
          "by the values that are in effect, as \"Ignored references\" in the migration guide describes");
      continue;
    }
    conversion.notes.push_back(fact + (part == reference
                                           ? ", so the reference is left out"
                                           : ", and never applies that set, so the set is left out"));
    (part == reference ? references : sets).push_back(part);
  }
  // The sets go last, because they may hold some of the references.
  for (const auto* parts : {&references, &sets})
    for (const pugi::xml_node part : *parts) part.parent().remove_child(part);
}

}  // namespace systole::crm::takeover
