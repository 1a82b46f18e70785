#include "balancer/director/daemon.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <filesystem>

#include "balancer/config/values.h"
#include "balancer/director/host_effects.h"
#include "balancer/ipvs/fake_table.h"
#include "balancer/ipvs/host.h"
#include "base/os/addresses.h"
#include "base/sha256.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

constexpr Milliseconds kFlushSpacing{50};  // Many results in a short time cost one update of the table.
constexpr Seconds kWatchInterval{1};
constexpr Seconds kInspectInterval{3};

int signal_pipe = -1;

void forward_signal(int number) {
  const int saved = errno;
  const char byte = static_cast<char>(number);
  std::ignore = write(signal_pipe, &byte, 1);
  errno = saved;
}

// Handlers and not a signal mask, which children would inherit.
Result<Fd> catch_signals() {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0)
    return fail(Errc::kIo, "cannot create a pipe: {}", std::strerror(errno));
  signal_pipe = ends[1];
  for (const int number : {SIGHUP, SIGTERM, SIGINT, SIGQUIT}) std::signal(number, forward_signal);
  return Fd(ends[0]);
}

// Undoes everything but the services with cleanstop=no.
Result<void> release_host(Host& host, Config config) {
  std::erase_if(config.services, [](const VirtualService& service) { return service.clean_stop; });
  return config.services.empty() ? host.undo() : host.apply(config);
}

Parameters parameters_in(std::string_view request) {
  const std::vector<std::string> words = split(request, std::string_view("\0", 1));
  Parameters parameters;
  for (std::size_t i = 1; i + 1 < words.size(); i += 2) parameters[words[i]] = words[i + 1];
  return parameters;
}

// A keepalived.conf also has each node's own VRRP settings, so only its table is compared.
std::string digest_of(const Loaded& loaded) {
  constexpr std::size_t kDigits = 8;
  if (loaded.files.empty()) return "";
  const std::string text = real_system().read_file(loaded.files.front()).value_or("");
  Sha256 sum;
  sum.add(detect_format(text) == Format::kKeepalived ? to_ipvsadm_rules(healthy_table(loaded.config)) : text);
  return hex(sum.finish()).substr(0, kDigits);
}

class Daemon {
 public:
  explicit Daemon(Instance instance)
      : instance_(std::move(instance)),
        log_([output = output_](Level level, std::string_view,
                                std::string_view message) { output->write(level, message); },
             "ldirectord", instance_.debug ? Level::kDebug : Level::kInfo),
        effects_(log_) {}

  Result<void> start(Loaded loaded) {
    to_standard_output_ = instance_.debug || loaded.config.supervised;
    auto started = open_table()
                       .and_then([&] { return output_->direct_to(log_target(loaded.config)); })
                       .and_then([&] { return open_descriptors(); })
                       .and_then([&] { return create_director(); });
    for (const InitialFile& file : loaded.config.initial_files) {
      if (started) started = write_initial_file(file);
    }
    if (!started) return started;
    log_.notice("Starting {} with {} virtual services{}", instance_.name, loaded.config.services.size(),
                instance_.dry_run ? " (dry run: the kernel's table is not touched)" : "");
    if (started = apply(loaded.config); !started) {
      log_.error("Could not start {}: {}", instance_.name, started.error().message);
      if (host_ && started.error().code != Errc::kConflict) std::ignore = release_host(*host_, loaded.config);
      return started;
    }
    adopt(std::move(loaded));
    return {};
  }

