#include "sim/ring/ring_admin.h"

namespace systole::sim {
namespace {

Bytes name_of(const membership::ClusterConfig& config) {
  return {static_cast<std::uint8_t>(config.totem.config_version)};
}

}  // namespace

RingAdmin::RingAdmin(RingCluster& cluster, const membership::ClusterConfig& all, SeededRandom& random)
    : cluster_(cluster), random_(random), all_(all), now_(all) {
  now_.totem.config_version = newest_;
  next_ = now_;
  write(now_, true);
}

void RingAdmin::look() {
  if (!open()) return;
  bool made = false, answered = false;
  for (std::size_t i = 0; i < cluster_.size(); ++i) {
    for (const RingCluster::Told& told : cluster_.told(i)) {
      if (told.change.payload != name_of(next_)) continue;
      made |= told.problem.empty();
      answered = true;
    }
  }
  if (made) {
    now_ = next_;
  } else if (answered && random_.chance(0.5)) {
    next_ = now_;
    write(now_, true);
  }
}

// As docs/ring.md asks for: who is removed was stopped before, and one vote at most comes or goes.
void RingAdmin::draw() {
  const std::size_t i = random_.below(cluster_.size());
  const membership::ConfiguredNode& node = all_.nodes[i];
  if (node.votes > 1) return;
  if (now_.find(node.id) == nullptr) {
    const auto after =
        std::ranges::find_if(next_.nodes, [&](const auto& other) { return other.id > node.id; });
    next_.nodes.insert(after, node);
  } else if (now_.nodes.size() > 1 && !cluster_.running(i)) {
    std::erase_if(next_.nodes, [&](const auto& other) { return other.id == node.id; });
  } else {
    return;
  }
  next_.totem.config_version = ++newest_;
}

void RingAdmin::write(const membership::ClusterConfig& config, bool everywhere) {
  for (std::size_t i = 0; i < cluster_.size(); ++i) {
    if (everywhere || random_.chance(cluster_.running(i) ? 0.9 : 0.5)) cluster_.disk(i).config = config;
  }
}

void RingAdmin::act() {
  look();
  if (!open()) draw();
  if (!open()) return;
  write(next_, false);
  std::vector<std::size_t> there;
  for (std::size_t i = 0; i < cluster_.size(); ++i) {
    if (cluster_.running(i) && (cluster_.quorum(i).quorate || random_.chance(0.1))) there.push_back(i);
  }
  if (there.empty()) return;
  const std::size_t i = there[random_.below(there.size())];
  (void)cluster_.ring(i).propose(membership::RingChange::Kind::kConfiguration, name_of(next_));
}

void RingAdmin::before_start(std::size_t i) {
  look();
  const NodeId id = all_.nodes[i].id;
  if (open() && next_.find(id) == nullptr) {
    next_ = now_;
    write(now_, true);
  }
  membership::ClusterConfig& file = cluster_.disk(i).config;
  const membership::ClusterConfig& newest = next_.find(id) != nullptr ? next_ : all_;
  for (std::size_t other = 0; other < cluster_.size(); ++other) {
    if (cluster_.running(other) && file.find(all_.nodes[other].id) == nullptr) file = newest;
  }
}

void RingAdmin::put_right() {
  write(next_, true);
  for (std::size_t i = 0; i < cluster_.size(); ++i) {
    if (cluster_.running(i)) cluster_.kill(i);
    cluster_.start(i);
  }
}

}  // namespace systole::sim
