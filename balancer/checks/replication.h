// Asks a database server on this host, at its Unix socket, about its replication. These block, and the caller
// limits the time. The answer has lines NAME:VALUE.
#pragma once

#include <string>

#include "base/result.h"

namespace systole::balancer::checks {

struct LocalServer {
  std::string socket, login, password;
};

Result<std::string> mysql_replication(
    const LocalServer& server);  // Of SHOW SLAVE STATUS; empty without a row.
Result<std::string> redis_replication(const LocalServer& server);  // Of INFO replication.

}  // namespace systole::balancer::checks
