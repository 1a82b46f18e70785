#include "agents/process/stop.h"

#include <csignal>
#include <thread>

#include "agents/process/program.h"
#include "agents/process/record.h"

namespace systole::agents::process {
namespace {

using SteadyClock = std::chrono::steady_clock;
using Moment = SteadyClock::time_point;

// After the last of its descendants, a keeper waits up to a second for its log.
constexpr Duration kKeeperEnds = Milliseconds(1500);
// Most workers end within this time, also on a busy node. A list of the node's processes can cost more than
// all the rest of a stop.
constexpr Duration kBeforeListing = Milliseconds(500);
constexpr Duration kOnlyHeldRemain = Milliseconds(200);

class Stop {
 public:
  Stop(Family& family, const std::string& path, Duration time)
      : family_(family),
        path_(path),
        kill_at_(began_ + time - std::min<Duration>(Seconds(5), time / 4)),
        give_up_at_(began_ + time - std::min<Duration>(Milliseconds(500), time / 10)) {}

  Result<void> run() {
    const Record record = load_record(path_);
    keeper_ = family_.keeper(record);
    if (keeper_) send_signal(*keeper_, SIGCONT);
    if (const auto program = family_.program(record)) ask_program(*program);
    // Only a keeper that this stop has seen alive can have written the record since.
    const auto is_proven = [&] { return keeper_ && load_record(path_).is_final(); };
    if (!is_proven())
      if (auto asked = ask_the_rest(); !asked) return asked;
    if (!is_proven())
      if (auto ended = watch_and_kill(); !ended) return ended;
    wait_until(std::min(give_up_at_, SteadyClock::now() + kKeeperEnds),
               [&] { return !keeper_ || !is_running(*keeper_); });
    ::unlink(path_.c_str());
    return {};
  }

 private:
  void pause() const {
    std::this_thread::sleep_for(
        std::clamp<Duration>((SteadyClock::now() - began_) / 4, Milliseconds(1), Milliseconds(50)));
  }

  bool wait_until(Moment latest, const std::function<bool()>& is_done) const {
    for (; !is_done(); pause())
      if (SteadyClock::now() >= latest) return false;
    return true;
  }

  // A keeper takes its mark off when it has no descendants left.
  bool is_kept() const { return keeper_ && family_.has_mark(keeper_->pid) && is_running(*keeper_); }

  // When the program has ended, its process group is told too. It has the children of a wrapper script.
  void ask_program(const ProcessStat& program) {
    for (const int signal : {signal_, SIGCONT}) send_signal(program, signal);
    told_program_ = program.pid;
    if (!wait_until(began_ + (kill_at_ - began_) * 4 / 5, [&] { return !is_running(program); }) || !is_kept())
      return;
    for (const int signal : {signal_, SIGCONT}) ::kill(-program.pid, signal);
    told_group_ = program.pid;
    const Moment now = SteadyClock::now();
    wait_until(now + std::min<Duration>(kBeforeListing, (kill_at_ - now) / 2), [&] { return !is_kept(); });
  }

  // No process gets the signal twice, because many take a second one as the order to end at once.
  Result<void> ask_the_rest() {
    const auto left = family_.members();
    if (!left) return fail(left.error());
    for (const ProcessStat& each : *left)
      if (!is_keeper(each) && each.pid != told_program_ && each.group != told_group_)
        for (const int signal : {signal_, SIGCONT}) send_signal(each, signal);
    wait_until(kill_at_, [&] { return !is_kept(); });
    return {};
  }

  // A list of processes can miss one that forks and ends meanwhile, but the keeper knows from the kernel
  // whether it has descendants. So it is killed only if it waits for a dead one that a debugger holds.
  Result<void> watch_and_kill() {
    Moment others_seen = SteadyClock::now();
    for (int empty_lists = 0; empty_lists < 2;) {
      auto left = family_.members();
      if (!left) return fail(left.error());
      if (!is_kept()) std::erase_if(*left, [&](const ProcessStat& each) { return is_keeper(each); });
      empty_lists = left->empty() ? empty_lists + 1 : 0;
      if (left->empty()) continue;
      const Moment now = SteadyClock::now();
      if (now >= give_up_at_) return fail(Errc::kTimeout, "these processes do not end: {}", describe(*left));
      if (left->size() > 1 || !is_keeper(left->front()) || !family_.has_held_process()) others_seen = now;
      if (now - others_seen > kOnlyHeldRemain) send_signal(*keeper_, SIGKILL);
      if (now >= kill_at_)
        kill_all(*left);
      else
        pause();
    }
    return {};
  }

  // A process that keeps handing over to a new one is caught by its group. The program has a session of its
  // own, so no other process can be in such a group.
  void kill_all(const std::vector<ProcessStat>& processes) {
    if (!std::exchange(killed_, true))
      say(fmt::format("Killing what has not ended within {} ms: {}", to_ms(SteadyClock::now() - began_),
                      describe(processes)));
    for (const ProcessStat& each : processes) {
      if (is_keeper(each)) continue;
      if (each.group > 1 && each.group != ::getpgrp() && (!keeper_ || each.group != keeper_->pid))
        ::kill(-each.group, SIGKILL);
      send_signal(each, SIGKILL);
    }
    std::this_thread::sleep_for(Milliseconds(2));
  }

  bool is_keeper(const ProcessStat& process) const { return keeper_ && process.pid == keeper_->pid; }

  Family& family_;
  const std::string& path_;
  const int signal_ = read_stop_signal().value_or(SIGTERM);
  const Moment began_ = SteadyClock::now(), kill_at_, give_up_at_;
  std::optional<ProcessStat> keeper_;
  std::optional<pid_t> told_program_, told_group_;
  bool killed_ = false;
};

}  // namespace

Result<void> end_all(Family& family, const std::string& record, Duration time) {
  return Stop(family, record, time).run();
}

}  // namespace systole::agents::process
