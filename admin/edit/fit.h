// Fits an object that was written elsewhere, or at another time, to the configuration that it goes into.
// Pure.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "admin/edit/configuration.h"

namespace systole::crm {

inline constexpr std::string_view kObscured = "******";  // What `show` prints for a value that it hides.

// The nodes of corosync.conf, from name to id. None: there is no cluster to ask.
using ConfiguredNodes = std::optional<std::map<std::string, std::string>>;

// Gives a <node> the name and id that it has in this cluster. False, with a warning that ends without a full
// stop: it is no node of this cluster.
bool fit_node(pugi::xml_node node, const Configuration& configuration, const ConfiguredNodes& configured,
              Words& warnings);

// Any other object: obscured values, constraints on what is inside a clone, the spelling of node names, and
// ACL shortcuts for containers. kInvalidConfig: a value is obscured and the configuration does not have it.
Result<void> fit_object(const Object& object, const Configuration& configuration, const IdIndex& ids,
                        Words& warnings);

}  // namespace systole::crm
