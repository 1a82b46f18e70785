// `crm availability`: outages, MTBF and MTTR from the daemon's record.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

bool run_availability(Shell& shell, const Invocation& call);

inline constexpr Command kAvailabilityCommand = {
    .name = "availability",
    .usage = "[<resource>...] [--since <time>] [--until <time>] [--output-as=text|json]",
    .brief = "outages with their causes, MTBF and MTTR",
    .help =
        "Availability is MTBF / (MTBF + MTTR), of unplanned outages. Planned ones, and time of which the "
        "cluster knows nothing, are shown beside it.\n"
        "  availability                      every resource, and the newest outages\n"
        "  availability WebIP --since 7d     all outages of one resource in the last week\n"
        "  availability --since 2026-03-01 --until 2026-03-31 --output-as=json\n"
        "Times: 7d, 2h ago, 02:14, yesterday 23:10, 2026-03-01 02:14:30, @UNIXSECONDS\n",
    .run = run_availability,
    .args = {Arg::kResource, Arg::kResource, Arg::kResource, Arg::kResource}};

}  // namespace systole::crm
