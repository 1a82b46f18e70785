#include "report/whatif_text.h"

#include <algorithm>

#include "pengine/xml.h"
#include "report/simulation_lines.h"

namespace systole::report {

using namespace pengine;

namespace {

using Fate = ServiceOutcome::Fate;

std::string places(const std::vector<std::string>& nodes, const std::vector<std::string>& promoted) {
  if (nodes.empty()) return "nowhere";
  std::string text = fmt::format("{}", fmt::join(nodes, " "));
  if (!promoted.empty()) text += fmt::format(" (promoted: {})", fmt::join(promoted, " "));
  return text;
}

std::string joined(const std::vector<std::string>& list) { return fmt::format("{}", fmt::join(list, " ")); }

std::string counted(std::size_t number, const char* noun) {
  return fmt::format("{} {}{}", number, noun, number == 1 ? "" : "s");
}

std::string faults_text(const Casualty& c) {
  std::vector<std::string> parts;
  for (const Fault& f : c.faults) parts.push_back(fault_text(f));
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string sole_devices_text(const Survey& s) {
  std::string text;
  for (const auto& [device, nodes] : s.sole_devices)
    text += fmt::format("While device {} is broken, the loss of {} is not recovered from.\n", device,
                        fmt::join(nodes, " or "));
  return text;
}

const char* kind_name(Fault::Kind kind) {
  static constexpr const char* kNames[] = {"node", "resource", "device"};
  return kNames[static_cast<std::size_t>(kind)];
}

}  // namespace

std::string what_if_text(const WhatIf& w, bool all) {
  std::string text = "Suppose that:\n";
  for (const std::string& event : w.events) text += fmt::format("  * {}\n", event);
  for (const std::string& assumption : w.assumptions) text += fmt::format("  (assumed: {})\n", assumption);
  text += "\nNodes then:\n";
  for (const std::string& node : w.node_states) text += fmt::format("  * {}\n", node);
  text += "\nServices:\n";
  std::size_t width = 0, untouched = 0;
  for (const ServiceOutcome& s : w.services) width = std::max(width, s.id.size());
  for (const ServiceOutcome& s : w.services) {
    if (s.fate == Fate::kUntouched && !all) {
      ++untouched;
      continue;
    }
    const std::string before = places(s.before, s.promoted_before), after = places(s.after, s.promoted_after);
    text += fmt::format("  * {:<{}}  {:<15} {}\n", s.id, width, fate_name(s.fate),
                        before == after ? before : fmt::format("{} -> {}", before, after));
  }
  if (untouched > 0)
    text += fmt::format("  * {} service{} untouched\n", untouched, untouched == 1 ? " is" : "s are");
  const auto stopped = std::count_if(w.services.begin(), w.services.end(), [](const ServiceOutcome& s) {
    return s.fate == Fate::kStops || s.fate == Fate::kLosesPromoted;
  });
  if (!w.still_down.empty())
    text += fmt::format("\nDown now, and still down then: {}\n", joined(w.still_down));
  if (!w.failing.empty())
    text += fmt::format("\nFailing again and again now, which may go on: {}\n", joined(w.failing));
  if (!w.dead_ends.empty()) text += "\nDead ends:\n";
  for (const std::string& end : w.dead_ends) text += fmt::format("  * {}\n", end);
  if (stopped > 0)
    return text + fmt::format("\n{} service{} not survive.\n", stopped, stopped == 1 ? " does" : "s do");
  return text + fmt::format("\nEvery service that {} runs again{}.\n",
                            w.still_down.empty() && w.failing.empty() ? "ran" : "works now",
                            w.dead_ends.empty() ? "" : ", but not all is well: see the dead ends");
}

void what_if_tree(const WhatIf& w, pugi::xml_node parent) {
  pugi::xml_node root =
      element(parent, "what-if",
              {{"settled", w.settled ? "true" : "false"}, {"transitions", std::to_string(w.rounds)}});
  for (const std::string& e : w.events) element(root, "event", {{"text", e}});
  for (const std::string& a : w.assumptions) element(root, "assumption", {{"text", a}});
  for (const std::string& n : w.node_states) {
    const std::size_t colon = n.find(": ");
    element(root, "node", {{"name", n.substr(0, colon)}, {"state", n.substr(colon + 2)}});
  }
  for (const ServiceOutcome& s : w.services)
    element(root, "service",
            {{"id", s.id},
             {"fate", fate_name(s.fate)},
             {"before", joined(s.before)},
             {"after", joined(s.after)},
             {"promoted-before", joined(s.promoted_before)},
             {"promoted-after", joined(s.promoted_after)}});
  for (const std::string& id : w.still_down) element(root, "not-running", {{"id", id}});
  for (const std::string& id : w.failing) element(root, "failing", {{"id", id}});
  for (const std::string& end : w.dead_ends) element(root, "dead-end", {{"text", end}});
  for (const SimulatedStep& step : w.steps) element(root, "step", {{"text", step_line(step).text}});
}

std::string survey_text(const Survey& s, bool doubles) {
  std::string text = fmt::format("{} failures of {}, {} and {}: {}, {}\n", doubles ? "Double" : "Single",
                                 counted(s.nodes, "node"), counted(s.resources, "resource"),
                                 counted(s.devices, "fencing device"), counted(s.cases, "case"),
                                 counted(s.simulations, "simulation"));
  if (!s.independent)
    text += "(The placement strategy ties all resources together, so every case was simulated.)\n";
  for (const std::string& assumption : s.assumptions) text += fmt::format("(assumed: {})\n", assumption);
  if (!s.never_run.empty()) text += fmt::format("Not running even now: {}\n", fmt::join(s.never_run, " "));
  if (!s.failing.empty()) text += fmt::format("Failing again and again now: {}\n", fmt::join(s.failing, " "));
  if (s.casualties.empty())
    return text + fmt::format("\nEvery service{} survives every {} failure.\n{}",
                              !s.failing.empty()    ? " that works now"
                              : s.never_run.empty() ? ""
                                                    : " that runs now",
                              doubles ? "double" : "single", doubles ? "" : sole_devices_text(s));
  std::size_t width = 7;
  for (const Casualty& c : s.casualties) width = std::max(width, faults_text(c).size());
  text +=
      fmt::format("\n{:<{}}  {}\n{:-<{}}  {:-<16}\n", "Failure", width, "Does not survive", "", width, "");
  for (const Casualty& c : s.casualties) {
    text += fmt::format("{:<{}}  {}", faults_text(c), width, c.lost.empty() ? "-" : joined(c.lost));
    if (!c.unfenced.empty()) text += fmt::format("  [cannot be fenced: {}]", joined(c.unfenced));
    text += "\n";
  }
  if (doubles) text += "\n(What one of the two failures alone costs is not repeated: see --all-single.)\n";
  return doubles ? text : text + sole_devices_text(s);
}

void survey_tree(const Survey& s, bool doubles, pugi::xml_node parent) {
  pugi::xml_node root = element(parent, "survey",
                                {{"failures", doubles ? "double" : "single"},
                                 {"nodes", std::to_string(s.nodes)},
                                 {"resources", std::to_string(s.resources)},
                                 {"devices", std::to_string(s.devices)},
                                 {"cases", std::to_string(s.cases)},
                                 {"simulations", std::to_string(s.simulations)}});
  for (const std::string& a : s.assumptions) element(root, "assumption", {{"text", a}});
  for (const std::string& id : s.never_run) element(root, "not-running", {{"id", id}});
  for (const std::string& id : s.failing) element(root, "failing", {{"id", id}});
  for (const auto& [device, nodes] : s.sole_devices)
    element(root, "sole-device", {{"id", device}, {"nodes", joined(nodes)}});
  for (const Casualty& c : s.casualties) {
    pugi::xml_node n = element(root, "case", {});
    for (const Fault& f : c.faults) element(n, "fault", {{"kind", kind_name(f.kind)}, {"name", f.name}});
    for (const std::string& id : c.lost) element(n, "lost", {{"id", id}});
    for (const std::string& node : c.unfenced) element(n, "unfenced", {{"node", node}});
  }
}

}  // namespace systole::report
