// OpenGaps: the outages that count as planned because the resource is expected to run again at once, as in a
// move or a standby. It finds those in which that does not happen. Pure: times are milliseconds of a
// monotonic clock.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"

namespace systole::controller::availability {

class OpenGaps {
 public:
  static constexpr std::int64_t kFirstLookMs = 5000, kLookAgainMs = 10'000;
  static constexpr std::int64_t kWritesWithinMs = 60'000;  // For a database that has been promoted.

  struct Lasting {
    std::string resource;
    std::int64_t since;
  };

  void add(const std::string& resource, std::int64_t at);  // One that is open stays as it is.
  void drop(const std::string& resource) { gaps_.erase(resource); }
  bool empty() const { return gaps_.empty(); }
  bool is_due(std::int64_t now) const;
  std::int64_t since(const std::string& resource) const { return gaps_.at(resource).since; }
  bool contains(const std::string& resource) const { return gaps_.contains(resource); }

  // Runs the scheduler. Returns the gaps that the cluster cannot end, oldest first, and drops them. It also
  // drops those that the configuration asks for. `is_promoted`: a database runs as a primary.
  std::vector<Lasting> review(const cib::Document& document, LocalTime local_now, std::int64_t now,
                              const std::function<bool(const std::string&)>& is_promoted);

 private:
  struct Gap {
    std::int64_t since, next_look;
  };
  std::map<std::string, Gap> gaps_;
};

}  // namespace systole::controller::availability
