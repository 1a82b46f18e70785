#include "base/os/process/child.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <fstream>

#include "base/os/pipes.h"

namespace systole {
namespace {

class ChildProcess : public testing::Test {
 protected:
  using Step = StepError::Step;
  using Grouping = ChildSetup::Grouping;
  static constexpr uid_t kNobody = 65534;

  void SetUp() override { ASSERT_TRUE(pipe_.open()); }

  // All that the children write into the pipe.
  std::string heard() {
    pipe_.write.reset();
    std::string text;
    for (char byte = 0; ::read(pipe_.read.get(), &byte, 1) == 1;) text += byte;
    EXPECT_TRUE(pipe_.open());
    return text;
  }
  static void say(int fd, const std::string& text) { std::ignore = ::write(fd, text.data(), text.size()); }
  static int status_of(pid_t child) {
    int status = -1;
    EXPECT_EQ(::waitpid(child, &status, 0), child);
    return status;
  }
  std::string output_of(Executable program, ChildSetup setup = {}) {
    setup.streams[1] = pipe_.write.get();
    const auto child = start_child(std::move(program), setup);
    if (!child) return child.error().text();
    std::string text = heard();
    EXPECT_EQ(status_of(*child), 0);
    return text;
  }
  static Executable shell(const std::string& script) { return {{"sh", "-c", script}}; }
  static Executable status_line(const std::string& name) {
    return {{"sed", "-n", "s/^" + name + ":\\s*//p", "/proc/self/status"}};
  }
  static std::pair<Step, int> failure_of(Executable program, ChildSetup setup = {}) {
    const auto child = start_child(std::move(program), std::move(setup));
    return child ? std::pair(Step::kExec, 0) : std::pair(child.error().step, child.error().number);
  }

