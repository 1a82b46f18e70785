// Marks: they say that a maintenance, a stop or a move was set by a command, and not by a file or an edit.
//
// A mark is an XML comment inside the <nvpair> or the <rsc_location>. So the schema and other tools ignore
// it, it is deleted with its element, and whoever may write the value may write the mark. It repeats the
// value, and counts only while the element has that value. Pure.
#pragma once

#include <pugixml.hpp>
#include <string_view>

namespace systole::cib::tree {

enum class Mark : bool {
  kSet,      // A command has set the value.
  kPromoted  // On a move of a primary: its node has been promoted since.
};

void add_mark(pugi::xml_node element, Mark mark = Mark::kSet);
bool has_mark(pugi::xml_node element, Mark mark = Mark::kSet);
// Gives `to` the marks of `from`, if both have the same value.
void copy_marks(pugi::xml_node from, pugi::xml_node to);

bool is_mark(std::string_view comment);
// These look at all of `tree`. A mark is stale if its element has another value by now.
void remove_marks(pugi::xml_node tree);
bool has_stale_marks(pugi::xml_node tree);
void remove_stale_marks(pugi::xml_node tree);

}  // namespace systole::cib::tree