  void run() {
    Time next_watch, next_inspection = effects_.now() + kInspectInterval, next_flush;
    while (!stopping_) {
      const Time wake = director_->needs_flush() ? std::min(next_watch, next_flush) : next_watch;
      wait_and_dispatch(std::chrono::ceil<Milliseconds>(wake - effects_.now()));
      const Time now = effects_.now();
      if (now >= next_watch) {
        director_->set_maintenance(maintenance_.read(loaded_.config.maintenance_directory));
        if (addresses_unread_) read_addresses();
        watch_files();
        next_watch = now + kWatchInterval;
      }
      if (director_->needs_flush() && now >= next_flush) {
        director_->flush();
        follow_needs();
        next_flush = effects_.now() + kFlushSpacing;
      }
      if (now >= next_inspection) {
        inspect();
        next_inspection = effects_.now() + kInspectInterval;
      }
    }
  }

  Result<void> stop() {
    checker_->set({});
    director_->announce_stop();
    for (const std::string& other : loaded_.config.execute) command_other(other, "stop");
    auto released = host_ ? release_host(*host_, loaded_.config) : Result<void>();
    effects_.finish();
    if (released) {
      log_.notice("Stopped {}", instance_.name);
    } else {
      log_.error("Could not clean up after {}: {}", instance_.name, released.error().message);
    }
    return released;
  }

 private:
  std::string log_target(const Config& config) const {
    if (to_standard_output_) return "";
    if (!config.log.empty()) return config.log;
    return instance_.is_resource ? "daemon" : "/var/log/ldirectord.log";
  }

  Result<void> open_table() {
    if (instance_.dry_run) {
      table_ = std::make_unique<FakeTable>();
      return {};
    }
    return open_kernel_table().transform([&](std::unique_ptr<Table> table) {
      table_ = std::move(table);
      host_.emplace(instance_.name, *table_, log_);
    });
  }

  Result<void> open_descriptors() {
    return catch_signals()
        .transform([&](Fd fd) { signals_ = std::move(fd); })
        .and_then([&] {
          return addresses_.open({.addresses = true}).transform_error([](const Error& cause) {
            return Error{cause.code, "cannot watch this host's addresses: " + cause.message};
          });
        })
        .and_then([&] { return listen_at(instance_.status_socket()); })
        .transform([&](Fd fd) { status_ = std::move(fd); })
        .transform([&] { open_to_cluster_group(instance_.status_socket()); })  // For systole-web.
        .and_then([&] { return listen_at(instance_.control_socket()); })
        .transform([&](Fd fd) { control_ = std::move(fd); });
  }

  Result<void> create_director() {
    auto checker = Checker::create(
        log_, [this](CheckId id, const CheckResult& result) { director_->on_result(id, result); });
    if (!checker) return fail(checker.error());
    checker_ = std::move(*checker);
    director_.emplace(*table_, *checker_, effects_, log_);
    return {};
  }

  Result<void> apply(const Config& config) {
    if (auto applied = apply_to_host(config); !applied) return applied;
    director_->set_maintenance(maintenance_.read(config.maintenance_directory));
    read_addresses();
    return director_->configure(config);
  }

  Result<void> apply_to_host(const Config& config) {
    return host_ ? host_->apply(config, needs_) : Result<void>();
  }

  void follow_needs() {
    const PresentNeeds before =
        std::exchange(needs_, {director_->must_expire_templates(), director_->must_send_connections()});
    if (needs_ == before) return;
    if (const auto applied = apply_to_host(loaded_.config); !applied) {
      log_.error("Could not change the host's settings, will retry: {}", applied.error().message);
      needs_ = before;
    }
  }

  void read_addresses() {
    auto addresses = read_host_addresses();
    if (addresses) director_->set_addresses(std::move(*addresses));
    if (!addresses && !addresses_unread_)
      log_.error("Could not tell which addresses this host has, will retry: {}", addresses.error().message);
    addresses_unread_ = !addresses;
  }

  void adopt(Loaded loaded) {
    for (const std::string& warning : loaded.warnings) log_.warning("{}", warning);
    const std::vector<std::string>& before = loaded_.config.execute;
    const std::vector<std::string>& after = loaded.config.execute;
    for (const std::string& other : before) {
      if (std::count(after.begin(), after.end(), other) == 0) command_other(other, "stop");
    }
    for (const std::string& other : after) {
      if (std::count(before.begin(), before.end(), other) == 0) command_other(other, "start");
    }
    loaded_ = std::move(loaded);
    digest_ = digest_of(loaded_);
    handled_files_ = seen_files_ = fingerprint(loaded_.files);
    follow_needs();
  }

