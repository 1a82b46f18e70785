#include "controller/fencing/down_hosts.h"

#include <fmt/format.h>

#include <algorithm>

namespace systole::controller {
namespace {

constexpr Milliseconds kLookInterval{250};

// Empty for a host that this Corosync has never seen. See cmap_keys(7).
std::string member_key(const membership::EngineKeys& keys, NodeId host, const char* name) {
  const auto found = keys.settings.find(fmt::format("runtime.members.{}.{}", raw(host), name));
  return found == keys.settings.end() ? "" : found->second.text;
}

}  // namespace

void DownHosts::on_fenced(NodeId host, Duration patience) {
  fencings_[host] = {++count_, clock_.now() + patience};
  look(host, count_);
}

// A Corosync that has restarted counts joins from the start again, and this node has no quorum meanwhile.
void DownHosts::on_view(const membership::View& view, bool quorate) {
  if (!quorate) fencings_.clear();
  for (const NodeLife& member : view.members)
    if (std::ranges::count(members_, member) == 0) fencings_.erase(member.node);
  members_ = view.members;
}

void DownHosts::ask(NodeId host, std::function<void(bool)> done) {
  read_keys_(
      [this, guard = alive_.watch(), host, asked_after = count_, done = std::move(done)](const auto& keys) {
        if (!guard) return;
        // The keys may be older than a fencing that has ended since.
        const auto found = fencings_.find(host);
        done(found != fencings_.end() && found->second.number <= asked_after && judge(host, keys.get()));
      });
}

void DownHosts::look(NodeId host, std::uint64_t number) {
  read_keys_([this, guard = alive_.watch(), host, number](const auto& keys) {
    if (!guard || !fencings_.contains(host) || fencings_.at(host).number != number) return;
    if (judge(host, keys.get()) || !fencings_.contains(host)) return;
    timers_.after(kLookInterval, [this, guard, host, number] {
      if (guard) look(host, number);
    });
  });
}

// Forgets a fencing that can no longer count.
bool DownHosts::judge(NodeId host, const membership::EngineKeys* keys) {
  Fencing& fencing = fencings_.at(host);
  const bool in_time = fencing.has_left || clock_.now() <= fencing.deadline;
  if (!in_time) fencings_.erase(host);
  if (!in_time || keys == nullptr || keys->settings.empty()) return false;
  const std::string joins = member_key(*keys, host, "join_count");
  const bool is_member = member_key(*keys, host, "status") == "joined";
  if (fencing.joins.value_or(joins) != joins || (fencing.has_left && is_member)) {
    fencings_.erase(host);
    return false;
  }
  fencing.joins = joins;
  fencing.has_left = !is_member;
  return fencing.has_left;
}

}  // namespace systole::controller
