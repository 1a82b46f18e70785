// SbdFencing: connects the parts of stonith/sbd/ to the ring, the CIB and the fencer (docs/design/sbd.md).
//
// For this node as a target, it renews the guard's lease by probes and publishes the state of the disks. For
// the fencer it is the device stonith:sbd. Without a guard and without such a device, it runs no timer, sends
// nothing, and reads and writes no disk.
#pragma once

#include <optional>

#include "controller/fencing/probes.h"
#include "controller/fencing/sbd_rules.h"
#include "controller/local/runner.h"
#include "stonith/configuration.h"
#include "stonith/sbd/guard.h"
#include "stonith/watchdog/contact.h"
#include "stonith/watchdog/reset_waiter.h"

namespace systole::controller {

// For Guard::Parts::has_services: whether the records that earlier daemons have left name any.
bool has_recorded_services(Files& files, const Paths& paths);

class SbdFencing final : public stonith::sbd::Sender {
 public:
  struct Parts {
    Ports ports;
    Logger log;
    NodeLife self;
    std::string name;
    stonith::sbd::Local local;
    const membership::ClusterConfig* config = nullptr;
    const membership::Membership* membership = nullptr;
    Bus* bus = nullptr;
    cib::Replica* replica = nullptr;
    const Runner* runner = nullptr;
    std::function<LocalTime()> local_now;
    std::function<void()> leave_cluster;  // At once; it calls leave().
  };
  explicit SbdFencing(Parts parts);
  ~SbdFencing() override;
  SbdFencing(const SbdFencing&) = delete;
  SbdFencing& operator=(const SbdFencing&) = delete;

  void configure(const stonith::Registry& registry);  // At the start, and after each change of the CIB's.
  void on_transitional(const membership::View& surviving);
  void on_view(const membership::View& view, const membership::Quorum& quorum);
  void on_quorum(const membership::Quorum& quorum);
  void on_message(NodeId sender, const wire::Watchdog& message);
  void leave();  // Just before this node leaves the ring.
  bool is_leaving() const { return parts_.local.guard != nullptr && parts_.local.guard->is_retiring(); }

  void run(Order order, std::function<void(Result<void>)> done) override;

 private:
  using Report = cib::fencing::SbdReport;
  void tick();
  void tick_later();
  void on_probe(Time sent);
  void give_up();
  Milliseconds pause() const;
  Absentees absentees() const;
  Report::Survival survival() const;
  bool sbd_runs() const;
  std::optional<Report> report() const;
  void publish_report();
  Result<void> check_order(const Order& order, const std::optional<Report>& of_target) const;
  NodeLife life_of(const std::string& node) const;  // Incarnation 0: it is no member.
  void await_reset(const std::string& target, bool off, Seconds msgwait,
                   std::function<void(Result<void>)> done);

  Parts parts_;
  stonith::Contact contact_;
  stonith::ResetWaiter waiter_;
  std::optional<stonith::sbd::OwnSlots> observed_;  // Without a guard, for the report.
  membership::View view_;
  membership::Quorum quorum_;
  bool has_own_device_ = false, has_foreign_device_ = false;  // In the CIB, and not stopped.
  bool has_run_services_ = false;
  bool writing_ = false, left_ = false;
  std::optional<Report::Survival> logged_survival_;
  Timers::Id timer_ = 0;
  Lifetime alive_;
};

}  // namespace systole::controller
