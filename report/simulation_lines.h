// What crm_simulate tells of a plan, line by line.
#pragma once

#include <vector>

#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/simulate.h"
#include "report/report_line.h"

namespace systole::report {

// The scores of every resource on every node, and what of the nodes' capacity each resource takes, in the
// order in which they were placed. The plan has to have been made with its scores.
std::vector<ReportLine> score_lines(const pengine::PlanWithStatus& made, bool scores, bool utilization);
std::vector<ReportLine> decision_lines(const pengine::Plan& plan);
ReportLine step_line(
    const pengine::SimulatedStep& step);  // "Resource action: web             start on node1"

// The actions and their orders for Graphviz, in Pacemaker's colours: green is done, red cannot be, blue (only
// with `all`) need not be.
std::string dot_text(const pengine::PlanWithStatus& made, bool all);

}  // namespace systole::report
