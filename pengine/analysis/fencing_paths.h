// Whether a node could be fenced, by the fencer's own reading of the devices. The fencer also tries a device
// whose start or monitor has failed, but a prediction does not count on it. No device is asked. Pure.
#pragma once

#include "cib/document.h"
#include "cib/fencing/levels.h"
#include "pengine/analysis/verdict/memory.h"

namespace systole::pengine {

// The cluster nodes whose daemons run.
std::set<std::string> living_nodes(const cib::Document& document);

// The start, probe, monitor or regular check of a device has failed on a node, and has not succeeded there
// since. Only one member runs the regular check, so its failure counts for all.
struct DeviceFailure {
  static constexpr std::string_view kRegularCheck = "regular check";
  std::string device, node, operation, exit_reason;
  std::int64_t time = 0;  // Unix seconds; 0: unknown.

  bool is_regular_check() const { return operation == kRegularCheck; }
};
std::vector<DeviceFailure> failed_device_checks(const cib::Document& document);  // On living nodes.
// Those of `devices` on living nodes.
std::vector<DeviceFailure> device_failures(const cib::Document& document,
                                           const std::map<std::string, cib::fencing::Device>& devices);

class FencingPaths {
 public:
  explicit FencingPaths(const cib::Document& document, LocalTime now = {}, const Memory& memory = {});

  const std::vector<std::string>& devices() const { return names_; }  // That are not stopped.
  bool is_device(const std::string& id) const;
  // Those that the fencer would try for the node, in its order.
  std::vector<std::string> devices_for(const std::string& node) const;
  // Nothing if one of `executors` can fence the node without the `failed` devices. An armed watchdog counts.
  std::optional<cib::fencing::Obstacles> obstacles(const std::string& node,
                                                   const std::set<std::string>& executors,
                                                   const std::set<std::string>& failed = {}) const;
  // The nodes that would be left to fence `node`: the other living ones or, if there are none, all others.
  std::set<std::string> peers_of(const std::string& node) const;
  bool possible(const std::string& node, const std::set<std::string>& failed) const {
    return !obstacles(node, peers_of(node), failed);
  }
  const std::vector<DeviceFailure>& failures() const { return failures_; }  // Of devices() on living nodes.
  // The failures that the node's fencing has to overcome. None if a way is left without them, or none at all.
  std::vector<DeviceFailure> doubts(const std::string& node) const;
  // Why a fencing of the node is expected to fail although nothing forbids it; empty if it is not.
  std::string expected_failure(const std::string& node) const;
  const cib::fencing::Registry& registry() const { return registry_; }
  // What the answer for this node takes for granted, because only the devices know it.
  std::vector<std::string> assumptions(const std::string& node) const;

 private:
  bool can_fence(const std::string& node, const std::string& executor, const std::set<std::string>& failed,
                 cib::fencing::Obstacles& found) const;

  cib::fencing::Registry registry_;
  std::map<std::string, cib::fencing::Registry> by_executor_;  // Where rules make them differ.
  std::vector<std::string> names_;
  std::set<std::string> living_, watchdogs_, failed_fencings_;
  std::vector<DeviceFailure> failures_;
};

}  // namespace systole::pengine
