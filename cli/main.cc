// systole: one program under many names. Called as `crm_mon`, it is crm_mon; called as `systole crm_mon`,
// too.
#include <csignal>

#include <cstdio>

#include "admin/session/cib_server.h"
#include "cli/crm/main.h"
#include "cli/crm/resource/log_reader.h"
#include "cli/crm/standby/examine_tool.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace {

// These are not among tools(): the shell stands on top of them.
constexpr ToolEntry kOfShell[] = {
    {"crm", crm::run_crm, "the shell of the cluster"},
    {"crm_report", crm::run_crm_report, "an archive of logs and state from all nodes"}};
// Only the daemon runs these, so they are not listed.
constexpr ToolEntry kOfDaemon[] = {{"resource-log", crm::run_log_reader, ""},
                                   {"examine", crm::standby::run_examine_tool, ""}};

const ToolEntry* find_program(std::string_view name) {
  for (const ToolEntry& tool : kOfDaemon)
    if (name == tool.name) return &tool;
  for (const ToolEntry& tool : kOfShell)
    if (name == tool.name) return &tool;
  return find_tool(name);
}

std::string base_name(const char* path) {
  const std::string text = path == nullptr ? "" : path;
  return text.substr(text.rfind('/') + 1);
}

std::string overview() {
  std::string text =
      "systole - the tools of the cluster in one program\n\nUsage: systole TOOL [options], or call it by the "
      "tool's name (systole ring: systole-ring)\n\nTools:\n";
  for (const ToolEntry& tool : kOfShell) text += fmt::format("  {:<22}{}\n", tool.name, tool.summary);
  for (const ToolEntry& tool : tools()) text += fmt::format("  {:<22}{}\n", tool.name, tool.summary);
  return text + "\nsystole TOOL --help explains each.\n";
}

// A backup that a full disk cut off must not look good.
int finish(Context& context, int code) {
  const auto written = context.console->written();
  if (written) return code;
  context.console->err(fmt::format("{}: {}\n", context.name, written.error().message));
  return code != 0 ? code : exit_code(written.error().code);
}

int run(int argc, char** argv) {
  std::vector<std::string> args(argv + std::min(argc, 1), argv + argc);
  std::string name = base_name(argc > 0 ? argv[0] : nullptr);
  const ToolEntry* tool = find_program(name);
  if (tool == nullptr && !args.empty()) {
    name = args.front();
    tool = find_program(name);
    if (tool == nullptr && (tool = find_program("systole-" + name)) != nullptr) name = tool->name;
    args.erase(args.begin());
  }
  // These have nothing to do with a CIB, and DLM waits for the last one to let its locks recover.
  if (name.starts_with("corosync-") || name == "systole-ring" || name == "dlm_stonith") ignore_cib_server();
  Context context = process_context(name, std::move(args));
  if (tool != nullptr) return finish(context, tool->run(context));
  const bool asked = name == "--help" || name == "-h" || name == "help";
  if (name == "--version" || name == "-$")
    context.console->out(version_text());
  else if (asked)
    context.console->out(overview());
  else if (argc > 1)
    context.console->err(
        fmt::format("systole: there is no tool {}: systole --help lists them\n", printable(name)));
  else
    context.console->err(overview());
  return finish(context, asked || name == "--version" || name == "-$" ? 0 : 64);
}

}  // namespace
}  // namespace systole::cli

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_DFL);
  try {
    return systole::cli::run(argc, argv);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "systole: %s\n", error.what());
    return 70;
  }
}
