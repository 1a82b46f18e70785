#include "cli/crm/support/patience.h"

#include "membership/config/conf_tree.h"
#include "membership/node/ring_host.h"

namespace systole::crm {

Milliseconds ring_patience(const membership::ClusterConfig& config) {
  const membership::RingParameters ring = membership::ring_parameters(config);
  return std::chrono::floor<Milliseconds>(ring.token + ring.grace);
}

// Corosync calculates as the ring does, from other defaults.
Milliseconds corosync_patience(std::string_view text, const membership::ClusterConfig& config) {
  membership::ClusterConfig theirs = config;
  theirs.wait_for_consensus = true;
  if (config.totem.token_is_default) theirs.totem.token = kCorosyncToken;
  if (membership::ConfTree(text).values("totem.token_coefficient").empty())
    theirs.totem.token_coefficient = kCorosyncTokenCoefficient;
  return ring_patience(theirs);
}

Milliseconds longest_exclusion(std::string_view text, const membership::ClusterConfig& config) {
  // The daemons' own group over Corosync waits longer for a process, and at least 5 s.
  if (config.provider == membership::Provider::kCorosync)
    return std::max<Milliseconds>(corosync_patience(text, config) + Seconds(2), Seconds(5)) +
           Milliseconds(500);
  return std::chrono::ceil<Milliseconds>(membership::ring_parameters(config).patience());
}

std::string patience_text(Milliseconds patience) {
  return fmt::format("{}.{} s", patience.count() / 1000, patience.count() % 1000 / 100);
}

}  // namespace systole::crm
