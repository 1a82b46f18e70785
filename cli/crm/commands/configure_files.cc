#include "cli/crm/commands/configure_files.h"

#include <unistd.h>

#include <algorithm>

#include "admin/edit/follow.h"
#include "admin/edit/select.h"
#include "admin/language/attributes.h"
#include "admin/language/text.h"
#include "admin/language/xml.h"
#include "admin/operations/definitions.h"
#include "admin/session/host.h"
#include "cli/crm/commands/configure_commands.h"
#include "cli/crm/support/scratch.h"

namespace systole::crm {
namespace {

using std::string_view;

bool put_text(Shell& shell, string_view text, bool xml, Configuration::Put how,
              const std::vector<std::string>* only, Definitions::From from = Definitions::From::kEditor) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  const Configuration current((*copy)->mine.root());
  const bool updates = how == Configuration::Put::kUpdate;
  // An agent that loads a file sets its own state.
  const bool loads = from == Definitions::From::kFile, restores = loads && !cli::run_by_agent();
  if (loads && !restores)
    shell.warn(
        "This load counts as an agent's, so it replaces agents' state too. A person should run it from a "
        "login without OCF_RESOURCE_INSTANCE, CRM_alert_kind and DRBD_RESOURCE");
  const bool force = shell.options().force;
  return edit_working(shell, PutObjects{read_objects(text, xml, updates ? &current : nullptr), how,
                                        only == nullptr ? Words() : *only, from, force, restores, force});
}

// It may have been the work of an hour.
bool keep_text(Shell& shell, const std::string& text) {
  const std::string folder = shell.context().variable("TMPDIR");
  const std::string file = fmt::format("{}/crm-edit.{}", folder.empty() ? "/tmp" : folder, ::getpid());
  auto written = cli::write_file(file, text);
  return shell.error(written ? fmt::format("the edited text is kept in {}", file) : written.error().message);
}

Words shown_ids(const std::string& text, bool xml) {
  Words ids;
  for (const auto& object : read_objects(text, xml).objects) ids.push_back(replacement_key(object.node()));
  return ids;
}

}  // namespace

bool run_load(Shell& shell, const Invocation& call) {
  Words args = call.args;
  const bool xml = !args.empty() && args[0] == "xml";
  if (xml) args.erase(args.begin());
  if (args.size() != 2) return shell.usage(call);
  const std::string& method = args[0];
  if (method != "replace" && method != "update" && method != "push") return shell.usage(call);
  if (args[1].starts_with("http://") || args[1].starts_with("https://") || args[1].starts_with("ftp://"))
    return shell.error(
        fmt::format("loading from a URL is not offered: curl -fsS URL | crm configure load {} -", method));
  if (args[1].starts_with("file://")) args[1].erase(0, 7);
  constexpr auto kFile = Definitions::From::kFile;
  auto text = args[1] == "-" ? shell.context().console->input() : cli::read_file(args[1]);
  if (!text) return shell.error(text.error());
  if (method == "update") return put_text(shell, *text, xml, Configuration::Put::kUpdate, nullptr, kFile);
  // Most likely the command that was to write it has failed.
  if (trim_blanks(*text).empty() && !shell.overrides(fmt::format("{} is empty", args[1]),
                                                     "; to delete the whole configuration, use `erase`"))
    return false;
  return load_replacing(shell, *text, xml);
}

bool load_replacing(Shell& shell, std::string_view text, bool xml) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  std::vector<std::string> all;
  for (const auto object : Configuration((*copy)->mine.root()).objects())
    if (name_of(object) != "node" && object_id(object) != "cib-bootstrap-options")
      all.push_back(replacement_key(object));
  return put_text(shell, text, xml, Configuration::Put::kReplace, &all, Definitions::From::kFile);
}

bool run_save(Shell& shell, const Invocation& call) {
  Words args = call.args;
  const bool xml = !args.empty() && args[0] == "xml";
  if (xml) args.erase(args.begin());
  if (args.empty()) return shell.usage(call);
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  // crmsh has the file last.
  const auto selects = [&](const std::string& word) {
    return word == "changed" || word.starts_with("type:") || word.starts_with("tag:") ||
           word.starts_with("related:") || word.starts_with("obscure:") ||
           word.find('*') != std::string::npos || Configuration((*copy)->mine.root()).find(word);
  };
  if (args.size() > 1 && args.front() != "-" && !selects(args.back()))
    std::rotate(args.begin(), args.end() - 1, args.end());
  auto selection = parse_selection(Words(args.begin() + 1, args.end()));
  selection.xml |= xml;
  auto text = show_selection(**copy, selection, shell.options().sort);
  if (!text) return shell.error(text.error());
  if (args[0] == "-") {
    shell.out(*text);
    return true;
  }
  auto written = cli::overwrite_file(args[0], *text);
  return written ? true : shell.error(written.error());
}

bool run_edit(Shell& shell, const Invocation& call) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  const auto selection = parse_selection(call.args);
  auto text = show_selection(**copy, selection, shell.options().sort);
  if (!text) return shell.error(text.error());
  if (!shell.edit_text) return shell.error("edit needs a terminal or $EDITOR");
  const Words shown = shown_ids(*text, selection.xml);
  for (;;) {
    auto edited = shell.edit_text(*text);
    if (!edited) return shell.error(edited.error());
    if (*edited == *text) return true;
    // From the command line it ends here, and what the commit has against the text is said here too.
    if (put_text(shell, *edited, selection.xml, Configuration::Put::kReplace, &shown) &&
        (!shell.one_shot() || shell.commit(false)))
      return true;
    if (!shell.interactive || shell.options().force || !shell.ask("Edit again"))
      return keep_text(shell, *edited);
    *text = *edited;
  }
}

bool run_filter(Shell& shell, const Invocation& call) {
  if (call.args.empty()) return shell.usage(call);
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  auto selection = parse_selection(Words(call.args.begin() + 1, call.args.end()));
  selection.one_line = true;
  const auto text = show_selection(**copy, selection, shell.options().sort);
  if (!text) return shell.error(text.error());
  const auto filtered = filter_through(shell.context(), call.args[0], *text);
  if (!filtered) return shell.error(filtered.error());
  const Words shown = shown_ids(*text, selection.xml);
  return *filtered == *text ||
         put_text(shell, *filtered, selection.xml, Configuration::Put::kReplace, &shown);
}

}  // namespace systole::crm