  void command_other(const std::string& configuration, const char* action) {
    Command command{{program_, configuration, action}};
    if (instance_.dry_run) command.words.emplace_back("--dry-run");
    effects_.run(command);
  }

  // Returns the warnings.
  Result<std::string> reload(Parameters parameters) {
    instance_.parameters = std::move(parameters);
    auto loaded = instance_.load();
    auto applied = loaded.and_then([&](const Loaded& next) {
      return without_new_mistakes(loaded_, next).and_then([&] { return switch_to(next.config); });
    });
    refused_ = applied ? "" : applied.error().message;
    if (!applied) {
      log_.error("Could not reload, keeping the running configuration: {}", refused_);
      apply_drains(instance_.parameters);  // Somebody may be about to stop a server that they have drained.
      return fail(applied.error());
    }
    adopt(std::move(*loaded));
    log_.notice("Reloaded {} with {} virtual services", instance_.name, loaded_.config.services.size());
    return fmt::format("{}", fmt::join(loaded_.warnings, "\n"));
  }

  // A drain does not read the file, which somebody may be editing. The correction of a refused list does.
  Result<std::string> change_parameters(Parameters parameters) {
    if (!only_drains_differ(instance_.parameters, parameters) || !apply_drains(parameters))
      return reload(std::move(parameters));
    instance_.parameters = std::move(parameters);
    if (refused_.empty()) return "";
    return fail(Errc::kInvalidConfig, "{}", refused_);
  }

  bool apply_drains(const Parameters& parameters) {
    auto drained = with_drains(loaded_.config, parameters);
    if (!drained || (*drained != loaded_.config && !switch_to(*drained))) return false;
    loaded_.config = std::move(*drained);
    follow_needs();
    return true;
  }

  Result<void> switch_to(const Config& config) {
    if (auto directed = output_->direct_to(log_target(config)); !directed) return directed;
    auto applied = apply(config);
    if (applied) return {};
    std::ignore = output_->direct_to(log_target(loaded_.config));
    if (const auto restored = apply(loaded_.config); !restored) {
      log_.error("Could not restore the previous configuration: {}", restored.error().message);
    }
    return applied;
  }

  void wait_and_dispatch(Milliseconds most) {
    std::array<pollfd, 5> waited{{{checker_->descriptor(), POLLIN, 0},
                                  {signals_.get(), POLLIN, 0},
                                  {status_.get(), POLLIN, 0},
                                  {control_.get(), POLLIN, 0},
                                  {addresses_.descriptor(), POLLIN, 0}}};
    if (poll(waited.data(), waited.size(), static_cast<int>(std::max<std::int64_t>(most.count(), 0))) <= 0)
      return;
    if (waited[4].revents != 0) follow_addresses();
    if (waited[0].revents != 0) checker_->process();
    if (waited[1].revents != 0) handle_signal();
    if (waited[2].revents != 0) answer_status();
    if (waited[3].revents != 0) answer_request();
  }

  // At once: clients arrive as soon as the virtual address is announced.
  void follow_addresses() {
    addresses_.clear();
    read_addresses();
    director_->flush();
    follow_needs();
  }

  void handle_signal() {
    char number = 0;
    if (read(signals_.get(), &number, 1) != 1) return;
    if (number == SIGHUP) {
      std::ignore = reload(instance_.parameters);
    } else {
      stopping_ = true;
    }
  }

