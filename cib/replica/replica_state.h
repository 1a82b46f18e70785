// The inside of Replica, in four files: replica.cc applies operations, replica_disks.cc acknowledges them by
// what members say of their disks, replica_sync.cc runs the rounds in which the members of a view choose one
// document, and replica_adoption.cc changes this node's document as they decide.
#pragma once

#include <deque>

#include "base/lifetime.h"
#include "cib/merge/merge.h"
#include "cib/ops/indexed_document.h"
#include "cib/replica/belonging.h"
#include "cib/replica/channel.h"
#include "cib/replica/dropped_list.h"
#include "cib/replica/keeper.h"
#include "cib/replica/leftovers.h"
#include "cib/replica/replica.h"
#include "cib/replica/wire.h"

namespace systole::cib {

inline constexpr const char* kMarkAttribute = "update-quorum";
inline constexpr const char* kIdRecord = "cluster-id";           // Of the journal. It outlasts a downgrade.
inline constexpr const char* kAllegianceElement = "allegiance";  // A message of Effects::share.

struct Replica::State {
  State(Ports p, Logger l, NodeLife life, std::string name, Journal& j, Effects e);
  ~State();

  // An operation of this node that is not acknowledged yet.
  struct Pending {
    Op op;
    Done done;
    RingId view;           // In which it was submitted.
    bool applied = false;  // Waits for the disks of a majority to have `version`.
    Version version;
    Applied result;
  };
  // What a member said of its disk, in this view.
  struct Disk {
    std::optional<Version> journaled;
    bool failing = false;
    Version refused;
    std::string reason;
  };

  // One attempt of the view's members to come to one document.
  struct Round {
    enum class Phase : std::uint8_t {
      kNoView,
      kStating,           // Not every member's statement has been delivered.
      kAwaitingDocument,  // The decision is made. It stays so if this node cannot adopt the document.
      kSynced,
    };
    Phase phase = Phase::kNoView;
    std::uint32_t number = 0;
    std::map<NodeId, StateMessage> states = {};
    Statements statements = {};  // A member's allegiance comes before the rest of its statement.
    Decision decision = {};      // From kAwaitingDocument on.
    std::optional<Ancestry> source_ancestry = {};  // Of the chosen document, if its source has sent it.
    std::set<NodeId> refusing = {};                // Cannot adopt the chosen document, after all attempts.
  };

  // replica.cc
  Result<void> start();
  Result<void> check_invariants() const;
  void submit(Op op, Done done);
  void close_dropped(const std::vector<std::string>& ids, std::function<void(Result<void>)> done);
  void send_op(std::uint64_t sequence, const Pending& pending);
  void on_op(const OpMessage& message);
  Result<Applied> apply_here(const Op& op, const OpMessage* message = nullptr, bool of_dc = false);
  void finish(std::uint64_t sequence, Result<Applied> result);
  const Stamp& stamp();  // Of the document as it is.
  void remember();       // The digest of the current version, to be compared with others'.
  void compare(NodeId sender, const Stamp& seen);

  // replica_disks.cc
  struct Count {
    std::size_t written = 0, refused = 0;                 // Members whose disks have it, or refuse it.
    std::uint64_t votes_written = 0, votes_possible = 0;  // Possible: of those that have not refused.
    bool own = false;
    std::size_t sick = 0;  // Members whose disks refuse it, or lack it and hang.
    std::uint64_t votes_sick = 0;
    bool has_tie_breaker = false;  // Among the other members.
    std::string reasons;
  };
  Count count(const Version& version) const;
  std::uint64_t votes_of(NodeId node) const;
  std::uint64_t votes_needed() const;
  std::size_t disks_needed() const;
  bool can_do_without_sick(const Count& counted) const;
  void ask_own_disk();
  void settle();  // Acknowledges what can be, gives up what cannot.
  void on_told(NodeId sender, ByteView message);
  void on_durable(NodeId sender, const DurableMessage& message);
  void note_disk(NodeId node, const DurableMessage& said);
  bool in_reserve_for(NodeId author) const;
  Journal::Word word_for(const OpMessage& message);
  void await(NodeId author, const Version& version, bool written);
  void disk_progressed();  // On a later turn: says what is to be said, and acknowledges.
  bool awaits() const;
  void say();
  void report_later();
  void report_disk();  // To all, in order.
  void report_when_due();
  DurableMessage own_disk();

