// EarlyWrite: a change of the configuration that the DC makes before it carries out a plan.
//
// One change is under way at a time, and the DC does not plan meanwhile. It waits only until the change has
// its place in the total order, never for a disk, and a change that is refused does not hold up the plan.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "base/log.h"
#include "cib/replica/replica.h"

namespace systole::controller {

class EarlyWrite {
 public:
  struct Effects {
    std::function<void(cib::Op, cib::Replica::Done)> submit;
    std::function<void()> resume;  // writing() has become false.
  };
  EarlyWrite(Logger log, Effects effects) : log_(std::move(log)), effects_(std::move(effects)) {}

  // Whether `op` was submitted. Its client must be one that nothing else uses. `what` is for the log.
  bool write(std::optional<cib::Op> op, const char* what);
  void on_change(const cib::Change& change);
  void on_plan_admitted() { tried_.clear(); }
  void reset();  // This node stops acting as DC.

  bool writing() const { return client_ != nullptr; }

 private:
  void written();

  Logger log_;
  Effects effects_;
  std::shared_ptr<std::string> client_;  // Of the change under way. It lives as long as that is waited for.
  std::set<std::string> tried_;          // Changes since the last admitted plan: none is submitted twice.
};

}  // namespace systole::controller
