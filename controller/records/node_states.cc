#include "controller/records/node_states.h"

#include <algorithm>
#include <iterator>

#include "base/mutation.h"
#include "base/version.h"
#include "cib/document/member_release.h"
#include "controller/records/attributes.h"
#include "controller/records/known_nodes.h"
#include "controller/records/properties.h"
#include "controller/records/remote_states.h"

namespace systole::controller {
namespace {

using Pairs = std::vector<std::pair<const char*, std::string>>;

// Sets what differs; says whether anything did.
bool add_differing(pugi::xml_node state, pugi::xml_node existing, const Pairs& wanted) {
  bool any = false;
  for (const auto& [name, value] : wanted) {
    if (existing && value == existing.attribute(name).value()) continue;
    state.append_attribute(name) = value.c_str();
    any = true;
  }
  return any;
}

std::string incarnation_text(const NodeLife& life) { return std::to_string(raw(life.incarnation)); }

bool is_current(pugi::xml_node state, const NodeLife& life, const std::vector<NodeId>& joined) {
  return state && std::string_view(state.attribute("join").value()) == "member" &&
         std::string_view(state.attribute("crmd").value()) == "online" &&
         incarnation_text(life) == state.attribute("incarnation").value() &&
         std::find(joined.begin(), joined.end(), life.node) == joined.end();
}

// A member that has been told to go, and has not gone yet.
bool is_leaving(pugi::xml_node state, const NodeLife& life, const std::vector<NodeId>& joined) {
  return is_current(state, life, joined) && std::string_view(state.attribute("in_ccm").value()) == "true" &&
         std::string_view(state.attribute("expected").value()) == "down";
}

std::string name_of(NodeId id, pugi::xml_node state, const membership::ClusterConfig& config) {
  if (const auto* node = config.find(id)) return node->name;
  return state ? state.attribute("uname").value() : fmt::format("node{}", raw(id));
}

cib::Op status_op(cib::Op::Kind kind, std::string xml, const char* client) {
  cib::Op op;
  op.kind = kind;
  op.section = "status";
  op.xml = std::move(xml);
  op.allow_create = true;
  op.user = "hacluster";
  op.client = client;
  return op;
}

pugi::xml_node append_state(pugi::xml_node status, const std::string& id, const std::string& name) {
  pugi::xml_node state = status.append_child("node_state");
  state.append_attribute("id") = id.c_str();
  state.append_attribute("uname") = name.c_str();
  return state;
}

pugi::xml_node append_state(pugi::xml_node status, NodeId id, const std::string& name) {
  return append_state(status, std::to_string(raw(id)), name);
}

bool is_member(const membership::View& view, std::string_view id) {
  return std::any_of(view.members.begin(), view.members.end(),
                     [&](const NodeLife& m) { return id == std::to_string(raw(m.node)); });
}

void set_down(pugi::xml_node state) {
  for (const auto& [name, value] :
       Pairs{{"in_ccm", "false"}, {"crmd", "offline"}, {"join", "down"}, {"expected", "down"}}) {
    state.append_attribute(name) = value.c_str();
  }
}

}  // namespace

bool is_reserved_client(std::string_view client) {
  return client.starts_with("crmd") || client == clients::kAttributes;
}

bool is_overtaken(const cib::Document& document, const membership::Quorum& quorum) {
  const std::int64_t since = parse_number(document.root().attribute("status-since").value()).value_or(0);
  return static_cast<std::uint64_t>(since) < quorum.overtaken && !mutation("overtaken-unseen");
}

std::optional<cib::Op> view_update(const cib::Document& document, const membership::View& view,
                                   const membership::Quorum& quorum, const std::vector<NodeId>& joined,
                                   const membership::ClusterConfig& config) {
  pugi::xml_document change;
  pugi::xml_node root = change.append_child("cib");
  Pairs wanted_root{{"have-quorum", quorum.quorate ? "1" : "0"},
                    {"dc-uuid", std::to_string(raw(view.members.front().node))}};
  const bool overtaken = is_overtaken(document, quorum);
  if (overtaken) wanted_root.emplace_back("status-since", std::to_string(quorum.overtaken));
  bool any = add_differing(root, document.root(), wanted_root);
  pugi::xml_node status = root.append_child("status");
  const auto enter = [&](NodeId id, pugi::xml_node existing, const Pairs& wanted) {
    pugi::xml_node state = append_state(status, id, name_of(id, existing, config));
    if (add_differing(state, existing, wanted)) {
      any = true;
    } else {
      status.remove_child(state);
    }
  };
  for (const NodeLife& member : view.members) {
    const pugi::xml_node existing = node_state(document, member.node);
    Pairs here{{"in_ccm", "true"},
               {"crmd", "online"},
               {"join", is_current(existing, member, joined) ? "member" : "pending"},
               {"expected", is_leaving(existing, member, joined) ? "down" : "member"},
               {"incarnation", incarnation_text(member)}};
    if (quorum.quorate && existing.attribute("had-quorum")) here.emplace_back("had-quorum", "true");
    enter(member.node, existing, here);
  }
  for (const pugi::xml_node existing : document.section("status").children("node_state")) {
    const std::string_view id = existing.attribute("id").value();
    const auto number = parse_number(id);
    // Remote nodes have their name as id: they are resources' business.
    if (!number || *number <= 0 || *number > UINT32_MAX || is_member(view, id)) continue;
    Pairs gone{{"in_ccm", "false"}, {"crmd", "offline"}, {"join", "down"}};
    if (overtaken) gone.emplace_back("expected", "member");
    enter(NodeId{static_cast<std::uint32_t>(*number)}, existing, gone);
  }
  if (!any) return {};
  return [&] {
    cib::Op op = status_op(cib::Op::Kind::kModify, cib::to_xml(root), clients::kController);
    op.section.clear();
    return op;
  }();
}

std::optional<cib::Op> forget_departed(const cib::Document& document, const membership::View& view) {
  std::string paths;
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    const std::string_view id = state.attribute("id").value();
    if (!parse_number(id) || is_member(view, id) || !state.child("transient_attributes") ||
        std::string_view(state.attribute("expected").value()) != "down") {
      continue;
    }
    if (!paths.empty()) paths += " | ";
    paths += fmt::format("/cib/status/node_state[@id='{}']/transient_attributes", id);
    if (state.find_node([](pugi::xml_node each) { return each.attribute(kOutlasts); }))
      paths += fmt::format("/*/nvpair[not(@{})]", kOutlasts);
  }
  if (paths.empty()) return {};
  cib::Op op = status_op(cib::Op::Kind::kDeleteAll, "", clients::kController);
  op.section.clear();
  op.xpath = std::move(paths);
  return op;
}

