// What a director is asked to do, whether ldirectord.cf, keepalived.conf or a resource's parameters said it.
// Front ends fill in their own defaults, so nothing here inherits from anything else.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "balancer/config/address.h"
#include "balancer/config/check.h"
#include "base/time.h"

namespace systole::balancer {

enum class Protocol { kTcp, kUdp, kSctp, kMark };

// What identifies a virtual service in the kernel. With kMark the endpoint is zero but for its family.
struct ServiceId {
  Protocol protocol = Protocol::kTcp;
  Endpoint endpoint;
  std::uint32_t mark = 0;

  Family family() const { return endpoint.address.family; }
  auto operator<=>(const ServiceId&) const = default;
};

// Bits of ServiceOptions::scheduler_flags. For sh and mh, flag 1 is "fallback" and flag 2 is "port".
inline constexpr unsigned kSchedulerFlag1 = 1, kSchedulerFlag2 = 2, kSchedulerFlag3 = 4;

// The kernel's settings of a virtual service.
struct ServiceOptions {
  std::string scheduler = "wlc";
  unsigned scheduler_flags = 0;
  std::uint32_t persistence = 0;  // Seconds. 0: not persistent.
  // Clients in one such network share a server. Unset: each host by itself, never written as a mask of all
  // ones.
  std::optional<Address> netmask;
  std::string persistence_engine;
  bool one_packet = false;

  auto operator<=>(const ServiceOptions&) const = default;
};

// kFullNat is kNat in the kernel's table, and a packet filter rule that replaces the client's address.
enum class Method { kDirect, kNat, kTunnel, kFullNat };
enum class TunnelType { kIpip, kGue, kGre };
enum class TunnelChecksum { kNone, kChecksum, kRemote };

struct Forwarding {
  Method method = Method::kDirect;
  TunnelType tunnel_type = TunnelType::kIpip;
  std::uint16_t tunnel_port = 0;
  TunnelChecksum tunnel_checksum = TunnelChecksum::kNone;

  auto operator<=>(const Forwarding&) const = default;
};

// A real server as the kernel holds it. The port is final: the service's, unless NAT maps it.
struct Destination {
  Endpoint endpoint;
  Forwarding forwarding;
  std::int32_t weight = 1;
  std::uint32_t upper_threshold = 0;
  std::uint32_t lower_threshold = 0;

  auto operator<=>(const Destination&) const = default;
};

// One service of the kernel's table: what the director wants there, or what it finds.
struct TableService {
  ServiceOptions options;
  std::map<Endpoint, Destination> destinations;

  bool operator==(const TableService&) const = default;
};
using TableContents = std::map<ServiceId, TableService>;

// A program and its arguments, run without a shell. No words: no program.
struct Command {
  std::vector<std::string> words;
  std::string user;  // Empty: the director's.
  std::string group;

  bool operator==(const Command&) const = default;
};

struct RealServer {
  Destination destination;
  std::string name;               // The host name that the configuration gave, if any.
  std::vector<Check> checks;      // All must pass. None: always healthy.
  int failure_count = 1;          // This many failed results in a row take it out.
  bool quiescent = false;         // When down it stays in the table with weight 0.
  bool starts_down = true;        // Until its first result, unless the existing table has it in service.
  bool mail = true;               // Its changes are mailed to the service's recipients.
  bool log_all_failures = false;  // Not only the one that takes it out.
  Command notify_up;
  Command notify_down;
  std::string origin;  // "FILE:LINE", for messages.
  std::string pattern_origin;  // Of what its check expects, if that is written elsewhere.

  bool operator==(const RealServer&) const = default;
};

// Serves while the service has no quorum.
struct Fallback {
  Destination destination;
  bool quiescent = false;  // When not needed it stays in the table with weight 0.

  bool operator==(const Fallback&) const = default;
};

// Packets to this network and these ports get the service's mark.
struct MarkRule {
  Network destination;
  Protocol protocol = Protocol::kTcp;  // Never kMark.
  std::uint16_t first_port = 0;        // 0 to 0: all ports.
  std::uint16_t last_port = 0;

