// Unfinished: the resources on this node whose last start, stop, promotion, demotion or migration has not
// succeeded, because it is under way or has failed.
//
// The end of the daemon kills its agents, but not a service that has left their process group. A database
// that still recovers, or still writes after its stop, answers no probe. So the next daemon must not believe
// a probe of such a resource. Each entry is a file below /run, which a boot removes.
#pragma once

#include <map>
#include <set>
#include <string>

#include "base/log.h"
#include "base/ports.h"
#include "controller/messages.pb.h"
#include "controller/records/results.h"

namespace systole::controller {

class Unfinished {
 public:
  // Reads what earlier daemons have left in the folder beside `started`, the folder of the start records.
  Unfinished(Files& files, const std::string& started, Logger log);

  // The action changes its resource's state, and is the next one to run.
  void begins(const wire::Action& action);
  // An agent has answered, and no other action waits to change that resource's state.
  void note_result(const Recorded& op);
  void forget(const std::string& resource);

  bool contains(const std::string& resource) const {
    return own_.contains(resource) || inherited_.contains(resource);
  }
  // What an earlier daemon has left, by resource, until it is stopped. An action has no task if its file
  // could not be written in full.
  const std::map<std::string, wire::Action>& inherited() const { return inherited_; }

 private:
  std::string path(const std::string& resource) const;

  Files& files_;
  std::string folder_;
  Logger log_;
  std::set<std::string> own_;
  std::map<std::string, wire::Action> inherited_;
};

// Makes `op` the failure that stands for the unknown result of `interrupted`.
void set_unknown_result(Recorded& op, const wire::Action& interrupted);
// Makes `op` the failure of a probe that has not found a resource which ran when the daemon crashed.
void set_missing_after_crash(Recorded& op, bool was_promoted);

}  // namespace systole::controller
