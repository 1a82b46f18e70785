// Which resources hang together, and what of the document belongs to them.
#include <algorithm>
#include <numeric>

#include "pengine/engine.h"
#include "pengine/history.h"
#include "pengine/scope.h"

namespace systole::pengine::engine {

int Parts::find(std::string_view id) const {
  if (const auto it = of_id.find(id); it != of_id.end()) return it->second;
  const auto it = of_id.find(strip_instance(id));
  return it == of_id.end() ? -1 : it->second;
}

bool Scope::leaves_out(pugi::xml_node element) const {
  const auto it = parts->of_element.find(element.internal_object());
  return it != parts->of_element.end() &&
         std::none_of(it->second.begin(), it->second.end(),
                      [this](int part) { return looked_at[static_cast<std::size_t>(part)]; });
}

bool Scope::leaves_out(std::string_view id) const {
  const int part = parts->find(id);
  return part >= 0 && !looked_at[static_cast<std::size_t>(part)];
}

bool is_common(const Action* a) { return !a->resource && (a->task == "stonith" || a->task == "do_shutdown"); }

namespace {

// Sets of resources, and of actions that belong to none, that have to do with each other.
class Union {
 public:
  explicit Union(const Cluster& c) : parent_(c.resource_store.size() + c.actions.size() + 1) {
    std::iota(parent_.begin(), parent_.end(), std::size_t{0});
    resources_ = c.resource_store.size();
  }
  std::size_t of(const Resource* r) { return root(static_cast<std::size_t>(r->number)); }
  std::size_t of(const Action* a) {
    return a->resource ? of(a->resource) : root(resources_ + static_cast<std::size_t>(a->id));
  }
  template <class A, class B>
  void join(const A* a, const B* b) {
    if (a && b) parent_[of(a)] = of(b);
  }

 private:
  std::size_t root(std::size_t i) {
    while (parent_[i] != i) i = parent_[i] = parent_[parent_[i]];
    return i;
  }
  std::vector<std::size_t> parent_;
  std::size_t resources_ = 0;
};

template <class Join>
void each_tie(const Cluster& c, Join join) {
  for (const auto& r : c.resource_store) {
    join(&r, r.parent);
    join(&r, r.container);
  }
  for (const auto* col : c.colocations) join(col->dependent, col->primary);
  for (const auto& o : c.orderings) {
    if ((o.first && is_common(o.first)) || (o.then && is_common(o.then))) continue;
    if (o.first_rsc && o.then_rsc) join(o.first_rsc, o.then_rsc);
    if (o.first && o.then) join(o.first, o.then);
    if (o.first && !o.first->resource && o.then_rsc) join(o.first, o.then_rsc);
    if (o.then && !o.then->resource && o.first_rsc) join(o.then, o.first_rsc);
  }
  for (const Action* a : c.actions) {
    if (is_common(a)) continue;
    for (const auto& rel : a->before)
      if (!is_common(rel.action)) join(a, rel.action);
  }
}

void note_elements(Cluster& c, Parts& parts) {
  const auto configuration = c.document->root().child("configuration");
  for (auto xml : configuration.child("resources").children())
    if (const int part = parts.find(xml.attribute("id").value()); part >= 0)
      parts.of_element[xml.internal_object()] = {part};
  for (auto xml : configuration.child("constraints").children()) {
    std::vector<int> list;
    bool known = !xml.attribute("rsc-pattern");
    const auto refer = [&](const char* id) {
      if (!*id) return;
      const auto found = resolve(c, id, "");
      known = known && !found.empty();
      for (const auto* r : found) list.push_back(parts.find(r->id));
    };
    for (const char* name : {"rsc", "with-rsc", "first", "then"}) refer(xml.attribute(name).value());
    for (auto set : xml.children("resource_set"))
      for (auto ref : set.children("resource_ref")) refer(ref.attribute("id").value());
    if (known && !list.empty()) parts.of_element[xml.internal_object()] = std::move(list);
  }
}

}  // namespace

Parts parts_of(Cluster& c) {
  Union sets(c);
  each_tie(c, [&](const auto* a, const auto* b) { sets.join(a, b); });
  Parts parts;
  std::unordered_map<std::size_t, int> number;
  for (const auto& r : c.resource_store) {
    const int part = number.emplace(sets.of(&r), static_cast<int>(number.size())).first->second;
    parts.of_id.emplace(r.id, part);
    parts.of_id.emplace(r.def->id, part);
    if (!r.history_name.empty()) parts.of_id.emplace(r.history_name, part);
  }
  for (const auto* r : c.resources) {
    parts.rank_of.emplace(r->id, static_cast<int>(parts.part_of_rank.size()));
    parts.part_of_rank.push_back(parts.find(r->id));
  }
  parts.count = static_cast<int>(number.size());
  note_elements(c, parts);
  return parts;
}

bool within(const Cluster& c, const Parts& parts) {
  bool fit = true;
  const auto part = [&](const auto* x) {
    if constexpr (std::is_same_v<decltype(x), const Resource*>)
      return parts.find(x->id);
    else
      return x->resource ? parts.find(x->resource->id) : -1;
  };
  each_tie(c, [&](const auto* a, const auto* b) {
    if (!a || !b) return;
    const int one = part(a), other = part(b);
    fit = fit && (one < 0 || other < 0 || one == other);
  });
  return fit;
}

}  // namespace systole::pengine::engine
