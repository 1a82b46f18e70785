// systole-fence-glue: a fence agent that runs one of cluster-glue's plugins.
#include <unistd.h>

#include <filesystem>
#include <iostream>
#include <iterator>

#include "agents/fence/glue/call.h"
#include "agents/fence/glue/metadata.h"
#include "base/os/asio_runtime.h"
#include "base/os/run_program.h"
#include "base/version_option.h"
#include "lrmd/glue_plugins.h"

namespace systole::fence::glue {
namespace {

constexpr const char* kUsage = R"(Usage: systole-fence-glue < OPTIONS
Runs a fencing plugin of cluster-glue. The options are lines of NAME=VALUE:
  plugin=TYPE    as stonith -L lists it, such as external/nut
  action=ACTION  reboot, off, on, list, monitor or metadata
  plug=NODE      the node, for reboot, off and on
All others are passed to the plugin.
)";

// What the adapter prints when the plugin has succeeded.
Result<std::string> perform(const Call& call) {
  if (!lrmd::is_glue_plugin(call.plugin, *posix_files())) {
    return fail(Errc::kNotFound,
                "it is not installed in {}, or is a script that is not executable or that others may write",
                lrmd::kGluePlugins);
  }
  std::error_code ignored;
  const auto self = std::filesystem::read_symlink("/proc/self/exe", ignored);
  std::vector<std::string> inherited;
  for (char** entry = environ; *entry != nullptr; ++entry) inherited.emplace_back(*entry);
  const auto ended = command_for(call, self.parent_path(), inherited).and_then([](const Command& command) {
    return run_program({.words = command.argv, .environment = command.environment});
  });
  if (!ended) return fail(ended.error());
  if (ended->code != 0) {
    std::cerr << ended->output;
    return fail(Errc::kIo, "{}{}{} failed with exit status {}; see also the system log", call.action,
                call.target.empty() ? "" : " of ", call.target, ended->code);
  }
  if (call.action == "metadata") return agent_metadata(ended->output);
  return call.action == "list" ? host_lines(ended->output) : ended->output;
}

int run() {
  const auto call = parse_call(std::string(std::istreambuf_iterator<char>(std::cin), {}));
  if (!call) {
    std::cerr << "systole-fence-glue: " << call.error().message << '\n';
    return 1;
  }
  const auto answer = perform(*call);
  if (!answer) std::cerr << "Plugin " << call->plugin << ": " << answer.error().message << '\n';
  std::cout << answer.value_or("");
  return answer ? 0 : 1;
}

}  // namespace
}  // namespace systole::fence::glue

// The fencer asks for metadata with "-o metadata" and on standard input alike.
int main(int argc, char** argv) {
  if (systole::answered_version(argc, argv)) return 0;
  const std::string_view flag = argc > 1 ? argv[1] : "";
  if (argc == 1 || (argc == 3 && flag == "-o" && std::string_view(argv[2]) == "metadata"))
    return systole::fence::glue::run();
  const bool help = flag == "-h" || flag == "--help";
  (help ? std::cout : std::cerr) << systole::fence::glue::kUsage;
  return help ? 0 : 1;
}
