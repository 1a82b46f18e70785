// Host: what a configuration needs of this host besides its entries in the table: sysctls, timeouts, nftables
// rules and sync daemons. What it changes is recorded on disk first, so that another process can undo it
// after a crash, and so that a setting which several owners share is restored by the last of them.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "balancer/ipvs/needs.h"
#include "balancer/ipvs/table.h"
#include "base/log.h"

namespace systole::balancer {

class Machine;

class Host {
 public:
  // `owner` names the resource or the configuration.
  Host(std::string owner, Table& table, Logger log);
  // For tests: with another machine, and the records in `directory`.
  Host(std::string owner, Table& table, Logger log, Machine& machine, std::string directory);
  ~Host();  // Undoes nothing.

  // Call it before the services are written to the table. It records them as the owner's, and removes those
  // that the owner had and `config` lacks. After an error the previous configuration's settings hold.
  // kConflict: a service belongs to another running director. kUnsupported: nftables, an interface or a
  // sysctl is missing.
  Result<void> apply(const Config& config, PresentNeeds present = {});
  // Restores what somebody changed since apply(), and logs it. Runs nft if the configuration has rules.
  Result<void> repair();
  // Removes the owner's services and restores the settings. Succeeds if there is nothing to undo.
  Result<void> undo();

 private:
  class Implementation;
  std::unique_ptr<Implementation> implementation_;
};

// Whether apply() has left something for undo(). Needs no IPVS.
bool has_host_settings(const std::string& owner);

}  // namespace systole::balancer
