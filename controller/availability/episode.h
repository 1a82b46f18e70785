// Episode: what has happened in the cluster since it was last at rest. It explains the stop of a resource
// that has not failed. Pure: times are milliseconds of a monotonic clock.
#pragma once

#include <optional>

#include "controller/availability/catalog.h"
#include "controller/availability/record.h"

namespace systole::controller::availability {

class Episode {
 public:
  // A later one in this list outweighs an earlier one.
  enum class Trigger : std::uint8_t { kAttribute, kJoin, kFailure, kNodeLoss, kAdministrator };
  static constexpr std::int64_t kRestMs = 2000;        // So long without an action ends an episode.
  static constexpr std::int64_t kPatienceMs = 60'000;  // For its first action.
  static constexpr std::int64_t kBusyMs = 1'800'000;   // For an action's result.

  // `fencing`: of a node's loss, in its stored form.
  void note(std::int64_t now, Trigger trigger, const char* cause, const std::string& detail,
            const std::string& fencing = "");
  // `busy`: actions or fencing are still under way.
  void acted(std::int64_t now, bool busy);
  void disturbed(const Item& item) { disturbed_.emplace(item.family, item.id); }
  void recovered(const Item& item) { disturbed_.erase({item.family, item.id}); }

  // State, cause and detail for the stop of `item`.
  Entry explain(std::int64_t now, const Item& item);

 private:
  struct Join {
    std::int64_t at;
    std::string node;
  };

  void end_after(std::int64_t now, std::int64_t rest);

  std::optional<Trigger> trigger_;
  std::string cause_, detail_, fencing_;
  std::set<std::pair<std::string, std::string>> disturbed_;  // Family and id of what failed or was lost.
  std::optional<Join> outweighed_join_;  // It begins the next episode, because what it causes may come late.
  std::int64_t last_ = 0;
  bool acted_ = false, busy_ = false;
  bool resumed_ = false;  // This episode began with such a join.
};

}  // namespace systole::controller::availability
