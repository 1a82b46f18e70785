// Replica's acknowledgements: what members say of their disks, to whom and when, and what follows for the
// changes that wait.
//
// The author of a change needs the disks of a majority (replica.h). Each member's journal tells it beside the
// order as soon as the change is on that disk, or a moment later where others' words are probably enough; all
// say the same in order when nothing came for a while, so a word that is lost costs that while.
#include <algorithm>

#include "base/mutation.h"
#include "cib/replica/replica_state.h"

namespace systole::cib {
namespace {

constexpr Milliseconds kReportLater{10};    // After the last change.
constexpr Milliseconds kNearlyRings{2};     // A timer that would ring for nothing is set anew.
constexpr Milliseconds kReportLatest{250};  // While changes go on.

}  // namespace

// --- The author -------------------------------------------------------------------------------------------

std::size_t Replica::State::disks_needed() const {
  const std::size_t here = view.members.size();
  return std::max(here / 2 + 1, std::min(here, votes.size() / 2 + 1));
}

std::uint64_t Replica::State::votes_of(NodeId node) const {
  const auto found = votes.find(node);
  return found == votes.end() ? 0 : found->second;
}

// Where votes are unequal, a minority of the nodes may have the next quorum.
std::uint64_t Replica::State::votes_needed() const {
  std::uint64_t all = 0, here = 0;
  for (const auto& [node, its] : votes) all += its;
  for (const NodeLife& member : view.members) here += votes_of(member.node);
  return std::min(here, all / 2 + 1);
}

Replica::State::Count Replica::State::count(const Version& version) const {
  const Disk unheard;
  Count count;
  for (const NodeLife& member : view.members) {
    count.votes_possible += votes_of(member.node);
    count.has_tie_breaker |= member.node == quorum.tie_breaker;
    const auto found = disks.find(member.node);
    const Disk& disk = found == disks.end() ? unheard : found->second;
    if (disk.journaled && *disk.journaled >= version) {
      ++count.written;
      count.votes_written += votes_of(member.node);
      count.own = count.own || member.node == self.node;
      continue;
    }
    const bool refuses = disk.failing && disk.refused >= version;
    if (refuses || sick_disks.hanging.contains(member.node)) {
      ++count.sick;
      count.has_tie_breaker &= member.node != quorum.tie_breaker;
      count.votes_sick += votes_of(member.node);
    }
    if (refuses) {
      ++count.refused;
      count.votes_possible -= votes_of(member.node);
      count.reasons +=
          fmt::format("{}node {}: {}", count.reasons.empty() ? "" : "; ", raw(member.node), disk.reason);
    }
  }
  return count;
}

// If the sick members were off, the others would have quorum, and would acknowledge what all of them have
// stored. Where they would not, the sick ones could restart and form a majority that lacks the change.
bool Replica::State::can_do_without_sick(const Count& counted) const {
  if (!sick_disks.dispensable || mutation("sick-disk-awaited")) return false;
  const unsigned needed = counted.has_tie_breaker
                              ? std::min(quorum.threshold, (quorum.expected_votes + 1) / 2)
                              : quorum.threshold;
  const bool keep_quorum = quorum.quorate && quorum.votes >= needed + counted.votes_sick;
  return counted.sick < view.members.size() && (keep_quorum || sick_disks.ignores_quorum);
}

// The journal is asked only when nothing but its own word is missing: until then that would wake the loop in
// vain.
void Replica::State::ask_own_disk() {
  Version wanted;
  for (const auto& [sequence, p] : pending) {
    if (!p.applied || p.version <= collected) continue;
    const Count counted = count(p.version);
    if (!counted.own && counted.written + 1 >= disks_needed()) wanted = std::max(wanted, p.version);
  }
  if (wanted <= collected) return;
  collected = wanted;
  keeper.collect();
  note_disk(self.node, own_disk());
}

void Replica::State::settle() {
  if (!synced()) return;
  ask_own_disk();
  std::vector<std::pair<std::uint64_t, Result<Applied>>> over;
  for (auto& [sequence, p] : pending) {
    if (!p.applied) continue;
    const Count counted = count(p.version);
    const bool without_sick = can_do_without_sick(counted);
    if ((counted.written >= disks_needed() && counted.votes_written >= votes_needed()) ||
        (without_sick && counted.written + counted.sick == view.members.size())) {
      over.emplace_back(sequence, std::move(p.result));
    } else if (!without_sick && (view.members.size() - counted.refused < disks_needed() ||
                                 counted.votes_possible < votes_needed())) {
      over.emplace_back(sequence, fail(Errc::kIo,
                                       "configuration {} is in effect on all members but not on the disks of "
                                       "a majority, so a power loss of all nodes would lose it ({}); free "
                                       "space or repair the disks, and it will be written automatically",
                                       to_string(p.version), counted.reasons));
    }
  }
  for (auto& [sequence, result] : over) finish(sequence, std::move(result));
}

// Only ever adds: it may be older than what was said in order.
void Replica::State::on_told(NodeId sender, ByteView payload) {
  const auto message = decode(payload);
  const auto* durable = message ? std::get_if<DurableMessage>(&*message) : nullptr;
  if (durable == nullptr || !synced() || durable->sync != sync_id() || !durable->durable) return;
  Disk& disk = disks[sender];
  if (disk.failing || disk.journaled >= durable->journaled) return;
  disk.journaled = durable->journaled;
  settle();
}

void Replica::State::on_durable(NodeId sender, const DurableMessage& message) {
  if (!synced() || message.sync != sync_id()) return;
  compare(sender, message.seen);
  if (sender == self.node) return;
  note_disk(sender, message);
  settle();
}

void Replica::State::note_disk(NodeId node, const DurableMessage& said) {
  Disk& disk = disks[node];
  disk.journaled = said.durable ? std::optional(said.journaled) : std::nullopt;
  disk.failing = said.failing;
  disk.refused = said.refused;
  disk.reason = said.reason;
}

// --- The others -------------------------------------------------------------------------------------------

// With the author's own disk, those of the members that come next after it are enough: the words of the rest
// would mostly wake it in vain.
bool Replica::State::in_reserve_for(NodeId author) const {
  std::size_t after = 0;  // Members from the author to this one.
  const std::size_t size = view.members.size();
  for (std::size_t i = 0; i < size; ++i) {
    if (view.members[i].node == author) after += size - i;
    if (view.members[i].node == self.node) after += i;
  }
  return after % size >= disks_needed();
}

Journal::Word Replica::State::word_for(const OpMessage& message) {
  if (message.from == self || !effects.tell) return {};
  DurableMessage word;
  word.sync = sync_id();
  word.seen = stamp();
  word.durable = true;
  word.journaled = document->version();
  return {raw(message.from.node),
          [tell = effects.tell, to = message.from.node, bytes = encode(word)] { tell(to, bytes); },
          in_reserve_for(message.from.node)};
}

// `written`: the journal has been given a word for it.
void Replica::State::await(NodeId author, const Version& version, bool written) {
  awaited = {version, author, effects.tell && !written};
  if (effects.tell && written) return;
  keeper.collect();  // Nothing speaks for it but this.
  disk_progressed();
}

void Replica::State::disk_progressed() {
  if (progress_posted) return;
  progress_posted = true;
  ports.timers->post([this, watch = alive.watch()] {
    if (!watch) return;
    progress_posted = false;
    if (keeper.journaled() && std::exchange(scan_due, false)) dropped.scan();
    if (std::exchange(disk_was_failing, keeper.failing())) keep_ancestry();
    note_unsaved_majority();
    if (!synced()) return;  // The next agreement tells it.
    say();
    report_later();
    // Of its own disk this node need not hear from the ring.
    note_disk(self.node, own_disk());
    settle();
  });
}

// Whether the author can still be waiting for this node's disk, as far as it is known here.
bool Replica::State::awaits() const {
  if (reported >= awaited.version) return false;
  std::size_t written = awaited.by == NodeId{} ? 0 : 1;  // Its own disk may be as fast.
  for (const NodeLife& member : view.members) {
    const auto disk = disks.find(member.node);
    if (member.node != self.node && member.node != awaited.by && disk != disks.end() &&
        disk->second.journaled >= awaited.version)
      ++written;
  }
  return written < disks_needed();
}

void Replica::State::say() {
  if (keeper.failing()) return report_disk();
  if (!awaits()) return;
  if (!effects.tell || awaited.by == NodeId{}) return report_disk();
  if (!awaited.untold || keeper.journaled().value_or(Version{}) < awaited.version) return;
  awaited.untold = false;  // Once; in order it comes later.
  effects.tell(awaited.by, encode(own_disk()));
}

// Nobody waits for it, as far as this node knows: the token is not called for that alone, nor for each of
// many changes. Words are cumulative, so only the last of a stream that was lost needs the report.
void Replica::State::report_later() {
  const Time now = ports.clock->now();
  if (!report_at) report_latest = now + kReportLatest;
  report_at = std::min(now + kReportLater, report_latest);
  if (report_timer == 0 || (report_rings < *report_at && report_rings - now < kNearlyRings))
    report_when_due();
}

void Replica::State::report_when_due() {
  ports.timers->cancel(report_timer);
  report_rings = *report_at;
  report_timer = ports.timers->after(*report_at - ports.clock->now(), [this] {
    report_timer = 0;
    if (ports.clock->now() < *report_at) return report_when_due();
    report_at.reset();
    if (!synced()) return;
    keeper.collect();
    if (reported < keeper.journaled().value_or(Version{})) report_disk();
  });
}

DurableMessage Replica::State::own_disk() {
  DurableMessage message;
  message.sync = sync_id();
  message.seen = stamp();
  message.durable = keeper.journaled().has_value();
  message.journaled = keeper.journaled().value_or(Version{});
  message.failing = keeper.failing();
  message.refused = keeper.refused();
  message.reason = keeper.reason();
  return message;
}

void Replica::State::report_disk() {
  const DurableMessage message = own_disk();
  reported = message.journaled;
  channel.send(encode(message));
}

}  // namespace systole::cib
