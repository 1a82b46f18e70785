#include "cli/crm/commands/undo.h"

#include <algorithm>
#include <set>

#include "admin/changes/history.h"
#include "admin/operations/roll/roll_record.h"
#include "cib/document/author.h"
#include "cib/journal/notes.h"
#include "cli/crm/commands/move.h"
#include "cli/crm/commit.h"
#include "report/format/output.h"

namespace systole::crm {

bool run_undo(Shell& shell, const Invocation& call) {
  Words versions = call.args;
  const bool dry_run = std::erase(versions, "--dry-run") > 0;
  if (versions.size() > 1 || (!versions.empty() && !cib::parse_version(versions[0])))
    return shell.usage(call);
  if (shell.changed())
    return shell.error(
        "undo takes back a committed change; `commit` your changes first, or drop them with `refresh`");
  auto change = shell.fresh_document().and_then([&](cib::Document live) {
    return prepare(shell, std::move(live), Undo{versions.empty() ? "" : versions[0], shell.options().force});
  });
  if (!change) return shell.error(change.error());
  shell.tell_outcome(change->notes);
  if (!shell.report(change->notes)) return false;
  WorkingCopy& copy = change->copy;
  if (dry_run) {
    const bool possible = rehearse_commit(shell, copy, shell.options().force, false);
    shell.info("Dry run: nothing was undone");
    return possible;
  }
  show_preview(shell, copy);
  if (shell.interactive && !shell.ask("Undo it")) return false;
  shell.forget_working();
  return commit_copy(shell, copy, shell.options().force, false) && shell.settle();
}

Words undoable_versions(Shell& shell) {
  constexpr unsigned kOffered = 20;
  Words versions;
  const auto history =
      shell.session().and_then([](cli::Session* session) { return read_history(*session, kOffered); });
  if (!history) return versions;
  for (const cli::JournalVersion& entry : history->entries)
    if (const auto author = cib::Author::parse(entry.author); !entry.patch.empty() && !entry.lost &&
                                                              !author.is_cluster() && author.agent.empty() &&
                                                              !roll::is_author(author))
      versions.push_back(entry.version);
  return versions;
}

}  // namespace systole::crm
