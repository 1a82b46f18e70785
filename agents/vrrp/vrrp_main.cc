// systole-vrrp: the part of the agent vrrp-notify that talks to its keeper, and starts one if there is none.
//
//   VRRP_STATE_FILE=FILE systole-vrrp ACTION
//   systole-vrrp tracked NAME VALUE SOCKET...   An empty value announces that the attribute is deleted.
//   systole-vrrp placed NAME                    Exits with 0 if that tracker is to run on this node.
#include <sys/socket.h>

#include <csignal>
#include <span>

#include "agents/ocf.h"
#include "agents/vrrp/cluster_link.h"
#include "agents/vrrp/keeper.h"
#include "base/os/local_socket.h"
#include "base/os/process/child.h"
#include "base/text.h"
#include "base/version_option.h"

namespace systole::agents::vrrp {
namespace {

constexpr Seconds kActionWaits{6}, kTrackerWaits{2};

Environment own_environment() {
  Environment environment;
  for (char** entry = environ; *entry != nullptr; ++entry) environment.emplace_back(*entry);
  return environment;
}

// Nothing if the keeper has ended or hangs.
std::optional<std::string> ask(const Fd& keeper, const std::string& action, const Environment& environment) {
  std::string request = action + '\0';
  for (const std::string& entry : environment) request += entry + '\0';
  send_all(keeper.get(), request);
  return receive_all(keeper.get());
}

void kill_keeper(const Fd& keeper) {
  ucred process{};
  socklen_t size = sizeof process;
  if (::getsockopt(keeper.get(), SOL_SOCKET, SO_PEERCRED, &process, &size) == 0 && process.pid > 1)
    ::kill(process.pid, SIGKILL);
}

// The child listens itself, so that the socket tells its process id. The parent returns once it does.
Result<void> start_keeper(const std::string& state_file, const Settings& settings) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return fail(Errc::kIo, "cannot start the keeper: {}", std::strerror(errno));
  const Fd from_child(ends[0]);
  Fd to_parent(ends[1]);
  const auto child = fork_copy({}, [&] {
    auto listener = listen_at(socket_beside(state_file));
    if (!listener) return send_all(to_parent.get(), listener.error().message);
    if (set_up_process(ChildSetup::detached(listener->get())))
      run_keeper(std::move(*listener), state_file, settings, own_environment());
  });
  if (!child) return fail(Errc::kIo, "cannot start the keeper: {}", child.error().text());
  to_parent.reset();
  const std::string error = receive_all(from_child.get()).value_or("");
  return error.empty() ? Result<void>() : fail(Errc::kIo, "{}", error);
}

Ocf refuse(Ocf code, std::string_view reason) {
  exit_reason(reason);
  return code;
}

Ocf act(const std::string& action, const std::string& state_file) {
  const Environment environment = own_environment();
  const auto settings = settings_in(environment);
  if (!settings && is_one_of(action, "validate-all start reload-agent"))
    return refuse(Ocf::kNotConfigured, settings.error().message);
  if (action == "validate-all") return Ocf::kSuccess;
  // A keeper that hangs or has died is replaced. The next one goes on from the state file.
  for (const bool is_new : {false, true}) {
    if (is_new) {
      ::unlink(socket_beside(state_file).c_str());
      if (action == "release") return Ocf::kSuccess;
      if (!settings && action == "stop")
        return ::unlink(state_file.c_str()) == 0 ? Ocf::kSuccess : Ocf::kGeneric;
      const auto started =
          settings.and_then([&](const Settings& valid) { return start_keeper(state_file, valid); });
      if (!started) return refuse(Ocf::kGeneric, started.error().message);
    }
    const auto keeper = connect_to(socket_beside(state_file), kActionWaits);
    if (!keeper) continue;
    if (const auto code = number_from<int>(ask(*keeper, action, environment).value_or(""))) {
      if (static_cast<Ocf>(*code) == Ocf::kGeneric)
        exit_reason(fmt::format("the state file {} cannot be changed", state_file));
      return static_cast<Ocf>(*code);
    }
    kill_keeper(*keeper);
  }
  return refuse(Ocf::kGeneric, "the keeper does not answer");
}

Ocf run(std::span<char*> words) {
  if (words.size() >= 3 && std::string_view(words[0]) == "tracked") {
    const Environment result{fmt::format("{}={}", kTrackedName, words[1]),
                             fmt::format("{}={}", kTrackedValue, words[2])};
    const auto tell_all = [&](const std::string& action) {
      for (const char* socket : words.subspan(3))
        if (const auto keeper = connect_to(socket, kTrackerWaits)) ask(*keeper, action, result);
    };
    // The first keeper in FAULT has the others demoted. One that did not know why would enter BACKUP.
    if (std::string_view(words[2]) == "0") tell_all("foretold");
    tell_all(std::string_view(words[2]).empty() ? "withdrawn" : "tracked");
    return Ocf::kSuccess;
  }
  if (words.size() == 2 && std::string_view(words[0]) == "placed")
    return ClusterLink().is_placed_here(words[1]) ? Ocf::kSuccess : Ocf::kNotRunning;
  const std::string state_file = variable_in(own_environment(), "VRRP_STATE_FILE");
  if (words.size() != 1 || state_file.empty())
    return refuse(Ocf::kInvalidArguments, "only the agent ocf:systole:vrrp-notify runs this program");
  return act(words[0], state_file);
}

}  // namespace
}  // namespace systole::agents::vrrp

int main(int argc, char** argv) {
  if (systole::answered_version(argc, argv)) return 0;
  return static_cast<int>(
      systole::agents::vrrp::run(std::span(argv, static_cast<std::size_t>(argc)).subspan(1)));
}
