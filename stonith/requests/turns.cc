#include "stonith/requests/turns.h"

namespace systole::stonith {
namespace {

Milliseconds fixed_delay(const Plan& plan) {
  Milliseconds sum{};
  for (const Step& step : plan.front().steps) sum += step.delay + step.agent_delay;
  return sum;
}

}  // namespace

Turns two_node_turns(const Plan& mine, const Plan& theirs, bool lower_id) {
  if (mine.empty() || theirs.empty()) return {};
  Turns turns;
  turns.own = time_to_act(mine) + kTurnMargin;
  turns.other = time_to_act(theirs) + kTurnMargin;
  const Milliseconds my_delay = fixed_delay(mine), their_delay = fixed_delay(theirs);
  const bool first = my_delay == their_delay ? lower_id : my_delay < their_delay;
  if (!first) turns.first_start = turns.other;
  return turns;
}

Duration next_turn(const Turns& turns, Duration earliest) {
  if (turns.period() == Milliseconds::zero()) return earliest;
  if (earliest <= turns.first_start) return turns.first_start;
  const auto missed = (earliest - turns.first_start - Duration(1)) / turns.period() + 1;
  return turns.first_start + missed * turns.period();
}

}  // namespace systole::stonith
