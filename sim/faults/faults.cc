// The faults of hosts, networks, disks, agents, devices and clocks. What administrators do is in admin.cc.
#include "sim/faults/faults.h"

#include <algorithm>

#include "controller/bus.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;

constexpr Duration kUnderWay = Milliseconds(5);  // At most, in a network that is whole.

std::uint64_t datagrams_taken(const Machine& m) {
  std::uint64_t taken = 0;
  for (const auto& link : m.ring->status().links) taken += link.received.packets + link.link_received.packets;
  return taken;
}

void keep_awake(World& world, Time until) {
  world.wake();
  if (world.now() < until) world.after(Milliseconds(5), [&world, until] { keep_awake(world, until); });
}

// Up to 70 % of the silence for which the members are configured to wait. The ring's time goes on for a while
// afterwards: if it stopped before the token has gone round, the next silence would add to this one.
Duration brief_silence(Cluster& cluster, SeededRandom& random) {
  const membership::RingParameters ring = membership::ring_parameters(cluster.config());
  const Duration patience = ring.token + (cluster.config().wait_for_consensus ? ring.consensus : Duration{});
  const Duration silence = random.between(Milliseconds(10), patience * 7 / 10);
  keep_awake(cluster.world(), cluster.world().now() + silence + 2 * ring.token);
  return silence;
}

}  // namespace

Injector::Injector(Cluster& cluster, const Workload& workload, Administration administration)
    : cluster_(cluster),
      world_(cluster.world()),
      workload_(workload),
      administration_(std::move(administration)),
      conf_{cluster.config().totem.token, 1, cluster.machines().size() - (workload.newcomer ? 1 : 0)} {
  cluster_.observe(this);
  cluster_.real().listen([this](const ClusterWorld::Event& event) {
    if (event.kind == ClusterWorld::Event::Kind::kAgentRuns && workload_.habits.contains(event.resource)) {
      if (auto waiting = next_agent_.extract(event.action)) waiting.mapped()(event.node);
    }
    if (event.kind == ClusterWorld::Event::Kind::kAgentRuns && takes_agent_ && takes_agent_(event))
      takes_agent_ = nullptr;
    if (event.kind != ClusterWorld::Event::Kind::kFenceRuns) return;
    if (event.action == "status" && next_reading_ && !cluster_.real().powered(event.node))
      std::exchange(next_reading_, nullptr)(event.node, event.by);
    else if (event.action != "status" && next_fencing_)
      std::exchange(next_fencing_, nullptr)(event.node);
  });
}

void Injector::schedule() {
  clean_up_blocked();
  for (const Fault& fault : workload_.faults) {
    if (fault.kind == "attack") record();
  }
  for (const Fault& fault : workload_.faults) {
    world_.at(Time(fault.when), [this, &fault] { inject(fault); });
  }
}

void Injector::inject(const Fault& fault) {
  SeededRandom random(fault.draw);
  Machine& m = fault.node == 0 ? any(random) : *cluster_.machine(NodeId{fault.node});
  lasts_ = fault.lasts;
  if (administration_.allows && !administration_.allows(fault, m)) return;
  cluster_.disturb();
  world_.trace(fmt::format("FAULT {} ({})", fault.kind, m.name));
  (this->*fault_kind(fault.kind).bring)(m, random);
}

void Injector::on_message(Machine& m, NodeId sender, ByteView message) {
  const bool actions =
      !message.empty() && message[0] == static_cast<std::uint8_t>(controller::Channel::kController);
  if (!actions || !next_actions_ || m.view.members.empty() || sender != m.view.members.front().node) return;
  std::exchange(next_actions_, nullptr)();
}

// --- Hosts and daemons ------------------------------------------------------------------------------------

void Injector::crash_host(Machine& m, SeededRandom& random) {
  if (!m.alive()) return;
  cluster_.crash_host(m);
  cluster_.boot_after(m, random.between(Seconds(2), Seconds(40)));
}

void Injector::crash_daemon(Machine& m, SeededRandom& random) {
  if (!m.alive()) return;
  cluster_.crash_daemon(m);
  cluster_.boot_after(m, random.between(Milliseconds(50), Seconds(20)));
}

