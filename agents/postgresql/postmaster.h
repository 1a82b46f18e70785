// PostgreSQL's processes on this node.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agents/postgresql/child.h"
#include "agents/postgresql/settings.h"

namespace systole::agents::postgresql {

struct Postmaster {
  pid_t pid = 0;
  std::string port, socket_directory;
  bool ready = false;      // It takes connections.
  bool listening = false;  // It has read its configuration, and has its ports.

  // Arguments with which a client reaches it as the owner.
  std::vector<std::string> address(const Owner& owner) const;
};

// Nothing unless it runs. After a reboot, postmaster.pid may name any process.
std::optional<Postmaster> find_postmaster(const Layout& layout);
// Returns once it listens. The error has the end of its log.
Result<void> start_postmaster(const Layout& layout, const std::vector<std::string>& options,
                              const Variables& environment, Time deadline);
bool has_options(const Layout& layout, const Postmaster& postmaster);  // It was started with some.
bool has_own_config(const Postmaster& postmaster);                     // The agent has started it.
Result<void> promote_postmaster(const Layout& layout);                 // It does not wait.
// In order until `patience` has passed, and then by force. Also ends what a killed postmaster has left. It
// does not wait for the archiver.
Result<void> stop_postmaster(const Layout& layout, Duration patience);
void reload(const Postmaster& postmaster);

// What can be seen of a server that takes no connections yet.
struct Recovery {
  Position segment;       // The one that it reads.
  bool waits = false;     // For WAL that it does not have.
  bool receives = false;  // From a primary.
};
Recovery recovery_of(const Layout& layout, std::uint64_t segment_size);
std::string end_of_log(const Layout& layout);

}  // namespace systole::agents::postgresql
