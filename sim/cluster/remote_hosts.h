// RemoteHosts: the remote and guest nodes of a simulated cluster. Each runs a real controller::RemoteNode,
// and members reach it by streams. A guest lives for as long as its container is really active somewhere.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "controller/remote/remote_node.h"
#include "sim/cluster/cluster_world.h"
#include "sim/cluster/stream.h"

namespace systole::sim {

// By node: the resource that is its container, or nothing for a host of its own.
using RemoteShape = std::map<std::string, std::string>;

class RemoteHosts {
 public:
  struct Remote {
    Host* host = nullptr;
    std::string container;
    Host* carrier = nullptr;  // Whose network it uses: its own, or its container's host. Null: there is none.
    std::string holder;       // The member whose message it last took.
    Time held_since{};
    std::unique_ptr<Processes> processes;
    std::unique_ptr<controller::RemoteNode> node;
    std::vector<std::weak_ptr<Stream>> streams;

    bool has_open_stream() const {
      return std::ranges::any_of(streams,
                                 [](const auto& each) { return each.lock() && each.lock()->open(); });
    }
  };

  RemoteHosts(ClusterWorld& real, const RemoteShape& shape, const std::function<void(Host&)>& install);
  ~RemoteHosts();
  RemoteHosts(const RemoteHosts&) = delete;
  RemoteHosts& operator=(const RemoteHosts&) = delete;

  std::map<std::string, Remote>& all() { return remotes_; }
  Remote* find(const std::string& name);
  std::unique_ptr<controller::Dialer> dialer(Host& member);

  // Called with each message from a member, before the node's daemon reads it.
  std::function<void(const std::string& node, const std::string& message)> on_message;

  void boot(Remote& remote);  // Starts the daemon, if there is a host for it.
  void boot_after(Remote& remote, Duration delay);
  void crash_daemon(Remote& remote);
  void crash_host(Remote& remote);

 private:
  void stop_life(Remote& remote);
  void follow_containers(const ClusterWorld::Event& event);

  ClusterWorld& real_;
  std::map<std::string, Remote> remotes_;
};

}  // namespace systole::sim
