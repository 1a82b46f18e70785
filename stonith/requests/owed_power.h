// OwedPower: the "on" that each reboot owes, on every member and on its disk, so that another member can send
// it when the one that sent the "off" is gone.
//
// A debt is open until its "on" has ended, the node has joined, or somebody has decided that the node is to
// stay off. Members tell each other all that they know in each view, and a closed debt is never opened again.
// Times travel as ages, because the clocks may differ.
//
// Only a view that would know of a later decision resumes a debt: it has all nodes but the target, or the
// only quorum and a majority of the nodes, and so a member of every earlier majority.
#pragma once

#include <map>

#include "base/timer.h"
#include "stonith/requests/device_pool.h"
#include "stonith/requests/roster.h"

namespace systole::stonith {

class OwedPower {
 public:
  static constexpr std::chrono::minutes kResumeFor{10};
  static constexpr Seconds kHearAll{3};  // After a view, until the members have told what they know.
  // An age does not include the time for which its message has waited for the ring.
  static constexpr Seconds kAgeError{10};

  struct Effects {
    std::function<void(const Debt&)> resume;  // This node is to pay it, or to report that it is too old.
    std::function<bool(const RequestId&)> is_at_work;
    std::function<void(std::string)> store;  // For restore() of a later start. May be empty.
  };
  OwedPower(const Context& context, const Roster& roster, const DevicePool& devices, Effects effects);

  void restore(std::string_view record);
  void incur(Debt debt);  // This node is at work on it.
  void close(const RequestId& id);
  void keep_off(const std::string& target, Duration age);

  void on_view();  // After the roster has it.
  void on_left();
  void on_message(NodeId sender, const Debts& message);

 private:
  struct Entry {
    Debt debt;  // Its state is kOpen or kClosed.
    Time began;
    RingId attended{};  // The last view in which a member has said that it is at work on it.
  };

  Entry& merge(const Debt& debt);
  void mark(const std::string& target, Duration age);
  void settle();
  Debt told(const Entry& entry, Debt::State state) const;
  bool would_know_of_later_order(const std::string& target) const;
  void claim();
  std::string text() const;

  const Context& context_;
  const Roster& roster_;
  const DevicePool& devices_;
  Effects effects_;
  std::map<RequestId, Entry> entries_;
  std::map<std::string, Time> kept_off_;  // By node: the last decision that it stays off.
  bool changed_ = false, left_ = false;
  Timer timer_;
};

}  // namespace systole::stonith
