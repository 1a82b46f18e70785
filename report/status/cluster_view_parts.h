// The steps of view_cluster().
#pragma once

#include "report/status/cluster_view.h"

namespace systole::cli {

pugi::xml_node state_of(const cib::Document& document, std::string_view node);

struct Histories {
  std::vector<HistoryView> views;
  std::vector<OperationView> failures;
};
Histories read_histories(const cib::Document& document, const std::vector<NodeView>& nodes,
                         const std::vector<pengine::FailureStatus>& failures);
// Histories::failures alone, at a cost that does not grow with the square of the resources.
std::vector<OperationView> read_failures(const cib::Document& document,
                                         const std::vector<pengine::FailureStatus>& failures);
pugi::xml_node failure_entry(const cib::Document& document, const pengine::FailureStatus& failure);
}  // namespace systole::cli