  // replica_sync.cc
  void on_view(const membership::View& v, bool majority_of_votes);
  MajorityMark known_mark() const;
  MajorityMark mark_here(bool by_agent) const;  // If this view has a majority.
  void mark_majority(bool by_agent = false) {
    mark = mark_here(by_agent);
    missed_majority = {};
  }
  void protect_agents_write();
  void keep_mark();
  void note_unsaved_majority();
  void on_transitional(const membership::View& surviving);
  bool sees_majority() const { return has_majority && daemons != Daemons::kFew; }
  void observe_support();
  void begin_round(std::uint32_t next);
  void state_allegiance();
  void on_allegiance(NodeId sender, pugi::xml_node element);
  void on_state(NodeId sender, StateMessage message);
  void on_document(NodeId sender, const DocumentMessage& message);
  void end_round();
  static constexpr std::uint32_t kMaxRounds = 5;  // One soon after the other.
  std::uint32_t recent_attempts() const;
  void on_resync(NodeId sender, const ResyncMessage& message);
  void on_refusal(NodeId sender);
  void give_up(const std::string& why);
  void request_resync();
  void complete();
  void take_over_table();
  void resume_pending();
  std::vector<NodeId> joined(bool all) const;
  bool has_chosen_document() const { return round.states.at(self.node).stamp == round.decision.stamp; }
  std::string name_of_source() const {
    const NodeId source = round.decision.source;
    return effects.name_of ? effects.name_of(source) : fmt::format("node {}", raw(source));
  }

  // replica_adoption.cc
  void start_over();
  void answer(const std::string& xml);
  bool adopt(const std::string& xml);
  void keep_superseded(const Ancestry& winner, const Version& fork);
  void set_aside(const Ancestry& winner);
  void withdraw_notice(const Version& adopted);
  void load_file();
  void erase_status();
  void reread();
  void replace(Document other, const std::string& note);
  void keep_ancestry();
  void load_ancestry(const Journal::Records& records, const std::vector<JournalEntry>& history);

  void share(const std::string& xml);
  void on_shared(NodeId sender, ByteView frame);
  void dispatch(NodeId sender, ByteView payload);

  Ports ports;
  Logger log;
  NodeLife self;
  std::string node_name;
  Effects effects;
  IndexedDocument document{Document::empty()};
  std::optional<Stamp> stamped;  // None after each change of the document.
  Keeper keeper;
  Channel channel;
  Channel shared;  // For Effects::share. Each message is one XML element.
  Journal& journal;
  Ancestry ancestry;  // Of `document`.
  DroppedList dropped;
  Site site;
  Belonging belonging;
  Leftovers leftovers;
  bool disk_was_failing = false;
  bool scan_due = false;  // Once the adopted document is on the disk.
  Lifetime alive;

  membership::View view;
  Round round;
  bool synced() const { return round.phase == Round::Phase::kSynced; }
  membership::Quorum quorum;
  bool has_majority = false, changes_count = false;
  Daemons daemons = Daemons::kUncounted;
  std::map<NodeId, unsigned> votes;  // Of all configured nodes.
  MajorityMark mark;                 // Of this life; the document's own is in cib/@update-quorum.
  // A view with a majority that an earlier life was in, and whose mark its disk refused. Zero: none, or this
  // life has been in such a view since.
  RingId missed_majority;
  RingId noted_majority;  // What the journal was last given as its unsaved majority.
  struct Choice {
    Version version;
    MajorityMark mark;
  };
  std::optional<Choice> first_choice;  // Of this view's first round, while a member may replace it.
  SyncId sync_id() const { return {view.id, round.number}; }

  bool file_was_chosen = false;    // In this view. No cib.xml is offered any more.
  std::uint32_t resync_asked = 0;  // Round last asked for in this view.
  std::uint32_t attempts = 0;      // In this view, up to `last_attempt`.
  Time last_attempt{};
  RingId lineage;               // View of the last completed agreement in this life.
  std::deque<OpMessage> queue;  // Delivered in this view before the agreement.

  std::uint64_t last_sequence = 0;
  std::map<std::uint64_t, Pending> pending;
  AppliedTable applied;
  std::map<NodeId, Disk> disks;
  SickDisks sick_disks;
  bool progress_posted = false;
  Version collected;  // The journal has been asked to tell at once of what is up to here.
  // The newest change of another node: until enough disks have it, its author waits.
  struct Awaited {
    Version version;
    NodeId by{};          // Zero: an earlier view left it open, whoever it was.
    bool untold = false;  // Beside the order; the journal has no word for it.
  } awaited;
  Timers::Id report_timer = 0;
  Time report_rings{};  // When the timer does; it may be due later meanwhile.
  std::optional<Time> report_at;
  Time report_latest{};
  Version reported;  // Up to here this node has said, in this view, that its disk has everything.
  std::map<Version, std::string> digests;  // Of the latest versions in this view.
  Journal::Records loaded_records;
};

}  // namespace systole::cib
