#include "admin/checks/shared_sets.h"

#include <map>

#include "admin/edit/configuration.h"
#include "admin/language/xml.h"

namespace systole::crm {
namespace {

using Referrers = std::multimap<std::string, pugi::xml_node>;

// A pair may be referred to from a set that is shared itself, and a template passes its sets on.
void add_users(const Referrers& referrers, const std::string& id, bool is_set, std::set<std::string>& users) {
  const auto [first, last] = referrers.equal_range(id);
  for (auto at = first; at != last; ++at) {
    pugi::xml_node user = at->second;
    if (name_of(user) == "nvpair" && !is_set) add_users(referrers, object_id(user.parent()), true, users);
    // The user is a resource, a node or an alert, or else a section such as rsc_defaults.
    user = name_of(user) == "nvpair" ? user.parent().parent() : user.parent();
    while (kind_of(user) == nullptr && name_of(user.parent()) != "configuration") user = user.parent();
    const std::string name = object_id(user).empty() ? user.name() : object_id(user);
    if (users.insert(name).second && name_of(user) == "template") add_users(referrers, name, true, users);
  }
}

}  // namespace

Notes shared_set_changes(const cib::Document& before, const cib::Document& after) {
  Referrers referrers;
  std::set<std::string> shared;
  after.section("configuration").find_node([&](pugi::xml_node part) {
    if (const pugi::xml_attribute id = part.attribute("id-ref"); !id.empty() && name_of(part) != "rule")
      referrers.emplace(*shared.insert(id.value()).first, part);
    if (const pugi::xml_attribute id = part.attribute("template"); !id.empty())
      referrers.emplace(id.value(), part);
    return false;
  });
  if (shared.empty()) return {};
  const IdIndex old(before.section("configuration")), changed(after.section("configuration"));
  Notes notes;
  for (const std::string& id : shared) {
    if (old.holder(id).empty() || same_tree(old.holder(id), changed.holder(id), true)) continue;
    std::set<std::string> users;
    add_users(referrers, id, false, users);
    notes.push_back({Note::Severity::kWarning, Note::Kind::kReference, id,
                     fmt::format("{} is shared, so this change also applies to {}", id,
                                 join(Words(users.begin(), users.end()), ", "))});
  }
  return notes;
}

}  // namespace systole::crm
