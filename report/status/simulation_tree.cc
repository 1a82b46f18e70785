#include "report/status/simulation_tree.h"

#include "report/explain_tree.h"
#include "report/format/output.h"
#include "report/status/status_words.h"

namespace systole::cli {
namespace {

using report::ReportLine;

// What a user called something, as the name of an element.
std::string element_name(std::string_view text) {
  const auto letter = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' ||
           static_cast<unsigned char>(c) >= 0x80;
  };
  std::string name = xml_safe(text);
  for (char& c : name)
    if (!letter(c) && !(c >= '0' && c <= '9') && c != '-' && c != '.') c = '_';
  return name.empty() || !letter(name.front()) ? "_" + name : name;
}

void add_lines(pugi::xml_node root, const char* title, const std::vector<ReportLine>& lines) {
  pugi::xml_node list = add(root, title);
  for (const ReportLine& line : lines) {
    pugi::xml_node node = line.element.empty() ? list : add(list, line.element.c_str());
    for (const auto& [name, value] : line.attributes) set(node, name.c_str(), value);
    for (const auto& [name, value] : line.details) set_text(add(node, element_name(name).c_str()), value);
  }
}

const char* scores_title(const report::SimulationRequest& request) {
  if (!request.show_utilization) return "allocations";
  return request.show_scores ? "allocations_utilizations" : "utilizations";
}

}  // namespace

Result<report::SimulationReport> add_simulation(pugi::xml_node root, cib::Document document,
                                                report::SimulationRequest request, StatusOptions show) {
  const auto status = [&](const char* title, const cib::Document& d, WallTime now, pengine::Pending pending) {
    add_state(add(root, title), gather({&d, {}, {}, now, pending}, show));
  };
  status("cluster_status", document, simulated_moment(document, request), pengine::Pending::kShown);
  const std::vector<std::string> explain = std::exchange(request.explain, {});
  request.quiet = true;
  auto report = run_simulation(std::move(document), request);
  if (!report) return report;
  if (!report->changes.empty()) add_lines(root, "modifications", report->changes);
  if (request.show_scores || request.show_utilization) add_lines(root, scores_title(request), report->scores);
  if (report->made.workings) add_lines(root, "actions", report->decisions);
  for (const std::string& id : explain) {
    const auto explanation = pengine::explain(report->input, report->now, id);
    if (!explanation) return fail(explanation.error());
    report::explanation_tree(*explanation, root);
  }
  if (request.explain_actions)
    report::actions_tree(explain_actions(report->input, report->made.plan), add(root, "explained_actions"));
  if (report->output) {
    add_lines(root, "transition", report->steps);
    status("revised_cluster_status", *report->output, report->now, pengine::Pending::kLeftOut);
  }
  return report;
}

}  // namespace systole::cli