  Pipe pipe_;
};

TEST_F(ChildProcess, GetsItsWordsEnvironmentDirectoryAndUmask) {
  EXPECT_EQ(output_of({{"/usr/bin/env"}, std::vector<std::string>{"A=1 2"}}), "A=1 2\n");
  EXPECT_EQ(output_of({.words = {"other", "-c", "echo $0"}, .file = "/bin/sh"}), "other\n");
  EXPECT_EQ(output_of(shell("pwd; umask"), {.umask = 0027, .directory = "/proc"}), "/proc\n0027\n");
}

TEST_F(ChildProcess, AFailedStartNamesItsStepAndLeavesNoChild) {
  const auto copy = fork_copy({}, [] {
    const bool named =
        failure_of({{"/no/such"}}) == std::pair(Step::kExec, ENOENT) &&
        failure_of({.words = {"true"}, .file = "true"}, {.directory = "/proc"}) ==
            std::pair(Step::kExec, ENOENT) &&
        failure_of({{"true"}}, {.directory = "/no/such"}) == std::pair(Step::kDirectory, ENOENT) &&
        failure_of({{"true"}}, {.streams = {-1, 1, 2}}) == std::pair(Step::kDescriptors, EBADF);
    ::_exit(!named ? 1 : ::wait(nullptr) > 0 ? 2 : 0);
  });
  EXPECT_EQ(status_of(copy.value()), 0);
}

TEST_F(ChildProcess, AFileWithoutInterpreterRunsOnlyIfItMayBeShellText) {
  const std::string path = testing::TempDir() + "systole-shell-text-" + std::to_string(::getpid());
  std::ofstream(path) << "echo ran\n";
  ::chmod(path.c_str(), 0700);
  EXPECT_EQ(failure_of({{path}}), std::pair(Step::kExec, ENOEXEC));
  EXPECT_EQ(output_of({.words = {path}, .may_be_shell_text = true}), "ran\n");
  ::unlink(path.c_str());
}

TEST_F(ChildProcess, LeadsAGroupOrASessionOnlyIfAsked) {
  const auto leads = shell("set -- $(cat /proc/$$/stat); echo $(($5 == $$)) $(($6 == $$))");
  EXPECT_EQ(output_of(leads), "0 0\n");
  EXPECT_EQ(output_of(leads, {.grouping = Grouping::kOwnGroup}), "1 0\n");
  EXPECT_EQ(output_of(leads, {.grouping = Grouping::kOwnSession}), "1 1\n");
}

TEST_F(ChildProcess, InheritsSignalsExceptThoseNamed) {
  const auto bits = [&](const char* name, const ChildSetup& setup) {
    constexpr unsigned long long kUserSignals = 1 << (SIGUSR1 - 1) | 1 << (SIGUSR2 - 1);
    return (std::stoull(output_of(status_line(name), setup), nullptr, 16) & kUserSignals) >> (SIGUSR1 - 1);
  };
  const sigset_t first = signal_set({SIGUSR1}), second = signal_set({SIGUSR2});
  sigset_t mask;
  ::pthread_sigmask(SIG_SETMASK, &first, &mask);
  const auto one = std::signal(SIGUSR1, SIG_IGN), two = std::signal(SIGUSR2, SIG_IGN);
  EXPECT_EQ(bits("SigIgn", {}), 0b101U);
  EXPECT_EQ(bits("SigIgn", {.restored = second}), 0b001U);
  EXPECT_EQ(bits("SigIgn", {.restored = every_signal()}), 0U);
  EXPECT_EQ(bits("SigBlk", {}), 0b001U);
  EXPECT_EQ(bits("SigBlk", {.blocked = second}), 0b100U);
  std::signal(SIGUSR1, one);
  std::signal(SIGUSR2, two);
  ::pthread_sigmask(SIG_SETMASK, &mask, nullptr);
}

TEST_F(ChildProcess, InheritsOtherDescriptorsUnlessTheyAreClosed) {
  const Fd stray(::fcntl(pipe_.read.get(), F_DUPFD, 100));
  const Executable list{{"ls", "/proc/self/fd"}};  // It has one descriptor of its own.
  EXPECT_THAT(output_of(list), testing::HasSubstr(std::to_string(stray.get())));
  EXPECT_EQ(output_of(list, {.close_others = true}), "0\n1\n2\n3\n");
  EXPECT_EQ(output_of(list, {.channel = stray.get(), .close_others = true}), "0\n1\n2\n3\n4\n");
  EXPECT_EQ(output_of({{"readlink", "/proc/self/fd/0"}}, {.streams = ChildSetup::kNoStreams}), "/dev/null\n");
}

// The pipe and the report of the failure both get numbers that the child is to have for something else.
TEST_F(ChildProcess, AParentWithoutStandardStreamsStartsChildrenAllTheSame) {
  constexpr int kClose = ChildSetup::kClose, kNull = ChildSetup::kNull;
  const auto copy = fork_copy({.streams = {pipe_.write.get(), kClose, kClose}, .close_others = true}, [] {
    ::fcntl(0, F_SETFD, FD_CLOEXEC);
    const ChildSetup setup{.streams = {kNull, 0, kNull}, .channel = 0};
    status_of(start_child(shell("echo out; echo channel >&3"), setup).value());
    status_of(start_child(shell("echo same >&0"), {.streams = {0, kNull, kNull}}).value());
    if (failure_of({{"/no/such"}}, setup).second == ENOENT) say(0, "reported\n");
  });
  EXPECT_EQ(heard(), "out\nchannel\nsame\nreported\n");
  EXPECT_EQ(status_of(copy.value()), 0);
}

TEST_F(ChildProcess, TheLastStepRunsInTheChildBeforeItsLimitOfFilesFalls) {
  Executable program = shell("echo $PLACE; ulimit -n; cat /proc/self/oom_score_adj");
  program.open_files = rlimit{20, 20};
  program.before_exec = [](Executable& changed) {
    if (Fd(::fcntl(1, F_DUPFD, 100)).open() && ::access("self", F_OK) == 0)
      changed.environment = {"PLACE=proc"};
  };
  EXPECT_EQ(output_of(program, {.oom_score = "1000", .directory = "/proc"}), "proc\n20\n1000\n");
}

TEST_F(ChildProcess, BeginningDoesNotWaitForAChildThatHangs) {
  const auto hang = [&](Executable&) {
    char byte = 0;
    std::ignore = ::read(pipe_.read.get(), &byte, 1);
  };
  auto child = begin_child({.words = {"/no/such"}, .before_exec = hang}).value();
  EXPECT_FALSE(child.take_failure());
  EXPECT_TRUE(child.report.open());
  say(pipe_.write.get(), "!");
  EXPECT_EQ(WEXITSTATUS(status_of(child.pid)), 127);
  EXPECT_EQ(child.take_failure().value().number, ENOENT);
  EXPECT_FALSE(child.report.open());
}

TEST_F(ChildProcess, ACopyHasItsNameAndOnlyTheKeptDescriptor) {
  const int kept = pipe_.write.get(), other = pipe_.read.get();
  const Fd above(::fcntl(other, F_DUPFD, kept + 1));
  const auto copy = fork_copy({.name = "a-copy", .close_others = true, .kept = kept}, [&] {
    char name[16] = {};
    ::prctl(PR_GET_NAME, name);
    if (::fcntl(other, F_GETFD) < 0 && ::fcntl(above.get(), F_GETFD) < 0) say(kept, name);
  });
  EXPECT_EQ(heard(), "a-copy");
  EXPECT_EQ(status_of(copy.value()), 0);
}

TEST_F(ChildProcess, ACopyWhoseSetupFailsDoesNoWork) {
  const auto copy = fork_copy({.directory = "/no/such"}, [&] { say(pipe_.write.get(), "worked"); });
  EXPECT_EQ(heard(), "");
  EXPECT_EQ(WEXITSTATUS(status_of(copy.value())), 127);
}

TEST_F(ChildProcess, AnOrphanIsNotOurChild) {
  fork_orphan({.channel = pipe_.write.get()}, [] { say(ChildSetup::kChannel, std::to_string(::getpid())); });
  EXPECT_EQ(::waitpid(std::stoi(heard()), nullptr, WNOHANG), -1);
}

TEST_F(ChildProcess, DiesWithItsParentEvenAsAnotherUser) {
  ChildSetup setup{.streams = {ChildSetup::kNull, pipe_.write.get(), ChildSetup::kNull},
                   .death_signal = SIGKILL};
  if (::geteuid() == 0) setup.user = UserIds::with_one_group(kNobody, kNobody);
  const auto parent = fork_copy({}, [&] {
    if (start_child(shell("sleep 5 >&-; echo survived"), setup)) say(pipe_.write.get(), "started");
  });
  EXPECT_EQ(heard(), "started");
  EXPECT_EQ(status_of(parent.value()), 0);
}

TEST_F(ChildProcess, ASetupFailsIfTheParentHasEndedAlready) {
  const auto copy =
      fork_copy({}, [] { ::_exit(set_up_process({.death_signal = SIGKILL}, ::getpid()) ? 1 : 0); });
  EXPECT_EQ(status_of(copy.value()), 0);
}

TEST_F(ChildProcess, EntersItsDirectoryWithTheRightsOfItsUser) {
  if (::geteuid() != 0) GTEST_SKIP() << "it needs root";
  const auto nobody = UserIds::with_one_group(kNobody, kNobody);
  EXPECT_EQ(output_of({{"id", "-u"}}, {.user = nobody}), "65534\n");
  std::string closed = testing::TempDir() + "systole-closed-XXXXXX";
  ASSERT_NE(::mkdtemp(closed.data()), nullptr);
  EXPECT_EQ(failure_of({{"true"}}, {.user = nobody, .directory = closed}),
            std::pair(Step::kDirectory, EACCES));
  ::rmdir(closed.c_str());
}

}  // namespace
}  // namespace systole
