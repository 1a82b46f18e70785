#include "cli/crm/commands/dropped_commands.h"

#include <algorithm>

#include "admin/changes/dropped.h"
#include "admin/edit/agent_state.h"
#include "admin/edit/redactor.h"
#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "admin/session/notices.h"
#include "cib/document/author.h"
#include "cli/crm/commands/configure_files.h"
#include "cli/crm/commands/explain_time.h"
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

struct Dropped {
  DroppedChanges changes;
  std::vector<cib::Notice> notices;
};

// The changes that `names` gives by id or version, and the notices that it gives by id; all if it is empty.
Result<Dropped> select_dropped(Shell& shell, const Words& names) {
  auto session = shell.session();
  if (!session) return fail(session.error());
  auto changes = (*session)->dropped_changes({});
  if (!changes) return fail(changes.error());
  Dropped all{std::move(*changes), cli::read_notices(**session).value_or(std::vector<cib::Notice>())};
  if (all.changes.empty() && all.notices.empty() && names.empty()) shell.info("No dropped changes");
  if (names.empty()) return all;
  const auto is_named = [](const cli::DroppedChange& change, const std::string& name) {
    return change.id == name || change.version == name;
  };
  for (const std::string& name : names)
    if (std::ranges::none_of(all.changes, [&](const auto& change) { return is_named(change, name); }) &&
        std::ranges::count(all.notices, name, &cib::Notice::id) == 0)
      return fail(Errc::kNotFound, "There is no dropped change {}; `crm history dropped` lists them", name);
  std::erase_if(all.changes, [&](const cli::DroppedChange& change) {
    return std::ranges::none_of(names, [&](const std::string& name) { return is_named(change, name); });
  });
  std::erase_if(all.notices,
                [&](const cib::Notice& notice) { return std::ranges::count(names, notice.id) == 0; });
  return all;
}

bool close_dropped(Shell& shell, const Dropped& dropped, std::string_view verb) {
  std::vector<std::string> ids;
  for (const cli::DroppedChange& change : dropped.changes) ids.push_back(change.id);
  for (const cib::Notice& notice : dropped.notices) ids.push_back(notice.id);
  auto session = shell.session();
  if (!session) return shell.error(session.error());
  if (const auto closed = (*session)->dropped_changes(ids); !closed) return shell.error(closed.error());
  for (const cli::DroppedChange& change : dropped.changes)
    shell.info(fmt::format("{} {}", verb, dropped_title(change)));
  for (const cib::Notice& notice : dropped.notices)
    shell.info(cli::printable(fmt::format("{} {} ({})", verb, notice.id, notice.sentence())));
  return true;
}

// The file is read by this program, so it must run on the node that has it.
bool bring_back(Shell& shell, const cib::Notice& notice) {
  if (notice.path.empty())
    return shell.error(cli::printable(fmt::format("{} has no file to load; {}", notice.id, notice.remedy())));
  const auto session = shell.session();
  const auto here = session.and_then([](cli::Session* each) { return each->local_node(); });
  if (!here) return shell.error(here.error());
  if (*here != notice.node)
    return shell.error(cli::printable(
        fmt::format("That configuration is in {} on {}: run this command there", notice.path, notice.node)));
  const auto text = cli::read_file(notice.path);
  if (!text) return shell.error(text.error());
  const auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  if ((*copy)->changed())
    return shell.error("There are changes that are not committed: commit or reset them first");
  const bool loaded = load_replacing(shell, *text, true) &&
                      (!(*copy)->changed() || commit_copy(shell, **copy, shell.options().force, false));
  if (!loaded) (*copy)->mine = (*copy)->base.clone();
  return loaded && close_dropped(shell, {{}, {notice}}, "Brought back") && shell.settle();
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

std::string patch_for_people(Shell& shell, const std::string& patch) {
  const auto tree = cib::parse_xml(patch, cib::kMaxWritten);
  if (!tree) return "(it cannot be shown: " + cli::printable(tree.error().message) + ")";
  Redactor redactor;
  redactor.declare(shell.private_parameters(tree->document_element()));
  if (const auto present = shell.fresh_document())
    redactor.declare(shell.private_parameters(present->section("resources")))
        .redact_tree(present->section("resources"));
  const bool has_secrets = !redactor.redact_tree(tree->document_element()).empty();
  return cli::printable_lines(has_secrets ? cib::to_xml(tree->document_element()) : patch);
}

std::string history_time(Shell& shell, std::int64_t unix_seconds) {
  const WallTime when{Seconds(unix_seconds)};
  return zoned_text(shell.context().console->terminal() ? local_time(when) : LocalTime(when));
}

bool run_dropped(Shell& shell, const Invocation& call) {
  const auto dropped = select_dropped(shell, call.args);
  if (!dropped) return shell.error(dropped.error());
  for (const cib::Notice& notice : dropped->notices)
    shell.out(cli::printable(fmt::format("{} {:<10} {} {}  {}", notice.id, cib::to_string(notice.version),
                                         history_time(shell, epoch_seconds(notice.when)), notice.node,
                                         notice.sentence())) +
              '\n');
  for (const cli::DroppedChange& change : dropped->changes) {
    shell.out(fmt::format("{} {:<10} {} {}  {}\n", cli::printable(change.id), change.version,
                          history_time(shell, change.when), cli::printable(change.author),
                          cli::printable(change.summary)));
    if (call.args.empty()) continue;
    const auto patch = dropped_patch(change);
    if (!patch) return shell.error(patch.error());
    shell.out(patch_for_people(shell, *patch) + '\n');
  }
  return true;
}

// In one commit, so that the cluster does not act on intermediate states.
bool run_reapply(Shell& shell, const Invocation& call) {
  const auto dropped = select_dropped(shell, call.args);
  if (!dropped) return shell.error(dropped.error());
  if (!call.args.empty() && !dropped->notices.empty()) {
    if (call.args.size() == 1) return bring_back(shell, dropped->notices.front());
    return shell.error("A configuration that was set aside replaces the whole configuration: name it alone");
  }
  for (const cib::Notice& notice : dropped->notices)
    if (!notice.path.empty())
      shell.warn(cli::printable(fmt::format(
          "{} is a whole configuration that was set aside. It is brought back only if you name it",
          notice.id)));
  const DroppedChanges& changes = dropped->changes;
  if (changes.empty()) return true;
  const auto live = shell.fresh_document();
  if (!live) return shell.error(live.error());
  WorkingCopy copy{live->clone(), live->clone()};
  DroppedChanges merged;
  for (const cli::DroppedChange& change : changes) {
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
  if (!close_dropped(shell, {merged, {}}, "Reapplied") || !shell.settle()) return false;
  if (merged.size() == changes.size()) return true;
  return shell.error(
      fmt::format("{} of {} changes were not applied. Review each with `crm history dropped ID`, make it by "
                  "hand if it is "
                  "still wanted, then run `crm history dismiss ID`",
                  changes.size() - merged.size(), changes.size()));
}

bool run_dismiss(Shell& shell, const Invocation& call) {
  const auto dropped = select_dropped(shell, call.args);
  if (!dropped) return shell.error(dropped.error());
  return close_dropped(shell, *dropped, "Dismissed");
}

}  // namespace systole::crm
