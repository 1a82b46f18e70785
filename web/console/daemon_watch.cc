#include "web/console/daemon_watch.h"

#include "ipc/client.h"
#include "ipc/systole.pb.h"

namespace systole::web {
namespace {

constexpr Seconds kProbeEvery{1};
constexpr Milliseconds kReconnectAfter{250};
constexpr std::uint32_t kAnswerTimeMs = 4000;

Result<ipc::Client> subscribe(const std::string& socket_path) {
  auto daemon = ipc::Client::connect(socket_path, kClientName);
  if (!daemon) return daemon;
  ipc::Request request;
  request.set_timeout_ms(kAnswerTimeMs);
  request.mutable_subscribe()->set_cib(true);
  request.mutable_subscribe()->set_view(true);
  request.mutable_subscribe()->set_fencing(true);
  if (const auto answer = daemon->call(std::move(request)); !answer) return fail(answer.error());
  return daemon;
}

// Shows that the daemon answers, and returns what can change without an event.
Result<std::string> probe(ipc::Client& daemon) {
  ipc::Request request;
  request.set_timeout_ms(kAnswerTimeMs);
  request.mutable_status()->set_ring(true);
  return daemon.call(std::move(request)).transform([](const ipc::Response& answer) {
    const ipc::Status& status = answer.status();
    std::string state =
        fmt::format("{} {} {} {} ", status.dc(), status.state(), status.quorate(), status.votes());
    for (const ipc::Status::Link& link : status.links()) state += link.up() ? '+' : '-';
    for (const std::uint64_t left : status.fencing_waits_ms()) state += fmt::format(" {}", left / 1000);
    return state;
  });
}

}  // namespace

DaemonWatch::DaemonWatch(std::string socket_path, Feed& feed, Logger log)
    : socket_path_(std::move(socket_path)),
      feed_(feed),
      log_(std::move(log)),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

void DaemonWatch::run(const std::stop_token& stop) {
  while (feed_.wait_for_readers(stop)) {
    const auto followed = follow(stop);
    if (followed) continue;
    if (!std::exchange(lost_, true))
      log_.warning("Cannot reach the cluster daemon: {}", followed.error().message);
    feed_.unreachable(followed.error());
    std::this_thread::sleep_for(kReconnectAfter);
  }
}

Result<void> DaemonWatch::follow(const std::stop_token& stop) {
  auto daemon = subscribe(socket_path_);
  if (!daemon) return fail(daemon.error());
  if (std::exchange(lost_, false)) log_.notice("The cluster daemon answers again");

  std::string state;  // Differs from the first probe's, so changes before the subscription are not missed.
  Time next_probe{};
  while (!stop.stop_requested() && feed_.has_readers()) {
    const Time now = std::chrono::steady_clock::now();
    if (now >= next_probe) {
      const auto probed = probe(*daemon);
      if (!probed) return fail(probed.error());
      if (std::exchange(state, *probed) != *probed) feed_.changed();
      next_probe = now + kProbeEvery;
    }
    const auto event = daemon->next_event(next_probe - now);
    if (event) feed_.changed();
    if (!event && event.error().code != Errc::kTimeout) return fail(event.error());
  }
  return {};
}

}  // namespace systole::web
