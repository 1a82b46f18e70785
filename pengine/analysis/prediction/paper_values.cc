#include "pengine/analysis/prediction/paper_values.h"

#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "pengine/scheduler.h"
#include "pengine/xml.h"

namespace systole::pengine {
namespace {

pugi::xml_node pair_in(pugi::xml_node owner, const std::string& name) {
  return owner.find_node([&](pugi::xml_node pair) { return name == pair.attribute("name").value(); });
}

// `id` is for the set, if one has to be made.
void put_pair(pugi::xml_node owner, const char* kind, const std::string& id, const std::string& name,
              const std::string& value) {
  pugi::xml_node pair = pair_in(owner, name);
  if (!pair)
    pair = element(element(owner, kind, {{"id", id}}), "nvpair", {{"id", id + "-value"}, {"name", name}});
  set(pair, "value", value);
}

}  // namespace

std::optional<int> paper_score(const cib::Document& document, const std::string& resource,
                               const std::string& node) {
  const pugi::xml_node pair =
      pair_in(cib::node_state(document, node).child("transient_attributes"), "master-" + resource);
  return pair ? std::optional(cib::parse_score(pair.attribute("value").value(), -1)) : std::nullopt;
}

void set_paper_score(cib::Document& document, const std::string& resource, const std::string& node,
                     std::optional<int> score) {
  const std::string name = "master-" + resource;
  const pugi::xml_node state = cib::node_state(document, node);
  pugi::xml_node attributes = state.child("transient_attributes");
  if (!score) {
    const pugi::xml_node pair = pair_in(attributes, name);
    pair.parent().remove_child(pair);
    return;
  }
  if (!attributes)
    attributes = element(state, "transient_attributes", {{"id", state.attribute("id").value()}});
  put_pair(attributes, "instance_attributes", fmt::format("what-if-{}-{}", node, name), name,
           score_text(*score));
}

void set_paper_property(cib::Document& document, const std::string& name, const std::string& value) {
  put_pair(document.section("crm_config"), "cluster_property_set", "what-if-" + name, name, value);
}

}  // namespace systole::pengine