// systemd starts the daemon again 1 s after its end.
void Injector::crash_restart(Machine& m, SeededRandom& random) {
  if (!m.alive()) return;
  cluster_.crash_daemon(m);
  cluster_.boot_after(m, Seconds(1) + random.between({}, Milliseconds(500)));
}

void Injector::crash_loop(Machine& m, SeededRandom& random) {
  const Duration lives = random.between(Milliseconds(100), Seconds(random.chance(0.5) ? 2 : 15));
  Duration when{};
  for (std::uint64_t i = 3 + random.below(6); i > 0; --i, when += lives + Milliseconds(1500)) {
    world_.after(when, [this, &m, draw = random.next(), round = flapping_] {
      SeededRandom own(draw);
      if (round == flapping_) crash_restart(m, own);
    });
  }
}

void Injector::crash_in_action(Machine& m, SeededRandom& random) {
  const bool not_fenced = random.chance(0.5);
  const Time until = world_.now() + Seconds(20);
  takes_agent_ = [this, own = SeededRandom(random.next()), until,
                  round = flapping_](const ClusterWorld::Event& event) mutable {
    if (world_.now() > until || round != flapping_) return true;
    if (event.action == "monitor" || event.action == "notify" || own.chance(0.5)) return false;
    world_.after(Milliseconds(1), [this, own, node = event.node]() mutable {
      world_.trace("FAULT the daemon of " + node + " crashes during an action");
      crash_restart(cluster_.machine(node), own);
    });
    return true;
  };
  // Then only the next daemon's report keeps the service from running twice.
  if (not_fenced)
    for (const char* device : {"fence_sim", "fence_sim2"}) cluster_.real().devices[device].fails = 1;
  random.chance(0.5) ? admin_move(m, random) : admin_standby(m, random);
}

void Injector::crash_at(Machine& m, SeededRandom& random) {
  const bool host = random.chance(0.4);
  const Duration back = random.between(Milliseconds(50), Seconds(20));
  m.host->after_events(1 + random.below(random.chance(0.5) ? 20 : 400), [this, &m, host, back] {
    if (!m.alive()) return;
    world_.trace(fmt::format("FAULT it happens: {} of {} dies", host ? "the host" : "the daemon", m.name));
    host ? cluster_.crash_host(m) : cluster_.crash_daemon(m);
    cluster_.boot_after(m, back);
  });
}

// Looks every 50 us for a write that is under way, for 20 s at most.
void Injector::crash_in_sync(Machine& m, SeededRandom& random) {
  const bool host = random.chance(0.5);
  const Duration back = random.between(Milliseconds(50), Seconds(20));
  const Time until = world_.now() + Seconds(20);
  const auto look = std::make_shared<std::function<void()>>();
  *look = [this, &m, host, back, until, weak = std::weak_ptr(look)] {
    if (!m.alive() || world_.now() > until) return;
    if (m.disk.pending > 0) {
      world_.trace(fmt::format("FAULT {} dies while its disk writes", m.name));
      host ? cluster_.crash_host(m) : cluster_.crash_daemon(m);
      return cluster_.boot_after(m, back);
    }
    m.host->after_events(1, [self = weak.lock()] { (*self)(); });
  };
  m.host->after_events(1, [look] { (*look)(); });
}

void Injector::die_young(Machine& m, SeededRandom& random) {
  cluster_.crash_daemon(m);
  const std::uint64_t times = 1 + random.below(5);
  Duration when{};
  for (std::uint64_t i = 0; i < times; ++i) {
    when += random.between(Milliseconds(1), Milliseconds(300));
    cluster_.boot_after(m, when);
    when += random.between(Milliseconds(1), random.chance(0.5) ? Milliseconds(60) : Milliseconds(2000));
    world_.after(when, [this, &m] { cluster_.crash_daemon(m); });
  }
  cluster_.boot_after(m, when + random.between(Milliseconds(10), Seconds(10)));
}

void Injector::blackout(Machine&, SeededRandom& random) {
  for (const auto& m : cluster_.machines()) {
    if (m->alive()) cluster_.crash_host(*m);
    cluster_.boot_after(*m, random.between(Seconds(1), Seconds(random.chance(0.7) ? 4 : 30)));
  }
}

