// Sets or deletes one attribute, so that the cluster uses the result. All commands do that here.
#pragma once

#include "admin/operations/change.h"
#include "admin/operations/pairs.h"

namespace systole::crm {

struct SetValue {
  enum class Of { kCluster, kResourceDefaults, kOperationDefaults, kResource, kNode, kNodeStatus };
  // What becomes of the values that the members of a container have of their own.
  enum class Members { kKept, kRemoved, kChanged };

  Of of = Of::kResource;
  std::string owner = {};                       // The resource or the node.
  const char* element = "instance_attributes";  // Of its sets.
  std::string name = {};
  std::optional<std::string> value = {};  // Nothing: it is deleted.
  std::string set = {}, pair = {};        // As in Attribute.
  Members members = Members::kKept;
  bool counts = false;          // A value such as "+=2" is added to the present one.
  bool names_lifetime = false;  // The permanent value is meant, whatever the transient one is.
  bool force = false;           // It is only a warning that the value is overridden.
};

struct Written {
  std::string owner, set, pair, value;
  bool is_new = false;
  cib::Op op;  // Makes this one change on any version of the CIB.
};

// Makes the section or the <transient_attributes> if it is missing. kNotFound.
Result<Attribute> attribute_of(const SetValue& request, pugi::xml_node cib);

// Returns the pairs that it has written or deleted. kInvalidConfig names what overrides the value. After a
// deletion, the value of a shared set or a template applies, with a warning.
Result<std::vector<Written>> set_value(const SetValue& request, LocalTime now, Change& change);
// The second half of that, for a value that is in the copy already.
Result<void> check_value(const SetValue& request, LocalTime now, Change& change);

// Whether a container's value of this meta attribute is meant for all its members.
bool is_for_members(std::string_view name);

}  // namespace systole::crm
