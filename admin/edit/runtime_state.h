// What agents and administrators write into the configuration while the cluster runs, and no file of the
// configuration lists: a node's standby, a database's replication state. Pure.
#pragma once

#include "admin/edit/configuration.h"

namespace systole::crm {

// Whether it is a set of properties without any option of the cluster, such as mysql_replication, or the
// constraint with which DRBD's handler keeps an outdated replica from being promoted.
bool is_agents_object(pugi::xml_node object);

// Puts the attributes of nodes that `before` has and `after` lacks back in their places, and names them.
std::vector<std::string> keep_node_attributes(const Configuration& before, const Configuration& after);

// Likewise the parameters of `resource` that are among `names`.
std::vector<std::string> keep_parameters(pugi::xml_node resource, const Configuration& after,
                                         const std::set<std::string_view>& names);

// Puts back the properties that the cluster sets itself, also where `after` has other values, and its name
// unless `after` has one.
void keep_cluster_properties(const Configuration& before, const Configuration& after);

}  // namespace systole::crm
