#include "cli/crm/bootstrap/remote.h"

#include "cli/crm/bootstrap/wire.h"

// A request is the protocol version, the name of a Host method and its arguments. A reply is true and the
// result, or false, an error code and a message.
namespace systole::crm::bootstrap {
namespace {

constexpr int kProtocolVersion = 1;

class RemoteHost final : public Host {
 public:
  explicit RemoteHost(Exchange exchange) : exchange_(std::move(exchange)) {}

  using Strings = std::vector<std::string>;
  Result<HostFacts> facts() override { return call<HostFacts>("facts"); }
  Result<std::int64_t> clock_ms() override { return call<std::int64_t>("clock_ms"); }
  Result<bool> try_lock() override { return call<bool>("try_lock"); }
  Result<Strings> resolve(const std::string& name) override { return call<Strings>("resolve", name); }
  Result<std::string> source_address(const std::string& address) override {
    return call<std::string>("source_address", address);
  }
  Result<void> listen(const std::vector<Endpoint>& endpoints) override {
    return call<void>("listen", endpoints);
  }
  Result<void> send_probe(const Endpoint& to, const std::string& text) override {
    return call<void>("send_probe", to, text);
  }
  Result<Strings> received_probes() override { return call<Strings>("received_probes"); }
  Result<FileContent> read(const std::string& path) override { return call<FileContent>("read", path); }
  Result<void> write(const std::string& path, const FileContent& content, unsigned mode) override {
    return call<void>("write", path, content, mode);
  }
  Result<std::vector<TreeEntry>> list(const std::string& path) override {
    return call<std::vector<TreeEntry>>("list", path);
  }
  Result<TreeEntry> fetch(const TreeEntry& listed) override { return call<TreeEntry>("fetch", listed); }
  Result<void> place(const TreeEntry& entry) override { return call<void>("place", entry); }
  Result<bool> save_state(const std::string& tag) override { return call<bool>("save_state", tag); }
  Result<void> restore_state(const std::string& tag) override { return call<void>("restore_state", tag); }
  Result<void> discard_state() override { return call<void>("discard_state"); }
  Result<UnitState> unit(const std::string& name) override { return call<UnitState>("unit", name); }
  Result<void> service(ServiceAction action) override { return call<void>("service", action); }
  Result<std::string> service_log() override { return call<std::string>("service_log"); }
  Result<void> corosync(CorosyncAction action) override { return call<void>("corosync", action); }
  Result<DaemonState> daemon() override { return call<DaemonState>("daemon"); }
  Result<std::vector<std::string>> members_with_device_vote() override {
    return call<std::vector<std::string>>("members_with_device_vote");
  }
  Result<bool> conf_differs() override { return call<bool>("conf_differs"); }
  Result<CibSummary> cib() override { return call<CibSummary>("cib"); }
  Result<void> reload() override { return call<void>("reload"); }
  Result<void> forget_node(const std::string& name) override { return call<void>("forget_node", name); }
  Result<void> give_to_daemon(const std::string& path) override { return call<void>("give_to_daemon", path); }
  Result<void> remote_service(ServiceAction action) override { return call<void>("remote_service", action); }
  Result<void> connect(const std::string& host, unsigned port) override {
    return call<void>("connect", host, port);
  }
  Result<RemoteNodeState> remote_node(const std::string& name) override {
    return call<RemoteNodeState>("remote_node", name);
  }
  Result<void> add_connection(const std::string& name, const std::string& server) override {
    return call<void>("add_connection", name, server);
  }
  Result<std::string> remote_key_path() override { return call<std::string>("remote_key_path"); }
  Result<void> write_remote_key(const std::string& path, const FileContent& content,
                                const std::string& model) override {
    return call<void>("write_remote_key", path, content, model);
  }
  Result<void> renew_replica_keys(const std::string& key_path, const std::string& node) override {
    return call<void>("renew_replica_keys", key_path, node);
  }
  Result<SbdDiskState> sbd_disk(const std::string& path) override {
    return call<SbdDiskState>("sbd_disk", path);
  }
  Result<void> write_sbd_header(const std::string& path, const SbdHeaderChange& change) override {
    return call<void>("write_sbd_header", path, change);
  }
  Result<std::string> find_watchdog(const std::string& device_or_driver) override {
    return call<std::string>("find_watchdog", device_or_driver);
  }
  Result<void> add_sbd_device(std::int64_t timeout) override { return call<void>("add_sbd_device", timeout); }
  Result<void> set_first_defaults() override { return call<void>("set_first_defaults"); }
  Result<void> ask_for_watchdog(std::int64_t timeout) override {
    return call<void>("ask_for_watchdog", timeout);
  }
  Result<std::vector<std::string>> sbd_readers() override {
    return call<std::vector<std::string>>("sbd_readers");
  }
  Result<void> enlist(const std::string& job) override { return call<void>("enlist", job); }
  Result<void> cut_off(unsigned seconds) override { return call<void>("cut_off", seconds); }
  Result<void> kill_service(const std::string& primitive) override {
    return call<void>("kill_service", primitive);
  }

