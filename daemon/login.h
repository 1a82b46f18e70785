// The person behind a client that runs under another account, as after sudo or su. Only the history uses it.
#pragma once

#include <string>

#include "ipc/peer.h"

namespace systole::daemon {

// The account of the peer's audit login uid, which the kernel keeps. Without one, `claimed` if the peer is
// root, with a note that the client has said so. Empty if neither is known.
std::string login_of(const ipc::Peer& peer, const std::string& claimed);

}  // namespace systole::daemon
