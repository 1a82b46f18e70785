// CibExport: DIRECTORY/cib.xml, a copy of the configuration for backups and for Pacemaker's tools. Calls
// block on the disk; one thread at a time.
//
// The last versions are kept as cib-EPOCH.raw, where `pcs config checkpoint` looks for Pacemaker's. Those
// that Pacemaker has left are neither replaced nor deleted.
//
// A cib.xml that is not one of our recorded exports is kept under another name. If it is Pacemaker's, or
// newer than the journal, it may be the only copy of a configuration, and stays in place until this cluster
// has a resource.
#pragma once

#include <deque>

#include "base/log.h"
#include "base/ports.h"
#include "cib/identity/export_state.h"

namespace systole::controller {

class CibExport {
 public:
  // `found`: what the file was when the daemon started.
  CibExport(Files& files, Logger log, const std::string& directory, cib::ExportState found);

  static std::string marked(std::string_view xml);  // The text of an export of configuration_xml().
  // Whether it has written the file. Errors: those of Files.
  Result<bool> write(std::string_view text, bool has_resources, const cib::ExportRecord& record);
  struct Unknown {
    std::string text;
    bool is_signed = false;
  };
  // The file, if it is not one of the recorded exports. It is read only if it has changed since the last
  // call.
  std::optional<Unknown> look(const cib::ExportRecord& record);
  Result<void> add_checkpoint(std::string_view text, const cib::Version& version);

  static constexpr std::size_t kMostCheckpoints = 100;

 private:
  Result<void> keep(std::string_view suffix);
  void find_checkpoints();

  Files& files_;
  Logger log_;
  std::string directory_, path_;
  std::optional<std::deque<std::string>> checkpoints_;  // Paths, the oldest first.
  std::optional<Files::Status> seen_;                   // At the last look().
  cib::ExportState found_;                              // kUnchanged once it has been written.
};

}  // namespace systole::controller
