// Applying a patch of format 2. Deletions and changed attributes take effect in the order given; insertions
// and moves wait until then and go to their places in ascending order, since positions are those of the
// result.
#include <algorithm>
#include <cstring>
#include <set>
#include <unordered_map>

#include "base/text.h"
#include "cib/document/path.h"
#include "cib/ops/ops_detail.h"

namespace systole::cib {
namespace {

struct Placing {
  pugi::xml_node node;  // To insert (of the patch) or to move (of the document).
  std::string parent;   // Path, for an insertion.
  std::size_t position = 0;
  bool insertion = false;
};

class Patcher {
 public:
  Patcher(Edit& edit, bool exact) : edit_(edit), exact_(exact) {}

  Result<void> change(pugi::xml_node change) {
    const std::string_view operation = change.attribute("operation").value();
    const std::string path = change.attribute("path").value();
    if (operation == "delete") return remove(path, change.attribute("position"));
    if (operation == "modify") return modify(path, change);
    if (operation == "create") {
      const pugi::xml_node node = change.first_child();
      if (!node)
        return fail(Errc::kParse, "the patch creates nothing below {}: the element is missing", path);
      placings_.push_back({node, path, position(change), true});
      return {};
    }
    if (operation == "move") {
      auto node = find(path, "move");
      if (!node) return fail(std::move(node.error()));
      if (*node == edit_.root()) return fail(Errc::kInvalidArgument, "the patch moves the root element");
      placings_.push_back({*node, {}, position(change), false});
      waiting_.insert(node->internal_object());
      return {};
    }
    return fail(Errc::kUnsupported, "the patch has an unknown operation '{}' at {}", operation, path);
  }

  Result<void> place_all() {
    std::stable_sort(placings_.begin(), placings_.end(),
                     [](const Placing& a, const Placing& b) { return a.position < b.position; });
    for (const Placing& p : placings_)
      if (auto ok = p.insertion ? insert(p) : move(p); !ok) return ok;
    return {};
  }

 private:
  static std::size_t position(pugi::xml_node change) {
    const std::string_view text = change.attribute("position").value();
    return leading_number<std::size_t>(text, static_cast<std::size_t>(-1));
  }

  Result<pugi::xml_node> find(const std::string& path, const char* what) {
    auto found = edit_.find(path, 1);
    if (!found) return fail(std::move(found.error()));
    if (found->empty() || !edit_.root() || path.empty())
      return fail(Errc::kNotFound,
                  "the patch refers to {} {}, which is not in the CIB: it was made for a different CIB", what,
                  path);
    return (*found)[0];
  }

  struct Place {
    std::size_t position = 0;
    pugi::xml_node node, next;  // What is there, and what follows it.
  };

  // The child at `position`, or null at the end, when those that still wait for their move are not counted.
  Place place_at(pugi::xml_node parent, std::size_t position) const {
    Place at{0, parent.first_child(), {}};
    // Places come in ascending order: it is not before the last one.
    if (const auto last = filled_.find(parent.internal_object()); last != filled_.end()) {
      if (last->second.position == position) return last->second;
      at = {last->second.position + 1, last->second.next, {}};
    }
    for (; at.node; at.node = at.node.next_sibling()) {
      if (waiting_.contains(at.node.internal_object())) continue;
      if (at.position == position) break;
      ++at.position;
    }
    return at;
  }
  void fill(const Place& place, pugi::xml_node node) {
    filled_[node.parent().internal_object()] = {place.position, node, place.node};
  }

  Result<void> remove(std::string path, pugi::xml_attribute place) {
    const std::size_t slash = path.rfind('/');
    const std::string last = slash == std::string::npos ? path : path.substr(slash + 1);
    const bool nameless = place && (last == "comment" || last == "text");
    if (nameless) path.resize(slash);
    auto found = edit_.find(path, 1);
    if (!found) return fail(std::move(found.error()));
    if (found->empty()) return {};  // Gone already.
    pugi::xml_node node = (*found)[0];
    if (nameless) {
      const auto type = last == "comment" ? pugi::node_comment : pugi::node_pcdata;
      node = place_at(node, leading_number<std::size_t>(place.value())).node;
      if (!node || node.type() != type) return {};
    }
    if (node == edit_.root()) return fail(Errc::kInvalidArgument, "the patch deletes the root element");
    edit_.remove(node);
    return {};
  }

