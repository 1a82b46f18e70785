#include "lrmd/execd/spawn.h"

#include <cerrno>

#include "base/os/pipes.h"
#include "lrmd/agent_traces.h"

namespace systole::lrmd {
namespace {

// It runs in the child, and not in the helper, because a file system may hang.
void shield_output(const ProcessSpec& spec, Executable& program) {
  if (std::string_view(spec.argv[0]).substr(spec.argv[0].rfind('/') + 1).starts_with("fence_"))
    shield_fence_trace(spec.input);
  if (const std::string note = shield_traces(*program.environment); !note.empty())
    std::ignore = ::write(STDERR_FILENO, note.data(), note.size());
}

}  // namespace

int spawn(const ProcessSpec& spec, const Usual& usual, Spawned& out) {
  using enum ProgramPipe::Direction;
  if (spec.argv.empty()) return EINVAL;
  ProgramPipe input, output, errors;
  if ((!spec.input.empty() && !input.open(kToProgram)) || !output.open(kFromProgram) ||
      !errors.open(kFromProgram))
    return errno;
  std::vector<std::string> variables;
  variables.reserve(spec.environment.size());
  for (const auto& [name, value] : spec.environment) variables.push_back(fmt::format("{}={}", name, value));
  // The helper has one thread, so the signal tells of its own death. What a program forks does not inherit
  // it: see Guard.
  auto child = begin_child({.words = spec.argv,
                            .environment = std::move(variables),
                            .file = spec.argv[0],
                            .before_exec = [&](Executable& program) { shield_output(spec, program); },
                            .open_files = usual.open_files},
                           {.grouping = ChildSetup::Grouping::kOwnSession,
                            .restored = signal_set(kIgnoredSignals),
                            .blocked = signal_set({}),
                            .umask = 022,
                            .oom_score = usual.reset_oom_score ? "0" : nullptr,
                            .streams = {spec.input.empty() ? ChildSetup::kNull : input.theirs.get(),
                                        output.theirs.get(), errors.theirs.get()},
                            .death_signal = SIGKILL,
                            .directory = spec.working_directory});
  if (!child) return child.error().number;
  out = {std::move(*child), std::move(input.ours), std::move(output.ours), std::move(errors.ours)};
  return 0;
}

}  // namespace systole::lrmd
