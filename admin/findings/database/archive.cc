#include "admin/findings/database/archive.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "base/shell_quoted.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

class ArchiveJudge {
 public:
  explicit ArchiveJudge(const pengine::ReplicatedDatabase& database)
      : database_(database), id_(database.id) {}

  Findings run() {
    const Copy* primary = database_.find(database_.primary);
    const Report told = primary != nullptr ? primary->report.value_or(Report()) : Report();
    if (!told.checks.archive_error.empty())
      add(fmt::format("{} on {} does not archive its WAL ({})", id_, database_.primary,
                      told.checks.archive_error),
          fmt::format(
              "correct archive_command or the archive. PostgreSQL tries again by itself, and pg_wal grows "
              "meanwhile. On {}, SELECT * FROM pg_stat_archiver shows the progress",
              database_.primary));
    auto owed = told.owed;
    for (const Copy& copy : database_.copies) {
      if (!copy.report || copy.report->backlog.files == 0) continue;
      const auto debt = owed.extract(copy.node);
      judge_backlog(copy.node, copy.report->backlog, debt ? debt.mapped() : "");
    }
    for (const auto& [node, segments] : owed) judge_debt(node, segments);
    for (const auto& [node, segments] : told.holes)
      add(fmt::format(
              "the WAL archive of {} has a hole: {}, which {} wrote as the primary, may be missing for "
              "good. Earlier backups cannot be recovered beyond that",
              id_, segments, node),
          "take a new base backup, and then dismiss this: " + dismissal(), Finding::Kind::kUpkeep);
    if (!told.gaps.empty()) judge_gaps(told);
    return std::move(findings_);
  }

 private:
  using Copy = pengine::DatabaseCopy;
  using Report = cib::replication::Report;

  // `segments` is empty unless the primary waits for them.
  void judge_backlog(const std::string& node, const cib::replication::Backlog& backlog,
                     const std::string& segments) {
    std::string text =
        fmt::format("{} on {} has yet to archive {} WAL {} from its time as the primary, beginning with {}",
                    id_, node, backlog.files, backlog.files == 1 ? "file" : "files", backlog.first);
    if (!backlog.error.empty()) text += fmt::format(" ({})", backlog.error);
    if (!segments.empty()) text += fmt::format(". The archive may lack {}", segments);
    add(text, backlog.error.empty()
                  ? fmt::format("wait: the agent archives them from {}", backlog.directory)
                  : fmt::format("correct archive_command on {} or the archive, and the agent tries again by "
                                "itself. Or copy the files from {} into the archive, and delete them there",
                                node, backlog.directory));
  }

  void judge_debt(const std::string& node, const std::string& segments) {
    const Copy* copy = database_.find(node);
    const std::string step =
        copy == nullptr || !copy->online ? fmt::format("bring {} back, and its agent archives them", node)
        : copy->runs ? fmt::format("wait: the agent on {} archives them", node)
                     : fmt::format("let {} run on {}, and its agent archives them", id_, node);
    add(fmt::format("the WAL archive of {} may lack {}, which {} wrote as the primary", id_, segments, node),
        copy != nullptr && copy->online
            ? step
            : fmt::format(
                  "{}. If its data is gone for good, take a new base backup, and then dismiss this: {}", step,
                  dismissal()));
  }

  void judge_gaps(const Report& told) {
    constexpr std::size_t kMostNamed = 5;
    const std::size_t more = told.gaps.size() - std::min(told.gaps.size(), kMostNamed);
    add(fmt::format(
            "the WAL archive of {} may lack {:08X}.history{}. A restore of an earlier backup would then end "
            "without an error before it reaches timeline {}, and lack what is written now",
            id_, fmt::join(told.gaps | std::views::take(kMostNamed), ".history, "),
            more == 0 ? "" : fmt::format(" and {} more", more), told.position.timeline),
        fmt::format(
            "if this lasts, set restore_command in postgresql.conf on {}, so that the agent can look into "
            "the archive. Or take a new base backup, and then dismiss this: {}",
            database_.primary, dismissal()));
  }

  std::string dismissal() const {
    return fmt::format("crm node status-attr {} set {} true", shell_quoted(database_.primary),
                       shell_quoted(cib::replication::dismissal_attribute(id_)));
  }

  // Findings of the kind kArchive can end without a person.
  void add(const std::string& text, const std::string& remedy, Finding::Kind kind = Finding::Kind::kArchive) {
    findings_.push_back({Finding::Grade::kWrong, "resource", printable(text), printable(remedy), kind, id_});
  }

  const pengine::ReplicatedDatabase& database_;
  const std::string& id_;
  Findings findings_;
};

}  // namespace

Findings archive_findings(const pengine::ReplicatedDatabase& database) {
  return ArchiveJudge(database).run();
}

}  // namespace systole::cli
