// The types of attributes in Pacemaker's schema, and lists of names for messages.
#pragma once

#include <string>
#include <string_view>

#include "cib/schema/schema_grammar.h"

namespace systole::cib {

// What is wrong with the value, in words that follow it ("is no score…"); empty: nothing.
std::string type_error(const Grammar::Attribute& attribute, std::string_view value);
std::string names_of(const Grammar::Element& element);     // Its attributes: "id, class, type".
std::string children_of(const Grammar::Element& element);  // "none" without any.

}  // namespace systole::cib
