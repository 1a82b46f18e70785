// Table over generic netlink.
#include <arpa/inet.h>
#include <linux/ip_vs.h>
#include <netlink/genl/ctrl.h>
#include <netlink/genl/genl.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <functional>

#include "balancer/ipvs/machine.h"
#include "balancer/ipvs/table.h"
#include "base/os/kernel.h"

namespace systole::balancer {
namespace {

using Message = std::unique_ptr<nl_msg, decltype(&nlmsg_free)>;
using Socket = std::unique_ptr<nl_sock, decltype(&nl_socket_free)>;

constexpr unsigned kSchedulerFlagShift = 3;
constexpr unsigned kSchedulerFlagBits = IP_VS_SVC_F_SCHED1 | IP_VS_SVC_F_SCHED2 | IP_VS_SVC_F_SCHED3;
static_assert(kSchedulerFlag1 << kSchedulerFlagShift == IP_VS_SVC_F_SCHED1);

// One level of a reply's attributes. What is absent reads as zero.
class Attributes {
 public:
  Attributes() = default;
  Attributes(nlattr* first, int length) {
    nla_parse(by_type_.data(), static_cast<int>(by_type_.size()) - 1, first, length, nullptr);
  }

  bool has(std::size_t type) const { return by_type_.at(type) != nullptr; }
  Attributes nested(std::size_t type) const {
    if (!has(type)) return {};
    return {static_cast<nlattr*>(nla_data(by_type_.at(type))), nla_len(by_type_.at(type))};
  }
  template <typename T>
  T get(std::size_t type) const {
    T value{};
    if (has(type)) nla_memcpy(&value, by_type_.at(type), sizeof value);
    return value;
  }
  std::string text(std::size_t type) const { return has(type) ? nla_get_string(by_type_.at(type)) : ""; }
  Address address(std::size_t type, Family family) const {
    Address value{family, {}};
    if (has(type)) nla_memcpy(value.bytes.data(), by_type_.at(type), static_cast<int>(value.size()));
    return value;
  }

 private:
  std::array<nlattr*, 32> by_type_{};
};

// A message has a page of room, and the largest request needs 200 bytes, so no attribute can fail to fit.
class Request {
 public:
  Request(int family, int command, int flags) : message_(nlmsg_alloc(), nlmsg_free) {
    if (!message_) throw std::bad_alloc();
    genlmsg_put(get(), NL_AUTO_PORT, NL_AUTO_SEQ, family, 0, flags, static_cast<std::uint8_t>(command),
                IPVS_GENL_VERSION);
  }

  nl_msg* get() const { return message_.get(); }
  template <typename T>
  void put(int type, T value) {
    nla_put(get(), type, sizeof value, &value);
  }
  void put_name(int type, const std::string& name) {
    nla_put_string(get(), type, name.substr(0, 64).c_str());
  }
  void begin(int type) { open_ = nla_nest_start(get(), type); }
  void end() { nla_nest_end(get(), open_); }

