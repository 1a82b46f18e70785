// How the shell puts the check before a disruption to its user.
#pragma once

#include "admin/operations/disruption/disruption.h"
#include "cli/crm/shell.h"

namespace systole::crm {

// Prints what the check finds. `live` is the CIB, if the caller has read it already.
Assessment warn_of(Shell& shell, const Disruption& disruption, const cib::Document* live = nullptr);

// Prints it, and asks a person at a terminal about a harm. A `question` is asked even if there is none.
// Scripts are never asked. False: it is refused, or the person has said no, and that has been printed.
bool consents(Shell& shell, const Disruption& disruption, const cib::Document* live = nullptr,
              std::string_view question = "");

struct NodeConsent {
  bool asks = true;
  bool costs_quorum = false;  // So the daemons of the leaving nodes say.
};
// The same before the cluster is stopped or started on nodes, whatever file or shadow the shell works on. It
// does not print that the person has said no.
bool consents_on_nodes(Shell& shell, const Disruption& disruption, NodeConsent how = {});

// False: the assessment has a refusal, which has been printed with the way to override it.
bool is_allowed(Shell& shell, const Disruption& disruption, const Assessment& assessment);

}  // namespace systole::crm
