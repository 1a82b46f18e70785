#include "stonith/requests/roster.h"

#include <algorithm>

#include "base/mutation.h"

namespace systole::stonith {

void Roster::set_quorum(bool quorate, bool sole) {
  quorate_ = quorate;
  sole_quorum_ = sole;
}

void Roster::set_view(const membership::View& view, const std::vector<std::string>& names, bool slept) {
  view_ = view;
  slept_ = slept;
  names_.clear();
  for (std::size_t i = 0; i < view.members.size() && i < names.size(); ++i) {
    names_[view.members[i].node] = names[i];
    last_lives_[names[i]] = view.members[i];
  }
}

void Roster::name_member(const NodeLife& member, const std::string& name) {
  last_lives_.erase(std::exchange(names_[member.node], name));
  last_lives_[name] = member;
}

const NodeLife* Roster::member(NodeId node) const {
  const auto found = std::ranges::find(view_.members, node, &NodeLife::node);
  return found == view_.members.end() ? nullptr : &*found;
}

bool Roster::is_member(const std::string& node) const {
  return std::ranges::any_of(view_.members, [&](const NodeLife& m) { return name_of(m.node) == node; });
}

std::string Roster::name_of(NodeId node) const {
  if (node == context_.self.node) return context_.name;
  if (const auto found = names_.find(node); found != names_.end()) return found->second;
  for (const auto& [known, id] : registry_.nodes)
    if (id == node) return known;
  return fmt::format("node {}", raw(node));
}

NodeId Roster::id_of(const std::string& node) const {
  for (const auto& [id, known] : names_)
    if (known == node) return id;
  const auto found = registry_.nodes.find(node);
  return found == registry_.nodes.end() ? NodeId{} : found->second;
}

std::optional<NodeLife> Roster::last_life(const std::string& node) const {
  const auto seen = last_lives_.find(node);
  return seen == last_lives_.end() ? std::nullopt : std::optional(seen->second);
}

// A life that the asker does not know is the one that the target has now, or was last seen in. Settled once,
// here: a life that begins later is not meant.
NodeLife Roster::completed(const std::string& target, NodeLife life) const {
  if (raw(life.node) == 0) life.node = id_of(target);
  const auto seen = last_life(target);
  return raw(life.incarnation) == 0 && seen && seen->node == life.node ? *seen : life;
}

bool Roster::is_configured(const std::string& node) const {
  const NodeId id = id_of(node);
  return configured_.empty() ? raw(id) != 0 : configured_.contains(id);
}

bool Roster::faces(const std::string& target) const {
  return nodes() == 2 && view_.members.size() == 1 && is_configured(target) &&
         id_of(target) != context_.self.node;
}

Grounds Roster::grounds(const Request& request) const {
  return {majority(), !is_member(request.target), quorate_, false, view_.members.size()};
}

// Who was missed and is back, in the same life or in a newer one, says itself what runs there: after a
// network that stood still, shots that hung in it must not hit the nodes that have found each other again.
// Who was asked as part of a majority and has lost it since (it slept, it was cut off) stops: the others may
// have taken the target back, and decide now. Without quorum a partition shoots its own members only.
std::string Roster::objection(const Request& request, const Grounds& had) const {
  if (!cuts(request.action)) return {};
  const std::string& name = context_.name;
  const bool absent = !is_member(request.target);
  if (lost_majority(request, had))
    return fmt::format("{} has lost the majority since it was asked to fence {}", name, request.target);
  if (had.quorate && !quorate_)
    return fmt::format("{} has lost quorum since it was asked to fence {}", name, request.target);
  if (had.quorate && stalled_)
    return fmt::format("{} cannot confirm its quorum, because its membership has stalled", name);
  // As under no-quorum-policy=suicide. If there is another reason to fence the member, the DC asks again.
  if (!had.quorate && quorate_ && !had.absent && !absent)
    return fmt::format("{} has regained quorum since it was asked to fence {}", name, request.target);
  // The others may have a quorum device's vote before this node hears of it.
  if (!had.quorate && !had.absent && !absent && view_.members.size() > had.members)
    return fmt::format("{} had no quorum, and nodes have joined since it was asked to fence {}", name,
                       request.target);
  if (!had.absent && absent && !quorate_)
    return fmt::format("{} has no quorum, and has lost contact with {} since it was asked to fence it", name,
                       request.target);
  return rejoined(request, had);
}

std::string Roster::rejoined(const Request& request, const Grounds& had) const {
  if (!cuts(request.action) || mutation("older-life-confirmed")) return {};
  const bool by_id = raw(request.life.node) != 0;
  for (const NodeLife& member : view_.members) {
    if (by_id ? member.node != request.life.node : name_of(member.node) != request.target) continue;
    if (by_id && member.incarnation > request.life.incarnation) {
      return fmt::format("{} has restarted and is a member: it is not fenced for its previous incarnation",
                         request.target);
    }
    if (had.absent) return fmt::format("{} has rejoined and is a member again", request.target);
  }
  return {};
}

// Then the others decide about the target, and may be at it.
bool Roster::outvoted(const Request& request, const Grounds& had) const {
  return !quorate_ || stalled_ || lost_majority(request, had);
}

bool Roster::left_alone(const Request& request, const Grounds& had) const {
  return cuts(request.action) && had.majority && !had.absent && quorate_ && faces(request.target);
}

// A target that dies of the shot may take the majority along. Who still has quorum goes on then. Two nodes
// that a cut has parted both have it, so there the callers decide: see left_alone().
bool Roster::lost_majority(const Request& request, const Grounds& had) const {
  if (!had.majority || majority()) return false;
  const bool target_left = !had.absent && !is_member(request.target);
  const bool without_others = 2 * (view_.members.size() + 1) > nodes();
  return !(target_left && without_others && quorate_ && !slept_ && (had.own_wish || nodes() != 2));
}

}  // namespace systole::stonith
