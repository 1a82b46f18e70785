// Reads the facts of the local server.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agents/postgresql/data_directory.h"
#include "agents/postgresql/own_settings.h"
#include "agents/postgresql/session.h"

namespace systole::agents::postgresql {

// What else a look has found. No decision needs it, but their effects do.
struct Sight {
  Postmaster postmaster;  // Its `pid` stays when it has ended.
  bool runs = false, answers = false;
  bool has_own_config = false;
  Names names;
  std::string standby_names;                   // As the server has it.
  std::vector<std::string> unsafe;             // Settings that must be on, and are not.
  bool synchronizes_slots = false;             // sync_replication_slots.
  std::string loaded;                          // When it has last read its configuration.
  std::map<std::string, std::uint64_t> slots;  // The agent's, by name. 0: it is over the limit.
};

class Observer {
 public:
  Observer(const Layout& layout, const Parameters& parameters) : layout_(layout), parameters_(parameters) {}

  // A replica that streams `timeline` is not asked for the one that it replays.
  ServerFacts look(const ClusterFacts& cluster, const Control& control, std::uint32_t timeline);
  const Sight& sight() const { return sight_; }
  Result<Session::Rows> query(const std::string& statements);
  void disconnect();

  // For ServerFacts::proven.
  void begin_checkpoint(const Awaited& in_force);  // Unless one is running.
  void forget_proof() { proving_ = proven_ = std::nullopt; }

 private:
  void read_row(const Session::Row& row, const ClusterFacts& cluster, ServerFacts& facts);
  void read_primary(const Session::Row& row, ServerFacts& facts);
  void read_slot(const Session::Row& row, ServerFacts& facts);
  Result<Position> ask_position();  // Of a replica. Its LSN is read after its timeline.
  Result<void> find_timeline(ServerFacts& facts, std::uint32_t timeline);
  void read_wal_directory(ServerFacts& facts, const Control& control);
  void follow_checkpoint();

  const Layout& layout_;
  const Parameters& parameters_;
  Sight sight_;
  Session session_;

  std::optional<std::map<std::string, unsigned>> paused_for_;  // Control::least, while its replay is paused.
  Position identified_;                                        // The last answer of ask_position().
  std::uint64_t inserted_ = 0, durable_ = 0;                   // The first is not known to be flushed yet.
  Time listed_{};  // When pg_wal was last read, which gave the next two.
  std::uint64_t oldest_wal_ = 0;
  std::uint32_t newest_timeline_ = 0;

  std::unique_ptr<Child> checkpoint_;
  std::optional<Awaited> proving_, proven_;
};

}  // namespace systole::agents::postgresql
