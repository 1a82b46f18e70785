// What went out of a graph with each action that was withheld.
#include <set>

#include "pengine/verify/ancestry.h"
#include "pengine/verify/wording.h"

namespace systole::pengine::engine::verifier {

std::vector<Violation> as_withheld(const std::vector<Offence>& offences, const Graph& graph,
                                   const Graph& rest) {
  std::set<std::pair<std::string_view, std::string_view>> kept;
  for (const Action& action : rest.actions) kept.emplace(action.key, action.node);
  std::vector<ActionId> gone;
  for (std::size_t i = 0; i < graph.actions.size(); ++i) {
    const Action& action = graph.actions[i];
    if (action.kind != Action::Kind::kPseudo && !kept.contains({action.key, action.node}))
      gone.emplace_back(i);
  }
  Ancestry ancestry(graph);
  std::vector<Violation> violations;
  for (const Offence& offence : offences) {
    Violation& violation = violations.emplace_back(offence.violation);
    violation.withheld = true;
    const Table<ActionId, bool>& follows = ancestry.followers(offence.action);
    for (const ActionId action : gone)
      if (follows[action]) violation.dependents.push_back(graph.actions[action.index()].key);
    violation.text = sentence(violation, offence.harm);
  }
  return violations;
}

}  // namespace systole::pengine::engine::verifier