 private:
  Message message_;
  nlattr* open_ = nullptr;
};

std::uint16_t family_number(Family family) { return family == Family::kIpv4 ? AF_INET : AF_INET6; }
Family family_of(std::uint16_t number) { return number == AF_INET6 ? Family::kIpv6 : Family::kIpv4; }

std::uint16_t protocol_number(Protocol protocol) {
  if (protocol == Protocol::kSctp) return IPPROTO_SCTP;
  return protocol == Protocol::kUdp ? IPPROTO_UDP : IPPROTO_TCP;
}

Protocol protocol_of(std::uint16_t number) {
  if (number == IPPROTO_SCTP) return Protocol::kSctp;
  return number == IPPROTO_UDP ? Protocol::kUdp : Protocol::kTcp;
}

// The kernel takes an IPv4 netmask, but an IPv6 prefix length.
std::uint32_t netmask_number(Family family, const std::optional<Address>& netmask) {
  const Address mask = netmask.value_or(netmask_of(family, host_prefix(family)));
  if (family == Family::kIpv6) return prefix_of(mask).value_or(128);
  std::uint32_t number = 0;
  std::memcpy(&number, mask.bytes.data(), sizeof number);
  return number;
}

void put_options(Request& request, Family family, const ServiceOptions& options) {
  std::uint32_t flags = (options.scheduler_flags << kSchedulerFlagShift) & kSchedulerFlagBits;
  if (options.persistence != 0) flags |= IP_VS_SVC_F_PERSISTENT;
  if (options.one_packet) flags |= IP_VS_SVC_F_ONEPACKET;
  request.put_name(IPVS_SVC_ATTR_SCHED_NAME, options.scheduler);
  if (!options.persistence_engine.empty())
    request.put_name(IPVS_SVC_ATTR_PE_NAME, options.persistence_engine);
  request.put(IPVS_SVC_ATTR_FLAGS, ip_vs_flags{flags, ~0U});
  request.put(IPVS_SVC_ATTR_TIMEOUT, options.persistence);
  request.put(IPVS_SVC_ATTR_NETMASK, netmask_number(family, options.netmask));
}

void put_service(Request& request, const ServiceId& id, const ServiceOptions* options = nullptr) {
  request.begin(IPVS_CMD_ATTR_SERVICE);
  request.put(IPVS_SVC_ATTR_AF, family_number(id.family()));
  if (id.protocol == Protocol::kMark) {
    request.put(IPVS_SVC_ATTR_FWMARK, id.mark);
  } else {
    request.put(IPVS_SVC_ATTR_PROTOCOL, protocol_number(id.protocol));
    request.put(IPVS_SVC_ATTR_ADDR, id.endpoint.address.bytes);
    request.put<std::uint16_t>(IPVS_SVC_ATTR_PORT, htons(id.endpoint.port));
  }
  if (options != nullptr) put_options(request, id.family(), *options);
  request.end();
}

void put_forwarding(Request& request, const Forwarding& forwarding) {
  std::uint32_t method = IP_VS_CONN_F_MASQ;
  if (forwarding.method == Method::kDirect) method = IP_VS_CONN_F_DROUTE;
  if (forwarding.method == Method::kTunnel) method = IP_VS_CONN_F_TUNNEL;
  std::uint8_t type = IP_VS_CONN_F_TUNNEL_TYPE_IPIP;
  if (forwarding.tunnel_type == TunnelType::kGue) type = IP_VS_CONN_F_TUNNEL_TYPE_GUE;
  if (forwarding.tunnel_type == TunnelType::kGre) type = IP_VS_CONN_F_TUNNEL_TYPE_GRE;
  std::uint16_t flags = IP_VS_TUNNEL_ENCAP_FLAG_NOCSUM;
  if (forwarding.tunnel_checksum == TunnelChecksum::kChecksum) flags = IP_VS_TUNNEL_ENCAP_FLAG_CSUM;
  if (forwarding.tunnel_checksum == TunnelChecksum::kRemote) flags = IP_VS_TUNNEL_ENCAP_FLAG_REMCSUM;
  request.put(IPVS_DEST_ATTR_FWD_METHOD, method);
  request.put(IPVS_DEST_ATTR_TUN_TYPE, type);
  request.put<std::uint16_t>(IPVS_DEST_ATTR_TUN_PORT, htons(forwarding.tunnel_port));
  request.put(IPVS_DEST_ATTR_TUN_FLAGS, flags);
}

void put_destination(Request& request, const Destination& destination) {
  request.begin(IPVS_CMD_ATTR_DEST);
  request.put(IPVS_DEST_ATTR_ADDR_FAMILY, family_number(destination.endpoint.address.family));
  request.put(IPVS_DEST_ATTR_ADDR, destination.endpoint.address.bytes);
  request.put<std::uint16_t>(IPVS_DEST_ATTR_PORT, htons(destination.endpoint.port));
  request.put(IPVS_DEST_ATTR_WEIGHT, destination.weight);
  request.put(IPVS_DEST_ATTR_U_THRESH, destination.upper_threshold);
  request.put(IPVS_DEST_ATTR_L_THRESH, destination.lower_threshold);
  put_forwarding(request, destination.forwarding);
  request.end();
}

std::uint32_t role_number(SyncRole role) {
  return role == SyncRole::kMaster ? IP_VS_STATE_MASTER : IP_VS_STATE_BACKUP;
}

void put_daemon(Request& request, SyncRole role, const ConnectionSync& sync) {
  request.begin(IPVS_CMD_ATTR_DAEMON);
  request.put(IPVS_DAEMON_ATTR_STATE, role_number(role));
  if (!sync.interface.empty()) request.put_name(IPVS_DAEMON_ATTR_MCAST_IFN, sync.interface);
  request.put<std::uint32_t>(IPVS_DAEMON_ATTR_SYNC_ID, sync.id);
  if (sync.max_length != 0) request.put(IPVS_DAEMON_ATTR_SYNC_MAXLEN, sync.max_length);
  if (sync.port != 0) request.put(IPVS_DAEMON_ATTR_MCAST_PORT, sync.port);
  if (sync.ttl != 0) request.put(IPVS_DAEMON_ATTR_MCAST_TTL, sync.ttl);
  if (sync.group) {
    const int type =
        sync.group->family == Family::kIpv4 ? IPVS_DAEMON_ATTR_MCAST_GROUP : IPVS_DAEMON_ATTR_MCAST_GROUP6;
    nla_put(request.get(), type, static_cast<int>(sync.group->size()), sync.group->bytes.data());
  }
  request.end();
}

ServiceId service_id_of(const Attributes& service) {
  ServiceId id;
  const Family family = family_of(service.get<std::uint16_t>(IPVS_SVC_ATTR_AF));
  id.endpoint = {service.address(IPVS_SVC_ATTR_ADDR, family),
                 ntohs(service.get<std::uint16_t>(IPVS_SVC_ATTR_PORT))};
  id.mark = service.get<std::uint32_t>(IPVS_SVC_ATTR_FWMARK);
  id.protocol =
      id.mark != 0 ? Protocol::kMark : protocol_of(service.get<std::uint16_t>(IPVS_SVC_ATTR_PROTOCOL));
  return id;
}

ServiceOptions service_options_of(const Attributes& service, Family family) {
  ServiceOptions options;
  const std::uint32_t flags = service.get<ip_vs_flags>(IPVS_SVC_ATTR_FLAGS).flags;
  options.scheduler = service.text(IPVS_SVC_ATTR_SCHED_NAME);
  options.scheduler_flags = (flags & kSchedulerFlagBits) >> kSchedulerFlagShift;
  options.persistence_engine = service.text(IPVS_SVC_ATTR_PE_NAME);
  options.one_packet = (flags & IP_VS_SVC_F_ONEPACKET) != 0;
  if ((flags & IP_VS_SVC_F_PERSISTENT) != 0)
    options.persistence = service.get<std::uint32_t>(IPVS_SVC_ATTR_TIMEOUT);
  const Address mask = family == Family::kIpv4
                           ? service.address(IPVS_SVC_ATTR_NETMASK, family)
                           : netmask_of(family, service.get<std::uint32_t>(IPVS_SVC_ATTR_NETMASK));
  if (prefix_of(mask) != host_prefix(family)) options.netmask = mask;
  return options;
}

Forwarding forwarding_of(const Attributes& server) {
  Forwarding forwarding{Method::kNat};
  const std::uint32_t method = server.get<std::uint32_t>(IPVS_DEST_ATTR_FWD_METHOD) & IP_VS_CONN_F_FWD_MASK;
  if (method == IP_VS_CONN_F_DROUTE) forwarding.method = Method::kDirect;
  if (method == IP_VS_CONN_F_TUNNEL) forwarding.method = Method::kTunnel;
  const auto type = server.get<std::uint8_t>(IPVS_DEST_ATTR_TUN_TYPE);
  if (type == IP_VS_CONN_F_TUNNEL_TYPE_GUE) forwarding.tunnel_type = TunnelType::kGue;
  if (type == IP_VS_CONN_F_TUNNEL_TYPE_GRE) forwarding.tunnel_type = TunnelType::kGre;
  const auto flags = server.get<std::uint16_t>(IPVS_DEST_ATTR_TUN_FLAGS);
  if ((flags & IP_VS_TUNNEL_ENCAP_FLAG_CSUM) != 0) forwarding.tunnel_checksum = TunnelChecksum::kChecksum;
  if ((flags & IP_VS_TUNNEL_ENCAP_FLAG_REMCSUM) != 0) forwarding.tunnel_checksum = TunnelChecksum::kRemote;
  forwarding.tunnel_port = ntohs(server.get<std::uint16_t>(IPVS_DEST_ATTR_TUN_PORT));
  return forwarding;
}

Destination destination_of(const Attributes& server) {
  const Family family = family_of(server.get<std::uint16_t>(IPVS_DEST_ATTR_ADDR_FAMILY));
  return {
      {server.address(IPVS_DEST_ATTR_ADDR, family), ntohs(server.get<std::uint16_t>(IPVS_DEST_ATTR_PORT))},
      forwarding_of(server),
      server.get<std::int32_t>(IPVS_DEST_ATTR_WEIGHT),
      server.get<std::uint32_t>(IPVS_DEST_ATTR_U_THRESH),
      server.get<std::uint32_t>(IPVS_DEST_ATTR_L_THRESH)};
}

Traffic traffic_of(const Attributes& server) {
  const Attributes totals = server.nested(IPVS_DEST_ATTR_STATS64);
  return {server.get<std::uint32_t>(IPVS_DEST_ATTR_ACTIVE_CONNS),
          server.get<std::uint32_t>(IPVS_DEST_ATTR_INACT_CONNS),
          server.get<std::uint32_t>(IPVS_DEST_ATTR_PERSIST_CONNS),
          totals.get<std::uint64_t>(IPVS_STATS_ATTR_CONNS)};
}

ConnectionSync daemon_of(const Attributes& daemon) {
  return {daemon.text(IPVS_DAEMON_ATTR_MCAST_IFN),
          static_cast<std::uint8_t>(daemon.get<std::uint32_t>(IPVS_DAEMON_ATTR_SYNC_ID)),
          daemon.get<std::uint16_t>(IPVS_DAEMON_ATTR_SYNC_MAXLEN),
          daemon.has(IPVS_DAEMON_ATTR_MCAST_GROUP6)
              ? daemon.address(IPVS_DAEMON_ATTR_MCAST_GROUP6, Family::kIpv6)
              : daemon.address(IPVS_DAEMON_ATTR_MCAST_GROUP, Family::kIpv4),
          daemon.get<std::uint16_t>(IPVS_DAEMON_ATTR_MCAST_PORT),
          daemon.get<std::uint8_t>(IPVS_DAEMON_ATTR_MCAST_TTL)};
}

// `what` completes "Could not ...". The kernel reports a missing service as ESRCH, a missing server as
// ENOENT.
Result<void> outcome_of(int number, const std::string& what) {
  switch (number) {
    case 0:
      return {};
    case EEXIST:
      return fail(Errc::kExists, "Could not {}: it exists already", what);
    case ESRCH:
    case ENOENT:
      return fail(Errc::kNotFound, "Could not {}: it does not exist", what);
    case EPERM:
      return fail(Errc::kDenied, "Could not {}: permission denied; run as root", what);
    case ENODEV:
      return fail(Errc::kUnsupported, "Could not {}: this host has no such interface", what);
    case EAFNOSUPPORT:
    case EOPNOTSUPP:
      return fail(Errc::kUnsupported, "Could not {}: the kernel does not support it", what);
    case ERANGE:
      return fail(Errc::kIo, "Could not {}: its lower threshold exceeds its upper threshold", what);
    default:
      return fail(Errc::kIo, "Could not {}: {}", what, std::strerror(number));
  }
}

class KernelTable : public Table {
 public:
  KernelTable(Socket connected, int family) : socket_(std::move(connected)), family_(family) {}

