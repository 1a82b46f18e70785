#include "admin/edit/select.h"

#include <algorithm>
#include <sstream>

#include "admin/edit/fit.h"
#include "admin/edit/redactor.h"
#include "admin/language/format.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/tree/marks.h"

namespace systole::crm {
namespace {

using std::string_view;
using Nodes = std::vector<pugi::xml_node>;

bool related(pugi::xml_node object, string_view id) {
  if (object_id(object) == id || refers_to(object, id)) return true;
  const auto type = attr(object, "type");
  if (object.attribute("class") && (id == type || id == format_agent(object) ||
                                    id == fmt::format("ocf:{}:{}", attr(object, "provider"), type)))
    return true;
  const auto parent = object.parent();
  const Kind* kind = kind_of(parent);
  if (kind != nullptr && kind->container && attr(parent, "id") == id) return true;
  for (const auto child : elements(object)) {
    const Kind* inner = kind_of(child);
    if (inner != nullptr && inner->resource && attr(child, "id") == id) return true;
  }
  return false;
}

bool fits(const Configuration& configuration, pugi::xml_node object, string_view filter) {
  const Kind* kind = kind_of(object);
  if (filter.starts_with("type:")) {
    const Kind* wanted = kind_named(filter.substr(5));
    return wanted != nullptr && kind == wanted;
  }
  if (filter.starts_with("related:")) return related(object, filter.substr(8));
  if (filter.starts_with("tag:")) {
    const auto tag = configuration.find(filter.substr(4));
    for (const auto member : elements(tag))
      if (attr(member, "id") == object_id(object)) return true;
    return false;
  }
  if (object_id(object) == filter || attr(object, "id") == filter || kind->keyword == filter) return true;
  if (kind->keyword == "node" && equal_ignoring_case(object_id(object), filter)) return true;
  return filter.find_first_of("*?") != string_view::npos && glob_match(filter, object_id(object));
}

bool is_plain_id(string_view filter) { return filter.find_first_of("*?:") == string_view::npos; }

bool is_conjunction(const Words& filters, std::size_t i) {
  return i > 0 && i + 1 < filters.size() && (filters[i] == "and" || filters[i] == "or");
}

// From left to right; nothing between two filters is `or`.
bool fits_all(const Configuration& configuration, pugi::xml_node object, const Words& filters) {
  bool result = filters.empty();
  for (std::size_t i = 0; i < filters.size(); ++i) {
    if (is_conjunction(filters, i)) continue;
    const bool both = i > 0 && is_conjunction(filters, i - 1) && filters[i - 1] == "and";
    if (result == both) result = fits(configuration, object, filters[i]);
  }
  return result;
}

bool differs(const Configuration& before, const IdIndex& ids, pugi::xml_node object) {
  const auto old = has_unique_id(object) ? ids.holder(attr(object, "id")) : before.find(describe(object));
  return !old || !same_tree(old, object);
}

// The order in which things were made, members before their container.
void in_document_order(Nodes& objects) {
  std::stable_sort(objects.begin(), objects.end(),
                   [](auto a, auto b) { return kind_of(a)->place < kind_of(b)->place; });
}

bool is_in(pugi::xml_node object, const std::set<pugi::xml_node>& containers) {
  for (auto parent = object.parent(); parent; parent = parent.parent())
    if (containers.contains(parent)) return true;
  return false;
}

std::string print(pugi::xml_node node) {
  std::ostringstream out;
  node.print(out, "  ", pugi::format_default | pugi::format_no_declaration);
  return out.str();
}

// <cib> with its configuration, or with only `objects` in their sections.
std::string as_xml(const WorkingCopy& copy, const Nodes* objects) {
  pugi::xml_document document;
  auto cib = document.append_child("cib");
  const auto root = copy.mine.root();
  for (const char* first : {"crm_feature_set", "validate-with"})
    if (root.attribute(first)) set_attr(cib, first, attr(root, first));
  for (const auto& a : root.attributes())
    if (!cib.attribute(a.name())) set_attr(cib, a.name(), a.value());
  if (objects == nullptr) {
    cib.append_copy(root.child("configuration"));
  } else {
    Configuration target(cib);
    const std::set<pugi::xml_node> all(objects->begin(), objects->end());
    for (const auto object : *objects) {
      if (is_in(object, all)) continue;
      const Kind* kind = kind_of(object);
      (kind->section.empty() ? target.make_section("") : target.make_section(kind->section))
          .append_copy(object);
    }
  }
  cib::tree::remove_marks(cib);
  return "<?xml version=\"1.0\" ?>\n" + print(cib);
}

cib::Document obscure(const cib::Document& document, const Selection& selection) {
  const Words& patterns = selection.obscured;
  auto hidden = document.clone();
  if (selection.redacted)
    Redactor().declare(*selection.redacted).redact_tree(hidden.section("configuration"));
  walk(hidden.root(), [&](pugi::xml_node pair) {
    const auto matches = [&](const std::string& pattern) { return glob_match(pattern, attr(pair, "name")); };
    if (name_of(pair) == "nvpair" && pair.attribute("value") && std::ranges::any_of(patterns, matches))
      set_attr(pair, "value", kObscured);
  });
  return hidden;
}

}  // namespace

bool glob_match(string_view pattern, string_view text) {
  // After a mismatch the last '*' takes one character more.
  std::size_t p = 0, t = 0, star = string_view::npos, resume = 0;
  while (t < text.size()) {
    if (p < pattern.size() && pattern[p] == '*') {
      star = p++;
      resume = t;
    } else if (p < pattern.size() && (pattern[p] == '?' || pattern[p] == text[t])) {
      ++p, ++t;
    } else if (star != string_view::npos) {
      p = star + 1;
      t = ++resume;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', p) == string_view::npos;
}

Selection parse_selection(const Words& words) {
  Selection selection;
  for (const auto& word : words) {
    if (word == "xml" && !selection.xml)
      selection.xml = true;
    else if (word == "changed")
      selection.changed = true;
    else if (word.starts_with("obscure:"))
      selection.obscured.push_back(word.substr(8));
    else
      selection.filters.push_back(word);
  }
  return selection;
}

Result<Nodes> select_objects(const WorkingCopy& copy, const Selection& selection, bool sorted) {
  const Configuration mine(copy.mine.root()), base(copy.base.root());
  auto objects = mine.objects();
  if (!sorted) {
    // objects() sorts by id within a kind; the tree's own order instead.
    Nodes in_tree;
    const std::set<pugi::xml_node> all(objects.begin(), objects.end());
    walk(mine.node(), [&](pugi::xml_node node) {
      if (all.contains(node)) in_tree.push_back(node);
    });
    objects = std::move(in_tree);
    in_document_order(objects);
  }
  for (std::size_t i = 0; i < selection.filters.size(); ++i) {
    if (is_conjunction(selection.filters, i)) continue;
    const std::string& filter = selection.filters[i];
    if (filter.starts_with("type:") && kind_named(std::string_view(filter).substr(5)) == nullptr)
      return fail(Errc::kNotFound, "no such kind of object: {}", filter.substr(5));
    if (filter.starts_with("tag:") && !mine.find(std::string_view(filter).substr(4)))
      return fail(Errc::kNotFound, "tag {} does not exist", filter.substr(4));
    const bool any =
        std::any_of(objects.begin(), objects.end(), [&](auto object) { return fits(mine, object, filter); });
    if (!any && is_plain_id(filter) && kind_named(filter) == nullptr)
      return fail(Errc::kNotFound, "{}", mine.missing("object", filter));
  }
  const IdIndex before(selection.changed ? base.node() : pugi::xml_node{});
  std::erase_if(objects, [&](auto object) {
    return (selection.changed && !differs(base, before, object)) ||
           !fits_all(mine, object, selection.filters);
  });
  return objects;
}

Result<std::string> show_selection(const WorkingCopy& copy, const Selection& selection, bool sorted) {
  if (!selection.obscured.empty() || selection.redacted) {
    const WorkingCopy hidden{obscure(copy.base, selection), obscure(copy.mine, selection)};
    Selection rest = selection;
    rest.obscured.clear();
    rest.redacted.reset();
    return show_selection(hidden, rest, sorted);
  }
  if (selection.xml && selection.filters.empty() && !selection.changed) return as_xml(copy, nullptr);
  auto objects = select_objects(copy, selection, sorted);
  if (!objects) return fail(objects.error());
  if (selection.xml) return as_xml(copy, &*objects);
  const FormatOptions options{referenced_ids(Configuration(copy.mine.root()).node()), selection.one_line};
  std::vector<std::string> lines;
  std::set<pugi::xml_node> whole;  // Shown as XML, with what is in them.
  for (const auto object : *objects) {
    lines.push_back(format_object(object, options) + '\n');
    if (kind_of(object)->container && lines.back().starts_with("xml ")) whole.insert(object);
  }
  std::string text;
  for (std::size_t i = 0; i < lines.size(); ++i)
    if (!is_in((*objects)[i], whole)) text += lines[i];
  return text;
}

}  // namespace systole::crm
