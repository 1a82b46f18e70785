// Lets root reach the local API's socket without the capabilities that override a file's mode.
//
// SELinux denies those to most services, such as dlm_controld, which runs our dlm_stonith. The socket and its
// directory belong to hacluster and haclient, so such a process would be refused like a stranger.
#pragma once

#include <string>

#include "base/result.h"

namespace systole::ipc {

// Names root in the access control lists of the socket and its directory, unless it owns them. Everybody else
// keeps the rights that the modes give. kIo: the file system has no such lists, for example.
Result<void> admit_confined_root(const std::string& socket);

}  // namespace systole::ipc