void Injector::dc_loss(Machine&, SeededRandom& random) {
  const std::uint64_t how = random.below(3);
  const Duration after =
      random.chance(0.3) ? Duration::zero() : random.between(Duration::zero(), Milliseconds(300));
  const Duration back = random.between(Milliseconds(50), Seconds(20));
  next_actions_ = [this, how, after, back] {
    world_.after(after, [this, how, back] {
      Machine* dc = cluster_.dc();
      if (dc == nullptr) return;
      world_.trace(fmt::format("FAULT the DC {} {}", dc->name, how == 2 ? "sleeps" : "dies"));
      if (how == 2) return dc->host->pause(back);
      how == 1 ? cluster_.crash_host(*dc) : cluster_.crash_daemon(*dc);
      cluster_.boot_after(*dc, back);
    });
  };
}

void Injector::back_while_fenced(Machine& m, SeededRandom& random) {
  const Duration after = random.between(Duration::zero(), Milliseconds(400));
  next_fencing_ = [this, after](const std::string& target) {
    world_.after(after, [this, target] {
      Machine& shot = cluster_.machine(target);
      world_.trace("FAULT " + target + " comes back while it is fenced");
      world_.heal();
      cluster_.crash_daemon(shot);
      cluster_.boot(shot);
    });
  };
  if (random.chance(0.5))
    isolate(m, random);
  else
    cluster_.crash_daemon(m), cluster_.boot_after(m, Seconds(40));
}

void Injector::shooter_sleeps(Machine& m, SeededRandom& random) {
  const Duration nap = random.between(Seconds(10), Seconds(40));
  next_reading_ = [this, nap](const std::string& target, const std::string& by) {
    world_.trace(fmt::format("FAULT {} sleeps while it reads that {} is off", by, target));
    for (const char* device : {"fence_sim", "fence_sim2"}) cluster_.real().devices[device].spared = by;
    cluster_.machine(by).host->pause(nap);
  };
  crash_host(m, random);
}

void Injector::back_before_told(Machine& m, SeededRandom& random) {
  const Duration lingers = random.between(Seconds(6), Seconds(15));
  next_reading_ = [this, lingers](const std::string& target, const std::string& by) {
    world_.trace(fmt::format("FAULT {} gets power again before {} hears that it was off", target, by));
    for (const char* device : {"fence_sim", "fence_sim2"}) cluster_.real().devices[device].lingers = lingers;
    cluster_.real().mend_feeds(target);
    cluster_.real().give_power(target, "fence_sim", "somebody");
  };
  crash_host(m, random);
}

void Injector::pause(Machine& m, SeededRandom& random) {
  if (m.alive()) m.host->pause(random.between(Milliseconds(10), Milliseconds(900)));
}

void Injector::pause_briefly(Machine& m, SeededRandom& random) {
  if (m.alive()) m.host->pause(brief_silence(cluster_, random));
}

void Injector::cut_briefly(Machine& m, SeededRandom& random) {
  isolate(m, random);
  world_.after(brief_silence(cluster_, random), [this] {
    world_.heal();
    cluster_.disturb();
  });
}

void Injector::pause_long(Machine& m, SeededRandom& random) {
  if (m.alive()) m.host->pause(random.between(Milliseconds(1000), Seconds(random.chance(0.7) ? 12 : 90)));
}

void Injector::main_loop_hangs(Machine& m, SeededRandom& random) {
  if (m.alive()) m.host->hang(random.between(Milliseconds(500), Seconds(random.chance(0.5) ? 12 : 40)));
}

// --- The network ------------------------------------------------------------------------------------------

void Injector::partition(Machine&, SeededRandom& random) {
  world_.heal();
  const std::uint64_t sides = 2 + random.below(2);
  std::vector<std::uint64_t> side;
  for (std::size_t i = 0; i < cluster_.machines().size(); ++i) side.push_back(random.below(sides));
  for (std::size_t a = 0; a < side.size(); ++a) {
    for (std::size_t b = 0; b < side.size(); ++b) {
      if (side[a] != side[b]) world_.cut(cluster_.machines()[a]->name, cluster_.machines()[b]->name);
    }
  }
}

void Injector::one_way(Machine& m, SeededRandom& random) {
  if (const Machine* other = another(m, random)) world_.cut(m.name, other->name);
}

