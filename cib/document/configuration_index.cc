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
    const pugi::xml_node set = resolved(reference);
    // Old CIBs wrap the pairs in <attributes>.
    for (const pugi::xml_node holder : {set, set.child("attributes")}) {
      for (const pugi::xml_node pair : holder.children("nvpair")) {
        const pugi::xml_node target = resolved(pair);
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
    for (const pugi::xml_node op : resolved(block).children("op")) found.push_back(resolved(op));
  return found;
}

pugi::xml_node ConfigurationIndex::template_of(pugi::xml_node primitive) {
  const std::string_view id = primitive.attribute("template").value();
  return id.empty() ? pugi::xml_node() : by_id(id);
}

std::string_view ConfigurationIndex::agent_part(pugi::xml_node primitive, const char* part) {
  if (const pugi::xml_attribute own = primitive.attribute(part)) return own.value();
  return template_of(primitive).attribute(part).value();
}

pugi::xml_node ConfigurationIndex::by_id(std::string_view id) {
  if (ids_.empty()) {
    configuration_.find_node([this](pugi::xml_node element) {
      // These carry the id of what they name; a node's id may also be a resource's.
      const std::string_view tag = element.name();
      if (tag != "resource_ref" && tag != "obj_ref" && tag != "role" && tag != "node")
        ids_.emplace(element.attribute("id").value(), element);
      return false;
    });
  }
  const auto found = ids_.find(id);
  return found == ids_.end() ? pugi::xml_node() : found->second;
}

pugi::xml_node ConfigurationIndex::resolved(pugi::xml_node element) {
  const std::string_view id = element.attribute("id-ref").value();
  return id.empty() ? element : by_id(id);
}

}  // namespace systole::cib