  Result<TableContents> read() override {
    TableContents contents;
    int problem = exchange(Request(family_, IPVS_CMD_GET_SERVICE, NLM_F_DUMP), [&](const Attributes& reply) {
      const Attributes service = reply.nested(IPVS_CMD_ATTR_SERVICE);
      const ServiceId id = service_id_of(service);
      contents[id].options = service_options_of(service, id.family());
    });
    for (auto entry = contents.begin(); problem == 0 && entry != contents.end(); ++entry) {
      problem = each_server(entry->first, [&](const Attributes& server) {
        const Destination destination = destination_of(server);
        entry->second.destinations[destination.endpoint] = destination;
      });
    }
    return outcome_of(problem, "read the IPVS table").transform([&] { return std::move(contents); });
  }

  Result<std::map<Endpoint, Traffic>> traffic(const ServiceId& id) override {
    std::map<Endpoint, Traffic> servers;
    const int problem = each_server(
        id, [&](const Attributes& server) { servers[destination_of(server).endpoint] = traffic_of(server); });
    return outcome_of(problem, "read the service " + to_string(id)).transform([&] {
      return std::move(servers);
    });
  }

  Result<void> add_service(const ServiceId& id, const ServiceOptions& options) override {
    return write_service(IPVS_CMD_NEW_SERVICE, "add", id, options);
  }
  Result<void> edit_service(const ServiceId& id, const ServiceOptions& options) override {
    return write_service(IPVS_CMD_SET_SERVICE, "change", id, options);
  }
  Result<void> remove_service(const ServiceId& id) override {
    Request request(family_, IPVS_CMD_DEL_SERVICE, 0);
    put_service(request, id);
    return outcome_of(exchange(request), "remove the service " + to_string(id));
  }
  Result<void> add_destination(const ServiceId& id, const Destination& destination) override {
    return write_server(IPVS_CMD_NEW_DEST, "add", id, destination);
  }
  Result<void> edit_destination(const ServiceId& id, const Destination& destination) override {
    return write_server(IPVS_CMD_SET_DEST, "change", id, destination);
  }
  Result<void> remove_destination(const ServiceId& id, const Endpoint& endpoint) override {
    return write_server(IPVS_CMD_DEL_DEST, "remove", id, Destination{endpoint});
  }

