// Examines the running server through a new login, in a process of its own, so that no round waits for it.
// It only reads: the server writes no WAL for it.
#pragma once

#include "agents/postgresql/session.h"

namespace systole::agents::postgresql {

class Examiner {
 public:
  explicit Examiner(const Layout& layout) : layout_(layout) {}

  struct Order {
    std::string user;       // The replication role.
    std::size_t nodes = 2;  // That have the database.
  };
  const Checks& checks() const { return checks_; }
  void adopt(const Checks& checks) { checks_ = checks; }  // Those of an earlier keeper, or none.
  // Takes a result, and begins an examination if one is due. `loaded` changes with each reload.
  void tend(const Order& order, const std::string& loaded);
  void examine_now(const Order& order, Time deadline);

 private:
  void begin(const Postmaster& postmaster, const Order& order, bool reads_files);
  void take_result(Time deadline);
  std::string state_of_files();

  const Layout& layout_;
  Checks checks_;
  std::unique_ptr<Child> child_;
  pid_t examined_ = 0;  // The postmaster.
  // The first one waits a moment, because a keeper begins when a role has just changed.
  Time began_ = clock_now(), due_{};
  std::string loaded_, files_;  // When the last one began.
};

}  // namespace systole::agents::postgresql
