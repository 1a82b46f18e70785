#include "cli/crm/takeover/ignored_references.h"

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

}  // namespace

void refuse_ignored_references(const cib::Document& pacemaker, Conversion& conversion) {
  const bool is_3 = is_of_pacemaker_3(pacemaker);
  cib::References references;
  walk(pacemaker.section("resources"), [&](pugi::xml_node reference) {
    if (!reference.attribute("id-ref") || name_of(reference) == "operations") return;
    if (!is_3 && name_of(reference) != "rule") return;
    const pugi::xml_node scope = scope_of(reference), target = references.resolve(reference);
    const std::string_view owner = attr(reference.parent(), "id"), id = attr(target, "id");
    if (!scope || !target || has_id(scope, id) || has_id(references.template_of(scope), id)) return;
    conversion.errors.push_back(fmt::format(
        "Pacemaker {} ignores the reference to {} in {}. Systole would follow it, so a probe could miss a "
        "running service, which would then start twice. Replace it by the values that are in effect, as "
        "\"Ignored references\" in the migration guide describes",
        is_3 ? "3.0.0" : "2.1.5", id, owner));
  });
}

}  // namespace systole::crm::takeover
