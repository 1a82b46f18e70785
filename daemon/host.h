// What the daemon asks the host it runs on: its names, addresses and processors.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "membership/config/config.h"

namespace systole::daemon {

std::string host_name();  // uname -n, or $SYSTOLE_NODE_NAME where several nodes share a host.
std::vector<membership::Interface> host_interfaces();  // Those that are up, loopback included.
unsigned processors();
std::string program_beside(const std::string& name);  // In the folder of the running program.
// The numeric address of a name, by the resolver. `ip_version` as in corosync.conf(5): ipv4, ipv6, or ipv4-6,
// ipv6-4, which take the other where there is none. Blocks. Errors: kUnavailable if no name server
// answers, otherwise kInvalidConfig.
Result<std::string> resolve_host(const std::string& name, const std::string& ip_version);

// Network managers remove an interface's addresses when it loses its carrier, so they have to be known
// before.
class Carriers {
 public:
  Carriers() { note_addresses(); }
  void note_addresses();
  // Whether the host has or had some of these addresses, and has none on an interface that is up with a
  // carrier.
  bool all_lost(const std::vector<std::string>& addresses);

 private:
  std::set<std::string> known_;
};

}  // namespace systole::daemon
