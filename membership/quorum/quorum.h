// Quorum: votequorum(5)'s judgement as a function of the view, with the little state that it has: expected
// votes, whether all nodes have been seen, which half wins a split. Pure: views, facts and votes in,
// judgements out. All members of a view that feed it the same in the same order judge alike.
//
// Stricter than votequorum where nodes that were lost could else come back on the wrong side:
//   - what follows the nodes that are there (last_man_standing's recalculation, the tie breaker, leavers of
//     allow_downscale) is elected: electorate.h. The votes of nodes that were lost before do not count
//     (dynamic voting; Jajodia, Mutchler, ACM TODS 15(2), 1990) until they are elected again.
//   - nodes that leave are discounted by a majority of those that were there before.
//   - nodes that merely start together win no tie, only those that know a quorate view of their life or of a
//     member's.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "membership/config/config.h"
#include "membership/facts.h"
#include "membership/membership.h"
#include "membership/quorum/counted_device.h"
#include "membership/quorum/quorum_memory.h"

namespace systole::membership {

// Whether an administrator may set this: kInvalidArgument for 0, and when the votes present would be fewer
// than the quorum then needed.
Result<void> may_set_expected_votes(const Quorum& now, unsigned votes);

// What a view should elect, and how long it waits before.
struct Election {
  Electorate next;
  Duration after{};
};

class QuorumJudge {
 public:
  // Without `counted`, the device of `config` counts.
  explicit QuorumJudge(const ClusterConfig& config, const QuorumMemory& memory = {},
                       const std::optional<CountedDevice>& counted = {}, VoterMemory voters = {});

  // From now on; again() has the effect. What was learned of quorum, or set at run time, stays: expected
  // votes change by those that are added or removed.
  void set_config(const ClusterConfig& config);
  // After set_config(), if all members have reloaded that file. again() has the effect.
  void note_reload() { voters_.note_reload(quorate_); }
  // set_config() does not change which quorum device counts; this does. again() has the effect.
  void count_by(const CountedDevice& device);
  const CountedDevice& counted_device() const { return counted_; }
  bool device_agreed() const { return counted_ == device_of(file_); }  // It is the configured one.
  // A new view; the quorum device's votes for the last one are void.
  Quorum judge(const View& view, const ViewFacts& facts);
  // Again for the view judged last.
  Quorum again();

  Result<void> set_expected_votes(unsigned votes);
  // wait_for_all is content with the nodes that are here, where they have the votes; false: they have not,
  // and it waits on. again() has the effect.
  bool cancel_wait_for_all();
  // What `member` heard from the quorum device about the view judged last. again() has the effect.
  void set_device_vote(NodeId member, const QuorumDeviceVote& vote) { device_[member] = vote; }
  // The device votes for the view judged last, as `self` hears; the others are yet to be told. Should the
  // view break up before, this node knows all the same that no other had the vote. True: facts() are new.
  bool voted_for(NodeId self, const QuorumDeviceVote& vote);
  // The device does not vote for the view judged last, whoever heard otherwise before. again() has the
  // effect.
  void forget_device_votes() {
    for (const NodeLife& life : view_.members) device_[life.node] = {};
  }
  // Whether the members of the view judged last are still in it is not known: so long the device's vote does
  // not count. again() has the effect.
  void doubt_device(bool doubt) { doubted_ = doubt; }
  bool doubts_device() const { return doubted_; }
  const std::map<NodeId, QuorumDeviceVote>& device() const { return device_; }
  // A member has heard that the device votes, or all have heard something.
  bool device_has_spoken() const;

  // While votes are added or removed nobody wins a tie: halves of other totals need not share a node. Members
  // elect a view without a tie breaker; again() has the effect.
  void rest_ties(bool rest) { ties_rest_ = rest; }
  // That is on enough disks, so no other view wins one either.
  bool ties_rest() const {
    return electorates_.proposed.empty() && electorates_.seated.tie_breaker == NodeId{};
  }

