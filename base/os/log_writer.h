// LogWriter: where a daemon's lines go: to a file, to standard error, to syslog, or to several of them. From
// start() on a thread of its own writes to each, so that a disk, a terminal or a syslog that stands still
// holds up neither who has something to say nor the others. So many lines may wait; where more come the log
// says how many are missing. What was said before the process ends, by abort() too, is written before that,
// unless it takes longer than a second.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/log.h"
#include "base/os/journal.h"

namespace systole {

struct LogTargets {
  std::string file;  // Empty: none.
  bool standard_error = false;
  bool syslog = false;  // Facility daemon.
  // The journal's socket. If set, the journal gets each line once, in place of standard error and syslog.
  std::string journal = journal_of_service();

  bool uses_journal() const { return !journal.empty() && (standard_error || syslog); }
};

class LogWriter {
 public:
  // Throws std::exception where the file cannot be opened.
  LogWriter(const LogTargets& targets, const std::string& node);
  ~LogWriter();
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  // Lines look like Pacemaker's: "Nov 20 13:12:01.123 node1 systoled[712] [controller] notice: message".
  // Outside the journal, which has a field for it, a line about a resource has "(RESOURCE) " before the
  // subsystem, unless the program has that name. `crm resource logs` selects lines by that.
  Logger::SubjectSink sink() const;
  // Once, when the process may have threads. Until then lines are written at once to the file, and to
  // standard error unless that is blocked. They wait for the other targets. If this is never called, the
  // first target gets them when the writer ends.
  void start();

  struct State;  // Of one target.

 private:
  std::vector<std::shared_ptr<State>> states_;
};

}  // namespace systole
