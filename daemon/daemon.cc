#include "daemon/daemon.h"

#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <cstdio>
#include <utility>

#include "base/features.h"
#include "base/os/asio_runtime.h"
#include "base/os/early_signals.h"
#include "base/version.h"
#include "cib/document/author.h"
#include "cib/journal/sqlite_journal.h"
#include "controller/api/service.h"
#include "controller/fencing/device_removal.h"
#include "controller/fencing/sbd_fencing.h"
#include "controller/local/crash_record.h"
#include "controller/node.h"
#include "controller/records/results.h"
#include "daemon/admission.h"
#include "daemon/agent_environment.h"
#include "daemon/config_reader.h"
#include "daemon/heap_trimmer.h"
#include "daemon/host.h"
#include "daemon/identity.h"
#include "daemon/invariants/invariant_watch.h"
#include "daemon/last_word.h"
#include "daemon/login.h"
#include "daemon/node_device.h"
#include "daemon/node_services.h"
#include "daemon/nodes/node_list.h"
#include "daemon/remote/keyed_dialer.h"
#include "daemon/worker_scheduler.h"
#include "ipc/server.h"
#include "ipc/systole.pb.h"
#include "lrmd/remote_keys.h"
#include "lrmd/remote_processes.h"
#include "lrmd/watchdog_settings.h"
#include "lrmd/watched_processes.h"
#include "membership/corosync/corosync_node.h"
#include "membership/node/ring_host.h"
#include "membership/node/ring_thread.h"
#include "membership/quorum/quorum_owner.h"
#include "membership/totem/life.h"

namespace systole::daemon {
namespace {

constexpr Duration kStatusInterval = Seconds(1);

// Everything that runs, in the order in which it is made; destroyed in reverse.
class Daemon {
 public:
  explicit Daemon(DaemonParts parts)
      : paths_(std::move(parts.paths)),
        setup_(std::move(parts.setup)),
        files_(std::move(parts.files)),
        random_(system_random()),
        log_(std::move(parts.log)),
        notifier_(std::move(parts.notifier)),
        watchdog_(std::move(parts.watchdog)),
        agent_environment_(paths_, process_environment(), log_.named("lrmd")),
        sbd_host_(std::move(parts.sbd)),
        violations_(std::move(parts.violations)) {
    const auto end = [this] {
      exit_ = 1;
      runtime_.stop();
    };
    helper_ = std::make_unique<lrmd::RemoteProcesses>(runtime_, parts.helper, [this, end] {
      log_.critical("The process helper has exited, so this node cannot start or stop resources; exiting");
      end();
    });
    processes_ = std::make_unique<lrmd::WatchedProcesses>(
        runtime_.timers(), log_.named("lrmd"), *helper_,
        std::bind_front(&lrmd::RemoteProcesses::ping, helper_.get()), end);
  }

  Result<void> start();
  int run();

 private:
  Admission::Parts admission_parts();
  std::unique_ptr<stonith::sbd::Guard> make_guard();
  Result<void> join();
  Result<void> start_ring();
  void start_device();
  void start_node();
  Result<void> start_api();
  void on_signal(int signal);
  void watch_signals();
  void notify_systemd();
  void keep_systemd_informed();

