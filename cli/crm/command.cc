#include "cli/crm/command.h"

#include "base/text.h"
#include "cib/document/nearest.h"
#include "cli/crm/import/import_level.h"
#include "cli/crm/lvs/lvs.h"
#include "cli/crm/properties.h"
#include "cli/crm/shell.h"
#include "cli/crm/support/not_offered.h"
#include "cli/crm/support/wrap.h"

namespace systole::crm {
namespace {

using std::string_view;

bool has_name(const Command& command, string_view word) {
  // As in crmsh, '-' and '_' are the same in a command's name.
  const auto hyphen = [](char sign) { return sign == '_' ? '-' : sign; };
  if (std::ranges::equal(command.name, word, {}, hyphen, hyphen)) return true;
  for (string_view names = command.other_names; !names.empty();)
    if (take_until(names, ',') == word) return true;
  return false;
}

bool run_help(Shell& shell, const Invocation& call) {
  const std::size_t columns = shell.options().columns;
  const std::string text = call.args.empty() ? help_of_level(shell.level(), columns)
                                             : help_topic(shell.level(), join(call.args, " "), columns);
  if (text.empty())
    return shell.error(fmt::format("no help on '{}'; `help` lists what there is{}", join(call.args, " "),
                                   suggest_command(shell.level(), call.args.front())));
  shell.out(text);
  return true;
}

bool run_up(Shell& shell, const Invocation&) { return shell.go_up(); }

bool run_cd(Shell& shell, const Invocation& call) {
  std::string_view path = call.args.empty() ? string_view("/") : string_view(call.args[0]);
  if (path.starts_with('/'))
    while (!shell.level().name.empty())
      if (!shell.go_up()) return false;
  while (!path.empty()) {
    const auto step = take_until(path, '/');
    if (step.empty() || step == ".") continue;
    if (step == "..") {
      if (!shell.go_up()) return false;
      continue;
    }
    const auto found = find_command(root_level(), step);
    if (found.level == nullptr)
      return shell.error(fmt::format("no such level: {}{}", step, suggest_command(root_level(), step)));
    shell.enter(*found.level);
  }
  return true;
}

bool run_quit(Shell& shell, const Invocation&) {
  shell.quit();
  return true;
}

bool run_ls(Shell& shell, const Invocation&) {
  std::string text;
  if (shell.level().name.empty())
    for (const auto* level : levels()) text += fmt::format("{}/\n", level->name);
  for (const auto& command : shell.level().commands) text += fmt::format("{}\n", command.name);
  for (const auto& command : common_commands()) text += fmt::format("{}\n", command.name);
  shell.out(text);
  return true;
}

constexpr Command kCommon[] = {
    {.name = "help",
     .usage = "[<topic>]",
     .brief = "list this level's commands, or explain one",
     .help = "Without a topic: the commands of this level. With the name of a command or level: what it "
             "does, with an\n"
             "example. `help configure primitive` works from everywhere.",
     .run = run_help,
     .args = {Arg::kCommand},
     .other_names = "?,h"},
    {.name = "up",
     .usage = "",
     .brief = "one level up",
     .help = "Leaves this level. Leaving `configure` with changes asks whether to commit them.",
     .run = run_up,
     .other_names = "back,end,.."},
    {.name = "cd",
     .usage = "[<level> | .. | /]",
     .brief = "go to a level",
     .help = "`cd configure`, `cd ../resource`, `cd /`.",
     .run = run_cd},
    {.name = "ls",
     .usage = "",
     .brief = "names of levels and commands",
     .help = "Lists the names only.",
     .run = run_ls},
    {.name = "quit",
     .usage = "",
     .brief = "leave the shell",
     .help = "Leaves the shell; changes that are not committed are asked about. Control-D does the same.",
     .run = run_quit,
     .other_names = "exit,bye"},
};

const Level* level_named(string_view name) {
  for (const auto* level : levels())
    if (level->name == name) return level;
  return nullptr;
}

std::string table_line(string_view name, string_view brief, std::size_t columns) {
  constexpr std::size_t kMargin = 21;
  return wrap_line(fmt::format("  {:<18} {}", name, brief), columns, kMargin);
}

// The levels that are one word away.
bool leads_to(const Level& from, const Level& to) {
  if (&from == &configure_level())
    return to.name == "ra" || to.name == "cib" || to.name == "cibstatus" || to.name == "assist";
  return from.name.empty() || (&from == &cib_level() && to.name == "cibstatus");
}

Found find_abbreviated(const Level& level, string_view word, bool minor) {
  Found found;
  const auto note = [&](string_view name, const Command* command, const Level* sub) {
    if (word.empty() || !name.starts_with(word) ||
        (command != nullptr ? command->minor : sub->minor) != minor)
      return;
    found.candidates.emplace_back(name);
    found.command = command;
    found.level = sub;
  };
  for (const auto& command : level.commands) note(command.name, &command, nullptr);
  for (const auto& command : kCommon) note(command.name, &command, nullptr);
  if (level.name.empty())
    for (const auto* sub : levels()) note(sub->name, nullptr, sub);
  if (found.candidates.size() == 1)
    found.candidates.clear();
  else
    found.command = nullptr, found.level = nullptr;
  return found;
}

}  // namespace

std::span<const Command> common_commands() { return kCommon; }

std::span<const Level* const> levels() {
  static const Level* const kLevels[] = {
      &configure_level(), &resource_level(), &node_level(),        &ra_level(),
      &cib_level(),       &cluster_level(),  &options_level(),     &history_level(),
      &fencing_level(),   &corosync_level(), &maintenance_level(), &site_level(),
      &cibstatus_level(), &assist_level(),   &lvs_level(),         &import_level()};
  return kLevels;
}

Found find_command(const Level& level, string_view given) {
  static constexpr std::pair<string_view, string_view> kShortForms[] = {
      {"cfg", "configure"}, {"cf", "configure"}, {"rsc", "resource"}, {"su", "status"}};
  std::string word = lower_case(given);
  for (const auto& [form, name] : kShortForms)
    if (level.name.empty() && word == form) word = name;
  for (const auto& command : level.commands)
    if (has_name(command, word)) return {&command, nullptr, {}};
  for (const auto& command : kCommon)
    if (has_name(command, word)) return {&command, nullptr, {}};
  if (const auto* sub = level_named(word); sub != nullptr && leads_to(level, *sub)) return {nullptr, sub, {}};
  if (!not_offered(level.name, word).empty()) return {};
  auto found = find_abbreviated(level, word, false);
  if (found.command != nullptr || found.level != nullptr || !found.candidates.empty()) return found;
  return find_abbreviated(level, word, true);
}

std::string suggest_command(const Level& level, string_view word) {
  Words names;
  for (const auto& command : level.commands) names.emplace_back(command.name);
  for (const auto& command : kCommon) names.emplace_back(command.name);
  if (level.name.empty())
    for (const auto* sub : levels()) names.emplace_back(sub->name);
  return cib::did_you_mean(word, names);
}

std::string help_of_level(const Level& level, std::size_t columns) {
  std::string text = wrap_text(level.help, columns) + '\n';
  std::string below;
  for (const auto* sub : levels())
    if (leads_to(level, *sub)) below += table_line(sub->name, sub->brief, columns);
  if (!below.empty()) text += "Levels:\n" + below + '\n';
  text += "Commands:\n";
  for (const auto& command : level.commands) text += table_line(command.name, command.brief, columns);
  text += "\nEverywhere:\n";
  for (const auto& command : kCommon) text += table_line(command.name, command.brief, columns);
  if (const Words missing = names_not_offered(level.name); !missing.empty())
    text +=
        '\n' + wrap_text("Of crmsh, and not offered (`help NAME` says what to use): " + join(missing, ", "),
                         columns);
  return text + '\n' +
         wrap_text(
             "`help COMMAND` says more. Commands may be abbreviated as long as they are unambiguous; Tab "
             "completes.",
             columns);
}

std::string help_of_command(const Level& level, const Command& command, std::size_t columns) {
  std::string text = wrap_line(fmt::format("{}{}{} {}", level.name, level.name.empty() ? "" : " ",
                                           command.name, command.usage),
                               columns, 4) +
                     '\n' + wrap_text(command.help.empty() ? command.brief : command.help, columns);
  if (command.name == "property") text += option_list(cib::OptionScope::kCluster);
  if (command.name == "rsc_defaults") text += option_list(cib::OptionScope::kResource);
  if (command.name == "op_defaults") text += option_list(cib::OptionScope::kOperation);
  if (!command.other_names.empty()) text += fmt::format("\nAlso: {}\n", command.other_names);
  return text;
}

std::string help_topic(const Level& level, string_view topic, std::size_t columns) {
  const auto blank = topic.find(' ');
  if (const auto missing = not_offered(level.name, topic.substr(0, blank)); !missing.empty())
    return wrap_text(missing, columns);
  if (blank != string_view::npos) {
    const auto* sub = level_named(topic.substr(0, blank));
    return sub == nullptr ? std::string{} : help_topic(*sub, topic.substr(blank + 1), columns);
  }
  const auto found = find_command(level, topic);
  if (found.command != nullptr) return help_of_command(level, *found.command, columns);
  if (const auto* sub = level_named(topic)) return help_of_level(*sub, columns);
  for (const auto* sub : levels())
    if (const auto inside = find_command(*sub, topic); inside.command != nullptr)
      return help_of_command(*sub, *inside.command, columns);
  return option_help(topic);
}

}  // namespace systole::crm
