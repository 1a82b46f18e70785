// The steps of view_cluster().
#pragma once

#include "report/status/cluster_view.h"

namespace systole::cli {

std::vector<HistoryView> read_histories(const cib::Document& document, const pengine::ClusterStatus& status);
std::vector<OperationView> read_failures(const cib::Document& document,
                                         const std::vector<pengine::FailureStatus>& failures);
pugi::xml_node failure_entry(const cib::Document& document, const pengine::FailureStatus& failure);
}  // namespace systole::cli
