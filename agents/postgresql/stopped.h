// What a node tells and keeps while its instance is stopped.
#pragma once

#include "agents/postgresql/cluster_link.h"
#include "agents/postgresql/instance.h"

namespace systole::agents::postgresql {

// Puts what a stopped primary has not archived into the backlog, and has that archived.
Result<void> begin_archiving(Instance& instance, const Layout& layout);
// Without a layout, PostgreSQL is not installed here. A server may still be shutting down.
Result<void> publish_stopped(Instance& instance, ClusterLink& link, const Layout* layout);
Result<void> publish_backlog(ClusterLink& link, const Backlog& backlog);  // In that report.

}  // namespace systole::agents::postgresql
