// Constraints that few clusters have: orders of other actions than starts, in one direction or after one of
// several; colocation by a node attribute or without influence; where nobody may look; patterns.
#include "sim/draft.h"

namespace systole::sim {
namespace {

using Down = Workload::Order::Down;

// Of two neighbours. As everywhere the later comes after, or goes with, the earlier: no loops.
struct Neighbours {
  std::size_t at;
  const Part &a, &b;
  bool plain() const { return a.plain && b.plain; }
  Tie tie(std::string xml) const { return {std::move(xml), {at, at + 1}}; }
};

std::string order_xml(const Neighbours& n, const char* more) {
  return fmt::format(R"(<rsc_order id="ro{}" first="{}" then="{}" kind="Mandatory" {}/>)", n.at, n.a.id,
                     n.b.id, more);
}

bool promotes(const Part& part) { return part.services[0].promoted > 0; }

// Only orders of a start or promotion before another are judged: what is to be stopped first may go on as
// well. What was promoted after a start stays promoted when that stops, as in Pacemaker.
Tie draw_order(SeededRandom& random, const Neighbours& n) {
  const Workload::Up last{n.a.services.back().id}, first{n.b.services.front().id};
  if (promotes(n.a) && n.b.plain) {
    if (random.chance(0.3))
      return n.tie(order_xml(n, R"(first-action="demote" then-action="stop" symmetrical="false")"));
    Tie tie = n.tie(order_xml(n, R"(first-action="promote" then-action="start")"));
    tie.rules.orders.push_back({{{last.service, true}}, first});
    return tie;
  }
  if (promotes(n.b) && n.a.plain) {
    Tie tie = n.tie(order_xml(n, R"(first-action="start" then-action="promote")"));
    tie.rules.orders.push_back({{last}, {first.service, true}, Down::kFreely});
    return tie;
  }
  if (n.a.id.starts_with('c') && n.b.plain) {
    Tie tie = n.tie(order_xml(n, R"(require-all="false")"));
    // Of a globally unique one each instance is a service of its own.
    Workload::Order order{{last}, first, Down::kAlone};
    for (std::size_t i = 0; last.service.find(':') != std::string::npos && i + 1 < n.a.services.size(); ++i)
      order.first.push_back({n.a.services[i].id});
    tie.rules.orders.push_back(std::move(order));
    return tie;
  }
  if (random.chance(0.3))
    return n.tie(order_xml(n, R"(first-action="stop" then-action="start" symmetrical="false")"));
  Tie tie = n.tie(order_xml(n, R"(symmetrical="false")"));
  if (n.plain()) tie.rules.orders.push_back({{last}, first, Down::kFreely});
  return tie;
}

// The third after either of the first two.
Tie after_one_of(const std::vector<Part>& parts, const std::vector<std::size_t>& lone) {
  const std::string &a = parts[lone[0]].id, &b = parts[lone[1]].id, &c = parts[lone[2]].id;
  Tie tie{
      fmt::format(
          R"(<rsc_order id="ra" kind="Mandatory"><resource_set id="ra-0" sequential="false" require-all="false">)"
          R"(<resource_ref id="{}"/><resource_ref id="{}"/></resource_set>)"
          R"(<resource_set id="ra-1"><resource_ref id="{}"/></resource_set></rsc_order>)",
          a, b, c),
      {lone[0], lone[1], lone[2]}};
  tie.rules.orders.push_back({{{a}, {b}}, {c}, Down::kAlone});
  return tie;
}

Tie draw_colocation(SeededRandom& random, const Neighbours& n) {
  const auto xml = [&](const char* score, const char* more) {
    return fmt::format(R"(<rsc_colocation id="rc{}" rsc="{}" with-rsc="{}" score="{}" {}/>)", n.at, n.b.id,
                       n.a.id, score, more);
  };
  const Workload::Pair pair{n.a.services.back().id, n.b.services.front().id};
  const std::uint64_t kind = random.below(5);
  if (kind < 2) {
    Tie tie = n.tie(xml("INFINITY", R"(influence="false")"));
    if (n.plain()) tie.rules.with.push_back(pair);
    return tie;
  }
  const char* const scores[] = {"INFINITY", "-INFINITY", "100"};
  Tie tie = n.tie(xml(scores[kind - 2], R"(node-attribute="rack")"));
  if (n.plain() && kind == 2) tie.rules.with_in_racks.push_back(pair);
  if (n.plain() && kind == 3) tie.rules.apart_in_racks.push_back(pair);
  return tie;
}

Tie draw_discovery(SeededRandom& random, std::size_t at, const Part& part, unsigned nodes) {
  const std::string node = fmt::format("n{}", 1 + random.below(nodes));
  const char* xml = R"(<rsc_location id="{}" rsc="{}" node="{}" score="{}" resource-discovery="{}"/>)";
  if (random.chance(0.5)) {
    Tie tie{fmt::format(fmt::runtime(xml), "rdn", part.id, node, "-INFINITY", "never"), {at}};
    ban(tie, part, {.nodes = {node}, .unseen = true});
    return tie;
  }
  // The first node is in every cluster, however many nodes are left out.
  Tie tie{fmt::format(fmt::runtime(xml), "rdx1", part.id, "n1", "10", "exclusive"), {at}};
  if (node != "n1") tie.xml += fmt::format(fmt::runtime(xml), "rdx2", part.id, node, "20", "exclusive");
  ban(tie, part, {.nodes = {"n1", node}, .others = true, .unseen = true});
  return tie;
}

// Of all groups, of all clones, or of all but primitives (fencing devices too).
Tie draw_pattern(SeededRandom& random, const std::vector<Part>& parts, unsigned nodes) {
  const std::string node = fmt::format("n{}", 1 + random.below(nodes));
  const char* const patterns[] = {"^g", "^c", "!^r"};
  const std::uint64_t which = random.below(3);
  const bool never = which < 2 && random.chance(0.5);
  Tie tie{fmt::format(R"(<rsc_location id="rp" rsc-pattern="{}" node="{}" score="{}"/>)", patterns[which],
                      node, never ? "-INFINITY" : "60"),
          {}};
  for (const Part& part : parts)
    if (never && part.id[0] == patterns[which][1]) ban(tie, part, {.nodes = {node}});
  return tie;
}

}  // namespace

void ban(Tie& tie, const Part& part, const Workload::Ban& like) {
  for (const auto& service : part.services) {
    tie.rules.bans.push_back(like);
    tie.rules.bans.back().service = service.id;
  }
}

std::vector<Tie> draw_rare_ties(SeededRandom& random, const std::vector<Part>& parts, unsigned nodes) {
  std::vector<Tie> ties;
  for (std::size_t at = 0; at + 1 < parts.size(); ++at) {
    const Neighbours neighbours{at, parts[at], parts[at + 1]};
    if (random.chance(0.08)) ties.push_back(draw_order(random, neighbours));
    if (random.chance(0.06)) ties.push_back(draw_colocation(random, neighbours));
  }
  const std::vector<std::size_t> lone = lone_primitives(parts);
  if (random.chance(0.2) && lone.size() >= 3) ties.push_back(after_one_of(parts, lone));
  const std::size_t at = random.below(parts.size());
  if (random.chance(0.12)) ties.push_back(draw_discovery(random, at, parts[at], nodes));
  if (random.chance(0.06)) ties.push_back(draw_pattern(random, parts, nodes));
  return ties;
}

}  // namespace systole::sim
