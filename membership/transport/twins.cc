#include "membership/transport/twins.h"

#include <algorithm>
#include <utility>

namespace systole::membership {

void Twins::set_nodes(const std::vector<ConfiguredNode>& nodes) {
  std::map<NodeId, Node> kept;
  for (const ConfiguredNode& node : nodes) {
    kept[node.id] = std::move(nodes_[node.id]);
    kept[node.id].name = node.name;
  }
  nodes_ = std::move(kept);
}

void Twins::set_members(const std::vector<NodeLife>& members) {
  for (auto& [id, node] : nodes_) {
    node.is_member = std::ranges::binary_search(members, NodeLife{id, node.incumbent});
    node.was_member |= node.is_member;
  }
}

bool Twins::Signs::take(const Opener::Opened& frame, Time now) {
  if (frame.channel != kRingChannel || frame.position <= newest) return false;
  newest = frame.position;
  last = now;
  return true;
}

void Twins::accepted(const Opener::Opened& frame, Time now) {
  Node& node = nodes_[frame.from.node];
  if (node.incumbent != frame.from.incarnation) {
    const Incarnation former = std::exchange(node.incumbent, frame.from.incarnation);
    std::erase_if(node.contenders,
                  [&](const auto& entry) { return entry.first > former && !entry.second.twin_since; });
    // Copies of a former incumbent's frames must not show that it still runs, so its position is kept.
    if (former != Incarnation{}) contender(node, former, now).signs = node.signs;
    node.signs = {{}, now};
    node.gap = {};
    node.is_member = node.was_member = false;
  }
  const Duration gap = now - node.signs.last;
  if (!node.signs.take(frame, now)) return;
  note_gap(node, gap, now);
  for (auto& [incarnation, contender] : node.contenders) {
    contender.alone_for = {};
    contender.has_overlapped = true;
  }
}

void Twins::note_gap(Node& node, Duration gap, Time now) const {
  constexpr Duration kRemembered = Seconds(60);
  // A longer gap is a pause or an outage, because no network holds frames back for so long.
  constexpr Duration kLongestDelay = Seconds(15);
  gap = std::min(gap, kLongestDelay);
  if (now > node.gap_counts_until) node.gap = {};
  if (gap < silence_ || gap < node.gap) return;
  node.gap = gap;
  node.gap_counts_until = now + gap + kRemembered;
}

bool Twins::admits(NodeLife later, bool has_ended, Time now) const {
  const auto found = nodes_.find(later.node);
  if (found == nodes_.end()) return true;
  const Node& node = found->second;
  const auto known = node.contenders.find(later.incarnation);
  if (known == node.contenders.end())
    return !node.was_member || has_ended || now - node.signs.last >= silence_;
  const Contender& contender = known->second;
  if (contender.twin_since) return false;
  // When both were heard together, a silence counts only while the contender is heard. Otherwise a pause of
  // this host would admit whichever of the two it reads first.
  if (contender.has_overlapped) return contender.alone_for >= silence_;
  return now - node.signs.last >= silence_;
}

// When there are too many, the one that has been silent longest is forgotten, and a twin last of all.
Twins::Contender& Twins::contender(Node& node, Incarnation incarnation, Time now) {
  if (!node.contenders.contains(incarnation) && node.contenders.size() == kMaxContenders) {
    node.contenders.erase(std::ranges::min_element(node.contenders, {}, [](const auto& entry) {
      return std::pair(entry.second.twin_since.has_value(), entry.second.signs.last);
    }));
  }
  return node.contenders.try_emplace(incarnation, Contender{{{}, now}, now, {}, false, {}, {}}).first->second;
}

void Twins::observe(Node& node, Contender& contender, const Opener::Opened& frame, Time now) const {
  const Duration pause = now - contender.signs.last;
  if (!contender.signs.take(frame, now) || contender.twin_since) return;
  contender.alone_for += std::min({pause, now - node.signs.last, silence_ / 2});
  if (pause >= silence_ || contender.alone_for >= silence_) contender.beside_since = now;
  if (node.was_member && node.signs.last - contender.beside_since >= proof() + node.gap)
    contender.twin_since = now;
}

std::optional<Verdict::Kind> Twins::judge(const Node& node, const Contender& contender,
                                          Incarnation incarnation, Time now) const {
  // A twin falls silent when it is told. So it is told a little later, when all members have found it.
  if (contender.twin_since)
    return now - *contender.twin_since >= proof() / 2 ? Verdict::Kind::kTwin : Verdict::Kind::kWait;
  if (incarnation < node.incumbent && !node.is_member && now - node.signs.last >= silence_)
    return Verdict::Kind::kOutdated;
  return node.was_member ? std::optional(Verdict::Kind::kWait) : std::nullopt;
}

std::optional<Verdict> Twins::refused(const Opener::Opened& frame, Time now) {
  Node& node = nodes_[frame.from.node];
  const Incarnation incarnation = frame.from.incarnation;
  if (incarnation == node.incumbent) return {};  // The frame was sealed with the previous key.
  Contender& sender = contender(node, incarnation, now);
  observe(node, sender, frame, now);
  if (sender.twin_since) report(node, now);
  const auto kind = judge(node, sender, incarnation, now);
  if (!kind || (sender.told_at && now - *sender.told_at < kTellAgain)) return {};
  sender.told_at = now;
  return Verdict{*kind, incarnation, node.incumbent};
}

void Twins::report(Node& node, Time now) {
  ++node.twin_frames;
  const auto before = std::exchange(node.twin_heard_at, now);
  if (before && now - *before <= kReported) return;
  log_.error(
      "Node {} has a twin: a second host uses its name and address, and is kept out. Switch that host off, "
      "or disconnect it, because it can take the node's network traffic",
      node.name);
}

void Twins::add_to(RingStatus& status, Time now) const {
  for (const auto& [id, node] : nodes_) {
    if (node.twin_heard_at && now - *node.twin_heard_at <= kReported)
      status.refused.push_back({fmt::format("node {}", raw(id)), "has-twin", node.twin_frames});
  }
}

}  // namespace systole::membership
