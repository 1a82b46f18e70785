#include "base/os/process/child.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <tuple>

#include "base/check.h"
#include "base/os/pipes.h"
#include "base/text.h"

namespace systole {
namespace {

constexpr int kNotStarted = 127;
constexpr int kFirstUnplaced = ChildSetup::kChannel + 1;  // No setup puts a descriptor here or above.

bool close_descriptors(unsigned first, unsigned last) {
  if (first > last || ::close_range(first, last, 0) == 0) return true;
  // The call needs Linux 5.9, and a container may forbid it.
  const Fd listing(::open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!listing.open()) return false;
  alignas(dirent64) char entries[4096];
  for (;;) {
    const ssize_t size = ::getdents64(listing.get(), entries, sizeof entries);
    if (size <= 0) return size == 0;
    for (ssize_t at = 0; at < size;) {
      const auto* entry = reinterpret_cast<const dirent64*>(entries + at);
      at += entry->d_reclen;
      const auto number = number_from<unsigned>(entry->d_name);
      if (!number || *number < first || *number > last) continue;
      if (const int fd = static_cast<int>(*number); fd != listing.get()) ::close(fd);
    }
  }
}

bool close_other_descriptors(const ChildSetup& setup) {
  const int first = setup.channel == ChildSetup::kInherit ? ChildSetup::kChannel : kFirstUnplaced;
  const auto from = static_cast<unsigned>(first), kept = static_cast<unsigned>(setup.kept);
  if (setup.kept < first) return close_descriptors(from, ~0U);
  return close_descriptors(from, kept - 1) && close_descriptors(kept + 1, ~0U);
}

Fd copy_out_of_the_way(int fd) { return Fd(::fcntl(fd, F_DUPFD_CLOEXEC, kFirstUnplaced)); }

// A source may have the number that another is to get, or its own, where dup2() would leave it marked for
// closing. So such sources are copied first.
bool place_descriptors(const ChildSetup& setup) {
  std::array sources{setup.streams[0], setup.streams[1], setup.streams[2], setup.channel};
  std::array<Fd, kFirstUnplaced> copies;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    int& source = sources[i];
    if (source == ChildSetup::kInherit || source == ChildSetup::kClose) continue;
    if (source == ChildSetup::kNull) {
      copies[i].reset(::open("/dev/null", O_RDWR | O_CLOEXEC));
      if (!copies[i].open()) return false;
      source = copies[i].get();
    }
    if (source >= kFirstUnplaced) continue;
    copies[i] = copy_out_of_the_way(source);
    if (!copies[i].open()) return false;
    source = copies[i].get();
  }
  for (int target = 0; const int source : sources) {
    if (source == ChildSetup::kClose) ::close(target);
    if (source >= 0 && ::dup2(source, target) < 0) return false;
    ++target;
  }
  return true;
}

void set_oom_score(const char* score) {
  const Fd file(::open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC));
  if (file.open()) std::ignore = ::write(file.get(), score, std::strlen(score));
}

std::vector<char*> pointers_to(std::vector<std::string>& strings) {
  std::vector<char*> pointers;
  pointers.reserve(strings.size() + 1);
  for (std::string& each : strings) pointers.push_back(each.data());
  pointers.push_back(nullptr);
  return pointers;
}

// An exec whose arguments are ready. It is valid while the program is unchanged.
class PreparedExec {
 public:
  explicit PreparedExec(Executable& program) : program_(program), words_(pointers_to(program.words)) {
    check(!program.words.empty(), "a program has a name");
    if (program.environment) variables_ = pointers_to(*program.environment);
  }

  StepError run() const {
    const bool is_path = !program_.file.empty() || std::strchr(words_[0], '/') != nullptr;
    const auto execute = is_path && !program_.may_be_shell_text ? ::execve : ::execvpe;
    if (program_.open_files) ::setrlimit(RLIMIT_NOFILE, &*program_.open_files);
    execute(program_.file.empty() ? words_[0] : program_.file.c_str(), words_.data(),
            program_.environment ? variables_.data() : environ);
    return {StepError::Step::kExec, errno};
  }

 private:
  const Executable& program_;
  std::vector<char*> words_, variables_;
};

// An exception must not unwind into the parent's code.
[[noreturn]] void be_copy(const ChildSetup& setup, pid_t parent, const std::function<void()>& work) noexcept {
  if (!set_up_process(setup, parent)) ::_exit(kNotStarted);
  work();
  ::_exit(0);
}

}  // namespace

ChildSetup ChildSetup::detached(int descriptor) {
  return {.grouping = Grouping::kOwnSession,
          .streams = kNoStreams,
          .close_others = true,
          .kept = descriptor,
          .directory = "/"};
}

