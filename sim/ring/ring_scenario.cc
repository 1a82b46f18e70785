#include "sim/ring/ring_scenario.h"

#include <algorithm>

#include "sim/ring/ring_admin.h"

namespace systole::sim {
namespace {

constexpr Duration kToOneView = Seconds(8);  // From the end of faults, with token 1000.
constexpr Duration kLongestPause = Milliseconds(2500);
constexpr Duration kToDelivery = Seconds(30);  // Of what is sent in a stable view.

class Scenario {
 public:
  Scenario(std::uint64_t seed, RingScenarioSize size, const Logger& log)
      : world_(seed),
        random_(world_.random()),
        size_(size),
        light_(size != RingScenarioSize::kFull),
        log_(log),
        count_(draw_count()),
        cluster_(world_, count_, draw_config(seed), log),
        lines_(seed % 2 == 1 ? &cluster_.use_lines() : nullptr) {
    if (size == RingScenarioSize::kLong && random_.chance(0.4))
      admin_.emplace(cluster_, cluster_.disk(0).config, random_);
  }

  RingScenarioResult run();

 private:
  std::size_t draw_count() {
    const std::uint64_t kind = random_.below(200);
    if (kind == 0) return 32;
    if (kind < 4) return 16;
    return 1 + random_.below(8);
  }
  membership::ClusterConfig draw_config(std::uint64_t seed) {
    const std::size_t links = random_.chance(0.4) ? 2 + random_.below(2) : 1;
    auto config = RingCluster::make_config(count_, links);
    config.totem.link_mode = static_cast<membership::LinkMode>(random_.below(3));
    links_ = links;
    if (random_.chance(0.2)) config.totem.token = Milliseconds(300);
    if (random_.chance(0.2)) config.totem.window_size = 10;
    if (random_.chance(0.2)) config.totem.netmtu = 600;
    config.wait_for_consensus = seed % 3 != 2;
    const membership::RingParameters parameters = membership::ring_parameters(config);
    consensus_wait_ = parameters.longest_wait() - parameters.token;
    draw_quorum(config);
    return config;
  }
  void draw_quorum(membership::ClusterConfig& config);
  void draw_conditions();
  void draw_clocks();
  void listen();
  void fault();
  void election_fault();
  void traffic();
  void schedule_fault();
  void schedule_admin();
  void schedule_traffic(std::size_t i);
  void cut_something();
  void attack();
  void start(std::size_t i);
  void heal();
  void judge_liveness();
  void look_for_rivals(std::optional<std::pair<RingId, RingId>> seen, int looks);
  std::size_t any() { return random_.below(count_); }
  double seconds() const { return std::chrono::duration<double>(world_.now().time_since_epoch()).count(); }

