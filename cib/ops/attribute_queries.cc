#include "cib/ops/attribute_queries.h"

#include <algorithm>

#include "base/check.h"
#include "cib/reading/nodes.h"

namespace systole::cib {
namespace {

constexpr std::string_view kNodeStatesPath = "/cib/status/node_state";

// The node for which node_state_query() or transient_query() may have made this path.
std::string_view queried_node(std::string_view path) {
  const std::size_t first = path.find('\''), last = path.rfind('\'');
  return first == last ? "*" : path.substr(first + 1, last - first - 1);
}

}  // namespace

bool is_plain_node_name(std::string_view node) {
  constexpr std::size_t kLongest = 256;
  return node != "*" && node.size() <= kLongest &&
         std::ranges::all_of(node, [](char c) { return c >= ' ' && c <= '~' && c != '\''; });
}

Op node_state_query(std::string_view node) {
  return {.xpath = is_plain_node_name(node) ? fmt::format("{}[@uname='{}']", kNodeStatesPath, node)
                                            : std::string(kNodeStatesPath),
          .no_children = true};
}

Op transient_query(std::string_view node) {
  return {.xpath = node_state_query(node).xpath + "/transient_attributes"};
}

bool is_attribute_query(const Op& op) {
  if (op.kind != Op::Kind::kQuery) return false;
  if (op.xpath.empty())
    return op.section == "nodes" || op.section == "crm_config" || op.section == "rsc_defaults" ||
           op.section == "op_defaults" || (op.section == "status" && op.no_children);
  const std::string_view node = queried_node(op.xpath);
  return op.xpath == transient_query(node).xpath ||
         (op.no_children && op.xpath == node_state_query(node).xpath);
}

Document excerpt_for(const Document& document, const Op& query) {
  check(is_attribute_query(query), "an excerpt is made only for a query about attributes");
  Document excerpt = Document::empty();
  excerpt.section("configuration").remove_children();
  if (query.xpath.empty() && query.section != "status") {
    excerpt.section("configuration").append_copy(document.section(query.section));
    return excerpt;
  }
  const auto copy_tag = [](pugi::xml_node from, pugi::xml_node to) {
    for (const pugi::xml_attribute attribute : from.attributes()) to.append_copy(attribute);
    return to;
  };
  pugi::xml_node status = copy_tag(document.section("status"), excerpt.section("status"));
  const std::string_view node = queried_node(query.xpath);
  for (const pugi::xml_node state : all_node_states(document)) {
    if (node != "*" && node != state.attribute("uname").value()) continue;
    pugi::xml_node copy = copy_tag(state, status.append_child("node_state"));
    if (query.no_children && !query.xpath.ends_with("/transient_attributes")) continue;
    for (const pugi::xml_node attributes : state.children("transient_attributes"))
      copy.append_copy(attributes);
  }
  return excerpt;
}

}  // namespace systole::cib
