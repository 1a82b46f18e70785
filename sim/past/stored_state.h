// StoredState: a copy of what one host's daemon has stored, which is its journal and its state directory.
// corosync.conf and the key are not part of it, because administrators copy those.
#pragma once

#include <map>
#include <string>

#include "sim/cluster/cluster.h"

namespace systole::sim {

struct StoredState {
  Disk journal{.records = cib::Journal::Records{}};
  std::map<std::string, Bytes> files;  // By path.

  static StoredState of(const Cluster::Machine& m);
  // Replaces what the machine has stored. Its daemon does not run.
  void put_on(Cluster& cluster, Cluster::Machine& m) const;

  StoredState without_journal() const { return {.files = files}; }
  // As release 0.3.0 leaves it, which records no cluster with a document or with the quorum state.
  StoredState without_identity() const;
  // As a journal is once it has reached its limit of entries: it begins with a later whole document.
  StoredState without_oldest_entries() const;
};

}  // namespace systole::sim
