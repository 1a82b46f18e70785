// The arbitrator of a simulated cluster: production's Clusters on a host of its own, and the nodes'
// connections to it. Of systole-qnetd the sockets alone are not here.
#include <deque>

#include "qdevice/net/net_device.h"
#include "qdevice/qdevice.pb.h"
#include "qdevice/qnetd/clusters.h"
#include "sim/cluster/quorum_device.h"
#include "sim/cluster/stream.h"

namespace systole::sim {
namespace {

using qdevice::Clusters;

// One systole-qnetd on its host.
class Arbitrator {
 public:
  Arbitrator(World& world, SimDevice& owner, const std::string& cluster, const std::string& name,
             const std::string& address)
      : world_(world), owner_(owner), cluster_(cluster), host_(world.add_host(name, {address})) {
    start();
  }

  void start();
  void fail(SeededRandom& random);
  void spoil(SeededRandom& random) {
    for (const auto& [id, stream] : streams_) {
      if (random.chance(0.7)) stream->cut();
    }
  }
  void accept(const std::shared_ptr<Stream>& stream);
  Host& host() const { return host_; }
  bool listens() const { return clusters_ != nullptr; }

 private:
  void arm();
  void drop(Clusters::Connection id);
  Time now() const { return host_.ring_ports().clock->now(); }

  World& world_;
  SimDevice& owner_;
  const std::string& cluster_;
  Host& host_;
  std::unique_ptr<Clusters> clusters_;  // Null: its process does not run.
  std::map<Clusters::Connection, std::shared_ptr<Stream>> streams_;
  Clusters::Connection next_ = 1;
  Timers::Id timer_ = 0;
};

// A node's end, by the port that production has.
class Dialled : public qdevice::Connection {
 public:
  Dialled(World& world, Arbitrator& arbitrator, Host& node)
      : world_(world), arbitrator_(arbitrator), node_(node), timers_(*node.device_ports().timers) {}
  ~Dialled() override { close(); }
  Dialled(const Dialled&) = delete;
  Dialled& operator=(const Dialled&) = delete;

  void open(Handler handler) override {
    close();
    handler_ = std::move(handler);
    knock();
  }
  void send(const google::protobuf::MessageLite& message) override {
    if (stream_) stream_->send(Stream::kClient, message.SerializeAsString());
  }
  void close() override {
    timers_.cancel(std::exchange(timer_, 0));
    if (stream_) std::exchange(stream_, nullptr)->close(Stream::kClient);
  }
  bool encrypted() const override { return true; }

 private:
  // Again and again while nobody answers.
  void knock() {
    timer_ = timers_.after(2 * Stream::way(world_), [this] {
      const bool silent = !arbitrator_.host().up() || arbitrator_.host().paused() ||
                          world_.random().chance(world_.network.loss);
      if (silent || Stream::is_cut(world_, node_, arbitrator_.host())) {
        timer_ = timers_.after(Seconds(1), [this] { knock(); });
        return;
      }
      timer_ = 0;
      if (!arbitrator_.listens()) return handler_.closed("Connection refused");
      stream_ = std::make_shared<Stream>(world_, node_, arbitrator_.host());
      stream_->listen(Stream::kClient, {handler_.received, [this](const std::string& why) {
                                          stream_ = nullptr;
                                          handler_.closed(why);
                                        }});
      arbitrator_.accept(stream_);
      handler_.opened();
    });
  }

  World& world_;
  Arbitrator& arbitrator_;
  Host& node_;
  Timers& timers_;
  Handler handler_;
  std::shared_ptr<Stream> stream_;
  Timers::Id timer_ = 0;
};

class Arbitrators : public SimDevice {
 public:
  Arbitrators(World& world, const membership::ClusterConfig& config, bool second) : SimDevice(world, config) {
    all_.emplace_back(world, *this, config.totem.cluster_name, "arbitrator", "10.9.0.1");
    if (second) all_.emplace_back(world, *this, config.totem.cluster_name, kSecondArbitrator, "10.9.0.2");
  }

