// Configuration: edits on the <configuration> of a CIB, object by object. Works in place on a tree that
// somebody else owns (the shell's working copy); an edit is done whole or not at all. Pure.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "admin/edit/id_index.h"
#include "admin/edit/note.h"
#include "admin/language/parse.h"
#include "base/result.h"
#include "cib/tree/objects.h"

namespace systole::crm {

using cib::tree::kRscAttributes;
using cib::tree::natural_less;
using cib::tree::object_id;

class Configuration : public cib::tree::Objects {
 public:
  explicit Configuration(pugi::xml_node cib) : Objects(cib) {}

  // "WHAT ID does not exist", with the nearest id if there is one. `what`: "resource", "object", "group"…
  std::string missing(std::string_view what, std::string_view id) const;

  enum class Put {
    kCreate,   // What is there stays: kExists. Attribute sets and nodes are merged.
    kUpdate,   // What is there is replaced, if by another kind of its section. Attribute sets and nodes are
               // merged.
    kReplace,  // Everything is replaced.
  };
  // Places the object; its members are moved into it. kExists, kNotFound (a member), kInvalidConfig (a member
  // that is another container's, an id used by something else).
  Result<void> put(const Object& object, Put how);
  // The same for many in a row: `ids` is kept up to date.
  Result<void> put(const Object& object, Put how, IdIndex& ids);

  // Removes objects with everything that hangs on them: constraints that name them, their places in sets,
  // tags and topology, containers that become empty. Members of a removed group or clone are freed, and the
  // first of them takes over its constraints. Says what changed besides. kNotFound; kInvalidConfig for a
  // template that is used.
  Result<std::vector<std::string>> remove(const std::vector<std::string>& ids);
  // Everywhere where the id is named. kNotFound, kExists.
  Result<void> rename(std::string_view from, std::string_view to);
  // crmsh's modgroup: `anchor` empty: at the end. kNotFound, kInvalidConfig.
  Result<void> add_to_group(std::string_view group, std::string_view id, std::string_view anchor, bool after);
  Result<void> remove_from_group(std::string_view group, std::string_view id);
  // All but nodes and, kept by the cluster itself, its own properties (dc-version…).
  void erase(bool nodes_too);

 private:
  Result<void> put_attribute_set(const Object& object, Put how, IdIndex& ids);
  Result<void> put_node(const Object& object, Put how, IdIndex& ids);
  Result<void> put_topology(const Object& object, IdIndex& ids);
  Result<void> put_object(const Object& object, Put how, IdIndex& ids);
  Result<void> check_members(pugi::xml_node fresh, pugi::xml_node old, const IdIndex& ids) const;
  void take_members(pugi::xml_node fresh, pugi::xml_node old, const IdIndex& ids);
  void remove_object(pugi::xml_node object, std::vector<std::string>& also);
  void remove_references(std::string_view id, std::vector<std::string>& also);
};

// A set, operations or a rule may be shared by naming the object that has it: puts the real ids into `tree`.
void resolve_shared_parts(pugi::xml_node tree, IdIndex& ids);
// "order:o1" for messages.
std::string describe(pugi::xml_node object);
// Constraints, tags, levels and templates that name `id`.
bool refers_to(pugi::xml_node object, std::string_view id);
// Names what points at nothing: constraints, tags and topology without their resource, unknown templates,
// id-refs without a target. With `suggest`, the first ones also name the nearest id.
Notes dangling_references(const Configuration& configuration, bool suggest = false);
// Locations and fencing levels that name an unknown node: legal, and mostly a slip.
Notes unknown_nodes(const Configuration& configuration);

// Whether `move` or `ban` made the constraint.
bool is_move_constraint(pugi::xml_node constraint);

}  // namespace systole::crm
