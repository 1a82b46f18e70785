// ClusterIdentity: which cluster a CIB belongs to. Pure.
//
// The journal keeps it in a comment before each whole document, so the two are always written together.
// Release 0.3.0 drops that comment when it writes the CIB, so a downgrade leaves no outdated identity.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "cib/document.h"

namespace systole::cib {

// What corosync.conf calls a cluster. Administrators can change both, and two clusters can share the name.
struct ClusterLabel {
  std::string name, uuid;
  bool operator==(const ClusterLabel&) const = default;
};

struct ClusterIdentity {
  std::string id;       // Empty: release 0.3.0 stored the CIB, and no majority has given it an id since.
  bool counts = false;  // A person has changed the configuration. Until then the cluster is "blank".
  ClusterLabel label;
  bool operator==(const ClusterIdentity&) const = default;

  // A cluster_uuid that only one of the two has makes no difference, because one can be added later.
  bool was_stored_under(const ClusterLabel& configured) const;

  std::string text() const;  // One line that can stand in an XML comment.
  static std::optional<ClusterIdentity> parse(std::string_view text);

  // `set_aside` is Replica::last_set_aside(). It is one node's own, so it is no part of the identity.
  std::string as_comment(std::string_view set_aside = {}) const;
  // Removes the comment from a document that the journal has loaded. None if it has no such comment.
  static std::optional<ClusterIdentity> take_from(Document& stored, std::string* set_aside = nullptr);
  // For a CIB that has none: the name is that of its property cluster-name.
  static ClusterIdentity infer(const Document& document);
};

// Whether the CIB has more than half of these nodes. One that has not was hardly made for their cluster.
bool lists_most_of(const Document& document, const std::set<std::string>& nodes);

}  // namespace systole::cib
