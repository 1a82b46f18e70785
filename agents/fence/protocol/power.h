// Switching a node's power and proving it by reading the state back, for any kind of device.
#pragma once

#include <string>
#include <vector>

#include "agents/fence/protocol/host.h"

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

// A device, set up for one node. An error begins with the step that failed and ends with what to check.
class PowerDevice {
 public:
  virtual ~PowerDevice() = default;
  // Connects and logs in.
  virtual Result<void> open() = 0;
  // Whether the device works, with or without a node.
  virtual Result<void> monitor() = 0;
  // All feeds of the node. A state that is neither on nor off is an error.
  virtual Result<std::vector<Feed>> read() = 0;
  // Sends the command for all feeds. Success says only that the device accepted it. kConflict: the device has
  // refused it, perhaps because the feeds are in that state already.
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
  PowerSwitch(PowerDevice& device, const Options& options, Trace& trace)
      : device_(device), options_(options), trace_(trace) {}

  // Whether any feed is on.
  Result<bool> has_power();
  // Succeeds once a single reading shows all feeds off.
  Result<void> off();
  Result<void> on();
  // The device's own power cycle. Succeeds once the power has been read as off.
  Result<void> cycle();

 private:
  // `sent` is the device's answer to the command. After a refusal, only feeds that are going off are awaited.
  Result<void> await(bool on, const Result<void>& sent = {});

  PowerDevice& device_;
  const Options& options_;
  Trace& trace_;
};

}  // namespace systole::fence
