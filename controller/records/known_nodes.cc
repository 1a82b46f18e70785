#include "controller/records/known_nodes.h"

#include <algorithm>

#include "base/mutation.h"
#include "base/text.h"
#include "cib/document/path.h"
#include "controller/records/attributes.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "controller/records/remote_states.h"

namespace systole::controller {
namespace {

pugi::xml_node entry_named(pugi::xml_node nodes, const std::string& name) {
  return nodes.find_child_by_attribute("node", "uname", name.c_str());
}

bool is_remote_entry(pugi::xml_node entry) {
  return std::string_view(entry.attribute("type").value()) == "remote";
}

NodeId ring_id(pugi::xml_node element) {
  return NodeId{number_from<std::uint32_t>(element.attribute("id").value()).value_or(0)};
}

cib::Op by_controller(cib::Op op) {
  op.user = "hacluster";
  op.client = clients::kController;
  return op;
}

// The entry may be deleted while the change is on its way, and the change must not bring it back.
cib::Op only_if_listed(cib::Op setting, pugi::xml_node entry) {
  pugi::xml_document change;
  change.load_string(setting.xml.c_str());
  setting.xml = cib::to_xml(change.child("nodes").child("node"));
  setting.xpath = cib::path_of(entry);
  setting.section.clear();
  return setting;
}

}  // namespace

std::vector<pugi::xml_node> states_of(const cib::Document& document, const std::string& name) {
  const pugi::xml_node nodes = document.section("nodes"), entry = entry_named(nodes, name);
  std::vector<pugi::xml_node> found;
  for (const pugi::xml_node state : cib::all_node_states(document)) {
    const char* id = state.attribute("id").value();
    const bool by_id = entry && std::string_view(id) == entry.attribute("id").value();
    if (by_id || (name == state.attribute("uname").value() &&
                  (!entry || !nodes.find_child_by_attribute("node", "id", id))))
      found.push_back(state);
  }
  return found;
}

std::optional<KnownNode> known_node(const cib::Document& document, const membership::ClusterConfig& config,
                                    const std::string& name) {
  const auto* configured = config.find(name);
  const pugi::xml_node entry = entry_named(document.section("nodes"), name);
  if (configured == nullptr && (is_remote_node(document, name) || is_remote_entry(entry)))
    return KnownNode{true, {}, name};
  if (const auto states = states_of(document, name); !states.empty())
    return KnownNode{false, configured != nullptr ? configured->id : ring_id(states.back()),
                     states.back().attribute("id").value()};
  if (configured != nullptr) return KnownNode{false, configured->id, std::to_string(raw(configured->id))};
  if (!entry || mutation("removed-node-stays-unclean")) return {};
  return KnownNode{false, ring_id(entry), entry.attribute("id").value()};
}

std::optional<cib::Op> erase_other_states(const cib::Document& document, const std::string& name,
                                          const std::string& kept) {
  cib::Op op;
  op.kind = cib::Op::Kind::kDeleteAll;
  for (const pugi::xml_node state : states_of(document, name)) {
    // A state with another name is another node's, whose entry is about to be renamed.
    if (kept != state.attribute("id").value() && name == state.attribute("uname").value())
      op.xpath += (op.xpath.empty() ? "" : " | ") + cib::path_of(state);
  }
  if (op.xpath.empty()) return {};
  return by_controller(std::move(op));
}

std::optional<cib::Op> exchange_ids(const cib::Document& document, const membership::ClusterConfig& config) {
  pugi::xml_document change;
  const pugi::xml_node nodes = change.append_copy(document.section("nodes"));
  const auto exchange = [&](const membership::ConfiguredNode& node) {
    const std::string id = std::to_string(raw(node.id));
    const pugi::xml_node own = entry_named(nodes, node.name);
    const pugi::xml_node holder = nodes.find_child_by_attribute("node", "id", id.c_str());
    if (!own || !holder || config.find(ring_id(own)) != nullptr) return false;
    holder.attribute("id") = own.attribute("id").value();
    own.attribute("id") = id.c_str();
    return true;
  };
  // When several nodes have moved up by one, each exchange makes the next one possible.
  bool any = false;
  while (std::ranges::any_of(config.nodes, exchange)) any = true;
  if (!any) return {};
  cib::Op op;
  op.kind = cib::Op::Kind::kReplace;
  op.section = "nodes";
  op.xml = cib::to_xml(nodes);
  return by_controller(std::move(op));
}

std::vector<cib::Op> removed_node_updates(const cib::Document& document,
                                          const membership::ClusterConfig& config, bool quorate) {
  std::vector<cib::Op> updates;
  for (const pugi::xml_node entry : document.section("nodes").children("node")) {
    const std::string name = entry.attribute("uname").value();
    const bool marked = !find_pair(entry, kFencedAfterRemoval).empty();
    if (config.find(name) != nullptr || config.find(ring_id(entry)) != nullptr) {
      if (!marked) continue;
      if (auto op = attribute_op(document, config, name, kFencedAfterRemoval, "", true))
        updates.push_back(by_controller(std::move(*op)));
      continue;
    }
    const auto node = known_node(document, config, name);
    if (!quorate || !node || node->is_remote) continue;
    if (marked && states_of(document, name).empty()) {
      updates.push_back(confirmed_down(document, name, node->state_id));
    } else if (!marked && !needs_confirmation(document, known_life(document, name), name)) {
      if (auto op = attribute_op(document, config, name, kFencedAfterRemoval, "true", true))
        updates.push_back(by_controller(only_if_listed(std::move(*op), entry)));
    }
  }
  return updates;
}

bool is_left_unclean(const cib::Document& document, const std::string& name, NodeLife fenced) {
  const pugi::xml_node entry = entry_named(document.section("nodes"), name);
  if (!entry || is_remote_entry(entry)) return false;
  const auto states = states_of(document, name);
  return states.empty() || std::ranges::any_of(states, [&](pugi::xml_node state) {
           return raw(fenced.incarnation) != 0 &&
                  state.attribute("incarnation").as_ullong() == raw(fenced.incarnation) &&
                  !state.attribute("in_ccm").as_bool() &&
                  std::string_view(state.attribute("expected").value()) == "member";
         });
}

}  // namespace systole::controller
