// RingState: what the ring must remember across restarts: the incarnation, the highest ring sequence and the
// oldest level that this node needs, in one small file, and what quorum.h needs in another. The sequence on
// disk is reserved ahead: reserve.h.
#pragma once

#include <algorithm>

#include "base/ids.h"
#include "base/log.h"
#include "base/ports.h"
#include "base/result.h"
#include "membership/levels.h"
#include "membership/quorum/quorum_memory.h"

namespace systole::membership {

class RingState {
 public:
  static constexpr std::uint64_t kReserve = 64;  // Ring sequences stored ahead.

  // Begins a new life: reads `directory`/ring-NODEID and quorum-NODEID, raises the incarnation above the
  // stored one and not below the wall clock's milliseconds, and stores it. A missing file begins at nothing;
  // a damaged one is set aside with a warning. `levels`: what this program speaks. Errors: kIo, when the
  // state cannot be stored; kUnsupported, when an earlier life needed a higher level, or as
  // check_format().
  static Result<RingState> begin_life(Files& files, const Clock& clock, const std::string& directory,
                                      NodeId self, const Logger& log, Levels levels = kLevels);
  // Error: kUnsupported if either file has a newer format. Only reads.
  static Result<void> check_format(Files& files, const std::string& directory, NodeId self);

  NodeLife self() const { return self_; }
  std::uint64_t ring_sequence() const { return first_; }  // No earlier life used a greater one.
  // Whether no later life will use `sequence` again.
  bool has(std::uint64_t sequence) const { return sequence <= reserved_; }
  // Makes sure that no later life will use `sequence` again, or the `more` after it.
  Result<void> keep(std::uint64_t sequence, std::uint64_t more = kReserve);
  // Gives up the sequences after `sequence`, of which none may have been used. The next keep() stores that.
  void release_after(std::uint64_t sequence) { reserved_ = std::min(reserved_, sequence); }
  // Makes sure that the next life has a higher incarnation than `other`.
  Result<void> surpass(Incarnation other);
  // In which this node can be in a ring.
  Levels levels() const { return levels_; }
  const QuorumMemory& quorum() const { return quorum_; }
  // Durable before it returns; no write when it is known already.
  Result<void> remember(const QuorumMemory& quorum);

 private:
  RingState(Files& files, std::string path, std::string quorum_path, NodeLife self, std::uint64_t first,
            Levels levels)
      : files_(&files),
        path_(std::move(path)),
        quorum_path_(std::move(quorum_path)),
        self_(self),
        first_(first),
        reserved_(first),
        levels_(levels) {}
  Result<void> store(std::uint64_t sequence);
  Result<void> recall(const Logger& log);

  Files* files_;
  std::string path_, quorum_path_;
  NodeLife self_;
  std::uint64_t first_, reserved_;
  Levels levels_;
  unsigned needed_level_ = 0;  // It is stored, so that a program that speaks less does not start.
  QuorumMemory quorum_;
};

}  // namespace systole::membership
