#include "sim/sbd/sbd_cluster.h"

namespace systole::sim {
namespace {

std::string sbd_property(const std::string& name, const std::string& value) {
  return fmt::format(
      R"(<cluster_property_set id="{0}-set"><nvpair id="{0}" name="{0}" value="{1}"/></cluster_property_set>)",
      name, value);
}

std::string sbd_cib(const ClusterShape& shape, const std::string& resources) {
  std::string nodes;
  for (unsigned i = 1; i <= shape.nodes; ++i) nodes += fmt::format(R"(<node id="{0}" uname="n{0}"/>)", i);
  const Seconds timeout = std::max(Seconds(60), 3 * shape.sbd.timeouts.msgwait);
  return fmt::format(
      R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>)"
      R"(<crm_config>{}</crm_config><nodes>{}</nodes><resources><primitive id="pill" class="stonith" type="sbd"/>{})"
      R"(<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="meta">)"
      R"(<nvpair id="sticks" name="resource-stickiness" value="100"/></meta_attributes><operations>)"
      R"(<op id="monitor" name="monitor" interval="5s"/></operations></primitive></resources><constraints/>)"
      R"(</configuration><status/></cib>)",
      sbd_property("stonith-timeout", fmt::format("{}s", timeout.count())), nodes, resources);
}

}  // namespace

SbdCluster::SbdCluster(World& world, ClusterShape shape, const std::string& resources) : world_(world) {
  shape.cib = sbd_cib(shape, resources);
  cluster_ = std::make_unique<Cluster>(world, std::move(shape));
  cluster_->observe(this);
  cluster_->real().listen([this](const ClusterWorld::Event& event) {
    if (event.kind == ClusterWorld::Event::Kind::kStopped && event.ran) ++stops;
    if (event.kind == ClusterWorld::Event::Kind::kStarted && holders().size() > 1)
      violated(fmt::format("B1 one copy: web runs on {}", fmt::join(holders(), " and ")));
  });
  world.checker = [this](const Host* host) {
    if (host == nullptr) return;
    for (const auto& m : cluster_->machines()) {
      const auto holds = m->host == host && m->alive() ? m->node->check_invariants() : Result<void>();
      if (!holds) violated(fmt::format("S23 invariants: {}: {}", m->name, holds.error().message));
    }
  };
}

void SbdCluster::on_fencing(Cluster::Machine& m, const stonith::Outcome& outcome) {
  outcomes.push_back(outcome);
  if (outcome.succeeded && cluster_->real().active(outcome.request.target, "web"))
    violated(fmt::format("B2 fenced means down: {} takes {} for fenced, where web runs", m.name,
                         outcome.request.target));
}

void SbdCluster::violated(const std::string& what) {
  if (!violation_.empty()) return;
  violation_ = what;
  world_.trace("VIOLATION " + what);
}

bool SbdCluster::run_until(const std::function<bool()>& done, Duration most) {
  for (const Time end = world_.now() + most; violation_.empty() && world_.now() < end;) {
    if (done()) return true;
    world_.run_for(Milliseconds(100));
  }
  return false;
}

bool SbdCluster::is_whole() {
  const auto& machines = cluster_->machines();
  return holders().size() == 1 && std::ranges::all_of(machines, [&](const auto& m) {
           return m->member() && m->view.members.size() == machines.size() && m->quorum.quorate &&
                  m->node->status().synced && !m->node->status().shutting_down && !m->guard->is_doomed() &&
                  m->node->fencer().open_requests().empty();
         });
}

void SbdCluster::stop(const std::string& node) {
  Cluster::Machine& m = machine(node);
  if (!m.alive()) return;
  m.awaited = true;
  m.node->shutdown();
}

void SbdCluster::start(const std::string& node) {
  machine(node).awaited = false;
  cluster_->boot(machine(node));
}

void SbdCluster::fence(const std::string& on, const std::string& target) {
  if (!machine(on).alive()) return;
  stonith::Request request{.target = target, .life = {}, .action = "reboot", .origin = "a person"};
  request.timeout = machine(on).node->fencer().registry().timeout;
  request.by_administrator = true;
  machine(on).node->fencer().fence(request, [](const stonith::Outcome&) {});
}

void SbdCluster::set_maintenance(const std::string& on, bool maintenance) {
  if (!machine(on).alive()) return;
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.section = "crm_config";
  op.xml = sbd_property("maintenance-mode", maintenance ? "true" : "false");
  op.allow_create = true;
  op.user = "root";
  machine(on).node->cib().submit(op, [](const Result<cib::Applied>&) {});
}

void SbdCluster::isolate(const std::string& node) {
  for (const std::string& address : machine(node).addresses) world_.unplug(address);
  cluster_->disturb();
}

}  // namespace systole::sim
