#include "stonith/requests/head_start.h"

#include <algorithm>
#include <tuple>

namespace systole::stonith {

Milliseconds automatic_head_start(std::optional<Milliseconds> measured) {
  if (!measured) return kLeastHeadStart;
  return std::max(kLeastHeadStart, std::chrono::ceil<Seconds>(*measured) + kHeadStartMargin);
}

Delays delays_of(const Plan& plan, Milliseconds priority) {
  Delays delays{.priority = std::max(priority, Milliseconds::zero())};
  if (plan.empty()) return delays;
  for (const Step& step : plan.front().steps) {
    delays.fixed += step.delay + step.agent_delay;
    delays.spread += step.delay_max - step.delay;
  }
  return delays;
}

Place place_in_race(const Delays& mine, const Delays& theirs, bool lower_id, Milliseconds head_start) {
  Place place;
  place.first =
      std::tuple(mine.least(), mine.most(), !lower_id) < std::tuple(theirs.least(), theirs.most(), lower_id);
  const Delays& first = place.first ? mine : theirs;
  const Delays& second = place.first ? theirs : mine;
  const Milliseconds most = second.most() - first.least();
  place.by_delays = most > Milliseconds::zero();
  place.lead = place.by_delays ? most : head_start;
  place.start = first.least() + (place.first ? Milliseconds::zero() : place.lead);
  place.head_start = std::max(head_start, second.spread);
  return place;
}

Duration next_start(const Place& place, Duration earliest) {
  if (earliest <= place.start) return place.start;
  return place.start + ((earliest - place.start - Duration(1)) / place.period() + 1) * place.period();
}

}  // namespace systole::stonith
