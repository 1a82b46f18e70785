// The faults of remote and guest nodes, and of their connections.
#include "sim/faults/faults.h"

namespace systole::sim {

RemoteHosts::Remote& Injector::some_remote(SeededRandom& random) {
  auto& all = cluster_.remotes().all();
  RemoteHosts::Remote& remote = std::next(all.begin(), static_cast<int>(random.below(all.size())))->second;
  world_.trace("FAULT it concerns " + remote.host->name());
  return remote;
}

void Injector::remote_dies(Cluster::Machine&, SeededRandom& random) {
  RemoteHosts::Remote& remote = some_remote(random);
  if (remote.carrier == nullptr) return;
  if (!remote.container.empty())
    return cluster_.real().die(std::string(remote.carrier->name()), remote.container);
  cluster_.remotes().crash_host(remote);
  cluster_.remotes().boot_after(remote, random.between(Seconds(2), Seconds(40)));
}

void Injector::remote_vanishes(Cluster::Machine&, SeededRandom& random) {
  if (RemoteHosts::Remote& remote = some_remote(random); remote.container.empty())
    cluster_.remotes().crash_host(remote);
}

void Injector::remote_breaks(Cluster::Machine&, SeededRandom& random) {
  std::vector<std::pair<std::string, std::string>> places;
  for (const auto& [place, activity] : cluster_.real().activities())
    if (cluster_.remotes().find(place.first) != nullptr) places.push_back(place);
  if (places.empty()) return;
  const auto& [node, service] = places[random.below(places.size())];
  spoil(node, service, LocalFault::kBroken, random.between(Seconds(120), Seconds(150)));
}

void Injector::remote_crashes(Cluster::Machine&, SeededRandom& random) {
  RemoteHosts::Remote& remote = some_remote(random);
  cluster_.remotes().crash_daemon(remote);
  cluster_.remotes().boot_after(remote,
                                random.between(Milliseconds(50), Seconds(random.chance(0.5) ? 1 : 20)));
}

void Injector::remote_sleeps(Cluster::Machine&, SeededRandom& random) {
  if (RemoteHosts::Remote& remote = some_remote(random); remote.node)
    remote.host->pause(random.between(Milliseconds(100), Seconds(random.chance(0.5) ? 5 : 60)));
}

void Injector::remote_leaves(Cluster::Machine&, SeededRandom& random) {
  if (RemoteHosts::Remote& remote = some_remote(random); remote.node) remote.node->shutdown();
}

void Injector::remote_cut(Cluster::Machine&, SeededRandom& random) {
  const RemoteHosts::Remote& remote = some_remote(random);
  const bool from_all = random.chance(0.5);
  for (const auto& m : cluster_.machines())
    if (from_all || m->name == remote.holder) world_.cut(m->name, remote.host->name());
}

void Injector::remote_reset(Cluster::Machine&, SeededRandom& random) {
  for (const auto& each : some_remote(random).streams)
    if (const auto stream = each.lock()) stream->cut();
}

void Injector::holder_fails(Cluster::Machine&, SeededRandom& random) {
  Cluster::Machine& holder = cluster_.through(some_remote(random).host->name());
  constexpr void (Injector::* kWays[])(Cluster::Machine&, SeededRandom&) = {
      &Injector::crash_host, &Injector::crash_daemon, &Injector::isolate, &Injector::pause_long,
      &Injector::shutdown};
  (this->*kWays[random.below(std::size(kWays))])(holder, random);
}

void Injector::admin_remote(Cluster::Machine& m, SeededRandom& random) {
  const RemoteHosts::Remote& remote = some_remote(random);
  const std::string& name = remote.host->name();
  if (!m.alive()) return;
  if (!remote.container.empty() || random.chance(0.3))
    return m.node->set_attribute(name, "standby", random.chance(0.4) ? "on" : "off", true,
                                 told<Result<void>>(m, "standby of " + name));
  submit(m, "constraints",
         fmt::format(R"(<rsc_location id="through-{0}" rsc="{0}" node="{1}" score="1000"/>)", name,
                     any(random).name),
         cib::Op::Kind::kModify, "move " + name);
}

// Starts their hosts. Where every member has failed to connect, it does what the manual says: a cleanup.
void Injector::bring_back_remotes() {
  for (auto& [name, remote] : cluster_.remotes().all()) {
    if (!cluster_.real().powered(name)) cluster_.set_power(name, true, "an administrator");
    if (!remote.node) cluster_.remotes().boot_after(remote, Seconds(6));
    Cluster::Machine* dc = cluster_.dc();
    if (dc == nullptr || !remote.node || world_.now() < next_reconnect_[name] ||
        dc->node->status().state != std::string("S_IDLE") || is_connected(dc->node->cib().document(), name))
      continue;
    next_reconnect_[name] = world_.now() + Seconds(30);
    dc->node->cleanup({name, "", true, "", {}}, told<Result<void>>(*dc, "cleanup of " + name));
  }
}

}  // namespace systole::sim
