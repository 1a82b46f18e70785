// Restarts and rollouts that an administrator orders. The command only watches, so here there is none: it is
// as if each had been killed at once.
#include <algorithm>
#include <ranges>

#include "controller/records/notes.h"
#include "pengine/analysis/prediction/restart_requests.h"
#include "sim/draft.h"
#include "sim/faults/faults.h"

namespace systole::sim {

void draw_deployments(SeededRandom& random, Workload& w) {
  for (std::uint64_t left = 1 + random.below(6); left > 0; --left)
    w.faults.push_back({random.chance(0.5) ? "admin-restart" : "admin-rollout",
                        random.between({}, w.faults_end), random.next()});
  std::ranges::stable_sort(w.faults, {}, &Fault::when);
}

void Injector::admin_restart(Cluster::Machine& m, SeededRandom& random) {
  if (!m.alive()) return;
  const Workload::Service& service = workload_.services[random.below(workload_.services.size())];
  const std::vector<std::string> named{random.chance(0.5) ? service.top : service.id};
  const std::vector<std::string> nodes = cluster_.real().where(service.id);
  const std::string node = nodes.empty() || random.chance(0.6) ? "" : nodes[random.below(nodes.size())];
  const bool rolling = node.empty() && !service.single() && service.promoted == 0 && random.chance(0.5);
  const auto requests =
      pengine::restart_requests(m.node->cib().document(), m.node->local_now(), named, node, rolling);
  world_.trace(fmt::format("FAULT restart of {} {}{}: {}", named.front(), node, rolling ? " --rolling" : "",
                           requests ? "asked" : requests.error().message));
  if (!requests) return;
  const cib::Op op = controller::merge_notes(
      {std::from_range, *requests | std::views::transform(&cib::restarts::Request::xml)});
  submit(m, op.section, op.xml, op.kind, "restart of " + named.front());
  if (random.chance(0.4)) give_occasion(random);
}

void Injector::admin_rollout(Cluster::Machine& m, SeededRandom& random) {
  std::vector<std::string> cloned;
  for (const Workload::Service& service : std::span(workload_.services).first(workload_.steady))
    if (!service.single() && service.promoted == 0 &&
        workload_.cib.contains(fmt::format(R"(<primitive id="{}")", service.id)))
      cloned.push_back(service.id);
  if (cloned.empty()) return admin_restart(m, random);
  const std::string& id = cloned[random.below(cloned.size())];
  submit(m, "resources",
         fmt::format(
             R"(<primitive id="{0}"><meta_attributes id="{0}-rollout">{1}{2}</meta_attributes>)"
             R"(<instance_attributes id="{0}-params">)"
             R"(<nvpair id="{0}-address" name="address" value="{3}"/></instance_attributes></primitive>)",
             id, nvpair(id + "-rollout", "rollout", "true"),
             nvpair(id + "-rollout", "rollout-wait", std::to_string(random.below(8))), random.below(4)),
         cib::Op::Kind::kModify, "another version of " + id);
  if (random.chance(0.5))
    world_.after(random.between({}, Seconds(10)),
                 [this, round = flapping_, own = SeededRandom(random.next())]() mutable {
                   if (round == flapping_) give_occasion(own);
                 });
}

}  // namespace systole::sim
