#include "admin/operations/roll/roll_plan.h"

#include "admin/operations/roll/roll_record.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/fencing_paths.h"
#include "pengine/analysis/vrrp/attributes.h"

namespace systole::crm::roll {
namespace {

using Turns = std::vector<PlannedTurn>;

std::size_t cost_of(const Turns& turns) {
  std::size_t cost = 0;
  for (const PlannedTurn& turn : turns) cost += turn.interruptions.size();
  return cost;
}

class Planner {
 public:
  Planner(const cib::Document& document, LocalTime now, const pengine::Present& present)
      : first_(document), fencing_(document, now), now_(now), present_(present) {}

  Turns best(const cib::Document& document, const std::vector<std::string>& nodes) const {
    constexpr std::size_t kMostPermuted = 4;
    std::vector<Tried> choices;
    for (const std::string& node : nodes) {
      choices.push_back(tried(document, node));
      if (choices.back().turn.interruptions.empty()) break;
    }
    std::ranges::stable_sort(choices, {}, [](const Tried& each) { return each.turn.interruptions.size(); });
    std::optional<Turns> found;
    for (const Tried& choice : choices) {
      std::vector<std::string> rest = nodes;
      std::erase(rest, choice.turn.node);
      Turns turns = best(*choice.end, rest);
      turns.insert(turns.begin(), choice.turn);
      if (!found || cost_of(turns) < cost_of(*found)) found = std::move(turns);
      if (choice.turn.interruptions.empty() || nodes.size() > kMostPermuted) break;
    }
    return found.value_or(Turns());
  }

 private:
  struct Tried {
    PlannedTurn turn;
    std::shared_ptr<const cib::Document> end;
  };

  // A tracker that finds a fault now is expected to find it again.
  std::shared_ptr<const cib::Document> with_first_verdicts(const cib::Document& document,
                                                           const std::string& node) const {
    auto copy = std::make_shared<cib::Document>(document.clone());
    for (const pengine::VrrpAgent& agent : pengine::placing_vrrp_agents(first_)) {
      const std::string verdict(cib::transient_value(cib::node_state(first_, node), agent.name));
      if (agent.kind == pengine::VrrpAgent::Kind::kTracker) pengine::publish(*copy, agent, node, verdict);
    }
    return copy;
  }

  // The node does not leave on paper, where no agent would give it its promotion scores again.
  Tried tried(const cib::Document& document, const std::string& node) const {
    Tried result{{node, standby_of(first_, node, now_).standing != Standing::kOnline},
                 std::make_shared<const cib::Document>(document.clone())};
    if (result.turn.in_standby) return result;
    for (const bool returns : {false, true}) {
      if (returns) result.end = with_first_verdicts(*result.end, node);
      const auto outcome = pengine::what_if(
          *result.end, now_, {fmt::format("node {} {}", node, returns ? "online" : "standby")}, present_);
      if (!outcome) break;
      result.end = outcome->end;
      for (const pengine::ServiceOutcome& each : outcome->services) {
        if (!is_interrupted(each) || fencing_.is_device(each.id)) continue;
        const bool promoted = !each.promoted_before.empty();
        result.turn.interruptions.push_back({each.id, promoted ? each.promoted_before : each.before,
                                             promoted ? each.promoted_after : each.after, returns});
      }
    }
    return result;
  }

  const cib::Document& first_;
  pengine::FencingPaths fencing_;
  LocalTime now_;
  const pengine::Present& present_;
};

}  // namespace

bool is_interrupted(const pengine::ServiceOutcome& service) {
  using enum pengine::ServiceOutcome::Fate;
  const bool promoted = !service.promoted_before.empty();
  const auto &before = promoted ? service.promoted_before : service.before,
             &after = promoted ? service.promoted_after : service.after;
  if (before.empty()) return false;
  return (service.fate == kRestarts && (promoted || before.size() == 1)) ||
         std::ranges::find_first_of(before, after) == before.end();
}

std::vector<PlannedTurn> plan_turns(const cib::Document& document, LocalTime now,
                                    const pengine::Present& present, const std::vector<std::string>& nodes) {
  return Planner(document, now, present).best(document, nodes);
}

std::optional<Milliseconds> recorded_time(const cib::Document& document, const std::string& resource,
                                          std::string_view action) {
  std::optional<Milliseconds> longest;
  for (const pugi::xml_node state : cib::all_node_states(document))
    for (const pugi::xml_node history : state.child("lrm").child("lrm_resources").children())
      for (const pugi::xml_node op : history.children())
        if (op.attribute("operation").value() == action &&
            cib::without_instance(history.attribute("id").value()) == resource)
          longest =
              std::max(longest.value_or(Milliseconds(0)), Milliseconds(op.attribute("exec-time").as_llong()));
  return longest;
}

}  // namespace systole::crm::roll
