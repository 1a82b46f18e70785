#include "cib/document/configuration_index.h"

namespace systole::cib {
namespace {

void collect_resources(pugi::xml_node parent, std::vector<pugi::xml_node>& found) {
  for (const pugi::xml_node child : parent.children()) {
    const std::string_view tag = child.name();
    const bool container = tag == "group" || tag == "clone" || tag == "master" || tag == "bundle";
    if (container || tag == "primitive" || tag == "template") found.push_back(child);
    if (container) collect_resources(child, found);
  }
}

}  // namespace

std::vector<pugi::xml_node> ConfigurationIndex::resources() const {
  std::vector<pugi::xml_node> found;
  collect_resources(configuration_.child("resources"), found);
  return found;
}

std::vector<ConfigurationIndex::Pair> ConfigurationIndex::pairs(pugi::xml_node owner, const char* set_tag) {
  std::vector<Pair> found;
  for (const pugi::xml_node reference : owner.children(set_tag)) {
    const pugi::xml_node set = references_.resolve(reference);
    // Old CIBs wrap the pairs in <attributes>.
    for (const pugi::xml_node holder : {set, set.child("attributes")}) {
      for (const pugi::xml_node pair : holder.children("nvpair")) {
        const pugi::xml_node target = references_.resolve(pair);
        const char* name = pair.attribute("name").as_string(target.attribute("name").value());
        found.push_back({name, target.attribute("value").value(), set.attribute("id").value()});
      }
    }
  }
  return found;
}

std::vector<pugi::xml_node> ConfigurationIndex::operations(pugi::xml_node resource) {
  std::vector<pugi::xml_node> found;
  for (const pugi::xml_node block : resource.children("operations"))
    for (const pugi::xml_node op : references_.resolve(block).children("op"))
      found.push_back(references_.resolve(op));
  return found;
}

pugi::xml_node ConfigurationIndex::template_of(pugi::xml_node primitive) {
  return references_.template_of(primitive);
}

std::string_view ConfigurationIndex::agent_part(pugi::xml_node primitive, const char* part) {
  if (const pugi::xml_attribute own = primitive.attribute(part)) return own.value();
  return template_of(primitive).attribute(part).value();
}

std::string_view owner_id(pugi::xml_node element) {
  for (; element; element = element.parent()) {
    const std::string_view tag = element.name();
    if (tag == "primitive" || tag == "group" ||
        std::string_view(element.parent().parent().name()) == "configuration")
      break;
  }
  return element.attribute("id").value();
}

}  // namespace systole::cib
