#include "membership/quorum/voters.h"

#include <algorithm>
#include <boost/crc.hpp>
#include <tuple>

#include "base/codec.h"
#include "base/mutation.h"
#include "membership/config/config.h"

namespace systole::membership {
namespace {

std::uint32_t checksum_of(ByteView bytes) {
  boost::crc_32_type sum;
  sum.process_bytes(bytes.data(), bytes.size());
  return sum.checksum();
}

}  // namespace

std::uint32_t Voters::digest() const {
  Writer w;
  for (const Node& node : nodes) w.node(node.id).u32(node.votes);
  return checksum_of(w.u32(device_votes).take());
}

bool ViewVoters::add(const VoterFacts& member, bool quorate) {
  lists_.push_back(member.listed);
  names_.push_back(member.name);
  if (!member.remembered ||
      (remembered_ && std::tie(quorate, member.remembered->view, member.remembered->change) <=
                          std::tie(of_quorate_, remembered_->view, remembered_->change)))
    return false;
  remembered_ = member.remembered;
  of_quorate_ = quorate;
  return true;
}

void VoterMemory::configure(const ClusterConfig& config) {
  listed_ = {.nodes = {}, .device_votes = config.quorum.device_votes.value_or(0)};
  for (const ConfiguredNode& node : config.nodes) {
    listed_.nodes.push_back({node.id, node.votes, node.name});
    if (node.id == self_) name_ = checksum_of(as_bytes(node.name));
  }
  std::ranges::sort(listed_.nodes, {}, &Voters::Node::id);
}

void VoterMemory::enter(const RingId& view, std::vector<NodeId> members, const ViewVoters* voters) {
  view_ = view;
  members_ = std::move(members);
  told_ = voters != nullptr ? *voters : ViewVoters();
  changes_ = 0;
}

bool VoterMemory::all_list(const Voters& voters) const {
  return std::ranges::count(told_.lists_, voters.digest()) == std::ssize(told_.lists_);
}

std::optional<VoterMemory::Shortfall> VoterMemory::shortfall(bool device_casts, unsigned counted) const {
  const std::optional<Voters>& remembered = told_.remembered_;
  if (!remembered || mutation("voters-forgotten") || all_list(*remembered)) return {};
  Shortfall lack{.expected = remembered->device_votes, .absent = {}};
  unsigned present = device_casts ? remembered->device_votes : 0;
  // A member stands for one node: that of its name, or else that of its id.
  std::vector<NodeId> renamed = members_;
  std::vector<const Voters::Node*> others;
  for (const Voters::Node& node : remembered->nodes) {
    lack.expected += node.votes;
    const auto named = std::ranges::find(told_.names_, checksum_of(as_bytes(node.name)));
    if (named != told_.names_.end() &&
        std::erase(renamed, members_.at(static_cast<std::size_t>(named - told_.names_.begin()))) > 0)
      present += node.votes;
    else
      others.push_back(&node);
  }
  for (const Voters::Node* node : others) {
    if (std::ranges::contains(renamed, node->id))
      present += node->votes;
    else
      lack.absent.push_back(node->name);
  }
  lack.threshold = lack.expected / 2 + 1;
  // A device can have more votes than the nodes. All nodes together exclude every other partition.
  if (present >= lack.threshold || lack.absent.empty()) return {};
  // The longest list decides, so one member with the right file is enough, unless others give more votes.
  if (std::ranges::contains(told_.lists_, remembered->digest()) && counted <= present) return {};
  return lack;
}

void VoterMemory::remember_listed() {
  if (self_ == NodeId{}) return;
  const std::optional<Voters>& before = told_.lists_.empty() ? own_record_ : told_.remembered_;
  Voters next = listed_;
  const bool same = before && before->nodes == next.nodes && before->device_votes == next.device_votes;
  std::tie(next.view, next.change) =
      same ? std::pair(before->view, before->change) : std::pair(view_, ++changes_);
  own_record_ = next;
  if (!told_.lists_.empty()) told_.remembered_ = std::move(next);
}

void VoterMemory::note_quorum() {
  if (all_list(listed_))
    remember_listed();
  else if (told_.remembered_)
    own_record_ = told_.remembered_;
}

void VoterMemory::note_reload(bool had_quorum) {
  std::ranges::fill(told_.lists_, listed_.digest());
  if (had_quorum) remember_listed();
}

void VoterMemory::forget() {
  if (all_list(listed_)) remember_listed();
}

}  // namespace systole::membership
