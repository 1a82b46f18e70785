// UndoLog: how to take back each change that a command has made so far.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"

namespace systole::crm::bootstrap {

class UndoLog {
 public:
  using Action = std::function<Result<void>()>;
  enum class OnFailure {
    kContinue,
    kHalt,  // The earlier changes must not be undone unless this one was.
  };

  // Call before making the change: a call that fails may have taken effect. So `action` must also be harmless
  // if the change was not made. `description` is an instruction: "stop systole.service on n2".
  void add(std::string description, Action action, OnFailure on_failure = OnFailure::kContinue);
  bool empty() const { return entries_.empty(); }
  void commit() { entries_.clear(); }  // The changes so far stay, whatever fails later.
  // Runs the actions, newest first, and empties the log. Returns what is left to do by hand, in order.
  std::vector<std::string> roll_back(const std::function<void(const std::string&)>& progress);

 private:
  struct Entry {
    std::string description;
    Action action;
    OnFailure on_failure;
  };
  std::vector<Entry> entries_;
};

}  // namespace systole::crm::bootstrap
