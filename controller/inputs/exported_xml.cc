#include "controller/inputs/exported_xml.h"

#include <algorithm>
#include <array>
#include <vector>

#include "cib/schema/schema.h"

namespace systole::controller {
namespace {

class StringWriter : public pugi::xml_writer {
 public:
  explicit StringWriter(std::string& text) : text_(text) {}
  void write(const void* data, std::size_t size) override {
    text_.append(static_cast<const char*>(data), size);
  }

 private:
  std::string& text_;
};

// "<cib a="1"", without its end. Attributes are in the order of Pacemaker's files; unknown ones follow by
// name.
std::string open_root_tag(pugi::xml_node root) {
  static constexpr std::array<std::string_view, 11> kOrder = {
      "crm_feature_set", "validate-with", "epoch",       "num_updates", "admin_epoch", "cib-last-written",
      "update-origin",   "update-client", "update-user", "have-quorum", "dc-uuid"};
  std::vector<pugi::xml_attribute> attributes(root.attributes_begin(), root.attributes_end());
  std::ranges::sort(attributes, {}, [](pugi::xml_attribute attribute) {
    const std::string_view name = attribute.name();
    return std::pair(std::ranges::find(kOrder, name) - kOrder.begin(), name);
  });
  pugi::xml_document ordered;
  pugi::xml_node tag = ordered.append_child("cib");
  for (const pugi::xml_attribute attribute : attributes) tag.append_copy(attribute);
  std::string text = cib::to_xml(tag);
  text.resize(text.find_last_not_of(" />\n") + 1);
  return text;
}

// `at` is set for a scheduler input.
std::string exported(const cib::Document& document, std::optional<WallTime> at) {
  pugi::xml_document head;
  pugi::xml_node root = head.append_child("cib");
  for (const pugi::xml_attribute attribute : document.root().attributes()) root.append_copy(attribute);
  for (const char* name : {"update-quorum", "status-since", "execution-date"}) root.remove_attribute(name);
  root.attribute("crm_feature_set") = cib::kFeatureSet;
  if (at) {
    root.append_attribute("execution-date") = static_cast<long long>(epoch_seconds(*at));
  } else {
    for (const char* name : {"have-quorum", "dc-uuid", "no-quorum-panic"}) root.remove_attribute(name);
    root.attribute("num_updates") = 0;
  }
  std::string text = open_root_tag(root) + ">\n";
  StringWriter writer(text);
  for (const pugi::xml_node section : document.root().children())
    if (at || std::string_view(section.name()) != "status")
      section.print(writer, "  ", pugi::format_default, pugi::encoding_utf8, 1);
  text += at ? "</cib>\n" : "  <status/>\n</cib>\n";
  return text;
}

}  // namespace

std::string scheduler_input_xml(const cib::Document& document, WallTime at) { return exported(document, at); }
std::string configuration_xml(const cib::Document& document) { return exported(document, std::nullopt); }

std::string with_ordered_root(std::string xml) {
  if (!xml.starts_with("<cib ")) return xml;
  // Line breaks in values are escaped, so the tag is the first line.
  const std::size_t end = xml.rfind('"', xml.find('\n')) + 1;
  pugi::xml_document head;
  if (head.load_string((xml.substr(0, end) + "/>").c_str()))
    xml.replace(0, end, open_root_tag(head.first_child()));
  return xml;
}

}  // namespace systole::controller