  Result<Timeouts> timeouts() override {
    Timeouts values;
    const int problem = exchange(Request(family_, IPVS_CMD_GET_CONFIG, 0), [&](const Attributes& reply) {
      values = {reply.get<std::uint32_t>(IPVS_CMD_ATTR_TIMEOUT_TCP),
                reply.get<std::uint32_t>(IPVS_CMD_ATTR_TIMEOUT_TCP_FIN),
                reply.get<std::uint32_t>(IPVS_CMD_ATTR_TIMEOUT_UDP)};
    });
    return outcome_of(problem, "read the IPVS timeouts").transform([&] { return values; });
  }
  Result<void> set_timeouts(const Timeouts& values) override {
    Request request(family_, IPVS_CMD_SET_CONFIG, 0);
    request.put(IPVS_CMD_ATTR_TIMEOUT_TCP, values.tcp);
    request.put(IPVS_CMD_ATTR_TIMEOUT_TCP_FIN, values.tcp_fin);
    request.put(IPVS_CMD_ATTR_TIMEOUT_UDP, values.udp);
    return outcome_of(exchange(request), "set the IPVS timeouts");
  }

  Result<std::optional<ConnectionSync>> sync_daemon(SyncRole role) override {
    std::optional<ConnectionSync> found;
    const int problem =
        exchange(Request(family_, IPVS_CMD_GET_DAEMON, NLM_F_DUMP), [&](const Attributes& reply) {
          const Attributes daemon = reply.nested(IPVS_CMD_ATTR_DAEMON);
          if (daemon.get<std::uint32_t>(IPVS_DAEMON_ATTR_STATE) == role_number(role))
            found = daemon_of(daemon);
        });
    return outcome_of(problem, "list the sync daemons").transform([&] { return found; });
  }
  Result<void> start_sync_daemon(SyncRole role, const ConnectionSync& sync) override {
    Request request(family_, IPVS_CMD_NEW_DAEMON, 0);
    put_daemon(request, role, sync);
    return outcome_of(exchange(request), "start connection sync on " + sync.interface);
  }
  Result<void> stop_sync_daemon(SyncRole role) override {
    Request request(family_, IPVS_CMD_DEL_DAEMON, 0);
    put_daemon(request, role, {});
    return outcome_of(exchange(request), "stop the sync daemon");
  }

