// Pool: the health of one virtual service's servers, and the entries that it calls for in the table. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "balancer/checks/checker.h"
#include "balancer/config/model.h"
#include "balancer/ipvs/host_addresses.h"
#include "balancer/ipvs/table.h"

namespace systole::balancer {

// What is known of one check. Servers with equal checks share it.
struct CheckHistory {
  std::optional<CheckResult> last;
  int failures = 0;  // In a row.
  WallTime checked;
};

struct ServerState {
  bool up = false;
  bool known = false;  // If not, `up` is an assumption.
  bool failing = false;  // Its checks have taken it out.
  bool drained = false;
  bool evicted = false;  // Drained, and its persistent clients and UDP flows are to go elsewhere.
  int idle_looks = 0;    // While evicted: the inspections in a row that found no established connection.
  bool in_maintenance = false;
  std::int32_t weight = 0;  // While it serves.
  std::string reason;
  Time last_alert;
  std::vector<const CheckHistory*> checks;  // Empty while its checks are suspended.
};

// What concerns all of a director's services.
struct Circumstances {
  std::vector<Endpoint> drained, evicted, maintenance;  // Port 0 stands for every port.
  HostAddresses addresses;
};

// What this host is to a virtual service.
enum class Role {
  kUnknown,  // Nothing tells which addresses get the service's mark.
  kActive,   // It has the virtual address.
  kStandby,
  // A standby that is also a real server. What reaches it has been balanced by the active director. Balanced
  // again, it would travel between the two for ever.
  kServing,
};

// Established connections and UDP flows. The kernel counts the latter as inactive.
std::uint32_t open_connections(const ServiceId& id, const Traffic& traffic);

// A server that a reload has removed, or a fallback that is no longer needed. It has weight 0 until its
// connections have ended.
struct LeavingServer {
  Destination destination;
  bool was_fallback = false;
  std::optional<Time> deadline;
  bool was_idle = false;
  bool evicted = false;
  std::vector<Check> checks = {};  // As they were configured last.
  int failure_count = 1;
  bool quiescent = false;
  std::vector<const CheckHistory*> histories = {};
};

class Pool {
 public:
  static constexpr Seconds kLongestLeave{300};

  // Servers keep the state that they had in `previous`. In a new pool, `found` in the table gives the first
  // state.
  Pool(VirtualService service, const Pool* previous, const TableService* found);

  const VirtualService& service() const { return service_; }
  std::vector<ServerState>& states() { return states_; }
  const std::vector<ServerState>& states() const { return states_; }
  std::vector<LeavingServer>& leaving() { return leaving_; }
  const std::vector<LeavingServer>& leaving() const { return leaving_; }
  Role role() const { return role_; }
  bool in_panic() const { return panic_; }
  bool has_quorum() const { return quorum_; }
  bool all_known() const;
  // While the servers that replace them have not been checked yet, the leaving ones serve on.
  bool is_bridging() const;

  struct Change {
    std::size_t server;
    bool was_up;
    bool was_known;
    std::int32_t old_weight;
  };
  // Draws the conclusions from the checks' histories.
  std::vector<Change> update(const Circumstances& circumstances);
  // Forgets the leaving servers that had no connection now and at the last call, or whose time is up. Returns
  // them.
  std::vector<Endpoint> retire(const std::map<Endpoint, Traffic>& traffic, Time now);
  // A leaving server whose checks have failed gets no more clients. Forgets those that would hold on to UDP
  // flows, and returns each with the reason.
  std::map<Endpoint, std::string> drop_failed_leavers();
  // Whether an evicted server may have UDP flows beside its connections. The flows end only when the server
  // leaves the table, so that has to wait for the connections.
  bool evicts_when_idle() const;
  void note_idle_servers(const std::map<Endpoint, Traffic>& traffic);
  // What the table should hold, given what it holds. Full NAT appears as NAT, as in the kernel.
  TableService wanted(const TableService& current) const;
  // The servers of weight 0 in `current` that persistent clients must not return to.
  std::vector<Endpoint> unfit_for_clients(const TableService& current) const;

 private:
  void keep_removed_servers(const Pool& previous, const TableService& found);
  void update_fallback();
  void update_role(const HostAddresses& addresses);
  void add_servers(const TableService& current, TableService& table) const;
  void remove_evicted(TableService& table) const;
  bool serves(const ServerState& state) const;
  void update_panic();
  void update_quorum();

  VirtualService service_;
  std::vector<ServerState> states_;  // In the order of service_.servers.
  std::vector<LeavingServer> leaving_;
  Role role_ = Role::kUnknown;
  Destination own_;  // With Role::kServing: this host as a real server.
  bool falls_back_ = false;
  bool panic_ = false;
  bool quorum_ = true;
};

}  // namespace systole::balancer
