// Throttle: limits failed logins by user, by address, and by the two together. Safe from any thread.
//
// An attempt counts as failed from its start, so that parallel ones gain nothing. The limit for the pair is
// the strictest: one address alone cannot lock a user out elsewhere.
#pragma once

#include <array>
#include <map>
#include <mutex>
#include <string>

#include "base/time.h"

namespace systole::web {

class Throttle {
 public:
  static constexpr std::size_t kMostEntries = 10'000;

  // Zero: the attempt may go ahead, and is counted. Otherwise how long to wait.
  Seconds attempt(const std::string& user, const std::string& address, Time now);
  void refund(const std::string& user, const std::string& address);  // The attempt did not fail.

 private:
  struct Budget {
    std::string key;
    int burst;       // Attempts at once,
    Seconds refill;  // and then one in this time.
  };
  static std::array<Budget, 3> budgets_for(const std::string& user, const std::string& address);

  std::mutex mutex_;
  std::map<std::string, Time> full_at_;  // When each budget will be whole again.
};

}  // namespace systole::web
