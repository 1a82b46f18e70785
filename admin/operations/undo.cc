// Takes a committed change back by a new one.
#include "admin/changes/forecast.h"
#include "admin/changes/sides.h"
#include "admin/edit/merge.h"
#include "admin/language/xml.h"
#include "admin/operations/operations.h"
#include "cib/document/author.h"
#include "cib/journal/notes.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

constexpr unsigned kUndoDepth = 1000;  // Journal entries.

struct PastChange {
  cli::JournalVersion entry;
  Sides sides;
};

bool alters_configuration(const Sides& sides) {
  return attr(sides.before.root(), "validate-with") != attr(sides.after.root(), "validate-with") ||
         !same_tree(sides.before.section("configuration"), sides.after.section("configuration"));
}

// An entry without a patch is a whole CIB, which may stand for any number of changes by anybody.
tl::unexpected<Error> not_one_change(const cli::JournalVersion& entry) {
  const auto gap = cib::gap_in_note(entry.note);
  return fail(Errc::kInvalidConfig,
              "Cannot undo {}: this node has it only as a whole CIB ({}), not as one change. {}",
              entry.version, cib::note_for_display(entry.note),
              gap ? "Run undo on " + gap->holders : "`crm history log` lists other versions to name");
}

// The newest change that is neither the cluster's own, nor an undo, nor undone.
Result<PastChange> newest_change(cli::Session& session, const std::vector<cli::JournalVersion>& entries) {
  std::set<std::string> undone;
  for (const cli::JournalVersion& entry : entries) {
    if (!entry.patch.empty()) {
      if (cib::Author::parse(entry.author).is_cluster() || undone.erase(entry.version) > 0) continue;
      if (std::string target = cib::Author::parse(entry.author).undoes; !target.empty()) {
        undone.insert(std::move(target));
        continue;
      }
    } else if (&entry == &entries.back()) {
      break;  // The journal begins with a whole CIB.
    }
    auto sides = sides_of(session, entry.entry);
    if (!sides) return fail(sides.error());
    if (!alters_configuration(*sides)) continue;
    if (entry.patch.empty()) return not_one_change(entry);
    return PastChange{entry, std::move(*sides)};
  }
  return fail(Errc::kNotFound, "This node's journal has no change left to undo");
}

// After a merge several entries may have one version: the newest with a patch is the one in effect.
Result<PastChange> named_change(cli::Session& session, const std::vector<cli::JournalVersion>& entries,
                                const std::string& version) {
  const cli::JournalVersion* found = nullptr;
  for (const cli::JournalVersion& entry : entries)
    if (entry.version == version && (found == nullptr || (found->patch.empty() && !entry.patch.empty())))
      found = &entry;
  if (found == nullptr)
    return fail(
        Errc::kNotFound,
        "Version {} is not among the newest {} entries of this node's journal; `crm history log` lists them",
        version, kUndoDepth);
  auto sides = sides_of(session, found->entry);
  if (!sides) return fail(sides.error());
  if (found->patch.empty()) return not_one_change(*found);
  return PastChange{*found, std::move(*sides)};
}

// A three-way merge with the sides exchanged, so later changes stay and those in the way are conflicts.
Result<cib::Document> reverted(const PastChange& change, const cib::Document& live) {
  const auto& [before, after] = change.sides;
  cib::Document result = live.clone();
  std::set<std::string> disputed;
  for (Conflict& conflict : merge_configuration(
           after.section("configuration"), before.section("configuration"), result.section("configuration")))
    disputed.insert(std::move(conflict.object));
  const auto schema = [](const cib::Document& document) { return attr(document.root(), "validate-with"); };
  if (schema(before) != schema(after)) {
    if (schema(live) != schema(after) && schema(live) != schema(before)) disputed.insert("validate-with");
    set_attr(result.root(), "validate-with", schema(before));
  }
  if (disputed.empty()) return result;
  return fail(
      Errc::kConflict,
      "Cannot undo {}: a later change has altered the same part of {}. Undo that one first, or edit by hand",
      change.entry.version, fmt::join(disputed, ", "));
}

}  // namespace

Result<void> add(Workspace& workspace, const Undo& request, Change& change) {
  const auto session = workspace.session();
  if (!session) return fail(session.error());
  const auto entries = (*session)->history(kUndoDepth);
  if (!entries) return fail(entries.error());
  const auto past = request.version.empty() ? newest_change(**session, *entries)
                                            : named_change(**session, *entries, request.version);
  if (!past) return fail(past.error());
  auto result = reverted(*past, change.copy.mine);
  if (!result) return fail(result.error());
  const cli::JournalVersion& entry = past->entry;
  change.copy.mine = std::move(*result);
  change.copy.remark = cib::undo_remark(entry.version);
  if (!change.copy.changed())
    return fail(Errc::kNotFound, "Nothing of {} is in effect, so there is nothing to undo", entry.version);
  change.tell(cli::printable(fmt::format("Undo of {}, made by {} at {}", entry.version, entry.author,
                                         utc_text(WallTime(Seconds(entry.when))))));
  return {};
}

}  // namespace systole::crm
