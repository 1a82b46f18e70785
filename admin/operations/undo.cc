// Takes a committed change back by a new one.
#include "admin/changes/forecast.h"
#include "admin/changes/history.h"
#include "admin/changes/sides.h"
#include "admin/edit/merge.h"
#include "admin/language/xml.h"
#include "admin/operations/operations.h"
#include "admin/operations/roll/roll_record.h"
#include "cib/agents/parts.h"
#include "cib/document/author.h"
#include "cib/journal/notes.h"
#include "cib/tree/marks.h"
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
std::unexpected<Error> not_one_change(const cli::JournalVersion& entry) {
  return fail(
      Errc::kInvalidConfig,
      "Cannot undo {}: this node has it only as a whole CIB ({}), not as one change. `crm history log` "
      "lists other versions to name",
      entry.version, entry_note(entry));
}

// Gives both sides the agents' present state, which is then no part of the change. Returns what that took
// out.
Result<AgentsParts> leave_out_agent_state(Sides& sides, const cib::Document& live) {
  const Configuration present(live.root()), before(sides.before.root()), after(sides.after.root());
  AgentsParts changed = differing_agent_state(present, before, after);
  auto kept =
      keep_agent_state(present, after).and_then([&](auto&&) { return keep_agent_state(present, before); });
  if (!kept) return kept;
  for (AgentsPart& each : changed)
    for (const AgentsPart& other : *kept)
      if (other.part.key() == each.part.key() && !other.is_lost()) each = other;
  return changed;
}

// Adds what `result` has no room for. The sides cannot tell that, because later changes stay.
Result<void> add_losses(const cib::Document& live, const cib::Document& result, AgentsParts& parts) {
  const cib::Document trial = result.clone();
  return keep_agent_state(Configuration(live.root()), Configuration(trial.root()))
      .transform([&](const AgentsParts& found) {
        for (const AgentsPart& each : found) {
          if (!each.is_lost()) continue;
          std::erase_if(parts, [&](const AgentsPart& other) { return other.part.key() == each.part.key(); });
          parts.push_back(each);
        }
      });
}

// The newest change that is neither the cluster's own, nor an agent's, nor a roll's, nor an undo, nor undone,
// nor lost at a merge, nor `skipped`.
Result<PastChange> newest_change(cli::Session& session, const std::vector<cli::JournalVersion>& entries,
                                 const std::function<bool(Sides&)>& skipped = {}) {
  std::set<std::string> undone;
  for (const cli::JournalVersion& entry : entries) {
    if (entry.lost) continue;
    if (!entry.patch.empty()) {
      cib::Author author = cib::Author::parse(entry.author);
      if (author.is_cluster() || !author.agent.empty() || roll::is_author(author) ||
          undone.erase(entry.version) > 0)
        continue;
      if (!author.undoes.empty()) {
        undone.insert(std::move(author.undoes));
        continue;
      }
    } else if (entry.entry == 0 && !entry.note.empty() && &entry != &entries.back()) {
      return not_one_change(entry);  // It stands for changes that this node's disk has refused.
    } else if (&entry == &entries.back()) {
      break;  // The journal begins with a whole CIB.
    }
    auto sides = sides_of(session, entry.entry, entry.node);
    if (!sides) return fail(sides.error());
    if (!alters_configuration(*sides) || (skipped && skipped(*sides))) continue;
    if (entry.patch.empty()) return not_one_change(entry);
    return PastChange{entry, std::move(*sides)};
  }
  return fail(Errc::kNotFound, "This node's journal has no change left to undo");
}

// It may have been a person's repair, or the write of an agent whose tool did not say so. To go on to the
// change before it would be wrong in the first case, so the administrator has to name that one.
std::unexpected<Error> only_agent_state(cli::Session& session,
                                        const std::vector<cli::JournalVersion>& entries,
                                        const cli::JournalVersion& entry, const AgentsParts& parts,
                                        const cib::Document& live) {
  const auto other = newest_change(session, entries, [&](Sides& sides) {
    return leave_out_agent_state(sides, live) && !alters_configuration(sides);
  });
  const std::string what = parts.empty()
                               ? "the record of agents' state"
                               : fmt::format("the {}, which {} writes", parts.front().part.description(),
                                             cib::agent_text(parts.front().agent));
  return fail(
      Errc::kInvalidConfig,
      "Cannot undo {}, made by {}: it changed {}. Undo never puts an agent's state back; set or delete "
      "that by itself{}",
      entry.version, cli::printable(entry.author), cli::printable(what),
      other ? ". To undo the newest other change: crm configure undo " + other->entry.version : "");
}

// After a merge several entries may have one version: the newest with a patch is the one in effect.
Result<PastChange> named_change(cli::Session& session, const History& history, const std::string& version) {
  if (const auto missing = history.absence_of(version))
    return fail(Errc::kNotFound, "Cannot undo {}. {}", version, *missing);
  const cli::JournalVersion* found = nullptr;
  for (const cli::JournalVersion& entry : history.entries)
    if (entry.version == version && (found == nullptr || (found->patch.empty() && !entry.patch.empty())))
      found = &entry;
  if (found == nullptr)
    return fail(Errc::kNotFound,
                "Version {} is not among the newest {} entries of the history; `crm history log` lists them",
                version, kUndoDepth);
  auto sides = sides_of(session, found->entry, found->node);
  if (!sides) return fail(sides.error());
  if (found->patch.empty()) return not_one_change(*found);
  if (roll::is_author(cib::Author::parse(found->author)))
    return fail(Errc::kInvalidConfig, "Cannot undo {}: it is a step of a roll, which ends its own standbys",
                version);
  return PastChange{*found, std::move(*sides)};
}

// A move that comes back is a new one. With its old note of a promotion, the DC would end it at once.
void renew_moves(const cib::Document& live, const cib::Document& result) {
  for (const pugi::xml_node move : result.section("constraints").children("rsc_location")) {
    if (!cib::tree::has_mark(move, cib::tree::Mark::kPromoted) ||
        same_tree(move, cib::counterpart(live.section("constraints"), move)))
      continue;
    cib::tree::remove_marks(move);
    cib::tree::add_mark(move);
  }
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
  renew_moves(live, result);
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
  const auto history = read_history(**session, kUndoDepth);
  if (!history) return fail(history.error());
  auto past = request.version.empty() ? newest_change(**session, history->entries)
                                      : named_change(**session, *history, request.version);
  if (!past) return fail(past.error());
  const cli::JournalVersion& entry = past->entry;
  const bool altered = alters_configuration(past->sides);
  auto agent_state = leave_out_agent_state(past->sides, change.copy.mine);
  if (!agent_state) return fail(agent_state.error());
  if (altered && !alters_configuration(past->sides))
    return only_agent_state(**session, history->entries, entry, *agent_state, change.copy.mine);
  auto result = reverted(*past, change.copy.mine);
  if (!result) return fail(result.error());
  if (auto added = add_losses(change.copy.mine, *result, *agent_state); !added) return added;
  change.copy.mine = std::move(*result);
  change.copy.remark = cib::undo_remark(entry.version);
  if (!change.copy.changed())
    return fail(Errc::kNotFound, "Nothing of {} is in effect, so there is nothing to undo", entry.version);
  change.tell(cli::printable(fmt::format("Undo of {}, made by {} at {}", entry.version, entry.author,
                                         utc_text(WallTime(Seconds(entry.when))))));
  for (const AgentsPart& part : *agent_state) change.tell(part, request.may_lose_agent_state);
  return {};
}

}  // namespace systole::crm
