#include "cib/acl/hidden_values.h"

#include <algorithm>
#include <set>

#include "cib/acl/rights.h"
#include "cib/document/path.h"
#include "cib/document/sections.h"

namespace systole::cib::acl {
namespace {

bool is_identifier(std::string_view attribute) {
  return attribute == "id" || attribute == "name" || attribute == "uname";
}

// Admission has refused the attribute axis by its name, so an attribute is always written with @.
bool tests_values(std::string_view xpath) {
  for (std::size_t at = xpath.find_first_of("@'\""); at != std::string_view::npos;
       at = xpath.find_first_of("@'\"", at + 1)) {
    const std::size_t end =
        xpath[at] == '@' ? xpath.find_first_of(" =!,)]|", at) : xpath.find(xpath[at], at + 1);
    if (xpath[at] == '@' && !is_identifier(xpath.substr(at + 1, end - at - 1))) return true;
    if (end == std::string_view::npos) break;
    at = end;
  }
  return false;
}

bool has_values(pugi::xml_node element) {
  for (const pugi::xml_attribute attribute : element.attributes())
    if (!is_identifier(attribute.name())) return true;
  return false;
}

class HiddenElements {
 public:
  HiddenElements(const Permissions& permissions, const Document& document)
      : document_(document), rights_(permissions, document) {
    const Rights::Access root = rights_.of(document.root());
    for (const pugi::xml_node section : document.root().children()) collect(section, root);
  }

  bool empty() const { return hidden_.empty(); }

  // Whether an element of `given` has values and may stand for a hidden one.
  bool described_by(pugi::xml_node given) const {
    if (has_values(given) && may_be_hidden(given)) return true;
    for (const pugi::xml_node child : given.children())
      if (described_by(child)) return true;
    return false;
  }

  bool is_target(const std::string& xpath) const {
    const auto found = find_path(document_.root().parent(), xpath, 1);
    return found && !found->empty() && !is_root(found->front()) && !rights_.of(found->front()).read;
  }

  bool probed_by_patch(pugi::xml_node diff) const {
    for (const pugi::xml_node change : diff.children("change")) {
      const std::string path = change.attribute("path").value();
      const std::string_view operation = change.attribute("operation").value();
      if (tests_values(path) || (operation == "modify" && is_target(path))) return true;
      if (operation == "create" && described_by(change)) return true;
    }
    return false;
  }

 private:
  void collect(pugi::xml_node node, Rights::Access parent) {
    const Rights::Access access = rights_.of(node, parent);
    if (!access.read && node.type() == pugi::node_element)
      hidden_.emplace(node.name(), node.attribute("id").value());
    for (const pugi::xml_node child : node.children()) collect(child, access);
  }

  bool may_be_hidden(pugi::xml_node given) const {
    const std::pair<std::string_view, std::string_view> key(given.name(), given.attribute("id").value());
    const auto next = hidden_.lower_bound(key);
    return next != hidden_.end() && (key.second.empty() ? next->first == key.first : *next == key);
  }

  const Document& document_;
  Rights rights_;
  std::set<std::pair<std::string_view, std::string_view>> hidden_;  // Element name and id.
};

Result<std::string> readable_matches(const Permissions& permissions, const Document& document, const Op& op) {
  const Document part = readable_part(permissions, document);
  const auto found =
      find_path(part.root().parent(), op.xpath, op.kind == Op::Kind::kDeleteAll ? SIZE_MAX : 1);
  if (!found) return fail(found.error());
  if (found->empty()) return fail(Errc::kDenied, "may read nothing that matches the XPath {}", op.xpath);
  std::string paths;
  for (const pugi::xml_node element : *found) paths += (paths.empty() ? "" : " | ") + path_of(element);
  return paths;
}

}  // namespace

Result<Op> without_hidden_values(const Permissions& permissions, const Document& document, Op op) {
  const HiddenElements hidden(permissions, document);
  if (hidden.empty()) return op;
  if (tests_values(op.xpath)) {
    auto paths = readable_matches(permissions, document, op);
    if (!paths) return fail(std::move(paths.error()));
    op.xpath = std::move(*paths);
  }
  const auto given = parse_xml(op.xml);
  if (!given) return op;  // It has none, or will be refused for it.
  pugi::xml_node top = given->document_element();
  // Of a whole CIB that is given for one section, the operation reads only that section.
  if (op.kind != Op::Kind::kPatch && std::string_view(top.name()) == "cib")
    top = find_section(top, op.section);
  const bool rewrites = op.kind == Op::Kind::kModify || op.kind == Op::Kind::kReplace;
  const bool probes = op.kind == Op::Kind::kPatch
                          ? hidden.probed_by_patch(top)
                          : hidden.described_by(top) || (rewrites && !op.xpath.empty() && has_values(top) &&
                                                         hidden.is_target(op.xpath));
  if (probes) return fail(Errc::kDenied, "may not change a hidden part of the CIB");
  return op;
}

}  // namespace systole::cib::acl
