// This host's systemd, as the tools ask it.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace systole::cli {

bool systemd_runs();
// The output of systemctl or journalctl, made printable.
Result<std::string> run_systemd_tool(const std::string& tool, std::vector<std::string> arguments);
// Whether `unit` is running, and systemd could stop it, or not start it, while Systole runs.
bool runs_apart_from_systole(const std::string& unit);

}  // namespace systole::cli
