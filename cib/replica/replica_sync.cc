// The rounds in which the members of a view come to one document. Each member states what it has, and all
// reach the same decision (cib/merge/merge.h). The chosen document is sent if somebody needs it. The place of
// the last statement or of that document in the total order is where the view is synced.
#include <algorithm>

#include "cib/replica/replica_state.h"

namespace systole::cib {

namespace {
constexpr Duration kForgotten = std::chrono::minutes(1);  // After the last attempt.
constexpr Duration kHearOthers = Seconds(1);

std::string round_name(const SyncId& id) {
  return fmt::format("{}.{}.{}", id.view.sequence, raw(id.view.representative), id.round);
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

// Less than most of the view's members do not speak for its majority any more, whatever they still make of
// it: another part of the view may make something else.
void Replica::State::on_transitional(const membership::View& surviving) {
  if (2 * surviving.members.size() <= view.members.size()) has_majority = false;
}

void Replica::State::on_view(const membership::View& v, bool majority_of_votes) {
  view = v;
  has_majority = majority_of_votes;
  changes_count = file_was_chosen = false;
  queue.clear();  // The senders send them again.
  channel.new_view();
  shared.new_view();
  resync_asked = attempts = 0;
  first_choice.reset();
  begin_round(0);
}

void Replica::State::observe_support() {
  using enum Belonging::Support;
  if (!synced()) return;
  // A quorum device's vote can come after the merge, which then has loaded no cib.xml for lack of a majority.
  const auto& own = round.statements.at(self.node).allegiance;
  const auto has_file = [](const auto& each) {
    return each.second.allegiance && each.second.allegiance->file;
  };
  if (sees_majority() && !belonging.running() && own && !own->sees_majority &&
      std::ranges::any_of(round.statements, has_file))
    return request_resync();
  belonging.on_support(sees_majority() ? kMajority : quorum.quorate ? kQuorum : kNone);
}

void Replica::State::begin_round(std::uint32_t next) {
  round = {.phase = Round::Phase::kStating, .number = next};
  if (next > 0) reread();
  state_allegiance();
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

void Replica::State::state_allegiance() {
  Allegiance own = belonging.state(*document);
  own.sees_majority = sees_majority();
  own.lists_members = std::ranges::all_of(view.members, [this](const NodeLife& member) {
    const std::string id = std::to_string(raw(member.node));
    return !document->section("nodes").find_child_by_attribute("node", "id", id.c_str()).empty();
  });
  if (!file_was_chosen) own.file = leftovers.offer();
  if (view.members.size() == 1) round.statements[self.node].allegiance = own;
  pugi::xml_document xml;
  pugi::xml_node element = xml.append_child(kAllegianceElement);
  element.append_attribute("round") = round_name(sync_id()).c_str();
  own.write_to(element);
  share(to_xml(element));
}

void Replica::State::on_allegiance(NodeId sender, pugi::xml_node element) {
  if (round.phase == Round::Phase::kStating && element.attribute("round").value() == round_name(sync_id()))
    round.statements[sender].allegiance = Allegiance::from_xml(element);
}

void Replica::State::on_state(NodeId sender, StateMessage message) {
  if (round.phase != Round::Phase::kStating || message.sync != sync_id()) return;
  Statement& statement = round.statements[sender];
  statement.stamp = message.stamp;
  statement.mark = message.majority;
  statement.missed_majority = message.missed_majority;
  round.states[sender] = std::move(message);
  for (const NodeLife& member : view.members)
    if (!round.states.contains(member.node)) return;
  round.decision = decide(round.statements, {.first_round = round.number == 0});
  round.phase = Round::Phase::kAwaitingDocument;
  if (round.decision.unanimous) return end_round();
  log.info("Choosing the CIB {} of {} among {} members", to_string(round.decision.stamp.version),
           name_of_source(), round.states.size());
  if (round.decision.source != self.node) return;
  share(ancestry.to_xml());
  channel.send(encode(DocumentMessage{sync_id(), document->serialize()}));
}

void Replica::State::on_document(NodeId sender, const DocumentMessage& message) {
  const Decision& decision = round.decision;
  if (round.phase != Round::Phase::kAwaitingDocument || message.sync != sync_id() ||
      sender != decision.source)
    return;
  if (decision.next == Decision::Next::kAnswer) {
    first_choice = {decision.stamp.version, decision.mark};
    if (decision.members.at(self.node).answers()) answer(message.xml);
    return begin_round(round.number + 1);
  }
  if (!has_chosen_document() && !adopt(message.xml)) return request_resync();
  end_round();
}

// This node has the chosen document.
void Replica::State::end_round() {
  const Decision& decision = round.decision;
  if (decision.is_assumed_renamed && decision.source == self.node &&
      std::ranges::count(dropped.notices(), Notice::Kind::kTakenAsRenamed, &Notice::kind) == 0)
    leftovers.doubt_renaming(*document, belonging.identity().label.name);
  belonging.join(decision.identity.value_or(belonging.identity()),
                 decision.running || (!decision.identity && belonging.running()));
  take_over_table();
  mark = decision.mark;
  if (decision.next == Decision::Next::kAgree) return complete();
  lineage = {};
  file_was_chosen = true;
  if (decision.file_holder == self.node)
    load_file();
  else if (leftovers.offer() == round.statements.at(decision.file_holder).allegiance.value().file)
    leftovers.withdraw_offer();
  begin_round(round.number + 1);
}

std::vector<NodeId> Replica::State::joined(bool all) const {
  const StateMessage& chosen_state = round.states.at(round.decision.source);
  std::vector<NodeId> out;
  for (const NodeLife& member : view.members) {
    const StateMessage& state = round.states.at(member.node);
    if (all || state.lineage == RingId{} || state.lineage != chosen_state.lineage ||
        state.stamp != chosen_state.stamp)
      out.push_back(member.node);
  }
  return out;
}

// The table belongs to the document: what its history has applied, and nothing else.
void Replica::State::take_over_table() {
  applied = round.states.at(round.decision.source).applied;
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
  if (first && round.decision.mark.daemons == Daemons::kFew &&
      round.decision.mark.backed() > first->mark.backed())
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
  disks.clear();
  for (const auto& [node, state] : round.states)
    if (state.stamp == round.decision.stamp && state.durable) disks[node].journaled = state.journaled;
  const bool outdated = round.decision.status_outdated;
  if (outdated) erase_status();
  const std::vector<NodeId> newcomers = joined(outdated);
  lineage = view.id;
  if (mark.daemons == Daemons::kFew)
    mark.backing = round.decision.backing;  // Whoever had that one has found nothing missing.
  if (has_majority) mark_majority();
  keep_mark();
  round.phase = Round::Phase::kSynced;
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
  observe_support();
  if (const std::string& id = belonging.identity().id; !id.empty() && loaded_records[kIdRecord] != id)
    journal.store({{kIdRecord, loaded_records[kIdRecord] = id}}, [](const Result<void>&) {});  // Only a hint.
  if (belonging.identity().counts) dropped.end_notices(Notice::Kind::kJournalLost);
  const SyncId here = sync_id();
  if (effects.synced) effects.synced(view, newcomers);
  const auto waited = std::exchange(queue, {});
  for (const OpMessage& message : waited) on_op(message);
  if (synced() && sync_id() == here) resume_pending();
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
  if (resync_asked >= round.number + 1) return;
  resync_asked = round.number + 1;
  const bool refuses = !synced() && recent_attempts() >= kMaxRounds;
  channel.send(encode(ResyncMessage{{view.id, resync_asked}, refuses}));
}

void Replica::State::on_resync(NodeId sender, const ResyncMessage& message) {
  if (round.phase == Round::Phase::kNoView || message.sync.view != view.id ||
      message.sync.round != round.number + 1)
    return;
  // Its sender decides, by its own clock: so all do the same.
  if (message.refuses) return on_refusal(sender);
  attempts = recent_attempts() + 1;
  last_attempt = ports.clock->now();
  log.warning("Synchronizing the CIB again in this view, attempt {}", attempts);
  begin_round(message.sync.round);
}

// The fewer go: who cannot take over what the others have, or who has what most cannot take over.
void Replica::State::on_refusal(NodeId sender) {
  round.refusing.insert(sender);
  const auto most = [this] { return 2 * round.refusing.size() > view.members.size(); };
  if (most() && round.phase != Round::Phase::kStating && has_chosen_document())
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