  std::unique_ptr<qdevice::QuorumDevice> attach(Host& node, const Ports& ports, const Logger& log,
                                                NodeLife self,
                                                const membership::QuorumOptions& quorum) override {
    membership::ClusterConfig own = config();
    own.quorum = quorum;
    Arbitrator& named = quorum.device.host == kSecondArbitrator ? all_.back() : all_.front();
    return std::make_unique<qdevice::NetDevice>(ports, log, own, self,
                                                std::make_unique<Dialled>(world(), named, node));
  }
  void fail_all(SeededRandom& random) override { any(random).fail(random); }
  void cut(const Host& node) override {
    for (const Arbitrator& one : all_) {
      world().cut(node.name(), one.host().name());
      world().cut(one.host().name(), node.name());
    }
  }
  void slow(Host&, SeededRandom& random) override {
    Host& host = any(random).host();
    if (host.up()) host.pause(random.between(Milliseconds(100), config().quorum.device.timeout * 3));
  }
  void spoil(SeededRandom& random) override { any(random).spoil(random); }
  void mend() override {
    for (Arbitrator& one : all_) {
      one.start();
      for (const auto& node : config().nodes) {
        world().mend(node.name, one.host().name());
        world().mend(one.host().name(), node.name);
      }
    }
  }
  bool works_for(const Host& node) const override {
    return std::ranges::all_of(all_, [&](const Arbitrator& one) {
      return one.listens() && !one.host().paused() && !Stream::is_cut(world(), node, one.host());
    });
  }

 private:
  // Draws nothing where there is only one, so that those seeds keep their stories.
  Arbitrator& any(SeededRandom& random) {
    return all_.size() > 1 && random.chance(0.5) ? all_.back() : all_.front();
  }

  std::deque<Arbitrator> all_;
};

void Arbitrator::start() {
  if (clusters_) return;
  world_.wake();
  owner_.touch();
  if (!host_.up()) host_.boot();
  clusters_ = std::make_unique<Clusters>(
      now(), world_.logger(host_.name()),
      Clusters::Output{[this](Clusters::Connection to, const qdevice::wire::FromArbiter& message) {
                         if (const auto found = streams_.find(to); found != streams_.end())
                           found->second->send(Stream::kServer, message.SerializeAsString());
                       },
                       [this](Clusters::Connection id) { drop(id); }});
}

// Its process, or the whole host; either way it has forgotten everything when it comes back.
void Arbitrator::fail(SeededRandom& random) {
  const bool power = random.chance(0.5);
  const Duration back = random.between(Milliseconds(50), Seconds(random.chance(0.5) ? 3 : 60));
  if (!clusters_) return;
  clusters_.reset();
  host_.crash();
  for (auto& [id, stream] : std::exchange(streams_, {})) stream->close(Stream::kServer);
  if (!power) host_.boot();
  owner_.touch();
  world_.after(back, [this] { start(); });
}

void Arbitrator::accept(const std::shared_ptr<Stream>& stream) {
  const Clusters::Connection id = next_++;
  streams_[id] = stream;
  stream->listen(Stream::kServer, {[this, id](const std::string& message) {
                                     clusters_->received(now(), id, message);
                                     arm();
                                   },
                                   [this, id](const std::string&) {
                                     clusters_->closed(now(), id);
                                     streams_.erase(id);
                                     arm();
                                   }});
  clusters_->opened(now(), id, "a node", cluster_);
  arm();
}

void Arbitrator::drop(Clusters::Connection id) {
  const auto found = streams_.find(id);
  if (found == streams_.end()) return;
  found->second->close(Stream::kServer);
  streams_.erase(found);
}

void Arbitrator::arm() {
  Timers& timers = *host_.ring_ports().timers;
  timers.cancel(timer_);
  timer_ = 0;
  const Time at = clusters_->deadline();
  if (at == Time::max()) return;
  timer_ = timers.after(at - now(), [this] {
    clusters_->advance(now());
    arm();
  });
}

}  // namespace

std::unique_ptr<SimDevice> make_arbitrator(World& world, const membership::ClusterConfig& config,
                                           bool second) {
  return std::make_unique<Arbitrators>(world, config, second);
}

}  // namespace systole::sim
