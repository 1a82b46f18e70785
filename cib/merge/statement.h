// What a member says about its CIB when the members of a view merge theirs. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "cib/identity/identity.h"
#include "cib/merge/majority_mark.h"

namespace systole::cib {

struct Stamp {  // A document by name.
  Version version;
  std::string digest;
  bool operator==(const Stamp&) const = default;
};

// Which cluster a member's CIB belongs to, and how well that fits the member's corosync.conf.
struct Allegiance {
  ClusterIdentity identity;
  bool running = false;        // That cluster has had quorum with this daemon in it.
  bool label_matches = false;  // The CIB was stored under the configured name and cluster_uuid.
  bool lists_nodes = false;    // It has most of the configured nodes.
  bool sees_majority = false;  // This view has a majority of the votes and of the daemons.
  std::string unused_id;       // For a CIB that has none yet.
  std::optional<Stamp> file;   // A cib.xml that somebody has replaced. The digest is of its configuration.
  bool lists_members = true;   // Its CIB has every member of this view among its nodes.
  std::size_t configured_nodes = 0;
  // Of a blank member: the cluster whose configuration it has set aside in this incarnation.
  std::optional<ClusterIdentity> former = {};
  bool operator==(const Allegiance&) const = default;

  void write_to(pugi::xml_node element) const;
  static std::optional<Allegiance> from_xml(pugi::xml_node element);
};

struct Statement {
  Stamp stamp;
  MajorityMark mark;
  RingId missed_majority = {};  // A later view with a majority, whose mark its disk refused.
  // It has a message of its own. If the sender's queue for the ring is full, that can come too late.
  std::optional<Allegiance> allegiance = {};
};
using Statements = std::map<NodeId, Statement>;

}  // namespace systole::cib
