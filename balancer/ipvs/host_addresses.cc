#include "balancer/ipvs/host_addresses.h"

#include "base/os/addresses.h"

namespace systole::balancer {

std::string address_key(const std::string& address, const std::string& device) {
  return fmt::format("address {} on {}", address, device);
}

Result<HostAddresses> read_host_addresses() {
  // First, because it keeps LVSRealServer from changing an address meanwhile. A dry run may have no ledger.
  const std::string directory = ledger_directory();
  std::optional<Ledger> ledger;
  if (::access(directory.c_str(), W_OK) == 0) {
    auto opened = Ledger::open(directory);
    if (!opened) return fail(opened.error());
    ledger = std::move(*opened);
  }
  const auto all = host_addresses();
  if (!all) return fail(Errc::kIo, "cannot list this host's addresses: {}", all.error().message);
  HostAddresses addresses;
  for (const HostAddress& own : *all) {
    const std::string device = own.label.substr(0, own.label.find(':'));
    const bool accepted = ledger && !ledger->owners_of(address_key(to_string(own.address), device)).empty();
    (accepted ? addresses.accepted : addresses.held).insert(own.address);
  }
  return addresses;
}

}  // namespace systole::balancer
