// L12: what nothing keeps from running runs. Daemons that agree that there is nothing to do may all be wrong:
// here it is asked what an administrator would ask, in each part of the cluster that has quorum, also while
// other nodes stay dead.
#include <algorithm>
#include <optional>

#include "controller/records/attributes.h"
#include "controller/records/properties.h"
#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;

class Failover : public Checker {
 public:
  explicit Failover(Bench& bench) : Checker(bench) { look(); }

  void on_view(Machine&, const membership::View&) override { troubled_ = bench_.world().now(); }
  void on_quorum(Machine&) override { troubled_ = bench_.world().now(); }
  void on_plan(Machine&, WallTime, bool) override { planned_ = bench_.world().now(); }
  void at_rest() override {
    const Machine* dc = quorate_dc();
    if (dc == nullptr || in_maintenance(*dc)) return;
    note_failures(*dc);
    for (const auto& owed : bench_.workload.owed)
      if (is_missing(owed, *dc)) violated(owed, *dc);
  }

 private:
  void look() {
    bench_.world().after(kLook, [this] { look(); });
    const Time now = bench_.world().now();
    const Machine* dc = quorate_dc();
    if (dc == nullptr || !is_well(*dc)) troubled_ = now;
    if (!std::ranges::all_of(bench_.real().devices, [](const auto& device) {
          return device.second.works() && device.second.lingers == Duration{};
        }))
      unfenced_ = now;
    if (dc == nullptr) return;
    note_failures(*dc);
    const bool settled = now - troubled_ > kPatience && now - unfenced_ > kFencing;
    if (settled && dc->node->status().state == std::string("S_IDLE") && now - planned_ > kRecheck)
      bench_.violated("L12 failover", fmt::format("{}, the DC, has not planned anew for {} s", dc->name,
                                                  (now - planned_) / Seconds(1)));
    for (const auto& owed : bench_.workload.owed) {
      Time& since = missing_.try_emplace(owed.services[0], now).first->second;
      if (!is_missing(owed, *dc)) since = now;
      if (settled && now - since > kPatience) violated(owed, *dc);
    }
  }
  void violated(const Workload::Owed& owed, const Machine& dc) {
    bench_.violated("L12 failover",
                    fmt::format("{} does not run in the view of {}, and nothing keeps it from that",
                                fmt::join(owed.services, " or "), dc.name));
  }
  static bool in_maintenance(const Machine& dc) {
    return controller::property_is(dc.node->cib().document(), "maintenance-mode", false);
  }
  const Machine* quorate_dc() {
    const auto found = std::ranges::find_if(bench_.cluster.machines(), [&](const auto& m) {
      return m->member() && !m->left() && m->quorum.quorate && bench_.quorate(*m) &&
             m->view.members.front().node == m->id && m->node->status().synced;
    });
    return found == bench_.cluster.machines().end() ? nullptr : found->get();
  }
  // Whether nothing ails the members of its view but that others are gone.
  bool is_well(const Machine& dc) {
    const NetworkFaults& network = bench_.world().network;
    const AgentFaults& agents = bench_.real().agents;
    const double ails = network.loss + network.duplication + network.corruption + network.spike +
                        agents.start_fails + agents.stop_fails + agents.promote_fails + agents.monitor_fails +
                        agents.hangs + agents.start_lies + agents.monitor_lies + agents.service_dies;
    if (ails > 0 || in_maintenance(dc)) return false;
    return std::ranges::all_of(dc.view.members, [&](const NodeLife& life) {
      const Machine& m = *bench_.cluster.machine(life.node);
      return m.alive() && m.life == life && m.view == dc.view && !m.host->paused() && !m.host->files().full &&
             m.host->write_takes == Duration{} && m.disk.faults.fails + m.disk.faults.slow == 0 &&
             !m.disk.faults.full;
    });
  }
  bool is_missing(const Workload::Owed& owed, const Machine& dc) {
    const auto member = [&](const std::string& node) {
      return std::ranges::count(dc.view.members, bench_.cluster.machine(node).life) > 0;
    };
    const bool runs = std::ranges::any_of(owed.services, [&](const std::string& service) {
      return std::ranges::any_of(bench_.real().where(service), member);
    });
    return !runs && is_configured(owed.top, dc) &&
           std::ranges::any_of(dc.view.members, [&](const NodeLife& life) {
             return may_run(owed, *bench_.cluster.machine(life.node), dc.node->cib().document());
           });
  }
  // And is not to be stopped.
  static bool is_configured(const std::string& top, const Machine& dc) {
    const pugi::xml_node resource =
        dc.node->cib().document().section("resources").find_child_by_attribute("id", top.c_str());
    const pugi::xml_node role =
        resource.child("meta_attributes").find_child_by_attribute("name", "target-role");
    return resource && std::string_view(role.attribute("value").value()) != "Stopped";
  }
  bool may_run(const Workload::Owed& owed, const Machine& m, const cib::Document& document) const {
    const auto is_off = [&](const char* attribute, bool permanent) {
      const auto value = controller::attribute_value(document, m.name, attribute, permanent);
      return !value || *value == "off" || *value == "0";
    };
    const bool banned = std::ranges::any_of(bench_.workload.rules.bans, [&](const Workload::Ban& ban) {
      return ban.service == owed.services[0] && ban.holds_on(m.name);
    });
    const auto failed = failures_.find(m.name);
    return !banned && is_off("standby", true) && is_off("shutdown", false) &&
           (failed == failures_.end() || !failed->second.contains(owed.top));
  }
  // What has failed on a node may be kept away from it: until its failures expire and the DC plans anew.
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
          if (service == nullptr) continue;
          const WallTime when{Seconds(pair.attribute("value").as_llong())};
          const bool over = clocks_agree && expires(document, resource) &&
                            bench_.world().wall() - when > kExpiry + kRecheck;
          if (!over) failures_[node].insert(service->top);
        }
      }
    }
  }
  static bool expires(const cib::Document& document, const std::string& resource) {
    const pugi::xml_node found = document.section("resources").find_node([&](const pugi::xml_node& node) {
      return std::string_view(node.name()) == "primitive" && node.attribute("id").value() == resource;
    });
    return !found.child("meta_attributes").find_child_by_attribute("name", "failure-timeout").empty();
  }

  static constexpr std::string_view kLastFailure = "last-failure-";
  static constexpr Seconds kLook{5}, kPatience{120};
  static constexpr Seconds kFencing{240};  // Until a device that was bad is asked again: it may have hung.
  static constexpr Seconds kExpiry{20};    // The only failure-timeout that is drawn.
  static constexpr Seconds kRecheck{75};   // The longest interval that is set, and a margin.
  Time troubled_{}, unfenced_{-kFencing}, planned_{};
  std::map<std::string, Time> missing_;                    // Since when, at the latest.
  std::map<std::string, std::set<std::string>> failures_;  // By node: what failed there, by its top resource.
};

}  // namespace

std::unique_ptr<Checker> check_failover(Bench& bench) { return std::make_unique<Failover>(bench); }

}  // namespace systole::sim
