// S16: plans are pure, and empty at rest. Liveness: once faults have stopped, one view, one DC, one document,
// and everything runs where the document says.
#include <algorithm>

#include "cib/reading/restarts.h"
#include "controller/inputs/exported_xml.h"
#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using Event = ClusterWorld::Event;
using Kind = Event::Kind;
using Machine = Cluster::Machine;

constexpr unsigned kMostStarts = 30, kMostViews = 40;
constexpr Seconds kLook{1};  // not_yet_stable() is asked at least so often.
constexpr Seconds kLongestPause{120};  // Before a restart: a minute, or two by the clock of another DC.

class Plans : public Checker {
 public:
  using Checker::Checker;
  void on_plan(Machine& m, WallTime, bool same_again) override {
    if (!same_again)
      bench_.violated("S16 pure plans", m.name + " plans otherwise when it plans the same document again");
  }
  void on_harm(Machine& m, const pengine::Violation& harm) override {
    bench_.violated("S21 verified plans", fmt::format("in a plan of {}: {}", m.name, harm.text));
  }
};

// Whether a member is not in standby, and so could hold a connection.
bool has_holder(const cib::Document& document) {
  return !document.section("nodes")
              .select_node("node[not(@type='remote') and not(*/nvpair[@name='standby' and @value='on'])]")
              .node()
              .empty();
}

// A resource that is in its pause after failures, during which the DC is idle. Empty: none.
std::string pausing(const Machine& dc) {
  const std::int64_t now = epoch_seconds(dc.node->local_now());
  for (const pugi::xpath_node& found :
       dc.node->cib().document().section("status").select_nodes(".//lrm_rsc_op[@restart-at]")) {
    const std::int64_t end = found.node().attribute("restart-at").as_llong();
    if (end >= now && end <= now + kLongestPause.count()) return found.parent().attribute("id").value();
  }
  return {};
}

}  // namespace

std::unique_ptr<Checker> check_plans(Bench& bench) { return std::make_unique<Plans>(bench); }

void Rest::happened(const Event& event) {
  // Of one node: with a clone whose order constraints are not interleaved, each node that comes back restarts
  // all.
  if (!calm_ || event.kind != Kind::kStarted || ++starts_[{event.resource, event.node}] <= kMostStarts)
    return;
  bench_.violated("L6 no ping-pong", fmt::format("{} was started {} times on a node after faults had stopped",
                                                 event.resource, kMostStarts + 1));
}

void Rest::on_view(Machine&, const membership::View&) {
  // A rolling restart may still be under way, of two to three views for each node.
  const unsigned nodes = bench_.workload.nodes;
  if (calm_ && ++views_ > (kMostViews + 3 * nodes) * nodes)
    bench_.violated("L8 calm ring",
                    fmt::format("{} views after faults had stopped", views_ / bench_.workload.nodes));
}

void Rest::on_plan(Machine&, WallTime now, bool) { planned_ = now; }

// By the time of the last plan: what has expired since is due at the next recheck.
LeftToDo Rest::left_to_do() {
  const Machine* dc = bench_.cluster.dc();
  if (dc == nullptr) return {"there is no DC"};
  pengine::Options options;
  options.now = planned_;
  const pengine::Plan plan = pengine::schedule(dc->node->cib().document(), options);
  const auto& actions = plan.graph.actions;
  // Pseudo actions alone (load_stopped of placement strategies, as Pacemaker has it) do nothing.
  LeftToDo left;
  const auto real = std::ranges::find_if(
      actions, [](const pengine::Action& action) { return action.kind != pengine::Action::Kind::kPseudo; });
  if (real != actions.end()) left.action = real->key;
  left.moves = std::ranges::any_of(plan.decisions, [](const pengine::Decision& decision) {
    return decision.action != "Restart" && decision.action != "Recover" && decision.action != "Reload" &&
           decision.action != "Fence";
  });
  if (left.moves) left.input = controller::scheduler_input_xml(dc->node->cib().document(), planned_);
  return left;
}

