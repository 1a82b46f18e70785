// A client that changes the configuration while a disk is sick, as an agent does during a recovery.
// L17: it is served as if the sick members were off. S8: what it is promised is on the disks, and stays.
#include <algorithm>

#include "sim/checks/check_sickness.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;

class SickChanges : public Checker {
 public:
  explicit SickChanges(Bench& bench) : Checker(bench) { look(); }

  // With an arbitrator, a node that lacks a change can have quorum alone, as if it had been off. What is
  // changed there, also just before it gets the vote, may outrank it.
  void on_change(Machine& m, const cib::Change& change) override {
    if (change.configuration) changed_alone_[m.id] = m.view.members.size() == 1 && change.op != nullptr;
    if (bench_.cluster.device() != nullptr && m.quorum.quorate && m.view.members.size() == 1 &&
        changed_alone_[m.id])
      std::erase_if(promised_, [&](const std::string& name) { return !has(m, name); });
  }
  void on_end(Machine& m) override {
    std::erase_if(open_, [&](const auto& each) { return each.second.author == &m; });
  }
  void at_rest() override {
    if (!open_.empty()) bench_.violated("L7 answers", open_.begin()->first + " was never answered");
    for (const std::string& name : promised_)
      if (!has(*bench_.cluster.machines()[0], name))
        bench_.violated("S8 acknowledged change", name + " is lost");
  }

 private:
  struct Asked {
    const Machine* author;
    Time when;
  };
  static constexpr Seconds kLook{1}, kEvery{13}, kAtOnce{3}, kAfterHanging{75};

  Time now() const { return bench_.world().now(); }
  static bool has(const Machine& m, const std::string& name) {
    const pugi::xml_node set =
        m.node->cib().document().section("crm_config").find_child_by_attribute("id", "notes");
    return !set.find_child_by_attribute("id", name.c_str()).empty();
  }
  static bool has_stored(const Machine& m, const std::string& name) {
    return std::ranges::any_of(m.disk.entries, [quoted = name + '"'](const cib::JournalEntry& entry) {
      return entry.patch.find(quoted) != std::string::npos ||
             entry.document.find(quoted) != std::string::npos;
    });
  }
  // Whether so many members of the author's view would have quorum by themselves.
  bool are_enough(std::size_t members, const Machine& author) const {
    const unsigned device = bench_.workload.device_votes;
    const std::size_t votes = members + (author.quorum.device_casts ? device : 0);
    return members > 0 && bench_.quorate(author) &&
           (author.quorum.two_node || 2 * votes > bench_.workload.nodes + device);
  }

  void look() {
    bench_.world().after(kLook, [this] { look(); });
    for (const auto& [name, asked] : open_)
      if (const auto time = due(asked); time && now() > *time)
        bench_.violated("L17 changes go on",
                        fmt::format("{} has waited for {} s on {}", name, (now() - asked.when) / Seconds(1),
                                    asked.author->name));
    const auto& all = bench_.cluster.machines();
    if (now() < next_ ||
        std::ranges::none_of(all, [](const auto& m) { return m->disk.faults.takes_no_write(); }))
      return;
    Machine& author = *all[bench_.world().random().below(all.size())];
    if (author.member()) ask(author);
  }

  // When the change must be acknowledged, if nothing else happens. Nothing: it need not be.
  std::optional<Time> due(const Asked& asked) const {
    const Time steady = bench_.steady_since[asked.author->id];
    if (now() - steady < kAtOnce) return std::nullopt;
    std::size_t healthy = 0;
    bool hangs = false;
    Time changed = steady;
    for (const NodeLife& life : asked.author->view.members) {
      const Machine& m = *bench_.cluster.machine(life.node);
      if (!m.disk.faults.takes_no_write()) {
        if (now() - m.condition_since < kSicknessKnown) return std::nullopt;  // It may still catch up.
        ++healthy;
      }
      hangs |= m.disk.faults.hangs;
      changed = std::max(changed, m.condition_since);
    }
    if (!are_enough(healthy, *asked.author)) return std::nullopt;
    // If the healthy members are no majority of the nodes, they first wait for a disk that hangs.
    const bool waits = hangs && 2 * healthy <= bench_.workload.nodes;
    return std::max(asked.when + kAtOnce, changed + (waits ? kAfterHanging : kAtOnce));
  }

  void ask(Machine& author) {
    next_ = now() + kEvery;
    const std::string name = fmt::format("note-{}", ++count_);
    open_.emplace(name, Asked{&author, now()});
    cib::Op op;
    op.kind = cib::Op::Kind::kModify;
    op.section = "crm_config";
    op.xml = fmt::format(
        R"(<cluster_property_set id="notes"><nvpair id="{0}" name="{0}" value="1"/></cluster_property_set>)",
        name);
    op.allow_create = true;
    op.user = "root";
    op.client = "sim";
    op.origin = author.name;
    op.when = bench_.world().wall();
    bench_.world().trace(fmt::format("{} is asked for {}", author.name, name));
    author.node->cib().submit(op,
                              [this, name](const Result<cib::Applied>& result) { answered(name, result); });
  }

  void answered(const std::string& name, const Result<cib::Applied>& result) {
    const auto asked = open_.extract(name);
    if (!asked || !asked.mapped().author->in_ring()) return;
    const Machine& author = *asked.mapped().author;
    bench_.world().trace(
        fmt::format("{} answers: {}: {}", author.name, name, result ? "done" : result.error().message));
    if (!result) {
      if (due(asked.mapped()))
        bench_.violated("L17 changes go on",
                        fmt::format("{} refuses {}: {}", author.name, name, result.error().message));
      return;
    }
    if (!author.quorum.quorate) return;
    const auto copies =
        std::ranges::count_if(bench_.cluster.machines(), [&](const auto& m) { return has_stored(*m, name); });
    if (!are_enough(static_cast<std::size_t>(copies), author))
      bench_.violated("S8 acknowledged change", fmt::format("{} is on only {} disks", name, copies));
    // A lone node's change is promised to stay only if that node has marked it as a majority's. The checker
    // does not notice if the node fails to set that mark.
    const bool is_alone = author.view.members.size() == 1;
    if (!is_alone || (author.quorum.two_node && author.node->cib().last_majority() == author.view.id))
      promised_.insert(name);
  }

  std::map<std::string, Asked> open_;
  std::set<std::string> promised_;
  std::map<NodeId, bool> changed_alone_;  // Whether the node made its last change of the configuration alone.
  unsigned count_ = 0;
  Time next_{};
};

}  // namespace

std::unique_ptr<Checker> check_sick_changes(Bench& bench) { return std::make_unique<SickChanges>(bench); }

}  // namespace systole::sim
