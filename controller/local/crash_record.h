// CrashRecord: what a daemon leaves below /run for its successor, in case it crashes.
//
// The return of a daemon cancels the fencing of its node. That is right after a single crash of an idle
// daemon. After a crash during a resource action, and in a crash loop, the node is to be fenced all the same.
// So the next daemon stays out of the cluster until the others have had the time for that. This needs no
// help from them or from the membership provider.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/log.h"
#include "base/paths.h"
#include "base/ports.h"

namespace systole::controller {

// So many crashes within this time are a loop, which a restart will not end.
inline constexpr unsigned kLoopCrashes = 3;
inline constexpr std::chrono::minutes kLoopTime{10};

// How long a daemon that has just started must stay out of the cluster.
struct Absence {
  Duration time{};
  std::string reason;  // For the administrator.
};

class CrashRecord {
 public:
  CrashRecord(Files& files, const Paths& paths, Logger log);

  // Before a daemon makes its Node. It counts the predecessor's crash, if there was one. A daemon that is
  // ended during its absence has not crashed, and the next one waits for the rest.
  std::optional<Absence> note_start(Time now);
  // The daemon runs. If it crashes now, the others need at most this long to fence the node; 0: they cannot.
  void note_running(Milliseconds fencing_takes);
  void note_orderly_end();

  bool follows_crash() const { return !crashes_.empty(); }  // The previous daemon did not end in order.
  // Until when the recent crashes count as a loop, if they do.
  std::optional<WallTime> loop_ends(const Clock& clock) const;

 private:
  void store();

  Files& files_;
  std::string path_, started_;
  Logger log_;
  bool running_ = false, ended_ = false;
  Milliseconds fencing_takes_{0};
  Time absent_until_{};
  std::vector<Time> crashes_;  // Oldest first. The monotonic clock counts from the boot for all daemons.
};

}  // namespace systole::controller