sigset_t signal_set(std::initializer_list<int> signals) {
  sigset_t set;
  ::sigemptyset(&set);
  for (const int signal : signals) ::sigaddset(&set, signal);
  return set;
}

sigset_t every_signal() {
  sigset_t set;
  ::sigfillset(&set);
  return set;
}

StepResult<void> set_up_process(const ChildSetup& setup, pid_t parent) {
  using enum StepError::Step;
  using enum ChildSetup::Grouping;
  if ((setup.grouping == kOwnSession && ::setsid() < 0) ||
      (setup.grouping == kOwnGroup && ::setpgid(0, 0) != 0))
    return failed_at(kGrouping);
  for (int signal = 1; setup.restored && signal < NSIG; ++signal)
    if (::sigismember(&*setup.restored, signal) == 1) std::signal(signal, SIG_DFL);
  if (setup.blocked) ::sigprocmask(SIG_SETMASK, &*setup.blocked, nullptr);
  if (setup.umask) ::umask(*setup.umask);
  if (setup.oom_score != nullptr) set_oom_score(setup.oom_score);
  if (setup.name != nullptr) ::prctl(PR_SET_NAME, setup.name);
  if (!place_descriptors(setup) || (setup.close_others && !close_other_descriptors(setup)))
    return failed_at(kDescriptors);
  if (setup.user)
    if (const auto changed = become_user(*setup.user); !changed) return changed;
  // A change of user clears the signal, so it comes afterwards.
  if (setup.death_signal != 0) {
    if (::prctl(PR_SET_PDEATHSIG, setup.death_signal) != 0) return failed_at(kParent);
    // A parent in another PID namespace appears as 0.
    if (const pid_t now = ::getppid(); now != parent && now != 0) return failed_at(kParent, ESRCH);
  }
  if (!setup.directory.empty() && ::chdir(setup.directory.c_str()) != 0) return failed_at(kDirectory);
  return {};
}

StepError replace_process(Executable program) {
  if (program.before_exec) program.before_exec(program);
  return PreparedExec(program).run();
}

StepResult<pid_t> fork_copy(const ChildSetup& setup, const std::function<void()>& work) {
  const pid_t parent = ::getpid(), child = ::fork();
  if (child == 0) be_copy(setup, parent, work);
  if (child < 0) return failed_at(StepError::Step::kFork);
  return child;
}

void fork_orphan(const ChildSetup& setup, const std::function<void()>& work) {
  if (const auto between = fork_copy(setup, [&] { std::ignore = fork_copy({}, work); }))
    TEMP_FAILURE_RETRY(::waitpid(*between, nullptr, 0));
}

StepResult<StartingChild> begin_child(Executable program, ChildSetup setup) {
  check(setup.kept < 0, "a program gets its descriptors as streams or as the channel");
  ProgramPipe report;
  if (!report.open(ProgramPipe::Direction::kFromProgram)) return failed_at(StepError::Step::kFork);
  if (report.theirs.get() < kFirstUnplaced) report.theirs = copy_out_of_the_way(report.theirs.get());
  if (!report.theirs.open()) return failed_at(StepError::Step::kFork);
  setup.kept = report.theirs.get();
  const PreparedExec prepared(program);
  const pid_t parent = ::getpid();
  const auto child = fork_copy({}, [&] {
    const auto ready = set_up_process(setup, parent);
    const StepError error = !ready                ? ready.error()
                            : program.before_exec ? replace_process(std::move(program))
                                                  : prepared.run();
    std::ignore = ::write(setup.kept, &error, sizeof error);
    ::_exit(kNotStarted);
  });
  if (!child) return std::unexpected(child.error());
  // The caller may signal the group before the child has run.
  if (setup.grouping == ChildSetup::Grouping::kOwnGroup) ::setpgid(*child, *child);
  return StartingChild{*child, std::move(report.ours)};
}

std::optional<StepError> StartingChild::take_failure() {
  if (!report.open()) return std::nullopt;
  StepError error;
  const ssize_t size = ::read(report.get(), &error, sizeof error);
  if (size >= 0 || errno != EAGAIN) report.reset();
  return size == sizeof error ? std::optional(error) : std::nullopt;
}

StepResult<pid_t> start_child(Executable program, ChildSetup setup) {
  auto child = begin_child(std::move(program), std::move(setup));
  if (!child) return std::unexpected(child.error());
  while (child->report.open()) {
    pollfd answer{child->report.get(), POLLIN, 0};
    ::poll(&answer, 1, -1);
    if (const auto failure = child->take_failure()) {
      TEMP_FAILURE_RETRY(::waitpid(child->pid, nullptr, 0));
      return std::unexpected(*failure);
    }
  }
  return child->pid;
}

}  // namespace systole
