#include "admin/state/configured_checks.h"

#include "admin/edit/configuration.h"
#include "admin/language/xml.h"
#include "cib/document/configuration_index.h"
#include "cib/reading/resources.h"

namespace systole::crm {
namespace {

pugi::xml_node first_check_option(pugi::xml_node section) {
  return section.find_node([](pugi::xml_node each) { return is_health_check_option(attr(each, "name")); });
}

}  // namespace

ChecksByResource checks_in(const cib::Document& document) {
  if (!first_check_option(document.section("resources"))) return {};
  ChecksByResource checks;
  cib::ConfigurationIndex index(document.section("configuration"));
  for (const pugi::xml_node primitive : cib::primitives_in(document.section("resources")))
    for (const pugi::xml_node owner : {primitive, index.template_of(primitive)})
      for (const auto& pair : index.pairs(owner, "meta_attributes"))
        if (is_health_check_option(pair.name) && !pair.value.empty())
          checks[object_id(primitive)].emplace(pair.name, pair.value);
  return checks;
}

std::vector<MisplacedCheckOption> misplaced_check_options(const cib::Document& document) {
  std::vector<MisplacedCheckOption> found;
  for (const char* section : {"resources", "rsc_defaults", "op_defaults"}) {
    walk(document.section(section), [&](pugi::xml_node pair) {
      if (name_of(pair) != "nvpair" || !is_health_check_option(attr(pair, "name"))) return;
      pugi::xml_node owner = pair.parent().parent();
      if (name_of(pair.parent()) == "meta_attributes" &&
          (name_of(owner) == "primitive" || name_of(owner) == "template"))
        return;
      if (name_of(owner) == "op") owner = owner.parent().parent();
      found.push_back({owner.attribute("id").as_string(section), std::string(attr(pair, "name"))});
    });
  }
  return found;
}

}  // namespace systole::crm
