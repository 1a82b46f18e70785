#include "cli/crm/main.h"

#include "admin/language/cursor.h"
#include "admin/session/host.h"
#include "base/version.h"
#include "cli/crm/levels/level_options.h"
#include "cli/crm/shell.h"
#include "cli/crm/terminal.h"

namespace systole::crm {
namespace {

constexpr std::string_view kVersion = "crm 4.4.1 (Systole " SYSTOLE_VERSION ")\n";
constexpr std::string_view kUsage =
    "usage: crm [OPTIONS] [LEVEL] [COMMAND [ARGUMENTS]]\n\n"
    "  -f, --file FILE     run the commands in FILE (-: standard input); stops at the first error\n"
    "  -c, --cib SHADOW    work on a shadow configuration instead of the cluster\n"
    "  -F, --force         go on in spite of errors; answer questions with yes\n"
    "  -w, --wait          wait until the cluster has done what a change leads to\n"
    "      --may-fence     go on although a node that is away would be fenced\n"
    "      --may-run-twice go on although a service could be started a second time\n"
    "      --may-lose-data go on although a copy that does not replicate would be promoted\n"
    "  -o, --opt NAME=VALUE  set an option for this run; `crm options show` lists them\n"
    "  -D, --display TYPE  plain, color or color-always\n"
    "  -R, --regression-tests, -X FILE: accepted\n"
    "  -d, --debug         say more\n"
    "  -h, --help          this text      --version   the version\n\n"
    "Without a command: the interactive shell, or on a pipe the commands that come from it; with a level "
    "alone the\n"
    "same at that level (crm configure < FILE).\n"
    "`crm help` explains the levels.\n";

struct Parsed {
  Words words;
  std::string file, shadow;
  Words options;  // NAME=VALUE
  bool help = false, version = false;
  std::string error;
};

// Options end at the first word that is none: what follows belongs to the command.
Parsed parse_options(const std::vector<std::string>& args, Options& options) {
  Parsed parsed;
  std::size_t i = 0;
  const auto value = [&](std::string_view name) -> std::string {
    const std::string& arg = args[i];
    if (arg.starts_with("--") && arg.find('=') != std::string::npos) return arg.substr(arg.find('=') + 1);
    if (arg.size() > 2 && arg[1] != '-') return arg.substr(2);
    if (i + 1 < args.size()) return args[++i];
    parsed.error = fmt::format("option {} needs a value", name);
    return {};
  };
  for (; i < args.size() && args[i].size() > 1 && args[i][0] == '-'; ++i) {
    const std::string& arg = args[i];
    const auto is = [&](std::string_view brief, std::string_view name) {
      const bool joined =
          arg.starts_with(brief) && std::string_view("fcDo").find(brief[1]) != std::string_view::npos;
      return arg == brief || joined || arg == name || arg.starts_with(std::string(name) + '=');
    };
    if (is("-f", "--file"))
      parsed.file = value("-f");
    else if (is("-c", "--cib"))
      parsed.shadow = value("-c");
    else if (is("-D", "--display"))
      parsed.options.push_back("output=" + value(arg));
    else if (is("-o", "--opt"))
      parsed.options.push_back(value(arg));
    else if (is("-X", "--profile"))
      value(arg);
    else if (is("-H", "--history") || is("--scriptdir", "--scriptdir"))
      parsed.error =
          fmt::format("{} is not offered: `crm help history` and `crm help script` say what to use", arg);
    else if (is("-F", "--force"))
      options.force = true;
    else if (is("--may-fence", "--may-fence"))
      options.may_fence = true;
    else if (is("--may-run-twice", "--may-run-twice"))
      options.may_run_twice = true;
    else if (is("--may-lose-data", "--may-lose-data"))
      options.may_lose_data = true;
    else if (is("-w", "--wait"))
      options.wait = true;
    else if (is("-d", "--debug"))
      options.debug = true;
    else if (is("-R", "--regression-tests"))
      options.colour = false;
    else if (is("-h", "--help"))
      parsed.help = true;
    else if (arg == "--version")
      parsed.version = true;
    else
      parsed.error = fmt::format("unknown option {}", arg);
    if (!parsed.error.empty()) return parsed;
  }
  parsed.words.assign(args.begin() + static_cast<std::ptrdiff_t>(i), args.end());
  return parsed;
}

}  // namespace

int run_shell(cli::Context& context, Terminal* terminal) {
  Shell shell(context);
  const auto parsed = parse_options(context.args, shell.options());
  if (!parsed.error.empty()) {
    shell.error(parsed.error);
    context.console->err(kUsage);
    return 1;
  }
  if (parsed.help || parsed.version) {
    shell.out(parsed.help ? kUsage : kVersion);
    context.console->flush();
    return 0;
  }
  for (const auto& option : parsed.options) {
    if (!is_assignment(option)) return shell.error("-o needs NAME=VALUE"), 1;
    if (!set_option(shell, split_assignment(option).name, split_assignment(option).value)) return 1;
  }
  if (!parsed.shadow.empty()) shell.use_shadow(parsed.shadow);
  if (terminal != nullptr) terminal->attach(shell);
  if (!parsed.words.empty() && !shell.start_at_level(parsed.words)) return shell.run_once(parsed.words);
  if (parsed.file.empty() && terminal != nullptr && terminal->interactive()) return terminal->run(shell);
  auto text =
      parsed.file.empty() || parsed.file == "-" ? context.console->input() : cli::read_file(parsed.file);
  if (!text) return shell.error(text.error()), 1;
  return shell.run_batch(*text, parsed.file.empty() ? "standard input" : parsed.file);
}

int crm_tool(cli::Context& context) { return run_shell(context, nullptr); }

}  // namespace systole::crm
