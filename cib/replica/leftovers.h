// Leftovers: the configurations on this node's disk that are not the cluster's. It examines cib.xml at the
// start, offers a replaced one to the merge, and keeps what the cluster does not use in a file of its own,
// with a notice.
#pragma once

#include "base/log.h"
#include "base/ports.h"
#include "cib/identity/export_state.h"
#include "cib/identity/notice.h"
#include "cib/merge/statement.h"
#include "cib/ops/ops.h"
#include "cib/replica/site.h"

namespace systole::cib {

class Leftovers {
 public:
  using Notify = std::function<void(const Notice&)>;
  Leftovers(Ports ports, Logger log, std::string node_name, const Site& site, Notify notify);

  void examine(ExportRecord record, const Document& journaled);
  ExportState export_state() const { return found_.state; }  // As examine() found it.
  const ExportRecord& export_record() const { return record_; }

  std::optional<Stamp> offer() const;  // The replaced cib.xml, until it is loaded or set aside.
  // The operation that loads it over `present`. The agents' state is kept, unless the file
  // is an edit of that very version.
  Op loading(const Document& present) const;
  // Whether the cluster's configuration has changed since this node's start found the file.
  bool is_overtaken(const Document& present) const;
  // The file has replaced `former`. If that was the newer one, it is set aside, and health fails.
  void note_load(const Document& former);
  void withdraw_offer() { offered_ = false; }
  // The cluster runs with `present`, so cib.xml will not be loaded any more. `has_started`: this node is one
  // of those that it has started with.
  void settle(const Document& present, const ClusterIdentity& identity, bool has_started);

  void doubt_renaming(const Document& taken, const std::string& former_name);
  // The notice has no path if the file could not be written.
  Notice set_aside(Notice::Kind kind, const Document& document, const std::string& cluster, bool doubtful);

 private:
  void keep_nodes_removed(const Document& present, Document& wanted) const;
  void keep_listed_nodes(const Document& present, Document& wanted) const;
  Notice notice_about(Notice::Kind kind, const Document& document) const;

  Ports ports_;
  Logger log_;
  std::string node_name_;
  const Site& site_;
  Notify notify_;
  ExportRecord record_;
  FoundExport found_;
  bool offered_ = false;
  std::string found_beside_;  // The digest of the journal's configuration when the offered file was found.
};

}  // namespace systole::cib
