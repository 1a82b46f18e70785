// Quota: an amount that several owners share, of which none may hold too much. Safe from any thread.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace systole::web {

class Quota {
 public:
  using Claim =
      std::shared_ptr<void>;  // Holds its amount until its last copy is gone. It may outlive the quota.

  Quota(std::size_t most, std::size_t most_of_one) : most_(most), most_of_one_(most_of_one) {}

  // Null if that would exceed a limit.
  Claim claim(const std::string& owner, std::size_t amount = 1) {
    const std::lock_guard lock(held_->mutex);
    const auto own = held_->by_owner.find(owner);
    if (amount > most_ - held_->sum ||
        amount > most_of_one_ - (own == held_->by_owner.end() ? 0 : own->second))
      return nullptr;
    held_->sum += amount;
    held_->by_owner[owner] += amount;
    return {held_.get(), [held = held_, owner, amount](void*) {
              const std::lock_guard releasing(held->mutex);
              held->sum -= amount;
              if ((held->by_owner[owner] -= amount) == 0) held->by_owner.erase(owner);
            }};
  }

 private:
  struct Held {
    std::mutex mutex;
    std::size_t sum = 0;
    std::map<std::string, std::size_t> by_owner;
  };

  const std::size_t most_, most_of_one_;
  const std::shared_ptr<Held> held_ = std::make_shared<Held>();
};

}  // namespace systole::web
