// A director's settings as the ledger sees them: sysctls, timeouts, sync daemons, an nftables table,
// labels of addresses, services.
#pragma once

#include "balancer/ipvs/ledger.h"
#include "balancer/ipvs/machine.h"
#include "balancer/ipvs/needs.h"
#include "balancer/ipvs/table.h"

namespace systole::balancer {

std::string service_key(const ServiceId& id);

class DirectorSettings : public Settings {
 public:
  DirectorSettings(Table& table, Machine& machine) : table_(table), machine_(machine) {}

  // In the order in which they are set.
  std::vector<Setting> needed(const std::string& owner, const Config& config, PresentNeeds present);

  Result<std::string> read(const std::string& key) override;
  Result<void> write(const Setting& setting) override;
  bool holds(const Setting& setting) override;
  std::vector<std::string> overwritten_by(const std::string& key) override;

 private:
  Result<void> write_sync(SyncRole role, const std::string& value);
  Result<void> write_rules(const std::string& table, const std::string& chains);
  Result<std::string> list_rules(const std::string& table);

  Table& table_;
  Machine& machine_;
  std::string written_chains_;  // The last that this object wrote,
  std::string listed_chains_;   // and how nft listed them then.
};

}  // namespace systole::balancer