  // Nothing while there is nothing to elect, or an election is under way.
  std::optional<Election> election() const;
  // Of this view, in its order; again() has the effect. False: it is not the next one here.
  bool propose(const Electorate& next);
  // `member` has the view's proposal `round` on disk. True: enough have, so it is seated; again() has the
  // effect.
  bool accept(NodeId member, std::uint32_t round);

  QuorumFacts facts() const;    // For the next view.
  QuorumMemory memory() const;  // For the next life.
  const std::optional<Voters>& voters() const { return voters_.record(); }  // Likewise.
  // The remembered nodes for want of which the view has no quorum.
  const std::vector<std::string>& missed_voters() const { return missed_voters_; }
  const View& view() const { return view_; }
  bool quorate() const { return quorate_; }
  // All votes that are expected are here: the absent nodes have none that count.
  bool misses_nobody() const { return all_here_; }
  // This node's nodelist and the device have so many votes; and that by which the view counts.
  unsigned own_votes() const { return own_votes_; }
  unsigned listed_votes() const { return listed_votes_; }
  // The others of this view do not know of the last change of the votes: it was made after they had met.
  bool ahead() const { return ahead_; }

 private:
  // How an electorate would decide.
  struct Tally {
    unsigned votes = 0, expected = 0, threshold = 0;
    bool tie_broken = false;
    bool all_here = false;
    bool quorum() const { return votes >= threshold || tie_broken; }
  };
  using Nodes = std::vector<NodeId>;  // Ascending.
  Tally tally(const Electorate& electorate) const { return tally(electorate, members()); }
  Tally tally(const Electorate& electorate, const Nodes& here) const;
  Tally count(unsigned votes, unsigned expected, NodeId tie_breaker, const Nodes& here) const;
  unsigned present() const { return present(members()); }  // Votes of the view's members and its device.
  unsigned present(const Nodes& here) const;
  unsigned threshold(unsigned expected) const;
  Nodes members() const;
  bool follows() const;
  Nodes wanted_electors(Duration& after) const;
  bool device_casts() const;
  unsigned votes_of(NodeId node) const;
  unsigned expected() const;
  void note_rival();
  void count_configured(const QuorumOptions& before);
  void learn_votes(const ViewFacts& facts);

  ClusterConfig file_;
  CountedDevice counted_;
  ClusterConfig config_;           // counted_config() of these two.
  unsigned configured_votes_ = 0;  // expected_votes as configured.
  unsigned own_votes_ = 0;         // Of this node's nodelist and the device.
  unsigned listed_votes_ = 0;      // The same when expected_votes_ were counted.
  VotesChange votes_changed_;      // By which reload that was.
  bool ahead_ = false;
  unsigned expected_votes_ = 0;  // Of all configured nodes.
  unsigned most_expected_ = 0;   // In all lives.
  bool wait_for_all_ = false;
  bool seen_all_ = false;
  bool two_node_ = false;
  View view_;
  bool quorate_ = false;
  bool all_here_ = false;
  RingId last_quorate_;
  RingId known_quorate_;         // The same before this view.
  std::uint64_t overtaken_ = 0;  // As Quorum::overtaken.
  Electorates electorates_;
  VoterMemory voters_;
  std::vector<std::string> missed_voters_;
  std::set<NodeId> left_well_;                 // Electors that said goodbye.
  std::uint32_t round_ = 0;                    // This view's last election.
  std::set<NodeId> accepted_;                  // By whom its proposal is.
  std::map<NodeId, QuorumDeviceVote> device_;  // By the member that heard it.
  bool doubted_ = false;                       // The device's vote.
  bool ties_rest_ = false;
};

// The one of `nodes`, which are ascending, that auto_tie_breaker favours; 0: none.
NodeId tie_breaker_of(const QuorumOptions& options, const std::vector<NodeId>& nodes);

}  // namespace systole::membership
