// The merge of CIBs. decide() is a function of the members' statements alone, so all members reach the same
// decision. Pure. docs/design/replication.md gives the reasons for its rules:
//
// 1. Choose a cluster (clusters.h). This needs a statement of allegiance from every member.
// 2. Choose the best CIB of that cluster: the highest admin_epoch; then the one that went furthest with a
//    majority; then the highest version; then the one that most members have; then the greater digest.
// 3. In a view's first round, name the members that may have changes which the chosen CIB must not lose. Only
//    their ancestries can tell, so each answers with answer_choice(), and a second round follows.
// 4. When the whole cluster starts, name the member whose replaced cib.xml is loaded. Another round follows.
#pragma once

#include "cib/merge/ancestry.h"
#include "cib/merge/statement.h"

namespace systole::cib {

struct MergeRules {
  bool first_round = true;
};

struct Decision {
  enum class Standing : std::uint8_t {
    kOwn,      // Its CIB is this cluster's or blank. Changes that the chosen CIB lacks are listed as dropped.
    kForeign,  // Its configuration is set aside.
    kRival,    // Likewise, but a person must confirm that.
  };
  struct Member {
    Standing standing = Standing::kOwn;
    bool may_continue = false;  // A majority has seen a later configuration of it than the chosen one.
    bool may_overrule = false;  // It was the last to be with enough daemons, and the chosen CIB was not.
    bool may_outrank = false;   // It has the better CIB, and may be this cluster's despite its id or name.
    bool answers() const { return may_continue || may_overrule || may_outrank; }
    bool operator==(const Member&) const = default;
  };
  enum class Next : std::uint8_t {
    kAgree,     // All take the chosen CIB, and are synced.
    kAnswer,    // Nobody takes it yet: members answer it, and another round follows.
    kLoadFile,  // All take it, `file_holder` loads its cib.xml over it, and another round follows.
  };

  NodeId source{};  // The lowest member that has the chosen CIB.
  Stamp stamp;
  bool unanimous = false;        // All members have it already.
  MajorityMark mark;             // The furthest of those that have it.
  MajorityMark::Place backing;   // The furthest place at which any of the cluster was with enough daemons.
  bool status_outdated = false;  // A member was in a later view with a majority than the chosen CIB.
  std::optional<ClusterIdentity> identity;  // None if no holder of the chosen CIB has an allegiance.
  bool running = false;                     // Whether that cluster was running before this view.
  bool is_assumed_renamed = false;          // As in StatedCluster. A person must confirm that.
  std::map<NodeId, Member> members;
  Next next = Next::kAgree;
  NodeId file_holder{};
  bool operator==(const Decision&) const = default;
};

// `statements` has one for each member of the view.
Decision decide(const Statements& statements, MergeRules rules);

// What a member does about the chosen CIB before the second round.
struct ChoiceAnswer {
  enum class Kind : std::uint8_t {
    kNone,
    kOutranks,   // It joins the chosen cluster with its CIB as it is.
    kContinues,  // It joins with its own configuration, the chosen status and `mark`,
    kOverrules,  // and likewise if the chosen CIB lacks its changes after `fork`.
  };
  Kind kind = Kind::kNone;
  MajorityMark mark = {};
  Version fork = {};
};
ChoiceAnswer answer_choice(const Decision& decision, NodeId member, const Statement& own,
                           const Ancestry& own_ancestry, const Document& chosen,
                           const Ancestry& chosen_ancestry);

// Whether a member that takes the chosen CIB had another cluster's. Where its CIB has no id, the ancestries
// can correct its standing.
bool is_foreign_to(const Decision& decision, NodeId member, const Statement& own,
                   const Ancestry& own_ancestry, const Ancestry& chosen_ancestry);

}  // namespace systole::cib
