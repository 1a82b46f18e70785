// Finds the scripts that rely on keepalived's own process, which no longer runs after the switch. It reads
// them word by word and runs nothing, so a script that computes the name escapes it.
#pragma once

#include "importers/keepalived/vrrp.h"

namespace systole::importers {

enum class ScriptRole {
  kCheck,  // Its exit code counts.
  kHook
};

// `command` is a line for a shell. The scripts that it names by an absolute path are read too, and theirs.
void audit_command(Translation& translation, const std::string& place, const std::string& command,
                   ScriptRole role);
// The same for all commands of a virtual_server.
void audit_service(Translation& translation, const Statement& service);

}  // namespace systole::importers
