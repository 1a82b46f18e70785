// What has happened to cib.xml while the daemon was down. Other tools take that file for the cluster's
// memory: they delete it to start over, and replace it to restore a backup. Pure.
#pragma once

#include <optional>
#include <string>

#include "cib/document.h"

namespace systole::cib {

inline constexpr std::string_view kExportMark = "<!-- systole-cib-export 1:";  // How our exports begin.

// The journal's record of the exports. It is stored before and after each one, so the file is one of the two
// whenever the daemon ends.
struct ExportRecord {
  static constexpr const char* kKey = "export";

  std::string on_disk, being_written;  // From digest_of(). Empty: there is none.

  static std::string digest_of(std::string_view content);
  bool knows(std::string_view content) const;
  std::string text() const;
  static ExportRecord parse(std::string_view text);  // Empty unless it is what text() wrote.
};

enum class ExportState : std::uint8_t {
  kUnchanged,           // Also if the daemon has never written one, and there is none.
  kGone,                // The daemon had written one.
  kTorn,                // It is no CIB.
  kPacemakers,          // Only `crm import pacemaker` loads it.
  kNewerThanJournal,    // It is our own export, and the journal that recorded it is lost.
  kNoNewerThanJournal,  // It is an unrecorded export, as of release 0.3.0: outdated, restored or edited.
  kReplaced,            // Or edited.
};

struct FoundExport {
  ExportState state = ExportState::kUnchanged;
  std::optional<Document> document = {};  // With kNewerThanJournal and kReplaced.
  std::string digest = {};                // Likewise.
};

// `content` is none if the file is absent. `is_signed`: cib.xml.sig is beside it. `journaled` is the CIB that
// the journal has.
FoundExport examine_export(const std::optional<std::string>& content, bool is_signed,
                           const ExportRecord& record, const Document& journaled);

bool have_same_configuration(const Document& a, const Document& b);
// The configuration and version of `own`, with all that `other` says of the running cluster.
Document with_status_of(const Document& own, const Document& other);

}  // namespace systole::cib
