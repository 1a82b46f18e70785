#include "cib/ops/admission.h"

#include <cstring>

#include "base/text.h"
#include "cib/document/agent_limits.h"
#include "cib/document/path_cost.h"
#include "cib/document/xml_scan.h"

namespace systole::cib {
namespace {

constexpr unsigned long long kMostVersion = 1ULL << 31;
constexpr std::size_t kMostRootAttributes = 1U << 20;  // Bytes.
constexpr std::size_t kSmallChange = 4096;             // Bytes of XML.

Result<void> refuse_costly(const std::string& path) {
  if (path.empty() || is_cheap_path(path)) return {};
  return fail(Errc::kInvalidArgument,
              "the XPath '{}' is too expensive, and would delay all members: use predicates only on "
              "attributes, positions and an element's descendants",
              beginning(path, 200));
}

bool has_control_character(std::string_view text) {
  for (std::uint32_t code = 0; !text.empty();) {
    const std::size_t length = utf8_length(text, code);
    if (length == 0 || code < 0x20 || (code >= 0x7f && code < 0xa0)) return true;
    text.remove_prefix(length);
  }
  return false;
}

// A CIB has no text. The schema says so of the configuration alone, and a joiner would read something else in
// what is written of CDATA, of white space, and of pieces that lie side by side. Nor could it read a document
// with a name that is none, which a patch gives as a value.
Result<void> refuse_harmful(pugi::xml_node element) {
  for (const char* const part : {"admin_epoch", "epoch", "num_updates"})
    if (element.attribute(part).as_ullong() > kMostVersion)
      return fail(Errc::kInvalidArgument, "{}=\"{}\" exceeds the maximum, 2147483648", part,
                  beginning(element.attribute(part).value(), 40));
  if (std::strcmp(element.name(), "change") == 0)
    if (auto ok = refuse_costly(element.attribute("path").value()); !ok) return ok;
  const char* const name = element.attribute("name").value();
  if (std::strcmp(element.name(), "change-attr") == 0 && !is_name(name))
    return fail(Errc::kInvalidArgument, "'{}' is not a valid attribute name", name);
  // A node's name is printed in many places, where a line feed would begin a line of the sender's choice.
  const bool is_in_value =
      std::strcmp(name, std::strcmp(element.name(), "nvpair") == 0 ? "remote-node" : "uname") == 0;
  if (has_control_character(element.attribute(is_in_value ? "value" : "uname").value()))
    return fail(Errc::kInvalidArgument, "the name of a node cannot have a control character");
  for (const pugi::xml_node child : element.children()) {
    if (child.type() == pugi::node_pcdata || child.type() == pugi::node_cdata)
      return fail(Errc::kInvalidConfig, "<{}>: text is not allowed in it: \"{}\"", element.name(),
                  beginning(child.value(), 40));
    if (child.type() != pugi::node_element) continue;
    if (auto ok = refuse_harmful(child); !ok) return ok;
  }
  return {};
}

// What apply() does not count: that a character may need six bytes, and the attributes of <cib> itself.
Result<void> refuse_long(pugi::xml_node root, pugi::xml_node given, const Op& op) {
  if (op.xml.size() > kMaxDocument / 6 && to_xml(given).size() > kMaxDocument)
    return fail(Errc::kInvalidArgument, "the change exceeds {} MiB when written as XML", kMaxDocument >> 20);
  const bool may_add =
      std::strcmp(given.name(), "cib") == 0 || op.kind == Op::Kind::kPatch || !op.xpath.empty();
  if (!may_add || op.kind == Op::Kind::kReplace || op.of_dc) return {};
  std::size_t length = 0;
  for (const pugi::xml_attribute a : root.attributes())
    length += std::strlen(a.name()) + std::strlen(a.value());
  if (length > kMostRootAttributes)
    return fail(Errc::kInvalidArgument,
                "the attributes of <cib> take {} bytes, which is over the limit: replace the CIB with one "
                "without them",
                length);
  return {};
}

// Parameters add up over sets, templates and groups, so the operation is tried on a copy. That takes time in
// proportion to the CIB, which is spared the status and small changes.
Result<void> refuse_unpassable(const Document& document, const Op& op, pugi::xml_node given) {
  if (op.of_dc || op.section == "status") return {};
  const auto bad_name = [](pugi::xml_node element) {
    return !is_passable_name(element.attribute("name").value());
  };
  if (op.xml.size() < kSmallChange && !given.find_node(bad_name)) return {};
  Document changed = document.clone();
  Op tried = op;
  tried.keep_status = true;
  if (!apply(changed, tried)) return {};  // The members will refuse it, and say why.
  return refuse_new_unpassable(document, changed);
}

}  // namespace

Result<void> admit(const Document& document, const Op& op) {
  if (auto ok = refuse_costly(op.xpath); !ok) return ok;
  const bool brings_xml = op.kind == Op::Kind::kCreate || op.kind == Op::Kind::kModify ||
                          op.kind == Op::Kind::kReplace || op.kind == Op::Kind::kPatch;
  if (!brings_xml) return {};
  const auto tree = parse_xml(op.xml);
  if (!tree) return {};
  if (auto ok = refuse_long(document.root(), tree->document_element(), op); !ok) return ok;
  if (auto ok = refuse_harmful(tree->document_element()); !ok) return ok;
  return refuse_unpassable(document, op, *tree);
}

}  // namespace systole::cib
