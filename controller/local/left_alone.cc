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
    records_.change(resource, [](ResourceRecord& record) { record.left_alone = true; });
}

void LeftAlone::cleaned_up(const std::vector<std::string>& resources, const cib::Document& document,
                           LocalTime now) {
  std::vector<std::string> running;
  for (const std::string& resource : resources)
    if (records_[resource].started) running.push_back(resource);
  const std::set<std::string> refreshed = pengine::left_alone(document, now, node_, running);
  for (const std::string& resource : resources)
    records_.change(resource,
                    [&](ResourceRecord& record) { record.refreshed = refreshed.contains(resource); });
  note(document, now);
}

}  // namespace systole::controller
