// DeviceChecks: asks each fencing device regularly whether it answers, unless a monitor does that.
//
// One member asks for a device. From the second failure in a row until a success, that member has an
// attribute that health and the predictions read (cib/fencing/regular_check.h). The scheduler does not read
// it, so the device is neither stopped nor banned. After a failure the pauses are those of retry_pause(),
// which lock no account. A check yields to a fencing, and none begins while a fencing is under way.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/lifetime.h"
#include "controller/node.h"

namespace systole::controller {

class DeviceChecks {
 public:
  static constexpr Seconds kReviewEvery{15};  // How soon a member notices that it has become the one to ask.

  DeviceChecks(Ports ports, Logger log, Node& node) : ports_(ports), log_(std::move(log)), node_(node) {}
  // The timers may be gone before this is, so none is cancelled here.
  ~DeviceChecks() { alive_.end(); }
  DeviceChecks(const DeviceChecks&) = delete;
  DeviceChecks& operator=(const DeviceChecks&) = delete;

  void on_configuration();
  // Something speaks for the device working now. It need not be a device, nor have failed.
  void try_soon(const std::string& device);

 private:
  struct Watched {
    std::string type;
    std::map<std::string, std::string> parameters;
    Time due{};
    bool asking = false;
    unsigned failures = 0;       // In a row.
    std::int64_t since = 0;      // Unix seconds of the first of them.
    std::string reason{};        // Of the last.
    Lifetime same_parameters{};  // An answer for other parameters is ignored.
  };

  void review_after(Duration delay);
  void review();
  void follow_registry();
  bool is_asker(const cib::fencing::Device& device) const;
  void ask(const std::string& device, std::vector<std::string> targets);
  void answered(const std::string& device, const std::string& failure);
  void publish();

  Ports ports_;
  Logger log_;
  Node& node_;
  std::map<std::string, Watched> watched_;  // The devices for which this member asks.
  Timers::Id timer_ = 0;
  Time review_at_{};
  Lifetime alive_;
};

}  // namespace systole::controller
