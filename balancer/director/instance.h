// Instance: one director on this host, with its configuration's source, its pid file and its sockets.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>

#include "balancer/config/load.h"
#include "base/os/local_socket.h"

namespace systole::balancer {

struct Instance {
  std::string name;           // The resource's, or "ldirectord.CONFIGURATION".
  std::string configuration;  // As the user named it.
  std::string file;           // Empty for a resource.
  Parameters parameters;
  bool is_resource = false;
  bool dry_run = false;
  bool debug = false;

  std::string pid_file() const;
  std::string status_socket() const;
  std::string control_socket() const;

  // The configuration, refused if one of its checks can never pass.
  Result<Loaded> load() const;
  // The running director holds a lock on its pid file, so a reused process id misleads nobody.
  std::optional<pid_t> running_pid() const;  // Also perl_pid().
  // The Perl program that still runs with the same configuration after a package has replaced it.
  std::optional<pid_t> perl_pid() const;
  Result<Fd> lock_pid_file() const;  // kExists if another director has it.
  void remove_files() const;
};

// "FILE:LINE: why" for each check that can never pass.
std::vector<Error> impossible_checks(const Config& config);

// Lets the group haclient connect too, if there is one and this process may give it the socket.
void open_to_cluster_group(const std::string& path);

// The outcome of a start or of a request, as it is sent from the director to the command that waits.
std::string encode_outcome(const Result<std::string>& outcome);
Result<std::string> decode_outcome(const std::optional<std::string>& message);

}  // namespace systole::balancer
