#include "controller/attributes/known_attributes.h"

namespace systole::controller {

void KnownAttributes::on_change(const cib::Change& change, const cib::Document& document) {
  if (change.op == nullptr) {
    learn(document.root());
  } else if (change.status && change.op->xml.find("<transient_attributes") != std::string::npos) {
    pugi::xml_document update;
    update.load_buffer(change.op->xml.data(), change.op->xml.size());
    learn(update.document_element());
  }
  if (nodes_.size() <= most_names_) return;
  nodes_.clear();
  learn(document.root());
  most_names_ = nodes_.size() + kMostNewNames;
}

std::set<std::string> KnownAttributes::nodes_of(const std::string& name) const {
  const auto found = nodes_.find(name);
  return found == nodes_.end() ? std::set<std::string>() : found->second;
}

// `part` is the CIB, its status section, or a node's state.
void KnownAttributes::learn(pugi::xml_node part) {
  for (const pugi::xpath_node& state : part.select_nodes("status/node_state | node_state | self::node_state"))
    for (const pugi::xml_node set : state.node().child("transient_attributes").children())
      for (const pugi::xml_node pair : set.children("nvpair"))
        nodes_[pair.attribute("name").value()].insert(state.node().attribute("uname").value());
}

}  // namespace systole::controller
