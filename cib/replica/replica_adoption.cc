// What a merge does to this node's document: answering the choice, adopting the chosen document, keeping the
// one that lost, and loading cib.xml.
#include <algorithm>

#include "cib/journal/notes.h"
#include "cib/ops/admission.h"
#include "cib/ops/formats.h"
#include "cib/replica/replica_state.h"

namespace systole::cib {
namespace {

constexpr const char* kAncestryRecord = "ancestry";

}  // namespace

// Before the first view, so nobody is told of the change.
void Replica::State::start_over() {
  dropped.forget_all();
  if (belonging.identity().counts)
    belonging.note_set_aside(
        leftovers.set_aside(Notice::Kind::kNewCluster, *document, belonging.identity().label.name, false).id);
  belonging.start_over();
  Document blank = Document::empty();
  blank.track_digest();
  ancestry = Ancestry(blank);
  document = IndexedDocument(std::move(blank));
  stamped.reset();
  missed_majority = {};
  keeper.replaced("started over as a new cluster");
}

// If this node's configuration takes effect, the status stays that of the later majority, which knows what
// has happened to nodes and resources since.
void Replica::State::answer(const std::string& xml) {
  const auto chosen = Document::parse(xml, kMaxWritten);
  if (!chosen) return;
  const Decision& decision = round.decision;
  const bool described = round.source_ancestry && round.source_ancestry->ends_at(*chosen);
  const ChoiceAnswer given = answer_choice(decision, self.node, round.statements.at(self.node), ancestry,
                                           *chosen, described ? *round.source_ancestry : Ancestry(*chosen));
  if (given.kind == ChoiceAnswer::Kind::kNone) return;
  if (decision.identity && decision.identity->counts) belonging.join(*decision.identity, decision.running);
  if (given.kind == ChoiceAnswer::Kind::kOutranks) return;
  if (given.kind == ChoiceAnswer::Kind::kOverrules)
    log.notice(
        "The CIB {} of {} lacks changes after {} that a majority of the daemons has made, so this node's CIB "
        "{} takes effect",
        to_string(chosen->version()), name_of_source(), to_string(given.fork), to_string(ancestry.head()));
  else
    log.notice("This node's CIB {} continues the CIB {} of {}, so its later changes take effect",
               to_string(ancestry.head()), to_string(chosen->version()), name_of_source());
  mark = given.mark;
  lineage = {};
  for (const auto& [life, theirs] : round.states.at(decision.source).applied) applied[life].add(theirs);
  Document joined = with_status_of(*document, *chosen);
  joined.root().remove_attribute(kMarkAttribute);
  joined.root().append_attribute(kMarkAttribute) = mark.text().c_str();
  joined.track_digest();
  replace(std::move(joined), kMajorityNote);
  keep_mark();
}

bool Replica::State::adopt(const std::string& xml) {
  const Decision& decision = round.decision;
  auto parsed = Document::parse(xml, kMaxWritten);
  if (!parsed) {
    log.critical("the CIB from {} cannot be read: {}", name_of_source(), parsed.error().message);
    return false;
  }
  parsed->track_digest();
  if (Stamp{parsed->version(), parsed->digest()} != decision.stamp) {
    log.critical("the CIB {} from {} does not match the announced one", to_string(parsed->version()),
                 name_of_source());
    return false;
  }
  const Version mine = ancestry.head();
  const bool described = round.source_ancestry && round.source_ancestry->ends_at(*parsed);
  Ancestry winner = described ? std::move(*round.source_ancestry) : Ancestry(*parsed);
  const bool other_configuration = parsed->configuration_digest() != document->configuration_digest();
  const bool was_behind = !other_configuration || winner.passes_through(*document);
  const bool is_foreign =
      is_foreign_to(decision, self.node, round.statements.at(self.node), ancestry, winner);
  const Version fork = is_foreign && !was_behind
                           ? Version{}
                           : ancestry.fork_from(winner, {mine.admin_epoch, known_mark().backed().epoch, 0});
  if (is_foreign) missed_majority = {};
  if (is_foreign && !was_behind)
    set_aside(winner);
  else if (other_configuration)
    keep_superseded(winner, fork);
  if (belonging.former() && belonging.former() == decision.identity) withdraw_notice(winner.head());
  const bool only_status = !other_configuration && winner.head() == mine;
  const std::string note =
      only_status ? kMajorityNote
                  : adopted_note(name_of_source(), Ancestry::gap_after(fork, winner, name_of_source()));
  if (described || !only_status) ancestry = std::move(winner);
  if (!only_status) keep_ancestry();
  // Without the source's allegiance, only the ancestry can show that its CIB is still this cluster's.
  const bool keeps_identity = was_behind && belonging.identity().counts;
  belonging.join(
      decision.identity.value_or(keeps_identity ? belonging.identity() : ClusterIdentity::infer(*parsed)),
      decision.running);
  replace(std::move(*parsed), note);
  for (auto& [sequence, p] : pending) p.applied = false;
  return true;
}

void Replica::State::set_aside(const Ancestry& winner) {
  dropped.forget_all();
  const Notice notice =
      leftovers.set_aside(Notice::Kind::kOtherCluster, *document, belonging.identity().label.name,
                          round.decision.members.at(self.node).standing != Decision::Standing::kForeign);
  keeper.keep_loser(set_aside_note(winner.head(), name_of_source()));
  belonging.note_set_aside(notice.id);  // Not earlier, because a crash can leave the loser as the newest CIB.
}

// The cluster whose configuration this node had set aside has won after all.
void Replica::State::withdraw_notice(const Version& adopted) {
  for (const Notice& notice : dropped.notices())
    if (notice.kind == Notice::Kind::kOtherCluster && notice.node == node_name && notice.version <= adopted)
      dropped.close({notice.id}, [](const Result<void>&) {});  // The keeper reports a disk that fails.
}

// If the file is refused, it stays on offer, and is set aside with a notice when the cluster runs.
void Replica::State::load_file() {
  const bool was_configured = belonging.identity().counts;
  const bool is_on_all = std::ranges::all_of(round.statements, [offer = leftovers.offer()](const auto& each) {
    return each.second.allegiance.value().file == offer;
  });
  // The file's version cannot show this, because an edit may have raised it by any amount.
  if (was_configured && !is_on_all && leftovers.is_overtaken(*document))
    return log.warning("{} is not loaded, because the configuration has changed since this node was stopped",
                       site.export_path);
  const Document former = document->clone();
  const auto loaded =
      with_formats_resolved(*document, leftovers.loading(*document)).and_then([this](const Op& op) {
        return admit(*document, op).and_then([&] { return apply_here(op); });
      });
  if (!loaded) return log.error("Could not load {}: {}", site.export_path, loaded.error().message);
  leftovers.withdraw_offer();
  if (!loaded->changed_configuration) return;
  log.warning("Loaded {} as configuration {}. The former configuration {} stays in the history",
              site.export_path, to_string(document->version()), to_string(former.version()));
  if (was_configured && !have_same_configuration(former, *document)) leftovers.note_load(former);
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

}  // namespace systole::cib
