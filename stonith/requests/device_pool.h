// DevicePool: the fencing devices that the CIB configures, what they say of themselves, and their operations
// as resources.
#pragma once

#include <map>
#include <set>

#include "base/lifetime.h"
#include "stonith/devices/device_runner.h"
#include "stonith/requests/context.h"

namespace systole::stonith {

class DevicePool {
 public:
  // `document` and `local_now` are those of Fencer::Effects.
  DevicePool(const Context& context, Paths paths, std::function<const cib::Document&()> document,
             std::function<LocalTime()> local_now);
  ~DevicePool() { alive_.end(); }
  DevicePool(const DevicePool&) = delete;
  DevicePool& operator=(const DevicePool&) = delete;

  void configure(const cib::Document& document);
  // Rules depend on the time and on transient attributes, and neither is a change of the configuration.
  void evaluate_rules();

  const Registry& registry() const { return registry_; }
  const Lists& lists() const { return lists_; }
  DeviceRunner& runner() { return runner_; }
  const DeviceRunner& runner() const { return runner_; }
  Plan plan(const Task& task) const;
  // With the cluster's stonith-action and stonith-timeout, so every node arrives at the same.
  Plan usual_plan(const std::string& target, const std::string& executor) const {
    return plan({target, registry_.action, executor, registry_.timeout});
  }
  std::vector<std::string> types() const;

  // See Fencer::query() and Fencer::device_operation().
  DeviceRunner::Id query(const std::string& id, const std::string& action, const std::string& target,
                         Milliseconds timeout, std::function<void(const DeviceReply&)> done,
                         bool by_person = false);
  using OperationDone = std::function<void(int rc, std::string reason)>;
  void operation(const std::string& resource, const std::string& task, Milliseconds timeout,
                 OperationDone done);
  // See Fencer::try_device() and Fencer::set_failed_devices().
  void try_device(const std::string& resource, Milliseconds timeout, OperationDone done);
  void set_failed(std::set<std::string> devices) { failed_ = std::move(devices); }

 private:
  std::string why_not_asked(const std::string& id, const std::string& action,
                            const std::string& target) const;
  // Runs "monitor" or "list", and repeats it after an error, as often as configured and within its timeout.
  // `timeout` counts unless the device has its own.
  void ask(const Device& device, const std::string& action, Milliseconds timeout, DeviceRunner::Done done);
  void ask_until(Time end, const Device& device, const std::string& action, unsigned tries_left,
                 DeviceRunner::Done done);
  void answer_later(OperationDone done, int rc, std::string reason);
  void refresh_list(const Device& device);
  void take_list(const Device& device, const DeviceRunner::Answer& answer);
  void check_device(const Device& device, Milliseconds timeout, OperationDone done);

  const Context& context_;
  Paths paths_;
  std::function<const cib::Document&()> document_;
  std::function<LocalTime()> local_now_;
  DeviceRunner runner_;
  Registry registry_;
  std::map<std::string, Registry> elsewhere_;  // As the other nodes see it, if there are rules.
  Lists lists_;
  std::set<std::string> started_, failed_;
  Lifetime alive_;
};

}  // namespace systole::stonith
