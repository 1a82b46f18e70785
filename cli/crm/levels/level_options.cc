// The options level: how the shell behaves, for this session.
#include "cli/crm/levels/level_options.h"

#include <algorithm>

#include "cib/document/nearest.h"
#include "cib/document/values.h"
#include "cli/crm/support/not_offered.h"

namespace systole::crm {
namespace {

struct Option {
  std::string_view name, brief;
  std::string (*get)(Options&);
  bool (*set)(Options&, const std::string&);  // False: no such value.
};

std::string yes_no(bool value) { return value ? "yes" : "no"; }

bool parse_bool(const std::string& text, bool& value) {
  const auto parsed = cib::parse_boolean(text);
  value = parsed.value_or(value);
  return parsed.has_value();
}

constexpr Option kOptions[] = {
    {"editor", "program for `edit`", [](Options& o) { return o.editor; },
     [](Options& o, const std::string& v) { return o.editor = v, true; }},
    {"pager", "program that shows a long `ra info`", [](Options& o) { return o.pager; },
     [](Options& o, const std::string& v) { return o.pager = v, true; }},
    {"output", "color, color-always or plain",
     [](Options& o) {
       return std::string(!o.colour ? "plain" : o.colour_always ? "color-always" : "color");
     },
     [](Options& o, const std::string& v) {
       if (v != "color" && v != "color-always" && v != "plain") return false;
       return o.colour = v != "plain", o.colour_always = v == "color-always", true;
     }},
    {"check-frequency", "always, on-verify or never",
     [](Options& o) { return std::string(o.check ? "always" : "on-verify"); },
     [](Options& o, const std::string& v) {
       return (v == "always" || v == "on-verify" || v == "never") && (o.check = v == "always", true);
     }},
    {"check-mode", "strict or relaxed",
     [](Options& o) { return std::string(o.relaxed ? "relaxed" : "strict"); },
     [](Options& o, const std::string& v) {
       return (v == "strict" || v == "relaxed") && (o.relaxed = v == "relaxed", true);
     }},
    {"manage-children", "always or never",
     [](Options& o) { return std::string(o.clear_children ? "always" : "never"); },
     [](Options& o, const std::string& v) {
       return (v == "always" || v == "never") && (o.clear_children = v == "always", true);
     }},
    {"sort-elements", "yes or no", [](Options& o) { return yes_no(o.sort); },
     [](Options& o, const std::string& v) { return parse_bool(v, o.sort); }},
    {"wait", "yes or no", [](Options& o) { return yes_no(o.wait); },
     [](Options& o, const std::string& v) { return parse_bool(v, o.wait); }},
    {"force", "yes or no", [](Options& o) { return yes_no(o.force); },
     [](Options& o, const std::string& v) { return parse_bool(v, o.force); }},
};

// crmsh writes core.check_mode and color.style.
std::string option_name(std::string name) {
  if (name == "color.style") return "output";
  if (name.starts_with("core.")) name.erase(0, 5);
  std::ranges::replace(name, '_', '-');
  return name;
}

bool no_such_option(Shell& shell, const std::string& name) {
  if (const auto missing = not_offered("options", name); !missing.empty()) return shell.error(missing);
  Words names;
  for (const auto& option : kOptions) names.emplace_back(option.name);
  return shell.error(fmt::format("no such option: {} (there are: {}){}", name, join(names, ", "),
                                 cib::did_you_mean(name, names)));
}

bool run_show(Shell& shell, const Invocation& call) {
  const std::string name = call.args.empty() ? "all" : option_name(call.args[0]);
  bool any = false;
  for (const auto& option : kOptions) {
    if (name != "all" && name != option.name) continue;
    any = true;
    shell.out(fmt::format("{} \"{}\"\n", option.name, option.get(shell.options())));
  }
  return any || no_such_option(shell, name);
}

bool run_set(Shell& shell, const Invocation& call) {
  const bool by_name = call.command.name != "set";
  if (call.args.size() != (by_name ? 1u : 2u)) return shell.usage(call);
  if (!set_option(shell, by_name ? std::string(call.command.name) : call.args[0], call.args.back()))
    return false;
  if (shell.one_shot())
    shell.warn("options are not saved: this one ends with the command; use `crm -o NAME=VALUE`");
  return true;
}

bool run_reset(Shell& shell, const Invocation& call) {
  if (!call.args.empty()) return shell.usage(call);
  const std::size_t columns = shell.options().columns;
  shell.options() = Shell(shell.context()).options();
  shell.options().columns = columns;
  return true;
}

constexpr Command kCommands[] = {
    {.name = "show",
     .usage = "[<option>]",
     .brief = "the options",
     .help = "",
     .run = run_show,
     .args = {Arg::kOption, Arg::kNone}},
    {.name = "set",
     .usage = "<option> <value>",
     .brief = "set one",
     .help = "  set editor nano",
     .run = run_set,
     .args = {Arg::kOption, Arg::kNone}},
    {.name = "editor", .usage = "<program>", .brief = "program for `edit`", .help = "", .run = run_set},
    {.name = "pager",
     .usage = "<program>",
     .brief = "program that shows a long `ra info`",
     .help = "",
     .run = run_set},
    {.name = "output",
     .usage = "{color|color-always|plain}",
     .brief = "colours or not",
     .help = "",
     .run = run_set},
    {.name = "sort-elements",
     .usage = "{yes|no}",
     .brief = "sort objects in `show`",
     .help = "",
     .run = run_set,
     .args = {Arg::kOnOff, Arg::kNone}},
    {.name = "wait",
     .usage = "{yes|no}",
     .brief = "wait after changes",
     .help = "",
     .run = run_set,
     .args = {Arg::kOnOff, Arg::kNone}},
    {.name = "check-frequency",
     .usage = "{always|on-verify|never}",
     .brief = "whether a commit runs the agent and scheduler checks",
     .help = "With on-verify and never only `verify` runs them. References, the schema and the values of "
             "options are always checked.",
     .run = run_set,
     .minor = true},
    {.name = "check-mode",
     .usage = "{strict|relaxed}",
     .brief = "whether errors of those checks stop a commit",
     .help = "",
     .run = run_set,
     .minor = true},
    {.name = "manage-children",
     .usage = "{always|never}",
     .brief = "whether a container overrides its members",
     .help = "With always, `resource stop` and similar commands delete the same meta attribute from a "
             "container's "
             "members.",
     .run = run_set,
     .minor = true},
    {.name = "reset",
     .usage = "",
     .brief = "all options to their defaults",
     .help = "",
     .run = run_reset,
     .minor = true},
};

constexpr Level kLevel = {
    .name = "options",
    .brief = "how this shell behaves",
    .help = "Options hold until the shell is left. Colours are only used on a terminal.",
    .commands = kCommands};

}  // namespace

bool set_option(Shell& shell, std::string name, const std::string& value) {
  name = option_name(std::move(name));
  for (const auto& option : kOptions) {
    if (option.name != name) continue;
    return option.set(shell.options(), value) ||
           shell.error(fmt::format("the value {} is not offered for {}: use {}", value, name, option.brief));
  }
  return no_such_option(shell, name);
}

const Level& options_level() { return kLevel; }

}  // namespace systole::crm