cib::Op confirmed_down(const cib::Document& document, const std::string& name, NodeId id) {
  return confirmed_down(document, name, std::to_string(raw(id)));
}

cib::Op confirmed_down(const cib::Document& document, const std::string& name, const std::string& state_id) {
  pugi::xml_document change;
  const pugi::xml_node known =
      document.section("status").find_child_by_attribute("node_state", "id", state_id.c_str());
  pugi::xml_node parent = known ? pugi::xml_node(change) : change.append_child("status");
  const pugi::xml_node state = append_state(parent, state_id, name);
  set_down(state);
  // Replacing what is there erases its history and its other attributes.
  copy_attributes(known, state, true);
  return status_op(known ? cib::Op::Kind::kReplace : cib::Op::Kind::kModify,
                   cib::to_xml(change.first_child()), clients::kFencing);
}

std::vector<membership::ConfiguredNode> newcomers(const cib::Document& document, const membership::View& view,
                                                  const membership::ClusterConfig& config) {
  std::vector<membership::ConfiguredNode> found;
  const pugi::xml_node nodes = document.section("nodes");
  if (!nodes.child("node")) return found;  // The cluster's first start: any of them may have run before.
  std::ranges::copy_if(config.nodes, std::back_inserter(found), [&](const membership::ConfiguredNode& node) {
    const std::string id = std::to_string(raw(node.id));
    if (node.naming == membership::ConfiguredNode::Naming::kUnknown) return false;
    return !is_member(view, id) && !node_state(document, node.id) &&
           !nodes.find_child_by_attribute("node", "id", id.c_str()) &&
           !nodes.find_child_by_attribute("node", "uname", node.name.c_str());  // Under an older id.
  });
  return found;
}

