#include "controller/records/remote_states.h"

#include "cib/document/member_release.h"
#include "cib/document/values.h"
#include "cib/ops/remote_entry.h"
#include "controller/records/attributes.h"
#include "controller/records/history_changes.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"

namespace systole::controller {
namespace {

pugi::xml_node append_remote(pugi::xml_node parent, const std::string& name) {
  pugi::xml_node state = parent.append_child("node_state");
  state.append_attribute("id") = name.c_str();
  state.append_attribute("uname") = name.c_str();
  state.append_attribute("remote_node") = "true";
  return state;
}

cib::Op remote_op(cib::Op::Kind kind, pugi::xml_node state, const char* client) {
  return {.kind = kind,
          .section = "status",
          .xml = state ? cib::to_xml(state) : "",
          .user = "hacluster",
          .client = client};
}

cib::Op replacing(const cib::Document& document, pugi::xml_node state, const char* client) {
  const bool known =
      static_cast<bool>(node_state(document, std::string_view(state.attribute("uname").value())));
  return remote_op(known ? cib::Op::Kind::kReplace : cib::Op::Kind::kCreate, state, client);
}

cib::Op guarded(const RemoteWriter& writer, cib::Op op) {
  op.xpath = fmt::format("/cib/status/node_state[@id='{}'][@connection='{}']", writer.node, writer.token);
  return op;
}

std::vector<cib::Op> without_shutdown(const cib::Document& document, const std::string& node) {
  if (!attribute_value(document, node, "shutdown", false)) return {};
  auto op = attribute_op(document, {}, node, "shutdown", "", false);
  return op ? std::vector{std::move(*op)} : std::vector<cib::Op>();
}

}  // namespace

bool is_remote_node(const cib::Document& document, const std::string& name) {
  if (const pugi::xml_node state = node_state(document, std::string_view(name)))
    return state.attribute("remote_node").as_bool();
  return static_cast<bool>(document.section("resources").find_node([&](pugi::xml_node each) {
    return name == each.attribute("id").value() &&
           std::string_view(each.attribute("type").value()) == "remote";
  }));
}

bool has_absent_remote(const cib::Document& document) {
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    if (!state.attribute("remote_node").as_bool() || state.attribute("in_ccm").as_bool()) continue;
    const std::string_view name = state.attribute("uname").value();
    if (document.section("resources").find_node([&](pugi::xml_node each) {
          return name == each.attribute("id").value();
        }))
      return true;
  }
  return false;
}

std::vector<cib::Op> remote_state(const cib::Document& document, const RemoteWriter& writer,
                                  std::uint64_t life, const LocalHistory& history,
                                  const std::string& release) {
  const pugi::xml_node present = node_state(document, std::string_view(writer.node));
  std::vector<cib::Op> ops = without_shutdown(document, writer.node);
  pugi::xml_document change;
  if (!document.section("nodes").find_child_by_attribute("uname", writer.node.c_str())) {
    const pugi::xml_node entry = cib::append_remote_entry(change, writer.node);
    cib::Op& op = ops.emplace_back(remote_op(cib::Op::Kind::kModify, entry, clients::kController));
    op.section = "nodes";
    op.allow_create = true;
  }
  pugi::xml_node state = append_remote(change, writer.node);
  state.append_attribute("in_ccm") = "true";
  state.append_attribute("incarnation") = writer.token;
  state.append_attribute("connection") = writer.token;
  state.append_attribute("remote-life") = life;
  state.append_attribute(cib::kReleaseAttribute) = release.c_str();
  if (!writer.container.empty() || present.attribute("container")) {
    state.append_attribute("container") = writer.container.c_str();
    state.append_attribute("address") = writer.address.c_str();
  }
  const std::string lrm = history.to_lrm(writer.node, present.child("lrm"));
  if (!present.child("lrm") || present.attribute("remote-life").as_ullong() != life) {
    state.append_buffer(lrm.data(), lrm.size());
    // Without a life it was fenced or has never been connected, and has only what was set for it since.
    if (!present.attribute("remote-life")) copy_attributes(present, state, false);
    ops.push_back(replacing(document, state, clients::kJoin));
    return ops;
  }
  // Not as a whole, which would undo the change of an attribute that is under way.
  state.append_attribute("left") = "false";
  ops.push_back(remote_op(cib::Op::Kind::kModify, state, clients::kJoin));
  cib::Op& replaced =
      ops.emplace_back(guarded(writer, remote_op(cib::Op::Kind::kReplace, {}, clients::kJoin)));
  replaced.xpath += "/lrm";
  replaced.xml = lrm;
  return ops;
}