  Paths paths_;
  Setup setup_;
  std::unique_ptr<Files> files_;
  std::unique_ptr<Random> random_;
  Logger log_;
  ServiceNotifier notifier_;
  stonith::LocalWatchdog watchdog_;
  lrmd::HostSettings settings_ = lrmd::host_settings(process_environment());
  AgentEnvironment agent_environment_;
  AsioRuntime runtime_;
  std::unique_ptr<SbdHost> sbd_host_;
  Fd violations_;
  Admission admission_{admission_parts()};
  std::unique_ptr<lrmd::RemoteProcesses> helper_;
  std::unique_ptr<lrmd::WatchedProcesses> processes_;
  std::optional<NodeList> node_list_;
  std::unique_ptr<membership::RingThread> ring_;
  std::optional<NodeDevice> device_;  // Not over Corosync.
  std::unique_ptr<cib::SqliteJournal> journal_;
  std::unique_ptr<NodeServices> services_;
  std::unique_ptr<WorkerScheduler> scheduler_;
  std::unique_ptr<ConfigReader> config_reader_;
  Carriers carriers_;
  KeyedDialer dialer_{runtime_, *files_, lrmd::remote_key_path()};
  NodeLife self_;
  std::unique_ptr<controller::Node> node_;
  std::optional<InvariantWatch> invariants_;
  std::unique_ptr<controller::Service> service_;
  std::unique_ptr<ipc::Server> server_;
  std::unique_ptr<boost::asio::signal_set> signals_;
  bool asked_to_stop_ = false;
  int exit_ = 0;
};

Result<void> Daemon::start() {
  // The local API's socket first: it tells whether another daemon is here already.
  if (auto listening = start_api(); !listening) return listening;
  const std::string pid = std::to_string(::getpid()) + "\n", pid_file = paths_.run + "/systoled.pid";
  (void)files_->remove(pid_file);  // That of a daemon that has crashed must not stay if the write fails.
  if (auto written = files_->write_atomic(pid_file, as_bytes(pid), 0644); !written)
    log_.warning("Running without a pid file: {}", written.error().message);
  for (const std::string& lost : lrmd::lost_variables(process_environment(), lrmd::HostRole::kMember))
    log_.warning("{}", lost);
  const auto absence = controller::CrashRecord(*files_, paths_, log_).note_start(runtime_.clock().now());
  const Duration delay = settings_.boot_delay - runtime_.boot_clock().now().time_since_epoch();
  return admission_.begin(absence, delay);
}

Admission::Parts Daemon::admission_parts() {
  return {.clock = runtime_.clock(),
          .timers = runtime_.timers(),
          .log = log_,
          .join = [this] { return join(); },
          .join_failed =
              [this](const Error& error) {
                exit_ = complain(error);
                runtime_.stop();
              },
          .make_guard = sbd_host_->settings().read_by_daemon ? std::function([this] { return make_guard(); })
                                                             : nullptr};
}

std::unique_ptr<stonith::sbd::Guard> Daemon::make_guard() {
  return std::make_unique<stonith::sbd::Guard>(stonith::sbd::Guard::Parts{
      .ports = {&runtime_.clock(), &runtime_.timers(), random_.get(), &runtime_.network(), files_.get()},
      .log = log_.named("sbd"),
      .name = setup_.name,
      .record_path = paths_.run + "/sbd",
      .disks = sbd_host_->disks(runtime_.timers()),
      .resetter = sbd_host_.get(),
      .has_services = controller::has_recorded_services(*files_, paths_),
      .starts_clean = sbd_host_->settings().starts_clean,
      .pause = stonith::ring_pause(setup_.config, membership::ring_parameters(setup_.config).patience()),
      .former_timeout = watchdog_.timeout.value_or(lrmd::WatchdogSettings::kDefaultTimeout)});
}

Result<void> Daemon::join() {
  node_list_.emplace(
      Ports{&runtime_.clock(), &runtime_.timers(), random_.get(), &runtime_.network(), files_.get()},
      log_.named("membership"), paths_, setup_);
  if (auto ring = start_ring(); !ring) return ring;
  start_device();
  start_node();
  for (const std::string& warning : setup_.config.warnings) log_.warning("{}: {}", paths_.conf, warning);
  log_.notice("node {} (id {}) of cluster {}, incarnation {}, Systole " SYSTOLE_VERSION, setup_.name,
              raw(setup_.self), setup_.config.totem.cluster_name, raw(self_.incarnation));
  if (auto started = node_->start(); !started) return started;
  services_->started(*node_);
  if (violations_.open()) {
    invariants_.emplace(InvariantWatch::Parts{runtime_.timers(), log_, setup_.name, std::move(violations_),
                                              [this] { return node_->check_invariants(); }});
  }
  return {};
}

Result<void> Daemon::start_ring() {
  if (auto own = membership::claim_quorum_state(*files_, paths_.state, setup_.self, setup_.config, log_);
      !own)
    return own;
  auto state = membership::RingState::begin_life(*files_, runtime_.clock(), paths_.state, setup_.self,
                                                 log_.named("membership"));
  if (!state) return fail(state.error());
  self_ = state->self();
  const Logger log = log_.named("membership");
  membership::RingThread::Parts parts{&runtime_.timers(),
                                      log,
                                      setup_.config,
                                      *state,
                                      std::move(setup_.key),
                                      true,
                                      std::move(setup_.next_key),
                                      [log = log_](const std::string& why) { give_up(log, why); }};
  if (setup_.config.provider == membership::Provider::kRing) {
    auto record = membership::DeviceRecord::load(*files_, paths_.state, setup_.self, setup_.config, log);
    if (!record) return fail(record.error());
    parts.device_record = std::move(*record);
    parts.voter_file = membership::VoterFile::load(
        *files_, paths_.state, setup_.config,
        {files_->status(paths_.journal()).has_value(), files_->status(paths_.cib + "/cib.xml").has_value()},
        log);
  } else {
    membership::VoterFile::remove(*files_, paths_.state);
  }
  auto ring = setup_.config.provider == membership::Provider::kCorosync
                  ? membership::RingThread::create(
                        std::move(parts),
                        [&](AsioRuntime& runtime) -> Result<std::unique_ptr<membership::Membership>> {
                          if constexpr (features::kCorosync.built)
                            return membership::CorosyncNode::create({&runtime, log, setup_.config, *state});
                          return features::left_out(features::kCorosync);
                        })
                  : membership::RingThread::create(std::move(parts));
  if (!ring) return fail(ring.error());
  ring_ = std::move(*ring);
  return {};
}

void Daemon::start_device() {
  if (setup_.config.provider == membership::Provider::kRing) {
    device_.emplace(
        NodeDevice::Parts{runtime_, *processes_, log_.named("qdevice"), certificate_folder(paths_), self_},
        *ring_, setup_, [this](const membership::ClusterConfig& next) {
          return controller::can_fence_without_device(node_->cib().document(), node_->local_now(), next);
        });
  } else if (setup_.config.quorum.device_votes) {
    log_.warning(
        "Corosync handles the quorum device itself (corosync-qdevice); this daemon does not contact it");
  }
}

void Daemon::start_node() {
  journal_ = std::make_unique<cib::SqliteJournal>(paths_.journal(), runtime_.timers(), log_.named("cib"));
  config_reader_ = std::make_unique<ConfigReader>(
      runtime_.timers(), [paths = paths_, self = self_.node] { return reload_config(paths, self); });
  controller::Node::Parts parts;
  parts.ports.clock = &runtime_.clock();
  parts.ports.timers = &runtime_.timers();
  parts.ports.random = random_.get();
  parts.ports.network = &runtime_.network();
  parts.ports.files = files_.get();
  parts.ports.processes = processes_.get();
  services_ = std::make_unique<NodeServices>(parts.ports, log_, paths_, setup_.name);
  scheduler_ = std::make_unique<WorkerScheduler>(runtime_.timers(),
                                                 std::bind_front(&Archiver::save, &services_->archiver()));
  parts.log = log_;
  parts.paths = paths_;
  parts.config = setup_.config;
  parts.self = self_;
  parts.membership = device_ ? &device_->ring() : ring_.get();
  parts.journal = journal_.get();
  parts.scheduler = scheduler_.get();
  parts.cores = processors();
  parts.zone = local_time;
  parts.lacks_carrier = std::bind_front(&Carriers::all_lost, &carriers_);
  parts.watchdog = watchdog_;
  parts.sbd = {sbd_host_->disks(runtime_.timers()), admission_.guard()};
  parts.settings = settings_;
  parts.dialer = &dialer_;
  parts.ring_host.load = [this](ConfigReader::Done done) { config_reader_->read(std::move(done)); };
  parts.ring_host.digest = setup_.digest;
  parts.ring_host.configured = [this](const membership::ClusterConfig& config) {
    log_.set_level(level_of(config));
    services_->archiver().run(
        [this, config] { membership::record_quorum_owner(*files_, paths_.state, setup_.self, config, log_); },
        [] {});
    carriers_.note_addresses();
    if (device_) device_->renew_certificates(config);
  };
  if (setup_.config.provider == membership::Provider::kRing) {
    parts.ring_host.check_key = [this](const std::string& keyfile,
                                       const std::function<void(Result<std::uint32_t>)>& done) {
      processes_->start(check_key(keyfile.empty() ? setup_.keyfile : keyfile),
                        [done](const ProcessResult& result) { done(checked_key(result)); });
    };
    parts.ring_host.read_key = [this](const std::function<void(Result<Bytes>)>& done) {
      processes_->start(print_key(setup_.keyfile),
                        [done](const ProcessResult& result) { done(printed_key(result)); });
    };
    parts.ring_host.store_key = [this](const Bytes& key, bool next,
                                       const std::function<void(Result<void>)>& done) {
      if (next) {
        if (auto same = check_keyfile(*files_, paths_, setup_.keyfile); !same) return done(std::move(same));
      }
      processes_->start(store_key(setup_.keyfile, key, next), [done](const ProcessResult& result) {
        const bool stored = result.end == ProcessResult::End::kExited && result.code == 0;
        done(stored ? Result<void>() : fail(Errc::kIo, "cannot store the key: {}", result.errors));
      });
    };
  }
  parts.stopped = [this] {
    invariants_.reset();  // They hold for a node that runs.
    // After a failure, systemd starts the next daemon, whose incarnation is high enough.
    if (ring_->status().dismissal == membership::Dismissal::kOutdated && !asked_to_stop_) exit_ = 1;
    // So it does after the guard has given up. The next daemon waits for the disks.
    const stonith::sbd::Guard* guard = admission_.guard();
    if (guard != nullptr && guard->gave_up() && !asked_to_stop_) exit_ = 1;
    services_->finish([this] {
      service_->stopped();
      // A turn later, so that who asked still gets the answer.
      runtime_.timers().post([this] { runtime_.stop(); });
    });
  };
  node_list_->extend(parts.ring_host);
  const Ports ports = parts.ports;
  node_ = std::make_unique<controller::Node>(std::move(parts));
  node_list_->observe(*node_, [this] {
    exit_ = 1;
    node_->shutdown();
  });
  node_->executor().inherit([this] { return agent_environment_.current(); });
  node_->executor().watch_helper([this] { return processes_->is_silent(); });
  node_->executor().watch_daemons(*helper_);
  node_->fencer().inherit([this] { return agent_environment_.current(); });
  services_->observe(*node_, [this] { return agent_environment_.current(); });
  service_ = std::make_unique<controller::Service>(
      ports, log_.named("ipc"), *node_,
      [this](std::uint64_t to, const ipc::Response& response) { server_->send(to, response); },
      services_->for_api());
}

Result<void> Daemon::start_api() {
  ipc::Server::Handler handler;
  handler.request = [this](ipc::Server::Connection from, const ipc::Peer& peer, ipc::Request request) {
    controller::Service::Caller caller = caller_of(peer, request);
    if (request.has_cib() && request.cib().kind() != ipc::CibRequest::QUERY)
      caller.login = login_of(peer, cib::take_sudo_remark(*request.mutable_client()));
    if (service_) return service_->request(from, caller, std::move(request));
    ipc::Response refusal;
    refusal.set_id(request.id());
    const Error why = admission_.refusal();
    refusal.set_error(static_cast<int>(why.code) + 1);
    refusal.set_message(why.message);
    server_->send(from, refusal);
  };
  handler.closed = [this](ipc::Server::Connection connection) {
    if (service_) service_->closed(connection);
  };
  server_ = std::make_unique<ipc::Server>(runtime_, log_.named("ipc"), std::move(handler));
  return server_->listen(paths_.socket());
}

void Daemon::on_signal(int signal) {
  if (!node_ && signal == SIGHUP) return log_.warning("Ignoring SIGHUP: {}", admission_.why_absent());
  if (!node_ && !admission_.may_run_resources()) return runtime_.stop();
  if (!node_) {
    log_.error("Ending without having joined the cluster; this node's resources keep running");
    exit_ = 1;
    return runtime_.stop();
  }
  if (signal == SIGHUP) {
    log_.notice("SIGHUP: reloading corosync.conf on all members");
    node_->reload_ring([this](const controller::RingChanges::Outcome& done) {
      if (!done) log_.error("Could not reload corosync.conf: {}", done.error().message);
    });
    return;
  }
  if (std::exchange(asked_to_stop_, true)) {
    log_.warning(
        "Second shutdown request: leaving at once; resources keep running, and this node will be fenced");
    exit_ = 1;
    runtime_.stop();
    return;
  }
  node_->shutdown();
  notify_systemd();
}

void Daemon::notify_systemd() {
  if (!node_) return notifier_.update(admission_.state());
  const controller::NodeStatus status = node_->status();
  notifier_.update({.stopping = status.shutting_down,
                    .members = node_->view().members.size(),
                    .quorate = node_->quorum().quorate,
                    .dc = status.dc});
}

void Daemon::keep_systemd_informed() {
  notify_systemd();
  runtime_.timers().after(kStatusInterval, [this] { keep_systemd_informed(); });
}

void Daemon::watch_signals() {
  signals_->async_wait([this](const boost::system::error_code& error, int signal) {
    if (error) return;
    watch_signals();
    on_signal(signal);
  });
}

int Daemon::run() {
  signals_ = std::make_unique<boost::asio::signal_set>(
      *static_cast<boost::asio::io_context*>(runtime_.io_context()), SIGTERM, SIGINT, SIGHUP);
  watch_signals();
  EarlySignals::deliver();
  // From the event loop: the local API answers by then.
  if (notifier_.enabled()) runtime_.timers().post([this] { keep_systemd_informed(); });
  const HeapTrimmer trimmer(runtime_.timers(), *files_, log_);
  runtime_.run();
  signals_.reset();
  service_.reset();
  server_.reset();
  node_.reset();
  (void)files_->remove(paths_.run + "/systoled.pid");
  log_.notice("ended");
  return exit_;
}

}  // namespace

int complain(const Error& error) {
  std::fprintf(stderr, "systoled: %s\n", error.message.c_str());
  return exit_code(error.code);
}

Level level_of(const membership::ClusterConfig& config) {
  return config.debug ? Level::kDebug : Level::kInfo;
}

int run_daemon(DaemonParts parts) {
  Daemon daemon(std::move(parts));
  if (const auto started = daemon.start(); !started) return complain(started.error());
  return daemon.run();
}

}  // namespace systole::daemon