void Injector::minority(Machine& m, SeededRandom& random) {
  Machine* const back = another(m, random);
  if (back == nullptr) return;
  world_.heal();
  for (const auto& other : cluster_.machines()) {
    if (other.get() == &m || other.get() == back) continue;
    for (const Machine* inside : {static_cast<const Machine*>(&m), static_cast<const Machine*>(back)}) {
      world_.cut(inside->name, other->name);
      world_.cut(other->name, inside->name);
    }
  }
  for (const char* device : {"fence_sim", "fence_sim2"}) cluster_.real().devices[device].spared = m.name;
  const Duration standby = random.between(Seconds(30), Seconds(60));
  world_.after(standby, [this, &m] {
    if (m.alive())
      m.node->set_attribute(m.name, "standby", "on", false, told<Result<void>>(m, "standby of " + m.name));
  });
  world_.after(standby + random.between(Seconds(2), Seconds(30)),
               [this] { cluster_.real().devices.clear(); });
}

void Injector::partial(Machine& m, SeededRandom& random) {
  const Machine* other = another(m, random);
  if (other == nullptr) return;
  world_.cut(m.name, other->name);
  world_.cut(other->name, m.name);
}

void Injector::isolate(Machine& m, SeededRandom& random) {
  const bool both = random.chance(0.7), out = random.chance(0.5);
  for (const auto& other : cluster_.machines()) {
    if (other.get() == &m) continue;
    if (both || out) world_.cut(m.name, other->name);
    if (both || !out) world_.cut(other->name, m.name);
  }
}

void Injector::unplug(Machine& m, SeededRandom& random) {
  world_.unplug(m.addresses[random.below(m.addresses.size())]);
}

void Injector::flap(Machine& m, SeededRandom& random) {
  const std::uint64_t times = 3 + random.below(10);
  Duration when{};
  for (std::uint64_t i = 0; i < times; ++i) {
    when += random.between(Milliseconds(50), Seconds(3));
    world_.after(when, [this, &m, off = i % 2 == 0, round = flapping_] {
      if (round != flapping_) return;
      cluster_.disturb();
      for (const std::string& address : m.addresses) off ? world_.unplug(address) : world_.plug(address);
    });
  }
}

void Injector::heal(Machine&, SeededRandom&) { world_.heal(); }

void Injector::loss(Machine&, SeededRandom& random) {
  NetworkFaults& n = world_.network;
  n.loss = 0.2 * static_cast<double>(random.below(100)) / 100;
  n.duplication = n.corruption = n.loss / 4;
  n.spike = 0.05;
  end_soon_for_many();
}

void Injector::spikes(Machine&, SeededRandom& random) {
  world_.network.spike = random.chance(0.5) ? 0.3 : 0.02;
  world_.network.spike_most = random.between(Milliseconds(100), Seconds(3));
  end_soon_for_many();
}

// Links of many nodes beat tens of thousands of times a second in all, and a network that loses some of it
// never comes to rest: an hour of that would take hours, and tell no more than its beginning.
void Injector::end_soon_for_many() {
  if (cluster_.machines().size() <= 8) return;
  world_.after(Seconds(20), [this, round = ++lossy_] {
    if (round != lossy_ || world_.network.loss == 1) return;
    cluster_.disturb();
    world_.trace("FAULT no datagram is lost, late or corrupted any more");
    world_.network = {};
  });
}

void Injector::freeze(Machine&, SeededRandom& random) {
  world_.network.loss = 1;
  frozen_until_ = world_.now() + random.between(Seconds(5), Seconds(90));
  world_.at(frozen_until_, [this] {
    if (world_.now() < frozen_until_ || world_.network.loss < 1) return;
    cluster_.disturb();
    world_.trace("FAULT the network thaws");
    world_.network = {};
  });
}

void Injector::network_good(Machine&, SeededRandom&) { world_.network = {}; }

// --- Disks, agents, devices, clocks -----------------------------------------------------------------------

void Injector::disk_fails(Machine& m, SeededRandom& random) {
  m.disk.faults.fails = random.chance(0.5) ? 0.3 : 0;
  m.disk.faults.slow = 0.2;
  m.host->write_takes = Seconds(2);
}

void Injector::disk_full(Machine& m, SeededRandom& random) {
  m.disk.faults.full = m.host->files().full = true;
  m.disk.faults.read_only = m.host->files().read_only = random.chance(0.25);
}

