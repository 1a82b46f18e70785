#include "sim/cluster/cluster.h"

#include <algorithm>

#include "base/check.h"
#include "controller/bus.h"
#include "controller/dc/follower.h"
#include "controller/fencing/sbd_fencing.h"
#include "controller/local/crash_record.h"
#include "controller/records/attributes.h"
#include "lrmd/watchdog_settings.h"
#include "membership/crypto/key.h"
#include "membership/quorum/quorum_owner.h"
#include "sim/cluster/programs.h"
#include "stonith/watchdog/promise.h"

namespace systole::sim {
namespace {

constexpr Duration kQuietLook = Milliseconds(100);  // Of ring time without a message, then it rests.
constexpr Duration kSettling = Seconds(5);  // Of ring time after the last disturbance in a faulty network.
constexpr Duration kRestart = Seconds(10);  // By whoever supervises the daemon.
constexpr Duration kBootTime = Seconds(5);

// Plans are made at once and come back after the time a worker thread might take.
class SimScheduler : public controller::SchedulerPort {
 public:
  using Seen = std::function<void(const pengine::Plan&, WallTime now, bool same_again)>;
  SimScheduler(Timers& timers, SeededRandom random, bool twice, Seen seen)
      : timers_(timers), random_(random), twice_(twice), seen_(std::move(seen)) {}
  void schedule(cib::Document snapshot, WallTime now, std::function<void(pengine::Plan)> done) override {
    follower_.take(std::move(snapshot));
    answer(now, done);
  }
  bool schedule_after(const std::vector<std::string>& patches, WallTime now,
                      const std::function<void(pengine::Plan)>& done, const std::function<void()>&) override {
    for (const std::string& patch : patches) check(follower_.follow(patch).has_value());
    answer(now, done);
    return true;
  }

 private:
  // What is left out of a plan because nothing changed must make no difference.
  void answer(WallTime now, const std::function<void(pengine::Plan)>& done) {
    pengine::Options options;
    options.now = now;
    options.verify_constraints = true;
    auto plan = std::make_shared<pengine::Plan>(follower_.plan(options));
    const bool same =
        !twice_ || pengine::schedule(follower_.document(), options).graph.to_xml(0) == plan->graph.to_xml(0);
    timers_.after(random_.between(Milliseconds(1), Milliseconds(30)), [this, plan, done, now, same] {
      seen_(*plan, now, same);
      done(std::move(*plan));
    });
  }

