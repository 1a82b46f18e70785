// PowerReturns: switches on again what this node has switched off for a reboot. A BMC may refuse "on" for a
// minute after "off", so a failed "on" is repeated. Nothing waits for that, and each fencing goes first.
//
// An "on" must not undo a later "off". So it is broken off, and ends, as soon as any member asks to switch
// that node off or a person confirms that it is off. It is broken off for a later reboot too, and goes on
// when that has ended. It is not repeated once this node could have missed such a request. Another member
// may then resume it (owed_power.h).
#pragma once

#include <map>

#include "base/lifetime.h"
#include "stonith/requests/device_pool.h"
#include "stonith/requests/open_orders.h"
#include "stonith/requests/owed_power.h"
#include "stonith/requests/roster.h"

namespace systole::stonith {

// This node's partition, for the question whether another one could be fencing the target.
struct Standing {
  bool sole_quorum = false;    // It has quorum, and no other partition can.
  bool others_left = false;    // Since the "off", it has lost a member that is not the target.
  std::size_t nodes = 0;       // That are configured.
  std::size_t others_out = 0;  // Of these, those that are neither a member nor the target.
};
// A partition without quorum may repeat "on" too, because it may need the target to get quorum back.
bool hears_every_order(const Standing& standing);

class PowerReturns {
 public:
  static constexpr Seconds kRepeatFor{120};
  static constexpr Seconds kFirstPause{1}, kLongestPause{10};
  // After a new view or a standstill of this host, until the membership and the open orders are known again.
  static constexpr Seconds kSettle{3};

  struct Effects {
    // Gets the outcome of a return that is given up: a failed "on" that names its device.
    std::function<void(Outcome)> failed;
    std::function<RequestId()> next_id;
  };
  PowerReturns(const Context& context, const Roster& roster, const OpenOrders& orders, DevicePool& devices,
               OwedPower& owed, Effects effects);
  ~PowerReturns();
  PowerReturns(const PowerReturns&) = delete;
  PowerReturns& operator=(const PowerReturns&) = delete;

  // An "off" for a reboot is about to be sent. If this daemon ends before release(), others send the "on".
  void promise(const Request& request, const Device& device, bool only_feed);
  void release(const Request& request);
  // `only_feed`: the node cannot run while `device` is off. `tried` is called once, on a later turn, when the
  // first "on" has ended or is not wanted any more.
  void begin(const Request& request, const Device& device, bool only_feed, std::function<void()> tried);
  void resume(const Debt& debt);
  bool is_at_work(const RequestId& debt) const;

  void on_order(const Request& request);  // Of any member, for any executor.
  // The node is to stay off, by a decision at that time. It does not concern a reboot that came after it.
  void keep_off(const std::string& target, WallTime decided = WallTime::max());
  void on_view();  // After the roster has it.
  void on_left();  // This node hears no orders any more.

  Result<void> check_invariants() const;

 private:
  using Key = std::pair<std::string, std::string>;  // The target and the device.
  enum class Phase : std::uint8_t {
    kFirstTry,   // The agent runs. Only an order breaks this one off.
    kPausing,    // Until the next try.
    kRepeating,  // The agent runs.
    kYielding,   // Until no order for the target is open.
  };
  struct Return {
    RequestId debt;
    Request request;
    Device device;
    bool only_feed = false;
    std::function<void()> tried;
    std::vector<NodeLife> members;  // When it began.
    Time began;
    Time latest = Time::max();  // No repetition begins after it.
    WallTime began_wall;
    Phase phase = Phase::kFirstTry;
    bool may_repeat = true;  // Once false, it stays so: an order may have been missed.
    unsigned failures = 0;
    std::string problem = "on was broken off";
    DeviceRunner::Id job = 0;
    Timers::Id timer = 0;
  };

  std::vector<Key> keys_of(const std::string& target) const;  // An empty target: all.
  bool is_ordered(const std::string& target, std::string_view action) const;
  Standing standing(const Return& each) const;
  bool may_go_on(const Return& each) const;
  void run(const Key& key, const std::string& action, DeviceRunner::Done done);
  void switch_on(const Key& key);
  void wait(const Key& key, Phase phase, Duration time);
  void repeat(const Key& key);
  void break_off(Return& each);
  void give_up(const Key& key, std::string_view why);
  void end(const Key& key, bool closes = true);  // `closes`: nobody is to resume it.

  const Context& context_;
  const Roster& roster_;
  const OpenOrders& orders_;
  DevicePool& devices_;
  OwedPower& owed_;
  Effects effects_;
  std::map<Key, Return> returns_;
  std::map<RequestId, std::string> promises_;  // With the target of each.
  bool left_ = false;
  Lifetime alive_;
};

}  // namespace systole::stonith
