// CibExport: DIRECTORY/cib.xml, a copy of the configuration for backups and for Pacemaker's tools. The
// journal is the CIB's storage; this file is never loaded. Calls block on the disk; one thread at a time.
//
// The last versions are kept as cib-EPOCH.raw, where `pcs config checkpoint` looks for Pacemaker's. Those
// that Pacemaker has left are neither replaced nor deleted.
//
// A cib.xml that is Pacemaker's, or newer than the journal, may be the only copy of a configuration. It stays
// in place until this cluster has a resource, and is then kept under another name.
#pragma once

#include <deque>

#include "base/log.h"
#include "base/ports.h"
#include "cib/document.h"

namespace systole::controller {

class CibExport {
 public:
  CibExport(Files& files, Logger log, const std::string& directory);

  // Looks at the file that is there. `loaded` is the version that the journal had.
  void start(const cib::Version& loaded);
  // `xml` is from configuration_xml(). Errors: those of Files.
  Result<void> write(std::string_view xml, bool has_resources);
  Result<void> add_checkpoint(std::string_view xml, const cib::Version& version);

  static constexpr std::size_t kMostCheckpoints = 100;

 private:
  Result<void> keep(std::string_view suffix);
  void find_checkpoints();

  Files& files_;
  Logger log_;
  std::string directory_, path_;
  std::deque<std::string> checkpoints_;  // Paths, the oldest first.
  bool newer_than_journal_ = false;
};

}  // namespace systole::controller
