#include "web/access/throttle.h"

#include <algorithm>

#include "base/text.h"
#include "web/http/target.h"

namespace systole::web {

std::array<Throttle::Budget, 3> Throttle::budgets_for(const std::string& user, const std::string& address) {
  const std::string name = lower_case(user);  // Directory services ignore case.
  return {{{"pair " + address + " " + name, 5, Seconds(60)},
           {"user " + name, 20, Seconds(30)},
           {"address " + address, 20, Seconds(15)}}};
}

Seconds Throttle::attempt(const std::string& user, const std::string& address, Time now) {
  const auto budgets = budgets_for(user, address);
  const std::lock_guard lock(mutex_);
  Duration wait{};
  for (const Budget& budget : budgets) {
    if (const auto found = full_at_.find(budget.key); found != full_at_.end())
      wait = std::max(wait, found->second - now - (budget.burst - 1) * budget.refill);
  }
  if (wait > Duration::zero()) return std::chrono::ceil<Seconds>(wait);

  std::erase_if(full_at_, [now](const auto& entry) { return entry.second <= now; });
  // Forgetting an entry to make room would let a flood of names reset the count of a real one.
  if (full_at_.size() + budgets.size() > kMostEntries) return budgets.front().refill;
  for (const Budget& budget : budgets) full_at_.try_emplace(budget.key, now).first->second += budget.refill;
  return Seconds::zero();
}

void Throttle::refund(const std::string& user, const std::string& address) {
  const std::lock_guard lock(mutex_);
  for (const Budget& budget : budgets_for(user, address))
    if (const auto found = full_at_.find(budget.key); found != full_at_.end()) found->second -= budget.refill;
}

}  // namespace systole::web
