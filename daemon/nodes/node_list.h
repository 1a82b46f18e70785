// NodeList: completes the node list of a running daemon where corosync.conf leaves it open. It teaches the
// node the names of its peers (node_names.h), and adds discovered nodes by reloading the ring (roster.h).
#pragma once

#include <set>

#include "controller/node.h"
#include "daemon/nodes/announcer.h"
#include "daemon/startup.h"

namespace systole::daemon {

class NodeList {
 public:
  // Before the ring starts: gives the nodes of `setup` their names.
  NodeList(Ports ports, Logger log, const Paths& paths, Setup& setup);
  ~NodeList() { ports_.timers->cancel(timer_); }

  void extend(controller::RingHost& host);  // Before the node is made.
  // Before Node::start(). `restart` shuts the daemon down so that systemd starts it again.
  void observe(controller::Node& node, std::function<void()> restart);

 private:
  void name_nodes(Setup& setup);
  void complete(controller::RingHost::Loaded& loaded);
  void learn_names();
  void discover();
  membership::Roster wanted_roster();
  void roster_changed(const membership::ClusterConfig& config);
  void save_roster();

  Ports ports_;
  Logger log_;
  Paths paths_;
  NodeId self_;
  Bytes key_;
  controller::Node* node_ = nullptr;
  std::function<void()> restart_;
  membership::Roster roster_, prepared_;  // In use, and read for a reload.
  std::optional<Announcer> announcer_;
  Time began_, next_reload_;
  Timers::Id timer_ = 0;
  bool reloading_ = false;
  bool unsaved_ = false;  // The disk has refused the roster.
  std::set<NodeId> strangers_;
};

}  // namespace systole::daemon
