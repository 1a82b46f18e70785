#include "pengine/placement/wishes.h"

#include <cmath>
#include <unordered_set>

#include "base/mutation.h"
#include "pengine/placement/capacity.h"
#include "pengine/placement/tree.h"

namespace systole::pengine::engine::placing {
namespace {

// A resource is heard once for each chain of colocations that leads to it. As there can be exponentially many
// chains, after so many wishes each resource is heard only once more.
constexpr int kRepeatLimit = 4096;

bool has_influence(const Board& board, const Link& link) {
  return link.influence || !home_of(board.cluster(), link.primary);
}

double weight_of(const Link& link) { return static_cast<double>(link.score) / kInfinity; }

// However small the weight, a score other than 0 counts 1 in the direction of the colocation.
int weighted(int score, double weight) {
  if (score == 0 || weight == 1) return score;
  const auto rounded = static_cast<int>(std::lround(score * weight));
  if (rounded != 0) return rounded;
  return weight < 0 ? -1 : 1;
}

// A later member that is reached from outside speaks for its group too.
void add_group_voice(const Board& board, const Link& link, ResourceId speaker, Row& voice) {
  if (link.in_group || !follows_in_group(board.config(), speaker)) return;
  const Sheet& group = board.sheet(board.config()[speaker].parent);
  for (const NodeId node : voice.ids())
    if (group.enabled().contains(node)) voice[node] = add_scores(voice[node], group[node]);
}

// The best score among the usable nodes that count as the same place.
int best_at(const Board& board, const Row& voice, NodeId node, std::string_view attribute) {
  if (!node) return -kInfinity;
  if (attribute.empty()) return board.usable(node) ? voice[node] : -kInfinity;
  int best = -kInfinity;
  for (const NodeId other : voice.ids())
    if (voice[other] > best && board.usable(other) && board.same_place(node, other, attribute))
      best = voice[other];
  return best;
}

// Whose wishes are heard: those of the dependents, or those of the primaries.
enum class Side : std::uint8_t { kDependents, kPrimaries };

class Hearing {
 public:
  Hearing(const Board& board, ResourceId subject, Side side, Force force, Sheet& sheet)
      : board_(board),
        subject_(subject),
        own_scores_(board.sheet(subject).scores()),
        in_bundle_(runs_in_bundle(board.config(), subject)),
        side_(side),
        force_(force),
        sheet_(sheet),
        amounts_(sheet.scores().size()) {}

  void run(const Link& first) {
    if (side_ == Side::kDependents && board_.kept(subject_)) return;
    hear(first, 1);
    while (!chain_.empty()) {
      Speaker& last = chain_.back();
      if (last.behind.empty()) {
        if (heard_ < kRepeatLimit) silenced_.erase(last.id.index());
        chain_.pop_back();
        continue;
      }
      const Link& next = *last.behind.front();
      last.behind = last.behind.subspan(1);
      hear(next, last.weight);
    }
  }

 private:
  struct Speaker {
    ResourceId id;
    double weight = 1;
    LinkList behind;  // That are yet to be heard.
  };

  void hear(const Link& link, double outer_weight) {
    const ResourceId named = side_ == Side::kDependents ? link.dependent : link.primary;
    const ResourceId id = head_of(board_.config(), named);
    if ((side_ == Side::kDependents && !has_influence(board_, link)) || silenced_.contains(id.index()))
      return;
    const double weight = outer_weight * weight_of(link);
    ++heard_;
    const bool holds = holds_subject(id);
    weigh(link, named, weight, holds);
    if (speaks_in_vain(id)) return;
    const Term term{.kind = Term::Kind::kDependent, .id = link.id, .other = named};
    if (side_ == Side::kDependents && (!board_.leaves_a_node(sheet_, amounts_) || drives_into_shortage()))
      return sheet_.mention(term);
    const ResourceId group = group_of(board_.config(), subject_);
    if (force_ == Force::kGentle && (!group || group != board_.config()[named].parent)) soften();
    sheet_.add(term, amounts_);
    const LinkList behind =
        side_ == Side::kDependents ? board_.links().dependents(id) : board_.links().primaries(id);
    if (behind.empty() || holds) return;
    silenced_.insert(id.index());
    chain_.push_back({id, weight, behind});
  }

  // The subject is active where it fits, and the wish would leave it only nodes where it does not.
  bool drives_into_shortage() const {
    if (force_ != Force::kFull || board_.config().policy.strategy == Strategy::kDefault) return false;
    const NodeId home = home_of(board_.cluster(), subject_);
    const auto open = [&](NodeId node, int score) {
      return board_.usable(node) && score >= 0 && fits_alone(board_, subject_, node);
    };
    return home && open(home, sheet_[home]) && std::ranges::none_of(board_.nodes_by_name(), [&](NodeId node) {
             return open(node, add_scores(sheet_[node], amounts_[node]));
           });
  }

