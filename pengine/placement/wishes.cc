#include "pengine/placement/wishes.h"

#include <cmath>
#include <unordered_set>

#include "pengine/placement/tree.h"

namespace systole::pengine::engine::placing {
namespace {

// A resource is heard once for each chain of colocations that leads to it. As there can be exponentially many
// chains, after so many wishes each resource is heard only once more.
constexpr int kRepeatLimit = 4096;

double weight_of(const Link& link) { return static_cast<double>(link.score) / kInfinity; }

// However small the weight, a score other than 0 counts 1 in the direction of the colocation.
int weighted(int score, double weight) {
  if (score == 0 || weight == 1) return score;
  const auto rounded = static_cast<int>(std::lround(score * weight));
  if (rounded != 0) return rounded;
  return weight < 0 ? -1 : 1;
}

// The scores with which a resource speaks. A later member that is reached from outside speaks for its group
// too.
void voice_of(const Board& board, const Link& link, ResourceId speaker, Row& voice) {
  voice = board.sheet(speaker).scores();
  if (link.in_group || !follows_in_group(board.config(), speaker)) return;
  const Sheet& group = board.sheet(board.config()[speaker].parent);
  for (const NodeId node : voice.ids())
    if (group.enabled().contains(node)) voice[node] = sum(voice[node], group[node]);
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

class Hearing {
 public:
  Hearing(const Board& board, ResourceId subject, Force force, Sheet& sheet)
      : board_(board),
        in_bundle_(runs_in_bundle(board.config(), subject)),
        force_(force),
        sheet_(sheet),
        amounts_(sheet.scores().size()) {}

  void run(const Link& first) {
    hear(first, 1);
    while (!chain_.empty()) {
      Speaker& last = chain_.back();
      if (last.dependents.empty()) {
        if (heard_ < kRepeatLimit) silenced_.erase(last.id.index());
        chain_.pop_back();
        continue;
      }
      const Link& next = *last.dependents.front();
      last.dependents = last.dependents.subspan(1);
      hear(next, last.weight);
    }
  }

 private:
  struct Speaker {
    ResourceId id;
    double weight = 1;
    LinkList dependents;  // That are yet to be heard.
  };

  void hear(const Link& link, double outer_weight) {
    const ResourceId id = head_of(board_.config(), link.dependent);
    if (!has_influence(board_, link) || silenced_.contains(id.index())) return;
    const double weight = outer_weight * weight_of(link);
    ++heard_;
    weigh(link, id, weight);
    const Term term{.kind = Term::Kind::kDependent, .id = link.id, .other = link.dependent};
    if (!board_.leaves_a_node(sheet_, amounts_)) return sheet_.mention(term);
    sheet_.add(term, amounts_);
    const Links& links = board_.links();
    const LinkList dependents = link.in_group ? links.direct_dependents(id) : links.dependents(id);
    if (dependents.empty()) return;
    silenced_.insert(id.index());
    chain_.push_back({id, weight, dependents});
  }

  void weigh(const Link& link, ResourceId id, double weight) {
    voice_of(board_, link, id, voice_);
    // What avoids the subject does not draw it to the nodes that it dislikes, unless it has only one other.
    const bool only_likes = weight < 0 && std::ranges::count_if(voice_, [](int s) { return s >= 0; }) != 1;
    const bool by_host = in_bundle_ && !runs_in_bundle(board_.config(), id);
    for (const NodeId node : amounts_.ids()) {
      const int score = best_at(board_, voice_, by_host ? board_.host(node) : node, link.attribute);
      int& amount = amounts_[node] = only_likes && score < 0 ? 0 : weighted(score, weight);
      const int now = sheet_[node];
      if (force_ == Force::kGentle && now >= 0 && sum(now, amount) < 0) amount = now > 0 ? 1 - now : 0;
    }
  }

  const Board& board_;
  const bool in_bundle_;
  const Force force_;
  Sheet& sheet_;
  Row voice_, amounts_;
  std::vector<Speaker> chain_;
  std::unordered_set<std::size_t> silenced_;  // Those in the chain, so that a loop ends.
  int heard_ = 0;
};

}  // namespace

bool has_influence(const Board& board, const Link& link) {
  return link.influence || !home_of(board.cluster(), link.primary);
}

void add_wishes(const Board& board, ResourceId subject, const Link& link, Force force, Sheet& sheet) {
  Hearing(board, subject, force, sheet).run(link);
}

int single_wish(const Board& board, const Link& link, ResourceId partner, NodeId node) {
  const Row& voice = board.sheet(head_of(board.config(), partner)).scores();
  const int score = best_at(board, voice, node, link.attribute);
  return link.score < 0 && score < 0 ? 0 : weighted(score, weight_of(link));
}

}  // namespace systole::pengine::engine::placing
