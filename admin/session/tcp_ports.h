// Trial connections to TCP ports of other hosts. They call the operating system, so host.cc has them.
#pragma once

#include <string>
#include <vector>

#include "admin/session/context.h"
#include "base/result.h"

namespace systole::cli {

// Opens a TCP connection to one of the host's addresses, and closes it again.
Result<void> try_connection(const std::string& host, unsigned port);

// The same for all at once. It returns within a few seconds, even if the name service does not answer.
std::vector<Result<void>> try_connections(const std::vector<TcpPort>& ports);

}  // namespace systole::cli
