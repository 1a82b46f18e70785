#include "lrmd/watched_processes.h"

#include <csignal>

namespace systole::lrmd {
namespace {

constexpr Seconds kPingEvery{1};

}  // namespace

WatchedProcesses::WatchedProcesses(Timers& timers, Logger log, Processes& helper, Ping ping,
                                   std::function<void()> give_up)
    : log_(std::move(log)),
      helper_(helper),
      ping_(std::move(ping)),
      give_up_(std::move(give_up)),
      timer_(timers) {
  timer_.start(kPingEvery, [this] { tick(); });
}

Processes::Id WatchedProcesses::start(ProcessSpec spec, std::function<void(ProcessResult)> done) {
  const auto id = std::make_shared<Id>();
  *id = helper_.start(std::move(spec),
                      [this, alive = alive_.watch(), id, done = std::move(done)](ProcessResult result) {
                        if (!alive) return;
                        running_.erase(*id);
                        killed_.erase(*id);
                        // A ping may wait behind many starts, so a result counts too. A refusal may not have
                        // reached the helper.
                        if (result.end != ProcessResult::End::kFailedToStart) heard();
                        if (done) done(std::move(result));
                      });
  running_.insert(*id);
  return *id;
}

void WatchedProcesses::kill(Id id, int signal) {
  if (signal == SIGKILL && running_.contains(id)) killed_.insert(id);
  helper_.kill(id, signal);
}

void WatchedProcesses::heard() {
  if (is_silent()) log_.notice("The process helper systole-execd answers again after {} s", silent_.count());
  silent_ = overdue_ = {};
}

void WatchedProcesses::tick() {
  timer_.start(kPingEvery, [this] { tick(); });
  if (!std::exchange(pinging_, true)) {
    return ping_([this, alive = alive_.watch()] {
      if (!alive) return;
      pinging_ = false;
      heard();
    });
  }
  silent_ += kPingEvery;
  if (silent_ == kSilentAfter)
    log_.warning(
        "The process helper systole-execd has not answered for {} s, so this node cannot monitor, start, "
        "stop or fence anything",
        silent_.count());
  if (!killed_.empty()) overdue_ += kPingEvery;
  if (overdue_ <= kGiveUpAfter) return;  // The first tick stands for only a part of a second.
  timer_.cancel();
  log_.critical(
      "The process helper systole-execd is still silent {} s after it was told to end an operation; exiting, "
      "so that a new daemon or the other nodes recover this node's resources",
      kGiveUpAfter.count());
  give_up_();
}

}  // namespace systole::lrmd
