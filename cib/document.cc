#include "cib/document.h"

#include <algorithm>
#include <cstring>

#include "base/text.h"
#include "cib/document/sections.h"
#include "cib/document/xml_scan.h"
#include "cib/schema/schema.h"

namespace systole::cib {
namespace {

std::uint64_t number(pugi::xml_attribute attribute) {
  const std::string_view text = attribute.value();
  return number_from<std::uint64_t>(text).value_or(0);
}

void set(pugi::xml_node node, const char* name, std::uint64_t value) {
  pugi::xml_attribute attribute = node.attribute(name);
  if (!attribute) attribute = node.append_attribute(name);
  attribute.set_value(std::to_string(value).c_str());
}

// Whoever let in what the reader refuses: a document that nobody can read would cost more than a character.
const char* append_character(std::string& out, const char* text) {
  const std::size_t length = character_length({text, strnlen(text, 4)});
  if (length == 0) out += '?';
  out.append(text, length);
  return text + std::max<std::size_t>(length, 1);
}

void escape(std::string& out, const char* text, bool attribute) {
  const auto is_plain = [](unsigned char c) {
    return c >= ' ' && c < 0x80 && c != '&' && c != '<' && c != '>' && c != '"';
  };
  for (;;) {
    const char* const run = text;
    while (is_plain(static_cast<unsigned char>(*text))) ++text;
    out.append(run, static_cast<std::size_t>(text - run));
    const char c = *text;
    if (c == 0) return;
    if (c == '&')
      out += "&amp;";
    else if (c == '<')
      out += "&lt;";
    else if (c == '>')
      out += "&gt;";
    else if (c == '"')
      out += attribute ? "&quot;" : "\"";
    else if (c == '\n' && attribute)
      out += "&#10;";
    else if (c == '\t' && attribute)
      out += "&#9;";
    else if (c == '\r')
      out += "&#13;";
    else {  // A control character, or not ASCII.
      text = append_character(out, text);
      continue;
    }
    ++text;
  }
}

// `indent` below zero: no white space between elements.
void write(std::string& out, pugi::xml_node node, int indent) {
  const auto margin = [&](int by) {
    if (indent >= 0) out.append(static_cast<std::size_t>(by) * 2, ' ');
  };
  const char* const newline = indent >= 0 ? "\n" : "";
  margin(indent);
  if (node.type() == pugi::node_comment) {
    out.append("<!--").append(node.value()).append("-->").append(newline);
    return;
  }
  if (node.type() != pugi::node_element) {  // Text and CDATA.
    escape(out, node.value(), false);
    out += newline;
    return;
  }
  out.append("<").append(node.name());
  for (const pugi::xml_attribute a : node.attributes()) {
    if (!is_name(a.name())) continue;  // As append_character().
    out.append(" ").append(a.name()).append("=\"");
    escape(out, a.value(), true);
    out += '"';
  }
  if (!node.first_child()) {
    out.append("/>").append(newline);
    return;
  }
  out += '>';
  // Text keeps its white space: nothing is added around it.
  bool text = false;
  for (const pugi::xml_node child : node.children())
    text = text || child.type() == pugi::node_pcdata || child.type() == pugi::node_cdata;
  if (!text) out += newline;
  for (const pugi::xml_node child : node.children()) write(out, child, indent < 0 || text ? -1 : indent + 1);
  if (!text) margin(indent);
  out.append("</").append(node.name()).append(">").append(newline);
}

}  // namespace

std::string to_string(const Version& v) {
  return fmt::format("{}.{}.{}", v.admin_epoch, v.epoch, v.num_updates);
}

Version version_of(pugi::xml_node element) {
  return {number(element.attribute("admin_epoch")), number(element.attribute("epoch")),
          number(element.attribute("num_updates"))};
}

constexpr unsigned kParsing = pugi::parse_default | pugi::parse_comments;

Result<pugi::xml_document> parse_xml(std::string_view xml, std::size_t limit) {
  if (auto ok = scan_xml(xml, limit); !ok) return fail(std::move(ok.error()));
  pugi::xml_document tree;
  const auto parsed = tree.load_buffer(xml.data(), xml.size(), kParsing, pugi::encoding_utf8);
  if (auto ok = check_parsed(xml, tree, parsed); !ok) return fail(std::move(ok.error()));
  return tree;
}

namespace {
Result<void> check_root(pugi::xml_node root) {
  if (const std::string_view name = root.name(); name != "cib")
    return fail(Errc::kParse, "line 1, column 1: the root element is <{}>, and a CIB's is <cib>", name);
  return {};
}
}  // namespace

Result<Document> Document::parse(std::string_view xml, std::size_t limit) {
  auto tree = parse_xml(xml, limit);
  if (!tree) return fail(std::move(tree.error()));
  if (auto ok = check_root(tree->document_element()); !ok) return fail(std::move(ok.error()));
  Document document;
  document.xml_ = std::move(*tree);
  return document;
}

Result<Document> Document::parse_in_place(std::string xml, std::size_t limit) {
  if (auto ok = scan_xml(xml, limit); !ok) return fail(std::move(ok.error()));
  Document document;
  document.text_ = std::make_unique<std::string>(std::move(xml));
  std::string& text = *document.text_;
  // With the zero behind it, so that the parser need not put one in the place of the last character.
  const auto parsed =
      document.xml_.load_buffer_inplace(text.data(), text.size() + 1, kParsing, pugi::encoding_utf8);
  if (auto ok = check_parsed(text, document.xml_, parsed); !ok) return fail(std::move(ok.error()));
  if (auto ok = check_root(document.root()); !ok) return fail(std::move(ok.error()));
  return document;
}

Document Document::empty() {
  Document document;
  pugi::xml_node cib = document.xml_.append_child("cib");
  cib.append_attribute("crm_feature_set") = kFeatureSet;
  cib.append_attribute("validate-with") = kNewestSchema;
  for (const char* name : {"epoch", "num_updates", "admin_epoch"}) cib.append_attribute(name) = "0";
  pugi::xml_node configuration = cib.append_child("configuration");
  for (const char* name : {"crm_config", "nodes", "resources", "constraints"})
    configuration.append_child(name);
  cib.append_child("status");
  return document;
}

Document Document::clone() const {
  Document copy;
  copy.xml_.reset(xml_);
  return copy;
}

pugi::xml_node Document::root() const { return xml_.document_element(); }
pugi::xml_node Document::section(std::string_view name) const { return find_section(root(), name); }
Version Document::version() const { return version_of(root()); }

void Document::set_version(const Version& v) {
  set(root(), "epoch", v.epoch);
  set(root(), "num_updates", v.num_updates);
  set(root(), "admin_epoch", v.admin_epoch);
}

std::string Document::serialize(bool pretty) const { return to_xml(root(), pretty); }

std::string Document::digest() const {
  if (tracked_) return tracked_->hex();
  Fingerprint fingerprint;
  Fingerprinter().add_tree(fingerprint, root());
  return fingerprint.hex();
}

std::string Document::configuration_digest() const {
  if (tracked_) return tracked_->configuration_hex();
  Fingerprint fingerprint;
  Fingerprinter().add_tree(fingerprint, root());
  return fingerprint.configuration_hex();
}

void Document::track_digest() {
  tracked_.emplace();
  Fingerprinter().add_tree(*tracked_, root());
}

std::string to_xml(pugi::xml_node node, bool pretty) {
  std::string out;
  write(out, node, pretty ? 0 : -1);
  return out;
}

}  // namespace systole::cib