  World world_;
  SeededRandom& random_;
  RingScenarioSize size_;
  bool light_;
  Logger log_;
  std::size_t count_;
  std::size_t links_ = 1;
  Duration consensus_wait_{};  // How much longer than `token` the ring waits for a silent member.
  bool meet_first_ = false;  // No faults before all nodes have been in one view.
  RingCluster cluster_;
  RingLines* lines_;  // Null: members knock.
  std::optional<RingAdmin> admin_;
  bool faults_ = true, busy_ = true;
  double rate_ = 1;
  struct Datagram {
    Endpoint from, to;
    Bytes bytes;
  };
  std::vector<Datagram> recorded_;  // For the attacker.
  std::vector<std::string> violations_;
};

// As votequorum(5) has it. last_man_standing without wait_for_all lets nodes that start apart go on apart,
// and so do fewer expected votes than there are: those are known only once all have met.
void Scenario::draw_quorum(membership::ClusterConfig& config) {
  using TieBreaker = membership::QuorumOptions::TieBreaker;
  membership::QuorumOptions& q = config.quorum;
  q.wait_for_all = random_.chance(0.3);
  if (random_.chance(0.3)) {
    q.last_man_standing = true;
    q.wait_for_all = true;
    q.last_man_standing_window = Milliseconds(200 + static_cast<std::int64_t>(random_.below(1500)));
  } else if (random_.chance(0.2)) {
    for (membership::ConfiguredNode& node : config.nodes)
      node.votes = static_cast<unsigned>(random_.below(4));
    config.nodes[random_.below(count_)].votes = 2;
  }
  if (random_.chance(0.4)) {
    q.auto_tie_breaker = true;
    q.tie_breaker = static_cast<TieBreaker>(random_.below(3));
    for (const membership::ConfiguredNode& node : config.nodes) {
      if (q.tie_breaker == TieBreaker::kList && random_.chance(0.5)) q.tie_breaker_nodes.push_back(node.id);
    }
  }
  if (random_.chance(0.2)) {
    q.allow_downscale = true;
    q.expected_votes = static_cast<unsigned>(1 + random_.below(count_));
    meet_first_ = true;
  }
}

// A view that has lost the others goes on for a while: until the token times out.
void Scenario::look_for_rivals(std::optional<std::pair<RingId, RingId>> seen, int looks) {
  constexpr Duration kLook = Milliseconds(100), kStale = Milliseconds(1500);
  const auto rivals = cluster_.rivals();
  looks = rivals && rivals == seen ? looks + 1 : 0;
  if (looks == (kStale + consensus_wait_) / kLook) {
    violations_.push_back(fmt::format("two views are quorate, {}/{} and {}/{}:{}", rivals->first.sequence,
                                      raw(rivals->first.representative), rivals->second.sequence,
                                      raw(rivals->second.representative), cluster_.describe()));
  }
  world_.after(kLook, [this, rivals, looks] { look_for_rivals(rivals, looks); });
}

void Scenario::draw_conditions() {
  NetworkFaults& c = world_.network;
  c = {};
  if (random_.chance(0.5)) c.loss = 0.02 * static_cast<double>(random_.below(6)) / 5;
  if (random_.chance(0.3)) c.duplication = 0.02;
  if (random_.chance(0.3)) c.spike = 0.05, c.spike_most = Milliseconds(5);
  if (random_.chance(0.2)) c.corruption = 0.01;
  if (random_.chance(0.05)) c.loss = 0.3;
  if (random_.chance(0.1)) c.most = Milliseconds(3);
  if (random_.chance(0.1)) c.mtu = 600 + random_.below(900);
}

void Scenario::draw_clocks() {
  for (std::size_t i = 0; i < count_; ++i) {
    cluster_.host(i).wall_offset = Seconds(static_cast<std::int64_t>(random_.below(1000)));
  }
}

void Scenario::listen() {
  world_.tap = [this](const Endpoint& from, const Endpoint& to, ByteView datagram) {
    if (!random_.chance(0.002)) return;
    if (recorded_.size() < 64) recorded_.emplace_back();
    recorded_[random_.below(recorded_.size())] = {from, to, Bytes(datagram.begin(), datagram.end())};
  };
}

// Replays, to anyone, changed or not; and garbage. And ends lines.
void Scenario::attack() {
  for (int i = 0; i < 5 && !recorded_.empty(); ++i) {
    auto [from, to, bytes] = recorded_[random_.below(recorded_.size())];
    if (bytes.empty()) continue;
    if (random_.chance(0.3)) to = {cluster_.address(any(), random_.below(links_)), to.port};
    if (random_.chance(0.3)) from.address = cluster_.address(any(), random_.below(links_));
    if (random_.chance(0.1)) from.address = "10.0.0.99";
    if (random_.chance(0.3))
      bytes[random_.below(bytes.size())] ^= static_cast<std::uint8_t>(1 + random_.below(255));
    if (random_.chance(0.1)) bytes.resize(random_.below(bytes.size() + 1));
    world_.inject(from, to, std::move(bytes));
  }
  if (lines_ != nullptr && random_.chance(0.5)) lines_->reset(any());
}

void Scenario::cut_something() {
  if (links_ > 1 && random_.chance(0.6)) {
    const std::size_t link = random_.below(links_);
    if (random_.chance(0.4)) {
      cluster_.cut_network(link);
    } else {
      cluster_.cut_link(any(), any(), link);
    }
    return;
  }
  const std::uint64_t kind = random_.below(4);
  if (kind == 0) {
    const std::size_t from = any(), to = any();
    if (from != to) cluster_.cut(from, to);
  } else if (kind == 1) {
    const std::size_t a = any(), b = any();
    if (a != b) cluster_.cut(a, b), cluster_.cut(b, a);
  } else {
    world_.heal();
    std::vector<std::vector<std::size_t>> groups(1 + random_.below(3));
    for (std::size_t i = 0; i < count_; ++i) groups[random_.below(groups.size())].push_back(i);
    cluster_.partition(groups);
  }
}

void Scenario::start(std::size_t i) {
  if (admin_) admin_->before_start(i);
  cluster_.start(i);
}

// What quorums are elected by: who is with whom, who restarts, and how long disks take to remember it.
void Scenario::election_fault() {
  const std::size_t i = any();
  const std::uint64_t kind = random_.below(10);
  log_.debug("{:.6f} election fault {} n{}", seconds(), kind, i + 1);
  if (kind < 5) {
    world_.heal();
    std::vector<std::vector<std::size_t>> groups(2 + random_.below(2));
    for (std::size_t n = 0; n < count_; ++n) groups[random_.below(groups.size())].push_back(n);
    cluster_.partition(groups);
  } else if (kind < 8) {
    cluster_.host(i).write_takes = random_.between({}, Seconds(1));
  } else {
    if (cluster_.running(i)) cluster_.kill(i);
    start(i);
  }
}

void Scenario::fault() {
  if (size_ == RingScenarioSize::kLong && random_.chance(0.7)) return election_fault();
  const std::size_t i = any();
  const std::uint64_t kind = random_.below(14);
  log_.debug("{:.6f} fault {} n{}", seconds(), kind, i + 1);
  switch (kind) {
    case 0:
    case 1:
      if (cluster_.running(i)) cluster_.kill(i);
      break;
    case 2:
      if (cluster_.running(i)) cluster_.power_off(i);
      break;
    case 3:
      if (cluster_.running(i)) cluster_.leave(i);
      break;
    case 4:
    case 5:
    case 6:
      if (!cluster_.running(i)) start(i);
      break;
    case 7:
      if (cluster_.running(i)) cluster_.kill(i);
      start(i);  // At once.
      break;
    case 8:
      cut_something();
      break;
    case 9:
    case 10:
      world_.heal();
      break;
    case 11:
      cluster_.host(i).pause(random_.between(Milliseconds(1), kLongestPause + consensus_wait_));
      break;
    case 12:
      draw_conditions();
      break;
    case 13:
      cluster_.host(i).files().read_only = random_.chance(0.3);
      cluster_.host(i).files().full = true;  // For good: the ring must not need room.
      break;
  }
  if (random_.chance(0.3)) attack();
}

void Scenario::schedule_fault() {
  const Duration most = random_.chance(0.3) ? Milliseconds(20) : Milliseconds(2000);
  world_.after(random_.between({}, most), [this] {
    if (!faults_) return;
    fault();
    schedule_fault();
  });
}

void Scenario::schedule_admin() {
  world_.after(random_.between({}, Milliseconds(1500)), [this] {
    if (!faults_) return;
    admin_->act();
    schedule_admin();
  });
}

void Scenario::schedule_traffic(std::size_t i) {
  const auto most = Duration(static_cast<std::int64_t>(1e9 / rate_));
  world_.after(random_.between({}, most), [this, i] {
    if (!busy_) return;
    if (cluster_.running(i)) {
      const std::size_t size = random_.chance(0.01)  ? random_.below(200000)
                               : random_.chance(0.1) ? random_.below(5000)
                                                     : random_.below(200);
      const std::size_t burst = random_.chance(0.1) ? 1 + random_.below(20) : 1;
      for (std::size_t n = 0; n < burst; ++n) cluster_.send(i, size, random_.chance(0.3));
    }
    schedule_traffic(i);
  });
}

void Scenario::heal() {
  faults_ = false;
  world_.heal();
  world_.network = {};
  for (std::size_t i = 0; i < count_; ++i) {
    cluster_.host(i).files().read_only = false;
    cluster_.host(i).write_takes = {};
    if (!cluster_.running(i) && random_.chance(0.7)) start(i);
  }
  if (admin_) admin_->put_right();
  log_.debug("{:.6f} healed:{}", seconds(), cluster_.describe());
}

void Scenario::judge_liveness() {
  world_.run_for(kLongestPause);  // Hosts that sleep must wake first.
  if (!cluster_.run_until([this] { return cluster_.agreed(); }, kToOneView)) {
    violations_.push_back("no single view after the faults ended:" + cluster_.describe());
    return;
  }
  busy_ = false;
  world_.run_for(Milliseconds(20));
  std::vector<std::uint64_t> numbers;
  for (std::size_t i = 0; i < count_; ++i) {
    if (cluster_.running(i) && cluster_.send(i, 2000, i % 2 == 0)) numbers.push_back(cluster_.sent(i));
  }
  const auto delivered = [this] {
    for (std::size_t i = 0; i < count_; ++i) {
      if (cluster_.running(i) && cluster_.self_delivered(i) != cluster_.sent(i)) return false;
    }
    return true;
  };
  if (!cluster_.run_until(delivered, kToDelivery)) {
    std::string counts;
    for (std::size_t i = 0; i < count_; ++i) {
      if (cluster_.running(i))
        counts += fmt::format(" n{}:{}/{}", i + 1, cluster_.self_delivered(i), cluster_.sent(i));
    }
    violations_.push_back("accepted messages are not delivered to their sender:" + counts +
                          cluster_.describe());
    return;
  }
  world_.run_for(Milliseconds(500));
  for (std::size_t i = 0; i < count_; ++i) {
    for (std::size_t j = 0; j < count_; ++j) {
      if (!cluster_.running(i) || !cluster_.running(j)) continue;
      if (!cluster_.checker().has_delivered(cluster_.life(i),
                                            {cluster_.life(j), cluster_.sent(j), j % 2 == 0})) {
        violations_.push_back(fmt::format("n{} lacks the last message of n{}", i + 1, j + 1));
      }
    }
  }
  if (!cluster_.agreed()) violations_.push_back("the view did not stay:" + cluster_.describe());
}

RingScenarioResult Scenario::run() {
  draw_clocks();
  if (!meet_first_) draw_conditions();
  listen();
  const double rates[] = {1, 3, 10, 30, 3, 10, 1, 200};
  rate_ = rates[random_.below(light_ ? 3 : 8)] / static_cast<double>(std::max<std::size_t>(1, count_ / 4));
  for (std::size_t i = 0; i < count_; ++i) {
    world_.after(random_.between({}, Milliseconds(random_.chance(0.5) ? 5 : 500)), [this, i] {
      if (!cluster_.running(i)) cluster_.start(i);
    });
    schedule_traffic(i);
  }
  const auto met = [this] {
    return cluster_.agreed() && cluster_.view(0) && cluster_.view(0)->members.size() == count_;
  };
  if (meet_first_ && !cluster_.run_until(met, kToOneView))
    violations_.push_back("no view of all nodes, though nothing fails:" + cluster_.describe());
  look_for_rivals({}, 0);
  if (random_.chance(0.8)) schedule_fault();
  if (admin_) schedule_admin();
  const std::uint64_t most = size_ == RingScenarioSize::kLong ? 60000
                             : light_                         ? 3000
                             : count_ > 8                     ? 5000
                                                              : 10000;
  world_.run_for(Milliseconds(static_cast<std::int64_t>(1000 + random_.below(most))));
  heal();
  judge_liveness();
  cluster_.checker().finish();
  RingScenarioResult result;
  result.violations = violations_;
  const auto& broken = cluster_.checker().violations();
  result.violations.insert(result.violations.end(), broken.begin(), broken.end());
  result.digest = world_.digest();
  result.events = world_.events();
  result.deliveries = cluster_.checker().deliveries();
  result.views = cluster_.checker().views();
  result.nodes = count_;
  return result;
}

}  // namespace

RingScenarioResult run_ring_scenario(std::uint64_t seed, RingScenarioSize size, Logger log) {
  return Scenario(seed, size, log).run();
}

}  // namespace systole::sim
