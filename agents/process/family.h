// Family: the processes of one resource, which are its keeper, its program, and all that the program starts.
//
// The keeper adopts orphans, so while it lives they are all its descendants, whatever they do with their
// session, user or environment. But a keeper can be killed. So the processes also carry a mark that they
// inherit: a number in their soft limit for file locks, which Linux has not enforced since 2.4.25. The mark
// follows from the resource's name, and needs no file.
#pragma once

#include <string>
#include <vector>

#include "agents/process/record.h"
#include "base/os/process_table.h"
#include "base/result.h"

namespace systole::agents::process {

class Family {
 public:
  // `record`: the path of the resource's record. Its directory exists.
  explicit Family(const std::string& record);

  Result<void> join() const;  // Marks this process and what it starts from now on.
  static void leave();        // Takes the mark off this process.
  bool has_mark(pid_t pid) const;
  // The processes that the record names, while they run. The keeper's mark shows that the ids have not gone
  // to other processes.
  std::optional<ProcessStat> keeper(const Record& record) const;
  std::optional<ProcessStat> program(const Record& record) const;
  // The living processes that have the mark or were among the last result, and their descendants.
  Result<std::vector<ProcessStat>> members();
  // Whether the last members() has left out a dead process that cannot be reaped until its debugger lets go.
  bool has_held_process() const { return has_held_process_; }

 private:
  std::uint64_t mark_;
  std::vector<ProcessStat> known_;
  bool has_held_process_ = false;
};

// Never signals a later process that has the same id.
void send_signal(const ProcessStat& process, int signal);
bool is_running(const ProcessStat& process);
std::string describe(const std::vector<ProcessStat>& processes);  // "18 (app), 19 (sleep)"

}  // namespace systole::agents::process
