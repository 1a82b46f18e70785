#include "admin/findings/dropped_changes.h"

#include "report/format/output.h"

namespace systole::cli {

std::vector<Finding> dropped_change_findings(const std::vector<DroppedChange>& changes) {
  constexpr std::size_t kNamed = 20;
  std::vector<Finding> findings;
  const auto add = [&](const std::string& id, const std::string& text, std::vector<Fix> fixes = {}) {
    findings.push_back({Finding::Grade::kWrong, "changes", printable(text), "", Finding::Kind::kDroppedChange,
                        id, std::move(fixes)});
  };
  for (std::size_t i = 0; i < std::min(changes.size(), kNamed); ++i)
    add(changes[i].id,
        fmt::format("change {} by {} was dropped when partitions merged: {}", changes[i].version,
                    changes[i].author, changes[i].summary),
        {{Fix::Kind::kReapply, changes[i].id}, {Fix::Kind::kDismiss, changes[i].id}});
  if (changes.size() > kNamed) add("", fmt::format("{} more changes were dropped", changes.size() - kNamed));
  if (!findings.empty())
    findings.back().remedy =
        "apply again: crm history reapply; list: crm history dropped; discard: crm history dismiss";
  return findings;
}

std::vector<Finding> notice_findings(const std::vector<cib::Notice>& notices, const cib::Document* document) {
  std::vector<Finding> findings;
  for (const cib::Notice& notice : notices) {
    // The rules of the merge know nothing of sizes, but a larger configuration may well be the real one.
    const bool is_larger =
        (notice.kind == cib::Notice::Kind::kOtherCluster ||
         notice.kind == cib::Notice::Kind::kFileNotLoaded) &&
        document != nullptr &&
        notice.resources > document->section("resources").select_nodes(".//primitive").size();
    findings.push_back({notice.doubtful || is_larger ? Finding::Grade::kWrong : Finding::Grade::kNote,
                        "changes", printable(notice.sentence()), printable(notice.remedy()),
                        Finding::Kind::kSetAside, notice.id});
  }
  return findings;
}

}  // namespace systole::cli
