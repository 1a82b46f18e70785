// VoterFile: the file quorum-voters, in which a node keeps the voters under which it last had quorum
// (membership/quorum/voters.h).
#pragma once

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "base/timer.h"
#include "membership/config/config.h"
#include "membership/quorum/voters.h"
#include "membership/totem/reserve.h"

namespace systole::membership {

class VoterFile {
 public:
  // Error: kUnsupported if the file has a newer format. Only reads.
  static Result<void> check_format(Files& files, const std::string& directory);
  // What the host has of its CIB.
  struct StoredCib {
    bool journal = true, exported = true;
  };
  // A record counts for as long as the CIB does, whose devices would fence the nodes that it names. So it
  // ends with the journal, and when cib.xml is gone and the cluster has a new name or uuid.
  static VoterFile load(Files& files, const std::string& directory, const ClusterConfig& config,
                        StoredCib cib, const Logger& log);
  // For a node whose quorum is computed by another program, so that the record would become outdated.
  static void remove(Files& files, const std::string& directory);

  const std::optional<Voters>& found() const { return found_; }
  // Durable before it returns. May be called on any thread.
  Result<void> store(const Voters& voters, const TotemOptions& cluster) const;

 private:
  VoterFile(Files& files, std::string path) : files_(&files), path_(std::move(path)) {}

  Files* files_;
  std::string path_;
  std::optional<Voters> found_;
};

// Writes the file without holding the ring up, and repeats a write that fails.
class VoterKeeper {
 public:
  VoterKeeper(std::optional<VoterFile> file, const ClusterConfig& config, Timers& timers,
              Reserve::Aside aside, Logger log);
  void keep(const std::optional<Voters>& voters);
  void stop() { retry_timer_.cancel(); }

 private:
  void write();

  std::optional<VoterFile> file_;
  const ClusterConfig& config_;
  Reserve::Aside aside_;
  Logger log_;
  std::optional<Voters> wanted_, stored_;
  bool writing_ = false, has_failed_ = false;
  Timer retry_timer_;
  Lifetime alive_;
};

}  // namespace systole::membership
