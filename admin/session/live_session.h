// The Session on the running cluster, over the local API.
#pragma once

#include "admin/session/session.h"

namespace systole::cli {

// `user`: in whose name; empty: of who runs the program.
std::unique_ptr<Session> live_session(const Paths& paths, const std::string& client, const std::string& user);

FenceWait plain_wait(int kind);  // Of an ipc::FenceWait::Kind.

}  // namespace systole::cli
