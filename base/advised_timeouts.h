// The timeouts that an agent advises for the actions that change a resource. They apply where none is
// configured. A node records them in the resource's history, and the scheduler reads them there. Pure.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "base/text.h"
#include "base/time.h"

namespace systole {

inline constexpr Seconds kDefaultActionTimeout{20};
inline constexpr Seconds kLongestAdvisedTimeout{900};
// The attribute of an lrm_resource that has AdvisedTimeouts::text().
inline constexpr const char* kAdvisedTimeoutsAttribute = "advised-timeouts";

class AdvisedTimeouts {
 public:
  static bool covers(std::string_view action) { return std::ranges::contains(kActions, action); }

  // Of several pieces of advice the longest counts. What is no longer than the default is dropped.
  void add(std::string_view action, Seconds timeout) {
    if (!covers(action) || timeout <= kDefaultActionTimeout) return;
    Seconds& known = timeouts_.at(index_of(action));
    known = std::max(known, std::min(timeout, kLongestAdvisedTimeout));
  }
  // The reverse of text(). It skips what it does not understand.
  void add(std::string_view text) {
    for (std::string_view word : split<std::string_view>(text)) {
      const std::string_view action = take_until(word, '=');
      add(action, Seconds(number_from<std::int32_t>(word).value_or(0)));
    }
  }

  Seconds of(std::string_view action) const {  // Zero if there is no advice.
    return covers(action) ? timeouts_.at(index_of(action)) : Seconds(0);
  }
  bool empty() const { return *this == AdvisedTimeouts(); }
  std::string text() const {  // In seconds: "start=120 stop=90".
    std::string all;
    for (const std::string_view action : kActions) {
      if (of(action) == Seconds(0)) continue;
      all.append(all.empty() ? "" : " ").append(action).append("=");
      all.append(std::to_string(of(action).count()));
    }
    return all;
  }
  bool operator==(const AdvisedTimeouts&) const = default;

 private:
  static constexpr std::array<std::string_view, 6> kActions{"start",  "stop",       "promote",
                                                            "demote", "migrate_to", "migrate_from"};
  static std::size_t index_of(std::string_view action) {
    return static_cast<std::size_t>(std::ranges::find(kActions, action) - kActions.begin());
  }

  std::array<Seconds, kActions.size()> timeouts_{};
};

}  // namespace systole
