// The Session on the running cluster, over the local API.
#pragma once

#include <optional>

#include "admin/session/session.h"
#include "ipc/peer.h"

namespace systole::cli {

using FindAgent = std::optional<std::string> (*)();

// `who`: in whose name; empty: of who runs the program. Without `find_agent`, every change is a person's.
std::unique_ptr<Session> live_session(const Paths& paths, const std::string& client, const ipc::Identity& who,
                                      FindAgent find_agent = nullptr);

}  // namespace systole::cli
