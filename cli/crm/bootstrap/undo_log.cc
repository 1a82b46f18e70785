#include "cli/crm/bootstrap/undo_log.h"

namespace systole::crm::bootstrap {

void UndoLog::add(std::string description, Action action, OnFailure on_failure) {
  entries_.push_back({std::move(description), std::move(action), on_failure});
}

std::vector<std::string> UndoLog::roll_back(const std::function<void(const std::string&)>& progress) {
  std::vector<std::string> left;
  bool halted = false;
  for (; !entries_.empty(); entries_.pop_back()) {
    const Entry& entry = entries_.back();
    if (halted) {
      left.push_back(entry.description);
      continue;
    }
    progress(entry.description);
    if (const auto done = entry.action(); !done) {
      left.push_back(fmt::format("{} (failed: {})", entry.description, done.error().message));
      halted = entry.on_failure == OnFailure::kHalt;
    }
  }
  return left;
}

}  // namespace systole::crm::bootstrap
