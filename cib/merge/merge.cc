#include "cib/merge/merge.h"

#include <algorithm>
#include <ranges>

#include "base/check.h"
#include "base/mutation.h"
#include "cib/agents/basis.h"
#include "cib/merge/clusters.h"

namespace systole::cib {
namespace {

using Standing = Decision::Standing;

class Merge {
 public:
  Merge(const Statements& statements, MergeRules rules)
      : statements_(statements),
        rules_(rules),
        by_cluster_(std::ranges::all_of(
            statements, [](const auto& each) { return each.second.allegiance.has_value(); })) {
    check(!statements.empty(), "a view has a member");
    if (by_cluster_ && !mutation("foreign-cib-wins")) {
      clusters_ = choose_cluster(statements);
      return;
    }
    StatedCluster& all = clusters_.emplace_back();
    for (const auto& [node, statement] : statements) {
      all.members.insert(node);
      all.running |= statement.allegiance && statement.allegiance->running;
    }
    all.best = best_cib(statements, all.members);
  }

  Decision decide() && {
    take_best_cib();
    take_identity();
    for (const StatedCluster& cluster : clusters_)
      for (const NodeId node : cluster.members) decision_.members[node] = judge(node, cluster);
    decision_.status_outdated = std::ranges::any_of(decision_.members, [this](const auto& member) {
      return member.second.standing == Standing::kOwn &&
             statements_.at(member.first).missed_majority > decision_.mark.view;
    });
    if (std::ranges::any_of(decision_.members, [](const auto& member) { return member.second.answers(); })) {
      decision_.next = Decision::Next::kAnswer;
    } else if (const auto holder = file_holder()) {
      decision_.next = Decision::Next::kLoadFile;
      decision_.file_holder = *holder;
    }
    return std::move(decision_);
  }

 private:
  const StatedCluster& chosen() const { return clusters_.front(); }
  const Allegiance& allegiance_of(NodeId node) const { return statements_.at(node).allegiance.value(); }
  bool has_chosen_cib(NodeId node) const { return statements_.at(node).stamp == decision_.stamp; }
  bool sees_majority() const {
    return by_cluster_ && std::ranges::all_of(statements_, [this](const auto& each) {
             return allegiance_of(each.first).sees_majority;
           });
  }
  // Whether its mark says when it was with enough daemons, and no admin_epoch decides against it.
  bool is_backed(const Statement& statement) const {
    return statement.mark.daemons != Daemons::kUncounted &&
           statement.stamp.version.admin_epoch == decision_.stamp.version.admin_epoch;
  }

  void take_best_cib() {
    decision_.stamp = chosen().best.stamp;
    decision_.mark = chosen().best.mark;
    decision_.unanimous = chosen().best.holders == statements_.size();
    decision_.running = chosen().running;
    decision_.is_assumed_renamed = chosen().is_assumed_renamed;
    decision_.source =
        *std::ranges::find_if(chosen().members, [this](NodeId n) { return has_chosen_cib(n); });
    decision_.backing = decision_.mark.backed();
    for (const NodeId node : chosen().members)
      if (const Statement& statement = statements_.at(node); is_backed(statement))
        decision_.backing = std::max(decision_.backing, statement.mark.backed());
  }

  // Members that have the same CIB can know different things about it. An id is given only with a majority,
  // so that two parts of an upgraded cluster do not get one each.
  void take_identity() {
    std::optional<ClusterIdentity>& identity = decision_.identity;
    const auto knowledge = [](const ClusterIdentity& i) { return std::pair(i.counts, !i.id.empty()); };
    for (const NodeId node : chosen().members) {
      const auto& stated = statements_.at(node).allegiance;
      if (stated && has_chosen_cib(node) && (!identity || knowledge(stated->identity) > knowledge(*identity)))
        identity = stated->identity;
    }
    if (identity && identity->id.empty() && sees_majority())
      identity->id = allegiance_of(decision_.source).unused_id;
  }

  Decision::Member judge(NodeId node, const StatedCluster& cluster) const {
    const Statement& statement = statements_.at(node);
    const Version &version = statement.stamp.version, &best = decision_.stamp.version;
    const bool may_answer = rules_.first_round && !decision_.unanimous;
    const bool is_later = may_answer && version.admin_epoch == best.admin_epoch &&
                          std::min(version.epoch, statement.mark.epoch) > best.epoch;
    if (&cluster == &chosen()) {
      const MajorityMark::Place backed = statement.mark.backed();
      return {.may_continue = is_later,
              .may_overrule = may_answer && decision_.mark.daemons == Daemons::kFew && is_backed(statement) &&
                              backed > decision_.mark.backed() && backed == decision_.backing};
    }
    if (!cluster.counts || has_chosen_cib(node)) return {};
    const bool lacks_id = chosen().counts && (chosen().id.empty() || cluster.id.empty());
    const bool shares_id = !cluster.id.empty() && cluster.id == chosen().id;
    const bool is_better = ranked_cib(statements_, node).outranks(chosen().best);
    const bool fits = cluster.lists_nodes && (cluster.label_matches || shares_id || !chosen().counts);
    const bool is_tie = chosen().counts && cluster.claim() == chosen().claim();
    Standing standing = fits || is_tie ? Standing::kRival : Standing::kForeign;
    // It has probably just been off during an upgrade or a renaming.
    if ((lacks_id || shares_id) && fits && !is_better) standing = Standing::kOwn;
    return {.standing = standing,
            .may_continue = lacks_id && is_later && !is_better,
            .may_outrank = (lacks_id || (shares_id && fits && !chosen().running)) && may_answer && is_better};
  }

