// DeviceAgreement: moves the cluster from one quorum device to another, or to none, once all nodes run with
// the new one. It does not matter whether they have it from a reload or from a restart.
//
//     counts by the old ──all want the new──▶ between ──all have stored that──▶ counts by the new
//
// Invariant: no two nodes count by different devices, in memory or on disk. A node that is between counts no
// device's vote, and needs as many votes as with the heavier device. So its quorum shares a node with every
// other quorum, wherever the change is interrupted. The next view of all nodes completes it.
//
// Members state what they want in the ring's order. A node that has a device does so in every view of all
// nodes, because a node without a record goes by its file and may break the invariant. Whoever hears that
// another node counts by another device goes between. Without a device or a change, nothing is sent.
#pragma once

#include <map>
#include <optional>

#include "base/lifetime.h"
#include "base/timer.h"
#include "membership/node/device_record.h"
#include "membership/node/ring_host.h"
#include "membership/totem/reserve.h"

namespace systole::membership {

class DeviceAgreement {
 public:
  // Without a record, nothing is remembered across a restart.
  DeviceAgreement(const RingContext& context, std::optional<DeviceRecord> record, Reserve::Aside aside);
  ~DeviceAgreement() { alive_.end(); }

  void view_judged();
  void advance();                                      // The configuration may have changed.
  bool take_message(NodeId sender, ByteView message);  // False: it is of another kind.
  // Why this node does not count by the device of its corosync.conf, with the remedy. Empty: it does.
  std::string problem() const;
  void stop() { retry_timer_.cancel(); }

 private:
  struct Statement {
    CountedDevice wanted;
    bool ready = false;   // The sender counts by no other device, and would not after a restart.
    bool agreed = false;  // The sender counts by the device that it wants.
    bool operator==(const Statement&) const = default;
  };
  void decide();
  void count_by(const CountedDevice& device);
  void speak();
  void store();
  void write();
  void written(const Result<void>& outcome);
  std::string remedy(const CountedDevice& wanted) const;

  const RingContext& context_;
  std::optional<DeviceRecord> record_;
  Reserve::Aside aside_;
  CountedDevice on_disk_;
  std::optional<CountedDevice> writing_;  // It may be on disk already, even if the write has failed.
  std::string disk_problem_;
  std::map<NodeId, Statement> statements_;  // Each member's last one in this view.
  std::optional<Statement> sent_;           // In this view.
  bool changing_ = false;                   // A statement in this view has shown that a change is needed.
  Timer retry_timer_;
  Lifetime alive_;
};

}  // namespace systole::membership
