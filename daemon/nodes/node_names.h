// The names of nodes that corosync.conf gives only a numeric address. As in Pacemaker, such a node is called
// by its host's name, and the others learn that from its join. A node that the CIB calls by its address, as
// version 0.1.0 does, keeps that name.
#pragma once

#include "cib/document.h"
#include "membership/config/config.h"

namespace systole::daemon {

bool has_unnamed_nodes(const membership::ClusterConfig& config);

// At the start. `stored` is the CIB on this node's disk.
void name_at_start(membership::ClusterConfig& config, NodeId self, const std::string& host,
                   const cib::Document& stored);

// The names that the CIB has taught since. A name that another node has is left out.
std::map<NodeId, std::string> new_names(const membership::ClusterConfig& config, NodeId self,
                                        const cib::Document& document);

// Why a node that has just joined cannot go on under its name. Empty: it can.
std::string name_conflict(const membership::ClusterConfig& config, NodeId self,
                          const cib::Document& document);

// Carries learned names over to a configuration that was read again.
void keep_names(const membership::ClusterConfig& running, membership::ClusterConfig& next);

}  // namespace systole::daemon
