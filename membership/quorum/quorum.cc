#include "membership/quorum/quorum.h"

#include <algorithm>
#include <utility>

#include "base/mutation.h"
#include "membership/wire.h"

namespace systole::membership {
namespace {

bool contains(const std::vector<NodeId>& nodes, NodeId node) {
  return std::ranges::binary_search(nodes, node);
}

// `votes` that were counted when `from` were listed, now that `to` are.
unsigned moved(unsigned votes, unsigned from, unsigned to) {
  return votes + to > from ? votes + to - from : 0;
}

}  // namespace

QuorumJudge::QuorumJudge(const ClusterConfig& config, const QuorumMemory& memory,
                         const std::optional<CountedDevice>& counted, VoterMemory voters)
    : counted_(counted.value_or(device_of(config))), voters_(std::move(voters)) {
  set_config(config);
  const QuorumOptions& q = config_.quorum;
  if (q.expected_votes_tracking || q.allow_downscale) {
    const unsigned listed = memory.listed_votes > 0 ? memory.listed_votes : listed_votes_;
    most_expected_ = std::max(expected_votes_, moved(memory.expected_votes, listed, listed_votes_));
    expected_votes_ = most_expected_;
  }
  if (!follows() && !counted_.between()) return;
  electorates_.add(memory.electorates);
  // The nodelist was changed while this node was down: perhaps all were, and the others know only the new
  // one.
  const Electorate& last = electorates_.last();
  if (std::ranges::any_of(last.electors, [this](NodeId node) { return config_.find(node) == nullptr; }))
    electorates_.proposed.push_back({last.view, last.round + 1, last.tie_breaker, {}});
}

void QuorumJudge::set_config(const ClusterConfig& config) {
  file_ = config;
  voters_.configure(config);
  const CountedDevice configured = device_of(config);
  count_by(configured.name == counted_.name ? configured : counted_);
}

void QuorumJudge::count_by(const CountedDevice& device) {
  counted_ = device;
  const QuorumOptions before = std::exchange(config_, counted_config(file_, counted_)).quorum;
  wait_for_all_ = config_.quorum.wait_for_all.value_or(config_.quorum.two_node);
  // Who is quorate when wait_for_all is switched on need not begin to wait.
  seen_all_ |= quorate_;
  // Nobody is elected beside a device, so electors from before it would decide for ever.
  if (config_.quorum.device_votes && !counted_.between()) electorates_ = {};
  if (electorates_.seated.view.sequence == 0) {
    std::vector<NodeId> all;
    for (const ConfiguredNode& node : config_.nodes) all.push_back(node.id);
    electorates_.seated.tie_breaker = tie_breaker_of(config_.quorum, all);
  }
  count_configured(before);
}

// More nodes may have been seen than are configured, or an administrator has set what to expect: that stays,
// and changes by the votes that come and go.
void QuorumJudge::count_configured(const QuorumOptions& before) {
  const QuorumOptions& q = config_.quorum;
  unsigned listed = q.device_votes.value_or(0);
  for (const ConfiguredNode& node : config_.nodes) listed += node.votes;
  // Nodes that are expected and not found yet count as listed: finding one moves no vote.
  if (config_.discovery) listed = std::max(listed, q.expected_votes.value_or(0));
  const unsigned configured = q.expected_votes.value_or(listed);
  const bool said = q.expected_votes != before.expected_votes;
  if (said || q.two_node != before.two_node || listed != listed_votes_) two_node_ = q.two_node;
  if (said || listed != listed_votes_) {
    // counted_config() drops expected_votes during a change of the device. If that was only the sum of the
    // votes, the expected votes go on following the sum.
    const bool same_rule = q.expected_votes.has_value() != before.expected_votes.has_value() &&
                           configured == listed && configured_votes_ == own_votes_;
    const bool set = said && !same_rule;
    const unsigned from = set ? configured_votes_ : listed_votes_, to = set ? configured : listed;
    // Those that go may not have been expected any more.
    expected_votes_ = std::max(moved(expected_votes_, from, to), std::min(expected_votes_, to));
    most_expected_ = moved(most_expected_, from, to);
    if (quorate_)
      votes_changed_ = {view_.id, votes_changed_.view == view_.id ? votes_changed_.number + 1 : 1};
  }
  configured_votes_ = configured;
  listed_votes_ = own_votes_ = listed;
}

// What the members expect. Facts that were given before this node changed its votes are void.
void QuorumJudge::learn_votes(const ViewFacts& facts) {
  const QuorumFacts& all = facts.all;
  ahead_ = all.votes_changed < votes_changed_;
  if (ahead_) return;
  if (all.listed_votes > 0) {
    most_expected_ = moved(most_expected_, listed_votes_, all.listed_votes);
    listed_votes_ = all.listed_votes;
  }
  const bool outranked = facts.votes_hold || all.votes_changed > votes_changed_;
  expected_votes_ = outranked ? all.expected_votes : std::max(expected_votes_, all.expected_votes);
  votes_changed_ = all.votes_changed;
}

// Whether views elect whose votes decide. A device's vote goes from one view to another, and with two_node
// two views may be quorate: what they elected could exclude each other.
bool QuorumJudge::follows() const {
  const QuorumOptions& q = config_.quorum;
  return q.enabled && !q.device_votes && !q.two_node;
}

unsigned QuorumJudge::votes_of(NodeId node) const {
  const ConfiguredNode* configured = config_.find(node);
  return configured != nullptr ? configured->votes : 0;
}

bool QuorumJudge::device_casts() const {
  return config_.quorum.device_votes && !doubted_ && !counted_.between() &&
         std::any_of(device_.begin(), device_.end(), [](const auto& heard) { return heard.second.casts; });
}

bool QuorumJudge::device_has_spoken() const {
  return !config_.quorum.device_votes || device_casts() ||
         std::all_of(view_.members.begin(), view_.members.end(),
                     [this](const NodeLife& life) { return device_.contains(life.node); });
}

unsigned QuorumJudge::present(const Nodes& here) const {
  unsigned votes = device_casts() ? *config_.quorum.device_votes : 0;
  for (const NodeId node : here) votes += votes_of(node);
  return votes;
}

// Who has another nodelist than those that it has met perhaps counts nodes that were removed: what the others
// expect is too little for it.
unsigned QuorumJudge::expected() const {
  return own_votes_ == listed_votes_ ? expected_votes_ : std::max(expected_votes_, own_votes_);
}

QuorumJudge::Nodes QuorumJudge::members() const {
  Nodes nodes;
  for (const NodeLife& life : view_.members) nodes.push_back(life.node);
  return nodes;
}

unsigned QuorumJudge::threshold(unsigned expected) const {
  if (two_node_ && expected == 2) return 1;
  return expected / 2 + (mutation("majority-counted-wrong") ? 0 : 1);
}

// Of `nodes`. 0: none of them can be.
NodeId tie_breaker_of(const QuorumOptions& options, const std::vector<NodeId>& nodes) {
  if (!options.auto_tie_breaker || nodes.empty()) return {};
  switch (options.tie_breaker) {
    case QuorumOptions::TieBreaker::kLowest:
      return nodes.front();
    case QuorumOptions::TieBreaker::kHighest:
      return nodes.back();
    case QuorumOptions::TieBreaker::kList:
      for (const NodeId node : options.tie_breaker_nodes) {
        if (contains(nodes, node)) return node;
      }
  }
  return {};
}

QuorumJudge::Tally QuorumJudge::count(unsigned votes, unsigned expected, NodeId tie_breaker,
                                      const Nodes& here) const {
  Tally t{votes, std::max(votes, expected), threshold(std::max(votes, expected))};
  // Who has another nodelist than those that it has met perhaps knows another tie breaker.
  t.tie_broken = config_.quorum.auto_tie_breaker && !ties_rest_ && own_votes_ == listed_votes_ &&
                 votes < t.threshold && 2 * votes == t.expected && last_quorate_.sequence != 0 &&
                 tie_breaker != NodeId{} && contains(here, tie_breaker);
  t.all_here = votes == t.expected;
  return t;
}

QuorumJudge::Tally QuorumJudge::tally(const Electorate& electorate, const Nodes& here) const {
  const NodeId tie_breaker = electorate.tie_breaker;
  if (electorate.electors.empty()) return count(present(here), expected(), tie_breaker, here);
  // Between devices, other nodes may still go by the electors, or already by the votes of all nodes.
  if (counted_.between()) {
    if (const Tally all = count(present(here), expected(), tie_breaker, here); !all.quorum()) return all;
  }
  unsigned votes = 0, expected = 0;
  bool strangers = false;
  for (const NodeId node : electorate.electors) {
    expected += votes_of(node);
    votes += contains(here, node) ? votes_of(node) : 0;
    strangers |= config_.find(node) == nullptr && !contains(here, node);
  }
  // Those that this node's nodelist lacks, and that of the others has, perhaps run: their votes count.
  if (strangers && own_votes_ != listed_votes_)
    expected += std::max(listed_votes_, own_votes_ + 1) - own_votes_;
  const Tally elected = count(votes, expected, tie_breaker, here);
  if (!config_.quorum.allow_downscale || config_.quorum.last_man_standing) return elected;
  // Nor may there be fewer than a quorum of what is configured, or of what an administrator has set since.
  const Tally least = count(present(here), std::min(configured_votes_, expected_votes_), tie_breaker, here);
  if (elected.quorum() != least.quorum()) return elected.quorum() ? least : elected;
  return least.expected > elected.expected ? least : elected;
}

Quorum QuorumJudge::judge(const View& view, const ViewFacts& facts) {
  view_ = view;
  device_.clear();
  doubted_ = false;
  round_ = 0;
  accepted_.clear();
  seen_all_ |= facts.all.seen_all;
  learn_votes(facts);
  voters_.enter(view.id, members(), view.speaks(Feature::kRememberedVoters) ? &facts.voters : nullptr);
  left_well_.insert(facts.left_well.begin(), facts.left_well.end());
  for (const NodeLife& life : view.members) left_well_.erase(life.node);
  last_quorate_ = std::max(last_quorate_, facts.all.last_quorate);
  known_quorate_ = last_quorate_;
  overtaken_ = std::max(overtaken_, facts.all.overtaken);
  if (follows() && !mutation("election-untold")) electorates_.add(facts.all.electorates);
  return again();
}

Quorum QuorumJudge::again() {
  Quorum q;
  if (view_.members.size() > 2) two_node_ = false;
  q.votes = present();
  expected_votes_ = std::max(expected_votes_, q.votes);
  most_expected_ = std::max(most_expected_, expected_votes_);
  // What is told is the electorate that decides: the seated one, or a proposed one that wants more.
  Tally decides = tally(electorates_.seated);
  all_here_ = decides.all_here;
  q.by_tie_breaker = decides.tie_broken;
  for (const Electorate& one : electorates_.proposed) {
    const Tally t = tally(one);
    all_here_ &= t.all_here;
    q.by_tie_breaker |= t.tie_broken;
    if (decides.quorum() && !t.quorum()) decides = t;
  }
  q.two_node = two_node_ && decides.expected == 2;
  q.wait_for_all = wait_for_all_;
  q.last_man_standing = config_.quorum.last_man_standing;
  q.auto_tie_breaker = config_.quorum.auto_tie_breaker;
  if (q.auto_tie_breaker && !ties_rest_ && own_votes_ == listed_votes_ && electorates_.proposed.empty())
    q.tie_breaker = electorates_.seated.tie_breaker;
  q.allow_downscale = config_.quorum.allow_downscale;
  q.device_votes = config_.quorum.device_votes.value_or(0);
  q.device_casts = device_casts();
  q.expected_votes = decides.expected;
  q.threshold = decides.threshold;
  if (all_here_) seen_all_ = true;
  q.waiting_for_all = wait_for_all_ && !seen_all_ && !mutation("wait-for-all-ignored");
  const bool master = q.device_casts && std::any_of(device_.begin(), device_.end(), [](const auto& heard) {
                        return heard.second.casts && heard.second.master_wins;
                      });
  q.quorate = (decides.quorum() || master) && !q.waiting_for_all;
  q.by_tie_breaker &= q.quorate;
  if (!config_.quorum.enabled) {
    q.quorate = true;
    q.waiting_for_all = false;
  }
  missed_voters_.clear();
  if (auto lack = voters_.shortfall(q.device_casts, q.votes)) {
    q.quorate = q.by_tie_breaker = false;
    q.expected_votes = std::max(q.expected_votes, lack->expected);
    q.threshold = std::max(q.threshold, lack->threshold);
    missed_voters_ = std::move(lack->absent);
  }
  quorate_ = q.quorate;
  // Beside the previous release, only the sum of the votes shows that the members' files differ.
  if (quorate_ && (view_.speaks(Feature::kRememberedVoters) || own_votes_ == listed_votes_))
    voters_.note_quorum();
  if (quorate_) note_rival();
  q.overtaken = overtaken_;
  if (quorate_) last_quorate_ = view_.id;
  return q;
}

// Views that are quorate by the nodes' votes alone share a member with every other quorate one. Those that
// need the device's need not: it tells who had it before.
void QuorumJudge::note_rival() {
  for (const auto& [member, vote] : device_)
    if (vote.casts && vote.rival > known_quorate_.sequence) overtaken_ = view_.id.sequence;
}

bool QuorumJudge::voted_for(NodeId self, const QuorumDeviceVote& vote) {
  if (last_quorate_ == view_.id) return false;
  QuorumJudge then = *this;
  then.set_device_vote(self, vote);
  if (!then.again().quorate) return false;
  last_quorate_ = then.last_quorate_;
  overtaken_ = then.overtaken_;
  return true;
}

Result<void> may_set_expected_votes(const Quorum& now, unsigned votes) {
  if (votes == 0) return fail(Errc::kInvalidArgument, "expected votes must be 1 or more");
  const unsigned needed = now.two_node && votes == 2 ? 1 : std::max(votes, now.votes) / 2 + 1;
  if (needed > now.votes) {
    return fail(Errc::kInvalidArgument,
                "cannot expect {} votes: {} would be needed for a quorum, and only {} are present", votes,
                needed, now.votes);
  }
  return {};
}

// The administrator's word is about all nodes, and ends what was elected.
Result<void> QuorumJudge::set_expected_votes(unsigned votes) {
  if (votes == 0) return fail(Errc::kInvalidArgument, "expected votes must be 1 or more");
  expected_votes_ = votes;
  listed_votes_ = own_votes_;
  voters_.forget();
  if (electorates_.last().view.sequence != 0) {
    electorates_.seated = {view_.id, ++round_, tie_breaker_of(config_.quorum, members()), {}};
    electorates_.proposed.clear();
  }
  return {};
}

// Who waits for all nodes need not any more, if the votes that are here are enough.
bool QuorumJudge::cancel_wait_for_all() {
  const auto enough = [this](const Electorate& one) {
    const Tally t = tally(one);
    return t.votes >= t.threshold;
  };
  seen_all_ |= enough(electorates_.seated) && std::ranges::all_of(electorates_.proposed, enough);
  return seen_all_;
}

// Whose votes shall decide, as last_man_standing and allow_downscale have it, and how long to wait before.
QuorumJudge::Nodes QuorumJudge::wanted_electors(Duration& after) const {
  const QuorumOptions& q = config_.quorum;
  const Nodes& now = electorates_.last().electors;
  Nodes here = members();
  const bool downscales = q.allow_downscale && configured_votes_ < expected_votes_;  // There is a way to go.
  if (!q.last_man_standing && !downscales) return {};
  if (now.empty()) {
    const bool all_here = present() >= expected_votes_;
    unsigned left = 0;
    for (const NodeId node : left_well_) left += votes_of(node);
    if (downscales && present() + left >= expected_votes_) return here;
    if (!q.last_man_standing || (all_here && electorates_.last().view.sequence == 0)) return {};
  } else {
    std::set<NodeId> next(now.begin(), now.end());
    if (downscales) {
      next.insert(here.begin(), here.end());
      std::erase_if(next, [this](NodeId node) { return left_well_.contains(node); });
    }
    std::erase_if(next, [this](NodeId node) { return config_.find(node) == nullptr; });
    if (!std::ranges::equal(next, now)) return {next.begin(), next.end()};
  }
  if (!q.last_man_standing || here == now) return now;
  after = q.last_man_standing_window;
  return here;
}

std::optional<Election> QuorumJudge::election() const {
  const Electorate& now = electorates_.last();
  const bool open = !electorates_.proposed.empty();
  if (!follows() || !quorate_ || (open && now.view == view_.id)) return {};
  Election election;
  Electorate& next = election.next;
  next = {view_.id, round_ + 1, now.tie_breaker, now.electors};
  // What an earlier view has proposed, and perhaps not all its members know, is settled first. So proposals
  // do not pile up, however often views change.
  if (open) return election;
  next.tie_breaker = ties_rest_ ? NodeId{} : tie_breaker_of(config_.quorum, members());
  next.electors = wanted_electors(election.after);
  // The tie breaker does not wait for the window.
  if (election.after > Duration{} && next.tie_breaker != now.tie_breaker) {
    next.electors = now.electors;
    election.after = {};
  }
  const bool news = next.electors != now.electors || next.tie_breaker != now.tie_breaker;
  if (!news || !tally(next).quorum()) return {};
  return election;
}

bool QuorumJudge::propose(const Electorate& next) {
  if (!follows() || !quorate_ || next.view != view_.id || next.round != round_ + 1) return false;
  round_ = next.round;
  std::erase_if(electorates_.proposed, [&next](const Electorate& one) { return one.same_votes(next); });
  electorates_.proposed.push_back(next);
  accepted_.clear();
  return true;
}

bool QuorumJudge::accept(NodeId member, std::uint32_t round) {
  const Electorate& proposed = electorates_.last();
  if (electorates_.proposed.empty() || proposed.view != view_.id || proposed.round != round) return false;
  accepted_.insert(member);
  const auto enough = [this, here = Nodes(accepted_.begin(), accepted_.end())](const Electorate& one) {
    return tally(one, here).quorum();
  };
  if (!enough(electorates_.seated) || !std::ranges::all_of(electorates_.proposed, enough)) return false;
  electorates_ = {Electorate(proposed), {}};
  // An elector may have said goodbye after this was proposed. The next election takes it out.
  std::erase_if(left_well_,
                [this](NodeId node) { return std::ranges::count(electorates_.seated.electors, node) == 0; });
  return true;
}

QuorumFacts QuorumJudge::facts() const {
  return {seen_all_,    quorate_,       expected_votes_, last_quorate_,  overtaken_,
          electorates_, votes_changed_, listed_votes_,   voters_.facts()};
}

QuorumMemory QuorumJudge::memory() const {
  const bool tracked = config_.quorum.expected_votes_tracking || config_.quorum.allow_downscale;
  QuorumMemory memory{tracked ? most_expected_ : 0, electorates_, tracked ? listed_votes_ : 0};
  if (memory.electorates.seated.view.sequence == 0) memory.electorates.seated = {};
  return memory;
}

}  // namespace systole::membership
