// Pool: the health of one virtual service's servers, and the entries that it calls for in the table. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "balancer/checks/checker.h"
#include "balancer/config/model.h"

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
  bool drained = false;
  bool in_maintenance = false;
  std::int32_t weight = 0;  // While it serves.
  std::string reason;
  Time last_alert;
  std::vector<const CheckHistory*> checks;  // Empty while its checks are suspended.
};

// Whether `endpoint` is in `list`, where port 0 stands for every port.
bool is_among(const Endpoint& endpoint, std::span<const Endpoint> list);

class Pool {
 public:
  // Servers keep the state that they had in `previous`. In a new pool, `found` in the table gives the first
  // state.
  Pool(VirtualService service, const Pool* previous, const TableService* found);

  const VirtualService& service() const { return service_; }
  std::vector<ServerState>& states() { return states_; }
  const std::vector<ServerState>& states() const { return states_; }
  bool in_panic() const { return panic_; }
  bool has_quorum() const { return quorum_; }
  bool all_known() const;

  struct Change {
    std::size_t server;
    bool was_up;
    bool was_known;
    std::int32_t old_weight;
  };
  // Draws the conclusions from the checks' histories.
  std::vector<Change> update(std::span<const Endpoint> drained, std::span<const Endpoint> maintenance);
  // What the table should hold, given what it holds. Full NAT appears as NAT, as in the kernel.
  TableService wanted(const TableService& current) const;

 private:
  bool serves(const ServerState& state) const;
  void update_panic();
  void update_quorum();

  VirtualService service_;
  std::vector<ServerState> states_;  // In the order of service_.servers.
  bool panic_ = false;
  bool quorum_ = true;
};

}  // namespace systole::balancer
