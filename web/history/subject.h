// Which events and which changes of the configuration concern a resource.
#pragma once

#include <map>
#include <set>

#include "admin/session/session.h"

namespace systole::web {

class Subject {
 public:
  Subject(const cib::Document& configuration, std::string id);

  // The resource's outermost group, clone or bundle, or else the resource itself.
  const std::string& outermost() const { return containers_.empty() ? id_ : containers_.back(); }
  // Whether that is the resource, one of its members, or one of its containers.
  bool includes(const std::string& id) const;

  // For each of `entries`, which have the newest first: whether it changes what includes() accepts, or a
  // constraint on anything in outermost().
  std::vector<bool> concerning(cli::Session& cluster, const std::vector<cli::JournalVersion>& entries) const;

 private:
  using Constraints = std::map<std::string, bool>;  // By id: whether it is on something in outermost().

  bool names_family(pugi::xml_node tree) const;
  bool learn(pugi::xml_node holder, Constraints& known) const;
  bool is_changed_by(const std::string& patch) const;

  std::string id_;
  std::vector<std::string> containers_;  // From the inside.
  std::set<std::string> own_, family_;   // All that is in the resource, and all that is in outermost().
};

}  // namespace systole::web
