#include "admin/session/attribute_parts.h"

#include "cib/ops/attribute_queries.h"

namespace systole::cli {
namespace {

// The elements that a query finds, as the children of the result.
Result<pugi::xml_document> found_by(Session& session, cib::Op query) {
  const auto answer = session.cib(std::move(query));
  if (!answer && answer.error().code == Errc::kNotFound) return pugi::xml_document();
  auto xml = answer.and_then([](const std::string& text) { return cib::parse_xml(text); });
  if (!xml || xml->child("xpath-query").empty()) return xml;
  pugi::xml_document found;
  for (const pugi::xml_node each : xml->child("xpath-query")) found.append_copy(each);
  return found;
}

// False: it cannot be told whose some of the attributes are.
Result<bool> add_node_states(Session& session, const std::string& node, pugi::xml_node status) {
  const auto attributes = found_by(session, cib::transient_query(node));
  if (!attributes) return fail(attributes.error());
  // The usual case needs no second request.
  if (const pugi::xml_node only = attributes->first_child();
      cib::is_plain_node_name(node) && !only.empty() && only.next_sibling().empty()) {
    pugi::xml_node state = status.append_child("node_state");
    state.append_copy(only.attribute("id"));
    state.append_attribute("uname") = node.c_str();
    state.append_copy(only);
    return true;
  }
  const auto states = found_by(session, cib::node_state_query(node));
  if (!states) return fail(states.error());
  for (const pugi::xml_node state : *states) status.append_copy(state);
  for (const pugi::xml_node each : *attributes) {
    pugi::xml_node state = status.find_child_by_attribute("node_state", "id", each.attribute("id").value());
    if (state.empty() || !state.first_child().empty()) return false;
    state.append_copy(each);
  }
  return true;
}

}  // namespace

Result<cib::Document> read_parts(Session& session, const AttributeParts& parts) {
  if (session.place() != Session::Place::kLive) return session.document();
  cib::Document document = cib::Document::empty();
  pugi::xml_node configuration = document.section("configuration");
  configuration.remove_children();
  if (!parts.section.empty()) {
    const auto section = found_by(session, {.section = parts.section});
    if (!section) return fail(section.error());
    configuration.append_copy(section->first_child());
  }
  if (parts.node.empty()) return document;
  const auto is_whole = add_node_states(session, parts.node, document.section("status"));
  if (!is_whole) return fail(is_whole.error());
  if (!*is_whole) return session.document();
  return document;
}

}  // namespace systole::cli
