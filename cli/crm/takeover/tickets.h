// Which of Pacemaker's tickets the import restores. A ticket that is granted wrongly runs a service at two
// sites, so neither the file nor the probes suffice alone. Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/crm/takeover/conversion.h"

namespace systole::crm::takeover {

// Says beforehand what will become of each ticket.
void announce_tickets(Conversion& conversion);

struct RestoredTickets {
  std::vector<std::string> states;  // Each is a <ticket_state> to be written.
  std::vector<std::string> notes, warnings;
};

// `probed` is the cluster's CIB after the probes. A ticket is granted if the file says so and a service runs
// here that could not run without it. Booth's tickets, and those that the cluster knows already, are left
// alone.
RestoredTickets restored_tickets(const Conversion& conversion, const cib::Document& probed, WallTime now);

}  // namespace systole::crm::takeover
