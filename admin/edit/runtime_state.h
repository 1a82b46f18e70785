// What agents and administrators write into the configuration while the cluster runs, and no file of the
// configuration lists: a node's standby, a database's replication state. Pure.
#pragma once

#include "admin/edit/configuration.h"

namespace systole::crm {

// A set of properties that has no option of the cluster, such as mysql_replication.
bool is_agents_property_set(pugi::xml_node object);

// Puts the attributes of nodes that `before` has and `after` lacks back in their places, and names them.
std::vector<std::string> keep_node_attributes(const Configuration& before, const Configuration& after);

// Puts back the properties that the cluster sets itself, and its name unless `after` has one.
void keep_cluster_properties(const Configuration& before, const Configuration& after);

}  // namespace systole::crm
