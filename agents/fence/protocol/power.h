// Switching a node's power and proving it by reading the state back, for any kind of device.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "agents/fence/protocol/host.h"
#include "agents/fence/protocol/standstill.h"

namespace systole::fence {

// One source of a node's power: an outlet, or the chassis.
struct Feed {
  std::string name;  // For messages: "outlet 3".
  bool on = false;
  bool going_off = false;  // It is still on, and the device is switching it off.
};

struct Outlet {
  std::string number, name;
  bool on = false;
};

// Whether the device has answered, and the same request may succeed later: it is busy, reports an error of
// its own, or refuses a command in its present state.
inline bool may_pass(const Error& error) { return error.code == Errc::kConflict; }

// A device, set up for one node. An error begins with the step that failed and ends with what to check. Its
// code is kConflict if and only if it may pass.
class PowerDevice {
 public:
  virtual ~PowerDevice() = default;
  // Connects and logs in. It may be called again after an error that may pass.
  virtual Result<void> open() = 0;
  // Whether the device has refused the credentials. Each further login brings a locked account nearer.
  virtual bool login_refused() const = 0;
  // Whether this call logs in no more, for that or another reason. All further requests fail.
  virtual bool login_given_up() const { return login_refused(); }
  // Whether the device works, with or without a node.
  virtual Result<void> monitor() = 0;
  // All feeds of the node. A state that is neither on nor off is an error.
  virtual Result<std::vector<Feed>> read() = 0;
  // Sends the command for all feeds. Success says only that the device accepted it. kInvalidArgument: the
  // device has refused it for good. The feeds may be in the wanted state all the same.
  virtual Result<void> command(bool on) = 0;
  // Whether command() makes sure that it has the right feeds, so that no reading needs to come before it.
  virtual bool command_checks_feeds() const { return false; }
  virtual Result<void> cycle() { return fail(Errc::kUnsupported, "the device has no cycle command"); }
  virtual Result<std::vector<Outlet>> list() { return fail(Errc::kUnsupported, "the device has no outlets"); }
  // Sleeps. An error ends the action.
  virtual Result<void> pause(Duration time);
};

class PowerSwitch {
 public:
  PowerSwitch(PowerDevice& device, const Options& options, Trace& trace);

  // Opens the device for switching. This and all that switches go on after an error that may pass: for
  // power_timeout if that is set, and otherwise for as long as the fencer waits.
  Result<void> open();
  // Whether any feed is on.
  Result<bool> has_power();
  // Succeeds once a single reading shows all feeds off.
  Result<void> off();
  Result<void> on();
  // The device's own power cycle. Succeeds once the power has been read as off.
  Result<void> cycle();

 private:
  Time end_of_wait() const;
  Result<void> pause_before_command(Duration time);
  Result<void> persist(const std::function<Result<void>()>& step);
  Result<std::vector<Feed>> first_reading();
  Result<void> switch_to(bool on);
  // `sent` is the device's answer to the command. If that is a refusal which may pass, the command is
  // repeated. After any other refusal, only feeds that are going off are awaited.
  Result<void> await(bool on, Result<void> sent = {});
  Error not_reached(bool on, const Result<void>& sent, const std::vector<Feed>& feeds, Duration waited) const;

  PowerDevice& device_;
  const Options& options_;
  Trace& trace_;
  FenceTurns turns_;
  std::optional<Time> latest_;  // Shortly before the fencer ends this call.
  StandstillWatch watch_;
};

}  // namespace systole::fence
