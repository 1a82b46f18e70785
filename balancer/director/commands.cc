#include "balancer/director/commands.h"

#include <net/if.h>
#include <sys/socket.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <thread>

#include "balancer/config/values.h"
#include "balancer/director/daemon.h"
#include "base/ocf.h"
#include "base/os/process/child.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

constexpr Seconds kPingTimeout{15};
constexpr Seconds kReloadTimeout{60};
constexpr Seconds kStopTimeout{10};

// OCF's exit codes for a resource. Otherwise LSB's, but that every fault of the configuration is 2.
int report_error(const Instance& instance, const Error& error) {
  fmt::print(stderr, "{}{}\n", instance.is_resource ? "" : "ldirectord: ", error.message);
  switch (error.code) {
    case Errc::kInvalidConfig:
      return 2;
    case Errc::kDenied:
      return 4;
    case Errc::kUnsupported:
      return 5;
    case Errc::kNotFound:
      return instance.is_resource ? 5 : 2;
    case Errc::kInvalidArgument:
      return instance.is_resource ? 6 : 2;
    default:
      return 1;
  }
}

void print_warnings(const std::vector<std::string>& warnings) {
  for (const std::string& warning : warnings) fmt::print(stderr, "warning: {}\n", warning);
}

int report_outcome(const Instance& instance, const Result<std::string>& outcome) {
  if (!outcome) return report_error(instance, outcome.error());
  print_warnings(split(*outcome, "\n"));
  return 0;
}

Result<std::string> ask_director(const Instance& instance, std::string_view request, Seconds timeout) {
  const auto connection = connect_to(instance.control_socket(), timeout);
  if (!connection)
    return fail(connection.error().code == Errc::kDenied ? Errc::kDenied : Errc::kIo, "{}",
                connection.error().message);
  send_all(connection->get(), request);
  return decode_outcome(receive_all(connection->get()));
}

// Not a failure: the cluster would stop the director, and could not start it with that configuration.
int report_degraded(std::string_view refusal) {
  fmt::print(stderr,
             "The director runs on with its previous configuration, because it refused the new one: {}\n",
             refusal);
  return ocf::kDegraded;
}

int reload_director(const Instance& instance) {
  if (!instance.running_pid()) {
    fmt::print(stderr, "{} is stopped; start it instead\n", instance.name);
    return instance.is_resource ? ocf::kNotRunning : 1;
  }
  std::string request(kReloadRequest);
  for (const auto& [name, value] : instance.parameters)
    request += fmt::format("{0}{1}{0}{2}", '\0', name, value);
  const auto outcome = ask_director(instance, request, kReloadTimeout);
  if (!outcome && instance.is_resource && outcome.error().code != Errc::kTimeout) {
    if (ask_director(instance, kPingRequest, kPingTimeout)) return report_degraded(outcome.error().message);
  }
  return report_outcome(instance, outcome);
}

// Whoever started the director waits for all its descriptors to close, and must not kill it with its own
// group.
Result<void> detach_from_caller(int kept) {
  const auto detached = set_up_process(ChildSetup::detached(kept));
  if (detached) return {};
  return fail(Errc::kIo, "cannot close the caller's descriptors (are /dev and /proc mounted?): {}",
              detached.error().text());
}

int start_in_background(const Instance& instance, Loaded loaded) {
  const auto failure = [&](int error) {
    return report_error(instance,
                        {Errc::kIo, fmt::format("cannot start the director: {}", std::strerror(error))});
  };
  const pid_t starter = getpid();
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return failure(errno);
  const Fd director(ends[0]);
  Fd caller(ends[1]);
  const auto child = fork_copy({}, [&] {
    const auto outcome = detach_from_caller(caller.get()).and_then([&] {
      return run_director(instance, std::move(loaded), starter, [&] {
        send_all(caller.get(), encode_outcome(std::string()));
        caller.reset();
      });
    });
    if (!outcome && caller.open()) send_all(caller.get(), encode_outcome(fail(outcome.error())));
    std::_Exit(outcome ? 0 : 1);
  });
  if (!child) return failure(child.error().number);
  caller.reset();
  return report_outcome(instance, decode_outcome(receive_all(director.get())));
}

int start_director(const Instance& instance) {
  if (const auto pid = instance.running_pid(); pid && !instance.debug) {
    if (instance.is_resource) return reload_director(instance);
    fmt::print("ldirectord for {} is already running with pid: {}\n", instance.configuration, *pid);
    return 0;
  }
  auto loaded = instance.load();
  if (!loaded) return report_error(instance, loaded.error());
  if (instance.debug || (loaded->config.supervised && !instance.is_resource)) {
    const auto outcome = run_director(instance, std::move(*loaded), std::nullopt, [] {});
    return outcome ? 0 : report_error(instance, outcome.error());
  }
  print_warnings(loaded->warnings);
  loaded->config.supervised = false;
  return start_in_background(instance, std::move(*loaded));
}

