// The history level: the versions of the configuration that the cluster's journal keeps.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "admin/changes/change_summary.h"
#include "admin/changes/difference.h"
#include "admin/changes/history.h"
#include "admin/changes/sides.h"
#include "base/text.h"
#include "cib/document/author.h"
#include "cib/journal/notes.h"
#include "cli/crm/commands/dropped_commands.h"
#include "cli/crm/commands/move.h"
#include "cli/crm/shell.h"
#include "cli/crm/support/command_options.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

constexpr unsigned kMost = 10'000;  // Entries that the daemon lists.

std::string log_line(Shell& shell, const cli::JournalVersion& version, pugi::xml_node nodes = {}) {
  std::string line = fmt::format(
      "{:<12} {} {}", version.version,
      version.when == 0 ? "(time not recorded) " : history_time(shell, version.when), version.author);
  for (const std::string& part : {objects_text(patched_objects(version.patch, nodes)), entry_note(version)})
    if (!part.empty()) line += "  " + part;
  return cli::printable(line) + '\n';
}

// The members have the names that the web API's history gives them.
std::string log_json(const std::vector<cli::JournalVersion>& versions, pugi::xml_node nodes) {
  using Json = nlohmann::ordered_json;
  Json list = Json::array();
  for (const cli::JournalVersion& version : versions) {
    const cib::Author author = cib::Author::parse(version.author);
    Words objects;
    for (const PatchedObject& object : patched_objects(version.patch, nodes)) objects.push_back(object.name);
    list.push_back({{"version", version.version},
                    {"entry", version.entry},
                    {"journal", version.node},
                    {"time", version.when == 0 ? Json() : Json(version.when)},
                    {"user", author.user},
                    {"login", author.login},
                    {"author", version.author},
                    {"note", entry_note(version)},
                    {"lost", version.lost},
                    {"objects", objects}});
  }
  return Json{{"versions", std::move(list)}}.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

bool show_patch(Shell& shell, cli::Session& session, const cli::JournalVersion& version) {
  const auto patch =
      version.patch.empty() ? difference_of(session, version.entry, version.node) : version.patch;
  if (!patch) return shell.error(patch.error());
  shell.out(patch->empty() ? "(no change of the configuration)\n" : patch_for_people(shell, *patch) + '\n');
  return true;
}

// A superseded CIB is compared with the one that has replaced it, which is the next entry.
Result<Sides> compared_sides(cli::Session& session, const cli::JournalVersion& version) {
  if (cib::is_superseded_note(version.note)) {
    auto next = sides_of(session, version.entry + 1, version.node);
    if (next) return Sides{std::move(next->after), std::move(next->before)};
    if (next.error().code != Errc::kNotFound) return next;
  }
  return sides_of(session, version.entry, version.node);
}

bool show_definitions(Shell& shell, cli::Session& session, const cli::JournalVersion& version) {
  auto sides = compared_sides(session, version);
  if (!sides) return shell.error(sides.error());
  const WorkingCopy copy{std::move(sides->before), std::move(sides->after)};
  const auto changes = object_changes(copy.base, copy.mine, shell.private_parameters(copy));
  shell.out(changes.empty() ? fmt::format("(no change in any definition; see `crm history diff --xml {}`)\n",
                                          version.version)
                            : cli::printable_lines(difference_text(changes)));
  return true;
}

bool run_log(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(call, {kOutputAs});
  if (!parsed) return shell.error(parsed.error());
  const Words& args = parsed->operands;
  unsigned most = 20;
  if (call.raw.starts_with("show") && !args.empty() && !all_digits(args[0]))
    return shell.error(
        "showing a transition's CIB is not offered: use `CIB_file=FILE crm configure show`, or `crm explain "
        "--at TIME`");
  if (args.size() > 1) return shell.usage(call);
  if (!args.empty()) {
    const std::string& text = args[0];
    most = leading_number<unsigned>(text);
    if (most == 0)
      return shell.error(fmt::format(
          "'{}' is not a number of versions. A node's log is not offered here: use `journalctl -u "
          "systole` on it",
          text));
  }
  auto session = shell.session();
  if (!session) return shell.error(session.error());
  const auto history = read_history(**session, std::min(most, kMost));
  if (!history) return shell.error(history.error());
  if (!history->warning.empty()) shell.warn(history->warning);
  // Where ACLs hide the nodes, those keep their ids.
  const auto nodes = (*session)->cib({.section = "nodes"}).and_then([](const std::string& xml) {
    return cib::parse_xml(xml);
  });
  const pugi::xml_node section = nodes ? nodes->document_element() : pugi::xml_node();
  if (wants_json(*parsed))
    shell.out(log_json(history->entries, section));
  else
    for (const auto& version : history->entries) shell.out(log_line(shell, version, section));
  return true;
}

bool run_diff(Shell& shell, const Invocation& call) {
  Words args = call.args;
  const auto show_entry = std::erase(args, "--xml") > 0 ? show_patch : show_definitions;
  if (args.size() > 1)
    return shell.error(
        "comparing two transitions is not offered: use `crm_diff -o FILE -n FILE`, or `history diff "
        "VERSION`");
  if (args.size() != 1) return shell.usage(call);
  auto session = shell.session();
  if (!session) return shell.error(session.error());
  const std::string& wanted = args[0];
  const auto is_wanted = [&](const cli::JournalVersion& version) { return version.version == wanted; };
  auto history = read_history(**session, kMost / 10);
  if (history && history->entries.size() == kMost / 10 && std::ranges::none_of(history->entries, is_wanted))
    history = read_history(**session, kMost);
  if (!history) return shell.error(history.error());
  // After a merge several entries may have one number.
  const auto matches = std::ranges::count_if(history->entries, is_wanted);
  bool shown = true;
  for (const auto& version : history->entries) {
    if (!is_wanted(version)) continue;
    if (matches > 1 || version.patch.empty() || version.lost) shell.out("# " + log_line(shell, version));
    shown = show_entry(shell, **session, version) && shown;
  }
  const auto absence = history->absence_of(wanted);
  if (absence && matches == 0) return shell.error(*absence);
  if (absence) shell.warn(*absence);
  if (matches > 0) return shown;
  if (history->entries.size() >= kMost)
    return shell.error(
        fmt::format("Version {} is not among the newest {} entries of the journal", wanted, kMost));
  return shell.error(fmt::format("version {} is not in the journal; `history log` lists them", wanted));
}

constexpr Command kCommands[] = {
    {.name = "log",
     .usage = "[<how many>] [--output-as=text|json]",
     .brief = "versions of the configuration: who, when, what",
     .help = "Newest first, each with its author, its command and the objects that it changed.",
     .run = run_log,
     .other_names = "latest,show"},
    {.name = "diff",
     .usage = "[--xml] <version>",
     .brief = "what a version changed",
     .help = "Shows the definitions that differ, or with --xml the patch. Passwords are hidden in both.\n"
             "After a merge several entries may have the same version; all are shown. A superseded CIB is\n"
             "shown as its difference from the one that replaced it.\n"
             "  diff 0.12.0",
     .run = run_diff},
    {.name = "dropped",
     .usage = "[<id>|<version> ...]",
     .brief = "changes that were lost when partitions merged",
     .help =
         "Lists them, and the configurations that nodes have set aside. With arguments, also shows those\n"
         "changes as patches.",
     .run = run_dropped},
    {.name = "reapply",
     .usage = "[<id>|<version> ...]",
     .brief = "apply dropped changes again",
     .help =
         "Applies all dropped changes, or those given, in one commit. A change that conflicts with a newer\n"
         "one is reported and stays in the list; the newer one is never overwritten. The id of a "
         "configuration\n"
         "that a node has set aside, given on that node, replaces the whole configuration with it.",
     .run = run_reapply},
    {.name = "dismiss",
     .usage = "[<id>|<version> ...]",
     .brief = "discard dropped changes",
     .help =
         "Removes all dropped changes, or those given, from the list on every node without applying them.\n"
         "A configuration that was set aside leaves the list too, and its file stays.",
     .run = run_dismiss},
};

constexpr Level kLevel = {
    .name = "history",
    .brief = "who changed the configuration, and when",
    .help =
        "Each node keeps the changes of the configuration with author, time and patch. For those\n"
        "that were made while it was away, it asks the other members.",
    .commands = kCommands};

}  // namespace

const Level& history_level() { return kLevel; }

}  // namespace systole::crm
