// AgentEnvironment: what agents inherit from the daemon, with an HA_SBIN_DIR that has all they look for
// there.
//
// Agents call both the cluster's tools and other programs (sm-notify, clvmd) as $HA_SBIN_DIR/NAME. Unless our
// tools are installed in /usr/sbin, HA_SBIN_DIR is a directory of links to both, ours taking precedence.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "base/log.h"
#include "lrmd/environment.h"

namespace systole::daemon {

lrmd::Environment process_environment();

class AgentEnvironment {
 public:
  AgentEnvironment(const Paths& paths, lrmd::Environment own, Logger log,
                   std::string host_sbin = "/usr/sbin");

  // Brings the links up to date if a program has been installed or removed since the last call.
  const lrmd::Environment& current();

 private:
  void link_programs();

  lrmd::Environment environment_;
  Logger log_;
  std::filesystem::path tools_, host_sbin_;
  std::filesystem::path merged_;  // Empty: not needed.
  std::optional<std::filesystem::file_time_type>
      linked_;  // The change time of host_sbin_ that merged_ reflects.
};

}  // namespace systole::daemon
