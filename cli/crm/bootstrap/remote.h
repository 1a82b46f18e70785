// Host calls as messages: the client that sends them, and the server that answers them on another machine.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "cli/crm/bootstrap/host.h"

namespace systole::crm::bootstrap {

// Sends one request and returns the reply.
using Exchange = std::function<Result<std::string>(const std::string& request)>;

std::unique_ptr<Host> host_over(Exchange exchange);
// The reply to a request of host_over().
std::string answer_request(Host& host, const std::string& request);

}  // namespace systole::crm::bootstrap
