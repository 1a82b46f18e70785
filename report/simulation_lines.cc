#include "report/simulation_lines.h"

#include <algorithm>
#include <span>

#include "base/text.h"
#include "pengine/workings.h"

namespace systole::report {

using namespace pengine;

namespace {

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

// The lines of --show-utilization.
class Capacities {
 public:
  explicit Capacities(const engine::Workings& workings)
      : config_(workings.cluster.config), placement_(workings.placement) {
    for (const engine::Node& node : config_.nodes) left_.push_back(named(node.capacity));
  }

  void tell_nodes(std::vector<ReportLine>& lines, const char* when) const {
    for (const engine::NodeId node : config_.nodes.ids())
      lines.push_back(line(fmt::format("{}: {} capacity:", when, config_[node].name), "capacity",
                           {{"node", config_[node].name}, {"comment", when}}, left_[node]));
  }

  void take(std::vector<ReportLine>& lines, engine::ResourceId resource) {
    const engine::NodeId node = placement_[resource].node;
    if (!node) return;
    static constexpr const char* kFunction = "pcmk__finalize_assignment";
    const std::string &id = config_[resource].id, &name = config_[node].name;
    const Amounts amounts = named(config_.definition(resource).utilization);
    for (const auto& [what, amount] : amounts) {
      // Of what the node does not have, nothing is left.
      const auto [left, lacking] = left_[node].try_emplace(what, 0);
      if (!lacking) left->second -= amount;
    }
    lines.push_back(line(fmt::format("{}: {} utilization on {}:", kFunction, id, name), "utilization",
                         {{"resource", id}, {"node", name}, {"function", kFunction}}, amounts));
  }

 private:
  using Amounts = std::map<std::string, std::int64_t>;

  Amounts named(const std::vector<engine::Amount>& amounts) const {
    Amounts out;
    for (const engine::Amount& amount : amounts) out[config_.utilization_names[amount.name]] = amount.value;
    return out;
  }

  static ReportLine line(std::string text, const char* element, ReportLine::Pairs attributes,
                         const Amounts& amounts) {
    ReportLine out{std::move(text), element, std::move(attributes), {}};
    for (const auto& [name, value] : amounts) {
      out.text += fmt::format(" {}={}", name, value);
      out.details.emplace_back(name, std::to_string(value));
    }
    return out;
  }

  const engine::Configuration& config_;
  const engine::Placement& placement_;
  engine::Table<engine::NodeId, Amounts> left_;
};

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
  add("action", lower_case(d.action));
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
  const std::span<const Score> all = scores ? std::span(made.plan.scores) : std::span<const Score>();
  if (!utilization) {
    std::ranges::transform(all, std::back_inserter(lines), score_line);
    return lines;
  }
  const auto& workings = *static_cast<const engine::Workings*>(made.workings.get());
  Capacities capacities(workings);
  capacities.tell_nodes(lines, "Original");
  // The scores are in the order of placement too. Promotion scores follow the last instance of their clone.
  auto next = all.begin();
  const auto tell_scores_while = [&](const auto& belongs) {
    for (; next != all.end() && belongs(*next); ++next) lines.push_back(score_line(*next));
  };
  for (const engine::ResourceId resource : workings.placement.sequence) {
    const std::string& id = workings.cluster.config[resource].id;
    tell_scores_while([&](const Score& s) { return s.resource == id && s.function != "promotion"; });
    capacities.take(lines, resource);
    tell_scores_while([](const Score& s) { return s.function == "promotion"; });
  }
  capacities.tell_nodes(lines, "Remaining");
  return lines;
}

ReportLine step_line(const SimulatedStep& s) {
  const auto with = [](ReportLine::Pairs pairs, const char* name, const std::string& value) {
    if (!value.empty()) pairs.emplace_back(name, value);
    return pairs;
  };
  const auto after = [](const char* word, const std::string& value) {
    return value.empty() ? "" : word + value;
  };
  switch (s.kind) {
    case SimulatedStep::Kind::kPseudo:
      return {fmt::format("Pseudo action:   {}{}", s.name, after(" on ", s.node)),
              "pseudo_action",
              with({{"task", s.name}}, "node", s.node),
              {}};
    case SimulatedStep::Kind::kFencing:
      return {fmt::format("Fencing {} ({}){}", s.node, s.name, s.failed ? " fails" : ""),
              "fencing_action",
              {{"target", s.node}, {"op", s.name}},
              {}};
    case SimulatedStep::Kind::kCluster:
      return {fmt::format("Cluster action:  {}{} on {}", s.name, after(" for ", s.resource), s.node),
              "cluster_action",
              with({{"task", s.name}, {"node", s.node}}, "id", s.resource),
              {}};
    case SimulatedStep::Kind::kResource:
      return {
          fmt::format("Resource action: {:<15} {}{} on {}", s.resource, s.name, after("=", s.value), s.node),
          "rsc_action",
          with({{"resource", s.resource}, {"op", s.name}, {"node", s.node}}, "interval", s.value),
          {}};
    case SimulatedStep::Kind::kAttribute:
      break;
  }
  return {fmt::format("Injecting attribute {}={} into /node_state '{}'", s.name, s.value, s.node),
          "inject_attr",
          {{"name", s.name}, {"value", s.value}, {"node_path", "/node_state"}, {"cib_node", s.node}},
          {}};
}

std::vector<ReportLine> decision_lines(const Plan& plan) {
  std::vector<ReportLine> lines;
  std::transform(plan.decisions.begin(), plan.decisions.end(), std::back_inserter(lines), decision_line);
  return lines;
}

}  // namespace systole::report
