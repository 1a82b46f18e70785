// The environment that every agent gets, whatever its class and operation. Pure.
#pragma once

#include <map>
#include <string>

#include "base/paths.h"

namespace systole::lrmd {

using Environment = std::map<std::string, std::string>;

// OCF_RESKEY_crm_feature_set: agents choose by it which options of the tools to use.
inline constexpr const char* kAgentFeatureSet = "3.16.2";

// `inherited`, the caller's own environment, less what is meant for the caller alone (systemd's variables,
// OCF_*, CIB_*). The tools come first in PATH. HA_SBIN_DIR is their directory unless `inherited` names one.
Environment common_environment(const Paths& paths, const Environment& inherited);

// Where the daemon links the tools and the host's other sbin programs together, for HA_SBIN_DIR.
inline std::string merged_sbin(const Paths& paths) { return paths.run + "/sbin"; }

}  // namespace systole::lrmd
