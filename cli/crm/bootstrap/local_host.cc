#include "cli/crm/bootstrap/local_host.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>

#include "admin/session/document_session.h"
#include "admin/session/host.h"
#include "admin/session/systemd.h"
#include "admin/session/tcp_ports.h"
#include "base/os/process/user.h"
#include "cli/crm/bootstrap/cib_summary.h"
#include "cli/crm/bootstrap/keys/key_file.h"
#include "cli/crm/bootstrap/network.h"
#include "cli/crm/bootstrap/sbd/fencing_ops.h"
#include "cli/crm/bootstrap/sbd/local_disk.h"
#include "cli/crm/bootstrap/state_directory.h"
#include "cli/crm/bootstrap/systemctl.h"
#include "cli/crm/support/faults.h"
#include "lrmd/replica_keys.h"

namespace systole::crm::bootstrap {
namespace {

// The daemon's user must be able to read corosync.conf, whatever the administrator's umask is.
Result<void> write_with_mode(const std::string& path, const std::string& content, unsigned mode) {
  const mode_t mask = ::umask(0);
  for (std::size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1))
    ::mkdir(path.substr(0, end).c_str(), 0755);  // If it is missing; write_file() reports a failure.
  auto written = cli::write_file(path, content, mode);
  ::umask(mask);
  return written;
}

DaemonState daemon_state_of(const cli::ClusterInfo& info) {
  DaemonState state;
  state.running = true;
  state.synced = info.synced;
  state.quorate = info.quorate;
  state.threshold = info.threshold;
  state.votes = info.votes;
  for (const cli::ClusterInfo::Node& node : info.nodes)
    if (node.member) state.members.push_back(node.name);
  return state;
}

class LocalHost final : public Host {
 public:
  explicit LocalHost(const cli::Context& context) : context_(context), name_(cli::host_name()) {}

  Result<HostFacts> facts() override {
    return HostFacts{name_,
                     ::geteuid() == 0,
                     cli::systemd_runs(),
                     context_.paths.conf,
                     context_.paths.authkey,
                     interface_addresses(),
                     default_route_interface()};
  }
  Result<std::int64_t> clock_ms() override { return to_ms(cli::host_now().time_since_epoch()); }

