// parse_object: one object of the configuration, from the shell's language to the element of the CIB. Pure,
// and without looking at any CIB: members of groups and clones become <member id="…"/> placeholders that
// Configuration::put() replaces by the resources themselves.
//
// The language is crmsh's (crm help configure). Ids of parts are made as crmsh makes them:
// R-instance_attributes, R-instance_attributes-ip, R-meta_attributes, R-monitor-10s, R-start-0s,
// cib-bootstrap-options-NAME, …
#pragma once

#include <memory>
#include <pugixml.hpp>
#include <set>
#include <string_view>

#include "admin/language/kinds.h"
#include "admin/language/words.h"
#include "base/result.h"

namespace systole::crm {

struct Object {
  const Kind* kind = nullptr;
  std::unique_ptr<pugi::xml_document> document;
  Words warnings;                   // What was read in a way that the writer may not expect.
  std::set<std::string> given_ids;  // Of parts: those that are not made up, and have to stay.
  bool provider_assumed = false;    // Its agent was named without one.
  int line = 0;                     // In its text; 0: not known.
  pugi::xml_node node() const { return document->document_element(); }
};

// words[0] is the keyword. kParse, with the word at which reading stopped;
// `words_left` counts that word and those behind it.
Result<Object> parse_object(const Words& words, std::size_t* words_left = nullptr);
// What stands behind the keyword `xml`: one element, as in the CIB.
Result<Object> parse_xml_object(std::string_view xml);
// A logical line: either of the two.
Result<Object> parse_statement(std::string_view line, std::size_t* words_left = nullptr);
// The same with the line's comments. An error begins with the number of the word's physical line.
Result<Object> parse_line(const LogicalLine& line);

}  // namespace systole::crm
