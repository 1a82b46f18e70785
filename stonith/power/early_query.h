// EarlyQuery: asks the power devices about members that have fallen silent, and has the ring drop them before
// the token expires if they are off. It never fences, and its readings never count as fencing: the node is
// lost sooner, and is then fenced like any other. See docs/reference/fencer.md.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "membership/membership.h"
#include "stonith/power/switches.h"

namespace systole::stonith {

class EarlyQuery {
 public:
  struct Reading {
    enum class Power { kOn, kOff, kUnknown } power = Power::kUnknown;
    std::string problem;  // Why it is unknown.
  };
  struct Effects {
    // Whether a lost node would be fenced now, and the administrator has not switched the query off.
    std::function<bool()> enabled;
    std::function<std::vector<PowerSwitch>(const std::string& target)> switches;
    // `done` is called at most once, and not from inside the call.
    std::function<void(const std::string& device, const std::string& target, Milliseconds timeout,
                       std::function<void(const Reading&)> done)>
        ask;
    std::function<void(std::uint64_t number)> drop_silent;  // Membership::drop_silent().
  };

  static constexpr Seconds kTimeout{10};      // Of one status action.
  static constexpr Seconds kQueryPause{10};   // At least, between two early queries about one node.
  static constexpr Seconds kSettle{1};        // From a change of view or configuration to the next check.
  static constexpr Seconds kCheckEvery{300};  // How often a running node's devices must read "on".
  static constexpr Seconds kReviewEvery{30};  // How often it is looked whether a check is due.

  EarlyQuery(Ports ports, Logger log, std::string node_name, Effects effects);
  ~EarlyQuery();
  EarlyQuery(const EarlyQuery&) = delete;
  EarlyQuery& operator=(const EarlyQuery&) = delete;

  // `names`: of view.members, in their order.
  void on_view(const membership::View& view, const std::vector<std::string>& names);
  // Nothing is asked until the ring has made its first report.
  void on_silence(const membership::Silence& silence);
  // This node has fenced the member. A reboot switches it on again, so a query would not find it off.
  void on_switched_off(NodeLife life);
  // The results of `enabled` or `switches` may have changed. Cheap.
  void on_change();

 private:
  // A reading of all devices of a node: on or off if all agree.
  struct Verdict {
    Reading::Power power = Reading::Power::kUnknown;
    std::vector<std::string> off;  // The devices that read "off".
    std::string problem;           // Of the first device that could not be read.
  };
  struct Member {
    NodeLife life;
    std::string name;
    // The last check while it was running. Only devices that read "on" then are believed when they read
    // "off".
    std::vector<PowerSwitch> checked{};
    Time checked_at{};
    bool seen_on = false;
    // The report with which its present silence began; 0: it is heard.
    std::uint64_t silent_since = 0;
    bool reads_off = false;  // In the present silence.
    std::optional<Time> queried_at{}, fenced_at{};
  };

  Member* find(NodeLife life);
  std::vector<PowerSwitch> own_switches(const Member& target) const;
  void read(const Member& target, std::function<void(Member&, const Verdict&)> done);
  void review_after(Duration delay);
  void check_next();
  void checked(Member& member, const Verdict& verdict);
  void warn_if_still_heard(const Member& member, const std::vector<std::string>& devices);
  bool may_query(const Member& member) const;
  void query(Member& member);
  void drop_if_all_off();

  Ports ports_;
  Logger log_;
  std::string name_;
  Effects effects_;
  std::vector<Member> members_;
  membership::Silence silence_;
  bool checking_ = false;
  Timers::Id review_timer_ = 0;
  Time review_at_{};
  Seconds review_pause_ = kSettle;  // Short after a change: the agents' metadata may not have been read yet.
  // Replaced with each view: answers and timers of an earlier one are ignored.
  Lifetime in_view_;
};

}  // namespace systole::stonith
