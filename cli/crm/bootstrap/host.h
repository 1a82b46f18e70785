// Host: everything that `crm cluster init`, `join`, `remove`, `start` and `stop` read or change on one
// machine. local_host.h does the work, remote.h forwards the calls to another machine, and tests use a fake.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "base/result.h"
#include "cli/crm/support/file_tree.h"

namespace systole::crm::bootstrap {

inline constexpr const char* kUnit = "systole.service";
inline constexpr const char* kRemoteUnit = "systole-remote.service";
inline constexpr const char* kRollUnit = "systole-roll.service";
inline constexpr unsigned kRemotePort = 3121;
inline constexpr std::size_t kSharedRemoteKeySize = 256;
inline constexpr const char* kCorosyncUnit = "corosync.service";
// The link that `systemctl add-requires` makes.
inline constexpr const char* kCorosyncRequirement =
    "/etc/systemd/system/systole.service.requires/corosync.service";

// `fields()` lists the members that cross the wire, in order. Changing one changes the version in remote.cc.

struct InterfaceAddress {
  std::string interface, address;
  auto fields() { return std::tie(interface, address); }
};

struct HostFacts {
  std::string name;  // uname -n
  bool root = false, systemd = false;
  std::string conf_path, key_path;
  std::vector<InterfaceAddress> addresses;  // Without loopback and link-local ones; primary addresses first.
  std::string default_interface;            // Of the default route; may be empty.
  auto fields() { return std::tie(name, root, systemd, conf_path, key_path, addresses, default_interface); }
};

struct UnitState {
  bool installed = false, enabled = false;
  bool active = false;  // Running, starting or stopping.
  bool failed = false;  // Ended with an error, whether or not systemd is about to restart it.
  auto fields() { return std::tie(installed, enabled, active, failed); }
};

struct DaemonState {
  bool running = false;  // False: the other members are empty.
  bool synced = false;   // It has the CIB of its partition.
  bool quorate = false;
  unsigned threshold = 0, votes = 0;
  std::vector<std::string> members;
  auto fields() { return std::tie(running, synced, quorate, threshold, votes, members); }
};

struct CibNode {
  std::string name, id;
  bool online = false;
  bool lost = false;  // Neither stopped cleanly nor fenced.
  bool busy = false;  // Resources are active on it.
  auto fields() { return std::tie(name, id, online, lost, busy); }
};

struct ManagedUnit {
  std::string resource, unit;
  bool cloned = false;
  auto fields() { return std::tie(resource, unit, cloned); }
};

struct CibSummary {
  std::vector<CibNode> nodes;
  std::vector<ManagedUnit> units;  // Of resources of the classes systemd, service and lsb.
  bool fencing_enabled = true, has_fencing_device = false;
  std::string no_quorum_policy;
  auto fields() { return std::tie(nodes, units, fencing_enabled, has_fencing_device, no_quorum_policy); }
};

struct RemoteNodeState {
  bool configured = false, online = false;
  bool stopped = false;          // By its target role.
  std::string server{}, port{};  // As its resource has them.
  auto fields() { return std::tie(configured, online, stopped, server, port); }
};

struct Endpoint {
  std::string address;  // Numeric.
  unsigned port = 0;
  auto fields() { return std::tie(address, port); }
};

struct SbdDiskState {
  enum class Content { kBlank, kSbd, kOther };
  Content content = Content::kOther;
  std::string uuid{};                      // The rest is set only with kSbd.
  std::int64_t watchdog = 0, msgwait = 0;  // Seconds.
  std::vector<std::string> nodes{};        // The names of the slots.
  auto fields() { return std::tie(content, uuid, watchdog, msgwait, nodes); }
};

struct SbdHeaderChange {
  std::int64_t watchdog = 0, msgwait = 0;  // Seconds.
  std::string random;  // 16 bytes for a new UUID, with which the disk is formatted. Empty: its slots stay.
  auto fields() { return std::tie(watchdog, msgwait, random); }
};

enum class ServiceAction { kStart, kStop, kEnable, kDisable };
// kRequire makes kCorosyncRequirement, and kRelease removes it. kNothing fails only on a host with a release
// that lacks these actions.
enum class CorosyncAction { kNothing, kStart, kStop, kEnable, kDisable, kRequire, kRelease };

using FileContent = std::optional<std::string>;  // Empty: the file does not exist.

class Host {
 public:
  virtual ~Host() = default;

  virtual Result<HostFacts> facts() = 0;
  virtual Result<std::int64_t> clock_ms() = 0;  // Unix time.
  // Excludes other bootstrap commands until this object is destroyed. False: another one holds the lock.
  virtual Result<bool> try_lock() = 0;

