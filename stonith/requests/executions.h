// Executions: the orders that this node carries out, one Shot for each target and life.
#pragma once

#include <map>

#include "stonith/requests/device_pool.h"
#include "stonith/requests/power_returns.h"
#include "stonith/requests/roster.h"
#include "stonith/shot.h"

namespace systole::stonith {

class Executions {
 public:
  // What only the node that was asked knows, if that is this one.
  struct Terms {
    Grounds grounds;                    // That it had when it asked; they may be gone by now, if it slept.
    bool served_device_delays = false;  // Start::served_device_delays
    bool by_administrator = false;
    Milliseconds patience = kPatience;  // Start::patience
    FenceTurns turns{};                 // Start::turns
  };

  Executions(const Context& context, const Roster& roster, DevicePool& devices, PowerReturns& returns)
      : context_(context), roster_(roster), devices_(devices), returns_(returns) {}
  ~Executions();
  Executions(const Executions&) = delete;
  Executions& operator=(const Executions&) = delete;

  // `not_before`: the least delay, for the sake of an earlier order against this node.
  void execute(const Order& order, const Terms& terms, Milliseconds not_before);
  bool carries_out(const Request& request) const;

  // After the roster has it. Returns the requests whose target has rejoined before a device had the order.
  std::set<RequestId> on_view();
  void on_quorum_lost();  // In the same view.
  void on_heard(const RequestId& success);
  // The request is over: nobody waits for this node's part in it any more.
  void abandon(const RequestId& id, bool succeeded);

  Result<void> check_invariants() const;

 private:
  using Key = std::uint64_t;
  struct Execution {
    std::shared_ptr<Shot> shot;
    Request request;
    Grounds grounds;
    std::map<RequestId, std::uint32_t> answers;  // To whom, and for which attempt.
    RequestId latest;                            // Of the answers.
  };
  // A success of this node that it has not heard itself yet.
  struct Telling {
    RequestId id;
    Request request;
    Time since;
  };

  bool joins(const Order& order);
  Shot::World world_of(Key key, const Terms& terms, Wait wait);
  void announce(Key key, Wait wait, const std::string& device, Milliseconds time) const;
  void executed(Key key, const Shot::Result& result);
  std::vector<std::pair<Key, std::string>> objections() const;
  void wind_up(Key key, const std::string& why);

  const Context& context_;
  const Roster& roster_;
  DevicePool& devices_;
  PowerReturns& returns_;
  std::map<Key, Execution> running_;
  std::vector<Telling> telling_;
  Key next_key_ = 1;
};

}  // namespace systole::stonith
