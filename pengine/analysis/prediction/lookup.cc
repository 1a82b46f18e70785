#include "pengine/analysis/prediction/lookup.h"

#include "cib/reading/resources.h"

namespace systole::pengine {

Lookup::Children& Lookup::children_of(pugi::xml_node parent, Key key) {
  const auto [children, is_new] = parents_.try_emplace(parent);
  if (is_new)
    for (const pugi::xml_node child : parent.children(key.element))
      children->second[cib::configured_id(child.attribute(key.attribute).value())].push_back(child);
  return children->second;
}

const std::vector<pugi::xml_node>& Lookup::instances(pugi::xml_node parent, Key key, std::string_view name) {
  return children_of(parent, key)[cib::configured_id(name)];
}

std::vector<pugi::xml_node> Lookup::exactly(pugi::xml_node parent, Key key, std::string_view name) {
  std::vector<pugi::xml_node> found = instances(parent, key, name);
  std::erase_if(found, [&](pugi::xml_node child) { return child.attribute(key.attribute).value() != name; });
  return found;
}

pugi::xml_node Lookup::first(pugi::xml_node parent, Key key, std::string_view name) {
  const std::vector<pugi::xml_node> found = exactly(parent, key, name);
  return found.empty() ? pugi::xml_node() : found.front();
}

pugi::xml_node Lookup::append(pugi::xml_node parent, Key key, std::string_view name) {
  std::vector<pugi::xml_node>& siblings = children_of(parent, key)[cib::configured_id(name)];
  return siblings.emplace_back(parent.append_child(key.element));
}

pugi::xml_node Lookup::definition(pugi::xml_node resources, const std::string& id) {
  if (!definitions_) {
    definitions_.emplace();
    for (const pugi::xml_node primitive : cib::primitives_in(resources))
      definitions_->emplace(primitive.attribute("id").value(), primitive);
    for (const pugi::xml_node bundle : resources.children("bundle"))
      definitions_->emplace(bundle.attribute("id").value(), bundle);
  }
  const auto found = definitions_->find(id);
  return found == definitions_->end() ? pugi::xml_node() : found->second;
}

}  // namespace systole::pengine
