// Paths: the XPath of patches ("/cib/status/node_state[@id='1']"), made and found without an XPath engine,
// and XPath 1.0 for what people write.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cib/document/siblings.h"

namespace systole::cib {

// Bytes of an XPath that find_path() has an engine look for.
inline constexpr std::size_t kMaxPath = std::size_t{64} * 1024;

// The path with each element's id; elements without one are named alone.
std::string path_of(pugi::xml_node element);
// Whether path_of() finds this element and no other.
bool is_unambiguous(pugi::xml_node element, Siblings& siblings);
// Whether find_path() needs no XPath engine: /a/b[@x='1'], //a[@x='1'].
bool is_simple_path(std::string_view path);
// The elements that the path selects, in document order, at most `most`. An attribute stands for its element.
// Error: kInvalidArgument for what is no XPath 1.0, is longer than kMaxPath or selects no nodes.
Result<std::vector<pugi::xml_node>> find_path(pugi::xml_node document, const std::string& path,
                                              std::size_t most, Siblings* siblings = nullptr);

}  // namespace systole::cib