  // What a failure keeps stopped everywhere moves nothing. It is heard only if it likes the subject's node
  // best.
  bool speaks_in_vain(ResourceId speaker) const {
    if (side_ != Side::kDependents || board_.cluster().observed[speaker].ceiling != Role::kStopped)
      return false;
    const int best = std::ranges::max(amounts_);
    return !home_of(board_.cluster(), subject_) ||
           any_primitive(board_.config(), subject_, [&](ResourceId id) {
             const NodeId home = home_of(board_.cluster(), id);
             return home && amounts_[home] < best;
           });
  }

  // A dependent that a failure has blocked cannot leave, although that failure bans it from its node. So it
  // wants the subject to stay there.
  bool holds_subject(ResourceId speaker) const {
    const Cluster& cluster = board_.cluster();
    if (side_ != Side::kDependents || cluster.observed[speaker].block != Block::kFailure) return false;
    if (mutation("demotion-overtaken")) return false;
    const NodeId node = board_.anchor(speaker);
    return node && any_primitive(cluster.config, subject_,
                                 [&](ResourceId id) { return cluster.observed[id].on(node) != nullptr; });
  }

  bool would_draw_promotion(NodeId node) const {
    return board_.config().arrangement(subject_).promotable &&
           !any_primitive(board_.config(), subject_, [&](ResourceId id) {
             const Activity* at = board_.cluster().observed[id].on(node);
             return at != nullptr && at->role == Role::kPromoted;
           });
  }

  // What avoids the subject does not draw it to the nodes that it dislikes, unless it has only one other node
  // and its primary's stickiness is finite.
  bool cornered(const Link& link, ResourceId named) const {
    const Row& scores = is_group(board_.config()[named]) ? board_.sheet(named).scores() : voice_;
    return std::ranges::count_if(scores, [](int score) { return score >= 0; }) == 1 &&
           board_.config().settings(link.primary).stickiness < kInfinity;
  }

  void weigh(const Link& link, ResourceId named, double weight, bool holds) {
    const ResourceId speaker = head_of(board_.config(), named);
    voice_ = speaker == subject_ ? own_scores_ : board_.sheet(speaker).scores();
    add_group_voice(board_, link, speaker, voice_);
    if (holds) voice_[board_.anchor(speaker)] = would_draw_promotion(board_.anchor(speaker)) ? 0 : kInfinity;
    const bool only_likes = weight < 0 && (side_ == Side::kPrimaries || !cornered(link, named));
    const bool by_host = in_bundle_ && !runs_in_bundle(board_.config(), named);
    for (const NodeId node : amounts_.ids()) {
      const int score = best_at(board_, voice_, by_host ? board_.host(node) : node, link.attribute);
      amounts_[node] = only_likes && score < 0 ? 0 : weighted(score, weight);
    }
    // Turned against it by a loop, the subject's own stickiness would drive it away in every plan.
    if (speaker == subject_ && weight < 0)
      if (const NodeId home = home_of(board_.cluster(), subject_)) amounts_[home] = 0;
  }

  void soften() {
    for (const NodeId node : amounts_.ids())
      if (const int now = sheet_[node]; now >= 0 && add_scores(now, amounts_[node]) < 0)
        amounts_[node] = std::min(0, 1 - now);
  }

  const Board& board_;
  const ResourceId subject_;
  const Row own_scores_;  // As they were before: a loop of colocations leads back to the subject.
  const bool in_bundle_;
  const Side side_;
  const Force force_;
  Sheet& sheet_;
  Row voice_, amounts_;
  std::vector<Speaker> chain_;
  std::unordered_set<std::size_t> silenced_;  // Those in the chain, so that a loop ends.
  int heard_ = 0;
};

}  // namespace

void add_wishes(const Board& board, ResourceId subject, const Link& link, Force force, Sheet& sheet) {
  Hearing(board, subject, Side::kDependents, force, sheet).run(link);
}

void add_outlook(const Board& board, ResourceId subject, Sheet& sheet) {
  for (const Link* link : board.links().primaries(subject))
    Hearing(board, subject, Side::kPrimaries, Force::kFull, sheet).run(*link);
  for (const Link* link : board.links().dependents(subject))
    add_wishes(board, subject, *link, Force::kGentle, sheet);
}

int outlook_on(const Board& board, ResourceId subject, NodeId node) {
  NodeSet only;
  only.insert(node);
  Sheet sheet(board.config().nodes.size(), only, false);
  add_outlook(board, subject, sheet);
  return sheet[node];
}

}  // namespace systole::pengine::engine::placing
