#include "cli/crm/availability/availability_text.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "admin/state/figures.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

using Cells = std::vector<std::string>;
using Zone = LocalTime (*)(WallTime);

constexpr std::size_t kListedOutages = 20, kListedGaps = 5, kListedDrills = 10;

// `sides` has '<' or '>' for each column.
std::string aligned_table(const std::vector<Cells>& rows, std::string_view sides) {
  std::vector<std::size_t> widths(sides.size());
  for (const Cells& row : rows)
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  std::string text;
  for (const Cells& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      const std::string padding(widths[i] - row[i].size(), ' ');
      line += (sides[i] == '<' ? row[i] + padding : padding + row[i]) + "  ";
    }
    text += cli::printable(line.substr(0, line.find_last_not_of(' ') + 1)) + "\n";
  }
  return text;
}

std::string local_text(std::int64_t ms, Zone zone) {
  std::string text = cli::iso_text(ms / 1000 + zone(WallTime(Milliseconds(ms))).utc_offset.count());
  text.pop_back();  // "Z"
  return text;
}

// Rounded down, so that 100% means no outage.
std::string percent_text(std::optional<double> share) {
  if (!share) return "-";
  return *share >= 1 ? "100%" : fmt::format("{:.4f}%", std::floor(*share * 1e6) / 1e4);
}
std::string mean_text(std::optional<double> ms) { return ms ? duration_text(std::llround(*ms)) : "-"; }
std::string sum_text(std::uint32_t outages, std::int64_t ms) {
  return outages == 0 ? "-" : fmt::format("{} ({})", duration_text(ms), outages);
}

std::string state_text(ipc::Availability::State state) {
  if (state == ipc::Availability::PLANNED) return "down (planned)";
  if (state == ipc::Availability::UNPLANNED) return "DOWN";
  return state == ipc::Availability::NEVER_STARTED ? "never started" : state_word(state);
}

std::string figures_table(const ipc::Availability& record) {
  std::vector<Cells> rows{
      {"RESOURCE", "STATE", "AVAILABILITY", "MTBF", "MTTR", "UNPLANNED", "PLANNED", "UNKNOWN"}};
  std::map<std::string, std::string> indents;  // For the members of each.
  for (const auto& resource : record.resources()) {
    const std::string indent = indents[resource.parent()];
    indents[resource.id()] = indent + "  ";
    const Figures figures = figures_of(resource);
    rows.push_back({indent + resource.id(), state_text(resource.state()), percent_text(figures.availability),
                    mean_text(figures.mtbf_ms), mean_text(figures.mttr_ms),
                    sum_text(resource.unplanned_outages(), resource.unplanned_ms()),
                    sum_text(resource.planned_outages(), resource.planned_ms()),
                    resource.unknown_ms() == 0 ? "-" : duration_text(resource.unknown_ms())});
  }
  return aligned_table(rows, "<<>>>>>>");
}

Cells outage_row(const std::string& resource, const ipc::Availability::Outage& outage, Zone zone) {
  std::string cause = cause_text(outage);
  if (!outage.exit_reason().empty()) cause += ": " + outage.exit_reason();
  if (outage.unknown_ms() > 0)
    cause += fmt::format("; {} more are unknown", duration_text(outage.unknown_ms()));
  if (outage.end_ms() == 0) cause += "; not over";
  if (!outage.recovered_on().empty()) cause += "; back on " + outage.recovered_on();
  return {local_text(outage.begin_ms(), zone), duration_text(outage.down_ms()), resource,
          outage.planned() ? "planned" : "unplanned", cause};
}

std::string outages_table(const ipc::Availability& record, bool named, Zone zone) {
  std::vector<std::pair<const std::string*, const ipc::Availability::Outage*>> outages;
  std::set<std::string> listed;
  std::size_t total = 0;
  for (const auto& resource : record.resources()) {
    listed.insert(resource.id());
    if (listed.contains(resource.parent())) continue;
    total += resource.planned_outages() + resource.unplanned_outages();
    for (const auto& outage : resource.outages()) outages.emplace_back(&resource.id(), &outage);
  }
  if (total == 0) return "No outages.\n";
  std::ranges::stable_sort(outages, std::greater(),
                           [](const auto& entry) { return entry.second->begin_ms(); });
  if (!named) outages.resize(std::min(outages.size(), kListedOutages));
  std::vector<Cells> rows{{"BEGAN", "DOWN", "RESOURCE", "KIND", "CAUSE"}};
  for (const auto& [resource, outage] : outages) rows.push_back(outage_row(*resource, *outage, zone));
  std::string text = aligned_table(rows, "<><<<");
  if (outages.size() < total)
    text +=
        fmt::format("These are the newest {} of {} outages; `crm availability RESOURCE` lists all of one.\n",
                    outages.size(), total);
  return text;
}

std::string drills_table(const ipc::Availability& record, Zone zone) {
  std::vector<Cells> rows{{"ENDED", "DRILL", "VERDICT", "RESULT"}};
  for (const auto& event : record.cluster_events())
    if (is_drill_result(event))
      rows.push_back(
          {local_text(event.at_ms(), zone), drill_text(event), drill_verdict(event), event.detail()});
  if (rows.size() == 1) return "";
  const bool has_more = rows.size() > kListedDrills + 1;
  if (has_more) rows.resize(kListedDrills + 1);
  return "\n" + aligned_table(rows, "<<<<") + (has_more ? "Earlier drills are in --output-as=json.\n" : "");
}

std::string gaps_text(const ipc::Availability& record, Zone zone) {
  std::string text;
  std::size_t count = 0;
  for (const auto& gap : record.gaps()) {
    if (++count > kListedGaps) return text + "Earlier gaps are in --output-as=json.\n";
    text += fmt::format("Nothing was recorded from {} to {}.\n", local_text(gap.begin_ms(), zone),
                        local_text(gap.end_ms(), zone));
  }
  return text;
}

}  // namespace

std::string duration_text(std::int64_t ms) {
  const std::int64_t seconds = ms / 1000, minutes = seconds / 60, hours = minutes / 60;
  if (ms < 1000) return fmt::format("{}ms", ms);
  if (minutes == 0) return fmt::format("{}.{}s", seconds, ms % 1000 / 100);
  if (hours == 0) return fmt::format("{}m {:02}s", minutes, seconds % 60);
  if (hours < 24) return fmt::format("{}h {:02}m", hours, minutes % 60);
  return fmt::format("{}d {}h", hours / 24, hours % 24);
}

std::string availability_text(const ipc::Availability& record, bool named, Zone zone) {
  std::string text = fmt::format("From {} to {}\n", local_text(record.since_ms(), zone),
                                 local_text(record.until_ms(), zone));
  if (record.recorder().empty())
    text += "This node is not recording: it has no quorum, or is joining. Other nodes may know more.\n";
  text += gaps_text(record, zone) + "\n";
  if (record.resources().empty()) return text + "No resources.\n";
  return text + figures_table(record) + "\n" + outages_table(record, named, zone) +
         (named ? "" : drills_table(record, zone));
}

}  // namespace systole::crm
