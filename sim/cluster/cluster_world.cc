#include "sim/cluster/cluster_world.h"

namespace systole::sim {

void ClusterWorld::tell(const Event& event) {
  world_.note(static_cast<std::uint64_t>(event.kind) + 1);
  for (const Listener& listener : listeners_) listener(event);
}

void ClusterWorld::set_power(const std::string& node, bool on, const std::string& by) {
  if (on == powered(node)) return;
  if (on) {
    off_.erase(node);
  } else {
    off_.insert(node);
    host_lost(node);
  }
  tell({on ? Event::Kind::kPowerOn : Event::Kind::kPowerOff, node, {}, {}, by});
}

void ClusterWorld::host_lost(const std::string& node) {
  ++losses_[node];
  std::erase_if(active_, [&](const auto& entry) { return entry.first.first == node; });
  std::erase_if(local_faults, [&](const auto& entry) {
    return entry.first.first == node && entry.second != LocalFault::kCannotRun &&
           entry.second != LocalFault::kBroken;
  });
  tell({Event::Kind::kHostLost, node, {}, {}, {}});
}

void ClusterWorld::cut_power(const std::string& node, const std::string& device, const std::string& by) {
  world_.after(Duration::zero(), [this, node, device, by] {
    if (two_feeds) cut_[node].insert(device);
    if (!two_feeds || cut_[node].size() == 2) power_(node, false, by);
  });
}

void ClusterWorld::give_power(const std::string& node, const std::string& device, const std::string& by) {
  world_.after(Duration::zero(), [this, node, device, by] {
    if (two_feeds) cut_[node].erase(device);
    power_(node, true, by);
  });
}

bool ClusterWorld::gives_power(const std::string& node, const std::string& device) const {
  const auto cut = cut_.find(node);
  return two_feeds ? cut == cut_.end() || !cut->second.contains(device) : powered(node);
}

void ClusterWorld::activate(const std::string& node, const std::string& resource,
                            const std::string& address) {
  if (!powered(node)) return;
  const auto [at, fresh] = active_.try_emplace({node, resource}, Activity{address});
  if (fresh) tell({Event::Kind::kStarted, node, resource, {}, {}});
  if (at->second.address != address) tell({Event::Kind::kDoubled, node, resource, {}, {}});
}

void ClusterWorld::deactivate(const std::string& node, const std::string& resource,
                              const std::string& address, const std::string& action) {
  const bool ran = active(node, resource, address);
  if (ran) promote(node, resource, false);
  if (ran) active_.erase({node, resource});
  tell({.kind = Event::Kind::kStopped, .node = node, .resource = resource, .action = action, .ran = ran});
}

void ClusterWorld::die(const std::string& node, const std::string& resource) {
  if (active_.erase({node, resource}) != 0) tell({Event::Kind::kDied, node, resource, {}, {}});
}

void ClusterWorld::promote(const std::string& node, const std::string& resource, bool on) {
  const auto found = active_.find({node, resource});
  if (found == active_.end() || std::exchange(found->second.promoted, on) == on) return;
  tell({on ? Event::Kind::kPromoted : Event::Kind::kDemoted, node, resource, {}, {}});
}

// On a later turn, because the daemon may be ending with its host.
void ClusterWorld::outlive(const std::string& node, const std::string& resource, const std::string& address,
                           const std::string& action) {
  world_.after(Duration::zero(), [this, node, resource, address, action, losses = losses_[node]] {
    if (losses == losses_[node]) go_on(node, resource, address, action);
  });
}

void ClusterWorld::go_on(const std::string& node, const std::string& resource, const std::string& address,
                         const std::string& action) {
  if (action == "start" || action == "migrate_from") activate(node, resource, address);
  if (!active(node, resource, address) || (action == "demote" && !promoted(node, resource))) return;
  if (action == "promote") promote(node, resource, true);
  world_.trace(fmt::format("FAULT the {} of {} on {} outlives its agent", action, resource, node));
  const Duration lasts = world_.random().between(Seconds(2), Seconds(60));
  Activity& activity = active_.at({node, resource});
  activity.unseen = action == "promote" || action == "demote" ? Unseen::kPromotion : Unseen::kAll;
  activity.unseen_until = world_.now() + lasts;
  world_.after(lasts, [this, node, resource, action, until = activity.unseen_until] {
    const auto found = active_.find({node, resource});
    if (found == active_.end() || found->second.unseen_until != until) return;
    reveal(node, resource);
    if (action == "demote") promote(node, resource, false);
    if (action == "stop" || action == "migrate_to") die(node, resource);
  });
}

void ClusterWorld::reveal(const std::string& node, const std::string& resource) {
  const auto found = active_.find({node, resource});
  if (found != active_.end()) found->second = {found->second.address, found->second.promoted};
}

ClusterWorld::Unseen ClusterWorld::unseen(const std::string& node, const std::string& resource) const {
  const auto found = active_.find({node, resource});
  return found == active_.end() ? Unseen::kNothing : found->second.unseen;
}

bool ClusterWorld::active(const std::string& node, const std::string& resource) const {
  return active_.contains({node, resource});
}

bool ClusterWorld::active(const std::string& node, const std::string& resource,
                          const std::string& address) const {
  const auto found = active_.find({node, resource});
  return found != active_.end() && found->second.address == address;
}

bool ClusterWorld::promoted(const std::string& node, const std::string& resource) const {
  const auto found = active_.find({node, resource});
  return found != active_.end() && found->second.promoted;
}

std::vector<std::string> ClusterWorld::where(const std::string& resource) const {
  std::vector<std::string> nodes;
  for (const auto& [at, activity] : active_) {
    if (at.second == resource && powered(at.first)) nodes.push_back(at.first);
  }
  return nodes;
}

std::vector<std::string> ClusterWorld::where_promoted(const std::string& resource) const {
  std::vector<std::string> nodes;
  for (const auto& [at, activity] : active_) {
    if (activity.promoted && at.second == resource && powered(at.first)) nodes.push_back(at.first);
  }
  return nodes;
}

}  // namespace systole::sim