bool needs_confirmation(const cib::Document& document, const NodeLife& fenced, const std::string& name) {
  const auto states = states_of(document, name);
  if (states.empty()) return true;
  const pugi::xml_node state = states.back();
  const NodeLife known = known_life(document, name);
  if (raw(known.incarnation) != 0 && known.incarnation != fenced.incarnation &&
      !mutation("older-life-confirmed"))
    return false;
  if (state.attribute("remote_node").as_bool()) return !is_fenced_remote(state);
  return states.size() > 1 || std::string_view(state.attribute("expected").value()) != "down" ||
         std::string_view(state.attribute("crmd").value()) != "offline" ||
         state.select_node(
             fmt::format("*[not(self::transient_attributes)] | transient_attributes/*/nvpair[not(@{})]",
                         kOutlasts)
                 .c_str());
}

cib::Op leaving(const std::string& name, NodeId id) {
  pugi::xml_document change;
  pugi::xml_node state = append_state(change.append_child("status"), id, name);
  state.append_attribute("expected") = "down";
  return status_op(cib::Op::Kind::kModify, cib::to_xml(change.first_child()), clients::kPending);
}

cib::Op own_state(const std::string& name, const NodeLife& self, const char* features, bool had_quorum,
                  const std::string& lrm, const std::string& attributes,
                  std::optional<WallTime> crash_loop_until, int action_limit) {
  pugi::xml_document change;
  pugi::xml_node state = append_state(change, self.node, name);
  for (const auto& [key, value] : Pairs{{"in_ccm", "true"},
                                        {"crmd", "online"},
                                        {"join", "member"},
                                        {"expected", "member"},
                                        {"crm_feature_set", features},
                                        {cib::kReleaseAttribute, SYSTOLE_VERSION},
                                        {cib::kLevelAttribute, std::to_string(membership::kLevels.newest)},
                                        {"incarnation", incarnation_text(self)}}) {
    state.append_attribute(key) = value.c_str();
  }
  if (!had_quorum && !mutation("newcomer-trusted")) state.append_attribute("had-quorum") = "false";
  if (crash_loop_until) state.append_attribute("crash-loop-until") = epoch_seconds(*crash_loop_until);
  if (action_limit > 0) state.append_attribute(kOwnActionLimit) = action_limit;
  for (const std::string* part : {&lrm, &attributes}) {
    if (!part->empty()) state.append_buffer(part->data(), part->size());
  }
  return status_op(cib::Op::Kind::kReplace, cib::to_xml(state), clients::kJoin);
}

cib::Op unresponsive(NodeId node) {
  cib::Op op = status_op(cib::Op::Kind::kModify, R"(<node_state crmd="offline"/>)", clients::kController);
  op.xpath = fmt::format("/cib/status/node_state[@id='{}'][@join='pending']", raw(node));
  return op;
}

bool rewrites_history(std::string_view patch) {
  pugi::xml_document diff;
  diff.load_buffer(patch.data(), patch.size());
  return std::ranges::any_of(diff.child("diff").children("change"), [](pugi::xml_node change) {
    const std::string_view path = change.attribute("path").value();
    if (std::string_view(change.attribute("operation").value()) == "delete" ||
        !path.starts_with("/cib/status"))
      return false;
    return path.find("/lrm[") != std::string_view::npos || path.find("/lrm/") != std::string_view::npos ||
           change.select_node(".//lrm_rsc_op");
  });
}

NodeLife known_life(const cib::Document& document, const std::string& name) {
  const auto states = states_of(document, name);
  if (states.empty()) return {};
  const pugi::xml_node state = states.back();
  const auto id = parse_number(state.attribute("id").value());
  const auto incarnation = parse_number(state.attribute("incarnation").value());
  if (state.attribute("remote_node").as_bool())
    return {{}, Incarnation{state.attribute("incarnation").as_ullong()}};
  if (!id || *id <= 0 || *id > UINT32_MAX) return {};
  return {NodeId{static_cast<std::uint32_t>(*id)},
          Incarnation{static_cast<std::uint64_t>(incarnation.value_or(0))}};
}

}  // namespace systole::controller