void Rest::calm() { calm_ = held_apart_ = bench_.world().now(); }

// Whatever else is still to be done: rings do not wait for it.
void Rest::judge_rings(const std::string& trouble) {
  const Time now = bench_.world().now();
  const auto held = [&](const auto& m) {
    return !m->alive() || m->left() || m->ring->status().peers.size() + 1 < bench_.workload.nodes ||
           m->host->paused() || now < m->born + kLook ||
           std::ranges::any_of(m->ring->status().peers,
                               [](const auto& peer) { return peer.quarantine > Duration{}; });
  };
  if (trouble.empty() || std::ranges::any_of(bench_.cluster.machines(), held)) held_apart_ = now;
  const Duration device =
      bench_.cluster.device() == nullptr ? Duration{} : bench_.cluster.config().quorum.device.sync_timeout;
  if (now - held_apart_ <= Bounds::kOneView + device) return;
  bench_.violated("L1 one view", fmt::format("{} s after nothing kept them apart any more: {}",
                                             (now - held_apart_) / Seconds(1), trouble));
}

std::string Rest::not_yet_one_view() const {
  const Machine* first = bench_.cluster.machines()[0].get();
  for (const auto& m : bench_.cluster.machines()) {
    if (!m->alive()) return "L1 one view: " + m->name + " is not running";
    if (m->ring->status().state != membership::RingStatus::State::kOperational)
      return "L1 one view: " + m->name + " has no ring";
    if (m->view != first->view)
      return fmt::format("L1 one view: {} and {} are in different views", first->name, m->name);
  }
  if (first->view.members.size() != bench_.workload.nodes) return "L1 one view: the view is not whole";
  std::uint8_t common = membership::kLevels.newest;
  for (const auto& m : bench_.cluster.machines()) common = std::min(common, m->ring->status().levels.newest);
  return first->view.level == common ? "" : "L1 one view: it does not have the highest level that all speak";
}

std::string Rest::not_yet_stable() {
  std::string apart = not_yet_one_view();
  judge_rings(apart);
  if (!apart.empty()) return apart;
  const Machine& first = *bench_.cluster.machines()[0];
  std::size_t idle = 0;
  for (const auto& m : bench_.cluster.machines()) {
    if (m->host->paused()) return "L2 one DC: " + m->name + " sleeps";
    if (!m->node->status().synced) return "L5 one configuration: " + m->name + " is not synced";
    if (m->node->cib().version() != first.node->cib().version())
      return "L5 one configuration: " + m->name + " has another version";
    const controller::NodeStatus status = m->node->status();
    if (status.dc != first.node->status().dc) return "L2 one DC: " + m->name + " knows another DC";
    if (status.state == "S_IDLE") {
      ++idle;
      if (const std::string resource = pausing(*m); !resource.empty())
        return fmt::format("L3 what runs: {} waits for its restart", resource);
    }
    if (status.state != "S_IDLE" && status.state != "S_NOT_DC")
      return fmt::format("L2 one DC: {} is in {}", m->name, status.state);
  }
  const cib::Document& document = first.node->cib().document();
  const cib::restarts::Notes restarts = cib::restarts::read(document);
  if (!restarts.requests.empty())
    return "L3 what runs: the request " + restarts.requests.front().id + " is open";
  for (const cib::restarts::Rollout& rollout : restarts.rollouts)
    if (rollout.state == cib::restarts::Rollout::State::kGoesOn)
      return fmt::format("L3 what runs: the rollout of {} goes on: {}", rollout.clone, rollout.reason);
  for (const auto& [name, remote] : bench_.cluster.remotes().all()) {
    const bool wanted =
        remote.container.empty()
            ? !document.section("resources").find_child_by_attribute("id", name.c_str()).empty() &&
                  has_holder(document)
            : remote.carrier != nullptr;
    if (wanted && !is_connected(document, name))
      return fmt::format("L3 what runs: {} is not connected", name);
  }
  return idle == 1 ? "" : fmt::format("L2 one DC: {} of them are idle", idle);
}

