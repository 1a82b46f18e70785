#include "cli/crm/takeover/lost_patience.h"

#include <vector>

#include "cli/crm/support/patience.h"

namespace systole::crm::takeover {

std::optional<std::string> lost_patience(std::string_view conf) {
  auto config = membership::parse_corosync_conf(conf);
  if (!config || config->provider == membership::Provider::kCorosync) return std::nullopt;
  const Milliseconds before = corosync_patience(conf, *config), after = ring_patience(*config);
  if (after >= before) return std::nullopt;

  // Neither change has an effect on Corosync, so both are safe before the switch and after a return.
  std::vector<std::string> changes;
  if (!config->wait_for_consensus) {
    config->wait_for_consensus = true;
    changes.emplace_back("remove the line `wait_for_consensus`");
  }
  if (ring_patience(*config) < before) {
    config->totem.token_coefficient = kCorosyncTokenCoefficient;
    changes.push_back(
        fmt::format("add `token_coefficient: {}` to the section totem", kCorosyncTokenCoefficient.count()));
  }
  return fmt::format(
      "With this corosync.conf, a node survives a pause or a cut of {} under Corosync, but only of {} under "
      "Systole. To get {}, {} on all nodes. If Systole runs already, then run: crm cluster reload",
      patience_text(before), patience_text(after), patience_text(ring_patience(*config)),
      fmt::join(changes, " and "));
}

}  // namespace systole::crm::takeover
