#include "report/simulation_lines.h"

#include <algorithm>

#include "pengine/model.h"

namespace systole::report {

using namespace pengine;

namespace {

using engine::Cluster, engine::Meta, engine::Node, engine::Resource;

ReportLine score_line(const Score& score) {
  const std::string value = score_text(score.value);
  if (score.function != "promotion")
    return {
        fmt::format("{}: {} allocation score on {}: {}", score.function, score.resource, score.node, value),
        "node_weight",
        {{"function", score.function}, {"node", score.node}, {"score", value}, {"id", score.resource}},
        {}};
  ReportLine line{fmt::format("{} promotion score on {}: {}", score.resource, score.node, value),
                  "promotion_score",
                  {{"id", score.resource}, {"score", value}},
                  {}};
  if (score.node != "none") line.attributes.emplace_back("node", score.node);
  return line;
}

class Capacities {
 public:
  explicit Capacities(const Cluster& cluster) : cluster_(cluster) {
    for (const Resource* r : cluster.resources) collect(r);
  }

  // Of all nodes: as it was, or what is left of it.
  void tell(std::vector<ReportLine>& lines, bool original) const {
    for (const Node* node : cluster_.nodes) {
      const char* when = original ? "Original" : "Remaining";
      lines.push_back(line(fmt::format("{}: {} capacity:", when, node->name), "capacity",
                           {{"node", node->name}, {"comment", when}}, original ? before(node) : left(node)));
    }
  }
  void tell(std::vector<ReportLine>& lines, const std::string& resource) const {
    const auto at = placed_.find(resource);
    if (at == placed_.end()) return;
    const Resource& r = *at->second;
    static constexpr const char* kFunction = "pcmk__finalize_assignment";
    lines.push_back(
        line(fmt::format("{}: {} utilization on {}:", kFunction, r.id, r.assigned->name), "utilization",
             {{"resource", r.id}, {"node", r.assigned->name}, {"function", kFunction}}, r.utilization));
  }

 private:
  void collect(const Resource* r) {
    if (r->children.empty() && r->assigned) placed_[r->id] = r;
    for (const Resource* child : r->children) collect(child);
  }

  Meta before(const Node* node) const {
    Meta all;
    for (const auto& [name, left] : node->utilization) {
      std::int64_t sum = engine::parse_int(left).value_or(0);
      for (const auto& [id, r] : placed_)
        if (r->assigned == node)
          sum += engine::parse_int(engine::meta_or(r->utilization, name, "0")).value_or(0);
      all[name] = std::to_string(sum);
    }
    return all;
  }

  // Of what the node has none, nothing is left.
  Meta left(const Node* node) const {
    Meta all = node->utilization;
    for (const auto& [id, r] : placed_)
      if (r->assigned == node)
        for (const auto& [name, value] : r->utilization) all.emplace(name, "0");
    return all;
  }

  static ReportLine line(std::string text, const char* element, ReportLine::Pairs attributes,
                         const Meta& amounts) {
    ReportLine line{std::move(text), element, std::move(attributes), {}};
    for (const auto& [name, value] : amounts) {
      line.text += fmt::format(" {}={}", name, value);
      line.details.emplace_back(name, value);
    }
    return line;
  }

  const Cluster& cluster_;
  std::map<std::string, const Resource*> placed_;
};

std::string lower(std::string text) {
  for (char& c : text)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return text;
}

ReportLine decision_line(const Decision& d) {
  ReportLine line{d.text, "rsc_action", {}, {}};
  const auto add = [&](const char* name, const std::string& value) {
    if (!value.empty()) line.attributes.emplace_back(name, value);
  };
  if (d.action == "Fence") {
    line.element = "node_action";
    add("task", fmt::format("Fence ({})", d.fence_action));
    add("node", d.from);
    add("reason", d.reason);
    return line;
  }
  add("action", lower(d.action));
  add("resource", d.resource);
  add("role", d.role);
  add("next-role", d.next_role);
  if (!d.from.empty() && !d.to.empty()) {
    add("source", d.from);
    if (d.from != d.to) add("dest", d.to);
  } else if (!d.next_role.empty()) {
    add("dest", d.to);
  } else {
    add("node", d.from + d.to);
  }
  add("reason", d.reason);
  if (d.blocked) add("blocked", "true");
  return line;
}

}  // namespace

std::vector<ReportLine> score_lines(const PlanWithStatus& made, bool scores, bool utilization) {
  std::vector<ReportLine> lines;
  const std::vector<Score>& all = made.plan.scores;
  if (!utilization) {
    if (scores) std::transform(all.begin(), all.end(), std::back_inserter(lines), score_line);
    return lines;
  }
  const Capacities capacities(*static_cast<const Cluster*>(made.workings.get()));
  // A resource takes its place after it was last looked at.
  std::map<std::string_view, std::size_t> last;
  for (std::size_t i = 0; i < all.size(); ++i)
    if (all[i].function == "pcmk__primitive_assign") last[all[i].resource] = i;
  capacities.tell(lines, true);
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (scores) lines.push_back(score_line(all[i]));
    if (const auto at = last.find(all[i].resource); at != last.end() && at->second == i)
      capacities.tell(lines, all[i].resource);
  }
  capacities.tell(lines, false);
  return lines;
}

ReportLine step_line(const SimulatedStep& s) {
  const auto with = [](ReportLine::Pairs pairs, const char* name, const std::string& value) {
    if (!value.empty()) pairs.emplace_back(name, value);
    return pairs;
  };
  const auto after = [](const char* word, const std::string& value) { return value.empty() ? "" : word + value; };
  switch (s.kind) {
    case SimulatedStep::Kind::kPseudo:
      return {fmt::format("Pseudo action:   {}{}", s.name, after(" on ", s.node)), "pseudo_action",
              with({{"task", s.name}}, "node", s.node), {}};
    case SimulatedStep::Kind::kFencing:
      return {fmt::format("Fencing {} ({}){}", s.node, s.name, s.failed ? " fails" : ""), "fencing_action",
              {{"target", s.node}, {"op", s.name}}, {}};
    case SimulatedStep::Kind::kCluster:
      return {fmt::format("Cluster action:  {}{} on {}", s.name, after(" for ", s.resource), s.node), "cluster_action",
              with({{"task", s.name}, {"node", s.node}}, "id", s.resource), {}};
    case SimulatedStep::Kind::kResource:
      return {fmt::format("Resource action: {:<15} {}{} on {}", s.resource, s.name, after("=", s.value), s.node), "rsc_action",
              with({{"resource", s.resource}, {"op", s.name}, {"node", s.node}}, "interval", s.value), {}};
    case SimulatedStep::Kind::kAttribute:
      break;
  }
  return {fmt::format("Injecting attribute {}={} into /node_state '{}'", s.name, s.value, s.node), "inject_attr",
          {{"name", s.name}, {"value", s.value}, {"node_path", "/node_state"}, {"cib_node", s.node}}, {}};
}

std::vector<ReportLine> decision_lines(const Plan& plan) {
  std::vector<ReportLine> lines;
  std::transform(plan.decisions.begin(), plan.decisions.end(), std::back_inserter(lines), decision_line);
  return lines;
}

}  // namespace systole::report