 private:
  using Handler = std::function<void(const Attributes&)>;
  struct Exchange {
    const Handler& handler;
    bool ended = false;
    int problem = 0;
  };

  static int on_reply(nl_msg* message, void* state) {
    const genlmsghdr* header = genlmsg_hdr(nlmsg_hdr(message));
    if (const Handler& handler = static_cast<Exchange*>(state)->handler)
      handler(Attributes(genlmsg_attrdata(header, 0), genlmsg_attrlen(header, 0)));
    return NL_OK;
  }
  static int on_end(nl_msg* /*message*/, void* state) {
    static_cast<Exchange*>(state)->ended = true;
    return NL_STOP;
  }
  static int on_error(sockaddr_nl* /*sender*/, nlmsgerr* error, void* state) {
    static_cast<Exchange*>(state)->problem = -error->error;
    return on_end(nullptr, state);
  }

  // Returns the kernel's error number, which libnl's own codes would blur.
  int exchange(const Request& request, const Handler& handler = {}) {
    Exchange state{handler};
    nl_socket_modify_cb(socket_.get(), NL_CB_VALID, NL_CB_CUSTOM, on_reply, &state);
    nl_socket_modify_cb(socket_.get(), NL_CB_ACK, NL_CB_CUSTOM, on_end, &state);
    nl_socket_modify_cb(socket_.get(), NL_CB_FINISH, NL_CB_CUSTOM, on_end, &state);
    nl_socket_modify_err_cb(socket_.get(), NL_CB_CUSTOM, on_error, &state);
    if (nl_send_auto(socket_.get(), request.get()) < 0) return EIO;
    while (!state.ended)
      if (nl_recvmsgs_default(socket_.get()) < 0 && !state.ended) return EIO;
    return state.problem;
  }

