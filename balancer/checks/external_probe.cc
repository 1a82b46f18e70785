// Runs a program. Its exit status decides, and the first line of its output becomes part of the reason.
#include <sys/epoll.h>
#include <sys/wait.h>

#include <array>
#include <csignal>
#include <cstring>

#include "balancer/checks/children.h"
#include "balancer/checks/probe.h"
#include "base/os/child_end.h"
#include "base/os/pipes.h"
#include "base/os/process/child.h"

namespace systole::balancer::checks {
namespace {

// Nothing: the check runs with the ids and groups of this process.
Result<std::optional<UserIds>> account_of(const ExternalCheck& external) {
  const auto user =
      external.user.empty() ? User{.uid = ::geteuid(), .gid = ::getegid()} : find_user(external.user);
  if (!user) return fail(Errc::kNotFound, "The check's user \"{}\" does not exist", external.user);
  const auto group = external.group.empty() ? user->gid : find_group(external.group);
  if (!group) return fail(Errc::kNotFound, "The check's group \"{}\" does not exist", external.group);
  if (user->uid == ::geteuid() && *group == ::getegid()) return std::nullopt;
  return UserIds::with_one_group(user->uid, *group);
}

class ExternalProbe final : public Probe {
 public:
  using Probe::Probe;
  ~ExternalProbe() override {
    if (child_.pid > 0) context_.children.abandon(child_.pid);
  }

 private:
  void start() override {
    if (context_.children.overwhelmed()) return finish(system_failure(EAGAIN));
    const auto account = account_of(check_.external);
    if (!account) return finish(library_failure(account.error().message));
    ProgramPipe output;
    if (!output.open(ProgramPipe::Direction::kFromProgram)) return finish(system_failure(errno));
    auto child = begin_child({.words = check_.external.arguments,
                              .may_be_shell_text = true,
                              .open_files = context_.children.descriptor_limit()},
                             {.grouping = ChildSetup::Grouping::kOwnGroup,
                              .restored = every_signal(),
                              .blocked = signal_set({}),
                              .streams = {ChildSetup::kNull, output.theirs.get(), output.theirs.get()},
                              .close_others = true,
                              .user = *account,
                              .death_signal = SIGTERM});
    if (!child) return finish(system_failure(child.error().number));
    child_ = std::move(*child);
    output_ = std::move(output.ours);
    process_ = child_end(child_.pid);
    if (process_.open())
      watch_or_finish(exit_watch_, process_.get(), EPOLLIN);
    else
      exit_poll_.after(kChildPollInterval);
    watch_or_finish(output_watch_, output_.get(), EPOLLIN);
  }

  void read_output() {
    std::array<char, 16 << 10> buffer;
    const ssize_t count = ::read(output_.get(), buffer.data(), buffer.size());
    if (count == 0) output_watch_.cancel();
    if (count <= 0) return;
    if (text_.size() < 256)
      text_.append(buffer.data(), std::min<std::size_t>(static_cast<std::size_t>(count), 256));
    if ((written_ += static_cast<std::size_t>(count)) > kMaxReplyBytes) finish(reply_too_long());
  }

  void on_exit() {
    int status = 0;
    const pid_t reaped = ::waitpid(child_.pid, &status, WNOHANG);
    if (reaped == 0 && !process_.open()) exit_poll_.after(kChildPollInterval);
    if (reaped == 0) return;
    child_.pid = -1;
    exit_watch_.cancel();
    if (reaped < 0) return finish({{.reason = "The exit status of a check program was lost"}, true});
    if (const auto error = child_.take_failure()) {
      Outcome refused =
          failed(fmt::format("Could not run {}: {}", check_.external.arguments[0], error->text()));
      refused.shortage = system_failure(error->number).shortage;
      return finish(refused);
    }
    if (WIFSIGNALED(status))
      return finish(failed(fmt::format("The check program was ended by signal {}", WTERMSIG(status))));
    read_output();
    const int code = WEXITSTATUS(status);
    const std::string reason = fmt::format("Exit status {}{}{}", code, text_.empty() ? "" : ": ", text_);
    const bool weighted = check_.external.dynamic && code >= 2;
    Outcome judged = code == 0 || weighted ? passed(reason) : failed(reason);
    if (weighted) judged.result.weight = code - 2;
    finish(judged);
  }

  StartingChild child_;
  Fd process_, output_;
  Watch exit_watch_{context_.poller, [this](std::uint32_t) { on_exit(); }};
  Timer exit_poll_{context_.poller, [this] { on_exit(); }};
  Watch output_watch_{context_.poller, [this](std::uint32_t) { read_output(); }};
  std::string text_;
  std::size_t written_ = 0;
};

}  // namespace

ProbePtr external_probe(Context& context, const Check& check) {
  return std::make_unique<ExternalProbe>(context, check);
}

Result<void> validate_external(const Check& check) {
  if (check.external.arguments.empty())
    return fail(Errc::kInvalidConfig, "An external check needs a program");
  if (auto account = account_of(check.external); !account) return fail(account.error());
  return {};
}

}  // namespace systole::balancer::checks
