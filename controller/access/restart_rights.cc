#include "controller/access/restart_rights.h"

#include <fmt/format.h>

#include "cib/acl/operations.h"
#include "cib/ops/ops.h"
#include "cib/reading/resources.h"

namespace systole::controller {
namespace {

// A role may be as narrow as one attribute, so the change itself is judged.
bool may_make(const cib::Document& document, const cib::acl::Permissions& permissions,
              const cib::Document& changed) {
  const auto allowed = cib::acl::authorize(
      document, permissions, {.kind = cib::Op::Kind::kPatch, .xml = cib::diff(document, changed, false)});
  return allowed.has_value();
}

pugi::xml_node add(pugi::xml_node element,
                   std::initializer_list<std::pair<const char*, std::string>> attributes) {
  for (const auto& [name, value] : attributes) element.append_attribute(name) = value.c_str();
  return element;
}

bool may_set_role(const cib::Document& document, const cib::acl::Permissions& permissions,
                  const std::string& resource) {
  const cib::Document changed = document.clone();
  pugi::xml_node element = cib::find_resource(changed, resource);
  if (pugi::xml_node role = element.select_node("meta_attributes/nvpair[@name='target-role']").node()) {
    const bool is_stopped = std::string_view(role.attribute("value").value()) == "Stopped";
    role.attribute("value") = is_stopped ? "Started" : "Stopped";
    return may_make(document, permissions, changed);
  }
  pugi::xml_node set = element.find_child([](pugi::xml_node child) {
    return std::string_view(child.name()) == "meta_attributes" && child.attribute("id");
  });
  if (!set) set = add(element.append_child("meta_attributes"), {{"id", resource + "-meta_attributes"}});
  add(set.append_child("nvpair"), {{"id", fmt::format("{}-target-role", set.attribute("id").value())},
                                   {"name", "target-role"},
                                   {"value", "Stopped"}});
  return may_make(document, permissions, changed);
}

}  // namespace

bool may_stop(const cib::Document& document, const cib::acl::Permissions& permissions,
              const std::string& resource) {
  for (pugi::xml_node each = cib::find_resource(document, resource); cib::is_resource(each);
       each = each.parent())
    if (may_set_role(document, permissions, each.attribute("id").value())) return true;
  return false;
}

bool may_ban(const cib::Document& document, const cib::acl::Permissions& permissions,
             const std::string& resource, const std::string& node) {
  const cib::Document changed = document.clone();
  const std::string top = cib::top_resource(cib::find_resource(changed, resource)).attribute("id").value();
  add(changed.section("constraints").append_child("rsc_location"),
      {{"id", fmt::format("cli-ban-{}-for-restart", top)},
       {"rsc", top},
       {"node", node},
       {"score", "-INFINITY"}});
  return !top.empty() && may_make(document, permissions, changed);
}

}  // namespace systole::controller
