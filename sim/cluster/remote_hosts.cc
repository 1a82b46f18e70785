#include "sim/cluster/remote_hosts.h"

#include <google/protobuf/message_lite.h>

#include "base/lifetime.h"
#include "sim/cluster/programs.h"

namespace systole::sim {
namespace {

using controller::Link;

class StreamLink : public Link {
 public:
  StreamLink() = default;
  ~StreamLink() override { StreamLink::finish(); }
  StreamLink(const StreamLink&) = delete;
  StreamLink& operator=(const StreamLink&) = delete;

  void open(std::shared_ptr<Stream> stream, Stream::Side side, const Events& events) {
    stream_ = std::move(stream);
    side_ = side;
    stream_->listen(side, {events.received, events.closed});
  }
  void send(const google::protobuf::MessageLite& message) override {
    if (stream_) stream_->send(side_, message.SerializeAsString());
  }
  void finish() override {
    if (stream_) stream_->close(side_);
  }

 private:
  std::shared_ptr<Stream> stream_;
  Stream::Side side_ = Stream::kClient;
};

class CallingLink : public StreamLink {
 public:
  CallingLink(World& world, RemoteHosts& remotes, Host& member, RemoteHosts::Remote* remote, Events events)
      : world_(world), remotes_(remotes), member_(member), remote_(remote), events_(std::move(events)) {
    call_after(Stream::way(world));
  }

 private:
  void call_after(Duration delay) {
    member_.ports().timers->after(delay, [this, alive = alive_.watch()] {
      if (alive) call();
    });
  }

  void call() {
    if (remote_ == nullptr || remote_->carrier == nullptr || !remote_->host->up() ||
        Stream::is_cut(world_, member_, *remote_->carrier) || world_.random().chance(world_.network.loss))
      return call_after(Seconds(1));
    const Events events = events_;  // They may destroy this.
    if (!remote_->node) return events.closed("Connection refused");
    const auto stream = std::make_shared<Stream>(world_, member_, *remote_->host, remote_->carrier);
    std::erase_if(remote_->streams, [](const auto& each) { return each.expired(); });
    remote_->streams.push_back(stream);
    remote_->node->accept(member_.name(), [&](Events its) {
      its.received = [&world = world_, &remotes = remotes_, remote = remote_, from = member_.name(),
                      received = its.received](const std::string& bytes) {
        if (std::exchange(remote->holder, from) != from) remote->held_since = world.now();
        if (remotes.on_message) remotes.on_message(remote->host->name(), bytes);
        received(bytes);
      };
      auto link = std::make_unique<StreamLink>();
      link->open(stream, Stream::kServer, its);
      return link;
    });
    open(stream, Stream::kClient, events);
    events.opened();
  }

  World& world_;
  RemoteHosts& remotes_;
  Host& member_;
  RemoteHosts::Remote* remote_;
  Events events_;
  Lifetime alive_;
};

class SimDialer : public controller::Dialer {
 public:
  SimDialer(World& world, RemoteHosts& remotes, Host& member)
      : world_(world), remotes_(remotes), member_(member) {}
  std::unique_ptr<Link> dial(const controller::RemoteAddress& address, Link::Events events) override {
    RemoteHosts::Remote* remote = remotes_.find(address.node);
    // A replica's key holds only for the host that it was started on.
    const bool elsewhere = remote != nullptr && remote->carrier != nullptr && !address.replica_host.empty() &&
                           remote->carrier->name() != address.replica_host;
    return std::make_unique<CallingLink>(world_, remotes_, member_, elsewhere ? nullptr : remote,
                                         std::move(events));
  }

 private:
  World& world_;
  RemoteHosts& remotes_;
  Host& member_;
};

}  // namespace

RemoteHosts::RemoteHosts(ClusterWorld& real, const RemoteShape& shape,
                         const std::function<void(Host&)>& install)
    : real_(real) {
  for (const auto& [name, container] : shape) {
    Remote& remote = remotes_[name];
    remote.host = &real.world().add_host(name, {fmt::format("10.0.8.{}", remotes_.size())});
    remote.container = container;
    if (container.empty()) remote.carrier = remote.host;
    install(*remote.host);
    boot(remote);
  }
  if (!shape.empty()) real.listen(std::bind_front(&RemoteHosts::follow_containers, this));
}

RemoteHosts::~RemoteHosts() {
  for (auto& [name, remote] : remotes_) stop_life(remote);
}

RemoteHosts::Remote* RemoteHosts::find(const std::string& name) {
  const auto found = remotes_.find(name);
  return found == remotes_.end() ? nullptr : &found->second;
}

std::unique_ptr<controller::Dialer> RemoteHosts::dialer(Host& member) {
  return std::make_unique<SimDialer>(real_.world(), *this, member);
}

void RemoteHosts::boot(Remote& remote) {
  const std::string& name = remote.host->name();
  if (remote.node || remote.carrier == nullptr || !real_.powered(name)) return;
  if (!remote.host->up()) remote.host->boot();
  Ports ports = remote.host->ports();
  remote.processes = make_processes(real_, name, ports);
  ports.processes = remote.processes.get();
  const auto stopped = [this, &remote, life = remote.host->life()] {
    real_.world().after(Duration::zero(), [this, &remote, life] {
      if (remote.host->life() != life) return;
      crash_daemon(remote);
      boot_after(remote, Seconds(10));
    });
  };
  remote.node = std::make_unique<controller::RemoteNode>(
      controller::RemoteNode::Parts{ports, real_.world().logger(name), {}, {}, stopped});
  real_.tell({ClusterWorld::Event::Kind::kRemoteStarts, name, {}, {}, {}});
}

void RemoteHosts::boot_after(Remote& remote, Duration delay) {
  real_.world().after(delay, [this, &remote] { boot(remote); });
}

void RemoteHosts::stop_life(Remote& remote) {
  remote.host->crash();
  remote.node.reset();
  remote.processes.reset();
}

void RemoteHosts::crash_daemon(Remote& remote) {
  if (!remote.node) return;
  stop_life(remote);
  remote.host->boot();
}

void RemoteHosts::crash_host(Remote& remote) {
  stop_life(remote);
  remote.host->lose_power();
  real_.host_lost(remote.host->name());
}

void RemoteHosts::follow_containers(const ClusterWorld::Event& event) {
  for (auto& [name, guest] : remotes_) {
    if (guest.container.empty()) continue;
    if (guest.carrier != nullptr && guest.carrier->name() == event.node &&
        !real_.active(event.node, guest.container)) {
      guest.carrier = nullptr;
      crash_host(guest);
      if (event.kind != ClusterWorld::Event::Kind::kHostLost)
        guest.host->boot();  // Its host closes its connections.
    }
    if (event.kind != ClusterWorld::Event::Kind::kStarted || event.resource != guest.container ||
        guest.carrier != nullptr)
      continue;
    for (const auto& host : real_.world().hosts())
      if (host->name() == event.node) guest.carrier = host.get();
    boot_after(guest, real_.world().random().between(Milliseconds(10), Seconds(3)));
  }
}

}  // namespace systole::sim
