// What an arbitrator keeps while it is away: for each cluster the newest nodelist, and, if it ended in good
// order, the ring that it voted for last. After a crash it does not know the rings, and says so to the
// clusters, which then trust nobody who is absent.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/log.h"
#include "base/ports.h"
#include "base/result.h"

namespace systole::qdevice {

struct LastVote {
  RingId ring;  // Sequence 0: it is not known.
  std::uint64_t config_version = 0;
  std::vector<NodeId> nodes;
  std::uint64_t changed = 0;  // As Settings::changed, of this nodelist.
  bool operator==(const LastVote&) const = default;
};
using LastVotes = std::map<std::string, LastVote>;  // By cluster.

// The same without the rings.
LastVotes nodelists(LastVotes votes);

// Error: kUnsupported if the file has a newer format; the arbitrator must not start then. Only reads.
Result<void> check_last_votes_format(Files& files, const std::string& path);
Result<void> keep_last_votes(Files& files, const std::string& path, const LastVotes& votes);
// Reads them, and leaves the nodelists alone in the file: the rings are out of date with the next vote.
// Without the rings where it cannot be written; nothing where there is no such file, or not a whole one.
LastVotes take_last_votes(Files& files, const std::string& path, const Logger& log = Logger());

}  // namespace systole::qdevice
