// WatchdogFencing: connects the parts of stonith/watchdog/ to the ring, the CIB and the fencer.
//
// It sends the probes, keeps this node's promise in a node attribute, answers the fencer from the promises of
// the others, and on the DC maintains have-watchdog. Without stonith-watchdog-timeout it runs no timer and
// sends nothing. Everything runs on the main loop, so a loop that hangs does not feed the watchdog.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "base/lifetime.h"
#include "base/local_time.h"
#include "cib/replica/replica.h"
#include "controller/messages.pb.h"
#include "membership/membership.h"
#include "stonith/watchdog/contact.h"
#include "stonith/watchdog/fallback.h"
#include "stonith/watchdog/feeder.h"
#include "stonith/watchdog/reset_waiter.h"

namespace systole::controller {

class Bus;

class WatchdogFencing final : public stonith::Fallback {
 public:
  struct Parts {
    Ports ports;
    Logger log;
    NodeLife self;
    std::string name;
    stonith::LocalWatchdog local;
    const membership::ClusterConfig* config = nullptr;
    const membership::Membership* membership = nullptr;
    Bus* bus = nullptr;
    cib::Replica* replica = nullptr;
    std::function<LocalTime()> local_now;
    std::function<bool(const std::string& node)> has_failed;  // Its watchdog was seen not to expire.
  };
  explicit WatchdogFencing(Parts parts);
  ~WatchdogFencing() override;
  WatchdogFencing(const WatchdogFencing&) = delete;
  WatchdogFencing& operator=(const WatchdogFencing&) = delete;

  void configure(const stonith::Registry&
                     registry);  // When the CIB is synced, and after each change of its configuration.
  void on_transitional(const membership::View& surviving);
  void on_view(const membership::View& view, const membership::Quorum& quorum);
  void on_quorum(const membership::Quorum& quorum);
  void on_message(NodeId sender, const wire::Watchdog& message);
  // Just before this node leaves the ring. `active`: a resource may still be active here.
  void leave(bool active);

  bool is_used() const { return asked_ && listed_ && unwanted_.empty(); }  // On this node.

  Result<Milliseconds> time_needed(const stonith::Request& request) const override;
  Result<Milliseconds> usual_wait(const stonith::Request& request) const override;
  void fence(const stonith::Request& request, std::function<void(Result<void>)> done) override;

 private:
  struct Seen {
    Incarnation incarnation{};
    std::uint64_t view = 0;  // Sequence of the last one with the node.
  };
  void tick();
  void tick_later();
  void on_probe(Time sent);
  void read_terms();
  std::string report() const;
  void publish_report();
  void publish_have_watchdog();
  void submit(cib::Op op);
  void send(wire::Watchdog::Kind kind, const NodeLife& life, bool test = false);
  bool joined() const;
  Milliseconds pause() const;
  Result<Milliseconds> timeout() const;
  Result<stonith::Promise> promise_of(const stonith::Request& request) const;
  Result<stonith::ResetWaiter::Target> target_of(const stonith::Request& request) const;

  Parts parts_;
  stonith::Contact contact_;
  stonith::Feeder feeder_;
  stonith::ResetWaiter waiter_;
  membership::View view_;
  membership::Quorum quorum_;
  Time view_since_{};
  std::map<NodeId, Seen> seen_;
  bool asked_ = false;    // stonith-watchdog-timeout is set.
  bool listed_ = true;    // No fence_watchdog resource leaves this node out.
  std::string unwanted_;  // Why the watchdog is asked for and not used here.
  std::optional<NodeId> tester_;  // Who has asked for a test, which begins with the next probe.
  bool writing_ = false, left_ = false;
  Timers::Id timer_ = 0;
  Lifetime alive_;
};

}  // namespace systole::controller
