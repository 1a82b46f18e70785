#include "admin/session/node_names.h"
#include "base/text.h"
#include "cib/document/values.h"

namespace systole::cli {

pugi::xml_node find_node_entry(pugi::xml_node nodes, std::string_view name) {
  pugi::xml_node found;
  for (const pugi::xml_node entry : nodes.children("node")) {
    const std::string_view uname = entry.attribute("uname").value();
    if (uname == name) return entry;
    if (!found && equal_ignoring_case(uname, name)) found = entry;
  }
  return found;
}

std::string node_name(Session& session, const std::string& given) {
  if (given.empty() || given == "*") return given;
  cib::Op op;
  op.section = "nodes";
  const auto nodes =
      session.cib(std::move(op)).and_then([](const std::string& xml) { return cib::parse_xml(xml); });
  if (!nodes) return given;
  return find_node_entry(nodes->document_element(), given).attribute("uname").as_string(given.c_str());
}

}  // namespace systole::cli
