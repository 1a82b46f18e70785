#include "cib/acl/change_check.h"

#include <algorithm>
#include <deque>
#include <map>

#include "cib/acl/rights.h"
#include "cib/document/path.h"

namespace systole::cib::acl {
namespace {

using Access = Rights::Access;

// Siblings with one key are taken to be the same node in both versions. A comment has no name.
std::pair<std::string_view, std::string_view> sibling_key(pugi::xml_node node) {
  return {node.name(), node.type() == pugi::node_element ? node.attribute("id").value() : node.value()};
}

// What the cluster itself writes to <cib> with every change.
bool is_stamp(std::string_view name) {
  return name == "cib-last-written" || name == "update-origin" || name == "update-client" ||
         name == "update-user" || classify_root_attribute(name) == RootAttribute::kVersion;
}

bool has_attributes_of(pugi::xml_node element, pugi::xml_node other) {
  const bool root = is_root(element);
  for (const pugi::xml_attribute attribute : other.attributes()) {
    if (root && is_stamp(attribute.name())) continue;
    const pugi::xml_attribute own = element.attribute(attribute.name());
    if (!own || std::string_view(own.value()) != attribute.value()) return false;
  }
  return true;
}

// In <acls> the id alone says who gets a role.
bool is_scaffolding(pugi::xml_node node) {
  if (std::string_view(node.name()).starts_with("acl")) return false;
  for (const pugi::xml_attribute attribute : node.attributes())
    if (std::string_view(attribute.name()) != "id") return false;
  return !node.first_child().empty();
}

bool is_next_version(const Version& before, const Version& after) {
  return after == before || after == Version{before.admin_epoch, before.epoch + 1, 0} ||
         after == Version{before.admin_epoch, before.epoch, before.num_updates + 1};
}

class ChangeCheck {
 public:
  ChangeCheck(const Permissions& permissions, const Document& before, const Document& after)
      : old_(permissions, before), new_(permissions, after) {}

  Result<void> run(const Document& before, const Document& after) const {
    const Node from = child_of(old_, {}, before.root()), to = child_of(new_, {}, after.root());
    if (!from.access.write && !is_next_version(before.version(), after.version()))
      return fail(Errc::kDenied, "may not set the version of the CIB");
    return compare(from, to);
  }

 private:
  struct Node {
    pugi::xml_node xml;
    Access access;
  };

  static Node child_of(const Rights& rights, const Node& parent, pugi::xml_node child) {
    return {child, rights.of(child, parent.access)};
  }

  Result<void> denied(const char* verb, pugi::xml_node existing) const {
    if (!old_.of(existing).read) return fail(Errc::kDenied, "may not change a hidden part of the CIB");
    if (existing.type() == pugi::node_element)
      return fail(Errc::kDenied, "may not {} {}", verb, path_of(existing));
    return fail(Errc::kDenied, "may not {} a comment in {}", verb, path_of(existing.parent()));
  }

  // The first node of a created or removed tree that the user may not write; null if there is none.
  static pugi::xml_node first_forbidden(const Rights& rights, const Node& node) {
    if (!node.access.write && !is_scaffolding(node.xml)) return node.xml;
    for (const pugi::xml_node child : node.xml.children())
      if (const pugi::xml_node found = first_forbidden(rights, child_of(rights, node, child))) return found;
    return {};
  }

  Result<void> created(const Node& node) const {
    const pugi::xml_node forbidden = first_forbidden(new_, node);
    if (!forbidden) return {};
    if (forbidden.type() != pugi::node_element) return fail(Errc::kDenied, "may not add this comment");
    const std::string_view id = forbidden.attribute("id").value();
    return fail(Errc::kDenied, "may not create <{}{}>", forbidden.name(),
                id.empty() ? "" : fmt::format(" id=\"{}\"", id));
  }

  Result<void> removed(const Node& node) const {
    const pugi::xml_node forbidden = first_forbidden(old_, node);
    return forbidden ? denied("delete", forbidden) : Result<void>();
  }

  Result<void> compare(const Node& from, const Node& to) const {
    if (!(from.access.write && to.access.write) &&
        !(has_attributes_of(from.xml, to.xml) && has_attributes_of(to.xml, from.xml)))
      return denied("change", from.xml);
    // Most children are where they were.
    pugi::xml_node a = from.xml.first_child(), b = to.xml.first_child();
    for (; a && b && sibling_key(a) == sibling_key(b); a = a.next_sibling(), b = b.next_sibling())
      if (auto ok = compare(child_of(old_, from, a), child_of(new_, to, b)); !ok) return ok;
    return a || b ? compare_rest(from, to, a, b) : Result<void>();
  }

  // The children from `a` and `b` on. Those that the user may not write must keep their order.
  Result<void> compare_rest(const Node& from, const Node& to, pugi::xml_node a, pugi::xml_node b) const {
    std::map<std::pair<std::string_view, std::string_view>, std::deque<std::pair<int, Node>>> unmatched;
    for (int position = 0; a; a = a.next_sibling())
      unmatched[sibling_key(a)].emplace_back(position++, child_of(old_, from, a));
    for (int last_fixed = -1; b; b = b.next_sibling()) {
      auto& candidates = unmatched[sibling_key(b)];
      if (candidates.empty()) {
        if (auto ok = created(child_of(new_, to, b)); !ok) return ok;
        continue;
      }
      const auto [position, was] = candidates.front();
      candidates.pop_front();
      if (!was.access.write && std::exchange(last_fixed, position) > position) return denied("move", was.xml);
      if (auto ok = compare(was, child_of(new_, to, b)); !ok) return ok;
    }
    for (const auto& entry : unmatched)
      for (const auto& gone : entry.second)
        if (auto ok = removed(gone.second); !ok) return ok;
    return {};
  }

  Rights old_, new_;
};

}  // namespace

Result<void> check_change(const Permissions& permissions, const Document& before, const Document& after) {
  return ChangeCheck(permissions, before, after).run(before, after);
}

}  // namespace systole::cib::acl
