// RingFiles: what a simulated host's disk holds of its ring, corosync.conf and the cluster's key: as an
// administrator copies them, as the daemon finds them when it starts, and as the running one reads and stores
// them (daemon/startup.h in production).
#pragma once

#include <string>

#include "controller/ring_changes.h"
#include "sim/world/world.h"

namespace systole::sim {

class RingFiles {
 public:
  // `shape`: all nodes that there may be, and their quorum; it outlives this.
  RingFiles(World& world, Host& host, const membership::ClusterConfig& shape, ByteView key);

  // kFirst is the quorum device of `shape`, if it has one. The others need a shape with an arbitrator.
  enum class Device { kFirst, kSecond, kNone };
  struct Conf {
    Milliseconds token{};
    std::uint64_t version = 0;
    std::size_t nodes = 0;  // The first ones are listed.
    Device device = Device::kFirst;
    std::size_t skipped = 0;  // So many of those are left out, from the beginning.
  };
  // By an administrator. Errors: kIo, the disk is full.
  Result<void> copy_conf(const Conf& conf);
  Result<void> copy_key(ByteView key);

  membership::ClusterConfig config() const { return load().config; }
  struct Keys {
    Bytes key, next;  // Of a rotation that was cut off; empty: none.
  };
  Keys keys() const;
  // Its daemon could not store the cluster's new key, and has said that somebody must copy it here.
  bool lacks_key() const { return lacks_key_; }
  // For the daemon's present life.
  controller::RingHost port();

 private:
  controller::RingHost::Loaded load() const;
  void store(const Bytes& key, bool next, const std::function<void(Result<void>)>& done);
  template <typename Read>
  void soon(Read read);

  World& world_;
  Host& host_;
  const membership::ClusterConfig& shape_;
  bool lacks_key_ = false;
};

}  // namespace systole::sim