void Injector::disk_lies(Machine& m, SeededRandom& random) {
  m.disk.faults.lies = 1 + static_cast<unsigned>(random.below(3));
}

void Injector::disk_good(Machine&, SeededRandom&) {
  for (const auto& m : cluster_.machines()) {
    m->host->write_takes = {};
    m->disk.faults = {};
    m->host->files().full = m->host->files().read_only = false;
  }
}

void Injector::agents_bad(Machine&, SeededRandom&) {
  // A large cluster would do nothing but shoot its nodes, which takes hours to simulate.
  const double often = 0.1 * std::min(1.0, 8.0 / static_cast<double>(cluster_.machines().size()));
  AgentFaults& faults = cluster_.real().agents;
  faults.start_fails = faults.stop_fails = faults.promote_fails = faults.monitor_fails = often;
  faults.service_dies = often;
}

void Injector::agents_hang(Machine&, SeededRandom&) { cluster_.real().agents.hangs = 0.05; }

void Injector::agents_lie(Machine&, SeededRandom&) {
  AgentFaults& faults = cluster_.real().agents;
  faults.start_lies = faults.monitor_lies = faults.service_dies = 0.1;
}

void Injector::agents_good(Machine&, SeededRandom&) { cluster_.real().agents = {}; }

void Injector::service_dies(Machine& m, SeededRandom& random) {
  std::vector<std::string> here;
  for (const auto& [at, activity] : cluster_.real().activities()) {
    if (at.first == m.name) here.push_back(at.second);
  }
  if (!here.empty()) cluster_.real().die(m.name, here[random.below(here.size())]);
}

void Injector::fencing_bad(Machine&, SeededRandom& random) {
  FenceFaults& faults = cluster_.real().devices[random.chance(0.7) ? "fence_sim" : "fence_sim2"];
  faults.fails = 0.2;
  faults.hangs = faults.late = 0.1;
  faults.off_only = random.chance(0.2);
}

void Injector::fencing_lies(Machine&, SeededRandom& random) {
  FenceFaults& faults = cluster_.real().devices[random.chance(0.7) ? "fence_sim" : "fence_sim2"];
  faults.lies = random.chance(0.5) ? 0.3 : 1;
  faults.mute = 0.2;
}

void Injector::fencing_good(Machine&, SeededRandom&) { cluster_.real().devices.clear(); }

void Injector::mended(Machine& m, SeededRandom& random) {
  disk_good(m, random);
  agents_good(m, random);
  fencing_good(m, random);
  network_good(m, random);
}

void Injector::device_dies(Machine&, SeededRandom& random) { cluster_.device()->die(random); }

void Injector::device_cut(Machine&, SeededRandom& random) {
  for (const auto& m : cluster_.machines()) {
    if (random.chance(0.5)) cluster_.device()->cut(*m->host);
  }
}

void Injector::device_alone(Machine& m, SeededRandom& random) {
  if (random.chance(0.5)) cluster_.device()->cut(*m.host);
  isolate(m, random);
}

void Injector::device_late(Machine& m, SeededRandom& random) { cluster_.device()->slow(*m.host, random); }
void Injector::device_breaks(Machine&, SeededRandom& random) { cluster_.device()->spoil(random); }

void Injector::device_good(Machine&, SeededRandom&) {
  cluster_.device()->mend();
  cluster_.real().heuristics.clear();
}

void Injector::heuristics_fail(Machine& m, SeededRandom& random) {
  cluster_.real().heuristics[m.name] = {.fails = random.chance(0.7) ? 1 : 0.3};
}

void Injector::heuristics_hang(Machine& m, SeededRandom& random) {
  cluster_.real().heuristics[m.name] = {.hangs = random.chance(0.7) ? 1 : 0.3};
}

void Injector::clock_jumps(Machine& m, SeededRandom& random) {
  m.host->wall_offset += random.between(-Seconds(3600), Seconds(3600));
}

