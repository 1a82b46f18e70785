// Which releases of Systole the members run, and whether this node's daemon is older than its package. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cib/document.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

struct Releases {
  std::map<std::string, std::vector<std::string>> members;  // The nodes that run each release.
  // The connected remote and guest nodes that run another release than every member, by that release.
  std::map<std::string, std::vector<std::string>> remotes;
  std::string outdated_daemon;  // The release of this node's daemon, if it is older than these tools.

  bool mixed() const { return members.size() > 1; }
  std::string of(const std::string& node) const;  // Empty: it is not a member, or has not joined yet.
  std::string members_text() const;               // "0.2.0 on n1, n3; 0.3.0 on n2"
  std::string outdated_text() const;              // A sentence about outdated_daemon.
};

// `info` is of the running daemon, and null for a saved CIB.
Releases releases_of(const cib::Document& document, const ClusterInfo* info);

}  // namespace systole::cli
