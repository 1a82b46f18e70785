// Carries Host calls over the system's ssh: one session for each host, which runs `systole crm cluster
// serve`. That command line is constant. Names, files and keys travel on the session's standard input and
// output.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/crm/bootstrap/remote.h"

namespace systole::crm::bootstrap {

// kKnownOnly: a host whose key is not in known_hosts is refused, whatever ssh's configuration says.
enum class HostKeys : std::uint8_t { kAsConfigured, kKnownOnly };

// Connects as root at the first request, and again after the session was lost. ssh asks for passwords and
// about host keys if there is a terminal. `interrupted` is polled while connecting.
Exchange ssh_exchange(const std::string& destination, std::function<bool()> interrupted,
                      HostKeys host_keys = HostKeys::kAsConfigured);

// Runs `script` with sh, as root, and returns its standard output.
Result<std::string> run_script_over_ssh(const std::string& destination, const std::string& script);

// The other end: answers requests on standard input until it is closed.
Result<void> serve_requests(Host& host);

}  // namespace systole::crm::bootstrap
