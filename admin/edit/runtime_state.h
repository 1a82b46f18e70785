// What is written into the configuration while the cluster runs, and no file of the configuration lists, such
// as a node's standby. What is known to be an agent's is in agent_state.h. Pure.
#pragma once

#include "admin/edit/configuration.h"

namespace systole::crm {

// Whether it is a set of properties without any option of the cluster.
bool is_foreign_set(pugi::xml_node object);

// Puts the attributes of nodes that `before` has and `after` lacks back in their places, and names them.
std::vector<std::string> keep_node_attributes(const Configuration& before, const Configuration& after);

// Likewise the parameters of `resource` that are among `names`.
std::vector<std::string> keep_parameters(pugi::xml_node resource, const Configuration& after,
                                         const std::set<std::string_view>& names);

// Puts back the properties that the cluster sets itself, also where `after` has other values, and its name
// unless `after` has one.
void keep_cluster_properties(const Configuration& before, const Configuration& after);

}  // namespace systole::crm
