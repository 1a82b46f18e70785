// The VRRP part of one node's keepalived.conf.
#pragma once

#include "balancer/config/keepalived_block.h"
#include "importers/keepalived/timing.h"
#include "importers/translation.h"

namespace systole::importers {

using balancer::Block;
using balancer::Statement;

struct NamedPrimitive {
  std::string name, place;
  Primitive primitive;
};

// A script, process, file or interface that a router follows.
struct Tracker {
  NamedPrimitive resource;
  std::int64_t weight = 0;  // 0: a failure takes the node out. Otherwise a success adds |weight|.
  bool reverse = false;
  std::string interface = {};  // If it follows one.
};

// The notify scripts of an instance or of a sync group. There may be none.
struct Notifier {
  std::string name, place;
  std::string type;  // INSTANCE or GROUP.
  std::string key;   // The same in each node's file, whatever the name is there.
  Pairs scripts;     // As parameters of vrrp-notify.
};

// The way of an instance's advertisements, as far as the file tells.
struct AdvertPath {
  std::string place, interface, source;
  std::vector<std::string> peers;
  std::vector<balancer::Network> networks;  // Of the virtual addresses on that interface.
};

// What moves as one: an instance, or the instances of a sync group.
struct Router {
  std::string name, place;
  bool master = false, preempts = true, mails = false;
  std::int64_t priority = 100;
  Seconds preempt_delay{};
  std::vector<NamedPrimitive> members;  // Addresses and routes.
  std::vector<Tracker> trackers;
  std::vector<std::string> interfaces;  // One that is down takes the node out.
  std::vector<Notifier> notifiers;      // Of each instance, and then of the sync group.
  std::vector<AdvertPath> paths;        // Of each instance.
  VrrpTimers timers;                    // Of the slowest instance.
};

struct VrrpConfig {
  std::vector<Router> routers;
  Pairs mail_settings;
  std::vector<std::string> mail_recipients;
  std::string sync_interface;
  std::vector<VrrpTimers> timers;  // Of each instance.
};

VrrpConfig read_vrrp(Translation& translation, const Statement& root);
// Reports each keyword of the block that nobody asked for.
void report_unknown(Translation& translation, const Block& block);

}  // namespace systole::importers
