// HealthAlerts: one alert for the cluster when a finding of health appears, and one when it ends
// (docs/design/health-alerts.md). It only observes the node, and does nothing until an alert asks for health.
//
// Every member checks its own host. One of them, the announcer, also checks the cluster and calls the agents.
// All keep the ledger, in their journals.
//
// To drive it without the daemon, as health_alerts_test.cc does, give each life of a node an Alerts, whose
// Processes port sees the calls of agents, and a HealthAlerts with a Check that answers from a timer.
// Configure an alert with the meta attribute select-health=only. The calls have CRM_alert_health_state, _id,
// _kind and _object. The node's journal must keep its records across lives.
#pragma once

#include <span>

#include "controller/health/courier.h"
#include "controller/health/pacer.h"
#include "controller/health/roll.h"
#include "controller/health/tracker.h"

namespace systole::controller::health {

// What a check must include besides the cluster's findings, which are cheap.
struct Extras {
  bool host = false;     // This host's disk, files and programs.
  bool secrets = false;  // It runs a program on every member.
};
using Checked = std::function<void(Result<std::vector<Finding>>)>;
// Evaluates health on this node, and answers once, on a later turn, also if the evaluation hangs.
using Check = std::function<void(Extras, Checked)>;

class HealthAlerts {
 public:
  static constexpr Seconds kClusterPeriod{5},
      kHostPeriod{30};                                   // The cluster is also checked after each change.
  static constexpr Seconds kGreetingWait{3};             // For members whose greeting does not come.
  static constexpr std::chrono::hours kGiveUpAfter{24};  // From the end of an incident.

  // Uses the clock, the timers and the random numbers of `ports`. Must outlive the node's last event.
  HealthAlerts(Ports ports, Logger log, Node& node, Alerts& alerts, Check check);

  void finish();                                        // The node has left the cluster.
  std::map<std::string, std::string> warnings() const;  // A check or an agent fails. By their objects.
  bool announces() const { return announcer_ && agreed_; }
  const Ledger& ledger() const { return ledger_; }

 private:
  enum class Message : std::uint8_t { kGreeting = 1, kLedger, kNews, kBeginnings };
  struct Watch {
    Pacer pacer;
    Tracker tracker = {};
    std::string failure = {};
  };

  void on_view();
  void on_message(NodeId sender, ByteView message);
  void on_greeting(NodeId sender, ByteView body);
  void review();
  bool is_able() const;
  void greet();
  void tend_ledger();

  bool has_authority() const;
  void check(Watch& watch);
  void checked(Watch& watch, Evaluation evaluation, Result<std::vector<Finding>> findings);
  void record(Tracker::Decision decision, Watch& watch);

  Result<void> restore(std::string_view text);
  void forget();
  void merge(std::vector<Incident> incidents);
  void publish(std::vector<Incident> incidents, Message kind = Message::kNews);
  static std::vector<std::string> messages(Message kind, std::span<const Incident* const> incidents);
  void save(SharedRecord::Stored then = {});
  void dispatch();

  Ports ports_;
  Logger log_;
  Node& node_;
  Check check_;
  Time started_;
  Ledger ledger_;
  SharedRecord shared_;
  Watch cluster_, host_;
  Courier courier_;
  bool finished_ = false;
  bool announcer_ = false;    // As last agreed, which may have been in an earlier view.
  bool with_quorum_ = false;  // At that time.

  // Of this view.
  Roll roll_;
  std::optional<Standing> greeted_;
  bool waited_ = false;
  bool agreed_ = false;  // The members have the same ledger, and know their announcer.

  Timer review_timer_, greeting_timer_, save_timer_;
  Timer unsaved_timer_;  // While it runs, no agent is called.
  Lifetime alive_;
};

}  // namespace systole::controller::health
