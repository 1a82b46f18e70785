#include "cli/crm/takeover/ignored_references.h"

#include "admin/language/xml.h"
#include "cib/document/references.h"

namespace systole::crm::takeover {
namespace {

// The resource outside which Pacemaker 3.0.0 does not find the target. Null if it finds any target.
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

bool is_inside(pugi::xml_node element, pugi::xml_node ancestor) {
  for (; element; element = element.parent())
    if (element == ancestor) return true;
  return false;
}

}  // namespace

void warn_of_ignored_references(const cib::Document& pacemaker, Conversion& conversion) {
  if (!is_of_pacemaker_3(pacemaker)) return;
  cib::References references;
  walk(pacemaker.section("resources"), [&](pugi::xml_node reference) {
    if (!reference.attribute("id-ref") || name_of(reference) == "operations") return;
    const pugi::xml_node scope = scope_of(reference), target = references.resolve(reference);
    if (!scope || !target || is_inside(target, scope) || is_inside(target, references.template_of(scope)))
      return;
    const std::string_view owner = attr(reference.parent(), "id"), id = attr(target, "id");
    // Without its rule, a set would always apply.
    const bool whole_set = name_of(reference) == "rule";
    conversion.warnings.push_back(fmt::format(
        "Pacemaker 3.0.0 ignores {0}. Systole uses that {1}, so resources can get other values. If they are "
        "not wanted, delete that {1} before you end maintenance mode",
        whole_set ? fmt::format("the set {}, because it refers to the rule {}", owner, id)
                  : fmt::format("the reference to {} in {}", id, owner),
        whole_set ? "set" : "reference"));
  });
}

}  // namespace systole::crm::takeover
