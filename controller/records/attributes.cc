#include "controller/records/attributes.h"

#include "cib/document/path.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "controller/records/results.h"

namespace systole::controller {
namespace {

// The element that holds a node's attributes of one kind: <node> or <node_state>/<transient_attributes>.
pugi::xml_node holder(const cib::Document& document, const std::string& node, bool permanent) {
  if (!permanent) return node_state(document, node).child("transient_attributes");
  return document.section("nodes").find_child_by_attribute("node", "uname", node.c_str());
}

Result<std::string> id_of(const cib::Document& document, const membership::ClusterConfig& config,
                          const std::string& node, bool permanent) {
  // The entry of a node that was added again under another id keeps the old one.
  if (const pugi::xml_node entry = holder(document, node, true); entry && permanent)
    return std::string(entry.attribute("id").value());
  if (const auto* configured = config.find(node)) return std::to_string(raw(configured->id));
  for (const pugi::xml_node known : {holder(document, node, true), node_state(document, node)}) {
    if (known) return std::string(known.attribute("id").value());
  }
  return fail(Errc::kNotFound, "there is no node {} in this cluster", node);
}

cib::Op deletion(const cib::Document& document, const std::string& node, const std::string& name,
                 bool permanent) {
  cib::Op op;
  op.kind = cib::Op::Kind::kDeleteAll;
  if (!permanent)
    op.section = "status";  // It waits for no disk that a change of the configuration waits for.
  const pugi::xml_node pair = find_pair(holder(document, node, permanent), name);
  const std::string id = pair.attribute("id").value();
  op.xpath = permanent ? fmt::format("/cib/configuration/nodes/node[@uname='{}']", node)
                       : fmt::format("/cib/status/node_state[@uname='{}']/transient_attributes", node);
  op.xpath += fmt::format("/instance_attributes/nvpair[@id='{}']", id);
  if (id.find('\'') != std::string::npos)
    op.xpath = cib::path_of(pair);  // Ids in the status can be any text.
  return op;
}

// After two entries have exchanged their ids, the usual id of a set may belong to the other one.
std::string set_id(const cib::Document& document, const std::string& node_id) {
  std::string id = "nodes-" + node_id;
  const auto has_it = [&](pugi::xml_node entry) {
    return node_id != entry.attribute("id").value() && entry.find_child_by_attribute("id", id.c_str());
  };
  while (document.section("nodes").find_child(has_it)) id += "-2";
  return id;
}

cib::Op setting(const cib::Document& document, const std::string& node, const std::string& id,
                const std::string& name, const std::string& value, bool permanent, bool is_private) {
  pugi::xml_document change;
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.allow_create = true;
  if (permanent) {
    op.section = "nodes";
    pugi::xml_node entry = change.append_child("nodes").append_child("node");
    entry.append_attribute("id") = id.c_str();
    entry.append_attribute("uname") = node.c_str();
    const pugi::xml_node known = find_pair(holder(document, node, true), name);
    pugi::xml_node set = entry.append_child("instance_attributes");
    set.append_attribute("id") =
        known ? known.parent().attribute("id").value() : set_id(document, id).c_str();
    const std::string nvpair_id = pair_id(holder(document, node, true), set, name);
    pugi::xml_node pair = set.append_child("nvpair");
    pair.append_attribute("id") = nvpair_id.c_str();
    pair.append_attribute("name") = name.c_str();
    pair.append_attribute("value") = value.c_str();
  } else {
    op.section = "status";
    pugi::xml_node state = change.append_child("status").append_child("node_state");
    state.append_attribute("id") = id.c_str();
    state.append_attribute("uname") = node.c_str();
    const pugi::xml_node known = find_pair(holder(document, node, false), name);
    append_attribute(state, id, name, value, known ? is_private_pair(known) : is_private,
                     holder(document, node, false));
  }
  op.xml = cib::to_xml(change.first_child());
  return op;
}

}  // namespace

cib::Op outlasting_fencing(cib::Op setting) {
  pugi::xml_document change;
  change.load_string(setting.xml.c_str());
  change.select_node("//nvpair").node().append_attribute(kOutlasts) = true;
  setting.xml = cib::to_xml(change.first_child());
  return setting;
}

void copy_attributes(pugi::xml_node from, pugi::xml_node to, bool outlasting) {
  const pugi::xml_node copy = to.append_copy(from.child("transient_attributes"));
  for (const pugi::xpath_node& pair : copy.select_nodes("*/nvpair"))
    if (pair.node().attribute(kOutlasts).as_bool() != outlasting) pair.parent().remove_child(pair.node());
  if (!copy.select_node("*/nvpair")) to.remove_child(copy);
}

pugi::xml_node find_pair(pugi::xml_node in, const std::string& name) {
  for (const pugi::xml_node set : in.children("instance_attributes")) {
    if (const pugi::xml_node pair = set.find_child_by_attribute("nvpair", "name", name.c_str())) return pair;
  }
  return {};
}

bool is_private_pair(pugi::xml_node pair) {
  return std::string_view(pair.parent().attribute("id").value()).starts_with(cib::kPrivateSet);
}

bool changes_only_private(std::string_view patch) {
  static const std::string kWithin = fmt::format("/instance_attributes[@id='{}", cib::kPrivateSet);
  pugi::xml_document diff;
  diff.load_buffer(patch.data(), patch.size());
  bool any = false;
  for (const pugi::xml_node change : diff.child("diff").children("change")) {
    const std::string_view path = change.attribute("path").value();
    if (path == "/cib") continue;                        // Its version and the like.
    const auto made = change.select_nodes(".//nvpair");  // The first one comes with its set.
    any =
        path.find(kWithin) != std::string_view::npos ||
        (!made.empty() && std::ranges::all_of(made, [](const auto& m) { return is_private_pair(m.node()); }));
    if (!any) return false;
  }
  return any;
}

Result<cib::Op> attribute_op(const cib::Document& document, const membership::ClusterConfig& config,
                             const std::string& node, const std::string& name, const std::string& value,
                             bool permanent, bool is_private) {
  const auto id = id_of(document, config, node, permanent);
  if (!id) return fail(id.error());
  if (name.empty()) return fail(Errc::kInvalidArgument, "a node attribute needs a name");
  if (node.find('\'') != std::string::npos)
    return fail(Errc::kInvalidArgument, "{} is not a node's name", node);
  cib::Op op;
  if (value.empty()) {
    op = deletion(document, node, name, permanent);
  } else {
    const std::string present = attribute_value(document, node, name, permanent).value_or("");
    op = setting(document, node, *id, name, counted(present, value), permanent, is_private);
  }
  op.user = "hacluster";
  op.client = clients::kAttributes;
  return op;
}

std::optional<std::string> attribute_value(const cib::Document& document, const std::string& node,
                                           const std::string& name, bool permanent) {
  const pugi::xml_node pair = find_pair(holder(document, node, permanent), name);
  if (!pair) return {};
  return pair.attribute("value").value();
}

std::map<std::string, std::string> attribute_values(const cib::Document& document, const std::string& name,
                                                    bool permanent) {
  std::map<std::string, std::string> values;
  const pugi::xml_node all = document.section(permanent ? "nodes" : "status");
  for (const pugi::xml_node node : all.children(permanent ? "node" : "node_state")) {
    const std::string uname = node.attribute("uname").value();
    if (auto value = attribute_value(document, uname, name, permanent))
      values.emplace(uname, std::move(*value));
  }
  return values;
}

std::string asks_for_shutdown(std::string_view update, const cib::Document& document) {
  pugi::xml_document xml;
  xml.load_buffer(update.data(), update.size());
  const pugi::xml_node state =
      xml.select_node("//node_state[.//nvpair[@name='shutdown' and @value!='0']]").node();
  return document.section("status")
      .find_child_by_attribute("node_state", "id", state.attribute("id").value())
      .attribute("uname")
      .value();
}

}  // namespace systole::controller
