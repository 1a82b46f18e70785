#include "cib/acl/permission.h"

#include <algorithm>
#include <optional>
#include <set>

#include "cib/document/path.h"
#include "cib/document/path_cost.h"

namespace systole::cib::acl {
namespace {

// Schemas before 2.0 name the element after its kind, and have `ref` and `tag`.
std::optional<Permission> read_permission(pugi::xml_node element) {
  const bool current = std::string_view(element.name()) == "acl_permission";
  const std::string_view kind = current ? element.attribute("kind").value() : element.name();
  if (!current && kind != "read" && kind != "write" && kind != "deny") return {};
  Permission permission;
  if (kind == "read") permission.kind = Permission::Kind::kRead;
  if (kind == "write") permission.kind = Permission::Kind::kWrite;
  permission.id = element.attribute("id").value();
  permission.xpath = element.attribute("xpath").value();
  permission.reference = element.attribute(current ? "reference" : "ref").value();
  permission.object_type = element.attribute(current ? "object-type" : "tag").value();
  permission.attribute = element.attribute("attribute").value();
  return permission;
}

// Empty: it can be evaluated.
std::string_view defect_of(const Permission& permission) {
  if (permission.xpath.empty())
    return permission.reference.empty() && permission.object_type.empty() ? "it selects nothing" : "";
  if (!find_path(pugi::xml_document(), permission.xpath, 1)) return "its xpath is not a valid XPath";
  if (is_cheap_path(permission.xpath)) return {};
  return "its xpath is too costly for the daemon (use no named axes, and no .. or // inside a predicate)";
}

bool applies_to(pugi::xml_node entry, const Principal& who) {
  const std::string_view tag = entry.name();
  const std::string_view name = entry.attribute(entry.attribute("name") ? "name" : "id").value();
  if (tag == "acl_group") return std::ranges::find(who.groups, name) != who.groups.end();
  return (tag == "acl_target" || tag == "acl_user") && name == who.user;
}

// The elements whose children are the user's permissions.
std::set<pugi::xml_node> holders(pugi::xml_node acls, const Principal& who) {
  std::set<pugi::xml_node> found;
  for (const pugi::xml_node entry : acls.children()) {
    if (!applies_to(entry, who)) continue;
    found.insert(entry);
    for (const char* tag : {"role", "role_ref"})
      for (const pugi::xml_node role : entry.children(tag))
        found.insert(acls.find_child_by_attribute("acl_role", "id", role.attribute("id").value()));
  }
  return found;
}

}  // namespace

Permissions permissions_of(const Document& document, const Principal& who) {
  Permissions permissions;
  for (const pugi::xml_node holder : holders(document.section("acls"), who)) {
    for (const pugi::xml_node element : holder.children()) {
      auto permission = read_permission(element);
      if (!permission) continue;
      if (defect_of(*permission).empty())
        permissions.push_back(std::move(*permission));
      else if (permission->kind == Permission::Kind::kDeny)
        return {};
    }
  }
  return permissions;
}

std::vector<std::string> defective_permissions(const Document& document) {
  std::vector<std::string> messages;
  for (const pugi::xml_node holder : document.section("acls").children()) {
    for (const pugi::xml_node element : holder.children()) {
      const auto permission = read_permission(element);
      const std::string_view defect = permission ? defect_of(*permission) : "";
      if (defect.empty()) continue;
      const bool denies = permission->kind == Permission::Kind::kDeny;
      messages.push_back(fmt::format("{}: this ACL permission {}, because {}", permission->id,
                                     denies ? "denies its users all access" : "grants nothing", defect));
    }
  }
  return messages;
}

}  // namespace systole::cib::acl
