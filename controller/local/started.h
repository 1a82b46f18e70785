// Started: what runs on this node, as far as its agents have said, with the action that started or found it.
//
// What runs is looked at and stopped as it was started, whatever the configuration has become since: the old
// address has to go, not the new one. So each entry is also a file below /run, from before the start until
// after the stop: the daemon may end meanwhile and come back. A boot empties /run, and nothing runs then.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/log.h"
#include "base/ports.h"
#include "controller/messages.pb.h"

namespace systole::controller {

class Started {
 public:
  // Reads what an earlier life of this daemon has left in `folder`; made when it is needed.
  Started(Files& files, std::string folder, Logger log);

  void remember(const wire::Action& action);  // In place of what was known of the resource.
  // A resource that has failed to stop may be active until the next boot, even if nothing had started it.
  // Then it is not known with which parameters, so it never differs().
  void remember_failed_stop(const wire::Action& stop);
  bool has_parameters(const std::string& resource) const;  // Whether a start or a probe has told them.
  void forget(const std::string& resource);
  bool contains(const std::string& resource) const { return entries_.contains(resource); }
  // While the cluster leaves a resource alone, an administrator may start it. That is kept until the next
  // boot, as an empty file in a folder beside that of the entries.
  void remember_left_alone(const std::string& resource);
  // Whether neither the cluster nor, with its consent, an administrator can have made the resource active.
  bool is_idle_since_boot(const std::string& resource) const;
  bool empty() const { return entries_.empty(); }
  std::vector<std::string> resources() const;  // In the order of their starts.
  // Of them, those that an earlier life started and this one has not looked at.
  const std::set<std::string>& unseen() const { return unseen_; }
  void seen(const std::string& resource) { unseen_.erase(resource); }
  // The previous daemon has crashed. What it ran is not believed to be stopped until it is found or stopped.
  void note_crash() { ran_at_crash_ = unseen_; }
  bool ran_at_crash(const std::string& resource) const { return ran_at_crash_.contains(resource); }
  void account_for(const std::string& resource) { ran_at_crash_.erase(resource); }
  void note_role(const std::string& resource, bool promoted);
  bool is_promoted(const std::string& resource) const;
  // Null: it does not run here.
  const wire::Action* find(const std::string& resource) const;

  // Whether the resource runs here, with another agent or other parameters than `action` has.
  bool differs(const wire::Action& action) const;
  // `action` with the agent and the parameters of what runs, if it acts on that: a probe, a stop, a demotion,
  // a migration away.
  wire::Action fitted(wire::Action action) const;

 private:
  struct Entry {
    std::uint64_t number = 0;  // Grows with each start.
    wire::Action action;
    bool promoted = false;
  };
  std::string path(const std::string& resource) const;
  void load();
  void store(const Entry& entry);

  Files& files_;
  std::string folder_;
  Logger log_;
  std::map<std::string, Entry> entries_;
  std::set<std::string> unseen_, ran_at_crash_;
  std::set<std::string> left_alone_;  // In this life; also if the file could not be written.
  std::uint64_t last_ = 0;
};

}  // namespace systole::controller
