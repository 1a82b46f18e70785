// The Session on the running cluster, over the local API.
#pragma once

#include "admin/session/session.h"
#include "ipc/peer.h"

namespace systole::cli {

// `who`: in whose name; empty: of who runs the program.
std::unique_ptr<Session> live_session(const Paths& paths, const std::string& client,
                                      const ipc::Identity& who);

}  // namespace systole::cli
