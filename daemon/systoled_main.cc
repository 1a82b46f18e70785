// systoled: one node of the cluster. Starts the process and its helpers, drops root, and runs the daemon.
#include <sys/stat.h>

#include <csignal>
#include <memory>
#include <thread>
#include <utility>

#include "base/command_line.h"
#include "base/features.h"
#include "base/os/early_signals.h"
#include "base/os/kernel.h"
#include "base/os/log_writer.h"
#include "base/version.h"
#include "controller/dc/cluster_properties.h"
#include "controller/records/results.h"
#include "daemon/agent_environment.h"
#include "daemon/daemon.h"
#include "daemon/folders.h"
#include "daemon/host.h"
#include "daemon/identity.h"
#include "daemon/invariants/invariant_watch.h"
#include "daemon/privileges.h"
#include "daemon/resource_log.h"
#include "daemon/watchdog/linux_watchdog.h"
#include "ipc/server.h"
#include "lrmd/agent_traces.h"
#include "lrmd/watchdog_settings.h"
#include "membership/corosync/corosync_access.h"
#include "stonith/watchdog/drivers.h"

namespace systole::daemon {
namespace {

static_assert(std::string_view(lrmd::kAgentFeatureSet) == controller::kNodeFeatureSet);

Result<std::unique_ptr<LogWriter>> open_log(const Paths& paths, const Setup& setup,
                                            const Identity& identity) {
  const LogTargets targets = daemon_log_targets(setup.config, paths);
  const std::string& file = targets.file;
  try {
    auto writer = std::make_unique<LogWriter>(targets, setup.name);
    give_file(file, identity);
    return writer;
  } catch (const std::exception& e) {
    return fail(Errc::kIo,
                "cannot open the log file {}: {}: create its directory, or name another with SYSTOLE_LOG",
                file, e.what());
  }
}

// From root to the daemon's user. Nothing here has a thread yet; what follows has no right to change anything
// back.
Result<void> drop_privileges(Files& files, const Paths& paths, const Setup& setup, const Identity& identity,
                             const Logger& log) {
  const Capabilities kept = raise_limits(setup.config);
  if constexpr (features::kCorosync.built) {
    if (setup.config.provider == membership::Provider::kCorosync && identity.uid != 0) {
      if (auto admitted = membership::admit_to_corosync(files, paths.conf, identity.uid, log); !admitted)
        log.warning("{}", admitted.error().message);
    }
  }
  if (auto became = become(identity, kept); !became) return became;
  if (auto usable = check_folders(paths, identity); !usable) return usable;
  if (!identity.warning.empty()) log.warning("{}", identity.warning);
  if (const auto readable = read_config(files, paths); !readable) log.warning("{}", readable.error().message);
  log.notice("runs as {} ({}:{}), capabilities kept: {}", identity.name, identity.uid, identity.gid,
             kept.names());
  return {};
}

// A name server or this host's address may come up later than the daemon. If the wait is in vain, systemd
// starts the daemon again. The wait also keeps those starts below the unit's StartLimitBurst.
Result<Setup> wait_for_setup(Files& files, const Paths& paths) {
  const auto until = std::chrono::steady_clock::now() + Seconds(5);
  for (;;) {
    auto setup = load_setup(files, paths);
    if (setup || setup.error().code != Errc::kUnavailable || EarlySignals::asked_to_stop() ||
        std::chrono::steady_clock::now() >= until)
      return setup;
    std::this_thread::sleep_for(Milliseconds(500));
  }
}

int start(const std::string& helper_program, const std::string& user) {
  const Paths paths = paths_from_environment();
  ServiceNotifier notifier = ServiceNotifier::take_from_environment();
  // An older kernel ignores UDP_SEGMENT, and would send several of the ring's datagrams as one.
  if (auto fit = require_linux(4, 18, "Systole").and_then(check_system_calls); !fit)
    return complain(fit.error());
  // Before anything is done to the folders: they are the running daemon's. And while this process may look at
  // the socket of one that ran as another user.
  if (auto room = ipc::make_room(paths.socket()); !room) return complain(room.error());
  auto files = daemon_files(paths);
  auto setup = wait_for_setup(*files, paths);
  if (!setup && setup.error().code == Errc::kUnavailable && EarlySignals::asked_to_stop() &&
      files->list(paths.started()).value_or(std::vector<std::string>()).empty())
    return 0;
  if (!setup) return complain(setup.error());
  auto sbd_settings = lrmd::sbd_settings(process_environment());
  if (!sbd_settings) return complain(sbd_settings.error());
  if (sbd_settings->read_by_daemon && setup->name.size() > stonith::sbd::kLongestName) {
    return complain({Errc::kInvalidConfig, fmt::format("an SBD slot holds a node name of at most {} bytes",
                                                       stonith::sbd::kLongestName)});
  }
  const auto identity = choose_identity(user, host_accounts());
  if (!identity) return complain(identity.error());
  if (auto made = make_folders(*files, paths, *identity); !made) return complain(made.error());
  lrmd::shield_earlier_output();
  // Before any thread, and before rights are dropped: the helper is a fork of this process, and keeps them.
  const auto helper = lrmd::start_process_helper(helper_program);
  if (!helper) return complain(helper.error());
  const lrmd::WatchdogSettings settings = lrmd::watchdog_settings(process_environment());
  const ResetFiles reset_files{paths.run + "/watchdog", "/dev/kmsg", "/proc/sysrq-trigger"};
  std::unique_ptr<LinuxWatchdog> watchdog;  // Its opener is a fork too.
  if (!settings.device.empty()) {
    watchdog = std::make_unique<LinuxWatchdog>(
        stonith::watchdog_path(settings.device),
        settings.timeout.value_or(lrmd::WatchdogSettings::kDefaultTimeout), reset_files);
  }
  auto sbd = std::make_unique<SbdHost>(std::move(*sbd_settings), reset_files);  // So are its openers.
  auto violations = open_violations(process_environment());
  if (!violations) return complain(violations.error());
  const auto writer = open_log(paths, *setup, *identity);
  if (!writer) return complain(writer.error());
  Logger log((*writer)->sink(), "systoled", level_of(setup->config));
  if (auto dropped = drop_privileges(*files, paths, *setup, *identity, log); !dropped)
    return complain(dropped.error());
  (*writer)->start();
  ::umask(0027);
  std::signal(SIGPIPE, SIG_IGN);
  return run_daemon({.paths = paths,
                     .setup = std::move(*setup),
                     .log = log,
                     .helper = *helper,
                     .files = std::move(files),
                     .notifier = std::move(notifier),
                     .watchdog = {watchdog.get(), settings.missing, settings.timeout},
                     .sbd = std::move(sbd),
                     .violations = std::move(*violations)});
}

}  // namespace
}  // namespace systole::daemon

int main(int argc, char** argv) {
  systole::EarlySignals::keep({SIGTERM, SIGINT, SIGHUP});
  systole::CommandLine app{"systoled: the cluster daemon of one node; runs in the foreground"};
  app.about(
      "It keeps the membership and the configuration, places the resources, runs their agents and fences "
      "failed nodes. It reads /etc/corosync/corosync.conf, which systole-corosync.conf(5) describes. Start "
      "it with crm cluster start. On SIGHUP all members reload that file. On SIGTERM it moves its resources "
      "to other nodes and leaves the cluster.");
  bool foreground = true;
  std::string helper, user;
  app.flag("-f,--foreground", foreground, "Stay in the foreground (the default)");
  app.text("--helper", helper, "The process helper's program (default: systole-execd beside this one)");
  app.text("--user", user, "Run as this user: a name, UID or UID:GID (default: hacluster)", {},
           "SYSTOLE_USER");
  app.version("-$,--version",
              fmt::format("Systole " SYSTOLE_VERSION "\nPacemaker {} supporting v{}",
                          systole::controller::kDcVersion, systole::controller::kNodeFeatureSet));
  if (const auto done = app.parse(argc, argv)) return *done;
  return systole::daemon::start(helper, user);
}