// What the document says of each service and node, against what is true.
std::string Rest::not_as_believed() {
  const cib::Document& document = bench_.cluster.machines()[0]->node->cib().document();
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    const std::string node = state.attribute("uname").value();
    for (const pugi::xml_node resource : state.child("lrm").child("lrm_resources").children("lrm_resource")) {
      const std::string id = resource.attribute("id").value();
      if (bench_.workload.service(id) == nullptr) continue;
      const auto [task, rc] = last_action(resource);
      const bool said = rc == 0 ? task != "stop" && task != "migrate_to" : rc == 8;
      const bool unsure = rc != 0 && rc != 7 && rc != 8;
      if (unsure || said == bench_.real().active(node, id)) continue;
      return fmt::format("{} {} on {}, and the document says otherwise", id, said ? "does not run" : "runs",
                         node);
    }
  }
  return {};
}

// Whatever an order's first ends in, nothing that needs it runs on without.
void Rest::in_order() {
  const auto is_up = [&](const Workload::Up& up) {
    return !(up.promoted ? bench_.real().where_promoted(up.service) : bench_.real().where(up.service))
                .empty();
  };
  for (const auto& order : bench_.workload.rules.orders) {
    if (order.down == Workload::Order::Down::kFreely || !is_up(order.then) ||
        std::ranges::any_of(order.first, is_up))
      continue;
    bench_.violated("S10 order",
                    fmt::format("{} is up at rest, {} is not", order.then.service, order.first[0].service));
  }
}

// Colocations by a node attribute (the rack) are judged only here, at rest.
void Rest::colocated() {
  const Workload::Rules& rules = bench_.workload.rules;
  // Whether `first` runs where `node` is.
  const auto near = [&](const std::string& first, const std::string& node) {
    return std::ranges::any_of(bench_.real().where(first),
                               [&](const std::string& other) { return rack_of(other) == rack_of(node); });
  };
  const auto each = [&](const std::vector<Workload::Pair>& pairs, auto is_well, const char* how) {
    for (const auto& [first, then] : pairs) {
      for (const std::string& node : bench_.real().where(then))
        if (!is_well(first, node))
          bench_.violated("S10 colocation", fmt::format("{} runs on {} {} {}", then, node, how, first));
    }
  };
  each(
      rules.apart, [&](const auto& first, const auto& node) { return !bench_.real().active(node, first); },
      "beside");
  each(
      rules.with, [&](const auto& first, const auto& node) { return bench_.real().active(node, first); },
      "without");
  each(rules.with_in_racks, near, "in another rack than");
  each(
      rules.apart_in_racks, [&](const auto& first, const auto& node) { return !near(first, node); },
      "in the rack of");
}

void Rest::at_rest() {
  if (const std::string why = not_as_believed(); !why.empty()) bench_.violated("L3 what runs", why);
  in_order();
  colocated();
  const cib::Document& document = bench_.cluster.machines()[0]->node->cib().document();
  for (const auto& service : bench_.workload.services) {
    const bool deleted = service.comes_and_goes &&
                         !document.section("resources").find_child_by_attribute("id", service.id.c_str());
    if (deleted && !bench_.real().where(service.id).empty())
      bench_.violated("L3 what runs", service.id + " has been deleted, and runs");
  }
  if (ticket_granted(document) || bench_.workload.ticket_freezes()) return;
  const bool promotes = bench_.workload.ticket_promotes;
  for (const std::string& service : bench_.workload.ticketed) {
    const auto where = promotes ? bench_.real().where_promoted(service) : bench_.real().where(service);
    if (!where.empty())
      bench_.violated("L3 what runs",
                      fmt::format("{} {} without its ticket", service, promotes ? "is promoted" : "runs"));
  }
}

}  // namespace systole::sim
