// L12: what nothing keeps from running runs. Daemons that agree that there is nothing to do may all be wrong:
// here it is asked what an administrator would ask, in each part of the cluster that has quorum, also while
// other nodes stay dead.
#include <algorithm>
#include <optional>

#include "sim/checks/liveness.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;

class Failover : public Liveness {
 public:
  using Liveness::Liveness;

  void on_plan(Machine&, WallTime, bool) override { planned_ = bench_.world().now(); }
  void at_rest() override {
    const Machine* dc = quorate_dc();
    if (dc == nullptr || in_maintenance(*dc)) return;
    note_failures(*dc);
    for (const auto& owed : bench_.workload.owed)
      if (is_missing(owed, *dc)) violated(owed, *dc);
  }

 private:
  void look(const Machine& dc) override {
    const Time now = bench_.world().now();
    note_failures(dc);
    const bool settled = is_well_for(kPatience);
    if (settled && dc.node->status().state == std::string("S_IDLE") && now - planned_ > recheck())
      bench_.violated("L12 failover", fmt::format("{}, the DC, has not planned anew for {} s", dc.name,
                                                  (now - planned_) / Seconds(1)));
    for (const auto& owed : bench_.workload.owed) {
      Time& since = missing_.try_emplace(owed.services[0], now).first->second;
      if (!is_missing(owed, dc)) since = now;
      const bool in_turn =
          bench_.workload.takes_turns && bench_.workload.nodes == 2 && dc.view.members.size() == 1;
      if (settled && now - since > kPatience + (in_turn ? kTurn : Seconds(0))) violated(owed, dc);
    }
  }
  void violated(const Workload::Owed& owed, const Machine& dc) {
    bench_.violated("L12 failover",
                    fmt::format("{} does not run in the view of {}, and nothing keeps it from that",
                                fmt::join(owed.services, " or "), dc.name));
  }
  bool is_missing(const Workload::Owed& owed, const Machine& dc) {
    const auto member = [&](const std::string& node) {
      return std::ranges::count(dc.view.members, bench_.cluster.through(node).life) > 0;
    };
    const bool runs = std::ranges::any_of(owed.services, [&](const std::string& service) {
      return std::ranges::any_of(bench_.real().where(service), member);
    });
    return !runs && !keeps_failing(owed.top) && is_configured(owed.top, dc) &&
           std::ranges::any_of(dc.view.members, [&](const NodeLife& life) {
             return may_run(owed, *bench_.cluster.machine(life.node), dc.node->cib().document());
           });
  }
  bool may_run(const Workload::Owed& owed, const Machine& m, const cib::Document& document) const {
    const auto failed = failures_.find(m.name);
    return may_run_on(owed.services[0], m, document) &&
           (failed == failures_.end() || !failed->second.contains(owed.top));
  }
  // What has failed on a node may be kept away from it: until its failures expire and the DC plans anew.
  // After failed checks, and after crashes without a threshold, it has to return by itself.
  void note_failures(const Machine& dc) {
    failures_.clear();
    const cib::Document& document = dc.node->cib().document();
    const bool clocks_agree = std::ranges::none_of(bench_.cluster.machines(), [](const auto& m) {
      return m->host->wall_offset != Duration{} || m->host->drift != 0;
    });
    for (const pugi::xml_node state : document.section("status").children("node_state")) {
      const std::string node = state.attribute("uname").value();
      for (const pugi::xml_node set : state.child("transient_attributes").children()) {
        for (const pugi::xml_node pair : set.children("nvpair")) {
          const std::string_view name = pair.attribute("name").value();
          if (!name.starts_with(kLastFailure)) continue;
          const std::string resource(name.substr(kLastFailure.size(), name.find('#') - kLastFailure.size()));
          const auto* service = bench_.workload.service(resource);
          if (service == nullptr || counts_checks(name) ||
              (name.contains("#monitor_") && !has_meta(document, resource, "migration-threshold")))
            continue;
          const WallTime when{Seconds(pair.attribute("value").as_llong())};
          const bool over = clocks_agree && has_meta(document, resource, "failure-timeout") &&
                            bench_.world().wall() - when > kExpiry + recheck();
          if (!over) failures_[node].insert(service->top);
        }
      }
    }
  }
  // The longest interval that is set, and a margin.
  Seconds recheck() const { return bench_.workload.recheck + Seconds(15); }
  static bool has_meta(const cib::Document& document, const std::string& resource, const char* name) {
    const pugi::xml_node found = document.section("resources").find_node([&](const pugi::xml_node& node) {
      return std::string_view(node.name()) == "primitive" &&
             node.attribute("id").value() == resource.substr(0, resource.find(':'));
    });
    return !found.child("meta_attributes").find_child_by_attribute("name", name).empty();
  }

  static constexpr std::string_view kLastFailure = "last-failure-";
  // The partition must have been well for this long, and its fencing devices for Liveness::kFencing.
  static constexpr Seconds kPatience{120};
  static constexpr Seconds kTurn{180};   // With stonith-head-start=turns: the timeouts of two devices.
  static constexpr Seconds kExpiry{20};  // The only failure-timeout that is drawn.
  Time planned_{};
  std::map<std::string, Time> missing_;                    // Since when, at the latest.
  std::map<std::string, std::set<std::string>> failures_;  // By node: what failed there, by its top resource.
};

}  // namespace

std::unique_ptr<Checker> check_failover(Bench& bench) { return std::make_unique<Failover>(bench); }

}  // namespace systole::sim
