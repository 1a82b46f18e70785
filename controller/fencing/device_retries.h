// DeviceRetries: tries a fencing device again that has failed on this node, and cleans the failure up when it
// works. The cluster then starts it again, and health's finding ends. A failed try changes nothing in the
// CIB.
//
// Most agents do not tell a wrong password from other failures, and a few failed logins lock an account. So
// the pauses grow, and the members on which the device has failed take turns: each pause is followed by one
// try in the whole cluster. When one member cleans up, the others try at once.
#pragma once

#include <map>

#include "base/lifetime.h"
#include "controller/fencing/device_checks.h"
#include "controller/node.h"
#include "ipc/systole.pb.h"

namespace systole::controller {

// Before the try number `round`, from 0. `tells_refusals`: the agent is one of our plugins, for which the
// fencer holds back logins with a refused password.
Seconds retry_pause(unsigned round, bool tells_refusals);

class DeviceRetries {
 public:
  // A device that fails again within this time goes on with the long pause that it had reached.
  static constexpr Seconds kRecoveredAfter{60};

  DeviceRetries(Ports ports, Logger log, Node& node) : ports_(ports), log_(std::move(log)), node_(node) {}
  // The timers may be gone before this is, so none is cancelled here.
  ~DeviceRetries() { alive_.end(); }
  DeviceRetries(const DeviceRetries&) = delete;
  DeviceRetries& operator=(const DeviceRetries&) = delete;

  void on_change(const cib::Change& change);
  void on_readings(const ipc::FenceCheck& own);  // This node's part in `crm fencing check`.
  // Something speaks for the device working now. It need not be a device, nor have failed.
  void try_soon(const std::string& device);

 private:
  struct Failing {
    std::vector<std::string> nodes;  // Sorted. Empty: it has recovered, at `recovered`.
    Time recovered{};
    unsigned round = 0;
    Timers::Id timer = 0;
    bool trying = false, again = false;
  };

  bool concerns_failures(const cib::Change& change) const;
  void read_failures();
  void await_round(const std::string& device);
  void try_device(const std::string& device);

  Ports ports_;
  Logger log_;
  Node& node_;
  std::map<std::string, Failing> devices_;
  DeviceChecks checks_{ports_, log_, node_};  // The same events concern them.
  Lifetime alive_;
};

}  // namespace systole::controller
