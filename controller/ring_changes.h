// RingChanges: a node's part in changes to the running ring: corosync.conf read again, the cluster's key
// rotated. The membership sees that all members prepare and make them at one place in the order; here is what
// that takes on this host.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "membership/config/config.h"
#include "membership/membership.h"

namespace systole::controller {

// What the host does for it.
struct RingHost {
  struct Loaded {
    membership::ClusterConfig config;  // Addresses numeric, links bound to this host's.
    Bytes digest;                      // Of the file's text.
  };
  // corosync.conf as it is now. `done` comes on the main loop, later: there may be names to resolve.
  std::function<void(std::function<void(Result<Loaded>)> done)> load;
  // Stores the cluster's key: `next` beside the one in use, so that a restart finds both; or in its place.
  std::function<void(const Bytes& key, bool next, std::function<void(Result<void>)> done)> store_key;
  // The fingerprint of the cluster's key in a file (empty: the one that is used now). Error: a start would
  // fail by it. May be empty: this node needs no key.
  std::function<void(const std::string& keyfile, std::function<void(Result<std::uint32_t>)> done)> check_key;
  // The key in the file that this node uses. May be empty, as above.
  std::function<void(std::function<void(Result<Bytes>)> done)> read_key;
  Bytes digest;  // Of the corosync.conf that this node has started with.
  // corosync.conf was changed in the running ring: what the host itself takes from it. May be empty.
  std::function<void(const membership::ClusterConfig& config)> configured;
  // Enters the names that were learned while the daemon ran. May be empty.
  std::function<void(membership::ClusterConfig& config)> name_nodes;
};

// What the next start of this node would find on its disk.
struct FilesOnDisk {
  std::string conf_problem, key_problem;           // Why it would fail; empty: it would not.
  bool conf_differs = false, key_differs = false;  // From what the ring runs with.
};

class RingChanges {
 public:
  using Outcome = Result<std::vector<std::string>>;  // Warnings of the configuration that was read.
  using Done = std::function<void(const Outcome&)>;
  // `made`: corosync.conf was changed in the running ring. An empty host: this node cannot change its ring.
  RingChanges(membership::Membership& membership, Random& random, Logger log, NodeId self, RingHost host,
              std::function<void(const membership::ClusterConfig&)> made);

  ~RingChanges() { alive_.end(); }

  // On all members. Errors: as the file's parser; kInvalidConfig when a member has another file, or the
  // change is none that a running ring can make; kUnavailable when the view changed meanwhile, or another
  // change is under way.
  // A new key in this node's key file becomes that of all, as after corosync-cfgtool -R of Corosync.
  void reload(Done done);
  void rotate_key(Done done);
  void check_files(std::function<void(const FilesOnDisk&)> done);
  // What the membership asks and tells: its handler's prepare and changed.
  void prepare(const membership::RingChange& change);
  void changed(const membership::RingChange& change, const Result<void>& outcome);
  bool possible() const { return static_cast<bool>(host_.load); }

 private:
  void propose(membership::RingChange::Kind kind, Bytes payload, std::vector<std::string> warnings,
               Done done);
  void take_new_key(std::vector<std::string> warnings, const Done& done);
  Result<void> take(const membership::RingChange& change, Result<RingHost::Loaded> loaded);
  void store(Bytes key, bool next, std::function<void(const Result<void>&)> done);
  void take_nodes(membership::ClusterConfig config);
  void store_first();
  void key_stored(const membership::RingChange& change, const Result<void>& stored);
  void answer(const membership::RingChange& change, const Result<void>& outcome);
  void check_key(const std::string& keyfile, FilesOnDisk found, std::function<void(const FilesOnDisk&)> done);

  membership::Membership& membership_;
  Random& random_;
  Logger log_;
  NodeId self_;
  RingHost host_;
  std::function<void(const membership::ClusterConfig&)> made_;
  // For the change `id`; null until it is ready. Another may be refused meanwhile, which takes nothing from
  // this one.
  struct Prepared {
    std::uint64_t id = 0;
    std::shared_ptr<const membership::ClusterConfig> config;
    Bytes digest = {};
  } prepared_;
  Bytes digest_;                // Of the corosync.conf that the ring runs with.
  std::uint32_t replaced_ = 0;  // The key before the last that was rotated to, or is being.
  struct Store {
    Bytes key;
    bool next;
    std::function<void(const Result<void>&)> done;
  };
  std::deque<Store> stores_;  // Of keys; the first is under way.
  Done waiting_;              // Who asked here, and the warnings for that.
  std::vector<std::string> warnings_;
  Lifetime alive_;
};

}  // namespace systole::controller
