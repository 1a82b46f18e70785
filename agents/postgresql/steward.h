// Changes the local server's settings and slots, as the observer has last seen it.
#pragma once

#include "agents/postgresql/observer.h"

namespace systole::agents::postgresql {

class Steward {
 public:
  Steward(const Layout& layout, Observer& observer)
      : layout_(layout), observer_(observer), sight_(observer.sight()) {}

  // Returns whether it is in force yet. It also puts back `lasting`, and the settings that keep commits
  // durable. `own` is for the agent's own file.
  Result<bool> await(const Awaited& awaited, Settings lasting, Settings own);
  Result<Settings> settle(
      const Settings& lasting);  // In postgresql.auto.conf. Gives those that it has changed.
  Result<void> set_source(const std::string& connection, const std::string& slot);
  Result<void> keep_slots(const std::map<std::string, std::uint64_t>& slots);
  Result<void> drop_slots(const std::set<std::string>& names);
  Result<void> end_queries();
  std::set<std::string> taken_back() { return std::exchange(taken_back_, {}); }  // Since the last call.

 private:
  Result<void> run(const std::string& statements);
  Result<void> alter_system(const Settings& missing);
  std::optional<std::string> standby_slots(const Awaited& awaited) const;
  Result<void> release_commits(const Awaited& in_force);
  void reload_if_due();

  const Layout& layout_;
  Observer& observer_;
  const Sight& sight_;

  Settings settled_;  // What postgresql.auto.conf had at the last await().
  std::set<std::string> taken_back_;
  std::size_t awaited_count_ = 0;  // When a setting was last found in force.
  // A new keeper cannot know whether the one before it has sent the signal.
  bool reload_due_ = true;
  bool reload_repeated_ = false;  // Since the setting was last found in force.
  Time reloaded_{};
};

}  // namespace systole::agents::postgresql
