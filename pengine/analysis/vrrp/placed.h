// Where the trackers and notifiers are to run. That tells a tracker that restarts, or has yet to give its
// first result, from one that will give none. Pure.
#pragma once

#include <map>
#include <set>
#include <string>

#include "base/local_time.h"
#include "cib/document.h"

namespace systole::pengine {

// Runs the scheduler. The agents are named by their node attributes.
class PlacedVrrpAgents {
 public:
  PlacedVrrpAgents(const cib::Document& document, LocalTime now);

  const std::set<std::string>& nodes_of(const std::string& agent) const;
  // Whether the tracker is configured, and the notifier is to run on the node without it.
  bool is_idle(const std::string& tracker, const std::string& notifier, const std::string& node) const;

 private:
  std::map<std::string, std::set<std::string>> nodes_;
};

}  // namespace systole::pengine
