// The one check before a planned disruption. It judges the effect, whichever command has it: a stop, a
// restart, a standby, a move, a fencing, a confirmation, the end of a maintenance, a roll or a drill.
// docs/design/admin.md says how the shell and the console use its answer.
#pragma once

#include "admin/findings/readiness.h"
#include "admin/operations/change.h"
#include "admin/session/workspace.h"

namespace systole::crm {

// What somebody is about to do.
struct Disruption {
  const cib::Document* changed = nullptr;  // The whole CIB with the change. Null: the configuration stays.
  std::vector<Order> orders = {};          // Sent after the change.
  Words moved = {};                        // Resources that are stopped only to start them elsewhere.
  Words leaving = {};                      // The cluster is stopped on these nodes. An empty name: this one.
  Words starting = {};                     // The cluster is started on these nodes.
  // A roll or a drill runs unattended, so it also looks at the hosts that stay when nothing would move.
  // It is not warned of itself.
  bool unattended = false;

  static Disruption of(const Change& change) {
    return {.changed = &change.copy.mine, .orders = change.orders, .moved = change.moved};
  }
};

// What one fencing device says about a node that a person is about to confirm as off.
struct PowerReading {
  enum class State : std::uint8_t { kOn, kOff, kNoAnswer };
  std::string node, device;
  State state = State::kNoAnswer;
  std::string detail = {};  // Why there is no answer.

  std::string text() const;  // "fence-n1 says that n1 is on"
};

struct Assessment {
  // A finding of the grade kWrong is a harm that nobody has asked for, and a person must consent to it. A
  // note is only told. These kinds have a meaning of their own:
  //   kNotSurvived, kNoTakeover, kWritesWait  The service would stop, have no primary, or take no writes.
  //   kStartHeld  A resource that is moved or restarted would stop, and its start could not run.
  //   kNotReady, kFileDiffers  A service would start on a node that lacks something, or has other files.
  //   kReplication  A primary would be replaced by a copy that lacks its data.
  //   kNoQuorum   The nodes that stay would lose quorum.
  //   kUnclean    The node would be fenced, or waits for its fencing already.
  //   kPowerOn    A device says that a node which is to be confirmed as off is on.
  //   kRoll       A roll is under way, and this interferes with it.
  //   kUnknown    Something could not be looked at in time. It is a note, unless an unattended effect is
  //   unknown.
  // A problem of a host that stays keeps the kind that health gives it. An outage `follows` lost quorum.
  cli::Findings findings = {};
  std::vector<PowerReading> power = {};
  // The harm that no consent covers, not even a script's: kStartHeld of a move or a restart, or kPowerOn of a
  // confirmation with `unless_on`. It is not repeated among the findings. The request itself can lift it:
  // Move::may_stop and StartWithout::ignore_power.
  std::optional<cli::Finding> refusal = {};
  // These nodes were stopped in maintenance and have left services running, and the change ends that
  // maintenance. Each has a finding, of the kind kUnclean or, without fencing, kRanTwice.
  Words abandoned = {};

  bool has_harm() const;
  const cli::Finding* first(cli::Finding::Kind kind) const;  // Of the harms; null if there is none.
};

// The harm for which a planned disruption is refused unless its request accepts a loss of data; or null.
const cli::Finding* needless_loss(const Disruption& disruption, const Assessment& assessment);

// The refusal of a restart while a node waits for its fencing. It needs only the nodes' states, so it can
// also be told from a part of the CIB.
std::optional<cli::Finding> held_restart(const cib::Document& live, const Disruption& disruption);

// Looks at the running cluster, of which `live` is the whole CIB. It never fails, and waits only a few
// seconds for an answer: what it could not learn is among the findings.
Assessment assess(Workspace& workspace, const cib::Document& live, const Disruption& disruption);
// The same, but it reads the CIB itself. For a disruption that changes no configuration.
Assessment assess(Workspace& workspace, const Disruption& disruption);

}  // namespace systole::crm
