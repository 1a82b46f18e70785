// Whether a node could be fenced, by the fencer's own reading of the devices and by the failures that the CIB
// records of them. No device is asked. Pure.
#pragma once

#include "cib/document.h"
#include "cib/fencing/levels.h"

namespace systole::pengine {

// The cluster nodes whose daemons run.
std::set<std::string> living_nodes(const cib::Document& document);

class FencingPaths {
 public:
  explicit FencingPaths(const cib::Document& document, LocalTime now = {});

  const std::vector<std::string>& devices() const { return names_; }  // That are not stopped.
  bool is_device(const std::string& id) const;
  // Those that the fencer would try for the node, in its order.
  std::vector<std::string> devices_for(const std::string& node) const;
  // Nothing if one of `executors` can fence the node without the `failed` devices. An armed watchdog counts.
  std::optional<cib::fencing::Obstacles> obstacles(const std::string& node,
                                                   const std::set<std::string>& executors,
                                                   const std::set<std::string>& failed = {}) const;
  // The nodes that would be left to fence `node`: the other living ones or, if there are none, all others.
  std::set<std::string> peers_of(const std::string& node) const;
  bool possible(const std::string& node, const std::set<std::string>& failed) const {
    return !obstacles(node, peers_of(node), failed);
  }
  // What the answer for this node takes for granted, because only the devices know it.
  std::vector<std::string> assumptions(const std::string& node) const;

 private:
  cib::fencing::Registry registry_;
  std::map<std::string, cib::fencing::Registry> by_executor_;  // Where rules make them differ.
  std::vector<std::string> names_;
  std::set<std::string> living_, watchdogs_;
  std::map<std::string, std::set<std::string>>
      failed_on_;  // By node, the devices that could not start there.
};

}  // namespace systole::pengine
