#include "cib/document/path.h"

#include <cstring>
#include <optional>

#include "base/text.h"
#include "cib/document/digest.h"

namespace systole::cib {
namespace {

// The subset that needs no engine: /a/b[@x='1'][@y="2"]/c and //a[@x='1'].
struct Step {
  std::string name;
  std::vector<std::pair<std::string, std::string>> attributes;

  const char* id() const {  // Null: any.
    for (const auto& [attribute, value] : attributes)
      if (attribute == "id") return value.c_str();
    return nullptr;
  }
};
struct Path {
  bool anywhere = false;  // Begins with //; then it has one step.
  std::vector<Step> steps;
};

std::string_view take_name(std::string_view& text) {
  std::size_t n = 0;
  while (n < text.size() && is_id_character(text[n])) ++n;
  const std::string_view name = text.substr(0, n);
  text.remove_prefix(n);
  return name;
}

// "[@name='value']"; false when it is anything else.
bool take_predicate(std::string_view& text, Step& step) {
  if (!text.starts_with("[@")) return false;
  text.remove_prefix(2);
  const std::string_view name = take_name(text);
  if (name.empty() || text.size() < 4 || text[0] != '=' || (text[1] != '\'' && text[1] != '"')) return false;
  const std::size_t end = text.find(text[1], 2);
  if (end == std::string_view::npos || end + 1 >= text.size() || text[end + 1] != ']') return false;
  step.attributes.emplace_back(name, text.substr(2, end - 2));
  text.remove_prefix(end + 2);
  return true;
}

std::optional<Path> parse_simple(std::string_view text) {
  Path path;
  if (text.starts_with("//")) {
    path.anywhere = true;
    text.remove_prefix(1);
  }
  while (!text.empty()) {
    if (text[0] != '/') return std::nullopt;
    text.remove_prefix(1);
    Step step;
    step.name = take_name(text);
    const char first = step.name.empty() ? '0' : step.name[0];
    if (first == '.' || first == '-' || (first >= '0' && first <= '9')) return std::nullopt;
    while (text.starts_with('['))
      if (!take_predicate(text, step)) return std::nullopt;
    path.steps.push_back(std::move(step));
  }
  if (path.steps.empty() || (path.anywhere && path.steps.size() > 1)) return std::nullopt;
  return path;
}

bool matches(pugi::xml_node node, const Step& step) {
  if (step.name != node.name() || node.type() != pugi::node_element) return false;
  for (const auto& [name, value] : step.attributes) {
    const pugi::xml_attribute a = node.attribute(name.c_str());
    if (!a || value != a.value()) return false;
  }
  return true;
}

void find_anywhere(pugi::xml_node in, const Step& step, std::size_t most,
                   std::vector<pugi::xml_node>& found) {
  for (const pugi::xml_node child : in.children()) {
    if (found.size() >= most) return;
    if (matches(child, step)) found.push_back(child);
    find_anywhere(child, step, most, found);
  }
}

void find_below(pugi::xml_node in, const std::vector<Step>& steps, std::size_t depth, std::size_t most,
                Siblings* siblings, std::vector<pugi::xml_node>& found) {
  const Step& step = steps[depth];
  const auto look_at = [&](pugi::xml_node child) {
    if (!matches(child, step)) return;
    if (depth + 1 == steps.size())
      found.push_back(child);
    else
      find_below(child, steps, depth + 1, most, siblings, found);
  };
  if (siblings != nullptr)
    if (const auto only = siblings->only(in, step.name.c_str(), step.id())) return look_at(*only);
  for (const pugi::xml_node child : in.children()) {
    if (found.size() >= most) return;
    look_at(child);
  }
}

void append_xpath_step(std::string& out, pugi::xml_node node) {
  out.append("/").append(node.name());
  const pugi::xml_attribute id = node.attribute("id");
  if (!id || is_root(node)) return;
  const char quote = std::strchr(id.value(), '\'') == nullptr ? '\'' : '"';
  out.append("[@id=").append(1, quote).append(id.value()).append(1, quote).append("]");
}

// Whether the path's step for `a` finds `b` too.
bool finds(pugi::xml_node a, pugi::xml_node b) {
  if (a.type() != b.type() || std::strcmp(a.name(), b.name()) != 0) return false;
  const pugi::xml_attribute id = a.attribute("id");
  return !id || std::strcmp(id.value(), b.attribute("id").value()) == 0;
}

}  // namespace

std::string path_of(pugi::xml_node element) {
  std::string out;
  if (element.parent().type() == pugi::node_element) out = path_of(element.parent());
  append_xpath_step(out, element);
  return out;
}

bool is_unambiguous(pugi::xml_node element, Siblings& siblings) {
  for (; element.parent().type() == pugi::node_element; element = element.parent()) {
    if (element.type() != pugi::node_element) return false;
    // A value with both quotes cannot be written in XPath 1.0.
    const pugi::xml_attribute id = element.attribute("id");
    if (std::strchr(id.value(), '\'') != nullptr && std::strchr(id.value(), '"') != nullptr) return false;
    if (siblings.only(element.parent(), element.name(), id ? id.value() : nullptr)) continue;
    for (const pugi::xml_node sibling : element.parent().children())
      if (sibling != element && finds(element, sibling)) return false;
  }
  return true;
}

bool is_simple_path(std::string_view path) { return parse_simple(path).has_value(); }

Result<std::vector<pugi::xml_node>> find_path(pugi::xml_node document, const std::string& path,
                                              std::size_t most, Siblings* siblings) {
  std::vector<pugi::xml_node> found;
  if (const std::optional<Path> simple = parse_simple(path)) {
    if (simple->anywhere)
      find_anywhere(document, simple->steps[0], most, found);
    else
      find_below(document, simple->steps, 0, most, siblings, found);
    return found;
  }
  if (path.size() > kMaxPath)
    return fail(Errc::kInvalidArgument, "an XPath of {} bytes is refused: the limit is {}", path.size(),
                kMaxPath);
  try {
    pugi::xpath_node_set set = document.select_nodes(path.c_str());
    set.sort();
    for (const pugi::xpath_node& match : set) {
      const pugi::xml_node node = match.node() ? match.node() : match.parent();
      if (node.type() == pugi::node_document || found.size() >= most) continue;
      if (found.empty() || found.back() != node) found.push_back(node);
    }
  } catch (const std::exception& e) {
    return fail(Errc::kInvalidArgument, "'{}' is not a valid XPath: {}", path, e.what());
  }
  return found;
}

}  // namespace systole::cib