 private:
  template <typename T, typename... Arguments>
  Result<T> call(const std::string& method, const Arguments&... arguments) {
    Encoder request;
    request.put(kProtocolVersion);
    request.put(method);
    (request.put(arguments), ...);
    const auto bytes = exchange_(request.bytes());
    if (!bytes) return fail(bytes.error());
    Decoder reply(*bytes);
    bool succeeded = false;
    if (!reply.get(succeeded)) return malformed(method);
    if (!succeeded) {
      Error error{};
      return reply.get(error.code) && reply.get(error.message) ? fail(std::move(error)) : malformed(method);
    }
    if constexpr (std::is_void_v<T>) {
      return {};
    } else {
      T value{};
      if (!reply.get(value)) return malformed(method);
      return value;
    }
  }

  static std::unexpected<Error> malformed(const std::string& method) {
    return fail(Errc::kParse, "Malformed reply to the request \"{}\" over ssh", method);
  }

  Exchange exchange_;
};

std::string error_reply(const Error& error) {
  Encoder reply;
  reply.put(false);
  reply.put(error.code);
  reply.put(error.message);
  return reply.bytes();
}

template <typename T, typename... Parameters>
std::string run_method(Host& host, Result<T> (Host::*method)(Parameters...), Decoder& request) {
  std::tuple<std::decay_t<Parameters>...> arguments;
  if (!std::apply([&](auto&... argument) { return (request.get(argument) && ...); }, arguments))
    return error_reply({Errc::kParse, "Malformed request"});
  const Result<T> result =
      std::apply([&](auto&... argument) { return (host.*method)(argument...); }, arguments);
  if (!result) return error_reply(result.error());
  Encoder reply;
  reply.put(true);
  if constexpr (!std::is_void_v<T>) reply.put(*result);
  return reply.bytes();
}

}  // namespace

std::unique_ptr<Host> host_over(Exchange exchange) {
  return std::make_unique<RemoteHost>(std::move(exchange));
}

std::string answer_request(Host& host, const std::string& request) {
  Decoder in(request);
  int version = 0;
  std::string method;
  if (!in.get(version) || version != kProtocolVersion || !in.get(method))
    return error_reply(
        {Errc::kUnsupported, "The hosts run incompatible versions of Systole. Install the same one on all"});
  if (method == "facts") return run_method(host, &Host::facts, in);
  if (method == "clock_ms") return run_method(host, &Host::clock_ms, in);
  if (method == "try_lock") return run_method(host, &Host::try_lock, in);
  if (method == "resolve") return run_method(host, &Host::resolve, in);
  if (method == "source_address") return run_method(host, &Host::source_address, in);
  if (method == "listen") return run_method(host, &Host::listen, in);
  if (method == "send_probe") return run_method(host, &Host::send_probe, in);
  if (method == "received_probes") return run_method(host, &Host::received_probes, in);
  if (method == "read") return run_method(host, &Host::read, in);
  if (method == "write") return run_method(host, &Host::write, in);
  if (method == "list") return run_method(host, &Host::list, in);
  if (method == "fetch") return run_method(host, &Host::fetch, in);
  if (method == "place") return run_method(host, &Host::place, in);
  if (method == "save_state") return run_method(host, &Host::save_state, in);
  if (method == "restore_state") return run_method(host, &Host::restore_state, in);
  if (method == "discard_state") return run_method(host, &Host::discard_state, in);
  if (method == "unit") return run_method(host, &Host::unit, in);
  if (method == "service") return run_method(host, &Host::service, in);
  if (method == "service_log") return run_method(host, &Host::service_log, in);
  if (method == "corosync") return run_method(host, &Host::corosync, in);
  if (method == "daemon") return run_method(host, &Host::daemon, in);
  if (method == "members_with_device_vote") return run_method(host, &Host::members_with_device_vote, in);
  if (method == "conf_differs") return run_method(host, &Host::conf_differs, in);
  if (method == "cib") return run_method(host, &Host::cib, in);
  if (method == "reload") return run_method(host, &Host::reload, in);
  if (method == "forget_node") return run_method(host, &Host::forget_node, in);
  if (method == "give_to_daemon") return run_method(host, &Host::give_to_daemon, in);
  if (method == "remote_service") return run_method(host, &Host::remote_service, in);
  if (method == "connect") return run_method(host, &Host::connect, in);
  if (method == "remote_node") return run_method(host, &Host::remote_node, in);
  if (method == "add_connection") return run_method(host, &Host::add_connection, in);
  if (method == "remote_key_path") return run_method(host, &Host::remote_key_path, in);
  if (method == "write_remote_key") return run_method(host, &Host::write_remote_key, in);
  if (method == "renew_replica_keys") return run_method(host, &Host::renew_replica_keys, in);
  if (method == "sbd_disk") return run_method(host, &Host::sbd_disk, in);
  if (method == "write_sbd_header") return run_method(host, &Host::write_sbd_header, in);
  if (method == "find_watchdog") return run_method(host, &Host::find_watchdog, in);
  if (method == "add_sbd_device") return run_method(host, &Host::add_sbd_device, in);
  if (method == "set_first_defaults") return run_method(host, &Host::set_first_defaults, in);
  if (method == "ask_for_watchdog") return run_method(host, &Host::ask_for_watchdog, in);
  if (method == "sbd_readers") return run_method(host, &Host::sbd_readers, in);
  if (method == "enlist") return run_method(host, &Host::enlist, in);
  if (method == "cut_off") return run_method(host, &Host::cut_off, in);
  if (method == "kill_service") return run_method(host, &Host::kill_service, in);
  return error_reply(
      {Errc::kUnsupported, "Unknown request. Install the same version of Systole on all hosts"});
}

}  // namespace systole::crm::bootstrap
