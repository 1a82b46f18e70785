#include "pengine/replan/pieces.h"

namespace systole::pengine::engine {

bool Pieces::take(const Configuration& config, const Turns& turns, const Plan& plan,
                  const std::vector<Source>& sources) {
  const std::size_t rest = pieces_.size() - 1;
  Table<ResourceId, std::size_t> rank(config.resources.size(), rest);
  for (const ResourceId root : config.roots) pieces_[rank[root] = turns.rank(config[root].id)] = {};
  pieces_[rest] = {};
  const auto piece_of = [&](ResourceId id) { return id ? rank[config[id].top] : rest; };

  std::vector<Ref> refs;
  std::vector<std::string> fencings;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const Action& action = plan.graph.actions[i];
    const std::size_t piece = piece_of(sources[i].resource);
    refs.push_back(is_fencing(action) ? Ref(rest + 1, fencings.size())
                                      : Ref(piece, pieces_[piece].actions.size()));
    if (is_fencing(action)) fencings.push_back(action.key);
    pieces_[piece].actions.push_back(action);
  }
  for (std::size_t i = 0; i < sources.size(); ++i) {
    std::vector<Ref>& inputs = pieces_[piece_of(sources[i].resource)].inputs.emplace_back();
    for (const int input : plan.graph.synapses[i].inputs)
      inputs.push_back(refs[static_cast<std::size_t>(input)]);
  }
  for (const Decision& decision : plan.decisions)
    if (decision.action != "Fence")
      pieces_[piece_of(config.find_resource(decision.resource))].decisions.push_back(decision);
  if (!fencings_) fencings_ = fencings;
  return fencings == *fencings_;
}

void Pieces::complete(Plan& plan) const {
  Graph& graph = plan.graph;
  graph.actions.clear();
  graph.synapses.clear();
  std::erase_if(plan.decisions, [](const Decision& decision) { return decision.action != "Fence"; });
  std::vector<std::size_t> begins, fencings;
  std::size_t total = 0;
  for (const Piece& piece : pieces_) begins.push_back(std::exchange(total, total + piece.actions.size()));
  for (std::size_t i = 0; i < pieces_.back().actions.size(); ++i)
    if (is_fencing(pieces_.back().actions[i])) fencings.push_back(begins.back() + i);
  graph.actions.reserve(total);
  graph.synapses.reserve(total);
  for (const Piece& piece : pieces_) {
    for (std::size_t i = 0; i < piece.actions.size(); ++i) {
      const auto position = static_cast<int>(graph.actions.size());
      graph.actions.emplace_back(piece.actions[i]).id = position + 1;
      std::vector<int> inputs;
      inputs.reserve(piece.inputs[i].size());
      for (const auto& [where, index] : piece.inputs[i])
        inputs.push_back(static_cast<int>(where < begins.size() ? begins[where] + index : fencings[index]));
      std::ranges::sort(inputs);
      graph.synapses.push_back({position, piece.actions[i].priority, position, std::move(inputs)});
    }
    plan.decisions.insert(plan.decisions.end(), piece.decisions.begin(), piece.decisions.end());
  }
  write_texts(plan.decisions);
}

}  // namespace systole::pengine::engine
