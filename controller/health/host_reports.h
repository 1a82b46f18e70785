// HostReports: checks this host regularly, shares what it finds, and keeps what the other members have shared
// (docs/design/health-alerts.md#the-hosts). So health on any member knows of all hosts without asking one.
#pragma once

#include <map>
#include <vector>

#include "controller/health/health_alerts.h"
#include "ipc/systole.pb.h"

namespace systole::controller::health {

class HostReports {
 public:
  using Respond = std::function<void(const ipc::Response&)>;
  // It is longer than that of HealthAlerts, whose checks take the place of these.
  static constexpr Seconds kPeriod = HealthAlerts::kHostPeriod + Seconds(2);
  // While something is wrong, the checks come sooner, so that the others soon learn of its end.
  static constexpr Seconds kShortestPause{1}, kPauseWhileWrong{5};
  static constexpr Seconds kFreshFor{2};
  static constexpr Seconds kSecretsPeriod{300};  // While nothing is found. Each check asks all other nodes.

  // Before the node's first view. Must outlive the node's last event.
  HostReports(Ports ports, Logger log, Node& node, Check check);

  void finish();                            // The node has left the cluster.
  void check(Extras extras, Checked done);  // A Check of this host, whose result is also shared.
  // With what this host finds now. A roll asks again and again, so those who ask together share one check.
  void answer(const Respond& respond);
  ipc::Response shared() const;  // Of the members that have shared something.
  bool lacks_two_node(NodeId member) const;

 private:
  struct Kept {
    Incarnation life;
    ipc::HostReport report;
    Time made;
  };

  void on_view(const membership::View& view);
  void on_report(NodeId sender, ByteView body);
  void check_regularly();
  void publish(std::vector<Finding> findings, bool with_secrets);
  void send();

  Ports ports_;
  Logger log_;
  Node& node_;
  Check check_;
  std::map<NodeId, Kept> kept_;
  std::optional<Time> wrong_since_;
  std::vector<Finding> of_secrets_;  // As found at `secrets_checked_`.
  std::optional<Time> secrets_checked_;
  std::vector<Respond> waiting_;  // Not empty exactly while a check runs for them.
  bool finished_ = false, failing_ = false;
  Timer timer_;
  Lifetime alive_;
};

}  // namespace systole::controller::health
