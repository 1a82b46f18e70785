// The keeper's connection to the local server: it reads the facts, and runs the few statements that decisions
// need.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agents/postgresql/data_directory.h"
#include "agents/postgresql/postmaster.h"

namespace systole::agents::postgresql {

class Observer {
 public:
  Observer(const Layout& layout, std::string replication_user)
      : layout_(layout), user_(std::move(replication_user)) {}

  // `nodes` are all members. A replica that streams `timeline` is not asked for the one that it replays.
  ServerFacts look(const std::vector<std::string>& nodes, const Control& control, std::uint32_t timeline);
  const Recovery& recovery() const { return recovery_; }  // If the last look() found it starting.
  void disconnect();
  pid_t last_pid() const { return postmaster_.pid; }  // Of the postmaster.

  // These act on the server as the last look() found it.
  // It also puts back these settings, and those that keep commits durable.
  Result<bool> await(const Awaited& awaited, Settings settings);  // Whether it is in force yet.
  Result<void> set_source(const std::string& connection, const std::string& slot);
  Result<void> keep_slots(const std::map<std::string, std::uint64_t>& slots);
  void begin_checkpoint(const Awaited& in_force);  // Unless one is running.

 private:
  using Rows = std::vector<std::vector<std::string>>;
  std::vector<std::string> psql(const char* connection) const;
  Result<Rows> query(const std::string& statements);
  void read_row(const std::vector<std::string>& row, const std::map<std::string, std::string>& node_of,
                ServerFacts& facts);
  Result<Position> ask_position();  // Of a replica. Its LSN is read after its timeline.
  Result<void> find_timeline(ServerFacts& facts, std::uint32_t timeline);
  void read_wal_directory(ServerFacts& facts, const Control& control);
  Result<void> release_commits(const Awaited& in_force);
  void follow_checkpoint();

  const Layout& layout_;
  std::string user_;
  Postmaster postmaster_;
  Recovery recovery_;
  std::unique_ptr<Child> session_;

  std::vector<std::string> unsafe_;             // Settings that must be on, and are not.
  std::string source_;                          // The connection that was last set.
  std::size_t awaited_count_ = 0;               // When a setting was last found in force.
  std::string standby_names_;                   // As the server has it.
  std::map<std::string, std::uint64_t> slots_;  // The agent's, by name. 0: it is over the limit.
  std::optional<std::map<std::string, unsigned>> paused_for_;  // Control::least, while its replay is paused.
  Position identified_;                                        // The last answer of ask_position().
  Time listed_{};  // When pg_wal was last read, which gave the next two.
  std::uint64_t oldest_wal_ = 0;
  std::uint32_t newest_timeline_ = 0;

  std::unique_ptr<Child> checkpoint_;
  std::optional<Awaited> proving_, proven_;
};

// Makes a shutdown short, because little is left to write.
void checkpoint_now(const Layout& layout, const Postmaster& postmaster, Duration limit);

}  // namespace systole::agents::postgresql
