// The key files of the bundles' replicas on this host. Each is mounted into its container, so it is written
// in place: a running replica would never see a file that took its name.
//
// Both functions read the host's key under one lock. So a replica that starts while that key is replaced has
// the new one once renew_replica_keys() has returned.
#pragma once

#include <string>

#include "base/paths.h"
#include "base/result.h"

namespace systole::lrmd {

// `key_path` has the host's key, and `host` is its name as a node. Returns the path of the replica's file.
Result<std::string> write_replica_key(const Paths& paths, const std::string& key_path,
                                      const std::string& host, const std::string& replica);
// The same for each replica that has been started here.
Result<void> renew_replica_keys(const Paths& paths, const std::string& key_path, const std::string& host);

}  // namespace systole::lrmd
