// A session of the agent on the local server, through psql.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agents/postgresql/postmaster.h"

namespace systole::agents::postgresql {

// The command for it. In its statements, :'user' is the replication role.
std::vector<std::string> psql_command(const Layout& layout, const Postmaster& postmaster,
                                      const std::string& user, bool replicates = false);

class Session {
 public:
  using Row = std::vector<std::string>;  // An empty field is left out.
  using Rows = std::vector<Row>;
  static constexpr Seconds kLimit{3};

  // It logs in with the command if it has no connection. Any error ends that. kTimeout, or kIo with what psql
  // has said.
  Result<Rows> query(const Owner& owner, const std::vector<std::string>& command,
                     const std::string& statements);
  void close() { psql_.reset(); }

 private:
  std::unique_ptr<Child> psql_;
};

// Makes a shutdown short, because little is left to write.
void checkpoint_now(const Layout& layout, const Postmaster& postmaster, Duration limit);

}  // namespace systole::agents::postgresql
