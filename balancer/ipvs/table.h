// The kernel's IPVS table. Source: linux/ip_vs.h.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "balancer/config/model.h"
#include "base/result.h"

namespace systole::balancer {

struct Traffic {
  std::uint32_t active = 0;      // Established connections.
  std::uint32_t inactive = 0;    // Connections in other states, and UDP flows.
  std::uint32_t persistent = 0;  // Clients pinned to the server.
  std::uint64_t connections = 0;  // Since the server entered the table.
};

// The master daemon sends this host's connections; the backup daemon receives those of other hosts.
enum class SyncRole { kMaster, kBackup };

// Errors name the service and the server: kExists, kNotFound, kDenied, kUnsupported (the kernel lacks the
// scheduler or another feature) and kIo.
class Table {
 public:
  virtual ~Table() = default;

  // All services, whoever made them. kFullNat reads as kNat, and a host's netmask as unset.
  virtual Result<TableContents> read() = 0;
  virtual Result<std::map<Endpoint, Traffic>> traffic(const ServiceId& id) = 0;

  virtual Result<void> add_service(const ServiceId& id, const ServiceOptions& options) = 0;
  virtual Result<void> edit_service(const ServiceId& id, const ServiceOptions& options) = 0;
  virtual Result<void> remove_service(const ServiceId& id) = 0;
  virtual Result<void> add_destination(const ServiceId& id, const Destination& destination) = 0;
  virtual Result<void> edit_destination(const ServiceId& id, const Destination& destination) = 0;
  virtual Result<void> remove_destination(const ServiceId& id, const Endpoint& endpoint) = 0;

  virtual Result<Timeouts> timeouts() = 0;
  virtual Result<void> set_timeouts(const Timeouts& values) = 0;
  // A running daemon is reported with the kernel's defaults filled in.
  virtual Result<std::optional<ConnectionSync>> sync_daemon(SyncRole role) = 0;
  virtual Result<void> start_sync_daemon(SyncRole role, const ConnectionSync& sync) = 0;
  virtual Result<void> stop_sync_daemon(SyncRole role) = 0;
};

// The table of this network namespace. Loads the module ip_vs if necessary. kUnsupported: the kernel has no
// IPVS. kDenied: the caller lacks CAP_NET_ADMIN.
Result<std::unique_ptr<Table>> open_kernel_table();

}  // namespace systole::balancer
