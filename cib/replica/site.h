// Site: what a replica must know of its node's corosync.conf and files to tell whose CIB it has.
#pragma once

#include <set>
#include <string>

#include "cib/identity/identity.h"

namespace systole::cib {

struct Site {
  ClusterLabel label;
  std::set<std::string> nodes;  // The names of the configured nodes.
  std::string state_directory;  // For configurations that are set aside. Empty: only the journal keeps them.
  std::string export_path;      // Of cib.xml. Empty: there is none.
  std::set<std::string> unnamed_ids = {};  // Of the configured nodes that corosync.conf does not name.
};

}  // namespace systole::cib
