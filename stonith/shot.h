// Shot: one member's attempt to carry out a fencing request, through the levels of topology and the devices
// of each (requests/plan.h). Each device has its whole timeout, unless it has fallen silent before. A
// device's word is not enough where its agent has the action status: after "off" the state is read back, and
// only "off" counts; of several devices once more when the last is off. Our own plugins do the first reading
// themselves.
//
// reboot is done as off, read back, on, where the agent has all three and nothing else is configured, and
// always where several devices feed a node: the node is safe, and the result given, before "on" begins. A
// device that has no reboot, as fabric fencing, is asked for off alone; one that cannot switch on what it has
// switched off, as a poison pill, for its own reboot.
#pragma once

#include <functional>
#include <memory>

#include "stonith/configuration.h"
#include "stonith/devices/device_runner.h"
#include "stonith/fencer.h"
#include "stonith/requests/head_start.h"

namespace systole::stonith {

class Shot : public std::enable_shared_from_this<Shot> {
 public:
  struct Result {
    bool succeeded = false;
    std::string device, reason;
    std::vector<Attempt> attempts;
    // From the order until the power was off, without delays. None if a device of that level had trouble.
    std::optional<Milliseconds> took{};
  };
  struct World {
    Ports ports;
    Logger log;
    DeviceRunner* runner = nullptr;
    std::string self;  // This node's name.
    // Asked before power is cut: a reason not to do it any more, or empty.
    std::function<std::string()> objection;
    // Whether others decide by now, who may be cutting this power themselves.
    std::function<bool()> outvoted;
    std::function<void(const std::string& device, Milliseconds)> delayed;  // A delay begins.
    std::function<void(const Device&, bool only_feed)> owe;                // PowerReturns::promise().
    // PowerReturns::begin(). It may be called after the result.
    std::function<void(const Device&, bool only_feed, std::function<void()> tried)> give_back;
    bool device_delays = true;  // False: those of the first level have passed already, the agents' own too.
    Milliseconds patience = kPatience;  // With a device that has fallen silent, if another level follows.
    FenceTurns turns{};                 // When an order may be repeated.
  };
  Shot(World world, Registry registry, Lists lists, Request request, std::function<void(Result)> done);

  void begin();
  // Nothing is reported any more; what runs is killed, except that power is given back.
  void abandon();
  // The same, and what it has switched off for a reboot gets power again, unless others decide.
  void stop();
  bool has_ordered() const { return orders_ != Orders::kNone; }  // A device has been told to act.
  // Gives no further order, reads the power once, and ends: as a success if the node is off, and otherwise as
  // stop() does, but reporting `why`. False, and nothing happens, if the orders so far cannot have fenced it.
  bool conclude(const std::string& why);
  systole::Result<void> check_invariants() const;

  static constexpr Milliseconds kReadBackPause{500}, kRetryPause{200};
  static constexpr Seconds kGiveBackFirst{10};  // So long the news of a failure waits for it.
  // Without a sign of life for so long, this host stood still: what it knows of the others may be old, and
  // power is not cut by that.
  static constexpr Milliseconds kTick{500}, kStandstill{1500};
  static constexpr Seconds kLastReading{10};  // For all devices, in conclude().
  static constexpr Seconds kSilence{5};       // An agent that fails after so long has probably had no answer.
  // Our own plugins use up nearly all their time themselves. Another call needs more than they leave.
  static constexpr Milliseconds kLeastPluginTime{1500};
  static constexpr Seconds kReadingAfterRefusal{3};
  static constexpr int kReadBacks = 3;

 private:
  using Next = std::function<void(bool ok, const std::string& why)>;
  // A shot only moves down this list.
  enum class Phase : std::uint8_t {
    kPlanning,    // It waits for the metadata from which the levels are chosen.
    kTrying,      // The devices of `level_` are at work.
    kObjected,    // An order was not given, so no further level is tried. It fails in the same turn.
    kFailing,     // No level is left, and power is given back before the failure is reported.
    kConcluding,  // Follows kTrying: conclude() reads the power.
    kOver,        // The result is reported or not wanted. Power may still be given back.
  };
  // Which devices have been told to act.
  enum class Orders : std::uint8_t { kNone, kSome, kWholeLevel };
  // The configured delays apply to the first level that is begun, and to no other.
  enum class Delays : std::uint8_t { kAhead, kInThisLevel, kPast };

  void plan();
  void try_level();
  void skip_delays();
  void next_device();
  void look_again(std::size_t index);
  void read_last(std::size_t index, const std::string& why);
  void level_failed(const std::string& device, const std::string& why);
  void succeed();
  void fail();
  bool is_only_feed(const std::string& device) const;
  bool may_give_back();
  void leave_unclear();
  void finish(Result result);
  void give_back(const std::function<void()>& done = {});

  void with_facts(const std::vector<const Device*>& devices, std::function<void()> then);
  void use(const Device& device, Next next);
  void check_host(const Device& device, Next next);
  void ask_for_host(const Device& device, unsigned tries_left, Next next);
  void wait_delay(const Device& device, Next next);
  void act(const Device& device, unsigned tries_left, Next next);
  void report_refusal(const Device& device, const DeviceRunner::Answer& answer, Next next);
  void read_back(const Device& device, int checks_left, Next next);
  void begin_step(const std::string& action, Milliseconds timeout);
  void run(const Device& device, DeviceRunner::Done done);
  void after(Duration delay, std::function<void()> then);
  Milliseconds time_for(const Device& device, const Step& step);
  bool has_own_retries(const Device& device) const;
  bool worth_repeating(const Device& device, const DeviceRunner::Answer& answer, Time asked,
                       bool configured) const;
  void measure();
  void tick();
  void note_standstill();
  std::string objection();
  std::string advice(const Device& device, const DeviceRunner::Answer& answer) const;
  bool tells_state(const Device& device) const;
  bool cuts_power() const { return request_.action != "on"; }
  Step step_of(const Device& device) const;  // In the current level.

  World world_;
  Registry registry_;
  Lists lists_;
  Request request_;
  std::function<void(Result)> done_;
  Phase phase_ = Phase::kPlanning;
  Orders orders_ = Orders::kNone;
  Delays delays_ = Delays::kAhead;
  std::vector<Level> levels_;
  std::size_t level_ = 0, device_ = 0;
  std::string step_;      // What the current device is asked for; Attempt::step.
  Time step_end_;         // Retries share the step's timeout.
  std::vector<Attempt> attempts_;
  std::vector<std::string> failures_;
  std::set<std::string> to_give_back_;  // Cut for a reboot, or about to be.
  std::set<std::string> unclear_;       // Of these, those whose "off" has not ended by itself.
  std::optional<Duration> took_;  // By the current level so far.
  Time measured_from_{};
  DeviceRunner::Id running_ = 0;
  Timers::Id timer_ = 0, tick_ = 0;
  Time awake_;  // Last seen so.
  bool stood_still_ = false;
};

}  // namespace systole::stonith
