#include "admin/edit/attribute_sets.h"

#include "admin/language/xml.h"

namespace systole::crm {

pugi::xml_node plain_set(pugi::xml_node owner, const char* element) {
  pugi::xml_node first;
  for (const pugi::xml_node set : owner.children(element))
    if (!set.child("rule") && !set.attribute("id-ref") &&
        (!first || attr(set, "id") == "cib-bootstrap-options"))
      first = set;
  return first;
}

}  // namespace systole::crm