  // A file is loaded if every member has it, or else if it alone has the highest version in the cluster.
  std::optional<NodeId> file_holder() const {
    const auto nodes = statements_ | std::views::keys;
    if (!sees_majority() || std::ranges::any_of(clusters_, &StatedCluster::running)) return std::nullopt;
    const auto& first = allegiance_of(nodes.front()).file;
    if (first && std::ranges::all_of(nodes, [&](NodeId node) { return allegiance_of(node).file == first; }))
      return nodes.front();
    Version highest = configuration_version(decision_.stamp.version);
    std::map<std::string, NodeId> holders;  // Of the files of that version, by digest.
    for (const NodeId node : chosen().members) {
      const auto& file = allegiance_of(node).file;
      if (!file || configuration_version(file->version) < highest) continue;
      if (configuration_version(file->version) > highest) holders.clear();
      highest = configuration_version(file->version);
      holders.try_emplace(file->digest, node);
    }
    return holders.size() == 1 ? std::optional(holders.begin()->second) : std::nullopt;
  }

  const Statements& statements_;
  MergeRules rules_;
  bool by_cluster_;
  std::vector<StatedCluster> clusters_;  // The chosen one first.
  Decision decision_;
};

}  // namespace

Decision decide(const Statements& statements, MergeRules rules) {
  Decision decision = Merge(statements, rules).decide();
  check(decision.members.size() == statements.size(), "a merge judges every member");
  check(statements.at(decision.source).stamp == decision.stamp, "the source has the chosen CIB");
  check(decision.members.at(decision.source).standing == Standing::kOwn, "the source is not foreign");
  check(decision.next != Decision::Next::kAnswer || rules.first_round, "only the first round is answered");
  return decision;
}

// The view in the mark stays that of the chosen CIB. If this CIB merely continues it, so does the rest of the
// mark, because a member that is absent now may have more of that majority's changes.
ChoiceAnswer answer_choice(const Decision& decision, NodeId member, const Statement& own,
                           const Ancestry& own_ancestry, const Document& chosen,
                           const Ancestry& chosen_ancestry) {
  const Decision::Member& rights = decision.members.at(member);
  const MajorityMark& mark = decision.mark;
  const std::uint64_t admin_epoch = decision.stamp.version.admin_epoch;
  const Version fork = own_ancestry.fork_from(chosen_ancestry, {admin_epoch, mark.backed().epoch, 0});
  if (rights.may_overrule && fork < Version{admin_epoch, own.mark.backed().epoch, 0})
    return {
        ChoiceAnswer::Kind::kOverrules, {mark.view, own.mark.epoch, Daemons::kFew, own.mark.backed()}, fork};
  if (!own_ancestry.passes_through(chosen)) return {};
  if (rights.may_outrank) return {ChoiceAnswer::Kind::kOutranks};
  if (!rights.may_continue) return {};
  const bool by_agent = own.mark.daemons == Daemons::kUncounted && mark.daemons == Daemons::kFew;
  return {ChoiceAnswer::Kind::kContinues, by_agent ? MajorityMark{mark.view, mark.epoch} : mark};
}

bool is_foreign_to(const Decision& decision, NodeId member, const Statement& own,
                   const Ancestry& own_ancestry, const Ancestry& chosen_ancestry) {
  // Two clusters of the same name and nodes begin with the same versions: their properties and their nodes.
  constexpr Version kWrittenByDaemons{0, 2, 0};
  const bool by_standing = decision.members.at(member).standing != Standing::kOwn;
  if (!own.allegiance || !own.allegiance->identity.counts || !own.allegiance->identity.id.empty())
    return by_standing;
  const auto shared = own_ancestry.last_shared_with(chosen_ancestry);
  if (!shared) return by_standing;
  if (*shared > kWrittenByDaemons) return by_standing && !own.allegiance->lists_nodes;
  // If it were this cluster's, the chosen CIB would have what a majority has seen of it.
  return by_standing || own.mark.epoch > shared->epoch;
}

}  // namespace systole::cib
