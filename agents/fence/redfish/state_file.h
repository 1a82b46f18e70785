// What one call of the plugin leaves for the next, in a file that only its user can read. Fencing never
// depends on it: without the file, a call needs more requests.
#pragma once

#include <string>

#include "agents/fence/protocol/host.h"
#include "base/os/fd.h"

namespace systole::fence::redfish {

struct KeptSystem {
  std::string path, reset_path;  // Empty if unknown.
  std::string identity;          // Changes if another machine answers at the path.
  Time read_at;
};

struct KeptSession {
  std::string token, path;  // Empty if there is no session. The path may be missing on its own.
  std::string proof;        // A digest of the token and of the password that opened the session.
};

struct Kept {
  KeptSystem system;
  KeptSession session;
  std::string sessions_path;
  Time no_login_before;
  bool needs_session = false;  // The BMC refuses Basic authentication.
};

// SHA-256, in hexadecimal.
std::string digest_of(std::string_view text);

// There is one file for each combination of the parameters that choose the BMC, the user and the system.
class StateFile {
 public:
  explicit StateFile(Trace& trace) : trace_(trace) {}

  // Never waits. Of several calls at once, all read the file, and only the first may write it. A file that is
  // damaged or of another format counts as empty.
  void open(const Options& options);
  Kept& kept() { return kept_; }
  // Whether the next call will find it.
  bool save();

 private:
  Trace& trace_;
  Fd locked_;
  Kept kept_;
};

}  // namespace systole::fence::redfish