  Result<bool> try_lock() override {
    // Beside the run directory, which systemd may remove when the daemon stops.
    const std::string path = context_.paths.run + "-bootstrap.lock";
    if (!lock_.open()) lock_.reset(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
    if (lock_.open() && ::flock(lock_.get(), LOCK_EX | LOCK_NB) == 0) return true;
    if (errno == EWOULDBLOCK) return false;
    return fail(Errc::kIo, "{}: cannot lock {}: {}", name_, path, std::strerror(errno));
  }

  Result<std::vector<std::string>> resolve(const std::string& name) override { return resolve_name(name); }
  Result<std::string> source_address(const std::string& address) override {
    return named(source_address_for(address));
  }
  Result<void> listen(const std::vector<Endpoint>& endpoints) override {
    return named(listener_.listen(endpoints));
  }
  Result<void> send_probe(const Endpoint& to, const std::string& text) override {
    return named(send_datagram(to, text));
  }
  Result<std::vector<std::string>> received_probes() override { return listener_.received(); }

  Result<FileContent> read(const std::string& path) override {
    auto content = named(cli::read_file(path, 1 << 20));
    if (content) return FileContent(std::move(*content));
    if (content.error().code == Errc::kNotFound) return FileContent();
    return fail(content.error());
  }
  Result<void> write(const std::string& path, const FileContent& content, unsigned mode) override {
    return named(content ? write_with_mode(path, *content, mode) : cli::remove_file(path));
  }
  Result<std::vector<TreeEntry>> list(const std::string& path) override { return named(list_tree(path)); }
  Result<TreeEntry> fetch(const TreeEntry& listed) override { return named(read_entry(listed)); }
  Result<void> place(const TreeEntry& entry) override { return named(place_entry(entry)); }
  Result<bool> save_state(const std::string& tag) override {
    return named(
        require_stopped().and_then([&] { return save_export(context_.paths.cib, tag); }).and_then([&] {
          return save_state_files(context_.paths.state, tag);
        }));
  }
  Result<void> restore_state(const std::string& tag) override {
    return named(restore_state_files(context_.paths.state, tag).and_then([&] {
      return restore_export(context_.paths.cib, tag);
    }));
  }
  Result<void> discard_state() override {
    return named(require_stopped().and_then([&] { return discard_state_files(context_.paths.state); }));
  }

  Result<UnitState> unit(const std::string& name) override { return named(query_unit(name)); }
  Result<void> service(ServiceAction action) override {
    return named(action == ServiceAction::kStop ? stop() : control_service(kUnit, action));
  }
  Result<std::string> service_log() override { return named(service_log_tail()); }
  Result<void> corosync(CorosyncAction action) override { return named(control_corosync(action)); }

  Result<DaemonState> daemon() override {
    const auto session = context_.cluster();
    if (!session) return fail(session.error());
    const auto info = (*session)->info();
    if (!info && info.error().code == Errc::kUnavailable) return DaemonState{};
    if (!info) return named<DaemonState>(fail(info.error()));
    return daemon_state_of(*info);
  }
  Result<std::vector<std::string>> members_with_device_vote() override {
    return named(context_.cluster()
                     .and_then([](const auto& session) { return session->info(true); })
                     .transform([](const cli::ClusterInfo& info) {
                       std::vector<std::string> names;
                       for (const cli::ClusterInfo::Node& node : info.nodes)
                         if (node.member && node.device_casts) names.push_back(node.name);
                       return names;
                     }));
  }
  Result<bool> conf_differs() override {
    return named(context_.cluster()
                     .and_then([](const auto& session) { return session->check_files(); })
                     .transform([](const cli::FilesOnDisk& files) { return files.conf_differs; }));
  }
  Result<CibSummary> cib() override {
    return named(context_.cluster()
                     .and_then([](const auto& session) { return session->document(); })
                     .transform([&](const cib::Document& document) {
                       return summarize_cib(document, context_.now());
                     }));
  }
  Result<void> reload() override {
    return named(context_.cluster()
                     .and_then([](const auto& session) { return session->reload_ring(); })
                     .transform([](const auto& /*warnings*/) {}));
  }
  Result<void> forget_node(const std::string& name) override {
    const auto summary = cib();
    if (!summary) return fail(summary.error());
    for (const CibNode& node : summary->nodes)
      if (node.name == name && (node.online || node.lost))
        return fail(Errc::kConflict,
                    "Node {} has neither stopped cleanly nor been fenced, so it stays in the CIB", name);
    // One operation: a node that has an entry and no state would be fenced.
    cib::Op op;
    op.kind = cib::Op::Kind::kDeleteAll;
    op.force = true;
    op.xpath = fmt::format("/cib/status/node_state[@uname={0}] | /cib/configuration/nodes/node[@uname={0}]",
                           cli::xpath_literal(name));
    const auto done = context_.cluster().and_then([&](const auto& session) { return session->cib(op); });
    if (!done && done.error().code != Errc::kNotFound) return named<void>(fail(done.error()));
    return {};
  }

  Result<void> give_to_daemon(const std::string& path) override {
    const auto daemons = find_group("haclient");
    if (!daemons) return fail(Errc::kNotFound, "{}: there is no group haclient", name_);
    if (::chown(path.c_str(), static_cast<uid_t>(-1), *daemons) == 0 && ::chmod(path.c_str(), 0640) == 0)
      return {};
    return fail(Errc::kIo, "{}: cannot let haclient read {}: {}", name_, path, std::strerror(errno));
  }
  Result<void> remote_service(ServiceAction action) override {
    return named(control_service(kRemoteUnit, action));
  }
  Result<void> connect(const std::string& host, unsigned port) override {
    return named(cli::try_connection(host, port));
  }
  Result<RemoteNodeState> remote_node(const std::string& name) override {
    return context_.cluster()
        .and_then([](const auto& session) { return session->document(); })
        .and_then(
            [&](const cib::Document& document) { return remote_node_in(document, name, context_.now()); });
  }
  Result<void> add_connection(const std::string& name, const std::string& server) override {
    cib::Op op;
    op.kind = cib::Op::Kind::kCreate;
    op.section = "resources";
    op.xml = connection_resource(name, server);
    return context_.cluster()
        .and_then([&](const auto& session) { return session->cib(op); })
        .transform([](const auto&) {});
  }
  Result<std::string> remote_key_path() override { return configured_key_path(); }
  Result<void> write_remote_key(const std::string& path, const FileContent& content,
                                const std::string& model) override {
    return named(replace_key_file(path, content, model));
  }
  Result<void> renew_replica_keys(const std::string& key_path, const std::string& node) override {
    return named(lrmd::renew_replica_keys(context_.paths, key_path, node));
  }

  Result<SbdDiskState> sbd_disk(const std::string& path) override { return named(examine_sbd_disk(path)); }
  Result<void> write_sbd_header(const std::string& path, const SbdHeaderChange& change) override {
    return named(bootstrap::write_sbd_header(path, change));
  }
  Result<std::string> find_watchdog(const std::string& device_or_driver) override {
    return named(bootstrap::find_watchdog(device_or_driver));
  }
  Result<void> add_sbd_device(std::int64_t timeout) override {
    return change_cib(sbd_device_op, Seconds(timeout));
  }
  Result<void> set_first_defaults() override {
    return change_cib([](const cib::Document& document, Seconds) { return first_defaults_op(document); }, {});
  }
  Result<void> ask_for_watchdog(std::int64_t timeout) override {
    return change_cib(watchdog_timeout_op, Seconds(timeout));
  }
  Result<std::vector<std::string>> sbd_readers() override {
    return named(context_.cluster()
                     .and_then([](const auto& session) { return session->document(); })
                     .transform(sbd_readers_in));
  }

  Result<void> enlist(const std::string& job) override {
    return named(cli::write_file(roll_job_path(context_.paths), job)
                     .and_then([] { return control_service(kRollUnit, ServiceAction::kEnable); })
                     .and_then([] { return control_service(kRollUnit, ServiceAction::kStart); }));
  }
  Result<void> cut_off(unsigned seconds) override { return named(cut_network(context_, Seconds(seconds))); }
  Result<void> kill_service(const std::string& primitive) override {
    return named(end_service(context_, primitive));
  }

 private:
  template <typename T>
  Result<T> named(Result<T> result) const {
    if (!result) result.error().message.insert(0, name_ + ": ");
    return result;
  }

  Result<void> change_cib(std::optional<cib::Op> (*op_for)(const cib::Document&, Seconds), Seconds timeout) {
    const auto session = context_.cluster();
    const auto document = session.and_then([](const auto& open) { return open->document(); });
    if (!document) return named<void>(fail(document.error()));
    const auto op = op_for(*document, timeout);
    return op ? named((*session)->cib(*op).transform([](const auto&) {})) : Result<void>();
  }

  Result<void> require_stopped() {
    const auto state = daemon();
    if (!state) return fail(state.error());
    if (state->running) return fail(Errc::kConflict, "the daemon is running; stop it first");
    return {};
  }

  // A daemon that systemd did not start is asked directly.
  Result<void> stop() {
    const auto state = query_unit(kUnit);
    if (!state) return fail(state.error());
    if (state->active) return control_service(kUnit, ServiceAction::kStop);
    const auto session = context_.cluster();
    if (!session) return fail(session.error());
    const auto info = (*session)->info();
    if (info) return (*session)->shutdown(info->local_node);
    return info.error().code == Errc::kUnavailable ? Result<void>() : fail(info.error());
  }

  const cli::Context& context_;
  std::string name_;
  Fd lock_;
  UdpListener listener_;
};

}  // namespace

std::unique_ptr<Host> make_local_host(const cli::Context& context) {
  return std::make_unique<LocalHost>(context);
}

}  // namespace systole::crm::bootstrap