  auto operator<=>(const MarkRule&) const = default;
};

// Bits of Alerts::phases: what the director is doing when a server changes.
inline constexpr unsigned kStarting = 1, kRunning = 2, kStopping = 4, kReloading = 8, kAllPhases = 15;

struct Alerts {
  std::vector<std::string> recipients;
  std::string from;
  std::string smtp_server;  // "host" or "host:port". Empty: the sendmail program.
  std::string helo_name;
  Seconds timeout{30};
  Seconds repeat{0};  // While a server stays down. 0: never.
  unsigned phases = kAllPhases;
  bool on_quorum = false;

  bool operator==(const Alerts&) const = default;
};

struct VirtualService {
  ServiceId id;
  ServiceOptions options;
  std::vector<RealServer> servers;
  std::optional<Fallback> fallback;

  // With a quorum, the healthy servers' weights must add up to it, give or take the hysteresis. With none,
  // one healthy server is enough, even of weight 0.
  std::optional<std::int64_t> quorum;
  std::int64_t hysteresis = 0;
  Command quorum_up;
  Command quorum_down;
  Command fallback_command;     // Gets "start" or "stop", the service and its protocol.
  bool notify_at_stop = false;  // quorum_down and notify_down also run when the director stops.
  // While fewer than this percentage of the servers are healthy, failed checks take no server out. 0: off.
  int panic_threshold = 0;

  std::vector<MarkRule> mark_rules;
  std::vector<Network>
      masquerade;  // Connections from these networks to others leave with the director's address.
  std::optional<Address> full_nat_source;  // Unset: the address of the outgoing interface.

  bool readd_quiescent = true;  // A server that is down is put back, with weight 0, if somebody removed it.
  bool clean_stop = true;       // The service is removed when the director stops.
  bool needs_address = false;   // Checks run only while this host has the service's address (ha_suspend).
  Alerts alerts;
  std::string monitor_file;
  std::string name;
  std::string comment;

  bool operator==(const VirtualService&) const = default;
};

// Seconds. 0 leaves the kernel's value.
struct Timeouts {
  std::uint32_t tcp = 0;
  std::uint32_t tcp_fin = 0;
  std::uint32_t udp = 0;

  auto operator<=>(const Timeouts&) const = default;
};

// The kernel's connection synchronisation. Zero or unset leaves the kernel's default.
struct ConnectionSync {
  std::string interface;
  std::uint8_t id = 0;
  std::uint16_t max_length = 0;
  std::optional<Address> group;
  std::uint16_t port = 0;
  std::uint8_t ttl = 0;

  auto operator<=>(const ConnectionSync&) const = default;
};

// A file of a FileCheck that is written at start.
struct InitialFile {
  std::string path;
  std::int64_t value = 0;
  bool overwrite = false;

  bool operator==(const InitialFile&) const = default;
};

struct Config {
  std::vector<VirtualService> services;  // No two have the same id.

  Timeouts timeouts;
  std::optional<ConnectionSync> sync;
  std::map<std::string, std::string> sysctls;  // Asked for by the user: "net.ipv4.vs.sloppy_tcp" to "1".
  std::vector<Endpoint> drained;               // These get weight 0. Port 0 means every port.
  std::vector<Endpoint> evicted;               // Likewise, and their persistent clients go elsewhere.

  std::string log;  // A file if it starts with "/", else a syslog facility. Empty: the program's default.
  bool supervised = false;
  bool auto_reload = false;
  Command callback;  // Runs when the file has changed.
  std::string maintenance_directory;
  std::vector<std::string> execute;  // Other configurations, each run by a director of its own.
  std::vector<InitialFile> initial_files;
  bool notify_at_start = false;  // notify_up and notify_down also run for a server's first state.

  bool operator==(const Config&) const = default;
};

const char* to_string(Protocol protocol);  // tcp, udp, sctp, fwm
const char* to_string(Method method);      // dr, nat, tun, fullnat
// "tcp 10.0.0.1:80", "fwm 8", "fwm 8 (IPv6)"
std::string to_string(const ServiceId& id);

// The kernel's hashing schedulers refuse the clients that they assign to a server of weight 0. If `service`
// has such a server, this gives it options that pass the server over.
void pass_over_idle_servers(TableService& service);
// The table with every real server healthy.
TableContents healthy_table(const Config& config);
// As `ipvsadm -Sn` prints it.
std::string to_ipvsadm_rules(const TableContents& table);

}  // namespace systole::balancer
