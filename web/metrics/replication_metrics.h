// The metrics of replicated databases, as in docs/reference/metrics.md. Pure.
#pragma once

#include "pengine/analysis/replication_status.h"
#include "web/metrics/exposition.h"

namespace systole::web {

void collect_replication(Exposition& out, const pengine::ReplicatedDatabases& databases);
void collect_server_copies(Exposition& out, const pengine::Memory& memory);

}  // namespace systole::web