  void answer_status() {
    const auto client = std::make_shared<Fd>(accept4(status_.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (!client->open()) return;
    set_socket_timeout(client->get(), Seconds(2));
    const auto revision = instance_.parameters.find("revision");
    const Director::Process process{instance_.name, getpid(),
                                    revision == instance_.parameters.end() ? "" : revision->second, refused_,
                                    digest_};
    replies_.post([client, text = director_->status(process)] { send_all(client->get(), text); });
  }

  void answer_request() {
    const Fd client(accept4(control_.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (!client.open()) return;
    set_socket_timeout(client.get(), Seconds(2));
    const std::optional<std::string> request = receive_all(client.get());
    if (!request) return;
    send_all(client.get(),
             encode_outcome(request->starts_with(kReloadRequest) ? change_parameters(parameters_in(*request))
                                                                 : refused_));
  }

  // A change counts once the files have been the same for two looks, so that a half-written one is not read.
  void watch_files() {
    if (!loaded_.config.auto_reload && loaded_.config.callback.words.empty()) return;
    const std::string current = fingerprint(loaded_.files);
    if (std::exchange(seen_files_, current) != current || std::exchange(handled_files_, current) == current)
      return;
    if (Command callback = loaded_.config.callback; !callback.words.empty()) {
      callback.words.push_back(loaded_.files[0]);
      effects_.run(callback);
    }
    if (loaded_.config.auto_reload) std::ignore = reload(instance_.parameters);
  }

  void inspect() {
    director_->inspect();
    follow_needs();
    const auto repaired = host_ ? host_->repair() : Result<void>();
    const std::string error = repaired ? "" : repaired.error().message;
    if (std::exchange(host_error_, error) != error && !repaired)
      log_.error("Could not restore the host's settings: {}", error);
  }

  Instance instance_;
  std::string program_ = std::filesystem::read_symlink("/proc/self/exe");
  std::shared_ptr<DirectorLog> output_ = std::make_shared<DirectorLog>();
  Logger log_;
  HostEffects effects_;
  Worker replies_{8};
  MaintenanceDirectory maintenance_;
  NetworkWatch addresses_;
  std::unique_ptr<Table> table_;
  std::optional<Host> host_;  // Not in a dry run.
  std::unique_ptr<Checker> checker_;
  std::optional<Director> director_;
  Fd signals_, status_, control_;
  Loaded loaded_;
  std::string seen_files_, handled_files_, host_error_, digest_;
  std::string refused_;                             // Why the last reload was refused, if it was.
  PresentNeeds needs_{.sends_connections = false};  // As the host has them.
  bool addresses_unread_ = false;
  bool to_standard_output_ = false;
  bool stopping_ = false;
};

}  // namespace

Result<void> run_director(Instance instance, Loaded loaded, std::optional<pid_t> starter,
                          const std::function<void()>& on_ready) {
  const auto lock = instance.lock_pid_file();
  if (!lock) return fail(lock.error());
  // A stop may have come before the lock, and found no director. The files stay: they may be a successor's.
  if (starter && getppid() != *starter)
    return fail(Errc::kIo, "the start of {} was interrupted", instance.name);
  auto daemon = std::make_unique<Daemon>(instance);
  Result<void> outcome = daemon->start(std::move(loaded));
  const bool started = outcome.has_value();
  if (started) {
    on_ready();
    daemon->run();
    outcome = daemon->stop();
  }
  daemon.reset();  // A successor may start as soon as the pid file is gone.
  // If cleaning up failed, the pid file stays, and the stop command tries again.
  if (outcome || !started) instance.remove_files();
  return outcome;
}

Result<void> clean_up_after(const Instance& instance) {
  const bool died = std::filesystem::exists(instance.pid_file());
  if ((died || instance.is_resource) && has_host_settings(instance.name)) {
    const auto table = open_kernel_table();
    if (!table) return fail(table.error());
    Host host(instance.name, **table, Logger());
    if (auto released = release_host(host, instance.load().value_or(Loaded()).config); !released)
      return released;
  }
  instance.remove_files();
  return {};
}

}  // namespace systole::balancer
