#include "cli/crm/commands/dropped_commands.h"

#include <algorithm>

#include "admin/changes/dropped.h"
#include "admin/edit/agent_state.h"
#include "admin/language/xml.h"
#include "cib/document/author.h"
#include "cli/crm/commands/move.h"
#include "cli/crm/commit.h"
#include "cli/tool/output.h"

namespace systole::crm {
namespace {

using DroppedChanges = std::vector<cli::DroppedChange>;

std::string dropped_title(const cli::DroppedChange& change) {
  return cli::printable(
      fmt::format("{} ({} by {}: {})", change.id, change.version, change.author, change.summary));
}

// The changes that `names` gives by id or version; all if it is empty.
Result<DroppedChanges> select_dropped(Shell& shell, const Words& names) {
  auto session = shell.session();
  if (!session) return fail(session.error());
  auto changes = (*session)->dropped_changes({});
  if (!changes) return changes;
  if (changes->empty() && names.empty()) shell.info("No dropped changes");
  if (names.empty()) return changes;
  const auto is_named = [](const cli::DroppedChange& change, const std::string& name) {
    return change.id == name || change.version == name;
  };
  for (const std::string& name : names)
    if (std::ranges::none_of(*changes, [&](const auto& change) { return is_named(change, name); }))
      return fail(Errc::kNotFound, "There is no dropped change {}; `crm history dropped` lists them", name);
  std::erase_if(*changes, [&](const cli::DroppedChange& change) {
    return std::ranges::none_of(names, [&](const std::string& name) { return is_named(change, name); });
  });
  return changes;
}

bool close_dropped(Shell& shell, const DroppedChanges& changes, std::string_view verb) {
  std::vector<std::string> ids;
  for (const cli::DroppedChange& change : changes) ids.push_back(change.id);
  auto session = shell.session();
  if (!session) return shell.error(session.error());
  if (const auto closed = (*session)->dropped_changes(ids); !closed) return shell.error(closed.error());
  for (const cli::DroppedChange& change : changes)
    shell.info(fmt::format("{} {}", verb, dropped_title(change)));
  return true;
}

bool has_agent_state(const cli::DroppedChange& change, const cib::Document& live) {
  if (!cib::Author::parse(change.author).agent.empty()) return true;
  const auto before = cib::Document::parse(change.before), after = cib::Document::parse(change.after);
  return before && after &&
         !differing_agent_state(Configuration(live.root()), Configuration(before->root()),
                                Configuration(after->root()))
              .empty();
}

}  // namespace

Result<std::string> dropped_patch(const cli::DroppedChange& change) {
  const auto before = cib::Document::parse(change.before), after = cib::Document::parse(change.after);
  if (!before || !after) return fail(before ? after.error() : before.error());
  return cib::diff(*before, *after, false);
}

bool run_dropped(Shell& shell, const Invocation& call) {
  const auto changes = select_dropped(shell, call.args);
  if (!changes) return shell.error(changes.error());
  for (const cli::DroppedChange& change : *changes) {
    shell.out(fmt::format("{} {:<10} {} {}  {}\n", cli::printable(change.id), change.version,
                          utc_text(WallTime(Seconds(change.when))), cli::printable(change.author),
                          cli::printable(change.summary)));
    if (call.args.empty()) continue;
    const auto patch = dropped_patch(change);
    if (!patch) return shell.error(patch.error());
    shell.out(*patch + '\n');
  }
  return true;
}

// In one commit, so that the cluster does not act on intermediate states.
bool run_reapply(Shell& shell, const Invocation& call) {
  const auto changes = select_dropped(shell, call.args);
  if (!changes) return shell.error(changes.error());
  if (changes->empty()) return true;
  const auto live = shell.fresh_document();
  if (!live) return shell.error(live.error());
  WorkingCopy copy{live->clone(), live->clone()};
  DroppedChanges merged;
  for (const cli::DroppedChange& change : *changes) {
    if (call.args.empty() && has_agent_state(change, *live)) {
      shell.error(fmt::format(
          "Change {} is an agent's state, which may be out of date. It is reapplied only if you name it",
          dropped_title(change)));
      continue;
    }
    const auto conflicts = merge_dropped(change, copy.mine);
    if (conflicts.empty()) merged.push_back(change);
    for (const std::string& conflict : conflicts)
      shell.error(fmt::format("Change {} conflicts with the current configuration: {}", dropped_title(change),
                              cli::printable(conflict)));
  }
  if (copy.changed() && !commit_copy(shell, copy, shell.options().force, false)) return false;
  if (!close_dropped(shell, merged, "Reapplied") || !shell.settle()) return false;
  if (merged.size() == changes->size()) return true;
  return shell.error(
      fmt::format("{} of {} changes were not applied. Review each with `crm history dropped ID`, make it by "
                  "hand if it is "
                  "still wanted, then run `crm history dismiss ID`",
                  changes->size() - merged.size(), changes->size()));
}

bool run_dismiss(Shell& shell, const Invocation& call) {
  const auto changes = select_dropped(shell, call.args);
  if (!changes) return shell.error(changes.error());
  return close_dropped(shell, *changes, "Dismissed");
}

}  // namespace systole::crm
