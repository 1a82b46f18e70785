#include "cib/tree/marks.h"

#include <fmt/format.h>

#include <cctype>
#include <string>

#include "cib/tree/elements.h"

namespace systole::cib::tree {
namespace {

// It begins as the shell's own comments do, because crmsh and release 0.3.0 show it among those.
constexpr std::string_view kMarkPrefix = "# systole-mark 1 ";

// A pair's value, or what a constraint says about its resource. Ids are left out, so a rename keeps the mark.
std::string marked_value(pugi::xml_node element) {
  std::string text;
  walk(element, [&](pugi::xml_node part) {
    for (const char* name : {"score", "node", "value", "end"})
      if (!part.attribute(name).empty()) text.append(text.empty() ? "" : " ").append(attr(part, name));
  });
  // An XML comment cannot hold two dashes in a row.
  for (std::size_t i = 0; i < text.size(); ++i)
    if (std::isprint(static_cast<unsigned char>(text[i])) == 0 ||
        (i > 0 && text[i] == '-' && text[i - 1] == '-'))
      text[i] = '_';
  return text;
}

std::string mark_text(pugi::xml_node element, Mark mark) {
  return fmt::format("{}{} ({})", kMarkPrefix, mark == Mark::kSet ? "set" : "promoted",
                     marked_value(element));
}

bool is_mark_node(pugi::xml_node node) { return node.type() == pugi::node_comment && is_mark(node.value()); }

bool is_stale_mark(pugi::xml_node node) {
  return is_mark_node(node) && node.value() != mark_text(node.parent(), Mark::kSet) &&
         node.value() != mark_text(node.parent(), Mark::kPromoted);
}

void remove_comments(pugi::xml_node tree, bool (*goes)(pugi::xml_node)) {
  walk(tree, [&](pugi::xml_node element) {
    while (element.remove_child(element.find_child(goes))) continue;
  });
}

}  // namespace

void add_mark(pugi::xml_node element, Mark mark) {
  if (!has_mark(element, mark))
    element.append_child(pugi::node_comment).set_value(mark_text(element, mark).c_str());
}

bool has_mark(pugi::xml_node element, Mark mark) {
  const auto is_it = [&](pugi::xml_node node) {
    return is_mark_node(node) && node.value() == mark_text(element, mark);
  };
  return !element.find_child(is_it).empty();
}

void copy_marks(pugi::xml_node from, pugi::xml_node to) {
  for (const Mark mark : {Mark::kSet, Mark::kPromoted})
    if (has_mark(from, mark) && marked_value(from) == marked_value(to)) add_mark(to, mark);
}

bool is_mark(std::string_view comment) { return comment.starts_with(kMarkPrefix); }

void remove_marks(pugi::xml_node tree) { remove_comments(tree, is_mark_node); }

bool has_stale_marks(pugi::xml_node tree) { return !tree.find_node(is_stale_mark).empty(); }

void remove_stale_marks(pugi::xml_node tree) { remove_comments(tree, is_stale_mark); }

}  // namespace systole::cib::tree
