#include "pengine/incremental.h"

#include <algorithm>

#include "pengine/engine.h"
#include "pengine/pieces.h"
#include "pengine/scope.h"

namespace systole::pengine {

using engine::Cluster;
using engine::Config;
using engine::Node;
using engine::Parts;
using engine::Pieces;
using engine::Resource;
using engine::Scope;
using engine::Turn;

struct Scheduler::Memory {
  const void* document = nullptr;  // Its root element.
  Parts parts;
  std::vector<bool> busy;   // By part: has to be looked at in every plan.
  std::vector<Turn> turns;  // By rank.
  Pieces pieces;
  std::vector<Problem> problems;
};

namespace {

// Does what the parts do show in nothing but their own resources, and in what all have in common?
bool separable(const Cluster& c) {
  const Config& k = c.config;
  if (k.have_remote_nodes || k.placement != Config::Placement::kDefault || k.shutdown_lock || k.unfencing ||
      k.priority_fencing_delay_ms > 0 || c.other_problems || c.options.scores || c.options.reasons)
    return false;
  for (const auto& r : c.resource_store)
    if (is_bundle(&r)) return false;
  // No resource's failure has taken a node along.
  return std::none_of(c.nodes.begin(), c.nodes.end(),
                      [](const Node* n) { return n->unclean != n->unclean_by_state || n->standby_on_fail; });
}

bool has_dates(pugi::xml_node configuration) {
  return static_cast<bool>(configuration.find_node(
      [](pugi::xml_node n) { return std::string_view(n.name()) == "date_expression"; }));
}

// Whatever happens elsewhere, it has to be looked at again.
bool always_busy(const Resource& r) {
  return r.by_count || r.by_time || r.fence_device || (r.removed && !r.parent);
}

void note_busy(const Cluster& c, const Parts& parts, std::vector<bool>& busy) {
  const auto mark = [&](std::string_view id) {
    if (const int part = parts.find(id); part >= 0) busy[static_cast<std::size_t>(part)] = true;
  };
  for (const auto& r : c.resource_store)
    if (always_busy(r)) mark(r.id);
  // Actions of no resource that only some parts have to do with.
  for (const engine::Action* a : c.actions) {
    if (!a->in_graph || a->resource || is_common(a)) continue;
    for (const auto* list : {&a->before, &a->after})
      for (const auto& rel : *list)
        if (rel.action->resource) mark(rel.action->resource->id);
  }
}

}  // namespace

Scheduler::Scheduler() = default;
Scheduler::~Scheduler() = default;
Scheduler::Scheduler(Scheduler&&) noexcept = default;
Scheduler& Scheduler::operator=(Scheduler&&) noexcept = default;

Plan Scheduler::all(const cib::Document& document, const Options& options) {
  memory_.reset();
  Cluster c;
  c.keep_turns = true;
  unpack(c, document, options);
  Plan plan = make_plan(c);
  planned_ = c.resources.size();
  if (!separable(c) || has_dates(document.root().child("configuration"))) return plan;
  Parts parts = parts_of(c);
  std::vector<bool> busy(static_cast<std::size_t>(parts.count));
  note_busy(c, parts, busy);
  memory_ =
      std::make_unique<Memory>(Memory{document.root().internal_object(), std::move(parts), std::move(busy),
                                      std::move(c.turns), Pieces(c, plan), plan.problems});
  return plan;
}

// The plan, if no more than the scope has to be looked at; else the scope grows.
std::optional<Plan> Scheduler::some(const cib::Document& document, const Options& options, Scope& scope) {
  Memory& m = *memory_;
  Cluster c;
  c.keep_turns = true;
  c.scope = &scope;
  unpack(c, document, options);
  Plan plan = make_plan(c);
  for (const int part : *scope.overturned) scope.looked_at[static_cast<std::size_t>(part)] = true;
  if (!std::exchange(*scope.overturned, {}).empty()) return std::nullopt;
  if (!separable(c) || !m.pieces.update(c, plan, scope)) return all(document, options);
  planned_ = c.resources.size();
  m.pieces.complete(plan);
  plan.problems = m.problems;
  for (std::size_t i = 0; i < scope.looked_at.size(); ++i)
    if (scope.looked_at[i]) m.busy[i] = false;
  note_busy(c, m.parts, m.busy);
  for (std::size_t i = 0; i < c.resources.size(); ++i)
    m.turns[static_cast<std::size_t>(m.parts.rank_of.find(c.resources[i]->id)->second)] =
        std::move(c.turns[i]);
  if (!within(c, m.parts)) memory_.reset();
  return plan;
}

Plan Scheduler::plan(const cib::Document& document, const Changes& changes, const Options& options) {
  if (!memory_ || changes.anything || options.scores || options.reasons ||
      memory_->document != document.root().internal_object())
    return all(document, options);
  const Memory& m = *memory_;
  std::vector<int> overturned;
  Scope scope{&m.parts, m.busy, &m.turns, &overturned};
  for (const auto& id : changes.resources)
    if (const int part = m.parts.find(id); part >= 0) scope.looked_at[static_cast<std::size_t>(part)] = true;
  constexpr int kAttempts = 4;
  for (int i = 0; i < kAttempts; ++i) {
    const auto many = std::count(scope.looked_at.begin(), scope.looked_at.end(), true);
    if (static_cast<std::size_t>(many) > scope.looked_at.size() / 2) break;
    if (auto plan = some(document, options, scope)) return std::move(*plan);
  }
  return all(document, options);
}

}  // namespace systole::pengine
