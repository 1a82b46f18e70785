#include "cib/replica/replica.h"

#include <algorithm>

#include "base/mutation.h"
#include "cib/document/author.h"
#include "cib/ops/admission.h"
#include "cib/ops/formats.h"
#include "cib/replica/replica_state.h"

namespace systole::cib {
namespace {

constexpr std::size_t kRememberedDigests = 512;
constexpr std::size_t kIdLength = 32;  // Of a cluster's id, in hexadecimal digits.
std::string author_of(const Op& op) { return Author{op.user, op.origin, op.client}.text(); }

}  // namespace

Replica::State::State(Ports p, Logger l, NodeLife life, std::string name, Journal& j, Effects e)
    : ports(p),
      log(std::move(l)),
      self(life),
      node_name(std::move(name)),
      effects(std::move(e)),
      keeper(
          *ports.timers, log, j, [this]() -> const Document& { return *document; },
          [this] { disk_progressed(); }, ports.clock),
      channel(*ports.timers, log, [this](Bytes m) { return effects.multicast(std::move(m)); }),
      shared(*ports.timers, log, [this](Bytes m) { return effects.share(std::move(m)); }),
      journal(j),
      dropped(*ports.timers, log, j, [this](const std::string& xml) { share(xml); }),
      belonging(*ports.timers, log, keeper, site,
                [this] { leftovers.settle(*document, belonging.identity(), !round.decision.running); }),
      leftovers(ports, log, node_name, site, [this](const Notice& notice) { dropped.notify(notice); }) {}

Replica::State::~State() {
  alive.end();
  ports.timers->cancel(report_timer);
  auto left = std::move(pending);
  for (auto& [sequence, p] : left)
    p.done(fail(Errc::kUnavailable,
                "this node is leaving the cluster before the change was acknowledged: it may have been "
                "applied; check on another node"));
}

Result<void> Replica::State::start() {
  auto loaded = keeper.load(&loaded_records, &missed_majority);
  if (!loaded) return fail(std::move(loaded.error()));
  noted_majority = missed_majority;
  std::string last_set_aside;
  const auto stored = ClusterIdentity::take_from(*loaded, &last_set_aside);
  loaded->track_digest();
  document = IndexedDocument(std::move(*loaded));
  stamped.reset();
  const auto history = journal.history(Ancestry::kLength).value_or(std::vector<JournalEntry>{});
  load_ancestry(loaded_records, history);
  dropped.start(loaded_records, history);
  const std::string unique = fmt::format("{} {} {} {}", site.label.name, node_name, raw(self.incarnation),
                                         ports.clock->wall().time_since_epoch().count());
  // After a downgrade the cluster gets its former id again, so that nodes which were off still have the same.
  const std::string& former_id = loaded_records[kIdRecord];
  const bool was_downgraded = !stored && !former_id.empty() && ClusterIdentity::infer(*document).counts;
  belonging.start(stored, *document,
                  was_downgraded ? former_id : ExportRecord::digest_of(unique).substr(0, kIdLength));
  belonging.note_set_aside(std::move(last_set_aside));
  // Release 0.3.0 leaves the record as it is while it exports, so the record is valid only with an identity.
  leftovers.examine(stored ? ExportRecord::parse(loaded_records[ExportRecord::kKey]) : ExportRecord{},
                    *document);
  if (leftovers.export_state() == ExportState::kGone) {
    const ClusterLabel &was = stored.value().label, &is = site.label;
    if (was.name != is.name || (!is.uuid.empty() && was.uuid != is.uuid)) start_over();
  }
  return {};
}

Result<void> Replica::State::check_invariants() const {
  using enum Round::Phase;
  const auto broken = [](const char* what) { return fail(Errc::kCorrupt, "{}", what); };
  const bool decided = round.phase == kAwaitingDocument || round.phase == kSynced;
  if ((round.phase == kNoView) != view.members.empty())
    return broken("a round runs without a view, or none in one");
  if (round.phase != kNoView && decided != (round.states.size() == view.members.size()))
    return broken("the merge is not decided exactly when all members have stated their CIBs");
  if (synced() && round.decision.next != Decision::Next::kAgree)
    return broken("the members are synced although the merge has asked for another round");
  if (synced() && !queue.empty()) return broken("operations wait although the members are synced");
  if (synced() && lineage != view.id) return broken("the synced CIB was not agreed on in this view");
  if (synced() && sees_majority() && !belonging.running() && resync_asked <= round.number)
    return broken("a synced majority does not count as a running cluster");
  if (belonging.running() && leftovers.offer() && synced())
    return broken("a running cluster may still load cib.xml");
  return {};
}

void Replica::State::submit(Op op, Done done) {
  auto resolved = with_formats_resolved(*document, std::move(op));
  if (!resolved) return done(fail(std::move(resolved.error())));
  op = std::move(*resolved);
  if (auto ok = admit(*document, op); !ok) return done(fail(std::move(ok.error())));
  if (op.kind == Op::Kind::kQuery) return done(document.apply(op));
  if (pending.size() >= kMaxPending)
    return done(fail(Errc::kUnavailable, "{} CIB changes are already pending on {}: try again later",
                     pending.size(), node_name));
  if (op.xml.size() > kMaxDocument)
    return done(fail(Errc::kInvalidArgument, "a change of {} bytes is refused: the limit is {} MiB",
                     op.xml.size(), kMaxDocument >> 20));
  op.keep_status = true;
  if (op.when == WallTime{}) op.when = ports.clock->wall();
  if (op.origin.empty()) op.origin = node_name;
  const std::uint64_t sequence = ++last_sequence;
  const auto at =
      pending.emplace(sequence, Pending{std::move(op), std::move(done), view.id, false, {}, {}}).first;
  if (synced()) send_op(sequence, at->second);
}

// An absent node may still have a dismissed change, which would take effect if its CIB continued this one. So
// this CIB gets a version that the other does not have.
void Replica::State::close_dropped(const std::vector<std::string>& ids,
                                   std::function<void(Result<void>)> done) {
  const std::size_t listed = dropped.changes().size();
  dropped.close(ids, std::move(done));
  if (dropped.changes().size() == listed || view.members.size() >= votes.size()) return;
  Op op;
  op.kind = Op::Kind::kBump;
  op.user = "hacluster";
  op.client = "crmd-dismissal";
  submit(std::move(op), [log = log](const Result<Applied>& bumped) {
    if (!bumped)
      log.warning("A dismissed change may come back with an absent node: {}", bumped.error().message);
  });
}

void Replica::State::send_op(std::uint64_t sequence, const Pending& p) {
  channel.send(encode(OpMessage{self, sequence, sync_id(), stamp(), p.op}));
}

void Replica::State::on_op(const OpMessage& message) {
  if (!synced()) return queue.push_back(message);
  if (message.sync == sync_id()) compare(message.from.node, message.seen);
  if (applied[message.from].contains(message.sequence)) return;  // Sent again after a view change.
  applied[message.from].insert(message.sequence);
  const auto mine = message.from == self ? pending.find(message.sequence) : pending.end();
  const bool of_dc = mine != pending.end() && mine->second.op.of_dc;
  Result<Applied> result = apply_here(message.op, &message, of_dc);
  // A change that finds all as it asks for rests on an earlier one, which may not be on the disks yet: it
  // waits too.
  const Version now = document->version(), configuration{now.admin_epoch, now.epoch, 0};
  const bool rests_on_earlier = result && !result->changed_configuration && !result->changed_status &&
                                message.op.kind != Op::Kind::kQuery && message.op.section != "status" &&
                                configuration > Version{};
  if (message.from != self && result && (result->changed_configuration || rests_on_earlier))
    await(message.from.node, configuration, result->changed_configuration);
  if (mine == pending.end()) return;
  const bool waits = result && (result->changed_configuration || (rests_on_earlier && !of_dc));
  if (!waits || mutation("ack-before-disk")) return finish(message.sequence, std::move(result));
  mine->second.applied = true;
  mine->second.version = configuration;
  mine->second.result = std::move(*result);
  settle();
}

Result<Applied> Replica::State::apply_here(const Op& op, const OpMessage* message, bool of_dc) {
  const Version before = document->version();
  Op op_here = op;
  // Only a lone member has changes_count, so no other needs to know whose the change is.
  const bool counts = has_majority || (changes_count && !of_dc);
  op_here.quorum_view = counts ? fmt::format("{}.{}", view.id.sequence, raw(view.id.representative)) : "";
  const bool by_agent = (daemons == Daemons::kFew || mark.daemons == Daemons::kFew) &&
                        !Author::parse(author_of(op)).agent.empty();
  op_here.quorum_backing = counts ? mark_here(by_agent).backing_text() : "";
  Result<Applied> result = document.apply(op_here);
  stamped.reset();
  if (!result) {
    log.info("a change by {} is refused: {}", author_of(op), result.error().message);
    return result;
  }
  if (!result->changed_configuration && !result->changed_status) {
    if (by_agent && op.kind != Op::Kind::kQuery && op.section != "status") protect_agents_write();
    return result;
  }
  remember();
  if (result->changed_configuration && counts) mark_majority(by_agent);
  if (result->changed_configuration) {
    belonging.note_change(op);
    keeper.changed(op_here, *result, author_of(op),
                   message == nullptr ? Journal::Word{} : word_for(*message));
    ancestry.add(*document, op.origin);
    if (belonging.identity().counts) dropped.end_notices(Notice::Kind::kJournalLost);
    if (by_agent) protect_agents_write();
    report_later();
  }
  Change change;
  change.op = &op;
  change.configuration = result->changed_configuration;
  change.status = result->changed_status;
  change.before = before;
  change.after = document->version();
  change.patch = result->patch;
  if (effects.changed) effects.changed(change);
  return result;
}

void Replica::State::finish(std::uint64_t sequence, Result<Applied> result) {
  auto node = pending.extract(sequence);
  if (!node.empty() && !mutation("answer-forgotten")) node.mapped().done(std::move(result));
}

const Stamp& Replica::State::stamp() {
  if (!stamped) stamped = {document->version(), document->digest()};
  return *stamped;
}

void Replica::State::remember() {
  digests[document->version()] = stamp().digest;
  if (digests.size() > kRememberedDigests) digests.erase(digests.begin());
}

void Replica::State::compare(NodeId sender, const Stamp& seen) {
  if (resync_asked > round.number || recent_attempts() >= kMaxRounds) return;  // Said already.
  const auto mine = digests.find(seen.version);
  if (mine == digests.end() || mine->second == seen.digest) return;
  log.critical(
      "This node's CIB {} differs from node {}'s: the replicas have diverged, and the majority's CIB is "
      "adopted; keep both journals and report this as a bug",
      to_string(seen.version), raw(sender));
  request_resync();
}

void Replica::State::dispatch(NodeId sender, ByteView payload) {
  auto message = decode(payload);
  if (!message) return log.error("from node {}: {}", raw(sender), message.error().message);
  if (auto* op = std::get_if<OpMessage>(&*message)) {
    if (op->from.node == sender) return on_op(*op);
    log.error("Dropping an operation that node {} sent in the name of node {}", raw(sender),
              raw(op->from.node));
  } else if (auto* state = std::get_if<StateMessage>(&*message)) {
    on_state(sender, std::move(*state));
  } else if (auto* whole = std::get_if<DocumentMessage>(&*message)) {
    on_document(sender, *whole);
  } else if (auto* durable = std::get_if<DurableMessage>(&*message)) {
    on_durable(sender, *durable);
  } else if (auto* resync = std::get_if<ResyncMessage>(&*message)) {
    on_resync(sender, *resync);
  }
}

void Replica::State::share(const std::string& xml) {
  if (effects.share && view.members.size() > 1) shared.send(Bytes(xml.begin(), xml.end()));
}

void Replica::State::on_shared(NodeId sender, ByteView frame) {
  const auto payload = shared.receive(sender, frame);
  if (!payload) return;
  const auto message = parse_xml(as_text(*payload), kMaxWritten);
  if (!message)
    return log.error("Invalid history message from node {}: {}", raw(sender), message.error().message);
  const pugi::xml_node element = message->document_element();
  if (std::string_view(element.name()) == kAllegianceElement) return on_allegiance(sender, element);
  if (sender == self.node) return;
  if (auto received = Ancestry::from_xml(element)) {
    if (round.phase == Round::Phase::kAwaitingDocument && sender == round.decision.source)
      round.source_ancestry = std::move(received);
  } else {
    dropped.receive(element);
  }
}

Replica::Replica(Ports ports, Logger log, NodeLife self, std::string node_name, Journal& journal,
                 Effects effects)
    : state_(std::make_unique<State>(ports, std::move(log), self, std::move(node_name), journal,
                                     std::move(effects))) {}
Replica::~Replica() = default;

Result<void> Replica::start() { return state_->start(); }

void Replica::set_site(Site site) {
  state_->site = std::move(site);
  state_->observe_support();
}

std::string Replica::loaded_record(const std::string& key) const {
  const auto found = state_->loaded_records.find(key);
  return found == state_->loaded_records.end() ? std::string() : found->second;
}

void Replica::on_view(const membership::View& view, bool majority) { state_->on_view(view, majority); }
void Replica::set_votes(std::map<NodeId, unsigned> votes) { state_->votes = std::move(votes); }
void Replica::on_quorum(bool majority) {
  state_->has_majority = majority;
  if (majority && state_->synced()) {
    state_->mark_majority();
    state_->keep_mark();
  }
  state_->observe_support();
}
void Replica::set_changes_count(bool count) { state_->changes_count = count; }
void Replica::set_daemons(Daemons daemons) { state_->daemons = daemons; }
void Replica::set_quorum(const membership::Quorum& quorum) { state_->quorum = quorum; }
void Replica::set_sick_disks(SickDisks sick) {
  if (sick == state_->sick_disks) return;
  state_->sick_disks = std::move(sick);
  if (!state_->pending.empty()) state_->disk_progressed();
}
std::optional<std::string> Replica::disk_error() const {
  return state_->keeper.failing() ? std::optional(state_->keeper.reason()) : std::nullopt;
}
void Replica::on_transitional(const membership::View& surviving) { state_->on_transitional(surviving); }
void Replica::on_message(NodeId sender, ByteView message) {
  if (const auto payload = state_->channel.receive(sender, message)) state_->dispatch(sender, *payload);
}
void Replica::submit(Op op, Done done) { state_->submit(std::move(op), std::move(done)); }
Result<Applied> Replica::apply_local(const Op& op) { return state_->apply_here(op); }
void Replica::on_told(NodeId sender, ByteView message) { state_->on_told(sender, message); }
void Replica::on_shared(NodeId sender, ByteView message) { state_->on_shared(sender, message); }
std::vector<DroppedChange> Replica::dropped_changes() const { return state_->dropped.changes(); }
void Replica::close_dropped(const std::vector<std::string>& ids, std::function<void(Result<void>)> done) {
  state_->close_dropped(ids, std::move(done));
}
std::vector<Notice> Replica::notices() const { return state_->dropped.notices(); }
ExportState Replica::export_state() const { return state_->leftovers.export_state(); }
const ExportRecord& Replica::export_record() const { return state_->leftovers.export_record(); }
bool Replica::awaits_export() const { return state_->leftovers.offer().has_value(); }
void Replica::set_aside_export(const Document& file) {
  state_->leftovers.set_aside(Notice::Kind::kFileNotLoaded, file, {}, false);
}
const ClusterIdentity& Replica::identity() const { return state_->belonging.identity(); }
const std::string& Replica::last_set_aside() const { return state_->belonging.last_set_aside(); }
bool Replica::is_journaled() const { return state_->keeper.journaled().has_value(); }
Result<void> Replica::check_invariants() const { return state_->check_invariants(); }
bool Replica::synced() const { return state_->synced(); }
const Document& Replica::document() const { return *state_->document; }
Version Replica::version() const { return state_->document->version(); }
RingId Replica::last_majority() const { return state_->known_mark().view; }

}  // namespace systole::cib