  Result<void> modify(const std::string& path, pugi::xml_node change) {
    auto node = find(path, "modify");
    if (!node) return fail(std::move(node.error()));
    const bool root = *node == edit_.root();
    for (const pugi::xml_node a : change.child("change-list").children("change-attr")) {
      const std::string name = a.attribute("name").value();
      if (name.empty())
        return fail(Errc::kParse, "the patch changes an attribute without a name at {}", path);
      if (root && classify_root_attribute(name) == RootAttribute::kVersion) continue;  // <version> says it.
      const std::string_view operation = a.attribute("operation").value();
      if (operation == "set")
        *node = edit_.set(*node, name, a.attribute("value").value());
      else if (operation == "unset")
        *node = edit_.unset(*node, name);
      else
        return fail(Errc::kUnsupported, "the patch has an unknown change '{}' of {} at {}", operation, name,
                    path);
    }
    return {};
  }

  Result<void> insert(const Placing& p) {
    auto parent = find(p.parent, "add to");
    if (!parent) return fail(std::move(parent.error()));
    const Place place = place_at(*parent, p.position);
    if (p.node.type() != pugi::node_element) {
      const bool there = !exact_ && place.node && place.node.type() == p.node.type() &&
                         std::strcmp(place.node.value(), p.node.value()) == 0;
      if (!there) fill(place, edit_.insert(*parent, place.node, p.node));
      return {};
    }
    const pugi::xml_attribute id = p.node.attribute("id");
    if (!exact_ && !id && place.node && to_xml(place.node) == to_xml(p.node)) return {};  // Applied before.
    if (const pugi::xml_node there = id ? edit_.child_like(*parent, p.node) : pugi::xml_node()) {
      if (to_xml(there) == to_xml(p.node)) return {};
      return fail(Errc::kExists, "the patch adds {} '{}' to {}, which already has an element with that id",
                  p.node.name(), id.value(), p.parent);
    }
    fill(place, edit_.insert(*parent, place.node, p.node));
    return {};
  }

  Result<void> move(const Placing& p) {
    const Place place = place_at(p.node.parent(), p.position);
    const bool waited = waiting_.erase(p.node.internal_object()) > 0;
    edit_.move(p.node, place.node);
    if (waited)
      fill(place, p.node);
    else  // Moved twice: it was counted.
      filled_.erase(p.node.parent().internal_object());
    return {};
  }

  Edit& edit_;
  const bool exact_;  // Made for this very document: nothing can have been applied before.
  std::vector<Placing> placings_;
  std::set<const void*> waiting_;
  std::unordered_map<const void*, Place> filled_;  // By parent: the last one.
};

}  // namespace

Result<std::optional<Version>> apply_patch(Edit& edit, std::string_view xml, bool force, bool exact) {
  auto tree = parse_xml(xml, kMaxWritten);
  if (!tree) return fail(std::move(tree.error()));
  const pugi::xml_node diff = tree->document_element();
  if (std::strcmp(diff.name(), "diff") != 0)
    return fail(Errc::kParse, "a patch begins with <diff format=\"2\">, and this one with <{}>", diff.name());
  if (std::strcmp(diff.attribute("format").value(), "2") != 0)
    return fail(Errc::kUnsupported, "a patch of format '{}' cannot be applied: only 2 is known",
                diff.attribute("format").value());
  std::optional<Version> target;
  if (const pugi::xml_node version = diff.child("version")) {
    const Version source = version_of(version.child("source")), now = version_of(edit.root());
    if (source == now) target = version_of(version.child("target"));
    if (source != now && !force)
      return fail(Errc::kOld,
                  "the patch was made for version {}, and the CIB is at {}: create it again, or use --force",
                  to_string(source), to_string(now));
  }
  Patcher patcher(edit, exact);
  for (const pugi::xml_node change : diff.children("change"))
    if (auto ok = patcher.change(change); !ok) return fail(std::move(ok.error()));
  if (auto ok = patcher.place_all(); !ok) return fail(std::move(ok.error()));
  return target;
}

}  // namespace systole::cib
