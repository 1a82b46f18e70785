// SickMembers: publishes this node's sickness, follows that of the other members, and tells the replica and
// the ring how to do without a sick disk. It never stops or fences anything. docs/design/controller.md says
// why.
#pragma once

#include <map>

#include "base/local_time.h"
#include "base/timer.h"
#include "cib/replica/replica.h"
#include "controller/sickness/self_check.h"
#include "membership/config/config.h"

namespace systole::controller {

class SickMembers {
 public:
  static constexpr Seconds kHangLimit{60};  // It outlasts the freeze of a snapshot.

  struct Parts {
    Ports ports;
    Logger log;
    NodeLife self;
    std::string name;
    const membership::ClusterConfig& config;
    const membership::View& view;
    membership::Membership& membership;
    cib::Replica& replica;
    cib::Journal& journal;
    std::function<bool()> executor_silent;
    std::function<bool()> has_joined;  // And has not left.
    std::function<LocalTime()> local_now;
  };
  explicit SickMembers(Parts parts);

  void start();
  void on_view();
  void configure();  // From the CIB.

 private:
  struct Patient {
    cib::Sickness sickness;
    Duration hung{};  // For how long its disk has not answered while another member's worked.
  };

  void look();
  void publish();
  void follow(const NodeLife& member, const cib::Sickness& sickness);
  void count_hanging();
  void adjust_lead();
  std::string name_of(NodeId node) const;

  Parts parts_;
  SelfCheck own_;
  std::map<NodeLife, Patient> patients_;  // The sick members, with this node if it is one.
  membership::Lead lead_ = membership::Lead::kUsual;
  bool publishing_ = false;
  Timer next_look_;
  Lifetime alive_;
};

}  // namespace systole::controller