// Keeps some of the datagrams that nothing can have kept from their receiver.
void Injector::record() {
  world_.tap = [this, count = std::size_t{0}](const Endpoint& from, const Endpoint& to,
                                              ByteView datagram) mutable {
    if (++count % 7 != 0 || !world_.whole() || !world_.network.fits(datagram)) return;
    for (const auto& m : cluster_.machines()) {
      if (!m->alive() ||
          std::find(m->addresses.begin(), m->addresses.end(), to.address) == m->addresses.end())
        continue;
      const std::size_t place = count / 7 % 32;
      if (place >= recorded_.size()) recorded_.emplace_back();
      recorded_[std::min(place, recorded_.size() - 1)] = {from,
                                                          to,
                                                          Bytes(datagram.begin(), datagram.end()),
                                                          m->name,
                                                          m->life,
                                                          world_.now(),
                                                          world_.ring_now()};
    }
  };
}

// What is altered, and what its receiver has had already in this life, must not be taken, whatever address it
// seems to come from.
void Injector::attack(Machine& m, SeededRandom& random) {
  for (int i = 0; i < 20 && !recorded_.empty(); ++i) {
    Recorded copy = recorded_[random.below(recorded_.size())];
    const bool elsewhere = random.chance(0.3), altered = !copy.bytes.empty() && random.chance(0.5);
    if (elsewhere) copy.to.address = m.addresses[0];
    if (altered)
      copy.bytes[random.below(copy.bytes.size())] ^= static_cast<std::uint8_t>(1 + random.below(255));
    if (altered && random.chance(0.3)) copy.bytes.resize(random.below(copy.bytes.size()));
    if (random.chance(0.3)) copy.from = {"10.0.0.250", 5405};
    Machine* receiver = elsewhere ? &m : &cluster_.machine(copy.receiver);
    world_.inject(
        copy.from, copy.to, copy.bytes,
        [this, receiver, elsewhere, altered, copy, before = std::uint64_t{0}](bool after) mutable {
          // Its own datagrams come back to the sender, or go to whom they were not meant for: only
          // these two may be new.
          const bool had = !elsewhere && receiver->life == copy.life &&
                           world_.ring_now() - copy.sent > kUnderWay &&
                           receiver->host->paused_until() < copy.when;
          if (!receiver->alive() || !(altered || had)) return;
          const std::uint64_t taken = datagrams_taken(*receiver);
          if (after && taken != before)
            administration_.outsider(fmt::format("{} took {} from an outsider", receiver->name,
                                                 altered ? "an altered datagram" : "a datagram again"));
          before = taken;
        });
  }
}

// --- The end of faults ------------------------------------------------------------------------------------

void Injector::calm() {
  world_.trace("CALM from here on nothing fails any more");
  cluster_.disturb();
  world_.heal();
  world_.network = {};
  ++flapping_;
  next_actions_ = nullptr;
  next_fencing_ = nullptr;
  next_reading_ = nullptr;
  next_agent_.clear();
  cluster_.real().local_faults.clear();
  services_good(*cluster_.machines()[0], world_.random());
  cluster_.real().agents = {};
  cluster_.real().broken_agents.clear();
  cluster_.real().devices.clear();
  if (cluster_.device() != nullptr) device_good(*cluster_.machines()[0], world_.random());
  for (const auto& m : cluster_.machines()) {
    m->disk.faults = {};
    m->host->write_takes = {};
    m->host->files().full = m->host->files().read_only = false;
    m->host->after_events(0, nullptr);
  }
  put_right_ = true;
  switch_on();
}

void Injector::switch_on() {
  for (const auto& m : cluster_.machines()) {
    cluster_.real().mend_feeds(m->name);
    if (!cluster_.real().powered(m->name)) cluster_.set_power(m->name, true, "an administrator");
    if (!m->alive()) cluster_.boot_after(*m, Seconds(6));
  }
  bring_back_remotes();
  finish_adding();
  finish_arbitrator_change();
  copy_keys();
  // Once, when all are there to remember it.
  Machine* dc = cluster_.dc();
  if (!put_right_ || dc == nullptr || dc->view.members.size() < cluster_.machines().size()) return;
  put_right_ = false;
  property(*dc, "maintenance-mode", "false");
  // Where each plan moves something, that is not to come before all has been quiet (Run::rest()).
  property(*dc, "cluster-recheck-interval", fmt::format("{}s", workload_.recheck.count()));
  // Without its ticket, what the policy "freeze" keeps where it is also keeps its node from leaving.
  if (workload_.ticket_freezes()) grant_ticket(*dc, true);
}

}  // namespace systole::sim