std::optional<cib::Op> remote_start_state(const cib::Document& document, const std::string& node,
                                          std::uint64_t life, bool standby) {
  if (node_state(document, std::string_view(node)).attribute("remote-life").as_ullong(~life) == life ||
      cib::is_true(attribute_value(document, node, "standby", true).value_or("")) == standby)
    return std::nullopt;
  const char* value = standby ? "on" : "off";
  if (document.section("nodes").find_child_by_attribute("uname", node.c_str())) {
    auto op = attribute_op(document, {}, node, "standby", value, true);
    return op ? std::optional(std::move(*op)) : std::nullopt;
  }
  pugi::xml_document change;
  pugi::xml_node entry = cib::append_remote_entry(change, node);
  const std::string set_id = fmt::format("nodes-{}", entry.attribute("id").value());
  pugi::xml_node set = entry.append_child("instance_attributes");
  set.append_attribute("id") = set_id.c_str();
  pugi::xml_node pair = set.append_child("nvpair");
  pair.append_attribute("id") = (set_id + "-standby").c_str();
  pair.append_attribute("name") = "standby";
  pair.append_attribute("value") = value;
  cib::Op op = remote_op(cib::Op::Kind::kModify, entry, clients::kAttributes);
  op.section = "nodes";
  op.allow_create = true;
  return op;
}

cib::Op remote_results(const cib::Document& document, const RemoteWriter& writer,
                       const std::vector<HistoryUpdate>& results) {
  const pugi::xml_node present = node_state(document, std::string_view(writer.node));
  pugi::xml_document change;
  const pugi::xml_node state = append_remote(change, writer.node);
  append_results(state, results, present.child("lrm").child("lrm_resources"),
                 present.child("transient_attributes"));
  return guarded(writer, remote_op(cib::Op::Kind::kModify, state, clients::kResult));
}

cib::Op remote_beginning(const RemoteWriter& writer, cib::Op of_beginning) {
  if (of_beginning.kind != cib::Op::Kind::kModify) return of_beginning;
  pugi::xml_document change;
  change.load_string(of_beginning.xml.c_str());
  return guarded(writer,
                 remote_op(cib::Op::Kind::kModify, change.first_child().first_child(), clients::kPending));
}

std::vector<cib::Op> remote_disconnected(const cib::Document& document, const RemoteWriter& writer,
                                         bool in_order) {
  if (node_state(document, std::string_view(writer.node)).attribute("connection").as_ullong() != writer.token)
    return {};
  pugi::xml_document change;
  pugi::xml_node state = append_remote(change, writer.node);
  state.append_attribute("left") = in_order;
  state.append_attribute("in_ccm") = "false";
  state.append_attribute("connection") = "none";
  std::vector<cib::Op> ops = without_shutdown(document, writer.node);
  ops.push_back(guarded(writer, remote_op(cib::Op::Kind::kModify, state, clients::kPending)));
  return ops;
}

bool is_fenced_remote(pugi::xml_node state) {
  return state.attribute("node_fenced") && !state.attribute("remote-life");
}

std::optional<cib::Op> remote_fenced(const cib::Document& document, const std::string& name,
                                     std::uint64_t fenced, std::int64_t now) {
  const pugi::xml_node present = node_state(document, std::string_view(name));
  if (present.attribute("incarnation").as_ullong() != fenced || is_fenced_remote(present))
    return std::nullopt;
  pugi::xml_document change;
  pugi::xml_node state = append_remote(change, name);
  state.append_attribute("in_ccm") = "false";
  state.append_attribute("incarnation") = fenced;
  state.append_attribute("node_fenced") = now;
  copy_attributes(present, state, true);
  return replacing(document, state, clients::kFencing);
}

}  // namespace systole::controller
