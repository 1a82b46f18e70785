#include "controller/ring_changes.h"

#include <utility>

#include "base/mutation.h"
#include "membership/crypto/key.h"
#include "membership/crypto/seal.h"

namespace systole::controller {
using membership::RingChange;
namespace {

// The cluster goes on by the former file, but a daemon that starts reads the one on its disk.
RingChanges::Outcome refused_reload(const Error& error) {
  return fail(
      error.code,
      "{}. Unless a reload succeeds, put the former corosync.conf back on all nodes before any of them "
      "restarts",
      error.message);
}

}  // namespace

RingChanges::RingChanges(membership::Membership& membership, Random& random, Logger log, NodeId self,
                         RingHost host, std::function<void(const membership::ClusterConfig&)> made)
    : membership_(membership),
      random_(random),
      log_(std::move(log)),
      self_(self),
      host_(std::move(host)),
      made_(std::move(made)),
      digest_(host_.digest) {}

void RingChanges::propose(RingChange::Kind kind, Bytes payload, std::vector<std::string> warnings,
                          Done done) {
  if (waiting_) return done(fail(Errc::kUnavailable, "another change of the ring is under way: try again"));
  if (auto proposed = membership_.propose(kind, std::move(payload)); !proposed)
    return done(fail(proposed.error()));
  waiting_ = std::move(done);
  warnings_ = std::move(warnings);
}

void RingChanges::reload(Done done) {
  if (!possible()) return done(fail(Errc::kUnsupported, "this node cannot change its ring while it runs"));
  host_.load([this, alive = alive_.watch(), done = std::move(done)](Result<RingHost::Loaded> loaded) {
    if (!alive) return;
    if (!loaded) return done(refused_reload(loaded.error()));
    propose(RingChange::Kind::kConfiguration, std::move(loaded->digest), std::move(loaded->config.warnings),
            [this, done](const Outcome& outcome) {
              outcome ? take_new_key(*outcome, done) : done(refused_reload(outcome.error()));
            });
  });
}

void RingChanges::take_new_key(std::vector<std::string> warnings, const Done& done) {
  if (!host_.read_key) return done(std::move(warnings));
  host_.read_key([this, alive = alive_.watch(), warnings = std::move(warnings),
                  done](Result<Bytes> key) mutable {
    if (!alive) return;
    const auto used = membership_.status().key;
    const std::uint32_t found = key ? membership::key_fingerprint(*key) : 0;
    if (!key) warnings.push_back("this node would not start again: " + key.error().message);
    if (!key || found == used.fingerprint) return done(std::move(warnings));
    if (found == replaced_) {
      warnings.push_back(
          "this node's key file still has the replaced key, so it could not rejoin after a restart: copy "
          "authkey from another node");
      return done(std::move(warnings));
    }
    propose(RingChange::Kind::kKey, std::move(*key), std::move(warnings), [done](const Outcome& outcome) {
      if (outcome) return done(outcome);
      done(fail(outcome.error().code,
                "Reloaded corosync.conf, but did not adopt the new key in this node's key file: {}",
                outcome.error().message));
    });
  });
}

void RingChanges::rotate_key(Done done) {
  if (!possible()) return done(fail(Errc::kUnsupported, "this node cannot change its ring while it runs"));
  Bytes key(membership::kNewKey);
  random_.fill(key);
  propose(RingChange::Kind::kKey, std::move(key), {}, std::move(done));
}

void RingChanges::check_files(std::function<void(const FilesOnDisk&)> done) {
  if (!possible()) return done({});
  host_.load([this, alive = alive_.watch(), done = std::move(done)](const Result<RingHost::Loaded>& loaded) {
    if (!alive) return;
    FilesOnDisk found;
    if (!loaded) found.conf_problem = loaded.error().message;
    found.conf_differs = loaded && loaded->digest != digest_;
    check_key(loaded ? loaded->config.totem.keyfile : "", std::move(found), done);
  });
}

void RingChanges::check_key(const std::string& keyfile, FilesOnDisk found,
                            std::function<void(const FilesOnDisk&)> done) {
  if (!host_.check_key) return done(found);
  host_.check_key(keyfile, [this, alive = alive_.watch(), found = std::move(found),
                            done = std::move(done)](const Result<std::uint32_t>& key) mutable {
    if (!alive) return;
    const auto used = membership_.status().key;
    if (!key) found.key_problem = key.error().message;
    // While a key is rotated the file has the old one or the new one.
    const bool rotating = key && *key == used.next && !used.waiting_for.empty();
    found.key_differs = key && *key != used.fingerprint && !rotating;
    done(found);
  });
}

void RingChanges::prepare(const RingChange& change) {
  if (change.kind == RingChange::Kind::kKey) {
    replaced_ = membership_.status().key.fingerprint;
    if (mutation("key-not-stored")) return membership_.prepared(change.id, {}, nullptr);
    store(change.payload, true,
          [this, id = change.id](const Result<void>& stored) { membership_.prepared(id, stored, nullptr); });
    return;
  }
  prepared_ = {change.id, nullptr};
  host_.load([this, alive = alive_.watch(), change](Result<RingHost::Loaded> loaded) {
    if (!alive || prepared_.id != change.id) return;  // Or it is over, and another under way.
    auto ready = take(change, std::move(loaded));
    membership_.prepared(change.id, std::move(ready), prepared_.config);
  });
}

Result<void> RingChanges::take(const RingChange& change, Result<RingHost::Loaded> loaded) {
  if (!loaded) return fail(loaded.error());
  // Nothing where Corosync has read its file already: then this node's counts, as it is.
  if (!change.payload.empty() && loaded->digest != change.payload)
    return fail(
        Errc::kInvalidConfig,
        "its corosync.conf differs from the one being loaded: copy the newer of the two files to all nodes");
  for (const std::string& warning : loaded->config.warnings) log_.warning("corosync.conf: {}", warning);
  prepared_.digest = std::move(loaded->digest);
  prepared_.config = std::make_shared<membership::ClusterConfig>(std::move(loaded->config));
  return {};
}

void RingChanges::changed(const RingChange& change, const Result<void>& outcome) {
  if (change.kind == RingChange::Kind::kNodes) return take_nodes(*change.config);
  if (change.kind == RingChange::Kind::kConfiguration) {
    if (prepared_.config && prepared_.id == change.id) {
      auto prepared = std::exchange(prepared_, {});
      if (outcome) digest_ = std::move(prepared.digest);
      if (outcome) made_(*prepared.config);
      if (outcome && host_.configured) host_.configured(*prepared.config);
    }
  } else if (outcome) {
    store(change.payload, false, [this, change](const Result<void>& stored) { key_stored(change, stored); });
    return;
  }
  answer(change, outcome);
}

void RingChanges::take_nodes(membership::ClusterConfig config) {
  if (host_.name_nodes) host_.name_nodes(config);
  made_(config);
  if (host_.configured) host_.configured(config);
}

// One after the other: an older key that came late would take the newer one's place.
void RingChanges::store(Bytes key, bool next, std::function<void(const Result<void>&)> done) {
  stores_.push_back({std::move(key), next, std::move(done)});
  if (stores_.size() == 1) store_first();
}

void RingChanges::store_first() {
  const Store first = stores_.front();
  host_.store_key(first.key, first.next,
                  [this, alive = alive_.watch(), done = first.done](const Result<void>& stored) {
                    if (!alive) return;
                    stores_.pop_front();
                    if (!stores_.empty()) store_first();
                    done(stored);
                  });
}

void RingChanges::key_stored(const RingChange& change, const Result<void>& stored) {
  if (!stored)
    log_.critical(
        "the cluster has a new key, and this node could not store it ({}): copy authkey from another node "
        "before "
        "this one is restarted",
        stored.error().message);
  answer(change, stored);
}

void RingChanges::answer(const RingChange& change, const Result<void>& outcome) {
  if (change.proposer != self_ || !waiting_) return;
  const Done done = std::exchange(waiting_, nullptr);
  auto warnings = std::exchange(warnings_, {});
  if (!outcome) return done(fail(outcome.error()));
  done(std::move(warnings));
}

}  // namespace systole::controller
