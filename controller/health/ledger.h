// Ledger: the incidents, and which recipient has been told what. It is also the queue of the alerts. Pure.
//
// Every member has a copy. An incident only ever moves on (it ends, and recipients are told more), so copies
// can be merged in any order and come to the same result.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "controller/health/incident.h"

namespace systole::controller::health {

// The stored format (docs/reference/stored-formats.md), which members also send each other.
std::string incidents_text(std::span<const Incident* const> incidents);
// Errors: kParse; kUnsupported for a newer format.
Result<std::vector<Incident>> parse_incidents(std::string_view text);

class Ledger {
 public:
  // The newest of the ended incidents are kept. Those that are settled keep a node that returns with an old
  // copy from opening them again.
  static constexpr std::size_t kMostSettled = 1000, kMostUnsettled = 5000;

  // Returns how many incidents were dropped although a recipient had not been told their end.
  std::size_t merge(std::vector<Incident> incidents);

  std::vector<const Incident*> all() const;
  std::vector<const Incident*> ongoing() const;
  const Incident* find(const std::string& id) const;  // Null: there is none.
  // Those of which the recipient is to be told next, oldest first. Of each subject there is only one, so that
  // the end of an incident comes before the beginning of the next.
  std::vector<const Incident*> owed_to(const std::string& recipient) const;
  std::uint64_t digest() const;

 private:
  std::size_t keep_newest(bool settled, std::size_t most);

  std::map<std::string, Incident> incidents_;  // By id.
};

// It has ended, and all its recipients know.
bool is_settled(const Incident& incident);

}  // namespace systole::controller::health
