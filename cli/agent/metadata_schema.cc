#include "cli/agent/metadata_schema.h"

#include <algorithm>
#include <map>

#include "admin/language/input_text.h"
#include "base/text.h"
#include "cib/document/xml_scan.h"
#include "cib/schema/schema_types.h"

namespace systole::cli::agent {
namespace {

using cib::Grammar;

enum class Holds { kChildrenInOrder, kChildren, kText, kAnything };

struct Shape {
  Holds holds;
  Grammar::Element element;
};

const std::map<std::string_view, Shape>& metadata_shapes() {
  using Attribute = Grammar::Attribute;
  using Child = Grammar::Child;
  const auto needs = [](const char* name) { return Attribute{.name = name, .required = true}; };
  const auto flag = [](const char* name) { return Attribute{name, Grammar::Type::kEnum, false, {"0", "1"}}; };
  const auto one = [](const char* name) { return Child{name, true, false}; };
  const auto some = [](const char* name) { return Child{name, true, true}; };
  const auto any = [](const char* name) { return Child{name, false, true}; };
  const auto shape = [](Holds holds, std::vector<Attribute> attributes, std::vector<Child> children = {}) {
    return Shape{holds, {.attributes = std::move(attributes), .children = std::move(children)}};
  };
  using enum Holds;
  static const std::map<std::string_view, Shape> shapes = {
      {"resource-agent", shape(kChildrenInOrder, {needs("name"), {"version"}},
                               {one("version"),
                                any("longdesc"),
                                any("shortdesc"),
                                one("parameters"),
                                one("actions"),
                                {"special"}})},
      {"version", shape(kText, {})},
      {"longdesc", shape(kAnything, {needs("lang")})},
      {"shortdesc", shape(kAnything, {needs("lang")})},
      {"desc", shape(kAnything, {needs("lang")})},
      {"special", shape(kAnything, {needs("tag")})},
      {"parameters", shape(kChildren, {}, {some("parameter")})},
      // The schema lacks "private", by which an agent tells the cluster that a value is a secret.
      {"parameter", shape(kChildrenInOrder,
                          {needs("name"),
                           {"unique-group"},
                           flag("unique"),
                           flag("required"),
                           flag("reloadable"),
                           flag("private")},
                          {{"deprecated"}, some("longdesc"), some("shortdesc"), one("content")})},
      {"deprecated", shape(kChildren, {}, {any("replaced-with"), any("desc")})},
      {"replaced-with", shape(kChildren, {needs("name")})},
      {"content", shape(kChildren, {needs("type"), {"default"}}, {any("option")})},
      {"option", shape(kChildren, {needs("value")})},
      {"actions", shape(kChildren, {}, {some("action")})},
      {"action",
       shape(kChildren,
             {needs("name"), needs("timeout"), {"interval"}, {"start-delay"}, {"depth"}, {"role"}})}};
  return shapes;
}

// "parameter port", or "<content> of parameter port".
std::string element_text(pugi::xml_node element) {
  const bool is_root = element.parent().type() != pugi::node_element;
  if (const auto name = element.attribute("name"); name && !is_root)
    return fmt::format("{} {}", element.name(), name.value());
  const bool in_named =
      !is_root && element.parent() != element.root().first_element_by_path("resource-agent");
  return fmt::format("<{}>{}", element.name(), in_named ? " of " + element_text(element.parent()) : "");
}

class SchemaCheck {
 public:
  std::vector<std::string> faults;

  // `element` is one that the schema knows.
  void visit(pugi::xml_node element) {
    const Shape& shape = metadata_shapes().at(element.name());
    check_attributes(element, shape.element);
    if (shape.holds == Holds::kAnything) return;
    if (shape.holds != Holds::kText && !trimmed(element.text().get()).empty())
      add(element, "must not contain text");
    check_children(element, shape);
    check_options(element);
  }

 private:
  void add(pugi::xml_node element, const std::string& fault) {
    faults.push_back(fmt::format("{} {}", element_text(element), fault));
  }

  void check_attributes(pugi::xml_node element, const Grammar::Element& grammar) {
    for (const pugi::xml_attribute given : element.attributes()) {
      const Grammar::Attribute* known = grammar.attribute(given.name());
      if (known == nullptr)
        add(element, fmt::format("has the unknown attribute {}", given.name()));
      else if (const std::string wrong = cib::type_error(*known, given.value()); !wrong.empty())
        add(element, fmt::format("has {}=\"{}\", which {}", given.name(), given.value(), wrong));
    }
    for (const Grammar::Attribute& known : grammar.attributes)
      if (known.required && !element.attribute(known.name.c_str()))
        add(element, fmt::format("lacks the attribute {}", known.name));
  }

  void check_children(pugi::xml_node element, const Shape& shape) {
    const Grammar::Child* previous = nullptr;
    for (const pugi::xml_node child : element.children()) {
      if (child.type() != pugi::node_element) continue;
      const Grammar::Child* known = shape.element.child(child.name());
      if (known == nullptr) {
        add(element, fmt::format("has the unknown element <{}>", child.name()));
        continue;
      }
      if (!known->several && element.child(child.name()) != child)
        add(element, fmt::format("has a second <{}>", child.name()));
      else if (shape.holds == Holds::kChildrenInOrder && previous != nullptr && known < previous)
        add(element, fmt::format("must have <{}> before <{}>", known->name, previous->name));
      previous = known;
      visit(child);
    }
    for (const Grammar::Child& known : shape.element.children)
      if (known.required && !element.child(known.name.c_str()))
        add(element, fmt::format("lacks <{}>", known.name));
  }

  void check_options(pugi::xml_node element) {
    if (std::string_view(element.name()) != "content") return;
    const bool selects = std::string_view(element.attribute("type").value()) == "select";
    if (selects == element.child("option").empty())
      add(element,
          selects ? "has the type select, but no <option>" : "has an <option>, but not the type select");
  }
};

// The scanner refuses every document type, and most agents name one. Blanks keep the lines and columns.
void blank_document_type(std::string& xml) {
  const std::size_t begin = xml.find("<!DOCTYPE");
  if (begin > xml.find("<resource-agent")) return;
  std::size_t end = xml.find_first_of("[>", begin);
  if (end != std::string::npos && xml[end] == '[') end = xml.find('>', xml.find(']', end));
  if (end == std::string::npos) return;
  for (std::size_t at = begin; at <= end; ++at)
    if (xml[at] != '\n') xml[at] = ' ';
}

}  // namespace

Result<pugi::xml_document> parse_strictly(std::string_view xml) {
  constexpr std::size_t kLargest = 1 << 20;
  auto text = decode_xml(std::string(xml));
  if (!text) return fail(std::move(text.error()));
  const std::size_t declaration = text->find("<?xml ");
  if (declaration != 0 && declaration < text->find("<resource-agent"))
    return fail(Errc::kParse, "{}: nothing may precede the XML declaration, not even an empty line",
                cib::position_in(*text, declaration));
  blank_document_type(*text);
  if (auto scanned = cib::scan_xml(*text, kLargest); !scanned) return fail(std::move(scanned.error()));
  pugi::xml_document document;
  const pugi::xml_parse_result parsed = document.load_buffer(
      text->data(), text->size(), pugi::parse_default | pugi::parse_fragment, pugi::encoding_utf8);
  if (auto whole = cib::check_parsed(*text, document, parsed); !whole) return fail(std::move(whole.error()));
  return document;
}

std::vector<std::string> schema_faults(pugi::xml_node resource_agent) {
  SchemaCheck check;
  check.visit(resource_agent);
  return std::move(check.faults);
}

}  // namespace systole::cli::agent