// False if it still runs. `perl` was read before the first signal, because that program removes its pid file
// before it ends.
bool end_director(const Instance& instance, std::optional<pid_t> perl, int signal_number) {
  const auto running = [&] {
    return perl && access(fmt::format("/proc/{}/exe", *perl).c_str(), F_OK) == 0 ? perl
                                                                                 : instance.running_pid();
  };
  const auto pid = running();
  if (pid && *pid > 0) kill(*pid, signal_number);  // 0: it is in another PID namespace.
  const Time deadline = std::chrono::steady_clock::now() + kStopTimeout;
  while (running()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(Milliseconds(20));
  }
  return true;
}

int stop_director(const Instance& instance) {
  const auto perl = instance.perl_pid();
  if (!end_director(instance, perl, SIGTERM) && !end_director(instance, perl, SIGKILL)) {
    return report_error(
        instance,
        {Errc::kTimeout, fmt::format("cannot end the process of {}; run this as root", instance.name)});
  }
  const auto cleaned = clean_up_after(instance);
  return cleaned ? 0 : report_error(instance, {Errc::kIo, cleaned.error().message});
}

int report_status(const Instance& instance) {
  // As a failure, it makes the cluster stop that process and start this program.
  if (const auto pid = instance.perl_pid())
    return report_error(
        instance,
        {Errc::kIo, fmt::format("the Perl program still runs this director, with pid {}; restart it", *pid)});
  if (const auto pid = instance.running_pid()) {
    const auto answer = ask_director(instance, kPingRequest, kPingTimeout);
    if (!answer && answer.error().code != Errc::kDenied) return report_error(instance, answer.error());
    const int code = answer && !answer->empty() ? report_degraded(*answer) : 0;
    if (instance.is_resource) return code;
    fmt::print("ldirectord for {} is running with pid: {}\n", instance.configuration, *pid);
    return 0;
  }
  const bool died = std::filesystem::exists(instance.pid_file());
  if (instance.is_resource) {
    return died ? report_error(instance,
                               {Errc::kIo, fmt::format("the director of {} has died", instance.name)})
                : ocf::kNotRunning;
  }
  // Debian's OCF agent looks for the words "ldirectord stale pid file".
  if (died) fmt::print("ldirectord stale pid file {} for {}\n", instance.pid_file(), instance.configuration);
  fmt::print("ldirectord is stopped for {}\n", instance.configuration);
  return died ? 1 : 3;
}

int validate_configuration(const Instance& instance) {
  const auto loaded = instance.load();
  if (!loaded) return report_error(instance, loaded.error());
  print_warnings(loaded->warnings);
  for (const auto& [difference, place] : loaded->differences)
    print_warnings({fmt::format("{}: {}", place, difference)});
  const std::optional<ConnectionSync>& sync = loaded->config.sync;
  if (!sync || if_nametoindex(sync->interface.c_str()) != 0) return 0;
  const Error missing{Errc::kUnsupported,
                      fmt::format("this host has no interface {} for connection sync", sync->interface)};
  if (instance.is_resource) return report_error(instance, missing);
  print_warnings({missing.message});  // The file may be meant for another host.
  return 0;
}

// A director is not stopped for a configuration that cannot start.
int restart_director(const Instance& instance) {
  if (const auto loaded = instance.load(); !loaded) return report_error(instance, loaded.error());
  const int stopped = stop_director(instance);
  return stopped != 0 ? stopped : start_director(instance);
}

int restart_if_running(const Instance& instance) {
  return instance.running_pid() ? restart_director(instance) : 0;
}

const std::map<std::string_view, int (*)(const Instance&)>& ldirectord_commands() {
  static const std::map<std::string_view, int (*)(const Instance&)> kCommands{
      {"start", start_director},     {"stop", stop_director},
      {"restart", restart_director}, {"try-restart", restart_if_running},
      {"reload", reload_director},   {"force-reload", reload_director},
      {"status", report_status},     {"validate", validate_configuration}};
  return kCommands;
}

}  // namespace

bool is_command(std::string_view word) { return ldirectord_commands().contains(word); }

int run_ldirectord_command(const Instance& instance, std::string_view command) {
  return ldirectord_commands().at(command)(instance);
}

int print_table(const Instance& instance) {
  const auto loaded = instance.is_resource ? load_parameters(instance.parameters, real_system())
                                           : load_file(instance.file, real_system());
  if (!loaded) return report_error(instance, loaded.error());
  print_warnings(loaded->warnings);
  for (const Error& problem : impossible_checks(loaded->config)) print_warnings({problem.message});
  std::fputs(to_ipvsadm_rules(healthy_table(loaded->config)).c_str(), stdout);
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return 0;
  return report_error(instance, {Errc::kIo, fmt::format("cannot write the table: {}", std::strerror(errno))});
}

}  // namespace systole::balancer
