#include "controller/local/left_alone.h"

#include <algorithm>
#include <iterator>

#include "pengine/analysis/left_alone.h"
#include "pengine/analysis/stop_failures.h"

namespace systole::controller {

std::set<std::string> LeftAlone::suspects(const cib::Document& document, LocalTime now) const {
  std::set<std::string> names;
  for (const pengine::StopFailureRecord& record : pengine::stop_failure_records(document))
    if (record.failure.node == node_)
      std::ranges::move(pengine::suspects_of(document, now, record), std::inserter(names, names.end()));
  return names;
}

// Only with a record does it count that a resource is idle, and a record is older than the boot.
void LeftAlone::note(const cib::Document& document, LocalTime now) {
  const std::set<std::string> names = suspects(document, now);
  for (const std::string& resource : pengine::left_alone(document, now, node_, {names.begin(), names.end()}))
    started_.remember_left_alone(resource);
}

void LeftAlone::cleaned_up(const std::vector<std::string>& resources, const cib::Document& document,
                           LocalTime now) {
  std::vector<std::string> running;
  for (const std::string& resource : resources) {
    refreshed_.erase(resource);
    if (started_.contains(resource)) running.push_back(resource);
  }
  refreshed_.merge(pengine::left_alone(document, now, node_, running));
  note(document, now);
}

}  // namespace systole::controller
