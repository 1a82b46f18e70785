#include "daemon/service_notifier.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cstddef>
#include <cstdlib>

namespace systole::daemon {
namespace {

std::string status_line(const ServiceNotifier::State& state) {
  if (state.stopping) return "Stopping this node's resources and leaving the cluster";
  if (state.awaits_fencing)
    return "Staying out of the cluster after a crash, so that this node can be fenced";
  if (state.awaits_disks) return "Waiting for the SBD disks and the watchdog";
  if (state.delayed) return "Waiting after the boot, as SBD_DELAY_START says";
  if (state.members == 0) return "Looking for the other nodes";
  return fmt::format("{} {}, {} quorum, {}", state.members, state.members == 1 ? "member" : "members",
                     state.quorate ? "with" : "without", state.dc.empty() ? "no DC" : "DC " + state.dc);
}

}  // namespace

ServiceNotifier ServiceNotifier::take_from_environment() {
  const char* value = std::getenv("NOTIFY_SOCKET");
  std::string address = value != nullptr ? value : "";
  ::unsetenv("NOTIFY_SOCKET");
  return ServiceNotifier(std::move(address));
}

ServiceNotifier::ServiceNotifier(std::string address) : address_(std::move(address)) {
  const bool abstract = address_.starts_with('@');
  if ((!abstract && !address_.starts_with('/')) || address_.size() > sizeof(sockaddr_un::sun_path)) return;
  if (abstract) address_[0] = '\0';
  socket_.reset(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
}

void ServiceNotifier::update(const State& state) {
  std::string status = status_line(state);
  if (!enabled() || status == status_) return;
  if (!send(fmt::format("{}{}STATUS={}\n", ready_ ? "" : "READY=1\n",
                        state.stopping && !stopping_ ? "STOPPING=1\n" : "", status)))
    return;
  ready_ = true;
  stopping_ = state.stopping;
  status_ = std::move(status);
}

bool ServiceNotifier::send(const std::string& message) const {
  sockaddr_un to{};
  to.sun_family = AF_UNIX;
  address_.copy(to.sun_path, sizeof to.sun_path);
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + address_.size());
  return ::sendto(socket_.get(), message.data(), message.size(), MSG_NOSIGNAL,
                  reinterpret_cast<const sockaddr*>(&to), size) >= 0;
}

}  // namespace systole::daemon
