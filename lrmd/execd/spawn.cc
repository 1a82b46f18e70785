#include "lrmd/execd/spawn.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include <cerrno>

#include "lrmd/agent_traces.h"

namespace systole::lrmd {
namespace {

// What the child needs, made before fork.
struct Prepared {
  std::vector<std::string> variables;
  std::vector<char*> argv;
  std::string_view fence_options;
  const char* directory = "/";
  pid_t helper = -1;
  int input = -1, output = -1, errors = -1, failure = -1;
  Usual usual;
};

Prepared prepare(const ProcessSpec& spec) {
  Prepared p;
  for (const auto& argument : spec.argv) p.argv.push_back(const_cast<char*>(argument.c_str()));
  p.argv.push_back(nullptr);
  p.variables.reserve(spec.environment.size());
  for (const auto& [name, value] : spec.environment) p.variables.push_back(fmt::format("{}={}", name, value));
  if (!spec.argv.empty() &&
      std::string_view(spec.argv[0]).substr(spec.argv[0].rfind('/') + 1).starts_with("fence_"))
    p.fence_options = spec.input;
  p.directory = spec.working_directory.c_str();
  return p;
}

[[noreturn]] void give_up(const Prepared& p) {
  const int error = errno;
  [[maybe_unused]] const ssize_t n = ::write(p.failure, &error, sizeof error);
  ::_exit(127);
}

[[noreturn]] void run_child(Prepared& p) {
  // The helper has one thread, so this is its own death. What a program forks does not inherit it: see Guard.
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != p.helper) ::_exit(127);
  ::setsid();
  for (const int signal : kIgnoredSignals) ::signal(signal, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  ::umask(022);
  ::setrlimit(RLIMIT_NOFILE, &p.usual.open_files);
  if (p.usual.reset_oom_score) {
    if (const int fd = ::open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC); fd >= 0) {
      [[maybe_unused]] const ssize_t n = ::write(fd, "0", 1);
    }
  }
  if (::dup2(p.input, 0) < 0 || ::dup2(p.output, 1) < 0 || ::dup2(p.errors, 2) < 0) give_up(p);
  if (::chdir(p.directory) != 0) give_up(p);
  // Here, and not in the helper, because a file system may hang.
  shield_fence_trace(p.fence_options);
  if (const std::string note = shield_traces(p.variables); !note.empty()) {
    [[maybe_unused]] const ssize_t n = ::write(STDERR_FILENO, note.data(), note.size());
  }
  std::vector<char*> environment;
  environment.reserve(p.variables.size() + 1);
  for (std::string& variable : p.variables) environment.push_back(variable.data());
  environment.push_back(nullptr);
  ::execve(p.argv[0], p.argv.data(), environment.data());
  give_up(p);
}

// A pipe, both ends closed on exec; `ours` does not block.
bool make_pipe(Fd& ours, Fd& theirs, bool ours_writes) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return false;
  ours.reset(ends[ours_writes ? 1 : 0]);
  theirs.reset(ends[ours_writes ? 0 : 1]);
  return ::fcntl(ours.get(), F_SETFL, O_NONBLOCK) == 0;
}

}  // namespace

void restore_signals() {
  for (int signal = 1; signal < SIGRTMAX; ++signal) ::signal(signal, SIG_DFL);
}

int spawn(const ProcessSpec& spec, const Usual& usual, Spawned& out) {
  Fd input, output, errors, failure;
  if (spec.input.empty()) {
    input.reset(::open("/dev/null", O_RDONLY | O_CLOEXEC));
    if (!input.open()) return errno;
  } else if (!make_pipe(out.input, input, true)) {
    return errno;
  }
  if (!make_pipe(out.output, output, false) || !make_pipe(out.errors, errors, false) ||
      !make_pipe(out.failure, failure, false)) {
    return errno;
  }
  Prepared p = prepare(spec);
  p.helper = ::getpid();
  p.input = input.get();
  p.output = output.get();
  p.errors = errors.get();
  p.failure = failure.get();
  p.usual = usual;
  out.pid = ::fork();
  if (out.pid == 0) run_child(p);
  return out.pid < 0 ? errno : 0;
}

}  // namespace systole::lrmd
