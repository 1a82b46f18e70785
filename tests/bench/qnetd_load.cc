// systole-bench-qnetd FOLDER PORT CLUSTERS: both nodes of each of so many clusters, as an arbitrator on this
// host hears them, over TLS, each cluster with a certificate of its own; its authority is in FOLDER. It
// answers lines of standard input:
//   together  "together SECONDS" once each cluster is one view that has the vote
//   beats     "beats COUNT" sent since the start
//   split     "split SECONDS BOTH" once a node of each cluster has the vote alone; of BOTH clusters both
//   nodes
//             say so
// Asio needs <utility> before it (Boost 1.74).
#include <utility>

#include <poll.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <iostream>

#include "base/os/asio_runtime.h"
#include "qdevice/net/net_device.h"
#include "qdevice/net/tcp_connection.h"
#include "qdevice/qdevice.pb.h"

namespace {

using namespace systole;
using membership::View;

std::uint64_t beats = 0;

class CountedConnection : public qdevice::TcpConnection {
 public:
  using TcpConnection::TcpConnection;
  void send(const google::protobuf::MessageLite& message) override {
    const auto* to = dynamic_cast<const qdevice::wire::ToArbiter*>(&message);
    beats += to != nullptr && to->has_beat() ? 1 : 0;
    TcpConnection::send(message);
  }
};

class NoHeuristics : public Processes {
 public:
  Id start(ProcessSpec, std::function<void(ProcessResult)>) override { return 1; }
  void kill(Id, int) override {}
};

template <typename T>
T need(Result<T> result) {
  if (result) return std::move(*result);
  std::cerr << "systole-bench-qnetd: " << result.error().message << '\n';
  std::exit(1);
}

struct Node {
  NodeLife life;
  std::unique_ptr<qdevice::NetDevice> device;
  View view;
  bool casts = false;
};

// What the ring does for its device, as far as the arbitrator notices it.
class Cluster {
 public:
  Cluster(AsioRuntime& runtime, Processes& processes, const qdevice::Authority& authority,
          const std::string& name, std::uint16_t port)
      : runtime_(runtime) {
    membership::ClusterConfig config;
    config.totem.cluster_name = name;
    config.nodes = {{NodeId{1}, "n1", {"10.0.0.1"}, 1}, {NodeId{2}, "n2", {"10.0.0.2"}, 1}};
    config.quorum.device_votes = 1;
    config.quorum.device.host = "127.0.0.1";
    config.quorum.device.port = port;
    config.quorum.device.connect_timeout = Milliseconds(8000);
    const auto shown = need(qdevice::make_credentials(authority, name, std::chrono::system_clock::now()));
    Ports ports;
    ports.clock = &runtime.clock();
    ports.timers = &runtime.timers();
    ports.processes = &processes;
    for (Node& node : nodes_) {
      node.life = {NodeId{&node == nodes_ ? 1U : 2U}, Incarnation{1}};
      node.device = std::make_unique<qdevice::NetDevice>(
          ports, Logger(), config, node.life,
          std::make_unique<CountedConnection>(runtime, config.quorum.device,
                                              need(qdevice::client_context(shown))));
      node.device->start([this, &node](const RingId& ring, const membership::QuorumDeviceVote& vote) {
        runtime_.timers().post([this, &node, ring, vote] { say(node, ring, vote); });
      });
    }
    form();
  }
  void split() {
    split_ = true;
    form();
  }
  std::ptrdiff_t winners() const { return std::ranges::count(nodes_, true, &Node::casts); }

 private:
  // One view of both, or one for each.
  void form() {
    ++sequence_;
    for (Node& node : nodes_) {
      node.view = {{sequence_, split_ ? node.life.node : NodeId{1}}, {nodes_[0].life, nodes_[1].life}};
      if (split_) node.view.members = {node.life};
      node.casts = false;
      node.device->counted({});
      node.device->view(node.view, {});
    }
  }
  void say(Node& node, const RingId& ring, const membership::QuorumDeviceVote& vote) {
    if (ring != node.view.id) return;
    if (vote.after >= sequence_) {  // It votes for a later ring only.
      sequence_ = vote.after;
      return form();
    }
    if (vote.after > 0 || std::exchange(node.casts, vote.casts) == vote.casts) return;
    membership::Quorum quorum;
    quorum.device_casts = vote.casts;
    node.device->counted(quorum);
  }

  AsioRuntime& runtime_;
  Node nodes_[2];
  std::uint64_t sequence_ = 1;
  bool split_ = false;
};

class Load {
 public:
  Load(const std::string& folder, std::uint16_t port, unsigned clusters) {
    const auto authority = need(qdevice::load_authority(*posix_files(), folder));
    for (unsigned i = 1; i <= clusters; ++i)
      clusters_.push_back(
          std::make_unique<Cluster>(runtime_, processes_, authority, fmt::format("c{}", i), port));
  }
  void run() {
    listen();
    runtime_.run();
  }

 private:
  void listen() {
    pollfd in{STDIN_FILENO, POLLIN, 0};
    if (poll(&in, 1, 0) > 0) {
      std::string line;
      if (!std::getline(std::cin, line)) return runtime_.stop();
      began_ = runtime_.clock().now();
      if (line == "beats") std::cout << "beats " << beats << std::endl;
      if (line == "together") wanted_ = 2;
      if (line == "split") {
        wanted_ = 1;
        for (const auto& cluster : clusters_) cluster->split();
      }
    }
    look();
    runtime_.timers().after(Milliseconds(5), [this] { listen(); });
  }
  void look() {
    if (wanted_ == 0 ||
        !std::ranges::all_of(clusters_, [this](const auto& c) { return c->winners() >= wanted_; }))
      return;
    const std::chrono::duration<double> taken = runtime_.clock().now() - began_;
    std::cout << (wanted_ == 2 ? "together " : "split ") << taken.count();
    if (wanted_ == 1)
      std::cout << ' ' << std::ranges::count_if(clusters_, [](const auto& c) { return c->winners() == 2; });
    std::cout << std::endl;
    wanted_ = 0;
  }

  AsioRuntime runtime_;
  NoHeuristics processes_;
  std::vector<std::unique_ptr<Cluster>> clusters_;
  std::ptrdiff_t wanted_ = 0;  // Nodes of each cluster that have the vote; 0: nobody has asked.
  Time began_{};
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 4) {
    std::cerr << "systole-bench-qnetd FOLDER PORT CLUSTERS\n";
    return 2;
  }
  std::signal(SIGPIPE, SIG_IGN);
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
  Load load(argv[1], static_cast<std::uint16_t>(std::stoul(argv[2])),
            static_cast<unsigned>(std::stoul(argv[3])));
  load.run();
  return 0;
}
