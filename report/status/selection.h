// crm_mon --node and --resource: a view without what does not concern them. Pure.
#pragma once

#include "report/status/cluster_view.h"

namespace systole::cli {

// Each is a name or a tag; empty, or "*", selects all. The counts stay those of the whole cluster.
void narrow_view(ClusterView& view, const cib::Document& document, const std::string& node,
                 const std::string& resource);

}  // namespace systole::cli
