// How long the other members would need to fence this node after a crash of its daemon.
#include "controller/node_state.h"
#include "controller/records/properties.h"

namespace systole::controller {
namespace {

// For the device's own time, and for the first of two nodes, which lets the second go ahead after a crash.
constexpr Seconds kFencingMargin{20};

bool others_keep_quorum(const membership::Quorum& quorum, unsigned own_votes) {
  return quorum.quorate && quorum.votes >= quorum.threshold + own_votes;
}

}  // namespace

// 0 where waiting for it would only prolong the outage.
Milliseconds Node::State::time_to_be_fenced() const {
  const membership::ConfiguredNode* own = parts.config.find(parts.self.node);
  if (own == nullptr || view.members.size() < 2) return {};
  const cib::Document& document = replica.document();
  if (!property_is(document, "stonith-enabled", true, parts.local_now())) return {};
  if (!others_keep_quorum(quorum, own->votes) &&
      property(document, "no-quorum-policy", parts.local_now()) != "ignore")
    return {};
  const stonith::Forecast forecast = fencer.forecast(name);
  if (forecast.executor.empty() && !watchdog.is_used()) return {};
  return Graces::kRestart + forecast.most + forecast.device_time.value_or(Milliseconds(0)) + kFencingMargin;
}

}  // namespace systole::controller
