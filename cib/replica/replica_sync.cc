// One document in a view. Each member says what it has; all of them then choose alike, by rules that know
// only these statements: the highest admin_epoch; then the document that went furthest with a
// majority, so that what a majority acknowledged never gives way to what a minority made of an older one;
// then the highest version; among several documents of that version the one that most members have, then the
// greater digest. The lowest node that has it sends it when somebody needs it. The place of the last
// statement or of the document in the total order is where the view is synced.
//
// A quorum device can give the later majority to a side that lacks a change of an earlier one. If a member
// may have such a change, the first round ends without an agreement. Each member whose configuration
// continues the chosen one joins it with the chosen status, and so wins the second round.
//
// Corosync can give the later majority to a minority of the daemons. In the same way, a member then overrules
// the chosen configuration if that lacks a change that a majority of the daemons has seen.
#include <algorithm>
#include <ranges>

#include "base/mutation.h"
#include "cib/journal/notes.h"
#include "cib/replica/replica_state.h"

namespace systole::cib {

namespace {
constexpr Duration kForgotten = std::chrono::minutes(1);  // After the last attempt.
constexpr Duration kHearOthers = Seconds(1);
constexpr const char* kAncestryRecord = "ancestry";
constexpr const char* kMarkAttribute = "update-quorum";

// The configuration and version of `own`, with all that `other` says of the running cluster.
Document with_status_of(const Document& own, const Document& other, const MajorityMark& mark) {
  Document joined = own.clone();
  pugi::xml_node root = joined.root();
  for (const pugi::xml_attribute attribute : own.root().attributes())
    if (classify_root_attribute(attribute.name()) == RootAttribute::kRuntime)
      root.remove_attribute(attribute.name());
  for (const pugi::xml_attribute attribute : other.root().attributes())
    if (classify_root_attribute(attribute.name()) == RootAttribute::kRuntime) root.append_copy(attribute);
  root.remove_attribute(kMarkAttribute);
  root.append_attribute(kMarkAttribute) = mark.text().c_str();
  root.remove_child("status");
  root.append_copy(other.section("status"));
  joined.set_version({own.version().admin_epoch, own.version().epoch, 0});
  joined.track_digest();
  return joined;
}

}  // namespace

// The document's own, or what this life knows if that is later.
MajorityMark Replica::State::known_mark() const {
  return std::max(MajorityMark::parse(document->root().attribute(kMarkAttribute).value()).value_or(mark),
                  mark);
}

// What an agent has written, such as that a replica is stale, must never give way to an older value. So few
// daemons are no longer counted from its first change until they are enough again.
MajorityMark Replica::State::mark_here(bool by_agent) const {
  MajorityMark here{view.id, document->version().epoch};
  if (daemons == Daemons::kFew && (by_agent || mark.daemons == Daemons::kUncounted)) return here;
  here.daemons = daemons;
  if (daemons == Daemons::kFew) here.backing = mark.backed();
  return here;
}

// An agent also relies on a write that was made without quorum, or that found its value there already.
void Replica::State::protect_agents_write() {
  if (mark.daemons != Daemons::kFew) return;
  mark = {mark.view, mark.epoch};
  keep_mark();
}

// For the next life. Else nodes that have all started anew could believe a document of others that were not
// in the last view with a majority: what those saw end well may have come back since, and be active.
void Replica::State::keep_mark() {
  keeper.keep_mark(mark.text());
  note_unsaved_majority();
}

// A full disk refuses the mark, and the node may restart all the same. Its next life then knows of that view,
// though it cannot claim to have that view's CIB. The note is lowered only once the journal has the mark.
void Replica::State::note_unsaved_majority() {
  RingId unsaved = keeper.failing() ? std::max(missed_majority, mark.view) : missed_majority;
  if (!keeper.stored_all()) unsaved = std::max(unsaved, noted_majority);
  if (std::exchange(noted_majority, unsaved) != unsaved) journal.note_unsaved_majority(unsaved);
}

// Whether a member was in a later view with a majority than the chosen CIB. The nodes that this CIB calls
// down may have come back in that view.
bool Replica::State::is_status_outdated() const {
  return std::ranges::any_of(
      states, [this](const auto& state) { return state.second.missed_majority > chosen_mark.view; });
}

// With its mark, that member's CIB would have won, and a restarted node's status is empty.
void Replica::State::erase_status() {
  log.warning(
      "The cluster had quorum in a view that no member has a record of, because a disk was full: the state "
      "of "
      "absent nodes is unknown");
  Document erased = document->clone();
  erased.section("status").remove_children();
  erased.track_digest();
  replace(std::move(erased), kMajorityNote);
}

void Replica::State::on_view(const membership::View& v, bool majority_of_votes) {
  view = v;
  has_majority = majority_of_votes;
  changes_count = false;
  in_view = true;
  queue.clear();  // The senders send them again.
  channel.new_view();
  shared.new_view();
  resync_asked = attempts = 0;
  first_choice.reset();
  begin_round(0);
}

void Replica::State::begin_round(std::uint32_t next) {
  round = next;
  synced = chosen = false;
  states.clear();
  source_ancestry.reset();
  refusing.clear();
  if (round > 0) reread();
  StateMessage message;
  message.sync = sync_id();
  message.stamp = stamp();
  message.lineage = lineage;
  message.majority = known_mark();
  message.durable = keeper.journaled().has_value();
  message.journaled = keeper.journaled().value_or(Version{});
  message.applied = applied;
  if (missed_majority > message.majority.view) message.missed_majority = missed_majority;
  channel.send(encode(message));
}

void Replica::State::on_state(NodeId sender, StateMessage message) {
  if (!in_view || message.sync != sync_id() || chosen) return;
  states[sender] = std::move(message);
  for (const NodeLife& member : view.members)
    if (!states.contains(member.node)) return;
  choose();
}

void Replica::State::choose() {
  struct Holders {
    MajorityMark mark;
    std::size_t count = 0;
  };
  std::map<std::pair<Version, std::string>, Holders> documents;
  for (const auto& [node, state] : states) {
    Holders& holders = documents[{state.stamp.version, state.stamp.digest}];
    holders.mark = std::max(holders.mark, state.majority);
    ++holders.count;
  }
  const auto rank = [](const auto& entry) {
    const Version& version = entry.first.first;
    return std::tie(version.admin_epoch, entry.second.mark, version, entry.second.count, entry.first.second);
  };
  const auto best = std::max_element(documents.begin(), documents.end(), [&](const auto& a, const auto& b) {
    return mutation("older-document-wins") ? rank(b) < rank(a) : rank(a) < rank(b);
  });
  const Stamp winner{best->first.first, best->first.second};
  for (auto state = states.rbegin(); state != states.rend(); ++state)
    if (state->second.stamp == winner) source = state->first;
  chosen_mark = best->second.mark;
  chosen = true;
  if (best->second.count == states.size()) return complete();
  log.info("Choosing the CIB {} of {} among {} members", to_string(winner.version), name_of_source(),
           states.size());
  if (source != self.node) return;
  share(ancestry.to_xml());
  channel.send(encode(DocumentMessage{sync_id(), document->serialize()}));
}

void Replica::State::on_document(NodeId sender, const DocumentMessage& message) {
  if (message.sync != sync_id() || !chosen || synced || sender != source) return;
  const auto may_challenge = [this](const StateMessage& state) {
    return may_continue(state) || may_overrule(state);
  };
  if (std::ranges::any_of(states | std::views::values, may_challenge)) {
    first_choice = {states[source].stamp.version, chosen_mark};
    if (may_challenge(states[self.node])) challenge_chosen(message.xml);
    return begin_round(round + 1);
  }
  if (states[self.node].stamp != states[source].stamp && !adopt(message.xml)) return request_resync();
  complete();
}

// Whether a majority has seen a later configuration of that member than the chosen one. All decide this
// alike.
bool Replica::State::may_continue(const StateMessage& state) const {
  const Version &chosen_version = states.at(source).stamp.version, &version = state.stamp.version;
  return round == 0 && version.admin_epoch == chosen_version.admin_epoch &&
         std::min(version.epoch, state.majority.epoch) > chosen_version.epoch;
}

// Whether its mark says when it was with enough daemons, and no admin_epoch decides against it.
bool Replica::State::is_backed(const StateMessage& state) const {
  return state.majority.daemons != Daemons::kUncounted &&
         state.stamp.version.admin_epoch == states.at(source).stamp.version.admin_epoch;
}

MajorityMark::Place Replica::State::furthest_backed() const {
  MajorityMark::Place furthest = chosen_mark.backed();
  for (const auto& [node, state] : states)
    if (is_backed(state)) furthest = std::max(furthest, state.majority.backed());
  return furthest;
}

// Whether that member was the last to be with enough daemons, and later than the chosen CIB. All decide this
// alike.
bool Replica::State::may_overrule(const StateMessage& state) const {
  const MajorityMark::Place backed = state.majority.backed();
  return round == 0 && chosen_mark.daemons == Daemons::kFew && is_backed(state) &&
         backed > chosen_mark.backed() && backed == furthest_backed();
}

// The view in the mark stays that of the chosen CIB. If this CIB merely continues it, so does the rest: a
// member that is absent now may have more of that majority's changes.
void Replica::State::challenge_chosen(const std::string& xml) {
  const auto other = Document::parse(xml, kMaxWritten);
  if (!other) return;
  const StateMessage& own = states.at(self.node);
  const bool described = source_ancestry && source_ancestry->ends_at(*other);
  const Version fork = ancestry.fork_from(described ? *source_ancestry : Ancestry(*other),
                                          {other->version().admin_epoch, chosen_mark.backed().epoch, 0});
  if (may_overrule(own) && fork < Version{own.stamp.version.admin_epoch, own.majority.backed().epoch, 0}) {
    log.notice(
        "The CIB {} of {} lacks changes after {} that a majority of the daemons has made, so this node's CIB "
        "{} takes effect",
        to_string(other->version()), name_of_source(), to_string(fork), to_string(ancestry.head()));
    join_status_of(*other, {chosen_mark.view, own.majority.epoch, Daemons::kFew, own.majority.backed()});
  } else if (may_continue(own) && ancestry.passes_through(*other)) {
    log.notice("This node's CIB {} continues the CIB {} of {}, so its later changes take effect",
               to_string(ancestry.head()), to_string(other->version()), name_of_source());
    const bool by_agent = own.majority.daemons == Daemons::kUncounted && chosen_mark.daemons == Daemons::kFew;
    join_status_of(*other, by_agent ? MajorityMark{chosen_mark.view, chosen_mark.epoch} : chosen_mark);
  }
}

// The status is that of the later majority, which knows what has happened to nodes and resources since.
void Replica::State::join_status_of(const Document& other, const MajorityMark& joined_mark) {
  mark = joined_mark;
  lineage = {};
  for (const auto& [life, theirs] : states.at(source).applied) applied[life].add(theirs);
  replace(with_status_of(*document, other, mark), kMajorityNote);
  keep_mark();
}

bool Replica::State::adopt(const std::string& xml) {
  const Stamp expected = states[source].stamp;
  auto parsed = Document::parse(xml, kMaxWritten);
  if (!parsed) {
    log.critical("the CIB from {} cannot be read: {}", name_of_source(), parsed.error().message);
    return false;
  }
  parsed->track_digest();
  if (parsed->version() != expected.version || parsed->digest() != expected.digest) {
    log.critical("the CIB {} from {} does not match the announced one", to_string(parsed->version()),
                 name_of_source());
    return false;
  }
  const Version mine = ancestry.head();
  const bool described = source_ancestry && source_ancestry->ends_at(*parsed);
  Ancestry winner = described ? std::move(*source_ancestry) : Ancestry(*parsed);
  const bool other_configuration = parsed->configuration_digest() != document->configuration_digest();
  const Version fork = ancestry.fork_from(winner, {mine.admin_epoch, known_mark().backed().epoch, 0});
  if (other_configuration) keep_superseded(winner, fork);
  const bool only_status = !other_configuration && winner.head() == mine;
  const std::string note =
      only_status ? kMajorityNote
                  : adopted_note(name_of_source(), Ancestry::gap_after(fork, winner, name_of_source()));
  if (described || !only_status) ancestry = std::move(winner);
  if (!only_status) keep_ancestry();
  replace(std::move(*parsed), note);
  for (auto& [sequence, p] : pending) p.applied = false;
  return true;
}

// The journal's entries do not show what led to a CIB that was adopted, or written after the disk was full.
void Replica::State::keep_ancestry() {
  journal.store({{kAncestryRecord, ancestry.to_xml()}},
                [](const Result<void>&) {});  // The keeper reports it.
}

void Replica::State::load_ancestry(const Journal::Records& records,
                                   const std::vector<JournalEntry>& history) {
  ancestry = Ancestry::from_journal(*document, history);
  const auto record = records.find(kAncestryRecord);
  if (record == records.end()) return;
  const auto xml = parse_xml(record->second, kMaxWritten);
  if (const auto kept = xml ? Ancestry::from_xml(xml->document_element()) : std::nullopt)
    ancestry.extend_back(*kept);
}

// Versions that the winner does not descend from are kept in the journal, where DroppedList finds them.
void Replica::State::keep_superseded(const Ancestry& winner, const Version& fork) {
  const Version mine = ancestry.head();
  if (fork >= mine)
    return log.info("Updating this node's CIB from {} to {} of {}", to_string(mine), to_string(winner.head()),
                    name_of_source());
  log.info("CIB {} of {} supersedes this node's CIB {}; checking for dropped changes after {}",
           to_string(winner.head()), name_of_source(), to_string(mine), to_string(fork));
  keeper.keep_loser(superseded_note(winner.head(), name_of_source(), fork));
  for (const auto& [sequence, p] : pending)  // Not acknowledged yet: resume_pending() submits them again.
    if (p.applied && p.result.changed_configuration) dropped.ignore(p.version, p.op.when);
  scan_due = true;
}

void Replica::State::replace(Document other, const std::string& note) {
  Change change;
  change.configuration = change.status = true;
  change.before = document->version();
  change.after = other.version();
  document = IndexedDocument(std::move(other));
  stamped.reset();
  keeper.replaced(note);
  if (effects.changed) effects.changed(change);
}

// A round has failed. Nobody could take over a document that is read as another one than it is here: so it
// becomes what is read, at all who have it.
void Replica::State::reread() {
  auto read = Document::parse(document->serialize(), kMaxWritten);
  if (!read) return log.critical("Could not parse this node's own CIB again: {}", read.error().message);
  read->track_digest();
  if (read->digest() == stamp().digest) return;
  log.critical("This node's CIB {} changed when it was parsed again; using the parsed version",
               to_string(document->version()));
  ancestry = Ancestry(*read);
  replace(std::move(*read), "as it was read again");
}

std::vector<NodeId> Replica::State::joined(bool all) const {
  const StateMessage& chosen_state = states.at(source);
  std::vector<NodeId> out;
  for (const NodeLife& member : view.members) {
    const StateMessage& state = states.at(member.node);
    if (all || state.lineage == RingId{} || state.lineage != chosen_state.lineage ||
        state.stamp != chosen_state.stamp)
      out.push_back(member.node);
  }
  return out;
}

// The table belongs to the document: what its history has applied, and nothing else.
void Replica::State::take_over_table() {
  applied = states.at(source).applied;
  for (auto entry = applied.begin(); entry != applied.end();) {
    const auto later = std::next(entry);
    bool over = later != applied.end() && later->first.node == entry->first.node;
    for (const NodeLife& member : view.members)
      over = over || (member.node == entry->first.node && member.incarnation > entry->first.incarnation);
    entry = over ? applied.erase(entry) : later;
  }
}

void Replica::State::complete() {
  const auto first = std::exchange(first_choice, std::nullopt);
  if (first && chosen_mark.daemons == Daemons::kFew && chosen_mark.backed() > first->mark.backed())
    log.warning(
        "The CIB {} of {} replaces the cluster's CIB {}, which lacks changes that were made with a majority "
        "of the daemons",
        to_string(document->version()), name_of_source(), to_string(first->version));
  else if (first && document->version().epoch > first->version.epoch)
    log.warning(
        "The CIB {} of {} continues the cluster's CIB {}, so its later changes take effect, even if they "
        "were "
        "dropped and dismissed before: check the configuration",
        to_string(document->version()), name_of_source(), to_string(first->version));
  take_over_table();
  disks.clear();
  for (const auto& [node, state] : states)
    if (state.stamp == states.at(source).stamp && state.durable) disks[node].journaled = state.journaled;
  const bool outdated = is_status_outdated();
  if (outdated) erase_status();
  const std::vector<NodeId> newcomers = joined(outdated);
  lineage = view.id;
  mark = chosen_mark;
  if (mark.daemons == Daemons::kFew)
    mark.backing = furthest_backed();  // Whoever had that one has found nothing missing.
  if (has_majority) mark_majority();
  keep_mark();
  synced = true;
  digests.clear();
  remember();
  log.info("in view {}.{} all {} members have the CIB {}", view.id.sequence, raw(view.id.representative),
           view.members.size(), to_string(document->version()));
  reported = {};
  awaited = {};
  awaited.version = document->version();  // Of changes that an earlier view left open.
  awaited.version.num_updates = 0;
  collected = {};
  keeper.collect();
  disk_progressed();
  dropped.announce();
  const SyncId here = sync_id();
  if (effects.synced) effects.synced(view, newcomers);
  const auto waited = std::exchange(queue, {});
  for (const OpMessage& message : waited) on_op(message);
  if (synced && sync_id() == here) resume_pending();
}

void Replica::State::resume_pending() {
  const Sequences& done = applied[self];
  std::vector<std::uint64_t> known, unknown, late;
  for (auto& [sequence, p] : pending) {
    if (p.op.of_dc && p.view != view.id) {
      late.push_back(sequence);
    } else if (!done.contains(sequence)) {
      p.applied = false;
      send_op(sequence, p);
    } else if (!p.applied) {  // It went with the document that was taken over, well or not.
      if (p.op.section ==
          "status") {  // Written by the cluster itself, which asks for nothing that is refused.
        known.push_back(sequence);
        continue;
      }
      if (!document.is_in_effect(p.op)) unknown.push_back(sequence);
      p.applied = true;
      p.version = document->version();
      p.version.num_updates = 0;  // Status changes are not journaled.
      p.result.changed_configuration = true;
    }
  }
  for (const std::uint64_t sequence : known) {  // No disk is waited for.
    Applied made;
    made.changed_status = true;
    finish(sequence, std::move(made));
  }
  for (const std::uint64_t sequence : unknown)
    finish(sequence,
           fail(Errc::kUnavailable,
                "this node was out of the membership when the others applied the change, and the CIB does "
                "not reflect it: it was refused or overwritten; check before repeating it"));
  for (const std::uint64_t sequence : late)
    finish(sequence, fail(Errc::kUnavailable, "the membership changed after the DC requested it"));
  settle();
}

std::uint32_t Replica::State::recent_attempts() const {
  return ports.clock->now() - last_attempt < kForgotten ? attempts : 0;
}

void Replica::State::request_resync() {
  if (resync_asked >= round + 1) return;
  resync_asked = round + 1;
  const bool refuses = !synced && recent_attempts() >= kMaxRounds;
  channel.send(encode(ResyncMessage{{view.id, resync_asked}, refuses}));
}

void Replica::State::on_resync(NodeId sender, const ResyncMessage& message) {
  if (!in_view || message.sync.view != view.id || message.sync.round != round + 1) return;
  // Its sender decides, by its own clock: so all do the same.
  if (message.refuses) return on_refusal(sender);
  attempts = recent_attempts() + 1;
  last_attempt = ports.clock->now();
  log.warning("Synchronizing the CIB again in this view, attempt {}", attempts);
  begin_round(message.sync.round);
}

// The fewer go: who cannot take over what the others have, or who has what most cannot take over.
void Replica::State::on_refusal(NodeId sender) {
  refusing.insert(sender);
  const auto most = [this] { return 2 * refusing.size() > view.members.size(); };
  if (most() && states[self.node].stamp == states[source].stamp)
    return give_up("most members could not adopt this node's CIB");
  if (sender != self.node) return;
  ports.timers->after(kHearOthers, [this, watch = alive.watch(), most, here = sync_id()] {
    if (watch && here == sync_id() && !most())
      give_up(fmt::format("this node could not adopt the CIB of {}", name_of_source()));
  });
}

void Replica::State::give_up(const std::string& why) {
  log.critical("{}, in {} attempts: leaving the cluster; keep the journal and report this as a bug", why,
               kMaxRounds);
  if (effects.give_up) effects.give_up(why);
}

}  // namespace systole::cib
