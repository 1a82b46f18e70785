#include "cib/reading/resources.h"

namespace systole::cib {
namespace {

pugi::xml_node resource_below(pugi::xml_node parent, std::string_view id) {
  for (const pugi::xml_node child : parent.children()) {
    if (!is_resource(child)) continue;
    if (id == child.attribute("id").value()) return child;
    if (const pugi::xml_node inside = resource_below(child, id)) return inside;
  }
  return {};
}

void collect_primitives(pugi::xml_node resource, std::vector<pugi::xml_node>& into) {
  if (std::string_view(resource.name()) == "primitive") into.push_back(resource);
  for (const pugi::xml_node child : resource.children())
    if (is_resource(child)) collect_primitives(child, into);
}

}  // namespace

std::string_view without_instance(std::string_view id) {
  const std::size_t colon = id.find_last_not_of("0123456789");
  return colon != std::string_view::npos && colon + 1 < id.size() && id[colon] == ':' ? id.substr(0, colon)
                                                                                      : id;
}

bool is_resource(pugi::xml_node element) {
  const std::string_view tag = element.name();
  return tag == "primitive" || tag == "group" || tag == "bundle" || is_clone(element);
}

bool is_clone(pugi::xml_node element) {
  const std::string_view tag = element.name();
  return tag == "clone" || tag == "master";
}

pugi::xml_node find_resource(const Document& document, std::string_view id) {
  const pugi::xml_node resources = document.section("resources");
  const pugi::xml_node exact = resource_below(resources, id);
  return exact || without_instance(id) == id ? exact : resource_below(resources, without_instance(id));
}

pugi::xml_node top_resource(pugi::xml_node resource) {
  while (is_resource(resource.parent())) resource = resource.parent();
  return resource;
}

std::vector<pugi::xml_node> primitives_in(pugi::xml_node resource) {
  std::vector<pugi::xml_node> all;
  collect_primitives(resource, all);
  return all;
}

std::string agent_part(const Document& document, pugi::xml_node primitive, const char* part) {
  const pugi::xml_attribute model = primitive.attribute("template");
  if (model && *primitive.attribute(part).value() == '\0')
    primitive = document.section("resources").find_child_by_attribute("template", "id", model.value());
  return primitive.attribute(part).value();
}

std::string agent_name(const Document& document, pugi::xml_node primitive) {
  const std::string provider = agent_part(document, primitive, "provider");
  return agent_part(document, primitive, "class") + ":" + (provider.empty() ? "" : provider + ":") +
         agent_part(document, primitive, "type");
}

}  // namespace systole::cib