  // -- Network.
  virtual Result<std::vector<std::string>> resolve(const std::string& name) = 0;  // Empty: unknown name.
  // The address from which this host reaches `address`. Sends nothing.
  virtual Result<std::string> source_address(const std::string& address) = 0;
  // Binds these UDP ports, and releases those of the previous call.
  virtual Result<void> listen(const std::vector<Endpoint>& endpoints) = 0;
  virtual Result<void> send_probe(const Endpoint& to, const std::string& text) = 0;
  virtual Result<std::vector<std::string>> received_probes() = 0;  // Since the previous call; does not wait.

  // -- Files.
  virtual Result<FileContent> read(const std::string& path) = 0;
  // Replaces the file atomically, or removes it.
  virtual Result<void> write(const std::string& path, const FileContent& content, unsigned mode) = 0;
  virtual Result<std::vector<TreeEntry>> list(const std::string& path) = 0;  // As list_tree().
  virtual Result<TreeEntry> fetch(const TreeEntry& listed) = 0;              // As read_entry().
  virtual Result<void> place(const TreeEntry& entry) = 0;                    // As place_entry().
  // The daemon's state directory, while it is stopped. Saving renames each file to saved-TAG.NAME and returns
  // whether there was one; restoring renames them back; discarding deletes the files that are not saved.
  virtual Result<bool> save_state(const std::string& tag) = 0;
  virtual Result<void> restore_state(const std::string& tag) = 0;
  virtual Result<void> discard_state() = 0;

  // -- systemd.
  virtual Result<UnitState> unit(const std::string& name) = 0;
  virtual Result<void> service(ServiceAction action) = 0;  // On kUnit. Does not wait for a start or a stop.
  virtual Result<std::string> service_log() = 0;           // Its last lines.
  virtual Result<void> corosync(CorosyncAction action) = 0;  // Waits for a start or a stop.

  // -- The daemon.
  virtual Result<DaemonState> daemon() = 0;
  virtual Result<bool> conf_differs() = 0;  // corosync.conf on the disk is not the one in use.
  virtual Result<std::vector<std::string>> members_with_device_vote() = 0;
  virtual Result<CibSummary> cib() = 0;
  virtual Result<void> set_first_defaults() = 0;                  // As first_defaults_op().
  virtual Result<void> reload() = 0;                              // corosync.conf, on all members.
  virtual Result<void> forget_node(const std::string& name) = 0;  // Deletes a stopped node from the CIB.

  // -- Remote nodes.
  virtual Result<void> give_to_daemon(const std::string& path) = 0;          // Its group may read the file.
  virtual Result<void> remote_service(ServiceAction action) = 0;             // As service(), on kRemoteUnit.
  virtual Result<void> connect(const std::string& host, unsigned port) = 0;  // By TCP, and sends nothing.
  // kInvalidArgument, kExists: no remote node can have this name.
  virtual Result<RemoteNodeState> remote_node(const std::string& name) = 0;
  virtual Result<void> add_connection(const std::string& name, const std::string& server) = 0;
  // These three are as in keys/key_file.h and lrmd/replica_keys.h.
  virtual Result<std::string> remote_key_path() = 0;
  virtual Result<void> write_remote_key(const std::string& path, const FileContent& content,
                                        const std::string& model) = 0;
  virtual Result<void> renew_replica_keys(const std::string& key_path, const std::string& node) = 0;

  // -- SBD.
  virtual Result<SbdDiskState> sbd_disk(const std::string& path) = 0;  // Fails for a disk that is mounted.
  virtual Result<void> write_sbd_header(const std::string& path, const SbdHeaderChange& change) = 0;
  // The device's path. A driver is loaded first. kNotFound: there is no such watchdog.
  virtual Result<std::string> find_watchdog(const std::string& device_or_driver) = 0;
  // A device that exists only gets longer timeouts, and a timeout that is set stays. The times are in
  // seconds.
  virtual Result<void> add_sbd_device(std::int64_t timeout) = 0;
  virtual Result<void> ask_for_watchdog(std::int64_t timeout) = 0;
  virtual Result<std::vector<std::string>> sbd_readers() = 0;  // The nodes whose daemons read their slots.

  // -- Rolls and drills.
  virtual Result<void> enlist(const std::string& job) = 0;  // Stores a roll's job, and starts kRollUnit.
  virtual Result<void> cut_off(unsigned seconds) = 0;       // As cut_network() in support/faults.h.
  virtual Result<void> kill_service(const std::string& primitive) = 0;
};

}  // namespace systole::crm::bootstrap
