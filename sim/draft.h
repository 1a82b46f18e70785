// Parts of a drawn configuration: each can be left out, and says what the checkers need to know of it.
#pragma once

#include <string>
#include <vector>

#include "sim/workload.h"

namespace systole::sim {

// A resource with all that is in it.
struct Part {
  std::string id, xml;
  std::vector<Workload::Service> services;
  bool plain = false;    // Single: its services can stand in constraints that the checkers judge.
  bool stacked = false;  // Its stack says when it has to run.
  std::map<std::string, AgentHabits> habits{};
};
// A constraint.
struct Tie {
  std::string xml;
  std::vector<std::size_t> parts;  // It speaks of these; the first runs whatever becomes of the others.
  Workload::Rules rules{};
};

using MetaValues = std::vector<std::pair<std::string, std::string>>;
std::string nvpair(const std::string& id, const std::string& name, const std::string& value);
// The meta attributes of the resource `id`.
std::string meta(const std::string& id, const MetaValues& values);
// For each service of the part.
void ban(Tie& tie, const Part& part, const Workload::Ban& like);
// Primitives that are in nothing and are not migrated live.
std::vector<std::size_t> lone_primitives(const std::vector<Part>& parts);
// Constraints that few clusters have, from a random stream of their own.
std::vector<Tie> draw_rare_ties(SeededRandom& random, const std::vector<Part>& parts, unsigned nodes);
// In some configurations a bundle "b0", the last part.
void draw_bundle(SeededRandom& random, std::vector<Part>& parts, std::vector<Tie>& ties, unsigned nodes);
// Appends remote nodes with their fencing devices, a guest node or a bundle with a primitive; at least one
// node.
RemoteShape draw_remotes(SeededRandom& random, std::vector<Part>& parts, std::vector<Tie>& ties);
// Appends the resources of a shape, and one tie with all of its constraints.
void draw_shape(SeededRandom& random, Shape shape, std::vector<Part>& parts, std::vector<Tie>& ties,
                unsigned nodes);

}  // namespace systole::sim
