// cluster.conf as XML. It remembers which elements and attributes were read, and reports all others.
#pragma once

#include <pugixml.hpp>

#include "importers/translation.h"

namespace systole::importers {

using Element = pugi::xml_node;

class ClusterFile {
 public:
  ClusterFile(Translation& translation, std::string path);

  Translation& translation() const { return translation_; }
  Element root() const { return document_.document_element(); }
  std::string place(Element element) const { return place_at(element.offset_debug()); }

  // These count as reading. A null element has no children and no attributes.
  std::vector<Element> children(Element parent, std::string_view name = {});  // No name: all.
  // The children `name` of all children `container`.
  std::vector<Element> listed(Element parent, std::string_view container, std::string_view name);
  Element child(Element parent, std::string_view name);
  std::string text(Element element, const char* attribute, const std::string& otherwise = "");
  std::string required(Element element, const char* attribute);
  bool flag(Element element, const char* attribute, bool otherwise = false);
  unsigned number(Element element, const char* attribute, unsigned otherwise, unsigned most = 1'000'000);
  void skip(Element element);  // With all that it contains, because a report has named it.

  void report_unread();

 private:
  std::string place_at(std::ptrdiff_t offset) const;
  void report_unread(Element element);

  Translation& translation_;
  std::string path_;
  std::vector<std::ptrdiff_t> line_starts_;
  pugi::xml_document document_;
  std::set<Element> read_elements_, skipped_;
  std::set<pugi::xml_attribute> read_attributes_;
};

}  // namespace systole::importers
