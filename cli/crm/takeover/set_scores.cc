#include "cli/crm/takeover/set_scores.h"

#include <algorithm>
#include <map>

#include "admin/language/xml.h"
#include "cib/document/references.h"
#include "cib/document/values.h"
#include "cib/rules/set_clashes.h"

namespace systole::crm::takeover {
namespace {

using cib::rules::id_of_set;

class Scores {
 public:
  explicit Scores(const cib::Document& document) : document_(document) {}

  // Notes which of the two sets Pacemaker prefers. True: the first.
  bool rank(const cib::rules::SetClash& clash) {
    const int first = written(clash.first), second = written(clash.second);
    const bool of_template = clash.first.parent() != clash.second.parent();
    // Pacemaker 2.1 reads the options of an operation in the opposite order to all other sets.
    const bool reversed = name_of(clash.first) == "meta_attributes" &&
                          name_of(clash.first.parent()) == "op" && !is_of_pacemaker_3(document_);
    const bool first_wins = reversed ? first <= second : first > second || (first == second && of_template);
    // Where Systole's own order gives the same, an equal score is enough.
    const int lead = first_wins && (reversed || of_template) ? 0 : 1;
    rankings_.push_back(first_wins ? Ranking{clash.first, clash.second, lead}
                                   : Ranking{clash.second, clash.first, lead});
    if (clash.tie && !first_wins && !references_.resolve(clash.second).child("rule"))
      overtakings_.push_back(rankings_.back());
    return first_wins;
  }

  // A raise never passes through a reference, and the other rankings form no circle, so this ends.
  void raise_winners(std::vector<std::string>& notes) {
    for (bool raised = true; std::exchange(raised, false);) {
      for (const auto& [winner, loser, lead] : rankings_) {
        if (score(winner) >= score(loser) + lead) continue;
        if (loser.attribute("id-ref") && score(loser) != written(loser))
          unshare(loser, notes);
        else if (winner.attribute("id-ref"))
          unshare(winner, notes);
        else
          raised_[winner] = score(loser) + lead;
        raised = true;
      }
    }
  }

  // No score is above INFINITY, so the highest ones move down as far as is needed to keep their order.
  void write(std::vector<std::string>& notes) {
    std::vector<pugi::xml_node> sets;
    std::map<int, int, std::greater<>> fitted;
    walk(document_.section("configuration"), [&](pugi::xml_node element) {
      if (!element.child("nvpair")) return;
      sets.push_back(element);
      fitted.emplace(score(element), 0);
    });
    int ceiling = cib::kInfiniteScore;
    for (auto& [wanted, possible] : fitted) {
      possible = std::min(wanted, ceiling);
      ceiling = possible - 1;
    }
    for (const pugi::xml_node set : sets) {
      const int fit = fitted.at(score(set));
      if (fit == written(set)) continue;
      set_attr(set, "score", std::to_string(fit));
      notes.push_back(
          fmt::format("The set {} gets the score {}, so that the values that Pacemaker used stay in effect",
                      id_of_set(set), fit));
    }
  }

  // Commands such as `crm resource stop` show and change the first set that has the name.
  void put_winners_first() {
    std::ranges::stable_sort(overtakings_, {}, [this](const Ranking& each) { return written(each.winner); });
    for (const Ranking& each : overtakings_)
      for (pugi::xml_node later = each.loser; later; later = later.next_sibling())
        if (later == each.winner) {
          later.parent().insert_move_before(later, each.loser);
          break;
        }
  }

 private:
  struct Ranking {
    pugi::xml_node winner, loser;
    int lead = 0;  // By how much the winner's score must be higher.
  };

  int written(pugi::xml_node set) { return cib::parse_score(attr(references_.resolve(set), "score")); }
  int score(pugi::xml_node set) {
    const auto found = raised_.find(references_.resolve(set));
    return found == raised_.end() ? written(set) : found->second;
  }

  // A reference cannot have a score. It becomes a set that refers to each rule and pair of the shared one.
  void unshare(pugi::xml_node reference, std::vector<std::string>& notes) {
    const pugi::xml_node shared = references_.resolve(reference);
    std::set<std::string> used = ids_in(document_.root());
    const std::string_view owner = attr(reference.parent(), "id");
    const std::string id = unused_id(
        fmt::format("{}-for-{}", id_of_set(shared), owner.empty() ? name_of(reference.parent()) : owner),
        used);
    reference.remove_attribute("id-ref");
    set_attr(reference, "id", id);
    if (shared.attribute("score")) set_attr(reference, "score", attr(shared, "score"));
    for (const pugi::xml_node part : elements(shared)) {
      if (part.attribute("id-ref"))
        reference.append_copy(part);
      else
        set_attr(add_child(reference, name_of(part)), "id-ref", attr(part, "id"));
    }
    notes.push_back(
        fmt::format("A reference to the set {0} needs a score of its own, and becomes the set {1}. That "
                    "shares the values "
                    "of {0}, but not names that are added to {0} later",
                    id_of_set(shared), id));
  }

  const cib::Document& document_;
  cib::References references_;
  std::vector<Ranking> rankings_;
  std::vector<Ranking> overtakings_;  // Ties that the later set wins, if it always applies.
  std::map<pugi::xml_node, int> raised_;
};

}  // namespace

void keep_ranking_of_sets(const cib::Document& pacemaker, Conversion& conversion) {
  Scores scores(pacemaker);
  for (const cib::rules::SetClash& clash : cib::rules::set_clashes(pacemaker.section("configuration"))) {
    const bool first_wins = scores.rank(clash);
    if ((first_wins ? clash.second_value : clash.first_value) == "#default")
      conversion.warnings.push_back(
          fmt::format("With {0}=#default, the set {1} makes Pacemaker ignore {0} in the set {2}. Systole "
                      "uses that value; "
                      "delete it if it is not wanted",
                      clash.name, id_of_set(first_wins ? clash.second : clash.first),
                      id_of_set(first_wins ? clash.first : clash.second)));
  }
  scores.raise_winners(conversion.notes);
  scores.write(conversion.notes);
  scores.put_winners_first();
}

}  // namespace systole::crm::takeover