  int each_server(const ServiceId& id, const Handler& handler) {
    Request request(family_, IPVS_CMD_GET_DEST, NLM_F_DUMP);
    put_service(request, id);
    return exchange(request, [&](const Attributes& reply) { handler(reply.nested(IPVS_CMD_ATTR_DEST)); });
  }

  Result<void> write_service(int command, const char* verb, const ServiceId& id,
                             const ServiceOptions& options) {
    Request request(family_, command, 0);
    put_service(request, id, &options);
    const std::string what = fmt::format("{} the service {}", verb, to_string(id));
    const int problem = exchange(request);
    if (problem != ENOENT) return outcome_of(problem, what);
    return fail(Errc::kUnsupported, "Could not {}: the kernel lacks the module ip_vs_{}{}", what,
                options.scheduler,
                options.persistence_engine.empty() ? "" : " or ip_vs_pe_" + options.persistence_engine);
  }

  Result<void> write_server(int command, const char* verb, const ServiceId& id,
                            const Destination& destination) {
    // An older kernel ignores the tunnel's type, and makes an IPIP tunnel.
    if (destination.forwarding.tunnel_type != TunnelType::kIpip)
      if (auto recent = require_linux(5, 3, "A tunnel of the type gue or gre"); !recent) return recent;
    Request request(family_, command, 0);
    put_service(request, id);
    put_destination(request, destination);
    const int problem = exchange(request);
    if (problem == 0) return {};
    return outcome_of(problem, fmt::format("{} the real server {} of {}", verb,
                                           to_string(destination.endpoint), to_string(id)));
  }

  Socket socket_;
  int family_;
};

}  // namespace

Result<std::unique_ptr<Table>> open_kernel_table() {
  Socket connection(nl_socket_alloc(), nl_socket_free);
  if (const int problem = connection ? genl_connect(connection.get()) : -NLE_NOMEM; problem < 0)
    return fail(Errc::kIo, "Could not open a netlink socket: {}", nl_geterror(problem));
  int family = genl_ctrl_resolve(connection.get(), IPVS_GENL_NAME);
  if (family < 0 && real_machine().run({"modprobe", "ip_vs"}, ""))
    family = genl_ctrl_resolve(connection.get(), IPVS_GENL_NAME);
  if (family < 0)
    return fail(Errc::kUnsupported, "IPVS is not installed: the kernel module ip_vs could not be loaded");
  std::unique_ptr<Table> table = std::make_unique<KernelTable>(std::move(connection), family);
  if (const auto permitted = table->timeouts(); !permitted) return fail(permitted.error());
  return table;
}

}  // namespace systole::balancer