  Timers& timers_;
  SeededRandom random_;
  bool twice_;
  Seen seen_;
  controller::Follower follower_;
};

membership::ClusterConfig make_config(const ClusterShape& shape) {
  membership::ClusterConfig config;
  config.totem.cluster_name = shape.name;
  config.totem.cluster_uuid = shape.uuid;
  config.wait_for_consensus = shape.wait_for_consensus;
  if (shape.default_token) {
    config.totem.token = membership::TotemOptions::kDefaultToken;
    config.totem.token_is_default = true;
  }
  for (unsigned i = 1; i <= shape.nodes; ++i) {
    membership::ConfiguredNode node{NodeId{i}, fmt::format("n{}", i), {}, 1};
    for (unsigned link = 0; link < shape.links; ++link)
      node.addresses.push_back(fmt::format("10.{}.{}.{}", link, shape.subnet, i));
    config.nodes.push_back(std::move(node));
  }
  config.quorum = shape.quorum;
  config.quorum.expected_votes = shape.nodes;
  config.quorum.two_node = shape.nodes == 2;
  if (shape.device_votes > 0) {
    config.quorum.expected_votes = shape.nodes + shape.device_votes;
    config.quorum.two_node = false;
    config.quorum.device_votes = shape.device_votes;
    config.quorum.device = shape.device;
  }
  return config;
}

// As agents do, only if it has another value; and they do not mind an error.
void update_attribute(Cluster::Machine& m, const std::string& node, const std::string& name,
                      const std::string& value) {
  if (controller::attribute_value(m.node->cib().document(), node, name, false).value_or("") != value)
    m.node->set_attribute(node, name, value, false, [](const Result<void>&) {});
}

void install_programs(Host& host) {
  for (const char* path :
       {"/usr/lib/ocf/resource.d/pacemaker/Dummy", "/usr/lib/ocf/resource.d/pacemaker/Stateful",
        "/usr/lib/ocf/resource.d/heartbeat/podman", "/usr/lib/ocf/resource.d/heartbeat/docker",
        "/usr/lib/ocf/resource.d/heartbeat/IPaddr2", "/usr/sbin/fence_sim", "/usr/sbin/fence_sim2",
        "/usr/sbin/fence_sim_bmc"})
    (void)host.files().write_atomic(path, as_bytes(std::string_view("#!/bin/sh\n")), 0755);
}

}  // namespace

bool is_connected(const cib::Document& document, const std::string& remote_node) {
  return document.section("status")
             .find_child_by_attribute("uname", remote_node.c_str())
             .attribute("connection")
             .as_ullong() != 0;
}

Cluster::Cluster(World& world, ClusterShape shape)
    : world_(world),
      shape_(std::move(shape)),
      real_(world, [this](const std::string& n, bool on, const std::string& by) { set_power(n, on, by); }),
      config_(make_config(shape_)) {
  real_.set_attribute = std::bind_front(&Cluster::set_attribute, this);
  Bytes key(membership::kNewKey);
  world_.random().fill(key);
  if (!shape_.key.empty()) key = shape_.key;
  auto document = cib::Document::parse(shape_.cib);
  check(document.has_value(), document ? "" : document.error().message.c_str());
  for (const membership::ConfiguredNode& configured : config_.nodes) {
    auto m = std::make_unique<Machine>();
    m->id = configured.id;
    m->name = configured.name;
    m->addresses = configured.addresses;
    m->levels = ((shape_.older >> (raw(m->id) - 1)) & 1) != 0 ? shape_.before : membership::kLevels;
    m->host = &world_.add_host(configured.name, configured.addresses);
    m->host->drift = shape_.drift * (static_cast<double>(world_.random().below(2001)) / 1000 - 1);
    m->disk.entries.push_back(
        {document->version(), document->configuration_digest(), "root", world_.wall(), "", shape_.cib, ""});
    install_programs(*m->host);
    m->ring_files = std::make_unique<RingFiles>(world_, *m->host, config_, key);
    machines_.push_back(std::move(m));
  }
  remotes_.emplace(real_, shape_.remotes, install_programs);
  remotes_->on_message = [this](const std::string& node, const std::string& message) {
    tell([&](Observer& o) { o.on_remote_message(node, message); });
  };
  for (const auto& [name, remote] : remotes_->all()) add_stand_in(name, remote.host);
  for (unsigned i = 1; i <= shape_.unlisted; ++i) {
    const std::string name = fmt::format("n{}", shape_.nodes + i);
    add_stand_in(name, &world_.add_host(name, {}));
  }
  if (shape_.device_votes > 0) {
    device_ = shape_.device.model == membership::DeviceOptions::Model::kNet
                  ? make_arbitrator(world_, config_, shape_.device_changes)
                  : make_shared_disk(world_, config_);
  }
  if (shape_.sbd.disks > 0)
    sbd_ = std::make_unique<SbdWorld>(world_, shape_.sbd, std::bind_front(&Cluster::reset_host, this));
  if (shape_.newcomer) {
    machines_.back()->awaited = true;
    for (auto& m : machines_) (void)m->ring_files->copy_conf({config_.totem.token, 1, shape_.nodes - 1});
  }
  for (auto& m : machines_)
    if (shape_.boots) boot(*m);
  look_for_quiet();
}

void Cluster::add_stand_in(const std::string& name, Host* host) {
  Machine& m = *stand_ins_.emplace_back(std::make_unique<Machine>());
  m.name = name;
  m.host = host;
  m.awaited = true;
}

void Cluster::unlist_last() {
  check(!machines_.back()->alive() && machines_.back()->awaited, "a node is stopped before it is removed");
  stand_ins_.push_back(std::move(machines_.back()));
  machines_.pop_back();
  --shape_.nodes;
  ++shape_.unlisted;
  config_ = make_config(shape_);
}

void Cluster::note_new_disk(Machine& m) {
  check(!m.alive(), "a disk is changed while its daemon does not run");
  tell([&](Observer& o) { o.on_new_disk(m); });
}

Cluster::~Cluster() { end(); }

void Cluster::end() {
  forget_observers();
  for (auto& m : machines_) stop_life(*m);
}

void Cluster::forget_observers() {
  world_.checker = nullptr;
  observers_.clear();
  real_.forget_listeners();
}

Cluster::Machine& Cluster::machine(const std::string& name) {
  for (const auto* all : {&machines_, &stand_ins_}) {
    for (const auto& m : *all)
      if (m->name == name) return *m;
  }
  check(false, "a machine of this name");
  std::abort();
}

Cluster::Machine& Cluster::through(const std::string& name) {
  const RemoteHosts::Remote* remote = remotes_->find(name);
  return remote == nullptr ? machine(name) : remote->holder.empty() ? *machines_[0] : machine(remote->holder);
}

Time Cluster::taken_over(const std::string& name) {
  const RemoteHosts::Remote* remote = remotes_->find(name);
  return remote == nullptr ? Time::min() : remote->held_since;
}

Cluster::Machine* Cluster::machine(NodeId id) {
  return raw(id) >= 1 && raw(id) <= machines_.size() ? machines_[raw(id) - 1].get() : nullptr;
}

Cluster::Machine* Cluster::dc() {
  for (auto& m : machines_) {
    if (m->member() && m->view.members.front().node == m->id && m->node->status().synced) return m.get();
  }
  return nullptr;
}

void Cluster::boot(Machine& m) {
  if (m.node || m.awaited || !real_.powered(m.name)) return;
  if (m.guard && !m.guarded) return;
  if (m.disk.faults.hangs) return boot_after(m, Seconds(1));  // A start waits for its first write.
  disturb();
  if (!m.host->up()) m.host->boot();
  const Ports ports = m.host->ports();
  if (const auto absence =
          controller::CrashRecord(*ports.files, {}, world_.logger(m.name)).note_start(ports.clock->now())) {
    world_.trace(fmt::format("{} stays away: {}", m.name, absence->reason));
    return boot_after(m, absence->time + Milliseconds(1));
  }
  if (sbd_ && !m.guard) return make_guard(m, ports);
  if (shape_.labels_quorum_state) {
    const auto claimed = membership::claim_quorum_state(*ports.files, Paths().state, m.id,
                                                        m.ring_files->config(), world_.logger(m.name));
    if (!claimed) {
      world_.trace(m.name + " cannot start: " + claimed.error().message);
      return boot_after(m, kRestart);
    }
  }
  auto state = membership::RingState::begin_life(*ports.files, *ports.clock, "/var/lib/systole", m.id,
                                                 world_.logger(m.name), m.levels);
  if (!state) {
    // Who went back to an older version too late reads so, and installs the newer one again.
    if (state.error().code == Errc::kUnsupported) m.levels = membership::kLevels;
    // A full disk: the daemon says why and exits; somebody starts it again.
    world_.trace(m.name + " cannot start: " + state.error().message);
    return boot_after(m, kRestart);
  }
  make_node(m, ports, std::move(*state));
  m.born = world_.now();
  tell([&](Observer& o) { o.on_boot(m); });
  if (const auto started = m.node->start(); !started) {
    world_.trace(m.name + " cannot start: " + started.error().message);
    crash_daemon(m);
    boot_after(m, kRestart);
  }
}

void Cluster::make_guard(Machine& m, const Ports& ports) {
  m.sbd = sbd_->attach(*m.host);
  m.guard = std::make_unique<stonith::sbd::Guard>(stonith::sbd::Guard::Parts{
      ports, world_.logger(m.name).named("sbd"), m.name, Paths().run + "/sbd", m.sbd.disks,
      m.sbd.resetter.get(), controller::has_recorded_services(*ports.files, {}), false,
      stonith::ring_pause(config_, membership::ring_parameters(config_).patience()),
      lrmd::WatchdogSettings::kDefaultTimeout});
  m.guard->start([this, &m] {
    m.guarded = true;
    boot_after(m, Duration::zero());
    return true;
  });
}

// Virtual machines are back within seconds, and servers within minutes.
void Cluster::reset_host(const std::string& name) {
  Machine& m = machine(name);
  world_.trace(fmt::format("WORLD {} is reset", name));
  tell([&](Observer& o) { o.on_reset(m); });
  crash_host(m);
  boot_after(m, world_.random().between(Seconds(2), Seconds(40)));
}

WatchedRing::Observer Cluster::watch(Machine& m) {
  WatchedRing::Observer watch;
  watch.transitional = [this, &m](const membership::View& v) {
    tell([&](Observer& o) { o.on_transitional(m, v); });
  };
  watch.view = [this, &m](const membership::View& v, const membership::Quorum& q) {
    m.view = v;
    m.seen_all |= v.members.size() == machines_.size();
    m.quorum = q;
    disturb();
    tell([&](Observer& o) { o.on_view(m, v); });
  };
  watch.quorum = [this, &m](const membership::Quorum& q) {
    m.quorum = q;
    if (device_) device_->touch();
    tell([&](Observer& o) { o.on_quorum(m); });
  };
  // As the receiving module gets it.
  const auto plain = [](ByteView bytes, const auto& hear) {
    const auto expanded = controller::Bus::expand(bytes);
    hear(expanded ? ByteView(*expanded) : bytes);
  };
  watch.message = [this, &m, plain](NodeId sender, ByteView bytes) {
    plain(bytes, [&](ByteView b) { tell([&](Observer& o) { o.on_message(m, sender, b); }); });
  };
  watch.sends = [this, &m, plain](ByteView bytes) {
    plain(bytes, [&](ByteView b) { tell([&](Observer& o) { o.on_send(m, b); }); });
  };
  return watch;
}

void Cluster::make_device(Machine& m, const membership::ClusterConfig& config, const Logger& log) {
  Ports ports = m.host->device_ports();
  m.device_processes = make_processes(real_, m.name, ports);
  ports.processes = m.device_processes.get();
  const auto attach = [this, &m, ports, log](const membership::ClusterConfig& of) {
    return device_->attach(*m.host, ports, log.named("qdevice"), m.life, of.quorum);
  };
  m.device_ring = std::make_unique<qdevice::DeviceRing>(
      *m.ring, config, config.quorum.device_votes ? attach(config) : nullptr,
      [attach](const membership::ClusterConfig& next, const auto& made) { made(attach(next)); });
}

void Cluster::end_itself(Machine& m, const std::string& why) {
  world_.after(Duration::zero(), [this, &m, life = m.life, why] {
    if (!m.alive() || m.life != life) return;
    world_.trace(fmt::format("{} ends itself: {}", m.name, why));
    crash_daemon(m);
    boot_after(m, kRestart);
  });
}

// The daemon ends itself when its main loop hangs.
void Cluster::make_watch(Machine& m, const Logger& log) {
  m.watch = std::make_unique<LoopWatch>(*m.host->ring_ports().timers, *m.host->ports().timers, log,
                                        [this, &m](const std::string& why) { end_itself(m, why); });
  m.watch->start();
}

void Cluster::make_node(Machine& m, const Ports& host_ports, membership::RingState state) {
  Ports ports = host_ports;
  m.life = state.self();
  m.view = {};
  m.seen_all = false;
  m.quorum = {};
  m.processes = make_processes(real_, m.name, ports);
  ports.processes = m.processes.get();
  if (shape_.has_helpers) {
    m.helper = std::make_unique<SimHelper>(*m.processes, *ports.timers, world_.logger(m.name),
                                           [this, &m] { end_itself(m, "its executor is stuck"); });
    ports.processes = &m.helper->watched();
  }
  m.journal = std::make_unique<SimJournal>(m.disk, *ports.timers, *ports.random);
  m.scheduler = std::make_unique<SimScheduler>(
      *ports.timers, SeededRandom(world_.random().next()), shape_.double_checks,
      [this, &m](const pengine::Plan& plan, WallTime now, bool same) {
        tell([&](Observer& o) { o.on_plan(m, now, same); });
        for (const pengine::Violation& harm : plan.violations) tell([&](Observer& o) { o.on_harm(m, harm); });
      });
  const Logger log = world_.logger(m.name);
  membership::ClusterConfig config = m.ring_files->config();
  RingFiles::Keys keys = m.ring_files->keys();
  std::optional<membership::DeviceRecord> record;
  if (shape_.device_changes)
    record = membership::DeviceRecord::load(*ports.files, "/var/lib/systole", m.id, config, log).value();
  auto ring = membership::RingNode::create(
      {.ports = m.host->ring_ports(),
       .log = log.named("membership"),
       .config = config,
       .state = std::move(state),
       .key = std::move(keys.key),
       .next_key = std::move(keys.next),
       .aside = [host = m.host](auto work,
                                auto then) { host->write_aside(std::move(work), std::move(then)); },
       .device_record = std::move(record),
       .voter_file = membership::VoterFile::load(
           *ports.files, Paths().state, config,
           {.exported = ports.files->status(Paths().cib + "/cib.xml").has_value()}, log)});
  check(ring.has_value(), ring ? "" : ring.error().message.c_str());
  m.ring = std::make_unique<WatchedRing>(world_, *m.host, std::move(*ring), watch(m));
  make_watch(m, log);
  if (device_) make_device(m, config, log);
  controller::Node::Parts parts;
  parts.ports = ports;
  parts.log = log;
  parts.config = std::move(config);
  parts.self = m.life;
  parts.membership = m.ring.get();
  if (m.device_ring) parts.membership = m.device_ring.get();
  parts.journal = m.journal.get();
  parts.scheduler = m.scheduler.get();
  parts.ring_host = m.ring_files->port();
  if (shape_.labels_quorum_state)
    parts.ring_host.configured = [&m, log](const membership::ClusterConfig& reloaded) {
      membership::record_quorum_owner(m.host->files(), Paths().state, m.id, reloaded, log);
    };
  m.dialer = remotes_->dialer(*m.host);
  parts.dialer = m.dialer.get();
  parts.sbd = {m.sbd.disks, m.guard.get()};
  parts.stopped = [this, &m, life = m.life] {
    world_.after(Duration::zero(), [this, &m, life] {
      if (!m.alive() || m.life != life) return;
      crash_daemon(m);  // Exits; nothing of it runs any more. Started again a while later.
      boot_after(m, kRestart);
    });
  };
  m.node = std::make_unique<controller::Node>(std::move(parts));
  if (m.helper) m.node->executor().watch_helper([&m] { return m.helper->watched().is_silent(); });
  m.node->on_remote_request([&m](const controller::RemoteAddress& from, const std::string& pair,
                                 const controller::RemoteAnswer& answer) {
    const std::size_t equals = pair.find('=');
    update_attribute(m, from.node, pair.substr(0, equals), pair.substr(equals + 1));
    answer({});
  });
  m.node->on_change([this, &m](const cib::Change& c) { tell([&](Observer& o) { o.on_change(m, c); }); });
  m.node->on_fencing(
      [this, &m](const stonith::Outcome& outcome) { tell([&](Observer& o) { o.on_fencing(m, outcome); }); });
}

// The objects of a life are freed in an event of the world's own: the crash may come out of one of their
// calls.
void Cluster::stop_life(Machine& m) {
  disturb();
  const bool was_alive = m.alive();
  m.host->crash();
  m.node.reset();
  m.guard.reset();
  m.guarded = false;
  m.sbd = {};
  m.device_ring.reset();
  m.device_processes.reset();
  m.watch.reset();
  m.ring.reset();
  m.scheduler.reset();
  m.journal.reset();
  m.helper.reset();
  m.processes.reset();
  m.disk.power_lost = false;
  if (was_alive) tell([&](Observer& o) { o.on_end(m); });
}

void Cluster::crash_host(Machine& m) {
  m.disk.power_lost = true;
  stop_life(m);
  if (sbd_) sbd_->on_power_lost(m.name);
  m.host->lose_power();
  real_.host_lost(m.name);
}

void Cluster::crash_daemon(Machine& m) {
  if (!m.alive() && !m.guard) return;
  stop_life(m);
  m.host->boot();
}

void Cluster::set_power(const std::string& name, bool on, const std::string& by) {
  Machine& m = machine(name);
  if (real_.powered(name) == on) return;
  if (RemoteHosts::Remote* remote = remotes_->find(name)) {
    real_.set_power(name, on, by);
    return on ? remotes_->boot_after(*remote, kBootTime) : remotes_->crash_host(*remote);
  }
  if (!on) {
    m.disk.power_lost = true;
    stop_life(m);
    m.host->lose_power();
  }
  real_.set_power(name, on, by);
  if (on) boot_after(m, kBootTime);
}

void Cluster::set_attribute(const std::string& node, const std::string& name, const std::string& value) {
  if (const RemoteHosts::Remote* remote = remotes_->find(node)) {
    if (remote->node) remote->node->request(name + "=" + value, Seconds(5), [](const auto&) {});
    return;
  }
  Machine& m = machine(node);
  world_.after(Duration::zero(), [&m, life = m.life, name, value] {
    if (m.alive() && m.life == life) update_attribute(m, m.name, name, value);
  });
}

void Cluster::disturb() {
  world_.wake();
  disturbed_ = world_.ring_now();
  if (device_) device_->touch();
}

// Every so often, by the ring's own time.
void Cluster::look_for_quiet() {
  world_.after_ring(kQuietLook, [this] {
    look_for_quiet();
    std::uint64_t sent = 0;
    for (const auto& m : machines_)
      sent += m->alive() ? m->ring->sent() + (raw(m->life.incarnation) << 8U) : 0;
    if (std::exchange(sent_, sent) == sent && quiet()) world_.rest();
  });
}

// Whether rings would only tell themselves that they are idle. Each machine that lives is in one view with
// the others of that view, and all of them have delivered all that they sent. Without cuts there is one view.
// In trouble that lasts (cuts, loss) this must be so for kSettling: what it leads to has happened by then.
bool Cluster::quiet() const {
  if (!world_.whole() && (world_.pausing() || world_.ring_now() - disturbed_ < kSettling + consensus_wait()))
    return false;
  if (device_ && !device_->settled()) return false;
  // Who has slept finds out by its ring's time that its vote is over.
  if (device_ && std::ranges::any_of(machines_, [this](const auto& m) {
        return world_.now() < m->host->paused_until() + 2 * config_.quorum.device.timeout;
      }))
    return false;
  const Machine* first = nullptr;
  for (const auto& m : machines_) {
    if (!m->alive()) continue;
    if (first == nullptr) first = m.get();
    if (!at_ease(*m) || (!world_.cut_up() && m->view != first->view)) return false;
  }
  return true;
}

bool Cluster::at_ease(const Machine& m) const {
  if (m.view.members.empty() || m.ring->outstanding() > 0) return false;
  const membership::RingStatus status = m.ring->status();
  if (status.state != membership::RingStatus::State::kOperational || status.view != m.view) return false;
  return std::all_of(m.view.members.begin(), m.view.members.end(), [&](const NodeLife& life) {
    const Machine& other = *machines_[raw(life.node) - 1];
    return other.alive() && other.life == life && other.view == m.view &&
           other.ring->delivered() == m.ring->delivered();
  });
}

}  // namespace systole::sim
