// Netlink: this host's links, addresses and routes, read and changed through rtnetlink(7).
#pragma once

#include <set>
#include <vector>

#include <memory>
#include "agents/ipaddr/address_plan.h"

struct nl_sock;

namespace systole::agents {

struct AddressOptions {
  bool no_prefix_route = false;
  bool no_dad = false;                      // IPv6: skip the kernel's own duplicate detection.
  std::optional<unsigned> preferred_lft_s;  // Absent: for ever.
  std::uint32_t route_metric = 0;           // Of the prefix route. 0: the kernel's default.
};

// Moves this process into a named network namespace (ip-netns(8)), unless `name` is empty.
Result<void> enter_network_namespace(const std::string& name);

class Netlink {
 public:
  static Result<Netlink> open();  // kIo.

  Result<std::vector<Link>> links();
  Result<std::vector<AddressEntry>> addresses(bool v6);
  Result<std::vector<Route>> routes(bool v6);  // Main table, unicast.
  Result<std::set<Address>> gateways(int link);  // Of both families and all tables.
  // kExists when it is there, kDenied without the right to, kIo.
  Result<void> add_address(const Address& address, const Placement& placement, const AddressOptions& options);
  Result<void> delete_address(const AddressEntry& entry);  // Absent: kNotFound.
  Result<void> set_up(int link);
  Result<void> add_link(const std::string& name, const std::string& kind);        // It is down at first.
  Result<void> add_macvlan(const std::string& name, int parent, const Mac& mac);  // It is down at first.
  Result<void> delete_link(int link);

 private:
  Netlink() = default;

  std::shared_ptr<nl_sock> socket_;
};

Result<Link> link_named(Netlink& netlink, const std::string& name);  // kNotFound if there is none.

}  // namespace systole::agents
