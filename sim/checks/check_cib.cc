// S8 and S9: one document under one version, none that gives way to its own past, and digests and journals
// that are the document's.
#include "cib/schema/schema.h"
#include "controller/dc/dc.h"
#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;

class Documents : public Checker {
 public:
  using Checker::Checker;

  void on_boot(Machine& m) override {
    survivors_[m.id].clear();
    keep_journaled_past(m);
  }
  void on_new_disk(Machine& m) override {
    pasts_.erase(m.id);
    std::erase_if(digests_, [&](const auto& each) { return std::get<0>(each.first).representative == m.id; });
  }
  void on_transitional(Machine& m, const membership::View& v) override { survivors_[m.id] = v.members; }
  void on_view(Machine& m, const membership::View&) override { survivors_[m.id].clear(); }
  void on_change(Machine& m, const cib::Change& change) override {
    if (change.configuration) follow_past(m, change);
    if (!m.node->cib().synced()) return;
    const cib::Document& document = m.node->cib().document();
    const std::string digest = document.digest();
    const auto [found, inserted] = digests_.try_emplace({m.view.id, survivors_[m.id], change.after}, digest);
    if (!inserted && found->second != digest) {
      bench_.violated("S8 one document",
                      fmt::format("{} has another document than its peers under version {}", m.name,
                                  cib::to_string(change.after)));
    }
    // A change is checked where it touches the document; here all of it is.
    if (inserted && change.configuration) {
      for (const cib::Finding& finding : cib::validate(document))
        if (finding.error) bench_.violated("S9 valid", finding.message);
    }
    // All nodes apply the same changes: one of them will do.
    if (++changes_ % (64 + 16 * bench_.cluster.machines().size()) == 0) {
      const auto again = cib::Document::parse(document.serialize());
      if (!again || again->digest() != digest)
        bench_.violated("S9 replay", fmt::format("the digest that {} keeps is not its document's", m.name));
    }
    if (digests_.size() > 4096) digests_.erase(digests_.begin());
  }
  void at_rest() override {
    for (const auto& m : bench_.cluster.machines()) {
      // Two nodes that were apart may both hold a version whose digest differs; here all are in one view.
      auto loaded = m->journal->load();
      if (!loaded || !loaded->document || !loaded->damage.empty()) {
        bench_.violated("S9 replay", m->name + " cannot read its own journal");
      } else if (loaded->document->configuration_digest() !=
                 m->node->cib().document().configuration_digest()) {
        bench_.violated("S9 replay",
                        fmt::format("the journal of {} gives configuration {}, other than the {} it has",
                                    m->name, cib::to_string(loaded->document->version()),
                                    cib::to_string(m->node->cib().version())));
      }
    }
  }

 private:
  struct Step {
    std::uint64_t admin_epoch = 0, epoch = 0;
    std::string digest;
    bool with_quorum = false;  // The change that led here was made in a view that excluded all others.
    bool is(const cib::Version& version, const std::string& other) const {
      return admin_epoch == version.admin_epoch && epoch == version.epoch && digest == other;
    }
  };

  // Also with a quorum device, a change that was made with quorum is not dropped for a CIB that has nothing
  // new.
  void follow_past(const Machine& m, const cib::Change& change) {
    std::vector<Step>& past = pasts_[m.id];
    const std::string digest = m.node->cib().document().configuration_digest();
    Step step{change.after.admin_epoch, change.after.epoch, digest};
    if (change.op != nullptr) {
      step.with_quorum = controller::excludes_others(m.quorum) && survivors_[m.id].empty();
    } else {
      const auto again =
          std::ranges::find_if(past, [&](const Step& s) { return s.is(change.after, digest); });
      if (again != past.end() &&
          std::any_of(again + 1, past.end(), [](const Step& s) { return s.with_quorum; }))
        bench_.violated("S8 continued CIB",
                        fmt::format("{} went back from {} to {}", m.name, cib::to_string(change.before),
                                    cib::to_string(change.after)));
      past.clear();
    }
    past.push_back(std::move(step));
  }
  // A restarted daemon knows the steps that its disk has taken without a gap.
  void keep_journaled_past(const Machine& m) {
    const auto journaled = [&](const Step& step) {
      return std::ranges::any_of(m.disk.entries, [&](const cib::JournalEntry& entry) {
        return step.is(entry.version, entry.digest) && entry.note != cib::kMajorityNote &&
               (!entry.patch.empty() || &step == &pasts_[m.id].front());
      });
    };
    if (!std::ranges::all_of(pasts_[m.id], journaled)) pasts_[m.id].clear();
  }

  std::map<NodeId, std::vector<Step>> pasts_;  // Each node's configurations since it last took over a CIB.
  // At the end of a view those that do not go on together may have seen less of it.
  std::map<NodeId, std::vector<NodeLife>> survivors_;
  std::map<std::tuple<RingId, std::vector<NodeLife>, cib::Version>, std::string> digests_;
  std::uint64_t changes_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_documents(Bench& bench) { return std::make_unique<Documents>(bench); }

}  // namespace systole::sim
