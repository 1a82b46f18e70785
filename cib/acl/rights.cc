#include "cib/acl/rights.h"

#include <algorithm>

#include <set>
#include "cib/document/path.h"
#include "cib/reading/resources.h"
#include "cib/reading/restarts.h"

namespace systole::cib::acl {
namespace {

bool always_shown(pugi::xml_node element, std::string_view attribute) {
  if (!is_root(element)) return attribute == "id";
  return attribute == "validate-with" || attribute == "crm_feature_set" ||
         classify_root_attribute(attribute) == RootAttribute::kVersion;
}

// Returns whether anything of `node` is left.
bool remove_unreadable(const Rights& rights, pugi::xml_node node, Rights::Access parent) {
  const Rights::Access access = rights.of(node, parent);
  for (pugi::xml_node child = node.first_child(); child;) {
    const pugi::xml_node judged = std::exchange(child, child.next_sibling());
    if (!remove_unreadable(rights, judged, access)) node.remove_child(judged);
  }
  if (access.read) return true;
  for (pugi::xml_attribute attribute = node.first_attribute(); attribute;) {
    const pugi::xml_attribute judged = std::exchange(attribute, attribute.next_attribute());
    if (!always_shown(node, judged.name())) node.remove_attribute(judged);
  }
  return !node.first_child().empty();
}

// A digest of parameters would confirm a guess of a hidden one.
void remove_revealing_digests(const Rights& rights, const Document& document) {
  if (rights.may_read_all(document.section("resources"))) return;
  for (pugi::xml_node rollout : document.section("status").children(restarts::kRollout))
    rollout.remove_attribute("version");
  std::set<std::string_view> known;
  for (const pugi::xml_node top : document.section("resources").children())
    if (rights.may_read_all(top) && !top.select_node("descendant-or-self::*[@template or @id-ref]"))
      for (const pugi::xpath_node& id : top.select_nodes("descendant-or-self::primitive/@id"))
        known.insert(id.attribute().value());
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    for (pugi::xml_node set : state.child("transient_attributes").children())
      for (const char* name : {"#digests-all", "#digests-secure"})
        set.remove_child(set.find_child_by_attribute("name", name));
    for (const pugi::xml_node history : state.child("lrm").child("lrm_resources").children()) {
      if (const std::string_view id = history.attribute("id").value();
          known.contains(cib::without_instance(id)))
        continue;
      for (pugi::xml_node op : history.children())
        for (const char* name : {"op-digest", "op-restart-digest", "op-started-digest", "op-secure-digest"})
          op.remove_attribute(name);
    }
  }
}

bool all_writable(const Rights& rights, pugi::xml_node node, Rights::Access access) {
  if (!access.write) return false;
  for (const pugi::xml_node child : node.children())
    if (!all_writable(rights, child, rights.of(child, access))) return false;
  return true;
}

}  // namespace

Rights::Rights(const Permissions& permissions, const Document& document) {
  for (const Permission& permission : permissions) {
    has_denial_ = has_denial_ || permission.kind == Permission::Kind::kDeny;
    if (permission.xpath.empty()) {
      mark_named(document.root(), permission);
    } else if (const auto found = find_path(document.root().parent(), permission.xpath, SIZE_MAX)) {
      for (const pugi::xml_node element : *found) mark(element, permission);
    }
  }
}

void Rights::mark(pugi::xml_node element, const Permission& permission) {
  if (!permission.attribute.empty() && !element.attribute(permission.attribute.c_str())) return;
  Permission::Kind& kind = marks_.try_emplace(element.internal_object(), permission.kind).first->second;
  kind = std::max(kind, permission.kind);
}

void Rights::mark_named(pugi::xml_node element, const Permission& permission) {
  if ((permission.object_type.empty() || permission.object_type == element.name()) &&
      (permission.reference.empty() || permission.reference == element.attribute("id").value()))
    mark(element, permission);
  for (const pugi::xml_node child : element.children()) mark_named(child, permission);
}

Rights::Access Rights::of(pugi::xml_node node) const { return node ? of(node, of(node.parent())) : Access{}; }

Rights::Access Rights::of(pugi::xml_node node, Access parent) const {
  const auto found = marks_.find(node.internal_object());
  if (found == marks_.end()) return parent;
  if (found->second == Permission::Kind::kDeny) return {};
  return {.read = true, .write = parent.write || found->second == Permission::Kind::kWrite};
}

bool Rights::may_write_all(pugi::xml_node node) const { return all_writable(*this, node, of(node)); }

bool Rights::may_read_all(pugi::xml_node node) const {
  return of(node).read && (!has_denial_ || !node.find_node([this](pugi::xml_node part) {
           return !of(part, {.read = true}).read;
         }));
}

bool Rights::may_read_something() const {
  return std::ranges::any_of(marks_,
                             [](const auto& entry) { return entry.second != Permission::Kind::kDeny; });
}

Document readable_part(const Permissions& permissions, const Document& document) {
  Document part = document.clone();
  const Rights rights(permissions, part);
  remove_revealing_digests(rights, part);
  remove_unreadable(rights, part.root(), {});
  return part;
}

bool is_read_only(const Permissions& permissions) {
  return std::ranges::count(permissions, Permission::Kind::kWrite, &Permission::kind) == 0;
}

bool has_partial_view(const Permissions& permissions, const Document& document) {
  const Rights rights(permissions, document);
  for (const pugi::xml_node section : document.section("configuration").children()) {
    const std::string_view name = section.name();
    if (name != "acls" && name != "alerts" && !rights.may_read_all(section)) return true;
  }
  return !rights.of(document.root()).read || !rights.may_read_all(document.section("status"));
}

}  // namespace systole::cib::acl
